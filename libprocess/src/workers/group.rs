//! Queues of one manager that are stopped together, while its others go on.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;
use tracing::warn;

use super::manager::Manager;
use super::roster::Activity;
use super::{Managed, WorkQueue};
use crate::pid::{AnyProcess, Queued, Stage};
use crate::supervision::START_PATIENCE;
use crate::{Future, Pid, Process, Promise};

/// How often [`QueueGroup::handled`] looks at the queues that are still busy.
const HANDLED_CHECK_INTERVAL: Duration = Duration::from_millis(50);

/// Each of its queues has one worker.
pub(crate) struct QueueGroup<P> {
    pub(super) id: u64,
    managed: Arc<Managed<P>>,
    /// Whether new messages are rejected. It changes only under the lock of `state`.
    is_closed: AtomicBool,
    /// It is locked after the states of a queue and of `managed`.
    state: Mutex<State<P>>,
}

struct State<P> {
    /// The queues that have a reserved slot, by the number of its registration.
    queues: BTreeMap<u64, Arc<WorkQueue<P>>>,
    /// What the last check has found them waiting for, and since when.
    waits: BTreeMap<u64, (Wait, Time)>,
    /// The workers that have lost something since the group was closed.
    losses: usize,
    /// Completed when the closed group has no queue left.
    stopped: Vec<Promise<()>>,
}

/// What keeps a queue from getting ahead. It differs after any progress.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    Start { taken: u64 },
    Handler { worker: usize, handled: u64 },
}

impl<P: Process> QueueGroup<P> {
    pub(crate) fn new(managed: &Arc<Managed<P>>, id: u64) -> Arc<Self> {
        let state = State { queues: BTreeMap::new(), waits: BTreeMap::new(), losses: 0, stopped: Vec::new() };
        let managed = Arc::clone(managed);
        Arc::new(Self { id, managed, is_closed: AtomicBool::new(false), state: Mutex::new(state) })
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.is_closed.load(Ordering::Acquire)
    }

    pub(crate) fn active(&self) -> usize {
        self.state.lock().queues.len()
    }

    /// Returns `false` if the group is closed.
    pub(super) fn register(&self, number: u64, queue: &Arc<WorkQueue<P>>) -> bool {
        let mut state = self.state.lock();
        if self.is_closed() {
            return false;
        }
        state.queues.insert(number, Arc::clone(queue));
        true
    }

    pub(super) fn unregister(&self, number: u64) {
        let _queue = self.state.lock().queues.remove(&number);
        self.report_if_stopped();
    }

    pub(super) fn note_loss(&self) {
        if self.is_closed() {
            self.state.lock().losses += 1;
        }
    }

    fn report_if_stopped(&self) {
        let mut state = self.state.lock();
        if !state.queues.is_empty() {
            return;
        }
        let losses = state.losses;
        let stopped = std::mem::take(&mut state.stopped);
        drop(state);
        for promise in stopped {
            match losses {
                0 => promise.set(()),
                _ => promise.fail(format!("{losses} '{}' actors did not stop cleanly", P::ID_PREFIX)),
            }
        }
    }

    fn queues(&self) -> Vec<Arc<WorkQueue<P>>> {
        self.state.lock().queues.values().cloned().collect()
    }

    /// Rejects new messages and drops the queued ones. Returns the queues, unless it was closed before.
    fn close(&self) -> Vec<Arc<WorkQueue<P>>> {
        let state = self.state.lock();
        if self.is_closed.swap(true, Ordering::AcqRel) {
            return Vec::new();
        }
        drop(state);
        let queues = self.queues();
        queues.iter().for_each(|queue| queue.give_up());
        if queues.iter().any(|queue| queue.only_worker().is_none()) {
            self.managed.notify(Manager::drop_unneeded_starts);
        }
        queues
    }

    pub(crate) fn stop(&self) -> Future<()> {
        self.close().iter().for_each(WorkQueue::wake_all);
        let (promise, stopped) = Promise::pair();
        self.state.lock().stopped.push(promise);
        self.report_if_stopped();
        stopped
    }

    pub(crate) fn terminate(&self) {
        self.close();
        self.queues().iter().filter_map(|queue| queue.only_worker()).for_each(|worker| worker.terminate());
    }

    /// Returns a future that completes when the handlers of the messages that are queued now have returned.
    pub(crate) fn handled(&self) -> impl std::future::Future<Output = ()> + Send + use<P> {
        let with_last_message = |queue: Arc<WorkQueue<P>>| {
            let state = queue.state.lock();
            let last = state.taken + state.backlog.len() as u64;
            drop(state);
            (queue, last)
        };
        let mut busy: Vec<_> = self.queues().into_iter().map(with_last_message).collect();
        let clock = self.managed.node.clock().clone();
        async move {
            loop {
                busy.retain(|(queue, last)| !queue.has_handled(*last));
                if busy.is_empty() {
                    return;
                }
                clock.timeout(HANDLED_CHECK_INTERVAL, std::future::pending::<()>()).await;
            }
        }
    }

    /// Gives up on the queues that the calls over the last `timeout` have all found waiting for the same thing.
    pub(crate) fn give_up_if_stuck(&self, timeout: Duration) {
        let now = self.managed.node.now();
        let queues = self.state.lock().queues.clone();
        let earlier = std::mem::take(&mut self.state.lock().waits);
        let mut waits = BTreeMap::new();
        for (number, queue) in queues {
            let worker = queue.only_worker();
            let Some(wait) = queue.wait(worker.as_ref()) else { continue };
            let since = earlier.get(&number).filter(|(same, _)| *same == wait).map_or(now, |(_, at)| *at);
            match (wait, worker) {
                (Wait::Start { .. }, _) if now - since >= timeout.min(START_PATIENCE) => queue.give_up(),
                (Wait::Handler { .. }, Some(worker)) if now - since >= timeout => {
                    warn!(
                        name = queue.factory.name(),
                        ?timeout,
                        "terminating an actor whose handler is stuck"
                    );
                    queue.give_up();
                    worker.terminate();
                }
                _ => _ = waits.insert(number, (wait, since)),
            }
        }
        self.state.lock().waits = waits;
    }
}

impl<P: Process> WorkQueue<P> {
    /// Rejects new messages, and drops the queued ones. They are not dead letters, because their senders are told and
    /// try elsewhere.
    fn give_up(&self) {
        self.is_given_up.store(true, Ordering::Release);
        let _messages = self.state.lock().backlog.take();
    }

    /// Returns whether the worker has finished its first `count` messages, or has none left.
    fn has_handled(&self, count: u64) -> bool {
        let state = self.state.lock();
        state.taken > count || state.backlog.is_empty() && state.roster.activity(0) != Some(Activity::Busy)
    }

    /// Returns `None` for a worker that is idle, or whose stop hook has a limit of its own.
    fn wait(&self, worker: Option<&Pid<P>>) -> Option<Wait> {
        match worker.map(|worker| (&worker.shared, worker.shared.lifecycle.stage())) {
            Some((worker, Stage::Running)) => (worker.queued() != Queued::default())
                .then(|| Wait::Handler { worker: worker.identity(), handled: worker.handled() }),
            Some((_, Stage::Stopping | Stage::Stopped)) => None,
            _ => Some(Wait::Start { taken: self.state.lock().taken }),
        }
    }
}
