//! A task as the master knows it.

mod packed;

use std::borrow::Cow;
use std::sync::Arc;

use mesos_api::v1::{self, AgentId, ExecutorId, FrameworkId, TaskId, TaskState, TaskStatus};
use mesos_resources::Resources;
use stout::Time;

use packed::Packed;
pub(crate) use packed::{Reader, allocate, text};

/// How many statuses of one task are kept. Mesos keeps the newest of each run of
/// equal states, without a bound: a task that flaps would grow for ever.
pub const STATUS_HISTORY_MAX: usize = 64;

/// A task that was sent to an agent, until its last update is acknowledged, and
/// in the history after that.
#[derive(Clone, Debug)]
pub struct Task {
    form: Form,
    /// What it uses.
    pub resources: Resources,
    /// What became of the update that the scheduler was sent last.
    pub(crate) delivery: Delivery,
}

/// How all that is known of a task is kept.
#[derive(Clone, Debug)]
enum Form {
    /// As the wire has it.
    Open(Box<v1::Task>),
    /// As it came with its agent, until something about it changes.
    Packed(Packed),
}

/// What is known of the update that a scheduler was sent last.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub(crate) enum Delivery {
    /// Nothing was sent by this master.
    #[default]
    None,
    /// It was sent at this time.
    Sent(Time),
    /// The scheduler has acknowledged it.
    Acknowledged,
}

/// Whether a task never changes after this state.
#[must_use]
pub fn is_terminal(state: TaskState) -> bool {
    match state {
        TaskState::TaskFinished
        | TaskState::TaskFailed
        | TaskState::TaskKilled
        | TaskState::TaskLost
        | TaskState::TaskError
        | TaskState::TaskDropped
        | TaskState::TaskGone
        | TaskState::TaskGoneByOperator => true,
        TaskState::TaskStaging
        | TaskState::TaskStarting
        | TaskState::TaskRunning
        | TaskState::TaskKilling
        | TaskState::TaskUnreachable
        | TaskState::TaskUnknown => false,
    }
}

/// Whether a task in this state holds no resources.
#[must_use]
pub fn is_removable(state: TaskState) -> bool {
    is_terminal(state) || state == TaskState::TaskUnreachable
}

impl Task {
    /// A task of which its scheduler was told nothing yet. `info.resources` are the same as `resources`.
    pub(crate) fn new(info: v1::Task, resources: Resources) -> Self {
        Self { form: Form::Open(Box::new(info)), resources, delivery: Delivery::None }
    }

    fn packed(packed: Packed, resources: Resources) -> Self {
        Self { form: Form::Packed(packed), resources, delivery: Delivery::None }
    }

    /// The wire form, statuses included. That of a task that came with its agent is made for the caller.
    ///
    /// `state` is the latest state the agent knows; `status_update_state` and
    /// `status_update_uuid` are those of the update that the scheduler saw last.
    #[must_use]
    pub fn info(&self) -> Cow<'_, v1::Task> {
        match &self.form {
            Form::Open(info) => Cow::Borrowed(info),
            Form::Packed(packed) => Cow::Owned(packed.unpack(&self.resources)),
        }
    }

    /// The wire form, to be changed.
    pub(crate) fn info_mut(&mut self) -> &mut v1::Task {
        if let Form::Packed(packed) = &self.form {
            self.form = Form::Open(Box::new(packed.unpack(&self.resources)));
        }
        match &mut self.form {
            Form::Open(info) => info,
            Form::Packed(_) => unreachable!("it was unpacked above"),
        }
    }

    /// Its id, which no other task of its framework has.
    #[must_use]
    pub fn id(&self) -> &TaskId {
        match &self.form {
            Form::Open(info) => &info.task_id,
            Form::Packed(packed) => &packed.id,
        }
    }

    /// Its id, to be kept.
    pub(crate) fn shared_id(&self) -> Arc<TaskId> {
        match &self.form {
            Form::Open(info) => Arc::new(info.task_id.clone()),
            Form::Packed(packed) => Arc::clone(&packed.id),
        }
    }

    /// Whose it is and where, to be kept.
    pub(crate) fn shared_place(&self) -> (Arc<FrameworkId>, Arc<AgentId>) {
        match &self.form {
            Form::Open(info) => (Arc::new(info.framework_id.clone()), Arc::new(info.agent_id.clone())),
            Form::Packed(packed) => (Arc::clone(&packed.framework), Arc::clone(&packed.agent)),
        }
    }

    /// Whose it is.
    #[must_use]
    pub fn framework_id(&self) -> &FrameworkId {
        match &self.form {
            Form::Open(info) => &info.framework_id,
            Form::Packed(packed) => &packed.framework,
        }
    }

    /// Where it is.
    #[must_use]
    pub fn agent_id(&self) -> &AgentId {
        match &self.form {
            Form::Open(info) => &info.agent_id,
            Form::Packed(packed) => &packed.agent,
        }
    }

    /// The executor that runs it, unless that is for this task alone.
    #[must_use]
    pub fn executor_id(&self) -> Option<&ExecutorId> {
        match &self.form {
            Form::Open(info) => info.executor_id.as_ref(),
            Form::Packed(packed) => packed.executor.as_deref(),
        }
    }

    /// Whether `uuid` is of the update that the scheduler was sent last.
    pub(crate) fn last_sent(&self, uuid: &[u8]) -> bool {
        self.info().status_update_uuid.as_deref() == Some(uuid)
    }

    /// The latest state that the agent knows.
    #[must_use]
    pub fn state(&self) -> TaskState {
        match &self.form {
            Form::Open(info) => info.state(),
            Form::Packed(packed) => packed.state,
        }
    }

    /// The state of the update that the scheduler saw last, if it saw one.
    pub(crate) fn status_update_state(&self) -> Option<TaskState> {
        match &self.form {
            Form::Open(info) => info.status_update_state.is_some().then(|| info.status_update_state()),
            Form::Packed(packed) => packed.status_update_state,
        }
    }

    /// The state that the scheduler is to be told: that of the update it saw last.
    #[must_use]
    pub fn reported_state(&self) -> TaskState {
        self.status_update_state().unwrap_or_else(|| self.state())
    }

    /// Whether the scheduler has been sent the end of the task, acknowledged or not: it is not told
    /// another one when the agent goes.
    #[must_use]
    pub fn end_was_reported(&self) -> bool {
        self.status_update_state().is_some_and(is_terminal)
    }

    /// Whether the task's resources are in use.
    #[must_use]
    pub fn holds_resources(&self) -> bool {
        !is_removable(self.state())
    }

    /// The role that the resources are allocated to.
    #[must_use]
    pub fn role(&self) -> Option<&str> {
        self.resources.iter().next().and_then(|resource| resource.allocation_role())
    }

    /// Notes a status: the newest of a run of equal states is kept, without the
    /// scheduler's data.
    pub(crate) fn record(&mut self, mut status: TaskStatus) {
        status.data = None;
        let statuses = &mut self.info_mut().statuses;
        match statuses.last_mut() {
            Some(last) if last.state == status.state => *last = status,
            _ => {
                // The first one says when the task was launched: it stays.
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
    fn unreachable_tasks_hold_no_resources_but_are_not_over() {
        assert!(is_removable(TaskState::TaskUnreachable));
        assert!(!is_terminal(TaskState::TaskUnreachable));
    }

    #[test]
    fn scheduler_is_told_the_update_it_saw_last() {
        let mut task = task();
        task.info_mut().set_state(TaskState::TaskFinished);
        assert_eq!(task.reported_state(), TaskState::TaskFinished);
        task.info_mut().status_update_state = Some(TaskState::TaskRunning as i32);
        assert_eq!(task.reported_state(), TaskState::TaskRunning);
    }
}
