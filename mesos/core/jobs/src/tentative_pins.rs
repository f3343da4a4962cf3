//! Decides whether an instance got new volumes after a release, if the master has no inventory.
//!
//! A released volume is not offered while its old task uses it. The master then fails to create the new one, and
//! rejects the launch. Until a status tells which happened, the pin is neither trusted nor removed: the agent may have
//! the released data, or data that the new task has written.

use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{TaskState, TaskStatus};

use crate::instance::{Key, Pin};
use crate::job::Job;
use crate::task::Task;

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

impl Job {
    fn tentative_pin(&self, index: u32) -> Option<&Pin> {
        self.pin(index).filter(|pin| pin.is_tentative)
    }

    /// Returns whether no task may start, because it could get the released data.
    pub(crate) fn may_be_pinned_to_released_volumes(&self, index: u32) -> bool {
        let is_on_released_host =
            |pin: &Pin| self.released(index).is_some_and(|it| it.contains(&pin.hostname));
        self.tentative_pin(index).is_some_and(is_on_released_host)
    }

    /// Confirms or removes a tentative pin, if the status is that of its task and shows the outcome of the launch.
    pub(crate) fn review_tentative_pin(&mut self, key: Key, status: &TaskStatus) {
        let (Some(pin), Some(instance)) = (self.tentative_pin(key.index), self.instances.get(&key)) else {
            return;
        };
        let has_volumes = |task: &Task| task.agent == pin.agent && !task.volumes.is_empty();
        if !instance.all_tasks().any(|task| task.id == status.task_id.value && has_volumes(task)) {
            return;
        }
        let reviewed = match Launch::of(status) {
            Launch::Received => Some(Pin { is_tentative: false, ..pin.clone() }),
            // This applies to every host, because it may have had another name at the release.
            Launch::NotStarted => None,
            Launch::Unknown => return,
        };
        self.instances.get_or_add(Key::permanent(key.index)).edit().pin = reviewed;
    }
}
