//! Bounded mailboxes, for backpressure and load shedding.
//!
//! By default an actor's mailbox is unbounded, and [`Pid::tell`](crate::Pid::tell) never waits and never
//! fails. That works well when there are few senders or when they wait for replies. If senders can outpace an
//! actor, [spawn](crate::Node::spawn_bounded) it with a [`Bound`], which limits the number of queued
//! messages. When the mailbox is full, a send [waits](Bound::wait) (backpressure), is
//! [rejected](Bound::refuse), or [evicts the oldest message](Bound::drop_oldest). The handle to such an actor
//! is a [`BoundedPid`].
//!
//! The limit counts closures sent through a [`BoundedPid`] and wire messages from other processes. Wire
//! messages are rejected where a closure would wait, because their delivery must not stall other recipients.
//! The limit does not count events that the actor triggers itself (timers, futures, and closures sent to its
//! own [`Context::pid`](crate::Context::pid)), so an actor cannot deadlock on its own mailbox. It also does
//! not count HTTP requests, which are subject to the server's [limits](crate::http::Limits).
//!
//! An [async handler](crate::Address::send_async) holds back the messages behind it, so the limit also covers work
//! that waits for a database or the network.
//!
//! ```
//! use libprocess::bounded::{Bound, Refused};
//! use libprocess::{Node, Process};
//!
//! struct Printer(Vec<u32>);
//! impl Process for Printer {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let node = Node::builder().start().await?;
//! // Each send waits until fewer than ten messages are queued.
//! let printer = node.spawn_bounded(Printer(Vec::new()), Bound::wait(10));
//! for page in 0..100 {
//!     printer.send(move |printer, _cx| printer.0.push(page)).await?;
//! }
//! assert_eq!(printer.ask(|printer, _cx| printer.0.len()).await?, 100);
//!
//! let picky = node.spawn_bounded(Printer(Vec::new()), Bound::refuse(1));
//! # let (release, held) = std::sync::mpsc::channel::<()>();
//! # let (started, starts) = tokio::sync::oneshot::channel();
//! picky.try_tell(move |_picky, _cx| {
//!     // The actor is busy in this handler.
//! #   let _ = (started.send(()), held.recv());
//! })?;
//! # starts.await?;
//! picky.try_tell(|picky, _cx| picky.0.push(1))?;
//! assert!(matches!(picky.try_tell(|picky, _cx| picky.0.push(2)), Err(Refused::Full(_))));
//! # drop(release);
//! # Ok(()) })
//! # }
//! ```

mod ask;
mod backlog;
mod gate;
mod pid;
mod process;
mod refused;
mod sink;
#[cfg(test)]
mod tests;

use crate::{Node, Process, SpawnError};
pub use ask::Ask;
pub(crate) use backlog::{Backlog, Entry, Lost};
pub(crate) use gate::{Permit, Permits};
pub use pid::{BoundedPid, WeakBoundedPid};
pub(crate) use process::Bounded;
pub use refused::{MailboxFull, Refused};
pub(crate) use sink::{Capacity, Consumers, Push, Reservation, Sending, Sink};

/// The capacity of a bounded mailbox, and the policy that applies when it is full.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use = "a `Bound` does nothing unless a process is spawned with it"]
#[doc(alias("backpressure", "capacity"))]
pub struct Bound {
    waiting_max: usize,
    policy: Policy,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Policy {
    Wait,
    Refuse,
    DropOldest,
}

impl Bound {
    /// Queues up to `waiting_max` messages. When the mailbox is full, [senders](BoundedPid::send) wait for
    /// capacity in FIFO order.
    pub const fn wait(waiting_max: usize) -> Self {
        Self::new(waiting_max, Policy::Wait)
    }

    /// Queues up to `waiting_max` messages. When the mailbox is full, a new message is rejected and returned
    /// to the sender.
    pub const fn refuse(waiting_max: usize) -> Self {
        Self::new(waiting_max, Policy::Refuse)
    }

    /// Queues up to `waiting_max` messages. When the mailbox is full, a new message evicts the oldest one.
    /// Use this for data that loses value as it ages.
    pub const fn drop_oldest(waiting_max: usize) -> Self {
        Self::new(waiting_max, Policy::DropOldest)
    }

    /// Raises a capacity of zero to one, because nothing could be sent otherwise.
    const fn new(waiting_max: usize, policy: Policy) -> Self {
        let waiting_max = if waiting_max == 0 { 1 } else { waiting_max };
        Self { waiting_max, policy }
    }

    /// Returns the capacity of the mailbox, which is at least one.
    pub const fn waiting_max(&self) -> usize {
        self.waiting_max
    }
}

impl Node {
    /// Spawns an actor with a bounded mailbox and a generated id. See [`Node::spawn`].
    pub fn spawn_bounded<P: Process>(&self, process: P, bound: Bound) -> BoundedPid<P> {
        BoundedPid { bounded: self.spawn_generated(process, |cell| Bounded::new(cell, bound)) }
    }

    /// Spawns an actor with a bounded mailbox and the given id. See [`Node::spawn_as`].
    ///
    /// # Errors
    ///
    /// Fails in the same cases as [`Node::spawn_as`].
    pub fn spawn_bounded_as<P: Process>(
        &self,
        id: &str,
        process: P,
        bound: Bound,
    ) -> Result<BoundedPid<P>, SpawnError> {
        Ok(BoundedPid { bounded: self.spawn_named(id, process, |cell| Bounded::new(cell, bound))? })
    }
}
