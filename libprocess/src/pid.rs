//! Typed handles to local actors.

mod enqueue;
mod hooks;
mod lifecycle;
pub(crate) mod lineage;
#[cfg(feature = "http")]
mod requests;
mod shared;
mod stop_limit;
mod stop_progress;
mod transitions;
mod weak;

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use crate::bounded::Refused;
use crate::mailbox::Cell;
use crate::runner::Body;
use crate::{Address, AsyncHandler, Context, Exit, Future, FutureError, Node, Process, Promise, Upid, trace};

pub(crate) use enqueue::{Pushed, notify, push, push_message, push_token, push_waking, tell};
pub(crate) use hooks::Hook;
#[cfg(feature = "remote")]
pub(crate) use hooks::{Hooks, call_hooks};
pub(crate) use lifecycle::Stage;
#[cfg(feature = "http")]
pub(crate) use requests::request;
pub(crate) use shared::{AnyProcess, Id, Link, Queued, Shared};
pub(crate) use stop_progress::{RunningStart, RunningStops, StopProgress};
pub(crate) use transitions::{Start, Supervision, Transitions, supervise};
pub use weak::WeakPid;

/// A typed handle to a local actor, used to send it messages.
///
/// A message is a closure that runs on the actor with mutable access to its state. Messages run one at a
/// time, and those from one sender run in the order they were sent. Cloning a `Pid` is cheap, and dropping it
/// does not stop the actor. [`Address`] has further ways to send, such as asks with a timeout.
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
    /// dropped as a [dead letter](crate::DeadLetter).
    ///
    /// This never waits, because the mailbox is unbounded. If a sender can outpace the actor, apply
    /// backpressure by awaiting [`Pid::ask`] instead, or use a [bounded mailbox](crate::bounded).
    #[doc(alias("cast", "do_send", "dispatch"))]
    pub fn tell(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) {
        Address::tell(self, f);
    }

    /// Like [`Pid::tell`], but reports a terminated actor. Success means that `f` is queued; if the actor exits
    /// before running it, it becomes a [dead letter](crate::DeadLetter).
    ///
    /// # Errors
    ///
    /// Returns [`Refused::Ended`] if the actor has terminated.
    pub fn try_tell(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    ) -> Result<(), Refused<()>> {
        Address::try_tell(self, f)
    }

    /// Like [`Pid::tell`], for an [async handler](AsyncHandler). Later messages wait until it has finished.
    pub fn tell_async(&self, f: impl AsyncHandler<P, ()>) {
        Address::tell_async(self, f);
    }

    /// Sends one of the actor's own callbacks, which is not a dead letter if it is lost.
    pub(crate) fn notify(&self, f: impl FnOnce(&mut P, &mut Context<P>) + Send + 'static) {
        notify(&*self.shared, move |body: &mut Body<P>| f(&mut body.process, &mut body.cx));
    }

    /// Sends `f` to the actor and returns a future of its result. The future is abandoned if the actor
    /// terminates first, and fails if it is part of a [`Deadlock`](crate::Deadlock). Discarding the future does not
    /// prevent `f` from running, but [`Future::cancel_on_drop`] does.
    ///
    /// Async code can await the future. A synchronous handler cannot, so it passes the future to
    /// [`Context::spawn`] or attaches a callback created with [`Pid::defer`].
    #[doc(alias("call", "request"))]
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Future<R> {
        Address::ask(self, f).into_reply()
    }

    /// Like [`Pid::ask`], for an [async handler](AsyncHandler). Later messages wait until it has finished.
    ///
    /// # Cancel safety
    ///
    /// Dropping the future does not affect the handler. [Discarding](Future::discard) it, or dropping it after
    /// [`Future::cancel_on_drop`], skips a queued handler and drops a running one at its current `await`.
    pub fn ask_async<R: Send + 'static>(&self, f: impl AsyncHandler<P, R>) -> Future<R> {
        Address::ask_async(self, f).into_reply()
    }

    /// Like [`Pid::ask`], for an `f` that starts an asynchronous operation and returns its future. The actor
    /// handles other messages in the meantime.
    pub fn ask_future<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> Future<R> + Send + 'static,
    ) -> Future<R> {
        Address::ask_future(self, f).into_reply()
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
            pid.notify(move |process, cx| f(process, cx, argument));
        }
    }

    /// Returns a future of this handle that completes once [`Process::on_start`] has succeeded. If the actor
    /// exits before that, the future fails with the reason, and the actor's id is free again.
    ///
    /// For a [supervisor](crate::supervision#startup), it also waits for the children, and fails if one of them
    /// cannot start.
    ///
    /// Call it before sending messages: while the actor is starting, it waits behind those already queued.
    pub fn started(&self) -> Future<Self> {
        let (pid, (promise, future)) = (self.clone(), Promise::watching());
        let shared: Arc<dyn AnyProcess> = Arc::clone(&self.shared) as _;
        start_outcome(shared).on_any(move |outcome| promise.complete(outcome.map(|()| pid)));
        future
    }

    /// Returns `true` until the actor has terminated.
    pub fn is_alive(&self) -> bool {
        !self.shared.is_closed()
    }

    /// Returns a weak handle to the actor.
    pub fn downgrade(&self) -> WeakPid<P> {
        WeakPid::of(&self.shared)
    }

    /// Terminates the actor after the event it is currently handling; an async handler is dropped at its current
    /// `await`. Queued messages are dropped, pending asks are abandoned, and [`Process::on_stop`] does not run.
    #[doc(alias("stop", "kill"))]
    pub fn terminate(&self) {
        Arc::clone(&self.shared).terminate();
    }

    /// Terminates the actor after it has handled the messages that are already queued.
    pub fn terminate_after_queued(&self) {
        let _ = push(&self.shared, |body: &mut Body<P>| body.cx.terminate());
        self.shared.note_draining();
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
        self.shared.shutdown();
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

/// Returns a future that completes when an actor has started, or fails with the reason why it has not.
fn start_outcome(actor: Arc<dyn AnyProcess>) -> Future<()> {
    let is_running = |actor: &dyn AnyProcess| actor.shared().lifecycle.stage() >= Stage::Running;
    let hooks_done = if is_running(&*actor) { Future::ready(()) } else { actor.drained() };
    let (promise, outcome) = Promise::pair();
    hooks_done.on_any(move |_| {
        let started = match actor.shared().transitions() {
            Some(transitions) => transitions.start_finished(),
            None if is_running(&*actor) => Future::ready(()),
            None => Future::from(Err(FutureError::Abandoned)),
        };
        started.on_any(move |started| match started {
            Err(FutureError::Abandoned) => actor.shared().exit().on_any(move |exit| match exit {
                Ok(Exit::Failed(failure)) => promise.fail(failure),
                Ok(exit) => promise.fail(exit),
                Err(error) => promise.complete(Err(error)),
            }),
            started => promise.complete(started),
        });
    });
    outcome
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
