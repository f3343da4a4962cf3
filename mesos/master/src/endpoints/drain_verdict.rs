//! `/drain-verdict`: asks the job servers what a drain would do, for the web UI, which can reach only the master.

use std::collections::BTreeSet;
use std::time::Duration;

use futures::future::join_all;
use libprocess::Pid;
use libprocess::http::{Client, Method, Request, Response, StatusCode};
use mesos_daemon::requests::encode;
use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::job_servers::{Server, draining, is_job_server, trusted, vacating};
use crate::gate::{self, Rejection};
use crate::process::MasterProcess;

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(5);
const RESPONSE_BYTES_MAX: usize = 1 << 20;

#[derive(Deserialize)]
struct Verdict {
    interruptions: Vec<Value>,
    effects: Vec<Map<String, Value>>,
    moves: Vec<Value>,
}

/// Asks all trusted servers, because an instance that has left the agent may not have arrived on another. A server
/// that is not asked or does not respond is listed as unchecked if it has a task on the agent, or has vacated it.
pub(crate) async fn endpoint(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    let view = gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let id =
        request.query.get("agent").ok_or_else(|| Response::bad_request("Missing 'agent' query parameter"))?;
    let agent = view.snapshot.agent(&id.into());
    let agent =
        agent.ok_or_else(|| Response::not_found().with_text(format!("No agent '{id}' is registered")))?;
    let visibility = gate::visibility(&master, &request).await?;
    let servers = trusted(master.node(), &view, &visibility);
    let users: BTreeSet<_> =
        agent.tasks.keys().chain(servers.iter().map(|server| &server.framework)).collect();
    let users = users.into_iter().filter_map(|framework| view.snapshot.framework(framework));
    let users: Vec<_> =
        users.filter(|it| is_job_server(&it.info) && visibility.framework(&it.info)).collect();
    let client = gate::ask(&master, |master, _cx| master.client.clone()).await?;
    let clock = master.node().clock();
    let draining = draining(&view).join(",");
    let asked = users.iter().map(|framework| async {
        let server = servers.iter().find(|server| server.framework == framework.id)?;
        let verdict =
            clock.timeout(RESPONSE_TIMEOUT, verdict_of(&client, server, id, &draining, &request)).await??;
        Some((server.address, verdict))
    });
    let verdicts = join_all(asked).await;
    let mut interruptions = Vec::new();
    let mut effects = Vec::new();
    let mut moves = Vec::new();
    let mut checked = Vec::new();
    let mut unchecked = Vec::new();
    for (framework, verdict) in users.iter().zip(verdicts) {
        let Some((address, verdict)) = verdict else {
            if agent.tasks.get(&framework.id).is_some() {
                unchecked.push(&framework.info.name);
            }
            continue;
        };
        checked.push(&framework.info.name);
        moves.extend(verdict.moves);
        interruptions.extend(verdict.interruptions);
        for mut effect in verdict.effects {
            effect.insert("server".to_owned(), address.to_string().into());
            effects.push(effect);
        }
    }
    let vacating = vacating(&view, &visibility, &agent.id);
    for name in &vacating {
        if !checked.contains(&name) && !unchecked.contains(&name) {
            unchecked.push(name);
        }
    }
    let body = json!({
        "interruptions": interruptions,
        "effects": effects,
        "moves": moves,
        "checked": checked,
        "unchecked": unchecked,
    });
    Ok(Response::json(body.to_string()))
}

/// Returns the verdict for an agent, in which the instances on the `draining` agents do not count as healthy.
async fn verdict_of(
    client: &Client,
    server: &Server,
    agent: &str,
    draining: &str,
    request: &Request,
) -> Option<Verdict> {
    let mut verdict = ask(client, server, agent, request).await?;
    if !draining.is_empty() && !verdict.effects.is_empty() {
        let combined = ask(client, server, &format!("{agent},{draining}"), request).await?;
        let is_affected =
            |it: &Value| verdict.effects.iter().any(|effect| effect.get("job") == it.get("job"));
        verdict.interruptions = combined.interruptions.into_iter().filter(is_affected).collect();
    }
    Some(verdict)
}

async fn ask(client: &Client, server: &Server, agents: &str, request: &Request) -> Option<Verdict> {
    let url = server.url(&format!("/jobs/v1/drain?agents={}", encode(agents)));
    let response = client.request(Method::GET, &url, server.credentials(request), "").await.ok()?;
    if response.status != StatusCode::OK {
        return None;
    }
    serde_json::from_slice(&response.bytes(RESPONSE_BYTES_MAX).await.ok()?).ok()
}
