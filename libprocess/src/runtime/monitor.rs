//! The thread that watches for handlers that take long, and keeps the coarse time.

#[cfg_attr(not(feature = "http"), allow(dead_code))] // Only HTTP handlers run outside the workers.
pub(super) mod external;

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::thread::Thread;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tracing::warn;

use self::external::ExternalThread;
use super::FUTURE;
use super::pool::Pool;
use super::worker::Worker;
use crate::node::WeakNode;
use crate::{Node, Upid};

/// How long a tick is. Handling times are counted in them: a run that a tick falls into gets one.
pub(crate) const TICK: Duration = Duration::from_millis(10);
/// The monitor sleeps when all workers have slept at so many ticks in a row: to wake a thread takes longer than most
/// programs need for what they do between two ticks.
const IDLE_TICKS: u32 = 3;
/// A handler that has run for so many ticks holds its worker up.
const HELD_UP_TICKS: u32 = 20;
/// A handler that has run for so many ticks is reported.
const SLOW_TICKS: u32 = 500;

static TICKS: AtomicU64 = AtomicU64::new(0);

/// How many ticks have passed while any worker was awake.
#[inline]
pub(crate) fn ticks() -> u64 {
    TICKS.load(Ordering::Relaxed)
}

#[derive(Default)]
pub(super) struct Monitor {
    thread: OnceLock<Thread>,
    sleeps: AtomicBool,
    /// To know whose handler takes long.
    nodes: Mutex<Vec<WeakNode>>,
    external_threads: Mutex<Vec<(Weak<ExternalThread>, Seen)>>,
}

impl Monitor {
    /// Looks for slow handlers among the processes of a node, too.
    pub(super) fn watch(&self, node: WeakNode) {
        let mut nodes = self.nodes.lock();
        nodes.retain(|node| node.upgrade().is_some());
        nodes.push(node);
    }

    /// Watches a thread that is no worker, too, until it ends.
    fn register_thread(&self) -> Arc<ExternalThread> {
        let thread = Arc::new(ExternalThread::default());
        self.external_threads.lock().push((Arc::downgrade(&thread), Seen::default()));
        thread
    }

    /// Looks at the threads that are no workers; says whether one of them has run something since the last look, and
    /// adds what it is if that is to be reported.
    fn check_external_threads(&self, slow: &mut Vec<usize>) -> bool {
        let (mut runs_something, mut held_up) = (false, false);
        self.external_threads.lock().retain_mut(|(thread, seen)| {
            let Some(thread) = thread.upgrade() else { return false };
            let running = thread.running.load(Ordering::Relaxed);
            let runs = thread.runs.load(Ordering::Relaxed);
            runs_something |= running != 0 || runs != seen.runs;
            let ticks = seen.look(runs, running);
            held_up |= ticks.is_power_of_two();
            if ticks == SLOW_TICKS {
                slow.push(running);
            }
            true
        });
        if held_up {
            // It may be the thread that tokio last had look at the sockets, and its others sleep until they get a task.
            self.nodes().iter().for_each(|node| drop(node.runtime().tokio.spawn(async {})));
        }
        runs_something
    }

    fn nodes(&self) -> Vec<Node> {
        self.nodes.lock().iter().filter_map(WeakNode::upgrade).collect()
    }

    fn has_busy_external_thread(&self) -> bool {
        let external_threads = self.external_threads.lock();
        external_threads
            .iter()
            .filter_map(|(thread, _)| thread.upgrade())
            .any(|thread| thread.running.load(Ordering::SeqCst) != 0)
    }

    /// The process that has this identity.
    fn process(&self, identity: usize) -> Option<Upid> {
        let process = self.nodes().iter().find_map(|node| node.process_with(identity))?;
        Some(process.shared().upid().clone())
    }

    /// Says which thread to wake.
    pub(super) fn set_thread(&self, thread: Thread) {
        let _ = self.thread.set(thread);
    }

    /// Has it watch again, when a worker wakes up.
    pub(super) fn wake(&self) {
        if self.sleeps.load(Ordering::SeqCst)
            && self.sleeps.swap(false, Ordering::SeqCst)
            && let Some(thread) = self.thread.get()
        {
            thread.unpark();
        }
    }
}

/// What the thread of the monitor does. It has the workers in reserve, to start them when they are needed.
pub(super) fn watch((pool, reserve): (&'static Pool, Vec<Worker>)) {
    let mut reserve = VecDeque::from(reserve);
    let mut seen: Vec<Seen> = pool.workers.iter().map(|_| Seen::default()).collect();
    let mut idle = 0;
    let mut slow = Vec::new();
    let began = Instant::now();
    loop {
        std::thread::sleep(until_tick(began.elapsed()));
        TICKS.fetch_add(1, Ordering::Relaxed);
        let mut held_up = 0;
        for (worker, seen) in pool.workers.iter().zip(&mut seen) {
            let running = worker.running.load(Ordering::Relaxed);
            let ticks = seen.look(worker.runs.load(Ordering::Relaxed), running);
            if ticks == 0 {
                continue;
            }
            held_up += usize::from(ticks >= HELD_UP_TICKS);
            if let Some(work) = worker.next.steal() {
                pool.inject(work);
            } else if !worker.stealer.is_empty() {
                pool.wake_one();
            }
            if ticks == SLOW_TICKS {
                slow.push(running);
            }
        }
        if held_up == pool.idle.workers() && pool.has_work() {
            pool.call_in(&mut reserve);
        }
        let external_busy = pool.monitor.check_external_threads(&mut slow);
        slow.drain(..).for_each(|running| report(pool, running));
        idle = if external_busy || pool.idle.any_awake() { 0 } else { idle + 1 };
        if idle >= IDLE_TICKS {
            sleep(pool);
            idle = 0;
        }
    }
}

/// Ticks are at times that have nothing to do with what woke the monitor: else none would fall into a short run.
fn until_tick(since_first: Duration) -> Duration {
    TICK - Duration::from_nanos((since_first.as_nanos() % TICK.as_nanos()) as u64)
}

fn report(pool: &Pool, running: usize) {
    let took = TICK * SLOW_TICKS;
    match pool.monitor.process(running) {
        Some(process) => warn!(%process, ?took, "a handler takes long; it holds up a thread"),
        None if running == FUTURE => warn!(?took, "a background future blocks; it holds up a thread"),
        None => warn!(?took, "the handler of a process that is gone takes long; it holds up a thread"),
    }
}

fn sleep(pool: &Pool) {
    pool.monitor.sleeps.store(true, Ordering::SeqCst);
    while pool.monitor.sleeps.load(Ordering::SeqCst)
        && !pool.idle.any_awake()
        && !pool.monitor.has_busy_external_thread()
    {
        std::thread::park();
    }
    pool.monitor.sleeps.store(false, Ordering::SeqCst);
}

#[derive(Default)]
struct Seen {
    runs: u64,
    running: usize,
    ticks: u32,
}

impl Seen {
    /// For how many whole ticks one run has gone on.
    fn look(&mut self, runs: u64, running: usize) -> u32 {
        let goes_on = running != 0 && self.runs == runs && self.running == running;
        *self = Self { runs, running, ticks: if goes_on { self.ticks + 1 } else { 0 } };
        self.ticks
    }
}
