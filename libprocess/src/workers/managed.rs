//! The state that a manager shares with its queues and their handles.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::{Arc, Weak};

use libprocess_stout::Time;
use parking_lot::{Mutex, RwLock};

use super::manager::Manager;
use super::registry::AnyManaged;
use super::{Settings, WorkQueue};
use crate::bounded::Sink;
use crate::pid::{AnyProcess, ProcessCell, StopProgress, lineage};
use crate::runtime::Wakeup;
use crate::supervision::{ChildSpec, Restart, Shutdown};
use crate::{Address, Context, Failure, Future, Node, Pid, Process, Promise, WeakPid};

/// It outlives the instances of a supervised manager.
pub(crate) struct Managed<P> {
    pub(super) node: Node,
    pub(super) settings: Settings,
    pub(super) stop_progress: Arc<StopProgress>,
    mailbox: RwLock<Option<Arc<dyn Sink<Manager<P>>>>>,
    /// Whether new messages are rejected.
    pub(super) is_closed: AtomicBool,
    /// Whether the phase is [`Phase::Restarting`].
    pub(super) is_restarting: AtomicBool,
    /// The number of stops that wait for their turn, beyond those that the next turns will take.
    pub(super) stops_behind: AtomicUsize,
    pub(super) state: Mutex<State<P>>,
}

pub(super) struct State<P> {
    pub(super) phase: Phase,
    pub(super) instance: Option<WeakPid<Manager<P>>>,
    is_supervised: bool,
    /// The identity of the supervisor of the latest instance.
    pub(super) supervisor: Option<usize>,
    /// Whether a shutdown has overlapped with a restart, so that the next instance must not accept messages again.
    pub(super) must_stay_closed: bool,
    /// The queue of each reserved slot, in the order of their registration.
    pub(super) queues: BTreeMap<u64, Arc<WorkQueue<P>>>,
    /// The counter for the keys of `queues` and `idle`.
    numbers: u64,
    /// The identities of the workers that have been spawned and have not exited, with the ids of their groups.
    pub(super) identities: BTreeMap<usize, Option<u64>>,
    /// The number of workers that exist.
    pub(super) workers: usize,
    /// If their number is limited, the queues whose worker is idle, least recently used first.
    pub(super) idle: BTreeMap<u64, Weak<WorkQueue<P>>>,
    /// Whether the manager waits for a worker to become idle.
    pub(super) needs_idle: bool,
    /// When a worker last took a message or completed its stop during a shutdown.
    pub(super) progress_at: Time,
    /// The slots of a pool whose first start has not ended.
    pub(super) untried: BTreeSet<usize>,
    /// What the shutdown has lost.
    pub(super) losses: Losses,
}

#[derive(Default, Clone, Copy, PartialEq, Eq)]
pub(super) struct Losses {
    /// The workers that have not stopped cleanly.
    pub(super) workers: usize,
    pub(super) messages: usize,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    Running,
    /// The workers stop, and the messages wait for the next instance of the manager.
    Restarting,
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

impl<P: Process> Managed<P> {
    pub(crate) fn new(node: &Node, settings: Settings) -> Arc<Self> {
        let state = State {
            phase: Phase::Running,
            instance: None,
            is_supervised: false,
            supervisor: None,
            must_stay_closed: false,
            queues: BTreeMap::new(),
            numbers: 0,
            identities: BTreeMap::new(),
            workers: 0,
            idle: BTreeMap::new(),
            needs_idle: false,
            progress_at: Time::EPOCH,
            untried: BTreeSet::new(),
            losses: Losses::default(),
        };
        let managed = Arc::new(Self {
            node: node.clone(),
            settings,
            stop_progress: Arc::new(StopProgress::new(Arc::clone(&node.managers().running_stops))),
            mailbox: RwLock::new(None),
            is_closed: AtomicBool::new(false),
            is_restarting: AtomicBool::new(false),
            stops_behind: AtomicUsize::new(0),
            state: Mutex::new(state),
        });
        node.managers().add(node, Arc::downgrade(&managed) as _);
        managed
    }

    /// Spawns the manager on its own. It starts the workers of `permanent` at once.
    pub(crate) fn spawn(self: &Arc<Self>, permanent: Option<Arc<WorkQueue<P>>>) {
        // The manager must know its mailbox before it runs.
        let set_mailbox = |cell: &ProcessCell<Manager<P>>| {
            let _replaced = self.mailbox.write().replace(Arc::clone(cell) as _);
            Arc::clone(cell)
        };
        self.node.spawn_generated(Manager::new(Arc::clone(self), permanent), set_mailbox);
    }

    /// Like [`Managed::spawn`], for a supervised manager.
    pub(crate) fn child_spec(
        self: &Arc<Self>,
        name: &str,
        permanent: Option<Arc<WorkQueue<P>>>,
    ) -> ChildSpec<Manager<P>> {
        let managed = Arc::clone(self);
        let create = move || Manager::new(Arc::clone(&managed), permanent.clone());
        let spec = ChildSpec::new(name, create).unnamed().keep_mailbox();
        *self.mailbox.write() = Some(spec.handle().mailbox().0);
        self.state.lock().is_supervised = true;
        spec.restart(Restart::Transient).shutdown(Shutdown::Patient)
    }

    fn mailbox(&self) -> Option<Arc<dyn Sink<Manager<P>>>> {
        self.mailbox.read().clone()
    }

    /// Sends a message that waits for the next instance of the manager if there is none.
    pub(super) fn tell(&self, f: impl FnOnce(&mut Manager<P>, &mut Context<Manager<P>>) + Send + 'static) {
        if let Some(mailbox) = self.mailbox() {
            mailbox.push_job(None, Wakeup::Pool, Box::new(|body| f(&mut body.process, &mut body.cx)));
        }
    }

    /// Sends a message that concerns only the current instance.
    pub(super) fn notify(&self, f: impl FnOnce(&mut Manager<P>, &mut Context<Manager<P>>) + Send + 'static) {
        if let Some(instance) = self.instance() {
            instance.notify(f);
        }
    }

    fn instance(&self) -> Option<Pid<Manager<P>>> {
        self.state.lock().instance.as_ref().and_then(WeakPid::upgrade)
    }

    /// Returns the value that the lineages of its keyed actors have in common.
    pub(super) fn keyed_identity(&self) -> Option<usize> {
        self.is_keyed().then(|| std::ptr::from_ref(self).addr())
    }

    /// Returns whether the stop hook of one of its own keyed actors runs on this thread.
    pub(super) fn is_in_own_stop_hook(&self) -> bool {
        lineage::is_in_keyed_hook() && lineage::stopping().is_some_and(|it| it.keyed == self.keyed_identity())
    }

    /// Returns whether a restart is in progress that waits for the stop hook that runs on this thread.
    pub(super) fn is_restart_awaiting_caller(&self) -> bool {
        let Some(hook) = self.is_restarting().then(lineage::stopping).flatten() else { return false };
        self.state.lock().supervisor.is_some_and(|supervisor| hook.includes(supervisor))
    }

    /// Records an ask, so that the manager starts early for a child that waits for it, and stops after keyed actors.
    pub(super) fn note_awaited(&self) {
        if lineage::is_in_keyed_hook()
            && !self.is_keyed()
            && let Some(manager) = self.instance()
        {
            manager.shared.note_asked_by_key();
        }
        if lineage::starting().is_some()
            && let Some(mailbox) = self.mailbox()
        {
            mailbox.note_awaited();
        }
    }

    pub(super) fn note_rejected(&self) {
        if self.is_keyed() && !lineage::is_in_keyed_hook() {
            self.node.note_message_for_closed_keys();
        }
    }

    pub(super) fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Acquire)
    }

    pub(super) fn is_restarting(&self) -> bool {
        self.is_restarting.load(Ordering::Acquire)
    }

    /// Returns `true` if there will be no further instance of the manager.
    pub(super) fn has_ended(&self) -> bool {
        self.mailbox().is_none_or(|mailbox| mailbox.is_closed())
    }

    /// Registers a slot of `queue`. Returns `None` if there will be no manager to start its worker.
    pub(super) fn register(self: &Arc<Self>, queue: &Arc<WorkQueue<P>>) -> Option<Registration<P>> {
        let mut state = self.state.lock();
        if state.phase == Phase::Stopped || self.has_ended() {
            return None;
        }
        state.numbers += 1;
        let number = state.numbers;
        if queue.factory.group().is_some_and(|group| !group.register(number, queue)) {
            return None;
        }
        state.queues.insert(number, Arc::clone(queue));
        Some(Registration { managed: Arc::clone(self), number })
    }

    /// Makes the idle worker of a queue a candidate for eviction, and returns its number.
    pub(super) fn list_idle(&self, queue: Weak<WorkQueue<P>>) -> u64 {
        let mut state = self.state.lock();
        state.numbers += 1;
        let number = state.numbers;
        state.idle.insert(number, queue);
        number
    }

    pub(super) fn unlist_idle(&self, number: u64) {
        self.state.lock().idle.remove(&number);
    }

    /// Tells the manager that a worker has been listed as idle, if it waits for that.
    pub(super) fn announce_idle(&self) {
        if std::mem::take(&mut self.state.lock().needs_idle) {
            self.notify(Manager::advance);
        }
    }

    pub(super) fn note_progress(&self) {
        self.state.lock().progress_at = self.node.now();
    }

    /// Returns a future of the outcome of a pool's start.
    pub(crate) fn started(&self) -> Future<()> {
        let (promise, started) = Promise::pair();
        self.tell(|_, cx| promise.associate(cx.shared().track_transitions().start_finished()));
        self.note_awaited();
        started
    }

    /// Returns a future that completes when the manager has shut down, and fails if a worker did not stop cleanly.
    pub(crate) fn shutdown(self: &Arc<Self>) -> Future<()> {
        self.is_closed.store(true, Ordering::Release);
        let (promise, stopped) = Promise::pair();
        self.tell(move |manager, cx| {
            promise.associate(cx.pid().wait());
            manager.shutdown(cx);
        });
        // The message is dropped if the manager has already exited.
        let mut stopped = stopped.recover(|_| Future::ready(()));
        if let Some(timeout) = self.settings.shutdown_timeout() {
            let this = Arc::clone(self);
            // A supervised manager may not have started, and then does not enforce the timeout.
            stopped = stopped.after(self.node.clock(), timeout, move |stopped| {
                let is_draining = matches!(this.state.lock().phase, Phase::Draining | Phase::Stopped);
                match this.queued() {
                    _ if is_draining => stopped,
                    0 => Future::ready(()),
                    count => Future::failed(format!("the shutdown timed out with {count} messages queued")),
                }
            });
        }
        let this = Arc::clone(self);
        stopped.and_then(move |()| this.shutdown_failure().map_or(Future::ready(()), Future::failed))
    }

    /// Returns the failure of a shutdown that has lost anything.
    pub(super) fn shutdown_failure(&self) -> Option<Failure> {
        let losses @ Losses { workers, messages } = self.state.lock().losses;
        let name = P::ID_PREFIX;
        (losses != Losses::default()).then(|| {
            format!("{workers} '{name}' actors did not stop cleanly, and {messages} messages were dropped")
                .into()
        })
    }

    /// Returns whether a loss would be part of a shutdown.
    pub(super) fn is_shutting_down(&self) -> bool {
        self.is_closed() || self.node.is_draining()
    }

    pub(crate) fn has_worker(&self, identity: usize) -> bool {
        self.state.lock().identities.contains_key(&identity)
    }

    pub(crate) fn group_of_worker(&self, identity: usize) -> Option<u64> {
        *self.state.lock().identities.get(&identity)?
    }

    pub(crate) fn is_behind_with_stops(&self) -> bool {
        self.stops_behind.load(Ordering::Relaxed) > 0
    }

    /// Terminates the manager, which terminates its workers.
    pub(crate) fn terminate(&self) {
        self.is_closed.store(true, Ordering::Release);
        match self.instance() {
            Some(manager) => manager.terminate(),
            None => self.tell(|_, cx| cx.terminate()),
        }
    }

    pub(super) fn queues(&self) -> Vec<Arc<WorkQueue<P>>> {
        let mut queues: Vec<_> = self.state.lock().queues.values().cloned().collect();
        queues.dedup_by(|one, other| Arc::ptr_eq(one, other));
        queues
    }
}

impl<P: Process> AnyManaged for Managed<P> {
    fn is_keyed(&self) -> bool {
        self.settings.is_keyed()
    }

    fn active(&self) -> usize {
        let state = self.state.lock();
        state.queues.len().min(self.settings.workers_max.unwrap_or(usize::MAX))
    }

    fn queued(&self) -> usize {
        self.queues().iter().map(|queue| queue.len()).sum()
    }

    fn unsupervised_manager(&self) -> Option<usize> {
        let is_supervised = self.state.lock().is_supervised;
        self.instance().filter(|_| !is_supervised).map(|manager| manager.shared.identity())
    }
}

impl<P: Process> Drop for Registration<P> {
    fn drop(&mut self) {
        let mut state = self.managed.state.lock();
        let queue = state.queues.remove(&self.number);
        let is_drained = state.phase == Phase::Draining && state.queues.is_empty();
        drop(state);
        if let Some(group) = queue.as_ref().and_then(|queue| queue.factory.group()) {
            group.unregister(self.number);
        }
        if is_drained {
            self.managed.notify(Manager::advance);
        }
    }
}
