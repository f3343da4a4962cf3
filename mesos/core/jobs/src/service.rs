//! Keeps a service at its count, and replaces outdated tasks.
//!
//! A healthy task is stopped here only if another one has taken its place, or the count no longer includes it.
//! `room` has the one other case.

use std::sync::Arc;
use std::time::Duration;

use stout::Time;

use crate::instance::{Instance, Key, Wait};
use crate::inventory::Inventory;
use crate::job::{Extent, Job, Standing};
use crate::rollout::RolloutState;
use crate::spec::{Kind, Spec};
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

/// How many of the instances that should run the current version are in which [`Stage`].
#[derive(Clone, Copy, Debug, Default)]
struct Census {
    ready: u32,
    /// Those that are neither ready nor queued, and so use one of the `parallel` slots.
    unsettled: u32,
}

/// The facts that hold during one pass over the instances.
struct Pass {
    spec: Arc<Spec>,
    revision: u64,
    now: Time,
    is_subscribed: bool,
    /// Whether healthy tasks stay: the rollout of a version that has never worked has failed, or awaits its canaries.
    is_halted: bool,
    /// Whether no update begins, because no old task could stop.
    is_holding: bool,
    /// Whether an old task keeps running beside its ready successor, which is a canary.
    keeps_old_tasks: bool,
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
            is_holding: step.is_holding,
            keeps_old_tasks: job.header.canaries.is_some(),
            observation: match job.repair {
                Some(time) => time.max(extended),
                None if is_stable => healthy_for,
                None => extended,
            },
        }
    }

    /// Returns the pass over the instances that are no canaries, if there are canaries.
    fn of_baseline(job: &Job, step: &Step) -> Option<Self> {
        let revision = job.header.canaries.and(job.header.last_stable())?.revision;
        Some(Self { revision, is_halted: true, keeps_old_tasks: false, ..Self::new(job, step) })
    }

    fn is_canary(&self, key: Key) -> bool {
        key.index < self.spec.update.canaries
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
            Stage::Queued | Stage::Updating if self.is_holding || self.is_halted && may_stay => {
                Decision::Keep
            }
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
                instance.stop(|task| is_outdated(task) && (!self.keeps_old_tasks || task.is_evicted), step);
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
    pub(crate) fn advance_service(&mut self, inventory: &Inventory, step: &mut Step) {
        let is_system = self.spec().kind == Kind::System;
        let has_all_instances = if is_system {
            self.assign_agents(inventory, step)
        } else {
            self.add_instances(0, self.count());
            true
        };
        self.replace_tasks_with_outdated_files(step);
        let mut pass = Pass::new(self, step);
        let mut census = self.census(&pass);
        let rollout_before = self.header.rollout.state;
        self.supervise_rollout(census.ready, step);
        if self.header.rollout.state != rollout_before {
            // A rollback has another version.
            pass = Pass::new(self, step);
            census = self.census(&pass);
        }
        self.update_instances(&pass, census.unsettled, step);
        let stand_ins = self.scale_down(&pass, step);
        for instance in self.instances.values_mut() {
            instance.kill_drained(pass.spec.update.drain_delay.0, step);
            pass.set_timers(instance, step);
        }
        if !is_system {
            self.remove_instances(|key| key.index >= pass.spec.count);
        }
        self.forget_old_failures(&pass, step);
        if self.header.canaries.is_some() {
            if self
                .updated()
                .all(|(_, instance)| pass.has_current_task_that_served(instance, pass.observation))
            {
                self.accept_canaries(step);
            }
        } else if has_all_instances && self.is_rolled_out(&pass, &stand_ins) {
            self.finish_rollout(step);
        }
    }

    fn census(&self, pass: &Pass) -> Census {
        let mut census = Census::default();
        for (_, instance) in self.updated() {
            match pass.stage(instance) {
                Stage::Ready => census.ready += 1,
                Stage::Queued => {}
                Stage::Starting | Stage::Updating | Stage::Down => census.unsettled += 1,
            }
        }
        census
    }

    fn update_instances(&mut self, pass: &Pass, unsettled: u32, step: &mut Step) {
        let mut free_slots = pass.spec.parallel(self.count()).saturating_sub(unsettled);
        let baseline = Pass::of_baseline(self, step);
        let extent = self.extent();
        for (key, instance) in self.instances.iter_mut() {
            if extent.standing(*key, instance) != Standing::Wanted {
                continue;
            }
            let pass = baseline.as_ref().filter(|_| !pass.is_canary(*key)).unwrap_or(pass);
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
        let extent = self.extent();
        if !self.instances.iter().any(|(key, it)| extent.standing(*key, it) == Standing::Surplus) {
            return Vec::new();
        }
        let uncovered = match extent {
            Extent::Count(_) => self.wanted_instances().filter(|instance| !pass.is_covered(instance)).count(),
            Extent::EachAgent => 0,
        };
        let mut stand_ins = Vec::new();
        for (key, instance) in self.instances.iter_mut() {
            if extent.standing(*key, instance) != Standing::Surplus {
                continue;
            }
            if stand_ins.len() < uncovered && instance.is_healthy() {
                instance.stop(|task| !task.is_healthy(), step);
                instance.wait = Wait::Nothing;
                // An unconfirmed task stays, but may be dead, so it does not replace another stand-in.
                if pass.is_subscribed && instance.is_serving() {
                    stand_ins.push(*key);
                }
            } else {
                instance.stop_all(step);
            }
        }
        stand_ins
    }

    fn forget_old_failures(&mut self, pass: &Pass, step: &mut Step) {
        let baseline = Pass::of_baseline(self, step);
        for (key, instance) in self.instances.iter_mut() {
            if instance.failures == 0 && !self.header.current.is_unproven {
                continue;
            }
            let baseline = baseline.as_ref().filter(|_| !pass.is_canary(*key));
            if baseline.unwrap_or(pass).has_current_task_that_served(instance, RECOVERY_TIME) {
                if instance.failures > 0 {
                    instance.edit().failures = 0;
                }
                if baseline.is_none() && self.header.current.is_unproven {
                    self.header.edit().current.is_unproven = false;
                }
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
        let extent = self.extent();
        let mut involved =
            self.instances.iter().filter(|(key, it)| extent.standing(**key, it) != Standing::OnHold);
        succeeded == self.count() as usize
            && involved.all(|(_, instance)| instance.tasks.iter().all(|task| task.is_current(pass.revision)))
    }

    /// Returns how long a task must stay healthy to outlast those that keep crashing.
    pub(crate) fn repair_observation(&self) -> Duration {
        let crashing = self.wanted_instances().filter(|instance| instance.failures >= CRASH_LOOP_FAILURES);
        let longest = crashing.map(|instance| instance.last_uptime).max().unwrap_or_default();
        (longest + longest / 2).min(RECOVERY_TIME)
    }

    /// Returns the number of instances with a healthy task.
    pub(crate) fn healthy(&self) -> usize {
        self.instances.values().filter(|instance| instance.is_healthy() && !instance.is_on_hold).count()
    }

    /// Returns whether a service lacks healthy instances, or has one that keeps crashing.
    pub(crate) fn is_degraded(&self) -> bool {
        let is_crashing = |instance: &Instance| instance.failures >= CRASH_LOOP_FAILURES;
        self.healthy() < self.count() as usize || self.wanted_instances().any(is_crashing)
    }
}
