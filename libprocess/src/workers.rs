//! Queues whose workers are started on demand: the common core of [keyed actors](crate::keyed) and
//! [pools](crate::pool).
//!
//! A message stays in a [`WorkQueue`] until a worker is about to handle it, so the exit of a worker loses only the
//! message that it was handling. A pool is one queue with several workers. Each key of a keyed actor is a queue with
//! one worker. A [`Manager`] actor creates the workers of any number of queues, and stops them when it is shut down.

mod manager;
mod queue;
mod roster;
mod slot;

use std::time::Duration;

use crate::bounded::Bound;
use crate::supervision::{Backoff, Shutdown};

pub(crate) use manager::Managed;
pub(crate) use queue::WorkQueue;

/// The settings of all queues of one manager.
#[derive(Debug, Clone)]
pub(crate) struct Settings {
    /// The number of workers of each queue.
    pub(crate) size: usize,
    pub(crate) lifetime: Lifetime,
    pub(crate) bound: Option<Bound>,
    pub(crate) shutdown: Shutdown,
    pub(crate) backoff: Backoff,
    pub(crate) start_attempts: u32,
}

/// How long a worker runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lifetime {
    /// It is replaced when it exits, even if no message is queued.
    Permanent,
    UntilIdleFor(Duration),
}

impl Settings {
    pub(crate) fn new(size: usize, lifetime: Lifetime) -> Self {
        let backoff = Backoff::exponential(Duration::from_millis(100), Duration::from_secs(10));
        Self { size, lifetime, bound: None, shutdown: Shutdown::default(), backoff, start_attempts: 5 }
    }
}

/// Creates the workers of one queue.
pub(crate) trait Factory<P>: Send + Sync {
    /// Returns the name of the queue, for errors and logs.
    fn name(&self) -> String;
    fn create(&self) -> P;
}
