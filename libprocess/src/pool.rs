//! A fixed number of interchangeable actors that share one queue.
//!
//! A message goes to a worker only when that worker is ready to handle it, so no message waits behind a slow
//! handler while another worker is idle. Messages start in the order they were sent. A worker that exits is replaced,
//! and only the message that it was handling is lost.
//!
//! ```
//! use libprocess::pool::Pool;
//! use libprocess::prelude::*;
//!
//! struct Resizer;
//! impl Process for Resizer {}
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await?;
//! let resizers = Pool::builder(2, || Resizer).spawn(&node);
//! resizers.tell_async(async |_resizer, _cx| std::future::pending().await);
//! // The other worker takes all of these.
//! for width in 0..10 {
//!     let half = resizers.ask(move |_resizer, _cx| width / 2).await?;
//!     assert_eq!(half, width / 2);
//! }
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! Workers that wait should use [async handlers](crate::AsyncHandler), but [may block](crate::runtime#blocking).
//!
//! A start that fails, or takes longer than 30 seconds, is repeated after a [backoff](PoolBuilder::backoff). While no
//! worker runs, messages wait [as they do for a key](crate::keyed#failed-starts).

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use crate::address::Mailbox;
use crate::bounded::Bound;
use crate::runtime::BlockingThreads;
use crate::supervision::{Backoff, ChildSpec, Shutdown};
use crate::workers::{Factory, Lifetime, Managed, Settings, WorkQueue};
use crate::{Address, Future, Node, Process};

/// A handle to a pool of actors of type `P`. Send to it with the methods of [`Address`]. See the
/// [module documentation](self).
///
/// Cloning it is cheap, and dropping it stops no actor.
#[doc(alias("router", "factory", "SyncArbiter"))]
pub struct Pool<P> {
    managed: Arc<Managed<P>>,
    queue: Arc<WorkQueue<P>>,
}

/// The settings of a [`Pool`].
#[must_use = "a builder does nothing until you call `spawn` or `supervised`"]
pub struct PoolBuilder<P> {
    factory: PoolFactory<P>,
    settings: Settings,
}

impl<P: Process> Pool<P> {
    /// Returns a builder for a pool of `size` workers, or of one if `size` is zero.
    ///
    /// `create` runs for one worker at a time, so put slow work in [`Process::on_start`].
    pub fn builder(size: usize, create: impl Fn() -> P + Send + Sync + 'static) -> PoolBuilder<P> {
        let settings = Settings::new(size.max(1), Lifetime::Permanent);
        PoolBuilder { factory: PoolFactory(Box::new(create)), settings }
    }

    /// Returns a future that completes when a worker runs, and each of the others has started or has failed once.
    ///
    /// It fails with the cause if all starts have failed for 30 seconds. The pool goes on trying, and a later call
    /// succeeds once a worker has started.
    pub fn started(&self) -> Future<()> {
        self.managed.started()
    }

    /// Returns the number of messages that no worker has taken yet.
    pub fn queued(&self) -> usize {
        self.queue.len()
    }

    /// Rejects new messages, and stops the workers after they have handled the queued ones. Deferred replies get half
    /// of the timeout. The future completes when they have stopped, or when the
    /// [shutdown timeout](PoolBuilder::shutdown) has expired. It fails if anything was lost meanwhile: a worker has
    /// exited without completing [`on_stop`](Process::on_stop), or a queued message or a reply was dropped.
    pub fn shutdown(&self) -> Future<()> {
        self.managed.shutdown()
    }
}

impl<P: Process> PoolBuilder<P> {
    /// Limits the number of queued messages. By default there is no limit.
    pub fn bounded(mut self, bound: Bound) -> Self {
        self.settings.bound = Some(bound);
        self
    }

    /// Sets how long a worker may take to stop, which is also the limit for a [shutdown](Pool::shutdown) of the pool.
    /// By default, both are cut off after five seconds without progress.
    pub fn shutdown(mut self, shutdown: Shutdown) -> Self {
        self.settings.shutdown = Some(shutdown);
        self
    }

    /// Cancels an [`on_start`](Process::on_start) that takes longer, which counts as a failed start. The default is
    /// 30 seconds.
    pub fn start_timeout(mut self, timeout: Duration) -> Self {
        self.settings.start_timeout = Some(timeout);
        self
    }

    /// Gives each worker a thread from the start, and lets it call `block_on`, as if its type had set
    /// [`RUN_ON_CALLER_THREAD`](Process::RUN_ON_CALLER_THREAD) to `false`. A custom scheduler keeps its own threads.
    pub fn blocking(mut self) -> Self {
        self.settings.threads = Some(BlockingThreads::new(self.settings.size));
        self
    }

    /// Sets the delay after a failed start. By default it doubles from 100 milliseconds to 10 seconds.
    pub fn backoff(mut self, backoff: Backoff) -> Self {
        self.settings.backoff = backoff;
        self
    }

    /// Gives up on a worker after this many consecutive failed starts. If no other runs, the queued messages become
    /// [dead letters](crate::DeadLetter). The next message starts over. By default there is no limit.
    pub fn start_attempts(mut self, attempts: u32) -> Self {
        self.settings.start_attempts = Some(attempts);
        self
    }

    /// Starts the workers on `node`.
    pub fn spawn(self, node: &Node) -> Pool<P> {
        let pool = self.build(node);
        pool.managed.spawn(Some(Arc::clone(&pool.queue)));
        pool
    }

    /// Like [`PoolBuilder::spawn`], but also returns a child for a [supervisor](crate::supervision) on `node`. The
    /// workers then start after the children before it, such as a database connection, and stop before them. The
    /// children after it wait until the pool has [started](Pool::started), or with
    /// [`OneForOne`](crate::supervision::Strategy::OneForOne) until that has failed. While the supervisor restarts the
    /// pool, messages wait and subscriptions stay.
    pub fn supervised(self, node: &Node, name: &str) -> (Pool<P>, ChildSpec<impl Process + use<P>>) {
        let pool = self.build(node);
        let child = pool.managed.child_spec(name, Some(Arc::clone(&pool.queue)));
        (pool, child)
    }

    fn build(self, node: &Node) -> Pool<P> {
        let managed = Managed::new(node, self.settings);
        let queue = WorkQueue::new(Arc::clone(&managed), Box::new(self.factory));
        Pool { managed, queue }
    }
}

struct PoolFactory<P>(Box<dyn Fn() -> P + Send + Sync>);

impl<P: Process> Factory<P> for PoolFactory<P> {
    fn name(&self) -> String {
        format!("{} pool", P::ID_PREFIX)
    }

    fn create(&self) -> P {
        (self.0)()
    }
}

impl<P: Process> Address<P> for Pool<P> {
    fn mailbox(&self) -> Mailbox<P> {
        Mailbox(Arc::clone(&self.queue) as _)
    }
}

impl<P> Clone for Pool<P> {
    fn clone(&self) -> Self {
        Self { managed: Arc::clone(&self.managed), queue: Arc::clone(&self.queue) }
    }
}

impl<P: Process> fmt::Debug for Pool<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Pool").field("queued", &self.queued()).finish_non_exhaustive()
    }
}

impl<P> fmt::Debug for PoolBuilder<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PoolBuilder").field("settings", &self.settings).finish_non_exhaustive()
    }
}
