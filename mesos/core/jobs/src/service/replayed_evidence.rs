//! Derives the [`Evidence`] of a system rollout that a server of 0.1.2 has left unfinished.
//!
//! That release stores neither the evidence nor the time of a version, and forgets an instance with its agent. The
//! entries of its log since the last snapshot still show the tasks, and `listed_evidence` adds what the master knows.
//! If neither shows a new task or an old one that has made way, the version counts as untried, as it does for 0.1.2.

use std::collections::BTreeSet;

use super::{CRASH_LOOP_FAILURES, Evidence};
use crate::header::Header;
use crate::instance::{Instance, Key};
use crate::job::Job;
use crate::spec::Kind;

/// What the entries of the log have shown of a system job's latest rollout.
#[derive(Debug, Default)]
pub(crate) struct ReplayedRollout {
    evidence: Evidence,
    /// The instances that have had a running task since it began.
    occupied: BTreeSet<Key>,
}

impl Job {
    /// Takes note of a header from the log, before it replaces the present one.
    pub(crate) fn note_replayed_header(&mut self, next: &Header) {
        if next.current.spec.kind != Kind::System {
            return;
        }
        if next.rollout.id != self.header.rollout.id {
            self.replayed = ReplayedRollout::default();
            self.note_occupied_instances();
        } else if self.header.evidence != Evidence::None {
            // After a downgrade, the next header lacks it.
            self.replayed.evidence = self.header.evidence;
        }
    }

    /// Takes note of the instances, after an entry of the log has changed them.
    pub(crate) fn note_replayed_instances(&mut self) {
        if !self.lacks_stored_evidence() || self.replayed.evidence == Evidence::Passed {
            return;
        }
        self.note_occupied_instances();
        let revision = self.header.current.revision;
        let assigned = || self.instances.values().filter(|instance| instance.agent.is_some());
        if assigned().any(|instance| instance.is_reliably_healthy(revision)) {
            self.replayed.evidence = Evidence::Healthy { failures: self.header.rollout.failures };
        } else if assigned().any(|instance| instance.tasks_on_trial(revision).next().is_some()) {
            self.replayed.evidence = Evidence::NotHealthy;
        } else if self.replayed.evidence == Evidence::None {
            self.replayed.evidence = self.evidence_of_missing_tasks();
        }
    }

    fn note_occupied_instances(&mut self) {
        let occupied = self.instances.iter().filter(|(_, instance)| instance.has_running_task());
        self.replayed.occupied.extend(occupied.map(|(key, _)| *key));
    }

    /// A snapshot shows the last phase of the tasks that were lost before it, while they are awaited.
    fn evidence_of_missing_tasks(&self) -> Evidence {
        let mut evidence = Evidence::None;
        for instance in self.instances.values() {
            let missing = instance.missing.iter().map(|missing| &missing.task);
            for task in missing.filter(|task| task.is_current(self.header.current.revision)) {
                if task.is_healthy() && instance.failures < CRASH_LOOP_FAILURES {
                    return Evidence::Healthy { failures: self.header.rollout.failures };
                }
                evidence = Evidence::NotHealthy;
            }
        }
        evidence
    }

    /// Stores what the log has shown, once this server leads.
    pub(crate) fn store_replayed_evidence(&mut self) {
        let ReplayedRollout { evidence, occupied } = std::mem::take(&mut self.replayed);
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
