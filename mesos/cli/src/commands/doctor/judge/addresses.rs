//! Connectivity: from this machine to each daemon, from the leader to agents, and from agents to the leader.

use std::time::UNIX_EPOCH;

use super::{GRANT_ACCESS, time_span};
use crate::commands::doctor::cluster::{Cluster, Daemon, LeaderView, ListedAgent, Route};
use crate::commands::doctor::finding::{CLUSTER, Finding};
use crate::connection_failures::ConnectionFailure;

const RESTORE_AGENT: &str = "start the agent and check that it can connect to the master, or remove it \
                             permanently with 'mesos agents gone'";

pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let mut findings = Vec::from_iter(cluster.daemons.iter().filter_map(route));
    findings.extend(cluster.daemons.iter().filter_map(registration));
    findings.extend(cluster.leading_daemon().and_then(unreachable_agents));
    let Ok(leader) = &cluster.leader else { return findings };
    findings.extend(leader.agents.iter().filter_map(listed_agent));
    findings.extend(leader.recovered_agents.iter().map(|hostname| {
        let problem = "it has not reregistered since the leader was elected";
        Finding::error("agent-not-reregistered", &format!("agent {hostname}"), problem, RESTORE_AGENT)
    }));
    match &leader.connection_failures {
        Ok(failures) => findings.extend(failures.iter().map(|failure| connection_failure(leader, failure))),
        Err(reason) => {
            findings.push(Finding::unchecked(CLUSTER, "the leader's connections", reason, GRANT_ACCESS));
        }
    }
    findings
}

fn route(daemon: &Daemon) -> Option<Finding> {
    match &daemon.route {
        Route::Works => None,
        Route::Loopback => Some(Finding::error(
            "address-loopback",
            &daemon.name,
            "it advertises a loopback address, which other machines cannot reach",
            "set its --ip or --advertise_ip to an address that all machines of the cluster can reach",
        )),
        Route::Fails(reason) => Some(Finding::error(
            "address-unreachable",
            &daemon.name,
            format!("its address does not work from this machine: {reason}"),
            "start the daemon, correct its --ip or --advertise_ip, or open its port in the firewall",
        )),
    }
}

fn registration(agent: &Daemon) -> Option<Finding> {
    if agent.metrics()?.registered? != 0.0 || agent.flag("standalone") == Some("true") {
        return None;
    }
    Some(Finding::error(
        "agent-not-registered",
        &agent.name,
        format!("it is not registered with {}", agent.flag("master").unwrap_or("its master")),
        "check its --master and credentials, and that it can connect to the address that the leader \
         advertises; its log has the cause",
    ))
}

fn listed_agent(agent: &ListedAgent) -> Option<Finding> {
    if agent.address.is_none() {
        let reason = "the master reports an invalid PID";
        return Some(Finding::unchecked(&agent.name(), "the agent", reason, "restart the agent"));
    }
    let problem = "the leader has lost its connection to the agent";
    agent.is_disconnected.then(|| Finding::error("agent-disconnected", &agent.name(), problem, RESTORE_AGENT))
}

fn unreachable_agents(leader: &Daemon) -> Option<Finding> {
    let count = leader.metrics()?.unreachable_agents.filter(|count| *count > 0.0)?;
    let problem = format!("agents that the leader has marked unreachable: {count}");
    Some(Finding::warning("agents-marked-unreachable", CLUSTER, problem, RESTORE_AGENT))
}

fn connection_failure(leader: &LeaderView, failure: &ConnectionFailure) -> Finding {
    let ConnectionFailure { address, hostname, since, reason, fix, .. } = failure;
    let subject = hostname.as_ref().map_or_else(
        || format!("agent or driver {address}"),
        |hostname| format!("agent {address} ({hostname})"),
    );
    let now = leader.queried_at.duration_since(UNIX_EPOCH).unwrap_or_default().as_secs_f64();
    let duration = time_span((now - since).max(0.0));
    let problem = format!("the leader has failed to connect to {address} for {duration}: {reason}");
    Finding::error("address-one-way", &subject, problem, fix)
}
