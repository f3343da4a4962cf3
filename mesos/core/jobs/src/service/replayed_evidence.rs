//! Derives the [`Evidence`] of a system rollout that a server of 0.1.2 has left unfinished.
//!
//! That release stores neither the evidence nor the time of a version, and forgets an instance with its agent. The
//! entries of its log since the last snapshot still show the tasks, and `listed_evidence` adds what the master knows.
//! `provisional` decides if doubt remains.

use std::collections::BTreeSet;

use super::Evidence;
use crate::header::Header;
use crate::instance::{Instance, Key};
use crate::job::Job;
use crate::spec::Kind;
use crate::task::Task;

/// What the entries of the log have shown of a system job's latest rollout.
#[derive(Debug, Default)]
pub(crate) struct ReplayedRollout {
    evidence: Evidence,
    /// The instances that have had a running task since it began.
    occupied: BTreeSet<Key>,
    /// Whether it began before the last snapshot.
    pub(super) is_start_hidden: bool,
    /// The IDs of its new tasks.
    pub(super) new_tasks: BTreeSet<String>,
}

impl Job {
    /// Takes note of a header from the log, before it replaces the present one.
    pub(crate) fn note_replayed_header(&mut self, next: &Header, is_snapshot: bool) {
        if next.current.spec.kind != Kind::System {
            return;
        }
        if next.rollout.id != self.header.rollout.id {
            self.replayed = ReplayedRollout { is_start_hidden: is_snapshot, ..ReplayedRollout::default() };
            self.note_occupied_instances();
        } else if self.header.evidence != Evidence::None {
            // After a downgrade, the next header lacks it.
            self.replayed.evidence = self.header.evidence;
        }
    }

    /// Takes note of the new tasks in an entry of the log.
    pub(crate) fn note_replayed_tasks(&mut self, changes: &[(Key, Option<Instance>)]) {
        if !self.is_open_system_rollout_of_0_1_2() {
            return;
        }
        let revision = self.header.current.revision;
        for instance in changes.iter().filter_map(|(_, instance)| instance.as_ref()) {
            let new_tasks = instance.all_tasks().filter(|task| task.revision == revision);
            self.replayed.new_tasks.extend(new_tasks.map(|task| task.id.clone()));
        }
    }

    /// Takes note of the instances, after an entry of the log has changed them.
    pub(crate) fn note_replayed_instances(&mut self) {
        if !self.lacks_stored_evidence() || self.replayed.evidence == Evidence::Passed {
            return;
        }
        self.note_occupied_instances();
        let revision = self.header.current.revision;
        let tasks = || self.instances.values().flat_map(|instance| instance.tasks_on_trial(revision));
        // The log has no times, so any healthy task may have passed its observation, as may one that a snapshot hides.
        if self.replayed.is_start_hidden || tasks().any(Task::is_healthy) {
            self.replayed.evidence = Evidence::MayHavePassed;
        } else if self.replayed.evidence != Evidence::MayHavePassed && tasks().next().is_some() {
            self.replayed.evidence = Evidence::NotHealthy;
        }
    }

    fn note_occupied_instances(&mut self) {
        let occupied = self.instances.iter().filter(|(_, instance)| instance.has_running_task());
        self.replayed.occupied.extend(occupied.map(|(key, _)| *key));
    }

    /// Stores what the log has shown, once this server leads.
    pub(crate) fn store_replayed_evidence(&mut self) {
        let evidence = std::mem::take(&mut self.replayed.evidence);
        let occupied = std::mem::take(&mut self.replayed.occupied);
        if !self.lacks_stored_evidence() {
            return;
        }
        // Only the last state can show this, because an excluded instance may stop its task before it is unassigned.
        let is_vacated =
            |it: &Instance| it.agent.is_some() && it.missing.is_empty() && !it.has_running_task();
        if evidence != Evidence::None {
            self.header.edit().evidence = evidence;
        } else if occupied.iter().filter_map(|key| self.instances.get(key)).any(is_vacated) {
            self.header.edit().evidence = Evidence::NotHealthy;
        }
    }

    fn lacks_stored_evidence(&self) -> bool {
        self.is_open_system_rollout_of_0_1_2() && self.header.evidence == Evidence::None
    }

    pub(super) fn is_open_system_rollout_of_0_1_2(&self) -> bool {
        let is_open = self.is_undecided_change() && !self.header.is_revision_stable();
        self.spec().kind == Kind::System && self.header.current.created.is_none() && is_open
    }
}
