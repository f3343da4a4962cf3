//! What the new tasks of a system job have shown. It decides a rollout that has no active agent left.

use serde::{Deserialize, Serialize};

use super::pass::Pass;
use crate::fit::Attributes;
use crate::header::Goal;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::RolloutState;

/// The variants are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Evidence {
    /// No task has started or stopped for the change, or an older server has dropped the record.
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
    pub(super) fn collect_evidence(&mut self, pass: &Pass, inventory: &Inventory) {
        let earlier = self.header.evidence;
        if earlier == Evidence::Passed || !self.is_undecided_change() {
            return;
        }
        let has_begun = !self.header.is_revision_stable()
            && self.matching_instances(inventory).any(|instance| self.has_begun_at(instance, pass));
        let current = || {
            let tasks = self.matching_instances(inventory).flat_map(|instance| &instance.tasks);
            // A drain says nothing about the version. A kill by a health check counts as a failure when the task ends.
            tasks.filter(|task| pass.is_current(task) && !task.is_being_killed)
        };
        let evidence = if current().any(|task| task.has_served_for(pass.observation, pass.now)) {
            Evidence::Passed
        } else if current().any(|task| task.is_healthy()) {
            Evidence::Healthy { failures: self.header.rollout.failures }
        } else if current().next().is_some() || has_begun && earlier == Evidence::None {
            Evidence::NotHealthy
        } else {
            earlier
        };
        if evidence != earlier {
            self.header.edit().evidence = evidence;
        }
    }

    /// Returns whether the rollout starts the requested version, and has yet to succeed.
    fn is_undecided_change(&self) -> bool {
        let header = &self.header;
        header.goal == Goal::Run
            && header.rollback_cause.is_none()
            && header.rollout.state != RolloutState::Succeeded
    }

    fn matching_instances(&self, inventory: &Inventory) -> impl Iterator<Item = &Instance> {
        self.instances.values().filter(|instance| self.is_known_to_match(instance, inventory))
    }

    /// An instance that the version's placement removes says nothing about the version. Stored evidence is never
    /// withdrawn, so an agent whose attributes are unknown counts only if the placement accepts every agent.
    fn is_known_to_match(&self, instance: &Instance, inventory: &Inventory) -> bool {
        let Some(id) = &instance.agent else { return false };
        match inventory.agent(id) {
            Some(agent) => agent.attributes.group(self.spec()).is_ok(),
            None => Attributes::default().group(self.spec()).is_ok(),
        }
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
        let has_failed = match self.header.evidence {
            Evidence::None => rollout.failures > 0 || rollout.error.is_some(),
            Evidence::NotHealthy => true,
            Evidence::Healthy { failures } => rollout.failures > failures || rollout.error.is_some(),
            Evidence::Passed => false,
        };
        self.is_undecided_change() && has_failed && self.count() == 0
    }
}
