//! Queues whose workers are started on demand: the common core of [keyed actors](crate::keyed) and
//! [pools](crate::pool).
//!
//! A message stays in a [`WorkQueue`] until a worker is about to handle it, so the exit of a worker loses only the
//! message that it was handling. A pool is one queue with several workers. Each key of a keyed actor is a queue with
//! one worker. A manager actor creates the workers of any number of queues, and stops them when it is shut down.

mod group;
mod managed;
mod manager;
mod pacer;
mod queue;
mod registry;
mod roster;
mod slot;
mod stopping;

use std::sync::Arc;
use std::time::Duration;

use crate::bounded::Bound;
use crate::runtime::BlockingThreads;
use crate::supervision::{Backoff, Shutdown};
use crate::{Context, Exit};

pub(crate) use group::QueueGroup;
pub(crate) use managed::Managed;
pub(crate) use queue::WorkQueue;
pub(crate) use registry::{AnyManaged, Managers};

const START_TIMEOUT: Duration = Duration::from_secs(30);

/// The default for keyed actors, whose stop hooks save to the store from which their starts load.
const KEYED_STOP_TIMEOUT: Duration = START_TIMEOUT;

/// The settings of all queues of one manager.
#[derive(Debug, Clone)]
pub(crate) struct Settings {
    /// The number of workers of each queue.
    pub(crate) size: usize,
    pub(crate) lifetime: Lifetime,
    pub(crate) bound: Option<Bound>,
    /// `None` for the default timeout, which applies only while the workers make no progress.
    pub(crate) shutdown: Option<Shutdown>,
    /// `None` for [`START_TIMEOUT`], which is extended while starts wait in line.
    pub(crate) start_timeout: Option<Duration>,
    /// The limit on the workers of all queues together.
    pub(crate) workers_max: Option<usize>,
    pub(crate) stops_max: usize,
    pub(crate) threads: Option<Arc<BlockingThreads>>,
    pub(crate) backoff: Backoff,
    pub(crate) start_attempts: Option<u32>,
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
        Self {
            size,
            lifetime,
            bound: None,
            shutdown: None,
            start_timeout: None,
            workers_max: None,
            stops_max: usize::MAX,
            threads: None,
            backoff: Backoff::default(),
            start_attempts: None,
        }
    }

    fn is_keyed(&self) -> bool {
        self.lifetime != Lifetime::Permanent
    }

    fn start_timeout(&self) -> Duration {
        self.start_timeout.unwrap_or(START_TIMEOUT)
    }

    fn shutdown_timeout(&self) -> Option<Duration> {
        match self.shutdown {
            None if self.is_keyed() => Some(KEYED_STOP_TIMEOUT),
            shutdown => shutdown.unwrap_or_default().timeout(),
        }
    }

    /// Returns how long a stop waits for what may in turn be waiting for it, such as a deferred reply.
    fn patience(&self) -> Duration {
        self.shutdown.unwrap_or_default().timeout().unwrap_or(Duration::MAX) / 2
    }
}

/// Creates the workers of one queue.
pub(crate) trait Factory<P>: Send + Sync {
    /// Returns the name of the queue, for errors and logs.
    fn name(&self) -> String;
    fn key(&self) -> Option<String> {
        None
    }
    fn group(&self) -> Option<&QueueGroup<P>> {
        None
    }
    fn create(&self) -> P;
    /// Called on a worker before it takes its first message.
    fn started(&self, _cx: &mut Context<P>) {}
    /// Called when a worker that had started has exited without completing `on_stop`.
    fn exited_uncleanly(&self, _exit: &Exit) {}
}
