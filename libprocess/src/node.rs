//! Nodes: an address, a clock and a set of actors.

mod attachment;
mod builder;
pub(crate) mod cleanup;
mod dead_letters;
mod failure;
mod graceful;
mod id_prefixes;
mod lookup;
mod numbered;
mod prealloc;
mod store_hold;
mod table;

pub use builder::NodeBuilder;
pub use dead_letters::{DeadLetter, DeadLetterReason};
pub use failure::ActorFailure;

use std::fmt;
use std::future::Future as StdFuture;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

use bytes::Bytes;
use libprocess_stout::{Time, WireMessage};

use crate::address::Detector;
use crate::group::Groups;
use crate::mailbox::{Cell, Turn};
use crate::pid::{AnyProcess, Id, Link, ProcessCell, Shared};
use crate::runner::Body;
use crate::runtime::{Runtime, Task, Tasks, WatchedNode, Work};
use crate::tracked::{FinishGuard, Tracked};
use crate::{Clock, Context, Exit, Future, Pid, Process, Promise, Upid, trace};
pub(crate) use attachment::Attachment;
#[cfg(feature = "http")]
pub(crate) use attachment::Step;
pub(crate) use graceful::InFlight;
pub(crate) use id_prefixes::Number;
pub(crate) use store_hold::StoreRole;
use table::Table;

/// An actor system: it spawns and runs actors, looks them up by id, listens on an address, and has a clock
/// and metrics.
///
/// Most programs have one node. A test or an in-process cluster can have several, which communicate as if
/// they were separate machines. Cloning returns another handle to the same node.
///
/// A node runs until it is [shut down](Node::shutdown) or the tokio runtime that it was started in shuts
/// down. Dropping all handles does not stop its actors or its server. The runtime's shutdown
/// [waits briefly](NodeBuilder::runtime_shutdown_timeout) for running handlers and background tasks.
#[derive(Clone)]
#[doc(alias = "ActorSystem")]
pub struct Node {
    inner: Arc<Inner>,
}

/// Aligned to avoid false sharing with the preceding reference count, which every spawn and exit writes to.
#[repr(align(128))]
struct Inner {
    address: SocketAddr,
    hostname: String,
    clock: Clock,
    /// Whether the clock tracks pending work.
    tracks: bool,
    #[cfg(feature = "metrics")]
    metrics: crate::metrics::Metrics,
    runtime: Arc<Runtime>,
    /// The background tasks.
    tasks: Tasks,
    attachments: Vec<Box<dyn Attachment>>,
    processes: Table,
    groups: Groups,
    dead_letters: dead_letters::DeadLetters,
    drain: graceful::Drain,
    store_hold: store_hold::StoreHold,
    managers: crate::workers::Managers,
    deadlocks: Detector,
    /// The counter for the ids of exit hooks and traced events.
    numbers: AtomicU64,
    /// Set when the tokio runtime has shut down. Actors then terminate silently.
    abandoned: AtomicBool,
    essential_failure: tokio::sync::SetOnce<ActorFailure>,
    /// Joins the wait group of blocking work, which the shutdown of the tokio runtime waits for.
    blocking_member: std::sync::Weak<std::sync::mpsc::Sender<std::convert::Infallible>>,
}

impl WatchedNode for Inner {
    fn runtime(&self) -> &Runtime {
        &self.runtime
    }

    fn upid_of(&self, identity: usize) -> Option<Upid> {
        let process = self.processes.all().into_iter().find(|process| process.identity() == identity)?;
        Some(process.shared().upid().clone())
    }
}

/// A weak reference to a [`Node`], held by its attachments.
#[derive(Clone)]
pub(crate) struct WeakNode(Weak<Inner>);

impl WeakNode {
    pub(crate) fn upgrade(&self) -> Option<Node> {
        self.0.upgrade().map(|inner| Node { inner })
    }
}

/// The error returned when an actor cannot be spawned.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum SpawnError {
    /// Another actor already has this id.
    IdInUse(String),
    /// The id is empty, so no message could be addressed to the actor.
    EmptyId,
    /// The node is shutting down.
    ShuttingDown,
}

impl fmt::Display for SpawnError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::IdInUse(id) => write!(f, "cannot spawn '{id}': a process with this id is running"),
            Self::EmptyId => f.write_str("cannot spawn a process with an empty id"),
            Self::ShuttingDown => f.write_str("cannot spawn a process: the node is shutting down"),
        }
    }
}

impl std::error::Error for SpawnError {}

impl Node {
    /// Returns a builder for configuring and starting a node.
    pub fn builder() -> NodeBuilder {
        NodeBuilder::default()
    }

    /// Returns the address at which other nodes reach this one. Without the `http` feature nothing listens
    /// there, and the address only identifies the node.
    pub fn address(&self) -> SocketAddr {
        self.inner.address
    }

    pub(crate) fn managers(&self) -> &crate::workers::Managers {
        &self.inner.managers
    }

    /// Returns the hostname that is displayed to users and used in links.
    pub fn hostname(&self) -> &str {
        &self.inner.hostname
    }

    /// Returns the clock used for all timers, delays and timeouts on this node.
    pub fn clock(&self) -> &Clock {
        &self.inner.clock
    }

    /// Returns the current time on the node's clock.
    pub fn now(&self) -> Time {
        self.inner.clock.now()
    }

    /// Returns the node's metrics registry.
    #[cfg(feature = "metrics")]
    #[cfg_attr(docsrs, doc(cfg(feature = "metrics")))]
    pub fn metrics(&self) -> &crate::metrics::Metrics {
        &self.inner.metrics
    }

    /// Spawns an actor with a generated id, such as `process(1)`.
    ///
    /// If the node is shutting down, `process` is dropped and the returned handle refers to a terminated
    /// actor.
    #[inline]
    pub fn spawn<P: Process>(&self, process: P) -> Pid<P> {
        Pid { shared: self.spawn_generated(process, Arc::clone) }
    }

    /// Spawns an actor with a generated id. `entry` creates its process table entry.
    #[inline]
    pub(crate) fn spawn_generated<P: Process, E: AnyProcess>(
        &self,
        process: P,
        entry: impl Fn(&ProcessCell<P>) -> Arc<E>,
    ) -> Arc<E> {
        loop {
            let number = self.inner.processes.next(P::ID_PREFIX);
            prealloc::reserve::<P>(number);
            let turn = Cell::with_turn(Shared::new(Id::Generated(number), self.clone()));
            let entry = entry(turn.cell());
            match self.inner.processes.enter_generated(number, Arc::clone(&entry) as _) {
                Ok(()) => {
                    self.start(turn, process);
                    return entry;
                }
                Err(error) => {
                    drop(turn);
                    // It may have been briefly visible in the table, so notify any observers.
                    entry.shared().ended(Exit::Normal);
                    if error == SpawnError::ShuttingDown {
                        return entry;
                    }
                }
            }
        }
    }

    /// Spawns an actor with the given id. An actor that communicates with other nodes needs an id of visible
    /// ASCII characters; otherwise replies cannot reach it.
    ///
    /// # Errors
    ///
    /// Fails if the id is empty or in use, or if the node is shutting down.
    pub fn spawn_as<P: Process>(&self, id: &str, process: P) -> Result<Pid<P>, SpawnError> {
        Ok(Pid { shared: self.spawn_named(id, process, Arc::clone)? })
    }

    pub(crate) fn spawn_named<P: Process, E: AnyProcess>(
        &self,
        id: &str,
        process: P,
        entry: impl FnOnce(&ProcessCell<P>) -> Arc<E>,
    ) -> Result<Arc<E>, SpawnError> {
        if id.is_empty() {
            return Err(SpawnError::EmptyId);
        }
        let turn = Cell::with_turn(Shared::new(Id::Named(id), self.clone()));
        let entry = entry(turn.cell());
        self.inner.processes.enter_named(id, Arc::clone(&entry) as _)?;
        self.start(turn, process);
        Ok(entry)
    }

    /// Schedules the actor to initialize and then handle any messages sent since it was added to the table.
    #[inline(always)]
    fn start<P: Process>(&self, mut turn: Turn<Shared, Body<P>>, process: P) {
        turn.init_body(|own| Body::new(process, Context::new(own)));
        self.inner.clock.begin(); // For the turn.
        turn.cell().note_ready();
        self.inner.runtime.schedule_last(Work::from(turn));
    }

    /// Generates an id that is unique on this node: `prefix(1)`, `prefix(2)` and so on.
    ///
    /// # Panics
    ///
    /// Panics if the program uses more than 65,536 distinct prefixes. A prefix should name a kind of actor,
    /// not an instance.
    pub fn generate_id(&self, prefix: &'static str) -> String {
        self.id_of(self.inner.processes.next(prefix))
    }

    pub(crate) fn id_of(&self, number: Number) -> String {
        self.inner.processes.id(number)
    }

    /// Runs `future` as a background task and returns a future of its output. Discarding the returned future
    /// does not cancel the task.
    pub fn run<F>(&self, future: F) -> Future<F::Output>
    where
        F: StdFuture + Send + 'static,
        F::Output: Send + 'static,
    {
        let (promise, result) = Promise::pair();
        self.run_task(Box::pin(async move { promise.set(future.await) }));
        result
    }

    /// Runs an I/O-bound future on tokio's threads. For a future that mostly waits for sockets or tokio
    /// tasks, this avoids a thread switch on every wakeup.
    ///
    /// As with [`Node::run`], the task is dropped when the node shuts down, a test clock waits for it to
    /// settle, and a [custom scheduler](NodeBuilder::scheduler) runs it if there is one.
    pub fn run_io(&self, future: impl StdFuture<Output = ()> + Send + 'static) {
        self.inner.tasks.spawn_io(&self.inner.runtime, self.instrument(Box::pin(future)));
    }

    pub(crate) fn run_task(&self, task: Task) {
        self.inner.tasks.spawn(&self.inner.runtime, self.instrument(task));
    }

    /// Carries the current trace into a task, and lets a test clock wait for it.
    fn instrument(&self, task: Task) -> Task {
        let task = match trace::origin() {
            None => task,
            Some(origin) => origin.carry(task),
        };
        if self.inner.tracks { Box::pin(Tracked::new(self.inner.clock.clone(), task)) } else { task }
    }

    /// Runs `work` on the blocking thread pool and returns a future of its result. The future is abandoned if
    /// `work` panics. On a node with a [custom scheduler](NodeBuilder::scheduler), the scheduler runs it
    /// instead. If no thread can be started, the work [waits](crate::runtime#when-no-thread-can-be-started).
    #[doc(alias = "spawn_blocking")]
    pub fn run_blocking<T: Send + 'static>(&self, work: impl FnOnce() -> T + Send + 'static) -> Future<T> {
        let (promise, result) = Promise::pair();
        self.spawn_blocking(Box::new(move || promise.set(work())));
        result
    }

    pub(crate) fn spawn_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        let clock = self.inner.clock.clone();
        clock.begin();
        let end = FinishGuard { clock: clock.clone(), units: 1 };
        let origin = trace::origin();
        let work = move || {
            let _end = end;
            let _there = origin.as_deref().map(trace::Origin::enter);
            work();
        };
        match self.inner.runtime.blocking_time() {
            None => {
                let member = self.inner.blocking_member.upgrade();
                self.inner.runtime.run_blocking(move || {
                    let _member = member;
                    work();
                });
            }
            // A custom scheduler also controls when blocking work runs.
            Some(time) => self.inner.tasks.spawn(
                &self.inner.runtime,
                Box::pin(async move {
                    if !time.is_zero() {
                        // The sleep only fails when the node shuts down.
                        let _ = clock.sleep(time).await;
                    }
                    crate::runtime::allow_blocking(work);
                }),
            ),
        }
    }

    /// Sends a message on behalf of `from` to a local or remote process. Delivery is at most once, and an
    /// undeliverable message is dropped silently.
    pub fn send<M: WireMessage>(&self, from: &Upid, to: &Upid, message: &M) {
        self.send_raw(from, to, M::wire_name(), message.encode_wire());
    }

    /// Sends an already encoded message named `name`. See [`Node::send`].
    pub fn send_raw(&self, from: &Upid, to: &Upid, name: &str, body: Vec<u8>) {
        if to.is_nobody() {
            return;
        }
        if to.address() != self.inner.address {
            return self.network().send(from, to, name, &body);
        }
        let body = Bytes::from(body);
        if !self.network().intercept(self, from, to.id(), name, &body) {
            self.deliver(from.clone(), to.id(), name.to_owned(), body);
        }
    }

    /// Delivers a message to a local process. Returns `false` if there is no such process.
    pub(crate) fn deliver(&self, from: Upid, id: &str, name: String, body: Bytes) -> bool {
        let Some(process) = self.process(id) else {
            self.dead_letter(
                &Upid::new(id, self.address()),
                Some((&from, &name)),
                DeadLetterReason::NoSuchProcess,
            );
            return false;
        };
        process.message(from, name, body)
    }

    /// Returns a number that is unique on this node.
    pub(crate) fn next_number(&self) -> u64 {
        self.inner.numbers.fetch_add(1, Ordering::Relaxed)
    }

    #[inline]
    pub(crate) fn deadlocks(&self) -> &Detector {
        &self.inner.deadlocks
    }

    pub(crate) fn groups(&self) -> &Groups {
        &self.inner.groups
    }

    pub(crate) fn process(&self, id: &str) -> Option<Arc<dyn AnyProcess>> {
        self.inner.processes.find(id)
    }

    /// Returns `true` if the node is shutting down or has shut down.
    #[cfg(feature = "remote")]
    pub(crate) fn is_closing(&self) -> bool {
        self.inner.processes.is_closed()
    }

    /// Rejects further spawns and returns the existing processes for the caller to terminate. With a custom
    /// scheduler, their order is deterministic.
    fn close(&self) -> Vec<Arc<dyn AnyProcess>> {
        let mut processes = self.inner.processes.close();
        if self.inner.runtime.is_own() {
            sort(&mut processes);
        }
        processes
    }

    /// Links `linker` to `pid`. Returns `true` if the link is new and will produce its own exit notification.
    pub(crate) fn link(&self, pid: &Upid, linker: Arc<dyn AnyProcess>) -> bool {
        let link = if pid.address() != self.inner.address {
            self.network().link(pid, Arc::clone(&linker))
        } else {
            self.process(pid.id()).map_or(Link::Gone, |process| process.shared().link(Arc::clone(&linker)))
        };
        if link == Link::Gone {
            linker.exited(pid.clone());
        }
        link != Link::Known
    }

    pub(crate) fn unlink(&self, pid: &Upid, linker: &Upid) {
        if pid.address() != self.inner.address {
            self.network().unlink(pid, linker);
        } else if let Some(process) = self.process(pid.id()) {
            process.shared().unlink(linker);
        }
    }

    /// Releases the id of a terminating process.
    pub(crate) fn forget(&self, process: &Shared) {
        self.inner.processes.remove(process);
    }

    #[inline]
    pub(crate) fn runtime(&self) -> &Arc<Runtime> {
        &self.inner.runtime
    }

    /// Returns the clock if it tracks pending work.
    #[inline]
    pub(crate) fn test_clock(&self) -> Option<Clock> {
        self.inner.tracks.then(|| self.inner.clock.clone())
    }

    /// Registers one unit of work with a test clock.
    #[inline]
    pub(crate) fn begin_work(&self) {
        if self.inner.tracks {
            self.inner.clock.begin();
        }
    }

    #[inline]
    pub(crate) fn end_work(&self) {
        if self.inner.tracks {
            self.inner.clock.end(1);
        }
    }

    pub(crate) fn is_abandoned(&self) -> bool {
        self.inner.abandoned.load(Ordering::Relaxed)
    }

    /// Terminates all actors and background tasks because the tokio runtime is shutting down.
    fn abandon(&self) {
        self.inner.abandoned.store(true, Ordering::Relaxed);
        for process in self.close() {
            // The tasks are still open, because `shutdown` closes them only after every actor has exited.
            let member = self.inner.tasks.member();
            process.shared().watch(self.next_number(), Box::new(move |_exit| drop(member)));
            process.terminate();
        }
        self.attachments().for_each(Attachment::abandon);
        self.inner.tasks.close();
    }

    pub(crate) fn downgrade(&self) -> WeakNode {
        WeakNode(Arc::downgrade(&self.inner))
    }

    /// Shuts down the node: terminates all actors and stops listening. Queued messages are dropped; to handle
    /// them first, use [`Node::shutdown_gracefully`].
    ///
    /// Completes when every actor has terminated, outgoing messages have been flushed (for at most one
    /// second), and the address has been released.
    ///
    /// [Background tasks](Node::run) keep running until then and are dropped at their next await point. An
    /// actor can initiate the shutdown through [`Context::run`](crate::Context::run), and terminates along
    /// with the others.
    ///
    /// # Cancel safety
    ///
    /// Once this future has been polled, the node shuts down even if the future is dropped.
    pub async fn shutdown(&self) {
        self.shutdown_within(None).await;
    }

    /// `timeout` limits the wait for the actors.
    async fn shutdown_within(&self, timeout: Option<Duration>) {
        let processes = self.close();
        self.attachments().for_each(Attachment::stop_accepting);
        let ends: Vec<_> = processes.iter().map(|process| process.shared().wait()).collect();
        processes.into_iter().for_each(AnyProcess::terminate);
        let exited = async {
            for end in ends {
                // Any outcome means that the process has terminated.
                let _ = end.await;
            }
        };
        match timeout {
            Some(timeout) => _ = self.clock().timeout(timeout, exited).await,
            None => exited.await,
        }
        self.attachments().for_each(Attachment::abandon);
        // The server shuts down concurrently.
        self.network().flush().await;
        for attachment in &self.inner.attachments {
            attachment.stopped().await;
        }
        self.inner.tasks.close();
    }
}

fn sort(processes: &mut [Arc<dyn AnyProcess>]) {
    processes.sort_by(|a, b| a.shared().upid().cmp(b.shared().upid()));
}

impl fmt::Debug for Node {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Node({})", self.inner.address)
    }
}

#[cfg(test)]
mod tests;
