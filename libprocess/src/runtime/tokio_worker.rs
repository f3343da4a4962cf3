//! Tokio tasks that run actors, so that an ask from a tokio task needs no thread switch.
//!
//! tokio runs a woken task next on the thread that woke it. A runtime has one of these tasks fewer than it has
//! threads, so handlers cannot occupy all of them. Work that they do not accept goes to the pool.

use std::cell::{Cell, RefCell};
use std::future::poll_fn;
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::task::{Poll, Waker};
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tokio::runtime::{Handle, Id};

use super::handoff::Handoff;
use super::monitor::activity::Watch;
use super::pool::Pool;
use super::{Runtime, Work, budget};
use crate::panic;

/// How long a worker keeps running the actors that wake each other.
const BUDGET: Duration = Duration::from_micros(100);

thread_local! {
    /// The number that selects this thread's worker, once the thread has been seen in a tokio task.
    static THREAD_NUMBER: Cell<Option<usize>> = const { Cell::new(None) };
    /// The worker that this thread has polled last. It stays here, to avoid writes to its reference count.
    static CURRENT: RefCell<Option<Arc<TokioWorker>>> = const { RefCell::new(None) };
    /// Whether this thread is polling that worker now.
    static POLLING: Cell<bool> = const { Cell::new(false) };
    /// Whether that worker is running an actor.
    static RUNNING: Cell<bool> = const { Cell::new(false) };
    /// Whether that worker has given itself more work.
    static CHAINED: Cell<bool> = const { Cell::new(false) };
}

/// Returns `true` if this is a tokio thread that is running an actor.
#[inline]
pub(super) fn is_running() -> bool {
    RUNNING.get()
}

/// Wakes the consumer of a future. On a tokio thread this waits for the end of the turn: tokio would reserve the
/// consumer for this thread, where a slow handler could hold it up.
#[inline]
pub(crate) fn wake_consumer(waker: Waker) {
    if is_running() { defer(waker) } else { waker.wake() }
}

fn defer(waker: Waker) {
    CURRENT.with_borrow(|current| match current {
        Some(worker) => worker.handoff.defer(waker),
        None => waker.wake(),
    });
}

fn thread_number() -> Option<usize> {
    static THREADS: AtomicUsize = AtomicUsize::new(0);
    if THREAD_NUMBER.get().is_none() && tokio::task::try_id().is_some() {
        THREAD_NUMBER.set(Some(THREADS.fetch_add(1, Ordering::Relaxed)));
    }
    THREAD_NUMBER.get()
}

/// The workers of one tokio runtime, shared by its nodes.
pub(super) struct TokioWorkers {
    tokio: Id,
    pool: &'static Pool,
    workers: Box<[Arc<TokioWorker>]>,
}

#[repr(align(128))]
struct TokioWorker {
    tokio: Id,
    handoff: Handoff<Work, Waker>,
    task: OnceLock<Waker>,
}

impl TokioWorkers {
    /// Schedules an actor from a thread that is not part of the pool.
    pub(super) fn schedule(&self, work: Work) {
        if let Err(work) = self.try_schedule(work) {
            self.pool.inject(work);
        }
    }

    fn try_schedule(&self, work: Work) -> Result<(), Work> {
        let Some(number) = thread_number() else { return Err(work) };
        if POLLING.get() {
            return CURRENT.with_borrow(|current| match current {
                Some(current) if current.tokio == self.tokio => current.chain(work),
                _ => Err(work),
            });
        }
        let worker = &self.workers[number % self.workers.len()];
        let Some(task) = worker.task.get() else { return Err(work) };
        worker.handoff.offer(work)?;
        task.wake_by_ref();
        // The monitor takes the work if the caller blocks its thread or the runtime has shut down.
        self.pool.monitor.wake();
        Ok(())
    }
}

impl TokioWorker {
    fn chain(&self, work: Work) -> Result<(), Work> {
        self.handoff.chain(work).inspect(|()| CHAINED.set(true))
    }
}

/// The state of a worker's tokio task.
struct WorkerTask {
    all: Arc<TokioWorkers>,
    worker: Arc<TokioWorker>,
    wakers: Vec<Waker>,
    /// The runtime of the last actor, kept to avoid contention on its reference count.
    runtime: Option<Arc<Runtime>>,
    streak: Streak,
}

/// The consecutive turns that have replied to one and the same task.
#[derive(Default)]
struct Streak {
    task: usize,
    turns: u8,
}

impl Streak {
    fn note_turn(&mut self, replies: &[Waker]) {
        let task = if let [only] = replies { only.data().addr() } else { 0 };
        self.turns = if task != 0 && task == self.task { self.turns.saturating_add(1) } else { 0 };
        self.task = task;
    }

    /// With several callers, tokio's own order is better, because their asks accumulate and share a turn.
    fn serves_one_task(&self) -> bool {
        self.turns >= 4
    }
}

impl WorkerTask {
    fn poll(&mut self, task: &Waker) -> Poll<()> {
        self.worker.task.get_or_init(|| task.clone());
        if !CURRENT.with_borrow(|current| current.as_ref().is_some_and(|it| Arc::ptr_eq(it, &self.worker))) {
            CURRENT.set(Some(Arc::clone(&self.worker)));
        }
        POLLING.set(true);
        // Reading the clock costs a sixth of an ask, so the budget begins with the second turn.
        let mut began: Option<Instant> = None;
        while let Some(work) = self.worker.handoff.begin_run() {
            if work.slow_type().is_some() || began.is_some_and(|began| began.elapsed() > BUDGET) {
                self.all.pool.inject(work);
                continue;
            }
            self.run(work);
            self.worker.handoff.end_run(&mut self.wakers);
            self.streak.note_turn(&self.wakers);
            self.wakers.drain(..).for_each(wake);
            if !CHAINED.take() {
                break;
            }
            began.get_or_insert_with(Instant::now);
        }
        POLLING.set(false);
        Poll::Pending
    }

    fn run(&mut self, work: Work) {
        self.runtime.take_if(|runtime| !Arc::ptr_eq(runtime, work.place()));
        let runtime = self.runtime.get_or_insert_with(|| Arc::clone(work.place()));
        // The monitor stays awake while the handoff is busy.
        let _watch = Watch::begin(&self.all.pool.monitor, work.identity(), work.actor_type());
        RUNNING.set(true);
        // Actors catch their own panics. If one escapes anyway, keep the task alive.
        let more = panic::catch(|| work.run(runtime));
        RUNNING.set(false);
        if let Ok(Some(more)) = more
            && let Err(more) = self.worker.chain(more)
        {
            self.all.pool.inject(more);
        }
    }
}

/// A waker can run arbitrary code, which must not take down the worker or the monitor.
fn wake(waker: Waker) {
    let _ = panic::catch(|| waker.wake());
}

/// The workers of all tokio runtimes.
#[derive(Default)]
pub(super) struct Registry(Mutex<Vec<Weak<TokioWorkers>>>);

impl Registry {
    /// Returns the workers of a runtime, starting them on first use. A single-threaded runtime has none.
    pub(super) fn get(&self, pool: &'static Pool, handle: &Handle) -> Option<Arc<TokioWorkers>> {
        let (tokio, threads) = (handle.id(), handle.metrics().num_workers());
        if threads < 2 {
            return None;
        }
        let mut known = self.0.lock();
        known.retain(|workers| workers.strong_count() > 0);
        if let Some(workers) = known.iter().filter_map(Weak::upgrade).find(|workers| workers.tokio == tokio) {
            return Some(workers);
        }
        let worker = |_| Arc::new(TokioWorker { tokio, handoff: Handoff::new(), task: OnceLock::new() });
        let all = Arc::new(TokioWorkers { tokio, pool, workers: (1..threads).map(worker).collect() });
        known.push(Arc::downgrade(&all));
        for worker in all.workers.iter().cloned() {
            let mut task = WorkerTask {
                all: Arc::clone(&all),
                worker,
                wakers: Vec::new(),
                runtime: None,
                streak: Streak::default(),
            };
            handle.spawn(poll_fn(move |cx| {
                budget::save();
                // As on the pool, synchronous handlers have no budget.
                let polled = pin!(tokio::task::unconstrained(poll_fn(|cx| task.poll(cx.waker())))).poll(cx);
                if task.streak.serves_one_task() {
                    budget::exhaust();
                }
                polled
            }));
        }
        Some(all)
    }

    fn all(&self) -> Vec<Arc<TokioWorkers>> {
        self.0.lock().iter().filter_map(Weak::upgrade).collect()
    }

    /// Moves the work of stalled workers to the pool, and delivers their replies.
    pub(super) fn rescue(&self) {
        for all in self.all() {
            for worker in &all.workers {
                let (work, wakers) = worker.handoff.rescue();
                wakers.into_iter().for_each(wake);
                if let Some(work) = work {
                    all.pool.inject(work);
                }
            }
        }
    }

    pub(super) fn is_busy(&self) -> bool {
        self.all().iter().any(|all| all.workers.iter().any(|worker| worker.handoff.is_busy()))
    }
}

#[cfg(all(test, not(libprocess_loom)))]
mod tests;
