//! Jobs that access a replica and its store. They run on whichever thread executes the batch.

use std::ops::RangeInclusive;

use libprocess::{Node, Promise, Upid};
use mesos_paxos::wire::{self, Reply};
use mesos_paxos::{Actions, Metadata, Performed, Request, Response, Value};
use stout::interval::IntervalSet;

use super::ReplicaState;
use crate::Entry;
use crate::location::Engine;
use crate::storage::StorageError;

/// Size limit of the entry in a small job.
const SMALL_BYTES_MAX: usize = 16 << 10;

/// An operation on the replica and its store. Responses are sent once the whole batch is durable.
pub(super) enum Job {
    Ask { request: Request, reply: Requester },
    Update(Metadata),
    Missing { to: u64, found: Promise<IntervalSet> },
    GetState { promise: Promise<ReplicaState> },
    Read { range: RangeInclusive<u64>, entries: Promise<Vec<Entry>> },
}

/// The recipient of a response.
pub(super) enum Requester {
    Local(Promise<Option<Response>>),
    Remote { pid: Upid, proposal: u64 },
    Discard,
}

/// A response to send once the batch is durable.
pub(super) type DeferredResponse = Box<dyn FnOnce(&Node, &Upid) + Send>;

impl Job {
    pub(super) fn from_node(from: &Upid, proposal: u64, request: Request) -> Self {
        Self::Ask { request, reply: Requester::Remote { pid: from.clone(), proposal } }
    }

    /// Returns whether the job is known to take little time apart from the sync.
    pub(super) fn is_small(&self) -> bool {
        let is_small = |value: &Value| !matches!(value, Value::Append(data) if data.len() > SMALL_BYTES_MAX);
        match self {
            Self::Ask { request: Request::Write { value, .. }, .. } => is_small(value),
            Self::Ask { request: Request::Learned(action), .. } => {
                action.performed.as_ref().is_none_or(|performed| is_small(&performed.value))
            }
            _ => false,
        }
    }

    pub(super) fn fail(self, reason: &str) {
        let reason = reason.to_owned();
        match self {
            Self::Ask { reply: Requester::Local(promise), .. } => promise.fail(reason),
            Self::Ask { .. } | Self::Update(_) => {}
            Self::Missing { found, .. } => found.fail(reason),
            Self::GetState { promise } => promise.fail(reason),
            Self::Read { entries, .. } => entries.fail(reason),
        }
    }
}

impl Engine {
    /// Runs a batch of jobs. Their responses may be sent only if this succeeds. Returns whether the batch
    /// required a sync.
    pub(super) fn run(
        &mut self,
        jobs: Vec<Job>,
        responses: &mut Vec<DeferredResponse>,
    ) -> Result<bool, StorageError> {
        let (mut changes, mut promised) = (Vec::new(), false);
        for job in jobs {
            match job {
                Job::Ask { request, reply } => {
                    let handled = self.replica.handle(request, &self.storage, &mut changes);
                    let (response, failed) =
                        handled.map_or_else(|error| (None, Some(error)), |it| (it, None));
                    responses.push(respond(reply, response));
                    failed.map_or(Ok(()), Err)?;
                }
                Job::Update(metadata) => {
                    changes.push(self.replica.update(metadata.status, metadata.promised));
                }
                Job::Missing { to, found } => {
                    let missing = self.replica.missing(0..=to);
                    responses.push(Box::new(|_, _| found.set(missing)));
                }
                Job::GetState { promise } => {
                    let (begin, end) = (self.replica.begin(), self.replica.end());
                    let state = ReplicaState {
                        status: self.replica.status(),
                        promised: self.replica.promised(),
                        begin,
                        end,
                    };
                    responses.push(Box::new(move |_, _| promise.set(state)));
                }
                Job::Read { range, entries } => {
                    let (read, failed) = match self.read(range) {
                        Ok(read) => (read, None),
                        Err(error) => (Err(stout::error::chain(&error)), Some(error)),
                    };
                    responses.push(Box::new(|_, _| match read {
                        Ok(read) => entries.set(read),
                        Err(reason) => entries.fail(reason),
                    }));
                    failed.map_or(Ok(()), Err)?;
                }
            }
            // Stage the changes now, so that the next job sees them.
            promised |= changes.iter().any(mesos_paxos::Change::is_promise);
            self.storage.stage(&changes)?;
            changes.clear();
        }
        if promised { self.storage.sync() } else { self.storage.flush() }?;
        // The last of a run of writes is followed by a batch with only its learned notice, which advances the
        // mark.
        self.storage.mark(promised)?;
        Ok(promised)
    }

    /// Returns the entries in `range`. The inner error describes why the range cannot be read.
    fn read(&self, range: RangeInclusive<u64>) -> Result<Result<Vec<Entry>, String>, StorageError> {
        let (from, to) = (*range.start(), *range.end());
        let (begin, end) = (self.replica.begin(), self.replica.end());
        if from > to || from < begin || to > end {
            let reason = format!("bad read range {from} to {to}: the log has positions {begin} to {end}");
            return Ok(Err(reason));
        }
        let missing = self.replica.missing(range.clone());
        if !missing.is_empty() {
            return Ok(Err(format!(
                "the range {from} to {to} has positions that are not learned: {missing}"
            )));
        }
        let mut entries = Vec::new();
        for position in range {
            if let Some(Performed { value: Value::Append(data), .. }) = self.storage.read(position)?.performed
            {
                entries.push(Entry { position, data });
            }
        }
        Ok(Ok(entries))
    }
}

/// Returns the closure that delivers a response to its recipient.
fn respond(requester: Requester, response: Option<Response>) -> DeferredResponse {
    match (requester, response) {
        (Requester::Local(promise), response) => Box::new(|_, _| promise.set(response)),
        (Requester::Remote { pid, proposal }, Some(response)) => {
            Box::new(move |node, own| match wire::reply(response, proposal) {
                Reply::Promise(message) => node.send(own, &pid, &message),
                Reply::Write(message) => node.send(own, &pid, &message),
                Reply::Recover(message) => node.send(own, &pid, &message),
            })
        }
        (Requester::Remote { .. } | Requester::Discard, _) => Box::new(|_, _| {}),
    }
}
