//! Agents that an operator has deactivated, so that no new tasks run on them.

use mesos_api::ext::v1::DeactivatedAgent;
use mesos_api::internal;
use mesos_api::v1::{AgentId, DrainInfo, DrainState};

use crate::{OperationError, Registry};

impl Registry {
    /// Returns the deactivated agents.
    #[must_use]
    pub fn deactivated_agents(&self) -> &[DeactivatedAgent] {
        &self.extension.deactivated_agents
    }

    pub(crate) fn deactivate_agent(
        &mut self,
        agent_id: AgentId,
        drain_info: Option<DrainInfo>,
    ) -> Result<bool, OperationError> {
        if !self.is_known(&agent_id) {
            return Err(OperationError::Unknown(agent_id));
        }
        let new = DeactivatedAgent { agent_id, drain_info };
        let known = self.extension.deactivated_agents.iter_mut().find(|one| one.agent_id == new.agent_id);
        match known {
            // Deactivating does not cancel a drain in progress.
            Some(_) if new.drain_info.is_none() => Ok(false),
            Some(known) => {
                let before = std::mem::replace(known, new);
                Ok(before != *known)
            }
            None => {
                self.extension.deactivated_agents.push(new);
                Ok(true)
            }
        }
    }

    /// Marks the agent as drained. Returns `false` if it is not draining, for example because an operator
    /// reactivated it.
    pub(crate) fn mark_drained(&mut self, id: &AgentId) -> bool {
        let mut agents = self.extension.deactivated_agents.iter_mut().filter(|one| one.agent_id == *id);
        let drain = agents.next().and_then(|one| one.drain_info.as_mut());
        let draining = drain.filter(|drain| drain.state() == DrainState::Draining);
        draining.map(|drain| drain.state = DrainState::Drained as i32).is_some()
    }

    /// Reactivates the agent and returns whether it was deactivated.
    pub(crate) fn reactivate_agent(&mut self, id: &AgentId) -> bool {
        let count = self.extension.deactivated_agents.len();
        self.extension.deactivated_agents.retain(|one| one.agent_id != *id);
        self.extension.deactivated_agents.len() != count
    }

    /// Drops the entries of agents that are neither admitted nor unreachable.
    pub(crate) fn prune_deactivated(&mut self) {
        let mut agents = std::mem::take(&mut self.extension.deactivated_agents);
        agents.retain(|one| self.is_known(&one.agent_id));
        self.extension.deactivated_agents = agents;
    }

    pub(crate) fn is_known(&self, id: &AgentId) -> bool {
        self.is_admitted(id) || self.is_unreachable(id)
    }
}

/// Returns the agents that a master of Mesos 1.9 or later has deactivated, which then move to the extension.
pub(crate) fn take_deactivated(contents: &mut internal::Registry) -> Vec<DeactivatedAgent> {
    contents.minimum_capabilities.retain(|it| it.capability != "AGENT_DRAINING");
    let admitted = contents.slaves.iter().flat_map(|list| &list.slaves);
    let admitted = admitted.filter_map(|it| Some((it.info.id.as_ref()?, it.deactivated(), it.drain_info)));
    let unreachable = contents.unreachable.iter().flat_map(|list| &list.slaves);
    admitted
        .chain(unreachable.map(|it| (&it.id, it.deactivated(), it.drain_info)))
        .filter(|(_, deactivated, drain_info)| *deactivated || drain_info.is_some())
        .map(|(id, _, drain_info)| DeactivatedAgent { agent_id: id.clone(), drain_info })
        .collect()
}
