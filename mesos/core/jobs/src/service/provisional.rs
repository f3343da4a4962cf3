//! Decides a system rollout that 0.1.2 has begun, if no active agent is left and a new task may have passed.
//!
//! A good and a broken version can leave the same log, and a new master knows neither's lost tasks. A rollback would
//! therefore undo good versions that succeed with 0.1.2, and a final success would keep broken ones. So the rollout
//! succeeds, as it does with that release, and the next tasks of the version confirm or revoke that.

use super::Evidence;
use super::pass::Pass;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::RolloutState;
use crate::step::Step;

impl Instance {
    /// Returns whether it has a task of a revision, or its last one has failed.
    fn tries(&self, revision: u64) -> bool {
        let has_failed =
            self.failures > 0 && self.last_exit.as_ref().is_some_and(|exit| exit.revision == revision);
        has_failed || self.tasks_on_trial(revision).next().is_some()
    }
}

impl Job {
    fn has_provisional_success(&self) -> bool {
        let header = &self.header;
        header.evidence == Evidence::MayHavePassed
            && header.rollout.state == RolloutState::Succeeded
            && !header.is_revision_stable()
    }

    pub(super) fn warn_if_provisional(&self, step: &mut Step) {
        if self.has_provisional_success() {
            step.warn(format!(
                "job '{}' has no active agent, and the earlier job server has not recorded whether version {} works: \
                 its rollout can still fail if none of its next tasks works",
                self.spec().name,
                self.header.current.number
            ));
        }
    }

    /// Confirms a provisional success once a task has passed its observation, and revokes it if none works in time.
    pub(super) fn review_provisional_success(&mut self, pass: &Pass, inventory: &Inventory, step: &mut Step) {
        if !self.has_provisional_success() {
            return;
        }
        if self.instances.values().any(|it| pass.has_current_task_that_served(it, pass.observation)) {
            self.header.edit().evidence = Evidence::Passed;
            return;
        }
        let revision = self.header.current.revision;
        let is_failing = step.is_subscribed
            && self.wanted_instances().any(|it| it.tries(revision))
            && !self.instances.values().any(|it| it.is_reliably_healthy(revision));
        self.failing_since = is_failing.then(|| self.failing_since.unwrap_or(step.now));
        let Some(since) = self.failing_since else { return };
        // Failures alone do not count, because a version that has passed before may fail on some agents, or at first.
        let timeout = pass.spec.update.timeout.0;
        let deadline = since + timeout;
        // A task that has been healthy after its crashes may yet pass.
        let may_pass = self.tasks().any(|task| task.is_current(revision) && task.works(timeout, step.now));
        if deadline <= step.now && !may_pass {
            self.revoke_success(inventory, step);
        } else {
            step.wake_at(deadline);
        }
    }
}
