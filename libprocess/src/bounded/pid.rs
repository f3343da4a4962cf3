//! The handle to an actor with a bounded mailbox.

use std::fmt;
use std::future::Future as StdFuture;
use std::hash::{Hash, Hasher};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};

use super::{Ask, Bound, Bounded, Capacity, Refused, Reservation, Sink};
use crate::pid::tell;
use crate::runner::Body;
use crate::runtime::Wakeup;
use crate::{Address, Context, Exit, Future, Node, Pid, Process, Upid};

/// A handle to an actor with a bounded mailbox.
///
/// This is the [bounded](crate::bounded) counterpart of [`Pid`](crate::Pid). Cloning it is cheap, and
/// dropping it does not stop the actor. Messages from one sender run in the order they were sent. [`Address`] has
/// further ways to send, such as those for async handlers.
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
        self.push(<dyn Capacity>::try_reserve(&*self.bounded), f)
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
        async move { this.push(<dyn Capacity>::reserve(&*this.bounded).await, f) }
    }

    /// Sends `f` to the actor, waiting for capacity if necessary, and returns a [future](Ask) of its result.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> Ask<R> {
        Address::ask(self, f)
    }

    /// Queues `f` in the place that was reserved for it, or returns it with the refusal.
    fn push<F>(&self, reserved: Reservation, f: F) -> Result<(), Refused<F>>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        let sent = match reserved {
            Err(refused) => return Err(refused.with(f)),
            Ok(Some(permit)) => tell(&*self.bounded.cell, Wakeup::Pool, move |body: &mut Body<P>| {
                drop(permit); // A running message no longer counts as queued.
                f(&mut body.process, &mut body.cx);
            }),
            Ok(None) => {
                self.bounded.push_job(None, Wakeup::Pool, Box::new(|body| f(&mut body.process, &mut body.cx)))
            }
        };
        if sent { Ok(()) } else { Err(Refused::Ended) }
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
