//! What the new tasks of a system job have shown. It decides a rollout that has no active agent left.

use super::pass::Pass;
use crate::events::EventKind;
use crate::header::Goal;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::task::{Phase, Task};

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

/// What one new task shows at the moment. A later variant takes precedence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Finding {
    /// This is news only to a leader that has just taken over.
    KilledWhileHealthy,
    NotHealthy,
    Healthy,
    Passed,
}

impl Instance {
    fn best_finding(&self, pass: &Pass) -> Option<Finding> {
        self.tasks
            .iter()
            .filter(|task| pass.is_current(task))
            .filter_map(|task| self.finding(task, pass))
            .max()
    }

    fn finding(&self, task: &Task, pass: &Pass) -> Option<Finding> {
        if self.was_killed_while_healthy(task) {
            Some(Finding::KilledWhileHealthy)
        } else if task.is_being_killed {
            // A drain says nothing about the version. A kill by a health check counts as a failure when the task ends.
            None
        } else if task.has_served_for(pass.observation, pass.now) {
            Some(Finding::Passed)
        } else if task.is_healthy() {
            Some(Finding::Healthy)
        } else {
            Some(Finding::NotHealthy)
        }
    }

    /// Uses only stored data: `TASK_KILLING` is the one update that makes a task unhealthy without an event.
    fn was_killed_while_healthy(&self, task: &Task) -> bool {
        let latest_event =
            || self.events.iter().rfind(|event| *event.task == task.id).map(|event| event.kind);
        task.phase == Phase::Unhealthy && latest_event() == Some(EventKind::Healthy)
    }
}

impl Job {
    pub(super) fn collect_evidence(&mut self, pass: &Pass, inventory: &Inventory) {
        if self.evidence == Evidence::Passed {
            return;
        }
        let has_begun = !self.header.is_revision_stable()
            && self.matching_instances(inventory).any(|instance| self.has_begun_at(instance, pass));
        let best =
            self.matching_instances(inventory).filter_map(|instance| instance.best_finding(pass)).max();
        let healthy = Evidence::Healthy { failures: self.header.rollout.failures };
        self.evidence = match (best, self.evidence) {
            (Some(Finding::Passed), _) => Evidence::Passed,
            (Some(Finding::Healthy), _) | (Some(Finding::KilledWhileHealthy), Evidence::None) => healthy,
            (Some(Finding::NotHealthy), _) => Evidence::NotHealthy,
            (_, Evidence::None) if has_begun => Evidence::NotHealthy,
            (_, earlier) => earlier,
        };
    }

    /// Omits the instances that the version's placement removes, which say nothing about it.
    fn matching_instances(&self, inventory: &Inventory) -> impl Iterator<Item = &Instance> {
        let matches =
            |id: &str| inventory.agent(id).is_none_or(|it| it.attributes.group(self.spec()).is_ok());
        self.instances.values().filter(move |instance| instance.agent.as_deref().is_some_and(matches))
    }

    /// Returns whether an instance has a new task, or has given up its old task for one.
    fn has_begun_at(&self, instance: &Instance, pass: &Pass) -> bool {
        let has_just_stopped = instance.tasks.iter().any(|task| task.since >= self.rollout_began);
        let is_vacated = instance.is_updating
            && !instance.has_running_task()
            && (has_just_stopped || !instance.is_on_hold);
        is_vacated || instance.tasks.iter().any(|task| pass.is_current(task))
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
