//! The future of an ask through any handle.

use std::error::Error;
use std::fmt;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

use parking_lot::Mutex;

use super::{Capacity, Push, Refused, Sending};
use crate::address::Ticket;
use crate::{Failure, FutureError};

/// The future of [`Address::ask`](crate::Address::ask). The message is queued at once if the mailbox has capacity,
/// and otherwise while the future is polled.
///
/// It fails with [`MailboxFull`](super::MailboxFull) if the mailbox rejects the message, and with
/// [`Deadlock`](crate::Deadlock) if it could never be answered. It is [abandoned](FutureError::Abandoned) if the
/// actor terminates first or the message is evicted.
///
/// # Cancel safety
///
/// If it is dropped while waiting for capacity, nothing is sent. Afterward the handler runs anyway, unless
/// [`Ask::withdraw_on_drop`] or [`Ask::cancel_on_drop`] was called.
#[must_use = "the message may not be sent until the future is polled"]
pub struct Ask<R> {
    reply: crate::Future<R>,
    /// `None` if the message went straight into the unbounded mailbox of an actor.
    route: Option<Route>,
    on_drop: OnDrop,
}

struct Route {
    mailbox: Arc<dyn Capacity>,
    delivery: Delivery,
    /// Present if a withdrawal frees the message and its place at once.
    ticket: Option<Arc<Ticket>>,
}

enum Delivery {
    /// The mutex only makes the type `Sync`, and is never locked.
    WaitsForCapacity(Mutex<Sending>),
    /// A refusal drops the message, which abandons the reply.
    Done(Result<(), Refused<()>>),
}

/// What becomes of the handler when its caller goes away.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum OnDrop {
    Run,
    SkipIfQueued,
    Cancel,
}

impl<R> Ask<R> {
    /// Wraps the reply to a message that needs no delivery.
    #[inline]
    pub(crate) fn of(reply: crate::Future<R>) -> Self {
        Self { reply, route: None, on_drop: OnDrop::Run }
    }

    /// The reverse of [`Ask::of`].
    #[inline]
    pub(crate) fn into_reply(mut self) -> crate::Future<R> {
        self.reply.take()
    }

    /// Queues a message with `push`, at once if there is space.
    pub(crate) fn send(
        mailbox: Arc<dyn Capacity>,
        reply: crate::Future<R>,
        ticket: Option<Arc<Ticket>>,
        push: Push,
    ) -> Self {
        let delivery = Delivery::begin(&mailbox, push);
        Self { reply, route: Some(Route { mailbox, delivery, ticket }), on_drop: OnDrop::Run }
    }

    /// Wraps the reply to a message that `mailbox` has already accepted or refused.
    pub(crate) fn sent(
        mailbox: Arc<dyn Capacity>,
        reply: crate::Future<R>,
        ticket: Option<Arc<Ticket>>,
        sent: Result<(), Refused<()>>,
    ) -> Self {
        let delivery = Delivery::Done(sent);
        Self { reply, route: Some(Route { mailbox, delivery, ticket }), on_drop: OnDrop::Run }
    }

    /// Makes dropping the future skip the handler if it is still queued. A handler that has started finishes.
    pub fn withdraw_on_drop(mut self) -> Self {
        self.on_drop = self.on_drop.max(OnDrop::SkipIfQueued);
        self
    }

    /// Makes dropping the future cancel the handler, like [`Future::cancel_on_drop`](crate::Future::cancel_on_drop).
    pub fn cancel_on_drop(mut self) -> Self {
        self.on_drop = OnDrop::Cancel;
        self
    }

    /// Returns whether the reply has arrived, even if the task has to yield before it may take it.
    pub(crate) fn has_ended(&self) -> bool {
        self.reply.has_ended()
    }
}

impl Delivery {
    fn begin(mailbox: &Arc<dyn Capacity>, push: Push) -> Self {
        match mailbox.deliver_now(push) {
            Ok(sent) => Self::Done(sent),
            Err(push) => {
                let mailbox = Arc::clone(mailbox);
                Self::WaitsForCapacity(Mutex::new(Box::pin(async move { mailbox.deliver(push).await })))
            }
        }
    }
}

impl Route {
    /// Frees the message, if it is still queued.
    fn close(self) {
        if let Some(ticket) = self.ticket {
            ticket.close();
        }
    }

    fn poll_delivery(&mut self, cx: &mut Context<'_>) {
        let Delivery::WaitsForCapacity(sending) = &mut self.delivery else { return };
        if self.ticket.as_ref().is_some_and(|ticket| ticket.poll_start_failure(cx.waker())) {
            self.delivery = Delivery::Done(Err(Refused::Ended));
        } else if let Poll::Ready(sent) = sending.get_mut().as_mut().poll(cx) {
            self.delivery = Delivery::Done(sent);
        }
    }

    /// Replaces an abandoned reply with the reason, if that is known.
    fn explain(&self, error: FutureError) -> FutureError {
        match (&error, &self.delivery) {
            (FutureError::Abandoned, Delivery::Done(Err(Refused::Full(())))) => self.mailbox.full_error(),
            (FutureError::Abandoned, _)
                if let Some(cause) = self.ticket.as_ref().and_then(|it| it.start_failure()) =>
            {
                FutureError::Failed(NotRun(cause).into())
            }
            _ => error,
        }
    }
}

/// The error of an ask whose actor could not be started.
#[derive(Debug)]
struct NotRun(Failure);

impl fmt::Display for NotRun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}; the handler has not run", self.0)
    }
}

impl Error for NotRun {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        self.0.error().source()
    }
}

impl<R> Future for Ask<R> {
    type Output = Result<R, FutureError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        let Self { reply, route: Some(route), .. } = &mut *self else {
            return Pin::new(&mut self.reply).poll(cx);
        };
        if !reply.has_ended() {
            route.poll_delivery(cx);
        }
        if reply.has_ended() {
            // A loop that retries a refused ask at once must let other tasks run.
            ready!(tokio::task::coop::poll_proceed(cx)).made_progress();
        }
        let outcome = ready!(reply.poll_in(cx, &|| Some(Arc::downgrade(&route.mailbox) as _)));
        let outcome = outcome.map_err(|error| route.explain(error));
        if let Some(route) = self.route.take().filter(|_| outcome.is_err()) {
            route.close();
        }
        Poll::Ready(outcome)
    }
}

impl<R> Drop for Ask<R> {
    #[inline]
    fn drop(&mut self) {
        match self.on_drop {
            OnDrop::Run => return,
            OnDrop::SkipIfQueued => self.reply.withdraw(),
            OnDrop::Cancel => self.reply.cancel(),
        }
        // Nobody waits for the reply when the message is dropped, so it does not count as lost.
        drop(self.reply.take());
        if let Some(route) = self.route.take() {
            route.close();
        }
    }
}

impl<R> fmt::Debug for Ask<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Ask").field(&self.reply.state()).finish()
    }
}
