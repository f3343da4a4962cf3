//! The handle to an actor with a bounded mailbox.

use std::fmt;
use std::future::Future as StdFuture;
use std::hash::{Hash, Hasher};
use std::sync::Arc;
use std::sync::atomic::Ordering;

use super::gate::{Gate, Job, Permit};
use super::{Bound, Bounded, Refused};
use crate::pid::{AnyProcess, tell};
use crate::runner::Body;
use crate::{Context, Exit, Failure, Future, FutureError, Node, Pid, Process, Promise, Upid, trace};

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
            Gate::Recent(recent) => {
                let job: Job<P> = Box::new(move |body| f(&mut body.process, &mut body.cx));
                let job = if trace::enabled() { Box::new(trace::dispatch(job)) } else { job };
                if self.bounded.push_job(recent.push(job)) { Ok(()) } else { Err(Refused::Ended) }
            }
        }
    }

    /// Sends `f` to the actor, waiting until the mailbox has capacity. Waiting senders are served in FIFO
    /// order.
    ///
    /// A handler cannot await, so an actor passes the returned future to [`Context::run`].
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
            let Gate::Permits(permits) = &this.bounded.gate else { return this.try_tell(f) };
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
        let (promise, future) = Promise::pair();
        let sent = match &self.bounded.gate {
            Gate::Permits(permits) => {
                let Some(permit) = permits.take() else { return self.refuse(f) };
                self.push(permit, |process, cx| promise.set(f(process, cx))).is_ok()
            }
            Gate::Recent(_) => self.try_tell(|process, cx| promise.set(f(process, cx))).is_ok(),
        };
        if sent { Ok(future) } else { Err(Refused::Ended) }
    }

    /// Waits until the mailbox has capacity, sends `f` to the actor, and waits for its result. Nothing is
    /// sent until the future is first polled.
    ///
    /// # Errors
    ///
    /// Fails if the mailbox is full and the policy is to [reject](Bound::refuse). Returns
    /// [`FutureError::Abandoned`] if the actor terminates before it replies or `f` is evicted by a newer
    /// message.
    pub fn ask<R: Send + 'static>(
        &self,
        f: impl FnOnce(&mut P, &mut Context<P>) -> R + Send + 'static,
    ) -> impl StdFuture<Output = Result<R, FutureError>> + Send {
        let (promise, future) = Promise::pair();
        let sent = self.send(move |process, cx| promise.set(f(process, cx)));
        let upid = self.upid().clone();
        async move {
            match sent.await {
                Err(Refused::Full(_)) => {
                    let full = format!("failed to ask {upid}: its mailbox is full");
                    Err(FutureError::Failed(Failure::from(full)))
                }
                Err(Refused::Ended) => Err(FutureError::Abandoned),
                Ok(()) => future.await,
            }
        }
    }

    fn push<F>(&self, permit: Permit, f: F) -> Result<(), Refused<F>>
    where
        F: FnOnce(&mut P, &mut Context<P>) + Send + 'static,
    {
        let sent = tell(&*self.bounded.cell, move |body: &mut Body<P>| {
            drop(permit); // A running message no longer counts as queued.
            f(&mut body.process, &mut body.cx);
        });
        if sent { Ok(()) } else { Err(Refused::Ended) }
    }

    fn refuse<T, F>(&self, f: F) -> Result<T, Refused<F>> {
        if self.bounded.cell.is_closed() {
            return Err(Refused::Ended);
        }
        self.bounded.refused.fetch_add(1, Ordering::Relaxed);
        Err(Refused::Full(f))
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
        self.bounded.terminate(true);
    }

    /// Terminates the actor after it has handled the messages that are already queued.
    pub fn terminate_after_queued(&self) {
        self.bounded.terminate(false);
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
