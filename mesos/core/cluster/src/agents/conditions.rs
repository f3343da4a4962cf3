//! What agents report about their health. An agent that cannot start tasks is not offered.
//!
//! Such an agent stays active in the API of Mesos, where an inactive one is disconnected or deactivated. Its tasks,
//! its inverse offers and the operator's calls are not affected.

use std::sync::Arc;

use mesos_allocation::Input as Allocate;
use mesos_api::ext::v1::{AgentCondition, AgentConditionsMessage};
use mesos_api::v1::AgentId;

use crate::agents::agent::Agent;
use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::step::Step;

/// The limits for what the master keeps of each agent.
const CONDITIONS_MAX: usize = 64;
const TEXT_BYTES_MAX: usize = 512;

/// Applies the limits, and puts the conditions that prevent launches first. Nothing is rejected, because a later
/// release may report more.
pub(crate) fn bounded(mut conditions: Vec<AgentCondition>) -> Vec<AgentCondition> {
    conditions.sort_by_key(|condition| !condition.prevents_launches());
    conditions.truncate(CONDITIONS_MAX);
    conditions.shrink_to_fit();
    for text in conditions.iter_mut().flat_map(|it| [&mut it.subject, &mut it.message]).flatten() {
        text.truncate(text.floor_char_boundary(TEXT_BYTES_MAX));
        text.shrink_to_fit();
    }
    conditions
}

impl Agent {
    /// Returns what the agent has last reported about its health.
    #[must_use]
    pub fn conditions(&self) -> &[AgentCondition] {
        self.announcement.as_ref().map_or(&[], |announcement| &announcement.conditions)
    }

    /// Returns a condition that keeps the agent from starting tasks.
    #[must_use]
    pub fn launch_obstacle(&self) -> Option<&AgentCondition> {
        self.conditions().iter().find(|condition| condition.prevents_launches())
    }

    /// Returns whether the agent's resources may be offered.
    #[must_use]
    pub fn is_offerable(&self) -> bool {
        self.is_active() && self.launch_obstacle().is_none()
    }
}

impl Cluster {
    pub(crate) fn update_conditions(
        &mut self,
        from: ConnectionId,
        message: AgentConditionsMessage,
        cx: &mut Step<'_>,
    ) {
        let Some(id) = self.sender(from, Some(&message.agent_id)) else {
            return cx.warn(format!("ignoring conditions of agent {} from {from}", message.agent_id));
        };
        let Some(agent) = self.agent_mut(&id) else { return };
        let was_offerable = agent.is_offerable();
        let before = agent.launch_obstacle().map(AgentCondition::kind);
        let Some(announcement) = &mut agent.announcement else { return };
        Arc::make_mut(announcement).conditions = bounded(message.conditions);
        match agent.launch_obstacle().map(AgentCondition::kind) {
            now if now == before => {}
            Some(kind) => cx.warn(format!("agent {id} cannot start tasks: {}", kind.words())),
            None => cx.info(format!("agent {id} can start tasks again")),
        }
        self.follow_offerability(&id, was_offerable, cx);
    }

    /// Begins or ends the offers of an agent, if a change has decided that.
    pub(crate) fn follow_offerability(&mut self, id: &AgentId, was_offerable: bool, cx: &mut Step<'_>) {
        match (was_offerable, self.agent(id).is_some_and(Agent::is_offerable)) {
            (true, false) => {
                // Deactivate the agent first, so that the resources recovered below are not offered again.
                cx.allocate(Allocate::DeactivateAgent(id.clone()));
                self.rescind_agent_offers(id, cx);
            }
            (false, true) => cx.allocate(Allocate::ActivateAgent(id.clone())),
            _ => {}
        }
    }
}
