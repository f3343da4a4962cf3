//! The CSI lifecycle of a single volume.

use std::collections::BTreeMap;

use mesos_api::csi::state::VolumeState;
use mesos_api::csi::state::volume_state::State;
use mesos_api::csi::v1::VolumeCapability;

/// The state of a CSI volume, which is checkpointed before each call to the plugin.
///
/// Before a container can use a volume, the controller publishes it to the node, and the node stages and
/// publishes it. Teardown undoes these steps in reverse order. While a call is in flight, the record holds a
/// transitional state. After a crash it is unknown whether that call took effect, so the call is repeated or
/// undone, which is safe because CSI calls are idempotent.
///
/// ```
/// use mesos_storage::volume::{Action, Goal, Steps, Volume};
///
/// let mut volume = Volume::created(Default::default(), Default::default(), Default::default());
/// let steps = Steps { controller_publish: false, node_stage: true };
/// let mut taken = Vec::new();
/// while let Some(action) = volume.next(Goal::Published, steps, "boot-1") {
///     // Checkpoint the record and call the plugin here.
///     volume.finish(action, "boot-1");
///     taken.push(action);
/// }
/// assert_eq!(taken, [Action::NodeStage, Action::NodePublish]);
/// ```
#[derive(Debug, Clone, PartialEq)]
pub struct Volume {
    record: VolumeState,
}

/// The target state of a volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Goal {
    /// Published on the node and ready for a container.
    Published,
    /// Neither staged nor published on the node, but possibly still attached to it by the controller.
    Unmounted,
    /// Not published to any node, so that it can be deleted.
    Created,
}

/// A CSI call that changes the state of a volume. Each variant is named after its call.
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

/// The optional lifecycle steps that a plugin supports. `NodePublishVolume` is always required.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Steps {
    /// Whether the controller service publishes volumes to nodes.
    pub controller_publish: bool,
    /// Whether the node service stages volumes.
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

/// The error for a volume record whose state is unknown.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the volume record has an unknown state: {0}")]
pub struct UnknownState(pub i32);

impl Volume {
    /// Returns the initial state of a newly created or adopted volume with the given capability.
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

    /// Restores a volume from its record. After a reboot, the volume is treated as no longer mounted.
    ///
    /// # Errors
    ///
    /// Fails if the record's state is unknown.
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
                    // Keep the old boot ID as a sign that the plugin may still have state for the volume on
                    // this node.
                    record.set_state(NodeReady);
                }
            }
        }
        Ok(Self { record })
    }

    /// Returns the state of a volume whose record was lost, so that any step may have been taken. Publishing
    /// then repeats every step, and teardown undoes every step.
    #[must_use]
    pub fn with_unknown_steps(mut self, boot_id: &str) -> Self {
        self.record.set_state(State::ControllerPublish);
        // A system without boot IDs needs the same sign.
        self.record.boot_id = if boot_id.is_empty() { "unknown" } else { boot_id }.to_owned();
        self
    }

    /// Returns the record to checkpoint.
    #[must_use]
    pub fn record(&self) -> &VolumeState {
        &self.record
    }

    /// Returns whether the volume is ready for a container.
    #[must_use]
    pub fn is_published(&self) -> bool {
        self.record.state() == State::Published
    }

    /// Returns whether the volume may count against the node's limit of attached volumes.
    #[must_use]
    pub fn is_attached(&self) -> bool {
        self.record.state() != State::Created
    }

    /// Returns the goals to reach, in order, before a container or a wipe can use the volume. A plugin may not
    /// notice that a mount has vanished, so it has to undo its steps on the node before it repeats them.
    #[must_use]
    pub fn goals_before_use(is_mount_lost: bool) -> &'static [Goal] {
        if is_mount_lost { &[Goal::Unmounted, Goal::Published] } else { &[Goal::Published] }
    }

    /// Returns the volume capability.
    #[must_use]
    pub fn capability(&self) -> Option<&VolumeCapability> {
        self.record.volume_capability.as_ref()
    }

    /// Stores the publish context, which the controller returns for use in node calls.
    pub fn set_publish_context(&mut self, context: BTreeMap<String, String>) {
        self.record.publish_volume_info = context;
    }

    /// Returns the next call needed to reach the goal, or `None` if it has been reached.
    ///
    /// The record enters the call's transitional state and must be checkpointed before the call is made.
    /// Steps that the plugin does not support are skipped.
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
            (Goal::Published, Published)
            | (Goal::Created, Created | Unknown)
            | (Goal::Unmounted, Created | Unknown | ControllerPublish | ControllerUnpublish | NodeReady) => {
                None
            }
            (Goal::Published, Created | ControllerPublish | Unknown) => Some(Action::ControllerPublish),
            (Goal::Published, NodeReady | NodeStage) => Some(Action::NodeStage),
            (Goal::Published, VolReady | NodePublish) => Some(Action::NodePublish),
            // The volume was staged or published before a reboot, or its record was lost.
            (Goal::Created, NodeReady | ControllerPublish) if !self.record.boot_id.is_empty() => {
                Some(Action::NodeUnpublish)
            }
            // An interrupted teardown step is completed before the volume is set up again.
            (_, NodeUnpublish | Published | NodePublish) => Some(Action::NodeUnpublish),
            (_, NodeUnstage | VolReady | NodeStage) => Some(Action::NodeUnstage),
            (_, ControllerUnpublish) | (Goal::Created, NodeReady | ControllerPublish) => {
                Some(Action::ControllerUnpublish)
            }
        }
    }

    /// Records that a call succeeded. A failed call needs no handling: it may have taken effect, and the
    /// record already shows that it was started.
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

/// Returns the states during and after a call.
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
    fn unmounted_volume_stays_attached() {
        let mut volume = volume();
        walk(&mut volume, Goal::Published, ALL);
        assert_eq!(walk(&mut volume, Goal::Unmounted, ALL), [Action::NodeUnpublish, Action::NodeUnstage]);
        assert!(volume.is_attached());
        assert_eq!(walk(&mut volume, Goal::Published, ALL), [Action::NodeStage, Action::NodePublish]);
    }

    #[test]
    fn only_the_failed_call_is_retried() {
        let mut volume = volume();
        volume.next(Goal::Published, ALL, "boot");
        volume.finish(Action::ControllerPublish, "boot");
        volume.next(Goal::Published, ALL, "boot");
        volume.finish(Action::NodeStage, "boot");
        assert_eq!(volume.next(Goal::Published, ALL, "boot"), Some(Action::NodePublish));
        // The call fails, so `finish` is not called.
        assert_eq!(volume.next(Goal::Published, ALL, "boot"), Some(Action::NodePublish));
    }

    #[test]
    fn volume_is_staged_and_published_again_after_a_reboot() {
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
    fn teardown_after_a_reboot_makes_every_call() {
        let mut published = volume();
        walk(&mut published, Goal::Published, ALL);
        let mut other = Volume::recover(published.record().clone(), "later").unwrap();
        let all = [Action::NodeUnpublish, Action::NodeUnstage, Action::ControllerUnpublish];
        assert_eq!(walk(&mut other, Goal::Created, ALL), all);
    }

    #[test]
    fn volume_with_unknown_steps_repeats_or_undoes_all_of_them() {
        for boot_id in ["boot", ""] {
            let unknown = || volume().with_unknown_steps(boot_id);
            let up = [Action::ControllerPublish, Action::NodeStage, Action::NodePublish];
            assert_eq!(walk(&mut unknown(), Goal::Published, ALL), up);
            let down = [Action::NodeUnpublish, Action::NodeUnstage, Action::ControllerUnpublish];
            assert_eq!(walk(&mut unknown(), Goal::Created, ALL), down);
        }
    }

    proptest! {
        /// Regardless of which calls are interrupted, the calls stay in a valid order, and teardown undoes
        /// every step that may have taken effect.
        #[test]
        fn teardown_leaves_no_plugin_state_after_interruptions(tries in prop::collection::vec((any::<bool>(), 0..7_usize), 1..20)) {
            let mut volume = volume();
            // The state that the plugin may hold: controller-published, staged, node-published.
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
                    // The response is lost and the agent restarts.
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
