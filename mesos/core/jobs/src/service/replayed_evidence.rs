//! Derives the [`Evidence`] of a system rollout that a server of 0.1.2 has left unfinished.
//!
//! That release stores neither the evidence nor the time of a version, and forgets an instance with its agent. The
//! entries of its log still show the tasks. Where they leave a doubt, the version counts as tried and not healthy,
//! because a rollback is reported and can be undone, whereas a false success spreads to each agent that returns:
//!
//! * A snapshot hides what the rollout has done before.
//! * A task that a drain kills is stored like one that has failed its health check.

use std::collections::BTreeSet;

use super::Evidence;
use crate::header::Header;
use crate::instance::{Instance, Key};
use crate::job::Job;
use crate::spec::Kind;

/// What the entries of the log have shown of a system job's latest rollout.
#[derive(Debug, Default)]
pub(crate) struct ReplayedRollout {
    evidence: Evidence,
    /// The instances that had a running task when it began.
    occupied: BTreeSet<Key>,
}

impl Job {
    /// Takes note of a header from the log, before it replaces the present one.
    pub(crate) fn note_replayed_header(&mut self, next: &Header, is_snapshot: bool) {
        if next.current.spec.kind != Kind::System {
            return;
        }
        if is_snapshot {
            self.replayed.evidence = Evidence::NotHealthy;
        } else if next.rollout.id != self.header.rollout.id {
            let occupied = self.instances.iter().filter(|(_, instance)| instance.has_running_task());
            let occupied = occupied.map(|(key, _)| *key).collect();
            self.replayed = ReplayedRollout { evidence: Evidence::None, occupied };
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
        let revision = self.header.current.revision;
        let assigned = || self.instances.values().filter(|instance| instance.agent.is_some());
        if assigned().any(|instance| instance.is_reliably_healthy(revision)) {
            self.replayed.evidence = Evidence::Healthy { failures: self.header.rollout.failures };
        } else if assigned().any(|instance| instance.tasks_on_trial(revision).next().is_some()) {
            self.replayed.evidence = Evidence::NotHealthy;
        }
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
        let header = &self.header;
        let is_unrecorded = header.current.created.is_none() && header.evidence == Evidence::None;
        let is_open = self.is_undecided_change() && !header.is_revision_stable();
        self.spec().kind == Kind::System && is_unrecorded && is_open
    }
}
