//! Keeps a service at its count, and replaces outdated tasks.
//!
//! A healthy task is stopped here only if another one has taken its place, or the count no longer includes it.
//! `room` has the one other case.

use std::sync::Arc;
use std::time::Duration;

use stout::Time;

use crate::instance::{Instance, Key, Wait};
use crate::job::Job;
use crate::rollout::RolloutState;
use crate::spec::Spec;
use crate::step::Step;
use crate::task::Task;

/// How long a task must be healthy for earlier failures to be forgotten.
const RECOVERY_TIME: Duration = Duration::from_secs(60);

/// A new version succeeds when its tasks have been healthy for this multiple of `healthy_for`, so that one which
/// crashes soon after its start does not. The extension ends at [`OBSERVATION_MAX`].
const OBSERVATION_FACTOR: u32 = 4;
const OBSERVATION_MAX: Duration = Duration::from_secs(10);

/// The number of consecutive failures from which an instance counts as unhealthy between its crashes.
const CRASH_LOOP_FAILURES: u32 = 2;

/// How far an instance is from running the current version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Stage {
    /// Its current task has been healthy for `healthy_for`.
    Ready,
    /// It has a current task that is not ready.
    Starting,
    /// It has a healthy outdated task, and its update has not begun.
    Queued,
    /// It has a healthy outdated task, and waits to start the new one.
    Updating,
    /// It has neither a healthy task nor a current one.
    Down,
}

/// The next step for one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Decision {
    /// Start no task.
    Keep,
    /// Begin the update, which uses up one of the `parallel` slots.
    BeginUpdate,
    /// Start a task of the current version, beside the old one if there is any.
    Start,
    /// The new task is ready: stop the old one.
    Retire,
}

/// The facts that hold during one pass over the instances.
struct Pass {
    spec: Arc<Spec>,
    revision: u64,
    now: Time,
    is_subscribed: bool,
    /// Whether the rollout of a version that has never worked has failed, so that healthy tasks stay.
    is_halted: bool,
    /// How long all tasks must be healthy for the rollout to succeed.
    observation: Duration,
}

impl Pass {
    fn new(job: &Job, step: &Step) -> Self {
        let healthy_for = job.spec().update.healthy_for.0;
        let is_stable = job.header.is_revision_stable();
        let extended = (healthy_for * OBSERVATION_FACTOR).min(OBSERVATION_MAX).max(healthy_for);
        Self {
            spec: Arc::clone(job.spec()),
            revision: job.header.current.revision,
            now: step.now,
            is_subscribed: step.is_subscribed,
            is_halted: job.header.rollout.state == RolloutState::Failed && !is_stable,
            observation: match job.repair {
                Some(time) => time.max(extended),
                None if is_stable => healthy_for,
                None => extended,
            },
        }
    }

    fn has_current_task_that_served(&self, instance: &Instance, time: Duration) -> bool {
        let has_served = |task: &Task| task.is_current(self.revision) && task.has_served_for(time, self.now);
        self.is_subscribed && instance.tasks.iter().any(has_served)
    }

    fn stage(&self, instance: &Instance) -> Stage {
        if self.has_current_task_that_served(instance, self.spec.update.healthy_for.0) {
            Stage::Ready
        } else if instance.tasks.iter().any(|task| task.is_current(self.revision)) {
            Stage::Starting
        } else if !instance.is_healthy() {
            Stage::Down
        } else if instance.wait == Wait::Nothing {
            Stage::Queued
        } else {
            Stage::Updating
        }
    }

    fn decide(&self, instance: &Instance, free_slots: u32) -> Decision {
        let may_stay = instance.tasks.iter().any(|task| task.is_healthy() && !task.is_evicted);
        match self.stage(instance) {
            Stage::Ready => Decision::Retire,
            Stage::Starting => Decision::Keep,
            Stage::Down => Decision::Start,
            Stage::Queued | Stage::Updating if self.is_halted && may_stay => Decision::Keep,
            Stage::Updating => Decision::Start,
            Stage::Queued if free_slots > 0 => Decision::BeginUpdate,
            Stage::Queued => Decision::Keep,
        }
    }

    fn perform(&self, decision: Decision, instance: &mut Instance, step: &mut Step) {
        let is_outdated = |task: &Task| !task.is_current(self.revision);
        instance.stop(|task| is_outdated(task) && !task.is_healthy(), step);
        if self.is_subscribed {
            instance.stop_duplicates(is_outdated, step);
            instance.stop_duplicates(|task| task.is_current(self.revision), step);
        }
        match decision {
            Decision::Keep => instance.wait = Wait::Nothing,
            Decision::BeginUpdate | Decision::Start => instance.request_task(step),
            Decision::Retire => {
                instance.stop(is_outdated, step);
                instance.wait = Wait::Nothing;
            }
        }
    }

    /// Returns whether an instance has a task that makes the tasks of a removed instance unnecessary.
    fn is_covered(&self, instance: &Instance) -> bool {
        let healthy_for = self.spec.update.healthy_for.0;
        self.is_subscribed && instance.tasks.iter().any(|task| task.has_served_for(healthy_for, self.now))
    }

    fn set_timers(&self, instance: &Instance, step: &mut Step) {
        for task in instance.tasks.iter().filter(|task| task.is_healthy()) {
            step.wake_at(task.since + self.spec.update.healthy_for.0);
            step.wake_at(task.since + self.observation);
        }
    }
}

impl Job {
    pub(crate) fn advance_service(&mut self, step: &mut Step) {
        self.add_instances(0, self.count());
        let pass = Pass::new(self, step);
        let ready = self.count_in_stage(&pass, Stage::Ready);
        self.supervise_rollout(ready, step);

        // A rollback has another version.
        let pass = Pass::new(self, step);
        self.update_instances(&pass, step);
        let stand_ins = self.scale_down(&pass, step);
        for instance in self.instances.values_mut() {
            instance.kill_drained(pass.spec.update.drain_delay.0, step);
            pass.set_timers(instance, step);
        }
        self.remove_instances(|key| key.index >= pass.spec.count);
        self.forget_old_failures(&pass, step);
        if self.is_rolled_out(&pass, &stand_ins) {
            self.finish_rollout(step);
        }
    }

    fn count_in_stage(&self, pass: &Pass, stage: Stage) -> u32 {
        self.wanted_instances().filter(|instance| pass.stage(instance) == stage).count() as u32
    }

    fn update_instances(&mut self, pass: &Pass, step: &mut Step) {
        let count = self.count();
        let settled = self.count_in_stage(pass, Stage::Ready) + self.count_in_stage(pass, Stage::Queued);
        let mut free_slots = pass.spec.parallel().saturating_sub(count - settled);
        for (_, instance) in self.instances.range_mut(..Key::permanent(count)) {
            let decision = pass.decide(instance, free_slots);
            if decision == Decision::BeginUpdate {
                free_slots -= 1;
            }
            pass.perform(decision, instance, step);
        }
    }

    /// Stops the instances beyond the count. For each remaining instance that is not healthy, one healthy instance
    /// keeps running as its stand-in. Returns those.
    fn scale_down(&mut self, pass: &Pass, step: &mut Step) -> Vec<Key> {
        let uncovered = self.wanted_instances().filter(|instance| !pass.is_covered(instance)).count();
        let first_surplus = Key::permanent(self.count());
        let mut stand_ins = Vec::new();
        for (key, instance) in self.instances.range_mut(first_surplus..) {
            if stand_ins.len() < uncovered && instance.is_healthy() {
                instance.stop(|task| !task.is_healthy(), step);
                instance.wait = Wait::Nothing;
                // An unconfirmed task stays, but may be dead, so it does not replace another stand-in.
                if instance.is_serving() {
                    stand_ins.push(*key);
                }
            } else {
                instance.stop_all(step);
            }
        }
        stand_ins
    }

    fn forget_old_failures(&mut self, pass: &Pass, step: &mut Step) {
        for instance in self.instances.values_mut() {
            if instance.failures == 0 && !self.header.current.is_unproven {
                continue;
            }
            if pass.has_current_task_that_served(instance, RECOVERY_TIME) {
                instance.is_changed |= instance.failures > 0;
                instance.failures = 0;
                self.is_changed |= std::mem::take(&mut self.header.current.is_unproven);
            }
            for task in instance.tasks.iter().filter(|task| task.is_healthy()) {
                step.wake_at(task.since + RECOVERY_TIME);
            }
        }
    }

    /// Returns whether exactly the wanted number of instances runs the current version, and has done so for long
    /// enough.
    fn is_rolled_out(&self, pass: &Pass, stand_ins: &[Key]) -> bool {
        let has_succeeded =
            |instance: &&Instance| pass.has_current_task_that_served(instance, pass.observation);
        let mut succeeded = self.wanted_instances().filter(has_succeeded).count();
        // An instance with a volume has other data, so it cannot do another's work.
        if !pass.spec.is_stateful() {
            succeeded +=
                stand_ins.iter().filter_map(|key| self.instances.get(key)).filter(has_succeeded).count();
        }
        succeeded == self.count() as usize && self.tasks().all(|task| task.is_current(pass.revision))
    }

    /// Returns how long a task must stay healthy to outlast those that keep crashing.
    pub(crate) fn repair_observation(&self) -> Duration {
        let crashing = self.wanted_instances().filter(|instance| instance.failures >= CRASH_LOOP_FAILURES);
        let longest = crashing.map(|instance| instance.last_uptime).max().unwrap_or_default();
        (longest + longest / 2).min(RECOVERY_TIME)
    }

    /// Returns whether a service lacks healthy instances, or has one that keeps crashing.
    pub(crate) fn is_degraded(&self) -> bool {
        let healthy = self.instances.values().filter(|instance| instance.is_healthy()).count();
        let is_crashing = |instance: &Instance| instance.failures >= CRASH_LOOP_FAILURES;
        healthy < self.count() as usize || self.wanted_instances().any(is_crashing)
    }
}
