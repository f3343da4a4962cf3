//! A task can become healthy while its agent is disconnected. An update or a migration must not stop it as broken before
//! the agent has had time to report that, because the master would deliver the kill at the agent's return.

use std::time::Duration;

use crate::inventory::Inventory;
use crate::job::Job;
use crate::spec::Kind;
use crate::step::Step;
use crate::task::Task;

/// The master does not announce a reconnection.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

impl Task {
    fn may_become_healthy(&self) -> bool {
        !self.is_healthy() && !self.is_stopping()
    }
}

impl Job {
    /// Returns whether a change could stop a task as broken, and so needs to know whether its agent is connected.
    pub(crate) fn has_task_to_judge(&self) -> bool {
        self.spec().kind == Kind::Service
            && self.tasks().any(|task| task.may_become_healthy() && !task.is_evicted)
    }

    /// Gives each such task the time of a lapse to recover. A system job replaces no task on such an agent.
    pub(super) fn spare_unreported_tasks(&mut self, inventory: &Inventory, step: &mut Step) {
        if self.spec().kind != Kind::Service {
            return;
        }
        for task in self.instances.values_mut().flat_map(|instance| instance.tasks_mut()) {
            if task.may_become_healthy() && inventory.may_withhold_updates(&task.agent) {
                task.unreported_at = Some(step.now);
                inventory.poll(POLL_INTERVAL, step);
            }
        }
    }
}
