//! The progress of the downloads that a task waits for: its URIs, and the image pulls of its agent.

use std::time::Duration;

use libprocess::http::Method;
use serde_json::Value;
use tokio::time::{sleep, timeout};
use url::form_urlencoded::Serializer;

use super::agent_name::agents;
use crate::api::Api;
use crate::output::{plain, size};

const INTERVAL: Duration = Duration::from_secs(1);
const QUERY_TIMEOUT: Duration = Duration::from_secs(2);

/// A task that has not started yet.
pub(super) struct Task {
    pub(super) agent_id: String,
    pub(super) framework_id: String,
    pub(super) task_id: String,
}

/// Describes the download of a task, or else the pulls of its agent, if there are any and the user may see them.
pub(super) async fn describe(master: &Api, task: &Task) -> Option<String> {
    let query = async {
        let listed = agents(master).await.ok()?;
        let agent =
            listed.iter().find(|it| it.agent_info.id.as_ref().is_some_and(|id| id.value == task.agent_id))?;
        let (api, hostname) = (master.agent(agent).ok()?, &agent.agent_info.hostname);
        if let Some(response) = get(&api, &download_path(task)).await
            && let Some(text) = from_download(hostname, &response["download"])
        {
            return Some(text);
        }
        from_metrics(hostname, &get(&api, "/metrics/snapshot").await?)
    };
    timeout(QUERY_TIMEOUT, query).await.ok()?
}

async fn get(agent: &Api, path: &str) -> Option<Value> {
    serde_json::from_slice(&agent.endpoint(Method::GET, path).await.ok()?).ok()
}

fn download_path(task: &Task) -> String {
    let pairs = [("framework_id", &task.framework_id), ("task_id", &task.task_id)];
    format!("/task-download?{}", Serializer::new(String::new()).extend_pairs(pairs).finish())
}

fn from_download(hostname: &str, download: &Value) -> Option<String> {
    let uri = download["uri"].as_str()?;
    let progress = match (download["received_bytes"].as_u64()?, download["size_bytes"].as_u64()) {
        (received, Some(total)) if received < total => format!("{} of {}", size(received), size(total)),
        (_, Some(total)) => format!("unpacking {}", size(total)),
        (received, None) => size(received),
    };
    Some(plain(&format!("agent {hostname} is downloading {uri}: {progress}")))
}

/// Resolves with the next description. It never does without a task.
pub(super) async fn next(master: &Api, task: Option<&Task>) -> String {
    let Some(task) = task else { return std::future::pending().await };
    loop {
        sleep(INTERVAL).await;
        if let Some(text) = describe(master, task).await {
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
    fn download_is_described_with_its_uri() {
        let text = |size: Option<u64>| {
            from_download("a", &serde_json::json!({ "uri": "u", "received_bytes": 5, "size_bytes": size }))
        };
        assert_eq!(text(Some(9)).unwrap(), "agent a is downloading u: 5 B of 9 B");
        assert_eq!(text(None).unwrap(), "agent a is downloading u: 5 B");
        assert_eq!(from_download("a", &Value::Null), None);
    }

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
