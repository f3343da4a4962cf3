//! The handle to an actor with a bounded mailbox.

use std::fmt;
use std::future::{Future as StdFuture, poll_fn};
use std::hash::{Hash, Hasher};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use super::gate::{Gate, Permit};
use super::{Ask, Bound, Bounded, Capacity, Refused, Sink};
use crate::pid::tell;
use crate::runner::{Body, Job};
use crate::runtime::{Wakeup, poll_budget};
use crate::{AsyncHandler, Context, Exit, Future, Node, Pid, Process, Promise, Upid};

/// A handle to an actor with a bounded mailbox.
///
/// This is the [bounded](crate::bounded) counterpart of [`Pid`](crate::Pid). Cloning it is cheap, and
/// dropping it does not stop the actor. Messages from one sender run in the order they were sent.
pub struct BoundedPid<P> {
    pub(crate) bounded: Arc<Bounded<P>>,
}

impl<P: Process> BoundedPid<P> {
    /// Returns a handle that bypasses the capacity limit.
    pub(crate) fn unbounded(&self) -> Pid<P> {
        Pid { shared: Arc::clone(&self.bounded.cell) }
    }

    /// Returns the address of the actor.
    pub fn upid(&self) -> &Upid {
        self.bounded.cell.upid()
    }

    /// Returns the node that the actor runs on.
    pub fn node(&self) -> &Node {
        &self.bounded.cell.node
    }

    /// Returns the capacity and overflow policy of the mailbox.
    pub fn bound(&self) -> Bound {
        self.bounded.bound
    }

    /// Sends `f` to the actor without waiting for capacity.
    ///
    /// # Errors
    ///
    /// Returns `f` in [`Refused::Full`] if the mailbox is full, unless the policy is to evict the oldest
    /// message. Returns [`Refused::Ended`] if the actor has terminated.
    pub fn try_tell<F>(&self, f: F) -> Result<(), Refused<F>>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        match &self.bounded.gate {
            Gate::Permits(permits) => match permits.take() {
                Some(permit) => self.push(permit, f),
                None => self.refuse(f),
            },
            Gate::Recent(_) => {
                let job: Job<P> = Box::new(move |body| f(&mut body.process, &mut body.cx));
                if self.bounded.push_job(None, Wakeup::Pool, job) { Ok(()) } else { Err(Refused::Ended) }
            }
        }
    }

    /// Sends `f` to the actor, waiting until the mailbox has capacity. Waiting senders are served in FIFO
    /// order.
    ///
    /// A synchronous handler cannot await, so it passes the returned future to [`Context::spawn`].
    ///
    /// # Errors
    ///
    /// Returns `f` in [`Refused::Full`] if the mailbox is full and the policy is to [reject](Bound::refuse).
    /// Returns [`Refused::Ended`] if the actor has terminated.
    ///
    /// # Cancel safety
    ///
    /// If the future is dropped before it completes, nothing is sent and the sender loses its place in the
    /// queue.
    pub fn send<F>(&self, f: F) -> impl StdFuture<Output = Result<(), Refused<F>>> + Send + use<P, F>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        let this = self.clone();
        async move {
            let Gate::Permits(permits) = &this.bounded.gate else {
                poll_fn(|cx| poll_budget(cx)).await;
                return this.try_tell(f);
            };
            match permits.wait().await {
                Some(permit) => this.push(permit, f),
                None => this.refuse(f),
            }
        }
    }

    /// Sends `f` to the actor without waiting for capacity, and returns a future of its result, like
    /// [`Pid::ask`](crate::Pid::ask). The future is abandoned if the actor terminates first or `f` is evicted
    /// by a newer message.
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`BoundedPid::try_tell`].
    pub fn try_ask<R: Send + 'static, F>(&self, f: F) -> Result<Future<R>, Refused<F>>
    where
        F: FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    {
        let (promise, future) = Promise::reply();
        let sent = match &self.bounded.gate {
            Gate::Permits(permits) => {
                let Some(permit) = permits.take() else { return self.refuse(f) };
                self.push(permit, |process, cx| promise.set_with(|| f(process, cx))).is_ok()
            }
            Gate::Recent(_) => self.try_tell(|process, cx| promise.set_with(|| f(process, cx))).is_ok(),
        };
        if sent { Ok(future) } else { Err(Refused::Ended) }
    }

    /// Waits until the mailbox has capacity, sends `f` to the actor, and waits for its result. Nothing is
    /// sent until the future is first polled.
    ///
    /// # Errors
    ///
    /// Fails if the mailbox is full and the policy is to [reject](Bound::refuse). Returns
    /// [`Abandoned`](crate::FutureError::Abandoned) if the actor terminates before it replies or `f` is evicted by a newer
    /// message.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Ask<R> {
        self.sink().ask(f)
    }

    /// Like [`BoundedPid::ask`], for an [async handler](AsyncHandler). Later messages wait until it has finished.
    pub fn ask_async<R: Send + 'static>(&self, f: impl AsyncHandler<P, R>) -> Ask<R> {
        self.sink().ask_async(f)
    }

    /// Like [`BoundedPid::send`], for an [async handler](AsyncHandler). Later messages wait until it has finished.
    ///
    /// # Errors
    ///
    /// Fails in the same cases, but drops `f` instead of returning it.
    pub fn send_async<F: AsyncHandler<P, ()>>(
        &self,
        f: F,
    ) -> impl StdFuture<Output = Result<(), Refused<()>>> + Send + use<P, F> {
        self.sink().send(Box::new(|body| body.cx.queue_async(None, f)))
    }

    fn sink(&self) -> Arc<dyn Sink<P>> {
        Arc::clone(&self.bounded) as _
    }

    fn push<F>(&self, permit: Permit, f: F) -> Result<(), Refused<F>>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        let sent = tell(&*self.bounded.cell, Wakeup::Pool, move |body: &mut Body<P>| {
            drop(permit); // A running message no longer counts as queued.
            f(&mut body.process, &mut body.cx);
        });
        if sent { Ok(()) } else { Err(Refused::Ended) }
    }

    fn refuse<T, F>(&self, f: F) -> Result<T, Refused<F>> {
        Err(<dyn Capacity>::refusal(&*self.bounded).with(f))
    }

    /// Returns a future that completes when the actor has started, like [`Pid::started`].
    pub fn started(&self) -> Future<Self> {
        let this = self.clone();
        self.unbounded().started().then(|_| this)
    }

    /// Returns `true` until the actor has terminated.
    pub fn is_alive(&self) -> bool {
        !self.bounded.cell.is_closed()
    }

    /// Returns a weak handle to the actor.
    pub fn downgrade(&self) -> WeakBoundedPid<P> {
        WeakBoundedPid(Arc::downgrade(&self.bounded))
    }

    /// Returns the number of closures and messages rejected so far because the mailbox was full.
    pub fn refused(&self) -> u64 {
        self.bounded.refused.load(Ordering::Relaxed)
    }

    /// Returns the number of closures and messages evicted so far by newer ones.
    pub fn dropped(&self) -> u64 {
        self.bounded.dropped.load(Ordering::Relaxed)
    }

    /// Terminates the actor, like [`Pid::terminate`](crate::Pid::terminate).
    pub fn terminate(&self) {
        self.unbounded().terminate();
    }

    /// Terminates the actor after it has handled the messages that are already queued.
    pub fn terminate_after_queued(&self) {
        self.unbounded().terminate_after_queued();
    }

    /// Requests a graceful shutdown after the queued messages, like [`Pid::shutdown`](crate::Pid::shutdown).
    pub fn shutdown(&self) {
        self.unbounded().shutdown();
    }

    /// Returns a future that completes when the actor has terminated, like [`Pid::wait`](crate::Pid::wait).
    pub fn wait(&self) -> Future<()> {
        self.bounded.cell.wait()
    }

    /// Returns a future of the actor's exit reason, like [`Pid::exit`](crate::Pid::exit).
    pub fn exit(&self) -> Future<Exit> {
        self.bounded.cell.exit()
    }
}

impl<P> Clone for BoundedPid<P> {
    fn clone(&self) -> Self {
        Self { bounded: Arc::clone(&self.bounded) }
    }
}

/// Two handles are equal if they refer to the same actor.
impl<P> PartialEq for BoundedPid<P> {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.bounded, &other.bounded)
    }
}

impl<P> Eq for BoundedPid<P> {}

impl<P> Hash for BoundedPid<P> {
    fn hash<H: Hasher>(&self, state: &mut H) {
        Arc::as_ptr(&self.bounded).addr().hash(state);
    }
}

impl<P> fmt::Display for BoundedPid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.bounded.cell.upid().fmt(f)
    }
}

impl<P> fmt::Debug for BoundedPid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "BoundedPid({})", self.bounded.cell.upid())
    }
}

/// The bounded counterpart of a [`WeakPid`](crate::WeakPid).
pub struct WeakBoundedPid<P>(Weak<Bounded<P>>);

impl<P: Process> WeakBoundedPid<P> {
    /// Returns a handle to the actor, or `None` if it has terminated.
    pub fn upgrade(&self) -> Option<BoundedPid<P>> {
        self.0.upgrade().map(|bounded| BoundedPid { bounded }).filter(BoundedPid::is_alive)
    }
}

impl<P> Clone for WeakBoundedPid<P> {
    fn clone(&self) -> Self {
        Self(Weak::clone(&self.0))
    }
}

impl<P: Process> fmt::Debug for WeakBoundedPid<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("WeakBoundedPid").field(&self.upgrade()).finish()
    }
}
