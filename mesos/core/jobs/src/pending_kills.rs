//! The kills that the master has accepted, and that may not have reached their agents.
//!
//! Such a task still serves its clients, so it stays in discovery. It does not justify stopping another.

use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{TaskState, TaskStatus};
use mesos_task_options::labels::{self, KILL_PENDING_LABEL};
use stout::Time;

use crate::instance::Instance;
use crate::job::Job;
use crate::task::{Presence, Task, TaskName};

impl Task {
    /// The kill of a member ends the whole group.
    pub(crate) fn is_kill_pending(&self) -> bool {
        !self.pending_kills.is_empty()
    }

    pub(crate) fn stays_healthy(&self) -> bool {
        self.is_healthy() && !self.is_kill_pending()
    }
}

impl Instance {
    /// Returns whether its only task is healthy until a pending kill reaches it.
    pub(crate) fn awaits_kill(&self) -> bool {
        matches!(&self.tasks[..], [task] if task.is_healthy() && task.is_kill_pending())
    }
}

impl Job {
    pub(crate) fn record_pending_kill(&mut self, name: TaskName<'_>, status: &TaskStatus, now: Time) {
        let is_pending = match (Presence::of(status), status.reason()) {
            (Presence::Live, Reason::Reconciliation | Reason::AgentReregistered) => {
                labels::has(status.labels.as_ref(), KILL_PENDING_LABEL)
            }
            // An init step can finish before its kill arrives. After any other end of a member, the main task follows.
            (Presence::Terminated, _) if status.state() == TaskState::TaskFinished => false,
            _ => return,
        };
        let Some(instance) = self.instances.get_mut(&name.key) else { return };
        let main_id = name.id();
        let Some(task) = instance.tasks_mut().find(|task| task.id == main_id) else { return };
        let id = &status.task_id.value;
        let has_changed =
            if is_pending { task.pending_kills.insert(id.clone()) } else { task.pending_kills.remove(id) };
        if has_changed {
            self.due = now;
        }
    }
}
