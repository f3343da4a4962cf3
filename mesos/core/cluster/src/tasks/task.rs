//! The master's record of a task.

mod lazy;

use std::borrow::Cow;
use std::sync::Arc;

use mesos_api::Message;
use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, TaskId, TaskState, TaskStatus};
use mesos_resources::Resources;
use stout::Time;

use lazy::Lazy;
pub(crate) use lazy::{Reader, TaskCache, allocate, id_value};

/// The maximum number of statuses kept per task. Apache Mesos keeps the newest of each run of equal states
/// without a limit, so the history of a flapping task grows indefinitely.
pub const STATUS_HISTORY_MAX: usize = 64;

/// A task that was sent to an agent. It is active until its terminal update is acknowledged, and then moves
/// to the history.
#[derive(Clone, Debug)]
pub struct Task {
    repr: Repr,
    /// The task's resources.
    pub resources: Resources,
    /// The delivery state of the last update sent to the scheduler.
    pub(crate) delivery: Delivery,
}

/// The in-memory representation of a task.
#[derive(Clone, Debug)]
enum Repr {
    /// A fully decoded protobuf message.
    Decoded(Box<v1::Task>),
    /// The lazily decoded form reported by the agent, kept until the task is modified.
    Lazy(Lazy),
}

/// The delivery state of the last update sent to a scheduler.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Delivery {
    /// This master has not sent an update.
    #[default]
    None,
    /// The update was sent at this time.
    Sent(Time),
    /// The scheduler acknowledged the update.
    Acknowledged,
}

/// Returns whether a task in this state holds no resources.
#[must_use]
pub fn is_removable(state: TaskState) -> bool {
    state.is_terminal() || state == TaskState::TaskUnreachable
}

impl Task {
    /// Creates a task for which no update has been sent. `info.resources` must equal `resources`.
    pub(crate) fn new(info: v1::Task, resources: Resources) -> Self {
        Self { repr: Repr::Decoded(Box::new(info)), resources, delivery: Delivery::None }
    }

    fn lazy(lazy: Lazy, resources: Resources) -> Self {
        Self { repr: Repr::Lazy(lazy), resources, delivery: Delivery::None }
    }

    /// Returns the protobuf form, including statuses. A lazily decoded task is decoded on each call.
    ///
    /// `state` is the latest state known to the agent. `status_update_state` and `status_update_uuid` belong
    /// to the last update sent to the scheduler.
    #[must_use]
    pub fn info(&self) -> Cow<'_, v1::Task> {
        match &self.repr {
            Repr::Decoded(info) => Cow::Borrowed(info),
            Repr::Lazy(lazy) => Cow::Owned(lazy.decode(&self.resources)),
        }
    }

    /// Like [`info`](Self::info), but `resources` may be empty. That is faster, for callers that do not read them.
    #[must_use]
    pub fn details(&self) -> Cow<'_, v1::Task> {
        match &self.repr {
            Repr::Decoded(info) => Cow::Borrowed(info),
            Repr::Lazy(lazy) => Cow::Owned(lazy.decode(&Resources::new())),
        }
    }

    /// Appends the encoding of [`info`](Self::info).
    pub fn encode_into(&self, bytes: &mut Vec<u8>) {
        match &self.repr {
            Repr::Decoded(info) => info.encode_into(bytes),
            Repr::Lazy(lazy) => lazy.encode_into(&self.resources, bytes),
        }
    }

    /// Returns the protobuf form for modification, decoding the task if necessary.
    pub(crate) fn info_mut(&mut self) -> &mut v1::Task {
        if let Repr::Lazy(lazy) = &self.repr {
            self.repr = Repr::Decoded(Box::new(lazy.decode(&self.resources)));
        }
        match &mut self.repr {
            Repr::Decoded(info) => info,
            Repr::Lazy(_) => unreachable!("the task was decoded above"),
        }
    }

    /// Returns the task ID, which is unique within the framework.
    #[must_use]
    pub fn id(&self) -> &TaskId {
        match &self.repr {
            Repr::Decoded(info) => &info.task_id,
            Repr::Lazy(lazy) => &lazy.id,
        }
    }

    /// Returns a shared handle to the task ID.
    pub(crate) fn shared_id(&self) -> Arc<TaskId> {
        match &self.repr {
            Repr::Decoded(info) => Arc::new(info.task_id.clone()),
            Repr::Lazy(lazy) => Arc::clone(&lazy.id),
        }
    }

    /// Returns shared handles to the framework ID and the agent ID.
    pub(crate) fn shared_owner_ids(&self) -> (Arc<FrameworkId>, Arc<AgentId>) {
        match &self.repr {
            Repr::Decoded(info) => (Arc::new(info.framework_id.clone()), Arc::new(info.agent_id.clone())),
            Repr::Lazy(lazy) => (Arc::clone(&lazy.framework), Arc::clone(&lazy.agent)),
        }
    }

    /// Returns the ID of the task's framework.
    #[must_use]
    pub fn framework_id(&self) -> &FrameworkId {
        match &self.repr {
            Repr::Decoded(info) => &info.framework_id,
            Repr::Lazy(lazy) => &lazy.framework,
        }
    }

    /// Returns the ID of the task's agent.
    #[must_use]
    pub fn agent_id(&self) -> &AgentId {
        match &self.repr {
            Repr::Decoded(info) => &info.agent_id,
            Repr::Lazy(lazy) => &lazy.agent,
        }
    }

    /// Returns the ID of the task's executor, or `None` for a command task.
    #[must_use]
    pub fn executor_id(&self) -> Option<&ExecutorId> {
        match &self.repr {
            Repr::Decoded(info) => info.executor_id.as_ref(),
            Repr::Lazy(lazy) => lazy.executor.as_deref(),
        }
    }

    /// Returns whether `uuid` belongs to the last update sent to the scheduler.
    pub(crate) fn last_sent(&self, uuid: &[u8]) -> bool {
        self.details().status_update_uuid.as_deref() == Some(uuid)
    }

    /// Returns the latest state known to the agent.
    #[must_use]
    pub fn state(&self) -> TaskState {
        match &self.repr {
            Repr::Decoded(info) => info.state(),
            Repr::Lazy(lazy) => lazy.state,
        }
    }

    /// Returns the state of the last update sent to the scheduler, if any.
    pub(crate) fn status_update_state(&self) -> Option<TaskState> {
        match &self.repr {
            Repr::Decoded(info) => info.status_update_state.is_some().then(|| info.status_update_state()),
            Repr::Lazy(lazy) => lazy.status_update_state,
        }
    }

    /// Returns the state to report to the scheduler: that of the last update sent, or else the latest state.
    #[must_use]
    pub fn reported_state(&self) -> TaskState {
        self.status_update_state().unwrap_or_else(|| self.state())
    }

    /// Returns whether a terminal update was sent to the scheduler, acknowledged or not. If so, no second one
    /// is sent when the agent is removed.
    #[must_use]
    pub fn terminal_update_sent(&self) -> bool {
        self.status_update_state().is_some_and(TaskState::is_terminal)
    }

    /// Returns whether the task's resources are in use.
    #[must_use]
    pub fn holds_resources(&self) -> bool {
        !is_removable(self.state())
    }

    /// Returns the role that the resources are allocated to.
    #[must_use]
    pub fn role(&self) -> Option<&str> {
        self.resources.iter().next().and_then(|resource| resource.allocation_role())
    }

    /// Records a status without its `data` field. Only the newest of a run of equal states is kept.
    pub(crate) fn record(&mut self, mut status: TaskStatus) {
        status.data = None;
        let statuses = &mut self.info_mut().statuses;
        match statuses.last_mut() {
            Some(last) if last.state == status.state => *last = status,
            _ => {
                // Keep the first status, which records the launch time.
                if statuses.len() >= STATUS_HISTORY_MAX {
                    statuses.remove(1);
                }
                statuses.push(status);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn status(state: TaskState) -> TaskStatus {
        TaskStatus { state: state as i32, data: Some("big".into()), ..TaskStatus::default() }
    }

    fn task() -> Task {
        Task::new(v1::Task::default(), Resources::new())
    }

    #[test]
    fn newest_status_of_a_run_of_equal_states_is_kept() {
        let mut task = task();
        for state in [TaskState::TaskRunning, TaskState::TaskRunning, TaskState::TaskFinished] {
            task.record(status(state));
        }
        assert_eq!(task.info().statuses.len(), 2);
    }

    /// MESOS-1746: the data of statuses is not kept in memory.
    #[test]
    fn mesos_1746() {
        let mut task = task();
        task.record(status(TaskState::TaskRunning));
        assert_eq!(task.info().statuses[0].data, None);
    }

    #[test]
    fn statuses_of_a_flapping_task_are_bounded() {
        let mut task = task();
        for _ in 0..1000 {
            task.record(status(TaskState::TaskRunning));
            task.record(status(TaskState::TaskStarting));
        }
        assert_eq!(task.info().statuses.len(), STATUS_HISTORY_MAX);
        assert_eq!(task.info().statuses[0].state(), TaskState::TaskRunning);
    }

    #[test]
    fn unreachable_state_is_removable_but_not_terminal() {
        assert!(is_removable(TaskState::TaskUnreachable));
        assert!(!TaskState::TaskUnreachable.is_terminal());
    }

    #[test]
    fn reported_state_is_that_of_the_last_update_sent() {
        let mut task = task();
        task.info_mut().set_state(TaskState::TaskFinished);
        assert_eq!(task.reported_state(), TaskState::TaskFinished);
        task.info_mut().status_update_state = Some(TaskState::TaskRunning as i32);
        assert_eq!(task.reported_state(), TaskState::TaskRunning);
    }
}
