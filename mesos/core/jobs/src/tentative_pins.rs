//! Decides whether an instance got new volumes after a release, if the master has no inventory.
//!
//! A released volume is not offered while its old task uses it. The master then fails to create the new one, and
//! rejects the launch. Until a status tells which happened, the pin is neither trusted nor removed: the agent may have
//! the released data, or data that the new task has written.

use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{TaskState, TaskStatus};
use stout::Time;

use crate::instance::{Key, Pin};
use crate::job::Job;

/// What a status says about the launch that was to create the volumes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Launch {
    /// The agent has received the task, so the volumes are new.
    Received,
    /// The task has not run, perhaps because a volume could not be created.
    NotStarted,
    Unknown,
}

impl Launch {
    fn of(status: &TaskStatus) -> Self {
        use TaskState::{TaskFailed, TaskFinished, TaskRunning, TaskStarting};
        match (status.state(), status.reason()) {
            _ if matches!(status.source(), Source::Agent | Source::Executor) => Self::Received,
            (TaskStarting | TaskRunning | TaskFinished | TaskFailed, _) => Self::Received,
            // An agent keeps a task until its updates are acknowledged.
            (TaskState::TaskGone, Reason::Reconciliation) => Self::NotStarted,
            (TaskState::TaskError | TaskState::TaskDropped, _) => Self::NotStarted,
            _ => Self::Unknown,
        }
    }
}

impl Pin {
    /// Returns whether no task may start, because it could get the released data. That holds on every host, because the
    /// one with the released volumes may have returned with another name and agent ID.
    pub(crate) fn is_tentative(&self) -> bool {
        self.creating_task.is_some()
    }
}

impl Job {
    /// Confirms or removes a tentative pin, if the status is that of its task and shows the outcome of the launch. The
    /// instance may have forgotten the task, as after a stop.
    pub(crate) fn review_tentative_pin(&mut self, index: u32, status: &TaskStatus, now: Time) {
        let is_awaited = |pin: &&Pin| pin.creating_task.as_ref() == Some(&status.task_id.value);
        let Some(pin) = self.pin(index).filter(is_awaited) else { return };
        let reviewed = match Launch::of(status) {
            Launch::Received => Some(Pin { creating_task: None, ..pin.clone() }),
            Launch::NotStarted => None,
            Launch::Unknown => return,
        };
        self.instances.get_or_add(Key::permanent(index)).edit().pin = reviewed;
        self.due = now;
    }
}
