//! Keeps the numbers of new runs apart from those of the runs that a log has lost.

use mesos_job_api::{Run, RunState};
use stout::Time;

use crate::instance::Key;
use crate::job::Job;

/// How many run numbers a restore skips for the runs that were started by hand.
const RUN_NUMBER_GAP: u64 = 1000;

fn run_number_by_time(now: Time) -> u64 {
    now.as_secs().unsigned_abs() + RUN_NUMBER_GAP
}

impl Job {
    pub(crate) fn has_started(&self, run: &Run) -> bool {
        let mut instances = self.instances.range(Key::of_run(run));
        instances.any(|(_, instance)| !instance.tasks.is_empty() || instance.last_exit.is_some())
    }

    /// Removes the selected runs that have launched nothing, so that they can get other numbers.
    pub(crate) fn take_unstarted_runs(&mut self, is_selected: impl Fn(&Run) -> bool) -> Vec<Run> {
        let is_unstarted = |run: &&Run| !self.has_started(run);
        let taken: Vec<Run> =
            self.header.runs.iter().filter(is_unstarted).copied().filter(is_selected).collect();
        self.header.edit().runs.retain(|run| !taken.contains(run));
        self.remove_instances(|key| taken.iter().any(|run| run.number == key.run));
        taken
    }

    pub(crate) fn add_runs_again(&mut self, runs: Vec<Run>) {
        for run in runs {
            let number = run.number.max(self.header.next_run_number());
            if self.header.awaited_run == Some(run.number) {
                self.header.edit().awaited_run = Some(number);
            }
            if let Some(parameters) = self.header.edit().requested_runs.remove(&run.number) {
                self.header.edit().requested_runs.insert(number, parameters);
                if number != run.number {
                    self.header.edit().withdrawn_run_numbers.insert(run.number);
                }
            }
            self.header.edit().runs.push(Run { number, state: RunState::Queued, ..run });
        }
    }

    /// Gives up the scheduled times and run numbers that lost entries may have used.
    pub(crate) fn skip_lost_runs(&mut self, taken_over: Time, now: Time) {
        let has_earlier_run = self.header.runs.iter().any(|run| run.time < taken_over.as_secs());
        let is_restored = has_earlier_run || self.header.scheduled_until < taken_over.as_secs();
        if self.is_service() || !is_restored || self.has_skipped_runs {
            return;
        }
        let first_by_time = run_number_by_time(taken_over);
        let is_new = |run: &Run| run.time >= taken_over.as_secs();
        let last_copied = self.header.runs.iter().rfind(|run| !is_new(run)).map_or(0, |run| run.number);
        self.header.edit().last_copied_run = last_copied;
        let requested =
            self.take_unstarted_runs(|run| run.is_active() && is_new(run) && run.number < first_by_time);
        // A schedule has at most one time per second. A second restore of the same copy also passes the runs of the first.
        let lost = now.as_secs().abs_diff(self.header.scheduled_until) + RUN_NUMBER_GAP;
        self.header.edit().skipped_run_numbers = self.header.next_run_number() + lost;
        self.header.edit().scheduled_until = self.header.scheduled_until.max(now.as_secs());
        self.add_runs_again(requested);
    }

    /// Continues with numbers that an earlier log has not reached by counting.
    pub(crate) fn number_runs_by_time(&mut self, now: Time) {
        // A client follows a requested run by its number, so that one stays.
        let requested = self.header.requested_runs.clone();
        let last_copied = self.header.last_copied_run;
        let unstarted = self.take_unstarted_runs(|run| {
            run.is_active() && run.number > last_copied && !requested.contains_key(&run.number)
        });
        self.header.edit().skipped_run_numbers = self.header.skipped_run_numbers.max(run_number_by_time(now));
        self.add_runs_again(unstarted);
    }

    /// Renumbers all runs of a log that began empty, because those of its predecessor may be on absent agents.
    pub(crate) fn withdraw_counted_numbers(&mut self, now: Time) {
        if self.is_service() {
            return;
        }
        let unstarted = self.take_unstarted_runs(Run::is_active);
        self.header.edit().skipped_run_numbers = self.header.skipped_run_numbers.max(run_number_by_time(now));
        self.add_runs_again(unstarted);
    }

    /// Leaves out the numbers that runs on absent agents may have. `latest` is the highest one that the master has shown.
    pub(crate) fn skip_runs_of_absent_agents(&mut self, latest: u64, now: Time) {
        if self.is_service() {
            return;
        }
        if self.header.skipped_run_numbers < RUN_NUMBER_GAP {
            // The job is not from a backup, so only the time exceeds the numbers of a predecessor.
            self.number_runs_by_time(now);
        }
        let last = latest.saturating_add(RUN_NUMBER_GAP);
        if self.header.skipped_run_numbers < last {
            self.header.edit().skipped_run_numbers = last;
        }
    }
}
