//! How far a volume is on its way to a container, and what is to be done next.

use std::collections::BTreeMap;

use mesos_api::csi::state::VolumeState;
use mesos_api::csi::state::volume_state::State;
use mesos_api::csi::v1::VolumeCapability;

/// One volume of a plugin: its record, which is on disk before anything is done.
///
/// On its way to a container a volume is made available to the node, staged there, and published; then all of that is
/// undone in reverse. While a step is being taken, the record says so. Whoever comes back to such a record does not
/// know whether the step was taken: it is repeated, or undone, which plugins allow.
///
/// ```
/// use mesos_storage::volume::{Action, Goal, Steps, Volume};
///
/// let mut volume = Volume::created(Default::default(), Default::default(), Default::default());
/// let steps = Steps { controller_publish: false, node_stage: true };
/// let mut taken = Vec::new();
/// while let Some(action) = volume.next(Goal::Published, steps, "boot-1") {
///     // Here the record is written, and the plugin called.
///     volume.finish(action, "boot-1");
///     taken.push(action);
/// }
/// assert_eq!(taken, [Action::NodeStage, Action::NodePublish]);
/// ```
#[derive(Debug, Clone, PartialEq)]
pub struct Volume {
    record: VolumeState,
}

/// What a volume is to become.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Goal {
    /// Ready for a container.
    Published,
    /// Nowhere but in the storage: it can be deleted then.
    Created,
}

/// A call that brings a volume on. Each is named after it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs)]
pub enum Action {
    ControllerPublish,
    NodeStage,
    NodePublish,
    NodeUnpublish,
    NodeUnstage,
    ControllerUnpublish,
}

/// Which of the steps a plugin has; publishing on the node is there always.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Steps {
    /// Its controller publishes volumes to nodes.
    pub controller_publish: bool,
    /// Its node service stages them.
    pub node_stage: bool,
}

impl Steps {
    fn has(self, action: Action) -> bool {
        match action {
            Action::ControllerPublish | Action::ControllerUnpublish => self.controller_publish,
            Action::NodeStage | Action::NodeUnstage => self.node_stage,
            Action::NodePublish | Action::NodeUnpublish => true,
        }
    }
}

/// A record that nobody can go on with.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the record of the volume has no state that is known: {0}")]
pub struct UnknownState(pub i32);

impl Volume {
    /// A volume that has been made, or was found, to be used in one way.
    #[must_use]
    pub fn created(
        capability: VolumeCapability,
        context: BTreeMap<String, String>,
        parameters: BTreeMap<String, String>,
    ) -> Self {
        let record = VolumeState {
            state: State::Created.into(),
            volume_capability: Some(capability),
            volume_attributes: context,
            parameters,
            ..VolumeState::default()
        };
        Self { record }
    }

    /// Takes up a record. After another boot nothing is mounted any more.
    ///
    /// # Errors
    ///
    /// When the record does not say where the volume is.
    pub fn recover(mut record: VolumeState, boot_id: &str) -> Result<Self, UnknownState> {
        use State::{
            ControllerPublish, ControllerUnpublish, Created, NodePublish, NodeReady, NodeStage,
            NodeUnpublish, NodeUnstage, Published, Unknown, VolReady,
        };
        match State::try_from(record.state) {
            Err(_) | Ok(Unknown) => return Err(UnknownState(record.state)),
            Ok(Created | NodeReady | ControllerPublish | ControllerUnpublish) => {}
            Ok(Published | NodePublish | NodeUnpublish | VolReady | NodeStage | NodeUnstage) => {
                if !record.boot_id.is_empty() && record.boot_id != boot_id {
                    // The old boot id stays, and says that the plugin may remember the volume on the node.
                    record.set_state(NodeReady);
                }
            }
        }
        Ok(Self { record })
    }

    /// What is written to disk.
    #[must_use]
    pub fn record(&self) -> &VolumeState {
        &self.record
    }

    /// Whether a container can use it now.
    #[must_use]
    pub fn is_published(&self) -> bool {
        self.record.state() == State::Published
    }

    /// How the volume is used.
    #[must_use]
    pub fn capability(&self) -> Option<&VolumeCapability> {
        self.record.volume_capability.as_ref()
    }

    /// Remembers what the controller says that the node must be told.
    pub fn set_publish_context(&mut self, context: BTreeMap<String, String>) {
        self.record.publish_volume_info = context;
    }

    /// The next call on the way to the goal; `None` when it is reached.
    ///
    /// The record says from now on that the call is being made, and must be on disk before it is. Steps that the
    /// plugin does not have are passed over.
    pub fn next(&mut self, goal: Goal, steps: Steps, boot_id: &str) -> Option<Action> {
        loop {
            let action = self.wanted(goal)?;
            if steps.has(action) {
                let (during, _) = states(action);
                self.record.set_state(during);
                if matches!(action, Action::NodeStage | Action::NodePublish) {
                    boot_id.clone_into(&mut self.record.boot_id);
                }
                return Some(action);
            }
            self.finish(action, boot_id);
        }
    }

    fn wanted(&self, goal: Goal) -> Option<Action> {
        use State::{
            ControllerPublish, ControllerUnpublish, Created, NodePublish, NodeReady, NodeStage,
            NodeUnpublish, NodeUnstage, Published, Unknown, VolReady,
        };
        match (goal, self.record.state()) {
            (Goal::Published, Published) | (Goal::Created, Created | Unknown) => None,
            (Goal::Published, Created | ControllerPublish | Unknown) => Some(Action::ControllerPublish),
            (Goal::Published, NodeReady | NodeStage) => Some(Action::NodeStage),
            (Goal::Published, VolReady | NodePublish) => Some(Action::NodePublish),
            // It was here before the machine was started anew.
            (Goal::Created, NodeReady) if !self.record.boot_id.is_empty() => Some(Action::NodeUnpublish),
            // What was begun is undone in full before it is done anew.
            (_, NodeUnpublish) | (Goal::Created, Published | NodePublish) => Some(Action::NodeUnpublish),
            (_, NodeUnstage) | (Goal::Created, VolReady | NodeStage) => Some(Action::NodeUnstage),
            (_, ControllerUnpublish) | (Goal::Created, NodeReady | ControllerPublish) => {
                Some(Action::ControllerUnpublish)
            }
        }
    }

    /// A call has succeeded. If it failed, nothing is to be done: it may have had an effect, and the record says that
    /// it was begun.
    pub fn finish(&mut self, action: Action, boot_id: &str) {
        let (_, after) = states(action);
        self.record.set_state(after);
        match action {
            Action::NodeStage | Action::NodePublish => boot_id.clone_into(&mut self.record.boot_id),
            Action::NodeUnstage => self.record.boot_id.clear(),
            Action::ControllerUnpublish => self.record.publish_volume_info.clear(),
            Action::ControllerPublish | Action::NodeUnpublish => {}
        }
    }
}

/// The states while a call is being made, and after it.
fn states(action: Action) -> (State, State) {
    match action {
        Action::ControllerPublish => (State::ControllerPublish, State::NodeReady),
        Action::NodeStage => (State::NodeStage, State::VolReady),
        Action::NodePublish => (State::NodePublish, State::Published),
        Action::NodeUnpublish => (State::NodeUnpublish, State::VolReady),
        Action::NodeUnstage => (State::NodeUnstage, State::NodeReady),
        Action::ControllerUnpublish => (State::ControllerUnpublish, State::Created),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const ALL: Steps = Steps { controller_publish: true, node_stage: true };

    fn volume() -> Volume {
        Volume::created(VolumeCapability::default(), BTreeMap::new(), BTreeMap::new())
    }

    fn walk(volume: &mut Volume, goal: Goal, steps: Steps) -> Vec<Action> {
        let mut taken = Vec::new();
        while let Some(action) = volume.next(goal, steps, "boot") {
            volume.finish(action, "boot");
            taken.push(action);
        }
        taken
    }

    #[test]
    fn steps_are_undone_in_reverse() {
        use Action::{
            ControllerPublish, ControllerUnpublish, NodePublish, NodeStage, NodeUnpublish, NodeUnstage,
        };
        let mut volume = volume();
        assert_eq!(walk(&mut volume, Goal::Published, ALL), [ControllerPublish, NodeStage, NodePublish]);
        assert!(volume.is_published());
        assert_eq!(walk(&mut volume, Goal::Published, ALL), []);
        assert_eq!(walk(&mut volume, Goal::Created, ALL), [NodeUnpublish, NodeUnstage, ControllerUnpublish]);
        assert_eq!(walk(&mut volume, Goal::Published, Steps::default()), [NodePublish]);
        assert_eq!(walk(&mut volume, Goal::Created, Steps::default()), [NodeUnpublish]);
    }

    #[test]
    fn a_call_that_failed_is_repeated_alone() {
        let mut volume = volume();
        volume.next(Goal::Published, ALL, "boot");
        volume.finish(Action::ControllerPublish, "boot");
        volume.next(Goal::Published, ALL, "boot");
        volume.finish(Action::NodeStage, "boot");
        assert_eq!(volume.next(Goal::Published, ALL, "boot"), Some(Action::NodePublish));
        // It fails.
        assert_eq!(volume.next(Goal::Published, ALL, "boot"), Some(Action::NodePublish));
    }

    #[test]
    fn after_another_boot_the_volume_is_staged_and_published_anew() {
        let mut published = volume();
        walk(&mut published, Goal::Published, ALL);
        let same = Volume::recover(published.record().clone(), "boot").unwrap();
        assert!(same.is_published());
        let mut other = Volume::recover(published.record().clone(), "later").unwrap();
        assert_eq!(other.next(Goal::Published, ALL, "later"), Some(Action::NodeStage));
        let unknown = Volume::recover(VolumeState::default(), "boot");
        assert_eq!(unknown, Err(UnknownState(0)));
    }

    #[test]
    fn after_another_boot_the_plugin_is_told_of_all_that_is_undone() {
        let mut published = volume();
        walk(&mut published, Goal::Published, ALL);
        let mut other = Volume::recover(published.record().clone(), "later").unwrap();
        let all = [Action::NodeUnpublish, Action::NodeUnstage, Action::ControllerUnpublish];
        assert_eq!(walk(&mut other, Goal::Created, ALL), all);
    }

    proptest! {
        /// Whatever was begun and broke off, each way ends where it should, and nothing stays behind: what was begun
        /// and is not known to have failed is undone.
        #[test]
        fn nothing_stays_behind(tries in prop::collection::vec((any::<bool>(), 0..7_usize), 1..20)) {
            let mut volume = volume();
            // What the plugin may hold: made available, staged, published.
            let mut held = [false; 3];
            let mut call = |action: Action| match action {
                Action::ControllerPublish => held[0] = true,
                Action::NodeStage => { assert!(held[0]); held[1] = true }
                Action::NodePublish => { assert!(held[1]); held[2] = true }
                Action::NodeUnpublish => held[2] = false,
                Action::NodeUnstage => { assert!(!held[2]); held[1] = false }
                Action::ControllerUnpublish => { assert!(!held[1]); held[0] = false }
            };
            for (publish, breaks_after) in tries {
                let goal = if publish { Goal::Published } else { Goal::Created };
                for step in 0.. {
                    let Some(action) = volume.next(goal, ALL, "boot") else { break };
                    call(action);
                    // Its answer is lost, and the agent starts anew.
                    if step == breaks_after {
                        volume = Volume::recover(volume.record().clone(), "boot").unwrap();
                        break;
                    }
                    volume.finish(action, "boot");
                }
            }
            while let Some(action) = volume.next(Goal::Created, ALL, "boot") {
                call(action);
                volume.finish(action, "boot");
            }
            prop_assert_eq!(held, [false; 3]);
        }
    }
}
