//! Replies that an actor sends after its handler has returned.

use std::sync::{Arc, Weak};

use super::Context;
use crate::future::Upstream;
use crate::{Future, FutureError, Process, Promise};

/// A reply that an actor owes until this is dropped, or until its caller has gone and no task may be working on it.
pub(crate) struct PendingReply(Option<Upstream>);

impl<P: Process> Context<P> {
    /// Completes `reply` with the outcome of `future`. Until then, a graceful shutdown of the node waits, and
    /// the actor does not count as idle.
    pub(crate) fn reply_later<R: Send + 'static>(&mut self, reply: Promise<R>, future: Future<R>) {
        if !future.is_pending() {
            return reply.associate(future);
        }
        let in_flight =
            (!P::REPLIES_WHEN_STOPPING && reply.is_wanted()).then(|| self.node().reply_in_flight());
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

    /// Returns a guard. While the reply is owed, a keyed actor is not idle and is not evicted.
    pub(crate) fn pending_reply(&mut self, reply: Option<Upstream>) -> Arc<PendingReply> {
        let (guard, pending) = (Arc::new(PendingReply(reply)), &mut self.extra().pending_replies);
        // The cost is amortized, like that of the growth that this may avoid.
        if pending.len() == pending.capacity() {
            pending.retain(|guard| guard.strong_count() > 0);
            pending.reserve(pending.len());
        }
        pending.push(Arc::downgrade(&guard));
        guard
    }

    pub(crate) fn has_pending_replies(&self) -> bool {
        let Some(extra) = &self.extra else { return false };
        let is_working = extra.tasks.as_ref().is_some_and(|tasks| tasks.has_one_offs());
        let mut pending = extra.pending_replies.iter().filter_map(Weak::upgrade);
        pending.any(|reply| is_working || reply.0.as_ref().is_none_or(Upstream::is_wanted))
    }
}
