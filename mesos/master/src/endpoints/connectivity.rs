//! The endpoints about the addresses of masters and their peers.

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_coordination::LeaderReport;
use serde_json::json;

use crate::gate::{self, Rejection};
use crate::process::MasterProcess;
use crate::state_json;

/// Returns this master's advertised PID and that of the leader, without redirecting.
pub(crate) async fn leader(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::require_get(&request)?;
    let report = gate::ask(&master, |master, _cx| {
        let own = &master.identity.info;
        LeaderReport::new(&own.id, own.pid(), master.views.leader().map(|leader| leader.pid()))
    });
    Ok(Response::json(state_json::to_vec(&report.await?)))
}

/// Returns the peers that the leader cannot connect to.
pub(crate) async fn failures(master: Pid<MasterProcess>, request: Request) -> Result<Response, Rejection> {
    gate::enter_by_any_method(&master, &request).await?;
    gate::require_get(&request)?;
    let failures = gate::ask(&master, |master, _cx| master.reachability.failures.all()).await?;
    let mut listed = Vec::new();
    for failure in failures {
        let mut entry = json!({
            "pid": failure.peer.to_string(),
            "address": failure.peer.address().to_string(),
            "since": failure.since.as_secs_f64(),
            "reason": failure.cause.to_string(),
            "fix": failure.fix(),
        });
        if let Some(hostname) = failure.hostname {
            entry["hostname"] = hostname.into();
        }
        listed.push(entry);
    }
    Ok(Response::json(state_json::to_vec(&json!({ "failures": listed }))))
}
