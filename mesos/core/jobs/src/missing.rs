//! Tasks on agents that the master cannot reach. Such a task may still be running, and may return.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_api::v1::{TaskState, TaskStatus};
use mesos_job_api::Run;
use mesos_job_api::spec::Kind;
use stout::Time;

use crate::header::Goal;
use crate::instance::{Instance, Key, MissingTask, Outcome, Wait};
use crate::job::Job;
use crate::step::Step;
use crate::task::{Presence, Task};
use crate::update::{Cause, Verdict};

/// How long an agent may take to register with a new master before its tasks count as unreachable. It equals the
/// time after which a master with default flags gives up an agent. A new master itself waits ten minutes.
const REREGISTRATION_TIMEOUT: Duration = Duration::from_secs(75);

/// The number of missing tasks that an instance remembers. Older ones are killed if they return.
const MISSING_TASKS_MAX: usize = 4;

impl Job {
    /// Records that a task's agent is unreachable or unknown.
    pub(crate) fn lose_task(&mut self, key: Key, mut task: Task, status: &TaskStatus, now: Time) {
        self.record_exit(key, &task, status, now);
        let successor = &self.version_of(key).spec;
        // The request to stop may not have reached it.
        if task.is_stopping() && !self.must_run_alone(&task, successor) {
            return;
        }
        let mut delay = successor.restart.unreachable_delay.map_or(Duration::ZERO, |delay| delay.0);
        if status.state() == TaskState::TaskUnknown {
            // A master that has lost its registry knows no agent until it registers again.
            delay = delay.max(REREGISTRATION_TIMEOUT);
        }
        let Some(instance) = self.instances.get_mut(&key) else { return };
        task.since = now;
        if instance.missing.len() == MISSING_TASKS_MAX {
            instance.edit().missing.remove(0);
        }
        instance.edit().missing.push(MissingTask { task, replace_after: Some(delay) });
    }

    /// Returns the instances of a service that wait for a missing task which must run alone. They go on waiting when
    /// they are stopped, because they may be started again. Only a purge ends that early.
    pub(crate) fn awaiting_exclusive_tasks(&self) -> BTreeSet<Key> {
        if !self.is_service() || self.header.goal == Goal::Remove {
            return BTreeSet::new();
        }
        let is_awaited = |missing: &MissingTask| {
            missing.replace_after.is_some() && self.must_run_alone(&missing.task, self.spec())
        };
        let awaiting = self.instances.iter().filter(|(_, instance)| instance.missing.iter().any(is_awaited));
        awaiting.map(|(key, _)| *key).collect()
    }

    /// Treats the tasks about which a new master has been silent for too long as unreachable.
    pub(crate) fn expire_unconfirmed_tasks(&mut self, step: &mut Step) {
        if !step.is_subscribed {
            return;
        }
        let mut expired = Vec::new();
        for (key, instance) in self.instances.iter() {
            for task in &instance.tasks {
                let Some(since) = task.unconfirmed_since else { continue };
                let deadline = since + REREGISTRATION_TIMEOUT;
                if deadline <= step.now {
                    expired.push((*key, task.id.clone()));
                }
                step.wake_at(deadline);
            }
        }
        for (key, id) in expired {
            let status = TaskStatus {
                task_id: id.into(),
                state: TaskState::TaskUnreachable.into(),
                message: Some("its agent has not registered with the leading master".to_owned()),
                ..TaskStatus::default()
            };
            self.update(key, &status, step.now);
        }
    }

    /// Stops waiting for the missing tasks whose delay has passed, so that they get replaced.
    pub(crate) fn give_up_missing_tasks(&mut self, step: &mut Step) {
        let mut given_up = Vec::new();
        for (key, instance) in self.instances.iter_mut() {
            for position in 0..instance.missing.len() {
                let MissingTask { task, replace_after: Some(delay) } = &instance.missing[position] else {
                    continue;
                };
                let deadline = task.since + *delay;
                step.wake_at(deadline);
                if deadline <= step.now {
                    given_up.push((*key, task.clone()));
                    instance.edit().missing[position].replace_after = None;
                }
            }
        }
        for (key, task) in given_up {
            self.apply_restart_policy(key, &task, Cause::External, step.now);
        }
    }

    /// Returns whether a missing task is to be kept at its return only if the agent of its replacement is disconnected.
    pub(crate) fn return_depends_on_connections(&self, key: Key, id: &str) -> bool {
        self.may_stay_beside_replacement(key, id)
            && self.instances.get(&key).is_some_and(Instance::is_serving)
    }

    /// A missing task that has volumes or must run alone cannot stay beside a replacement that may be alive.
    fn may_stay_beside_replacement(&self, key: Key, id: &str) -> bool {
        let Some(instance) = self.instances.get(&key) else { return false };
        let Some(missing) = instance.missing.iter().find(|missing| missing.task.id == id) else {
            return false;
        };
        let spec = &self.version_of(key).spec;
        let has_volumes = spec.is_stateful() || !missing.task.volumes.is_empty();
        let is_exclusive = has_volumes || self.must_run_alone(&missing.task, spec);
        spec.kind == Kind::Service && !is_exclusive
    }

    /// Handles a status if its task is missing. Returns `None` if the status must be handled as that of a live task,
    /// which the task may have just become again.
    pub(crate) fn update_missing_task(
        &mut self,
        key: Key,
        status: &TaskStatus,
        now: Time,
    ) -> Option<Verdict> {
        let is_wanted = self.is_service() || self.header.run(key.run).is_some_and(Run::is_active);
        let is_service = self.is_service();
        let revision = self.version_of(key).revision;
        let may_stay = self.may_stay_beside_replacement(key, &status.task_id.value);
        let instance = self.instances.get_mut(&key)?;
        let position = instance.missing.iter().position(|missing| missing.task.id == status.task_id.value)?;
        let presence = Presence::of(status);
        if presence == Presence::Missing {
            if let Some(task) = instance.all_tasks_mut().find(|task| task.id == status.task_id.value) {
                task.unconfirmed_since = None;
            }
            return Some(Verdict::Accept);
        }
        let MissingTask { mut task, replace_after } = instance.edit().missing.remove(position);
        self.due = now;
        // The old task that it is to replace does not make it superfluous.
        let is_awaited_successor = is_service
            && replace_after.is_some()
            && task.is_current(revision)
            && !instance.tasks.iter().any(|other| other.is_current(revision));
        let is_replacement_in_doubt = may_stay && instance.is_serving() && !instance.is_seen_serving();
        let is_replaced = instance.is_serving() && !is_awaited_successor && !is_replacement_in_doubt;
        let is_superseded = is_replaced || instance.outcome == Some(Outcome::Succeeded);
        if presence == Presence::Live && (is_superseded || !is_wanted) {
            return Some(Verdict::Kill);
        }
        let was_given_up = replace_after.is_none();
        let has_succeeded = !is_service && is_wanted && status.state() == TaskState::TaskFinished;
        if presence == Presence::Terminated && was_given_up && !has_succeeded {
            // Its end has been counted.
            return Some(Verdict::Accept);
        }
        if was_given_up && !is_service {
            instance.edit().failures = instance.failures.saturating_sub(1);
            instance.edit().outcome = None;
            instance.wait = Wait::Nothing;
        }
        if !instance.has_running_task() && !task.is_current(revision) {
            // It may have got its turn only because it had no task.
            instance.end_turn();
        }
        task.since = now;
        // The master has forgotten the kills of the unreachable agent.
        task.pending_kills.clear();
        // The first of two duplicates is kept, which is to be the replacement if it turns out to be alive.
        let is_unconfirmed = |other: &Task| other.stays_healthy() && other.unconfirmed_since.is_some();
        let may_be_replaced =
            is_replacement_in_doubt || is_service && instance.tasks.iter().any(is_unconfirmed);
        if may_stay && presence == Presence::Live && !is_awaited_successor {
            for replacement in instance.tasks_mut().filter(|other| is_unconfirmed(other)) {
                replacement.edit().contested_at = Some(now.as_nanos());
            }
        }
        let is_last = is_awaited_successor || may_be_replaced && task.is_current(revision);
        let position = if is_last { instance.tasks.len() } else { 0 };
        instance.edit().tasks.insert(position, task);
        None
    }
}
