//! The threads that run actors and background tasks.
//!
//! A node uses the tokio runtime that it was started in for sockets, files, subprocesses and tokio timers. It chooses
//! the thread for each turn of an actor, and needs no setting for that:
//!
//! | The actor | runs on |
//! |---|---|
//! | is idle, and a tokio task asks it or wakes its async handler | that task's thread, as soon as the task waits |
//! | is of a type that has recently been slow | threads of that type, which start on demand |
//! | otherwise | a worker |
//!
//! All nodes of a program share the workers, one per core unless `LIBPROCESS_NUM_WORKER_THREADS` is set. A node with
//! a custom [`Scheduler`], such as a simulation, runs everything there.
//!
//! # Blocking
//!
//! **Handlers and tasks follow tokio's rule:** `block_on`, `blocking_send` and `blocking_lock` panic, on whichever
//! thread they run. An actor that calls them sets [`RUN_ON_CALLER_THREAD`](crate::Process::RUN_ON_CALLER_THREAD) to
//! `false`. So does one that blocks until a tokio task has run, which is `block_on` by other means.
//!
//! **A handler that merely blocks**, on a file, a database or a mutex, needs no setting. Every 10 ms, a monitor thread
//! looks for turns that last another half millisecond, and moves the actor's type to threads of its own. If the thread
//! was asleep, the type gets up to 512 of them, until it has gone 10,000 turns without that. If it was computing, the type
//! gets one per core, while its turns average over 250 µs. Only Linux tells the two apart; elsewhere both count as asleep.
//!
//! The first slow turn holds its thread. Within 20 ms, the monitor moves the waiting actors and replies elsewhere, and has
//! another thread poll tokio's sockets and timers. On a tokio thread, the last task that the handler has spawned or
//! woken waits until it returns, and so does the shutdown of the runtime. A turn of five seconds is logged.
//!
//! # What never waits behind a handler
//!
//! * Timers fire on the thread of the node's clock.
//! * At least one of tokio's threads is always free of actors, for sockets, heartbeats and
//!   [`Node::run_io`](crate::Node::run_io). A runtime with one thread therefore never runs them, and its asks switch
//!   threads, which takes microseconds.
//! * An actor never runs inside its caller, so the caller's locks and timeouts are unaffected.
//!
//! # Scheduling
//!
//! * An actor that is woken from a worker runs on that worker, because the data it needs is in that core's
//!   cache and a thread switch costs more than most handlers. If the worker's queue is empty, the actor goes
//!   into a slot that other workers do not steal from; otherwise it goes to the back of the queue. Runnable
//!   actors therefore run in FIFO order, and an actor with many senders handles many messages per turn.
//! * An idle worker steals half of another worker's queue. Sleeping workers are woken one at a time: a
//!   searching worker wakes the next one only after it finds work and more remains, so a burst does not wake
//!   them all. If all workers are stalled, the monitor starts another, up to 32.
//! * An actor handles 128 messages per turn before it goes to the back of the queue. It handles more if they
//!   take less than 50 µs, and fewer if the turn reaches 10 to 20 ms.
//! * Actors that keep waking each other on a tokio thread move to the workers after 100 µs.
//! * Async handlers have tokio's cooperative budget, so like a tokio task, they must not wait for tokio's channels or
//!   sockets with another executor's `block_on`.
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

mod background;
mod blocking;
mod blocking_pool;
mod budget;
mod context;
mod handoff;
mod idle;
mod monitor;
mod pool;
mod scheduler;
mod slice;
mod slow_types;
mod sync;
mod task;
mod tokio_worker;
mod worker;

use std::any::TypeId;
use std::collections::HashMap;
use std::io;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use parking_lot::Mutex;

pub use background::lower_priority;
pub use blocking_pool::run_blocking;
pub use scheduler::{Runnable, Scheduler};

pub(crate) use blocking::BlockingThreads;
pub(crate) use budget::{poll_budget, with_budget};
pub(crate) use context::{allow_blocking, construct, report_of};
pub(crate) use monitor::{TICK, WatchedNode, ticks};
pub(crate) use slice::Slice;
pub(crate) use task::{Task, Tasks};
pub(crate) use tokio_worker::wake_consumer;
pub(crate) use worker::{defer_cleanup, is_worker_thread};

use crate::mailbox::{Host, Ready};
use crate::{Upid, panic};
use monitor::activity::Watch;
use pool::Pool;
use slow_types::{ActorType, SlowType};
use tokio_worker::TokioWorkers;

/// The wait between attempts to start a thread.
pub(crate) const THREAD_RETRY_WAIT: Duration = Duration::from_millis(100);

/// The limit of the threads for one actor type that blocks.
const MOVED_THREADS_MAX: usize = 512;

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
    handlers: Handlers,
    /// Started by the first actor that runs on its caller's thread. A single-threaded runtime has none.
    tokio_workers: OnceLock<Option<Arc<TokioWorkers>>>,
    /// The threads of each actor type that has been slow.
    moved: Mutex<HashMap<ActorType, Arc<BlockingThreads>>>,
}

/// The threads that a node's actors run on.
pub(crate) enum Threads {
    Pool,
    /// Those of the tokio runtime, as its tasks.
    Tokio,
    Custom(Arc<dyn Scheduler>),
}

/// Which rule the handlers and tasks of a node follow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Handlers {
    /// That of tokio, unless an actor's type says otherwise.
    Async,
    /// All may block, and all stay on the workers.
    Dedicated,
}

enum Queue {
    Pool(&'static Pool),
    Tokio,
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
    pub(crate) fn new(
        tokio: tokio::runtime::Handle,
        threads: Threads,
        handlers: Handlers,
    ) -> io::Result<Self> {
        let queue = match threads {
            Threads::Tokio if handlers == Handlers::Async => Queue::Tokio,
            Threads::Pool | Threads::Tokio => Queue::Pool(pool::get()?),
            Threads::Custom(scheduler) => Queue::Custom(scheduler),
        };
        Ok(Self { tokio, queue, handlers, tokio_workers: OnceLock::new(), moved: Mutex::default() })
    }

    /// Returns `true` if the node has a run queue of its own, whose order is deterministic.
    pub(crate) fn is_own(&self) -> bool {
        !matches!(self.queue, Queue::Pool(_))
    }

    /// Returns the simulated duration of blocking work, if the node uses a custom [`Scheduler`].
    pub(crate) fn blocking_time(&self) -> Option<Duration> {
        match &self.queue {
            Queue::Custom(scheduler) => Some(scheduler.blocking_time()),
            Queue::Pool(_) | Queue::Tokio => None,
        }
    }

    /// Runs `job` on the blocking thread pool.
    pub(crate) fn run_blocking(&self, job: impl FnOnce() + Send + 'static) {
        blocking_pool::submit(&self.tokio, Box::new(job));
    }

    /// Calls `f` in the context that the node's handlers expect, on a thread that is not in any.
    fn enter<T>(&self, f: impl FnOnce() -> T) -> T {
        context::enter(&self.tokio, || {
            if self.handlers == Handlers::Dedicated { allow_blocking(f) } else { f() }
        })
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
            Queue::Tokio => self.schedule_as_task(work),
            Queue::Custom(scheduler) => scheduler.schedule(Runnable(work)),
        }
    }

    /// Schedules new work at the back of the queue, because the caller may be spawning in bulk.
    #[inline]
    pub(crate) fn schedule_last(&self, work: Work) {
        match &self.queue {
            Queue::Pool(pool) => worker::schedule_last(pool, work),
            Queue::Tokio | Queue::Custom(_) => self.schedule(work),
        }
    }

    #[cold]
    fn schedule_as_task(&self, work: Work) {
        self.tokio.spawn(async move {
            budget::save();
            // As on the pool, synchronous handlers have no budget.
            tokio::task::unconstrained(async { Runnable(work).run() }).await;
        });
    }

    /// Schedules an actor that has been woken.
    #[inline]
    pub(crate) fn wake(&self, work: Work, wakeup: Wakeup, may_block: bool) {
        match &self.queue {
            Queue::Pool(pool) if !worker::is_worker_thread() => {
                self.wake_from_outside(pool, work, wakeup, may_block)
            }
            _ => self.schedule(work),
        }
    }

    fn wake_from_outside(&self, pool: &'static Pool, work: Work, wakeup: Wakeup, may_block: bool) {
        let Err(work) = self.move_if_slow(pool, work) else { return };
        if matches!(wakeup, Wakeup::Pool) {
            return pool.inject(work);
        }
        if may_block || self.handlers == Handlers::Dedicated {
            return pool.inject_for_caller(work);
        }
        match self.tokio_workers.get_or_init(|| pool.monitor.tokio_workers.get(pool, &self.tokio)) {
            Some(workers) => workers.schedule(work),
            None => pool.inject_for_caller(work),
        }
    }

    /// Passes the actor of a slow type to the threads of that type. Returns any other, and one that can get no thread.
    #[inline]
    fn move_if_slow(&self, pool: &Pool, work: Work) -> Result<(), Work> {
        match work.actor_type().filter(|actor_type| actor_type.slow().is_some()) {
            Some(actor_type) => self.move_slow(pool, actor_type, work),
            None => Err(work),
        }
    }

    #[cold]
    fn move_slow(&self, pool: &Pool, actor_type: ActorType, work: Work) -> Result<(), Work> {
        if self.handlers == Handlers::Dedicated {
            return Err(work);
        }
        let threads = self.threads_of(actor_type);
        threads.set_limit(if actor_type.blocks() { MOVED_THREADS_MAX } else { pool.idle.workers() });
        threads.schedule(work)
    }

    fn threads_of(&self, actor_type: ActorType) -> Arc<BlockingThreads> {
        let mut moved = self.moved.lock();
        Arc::clone(moved.entry(actor_type).or_insert_with(|| BlockingThreads::new(MOVED_THREADS_MAX)))
    }

    /// Frees what may wait behind a stalled thread that is not a worker.
    fn relieve(&self) {
        // It may be the thread that last polled tokio's sockets and timers. A new task wakes another one.
        drop(self.tokio.spawn(async {}));
        // Its type may have computed until now.
        let moved = self.moved.lock();
        let blocking = moved.iter().filter(|(actor_type, _)| actor_type.blocks());
        blocking.for_each(|(_, threads)| threads.set_limit(MOVED_THREADS_MAX));
    }

    /// Passes on the turn of an actor that may block, or returns it if it can run on this thread. `own` are the
    /// threads that its pool or keys have reserved.
    pub(crate) fn place_blocking<T: Into<Work> + 'static>(
        &self,
        own: Option<Arc<BlockingThreads>>,
        turn: T,
    ) -> Result<(), T> {
        let threads = match self.queue {
            Queue::Pool(_) => own,
            Queue::Tokio => own.or_else(|| Some(self.threads_of(TypeId::of::<T>().into()))),
            Queue::Custom(_) => None,
        };
        match threads.filter(|threads| !threads.is_current()) {
            Some(threads) => threads.schedule(turn),
            None => Err(turn),
        }
    }

    /// Calls an actor's handler outside its turn, while letting the monitor detect if it is slow.
    #[cfg(feature = "http")]
    pub(crate) fn watched<T>(&self, identity: usize, handler: impl FnOnce() -> T) -> T {
        let _watch = self.watch_handler(identity, None);
        handler()
    }

    fn watch_handler(&self, identity: usize, actor_type: Option<ActorType>) -> Option<Watch> {
        let Queue::Pool(pool) = &self.queue else { return None };
        Watch::begin_waking(&pool.monitor, identity, actor_type)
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

    #[inline]
    fn actor_type(&self) -> Option<ActorType> {
        self.body_type().map(ActorType::from)
    }

    #[inline]
    fn slow_type(&self) -> Option<&'static SlowType> {
        self.actor_type()?.slow()
    }
}

#[cfg(all(test, libprocess_loom))]
mod models;
#[cfg(all(test, not(libprocess_loom)))]
mod tests;
