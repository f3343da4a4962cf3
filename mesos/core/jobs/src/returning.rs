//! Delays the status updates of a task that returns from an unreachable agent until the agents have been read.
//!
//! The task is killed if its replacement serves. The replacement may have died with its agent, and the master does not
//! announce a disconnection. If the master refuses to list the agents, the delay lasts until it would have reported that
//! agent as unreachable. A new leader of the job servers learns of the task again by reconciliation.

use std::collections::BTreeMap;
use std::mem::take;

use mesos_api::v1::TaskStatus;
use stout::Time;

use crate::inventory::Scope;
use crate::scheduler::Scheduler;
use crate::step::Step;
use crate::task::{Presence, TaskName};

/// The delayed updates, by the ID of the main task.
pub(crate) type ReturningTasks = BTreeMap<String, DelayedUpdates>;

#[derive(Debug)]
pub(crate) struct DelayedUpdates {
    since: Time,
    /// Those of the task and of the members of its group, in the order of their arrival.
    statuses: Vec<TaskStatus>,
    is_logged: bool,
}

impl DelayedUpdates {
    /// Returns whether the task has not ended, and is unreachable again.
    fn is_missing_again(&self, id: &str) -> bool {
        let own = || self.statuses.iter().filter(|status| status.task_id.value == id).map(Presence::of);
        own().next_back() == Some(Presence::Missing) && own().all(|presence| presence != Presence::Terminated)
    }
}

impl Scheduler {
    /// Handles a status update, now or once the agents have been read.
    pub(crate) fn receive_update(&mut self, status: TaskStatus, now: Time) {
        let Some(id) = self.returning_task_of(&status) else { return self.update(status, now) };
        let none_yet = || DelayedUpdates { since: now, statuses: Vec::new(), is_logged: false };
        let delayed = self.returning_tasks.entry(id.clone()).or_insert_with(none_yet);
        delayed.statuses.push(status);
        if delayed.is_missing_again(&id) {
            // A kill would not reach it, so it stays missing. Its agent repeats the updates at its next return.
            let latest = delayed.statuses.pop();
            self.returning_tasks.remove(&id);
            self.end_delay(&id, latest.into_iter().collect(), now);
        }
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

    fn is_delay_over(&self, id: &str, since: Time) -> bool {
        self.inventory.shows_losses_before(since) || !self.is_return_contested(id)
    }

    /// Keeps asking the master during a delay. Requests another step if this one has ended a delay, as by stopping the
    /// replacement.
    pub(crate) fn watch_delayed_updates(&mut self, step: &mut Step) {
        if !step.is_subscribed || self.returning_tasks.is_empty() {
            return;
        }
        if self.returning_tasks.keys().any(|id| !self.is_return_contested(id)) {
            step.repeat();
        }
        if self.inventory.is_probe_due(step) {
            self.inventory.want(Scope::Agents);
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
            if !self.is_delay_over(&id, delayed.since) {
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
            self.end_delay(&id, delayed.statuses, now);
        }
    }

    fn end_delay(&mut self, id: &str, statuses: Vec<TaskStatus>, now: Time) {
        if let Some(name) = TaskName::parse(id)
            && let Some(job) = self.state.jobs.get_mut(name.job)
            && let Some(instance) = job.instances.get_mut(&name.key)
        {
            instance.mark_unreported_tasks(&self.inventory, now);
            // An update may get the resources of the returned task, instead of stopping the replacement first.
            instance.renew_request();
            job.due = now;
        }
        for status in statuses {
            self.update(status, now);
        }
    }
}
