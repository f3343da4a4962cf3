//! The runs of a log that is behind: which are added, which end, and which continue when a late agent brings a task.

use std::ops::Range;

use mesos_job_api::spec::Kind;
use mesos_job_api::{RolloutState, Run, RunState};

use crate::adoption::Found;
use crate::header::{Goal, Header, Unknown};
use crate::instance::{Exit, Key, Outcome};
use crate::job::Job;
use crate::launch::fingerprint;
use crate::step::Step;
use crate::task::Task;

/// The problem of an instance whose task may have ended in a lost entry.
pub(crate) const UNKNOWN_RESULT: &str = "the result is unknown, because the log was restored";

impl Job {
    /// Adds the runs that still have tasks, and keeps the times and numbers of all others from being used again.
    pub(crate) fn adopt_runs(&mut self, tasks: &[Found], inherited_until: u64, step: &mut Step) {
        self.forget_runs_of_purged_job(tasks, step);
        let latest_number = tasks.iter().map(|found| found.key.run).max().unwrap_or(0);
        let latest_time = tasks.iter().filter_map(|found| found.run_time).max().unwrap_or(0);
        let is_found =
            |run: &Run| tasks.iter().any(|it| it.key.run == run.number && it.run_time == Some(run.time));
        let is_number_used = |run: &Run| tasks.iter().any(|it| it.key.run == run.number);
        let has_number_of_other = |run: &Run| is_number_used(run) && !is_found(run);
        let last_copied = self.header.last_copied_run;
        let mut unstarted = self.take_unstarted_runs(|run| {
            has_number_of_other(run) || run.is_active() && run.number > last_copied && !is_found(run)
        });
        // A run that has ended without a task only gives up its number.
        for ended in unstarted.extract_if(.., |run| !run.is_active()) {
            if self.is_requested(ended.number) && ended.number > last_copied {
                self.header.edit().withdrawn_run_numbers.insert(ended.number);
            }
            self.forget_run(ended.number);
        }
        self.header.edit().skipped_run_numbers = self.header.skipped_run_numbers.max(latest_number);
        self.header.edit().scheduled_until = self.header.scheduled_until.max(latest_time);
        for found in tasks.iter().filter(|found| found.is_live() && found.key.run > 0) {
            if self.header.run(found.key.run).is_some() || self.header.goal != Goal::Run {
                continue;
            }
            let is_of_later_run = |other: &Found| {
                other.is_live() && other.key.run == found.key.run && other.run_time > found.run_time
            };
            if tasks.iter().any(is_of_later_run) {
                continue;
            }
            let unstarted_before = unstarted.len();
            if self.knows_inputs_of(found) && self.spec().kind == Kind::Batch {
                // The file was applied again, and its run is already under way.
                unstarted.retain(|run| self.is_requested(run.number));
            }
            let is_applied_again = unstarted.len() < unstarted_before;
            self.adopt_run(found, tasks, is_applied_again, step);
        }
        // These runs were started by lost entries, so their numbers are not recorded yet.
        let started = self.header.runs.iter().filter(|run| is_found(run) && !self.has_started(run));
        for number in started.map(|run| run.number).collect::<Vec<_>>() {
            self.take_run_number(number, inherited_until);
        }
        // A client follows a requested run by its number, so that changes only if another run has it.
        let keeps_number = |run: &mut Run| self.is_requested(run.number) && !is_number_used(run);
        let kept: Vec<_> = unstarted.extract_if(.., keeps_number).collect();
        self.header.edit().runs.extend(kept.into_iter().map(|run| Run { state: RunState::Queued, ..run }));
        self.header.edit().runs.sort_by_key(|run| run.number);
        self.add_runs_again(unstarted);
    }

    /// Forgets the runs of the copy whose numbers a later run has reached again. Only a purge restarts the numbers.
    fn forget_runs_of_purged_job(&mut self, tasks: &[Found], step: &mut Step) {
        let is_listed = |found: &Found| self.header.runs.iter().any(|run| found.belongs_to(run));
        let unlisted: Vec<_> = tasks.iter().filter(|found| found.is_live() && !is_listed(found)).collect();
        // The last run of a batch job decides its result. The times of a schedule's runs need not follow their numbers.
        let is_batch = self.spec().kind == Kind::Batch;
        let supersedes = |found: &Found, run: &Run| {
            let has_reached = found.key.run == run.number || is_batch && found.key.run < run.number;
            has_reached && found.run_time > Some(run.time)
        };
        let copied = self.header.runs.iter().filter(|run| run.number <= self.header.last_copied_run);
        let superseded = copied.filter(|run| unlisted.iter().any(|found| supersedes(found, run)));
        let numbers: Vec<_> = superseded.map(|run| run.number).collect();
        for number in numbers {
            let name = &self.spec().name;
            step.warn(format!("forgetting run {number} of job '{name}', which was purged after the backup"));
            if self.awaited_run() == Some(number) && self.header.rollout.state.is_active() {
                self.set_rollout(RolloutState::Failed, Some(format!("run {number} was canceled")), step);
            }
            self.forget_run(number);
            if is_batch {
                self.header.edit().last_copied_run =
                    self.header.last_copied_run.min(number.saturating_sub(1));
            }
        }
    }

    /// Frees a number for another run.
    fn forget_run(&mut self, number: u64) {
        let header = self.header.edit();
        header.unlist_run(number);
        header.awaited_run.take_if(|awaited| *awaited == number);
        header.last_result.take_if(|run| run.number == number);
        self.instances.remove_if(|key, _| key.run == number);
    }

    /// Returns whether a new task of the current version would do the same work as this one.
    fn knows_inputs_of(&self, found: &Found) -> bool {
        let is_current = match fingerprint(self.spec()) {
            Some(current) => found.fingerprint == Some(current),
            None => found.version_stamp == Some(self.header.current.stamp()),
        };
        is_current && (self.spec().parameters.is_empty() || !found.may_have_parameters)
    }

    /// Adds the run of `found`, which is one of `tasks`.
    fn adopt_run(&mut self, found: &Found, tasks: &[Found], is_applied_again: bool, step: &mut Step) {
        let number = found.key.run;
        let of_run = tasks.iter().filter(|other| other.key.run == number && other.run_time == found.run_time);
        let launched = of_run.map(|other| other.key.index + 1).max().unwrap_or(0);
        // A definition with secret values has no fingerprint, so it may be the current one.
        let may_be_current = found.fingerprint == fingerprint(self.spec());
        let known_count = found.run_count.or(may_be_current.then_some(self.spec().count));
        let mut count = launched.max(known_count.unwrap_or(0));
        if is_applied_again {
            count = count.max(self.spec().count);
        }
        let time = found.run_time.unwrap_or(step.now.as_secs());
        let run = Run { number, version: self.header.current.number, count, time, state: RunState::Running };
        self.header.edit().runs.push(run);
        self.header.edit().inherited_runs.insert(number);
        if self.header.withdrawn_run_numbers.contains(&number) {
            step.warn(format!(
                "run {number} of job '{}' will count as failed, because a later request has also received its number",
                found.job
            ));
        }
        if known_count.is_none() {
            self.header.edit().partly_known_runs.insert(number, Unknown::InputsAndCount);
            step.warn(format!(
                "run {number} of job '{}' will count as failed, because the log lacks its number of instances",
                found.job
            ));
        } else if !self.knows_inputs_of(found) {
            self.header.edit().partly_known_runs.insert(number, Unknown::Inputs);
        } else if found.is_late && !is_applied_again {
            self.give_up_instances(number, 0..count);
        }
    }

    /// Continues a run that has ended, or has too few instances, only because the master lacked this task.
    pub(crate) fn reopen_run(&mut self, found: &Found, step: &mut Step) {
        let Key { run: number, index } = found.key;
        if !found.is_live() || !self.header.inherited_runs.contains(&number) || self.has_newer_task(found) {
            return;
        }
        let Some(run) = self.header.edit().runs.iter_mut().find(|run| found.belongs_to(run)) else { return };
        let first_unknown = match run.state {
            RunState::Canceled | RunState::Failed => 0,
            _ if index >= run.count => run.count,
            _ => return,
        };
        run.state = RunState::Running;
        run.count = run.count.max(index + 1);
        let unknown = first_unknown..run.count;
        self.give_up_instances(number, unknown);
        step.warn(format!(
            "run {number} of job '{}' continues with the tasks of a late agent; an instance without a known task counts as failed",
            found.job
        ));
        self.header.edit().last_result.take_if(|run| run.number == number);
    }

    /// Starts none of these instances again, because they may have done their work. The adoption of a task replaces the
    /// outcome.
    fn give_up_instances(&mut self, run: u64, indexes: Range<u32>) {
        for index in indexes {
            let instance = self.instances.get_or_add(Key { run, index });
            if instance.tasks.is_empty() {
                instance.edit().outcome.get_or_insert(Outcome::Failed);
            }
        }
    }

    /// What an earlier restore has confirmed about the active runs does not hold for another copy of the log.
    pub(crate) fn forget_earlier_comparison(&mut self) {
        let Header { runs, inherited_runs, .. } = self.header.edit();
        inherited_runs.retain(|number| runs.iter().any(|run| run.number == *number && !run.is_active()));
    }

    /// Keeps a run that may have ended in a lost entry from doing its work again.
    pub(crate) fn end_forgotten_run(&mut self, run: &Run, exists: impl Fn(&Task) -> bool) {
        // A run that an earlier comparison has confirmed may be waiting for a retry.
        let mut is_in_doubt = self.header.edit().inherited_runs.insert(run.number);
        for (_, instance) in self.instances.range_mut(Key::of_run(run)) {
            let forgotten = instance.edit().tasks.extract_if(.., |task| !exists(task)).last();
            // An adopted retry decides the outcome.
            if let Some(task) = forgotten.filter(|_| instance.tasks.is_empty()) {
                is_in_doubt = true;
                instance.edit().last_exit = Some(Exit::new(&task, UNKNOWN_RESULT.to_owned()));
                instance.edit().outcome = Some(Outcome::Failed);
            }
        }
        let ended =
            self.instances.range(Key::of_run(run)).filter(|(_, instance)| instance.outcome.is_some()).count();
        if is_in_doubt && !self.has_tasks(run) && ended < run.count as usize {
            for stored in self.header.edit().runs.iter_mut().filter(|stored| stored.number == run.number) {
                stored.state = RunState::Canceled;
            }
        }
    }
}
