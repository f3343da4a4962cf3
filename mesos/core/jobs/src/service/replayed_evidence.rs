//! Derives the [`Evidence`] of a system rollout that a server of 0.1.2 has left unfinished.
//!
//! That release stores neither the evidence nor the time of a version, and forgets an instance with its agent. The
//! entries of its log still show the tasks. Where they leave a doubt, the version counts as tried and not healthy,
//! because a rollback is reported and can be undone, whereas a false success spreads to each agent that returns:
//!
//! * A snapshot hides what the rollout has done before.
//! * A task that a drain kills is stored like one that has failed its health check.

use super::Evidence;
use crate::header::Header;
use crate::instance::Instance;
use crate::job::Job;
use crate::spec::Kind;

impl Job {
    /// Takes note of a header from the log, before it replaces the present one.
    pub(crate) fn note_replayed_header(&mut self, next: &Header, is_snapshot: bool) {
        if is_snapshot {
            self.replayed_evidence = Evidence::NotHealthy;
        } else if next.rollout.id != self.header.rollout.id {
            self.replayed_evidence = Evidence::None;
        } else if self.header.evidence != Evidence::None {
            // After a downgrade, the next header lacks it.
            self.replayed_evidence = self.header.evidence;
        }
    }

    /// Takes note of the instances, after an entry of the log has changed them.
    pub(crate) fn note_replayed_instances(&mut self) {
        if !self.lacks_stored_evidence() || self.replayed_evidence == Evidence::Passed {
            return;
        }
        let assigned = || self.instances.values().filter(|instance| instance.agent.is_some());
        let current = || {
            let tasks = assigned().flat_map(|instance| &instance.tasks);
            tasks.filter(|task| task.is_current(self.header.current.revision) && !task.is_being_killed)
        };
        let is_making_room =
            |instance: &Instance| instance.tasks.iter().any(|task| task.is_stopping() && !task.is_evicted);
        let has_just_begun = self.replayed_evidence == Evidence::None && assigned().any(is_making_room);
        if current().any(|task| task.is_healthy()) {
            self.replayed_evidence = Evidence::Healthy { failures: self.header.rollout.failures };
        } else if current().next().is_some() || has_just_begun {
            self.replayed_evidence = Evidence::NotHealthy;
        }
    }

    /// Stores what the log has shown, once this server leads.
    pub(crate) fn store_replayed_evidence(&mut self) {
        if self.lacks_stored_evidence() && self.replayed_evidence != Evidence::None {
            self.header.edit().evidence = self.replayed_evidence;
        }
    }

    fn lacks_stored_evidence(&self) -> bool {
        let header = &self.header;
        let is_unrecorded = header.current.created.is_none() && header.evidence == Evidence::None;
        let is_open = self.is_undecided_change() && !header.is_revision_stable();
        self.spec().kind == Kind::System && is_unrecorded && is_open
    }
}
