//! What the new tasks of a system job have shown. It decides a rollout that has no active agent left.

use mesos_job_api::RolloutState;
use serde::{Deserialize, Serialize};
use stout::Time;

use super::CRASH_LOOP_FAILURES;
use super::pass::Pass;
use crate::fit::Attributes;
use crate::header::Goal;
use crate::instance::Instance;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::Progress;
use crate::step::Step;
use crate::task::Task;

/// The variants and their aliases are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Evidence {
    /// No task has started or stopped for the change.
    #[default]
    None,
    /// None of the latest new tasks was reliably healthy, or an old task was stopped and none has started.
    #[serde(alias = "Revoked")]
    NotHealthy,
    /// One was healthy, and not in a crash loop, when the rollout had this number of failures.
    Healthy { failures: u32 },
    /// One was lost while the job server or the master was down, so its last health is unknown.
    #[serde(alias = "MayHavePassed")]
    Unconfirmed,
    /// One has passed its observation.
    Passed,
}

impl Instance {
    /// Returns the tasks whose state says something about a revision. A drain does not. A kill by a health check counts
    /// as a failure when the task ends.
    pub(super) fn tasks_on_trial(&self, revision: u64) -> impl Iterator<Item = &Task> {
        self.tasks.iter().filter(move |task| task.is_current(revision) && !task.is_being_killed)
    }

    /// A version that keeps crashing is healthy between its crashes, so it counts only after its observation.
    pub(super) fn is_reliably_healthy(&self, revision: u64) -> bool {
        // A stored exit may lack its revision.
        let may_have_exited =
            self.last_exit.as_ref().is_some_and(|exit| [revision, 0].contains(&exit.revision));
        let keeps_crashing = self.failures >= CRASH_LOOP_FAILURES && may_have_exited;
        !keeps_crashing && self.tasks_on_trial(revision).any(Task::is_healthy)
    }
}

impl Job {
    pub(super) fn collect_evidence(&mut self, pass: &Pass, inventory: &Inventory) {
        let earlier = self.header.evidence;
        if earlier == Evidence::Passed || !self.is_undecided_change() {
            return;
        }
        let has_begun = !self.header.is_revision_stable()
            && self.matching_instances(inventory).any(|instance| self.has_begun_at(instance, pass));
        let revision = self.header.current.revision;
        let current = || self.matching_instances(inventory).flat_map(|it| it.tasks_on_trial(revision));
        let evidence = if current().any(|task| task.has_served_for(pass.observation, pass.now)) {
            Evidence::Passed
        } else if self.matching_instances(inventory).any(|it| it.is_reliably_healthy(revision)) {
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

    /// Stops relying on the earlier health of the new tasks if one is lost before the master has confirmed it.
    pub(crate) fn review_evidence_after_loss(&mut self, task: &Task, now: Time) {
        let is_new = task.is_current(self.header.current.revision) && !task.is_being_killed;
        let is_open = matches!(self.header.evidence, Evidence::NotHealthy | Evidence::Healthy { .. });
        if is_new && is_open && task.unconfirmed_since.is_some() && self.is_undecided_change() {
            self.header.edit().evidence = Evidence::Unconfirmed;
            self.progress = Progress::new(now);
        }
    }

    /// Returns whether the rollout starts the requested version, and has yet to succeed.
    pub(super) fn is_undecided_change(&self) -> bool {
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

    /// Ends an undecided change that has no active agent, unless the return of one may still decide it.
    pub(super) fn conclude_without_agents(&mut self, inventory: &Inventory, step: &mut Step) {
        let has_failed = self.has_only_failed();
        let awaits_agent =
            if has_failed { self.may_regain_agent(inventory) } else { self.has_yet_to_begin(inventory) };
        let deadline = self.progress.deadline(self.spec().update.timeout.0);
        if awaits_agent {
            // The master limits this wait, by marking the agent unreachable.
            self.progress = Progress::new(step.now);
        } else if !has_failed {
            self.finish_rollout(step);
        } else if self.header.evidence == Evidence::Unconfirmed && step.now < deadline {
            step.wake_at(deadline);
        } else {
            self.fail_without_agents(inventory, step);
        }
    }

    /// Returns whether the change has been tried without success.
    fn has_only_failed(&self) -> bool {
        let rollout = &self.header.rollout;
        match self.header.evidence {
            Evidence::None => rollout.failures > 0 || rollout.error.is_some(),
            Evidence::NotHealthy | Evidence::Unconfirmed => true,
            Evidence::Healthy { failures } => rollout.failures > failures || rollout.error.is_some(),
            Evidence::Passed => false,
        }
    }

    /// Returns whether the master waits for an agent that may match, after a restart of either.
    fn may_regain_agent(&self, inventory: &Inventory) -> bool {
        let mut disconnected = inventory.agents().filter(|(_, agent)| agent.is_disconnected);
        inventory.has_expected_agents()
            || disconnected.any(|(_, agent)| agent.attributes.group(self.spec()).is_ok())
    }

    /// Returns whether the version is untried, and the master waits for an agent that has an instance.
    fn has_yet_to_begin(&self, inventory: &Inventory) -> bool {
        let mut agents = self.instances.values().filter_map(|instance| instance.agent.as_deref());
        self.header.evidence == Evidence::None
            && !self.header.is_revision_stable()
            && agents.any(|id| inventory.is_expected_back(id))
    }
}
