//! `/drain-verdict`: asks the job servers what a drain would do, for the web UI, which can reach only the master.

use std::time::Duration;

use futures::future::join_all;
use libprocess::Pid;
use libprocess::http::{Client, HeaderMap, Method, Request, Response, StatusCode};
use mesos_daemon::requests::encode;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::job_servers::{is_job_server, principals};
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::webui::identity_headers;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
struct Verdict {
    interruptions: Vec<Interruption>,
}

#[derive(Serialize, Deserialize)]
struct Interruption {
    job: String,
    message: String,
    breaks_min_healthy: bool,
    is_pinned: bool,
}

/// Asks those that have a task on the agent. A server that is not verified gets no credentials.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let id =
        request.query.get("agent").ok_or_else(|| Response::bad_request("Missing 'agent' query parameter"))?;
    let agent = view.snapshot.agent(&id.into());
    let agent =
        agent.ok_or_else(|| Response::not_found().with_text(format!("No agent '{id}' is registered")))?;
    let visibility = gate::visibility(&master, &request).await?;
    let known = principals(&view.identity);
    let users = agent.tasks.keys().filter_map(|framework| view.snapshot.framework(framework));
    let servers: Vec<_> = users
        .map(|it| &it.info)
        .filter(|info| is_job_server(info, known.as_deref()) && visibility.framework(info))
        .collect();
    let headers = match known {
        Some(_) => identity_headers(&request, view.identity.flags.access.is_secure()),
        None => HeaderMap::new(),
    };
    let client = gate::ask(&master, |master, _cx| master.client.clone()).await?;
    let clock = master.node().clock();
    let asked = servers
        .iter()
        .map(|info| clock.timeout(RESPONSE_TIMEOUT, ask(&client, info.webui_url(), id, headers.clone())));
    let verdicts = join_all(asked).await;
    let mut interruptions = Vec::new();
    let mut unchecked = Vec::new();
    for (server, verdict) in servers.iter().zip(verdicts) {
        match verdict.flatten() {
            Some(verdict) => interruptions.extend(verdict.interruptions),
            None => unchecked.push(&server.name),
        }
    }
    Ok(Response::json(json!({ "interruptions": interruptions, "unchecked": unchecked }).to_string()))
}

async fn ask(client: &Client, page: &str, agent: &str, headers: HeaderMap) -> Option<Verdict> {
    let (scheme, rest) = page.split_once("://")?;
    let authority = rest.split(['/', '?', '#']).next()?;
    let url = format!("{scheme}://{authority}/jobs/v1/drain?agents={}", encode(agent));
    let response = client.request(Method::GET, &url, headers, "").await.ok()?;
    if response.status != StatusCode::OK {
        return None;
    }
    serde_json::from_slice(&response.bytes(RESPONSE_BYTES_MAX).await.ok()?).ok()
}
