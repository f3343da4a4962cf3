//! Cleanup policy for Docker containers that no longer host an executor.
//!
//! The agent looks for them periodically, because an engine that timed out may still create or start a
//! container long after the launch was abandoned.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use libprocess::Time;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CleanupAction {
    Stop,
    /// Stop the container, then remove it.
    Remove,
}

pub(super) struct Leftovers {
    remove_delay: Duration,
    kill_orphans: bool,
    /// Termination times of this agent's containers. All other containers are orphans.
    ended: BTreeMap<String, Time>,
}

impl Leftovers {
    pub(super) fn new(remove_delay: Duration, kill_orphans: bool) -> Self {
        Self { remove_delay, kill_orphans, ended: BTreeMap::new() }
    }

    pub(super) fn add(&mut self, id: String, now: Time) {
        self.ended.entry(id).or_insert(now);
    }

    /// Returns the cleanup actions for `found`, a list of container IDs with a flag for whether each is
    /// running.
    pub(super) fn decide(&mut self, found: Vec<(String, bool)>, now: Time) -> Vec<(String, CleanupAction)> {
        let ids: BTreeSet<_> = found.iter().map(|(id, _)| id).collect();
        self.ended.retain(|id, ended| ids.contains(id) || now - *ended < self.remove_delay);
        found
            .into_iter()
            .filter_map(|(id, is_running)| self.action_for(&id, is_running, now).map(|action| (id, action)))
            .collect()
    }

    fn action_for(&self, id: &str, is_running: bool, now: Time) -> Option<CleanupAction> {
        match self.ended.get(id) {
            Some(ended) if now - *ended < self.remove_delay => is_running.then_some(CleanupAction::Stop),
            None if is_running && !self.kill_orphans => None,
            _ => Some(CleanupAction::Remove),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_one_terminated(kill_orphans: bool) -> Leftovers {
        let mut leftovers = Leftovers::new(Duration::from_secs(10), kill_orphans);
        leftovers.add("ended".into(), Time::from_secs_f64(0.0));
        leftovers
    }

    #[test]
    fn terminated_containers_are_kept_for_the_delay_and_orphans_are_removed_unless_allowed_to_run() {
        for (id, is_running, at, kill_orphans, action) in [
            ("ended", false, 9.0, true, None),
            ("ended", true, 9.0, false, Some(CleanupAction::Stop)),
            ("ended", false, 10.0, true, Some(CleanupAction::Remove)),
            ("ended", true, 10.0, false, Some(CleanupAction::Remove)),
            ("orphan", true, 0.0, true, Some(CleanupAction::Remove)),
            ("orphan", true, 99.0, false, None),
            ("orphan", false, 0.0, false, Some(CleanupAction::Remove)),
        ] {
            let mut actions = with_one_terminated(kill_orphans)
                .decide(vec![(id.into(), is_running)], Time::from_secs_f64(at));
            assert_eq!(
                actions.pop().map(|(_, action)| action),
                action,
                "{id} {is_running} {at} {kill_orphans}"
            );
        }
    }

    #[test]
    fn container_unknown_to_the_engine_is_forgotten_after_the_delay() {
        let mut leftovers = with_one_terminated(true);
        for (at, left) in [(9.0, 1), (10.0, 0)] {
            leftovers.decide(Vec::new(), Time::from_secs_f64(at));
            assert_eq!(leftovers.ended.len(), left);
        }
    }
}
