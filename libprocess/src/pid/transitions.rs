//! The start and stop of an actor that a supervisor watches.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::{Mutex, MutexGuard};
use tracing::warn;

use super::lineage::Lineage;
use super::stop_limit::StopLimit;
use super::{AnyProcess, Shared, StopProgress};
use crate::bounded::Capacity;
use crate::runtime::BlockingThreads;
use crate::sync::waiters::Waiters;
use crate::{Failure, Future, FutureError, Promise, Timer};

/// How long a start may take before it is logged.
const SLOW_START: Duration = Duration::from_secs(10);

/// Reports the progress of an actor's start, and enforces its timeouts.
#[derive(Default)]
pub(crate) struct Transitions {
    state: Mutex<State>,
    supervised: OnceLock<Supervised>,
    has_lost_work: AtomicBool,
}

/// How a supervisor, a pool or a keyed actor runs one actor.
#[derive(Default)]
pub(crate) struct Supervision {
    pub(crate) supervisor: Option<Arc<Lineage>>,
    /// See [`Lineage::keyed`].
    pub(crate) keyed: Option<usize>,
    pub(crate) start_timeout: Option<Duration>,
    /// Present if other starts extend that timeout.
    pub(crate) start_progress: Option<Arc<StopProgress>>,
    pub(crate) shutdown_timeout: Option<Duration>,
    pub(crate) stop_progress: Option<Arc<StopProgress>>,
    /// The queue from which it takes its messages.
    pub(crate) queue: Option<Weak<dyn Capacity>>,
    pub(crate) threads: Option<Arc<BlockingThreads>>,
}

struct Supervised {
    settings: Supervision,
    actor: Weak<dyn AnyProcess>,
    lineage: Arc<Lineage>,
    stop_limit: Option<Arc<StopLimit>>,
}

/// Puts an actor that has not run yet under supervision.
pub(crate) fn supervise(actor: &Arc<dyn AnyProcess>, settings: Supervision) {
    actor.shared().set_managed();
    if settings.threads.is_some() {
        actor.shared().lifecycle.set_blocks();
    }
    let lineage = Arc::new(Lineage {
        identity: actor.identity(),
        supervisor: settings.supervisor.clone(),
        keyed: settings.keyed,
    });
    let limit = |timeout| StopLimit::new(Arc::downgrade(actor), timeout, settings.stop_progress.clone());
    let stop_limit = settings.shutdown_timeout.map(limit);
    let supervised = Supervised { settings, actor: Arc::downgrade(actor), lineage, stop_limit };
    actor.shared().track_transitions().supervised.get_or_init(|| supervised);
}

impl Shared {
    fn supervised(&self) -> Option<&Supervised> {
        self.transitions()?.supervised.get()
    }

    /// Returns the queue of a keyed actor or of a pool's worker.
    pub(crate) fn queue(&self) -> Option<Arc<dyn Capacity>> {
        self.supervised()?.settings.queue.as_ref()?.upgrade()
    }

    /// Returns the key of a keyed actor, as `Debug` prints it.
    pub(crate) fn key(&self) -> Option<String> {
        self.queue()?.key()
    }

    /// Returns `true` if the actor runs outside tokio's context, and never on its threads.
    #[inline]
    pub(crate) fn may_block<P: crate::Process>(&self) -> bool {
        !P::RUN_ON_CALLER_THREAD || self.lifecycle.blocks()
    }

    /// Returns the threads that the actor's pool or keys have reserved.
    pub(crate) fn own_threads(&self) -> Option<Arc<BlockingThreads>> {
        self.supervised()?.settings.threads.clone()
    }

    /// Records that the exiting actor has lost its state, a message or a reply, for any shutdown that it is part of.
    #[cold]
    pub(crate) fn note_lost_work(&self) {
        if self.node.is_draining() {
            self.node.note_abandoned_work(&format_args!("the work of {}", self.upid()));
        }
        if let Some(transitions) = self.transitions() {
            transitions.has_lost_work.store(true, Ordering::Release);
        }
    }

    /// Returns whether a supervised actor has done so.
    pub(crate) fn has_lost_work(&self) -> bool {
        self.transitions().is_some_and(|transitions| transitions.has_lost_work.load(Ordering::Acquire))
    }

    /// Starts the shutdown timeout of a supervised actor.
    pub(crate) fn note_stopping(&self) {
        if let Some(transitions) = self.transitions() {
            transitions.note_stopping();
        }
    }

    /// Records that a supervised actor stops after its queued messages, however long they take together.
    pub(crate) fn note_draining(&self) {
        if let Some(limit) = self.supervised().and_then(|supervised| supervised.stop_limit.as_ref()) {
            limit.begin_drain();
        }
    }
}

#[derive(Default)]
struct State {
    start: Start,
    /// Whether the start goes on after `on_start`, until the actor calls [`Transitions::finish_start`].
    is_extended: bool,
    /// Completed by leaving [`Start::Running`].
    on_wait: Option<Promise<()>>,
    on_finish: Waiters<Promise<()>>,
    /// The timers of a start that waits.
    start_timers: Vec<Timer>,
    waiting_since: Option<Time>,
    has_start_timed_out: bool,
    /// Whether the supervisor has stopped the actor in order to start it again.
    is_restarting: bool,
}

#[derive(Default, Clone)]
pub(crate) enum Start {
    /// The start has not had to wait for anything so far.
    #[default]
    Running,
    Waiting,
    /// An extended start that keeps failing for this reason, and may still succeed.
    Overdue(Failure),
    /// Abandoned if the actor exited first.
    Finished(Result<(), FutureError>),
}

impl Transitions {
    /// Makes the start last until [`Transitions::finish_start`] is called.
    pub(crate) fn extend_start(&self) {
        self.state.lock().is_extended = true;
    }

    /// Records that the start waits for something asynchronous.
    pub(crate) fn note_waiting(&self) {
        let mut state = self.state.lock();
        if state.is_extended {
            return;
        }
        if let Some(supervised) = self.supervised.get() {
            supervised.note_start_waits(&mut state);
        }
        let waiter = state.enter_waiting();
        drop(state);
        complete(waiter);
    }

    /// Records that `on_start` has succeeded.
    pub(crate) fn note_running(&self) {
        let mut state = self.state.lock();
        if state.is_extended {
            let waiter = state.enter_waiting();
            drop(state);
            complete(waiter);
        } else {
            let progress = self.supervised.get().and_then(|it| it.settings.start_progress.as_ref());
            if let Some((progress, began)) = progress.zip(state.waiting_since) {
                progress.note_started(began);
            }
            drop(state);
            self.finish_start(Ok(()));
        }
    }

    /// Sets the outcome of the start, unless it has one.
    pub(crate) fn finish_start(&self, outcome: Result<(), Failure>) {
        self.report(&Start::Finished(outcome.map_err(FutureError::Failed)));
    }

    /// Fails those who wait for the start, although it goes on.
    pub(crate) fn note_overdue(&self, failure: Failure) {
        self.report(&Start::Overdue(failure));
    }

    /// Records that the actor has exited.
    pub(super) fn note_exit(&self, actor: &Shared) {
        if let Some(limit) = self.stop_limit() {
            limit.note_exit(actor);
        }
        self.report(&Start::Finished(Err(FutureError::Abandoned)));
    }

    fn report(&self, start: &Start) {
        let Some(outcome) = start.outcome() else { return };
        let mut state = self.state.lock();
        if matches!(state.start, Start::Finished(_)) {
            return;
        }
        let _before = std::mem::replace(&mut state.start, start.clone());
        let on_wait = state.on_wait.take();
        let on_finish = state.on_finish.take_all();
        let timers = std::mem::take(&mut state.start_timers);
        drop(state);
        timers.iter().for_each(|timer| _ = timer.cancel());
        on_finish.for_each(|waiter| waiter.complete(outcome.clone()));
        complete(on_wait);
    }

    /// Returns a future that completes when the start has finished or has to wait. It has one consumer.
    pub(crate) fn start_finished_or_waiting(&self) -> Future<()> {
        let mut state = self.state.lock();
        if !matches!(state.start, Start::Running) {
            return Future::ready(());
        }
        let (promise, future) = Promise::watching();
        state.on_wait = Some(promise);
        future
    }

    pub(crate) fn has_started(&self) -> bool {
        matches!(self.state.lock().start, Start::Finished(Ok(())))
    }

    /// Returns a future of the outcome of the start.
    pub(crate) fn start_finished(&self) -> Future<()> {
        let state = self.state.lock();
        state.start.outcome().map_or_else(|| next_report(state), Future::from)
    }

    /// Returns the state of the start. Unless it has finished, `changed` is called with its next report.
    pub(crate) fn watch_start(&self, changed: impl FnOnce() + Send + 'static) -> Start {
        let state = self.state.lock();
        let start = state.start.clone();
        if !matches!(start, Start::Finished(_)) {
            next_report(state).on_any(|_| changed());
        }
        start
    }

    pub(crate) fn has_start_timed_out(&self) -> bool {
        self.state.lock().has_start_timed_out
    }

    pub(crate) fn note_restarting(&self) {
        self.state.lock().is_restarting = true;
    }

    pub(crate) fn is_restarting(&self) -> bool {
        self.state.lock().is_restarting
    }

    pub(crate) fn lineage(&self) -> Option<Arc<Lineage>> {
        self.supervised.get().map(|supervised| Arc::clone(&supervised.lineage))
    }

    fn stop_limit(&self) -> Option<&Arc<StopLimit>> {
        self.supervised.get()?.stop_limit.as_ref()
    }

    /// Records that a stop hook waits, for the first time or again.
    pub(crate) fn note_stop_waits(&self) {
        if let Some(limit) = self.stop_limit() {
            limit.begin_stop();
            limit.note_wait();
        }
    }

    /// Starts the shutdown timeout, unless it is already running.
    pub(crate) fn note_stopping(&self) {
        if let Some(limit) = self.stop_limit() {
            limit.begin_stop();
        }
    }
}

impl Start {
    fn outcome(&self) -> Option<Result<(), FutureError>> {
        match self {
            Self::Running | Self::Waiting => None,
            Self::Overdue(failure) => Some(Err(FutureError::Failed(failure.clone()))),
            Self::Finished(outcome) => Some(outcome.clone()),
        }
    }
}

fn next_report(mut state: MutexGuard<'_, State>) -> Future<()> {
    let (promise, future) = Promise::watching();
    let canceled = state.on_finish.push(promise);
    drop(state);
    canceled.into_iter().for_each(Promise::discard);
    future
}

impl Supervised {
    /// The first wait of a start sets its timers. With each further one, it has got ahead.
    fn note_start_waits(&self, state: &mut State) {
        let Some(now) = self.actor.upgrade().map(|actor| actor.shared().node.now()) else { return };
        if state.waiting_since.is_none() {
            state.waiting_since = Some(now);
            state.start_timers.extend(self.after(SLOW_START, log_slow_start));
            state.start_timers.extend(self.settings.start_timeout.and_then(|it| self.after(it, check_start)));
        } else if let Some(progress) = &self.settings.start_progress {
            progress.note_activity(now);
        }
    }

    fn after(&self, wait: Duration, f: fn(Arc<dyn AnyProcess>)) -> Option<Timer> {
        let (actor, weak) = (self.actor.upgrade()?, Weak::clone(&self.actor));
        Some(actor.shared().node.clock().after(wait, move || weak.upgrade().into_iter().for_each(f)))
    }

    /// Returns how much longer a start may take that has used up its timeout.
    fn start_extension(&self, began: Time, now: Time) -> Option<Duration> {
        self.settings.start_progress.as_ref()?.next_start_check(began, now, self.settings.start_timeout?)
    }
}

fn log_slow_start(actor: Arc<dyn AnyProcess>) {
    let (pid, key) = (actor.shared().upid(), actor.shared().key());
    warn!(%pid, key, after = ?SLOW_START, "process is still starting; its messages and later children wait");
}

fn check_start(actor: Arc<dyn AnyProcess>) {
    let Some(supervised) = actor.shared().supervised() else { return };
    let mut state = actor.shared().track_transitions().state.lock();
    let (Start::Waiting, Some(began)) = (&state.start, state.waiting_since) else { return };
    if let Some(wait) = supervised.start_extension(began, actor.shared().node.now()) {
        return state.start_timers.extend(supervised.after(wait, check_start));
    }
    state.has_start_timed_out = true;
    drop(state);
    actor.terminate();
}

impl State {
    fn enter_waiting(&mut self) -> Option<Promise<()>> {
        if matches!(self.start, Start::Running) {
            self.start = Start::Waiting;
        }
        self.on_wait.take()
    }
}

fn complete(waiter: Option<Promise<()>>) {
    if let Some(waiter) = waiter {
        waiter.set(());
    }
}
