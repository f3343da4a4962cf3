//! A list of agents in insertion order.

use std::collections::{BTreeMap, HashMap};

use mesos_api::v1::{AgentId, TimeInfo};

/// Agents and their timestamps, oldest entry first, with lookup and removal by ID in logarithmic time.
#[derive(Clone, Debug, Default)]
pub(crate) struct AgentList {
    entries: BTreeMap<u64, (AgentId, TimeInfo)>,
    positions: HashMap<AgentId, u64>,
    next: u64,
}

impl AgentList {
    pub(crate) fn contains(&self, id: &AgentId) -> bool {
        self.positions.contains_key(id)
    }

    /// Appends the agent, or moves it to the end if it is already present.
    pub(crate) fn push(&mut self, id: AgentId, time: TimeInfo) {
        self.remove(&id);
        self.positions.insert(id.clone(), self.next);
        self.entries.insert(self.next, (id, time));
        self.next += 1;
    }

    /// Removes the agent and returns whether it was present.
    pub(crate) fn remove(&mut self, id: &AgentId) -> bool {
        let position = self.positions.remove(id);
        position.is_some_and(|position| self.entries.remove(&position).is_some())
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &(AgentId, TimeInfo)> {
        self.entries.values()
    }
}

impl FromIterator<(AgentId, TimeInfo)> for AgentList {
    fn from_iter<I: IntoIterator<Item = (AgentId, TimeInfo)>>(entries: I) -> AgentList {
        let mut list = AgentList::default();
        entries.into_iter().for_each(|(id, time)| list.push(id, time));
        list
    }
}
