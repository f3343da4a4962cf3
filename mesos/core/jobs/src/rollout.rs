//! Decides the outcome of a change to a job.

use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::{FailedTask, Rollout, RolloutState};
use stout::Time;

use crate::canaries::Canaries;
use crate::header::Goal;
use crate::instance::Outcome;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::service::Evidence;
use crate::step::Step;
use crate::task::{Phase, Task};

/// The highest number of ready instances in a rollout, and when it was reached.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Progress {
    ready: u32,
    since: Time,
    paused_at: Option<Time>,
}

impl Progress {
    pub(crate) fn new(now: Time) -> Self {
        Self { ready: 0, since: now, paused_at: None }
    }

    /// Returns when the rollout times out without further progress.
    pub(crate) fn deadline(&self, timeout: Duration) -> Time {
        self.since + timeout
    }

    /// Pauses or resumes the timeout.
    pub(crate) fn pause_if(&mut self, is_paused: bool, now: Time) {
        if let Some(paused_at) = self.paused_at {
            self.since += now - paused_at;
        }
        self.paused_at = is_paused.then_some(now);
    }
}

/// Why the rollout of a service fails.
#[derive(Clone, Copy, Debug)]
enum Failure {
    TooManyFailedTasks,
    NoProgress,
    NoAgentLeft,
}

impl Job {
    pub(crate) fn begin_rollout(&mut self, goal: Goal, now: Time) {
        let header = self.header.edit();
        if header.goal != goal {
            header.scheduled_until = header.scheduled_until.max(now.as_secs());
        }
        if goal != Goal::Run || header.current.spec.count == 0 {
            // The canaries must prove themselves again when the job resumes.
            header.canaries = header.canaries.and(Some(Canaries::Starting));
        }
        if goal == Goal::Run {
            header.stopped_at_serial = None;
        }
        header.goal = goal;
        header.rollout = Rollout { id: header.rollout.id + 1, ..Rollout::default() };
        header.rollout_author = None;
        header.rollback_cause = None;
        header.awaited_run = None;
        self.due = now;
        self.rollout_began = now;
        self.repair = None;
        self.launch_failures.clear();
        self.start_over(now);
    }

    /// Forgets the obstacles and failures of the previous definition.
    fn start_over(&mut self, now: Time) {
        self.progress = Progress::new(now);
        self.header.edit().evidence = Evidence::None;
        self.shortage.clear();
        let is_service = self.is_service();
        if is_service {
            self.restart_turns(now);
        }
        for instance in self.instances.values_mut() {
            instance.renew_request();
            if is_service {
                instance.forget_failures();
            }
        }
    }

    pub(crate) fn set_rollout(&mut self, state: RolloutState, error: Option<String>, step: &mut Step) {
        if self.header.rollout.state == state {
            return;
        }
        let has_instances = self.count() > 0;
        let header = self.header.edit();
        let cause = error.as_ref().map(|error| format!(": {error:?}")).unwrap_or_default();
        step.log(format!(
            "rollout {} of job '{}': {state:?}{cause}",
            header.rollout.id, header.current.spec.name
        ));
        if state == RolloutState::Succeeded && has_instances {
            header.current.is_stable = true;
        }
        if let Some(error) =
            error.as_ref().filter(|_| state == RolloutState::Failed && !header.current.is_stable)
        {
            header.current.record_failure(error);
        }
        header.rollout.state = state;
        header.rollout.error = error;
    }

    /// Fails or rolls back a service's rollout if too many tasks have failed, or none gets ready.
    pub(crate) fn supervise_rollout(&mut self, ready: u32, inventory: &Inventory, step: &mut Step) {
        if !self.header.rollout.state.is_active() {
            return;
        }
        // A task with edited files needs only time, which may be more than the timeout.
        let awaits_check =
            self.tasks().any(|task| task.awaits_edit && task.edited_at.is_some() && task.is_healthy());
        if ready > self.progress.ready || step.is_holding || awaits_check {
            self.progress = Progress { ready, since: step.now, ..self.progress };
        }
        let update = &self.spec().update;
        let mut deadline = self.progress.deadline(update.timeout.0);
        if deadline <= step.now && self.count_healthy_updated_instances() > ready as usize {
            // A task that has got its room at the last moment is about to be ready.
            deadline += update.healthy_for.0;
        }
        // Tasks that are healthy need only time, so they do not count as a lack of progress.
        let is_stuck = || {
            let is_incomplete = (ready as usize) < self.updated().count() && !self.header.awaits_promotion();
            is_incomplete && (!step.is_subscribed || self.first_unready_instance().is_some())
        };
        if self.has_too_many_failures() {
            self.fail_rollout(Failure::TooManyFailedTasks, inventory, step);
        } else if deadline <= step.now && is_stuck() {
            self.fail_rollout(Failure::NoProgress, inventory, step);
        } else {
            step.wake_at(deadline);
        }
    }

    /// Returns whether a new task may be waiting for its image or URIs. Its agent fails a download that stalls.
    pub(crate) fn has_downloading_task(&self) -> bool {
        let spec = self.spec();
        // A task with other containers is also staging while it waits for them, which nothing else limits.
        let has_downloads =
            (spec.image.is_some() || !spec.uris.is_empty()) && spec.members().next().is_none();
        let is_staging =
            |task: &Task| task.phase == Phase::Staging && task.is_current(self.header.current.revision);
        has_downloads && self.header.rollout.state.is_active() && self.tasks().any(is_staging)
    }

    fn count_healthy_updated_instances(&self) -> usize {
        let is_healthy = |task: &Task| task.is_healthy() && task.is_current(self.header.current.revision);
        self.updated().filter(|(_, instance)| instance.tasks.iter().any(is_healthy)).count()
    }

    fn has_too_many_failures(&self) -> bool {
        let rollout = &self.header.rollout;
        let is_updated = |key| self.version_of(key).number == self.header.current.number;
        let has_given_up =
            || self.updated().any(|(key, it)| it.outcome == Some(Outcome::Failed) && is_updated(key));
        rollout.state == RolloutState::InProgress
            && (rollout.failures >= self.spec().update.max_failures || has_given_up())
    }

    pub(crate) fn fail_without_agents(&mut self, inventory: &Inventory, step: &mut Step) {
        if self.header.rollout.state.is_active() {
            self.fail_rollout(Failure::NoAgentLeft, inventory, step);
        }
    }

    fn fail_rollout(&mut self, failure: Failure, inventory: &Inventory, step: &mut Step) {
        let error = self.describe_failure(failure, inventory, step);
        if let Some(cause) = &self.header.rollback_cause {
            let error = format!("{cause}; the rollback continues, but {error}");
            return self.set_rollout(RolloutState::Failed, Some(error), step);
        }
        let current = &self.header.current;
        let may_roll_back = current.spec.update.auto_rollback && !current.is_stable;
        match self.header.last_stable().cloned() {
            Some(mut stable) if may_roll_back && stable.revision != current.revision => {
                if current.keeps_count {
                    Arc::make_mut(&mut stable.spec).count = current.spec.count;
                }
                self.header.edit().current.record_failure(&error);
                self.header.edit().switch_to(stable);
                self.header.edit().rollback_cause = Some(error.clone());
                self.header.edit().canaries = None;
                self.start_over(step.now);
                self.set_rollout(RolloutState::RollingBack, Some(error), step);
                step.repeat();
            }
            _ => self.set_rollout(RolloutState::Failed, Some(error), step),
        }
    }

    fn describe_failure(&self, failure: Failure, inventory: &Inventory, step: &Step) -> String {
        let failed_task = self.header.rollout.failed_task.as_ref().map(FailedTask::describe);
        let (problem, cause) = match failure {
            Failure::TooManyFailedTasks => ("has too many failed tasks".to_owned(), failed_task),
            Failure::NoAgentLeft if self.header.evidence == Evidence::Unconfirmed => {
                let cause =
                    "its last task was lost while the job server or the master was down; see 'mesos agents'";
                ("is not known to be healthy, and no active agent is left".to_owned(), Some(cause.to_owned()))
            }
            Failure::NoAgentLeft => {
                let cause = failed_task.unwrap_or_else(|| {
                    "its agents were deactivated or lost during the rollout; see 'mesos agents'".to_owned()
                });
                ("has no healthy task, and no active agent is left".to_owned(), Some(cause))
            }
            Failure::NoProgress => {
                let timeout = stout::duration::format(self.spec().update.timeout.0);
                let disconnected = (!step.is_subscribed).then(|| "not connected to the master".to_owned());
                let cause = disconnected
                    .or_else(|| (0..self.count()).find_map(|index| self.volume_conflict(index, self.spec())))
                    .or_else(|| self.describe_shortage(self.spec(), inventory))
                    .or(failed_task)
                    .or_else(|| self.describe_blocked_turn())
                    .or_else(|| self.describe_lack_of_offers(step.now));
                (format!("made no progress for {timeout}"), cause.or_else(|| self.first_unready_instance()))
            }
        };
        let number = self.header.current.number;
        match cause {
            Some(cause) => format!("version {number} {problem}: {cause}"),
            None => format!("version {number} {problem}"),
        }
    }

    fn describe_blocked_turn(&self) -> Option<String> {
        let mut updating = self.instances.iter().filter(|(_, instance)| instance.is_updating);
        let (key, instance) = updating.find(|(_, it)| it.awaits_missing_task() || it.is_on_hold)?;
        let state = if instance.awaits_missing_task() { "unreachable" } else { "inactive" };
        Some(format!("instance {} waits for a task on an {state} agent", key.index))
    }

    fn describe_lack_of_offers(&self, now: Time) -> Option<String> {
        let (key, _) = self.updated().find(|(_, instance)| instance.is_unplaced(now))?;
        Some(format!("no agent has free resources for instance {}; see 'mesos explain role'", key.index))
    }

    pub(crate) fn first_unready_instance(&self) -> Option<String> {
        let revision = self.header.current.revision;
        let is_ready = |task: &Task| {
            task.stays_healthy() && task.is_current(revision) && task.problem().is_none() && !task.awaits_edit
        };
        let (key, instance) = self.updated().find(|(_, instance)| !instance.tasks.iter().any(is_ready))?;
        if let Some(problem) = instance.running_tasks().find_map(Task::problem) {
            return Some(format!("instance {}: {problem}", key.index));
        }
        Some(format!("instance {} is not healthy; see 'mesos job status {}'", key.index, self.spec().name))
    }

    /// Ends a service's rollout, whose instances all run the current version. A failed one can still get here.
    pub(crate) fn finish_rollout(&mut self, step: &mut Step) {
        match (self.header.rollout.state, self.header.rollback_cause.clone()) {
            (RolloutState::Succeeded | RolloutState::RolledBack, _) => {}
            (_, Some(cause)) => self.set_rollout(RolloutState::RolledBack, Some(cause), step),
            (RolloutState::RollingBack, None) => {
                self.set_rollout(RolloutState::RolledBack, self.header.rollout.error.clone(), step);
            }
            (RolloutState::InProgress | RolloutState::Failed, None) => {
                self.set_rollout(RolloutState::Succeeded, None, step);
            }
        }
    }
}
