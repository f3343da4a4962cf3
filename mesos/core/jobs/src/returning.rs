//! Delays the status updates of a task that returns from an unreachable agent until the agents have been read.
//!
//! The task is killed if its replacement serves. The replacement may have died with its agent, and the master does not
//! announce a disconnection. If the master refuses to list the agents, the delay lasts until it would have reported that
//! agent as unreachable. A new leader of the job servers learns of the task again by reconciliation.

use std::collections::BTreeMap;
use std::mem::take;
use std::time::Duration;

use mesos_api::v1::TaskStatus;
use stout::Time;

use crate::scheduler::Scheduler;
use crate::step::Step;
use crate::task::{Presence, TaskName};

/// The time within which a master with default flags reports a lost agent, which takes up to 90 seconds, or a restarted
/// agent reports a lost task.
pub(crate) const LOSS_DETECTION_TIME: Duration = Duration::from_secs(120);

/// The delayed updates, by the ID of the main task.
pub(crate) type ReturningTasks = BTreeMap<String, DelayedUpdates>;

#[derive(Debug)]
pub(crate) struct DelayedUpdates {
    since: Time,
    /// Those of the task and of the members of its group, in the order of their arrival.
    statuses: Vec<TaskStatus>,
    is_logged: bool,
}

impl Scheduler {
    /// Handles a status update, now or once the agents have been read.
    pub(crate) fn receive_update(&mut self, status: TaskStatus, now: Time) {
        let Some(id) = self.returning_task_of(&status) else { return self.update(status, now) };
        let none_yet = || DelayedUpdates { since: now, statuses: Vec::new(), is_logged: false };
        self.returning_tasks.entry(id).or_insert_with(none_yet).statuses.push(status);
    }

    /// Returns the ID of the main task if this update must wait.
    fn returning_task_of(&self, status: &TaskStatus) -> Option<String> {
        let id = TaskName::parse(&status.task_id.value)?.id();
        let is_return = || Presence::of(status) == Presence::Live && self.is_return_contested(&id);
        (self.returning_tasks.contains_key(&id) || is_return()).then_some(id)
    }

    /// Returns whether the fate of a missing task depends on the agent of its replacement.
    fn is_return_contested(&self, id: &str) -> bool {
        let Some(name) = TaskName::parse(id) else { return false };
        self.state.job(name.job).is_some_and(|job| job.return_depends_on_connections(name.key, id))
    }

    fn is_delay_over(&self, id: &str, since: Time, now: Time) -> bool {
        let has_timed_out = self.inventory.is_unsupported() && since + LOSS_DETECTION_TIME <= now;
        self.inventory.is_read_since(since) || has_timed_out || !self.is_return_contested(id)
    }

    /// Requests a step for the end of each delay. This step may have ended one, as by stopping the replacement.
    pub(crate) fn wake_for_delayed_updates(&self, step: &mut Step) {
        if !step.is_subscribed {
            return;
        }
        for (id, delayed) in &self.returning_tasks {
            if self.is_return_contested(id) {
                step.wake_at(delayed.since + LOSS_DETECTION_TIME);
            } else {
                step.repeat();
            }
        }
    }

    /// Handles the updates of an earlier subscription, because a new master does not repeat them. The replacements
    /// must be unconfirmed, so that both tasks stay until that master has reported them.
    pub(crate) fn accept_returning_tasks(&mut self, now: Time) {
        if self.returning_tasks.is_empty() {
            return;
        }
        for status in take(&mut self.returning_tasks).into_values().flat_map(|delayed| delayed.statuses) {
            self.update(status, now);
        }
        self.mark_tasks_unconfirmed(now);
    }

    pub(crate) fn handle_delayed_updates(&mut self, now: Time) {
        if !self.subscription.is_up() {
            return;
        }
        for (id, mut delayed) in take(&mut self.returning_tasks) {
            if !self.is_delay_over(&id, delayed.since, now) {
                if !delayed.is_logged && self.inventory.is_settled_since(delayed.since) {
                    delayed.is_logged = true;
                    self.step.log(format!(
                        "task {id} has returned, and keeps running until its replacement is known to be alive"
                    ));
                }
                // The inventory drops the requirement at each failure.
                self.inventory.require_since(delayed.since);
                self.returning_tasks.insert(id, delayed);
                continue;
            }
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
