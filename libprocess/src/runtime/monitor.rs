//! The monitor thread, which detects slow handlers and maintains a coarse tick counter.

pub(super) mod activity;

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering, fence};
use std::sync::{Arc, OnceLock, Weak};
use std::thread::Thread;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tracing::warn;

use self::activity::{Activity, Observer, Stall};
use super::pool::Pool;
use super::slow_types::Cause;
use super::tokio_worker::Registry;
use super::worker::Worker;
use super::{FUTURE, Runtime};
use crate::Upid;

/// The length of a tick. Handler time is sampled: a run is charged for each tick that falls within it.
pub(crate) const TICK: Duration = Duration::from_millis(10);
/// How long after a tick the monitor checks whether the runs that it saw are still in progress.
const SECOND_LOOK: Duration = Duration::from_micros(500);
/// The monitor sleeps only after all workers have been asleep for this many consecutive ticks, because waking
/// it costs more than most programs do between two ticks.
const IDLE_TICKS: u32 = 3;
/// A worker counts as stalled once it has computed for this many ticks, or has been asleep for one.
const STALLED_TICKS: u32 = 20;
/// A handler is logged as slow once it has run for this many ticks.
const SLOW_TICKS: u32 = 500;
/// The ticks between attempts to start a reserve worker.
const RETRY_TICKS: u64 = 100;

static TICKS: AtomicU64 = AtomicU64::new(0);

/// Returns the number of ticks that have passed while any worker was awake.
#[inline]
pub(crate) fn ticks() -> u64 {
    TICKS.load(Ordering::Relaxed)
}

/// The monitor's view of a node.
pub(crate) trait WatchedNode: Send + Sync {
    fn runtime(&self) -> &Runtime;
    /// Returns the address of the live actor with this identity.
    fn upid_of(&self, identity: usize) -> Option<Upid>;
}

#[derive(Default)]
pub(super) struct Monitor {
    thread: OnceLock<Thread>,
    sleeps: AtomicBool,
    /// Used to find the actor that a slow handler belongs to.
    nodes: Mutex<Vec<Weak<dyn WatchedNode>>>,
    /// The threads that are not workers, until the monitor takes them over.
    new_threads: Mutex<Vec<Weak<Activity>>>,
    pub(super) tokio_workers: Registry,
}

impl Monitor {
    /// Registers a node, so that its actors can be identified in slow handler warnings.
    pub(super) fn watch(&self, node: Weak<dyn WatchedNode>) {
        let mut nodes = self.nodes.lock();
        nodes.retain(|node| node.strong_count() > 0);
        nodes.push(node);
    }

    /// Monitors the current thread, which is not a worker, until it exits.
    #[cold]
    fn register_thread(&self) -> Arc<Activity> {
        let activity = Arc::new(Activity::default());
        activity.register_thread();
        self.new_threads.lock().push(Arc::downgrade(&activity));
        activity
    }

    fn nodes(&self) -> Vec<Arc<dyn WatchedNode>> {
        self.nodes.lock().iter().filter_map(Weak::upgrade).collect()
    }

    /// Records the monitor's thread so that it can be woken.
    pub(super) fn set_thread(&self, thread: Thread) {
        let _ = self.thread.set(thread);
    }

    /// Wakes the monitor if it is sleeping. Called when a worker wakes up.
    pub(super) fn wake(&self) {
        if self.sleeps.load(Ordering::SeqCst)
            && self.sleeps.swap(false, Ordering::SeqCst)
            && let Some(thread) = self.thread.get()
        {
            thread.unpark();
        }
    }
}

/// The state of the monitor thread.
struct Watcher {
    pool: &'static Pool,
    workers: Vec<Observer>,
    other_threads: Vec<(Weak<Activity>, Observer)>,
    /// The workers that have not been started.
    reserve: VecDeque<Worker>,
    /// The tick of the next attempt to start one, after a failure.
    retry_at: u64,
}

/// The main loop of the monitor thread.
pub(super) fn watch((pool, reserve): (&'static Pool, Vec<Worker>)) {
    let workers = pool.workers.iter().map(|_| Observer::default()).collect();
    let mut watcher =
        Watcher { pool, workers, other_threads: Vec::new(), reserve: reserve.into(), retry_at: 0 };
    let (began, mut idle) = (Instant::now(), 0);
    loop {
        std::thread::sleep(until_tick(began.elapsed()));
        TICKS.fetch_add(1, Ordering::Relaxed);
        let has_run = watcher.look();
        if watcher.observers().any(Observer::saw_a_run) {
            std::thread::sleep(SECOND_LOOK);
            watcher.relieve_workers();
            watcher.relieve_other_threads();
        }
        pool.monitor.tokio_workers.rescue();
        idle = if has_run || pool.idle.any_awake() { 0 } else { idle + 1 };
        if idle >= IDLE_TICKS {
            watcher.sleep();
            idle = 0;
        }
    }
}

impl Watcher {
    fn observers(&self) -> impl Iterator<Item = &Observer> {
        self.workers.iter().chain(self.other_threads.iter().map(|(_, observer)| observer))
    }

    /// Looks at every thread. Returns `true` if any has run something since the last look.
    fn look(&mut self) -> bool {
        let mut has_run = false;
        for (worker, observer) in self.pool.workers.iter().zip(&mut self.workers) {
            has_run |= observer.look(&worker.activity);
        }
        self.adopt_threads();
        self.other_threads.retain_mut(|(thread, observer)| {
            thread.upgrade().inspect(|activity| has_run |= observer.look(activity)).is_some()
        });
        has_run
    }

    fn adopt_threads(&mut self) {
        let new = std::mem::take(&mut *self.pool.monitor.new_threads.lock());
        self.other_threads.extend(new.into_iter().map(|thread| (thread, Observer::default())));
    }

    /// Passes the queues of slow workers to others, and starts another worker if all are stalled.
    fn relieve_workers(&mut self) {
        let (pool, mut stalled) = (self.pool, 0);
        for (worker, observer) in pool.workers.iter().zip(&self.workers) {
            let Some(stall) = observer.look_again(&worker.activity) else { continue };
            let is_stalled = stall.ticks >= if stall.cause == Cause::Blocks { 1 } else { STALLED_TICKS };
            stalled += usize::from(is_stalled);
            if let Some(work) = worker.next.steal() {
                pool.inject(work);
            }
            if is_stalled {
                pool.inject_queue_of(worker);
            } else if !worker.stealer.is_empty() {
                pool.wake_one();
            }
            report(pool, &stall);
        }
        if stalled == pool.idle.workers()
            && pool.has_work()
            && ticks() >= self.retry_at
            && !pool.start_reserve_worker(&mut self.reserve)
        {
            self.retry_at = ticks() + RETRY_TICKS;
        }
    }

    fn relieve_other_threads(&self) {
        let mut relieves = false;
        for (thread, observer) in &self.other_threads {
            let Some(stall) = thread.upgrade().and_then(|thread| observer.look_again(&thread)) else {
                continue;
            };
            relieves |= (stall.ticks + 1).is_power_of_two();
            report(self.pool, &stall);
        }
        if relieves {
            self.pool.monitor.nodes().iter().for_each(|node| node.runtime().relieve());
        }
    }

    fn sleep(&mut self) {
        let monitor = &self.pool.monitor;
        monitor.sleeps.store(true, Ordering::SeqCst);
        fence(Ordering::SeqCst);
        self.adopt_threads();
        let mut other_threads = self.other_threads.iter().filter_map(|(thread, _)| thread.upgrade());
        let is_busy = self.pool.idle.any_awake()
            || monitor.tokio_workers.is_busy()
            || other_threads.any(|thread| thread.is_running());
        while !is_busy && monitor.sleeps.load(Ordering::SeqCst) {
            std::thread::park();
        }
        monitor.sleeps.store(false, Ordering::SeqCst);
    }
}

/// Returns the time until the next tick. Ticks follow a fixed schedule, independent of the monitor's wakeups;
/// otherwise none would ever fall within a short run.
fn until_tick(since_first: Duration) -> Duration {
    TICK - Duration::from_nanos((since_first.as_nanos() % TICK.as_nanos()) as u64)
}

/// Logs a run when it reaches [`SLOW_TICKS`].
fn report(pool: &Pool, stall: &Stall) {
    if stall.ticks != SLOW_TICKS {
        return;
    }
    let took = TICK * SLOW_TICKS;
    let process = pool.monitor.nodes().iter().find_map(|node| node.upid_of(stall.identity));
    match process {
        Some(process) => warn!(%process, ?took, "slow handler is blocking a thread"),
        None if stall.identity == FUTURE => warn!(?took, "background future is blocking a thread"),
        None => warn!(?took, "slow handler of a terminated process is blocking a thread"),
    }
}
