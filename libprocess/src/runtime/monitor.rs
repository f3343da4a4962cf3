//! The monitor thread, which detects slow handlers and maintains a coarse tick counter.

pub(super) mod external;

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::thread::Thread;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tracing::warn;

use self::external::ExternalThread;
use super::pool::Pool;
use super::tokio_worker::Registry;
use super::worker::Worker;
use super::{FUTURE, Runtime};
use crate::Upid;

/// The length of a tick. Handler time is sampled: a run is charged for each tick that falls within it.
pub(crate) const TICK: Duration = Duration::from_millis(10);
/// The monitor sleeps only after all workers have been asleep for this many consecutive ticks, because waking
/// it costs more than most programs do between two ticks.
const IDLE_TICKS: u32 = 3;
/// A worker counts as stalled once its handler has run for this many ticks.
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
    external_threads: Mutex<Vec<(Weak<ExternalThread>, Samples)>>,
    pub(super) tokio_workers: Registry,
}

impl Monitor {
    /// Registers a node, so that its actors can be identified in slow handler warnings.
    pub(super) fn watch(&self, node: Weak<dyn WatchedNode>) {
        let mut nodes = self.nodes.lock();
        nodes.retain(|node| node.strong_count() > 0);
        nodes.push(node);
    }

    /// Monitors a thread that is not a worker, until that thread exits.
    fn register_thread(&self) -> Arc<ExternalThread> {
        let thread = Arc::new(ExternalThread::default());
        self.external_threads.lock().push((Arc::downgrade(&thread), Samples::default()));
        thread
    }

    /// Samples the non-worker threads and appends their slow handlers to `slow`. Returns `true` if any of
    /// them has run a handler since the last sample.
    fn check_external_threads(&self, slow: &mut Vec<usize>) -> bool {
        let (mut runs_something, mut stalled) = (false, false);
        self.external_threads.lock().retain_mut(|(thread, seen)| {
            let Some(thread) = thread.upgrade() else { return false };
            let running = thread.running.load(Ordering::Relaxed);
            let runs = thread.runs.load(Ordering::Relaxed);
            runs_something |= running != 0 || runs != seen.runs;
            let ticks = seen.sample(runs, running);
            stalled |= ticks.is_power_of_two();
            if ticks == SLOW_TICKS {
                slow.push(running);
            }
            true
        });
        if stalled {
            // The stalled thread may be the one that last polled tokio's I/O driver. Spawning a task wakes
            // another tokio thread.
            self.nodes().iter().for_each(|node| drop(node.runtime().tokio.spawn(async {})));
        }
        runs_something
    }

    fn nodes(&self) -> Vec<Arc<dyn WatchedNode>> {
        self.nodes.lock().iter().filter_map(Weak::upgrade).collect()
    }

    fn has_busy_external_thread(&self) -> bool {
        let external_threads = self.external_threads.lock();
        external_threads
            .iter()
            .filter_map(|(thread, _)| thread.upgrade())
            .any(|thread| thread.running.load(Ordering::SeqCst) != 0)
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

/// The main loop of the monitor thread. It owns the reserve workers and starts them when needed.
pub(super) fn watch((pool, reserve): (&'static Pool, Vec<Worker>)) {
    let mut reserve = VecDeque::from(reserve);
    let mut seen: Vec<Samples> = pool.workers.iter().map(|_| Samples::default()).collect();
    let mut idle = 0;
    let mut retry_at = 0;
    let mut slow = Vec::new();
    let began = Instant::now();
    loop {
        std::thread::sleep(until_tick(began.elapsed()));
        TICKS.fetch_add(1, Ordering::Relaxed);
        let mut stalled = 0;
        for (worker, seen) in pool.workers.iter().zip(&mut seen) {
            let running = worker.running.load(Ordering::Relaxed);
            let ticks = seen.sample(worker.runs.load(Ordering::Relaxed), running);
            if ticks == 0 {
                continue;
            }
            stalled += usize::from(ticks >= STALLED_TICKS);
            if let Some(work) = worker.next.steal() {
                pool.inject(work);
            } else if ticks >= STALLED_TICKS {
                pool.inject_queue_of(worker);
            } else if !worker.stealer.is_empty() {
                pool.wake_one();
            }
            if ticks == SLOW_TICKS {
                slow.push(running);
            }
        }
        if stalled == pool.idle.workers()
            && pool.has_work()
            && ticks() >= retry_at
            && !pool.start_reserve_worker(&mut reserve)
        {
            retry_at = ticks() + RETRY_TICKS;
        }
        let external_busy = pool.monitor.check_external_threads(&mut slow);
        pool.monitor.tokio_workers.rescue();
        slow.drain(..).for_each(|running| report(pool, running));
        idle = if external_busy || pool.idle.any_awake() { 0 } else { idle + 1 };
        if idle >= IDLE_TICKS {
            sleep(pool);
            idle = 0;
        }
    }
}

/// Returns the time until the next tick. Ticks follow a fixed schedule, independent of the monitor's wakeups;
/// otherwise none would ever fall within a short run.
fn until_tick(since_first: Duration) -> Duration {
    TICK - Duration::from_nanos((since_first.as_nanos() % TICK.as_nanos()) as u64)
}

fn report(pool: &Pool, running: usize) {
    let took = TICK * SLOW_TICKS;
    let process = pool.monitor.nodes().iter().find_map(|node| node.upid_of(running));
    match process {
        Some(process) => warn!(%process, ?took, "slow handler is blocking a thread"),
        None if running == FUTURE => warn!(?took, "background future is blocking a thread"),
        None => warn!(?took, "slow handler of a terminated process is blocking a thread"),
    }
}

fn sleep(pool: &Pool) {
    pool.monitor.sleeps.store(true, Ordering::SeqCst);
    while pool.monitor.sleeps.load(Ordering::SeqCst)
        && !pool.idle.any_awake()
        && !pool.monitor.tokio_workers.has_work()
        && !pool.monitor.has_busy_external_thread()
    {
        std::thread::park();
    }
    pool.monitor.sleeps.store(false, Ordering::SeqCst);
}

#[derive(Default)]
struct Samples {
    runs: u64,
    running: usize,
    ticks: u32,
}

impl Samples {
    /// Records a sample and returns the number of whole ticks that the current run has lasted.
    fn sample(&mut self, runs: u64, running: usize) -> u32 {
        let goes_on = running != 0 && self.runs == runs && self.running == running;
        *self = Self { runs, running, ticks: if goes_on { self.ticks + 1 } else { 0 } };
        self.ticks
    }
}
