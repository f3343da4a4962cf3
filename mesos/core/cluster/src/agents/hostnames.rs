//! Agents whose certificates lack their hostnames.
//!
//! Tasks are placed by hostname, so an agent must prove its own. Release 0.1.1 did not ask for that. The agents that it
//! admitted keep their names if they return within the reregistration timeout after the upgrade, and from then on only
//! at the same address.

use std::collections::BTreeMap;

use mesos_api::ext::v1::HostnameExemption;
use mesos_api::v1::AgentId;
use mesos_registry::{Operation, Registry};

use crate::agents::registration::Rejection;
use crate::agents::report::AgentReport;
use crate::cluster::Cluster;
use crate::connection::AgentPeer;
use crate::pending::Write;
use crate::step::Step;

#[derive(Debug, Default)]
pub(crate) struct HostnameExemptions {
    granted: BTreeMap<AgentId, HostnameExemption>,
    is_closed: bool,
}

impl HostnameExemptions {
    pub(crate) fn recover(registry: &Registry) -> Self {
        Self {
            granted: registry.hostname_exemptions().map(|it| (it.agent_id.clone(), it.clone())).collect(),
            is_closed: registry.are_hostnames_checked(),
        }
    }
}

impl Cluster {
    pub(crate) fn check_hostname(
        &mut self,
        peer: &AgentPeer,
        report: &AgentReport,
        cx: &mut Step<'_>,
    ) -> Result<(), Rejection> {
        if !report.has_unproven_hostname {
            return Ok(());
        }
        let AgentReport { id, info, .. } = report;
        let mut wanted = HostnameExemption::default();
        wanted.agent_id = id.clone();
        wanted.hostname = info.hostname.clone();
        wanted.ip = peer.ip.clone();
        let exemptions = &mut self.hostname_exemptions;
        let was_admitted = self.state.recovered_agents.get(id).is_some_and(|it| it.hostname == info.hostname);
        match exemptions.granted.get(id) {
            Some(granted) if *granted == wanted => Ok(()),
            None if was_admitted && !exemptions.is_closed => {
                exemptions.granted.insert(id.clone(), wanted.clone());
                cx.warn(format!(
                    "agent {id} keeps the hostname '{}', which its certificate lacks",
                    info.hostname
                ));
                self.write(Operation::ExemptHostname(wanted), Write::Handover(None), cx);
                Ok(())
            }
            // A shutdown would kill its tasks.
            _ => Err(Rejection::Ignore(format!(
                "its certificate lacks its hostname '{}'; add it with 'mesos security add-node'",
                info.hostname
            ))),
        }
    }

    pub(crate) fn close_hostname_exemptions(&mut self, cx: &mut Step<'_>) {
        if self.options.checks_hostnames && !std::mem::replace(&mut self.hostname_exemptions.is_closed, true)
        {
            self.write(Operation::CloseHostnameExemptions, Write::Handover(None), cx);
        }
    }
}
