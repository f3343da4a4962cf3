//! Asks the master for the states of tasks, because an update can be lost while either side fails over.

use std::time::Duration;

use mesos_api::v1::scheduler::{Call, call};
use stout::Time;

use crate::job::Job;
use crate::returning::ReturningTasks;
use crate::state::State;
use crate::step::Step;
use crate::task::Task;

const INTERVAL: Duration = Duration::from_secs(60);
/// A new master does not respond about a task until its agent has registered, and sends no update when it does.
const UNCONFIRMED_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Default)]
pub(crate) struct Reconciliation {
    all_at: Time,
    /// `None` if all tasks are confirmed.
    unconfirmed_at: Option<Time>,
}

impl Reconciliation {
    /// Asks about all tasks at the next step.
    pub(crate) fn restart(&mut self, now: Time) {
        self.all_at = now;
    }

    pub(crate) fn advance(&mut self, state: &State, returning: &ReturningTasks, step: &mut Step) {
        if !step.is_subscribed {
            return;
        }
        let tasks = || state.jobs.values().flat_map(Job::tasks);
        let instances = state.jobs.values().flat_map(|job| job.instances.values());
        let missing = instances.flat_map(|instance| &instance.missing).map(|missing| &missing.task);
        if self.all_at <= step.now {
            // The first call finds lost tasks. The second, without names, finds those that have returned.
            // The second call confirms nearly all healthy tasks, and the rest are named when the retry is due.
            let can_wait = |task: &Task| task.is_healthy() && task.unconfirmed_since.is_some();
            ask(tasks().filter(|task| !can_wait(task)).chain(missing), step);
            step.call(Call::reconcile(call::Reconcile { tasks: Vec::new() }));
            self.all_at = step.now + INTERVAL;
            self.unconfirmed_at = Some(step.now + UNCONFIRMED_INTERVAL);
        } else if self.unconfirmed_at.is_some_and(|time| time <= step.now) {
            let is_unanswered =
                |task: &&Task| task.unconfirmed_since.is_some() && !returning.contains_key(&task.id);
            let asked = ask(tasks().chain(missing).filter(is_unanswered), step);
            self.unconfirmed_at = (asked > 0).then(|| step.now + UNCONFIRMED_INTERVAL);
        }
        step.wake_at(self.unconfirmed_at.unwrap_or(self.all_at).min(self.all_at));
    }
}

/// Returns the number of tasks.
fn ask<'a>(tasks: impl Iterator<Item = &'a Task>, step: &mut Step) -> usize {
    let named = |task: &Task| call::reconcile::Task {
        task_id: task.id.as_str().into(),
        agent_id: Some(task.agent.as_str().into()),
    };
    let tasks: Vec<_> = tasks.map(named).collect();
    let count = tasks.len();
    if count > 0 {
        step.call(Call::reconcile(call::Reconcile { tasks }));
    }
    count
}
