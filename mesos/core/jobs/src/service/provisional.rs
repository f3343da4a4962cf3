//! Decides a system rollout that 0.1.2 has begun, if no active agent is left and a new task may have passed.
//!
//! A good and a broken version can leave the same log, and a new master knows neither's lost tasks. A rollback would
//! therefore undo good versions that succeed with 0.1.2, and a final success would keep broken ones. So the rollout
//! succeeds, as it does with that release, and the next tasks of the version confirm or revoke that.
//!
//! A revocation only reports the failure. Faulty agents can cause it for a good version at any time, so a rollback
//! could stop a healthy task. For the same reason, a task that passes later reinstates the success.

use std::collections::BTreeSet;
use std::time::Duration;

use stout::Time;

use super::Evidence;
use super::pass::Pass;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::RolloutState;
use crate::step::Step;
use crate::task::Task;

/// The leader's wait for a task that confirms a provisional success.
#[derive(Debug, Default)]
pub(crate) enum Confirmation {
    /// No instance is starting or failing.
    #[default]
    NotDue,
    Due {
        deadline: Time,
    },
    /// Only the tasks that existed at the deadline extend the wait. Later ones could do so forever, because one of
    /// many agents always has a task that is healthy between its crashes.
    Overdue {
        last_tasks: BTreeSet<String>,
    },
}

impl Confirmation {
    /// Begins or continues the wait. The `candidates` are the tasks that may yet pass their observation.
    fn advance<'a>(
        &mut self,
        candidates: impl Iterator<Item = &'a Task>,
        timeout: Duration,
        step: &mut Step,
    ) {
        let ids = candidates.map(|task| task.id.clone());
        match self {
            Self::NotDue => {
                let deadline = step.now + timeout;
                step.wake_at(deadline);
                *self = Self::Due { deadline };
            }
            Self::Due { deadline } if step.now < *deadline => step.wake_at(*deadline),
            Self::Due { .. } => *self = Self::Overdue { last_tasks: ids.collect() },
            Self::Overdue { last_tasks } => *last_tasks = ids.filter(|id| last_tasks.contains(id)).collect(),
        }
    }
}

impl Instance {
    /// Returns whether it has a task of a revision, or its last one has failed.
    fn tries(&self, revision: u64) -> bool {
        let has_failed =
            self.failures > 0 && self.last_exit.as_ref().is_some_and(|exit| exit.revision == revision);
        has_failed || self.tasks_on_trial(revision).next().is_some()
    }

    /// Returns the tasks of a revision that are awaited, or have not been starting or unhealthy for all of `timeout`.
    fn candidates(&self, revision: u64, timeout: Duration, now: Time) -> impl Iterator<Item = &Task> {
        let may_recover = move |task: &&Task| task.works(timeout, now) || now < task.since + timeout;
        let awaited = self.missing.iter().filter(|missing| missing.replace_after.is_some());
        let live = self.tasks.iter().filter(may_recover);
        live.chain(awaited.map(|missing| &missing.task)).filter(move |task| task.is_current(revision))
    }
}

impl Job {
    pub(super) fn has_provisional_success(&self) -> bool {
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

    /// Makes a provisional success final once a task has passed its observation, and revokes it if none works in time.
    pub(super) fn review_provisional_success(&mut self, pass: &Pass, inventory: &Inventory, step: &mut Step) {
        let is_revoked = self.header.evidence == Evidence::Revoked;
        if !is_revoked && !self.has_provisional_success() {
            return;
        }
        if self.instances.values().any(|it| pass.has_current_task_that_served(it, pass.observation)) {
            self.header.edit().evidence = Evidence::Passed;
            if is_revoked {
                self.reinstate_success(step);
            }
        } else if !is_revoked {
            self.await_confirmation(pass, inventory, step);
        }
    }

    fn await_confirmation(&mut self, pass: &Pass, inventory: &Inventory, step: &mut Step) {
        let revision = self.header.current.revision;
        let is_failing = |it: &Instance| it.tries(revision) && !it.is_reliably_healthy(revision);
        if !step.is_subscribed || !self.wanted_instances().any(is_failing) {
            self.confirmation = Confirmation::NotDue;
            return;
        }
        // Failures alone do not count, because a version that has passed before may fail on some agents, or at first.
        let timeout = pass.spec.update.timeout.0;
        let candidates = self.instances.values().flat_map(|it| it.candidates(revision, timeout, pass.now));
        self.confirmation.advance(candidates, timeout, step);
        if matches!(&self.confirmation, Confirmation::Overdue { last_tasks } if last_tasks.is_empty()) {
            self.header.edit().evidence = Evidence::Revoked;
            self.revoke_success(inventory, step);
        }
    }
}
