//! The health of a task can change while its agent is disconnected.
//!
//! An update or a migration must not stop it as broken before the agent has had time to report, because the master would
//! deliver the kill at the agent's return. Nor does its last report prove that the service is up.

use std::time::Duration;

use stout::Time;

use crate::inventory::Inventory;
use crate::job::Job;
use crate::spec::Kind;
use crate::step::Step;
use crate::task::Task;

/// The master announces neither a disconnection nor a reconnection.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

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
        let revision = self.header.current.revision;
        let settling_time = self.spec().settling_time();
        let tasks = self.instances.values_mut().flat_map(|instance| instance.tasks_mut());
        for task in tasks.filter(|task| task.may_become_healthy()) {
            let is_unreported = inventory.may_withhold_updates(&task.agent);
            if is_unreported {
                task.unreported_at = Some(step.now);
            }
            // Its agent can also disconnect before its time to recover has ended.
            let is_at_stake = !task.is_current(revision) && task.works(settling_time, step.now);
            if is_unreported || is_at_stake {
                inventory.poll(POLL_INTERVAL, step);
            }
        }
    }

    /// Counts a service as down when its rollout begins if it has tasks on connected agents, and all of them are broken.
    pub(super) fn detect_hidden_outage(&mut self, inventory: &Inventory, now: Time) {
        if !std::mem::take(&mut self.has_new_turns)
            || self.spec().kind != Kind::Service
            || self.header.history.is_empty()
        {
            return;
        }
        let settling_time = self.spec().settling_time();
        let visible = || {
            self.tasks().filter(|task| !task.is_stopping() && !inventory.may_withhold_updates(&task.agent))
        };
        let is_down =
            visible().next().is_some() && !visible().any(|task| task.is_known_to_work(settling_time, now));
        if is_down && !self.header.was_down {
            self.header.edit().was_down = true;
        }
    }
}
