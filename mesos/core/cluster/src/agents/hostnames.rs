//! Agents whose certificates lack their hostnames.
//!
//! Tasks are placed by hostname, so an agent must prove its own. A stored registry can exempt an agent at one address.

use mesos_api::ext::v1::HostnameExemption;

use crate::agents::registration::Rejection;
use crate::agents::report::AgentReport;
use crate::cluster::Cluster;
use crate::connection::AgentPeer;

impl Cluster {
    pub(crate) fn check_hostname(&self, peer: &AgentPeer, report: &AgentReport) -> Result<(), Rejection> {
        let hostname = &report.info.hostname;
        let covers =
            |exemption: &HostnameExemption| exemption.hostname == *hostname && exemption.ip == peer.ip;
        if !report.has_unproven_hostname || self.hostname_exemptions.get(&report.id).is_some_and(covers) {
            return Ok(());
        }
        // A shutdown would kill its tasks.
        Err(Rejection::Ignore(format!(
            "its certificate lacks its hostname '{hostname}'; add it with 'mesos security add-node'"
        )))
    }
}
