//! Suspends the observation of a new task while its agent is disconnected, and so could not report a failure.

use std::time::Duration;

use super::pass::Passes;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::step::Step;

/// The master does not announce a disconnection, so the agents are read this often during an observation.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl Job {
    /// Returns whether the observation of a task is suspended.
    pub(super) fn watch_new_tasks(
        &mut self,
        passes: &Passes,
        inventory: &Inventory,
        step: &mut Step,
    ) -> bool {
        let is_rolling_out = self.header.rollout.state.is_active();
        let is_stable = self.header.is_revision_stable();
        let mut is_suspended = false;
        for (key, instance) in self.instances.iter_mut() {
            let pass = passes.for_instance(*key);
            let is_replacing =
                instance.is_updating || instance.tasks.len() > 1 || !instance.moving_from.is_empty();
            for task in instance.tasks_mut() {
                let is_new =
                    is_replacing || is_rolling_out && (!is_stable || task.since >= self.rollout_began);
                let observed_until = task.disconnected_at.take().unwrap_or(step.now);
                let needs_time = task.is_healthy() && observed_until < task.since + pass.observation;
                if !is_new || !needs_time || !pass.is_current(task) {
                    continue;
                }
                inventory.poll(POLL_INTERVAL, step);
                let is_disconnected = inventory.agent(&task.agent).is_some_and(|agent| agent.is_disconnected);
                if is_disconnected && !inventory.is_unsupported() {
                    task.disconnected_at = Some(observed_until);
                    is_suspended = true;
                }
            }
        }
        is_suspended
    }
}
