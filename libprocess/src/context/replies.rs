//! Replies that an actor sends after its handler has returned.

use std::sync::Arc;

use super::Context;
use crate::{Future, FutureError, Process, Promise};

impl<P: Process> Context<P> {
    /// Completes `reply` with the outcome of `future`. Until then, a graceful shutdown of the node waits, and
    /// the actor does not count as idle.
    pub(crate) fn reply_later<R: Send + 'static>(&mut self, reply: Promise<R>, future: Future<R>) {
        if !future.is_pending() || !reply.is_wanted() {
            return reply.associate(future);
        }
        let in_flight = (!P::REPLIES_WHEN_STOPPING).then(|| self.node().reply_in_flight());
        let pending = self.pending_reply();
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

    /// Returns a guard. While it exists, a keyed actor is not idle and is not evicted.
    pub(crate) fn pending_reply(&mut self) -> Arc<()> {
        Arc::clone(self.extra().pending_replies.get_or_insert_default())
    }

    pub(crate) fn has_pending_replies(&self) -> bool {
        let pending = self.extra.as_ref().and_then(|extra| extra.pending_replies.as_ref());
        pending.is_some_and(|pending| Arc::strong_count(pending) > 1)
    }
}
