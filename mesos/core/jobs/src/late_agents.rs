//! Agents that have registered since the log was compared with the master.
//!
//! If the log is behind, such an agent may have the task of an instance that waits for an offer. A launch would replace
//! that healthy task, so the agent's offers are declined until its tasks have been read. It may also have a task of a
//! run that the comparison has ended, which then continues.

use mesos_api::v1::Offer;

use crate::adoption::Found;
use crate::instance::Outcome;
use crate::inventory::Scope;
use crate::job::Job;
use crate::offers;
use crate::rollout::RolloutState;
use crate::run::{Run, RunState};
use crate::scheduler::Scheduler;
use crate::step::Step;

impl Scheduler {
    /// Records the agents whose tasks the latest inventory has shown.
    pub(crate) fn record_compared_agents(&mut self) {
        self.compared_agents = self.inventory.agents().map(|(id, _)| id.clone()).collect();
    }

    /// Removes the offers of late agents, and requests their tasks.
    pub(crate) fn decline_late_agents(&mut self, offers: &mut Vec<Offer>, step: &mut Step) {
        if !self.should_compare_late_agents() {
            return;
        }
        let late = offers.extract_if(.., |offer| !self.compared_agents.contains(&offer.agent_id.value));
        let ids: Vec<_> = late.map(|offer| offer.id).collect();
        if !ids.is_empty() {
            offers::decline_briefly(ids, step);
            self.inventory.want(Scope::Everything);
        }
    }

    fn should_compare_late_agents(&self) -> bool {
        if self.inventory.is_unsupported() {
            return false;
        }
        let identity = &self.state.identity;
        if identity.wait.is_some() || self.may_have_missed_jobs() {
            return true;
        }
        // Nothing is awaited, so a master whose inventory fails must not prevent launches.
        let may_have_missed_tasks =
            identity.inherited_until > 0 || !identity.given_up_agents.is_empty() || self.were_agents_absent;
        may_have_missed_tasks && self.inventory.unavailability().is_none()
    }
}

impl Job {
    /// Continues a run that has ended only because the master lacked this task.
    pub(crate) fn reopen_run(&mut self, found: &Found, step: &mut Step) {
        let number = found.key.run;
        if !found.is_live() || !self.header.doubtful_runs.contains(&number) || self.has_newer_task(found) {
            return;
        }
        let is_ended = |run: &&mut Run| {
            matches!(run.state, RunState::Canceled | RunState::Failed) && found.belongs_to(run)
        };
        let Some(run) = self.header.edit().runs.iter_mut().find(is_ended) else { return };
        run.state = RunState::Running;
        let run = *run;
        // The others may have done their work, so none starts again. The adoption of a task replaces this outcome.
        self.add_instances(number, run.count);
        for (_, instance) in self.instances.range_mut(run.keys()) {
            if instance.tasks.is_empty() {
                instance.edit().outcome.get_or_insert(Outcome::Failed);
            }
        }
        step.warn(format!(
            "run {number} of job '{}' continues with the tasks of a late agent; an instance without a known task counts as failed",
            found.job
        ));
        self.header.edit().last_result.take_if(|run| run.number == number);
        if self.awaited_run() == Some(number) {
            self.header.edit().current.failure = None;
            self.set_rollout(RolloutState::InProgress, None, step);
        }
    }
}
