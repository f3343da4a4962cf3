//! The turn of an instance in an update, and what it runs until then.
//!
//! An instance whose old task ends before its turn starts the last stable version again. Otherwise an outage that kills
//! all old tasks would move the whole service to a version that has never worked.

use std::time::Duration;

use stout::Time;

use crate::header::{Header, Version};
use crate::instance::{Instance, Key};
use crate::job::Job;

/// How long an instance without a task waits for an offer before an update goes on without it.
pub(crate) const PLACEMENT_TIME: Duration = Duration::from_secs(5);

/// What the instances whose turn has not come go back to.
#[derive(Clone, Copy)]
pub(crate) struct Fallback {
    stable: u64,
    current: u64,
    /// Whether an instance that has run a later version than the stable one must not go back with its data.
    is_stateful: bool,
}

impl Header {
    /// Returns `None` once the current version has proved itself.
    pub(crate) fn fallback(&self) -> Option<(Fallback, &Version)> {
        let spec = &self.current.spec;
        if !spec.kind.is_service() || self.was_down || self.is_revision_stable() {
            return None;
        }
        let stable = self.last_stable()?;
        Some((
            Fallback {
                stable: stable.revision,
                current: self.current.revision,
                is_stateful: spec.is_stateful(),
            },
            stable,
        ))
    }
}

impl Instance {
    /// Returns the revision of the task that has ended last. One that a migration is stopping counts as ended.
    fn lost_revision(&self) -> Option<u64> {
        let evicted = self.tasks.last().filter(|task| task.is_evicted && task.is_stopping());
        evicted.map(|task| task.revision).or(self.last_exit.as_ref().map(|exit| exit.revision))
    }

    /// Returns whether it has lost an outdated task before its turn.
    pub(crate) fn must_fall_back(&self, fallback: Fallback) -> bool {
        let Some(revision) = self.lost_revision() else { return false };
        let is_outdated = revision == fallback.stable
            || !fallback.is_stateful && ![0, fallback.current].contains(&revision);
        is_outdated && !self.is_updating && !self.has_running_task()
    }

    /// Returns whether it has no task because no agent has room for one.
    pub(crate) fn is_unplaced(&self, now: Time) -> bool {
        let is_overdue = self.pending_since().is_some_and(|since| since + PLACEMENT_TIME <= now);
        is_overdue && self.room.is_none() && self.tasks.is_empty()
    }

    pub(crate) fn begin_turn(&mut self) {
        self.lacks_room = false;
        self.edit().is_updating = true;
        if !self.has_running_task() {
            // They concern another version.
            self.forget_failures();
        }
    }

    /// Begins a turn that needs no slot.
    pub(crate) fn begin_repair(&mut self) {
        if !self.is_updating {
            self.edit().is_in_repair = true;
        }
        self.begin_turn();
    }

    pub(crate) fn end_turn(&mut self) {
        self.lacks_room = false;
        if self.is_updating {
            self.edit().is_updating = false;
            self.edit().is_in_repair = false;
        }
    }
}

impl Job {
    /// Returns the version for the next task of an instance.
    pub(crate) fn version_of(&self, key: Key) -> &Version {
        self.instances.get(&key).map_or(self.header.version_of(key), |it| self.version_for(key, it))
    }

    pub(crate) fn version_for(&self, key: Key, instance: &Instance) -> &Version {
        match instance.lost_revision().and_then(|_| self.header.fallback()) {
            Some((fallback, stable)) if instance.must_fall_back(fallback) => stable,
            _ => self.header.version_of(key),
        }
    }

    /// Prepares the turns for another version. Only an instance without a healthy task keeps its turn.
    pub(crate) fn restart_turns(&mut self, now: Time) {
        // A task whose state is unknown is not stopped, but must not keep the others from regaining their quorum.
        let settling_time = self.spec().settling_time();
        let is_down = !self.tasks().any(|task| task.is_known_to_work(settling_time, now));
        self.header.edit().was_down = is_down && !self.header.history.is_empty();
        self.has_new_turns = true;
        for instance in self.instances.values_mut().filter(|instance| instance.is_healthy()) {
            instance.end_turn();
        }
    }
}
