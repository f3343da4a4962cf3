//! The bridge and the DNS server of an agent.

use crate::commands::doctor::cluster::Daemon;
use crate::commands::doctor::finding::Finding;

/// Fewer consecutive failures can come from a single broken domain.
const DNS_FAILURES_MIN: f64 = 5.0;

pub(super) fn judge(daemon: &Daemon) -> Vec<Finding> {
    let Some(metrics) = daemon.metrics() else { return Vec::new() };
    let mut findings = Vec::new();
    if metrics.broken_ports > 0.0 {
        findings.push(Finding::error(
            "bridge-ports",
            &daemon.name,
            format!("the agent cannot restore {} port mappings of its bridge", metrics.broken_ports),
            "see the reason in 'mesos job status' or the agent's log, and check iptables and the CNI plugins",
        ));
    }
    if metrics.dns_failures >= DNS_FAILURES_MIN {
        findings.push(Finding::error(
            "dns-upstream",
            &daemon.name,
            format!("the host's name servers have failed the last {} queries of tasks", metrics.dns_failures),
            "check the servers in /etc/resolv.conf of the agent's machine",
        ));
    }
    if metrics.stale_zones > 0.0 {
        findings.push(Finding::warning(
            "dns-stale",
            &daemon.name,
            "the agent cannot follow a job server, so it answers from old DNS records",
            "check that the job server runs, and that the agent can reach it and has credentials for it",
        ));
    }
    findings
}
