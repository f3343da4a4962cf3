//! Passes unconfirmed DESTROY operations to the next master, through the registry.
//!
//! The registry can be behind the agent: its master may have failed before it stored a confirmation, or it is a
//! restored copy. An agent therefore checkpoints the UUID of each DESTROY before it acts on it, and announces the
//! latest. A stored DESTROY is repeated only if that UUID is known to precede it.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1 as ext;
use mesos_api::v1::AgentId;
use mesos_registry::{Operation, Registry};
use mesos_resources::Resource;
use stout::Time;

use super::{Destroyed, Request, UnconfirmedDestroys, VOLUMES_MAX};
use crate::agents::announcement::Announcement;
use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::pending::Write;
use crate::step::Step;

#[derive(Debug, Default)]
pub(super) struct Stored {
    /// For each agent with a `latest_destroy` that has been sent a DESTROY: the values that it takes, in order.
    sequences: BTreeMap<AgentId, Vec<Vec<u8>>>,
    /// The agents whose operations an earlier master has sent.
    inherited: BTreeSet<AgentId>,
    /// The agents whose entry in the registry is outdated.
    changed: BTreeSet<AgentId>,
}

impl Stored {
    pub(super) fn destroy_sent(&mut self, agent: &AgentId, uuid: &[u8]) {
        if let Some(sequence) = self.sequences.get_mut(agent) {
            sequence.push(uuid.to_vec());
            sequence.drain(..sequence.len().saturating_sub(VOLUMES_MAX + 1));
            self.changed.insert(agent.clone());
        }
    }

    pub(super) fn mark_changed(&mut self, agent: &AgentId) {
        if self.sequences.contains_key(agent) {
            self.changed.insert(agent.clone());
        }
    }

    pub(super) fn forget(&mut self, agent: &AgentId) {
        self.inherited.remove(agent);
        if self.sequences.remove(agent).is_some() {
            self.changed.insert(agent.clone());
        }
    }
}

impl UnconfirmedDestroys {
    pub(crate) fn recover(registry: &Registry, now: Time) -> Self {
        let mut all = Self::default();
        for entry in registry.unconfirmed_destroys() {
            let agent = &entry.agent_id;
            let destroys = entry.destroys.iter().filter_map(|destroy| Destroyed::from_stored(destroy, now));
            all.by_agent.insert(agent.clone(), destroys.collect());
            all.stored.sequences.insert(agent.clone(), entry.sequence.clone());
            all.stored.inherited.insert(agent.clone());
        }
        all
    }

    /// Must precede the first DESTROY that an agent is sent after it has registered.
    pub(crate) fn begin_sequence(&mut self, agent: &AgentId, announcement: Option<&Announcement>) {
        if let Some(latest) = announcement.and_then(|it| it.latest_destroy.as_ref()) {
            self.stored.sequences.entry(agent.clone()).or_insert_with(|| vec![latest.clone()]);
        }
    }

    /// Drops the inherited operations that a reregistering agent may have received.
    pub(crate) fn agent_returned(&mut self, agent: &AgentId, announcement: Option<&Announcement>) {
        let Some(sequence) = self.stored.sequences.get(agent) else { return };
        let latest = announcement.and_then(|it| it.latest_destroy.as_ref());
        let received = sequence.iter().rposition(|uuid| Some(uuid) == latest);
        let missed = received.map_or_else(Vec::new, |position| sequence[position + 1..].to_vec());
        if self.stored.inherited.remove(agent) {
            self.take(agent, |it| it.request.as_ref().is_none_or(|request| !missed.contains(&request.uuid)));
        }
        if missed.is_empty() {
            self.stored.forget(agent);
        }
    }

    fn entry_of(&self, agent: AgentId) -> ext::UnconfirmedDestroys {
        let mut entry = ext::UnconfirmedDestroys::default();
        if let Some(sequence) = self.stored.sequences.get(&agent) {
            entry.destroys =
                self.by_agent.get(&agent).into_iter().flatten().filter_map(Destroyed::to_stored).collect();
            entry.sequence = sequence.clone();
        }
        entry.agent_id = agent;
        entry
    }
}

impl Destroyed {
    fn from_stored(stored: &ext::unconfirmed_destroys::Destroy, now: Time) -> Option<Self> {
        Some(Self {
            volume: Resource::from_proto(stored.volume.clone()).ok()?,
            successor: stored.successor.clone().and_then(|it| Resource::from_proto(it).ok()),
            request: Some(Request { uuid: stored.uuid.clone(), resource_version: Vec::new() }),
            sent: now,
            later_tasks: BTreeSet::new(),
            has_reconnected: true,
        })
    }

    fn to_stored(&self) -> Option<ext::unconfirmed_destroys::Destroy> {
        let stored = ext::unconfirmed_destroys::Destroy {
            uuid: self.request.as_ref()?.uuid.clone(),
            volume: self.volume.to_proto(),
            successor: self.successor.as_ref().map(Resource::to_proto),
        };
        Some(stored)
    }
}

impl Cluster {
    /// Writes the changes to the registry. The success of `request` is reported once they are stored.
    pub(crate) fn store_unconfirmed_destroys(&mut self, mut request: Option<RequestId>, cx: &mut Step<'_>) {
        while let Some(agent) = self.unconfirmed_destroys.stored.changed.pop_first() {
            let entry = self.unconfirmed_destroys.entry_of(agent);
            let is_last = self.unconfirmed_destroys.stored.changed.is_empty();
            let write = Write::Handover(request.take_if(|_| is_last));
            self.write(Operation::SetUnconfirmedDestroys(entry), write, cx);
        }
        if let Some(request) = request {
            self.reply(request, Ok(()), cx);
        }
    }
}
