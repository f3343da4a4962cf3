//! The mounts on the first agent. The plugin trusts its own records, so it does not notice when a mount vanishes.

use std::collections::{BTreeMap, BTreeSet};

use mesos_storage::volume::{Action, Goal, Steps, Volume};

const STEPS: Steps = Steps { controller_publish: true, node_stage: true };

#[derive(Default)]
pub(crate) struct Mounts {
    /// The agent's record of each volume.
    records: BTreeMap<String, Volume>,
    /// The volumes that the plugin believes to be staged and published.
    believed: [BTreeSet<String>; 2],
    /// The volumes whose staging and target paths actually lead to them.
    actual: [BTreeSet<String>; 2],
}

impl Mounts {
    /// Removes all mounts, as when a FUSE daemon is killed.
    pub(crate) fn vanish(&mut self) {
        self.actual = Default::default();
    }

    /// Prepares a volume for use. Returns whether its target path leads to it.
    pub(crate) fn publish(&mut self, id: &str) -> bool {
        let is_lost = self.records.get(id).is_some_and(Volume::is_published) && !self.actual[1].contains(id);
        Volume::goals_before_use(is_lost).iter().for_each(|goal| self.reach(id, *goal));
        self.actual[1].contains(id)
    }

    pub(crate) fn reach(&mut self, id: &str, goal: Goal) {
        let new = || Volume::created(Default::default(), BTreeMap::new(), BTreeMap::new());
        let volume = self.records.entry(id.to_owned()).or_insert_with(new);
        while let Some(action) = volume.next(goal, STEPS, "boot") {
            let level = usize::from(matches!(action, Action::NodePublish | Action::NodeUnpublish));
            match action {
                // Publishing binds the staging path, whatever is there.
                Action::NodeStage | Action::NodePublish => {
                    if self.believed[level].insert(id.to_owned())
                        && (level == 0 || self.actual[0].contains(id))
                    {
                        self.actual[level].insert(id.to_owned());
                    }
                }
                Action::NodeUnstage | Action::NodeUnpublish => {
                    self.believed[level].remove(id);
                    self.actual[level].remove(id);
                }
                Action::ControllerPublish | Action::ControllerUnpublish => {}
            }
            volume.finish(action, "boot");
        }
    }
}
