//! Delays the status updates of a task that returns from an unreachable agent until the agents have been read.
//!
//! The task is killed if its replacement serves. The replacement may have died with its agent, and the master does not
//! announce a disconnection. A delayed update is not acknowledged, so it is sent again after a failover.

use std::collections::BTreeMap;

use mesos_api::v1::TaskStatus;
use stout::Time;

use crate::scheduler::Scheduler;
use crate::task::{Presence, TaskName};

/// The delayed updates, by the ID of the main task.
pub(crate) type ReturningTasks = BTreeMap<String, DelayedUpdates>;

#[derive(Debug)]
pub(crate) struct DelayedUpdates {
    since: Time,
    /// Those of the task and of the members of its group, in the order of their arrival.
    statuses: Vec<TaskStatus>,
}

impl Scheduler {
    /// Handles a status update, now or once the agents have been read.
    pub(crate) fn receive_update(&mut self, status: TaskStatus, now: Time) {
        let Some(id) = self.returning_task_of(&status) else { return self.update(status, now) };
        let delayed = self.returning_tasks.entry(id).or_insert_with(|| {
            self.inventory.require_since(now);
            DelayedUpdates { since: now, statuses: Vec::new() }
        });
        delayed.statuses.push(status);
    }

    /// Returns the ID of the main task if this update must wait.
    fn returning_task_of(&self, status: &TaskStatus) -> Option<String> {
        let name = TaskName::parse(&status.task_id.value)?;
        let id = name.id();
        let is_contested = || {
            let job = self.state.job(name.job);
            Presence::of(status) == Presence::Live
                && job.is_some_and(|job| job.return_depends_on_connections(name.key, &id))
        };
        (self.returning_tasks.contains_key(&id) || is_contested()).then_some(id)
    }

    pub(crate) fn handle_delayed_updates(&mut self, now: Time) {
        if !self.subscription.is_up() {
            return;
        }
        let due = self.returning_tasks.extract_if(.., |_, it| self.inventory.is_settled_since(it.since));
        for (id, delayed) in Vec::from_iter(due) {
            if let Some(name) = TaskName::parse(&id)
                && let Some(job) = self.state.jobs.get_mut(name.job)
                && let Some(instance) = job.instances.get_mut(&name.key)
            {
                instance.mark_unreported_tasks(&self.inventory, now);
            }
            for status in delayed.statuses {
                self.update(status, now);
            }
        }
    }
}
