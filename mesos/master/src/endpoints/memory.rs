//! `/memory-usage`: the memory that the tasks of a framework use, as their agents measure it.

use std::collections::BTreeMap;
use std::time::Duration;

use futures::StreamExt;
use libprocess::Pid;
use libprocess::http::{Client, HeaderMap, Method, Request, Response, StatusCode};
use mesos_api::v1::AgentId;
use mesos_cluster::Framework;
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::authorization::Visibility;
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::webui::{agent_url, identity_headers};

const CONCURRENCY: usize = 32;
const AGENT_TIMEOUT: Duration = Duration::from_secs(3);
const RESPONSE_BYTES_MAX: usize = 16 << 20;
const MEGABYTE: f64 = (1 << 20) as f64;

/// An executor with all its tasks.
#[derive(Serialize)]
struct Usage {
    executor_id: String,
    hostname: String,
    requested_bytes: u64,
    /// Unknown if the agent has not responded, or the container is still starting.
    used_bytes: Option<u64>,
    limit_bytes: Option<u64>,
}

#[derive(Deserialize)]
struct Measured {
    framework_id: String,
    executor_id: String,
    statistics: Statistics,
}

#[derive(Deserialize)]
struct Statistics {
    mem_rss_bytes: Option<u64>,
    mem_total_bytes: Option<u64>,
    mem_limit_bytes: Option<u64>,
}

/// The requested bytes of each executor, by agent.
type Requests = BTreeMap<AgentId, BTreeMap<String, u64>>;

pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let id = request.query.get("framework_id");
    let id = id.ok_or_else(|| Response::bad_request("Missing 'framework_id' query parameter"))?.to_owned();
    let visibility = gate::visibility(&master, &request).await?;
    let framework = view.snapshot.framework(&id.as_str().into()).filter(|it| visibility.framework(&it.info));
    let framework = framework
        .ok_or_else(|| Response::not_found().with_text(format!("No framework '{id}' is registered")))?;
    let requests = requests_of(framework, request.query.get("prefix").unwrap_or_default(), &visibility);

    let client = gate::ask(&master, |master, _cx| master.client.clone()).await?;
    let headers = identity_headers(&request, mesos_daemon::security::is_guarded(master.node()));
    let mut queries = Vec::new();
    for (agent, requested) in requests {
        let Some(agent) = view.snapshot.agent(&agent) else { continue };
        let url = format!("{}/monitor/statistics", agent_url(master.node(), &agent.peer.pid));
        let (hostname, client, headers) = (agent.info.hostname.clone(), client.clone(), headers.clone());
        let node = master.node().clone();
        queries.push(async move {
            let measured = node.clock().timeout(AGENT_TIMEOUT, measure(&client, &url, headers)).await;
            (hostname, requested, measured.flatten())
        });
    }
    let mut responses = futures::stream::iter(queries).buffered(CONCURRENCY);
    let mut executors = Vec::new();
    let mut silent_agents = Vec::new();
    while let Some((hostname, requested, measured)) = responses.next().await {
        silent_agents.extend(measured.is_none().then(|| hostname.clone()));
        let own = measured.into_iter().flatten().filter(|it| it.framework_id == id);
        let by_executor: BTreeMap<_, _> = own.map(|it| (it.executor_id, it.statistics)).collect();
        executors.extend(requested.into_iter().map(|(executor_id, requested_bytes)| {
            let statistics = by_executor.get(&executor_id);
            Usage {
                hostname: hostname.clone(),
                requested_bytes,
                used_bytes: statistics.and_then(|it| it.mem_rss_bytes.or(it.mem_total_bytes)),
                limit_bytes: statistics.and_then(|it| it.mem_limit_bytes),
                executor_id,
            }
        }));
    }
    Ok(Response::json(json!({ "executors": executors, "silent_agents": silent_agents }).to_string()))
}

fn requests_of(framework: &Framework, prefix: &str, visibility: &Visibility) -> Requests {
    let mut requests = Requests::new();
    let selected = framework.tasks.values().filter(|task| task.id().value.starts_with(prefix));
    for task in selected.filter(|task| task.holds_resources() && visibility.task(task, &framework.info)) {
        // The executor of a command task has the task's ID.
        let executor = task.executor_id().map_or(&task.id().value, |id| &id.value);
        let requested =
            requests.entry(task.agent_id().clone()).or_default().entry(executor.clone()).or_default();
        *requested += (task.resources.mem().unwrap_or_default() * MEGABYTE) as u64;
    }
    requests
}

async fn measure(client: &Client, url: &str, headers: HeaderMap) -> Option<Vec<Measured>> {
    let response = client.request(Method::GET, url, headers, "").await.ok()?;
    if response.status != StatusCode::OK {
        return None;
    }
    serde_json::from_slice(&response.bytes(RESPONSE_BYTES_MAX).await.ok()?).ok()
}
