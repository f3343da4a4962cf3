//! The sending interface that all local handles share.

mod cycle;
mod deadlock;
mod error;
mod retry;
mod ticket;
mod timed_ask;
pub(crate) mod waits;

use std::sync::Arc;
use std::time::Duration;

use crate::bounded::{Ask, BoundedPid, Capacity, Refused, Sending, Sink};
use crate::future::awaited::Holder;
use crate::pid::{self, AnyProcess};
use crate::runner::Body;
use crate::runtime::Wakeup;
use crate::supervision::{Child, Handle};
use crate::{AsyncHandler, Context, Future, Pid, Process, Promise};

pub(crate) use deadlock::Detector;
pub use error::{Deadlock, TimedAskError, TimedAskErrorKind};
pub use retry::Retryable;
pub(crate) use sealed::Mailbox;
pub(crate) use ticket::Ticket;
pub use timed_ask::TimedAsk;

/// A handle that sends closures to an actor of type `P`. This trait is sealed.
///
/// | Handle | A message goes to |
/// |---|---|
/// | [`Pid`], [`BoundedPid`] | the actor |
/// | [`Child`] | the current instance of a supervised actor |
/// | [`Group`](crate::Group) | the next member, round-robin |
/// | [`Pool`](crate::pool::Pool) | the first worker that is idle |
/// | [`KeyedPid`](crate::keyed::KeyedPid) | the actor of one key, which is started if necessary |
///
/// A handler that has started finishes, whatever becomes of its caller, unless the caller opts in with
/// `cancel_on_drop`. Asks that wait for each other do not hang: one of them fails with a [`Deadlock`].
///
/// ```
/// use std::time::Duration;
///
/// use libprocess::TimedAskError;
/// use libprocess::bounded::Bound;
/// use libprocess::prelude::*;
///
/// struct Counter(u32);
/// impl Process for Counter {}
///
/// async fn increment(counter: &impl Address<Counter>) -> Result<u32, TimedAskError> {
///     let add = |counter: &mut Counter, _cx: &mut Context<Counter>| {
///         counter.0 += 1;
///         counter.0
///     };
///     counter.ask_timeout(Duration::from_secs(30), add).await
/// }
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await.unwrap();
/// assert_eq!(increment(&node.spawn(Counter(0))).await, Ok(1));
/// assert_eq!(increment(&node.spawn_bounded(Counter(6), Bound::wait(8))).await, Ok(7));
/// # }).unwrap();
/// ```
#[doc(alias("Sender", "ActorRef"))]
pub trait Address<P> {
    #[doc(hidden)]
    fn mailbox(&self) -> Mailbox<P>;

    /// Returns the mailbox for one message.
    #[doc(hidden)]
    fn next_mailbox(&self) -> Mailbox<P> {
        let Mailbox(sink) = self.mailbox();
        Mailbox(sink.choose().unwrap_or(sink))
    }

    /// Queues an ask whose handler completes the reply itself.
    #[doc(hidden)]
    fn request<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>, Promise<R>) + Send + 'static,
    ) -> Ask<R>
    where
        Self: Sized,
        P: Process,
    {
        let (promise, reply) = Promise::ask(Holder::Queue);
        self.mailbox().0.ask(reply, Box::new(|body| f(&mut body.process, &mut body.cx, promise)))
    }

    /// Sends `f` without waiting, and returns whether it is queued. If the mailbox is full or no actor will handle
    /// `f`, it becomes a [dead letter](crate::DeadLetter). To wait for capacity, use [`send`](Address::send).
    fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> bool
    where
        Self: Sized,
        P: Process,
    {
        self.mailbox().0.tell(Box::new(|body| f(&mut body.process, &mut body.cx)))
    }

    /// Like [`Address::tell`], for an [async handler](AsyncHandler).
    fn tell_async(&self, f: impl AsyncHandler<P, ()>) -> bool
    where
        Self: Sized,
        P: Process,
    {
        self.tell(|_, cx| cx.queue_async(None, f))
    }

    /// Sends `f` and returns a future of its result. If the mailbox is full, the future waits for
    /// capacity.
    fn ask<R: Send + 'static>(&self, f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static) -> Ask<R>
    where
        Self: Sized,
        P: Process,
    {
        self.request(|process, cx, reply| reply.set_with(|| f(process, cx)))
    }

    /// Like [`Address::ask`], for an [async handler](AsyncHandler).
    fn ask_async<R: Send + 'static>(&self, f: impl AsyncHandler<P, R>) -> Ask<R>
    where
        Self: Sized,
        P: Process,
    {
        self.request(|_, cx, reply| cx.queue_async(Some(reply), f))
    }

    /// Like [`Address::ask`], for an `f` that starts an operation and returns its future. The actor handles other
    /// messages in the meantime.
    fn ask_future<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> Future<R> + Send + 'static,
    ) -> Ask<R>
    where
        Self: Sized,
        P: Process,
    {
        self.request(|process, cx, reply| defer(process, cx, reply, f))
    }

    /// Sends `f` without waiting for capacity. Success means that it is queued.
    ///
    /// # Errors
    ///
    /// Returns [`Refused::Full`] if the mailbox is full, and [`Refused::Ended`] if no actor will handle `f`.
    fn try_tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> Result<(), Refused<()>>
    where
        Self: Sized,
        P: Process,
    {
        let Mailbox(sink) = self.mailbox();
        let permit = <dyn Capacity>::try_reserve(&*sink)?;
        let queued = sink.push_job(permit, Wakeup::Pool, Box::new(|body| f(&mut body.process, &mut body.cx)));
        if queued { Ok(()) } else { Err(Refused::Ended) }
    }

    /// Sends `f`, waiting for capacity if the mailbox is [bounded](crate::bounded::Bound::wait). Nothing is sent
    /// until the future is polled.
    ///
    /// # Errors
    ///
    /// Returns [`Refused::Full`] if a full mailbox rejects messages, and [`Refused::Ended`] if no actor will
    /// handle `f`.
    #[must_use = "nothing is sent until the future is polled"]
    fn send(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> Sending
    where
        Self: Sized,
        P: Process,
    {
        self.mailbox().0.send(Box::new(|body| f(&mut body.process, &mut body.cx)))
    }

    /// Like [`Address::send`], for an [async handler](AsyncHandler).
    ///
    /// # Errors
    ///
    /// Fails in the same cases.
    #[must_use = "nothing is sent until the future is polled"]
    fn send_async(&self, f: impl AsyncHandler<P, ()>) -> Sending
    where
        Self: Sized,
        P: Process,
    {
        self.send(|_, cx| cx.queue_async(None, f))
    }

    /// Sends `f` and returns a future of its result, which fails after `timeout` on the node's clock. The timeout
    /// includes the wait for capacity. The [error](TimedAskError) says whether `f` may have run.
    #[doc(alias("call", "timeout", "deadline"))]
    fn ask_timeout<R: Send + 'static>(
        &self,
        timeout: Duration,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> TimedAsk<R>
    where
        Self: Sized,
        P: Process,
    {
        timed(self.mailbox(), timeout, |process, cx, reply| reply.set_with(|| f(process, cx)))
    }

    /// Like [`Address::ask_timeout`], for an [async handler](AsyncHandler). A handler that has started runs to its
    /// end despite the timeout, unless you call [`TimedAsk::cancel_on_drop`].
    fn ask_async_timeout<R: Send + 'static>(
        &self,
        timeout: Duration,
        f: impl AsyncHandler<P, R>,
    ) -> TimedAsk<R>
    where
        Self: Sized,
        P: Process,
    {
        timed(self.mailbox(), timeout, |_, cx, reply| cx.queue_async(Some(reply), f))
    }

    /// Like [`Address::ask_future`], with the timeout and errors of [`Address::ask_timeout`].
    fn ask_future_timeout<R: Send + 'static>(
        &self,
        timeout: Duration,
        f: impl FnOnce(&mut P, &mut Context<P>) -> Future<R> + Send + 'static,
    ) -> TimedAsk<R>
    where
        Self: Sized,
        P: Process,
    {
        timed(self.mailbox(), timeout, |process, cx, reply| defer(process, cx, reply, f))
    }
}

/// Like [`Address::request`], with a timeout.
fn timed<P: Process, R: Send + 'static>(
    Mailbox(sink): Mailbox<P>,
    timeout: Duration,
    f: impl FnOnce(&mut P, &mut Context<P>, Promise<R>) + Send + 'static,
) -> TimedAsk<R> {
    let (promise, reply) = Promise::ask(Holder::Queue);
    TimedAsk::send(sink, timeout, reply, Box::new(|body| f(&mut body.process, &mut body.cx, promise)))
}

/// Runs a handler that returns the future of its reply.
fn defer<P: Process, R: Send + 'static>(
    process: &mut P,
    cx: &mut Context<P>,
    reply: Promise<R>,
    f: impl FnOnce(&mut P, &mut Context<P>) -> Future<R>,
) {
    if reply.is_canceled() {
        return;
    }
    let later = f(process, cx);
    let deferred = (!later.has_ended()).then(|| reply.downgrade());
    cx.reply_later(reply, later);
    if let Some(deferred) = deferred {
        deferred.note_deferred();
    }
}

mod sealed {
    pub struct Mailbox<P>(pub(crate) std::sync::Arc<dyn super::Sink<P>>);
}

/// An unbounded mailbox needs no reservation, so a closure goes straight into it, unboxed.
impl<P: Process> Address<P> for Pid<P> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(Arc::clone(&self.shared) as _)
    }

    #[inline]
    fn request<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>, Promise<R>) + Send + 'static,
    ) -> Ask<R> {
        let (promise, reply) = Promise::ask(Holder::Mailbox(self.shared.identity()));
        let handler = |body: &mut Body<P>| f(&mut body.process, &mut body.cx, promise);
        pid::tell(&*self.shared, Wakeup::Nearby, handler);
        Ask::of(reply)
    }

    #[inline]
    fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> bool {
        pid::tell(&*self.shared, Wakeup::Pool, |body: &mut Body<P>| f(&mut body.process, &mut body.cx))
    }

    #[inline]
    fn try_tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) -> Result<(), Refused<()>> {
        if Address::tell(self, f) { Ok(()) } else { Err(Refused::Ended) }
    }
}

impl<P: Process> Address<P> for BoundedPid<P> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(Arc::clone(&self.bounded) as _)
    }
}

impl<P: Process, H: Handle<P>> Address<P> for Child<P, H> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(self.sink())
    }
}
