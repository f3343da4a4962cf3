use std::collections::{HashSet, VecDeque};

use mesos_api::internal::{StatusUpdate, StatusUpdateRecord, status_update_record};
use mesos_api::v1::task_status::Reason;

use crate::history::History;
use crate::{RETRY_WAIT_MIN, Rejected, Retry, Uuid, record};

/// The maximum number of unacknowledged updates per task. A terminal update is always accepted.
///
/// This limits memory use when a task sends frequent updates and its framework does not acknowledge them.
pub const PENDING_MAX: usize = 10_000;

/// The number of unacknowledged updates from which the result of a check replaces the previous one.
const PENDING_CHECKS_MAX: usize = 100;

/// A file is compacted when it has this many records more than twice those that restore its stream.
const SURPLUS_RECORDS_MAX: usize = 64;

/// The status updates of one task, oldest first, and their delivery state.
///
/// Only the oldest unacknowledged update is in flight. The rest are queued behind it, so the receiver sees
/// updates in order.
#[derive(Debug, Default)]
pub struct Stream {
    checkpoint: bool,
    history: History,
    pending: VecDeque<(Uuid, StatusUpdate)>,
    pending_uuids: HashSet<Uuid>,
    /// The number of records in the checkpoint file.
    records: usize,
    /// The state in the newest update, which the master uses for resource accounting.
    latest: Option<i32>,
    terminal: bool,
    attempt: u64,
}

/// The result of an acknowledgement.
#[derive(Debug, Clone, PartialEq)]
pub struct Acknowledged {
    /// The record to write, if the stream is checkpointed.
    pub record: Option<StatusUpdateRecord>,
    /// Whether the acknowledged update was terminal, which finishes the stream.
    pub finished: bool,
}

impl Stream {
    /// Creates an empty stream. If `checkpoint` is set, it produces records of its updates and
    /// acknowledgements.
    pub fn new(checkpoint: bool) -> Self {
        Stream { checkpoint, ..Stream::default() }
    }

    /// Rebuilds a stream from its checkpointed records.
    ///
    /// Updates that could never have been accepted are ignored.
    pub fn replay<'a>(records: impl IntoIterator<Item = &'a StatusUpdateRecord>) -> Self {
        let mut stream = Stream::new(true);
        for (position, record) in records.into_iter().enumerate() {
            match record.r#type() {
                status_update_record::Type::Update => {
                    if let Some(update) = &record.update {
                        // This implementation never writes an update that it would reject, so skip it.
                        let _ = stream.update(update.clone());
                    }
                }
                status_update_record::Type::Ack => {
                    if let Some(uuid) = record.uuid.as_deref().and_then(|bytes| Uuid::from_slice(bytes).ok())
                    {
                        stream.move_to_history(uuid);
                    }
                }
            }
            stream.records = position + 1;
        }
        stream
    }

    /// Returns the fewest records that restore the stream. Their number does not grow with the acknowledged updates.
    pub fn snapshot(&self) -> Vec<StatusUpdateRecord> {
        let pending = self.pending.iter().map(|(_, update)| record::update(update.clone()));
        self.history.records().chain(pending).collect()
    }

    /// Returns the records to replace the checkpoint file with, if it has grown too long.
    pub fn compact(&mut self) -> Option<Vec<StatusUpdateRecord>> {
        let needed = self.history.records_max() + self.pending.len();
        if self.records < 2 * needed + SURPLUS_RECORDS_MAX {
            return None;
        }
        let snapshot = self.snapshot();
        self.records = snapshot.len();
        Some(snapshot)
    }

    fn move_to_history(&mut self, uuid: Uuid) {
        self.history.add_uuid(uuid);
        if self.pending_uuids.remove(&uuid)
            && let Some(position) = self.pending.iter().position(|(pending, _)| *pending == uuid)
            && let Some((_, update)) = self.pending.remove(position)
            && self.checkpoint
        {
            self.history.add_update(uuid, update);
        }
    }

    /// Drops the newest pending update if many are pending and `next` only repeats its check.
    fn drop_superseded(&mut self, next: &StatusUpdate) {
        if self.pending.len() < PENDING_CHECKS_MAX || !is_check_result(next) {
            return;
        }
        let is_superseded = |(_, last): &mut (Uuid, StatusUpdate)| {
            is_check_result(last) && last.status.state == next.status.state
        };
        if let Some((uuid, _)) = self.pending.pop_back_if(is_superseded) {
            self.pending_uuids.remove(&uuid);
        }
    }

    /// Returns whether the stream is checkpointed.
    pub fn checkpoint(&self) -> bool {
        self.checkpoint
    }

    /// Returns whether the terminal update was received.
    pub fn has_ended(&self) -> bool {
        self.terminal
    }

    /// Returns whether the terminal update was received and all updates were acknowledged.
    pub fn finished(&self) -> bool {
        self.terminal && self.pending.is_empty()
    }

    /// Returns the number of unacknowledged updates.
    pub fn pending(&self) -> usize {
        self.pending.len()
    }

    /// Appends an update. Returns `None` for a duplicate.
    ///
    /// # Errors
    ///
    /// Fails if the update has no valid UUID, if it follows a terminal update, or if too many updates are
    /// pending.
    pub fn update(&mut self, update: StatusUpdate) -> Result<Option<Appended>, Rejected> {
        let bytes = update.uuid.as_deref().ok_or(Rejected::NoUuid)?;
        let uuid = Uuid::from_slice(bytes).map_err(|_| Rejected::NoUuid)?;
        if self.pending_uuids.contains(&uuid) || self.history.contains(uuid) {
            return Ok(None);
        }
        if self.terminal {
            return Err(Rejected::AfterTerminal { uuid });
        }
        let terminal = update.status.state().is_terminal();
        self.drop_superseded(&update);
        if self.pending.len() >= PENDING_MAX && !terminal {
            return Err(Rejected::TooMany { uuid });
        }
        self.pending_uuids.insert(uuid);
        self.terminal = terminal;
        self.latest = Some(update.status.state);
        self.records += usize::from(self.checkpoint);
        let record = self.checkpoint.then(|| record::update(update.clone()));
        self.pending.push_back((uuid, update));
        Ok(Some(Appended { record, first: self.pending.len() == 1 }))
    }

    /// Acknowledges the update in flight.
    ///
    /// # Errors
    ///
    /// Fails, without changing any state, if `uuid` does not identify the update in flight.
    pub fn acknowledge(&mut self, uuid: Uuid) -> Result<Acknowledged, Rejected> {
        let expected = self.pending.front().map(|(uuid, _)| *uuid);
        if expected != Some(uuid) {
            return Err(Rejected::Unexpected { uuid, expected });
        }
        self.move_to_history(uuid);
        self.attempt += 1;
        self.records += usize::from(self.checkpoint);
        let record = self.checkpoint.then(|| record::acknowledgement(uuid));
        Ok(Acknowledged { record, finished: self.finished() })
    }

    /// Returns the oldest pending update to send or resend, and the retry to schedule. Returns `None` if no
    /// update is pending.
    pub fn send(&mut self) -> Option<(StatusUpdate, Retry)> {
        self.send_with(RETRY_WAIT_MIN)
    }

    /// Handles an expired retry. Returns the update to resend, unless the retry was superseded.
    pub fn retry_due(&mut self, retry: Retry) -> Option<(StatusUpdate, Retry)> {
        let in_flight = self.pending.front().is_some_and(|(uuid, _)| *uuid == retry.uuid);
        if in_flight && retry.attempt == self.attempt { self.send_with(retry.next_wait()) } else { None }
    }

    /// Invalidates all scheduled retries.
    pub fn cancel_retries(&mut self) {
        self.attempt += 1;
    }

    fn send_with(&mut self, wait: std::time::Duration) -> Option<(StatusUpdate, Retry)> {
        let (uuid, update) = self.pending.front()?;
        self.attempt += 1;
        let retry = Retry { uuid: *uuid, wait, attempt: self.attempt };
        let mut update = update.clone();
        update.status.uuid = update.uuid.clone();
        update.latest_state = self.latest;
        Some((update, retry))
    }
}

fn is_check_result(update: &StatusUpdate) -> bool {
    let reasons = [Reason::TaskCheckStatusUpdated, Reason::TaskHealthCheckStatusUpdated];
    reasons.iter().any(|reason| update.status.reason == Some(*reason as i32))
}

/// The result of appending a new update.
#[derive(Debug, Clone, PartialEq)]
pub struct Appended {
    /// The record to write, if the stream is checkpointed.
    pub record: Option<StatusUpdateRecord>,
    /// Whether this is the only pending update, so that it can be sent immediately.
    pub first: bool,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test::{ack, record, update};
    use mesos_api::v1::TaskState::{self, TaskFinished, TaskRunning, TaskStarting};

    fn state(sent: Option<(StatusUpdate, Retry)>) -> Option<(TaskState, Option<i32>, u64)> {
        sent.map(|(update, retry)| (update.status.state(), update.latest_state, retry.wait.as_secs()))
    }

    #[test]
    fn only_the_oldest_update_is_in_flight_and_carries_the_latest_state() {
        let mut stream = Stream::new(false);
        assert!(stream.update(update(1, TaskStarting)).unwrap().unwrap().first);
        assert!(!stream.update(update(2, TaskFinished)).unwrap().unwrap().first);
        assert_eq!(state(stream.send()), Some((TaskStarting, Some(TaskFinished as i32), 10)));
        assert!(!stream.acknowledge(Uuid([1; 16])).unwrap().finished);
        assert_eq!(state(stream.send()), Some((TaskFinished, Some(TaskFinished as i32), 10)));
        assert!(stream.acknowledge(Uuid([2; 16])).unwrap().finished);
        assert!(stream.finished());
        assert_eq!(state(stream.send()), None);
    }

    /// The delay doubles from ten seconds up to ten minutes.
    #[test]
    fn unacknowledged_update_is_retried_with_exponential_backoff() {
        let mut stream = Stream::new(false);
        stream.update(update(1, TaskRunning)).unwrap();
        let mut retry = stream.send().unwrap().1;
        let mut waits = vec![retry.wait.as_secs()];
        for _ in 0..7 {
            retry = stream.retry_due(retry).unwrap().1;
            waits.push(retry.wait.as_secs());
        }
        assert_eq!(waits, [10, 20, 40, 80, 160, 320, 600, 600]);
    }

    #[test]
    fn superseded_retries_are_ignored() {
        let mut stream = Stream::new(false);
        stream.update(update(1, TaskStarting)).unwrap();
        stream.update(update(2, TaskRunning)).unwrap();
        let first = stream.send().unwrap().1;
        let again = stream.send().unwrap().1;
        assert_eq!(stream.retry_due(first), None, "superseded by a resend");
        stream.cancel_retries();
        assert_eq!(stream.retry_due(again), None, "superseded by a pause");
        let again = stream.send().unwrap().1;
        stream.acknowledge(Uuid([1; 16])).unwrap();
        assert_eq!(stream.retry_due(again), None, "superseded by an acknowledgement");
    }

    #[test]
    fn updates_without_a_uuid_or_after_a_terminal_one_are_rejected() {
        let mut stream = Stream::new(true);
        for uuid in [None, Some(vec![]), Some(vec![1; 15])] {
            assert_eq!(stream.update(StatusUpdate { uuid, ..update(1, TaskRunning) }), Err(Rejected::NoUuid));
        }
        stream.update(update(1, TaskFinished)).unwrap();
        assert_eq!(stream.update(update(1, TaskFinished)), Ok(None), "a duplicate");
        assert_eq!(
            stream.update(update(2, TaskRunning)),
            Err(Rejected::AfterTerminal { uuid: Uuid([2; 16]) })
        );
        assert_eq!(stream.pending(), 1);
    }

    #[test]
    fn pending_limit_rejects_all_but_terminal_updates() {
        let mut stream = Stream::new(false);
        let numbered = |number: u32, state| StatusUpdate {
            uuid: Some(u128::from(number).to_be_bytes().to_vec()),
            ..update(0, state)
        };
        for number in 0..PENDING_MAX as u32 {
            stream.update(numbered(number, TaskRunning)).unwrap();
        }
        let rejected = stream.update(numbered(1 << 20, TaskRunning));
        assert!(matches!(rejected, Err(Rejected::TooMany { .. })));
        assert!(stream.update(numbered(1 << 21, TaskFinished)).unwrap().is_some());
    }

    fn health_change(number: u32) -> (Uuid, StatusUpdate) {
        let uuid = Uuid(u128::from(number).to_be_bytes());
        let mut change = StatusUpdate { uuid: Some(uuid.to_vec()), ..update(0, TaskRunning) };
        change.status.set_reason(Reason::TaskHealthCheckStatusUpdated);
        change.status.healthy = Some(number.is_multiple_of(2));
        (uuid, change)
    }

    #[test]
    fn file_stays_short_and_restores_the_latest_status() {
        let mut file = vec![record(1, TaskStarting), ack(1)];
        let mut stream = Stream::replay(&file);
        for (uuid, change) in (0..3000).map(health_change) {
            file.extend(stream.update(change).unwrap().unwrap().record);
            file.extend(stream.acknowledge(uuid).unwrap().record);
            file = stream.compact().unwrap_or(file);
            assert!(file.len() < 600, "{} records", file.len());
        }
        let snapshot = Stream::replay(&file).snapshot();
        let kept: Vec<_> = snapshot.iter().filter_map(|record| record.update.clone()).collect();
        assert_eq!(kept, [update(1, TaskStarting), health_change(2999).1]);
        let mut restored = Stream::replay(&snapshot);
        assert_eq!(restored.pending(), 0);
        assert_eq!(restored.update(health_change(2900).1), Ok(None), "a duplicate");
        assert_eq!(restored.compact(), None);
    }

    #[test]
    fn latest_check_result_replaces_the_previous_one_while_many_are_pending() {
        let mut stream = Stream::new(true);
        let mut file = Vec::new();
        for (_, change) in (0..1000).map(health_change) {
            file.extend(stream.update(change).unwrap().unwrap().record);
            file = stream.compact().unwrap_or(file);
        }
        assert!(file.len() < 3 * PENDING_CHECKS_MAX, "{} records", file.len());
        let pending = Stream::replay(&file).snapshot().into_iter().filter_map(|record| record.update);
        assert!(pending.eq((0..99).chain([999]).map(|number| health_change(number).1)));
    }

    #[test]
    fn replay_restores_unacknowledged_updates() {
        let records =
            [record(1, TaskStarting), ack(1), record(2, TaskRunning), record(3, TaskFinished), ack(9)];
        let mut stream = Stream::replay(&records);
        assert_eq!(stream.pending(), 2);
        assert!(stream.checkpoint() && !stream.finished());
        assert_eq!(state(stream.send()), Some((TaskRunning, Some(TaskFinished as i32), 10)));
        assert_eq!(stream.update(update(1, TaskStarting)), Ok(None), "acknowledged before the restart");
        let records = [record(1, TaskFinished), ack(1)];
        assert!(Stream::replay(&records).finished());
    }
}
