//! Keeps a service at its count, and replaces outdated tasks.
//!
//! A healthy task is stopped here only if another one has taken its place, or the count no longer includes it.
//! `stop_first` has the one other case.

mod evidence;
mod observation;
mod pass;
mod unreported;

use std::time::Duration;

use mesos_job_api::RolloutState;
use mesos_job_api::spec::Kind;

use crate::drain_lock;
use crate::events::StopReason;
use crate::instance::{Instance, Key, Wait};
use crate::inventory::Inventory;
use crate::job::{Extent, Job, Standing};
use crate::step::Step;
pub(crate) use evidence::Evidence;
use pass::{Decision, Pass, Passes, Stage};

/// How long a task must be healthy for earlier failures to be forgotten.
const RECOVERY_TIME: Duration = Duration::from_secs(60);

/// The number of consecutive failures from which an instance counts as unhealthy between its crashes.
pub(crate) const CRASH_LOOP_FAILURES: u32 = 2;

/// How many instances are in which [`Stage`].
#[derive(Clone, Copy, Debug, Default)]
struct Census {
    /// Those that are ready in the current version.
    ready: u32,
    used_slots: u32,
    /// The broken ones that wait for a slot. They come before those that work.
    broken: u32,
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
        if !self.spec().files.is_empty() || !self.header.history.is_empty() {
            self.replace_tasks_with_outdated_files(step);
            self.confirm_edits(step);
        }
        self.mark_unreported_tasks(inventory, step);
        self.repair_hidden_outage(inventory, step.now);
        let mut passes = Passes::new(self, inventory, step);
        self.end_needless_repairs(&passes);
        if passes.current.is_paused {
            inventory.poll(drain_lock::POLL_INTERVAL, step);
        }
        let mut is_observing = self.watch_new_tasks(&passes, inventory, step);
        let may_download = step.is_subscribed && self.has_downloading_task();
        self.progress.pause_if(passes.current.is_paused || may_download, step.now);
        let mut census = self.census(&passes);
        let rollout_before = self.header.rollout.state;
        self.supervise_rollout(census.ready, inventory, step);
        if self.header.rollout.state != rollout_before {
            // A rollback has another version.
            passes = Passes::new(self, inventory, step);
            is_observing = self.watch_new_tasks(&passes, inventory, step);
            census = self.census(&passes);
        }
        // The count of a system job leaves out the inactive agents, although their new tasks can still fail.
        let may_finish = has_all_instances && !(is_system && is_observing);
        self.update_instances(&passes, census, step);
        let pass = &passes.current;
        let stand_ins = self.scale_down(pass, step);
        for instance in self.instances.values_mut() {
            instance.kill_drained(pass.spec.update.drain_delay.0, step);
            pass.set_timers(instance, step);
        }
        if is_system {
            self.collect_evidence(pass, inventory);
        } else {
            self.remove_instances(|key| key.index >= pass.spec.count);
        }
        self.finish_moves(inventory, step);
        self.forget_old_failures(&passes, step);
        if self.header.canaries.is_some() && self.count() > 0 {
            if self.updated().all(|(_, it)| pass.has_current_task_that_served(it, pass.observation)) {
                self.accept_canaries(step);
            }
        } else if may_finish && self.is_rolled_out(pass, &stand_ins) {
            if is_system && self.count() == 0 && self.is_undecided_change() {
                self.conclude_without_agents(inventory, step);
            } else {
                self.finish_rollout(step);
            }
        }
    }

    fn census(&self, passes: &Passes) -> Census {
        let mut census = Census::default();
        for (key, instance) in self.wanted() {
            let pass = passes.for_instance(key);
            let stage = pass.stage(instance);
            census.ready += u32::from(stage == Stage::Ready && !pass.is_baseline);
            census.used_slots += u32::from(pass.uses_slot(instance, stage));
            census.broken += u32::from(
                stage == Stage::Broken && pass.decide(instance, stage, true) == Decision::BeginTurn,
            );
        }
        let keeps_turn = |(key, it): &(&Key, &Instance)| passes.for_instance(**key).keeps_turn_on_hold(it);
        census.used_slots += self.instances.iter().filter(keeps_turn).count() as u32;
        census
    }

    fn update_instances(&mut self, passes: &Passes, census: Census, step: &mut Step) {
        let free_slots = passes.current.spec.parallel(self.count()).saturating_sub(census.used_slots);
        let mut for_broken = free_slots.min(census.broken);
        let mut for_others = free_slots - for_broken;
        let extent = self.extent();
        for (key, instance) in self.instances.iter_mut() {
            let pass = passes.for_instance(*key);
            if extent.standing(*key, instance) != Standing::Wanted {
                if !pass.keeps_turn_on_hold(instance) {
                    instance.end_turn();
                }
                continue;
            }
            let stage = pass.stage(instance);
            let slots = if stage == Stage::Broken { &mut for_broken } else { &mut for_others };
            let decision = pass.decide(instance, stage, *slots > 0);
            *slots -= u32::from(decision == Decision::BeginTurn);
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
        let awaiting = self.awaiting_exclusive_tasks();
        let mut stand_ins = Vec::new();
        for (key, instance) in self.instances.iter_mut() {
            if extent.standing(*key, instance) != Standing::Surplus {
                continue;
            }
            if stand_ins.len() < uncovered && instance.is_healthy() {
                instance.stop(|task| !task.is_healthy(), StopReason::Unwanted, step);
                instance.wait = Wait::Nothing;
                // An unconfirmed or unreported task stays, but may be dead, so it does not replace another stand-in.
                if pass.is_subscribed && instance.is_seen_serving() {
                    stand_ins.push(*key);
                }
            } else if pass.is_paused && instance.is_healthy() {
                instance.wait = Wait::Nothing;
            } else if awaiting.contains(key) {
                instance.stop_all_and_await_missing(StopReason::Unwanted, step);
            } else {
                instance.stop_all(StopReason::Unwanted, step);
            }
        }
        stand_ins
    }

    fn forget_old_failures(&mut self, passes: &Passes, step: &mut Step) {
        for (key, instance) in self.instances.iter_mut() {
            if instance.failures == 0 && !self.header.current.is_unproven {
                continue;
            }
            let pass = passes.for_instance(*key);
            if pass.has_current_task_that_served(instance, RECOVERY_TIME) {
                if instance.failures > 0 {
                    instance.edit().failures = 0;
                }
                if !pass.is_baseline && self.header.current.is_unproven {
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
        let may_pass_over = succeeded > 0 && self.may_pass_over_full_agents();
        let is_passed_over = |instance: &Instance| may_pass_over && pass.stage(instance) == Stage::PassedOver;
        if may_pass_over {
            succeeded += self.wanted_instances().filter(|instance| is_passed_over(instance)).count();
        }
        let extent = self.extent();
        let has_yet_to_stop = |(key, it): (&Key, &Instance)| {
            extent.standing(*key, it) == Standing::Surplus && !it.tasks.is_empty() && !stand_ins.contains(key)
        };
        if self.instances.iter().any(has_yet_to_stop) {
            return false;
        }
        let is_involved = |(key, it): &(&Key, &Instance)| {
            extent.standing(**key, it) != Standing::OnHold && !is_passed_over(it)
        };
        let mut tasks = self.instances.iter().filter(is_involved).flat_map(|(_, instance)| &instance.tasks);
        succeeded == self.count() as usize && tasks.all(|task| pass.is_current(task))
    }

    /// Returns whether this is the update of a system job, which can succeed without the agents that have no room for it.
    fn may_pass_over_full_agents(&self) -> bool {
        let header = &self.header;
        let is_update = !header.history.is_empty() && !header.current.is_stable;
        self.spec().kind == Kind::System && (is_update || header.rollout.state == RolloutState::RollingBack)
    }

    /// Returns how long a task must stay healthy to outlast those that keep crashing.
    pub(crate) fn repair_observation(&self) -> Duration {
        let crashing = self.wanted_instances().filter(|instance| instance.failures >= CRASH_LOOP_FAILURES);
        let longest = crashing.map(|instance| instance.last_uptime).max().unwrap_or_default();
        (longest + longest / 2).min(RECOVERY_TIME)
    }

    /// Returns the number of instances with a healthy task that is not about to be killed.
    pub(crate) fn healthy(&self) -> usize {
        let stays_healthy = |it: &Instance| it.tasks.iter().any(|task| task.stays_healthy());
        self.instances.values().filter(|instance| stays_healthy(instance) && !instance.is_on_hold).count()
    }

    /// Returns whether a service lacks healthy instances, or has one that keeps crashing or cannot be updated.
    pub(crate) fn is_degraded(&self) -> bool {
        let is_crashing = |instance: &Instance| {
            let is_impaired = instance
                .running_tasks()
                .any(|task| !task.failing_sidecars.is_empty() || task.dead_port.is_some());
            instance.failures >= CRASH_LOOP_FAILURES || is_impaired
        };
        self.healthy() < self.count() as usize
            || self.wanted_instances().any(|it| is_crashing(it) || it.lacks_room)
    }
}
