//! Typed handles to local actors.

mod hooks;
#[cfg(feature = "http")]
mod requests;
mod shared;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, Weak};

use crate::mailbox::Cell;
use crate::runner::Body;
use crate::{Context, Exit, Future, Node, Process, Promise, Upid, trace};

pub(crate) use hooks::Hook;
#[cfg(feature = "remote")]
pub(crate) use hooks::Hooks;
#[cfg(feature = "http")]
pub(crate) use requests::request;
pub(crate) use shared::{AnyProcess, Id, Link, Queued, Shared, push, push_message, tell};

/// A typed handle to a local actor, used to send it messages.
///
/// A message is a closure that runs on the actor with mutable access to its state. Messages run one at a
/// time, and those from one sender run in the order they were sent. Cloning a `Pid` is cheap, and dropping it
/// does not stop the actor.
#[doc(alias("mailbox", "ActorRef", "Addr"))]
pub struct Pid<P> {
    pub(crate) shared: ProcessCell<P>,
}

/// An actor's allocation, shared by its handles, its node and its turn.
pub(crate) type ProcessCell<P> = Arc<Cell<Shared, Body<P>>>;

impl<P: Process> Pid<P> {
    /// Returns the address of the actor.
    pub fn upid(&self) -> &Upid {
        self.shared.upid()
    }

    /// Returns the node that the actor runs on.
    pub fn node(&self) -> &Node {
        &self.shared.node
    }

    /// Sends `f` to the actor's mailbox without waiting for a result. If the actor has terminated, `f` is
    /// dropped.
    ///
    /// This never waits, because the mailbox is unbounded. If a sender can outpace the actor, apply
    /// backpressure by awaiting [`Pid::ask`] instead, or use a [bounded mailbox](crate::bounded).
    #[doc(alias("cast", "do_send", "dispatch"))]
    pub fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) {
        tell(&*self.shared, move |body: &mut Body<P>| f(&mut body.process, &mut body.cx));
    }

    /// Sends `f` to the actor and returns a future of its result. The future is abandoned if the actor
    /// terminates first. Discarding the future does not prevent `f` from running.
    ///
    /// Code outside an actor can await the future. A handler cannot, so it passes the future to
    /// [`Context::run`] or attaches a callback created with [`Pid::defer`].
    #[doc(alias("call", "request"))]
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Future<R> {
        let (promise, future) = Promise::pair();
        self.tell(move |process, cx| promise.set(f(process, cx)));
        self.record_ask(&future);
        future
    }

    /// Like [`Pid::ask`], for an `f` that starts an asynchronous operation and returns its future.
    pub fn ask_future<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> Future<R> + Send + 'static,
    ) -> Future<R> {
        let (promise, future) = Promise::pair();
        self.tell(move |process, cx| promise.associate(f(process, cx)));
        self.record_ask(&future);
        future
    }

    /// Records the ask in the node's wait-for graph, if deadlock detection is enabled.
    #[inline]
    fn record_ask<R: Send + 'static>(&self, answer: &Future<R>) {
        if let Some(asks) = self.shared.node.asks()
            && let Some(probe) = answer.probe()
        {
            asks.note(&*self.shared, probe);
        }
    }

    /// Returns a callback that runs `f` on this actor with the callback's argument. Pass it to
    /// [`Future::on_any`] and similar methods, whose callbacks can run on any thread.
    pub fn defer<T: Send + 'static>(
        &self,
        f: impl Fn(&mut P, &mut Context<P>, T) + Send + Sync + 'static,
    ) -> impl Fn(T) + Send + Sync + 'static {
        let pid = self.clone();
        let f = Arc::new(f);
        let origin = trace::origin();
        move |argument| {
            let f = Arc::clone(&f);
            let _there = origin.as_deref().map(trace::Origin::enter);
            pid.tell(move |process, cx| f(process, cx, argument));
        }
    }

    /// Terminates the actor after the event it is currently handling. Queued messages are dropped, and
    /// pending asks are abandoned.
    #[doc(alias("stop", "kill"))]
    pub fn terminate(&self) {
        AnyProcess::terminate(&*self.shared, true);
    }

    /// Terminates the actor after it has handled the messages that are already queued.
    pub fn terminate_after_queued(&self) {
        AnyProcess::terminate(&*self.shared, false);
    }

    /// Returns a future that completes when the actor has terminated and its state has been dropped. An actor
    /// cannot observe its own termination this way.
    pub fn wait(&self) -> Future<()> {
        self.shared.wait()
    }

    /// Returns a future of the actor's exit reason, which completes when the actor has terminated and its
    /// state has been dropped. This also works long after the exit. The reason is [`Exit::Normal`],
    /// [`Exit::Failed`] or [`Exit::Panicked`].
    ///
    /// To receive the reason in another actor, pass the future to [`Context::run`] or use a
    /// [monitor](Context::monitor).
    pub fn exit(&self) -> Future<Exit> {
        self.shared.exit()
    }

    /// Requests a graceful shutdown. After handling the messages that are already queued, the actor runs
    /// [`Process::shutdown`], which by default terminates it immediately but can finish outstanding work
    /// first.
    pub fn shutdown(&self) {
        self.tell(|process, cx| process.shutdown(cx));
    }

    /// Returns the number of closures in the mailbox.
    pub fn queued_dispatches(&self) -> usize {
        self.shared.queued().dispatches
    }

    /// Returns the number of wire messages in the mailbox.
    pub fn queued_messages(&self) -> usize {
        self.shared.queued().messages
    }

    /// Returns the number of HTTP requests in the mailbox.
    pub fn queued_http_requests(&self) -> usize {
        self.shared.queued().http_requests
    }
}

/// A weak [`Pid`], for holders that may outlive the actor and must not keep its resources alive.
pub(crate) struct WeakPid<P>(Weak<Cell<Shared, Body<P>>>);

impl<P> WeakPid<P> {
    pub(crate) fn of(cell: &ProcessCell<P>) -> Self {
        Self(Arc::downgrade(cell))
    }

    pub(crate) fn upgrade(&self) -> Option<Pid<P>> {
        self.0.upgrade().map(|shared| Pid { shared })
    }
}

impl<P> Clone for Pid<P> {
    fn clone(&self) -> Self {
        Self { shared: Arc::clone(&self.shared) }
    }
}

/// Two handles are equal if they refer to the same actor. A later actor with the same id is a different
/// actor.
impl<P> PartialEq for Pid<P> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.shared, &other.shared)
    }
}

impl<P> Eq for Pid<P> {}

impl<P> Hash for Pid<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        Arc::as_ptr(&self.shared).addr().hash(state);
    }
}

impl<P> fmt::Display for Pid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.shared.upid().fmt(f)
    }
}

impl<P> fmt::Debug for Pid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Pid({})", self.shared.upid())
    }
}
