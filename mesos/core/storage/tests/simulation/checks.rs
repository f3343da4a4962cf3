//! Invariants that must hold at the end of a run.

use std::collections::BTreeSet;

use mesos_api::v1::OperationState;
use mesos_resources::Resources;
use mesos_storage::disks::{size, volume_id};

use crate::plugin::OLD;
use crate::world::World;

#[derive(Default)]
pub(crate) struct Findings {
    /// The number of created volumes that have no owner.
    leaks: usize,
    /// The number of volumes that were created more than once.
    duplicates: usize,
    /// The number of volumes that had two owners.
    shared: usize,
    /// The number of times that data was lost.
    losses: usize,
    faults: Vec<String>,
}

impl Findings {
    fn expect(&mut self, holds: bool, otherwise: impl FnOnce() -> String) {
        self.faults.extend((!holds).then(otherwise));
    }

    pub(crate) fn add(&mut self, run: &str, other: Self) {
        self.leaks += other.leaks;
        self.duplicates += other.duplicates;
        self.shared += other.shared;
        self.losses += other.losses;
        self.faults.extend(other.faults.first().map(|fault| format!("{run}: {fault}")));
    }

    pub(crate) fn conclude(self, tried: &str) {
        let Self { leaks, duplicates, shared, losses, .. } = self;
        println!(
            "{tried}, leaks {leaks}, duplicates {duplicates}, with two owners {shared}, losses {losses}"
        );
        assert!(self.faults.is_empty(), "{} runs failed:\n{}", self.faults.len(), self.faults.join("\n"));
    }
}

impl World {
    pub(crate) fn check(&self, has_ended: bool) -> Findings {
        let disks = self.provider.disks();
        let mut found = self.check_volumes(&disks);
        found.expect(has_ended, || {
            format!("the run did not terminate; the framework is waiting for {:?}", self.framework.open)
        });
        let at_master = self.master.state().agent(self.agent.info().id.as_ref().unwrap()).unwrap();
        let at_agent = self.agent.total_with_providers();
        for (component, seen) in
            [("agent", &at_agent), ("master", &at_master.total), ("offer", &self.framework.last_offer)]
        {
            let mut seen = seen.filter(|it| it.provider_id().is_some());
            seen.unallocate();
            found.expect(seen == disks, || {
                format!("the {component} has {} instead of {}", &seen - &disks, &disks - &seen)
            });
        }
        // A state update that races with an acknowledgement restores that operation's record. If the second
        // acknowledgement is silently lost, nothing is retried, and the record remains until the provider's
        // next state update.
        let left = (at_master.operations.len(), self.agent.operations().count());
        found.expect(left == (0, 0) || self.has_silent_loss, || {
            format!("the master and agent still track {left:?} operations")
        });
        for id in self.finished.iter().chain(self.framework.ends.keys()) {
            let received = self.framework.ends.get(id).cloned().unwrap_or_default();
            let is_done = self.finished.contains(id);
            let is_true =
                received.len() == 1 && received.contains(&OperationState::OperationFinished) == is_done;
            found.expect(is_true, || {
                format!("the framework received {received:?} for operation {id} (finished: {is_done})")
            });
        }
        found
    }

    fn check_volumes(&self, disks: &Resources) -> Findings {
        let held: BTreeSet<_> = self.plugin.volumes.values().map(|it| it.id.as_str()).collect();
        let second = self.second.as_ref().map(|second| second.provider.disks()).unwrap_or_default();
        let is_used =
            |id| disks.iter().chain(&second).any(|it| it.is_reserved() && volume_id(it) == Some(id));
        let leaks = held.iter().filter(|id| **id != OLD && !is_used(**id)).count();
        let duplicates = self.plugin.made.len() - self.plugin.made.iter().collect::<BTreeSet<_>>().len();
        let [own, others] =
            [disks, &second].map(|it| it.iter().filter_map(volume_id).collect::<BTreeSet<_>>());
        let mut shared: BTreeSet<&str> = &own & &others;
        shared.extend(self.offered_twice.iter().map(String::as_str));
        let losses = self.plugin.data_lost.len();
        let mut found = Findings { leaks, duplicates, shared: shared.len(), losses, faults: Vec::new() };
        found.expect(leaks + duplicates == 0, || format!("{leaks} volumes leaked, {duplicates} duplicated"));
        found.expect(shared.is_empty(), || format!("{shared:?} had two owners"));
        let pools: u64 = disks.iter().filter(|it| volume_id(it).is_none()).map(size).sum();
        found.expect(held == &own | &others && pools == self.plugin.available(), || {
            format!("the plugin has {held:?}, but the providers have {disks} and {second}")
        });
        let is_pending = self.second.as_ref().is_some_and(|second| second.provider.has_pending_calls());
        found.expect(!is_pending, || "an operator's call did not complete".to_owned());
        found.expect(self.plugin.data_lost.is_empty(), || {
            format!("the data in {:?} was lost", self.plugin.data_lost)
        });
        found
    }
}
