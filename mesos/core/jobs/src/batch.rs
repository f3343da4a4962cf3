//! The runs of batch and scheduled jobs.

use std::sync::Arc;
use std::time::Duration;

use stout::Time;

use crate::instance::Outcome;
use crate::job::{Goal, Job, RolloutState, Run, RunState};
use crate::scheduler::Step;
use crate::spec::{Kind, Missed, Overlap};

/// The number of seconds after which a run counts as missed.
const LATENESS_MAX: i64 = 60;
const CONCURRENT_RUNS_MAX: usize = 10;
/// The number of ended runs that are listed, and the number that keep their instances.
const LISTED_RUNS: usize = 20;
const DETAILED_RUNS: usize = 3;

impl Job {
    pub(crate) fn advance_runs(&mut self, step: &mut Step) {
        // Runs that have just ended must not count as an overlap.
        self.advance_each_run(step);
        if self.follow_schedule(step) {
            self.advance_each_run(step);
        }
        self.forget_old_runs();
        let (state, error) =
            match (self.header.goal, self.spec().kind, self.header.runs.last().map(|run| run.state)) {
                (Goal::Run, Kind::Scheduled, _) | (Goal::Run, _, Some(RunState::Succeeded)) => {
                    (RolloutState::Succeeded, None)
                }
                (Goal::Run, _, Some(RunState::Failed)) => {
                    (RolloutState::Failed, self.last_failure().map(str::to_owned))
                }
                (Goal::Stop | Goal::Remove, ..) if self.tasks().next().is_none() => {
                    (RolloutState::Succeeded, None)
                }
                _ => return,
            };
        self.set_rollout(state, error, step);
    }

    fn advance_each_run(&mut self, step: &mut Step) {
        let may_overlap = self.spec().schedule.as_ref().is_some_and(|it| it.overlap == Overlap::Allow);
        let (mut runs, mut is_busy) = (self.header.runs.clone(), false);
        for run in &mut runs {
            if run.state == RunState::Queued && (may_overlap || !is_busy) {
                run.state = RunState::Running;
            }
            is_busy |= self.advance_run(run, step);
        }
        self.is_changed |= self.header.runs != runs;
        self.header.runs = runs;
    }

    /// Returns whether the run is active or still has tasks.
    fn advance_run(&mut self, run: &mut Run, step: &mut Step) -> bool {
        let is_running = run.state == RunState::Running;
        if is_running {
            self.add_instances(run.number, run.count);
        }
        let (mut has_ended, mut has_failed, mut has_tasks) = (true, false, false);
        for (_, instance) in self.instances.range_mut(run.keys()) {
            instance.stop(|_| !is_running, Duration::ZERO, step);
            instance.request_task(is_running && instance.tasks.is_empty(), step);
            has_ended &= instance.outcome.is_some();
            has_failed |= instance.outcome == Some(Outcome::Failed);
            has_tasks |= !instance.tasks.is_empty();
        }
        if is_running && has_ended {
            run.state = if has_failed { RunState::Failed } else { RunState::Succeeded };
            step.log(format!("run {} of job '{}': {:?}", run.number, self.spec().name, run.state));
        }
        run.is_active() || has_tasks
    }

    pub(crate) fn next_run(&self) -> Option<i64> {
        self.spec()
            .schedule
            .as_ref()
            .filter(|_| self.header.goal == Goal::Run)?
            .next(self.header.scheduled_until)
    }

    /// Adds the latest run that is due, and returns whether there is one.
    fn follow_schedule(&mut self, step: &mut Step) -> bool {
        let (spec, now) = (Arc::clone(self.spec()), step.now.as_secs());
        let due = self
            .next_run()
            .filter(|next| step.has_reached(Time::from_nanos(next.saturating_mul(1_000_000_000))));
        let Some((schedule, first)) = spec.schedule.as_ref().zip(due) else { return false };
        let time = schedule.previous(now).unwrap_or(first).max(first);
        let mut active = self.header.runs.iter().filter(|run| run.is_active());
        let state = match schedule.overlap {
            _ if schedule.missed == Missed::Skip && now - time > LATENESS_MAX => RunState::Missed,
            Overlap::Skip if active.next().is_some() => RunState::Skipped,
            Overlap::Queue if active.any(|run| run.state == RunState::Queued) => RunState::Skipped,
            Overlap::Allow if active.count() >= CONCURRENT_RUNS_MAX => RunState::Skipped,
            _ => RunState::Queued,
        };
        if (schedule.overlap, state) == (Overlap::Replace, RunState::Queued) {
            self.cancel_runs();
        }
        self.add_run(time, state);
        self.header.scheduled_until = now;
        // The next pass sets the timer for the following run.
        step.due = step.now;
        true
    }

    pub(crate) fn add_run(&mut self, time: i64, state: RunState) {
        let number = self.header.runs.last().map_or(1, |last| last.number + 1);
        self.header.runs.push(Run {
            number,
            version: self.header.current.number,
            count: self.spec().count,
            time,
            state,
        });
        self.is_changed = true;
    }

    pub(crate) fn cancel_runs(&mut self) {
        self.header
            .runs
            .iter_mut()
            .filter(|run| run.is_active())
            .for_each(|run| run.state = RunState::Canceled);
    }

    fn forget_old_runs(&mut self) {
        let ended = self
            .header
            .runs
            .iter()
            .rev()
            .filter(|run| !run.is_active() && self.instances.range(run.keys()).next().is_some());
        let old: Vec<_> = ended.skip(DETAILED_RUNS).map(|run| run.number).collect();
        self.remove_instances(|key| old.contains(&key.run));
        let first = self.header.runs.iter().rev().nth(LISTED_RUNS - 1).map_or(0, |run| run.number);
        self.header.runs.retain(|run| {
            run.number >= first || run.is_active() || self.instances.range(run.keys()).next().is_some()
        });
    }
}
