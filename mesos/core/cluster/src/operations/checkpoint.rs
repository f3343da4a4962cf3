//! Reservations and volumes on agents that do not apply operations themselves. The master sends such an agent
//! the complete set after every change.

use std::collections::VecDeque;
use std::sync::Arc;

use mesos_api::internal::CheckpointResourcesMessage;
use mesos_api::v1::{self, AgentId};
use mesos_resources::{Resource, Resources, format};

use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::operations::replay::Destroyed;
use crate::step::Step;

/// The maximum number of destroyed volumes to remember per agent.
const DESTROYED_MAX: usize = 256;

/// Recently destroyed volumes, oldest first, that have not existed with the same size since.
///
/// An agent that reports one of them has missed its destruction. If the volume has been recreated with
/// another size or role, the agent would take the new set for a resize or a move and keep the old data.
#[derive(Clone, Debug, Default)]
pub(crate) struct DestroyedVolumes(Option<Arc<VecDeque<Resource>>>);

impl DestroyedVolumes {
    fn update(&mut self, before: &Resources, after: &Resources) {
        let mut volumes = self.0.take().map(Arc::unwrap_or_clone).unwrap_or_default();
        volumes.retain(|volume| !after.iter().any(|current| current == volume));
        let moved = before.moved_volumes(after);
        let gone = before.iter().filter(|it| it.is_persistent_volume() && !after.has_volume(it));
        volumes.extend(gone.filter(|it| moved.iter().all(|(old, _)| old != it)).cloned());
        volumes.drain(..volumes.len().saturating_sub(DESTROYED_MAX));
        self.0 = (!volumes.is_empty()).then(|| Arc::new(volumes));
    }
}

impl Cluster {
    /// Sets an agent's total resources and sends it those that it must checkpoint.
    pub(crate) fn checkpoint_total(&mut self, id: &AgentId, total: Resources, cx: &mut Step<'_>) {
        if let Some(agent) = self.agent_mut(id) {
            agent.destroyed_volumes.update(&agent.checkpointed, &total);
        }
        self.set_total(id, total);
        self.send_checkpoint(id, &Resources::new(), cx);
    }

    /// Sends the resources to checkpoint to a reconnected agent, which `reported` those that it has and may have
    /// `missed` the destruction of some.
    pub(crate) fn resend_checkpoint(
        &mut self,
        id: &AgentId,
        reported: &[v1::Resource],
        missed: &[Destroyed],
        cx: &mut Step<'_>,
    ) {
        let Some(agent) = self.agent_mut(id) else { return };
        // Use the list only once. A duplicate of this report must not delete the data of the new volumes.
        let mut destroyed = agent.destroyed_volumes.0.take().map(Arc::unwrap_or_clone).unwrap_or_default();
        destroyed.extend(missed.iter().map(|it| it.volume.clone()));
        if !destroyed.is_empty() {
            let reported = Resources::from_protos(reported.iter().cloned()).unwrap_or_default();
            let mut recreated =
                reported.filter(|it| destroyed.contains(it) && agent.checkpointed.has_volume(it));
            for (old, new) in reported.moved_volumes(&agent.checkpointed) {
                if destroyed.contains(old) {
                    recreated.insert(new.clone());
                }
            }
            if !recreated.is_empty() {
                self.send_checkpoint(id, &recreated, cx);
            }
        }
        self.send_checkpoint(id, &Resources::new(), cx);
    }

    /// Sends an agent its reservations and its volumes, except for those in `omitted`.
    fn send_checkpoint(&self, id: &AgentId, omitted: &Resources, cx: &mut Step<'_>) {
        let (Some(agent), Some(to)) = (self.agent(id), self.connected_agent(id)) else { return };
        let mut resources = agent.checkpointed.filter(|resource| !omitted.has_volume(resource)).to_protos();
        if !agent.capabilities.reservation_refinement && format::downgrade_all(&mut resources).is_err() {
            cx.warn(format!(
                "not sending refined reservations to agent {id}: it lacks the RESERVATION_REFINEMENT \
                 capability"
            ));
            return;
        }
        cx.send(to, ToAgent::CheckpointResources(CheckpointResourcesMessage { resources }));
    }
}
