//! Turns facts into findings. Nothing here reads a clock, a file or a socket.

mod access;
mod addresses;
mod clocks;
mod conditions;
mod host;
mod network;
mod release_change;
mod replicas;
mod resources;
mod versions;

use std::time::Duration;

use super::cluster::{Cluster, Daemon, LeaderError};
use super::finding::{CLUSTER, Finding};
pub(super) use host::machine;

/// The fix for a daemon that responds, but not with the requested data.
const GRANT_ACCESS: &str = "use a principal that may view the daemon's flags and metrics";

/// The fix for a daemon that lacks a metric.
const UPGRADE: &str = "upgrade the daemon to this release";

pub(super) fn cluster(cluster: &Cluster) -> Vec<Finding> {
    let mut findings = Vec::from_iter(cluster.leader.as_ref().err().map(leader));
    findings.extend(addresses::judge(cluster));
    findings.extend(cluster.leader.iter().flat_map(conditions::judge));
    findings.extend(access::judge(cluster));
    findings.extend(clocks::judge(cluster));
    findings.extend(versions::judge(cluster));
    findings.extend(cluster.release_change.iter().flat_map(release_change::judge));
    findings.extend(replicas::judge(cluster));
    findings.extend(resources::judge(cluster));
    findings.extend(cluster.daemons.iter().flat_map(unreadable_responses));
    findings.extend(cluster.daemons.iter().flat_map(network::judge));
    findings.extend(cluster.daemons.iter().filter_map(isolation));
    findings.extend(cluster.daemons.iter().flat_map(security));
    findings
}

fn leader(error: &LeaderError) -> Finding {
    match error {
        LeaderError::Unauthorized(reason) => Finding::unchecked(
            CLUSTER,
            "the leader and its agents",
            reason,
            "set MESOS_CONFIG, or MESOS_PRINCIPAL and MESOS_SECRET, for an operator",
        ),
        LeaderError::Unavailable(reason) => Finding::error(
            "leader-unavailable",
            CLUSTER,
            format!("cannot query the leading master, so its agents are not checked: {reason}"),
            "check --master, and that ZooKeeper and a quorum of masters are running",
        ),
    }
}

/// Reports the checks that lack a daemon's response. The other modules skip them.
fn unreadable_responses(daemon: &Daemon) -> Vec<Finding> {
    let Some(observation) = &daemon.observation else { return Vec::new() };
    let errors = [
        ("the clock", observation.clock.as_ref().err()),
        ("the version", observation.version.as_ref().err()),
        ("the flags and security", observation.settings.as_ref().err()),
        ("the metrics", observation.metrics.as_ref().err()),
    ];
    let errors = errors.into_iter();
    errors
        .filter_map(|(what, error)| Some(Finding::unchecked(&daemon.name, what, error?, GRANT_ACCESS)))
        .collect()
}

fn isolation(daemon: &Daemon) -> Option<Finding> {
    let problem = format!("it has {}", daemon.observation.as_ref()?.unenforced.as_ref()?);
    let fix = "run the agent as root on a host with writable cgroups, or accept this by setting --isolation";
    Some(Finding::warning("isolation-unenforced", &daemon.name, problem, fix))
}

/// Returns the findings of `mesos security check`.
fn security(daemon: &Daemon) -> Vec<Finding> {
    let weaknesses = daemon.settings().into_iter().flat_map(|settings| settings.findings(daemon.role));
    weaknesses
        .map(|it| Finding::warning(&format!("security-{}", it.id), &daemon.name, it.problem, it.fix))
        .collect()
}

/// Formats the absolute value of a number of seconds.
fn time_span(seconds: f64) -> String {
    stout::duration::format_approximate(Duration::try_from_secs_f64(seconds.abs()).unwrap_or(Duration::MAX))
}
