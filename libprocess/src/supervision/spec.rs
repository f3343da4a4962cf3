//! Child specifications.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::child::{OnAwaited, Open, Slot};
use super::handle::Handle;
use super::{Child, Restart, Shutdown, Supervisor};
use crate::bounded::{Bound, BoundedPid};
use crate::pid::lineage::Lineage;
use crate::pid::{AnyProcess, Hook, Supervision, supervise};
use crate::{Exit, Failure, Node, Pid, Process, SpawnError};

type Start<P> = Arc<dyn Fn() -> Result<P, Failure> + Send + Sync>;

/// The specification of a [`Supervisor`]'s child: how to create it and when to restart it.
///
/// By default a child is [permanent](Restart::Permanent) and has five seconds to shut down. Clones share the
/// [handle](ChildSpec::handle). They are meant for a supervisor that is itself restarted, and at most one of
/// them should have a running instance at a time.
#[must_use = "a `ChildSpec` does nothing unless it is added to a supervisor"]
pub struct ChildSpec<P: Process, H: Handle<P> = Pid<P>> {
    slot: Arc<Open<P, H>>,
    start: Start<P>,
    bound: H::Bound,
    named: bool,
    restart: Restart,
    shutdown: Shutdown,
}

impl<P: Process> ChildSpec<P> {
    /// Creates a spec for a child with this id. `start` creates the actor on every start and restart.
    ///
    /// A panic in `start` counts as a failure of the child.
    pub fn new(id: impl Into<String>, start: impl Fn() -> P + Send + Sync + 'static) -> Self {
        Self::with(id.into(), Arc::new(move || Ok(start())))
    }

    /// Like [`ChildSpec::new`], for a `start` that can fail. An error counts as a failure of the child.
    ///
    /// ```
    /// use libprocess::Process;
    /// use libprocess::supervision::ChildSpec;
    ///
    /// struct Journal(std::fs::File);
    /// impl Process for Journal {}
    ///
    /// let journal = ChildSpec::fallible("journal", || std::fs::File::open("journal").map(Journal));
    /// ```
    pub fn fallible<E: Into<Failure>>(
        id: impl Into<String>,
        start: impl Fn() -> Result<P, E> + Send + Sync + 'static,
    ) -> Self {
        Self::with(id.into(), Arc::new(move || start().map_err(Into::into)))
    }

    fn with(id: String, start: Start<P>) -> Self {
        Self {
            slot: Arc::new(Open(Arc::new(Slot::new(id, None)))),
            start,
            bound: (),
            named: true,
            restart: Restart::default(),
            shutdown: Shutdown::default(),
        }
    }

    /// Gives each instance of the child a bounded mailbox. Call this before [`ChildSpec::handle`], because an
    /// earlier handle never refers to an instance.
    ///
    /// ```
    /// use libprocess::bounded::Bound;
    /// use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
    /// use libprocess::{Node, Process};
    ///
    /// struct Printer(Vec<u32>);
    /// impl Process for Printer {}
    ///
    /// # fn main() -> Result<(), Box<dyn std::error::Error>> {
    /// # tokio::runtime::Runtime::new()?.block_on(async {
    /// # let node = Node::builder().start().await?;
    /// let spec = ChildSpec::new("printer", || Printer(Vec::new())).bounded(Bound::wait(10));
    /// let printer = spec.handle();
    /// node.spawn(Supervisor::new(Strategy::OneForOne).child(spec));
    /// printer.up().await?.send(|printer, _cx| printer.0.push(1)).await?;
    /// # Ok(()) })
    /// # }
    /// ```
    pub fn bounded(self, bound: Bound) -> ChildSpec<P, BoundedPid<P>> {
        let Self { slot, start, bound: (), named, restart, shutdown } = self;
        let keeps_mailbox = slot.0.keeps_mailbox();
        let slot = Arc::new(Open(Arc::new(Slot::new(slot.0.name().to_owned(), Some(bound)))));
        let spec = ChildSpec { slot, start, bound, named, restart, shutdown };
        if keeps_mailbox { spec.keep_mailbox() } else { spec }
    }
}

impl<P: Process, H: Handle<P>> ChildSpec<P, H> {
    /// Gives each instance its own id, generated as by [`Node::spawn`]. The id passed to the constructor then
    /// serves only as the child's name.
    pub fn unnamed(self) -> Self {
        Self { named: false, ..self }
    }

    /// Keeps the messages sent through the child's [`Child`] handle across restarts. Those that are queued when
    /// an instance exits, or sent during the backoff, go to the next instance in order. The message that was
    /// being handled is not repeated. A [bound](ChildSpec::bounded) also applies during the backoff.
    ///
    /// Wire messages, timers and messages sent through a [`Pid`] belong to one instance and are not kept.
    pub fn keep_mailbox(self) -> Self {
        self.slot.0.keep_mailbox();
        self
    }

    /// Sets the restart policy.
    pub fn restart(self, restart: Restart) -> Self {
        Self { restart, ..self }
    }

    /// Sets the shutdown timeout. If the supervisor stops the child, it covers the queued messages and the stop hooks
    /// together. Otherwise it covers the hooks, and the child handles its queued messages for as long as it takes
    /// at least one in that time, or in five seconds with [`Shutdown::AtOnce`].
    pub fn shutdown(self, shutdown: Shutdown) -> Self {
        Self { shutdown, ..self }
    }

    /// Returns a handle to the child. It is valid both before and after the spec is added to a supervisor.
    pub fn handle(&self) -> Child<P, H> {
        Child { slot: Arc::clone(&self.slot.0) }
    }
}

impl ChildSpec<Supervisor> {
    /// Creates a spec for a nested supervisor, which may take as long to shut down as its own children need.
    pub fn supervisor(id: impl Into<String>, start: impl Fn() -> Supervisor + Send + Sync + 'static) -> Self {
        Self::new(id, start).shutdown(Shutdown::Patient)
    }
}

impl<P: Process, H: Handle<P>> Clone for ChildSpec<P, H> {
    fn clone(&self) -> Self {
        let (slot, start) = (Arc::clone(&self.slot), Arc::clone(&self.start));
        let Self { bound, named, restart, shutdown, .. } = *self;
        Self { slot, start, bound, named, restart, shutdown }
    }
}

impl<P: Process, H: Handle<P> + fmt::Debug> fmt::Debug for ChildSpec<P, H> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ChildSpec")
            .field("child", &self.handle())
            .field("restart", &self.restart)
            .field("shutdown", &self.shutdown)
            .finish_non_exhaustive()
    }
}

/// A type-erased child specification.
pub(super) trait AnyChild: Send {
    fn name(&self) -> &str;
    /// Returns `true` if the name is also the id of each instance.
    fn is_named(&self) -> bool;
    /// Returns a value that only the clones of this spec share.
    fn identity(&self) -> usize;
    fn restart(&self) -> Restart;
    fn shutdown(&self) -> Shutdown;
    /// Records that a supervisor on `node` is going to start the child.
    fn adopt(&self, node: &Node, on_awaited: OnAwaited);
    /// If a previous instance still holds the child's id, registers a hook for its exit and returns `true`.
    fn await_previous(&self, ended: Hook) -> bool;
    /// Starts an instance and registers a hook for its exit.
    fn start(
        &self,
        node: &Node,
        supervisor: Option<Arc<Lineage>>,
        ended: Hook,
    ) -> Result<Arc<dyn AnyProcess>, NotStarted>;
    /// Stops the current instance within its shutdown timeout.
    fn end(&self);
    fn terminate_now(&self);
    /// Signals that there will be no further instance. Returns whether that drops kept messages.
    fn close(&self) -> bool;
}

/// The reason that a child could not be started.
pub(super) enum NotStarted {
    /// Creating the actor failed, which counts as an exit with this reason.
    Ended(Exit),
    /// Another actor has the child's id.
    IdInUse(SpawnError),
    /// The node is shutting down.
    ShuttingDown,
}

impl From<SpawnError> for NotStarted {
    fn from(error: SpawnError) -> Self {
        match error {
            SpawnError::ShuttingDown => Self::ShuttingDown,
            SpawnError::IdInUse(_) => Self::IdInUse(error),
            SpawnError::EmptyId => Self::Ended(Exit::Failed(error.into())),
        }
    }
}

impl<P: Process, H: Handle<P>> AnyChild for ChildSpec<P, H> {
    fn name(&self) -> &str {
        self.slot.0.name()
    }

    fn is_named(&self) -> bool {
        self.named
    }

    fn identity(&self) -> usize {
        Arc::as_ptr(&self.slot).addr()
    }

    fn restart(&self) -> Restart {
        self.restart
    }

    fn shutdown(&self) -> Shutdown {
        self.shutdown
    }

    fn adopt(&self, node: &Node, on_awaited: OnAwaited) {
        self.slot.0.adopt(node, on_awaited);
    }

    fn await_previous(&self, ended: Hook) -> bool {
        let Some(previous) = self.slot.0.current().filter(|_| self.named) else { return false };
        let previous = previous.pid();
        previous.shared.watch(previous.node().next_number(), ended);
        true
    }

    fn start(
        &self,
        node: &Node,
        supervisor: Option<Arc<Lineage>>,
        ended: Hook,
    ) -> Result<Arc<dyn AnyProcess>, NotStarted> {
        let process = crate::runtime::construct(!P::RUN_ON_CALLER_THREAD, || (self.start)())
            .map_err(|panic| NotStarted::Ended(Exit::Panicked(panic.into())))?
            .map_err(|failure| NotStarted::Ended(Exit::Failed(failure)))?;
        let number = node.next_number();
        let id = self.named.then(|| self.name());
        // Fill the slot before the actor runs, because it may look up its own handle.
        let fill = |pid: H| {
            let (supervisor, shutdown_timeout) = (supervisor.clone(), self.shutdown.timeout());
            supervise(
                &(pid.pid().shared as _),
                Supervision { supervisor, shutdown_timeout, ..Supervision::default() },
            );
            self.slot.0.fill(number, pid);
        };
        let pid = H::spawn(node, id, process, self.bound, fill).inspect_err(|_| self.slot.0.clear(number))?;
        self.slot.0.announce(&pid);
        let slot = Arc::clone(&self.slot.0);
        let hook = move |exit| {
            slot.clear(number);
            ended(exit);
        };
        pid.pid().shared.watch(number, Box::new(hook));
        Ok(pid.pid().shared)
    }

    fn end(&self) {
        match self.slot.0.current() {
            Some(pid) if self.shutdown.timeout() == Some(Duration::ZERO) => pid.pid().terminate(),
            Some(pid) => {
                pid.pid().shutdown();
                pid.pid().shared.note_stopping();
            }
            None => {}
        }
    }

    fn terminate_now(&self) {
        if let Some(pid) = self.slot.0.current() {
            pid.pid().terminate();
        }
    }

    fn close(&self) -> bool {
        self.slot.0.close()
    }
}
