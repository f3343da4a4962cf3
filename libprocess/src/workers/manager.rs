//! The actor that creates the workers of its queues, and stops them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::{Mutex, RwLock};
use tracing::warn;

use super::{Lifetime, Settings, WorkQueue};
use crate::bounded::Sink;
use crate::pid::ProcessCell;
use crate::runtime::Wakeup;
use crate::supervision::{ChildSpec, Restart, Shutdown};
use crate::{Address, Context, Failure, Future, Node, Pid, Process, Promise};

/// The state that a manager shares with its queues. It outlives the instances of a supervised manager.
pub(crate) struct Managed<P> {
    pub(super) node: Node,
    pub(super) settings: Settings,
    mailbox: RwLock<Option<Arc<dyn Sink<Manager<P>>>>>,
    /// Whether new messages are rejected.
    is_closed: AtomicBool,
    state: Mutex<State<P>>,
}

struct State<P> {
    phase: Phase,
    /// The queue of each reserved slot, in the order of their registration.
    queues: BTreeMap<u64, Arc<WorkQueue<P>>>,
    registrations: u64,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Phase {
    Running,
    /// The workers handle the remaining messages and stop.
    Draining,
    /// No more workers are started.
    Stopped,
}

/// Keeps a manager from finishing its shutdown.
pub(super) struct Registration<P: Process> {
    managed: Arc<Managed<P>>,
    number: u64,
}

pub(crate) struct Manager<P> {
    managed: Arc<Managed<P>>,
    /// The queue whose workers start with the manager.
    permanent: Option<Arc<WorkQueue<P>>>,
}

impl<P: Process> Managed<P> {
    pub(crate) fn new(node: &Node, settings: Settings) -> Arc<Self> {
        let state = State { phase: Phase::Running, queues: BTreeMap::new(), registrations: 0 };
        Arc::new(Self {
            node: node.clone(),
            settings,
            mailbox: RwLock::new(None),
            is_closed: AtomicBool::new(false),
            state: Mutex::new(state),
        })
    }

    /// Spawns the manager on its own. It starts the workers of `permanent` at once.
    pub(crate) fn spawn(self: &Arc<Self>, permanent: Option<Arc<WorkQueue<P>>>) {
        // The manager must know its mailbox before it runs.
        let set_mailbox = |cell: &ProcessCell<Manager<P>>| {
            let _replaced = self.mailbox.write().replace(Arc::clone(cell) as _);
            Arc::clone(cell)
        };
        self.node.spawn_generated(Manager { managed: Arc::clone(self), permanent }, set_mailbox);
    }

    /// Like [`Managed::spawn`], for a supervised manager.
    pub(crate) fn child_spec(
        self: &Arc<Self>,
        name: &str,
        permanent: Option<Arc<WorkQueue<P>>>,
    ) -> ChildSpec<Manager<P>> {
        let managed = Arc::clone(self);
        let create = move || Manager { managed: Arc::clone(&managed), permanent: permanent.clone() };
        let spec = ChildSpec::new(name, create).unnamed().keep_mailbox();
        *self.mailbox.write() = Some(spec.handle().mailbox().0);
        spec.restart(Restart::Transient).shutdown(Shutdown::Patient)
    }

    fn mailbox(&self) -> Option<Arc<dyn Sink<Manager<P>>>> {
        self.mailbox.read().clone()
    }

    pub(super) fn tell(&self, f: impl FnOnce(&mut Manager<P>, &mut Context<Manager<P>>) + Send + 'static) {
        if let Some(mailbox) = self.mailbox() {
            mailbox.push_job(None, Wakeup::Pool, Box::new(|body| f(&mut body.process, &mut body.cx)));
        }
    }

    pub(super) fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Acquire)
    }

    /// Returns the number of workers that are running or about to start.
    pub(crate) fn workers(&self) -> usize {
        self.state.lock().queues.len()
    }

    /// Registers a slot of `queue`. Returns `None` if there will be no manager to start its worker.
    pub(super) fn register(self: &Arc<Self>, queue: &Arc<WorkQueue<P>>) -> Option<Registration<P>> {
        let mut state = self.state.lock();
        if state.phase == Phase::Stopped || self.mailbox().is_none_or(|mailbox| mailbox.is_closed()) {
            return None;
        }
        state.registrations += 1;
        let number = state.registrations;
        state.queues.insert(number, Arc::clone(queue));
        Some(Registration { managed: Arc::clone(self), number })
    }

    /// Returns a future that completes when the manager has shut down.
    pub(crate) fn shutdown(&self) -> Future<()> {
        self.is_closed.store(true, Ordering::Release);
        let (promise, stopped) = Promise::pair();
        self.tell(move |manager, cx| {
            promise.associate(cx.pid().wait());
            manager.shutdown(cx);
        });
        // The message is dropped if the manager has already exited.
        let stopped = stopped.recover(|_| Future::ready(()));
        match self.settings.shutdown.timeout() {
            // A supervised manager may not have started yet.
            Some(timeout) => stopped.after(self.node.clock(), timeout, |_| Future::ready(())),
            None => stopped,
        }
    }

    /// Sets the outcome of the start of a manager that has a permanent queue.
    pub(super) fn finish_start(&self, outcome: Result<(), Failure>) {
        if self.settings.lifetime == Lifetime::Permanent {
            self.tell(|_, cx| cx.shared().track_transitions().finish_start(outcome));
        }
    }

    /// Returns a future of that outcome.
    pub(crate) fn started(&self) -> Future<()> {
        let (promise, started) = Promise::pair();
        self.tell(|_, cx| promise.associate(cx.shared().track_transitions().start_finished()));
        started
    }

    fn queues(&self) -> Vec<Arc<WorkQueue<P>>> {
        let mut queues: Vec<_> = self.state.lock().queues.values().cloned().collect();
        queues.dedup_by(|one, other| Arc::ptr_eq(one, other));
        queues
    }
}

impl<P: Process> Drop for Registration<P> {
    fn drop(&mut self) {
        let mut state = self.managed.state.lock();
        let _queue = state.queues.remove(&self.number);
        let is_drained = state.phase == Phase::Draining && state.queues.is_empty();
        drop(state);
        if is_drained {
            self.managed.tell(Manager::stop_if_drained);
        }
    }
}

impl<P: Process> Manager<P> {
    fn stop_if_drained(&mut self, cx: &mut Context<Self>) {
        let mut state = self.managed.state.lock();
        if state.phase == Phase::Draining && state.queues.is_empty() {
            state.phase = Phase::Stopped;
            cx.terminate();
        }
    }

    fn stop_late(&mut self, cx: &mut Context<Self>) {
        warn!(manager = %cx.upid(), "terminating the workers that exceeded the shutdown timeout");
        cx.node().note_abandoned_work();
        self.managed.state.lock().phase = Phase::Stopped;
        cx.terminate();
    }
}

impl<P: Process> Process for Manager<P> {
    const ID_PREFIX: &'static str = "workers";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        let mut state = self.managed.state.lock();
        // A shutdown may have been requested before the first instance started.
        if std::mem::replace(&mut state.phase, Phase::Running) == Phase::Stopped {
            self.managed.is_closed.store(false, Ordering::Release);
        }
        drop(state);
        if let Some(queue) = &self.permanent {
            cx.shared().track_transitions().extend_start();
            queue.start_workers();
        }
    }

    fn shutdown(&mut self, cx: &mut Context<Self>) {
        self.managed.is_closed.store(true, Ordering::Release);
        if std::mem::replace(&mut self.managed.state.lock().phase, Phase::Draining) == Phase::Draining {
            return;
        }
        self.managed.queues().iter().for_each(WorkQueue::wake_all);
        if let Some(timeout) = self.managed.settings.shutdown.timeout() {
            cx.spawn_timer(timeout, Self::stop_late);
        }
        self.stop_if_drained(cx);
    }

    /// Terminates the workers that remain. Their queued messages wait for the next instance, if there is one.
    fn finalize(&mut self, _cx: &mut Context<Self>) {
        let mut state = self.managed.state.lock();
        if state.phase == Phase::Draining {
            state.phase = Phase::Stopped;
        }
        drop(state);
        for queue in self.managed.queues() {
            let workers: Vec<Pid<P>> = queue.state.lock().roster.workers().cloned().collect();
            workers.iter().for_each(Pid::terminate);
        }
    }
}
