//! Suspends the observation of a new task while its agent is disconnected, and so could not report a failure.
//!
//! It starts over when the agent returns, because some checks run through the agent, and need time to fail.

use std::time::Duration;

use super::pass::Passes;
use crate::inventory::Inventory;
use crate::job::Job;
use crate::rollout::Progress;
use crate::step::Step;

/// The master does not announce a disconnection, so the agents are read this often during an observation.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

impl Job {
    pub(super) fn watch_new_tasks(&mut self, passes: &Passes, inventory: &Inventory, step: &mut Step) {
        let is_rolling_out = self.header.rollout.state.is_active();
        let is_stable = self.header.is_revision_stable();
        for (key, instance) in self.instances.iter_mut() {
            let pass = passes.for_instance(*key);
            let is_replacing =
                instance.is_updating || instance.tasks.len() > 1 || !instance.moving_from.is_empty();
            for task in instance.tasks_mut() {
                let is_new =
                    is_replacing || is_rolling_out && (!is_stable || task.since >= self.rollout_began);
                let disconnected_at = task.disconnected_at.take();
                let observed_until = disconnected_at.unwrap_or(step.now);
                let needs_time = task.is_healthy() && observed_until < task.since + pass.observation;
                if !is_new || !needs_time || !pass.is_current(task) {
                    continue;
                }
                inventory.poll(POLL_INTERVAL, step);
                if inventory.is_disconnected(&task.agent) {
                    task.disconnected_at = Some(observed_until);
                    self.progress = Progress::new(step.now);
                } else if disconnected_at.is_some() {
                    task.since = step.now;
                    self.progress = Progress::new(step.now);
                }
            }
        }
    }
}
