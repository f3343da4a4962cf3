//! The tells that a node has queued, and the asks that it has in flight.

mod courier;
mod queues;

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use courier::Courier;
use libprocess::remote::AskError;
use libprocess::{Future, Node, Promise, Time};
pub(crate) use queues::Tell;
use queues::{Place, Pushed, Queues, Rest};

use crate::envelope::Urgency;
use crate::envelope::batch::BatchId;
use crate::handle::{KeyId, Obstacle};
use crate::shared::Shared;
use crate::signal::Signal;

/// The longest that a leaving node waits while none of its own requests finishes.
const STALL_MAX: Duration = Duration::from_secs(15);

/// Limits the wait for tells that cause further tells, because actors may keep each other busy forever.
const SETTLE_ROUNDS_MAX: usize = 16;

/// The least time between two warnings about requests that are held up.
const WARNING_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) struct Outbox {
    state: Signal<State>,
    /// Tells the batches of this outbox from those of other nodes, and of earlier runs of this one.
    sender: u64,
    batches: AtomicU64,
}

#[derive(Default)]
struct State {
    /// Each queue has a [`Courier`].
    queues: Queues<Promise<()>>,
    /// The number of tells so far that have been handled or have failed.
    finished: u64,
    failures: u64,
    /// The number of asks that wait for their replies.
    asks: usize,
    warned_at: Option<Time>,
    is_closed: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Fate {
    Handled,
    Failed,
}

/// Counts an ask as waiting for its reply.
pub(crate) struct PendingAsk<'a> {
    outbox: &'a Outbox,
    id: &'a KeyId,
    pub(crate) is_behind_tells: bool,
    place: Option<Place>,
}

impl PendingAsk<'_> {
    /// Returns a future that completes when the tells that are queued for the key have finished.
    pub(crate) fn turn(&mut self, urgency: Urgency) -> Option<Future<()>> {
        let (promise, turn) = Promise::pair();
        self.place = self.outbox.state.update_quietly(|state| state.queues.wait(self.id, urgency, promise));
        self.place.map(|_| turn)
    }

    /// Returns the error of an ask whose turn has not come in time.
    pub(crate) fn not_sent(&self) -> AskError {
        let cause = match self.outbox.state.read(|state| state.queues.obstacle(self.id)) {
            Some(obstacle) => format!("earlier tells to the key are still queued, because {obstacle}"),
            None => "earlier tells to the key are still queued".to_owned(),
        };
        AskError::NotSent(cause)
    }
}

impl Drop for PendingAsk<'_> {
    fn drop(&mut self) {
        let (_withdrawn, is_awaited) = self.outbox.state.update_quietly(|state| {
            state.asks -= 1;
            (self.place.and_then(|place| state.queues.withdraw(self.id, place)), state.is_closed)
        });
        if is_awaited {
            self.outbox.state.update(|_| ());
        }
    }
}

impl Outbox {
    pub(crate) fn new(node: &Node) -> Self {
        // This hasher has fixed keys, so that a simulation can be replayed.
        let mut hasher = DefaultHasher::new();
        (node.address(), node.now().as_nanos()).hash(&mut hasher);
        Self { state: Signal::default(), sender: hasher.finish(), batches: AtomicU64::new(0) }
    }

    pub(crate) fn begin_ask<'a>(&'a self, id: &'a KeyId) -> Result<PendingAsk<'a>, Obstacle> {
        self.state.update_quietly(|state| {
            if state.is_closed {
                return Err(Obstacle::HasLeft);
            }
            state.asks += 1;
            Ok(PendingAsk { outbox: self, id, is_behind_tells: state.queues.has_tells(id), place: None })
        })
    }

    /// Once the outbox is closed, waits for the replies to earlier asks, for at most [`STALL_MAX`].
    pub(crate) async fn wait_for_asks(&self, shared: &Shared) {
        let answered = self.state.wait_until(|state| state.asks == 0);
        shared.node.clock().timeout(shared.settings.stop_timeout.min(STALL_MAX), answered).await;
    }

    pub(crate) fn push(shared: &Arc<Shared>, id: &KeyId, tell: Tell) -> Result<(), AskError> {
        let pushed = shared.outbox.state.update_quietly(|state| {
            if state.is_closed { Err(Obstacle::HasLeft) } else { Ok(state.queues.push(id, tell)) }
        })?;
        match pushed {
            Pushed::Refused => {
                shared.metrics.tells_refused.inc();
                return Err(AskError::Overloaded);
            }
            Pushed::First => {
                let sender = Arc::clone(shared);
                let id = id.clone();
                shared.node.run(async move { Courier::new(&sender, &id).run().await });
            }
            Pushed::Behind => {}
        }
        shared.metrics.tells.inc();
        Ok(())
    }

    /// Returns `true` at most once per [`WARNING_INTERVAL`].
    pub(crate) fn may_warn(&self, now: Time) -> bool {
        self.state.update_quietly(|state| {
            let is_due = state.warned_at.is_none_or(|last| now >= last + WARNING_INTERVAL);
            if is_due {
                state.warned_at = Some(now);
            }
            is_due
        })
    }

    fn next_batch_id(&self) -> BatchId {
        BatchId { sender: self.sender, number: self.batches.fetch_add(1, Ordering::Relaxed) }
    }

    fn batch(&self, id: &KeyId, count: usize) -> (Vec<Tell>, Urgency) {
        self.state.read(|state| state.queues.batch(id, count))
    }

    fn set_obstacle(&self, id: &KeyId, obstacle: Obstacle) {
        self.state.update_quietly(|state| state.queues.set_obstacle(id, obstacle));
    }

    /// Removes the first tells of a key, and lets the asks behind them go.
    fn finish(&self, id: &KeyId, count: usize, fate: Fate) -> Rest {
        let (asks, rest) = self.state.update(|state| {
            state.finished += count as u64;
            if fate == Fate::Failed {
                state.failures += count as u64;
            }
            state.queues.finish(id, count)
        });
        asks.into_iter().for_each(|ask| ask.set(()));
        rest
    }

    /// Rejects further tells and asks.
    pub(crate) fn close(&self) {
        self.state.update_quietly(|state| state.is_closed = true);
    }

    /// Returns the number of tells that are queued or in flight.
    pub(crate) fn len(&self) -> usize {
        self.state.read(|state| state.queues.len())
    }

    pub(crate) fn failures(&self) -> u64 {
        self.state.read(|state| state.failures)
    }

    /// Returns the number of tells that are still queued, or have failed after the first `failures`.
    pub(crate) fn undelivered_since(&self, failures: u64) -> u64 {
        self.state.read(|state| state.failures - failures + state.queues.len() as u64)
    }

    /// Waits for as many tells as are queued now. Returns `false` if none finishes within [`STALL_MAX`].
    pub(crate) async fn flush(&self, shared: &Shared) -> bool {
        let (mut finished, queued) = self.state.read(|state| (state.finished, state.queues.len()));
        let target = finished + queued as u64;
        while finished < target {
            let progress = self.state.wait_for(|state| Some(state.finished).filter(|now| *now > finished));
            match shared.node.clock().timeout(shared.settings.stop_timeout.min(STALL_MAX), progress).await {
                Some(now) => finished = now,
                None => return false,
            }
        }
        true
    }

    /// Like [`Outbox::flush`], but also waits for the tells that the handlers queue in turn.
    pub(crate) async fn settle(&self, shared: &Shared) {
        for _ in 0..SETTLE_ROUNDS_MAX {
            if !self.flush(shared).await {
                return;
            }
        }
    }
}
