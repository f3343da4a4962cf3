//! The runs of batch and scheduled jobs.

use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::spec::{Kind, Missed, Overlap, Schedule};
use mesos_job_api::{FailedTask, Parameters, RolloutState, Run, RunState};
use stout::Time;

use crate::error::{Error, require};
use crate::events::StopReason;
use crate::header::{Goal, Header, Unknown};
use crate::instance::{Key, Outcome, Wait};
use crate::job::Job;
use crate::run::time_of;
use crate::step::Step;

/// The number of seconds after which a run counts as missed.
const LATENESS_MAX: i64 = 60;
/// The number of seconds by which the clock of an earlier leader may have been ahead without being wrong.
const CLOCK_SKEW_MAX: i64 = 60;
const CONCURRENT_RUNS_MAX: usize = 10;
/// The number of runs that are listed.
const LISTED_RUNS: usize = 20;
/// The number of ended runs whose instances the status shows.
const DETAILED_RUNS: usize = 3;
/// The largest run whose instances are kept for as long as it is listed.
const KEPT_INSTANCES_MAX: u32 = 1000;
/// The maximum size of a run's parameters together.
const PARAMETER_BYTES_MAX: usize = 32 << 10;

pub(crate) fn describe_lack_of_room(run: u64) -> String {
    format!(
        "run {run} was skipped, because its instances would exceed the server's limit, or its role's share"
    )
}

impl Job {
    pub(crate) fn advance_runs(&mut self, step: &mut Step) {
        let instances_before = self.instances_with(self.spec());
        // Runs that have just ended must not count as an overlap.
        self.advance_each_run(step);
        self.correct_future_times(step.now);
        if let Some(time) = self.due_time(step) {
            step.has_room_for_run |= self.instances_with_new_run() <= instances_before;
            self.add_scheduled_run(time, step);
            self.advance_each_run(step);
        }
        if let Some(next) = self.next_run() {
            step.wake_at(time_of(next));
        }
        self.settle_rollout(step);
        self.forget_old_runs();
    }

    /// Drops the times that were stored under a clock that was ahead, because the schedule would wait for them.
    pub(crate) fn correct_future_times(&mut self, now: Time) {
        let now = now.as_secs();
        let is_ahead = |time: i64| time > now + CLOCK_SKEW_MAX;
        if self.header.last_success.is_some_and(is_ahead) {
            self.header.edit().last_success = Some(now);
        }
        if is_ahead(self.header.scheduled_until) {
            self.header.edit().scheduled_until = now;
        }
    }

    /// Returns the run that decides the rollout.
    pub(crate) fn awaited_run(&self) -> Option<u64> {
        if self.spec().kind != Kind::Batch || self.spec().manual {
            return self.header.awaited_run;
        }
        self.header.runs.iter().rfind(|run| self.is_run_of_file(run)).map(|run| run.number)
    }

    /// Returns whether a run does all the work of its version's file, so that its result is that of the file.
    pub(crate) fn is_run_of_file(&self, run: &Run) -> bool {
        let may_have_other_inputs =
            self.is_requested(run.number) || self.header.partly_known_runs.contains_key(&run.number);
        // An adopted run can have fewer instances than the version that the log has.
        !may_have_other_inputs && run.count >= self.header.version_of_run(run).spec.count
    }

    pub(crate) fn is_requested(&self, run: u64) -> bool {
        self.header.requested_runs.contains_key(&run)
    }

    pub(crate) fn check_run(&self, parameters: &Parameters) -> Result<(), Error> {
        require(!self.is_service(), "only a batch or scheduled job has runs; see 'mesos job exec'")?;
        require(self.header.goal == Goal::Run, "the job is stopped: apply its file first")?;
        let active = self.header.runs.iter().filter(|run| run.is_active()).count();
        require(
            active < CONCURRENT_RUNS_MAX,
            &format!("the job already has {CONCURRENT_RUNS_MAX} active runs"),
        )?;
        self.check_parameters(parameters)
    }

    /// Adds a run beside the active ones, and returns its number.
    pub(crate) fn request_run(&mut self, parameters: Parameters, now: Time) -> u64 {
        let number = self.add_run(now.as_secs(), RunState::Queued);
        self.header.edit().requested_runs.insert(number, parameters);
        self.due = now;
        number
    }

    pub(crate) fn check_parameters(&self, given: &Parameters) -> Result<(), Error> {
        let spec = self.spec();
        let bytes: usize = given.values().map(String::len).sum();
        require(bytes <= PARAMETER_BYTES_MAX, &format!("the parameters exceed {PARAMETER_BYTES_MAX} bytes"))?;
        let known: Vec<_> = spec.parameters.keys().map(String::as_str).collect();
        let known = if known.is_empty() { "none".to_owned() } else { known.join(", ") };
        for (name, value) in given {
            let unknown = format!("the job has no parameter '{}'; it has {known}", name.escape_debug());
            require(spec.parameters.contains_key(name), &unknown)?;
            require(!value.contains('\0'), &format!("parameter {name}: must not contain a NUL character"))?;
        }
        for (name, parameter) in &spec.parameters {
            let missing =
                format!("parameter {name} is required: use 'mesos job run {} {name}=VALUE'", spec.name);
            require(parameter.default.is_some() || given.contains_key(name), &missing)?;
        }
        spec.validate_expansion(Some(given)).map_err(|problem| Error::Invalid(problem.to_string()))
    }

    fn settle_rollout(&mut self, step: &mut Step) {
        if self.header.goal != Goal::Run {
            if self.tasks().next().is_none() {
                self.set_rollout(RolloutState::Succeeded, None, step);
            }
            return;
        }
        let Some(run) = self.awaited_run().and_then(|number| self.header.run(number)).copied() else {
            if self.header.rollout.state.is_active() {
                self.set_rollout(RolloutState::Succeeded, None, step);
            }
            return;
        };
        match run.state {
            RunState::Queued | RunState::Running if self.header.rollout.state == RolloutState::Failed => {
                // A late agent has shown that the run continues, or that a later one has replaced it.
                self.header.edit().current.failure = None;
                self.set_rollout(RolloutState::InProgress, None, step);
            }
            RunState::Queued | RunState::Running => {}
            RunState::Succeeded => self.set_rollout(RolloutState::Succeeded, None, step),
            RunState::Failed => {
                let cause = self.header.rollout.failed_task.as_ref().map(FailedTask::describe);
                let error = cause.unwrap_or_else(|| format!("run {} failed", run.number));
                self.set_rollout(RolloutState::Failed, Some(error), step);
            }
            RunState::Canceled | RunState::Skipped | RunState::Missed => {
                let error = format!("run {} was {}", run.number, run.state);
                self.set_rollout(RolloutState::Failed, Some(error), step);
            }
        }
    }

    fn advance_each_run(&mut self, step: &mut Step) {
        let allows_overlap = self.spec().schedule.as_ref().map(|it| it.overlap == Overlap::Allow);
        let mut runs = self.header.runs.clone();
        let mut is_busy = false;
        // An adopted run is older than a requested one, even if its number is higher.
        let mut by_age: Vec<_> = runs.iter_mut().collect();
        by_age.sort_by_key(|run| !self.header.inherited_runs.contains(&run.number));
        for run in by_age {
            let may_overlap = allows_overlap.unwrap_or(self.is_requested(run.number));
            if run.state == RunState::Queued && (may_overlap || !is_busy) {
                run.state = RunState::Running;
            }
            if run.state == RunState::Running {
                self.advance_instances(run, step);
            }
            if !run.is_active() {
                self.stop_instances(run, step);
            }
            is_busy |= run.is_active() || self.has_tasks(run);
        }
        if self.header.runs != runs {
            self.header.edit().runs = runs;
        }
    }

    /// Starts the tasks of a run, and ends the run when all instances have an outcome.
    fn advance_instances(&mut self, run: &mut Run, step: &mut Step) {
        self.add_instances(run.number, run.count);
        let unknown = self.header.partly_known_runs.get(&run.number).copied();
        for (_, instance) in self.instances.range_mut(Key::of_run(run)) {
            if instance.outcome == Some(Outcome::Succeeded) {
                instance.stop_all(StopReason::RunEnded, step);
            } else if instance.tasks.is_empty() {
                if unknown.is_some() && instance.outcome.is_none() && !instance.awaits_missing_task() {
                    // A new task could do other work than the run was started for.
                    instance.edit().outcome = Some(Outcome::Failed);
                }
                instance.request_task(step);
            } else {
                instance.wait = Wait::Nothing;
                instance.stop_duplicates(|_| true, step);
            }
            instance.kill_drained(Duration::ZERO, step);
        }
        let outcomes = || self.instances.range(Key::of_run(run)).map(|(_, instance)| instance.outcome);
        if outcomes().any(|outcome| outcome.is_none()) {
            return;
        }
        let may_lack_instances = unknown == Some(Unknown::InputsAndCount);
        let is_ambiguous = self.header.withdrawn_run_numbers.contains(&run.number);
        if may_lack_instances || is_ambiguous || outcomes().any(|outcome| outcome == Some(Outcome::Failed)) {
            run.state = RunState::Failed;
        } else {
            run.state = RunState::Succeeded;
            self.header.edit().last_success = Some(step.now.as_secs());
        }
        // The late result of other work must not hide that of a newer run.
        let is_outdated =
            unknown.is_some() && self.header.last_result.is_some_and(|last| last.time > run.time);
        if !is_outdated {
            self.header.edit().last_result = Some(*run);
        }
        step.log(format!("run {} of job '{}': {:?}", run.number, self.spec().name, run.state));
    }

    fn stop_instances(&mut self, run: &Run, step: &mut Step) {
        for (_, instance) in self.instances.range_mut(Key::of_run(run)) {
            instance.stop_all(StopReason::RunEnded, step);
            instance.kill_drained(Duration::ZERO, step);
        }
    }

    pub(crate) fn has_tasks(&self, run: &Run) -> bool {
        self.instances.range(Key::of_run(run)).any(|(_, instance)| !instance.tasks.is_empty())
    }

    pub(crate) fn next_run(&self) -> Option<i64> {
        if self.header.goal != Goal::Run {
            return None;
        }
        self.spec().schedule.as_ref()?.next(self.header.scheduled_until)
    }

    /// Returns the latest time of the schedule that is due and has no run.
    fn due_time(&self, step: &Step) -> Option<i64> {
        // A log that was restored from a backup does not know which times have run.
        if !step.is_log_verified {
            return None;
        }
        let now = step.now.as_secs();
        let first = self.next_run().filter(|next| *next <= now)?;
        let latest = self.spec().schedule.as_ref()?.previous(now).unwrap_or(first);
        Some(latest.max(first))
    }

    fn add_scheduled_run(&mut self, time: i64, step: &mut Step) {
        let now = step.now;
        let spec = Arc::clone(self.spec());
        let Some(schedule) = &spec.schedule else { return };
        // A leader whose clock was wrong has made a time look as if it had not run. Only a run that was too early by
        // more than the usual skew is repeated.
        let has_run = self.header.runs.iter().any(|run| run.time == time && !self.is_requested(run.number));
        if has_run && time <= self.rollout_began.as_secs() + CLOCK_SKEW_MAX {
            self.header.edit().scheduled_until = now.as_secs();
            return;
        }
        let state = self.initial_state(schedule, now.as_secs() - time);
        if state == RunState::Queued && !step.has_room_for_run {
            let number = self.add_run(time, RunState::Skipped);
            self.header.edit().runs_without_room.insert(number);
            step.warn(format!("job '{}': {}", spec.name, describe_lack_of_room(number)));
        } else {
            if state == RunState::Queued && schedule.overlap == Overlap::Replace {
                self.cancel_runs();
            }
            self.add_run(time, state);
        }
        self.header.edit().scheduled_until = now.as_secs();
    }

    /// Applies the policies for missed and overlapping runs.
    fn initial_state(&self, schedule: &Schedule, lateness: i64) -> RunState {
        if schedule.missed == Missed::Skip && lateness > LATENESS_MAX {
            return RunState::Missed;
        }
        let runs = &self.header.runs;
        let active = runs.iter().filter(|run| run.is_active()).count();
        let is_skipped = match schedule.overlap {
            Overlap::Skip => active > 0,
            Overlap::Queue => runs.iter().any(|run| run.state == RunState::Queued),
            Overlap::Allow => active >= CONCURRENT_RUNS_MAX,
            Overlap::Replace => false,
        };
        if is_skipped { RunState::Skipped } else { RunState::Queued }
    }

    /// Returns the run's number.
    pub(crate) fn add_run(&mut self, time: i64, state: RunState) -> u64 {
        let number = self.header.next_run_number();
        let run = Run { number, version: self.header.current.number, count: self.spec().count, time, state };
        self.header.edit().runs.push(run);
        number
    }

    pub(crate) fn cancel_runs(&mut self) {
        self.cancel_runs_except(|_| false);
    }

    /// `is_spared` selects active runs by their numbers.
    pub(crate) fn cancel_runs_except(&mut self, is_spared: impl Fn(u64) -> bool) {
        let Header { runs, inherited_runs, .. } = self.header.edit();
        inherited_runs.retain(|number| is_spared(*number));
        for run in runs.iter_mut().filter(|run| run.is_active() && !is_spared(run.number)) {
            run.state = RunState::Canceled;
        }
    }

    /// Returns the ended runs that have instances, apart from the latest few.
    pub(crate) fn older_runs(&self) -> impl Iterator<Item = &Run> {
        let has_instances = |run: &Run| self.instances.range(Key::of_run(run)).next().is_some();
        let ended = self.header.runs.iter().rev().filter(move |run| !run.is_active() && has_instances(run));
        ended.skip(DETAILED_RUNS)
    }

    fn forget_old_runs(&mut self) {
        let first_listed = self.header.runs.iter().rev().nth(LISTED_RUNS - 1).map_or(0, |run| run.number);
        let is_forgotten = |run: &&Run| run.number < first_listed || run.count > KEPT_INSTANCES_MAX;
        let forgotten: Vec<_> = self.older_runs().filter(is_forgotten).map(|run| run.number).collect();
        self.remove_instances(|key| forgotten.contains(&key.run));
        let is_kept = |run: &Run| {
            run.number >= first_listed
                || run.is_active()
                || self.instances.range(Key::of_run(run)).next().is_some()
        };
        let unlisted: Vec<_> = self.header.runs.iter().filter(|run| !is_kept(run)).copied().collect();
        for run in unlisted {
            self.header.edit().unlist_run(run.number);
        }
    }
}
