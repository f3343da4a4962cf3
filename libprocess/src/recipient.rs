//! Handles that hide the type of their actor.

mod service;
mod topic;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::bounded::{Ask, Capacity, Permit, Refused, Reservation, Sink};
use crate::future::awaited::Holder;
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{Address, AsyncMessageHandler, Context, Process, Promise, TimedAsk};

pub use service::ActorService;
pub use topic::{Published, Subscription, Topic};

/// One handler of an actor, without the actor's type.
trait Handler<M, R>: Send + Sync {
    /// Queues a message that needs no reply. Returns `false` if it was dropped.
    fn tell(&self, permit: Option<Permit>, message: M) -> bool;
    fn ask(&self, message: M) -> Ask<R>;
    /// Like `ask`, in a place that has been reserved or refused.
    fn ask_reserved(&self, reserved: Reservation, message: M) -> Ask<R>;
    fn ask_timeout(&self, timeout: Duration, message: M) -> TimedAsk<R>;
}

/// A mailbox, and a function that turns a message and the promise of its reply into a job for it.
struct Jobs<P, F> {
    sink: Arc<dyn Sink<P>>,
    job: F,
}

impl<P: Process, M, R: Send + 'static, F> Handler<M, R> for Jobs<P, F>
where
    F: Fn(M, Option<Promise<R>>) -> Job<P> + Send + Sync,
{
    fn tell(&self, permit: Option<Permit>, message: M) -> bool {
        self.sink.push_job(permit, Wakeup::Pool, (self.job)(message, None))
    }

    fn ask(&self, message: M) -> Ask<R> {
        let (promise, reply) = Promise::ask(Holder::Queue);
        Arc::clone(&self.sink).ask(reply, (self.job)(message, Some(promise)))
    }

    fn ask_reserved(&self, reserved: Reservation, message: M) -> Ask<R> {
        let (promise, reply) = Promise::ask(Holder::Queue);
        Arc::clone(&self.sink).ask_reserved(reserved, reply, (self.job)(message, Some(promise)))
    }

    fn ask_timeout(&self, timeout: Duration, message: M) -> TimedAsk<R> {
        let (promise, reply) = Promise::ask(Holder::Queue);
        TimedAsk::send(Arc::clone(&self.sink), timeout, reply, (self.job)(message, Some(promise)))
    }
}

/// A type-erased handle that sends messages of type `M` to one handler of an actor, which replies with `R`.
///
/// It respects the mailbox limit of the handle that it was created from. Cloning it is cheap.
///
/// ```
/// use libprocess::{Node, Process, Recipient};
///
/// struct Total(u32);
/// impl Process for Total {}
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await.unwrap();
/// let add: Recipient<u32, u32> = Recipient::new(&node.spawn(Total(0)), |total, _cx, amount| {
///     total.0 += amount;
///     total.0
/// });
/// add.send(2).await.unwrap();
/// assert_eq!(add.ask(3).await, Ok(5));
/// # }).unwrap();
/// ```
pub struct Recipient<M, R = ()> {
    mailbox: Arc<dyn Capacity>,
    handler: Arc<dyn Handler<M, R>>,
}

impl<M: Send + 'static, R: Send + 'static> Recipient<M, R> {
    /// Creates a recipient that runs `handler` on the actor for each message.
    pub fn new<P: Process>(
        actor: &impl Address<P>,
        handler: impl Fn(&mut P, &mut Context<P>, M) -> R + Send + Sync + 'static,
    ) -> Self {
        let handler = Arc::new(handler);
        Self::with_jobs(actor.mailbox().0, move |message, reply| {
            let handler = Arc::clone(&handler);
            Box::new(move |body| {
                let handle = || handler(&mut body.process, &mut body.cx, message);
                match reply {
                    Some(reply) => reply.set_with(handle),
                    None => drop(handle()),
                }
            })
        })
    }

    /// Like [`Recipient::new`], for an [async handler](AsyncMessageHandler).
    pub fn new_async<P: Process>(
        actor: &impl Address<P>,
        handler: impl AsyncMessageHandler<P, M, R>,
    ) -> Self {
        Self::with_jobs(actor.mailbox().0, move |message, reply| {
            let handler = handler.clone();
            Box::new(move |body| body.cx.queue_async_with(reply, handler, (message,)))
        })
    }

    fn with_jobs<P: Process>(
        sink: Arc<dyn Sink<P>>,
        job: impl Fn(M, Option<Promise<R>>) -> Job<P> + Send + Sync + 'static,
    ) -> Self {
        Self { mailbox: Arc::clone(&sink) as _, handler: Arc::new(Jobs { sink, job }) }
    }

    /// Sends a message like [`Address::tell`]. Returns `false` if it was dropped.
    pub fn tell(&self, message: M) -> bool {
        self.mailbox.reserve_for_tell().is_some_and(|permit| self.handler.tell(permit, message))
    }

    /// Sends a message without waiting for capacity.
    ///
    /// # Errors
    ///
    /// Returns the message in [`Refused::Full`] if the mailbox is full, and [`Refused::Ended`] if the actor has
    /// terminated.
    pub fn try_tell(&self, message: M) -> Result<(), Refused<M>> {
        self.push(self.mailbox.try_reserve(), message)
    }

    /// Sends a message, waiting for capacity like [`Address::send`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases as that method.
    pub async fn send(&self, message: M) -> Result<(), Refused<M>> {
        self.push(self.mailbox.reserve().await, message)
    }

    /// Sends a message like [`Address::ask`], and returns a future of the reply.
    pub fn ask(&self, message: M) -> Ask<R> {
        self.handler.ask(message)
    }

    /// Like [`Recipient::ask`], with the timeout and errors of [`Address::ask_timeout`].
    pub fn ask_timeout(&self, timeout: Duration, message: M) -> TimedAsk<R> {
        self.handler.ask_timeout(timeout, message)
    }

    /// Returns `true` until the actor has terminated or, for a supervised child, will not be restarted.
    pub fn is_alive(&self) -> bool {
        !self.mailbox.is_closed()
    }

    fn push(&self, reserved: Reservation, message: M) -> Result<(), Refused<M>> {
        match reserved {
            Ok(permit) => self.handler.tell(permit, message).then_some(()).ok_or(Refused::Ended),
            Err(refused) => Err(refused.with(message)),
        }
    }
}

impl<M, R> Clone for Recipient<M, R> {
    fn clone(&self) -> Self {
        Self { mailbox: Arc::clone(&self.mailbox), handler: Arc::clone(&self.handler) }
    }
}

impl<M, R> fmt::Debug for Recipient<M, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Recipient({})", self.mailbox.name())
    }
}
