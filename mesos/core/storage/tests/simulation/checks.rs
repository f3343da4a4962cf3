//! Invariants that must hold at the end of a run.

use std::collections::BTreeSet;

use mesos_api::v1::OperationState;
use mesos_resources::Resources;
use mesos_storage::disks::volume_id;
use mesos_storage::provider::Stored;

use crate::plugin::{MEGABYTES, OLD};
use crate::world::World;

#[derive(Default)]
pub(crate) struct Findings {
    /// The number of created volumes that have no owner.
    leaks: usize,
    /// The number of volumes that were created more than once.
    duplicates: usize,
    faults: Vec<String>,
}

impl Findings {
    fn expect(&mut self, holds: bool, otherwise: impl FnOnce() -> String) {
        self.faults.extend((!holds).then(otherwise));
    }

    pub(crate) fn add(&mut self, run: &str, other: Self) {
        self.leaks += other.leaks;
        self.duplicates += other.duplicates;
        self.faults.extend(other.faults.first().map(|fault| format!("{run}: {fault}")));
    }

    pub(crate) fn conclude(self, tried: &str) {
        println!("{tried}, leaks {}, doubles {}", self.leaks, self.duplicates);
        assert!(self.faults.is_empty(), "{} runs failed:\n{}", self.faults.len(), self.faults.join("\n"));
    }
}

impl World {
    pub(crate) fn check(&self, has_ended: bool) -> Findings {
        let disks = Stored::replay(self.journal.clone()).unwrap().total().clone();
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
        let is_used = |id| disks.iter().any(|it| it.is_reserved() && volume_id(it) == Some(id));
        let leaks = held.iter().filter(|id| **id != OLD && !is_used(**id)).count();
        let duplicates = self.plugin.made.len() - self.plugin.made.iter().collect::<BTreeSet<_>>().len();
        let mut found = Findings { leaks, duplicates, faults: Vec::new() };
        found.expect(leaks + duplicates == 0, || format!("{leaks} volumes leaked, {duplicates} duplicated"));
        let is_same =
            held == disks.iter().filter_map(volume_id).collect() && disks.disk() == Some(MEGABYTES as f64);
        found.expect(is_same, || format!("the plugin has {held:?}, but the provider has {disks}"));
        found.expect(self.plugin.data_lost.is_empty(), || {
            format!("the data in {:?} was lost", self.plugin.data_lost)
        });
        found
    }
}
