//! Suspends the observation of a new task while its failure could not be reported, because its agent or the master is
//! disconnected.
//!
//! It then starts over, because some checks run through the agent, and need time to fail.

use std::time::Duration;

use mesos_job_api::RolloutState;

use super::pass::Passes;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::Progress;
use crate::step::Step;
use crate::task::Task;

/// The master does not announce a disconnection, so the agents are read this often during an observation.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// The same for canaries that have passed, which can await promotion for days.
const CANARY_POLL_INTERVAL: Duration = Duration::from_secs(5);

/// A shorter gap, as for a subscription with another role, does not restart an observation.
const GAP_MIN: Duration = Duration::from_millis(500);

impl Task {
    /// Suspends or restarts its observation, and returns whether it has done either.
    fn watch_connection(&mut self, inventory: &Inventory, step: &Step) -> bool {
        let is_still_unconfirmed = self.disconnected_at.is_some() && self.unconfirmed_since.is_some();
        if !step.is_subscribed || is_still_unconfirmed || inventory.is_disconnected(&self.agent) {
            self.disconnected_at.get_or_insert(step.now);
            return true;
        }
        let starts_over = self.disconnected_at.take().is_some_and(|time| time + GAP_MIN <= step.now);
        if starts_over {
            self.since = step.now;
        }
        starts_over
    }
}

impl Job {
    /// Returns whether a new task needs more time, or the return of its agent, to pass or fail.
    pub(super) fn watch_new_tasks(
        &mut self,
        passes: &Passes,
        inventory: &Inventory,
        step: &mut Step,
    ) -> bool {
        let is_rolling_out = self.header.rollout.state.is_active();
        // A failed rollout still succeeds if its tasks pass.
        let is_open = is_rolling_out || self.header.rollout.state == RolloutState::Failed;
        let is_stable = self.header.is_revision_stable();
        let mut is_observing = false;
        for (key, instance) in self.instances.iter_mut() {
            let pass = passes.for_instance(*key);
            let is_canary = is_rolling_out && self.header.canaries.is_some() && !pass.is_baseline;
            let is_replacing =
                instance.is_updating || instance.tasks.len() > 1 || !instance.departures.is_empty();
            let is_on_hold = instance.is_on_hold;
            for task in instance.tasks_mut() {
                let is_new = is_replacing || is_open && (!is_stable || task.since >= self.rollout_began);
                let needs_time =
                    is_new && task.disconnected_at.unwrap_or(step.now) < task.since + pass.observation;
                let is_starting = is_new && !task.is_healthy() && pass.is_current(task);
                // The timeout of a rollout covers only the active agents. This one starts over with each lapse,
                // because an earlier end could roll back a task that recovers, or miss its failure.
                if is_on_hold && is_starting {
                    if inventory.is_disconnected(&task.agent) && step.is_subscribed {
                        task.since = step.now;
                        self.progress = Progress::new(step.now);
                        inventory.poll(POLL_INTERVAL, step);
                    }
                    let deadline = task.since + pass.spec.update.timeout.0;
                    is_observing |= step.now < deadline;
                    step.wake_at(deadline);
                }
                let is_watched = (needs_time || is_canary) && task.is_healthy() && pass.is_current(task);
                if !is_watched {
                    task.disconnected_at = None;
                    continue;
                }
                is_observing |= needs_time;
                let is_interrupted = task.watch_connection(inventory, step);
                // A rollout still times out without a master.
                if is_interrupted && step.is_subscribed {
                    self.progress = Progress::new(step.now);
                }
                let interval =
                    if needs_time || is_interrupted { POLL_INTERVAL } else { CANARY_POLL_INTERVAL };
                inventory.poll(interval, step);
                // Neither a failed request nor the loss of the master wakes the job.
                step.wake_at(step.now + interval);
            }
        }
        is_observing
    }
}
