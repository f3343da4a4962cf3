//! A node's use of its state store: the writes of many keys share a commit.

use std::collections::{HashSet, VecDeque};
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Node, Promise};
use parking_lot::Mutex;
use tracing::{info, warn};

use crate::state::{Action, Due, Outcome, Sharing, StateError, StateFuture, StateStore, Write};

/// While these run, further writes collect for the next.
const COMMITS_MAX: usize = 2;
const BATCH_WRITES_MAX: usize = 1024;
const BATCH_BYTES_MAX: usize = 8 << 20;

const OPERATION_TIMEOUT: Duration = Duration::from_secs(10);
const OPEN_PATIENCE: Duration = Duration::from_secs(10);

/// The delay before an operation is repeated. It doubles with each attempt.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(20);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(1);

pub(super) struct Database {
    node: Node,
    store: Arc<dyn StateStore>,
    queue: Mutex<Queue>,
}

type Reply = Promise<Result<Outcome, StateError>>;

/// Each actor has at most one write here.
#[derive(Default)]
struct Queue {
    waiting: VecDeque<(Write, Reply)>,
    /// The hashes of the rows in the commits that run.
    busy: HashSet<u64>,
    committers: usize,
    /// Why the last commit has failed.
    failure: Option<StateError>,
}

fn hash(write: &Write) -> u64 {
    BuildHasherDefault::<DefaultHasher>::default().hash_one(&write.row)
}

impl Queue {
    /// Returns the oldest writes to rows that no other commit has.
    fn take_batch(&mut self) -> (Vec<Write>, Vec<Reply>) {
        let mut writes = Vec::new();
        let mut replies = Vec::new();
        let mut later = Vec::new();
        let mut bytes = 0;
        while writes.len() < BATCH_WRITES_MAX
            && bytes < BATCH_BYTES_MAX
            && let Some((write, reply)) = self.waiting.pop_front()
        {
            if !self.busy.insert(hash(&write)) {
                later.push((write, reply));
                continue;
            }
            if let Action::Save { record, .. } = &write.action {
                bytes += record.len();
            }
            writes.push(write);
            replies.push(reply);
        }
        later.into_iter().rev().for_each(|write| self.waiting.push_front(write));
        (writes, replies)
    }

    /// Logs a change between success and failure.
    fn note_outcome(&mut self, failure: Option<&StateError>) {
        match failure {
            Some(error) if self.failure.as_ref() != failure => {
                warn!(%error, "cannot load or save durable actors")
            }
            None if self.failure.is_some() => info!("the state store works again"),
            _ => return,
        }
        self.failure = failure.cloned();
    }
}

impl Database {
    pub(super) fn new(node: &Node, store: Arc<dyn StateStore>) -> Arc<Self> {
        Arc::new(Self { node: node.clone(), store, queue: Mutex::default() })
    }

    /// Returns the ID of the database.
    pub(super) async fn open(&self, sharing: Sharing) -> Result<String, StateError> {
        self.repeat(OPEN_PATIENCE, || self.limited(self.store.open(&self.node, sharing))).await
    }

    pub(super) fn close(&self) {
        self.store.close(&self.node);
    }

    pub(super) async fn due(
        &self,
        after: Option<&Due>,
        until: i64,
        limit: usize,
    ) -> Result<Vec<Due>, StateError> {
        self.limited(self.store.due(&self.node, after, until, limit)).await
    }

    /// Applies a write. While the store is unavailable, it is repeated until `patience` has passed.
    pub(super) async fn write(
        self: &Arc<Self>,
        write: Write,
        patience: Duration,
    ) -> Result<Outcome, StateError> {
        let stopped = || Err(StateError::Unavailable("the node is shutting down".to_owned()));
        let attempt = || {
            let outcome = self.enqueue(write.clone());
            async move { outcome.await.unwrap_or_else(|_| stopped()) }
        };
        self.repeat(patience, attempt).await
    }

    fn enqueue(self: &Arc<Self>, write: Write) -> libprocess::Future<Result<Outcome, StateError>> {
        let (reply, outcome) = Promise::pair();
        let mut queue = self.queue.lock();
        queue.waiting.push_back((write, reply));
        if queue.committers < COMMITS_MAX {
            queue.committers += 1;
            drop(queue);
            self.node.run_io(Arc::clone(self).commit_all());
        }
        outcome
    }

    async fn commit_all(self: Arc<Self>) {
        while let Some((writes, replies)) = self.next_batch() {
            let outcomes = self.limited(self.store.commit(&self.node, &writes)).await;
            let mut queue = self.queue.lock();
            writes.iter().for_each(|write| _ = queue.busy.remove(&hash(write)));
            queue.note_outcome(outcomes.as_ref().err());
            match outcomes {
                Ok(outcomes) => {
                    drop(queue);
                    replies.into_iter().zip(outcomes).for_each(|(reply, outcome)| reply.set(Ok(outcome)));
                }
                Err(error) => {
                    // The others would wait for one timeout after another.
                    let is_outage = matches!(error, StateError::Unavailable(_));
                    let waiting =
                        if is_outage { std::mem::take(&mut queue.waiting) } else { VecDeque::new() };
                    drop(queue);
                    let replies = replies.into_iter().chain(waiting.into_iter().map(|(_, reply)| reply));
                    replies.for_each(|reply| reply.set(Err(error.clone())));
                }
            }
        }
    }

    fn next_batch(&self) -> Option<(Vec<Write>, Vec<Reply>)> {
        let mut queue = self.queue.lock();
        let (writes, replies) = queue.take_batch();
        if writes.is_empty() {
            queue.committers -= 1;
            return None;
        }
        Some((writes, replies))
    }

    async fn limited<T>(&self, operation: StateFuture<'_, T>) -> Result<T, StateError> {
        let timed_out = || Err(StateError::Unavailable(format!("no response within {OPERATION_TIMEOUT:?}")));
        self.node.clock().timeout(OPERATION_TIMEOUT, operation).await.unwrap_or_else(timed_out)
    }

    async fn repeat<T, F: Future<Output = Result<T, StateError>>>(
        &self,
        patience: Duration,
        attempt: impl Fn() -> F,
    ) -> Result<T, StateError> {
        let deadline = self.node.now() + patience;
        let mut delay = RETRY_DELAY_MIN;
        loop {
            match attempt().await {
                Err(StateError::Unavailable(_)) if self.node.now() + delay < deadline => {}
                outcome => return outcome,
            }
            let _ = self.node.clock().sleep(delay).await;
            delay = (2 * delay).min(RETRY_DELAY_MAX);
        }
    }
}
