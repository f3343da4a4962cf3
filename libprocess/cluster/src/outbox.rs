//! The requests that a node has queued without waiting for their replies.
//!
//! Each key has one of them in flight. Otherwise one that must be sent again could be overtaken.

use std::collections::{BTreeMap, VecDeque};

use libprocess::remote::AskError;
use libprocess::{Future, Promise};

use crate::ClusterPid;
use crate::envelope::Urgency;
use crate::handle::{Message, has_left};
use crate::shared::Shared;
use crate::signal::Signal;

const MESSAGES_MAX: usize = 1 << 16;
const BYTES_MAX: usize = 64 << 20;

/// Limits the wait for tells that cause further tells, because actors may keep each other busy forever.
const SETTLE_ROUNDS_MAX: usize = 16;

#[derive(Default)]
pub(crate) struct Outbox(Signal<State>);

#[derive(Default)]
struct State {
    /// By kind and key. A queue exists while a task works on it.
    queues: BTreeMap<(String, String), Queue>,
    messages: usize,
    bytes: usize,
    /// The number of messages so far that have been handled or have failed.
    finished: u64,
    failures: u64,
    /// The number of asks that wait for their replies.
    asks: usize,
    is_closed: bool,
}

#[derive(Default)]
struct Queue {
    items: VecDeque<Item>,
    /// The urgency of each barrier among them.
    barriers: VecDeque<Urgency>,
}

enum Item {
    Message(ClusterPid, Message),
    /// An ask that waits for the messages before it.
    Barrier(Promise<()>),
}

/// Counts an ask as waiting for its reply.
pub(crate) struct PendingAsk<'a>(&'a Outbox);

impl Drop for PendingAsk<'_> {
    fn drop(&mut self) {
        let signal = &self.0.0;
        let is_awaited = signal.update_quietly(|state| {
            state.asks -= 1;
            state.is_closed
        });
        if is_awaited {
            signal.update(|_| ());
        }
    }
}

impl Outbox {
    pub(crate) fn begin_ask(&self) -> Result<PendingAsk<'_>, AskError> {
        self.0.update_quietly(|state| {
            if state.is_closed {
                return Err(has_left());
            }
            state.asks += 1;
            Ok(PendingAsk(self))
        })
    }

    /// Once the outbox is closed, waits for the replies to earlier asks, for at most the stop timeout.
    pub(crate) async fn wait_for_asks(&self, shared: &Shared) {
        let answered = self.0.wait_until(|state| state.asks == 0);
        shared.node.clock().timeout(shared.settings.stop_timeout, answered).await;
    }

    pub(crate) fn push(&self, to: ClusterPid, message: Message) -> Result<(), AskError> {
        let (id, shared) = (to.id(), to.shared().clone());
        let is_first = self.0.update_quietly(|state| {
            if state.is_closed {
                return Err(has_left());
            }
            if state.messages >= MESSAGES_MAX || state.bytes >= BYTES_MAX {
                return Err(AskError::Overloaded);
            }
            state.messages += 1;
            state.bytes += message.payload.len();
            let is_first = !state.queues.contains_key(&id);
            state.queues.entry(id.clone()).or_default().items.push_back(Item::Message(to, message));
            Ok(is_first)
        })?;
        if is_first {
            shared.node.clone().run(async move { shared.outbox.deliver(id).await });
        }
        Ok(())
    }

    /// Returns a future that completes when the messages that are queued for a key have been handled, if there are any.
    pub(crate) fn barrier(&self, to: &ClusterPid) -> Option<Future<()>> {
        if self.0.read(|state| state.queues.is_empty()) {
            return None;
        }
        let urgency = to.urgency();
        self.0.update_quietly(|state| {
            let queue = state.queues.get_mut(&to.id())?;
            let (promise, reached) = Promise::pair();
            queue.items.push_back(Item::Barrier(promise));
            queue.barriers.push_back(urgency);
            Some(reached)
        })
    }

    /// A queued message is as urgent as the asks behind it.
    pub(crate) fn urgency(&self, to: &ClusterPid) -> Urgency {
        self.0.read(|state| match state.queues.get(&to.id()).map(|queue| &queue.barriers) {
            Some(barriers) if barriers.contains(&Urgency::Awaited) => Urgency::Awaited,
            Some(barriers) if !barriers.is_empty() => Urgency::Ordinary,
            _ => Urgency::Deferrable,
        })
    }

    async fn deliver(&self, id: (String, String)) {
        while let Some(item) = self.next(&id) {
            match item {
                Item::Barrier(promise) => promise.set(()),
                Item::Message(to, message) => {
                    let outcome =
                        to.deliver(&message).await.inspect_err(|error| to.log_failure(message.name, error));
                    self.0.update(|state| {
                        state.finished += 1;
                        state.failures += u64::from(outcome.is_err());
                        state.messages -= 1;
                        state.bytes -= message.payload.len();
                    });
                }
            }
        }
    }

    fn next(&self, id: &(String, String)) -> Option<Item> {
        self.0.update_quietly(|state| {
            let queue = state.queues.get_mut(id)?;
            let item = queue.items.pop_front();
            match item {
                Some(Item::Barrier(_)) => _ = queue.barriers.pop_front(),
                Some(Item::Message(..)) => {}
                None => _ = state.queues.remove(id),
            }
            item
        })
    }

    /// Rejects further messages and asks.
    pub(crate) fn close(&self) {
        self.0.update_quietly(|state| state.is_closed = true);
    }

    /// Returns the number of tells that are queued or in flight.
    pub(crate) fn len(&self) -> usize {
        self.0.read(|state| state.messages)
    }

    pub(crate) fn failures(&self) -> u64 {
        self.0.read(|state| state.failures)
    }

    /// Returns the number of messages that are still queued, or have failed after the first `failures`.
    pub(crate) fn undelivered_since(&self, failures: u64) -> u64 {
        self.0.read(|state| state.failures - failures + state.messages as u64)
    }

    /// Waits for as many messages as are queued now. Returns `false` if none finishes within the stop timeout.
    pub(crate) async fn flush(&self, shared: &Shared) -> bool {
        let (mut finished, queued) = self.0.read(|state| (state.finished, state.messages));
        let target = finished + queued as u64;
        while finished < target {
            let progress = self.0.wait_for(|state| Some(state.finished).filter(|now| *now > finished));
            match shared.node.clock().timeout(shared.settings.stop_timeout, progress).await {
                Some(now) => finished = now,
                None => return false,
            }
        }
        true
    }

    /// Like [`Outbox::flush`], but also waits for the messages that the handlers queue in turn.
    pub(crate) async fn settle(&self, shared: &Shared) {
        for _ in 0..SETTLE_ROUNDS_MAX {
            if !self.flush(shared).await {
                return;
            }
        }
    }
}
