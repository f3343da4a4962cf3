use std::{collections::BTreeMap, fmt};

use mesos_api::{
    internal::{StatusUpdate, StatusUpdateRecord},
    v1::{FrameworkId, TaskId},
};

use crate::{Retry, Stream, Uuid};

/// The key of a stream. A task ID is unique only within its framework.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TaskKey {
    /// The framework ID.
    pub framework: String,
    /// The task ID.
    pub task: String,
}

impl TaskKey {
    /// Creates the key for a framework's task.
    pub fn new(framework: &FrameworkId, task: &TaskId) -> Self {
        TaskKey { framework: framework.value.clone(), task: task.value.clone() }
    }

    /// Returns the key of the task that an update refers to.
    pub fn of(update: &StatusUpdate) -> Self {
        TaskKey::new(&update.framework_id, &update.status.task_id)
    }

    /// Returns the framework ID as a protobuf message.
    pub fn framework_id(&self) -> FrameworkId {
        FrameworkId { value: self.framework.clone() }
    }

    /// Returns the task ID as a protobuf message.
    pub fn task_id(&self) -> TaskId {
        TaskId { value: self.task.clone() }
    }
}

impl fmt::Display for TaskKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "task '{}' of framework {}", self.task, self.framework)
    }
}

/// An input to the [`Manager`].
#[derive(Debug, Clone, PartialEq)]
pub enum Input {
    /// A new status update for a task.
    Update {
        /// The update, including its UUID.
        update: Box<StatusUpdate>,
        /// Whether the update must survive an agent restart.
        checkpoint: bool,
    },
    /// The framework acknowledged an update.
    Acknowledge {
        /// The stream of the update.
        key: TaskKey,
        /// The UUID of the update.
        uuid: Uuid,
    },
    /// The delay of an [`Effect::RetryAfter`] has elapsed.
    RetryDue {
        /// The stream that scheduled the retry.
        key: TaskKey,
        /// The retry that was scheduled.
        retry: Retry,
    },
    /// Pauses forwarding because there is no master.
    Pause,
    /// Resumes forwarding, and resends all updates in flight.
    Resume,
    /// The framework reconnected, possibly at a new address. Its updates in flight are resent.
    ResumeFramework(FrameworkId),
    /// The framework was removed, so its updates will never be acknowledged.
    RemoveFramework(FrameworkId),
}

/// An action for the caller to execute. Effects must be executed in order.
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// Append this record to the stream's file before continuing.
    Checkpoint {
        /// The stream whose file to append to.
        key: TaskKey,
        /// The record to append.
        record: Box<StatusUpdateRecord>,
    },
    /// Replace the stream's file with these records before continuing.
    Compact {
        /// The stream whose file to replace.
        key: TaskKey,
        /// The records that restore the stream.
        records: Vec<StatusUpdateRecord>,
    },
    /// The update was accepted, so its sender can stop retrying.
    Accepted {
        /// The stream of the update.
        key: TaskKey,
        /// The UUID of the update.
        uuid: Uuid,
    },
    /// Forward this update to the master.
    Forward {
        /// The stream of the update.
        key: TaskKey,
        /// The update, with the task's latest state filled in.
        update: Box<StatusUpdate>,
    },
    /// Apply [`Input::RetryDue`] after `retry.wait`.
    RetryAfter {
        /// The stream that schedules the retry.
        key: TaskKey,
        /// The value to pass back.
        retry: Retry,
    },
    /// The framework's acknowledgement was accepted. If `finished` is set, the stream is now closed.
    Acknowledged {
        /// The stream of the update.
        key: TaskKey,
        /// The UUID of the update.
        uuid: Uuid,
        /// Whether the update was terminal.
        finished: bool,
    },
}

impl Effect {
    /// Returns the stream that the effect belongs to. Effects of one stream must not be reordered.
    pub fn key(&self) -> &TaskKey {
        match self {
            Effect::Checkpoint { key, .. }
            | Effect::Compact { key, .. }
            | Effect::Accepted { key, .. }
            | Effect::Forward { key, .. }
            | Effect::RetryAfter { key, .. }
            | Effect::Acknowledged { key, .. } => key,
        }
    }
}

/// The reason that an input was rejected. A rejected input changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Rejected {
    /// The update's UUID is missing or invalid.
    #[error("the update has no valid UUID")]
    NoUuid,
    /// The task has already terminated.
    #[error("update {uuid} follows a terminal update")]
    AfterTerminal {
        /// The UUID of the late update.
        uuid: Uuid,
    },
    /// The task keeps producing updates that the framework does not acknowledge.
    #[error("update {uuid} exceeds the limit of {} unacknowledged updates", crate::PENDING_MAX)]
    TooMany {
        /// The UUID of the dropped update.
        uuid: Uuid,
    },
    /// The update's checkpoint setting differs from its stream's.
    #[error("update {uuid} of {key} has checkpoint={found}, but its stream has checkpoint={expected}")]
    Mismatch {
        /// The stream of the update.
        key: TaskKey,
        /// The UUID of the update.
        uuid: String,
        /// The stream's setting.
        expected: bool,
        /// The update's setting.
        found: bool,
    },
    /// The acknowledgement is not for the update in flight.
    #[error("unexpected acknowledgement of update {uuid}: {}", in_flight(.expected))]
    Unexpected {
        /// The UUID in the acknowledgement.
        uuid: Uuid,
        /// The update in flight, if there is one.
        expected: Option<Uuid>,
    },
    /// The task has no stream.
    #[error("no status update stream for {0}")]
    UnknownStream(TaskKey),
}

fn in_flight(expected: &Option<Uuid>) -> String {
    match expected {
        Some(uuid) => format!("update {uuid} is in flight"),
        None => "no update is in flight".to_owned(),
    }
}

/// The status update streams of all tasks on an agent.
#[derive(Debug)]
pub struct Manager {
    streams: BTreeMap<TaskKey, Stream>,
    paused: bool,
}

impl Default for Manager {
    fn default() -> Self {
        Manager::new()
    }
}

impl Manager {
    /// Creates an empty manager. It starts paused, because there is no master yet.
    pub fn new() -> Self {
        Manager { streams: BTreeMap::new(), paused: true }
    }

    /// Returns the number of open streams.
    pub fn streams(&self) -> usize {
        self.streams.len()
    }

    /// Returns the stream of a task.
    pub fn stream(&self, key: &TaskKey) -> Option<&Stream> {
        self.streams.get(key)
    }

    /// Adds a recovered stream. Its pending updates are not sent until [`Input::Resume`].
    ///
    /// The stream is dropped if it is finished, or if its task already has a stream.
    pub fn recover(&mut self, key: TaskKey, stream: Stream) {
        if !stream.finished() {
            self.streams.entry(key).or_insert(stream);
        }
    }

    /// Applies one input, and appends the resulting effects to `out`.
    ///
    /// # Errors
    ///
    /// Returns [`Rejected`], without changing any state, for an invalid update or acknowledgement. A duplicate
    /// update is not an error: it is accepted again so that its sender stops retrying.
    pub fn apply(&mut self, input: Input, out: &mut Vec<Effect>) -> Result<(), Rejected> {
        match input {
            Input::Update { update, checkpoint } => self.update(*update, checkpoint, out),
            Input::Acknowledge { key, uuid } => self.acknowledge(key, uuid, out),
            Input::RetryDue { key, retry } => {
                if let Some(stream) = self.streams.get_mut(&key).filter(|_| !self.paused) {
                    push_sent(&key, stream.retry_due(retry), out);
                }
                Ok(())
            }
            Input::Pause => {
                self.paused = true;
                self.streams.values_mut().for_each(Stream::cancel_retries);
                Ok(())
            }
            Input::Resume => {
                self.paused = false;
                for (key, stream) in &mut self.streams {
                    push_sent(key, stream.send(), out);
                }
                Ok(())
            }
            Input::ResumeFramework(id) => {
                let streams = self.streams.iter_mut().filter(|(key, _)| key.framework == id.value);
                for (key, stream) in streams.filter(|_| !self.paused) {
                    push_sent(key, stream.send(), out);
                }
                Ok(())
            }
            Input::RemoveFramework(id) => {
                self.streams.retain(|key, _| key.framework != id.value);
                Ok(())
            }
        }
    }

    fn update(
        &mut self,
        update: StatusUpdate,
        checkpoint: bool,
        out: &mut Vec<Effect>,
    ) -> Result<(), Rejected> {
        let key = TaskKey::of(&update);
        let bytes = update.uuid.as_deref().ok_or(Rejected::NoUuid)?;
        let uuid = Uuid::from_slice(bytes).map_err(|_| Rejected::NoUuid)?;
        let stream = self.streams.entry(key.clone()).or_insert_with(|| Stream::new(checkpoint));
        if stream.checkpoint() != checkpoint {
            let expected = stream.checkpoint();
            return Err(Rejected::Mismatch { key, uuid: uuid.to_string(), expected, found: checkpoint });
        }
        let appended = stream.update(update)?;
        let Some(appended) = appended else {
            out.push(Effect::Accepted { key, uuid });
            return Ok(());
        };
        out.extend(appended.record.map(|record| store(&key, stream, record)));
        out.push(Effect::Accepted { key: key.clone(), uuid });
        if appended.first && !self.paused {
            push_sent(&key, stream.send(), out);
        }
        Ok(())
    }

    fn acknowledge(&mut self, key: TaskKey, uuid: Uuid, out: &mut Vec<Effect>) -> Result<(), Rejected> {
        let Some(stream) = self.streams.get_mut(&key) else {
            return Err(Rejected::UnknownStream(key));
        };
        let done = stream.acknowledge(uuid)?;
        out.extend(done.record.map(|record| store(&key, stream, record)));
        out.push(Effect::Acknowledged { key: key.clone(), uuid, finished: done.finished });
        if done.finished {
            self.streams.remove(&key);
        } else if !self.paused {
            push_sent(&key, stream.send(), out);
        }
        Ok(())
    }
}

/// Returns the effect that brings the file of a stream up to date with its newest record.
fn store(key: &TaskKey, stream: &mut Stream, record: StatusUpdateRecord) -> Effect {
    match stream.compact() {
        Some(records) => Effect::Compact { key: key.clone(), records },
        None => Effect::Checkpoint { key: key.clone(), record: Box::new(record) },
    }
}

fn push_sent(key: &TaskKey, sent: Option<(StatusUpdate, Retry)>, out: &mut Vec<Effect>) {
    if let Some((update, retry)) = sent {
        out.push(Effect::Forward { key: key.clone(), update: Box::new(update) });
        out.push(Effect::RetryAfter { key: key.clone(), retry });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::{self, record, update};
    use mesos_api::v1::TaskState::{TaskFinished, TaskRunning, TaskStarting};

    /// Summarizes effects as `write 1`, `ok 1`, `send 1`, `retry 10`, `acked 1` or `end 1`.
    fn summarize(effects: &[Effect]) -> Vec<String> {
        let first = |bytes: &[u8]| bytes.first().copied().unwrap_or(0);
        let written = |record: &StatusUpdateRecord| match &record.update {
            Some(update) => format!("write {}", first(update.uuid.as_deref().unwrap_or_default())),
            None => format!("write ack {}", first(record.uuid.as_deref().unwrap_or_default())),
        };
        effects
            .iter()
            .map(|effect| match effect {
                Effect::Checkpoint { record, .. } => written(record),
                Effect::Compact { .. } => "compact".to_owned(),
                Effect::Accepted { uuid, .. } => format!("ok {}", uuid.0[0]),
                Effect::Forward { update, .. } => {
                    format!("send {}", first(update.uuid.as_deref().unwrap_or_default()))
                }
                Effect::RetryAfter { retry, .. } => format!("retry {}", retry.wait.as_secs()),
                Effect::Acknowledged { uuid, finished: false, .. } => format!("acked {}", uuid.0[0]),
                Effect::Acknowledged { uuid, finished: true, .. } => format!("end {}", uuid.0[0]),
            })
            .collect()
    }

    fn apply(manager: &mut Manager, input: Input) -> Vec<String> {
        let mut out = Vec::new();
        manager.apply(input, &mut out).unwrap();
        summarize(&out)
    }

    fn new(number: u8, state: mesos_api::v1::TaskState, checkpoint: bool) -> Input {
        Input::Update { update: Box::new(update(number, state)), checkpoint }
    }

    fn ack(number: u8) -> Input {
        Input::Acknowledge { key: test::key(), uuid: Uuid([number; 16]) }
    }

    #[test]
    fn updates_are_checkpointed_before_they_are_reported() {
        let mut manager = Manager::new();
        assert_eq!(apply(&mut manager, Input::Resume), [""; 0]);
        let written = apply(&mut manager, new(1, TaskStarting, true));
        assert_eq!(written, ["write 1", "ok 1", "send 1", "retry 10"]);
        assert_eq!(apply(&mut manager, new(2, TaskFinished, true)), ["write 2", "ok 2"]);
        assert_eq!(apply(&mut manager, ack(1)), ["write ack 1", "acked 1", "send 2", "retry 10"]);
        assert_eq!(apply(&mut manager, ack(2)), ["write ack 2", "end 2"]);
        assert_eq!(manager.streams(), 0);
    }

    #[test]
    fn long_file_is_compacted_in_place_of_an_append() {
        let mut manager = Manager::new();
        let acknowledgements = vec![test::ack(9); 1000];
        manager.recover(test::key(), Stream::replay(&acknowledgements));
        assert_eq!(apply(&mut manager, new(1, TaskRunning, true)), ["compact", "ok 1"]);
        assert_eq!(apply(&mut manager, ack(1)), ["write ack 1", "acked 1"]);
    }

    #[test]
    fn without_checkpoint_nothing_is_written() {
        let mut manager = Manager::new();
        apply(&mut manager, Input::Resume);
        assert_eq!(apply(&mut manager, new(1, TaskFinished, false)), ["ok 1", "send 1", "retry 10"]);
        assert_eq!(apply(&mut manager, ack(1)), ["end 1"]);
    }

    #[test]
    fn duplicate_is_accepted_again_but_stored_once() {
        let mut manager = Manager::new();
        assert_eq!(apply(&mut manager, new(1, TaskRunning, true)), ["write 1", "ok 1"]);
        assert_eq!(apply(&mut manager, new(1, TaskRunning, true)), ["ok 1"]);
        assert_eq!(manager.stream(&test::key()).unwrap().pending(), 1);
    }

    #[test]
    fn updates_are_held_while_paused_and_resent_on_resume() {
        let mut manager = Manager::new();
        apply(&mut manager, Input::Resume);
        let mut out = Vec::new();
        manager.apply(new(1, TaskRunning, false), &mut out).unwrap();
        let Some(Effect::RetryAfter { key, retry }) = out.pop() else { panic!("{out:?}") };
        apply(&mut manager, Input::Pause);
        assert_eq!(apply(&mut manager, Input::RetryDue { key: key.clone(), retry }), [""; 0]);
        assert_eq!(apply(&mut manager, Input::Resume), ["send 1", "retry 10"]);
        assert_eq!(
            apply(&mut manager, Input::RetryDue { key, retry }),
            [""; 0],
            "a retry scheduled before the pause is ignored"
        );
    }

    #[test]
    fn unexpected_acknowledgements_change_nothing() {
        let mut manager = Manager::new();
        apply(&mut manager, new(1, TaskRunning, true));
        let mut out = Vec::new();
        let wrong = manager.apply(ack(2), &mut out).unwrap_err();
        assert_eq!(wrong, Rejected::Unexpected { uuid: Uuid([2; 16]), expected: Some(Uuid([1; 16])) });
        let mut other = test::key();
        other.task.push('x');
        let unknown = Input::Acknowledge { key: other.clone(), uuid: Uuid([1; 16]) };
        assert_eq!(manager.apply(unknown, &mut out), Err(Rejected::UnknownStream(other)));
        assert!(out.is_empty());
        assert_eq!(apply(&mut manager, ack(1)), ["write ack 1", "acked 1"]);
        assert!(manager.apply(ack(1), &mut out).is_err(), "acknowledged twice");
    }

    #[test]
    fn update_with_a_different_checkpoint_setting_is_rejected() {
        let mut manager = Manager::new();
        apply(&mut manager, new(1, TaskRunning, true));
        let rejected = manager.apply(new(2, TaskRunning, false), &mut Vec::new());
        assert!(matches!(rejected, Err(Rejected::Mismatch { expected: true, found: false, .. })));
    }

    #[test]
    fn recovered_streams_wait_for_a_master() {
        let mut manager = Manager::new();
        manager.recover(test::key(), Stream::replay(&[record(1, TaskRunning)]));
        let mut finished = test::key();
        finished.task.push('x');
        manager.recover(finished, Stream::replay(&[record(1, TaskFinished), test::ack(1)]));
        assert_eq!(manager.streams(), 1);
        assert_eq!(apply(&mut manager, Input::Resume), ["send 1", "retry 10"]);
    }

    #[test]
    fn resuming_a_framework_resends_only_its_updates() {
        let mut manager = Manager::new();
        apply(&mut manager, new(1, TaskRunning, true));
        let back = |id: &str| Input::ResumeFramework(FrameworkId { value: id.into() });
        let own = test::key().framework;
        assert_eq!(apply(&mut manager, back(&own)), [""; 0], "there is no master");
        apply(&mut manager, Input::Resume);
        assert_eq!(apply(&mut manager, back("other")), [""; 0]);
        assert_eq!(apply(&mut manager, back(&own)), ["send 1", "retry 10"]);
    }

    #[test]
    fn removing_a_framework_closes_its_streams() {
        let mut manager = Manager::new();
        apply(&mut manager, new(1, TaskRunning, true));
        apply(&mut manager, Input::RemoveFramework(FrameworkId { value: "other".into() }));
        assert_eq!(manager.streams(), 1);
        apply(&mut manager, Input::RemoveFramework(test::key().framework_id()));
        assert_eq!(manager.streams(), 0);
    }
}
