//! The future of an ask with a timeout.

use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll};
use std::time::Duration;

use super::{Deadlock, Ticket, TimedAskError, TimedAskErrorKind};
use crate::bounded::{Ask, Capacity, MailboxFull, Sink};
use crate::runner::Job;
use crate::{Clock, FutureError, Process};

/// Measures the timeouts of a child until its supervisor has started, because its node is unknown.
static SYSTEM_CLOCK: LazyLock<Clock> = LazyLock::new(Clock::system);

/// The future of an [ask with a timeout](crate::Address::ask_timeout). The message is queued at once if the mailbox
/// has capacity, and otherwise while the future is polled.
///
/// # Cancel safety
///
/// A timeout, or dropping the future, withdraws a message that is still queued, which frees its closure and its place
/// in a bounded mailbox. A handler that has started runs to its end, unless [`TimedAsk::cancel_on_drop`] was called.
#[must_use = "dropping this future withdraws the message"]
pub struct TimedAsk<R> {
    /// `None` once the future has completed. The ask is dropped first, so that nobody waits for the reply when the
    /// message is dropped, and it does not count as lost.
    attempt: Option<(Ask<R>, Deadline)>,
}

struct Deadline {
    mailbox: Arc<dyn Capacity>,
    ticket: Arc<Ticket>,
    timeout: Duration,
}

impl<R> TimedAsk<R> {
    pub(crate) fn send<P: Process>(
        sink: Arc<dyn Sink<P>>,
        timeout: Duration,
        reply: crate::Future<R>,
        job: Job<P>,
    ) -> Self {
        let sink = sink.choose().unwrap_or(sink);
        let deadline = Deadline::start(Arc::clone(&sink) as _, timeout);
        let ticket = Arc::clone(&deadline.ticket);
        let push = Box::new(move |permit| sink.push_ask(permit, ticket, job));
        Self { attempt: Some((Ask::send(Arc::clone(&deadline.mailbox), reply, None, push), deadline)) }
    }

    /// Makes a timeout, or dropping the future, also cancel a handler that has started. An async handler is dropped
    /// at its current `await`, and a future that a handler returned is [discarded](crate::Future::discard).
    pub fn cancel_on_drop(self) -> Self {
        Self { attempt: self.attempt.map(|(ask, deadline)| (ask.cancel_on_drop(), deadline)) }
    }
}

impl Deadline {
    fn start(mailbox: Arc<dyn Capacity>, timeout: Duration) -> Self {
        let ticket = Arc::<Ticket>::default();
        if let Some(node) = mailbox.node() {
            ticket.set_timeout(node.clock(), timeout);
        } else {
            ticket.set_timeout(&SYSTEM_CLOCK, timeout);
            let ticket = Arc::clone(&ticket);
            mailbox.on_adoption(Box::new(move |node| ticket.set_timeout(node.clock(), timeout)));
        }
        Self { mailbox, ticket, timeout }
    }

    /// Withdraws the message, and returns the error for a reply that has failed or, with `None`, is overdue.
    fn error(&self, cx: &Context<'_>, cause: Option<FutureError>) -> TimedAskError {
        let has_started = !self.ticket.withdraw();
        let kind = match cause {
            None => TimedAskErrorKind::Timeout(self.timeout),
            Some(FutureError::Failed(failure)) if has_started => TimedAskErrorKind::Failed(failure),
            Some(ref error) if error.downcast_ref::<MailboxFull>().is_some() => {
                TimedAskErrorKind::MailboxFull
            }
            Some(ref error) if let Some(deadlock) = error.downcast_ref::<Deadlock>() => {
                TimedAskErrorKind::Cycle(deadlock.actors.clone())
            }
            Some(_) if let Some(failure) = self.ticket.start_failure() => TimedAskErrorKind::Failed(failure),
            Some(_) if !has_started && self.ticket.poll_expired(cx.waker()) => {
                TimedAskErrorKind::Timeout(self.timeout)
            }
            Some(FutureError::Failed(failure)) => TimedAskErrorKind::Failed(failure),
            Some(FutureError::Abandoned | FutureError::Discarded) => TimedAskErrorKind::Abandoned,
        };
        TimedAskError { recipient: self.mailbox.name(), kind, has_started }
    }
}

impl Drop for Deadline {
    fn drop(&mut self) {
        self.ticket.close();
    }
}

impl<R> Future for TimedAsk<R> {
    type Output = Result<R, TimedAskError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let Some((ask, deadline)) = &mut self.attempt else { return Poll::Pending };
        let outcome = match Pin::new(&mut *ask).poll(cx) {
            Poll::Ready(outcome) => outcome.map_err(|error| deadline.error(cx, Some(error))),
            Poll::Pending if !ask.has_ended() && deadline.ticket.poll_expired(cx.waker()) => {
                Err(deadline.error(cx, None))
            }
            Poll::Pending => return Poll::Pending,
        };
        self.attempt = None;
        Poll::Ready(outcome)
    }
}

impl<R> fmt::Debug for TimedAsk<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let timeout = self.attempt.as_ref().map(|(_, deadline)| deadline.timeout);
        f.debug_struct("TimedAsk").field("timeout", &timeout).finish_non_exhaustive()
    }
}
