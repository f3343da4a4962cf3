//! Agent reregistration, with the same master or with a newly elected one.

use std::sync::Arc;

use mesos_access::{Action, Object, Subject};
use mesos_api::v1::{AgentId, AgentInfo};
use mesos_registry::Operation;
use mesos_resources::Resources;

use crate::agents::agent::Agent;
use crate::agents::registration::Rejection;
use crate::agents::report::AgentReport;
use crate::agents::transition::Transition;
use crate::cluster::Cluster;
use crate::connection::AgentPeer;
use crate::pending::{PendingAuthorization, Write};
use crate::step::Step;
use crate::support::text;

const GONE: &str = "Agent has been marked gone";

/// A reregistration in progress.
#[derive(Debug)]
pub(crate) struct Reregistration {
    pub(crate) id: AgentId,
    pub(crate) peer: AgentPeer,
    pub(crate) principal: Option<String>,
    pub(crate) report: Box<AgentReport>,
    /// Whether the agent counted as connected when its report arrived.
    was_connected: bool,
}

impl Cluster {
    pub(crate) fn reregister_agent(
        &mut self,
        peer: AgentPeer,
        principal: Option<String>,
        report: Result<Box<AgentReport>, String>,
        cx: &mut Step<'_>,
    ) {
        self.counters.messages_reregister_slave += 1;
        let mut report = match report {
            Ok(report) => report,
            Err(error) => {
                cx.warn(format!("dropping re-registration of agent at {}: {error}", peer.pid));
                return;
            }
        };
        let id = report.id.clone();
        match self.transitions.get(&id) {
            Some(Transition::Reregistering | Transition::MarkingGone) => return,
            _ if self.state.gone_agents.contains_key(&id) => {
                self.reject_agent(&peer, Rejection::ShutDown(GONE.to_owned()), cx);
                return;
            }
            Some(Transition::MarkingUnreachable | Transition::Removing) => {
                // The agent will retry, whatever the outcome of the transition.
                cx.warn(format!(
                    "ignoring re-registration of agent {id}: the agent is being marked unreachable or \
                     removed"
                ));
                return;
            }
            None => {}
        }
        // Drop irrelevant completed frameworks now, instead of holding them during authorization and the
        // registry write.
        let AgentReport { completed, frameworks, .. } = &mut *report;
        let is_deactivated = self.state.deactivated_agents.contains_key(&id);
        completed.retain(|completed| {
            let runs_here = || frameworks.iter().any(|info| info.id.as_ref() == Some(&completed.id));
            is_deactivated || self.state.frameworks.contains_key(&completed.id) || runs_here()
        });
        self.transitions.insert(id.clone(), Transition::Reregistering);
        let subject = Subject::maybe_named(principal.clone());
        let was_connected = self.agent(&id).is_some_and(Agent::is_connected);
        let registration = Reregistration { id, peer, principal, report, was_connected };
        let auth_requests = vec![(Action::RegisterAgent, Object::any())];
        self.authorize(subject, auth_requests, PendingAuthorization::Reregister(registration), cx);
    }

    pub(crate) fn reregistration_authorized(
        &mut self,
        registration: Reregistration,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let Reregistration { id, peer, principal, report, .. } = &registration;
        if self.is_superseded(id, peer, cx) {
            return;
        }
        let validated = match allowed {
            false => Err(Rejection::Ignore(format!(
                "not authorized to re-register as agent {}",
                text::principal(principal.as_deref())
            ))),
            true => self.check_hostname(peer, report),
        };
        let validated = validated.and_then(|()| self.check_admission(peer, &report.info, &report.version));
        let validated = validated.and_then(|()| self.check_same_machine(id, peer, &report.info));
        // Do not shut the agent down for exceeding a limit, because that would kill its tasks.
        let validated =
            validated.and_then(|()| self.claims.check(Some(id), &report.claim).map_err(Rejection::Ignore));
        if let Err(rejection) = validated {
            self.reject_agent(peer, rejection, cx);
            self.end_transition(id, Transition::Reregistering);
            return;
        }
        let known = self.agent(id).map(|agent| &*agent.info);
        let known = known.or_else(|| self.state.recovered_agents.get(id).map(|info| &**info));
        let operation = match known {
            Some(known) if same_info(known, &report.info) => {
                self.readmitted(registration, Ok(()), cx);
                return;
            }
            Some(_) => Operation::UpdateAgent(Arc::clone(&report.info)),
            // The agent is unreachable, or has been pruned from the registry.
            None => Operation::MarkReachable(Arc::clone(&report.info)),
        };
        self.write(operation, Write::Readmit(registration), cx);
    }

    /// Rejects an agent that has moved to another machine, because maintenance is scheduled per machine.
    fn check_same_machine(&self, id: &AgentId, peer: &AgentPeer, info: &AgentInfo) -> Result<(), Rejection> {
        let has_moved = match self.agent(id) {
            Some(agent) => agent.peer.ip != peer.ip || agent.info.hostname != info.hostname,
            // The registry does not store IP addresses.
            None => self.state.recovered_agents.get(id).is_some_and(|known| known.hostname != info.hostname),
        };
        if has_moved {
            let text = "Agent attempted to re-register with different IP / hostname";
            return Err(Rejection::ShutDown(text.to_owned()));
        }
        Ok(())
    }

    pub(crate) fn readmitted(
        &mut self,
        registration: Reregistration,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        let id = registration.id.clone();
        if self.is_superseded(&id, &registration.peer, cx) {
            return;
        }
        // The report may list tasks that finished before the link broke. The agent will send a new one.
        if registration.was_connected && self.agent(&id).is_some_and(|agent| !agent.is_connected()) {
            cx.info(format!("ignoring re-registration of agent {id}: the agent has since disconnected"));
            self.end_transition(&id, Transition::Reregistering);
            return;
        }
        if let Err(error) = result.and_then(|()| self.claims.raise(&id, &registration.report.claim)) {
            cx.warn(format!("ignoring re-registration of agent {id}: {error}"));
            self.end_transition(&id, Transition::Reregistering);
            return;
        }
        self.take_over_connection(&id, &registration.peer, cx);
        if self.state.agents.contains_key(&id) {
            self.reconnect_agent(registration, cx);
        } else {
            self.readmit(registration, cx);
        }
        self.end_transition(&id, Transition::Reregistering);
    }

    /// Disconnects any other agent at this address, since an address belongs to only one agent.
    fn take_over_connection(&mut self, id: &AgentId, peer: &AgentPeer, cx: &mut Step<'_>) {
        match self.agent_connections.get(&peer.connection).cloned() {
            Some(other) if other != *id => self.disconnect_agent(other, cx),
            _ => {}
        }
    }

    /// Returns whether the reregistration was superseded, for example by an operator marking the agent gone.
    fn is_superseded(&self, id: &AgentId, peer: &AgentPeer, cx: &mut Step<'_>) -> bool {
        let in_progress = self.transitions.get(id) == Some(&Transition::Reregistering);
        if !in_progress && self.state.gone_agents.contains_key(id) {
            self.reject_agent(peer, Rejection::ShutDown(GONE.to_owned()), cx);
        }
        !in_progress
    }

    pub(crate) fn end_transition(&mut self, id: &AgentId, transition: Transition) {
        if self.transitions.get(id) == Some(&transition) {
            self.transitions.remove(id);
        }
    }
}

/// Returns whether two `AgentInfo`s are equal, ignoring the order of resources.
fn same_info(a: &AgentInfo, b: &AgentInfo) -> bool {
    if a == b {
        return true;
    }
    let without_resources = |info: &AgentInfo| AgentInfo { resources: Vec::new(), ..info.clone() };
    let resources = |info: &AgentInfo| Resources::from_protos(info.resources.iter().cloned()).ok();
    without_resources(a) == without_resources(b) && resources(a) == resources(b)
}
