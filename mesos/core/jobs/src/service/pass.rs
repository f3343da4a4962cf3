//! How far one instance of a service is in an update, and its next step.

use std::sync::Arc;
use std::time::Duration;

use mesos_job_api::RolloutState;
use mesos_job_api::spec::Spec;
use stout::Time;

use crate::events::StopReason;
use crate::header::Version;
use crate::instance::{Instance, Key, Wait};
use crate::inventory::Inventory;
use crate::job::Job;
use crate::room::Room;
use crate::step::Step;
use crate::task::Task;
use crate::turns::{Fallback, PLACEMENT_TIME};

/// How far an instance is from running its version.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stage {
    /// Its current task has been healthy for `healthy_for`.
    Ready,
    /// It has a current task that is not ready.
    Starting,
    /// Its turn has not come, and it has an outdated task that works.
    Queued,
    /// Its turn has not come, and its outdated task is broken or has ended.
    Broken,
    /// It has an outdated task, and waits to start the new one.
    Updating,
    /// It has no task, and waits to start a current one.
    Down,
    /// There is no room for its new task, so the update goes on without it.
    PassedOver,
}

/// The next step for one instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Decision {
    /// Start no task.
    Keep,
    /// Begin its turn, which uses up one of the `parallel` slots.
    BeginTurn,
    /// Begin its turn without a slot, because nothing that works is at stake.
    Repair,
    /// Start a task, beside the old one if there is any.
    Start,
    /// The new task is ready: stop the old one.
    Retire,
}

/// The facts that hold during one pass over the instances that should run one version.
pub(super) struct Pass {
    /// The job's current definition, which has the rules of the update.
    pub(super) spec: Arc<Spec>,
    pub(super) version: Version,
    pub(super) now: Time,
    pub(super) is_subscribed: bool,
    /// How long all tasks must be healthy for the rollout to succeed.
    pub(super) observation: Duration,
    /// Whether these are the instances that are no canaries.
    pub(super) is_baseline: bool,
    /// Whether old tasks stay, because the rollout of a version that has never worked has failed.
    is_halted: bool,
    /// Whether no update begins, because no old task could stop.
    is_holding: bool,
    /// Whether the healthy tasks stay as they are, because a drain holds the lock.
    pub(super) is_paused: bool,
    /// Whether an old task keeps running beside its ready successor, which is a canary.
    keeps_old_tasks: bool,
    is_stable: bool,
    was_down: bool,
    fallback: Option<Fallback>,
    /// The revisions whose tasks need only an edit of their files.
    editable: Vec<u64>,
    /// The revisions that only canaries may run.
    unpromoted: Vec<u64>,
}

/// The pass for each instance.
pub(super) struct Passes {
    pub(super) current: Pass,
    /// Set while there are canaries.
    baseline: Option<Pass>,
}

impl Passes {
    pub(super) fn new(job: &Job, inventory: &Inventory, step: &Step) -> Self {
        let header = &job.header;
        let baseline = header.canaries.and(header.last_stable()).map(|version| Pass {
            is_baseline: true,
            is_halted: false,
            keeps_old_tasks: false,
            is_stable: true,
            fallback: None,
            unpromoted: header.unpromoted_revisions(),
            ..Pass::new(job, version, inventory, step)
        });
        Self { current: Pass::new(job, &header.current, inventory, step), baseline }
    }

    pub(super) fn for_instance(&self, key: Key) -> &Pass {
        match &self.baseline {
            Some(baseline) if key.index >= self.current.spec.update.canaries => baseline,
            _ => &self.current,
        }
    }
}

impl Pass {
    fn new(job: &Job, version: &Version, inventory: &Inventory, step: &Step) -> Self {
        let healthy_for = job.spec().update.healthy_for.0;
        let is_stable = job.header.is_revision_stable();
        let extended = job.spec().observation_time();
        Self {
            spec: Arc::clone(job.spec()),
            version: version.clone(),
            now: step.now,
            is_subscribed: step.is_subscribed,
            observation: match job.repair {
                Some(time) => time.max(extended),
                None if is_stable => healthy_for,
                None => extended,
            },
            is_baseline: false,
            is_halted: job.header.rollout.state == RolloutState::Failed && !is_stable,
            is_holding: step.is_holding,
            is_paused: job.is_paused_by_drain(inventory),
            keeps_old_tasks: job.header.canaries.is_some(),
            is_stable,
            was_down: job.header.was_down,
            fallback: job.header.fallback().map(|(fallback, _)| fallback),
            editable: job.header.revisions_editable_into(version),
            unpromoted: Vec::new(),
        }
    }

    pub(super) fn is_current(&self, task: &Task) -> bool {
        task.is_current(self.version.revision)
    }

    fn works(&self, task: &Task) -> bool {
        task.works(self.spec.settling_time(), self.now) || !self.is_subscribed && !task.is_stopping()
    }

    pub(super) fn has_current_task_that_served(&self, instance: &Instance, time: Duration) -> bool {
        let is_whole =
            |task: &Task| !task.awaits_edit && (self.is_stable || task.failing_sidecars.is_empty());
        // It may have died with its agent, so the old task must stay.
        let is_in_doubt = |task: &Task| task.is_unreported && instance.has_several_tasks();
        let has_served = |task: &Task| {
            self.is_current(task)
                && task.has_served_for(time, self.now)
                && is_whole(task)
                && !is_in_doubt(task)
        };
        self.is_subscribed && instance.tasks.iter().any(has_served)
    }

    fn must_fall_back(&self, instance: &Instance) -> bool {
        self.fallback.is_some_and(|fallback| instance.must_fall_back(fallback))
    }

    pub(super) fn stage(&self, instance: &Instance) -> Stage {
        if self.has_current_task_that_served(instance, self.spec.update.healthy_for.0) {
            Stage::Ready
        } else if instance.tasks.iter().any(|task| self.is_current(task)) {
            Stage::Starting
        } else if !instance.has_running_task() {
            self.stage_without_task(instance)
        } else if instance.lacks_room && instance.is_healthy() {
            Stage::PassedOver
        } else if instance.is_updating {
            Stage::Updating
        } else if instance.tasks.iter().any(|task| self.works(task)) {
            Stage::Queued
        } else {
            Stage::Broken
        }
    }

    fn stage_without_task(&self, instance: &Instance) -> Stage {
        if self.is_subscribed && instance.is_unplaced(self.now) {
            Stage::PassedOver
        } else if self.must_fall_back(instance) {
            Stage::Broken
        } else {
            Stage::Down
        }
    }

    /// Returns whether an instance in this stage counts against `parallel`.
    pub(super) fn uses_slot(&self, instance: &Instance, stage: Stage) -> bool {
        // A broken instance of the old version must not keep the canaries from starting, and an agent that does not
        // respond to a kill must not hold up the others.
        let is_exempt = self.is_baseline || instance.awaits_kill();
        let is_involved = !is_exempt || instance.is_updating;
        is_involved && matches!(stage, Stage::Starting | Stage::Updating | Stage::Down)
    }

    /// Returns whether an instance whose agent takes no tasks still uses a slot, because its turn has not ended.
    pub(super) fn keeps_turn_on_hold(&self, instance: &Instance) -> bool {
        let is_unfinished = || {
            self.stage(instance) == Stage::Starting
                || instance.tasks.iter().any(Task::is_stopping)
                || instance.awaits_missing_task()
        };
        instance.is_on_hold && instance.is_updating && is_unfinished()
    }

    /// Returns whether an outdated task is not to be replaced for now.
    fn may_stay(&self, task: &Task) -> bool {
        let is_spared = if self.is_baseline {
            self.works(task) && !self.unpromoted.contains(&task.revision)
        } else {
            self.is_halted
        };
        self.is_holding || is_spared && !task.is_evicted
    }

    pub(super) fn decide(&self, instance: &Instance, stage: Stage, has_free_slot: bool) -> Decision {
        let may_begin = !self.is_halted && !self.is_holding;
        let may_take_slot = may_begin && has_free_slot;
        match stage {
            Stage::Ready | Stage::Queued if self.is_paused => Decision::Keep,
            Stage::Ready => Decision::Retire,
            Stage::Starting => Decision::Keep,
            Stage::Down => Decision::Start,
            _ if instance.running_tasks().any(|task| self.may_stay(task)) => Decision::Keep,
            Stage::PassedOver if may_begin && self.must_fall_back(instance) => Decision::Repair,
            Stage::PassedOver | Stage::Updating => Decision::Start,
            Stage::Broken if !instance.has_running_task() && !may_take_slot => Decision::Start,
            Stage::Broken | Stage::Queued if has_free_slot => Decision::BeginTurn,
            Stage::Broken if self.was_down => Decision::Repair,
            // Its task stays, and the successor starts on another agent.
            Stage::Queued if self.was_down && instance.is_broken_unless_recovered() => Decision::Repair,
            // A drain must not wait for a slot to remove a broken task. The instance restarts as after a crash.
            Stage::Broken if instance.running_tasks().all(|task| task.is_evicted) => Decision::Start,
            Stage::Broken | Stage::Queued => Decision::Keep,
        }
    }

    pub(super) fn perform(&self, decision: Decision, instance: &mut Instance, step: &mut Step) {
        let is_outdated = |task: &Task| !self.is_current(task);
        if instance.tasks.len() > 1 && self.is_subscribed && !self.is_paused {
            if instance.tasks.iter().any(|task| self.is_current(task) || self.works(task)) {
                instance.stop(|task| is_outdated(task) && !self.works(task), StopReason::Outdated, step);
            }
            // The task that would be kept may have died with its agent.
            if !instance.running_tasks().any(|task| is_outdated(task) && task.is_unreported) {
                instance.stop_duplicates(is_outdated, step);
            }
            let is_in_doubt = |task: &Task| self.is_current(task) && task.is_unreported && task.is_serving();
            if !instance.tasks.iter().any(is_in_doubt) {
                instance.stop_duplicates(|task| self.is_current(task), step);
            }
        }
        match decision {
            Decision::Keep => instance.wait = Wait::Nothing,
            Decision::BeginTurn => {
                instance.begin_turn();
                self.replace(instance, step);
            }
            Decision::Repair => {
                instance.begin_repair();
                self.replace(instance, step);
            }
            Decision::Start => self.replace(instance, step),
            Decision::Retire => {
                let is_retired =
                    |task: &Task| is_outdated(task) && (!self.keeps_old_tasks || task.is_evicted);
                instance.stop(is_retired, StopReason::Outdated, step);
                instance.wait = Wait::Nothing;
                instance.end_turn();
            }
        }
    }

    fn replace(&self, instance: &mut Instance, step: &mut Step) {
        let is_editable =
            |task: &Task| self.editable.contains(&task.revision) && task.is_current(task.revision);
        let edited = instance.tasks_mut().find(|task| is_editable(task) && self.works(task));
        if let Some(task) = edited {
            task.begin_edit(&self.version, step);
            instance.wait = Wait::Nothing;
            return;
        }
        let broken = instance.running_tasks().find(|task| !self.works(task) && !task.is_evicted);
        if let Some(room) = broken.map(Room::of_broken_task) {
            instance.keep_room(room);
        }
        instance.stop(|task| !self.works(task), StopReason::Broken, step);
        instance.request_task(step);
    }

    /// Returns whether an instance has a task that makes the tasks of a removed instance unnecessary.
    pub(super) fn is_covered(&self, instance: &Instance) -> bool {
        let healthy_for = self.spec.update.healthy_for.0;
        let covers = |task: &Task| task.has_served_for(healthy_for, self.now) && !task.is_unreported;
        self.is_subscribed && instance.tasks.iter().any(covers)
    }

    pub(super) fn set_timers(&self, instance: &Instance, step: &mut Step) {
        for task in &instance.tasks {
            if task.is_healthy() {
                step.wake_at(task.since + self.spec.update.healthy_for.0);
                step.wake_at(task.since + self.observation);
            } else {
                for since in task.lapsed_at.into_iter().chain(task.unreported_at) {
                    step.wake_at(since + self.spec.settling_time());
                }
            }
        }
        if let Some(since) = instance.pending_since() {
            step.wake_at(since + PLACEMENT_TIME);
        }
    }
}
