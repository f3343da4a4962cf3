//! Handles that hide the type of their actor.

mod service;
mod topic;

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::address::Ticket;
use crate::bounded::{Ask, Capacity, Permit, Refused, Sink};
use crate::runner::Job;
use crate::runtime::Wakeup;
use crate::{Address, AsyncMessageHandler, Context, Process, Promise, TimedAsk};

pub use service::ActorService;
pub use topic::{Published, Subscription, Topic};

/// Queues a message, with the promise of its reply if there is one. Returns `false` if it was dropped.
type Deliver<M, R> = dyn Fn(Option<Permit>, M, Option<Reply<R>>) -> bool + Send + Sync;

struct Reply<R> {
    promise: Promise<R>,
    /// Present if the ask has a timeout.
    ticket: Option<Arc<Ticket>>,
}

impl<R> From<Promise<R>> for Reply<R> {
    fn from(promise: Promise<R>) -> Self {
        Self { promise, ticket: None }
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
    deliver: Arc<Deliver<M, R>>,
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
        Self {
            mailbox: Arc::clone(&sink) as _,
            deliver: Arc::new(move |permit, message, reply| {
                let Some(Reply { promise, ticket }) = reply else {
                    return sink.push_job(permit, Wakeup::Pool, job(message, None));
                };
                let job = job(message, Some(promise));
                match ticket {
                    Some(ticket) => sink.push_ask(permit, ticket, job),
                    None => sink.push_job(permit, Wakeup::Nearby, job),
                }
            }),
        }
    }

    /// Sends a message like [`Address::tell`]. Returns `false` if it was dropped.
    pub fn tell(&self, message: M) -> bool {
        self.mailbox.reserve_for_tell().is_some_and(|permit| (self.deliver)(permit, message, None))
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

    /// Sends a message, waiting for capacity, and waits for the reply.
    pub fn ask(&self, message: M) -> Ask<R> {
        let ((promise, reply), deliver) = (Promise::reply(), Arc::clone(&self.deliver));
        Ask::new(Arc::clone(&self.mailbox), reply, move |permit| {
            deliver(permit, message, Some(promise.into()))
        })
    }

    /// Like [`Recipient::ask`], with the timeout and errors of [`Address::ask_timeout`].
    pub fn ask_timeout(&self, timeout: Duration, message: M) -> TimedAsk<R> {
        let (promise, future) = Promise::reply();
        let ticket = Arc::<Ticket>::default();
        let reply = Reply { promise, ticket: Some(Arc::clone(&ticket)) };
        let deliver = Arc::clone(&self.deliver);
        let push = Box::new(move |permit| deliver(permit, message, Some(reply)));
        TimedAsk::new(Arc::clone(&self.mailbox), timeout, ticket, push, future)
    }

    /// Returns `true` until the actor has terminated or, for a supervised child, will not be restarted.
    pub fn is_alive(&self) -> bool {
        !self.mailbox.is_closed()
    }

    fn push(&self, reserved: Result<Option<Permit>, Refused<()>>, message: M) -> Result<(), Refused<M>> {
        match reserved {
            Ok(permit) => (self.deliver)(permit, message, None).then_some(()).ok_or(Refused::Ended),
            Err(refused) => Err(refused.with(message)),
        }
    }
}

impl<M, R> Clone for Recipient<M, R> {
    fn clone(&self) -> Self {
        Self { mailbox: Arc::clone(&self.mailbox), deliver: Arc::clone(&self.deliver) }
    }
}

impl<M, R> fmt::Debug for Recipient<M, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Recipient({})", self.mailbox.name())
    }
}
