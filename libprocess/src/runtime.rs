//! Where processes and background futures run.
//!
//! A node runs on the tokio runtime that it was started in, for sockets, files, subprocesses and tokio's
//! timers, and on a run queue for its processes. That is a pool of worker threads, one for each core, which
//! all nodes of the program share (`LIBPROCESS_NUM_WORKER_THREADS` changes their number); or a
//! [`Scheduler`] that the node was built with, such as one that draws the order from a seed.
//!
//! Of the pool:
//!
//! * Whoever wakes a process on a worker has it run there: what it needs is in the cache of that core, and
//!   crossing to another thread costs more than most handlers. Where nothing else waits it is put in a slot of the
//!   worker, which others do not take from; else it goes to the end of the worker's queue. So all that waits has its
//!   turn in the order in which it came, and a process that many ask handles many questions a turn.
//! * Who has nothing to do takes half of another worker's queue. Only one searches at a time, and
//!   wakes the next one when it has found something and there is more, so that a burst does not wake everybody.
//! * A process has 128 messages handled, more if they take less than 50 µs, fewer if they take 10 to 20 ms; then it
//!   goes to the end of the line.
//! * A handler that takes long holds up its worker and nothing else: a monitor sees to it that other
//!   workers take what waits behind it, and after five seconds logs whose handler it is.
//!   When such handlers have held up all
//!   workers for a fifth of a second, it starts another one; what blocks for long belongs on a
//!   [thread of its own](crate::Context::run_blocking).
//! * Long, low-priority work belongs on a thread that has called [`give_way`].
//!
//! The handle of the node's tokio runtime is entered wherever its processes and futures run, so that they
//! may use tokio as they would on one of its threads. A future that mostly waits for sockets is quicker on those threads
//! themselves: [`Node::run_io`](crate::Node::run_io).

mod background;
pub(crate) mod ended;
mod idle;
mod monitor;
mod pool;
mod scheduler;
mod slice;
mod sync;
mod task;
mod worker;

use std::collections::HashMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

pub use background::give_way;
#[allow(deprecated)]
pub use background::step_aside;
pub use scheduler::{Runnable, Scheduler};

pub(crate) use monitor::{TICK, ticks};
pub(crate) use slice::Slice;
pub(crate) use task::{Task, Tasks};

use crate::Upid;
use crate::mailbox::{Host, Ready};
use pool::Pool;

/// Runs a program to its end, in a tokio runtime made for it: for a `main` that has no other use for tokio.
///
/// ```
/// use libprocess::Node;
///
/// let address = libprocess::run(async {
///     let node = Node::builder().start().await?;
///     let address = node.address();
///     node.shutdown().await;
///     std::io::Result::Ok(address)
/// })??;
/// println!("the node was at {address}");
/// # Ok::<(), std::io::Error>(())
/// ```
///
/// # Errors
///
/// Fails when the system gives no threads or no poller.
///
/// # Panics
///
/// Panics within another tokio runtime, which it would block.
pub fn run<F: Future>(program: F) -> std::io::Result<F::Output> {
    Ok(tokio::runtime::Runtime::new()?.block_on(program))
}

/// What the actors and futures of a node run on.
pub(crate) struct Runtime {
    pub(crate) tokio: tokio::runtime::Handle,
    queue: Queue,
}

enum Queue {
    Pool(&'static Pool),
    Own(Arc<dyn Scheduler>),
}

/// No actor has this address.
const FUTURE: usize = 1;

/// What a run queue holds.
pub(crate) type Work = Ready<Runtime>;

impl Runtime {
    /// # Errors
    ///
    /// Without a scheduler: the system refuses to start the threads of the workers.
    pub(crate) fn new(
        tokio: tokio::runtime::Handle,
        scheduler: Option<Arc<dyn Scheduler>>,
    ) -> io::Result<Self> {
        let queue = match scheduler {
            Some(scheduler) => Queue::Own(scheduler),
            None => Queue::Pool(pool::get()?),
        };
        Ok(Self { tokio, queue })
    }

    /// Whether a [`Scheduler`] decides what runs when.
    pub(crate) fn is_own(&self) -> bool {
        matches!(self.queue, Queue::Own(_))
    }

    /// How long work that may block takes, where a [`Scheduler`] decides that.
    pub(crate) fn blocking_time(&self) -> Option<Duration> {
        match &self.queue {
            Queue::Pool(_) => None,
            Queue::Own(scheduler) => Some(scheduler.blocking_time()),
        }
    }

    /// Goes through a table; where a scheduler decides what happens, in an order that is the same in every
    /// run.
    pub(crate) fn each<V>(&self, table: HashMap<Upid, V>, mut f: impl FnMut(Upid, V)) {
        if !self.is_own() {
            return table.into_iter().for_each(|(pid, value)| f(pid, value));
        }
        let mut entries: Vec<_> = table.into_iter().collect();
        entries.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        entries.into_iter().for_each(|(pid, value)| f(pid, value));
    }

    /// Tells a scheduler of a panic, which was logged.
    pub(crate) fn panicked(&self, process: Option<&Upid>, text: &str) {
        if let Queue::Own(scheduler) = &self.queue {
            scheduler.panicked(process, text);
        }
    }

    /// Has slow handlers of a node reported by the name of their process.
    pub(crate) fn watch(&self, node: crate::node::WeakNode) {
        if let Queue::Pool(pool) = &self.queue {
            pool.monitor.watch(node);
        }
    }

    /// Has something run soon.
    #[inline]
    pub(crate) fn schedule(&self, work: Work) {
        match &self.queue {
            Queue::Pool(pool) => worker::schedule(pool, work),
            Queue::Own(scheduler) => scheduler.schedule(Runnable::new(work)),
        }
    }

    /// Calls a handler of a process outside of its turn, where the monitor sees it if it takes long.
    #[cfg(feature = "http")]
    pub(crate) fn watched<T>(&self, identity: usize, handler: impl FnOnce() -> T) -> T {
        let _watch = match &self.queue {
            Queue::Pool(pool) => monitor::external::Watch::begin(&pool.monitor, identity),
            Queue::Own(_) => None,
        };
        handler()
    }

    /// Has something new run behind what waits: who starts it may start many.
    #[inline]
    pub(crate) fn schedule_last(&self, work: Work) {
        match &self.queue {
            Queue::Pool(pool) => worker::schedule_last(pool, work),
            Queue::Own(scheduler) => scheduler.schedule(Runnable::new(work)),
        }
    }
}

impl Host for Runtime {
    fn poll(&self, future: async_task::Runnable<Arc<Self>>) {
        task::run(future, self);
    }
}

impl Work {
    /// What distinguishes an actor from all others while it lives; [`FUTURE`] for a future.
    #[inline]
    fn identity(&self) -> usize {
        self.actor().unwrap_or(FUTURE)
    }
}

#[cfg(all(test, libprocess_loom))]
mod models;
#[cfg(all(test, not(libprocess_loom)))]
mod tests;
