//! Replies that an actor sends after its handler has returned.

use std::sync::{Arc, Weak};

use super::Context;
use crate::future::Upstream;
use crate::{Future, FutureError, Process, Promise};

/// A reply that an actor owes until this is dropped, or its caller has gone.
pub(crate) struct PendingReply(Option<Upstream>);

impl<P: Process> Context<P> {
    /// Completes `reply` with the outcome of `future`. Until then, a graceful shutdown of the node waits, and
    /// the actor does not count as idle.
    pub(crate) fn reply_later<R: Send + 'static>(&mut self, reply: Promise<R>, future: Future<R>) {
        if !future.is_pending() || !reply.is_wanted() {
            return reply.associate(future);
        }
        let in_flight = (!P::REPLIES_WHEN_STOPPING).then(|| self.node().reply_in_flight());
        let pending = self.pending_reply(Some(reply.downgrade()));
        reply.follow(&future);
        future.on_any(move |outcome| {
            drop(pending);
            if matches!(outcome, Err(FutureError::Abandoned)) {
                drop(reply);
            } else {
                reply.complete(outcome);
            }
            drop(in_flight);
        });
    }

    /// Returns a guard. While it exists and `reply`, if any, is wanted, a keyed actor is not idle and is not evicted.
    pub(crate) fn pending_reply(&mut self, reply: Option<Upstream>) -> Arc<PendingReply> {
        let (guard, pending) = (Arc::new(PendingReply(reply)), &mut self.extra().pending_replies);
        // The cost is amortized, like that of the growth that this may avoid.
        if pending.len() == pending.capacity() {
            pending.retain(is_owed);
            pending.reserve(pending.len());
        }
        pending.push(Arc::downgrade(&guard));
        guard
    }

    pub(crate) fn has_pending_replies(&self) -> bool {
        self.extra.as_ref().is_some_and(|extra| extra.pending_replies.iter().any(is_owed))
    }
}

fn is_owed(guard: &Weak<PendingReply>) -> bool {
    guard.upgrade().is_some_and(|guard| guard.0.as_ref().is_none_or(Upstream::is_wanted))
}
