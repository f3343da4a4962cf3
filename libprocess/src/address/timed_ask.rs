//! The future of an ask with a timeout.

use std::fmt;
use std::pin::Pin;
use std::sync::{Arc, LazyLock};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use parking_lot::Mutex;

use super::waits::{self, Wait};
use super::{Sending, Ticket, TimedAskError, TimedAskErrorKind};
use crate::bounded::{Capacity, Push, Refused, Sink};
use crate::future::Probe;
use crate::runner::Job;
use crate::runtime::poll_budget;
use crate::{Clock, FutureError, Process};

/// Measures the timeouts of a child until its supervisor has started, because its node is unknown.
static SYSTEM_CLOCK: LazyLock<Clock> = LazyLock::new(Clock::system);

/// The future of an [ask with a timeout](crate::Address::ask_timeout).
///
/// The message is queued at once if the mailbox has capacity, and otherwise while the future is polled. If an async
/// handler awaits the future, and the recipient in turn waits for that handler's actor through such asks, it fails
/// at once with [`TimedAskErrorKind::Cycle`]. A handler counts as waiting for an ask from its first poll until it is
/// dropped, even in a `select!` that another branch could end.
///
/// # Cancel safety
///
/// A timeout, or dropping the future, withdraws a message that is still queued, which frees its closure and its place
/// in a bounded mailbox. A handler that has started runs to
/// its end, unless [`TimedAsk::cancel_on_drop`] was called.
#[must_use = "dropping this future withdraws the message"]
pub struct TimedAsk<R> {
    /// `None` once the future has completed.
    attempt: Option<Attempt>,
    reply: crate::Future<R>,
    /// The outcome of a failed ask, while the task yields.
    error: Option<Box<TimedAskError>>,
    cancels: bool,
}

/// The part of a [`TimedAsk`] that does not depend on its reply.
struct Attempt {
    mailbox: Arc<dyn Capacity>,
    ticket: Arc<Ticket>,
    timeout: Duration,
    delivery: Delivery,
    wait: Option<Wait>,
}

enum Delivery {
    /// The mutex only makes the type `Sync`, and is never locked.
    WaitsForCapacity(Mutex<Sending>),
    Queued,
    Refused(Refused<()>),
}

impl<R> TimedAsk<R> {
    pub(super) fn send<P: Process>(
        sink: Arc<dyn Sink<P>>,
        timeout: Duration,
        ticket: Arc<Ticket>,
        job: Job<P>,
        reply: crate::Future<R>,
    ) -> Self {
        let mailbox = Arc::clone(&sink);
        let push = pusher(sink, Arc::clone(&ticket), job);
        Self::new(mailbox, timeout, ticket, push, reply)
    }

    /// `push` must queue a job that is [guarded](Ticket::guard) by `ticket`.
    pub(crate) fn new(
        mailbox: Arc<dyn Capacity>,
        timeout: Duration,
        ticket: Arc<Ticket>,
        push: Push,
        reply: crate::Future<R>,
    ) -> Self {
        Self {
            attempt: Some(Attempt::begin(mailbox, timeout, ticket, push)),
            reply,
            error: None,
            cancels: false,
        }
    }

    /// Makes a timeout, or dropping the future, also cancel a handler that has started. An async handler is dropped
    /// at its current `await`, and a future that a handler returned is [discarded](crate::Future::discard).
    pub fn cancel_on_drop(mut self) -> Self {
        self.cancels = true;
        self
    }

    fn end(&mut self) {
        let Some(attempt) = self.attempt.take() else { return };
        attempt.ticket.withdraw();
        if self.cancels {
            self.reply.cancel();
        }
        // Nobody waits for the reply when the message is dropped, so it does not count as lost.
        self.reply = crate::Future::from(Err(FutureError::Discarded));
        drop(attempt);
    }

    /// Charges the task's budget for an error, so that a loop that retries at once lets other tasks run.
    fn poll_error(&mut self, cx: &mut Context<'_>) -> Poll<Result<R, TimedAskError>> {
        ready!(poll_budget(cx));
        ready!(tokio::task::coop::poll_proceed(cx)).made_progress();
        self.error.take().map_or(Poll::Pending, |error| Poll::Ready(Err(*error)))
    }
}

fn pusher<P: Process>(sink: Arc<dyn Sink<P>>, ticket: Arc<Ticket>, job: Job<P>) -> Push {
    Box::new(move |permit| sink.push_ask(permit, ticket, job))
}

impl Attempt {
    fn begin(mailbox: Arc<dyn Capacity>, timeout: Duration, ticket: Arc<Ticket>, push: Push) -> Self {
        if let Some(node) = mailbox.node() {
            ticket.set_timeout(node.clock(), timeout);
        } else {
            ticket.set_timeout(&SYSTEM_CLOCK, timeout);
            let ticket = Arc::clone(&ticket);
            mailbox.on_adoption(Box::new(move |node| ticket.set_timeout(node.clock(), timeout)));
        }
        let delivery = Delivery::begin(&mailbox, push);
        Self { mailbox, ticket, timeout, delivery, wait: None }
    }

    /// Continues to wait for capacity.
    fn poll_delivery(&mut self, cx: &mut Context<'_>) {
        if let Delivery::WaitsForCapacity(sending) = &mut self.delivery
            && let Poll::Ready(sent) = sending.get_mut().as_mut().poll(cx)
        {
            self.delivery = sent.map_or_else(Delivery::Refused, |()| Delivery::Queued);
        }
    }

    /// Returns the reason to stop waiting for a reply that is pending, if there is one.
    fn poll_failure(
        &mut self,
        cx: &Context<'_>,
        probe: &dyn Fn() -> Option<Probe>,
    ) -> Option<TimedAskErrorKind> {
        if self.ticket.poll_expired(cx.waker()) {
            return Some(TimedAskErrorKind::Timeout(self.timeout));
        }
        let cycle = waits::record(&mut self.wait, &self.mailbox, &self.ticket, probe).err();
        cycle.map(TimedAskErrorKind::Cycle)
    }

    /// Returns the reason why the reply has completed without a value.
    fn explain(&self, cx: &Context<'_>, error: FutureError) -> TimedAskErrorKind {
        if let FutureError::Failed(failure) = error {
            return TimedAskErrorKind::Failed(failure);
        }
        if matches!(self.delivery, Delivery::Refused(Refused::Full(()))) {
            return TimedAskErrorKind::MailboxFull;
        }
        if self.ticket.poll_expired(cx.waker()) && self.ticket.withdraw() {
            return TimedAskErrorKind::Timeout(self.timeout);
        }
        let start_failure = self.mailbox.start_failure().filter(|_| self.ticket.withdraw());
        start_failure.map_or(TimedAskErrorKind::Abandoned, TimedAskErrorKind::Failed)
    }

    fn error(&self, kind: TimedAskErrorKind) -> TimedAskError {
        TimedAskError { recipient: self.mailbox.name(), kind, has_started: !self.ticket.withdraw() }
    }
}

impl Delivery {
    /// A refusal drops `push`, which abandons the reply.
    fn begin(mailbox: &Arc<dyn Capacity>, push: Push) -> Self {
        match mailbox.deliver_now(push) {
            Ok(Ok(())) => Self::Queued,
            Ok(Err(refused)) => Self::Refused(refused),
            Err(push) => {
                let mailbox = Arc::clone(mailbox);
                Self::WaitsForCapacity(Mutex::new(Box::pin(async move { mailbox.deliver(push).await })))
            }
        }
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        self.ticket.close();
    }
}

impl<R: Send + 'static> Future for TimedAsk<R> {
    type Output = Result<R, TimedAskError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let Self { attempt: Some(attempt), reply, .. } = &mut *self else { return self.poll_error(cx) };
        attempt.poll_delivery(cx);
        let outcome = match Pin::new(&mut *reply).poll(cx) {
            Poll::Ready(Ok(value)) => Ok(value),
            Poll::Ready(Err(error)) => Err(attempt.explain(cx, error)),
            // The reply is ready, but the task has to yield first.
            Poll::Pending if !reply.is_pending() => return Poll::Pending,
            Poll::Pending => match attempt.poll_failure(cx, &|| reply.probe()) {
                Some(kind) => Err(kind),
                None => return Poll::Pending,
            },
        };
        let outcome = outcome.map_err(|kind| attempt.error(kind));
        self.end();
        match outcome {
            Ok(value) => Poll::Ready(Ok(value)),
            Err(error) => {
                self.error = Some(Box::new(error));
                self.poll_error(cx)
            }
        }
    }
}

impl<R> Drop for TimedAsk<R> {
    fn drop(&mut self) {
        self.end();
    }
}

impl<R> fmt::Debug for TimedAsk<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let timeout = self.attempt.as_ref().map(|attempt| attempt.timeout);
        f.debug_struct("TimedAsk").field("timeout", &timeout).finish_non_exhaustive()
    }
}
