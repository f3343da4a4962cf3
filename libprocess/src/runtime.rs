//! The work-stealing runtime that runs actors and background tasks.
//!
//! A node uses the tokio runtime that it was started in for sockets, files, subprocesses and tokio timers,
//! and a separate run queue for its actors. By default that is a pool of worker threads shared by all nodes
//! of the program, with one thread per core (set `LIBPROCESS_NUM_WORKER_THREADS` to override this). A node
//! can instead be built with a custom [`Scheduler`], such as one that derives the execution order from a
//! seed.
//!
//! # Scheduling
//!
//! * An actor that is woken from a worker runs on that worker, because the data it needs is in that core's
//!   cache and a thread switch costs more than most handlers. If the worker's queue is empty, the actor goes
//!   into a slot that other workers do not steal from; otherwise it goes to the back of the queue. Runnable
//!   actors therefore run in FIFO order, and an actor with many senders handles many messages per turn.
//! * An idle worker steals half of another worker's queue. Sleeping workers are woken one at a time: a
//!   searching worker wakes the next one only after it finds work and more remains, so a burst does not wake
//!   them all.
//! * An actor handles 128 messages per turn before it goes to the back of the queue. It handles more if they
//!   take less than 50 µs, and fewer if the turn reaches 10 to 20 ms.
//! * A slow handler stalls only its own worker. A monitor thread lets other workers take the work queued
//!   behind it, and logs the actor's address after five seconds. If slow handlers stall all workers for 200
//!   ms, the monitor starts another worker. Move long blocking calls to the [blocking thread
//!   pool](crate::Context::run_blocking), or to a [pool of blocking workers](crate::pool::PoolBuilder::blocking).
//! * Run long, low-priority work on a thread that has called [`lower_priority`].
//!
//! # When no thread can be started
//!
//! At a limit of processes, starting a node returns an error, and everything else waits. Blocking work, which includes
//! name resolution, compression and serving files, waits for a thread of the blocking pool. That pool keeps one idle
//! thread after its first use, so work continues during the shortage, one job at a time.
//!
//! tokio's `spawn_blocking` panics instead, and so do `tokio::fs` and `lookup_host`, which call it. Use
//! [`run_blocking`] and [`resolve`](crate::resolve) in a program that must survive such a shortage.
//!
//! # Using tokio
//!
//! Actors and background tasks run in the context of the node's tokio runtime, so they can use tokio as they
//! would on one of its threads. A future that mostly waits for sockets is faster on tokio's own threads; see
//! [`Node::run_io`](crate::Node::run_io).
//!
//! By default, handlers never run on tokio's threads. They can call `block_on`, `blocking_send` and
//! `blocking_lock`, and a slow one delays no tokio task. Async handlers have tokio's cooperative budget, so like a tokio
//! task, they must not wait for tokio's channels or sockets with another executor's `block_on`.
//!
//! # Running on the caller's thread
//!
//! An ask from a tokio task switches threads twice, which costs far more than a short handler. To avoid that, opt in
//! for an actor type with [`Process::RUN_ON_CALLER_THREAD`](crate::Process::RUN_ON_CALLER_THREAD), or for a whole
//! node with [`NodeBuilder::run_on_caller_thread`](crate::NodeBuilder::run_on_caller_thread).
//!
//! When a task of a multi-threaded tokio runtime then asks an idle actor, or wakes its async handler, the actor runs
//! on the same tokio thread as soon as that task waits. It never runs inside the caller, so the caller's locks and
//! timeouts are unaffected. These rules keep sockets responsive:
//!
//! * At least one of tokio's threads is always free of actors. A runtime with one thread never runs them.
//! * Work that continues for more than 100 µs moves to the worker pool after the current turn.
//! * After a turn of more than a millisecond, the pool is used for ten times as long, up to five seconds. Every
//!   eighth turn is timed, and one of 20 ms is always noticed.
//! * If a handler or the caller blocks the thread, the monitor moves the waiting actor and replies elsewhere
//!   within 20 ms, and has another tokio thread poll the sockets.
//!
//! Do not opt in for an actor whose handlers block. As in any tokio task, `block_on`, `blocking_send` and
//! `blocking_lock` panic there, the last tokio task that a handler spawns or wakes waits until the handler returns,
//! and a handler that never returns keeps the runtime from shutting down.

mod background;
mod blocking;
mod blocking_pool;
mod budget;
mod handoff;
mod idle;
mod monitor;
mod pool;
mod scheduler;
mod slice;
mod sync;
mod task;
mod tokio_scheduler;
mod tokio_worker;
mod worker;

use std::collections::HashMap;
use std::io;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

pub use background::lower_priority;
pub use blocking_pool::run_blocking;
pub use scheduler::{Runnable, Scheduler};

pub(crate) use blocking::BlockingThreads;
pub(crate) use budget::{poll_budget, with_budget};
pub(crate) use monitor::{TICK, WatchedNode, ticks};
pub(crate) use slice::Slice;
pub(crate) use task::{Task, Tasks};
pub(crate) use tokio_worker::wake_consumer;
pub(crate) use worker::defer_cleanup;

use crate::mailbox::{Host, Ready};
use crate::{Upid, panic};
use pool::Pool;
use tokio_scheduler::TokioScheduler;
use tokio_worker::TokioWorkers;

/// The wait between attempts to start a thread.
pub(crate) const THREAD_RETRY_WAIT: Duration = Duration::from_millis(100);

/// Runs a future to completion on a new tokio runtime. Use it in a `main` function that has no other need for
/// tokio.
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
/// Fails if the runtime's threads or I/O driver cannot be created.
///
/// # Panics
///
/// Panics if called from within another tokio runtime, which it would block.
pub fn run<F: Future>(program: F) -> std::io::Result<F::Output> {
    // tokio panics if it cannot start its threads.
    let runtime = panic::catch(tokio::runtime::Runtime::new);
    let runtime = runtime.unwrap_or_else(|panic| Err(io::Error::other(panic.text().to_owned())))?;
    Ok(runtime.block_on(program))
}

/// The tokio handle and run queue of a node.
pub(crate) struct Runtime {
    pub(crate) tokio: tokio::runtime::Handle,
    queue: Queue,
    caller_thread: CallerThread,
    /// Started by the first actor that runs on its caller's thread. A single-threaded runtime has none.
    tokio_workers: OnceLock<Option<Arc<TokioWorkers>>>,
    /// Whether the scheduler also runs blocking work.
    schedules_blocking_work: bool,
}

/// The threads that a node's actors run on.
pub(crate) enum Threads {
    Pool(CallerThread),
    /// Only those of the tokio runtime.
    Tokio,
    Custom(Arc<dyn Scheduler>),
}

/// Which actors of a node may run on the tokio thread of their caller.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) enum CallerThread {
    /// Those whose type opts in.
    #[default]
    OptedIn,
    Always,
}

enum Queue {
    Pool(&'static Pool),
    Custom(Arc<dyn Scheduler>),
}

/// Where an actor runs when it is woken from one of tokio's threads.
#[derive(Clone, Copy)]
pub(crate) enum Wakeup {
    /// On the worker pool, in parallel with the sender.
    Pool,
    /// On the same thread if that is allowed, because the sender is about to wait.
    Nearby,
}

/// The identity of background tasks. No actor has this address.
const FUTURE: usize = 1;

/// A run queue entry.
pub(crate) type Work = Ready<Runtime>;

impl Runtime {
    /// # Errors
    ///
    /// Fails if there is no custom scheduler and the worker pool cannot be started.
    pub(crate) fn new(tokio: tokio::runtime::Handle, threads: Threads) -> io::Result<Self> {
        let schedules_blocking_work = matches!(threads, Threads::Custom(_));
        let (queue, caller_thread) = match threads {
            Threads::Pool(caller_thread) => (Queue::Pool(pool::get()?), caller_thread),
            Threads::Tokio => {
                (Queue::Custom(Arc::new(TokioScheduler(tokio.clone()))), CallerThread::default())
            }
            Threads::Custom(scheduler) => (Queue::Custom(scheduler), CallerThread::default()),
        };
        Ok(Self { tokio, queue, caller_thread, tokio_workers: OnceLock::new(), schedules_blocking_work })
    }

    /// Returns `true` if the node uses a custom [`Scheduler`].
    pub(crate) fn is_own(&self) -> bool {
        matches!(self.queue, Queue::Custom(_))
    }

    /// Returns the simulated duration of blocking work, if the node uses a custom [`Scheduler`].
    pub(crate) fn blocking_time(&self) -> Option<Duration> {
        match &self.queue {
            Queue::Custom(scheduler) if self.schedules_blocking_work => Some(scheduler.blocking_time()),
            _ => None,
        }
    }

    /// Runs `job` on the blocking thread pool.
    pub(crate) fn run_blocking(&self, job: impl FnOnce() + Send + 'static) {
        let hold = self.is_own().then(|| self.hold_paused_time());
        let job = move || {
            let _hold = hold;
            job();
        };
        blocking_pool::submit(&self.tokio, Box::new(job));
    }

    /// Keeps tokio's paused time from skipping ahead until the result is dropped. Only a blocking task of its own
    /// does that. If tokio has no thread for one, the time may skip.
    fn hold_paused_time(&self) -> std::sync::mpsc::Sender<()> {
        let (hold, released) = std::sync::mpsc::channel();
        drop(panic::catch(|| self.tokio.spawn_blocking(move || released.recv())));
        hold
    }

    /// Calls `f` for each entry of `table`. With a custom scheduler, the order is deterministic.
    pub(crate) fn each<V>(&self, table: HashMap<Upid, V>, mut f: impl FnMut(Upid, V)) {
        if !self.is_own() {
            return table.into_iter().for_each(|(pid, value)| f(pid, value));
        }
        let mut entries: Vec<_> = table.into_iter().collect();
        entries.sort_unstable_by(|(one, _), (other, _)| one.cmp(other));
        entries.into_iter().for_each(|(pid, value)| f(pid, value));
    }

    /// Reports an already logged panic to the custom scheduler, if any.
    pub(crate) fn panicked(&self, process: Option<&Upid>, text: &str) {
        if let Queue::Custom(scheduler) = &self.queue {
            scheduler.panicked(process, text);
        }
    }

    /// Registers a node with the monitor, so that its slow handlers are logged with their actor's address.
    pub(crate) fn watch(&self, node: Weak<dyn WatchedNode>) {
        if let Queue::Pool(pool) = &self.queue {
            pool.monitor.watch(node);
        }
    }

    /// Schedules `work` to run soon.
    #[inline]
    pub(crate) fn schedule(&self, work: Work) {
        match &self.queue {
            Queue::Pool(pool) => worker::schedule(pool, work),
            Queue::Custom(scheduler) => scheduler.schedule(Runnable(work)),
        }
    }

    /// Schedules an actor that has been woken. `opted_in` says whether its type may run on the caller's thread.
    #[inline]
    pub(crate) fn wake(&self, work: Work, wakeup: Wakeup, opted_in: bool) {
        match (&self.queue, wakeup) {
            (Queue::Pool(pool), Wakeup::Nearby) if !worker::is_worker_thread() => {
                self.wake_for_caller(pool, work, opted_in);
            }
            _ => self.schedule(work),
        }
    }

    /// Schedules an actor for a caller outside the pool that is about to wait.
    fn wake_for_caller(&self, pool: &'static Pool, work: Work, opted_in: bool) {
        let is_allowed = match self.caller_thread {
            CallerThread::OptedIn => opted_in,
            CallerThread::Always => true,
        };
        if !is_allowed {
            return pool.inject_for_caller(work);
        }
        match self.tokio_workers.get_or_init(|| pool.monitor.tokio_workers.get(pool, &self.tokio)) {
            Some(workers) => workers.schedule(work),
            None => pool.inject_for_caller(work),
        }
    }

    /// Calls an actor's handler outside its turn, while letting the monitor detect if it is slow.
    #[cfg(feature = "http")]
    pub(crate) fn watched<T>(&self, identity: usize, handler: impl FnOnce() -> T) -> T {
        let _watch = match &self.queue {
            Queue::Pool(pool) => monitor::external::Watch::begin(&pool.monitor, identity),
            Queue::Custom(_) => None,
        };
        handler()
    }

    /// Schedules new work at the back of the queue, because the caller may be spawning in bulk.
    #[inline]
    pub(crate) fn schedule_last(&self, work: Work) {
        match &self.queue {
            Queue::Pool(pool) => worker::schedule_last(pool, work),
            Queue::Custom(scheduler) => scheduler.schedule(Runnable(work)),
        }
    }
}

impl Host for Runtime {
    fn poll(&self, future: async_task::Runnable<Arc<Self>>) {
        task::run(future, self);
    }
}

impl Work {
    /// Returns a value that uniquely identifies a live actor, or [`FUTURE`] for a future.
    #[inline]
    fn identity(&self) -> usize {
        self.actor().unwrap_or(FUTURE)
    }
}

#[cfg(all(test, libprocess_loom))]
mod models;
#[cfg(all(test, not(libprocess_loom)))]
mod tests;
