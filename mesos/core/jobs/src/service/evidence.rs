//! What the new tasks of a system job have shown. It decides a rollout that has no active agent left.

use super::pass::Pass;
use crate::header::Goal;
use crate::instance::Instance;
use crate::job::Job;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Evidence {
    /// This leader has seen no task start or stop for the change.
    #[default]
    None,
    /// None of the latest new tasks was healthy, or an old task was stopped and none has started.
    NotHealthy,
    /// One was healthy when the rollout had this number of failures.
    Healthy { failures: u32 },
    /// One has passed its observation.
    Passed,
}

impl Job {
    pub(super) fn collect_evidence(&mut self, pass: &Pass) {
        if self.evidence == Evidence::None && self.has_begun_new_version(pass) {
            self.evidence = Evidence::NotHealthy;
        }
        // A drain says nothing about the version. A kill by a health check counts as a failure when the task ends.
        let current = || self.tasks().filter(|task| pass.is_current(task) && !task.is_being_killed);
        if self.evidence == Evidence::Passed || current().next().is_none() {
            return;
        }
        self.evidence = if current().any(|task| task.has_served_for(pass.observation, pass.now)) {
            Evidence::Passed
        } else if current().any(|task| task.is_healthy()) {
            Evidence::Healthy { failures: self.header.rollout.failures }
        } else {
            Evidence::NotHealthy
        };
    }

    /// Returns whether a version that has never worked has a task, or an instance has given up its old task for it.
    fn has_begun_new_version(&self, pass: &Pass) -> bool {
        let is_vacated = |instance: &Instance| {
            let has_just_stopped = instance.tasks.iter().any(|task| task.since >= self.rollout_began);
            instance.is_updating && !instance.has_running_task() && (has_just_stopped || !instance.is_on_hold)
        };
        let has_begun = self.instances.values().any(is_vacated) || self.tasks().any(|it| pass.is_current(it));
        has_begun && !self.header.is_revision_stable()
    }

    /// Returns whether the change has been tried without success, and no active agent is left to try it again.
    pub(super) fn has_only_failed(&self) -> bool {
        let rollout = &self.header.rollout;
        let has_failed = match self.evidence {
            Evidence::None => rollout.failures > 0 || rollout.error.is_some(),
            Evidence::NotHealthy => true,
            Evidence::Healthy { failures } => rollout.failures > failures || rollout.error.is_some(),
            Evidence::Passed => false,
        };
        let is_change = self.header.goal == Goal::Run && self.header.rollback_cause.is_none();
        is_change && has_failed && self.count() == 0
    }
}
