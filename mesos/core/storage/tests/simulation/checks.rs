//! What must hold when all is over.

use std::collections::BTreeSet;

use mesos_api::v1::OperationState;
use mesos_resources::Resources;
use mesos_storage::disks::volume_id;
use mesos_storage::provider::Stored;

use crate::plugin::{MEGABYTES, OLD};
use crate::world::World;

#[derive(Default)]
pub(crate) struct Findings {
    /// Volumes that were made, and are nobody's.
    leaks: usize,
    /// Volumes that were made more than once.
    doubles: usize,
    faults: Vec<String>,
}

impl Findings {
    fn expect(&mut self, holds: bool, otherwise: impl FnOnce() -> String) {
        self.faults.extend((!holds).then(otherwise));
    }

    pub(crate) fn add(&mut self, run: &str, other: Self) {
        self.leaks += other.leaks;
        self.doubles += other.doubles;
        self.faults.extend(other.faults.first().map(|fault| format!("{run}: {fault}")));
    }

    pub(crate) fn conclude(self, tried: &str) {
        println!("{tried}, leaks {}, doubles {}", self.leaks, self.doubles);
        assert!(
            self.faults.is_empty(),
            "{} runs have failed:\n{}",
            self.faults.len(),
            self.faults.join("\n")
        );
    }
}

impl World {
    pub(crate) fn check(&self, has_ended: bool) -> Findings {
        let disks = Stored::replay(self.journal.clone()).unwrap().total().clone();
        let mut found = self.check_volumes(&disks);
        found.expect(has_ended, || {
            format!("there is no end; the framework waits for {:?}", self.framework.open)
        });
        let at_master = self.master.state().agent(self.agent.info().id.as_ref().unwrap()).unwrap();
        let at_agent = self.agent.total_with_providers();
        for (who, seen) in
            [("agent", &at_agent), ("master", &at_master.total), ("offer", &self.framework.last_offer)]
        {
            let mut seen = seen.filter(|it| it.provider_id().is_some());
            seen.unallocate();
            found
                .expect(seen == disks, || format!("the {who} has {} for {}", &seen - &disks, &disks - &seen));
        }
        // A report that crosses an acknowledgement brings the record of that operation back. If the second acknowledgement
        // is lost in silence, nobody repeats anything, and the record stays until the provider's next report.
        let left = (at_master.operations.len(), self.agent.operations().count());
        found.expect(left == (0, 0) || self.has_lost_in_silence, || {
            format!("master and agent keep {left:?} operations")
        });
        for id in self.finished.iter().chain(self.framework.ends.keys()) {
            let heard = self.framework.ends.get(id).cloned().unwrap_or_default();
            let is_done = self.finished.contains(id);
            let is_true = heard.len() == 1 && heard.contains(&OperationState::OperationFinished) == is_done;
            found.expect(is_true, || format!("of {id} (done: {is_done}) the framework has heard {heard:?}"));
        }
        found
    }

    fn check_volumes(&self, disks: &Resources) -> Findings {
        let held: BTreeSet<_> = self.plugin.volumes.values().map(|it| it.id.as_str()).collect();
        let is_used = |id| disks.iter().any(|it| it.is_reserved() && volume_id(it) == Some(id));
        let leaks = held.iter().filter(|id| **id != OLD && !is_used(**id)).count();
        let doubles = self.plugin.made.len() - self.plugin.made.iter().collect::<BTreeSet<_>>().len();
        let mut found = Findings { leaks, doubles, faults: Vec::new() };
        found.expect(leaks + doubles == 0, || format!("{leaks} volumes are leaked, {doubles} doubled"));
        let is_same =
            held == disks.iter().filter_map(volume_id).collect() && disks.disk() == Some(MEGABYTES as f64);
        found.expect(is_same, || format!("the plugin holds {held:?}, the provider {disks}"));
        found.expect(self.plugin.harmed.is_empty(), || {
            format!("the data of {:?} are gone", self.plugin.harmed)
        });
        found
    }
}
