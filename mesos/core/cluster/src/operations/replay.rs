//! Repeats a DESTROY that an agent has missed, so that the volume's data does not return.
//!
//! Repeating one that the agent did apply would erase the volume that was created in its place. A DESTROY is therefore
//! forgotten at any sign that it has arrived: its status, a status or report of a task that was sent after it, or, for an
//! agent that sends no statuses, a connection that outlasted the ping timeout. One with an operation ID is never repeated, because its
//! framework is told that it was dropped.
//!
//! None of these signs reaches the next master, so `stored` has a proof of its own.

mod stored;

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Create, Destroy, Type};
use mesos_api::v1::{AgentId, FrameworkId, TaskId};
use mesos_resources::{Resource, Resources};
use stout::Time;

use crate::cluster::Cluster;
use crate::step::Step;

/// The limits on what is remembered for one agent.
const VOLUMES_MAX: usize = 256;
const TASKS_MAX: usize = 64;

/// The destroyed volumes of each agent that it has not confirmed, oldest first.
#[derive(Debug, Default)]
pub(crate) struct UnconfirmedDestroys {
    by_agent: BTreeMap<AgentId, Vec<Destroyed>>,
    stored: stored::Stored,
}

#[derive(Debug)]
pub(crate) struct Destroyed {
    pub(super) volume: Resource,
    /// The volume that was created afterwards with the same ID and role.
    successor: Option<Resource>,
    /// `None` for an agent that is sent its resources instead of operations.
    request: Option<Request>,
    sent: Time,
    /// The first tasks that were sent to the agent afterwards.
    later_tasks: BTreeSet<(FrameworkId, TaskId)>,
    /// Whether the agent has reconnected since, so that the operation is no longer in flight.
    has_reconnected: bool,
}

/// An operation as it was sent.
#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) uuid: Vec<u8>,
    pub(super) resource_version: Vec<u8>,
}

fn is_same_volume(one: &Resource, other: &Resource) -> bool {
    one.persistence_id() == other.persistence_id() && one.reservation_role() == other.reservation_role()
}

fn volumes(protos: &[mesos_api::v1::Resource]) -> impl Iterator<Item = Resource> {
    protos.iter().filter_map(|proto| Some(Resource::from_proto(proto.clone()).ok()?.unallocated()))
}

impl UnconfirmedDestroys {
    pub(super) fn operation_sent(
        &mut self,
        agent: &AgentId,
        operation: &Operation,
        request: Option<Request>,
        now: Time,
    ) {
        match (operation.r#type(), &operation.destroy, &operation.create) {
            (Type::Destroy, Some(destroy), _) => {
                if let Some(request) = &request {
                    self.stored.destroy_sent(agent, &request.uuid);
                }
                for volume in volumes(&destroy.volumes) {
                    self.take(agent, |earlier| is_same_volume(&earlier.volume, &volume));
                    if operation.id.is_some() {
                        continue;
                    }
                    let all = self.by_agent.entry(agent.clone()).or_default();
                    all.push(Destroyed {
                        volume,
                        successor: None,
                        request: request.clone(),
                        sent: now,
                        later_tasks: BTreeSet::new(),
                        has_reconnected: false,
                    });
                    all.drain(..all.len().saturating_sub(VOLUMES_MAX));
                }
            }
            (Type::Create, _, Some(create)) => {
                for destroyed in self.by_agent.get_mut(agent).into_iter().flatten() {
                    let successor = volumes(&create.volumes).find(|it| is_same_volume(it, &destroyed.volume));
                    if successor.is_some() {
                        destroyed.successor = successor;
                        self.stored.mark_changed(agent);
                    }
                }
            }
            _ => {}
        }
    }

    pub(crate) fn task_sent(&mut self, agent: &AgentId, framework: &FrameworkId, task: &TaskId) {
        for destroyed in self.by_agent.get_mut(agent).into_iter().flatten() {
            if destroyed.later_tasks.len() < TASKS_MAX {
                destroyed.later_tasks.insert((framework.clone(), task.clone()));
            }
        }
    }

    /// Notes that an agent knows a task.
    pub(crate) fn task_confirmed(&mut self, agent: &AgentId, framework: &FrameworkId, task: &TaskId) {
        self.take(agent, |it| it.later_tasks.iter().any(|later| (&later.0, &later.1) == (framework, task)));
    }

    pub(crate) fn operation_confirmed(&mut self, agent: &AgentId, uuid: &[u8]) {
        self.take(agent, |it| it.request.as_ref().is_some_and(|request| request.uuid == uuid));
    }

    pub(crate) fn forget(&mut self, agent: &AgentId) {
        self.take(agent, |_| true);
        self.stored.forget(agent);
    }

    fn take(&mut self, agent: &AgentId, condition: impl Fn(&Destroyed) -> bool) -> Vec<Destroyed> {
        let Some(all) = self.by_agent.get_mut(agent) else { return Vec::new() };
        let taken: Vec<_> = all.extract_if(.., |destroyed| condition(destroyed)).collect();
        if !taken.is_empty() {
            self.stored.mark_changed(agent);
        }
        if all.is_empty() {
            self.by_agent.remove(agent);
        }
        taken
    }
}

/// Applies the missed operations to the resources that an agent has reported, and returns them.
pub(crate) fn replay(missed: &[Destroyed], total: &mut Resources) -> Vec<Operation> {
    let mut operations = Vec::new();
    for destroyed in missed {
        let is_old = |disk: &&Resource| is_same_volume(disk, &destroyed.volume);
        let Some(old) = total.iter().find(is_old) else { continue };
        let destroy = Operation::destroy(Destroy { volumes: vec![old.to_proto()] });
        let create =
            destroyed.successor.as_ref().map(|it| Operation::create(Create { volumes: vec![it.to_proto()] }));
        for operation in std::iter::once(destroy).chain(create) {
            let Ok(after) = total.apply(&operation) else { break };
            *total = after;
            operations.push(operation);
        }
    }
    operations
}

impl Cluster {
    /// Forgets the operations that an agent must have received before its connection ended.
    pub(crate) fn expire_destroys(&mut self, agent: &AgentId, now: Time) {
        if self.agent(agent).is_some_and(|agent| agent.is_connected()) {
            let timeout = self.options.total_ping_timeout().saturating_mul(2);
            self.unconfirmed_destroys.take(agent, |it| it.request.is_none() && now - it.sent > timeout);
        }
    }

    /// Returns the volumes on its own disks whose destruction a reregistering agent may have missed.
    pub(crate) fn take_missed_destroys<'a>(
        &mut self,
        agent: &AgentId,
        reported_tasks: impl Iterator<Item = (&'a FrameworkId, &'a TaskId)>,
    ) -> Vec<Destroyed> {
        let unconfirmed = &mut self.unconfirmed_destroys;
        if !unconfirmed.by_agent.contains_key(agent) {
            return Vec::new();
        }
        reported_tasks.for_each(|(framework, task)| unconfirmed.task_confirmed(agent, framework, task));
        unconfirmed.by_agent.get_mut(agent).into_iter().flatten().for_each(|it| it.has_reconnected = true);
        unconfirmed.take(agent, |it| it.volume.provider_id().is_none())
    }

    /// Returns the volumes of resource providers whose destruction can no longer happen, given the agent's report
    /// of its operations and of each provider's resource version.
    pub(crate) fn take_missed_provider_destroys<'a>(
        &mut self,
        agent: &AgentId,
        is_reported: impl Fn(&Vec<u8>) -> bool,
        version_of: impl Fn(&Resource) -> Option<&'a Vec<u8>>,
    ) -> Vec<Destroyed> {
        self.unconfirmed_destroys.take(agent, |it| {
            let (Some(request), Some(version)) = (&it.request, version_of(&it.volume)) else { return false };
            !is_reported(&request.uuid) && (it.has_reconnected || *version != request.resource_version)
        })
    }

    /// Sends the operations of [`replay`], which the agent's total resources already include.
    pub(crate) fn send_replayed(&mut self, id: &AgentId, operations: Vec<Operation>, cx: &mut Step<'_>) {
        for operation in operations {
            cx.info(format!(
                "repeating a {} operation that agent {id} has missed",
                operation.r#type().as_str_name()
            ));
            if let Err(error) = self.send_operation(None, id, operation, cx) {
                cx.warn(format!("failed to repeat the operation: {error}"));
            }
        }
    }
}
