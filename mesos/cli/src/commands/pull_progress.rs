//! The progress of an agent's image pulls, from its metrics.

use std::time::Duration;

use libprocess::http::Method;
use serde_json::Value;
use tokio::time::{sleep, timeout};

use super::agent_name::agents;
use crate::api::Api;
use crate::output::{plain, size};

const INTERVAL: Duration = Duration::from_secs(1);
const QUERY_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns a description of an agent's pulls, if it has any and the user may read its metrics.
pub(super) async fn describe(master: &Api, agent_id: &str) -> Option<String> {
    let query = async {
        let listed = agents(master).await.ok()?;
        let agent =
            listed.iter().find(|it| it.agent_info.id.as_ref().is_some_and(|id| id.value == agent_id))?;
        let body = master.agent(agent).ok()?.endpoint(Method::GET, "/metrics/snapshot").await.ok()?;
        from_metrics(&agent.agent_info.hostname, &serde_json::from_slice(&body).ok()?)
    };
    timeout(QUERY_TIMEOUT, query).await.ok()?
}

/// Resolves with the next description. It never does without an agent.
pub(super) async fn next(master: &Api, agent_id: Option<&str>) -> String {
    let Some(agent_id) = agent_id else { return std::future::pending().await };
    loop {
        sleep(INTERVAL).await;
        if let Some(text) = describe(master, agent_id).await {
            return text;
        }
    }
}

fn from_metrics(hostname: &str, metrics: &Value) -> Option<String> {
    let gauge =
        |name: &str| metrics[format!("containerizer/mesos/provisioner/{name}")].as_f64().map(|it| it as u64);
    let images = match gauge("pulls")? {
        0 => return None,
        1 => "an image".to_owned(),
        count => format!("{count} images"),
    };
    let progress = match (gauge("pull_received_bytes")?, gauge("pull_size_bytes")?) {
        (_, 0) => String::new(),
        (received, total) if received < total => format!(": {} of {}", size(received), size(total)),
        (_, total) => format!(": unpacking {}", size(total)),
    };
    Some(plain(&format!("agent {hostname} is pulling {images}{progress}")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_stage_of_a_pull_is_described() {
        let text = |values: [u64; 3]| {
            let names = ["pulls", "pull_received_bytes", "pull_size_bytes"];
            let names = names.map(|name| format!("containerizer/mesos/provisioner/{name}"));
            from_metrics("a", &names.into_iter().zip(values).collect())
        };
        assert_eq!(text([0, 0, 0]), None);
        assert_eq!(text([2, 0, 0]).unwrap(), "agent a is pulling 2 images");
        assert!(text([1, 1 << 20, 8 << 20]).unwrap().contains(" of 8"));
        assert!(text([1, 8 << 20, 8 << 20]).unwrap().contains("unpacking"));
    }
}
