//! The program-wide pool of worker threads.
//!
//! Runnable actors are served in FIFO order. With tokio's LIFO policy, an actor with a hundred concurrent
//! senders would handle only one message per turn.

use std::collections::VecDeque;
use std::ffi::OsStr;
use std::io;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::Thread;

use crossbeam_deque::{Injector, Steal, Stealer};
use parking_lot::Mutex;
use tracing::warn;

use super::idle::Idle;
use super::monitor::Monitor;
use super::monitor::activity::Activity;
use super::worker::Worker;
use super::{Work, monitor};
use crate::mailbox::slot;

/// The environment variable that overrides the number of workers, as in C++ libprocess.
const WORKERS_VARIABLE: &str = "LIBPROCESS_NUM_WORKER_THREADS";
const WORKERS_MAX: usize = 1024;

/// The maximum number of extra workers, started one at a time while slow handlers stall all others.
const RESERVE: usize = 32;

/// The state shared by all workers.
pub(super) struct Pool {
    /// The global queue, for work from other threads and work taken from a stalled worker.
    pub(super) injector: Injector<Work>,
    /// All workers, with the reserve workers last.
    pub(super) workers: Box<[Remote]>,
    pub(super) idle: Idle,
    pub(super) monitor: Monitor,
    /// Set by a caller outside the pool, and taken by the next worker that runs out of work.
    has_outside_caller: AtomicBool,
}

/// The part of a worker that other threads access, aligned to avoid false sharing.
#[repr(align(128))]
pub(super) struct Remote {
    pub(super) stealer: Stealer<Work>,
    pub(super) next: slot::Stealer<Work>,
    thread: OnceLock<Thread>,
    woken: AtomicBool,
    pub(super) activity: Activity,
}

static POOL: OnceLock<&'static Pool> = OnceLock::new();

/// Returns the pool, starting its threads on first use.
///
/// # Errors
///
/// Fails if the monitor thread or the first worker cannot be spawned, or if the environment sets an invalid
/// number of workers. A later call retries.
pub(super) fn get() -> io::Result<&'static Pool> {
    static STARTING: Mutex<()> = Mutex::new(());
    let _one_at_a_time = STARTING.lock();
    if let Some(pool) = POOL.get() {
        return Ok(pool);
    }
    let wanted = wanted(std::env::var_os(WORKERS_VARIABLE).as_deref())?;
    let started = start(wanted.unwrap_or_else(cores))?;
    Ok(POOL.get_or_init(|| started))
}

/// A spawned thread that is waiting for its argument. It exits if this sender is dropped first.
type PendingThread<T> = std::sync::mpsc::Sender<T>;

fn spawn_pending<T: Send + 'static>(
    name: String,
    run: impl FnOnce(T) + Send + 'static,
) -> io::Result<(PendingThread<T>, Thread)> {
    let (sender, work) = std::sync::mpsc::channel();
    let thread = std::thread::Builder::new().name(name);
    let thread = thread.spawn(move || {
        if let Ok(work) = work.recv() {
            run(work);
        }
    })?;
    Ok((sender, thread.thread().clone()))
}

fn start(wanted: usize) -> io::Result<&'static Pool> {
    let (monitor, thread) = spawn_pending("monitor".to_owned(), monitor::watch)?;
    let mut threads = Vec::new();
    for index in 0..wanted {
        let run = |(worker, pool): (Worker, &'static Pool)| worker.run(pool);
        match spawn_pending(format!("worker-{index}"), run) {
            Ok((sender, _)) => threads.push(sender),
            Err(error) if threads.is_empty() => return Err(error),
            Err(error) => {
                warn!(wanted, started = threads.len(), %error, "failed to spawn all worker threads; continuing with fewer");
                break;
            }
        }
    }
    let (pool, mut workers) = Pool::new(threads.len());
    let reserve = workers.split_off(threads.len());
    pool.monitor.set_thread(thread);
    // The pool's threads never exit.
    let pool: &'static Pool = Box::leak(Box::new(pool));
    for (sender, worker) in threads.into_iter().zip(workers) {
        // This cannot fail: every thread is waiting for its argument.
        let _ = sender.send((worker, pool));
    }
    let _ = monitor.send((pool, reserve));
    Ok(pool)
}

/// Parses the number of workers from the environment variable, if it is set.
fn wanted(text: Option<&OsStr>) -> io::Result<Option<usize>> {
    let Some(text) = text.filter(|text| !text.is_empty()) else { return Ok(None) };
    let workers = text.to_str().and_then(|text| text.parse().ok());
    if let Some(1..=WORKERS_MAX) = workers {
        return Ok(workers);
    }
    let text = text.display();
    let reason = format!("invalid {WORKERS_VARIABLE} '{text}': expected a number from 1 to {WORKERS_MAX}");
    Err(io::Error::new(io::ErrorKind::InvalidInput, reason))
}

/// Returns the number of cores available to the program.
fn cores() -> usize {
    std::thread::available_parallelism().map_or(1, std::num::NonZero::get).min(WORKERS_MAX)
}

impl Pool {
    fn new(count: usize) -> (Self, Vec<Worker>) {
        let with_reserve = count + RESERVE;
        let mut workers = Vec::with_capacity(with_reserve);
        let mut remotes = Vec::with_capacity(with_reserve);
        for index in 0..with_reserve {
            let queue = crossbeam_deque::Worker::new_fifo();
            let (owner, thief) = slot::slot();
            remotes.push(Remote {
                stealer: queue.stealer(),
                next: thief,
                thread: OnceLock::new(),
                woken: AtomicBool::new(false),
                activity: Activity::default(),
            });
            workers.push(Worker::new(index, queue, owner));
        }
        let pool = Self {
            injector: Injector::new(),
            workers: remotes.into(),
            idle: Idle::new(count),
            monitor: Monitor::default(),
            has_outside_caller: AtomicBool::new(false),
        };
        (pool, workers)
    }

    /// Starts the next reserve worker. Returns `false` if its thread cannot be started.
    pub(super) fn start_reserve_worker(&'static self, reserve: &mut VecDeque<Worker>) -> bool {
        let Some(worker) = reserve.pop_front() else { return true };
        let count = self.idle.workers();
        match spawn_pending(format!("worker-{count}"), move |worker: Worker| worker.run(self)) {
            Ok((sender, _)) => {
                self.idle.add_worker();
                // This cannot fail: the thread is waiting for its argument.
                let _ = sender.send(worker);
                true
            }
            Err(error) => {
                warn!(%error, "slow handlers are blocking all workers, and spawning another worker failed");
                reserve.push_front(worker);
                false
            }
        }
    }

    /// Returns the workers that have been started.
    fn started(&self) -> &[Remote] {
        &self.workers[..self.idle.workers()]
    }

    /// Adds work to the global queue.
    pub(super) fn inject(&self, work: Work) {
        self.injector.push(work);
        self.wake_one();
    }

    /// Moves the queue of a stalled worker to the global queue. A busy worker checks only that, and never steals.
    pub(super) fn inject_queue_of(&self, worker: &Remote) {
        for _ in 0..worker.stealer.len() {
            if let Some(work) = worker.stealer.steal().success() {
                self.inject(work);
            }
        }
    }

    /// Like [`Pool::inject`], for a caller that waits for a reply and may then ask again.
    pub(super) fn inject_for_caller(&self, work: Work) {
        self.has_outside_caller.store(true, Ordering::Relaxed);
        self.inject(work);
    }

    /// Returns `true` if a caller outside the pool has asked since the last call.
    pub(super) fn take_outside_caller(&self) -> bool {
        self.has_outside_caller.load(Ordering::Relaxed)
            && self.has_outside_caller.swap(false, Ordering::Relaxed)
    }

    /// Wakes a sleeping worker, unless a searching worker will find the new work anyway.
    pub(super) fn wake_one(&self) {
        if let Some(index) = self.idle.worker_to_wake() {
            self.monitor.wake();
            let worker = &self.workers[index];
            worker.woken.store(true, Ordering::Release);
            if let Some(thread) = worker.thread.get() {
                thread.unpark();
            }
        }
    }

    /// Ends a worker's search. Work added during the search did not wake another worker, so check for it.
    pub(super) fn end_search(&self) {
        self.idle.end_search();
        if self.has_work() {
            self.wake_one();
        }
    }

    /// Returns `true` if there is work that a worker could steal.
    pub(super) fn has_work(&self) -> bool {
        !self.injector.is_empty() || self.started().iter().any(|worker| !worker.stealer.is_empty())
    }

    /// Steals half the queue of another worker that has at least `at_least` entries, starting with the worker
    /// after `thief`. Falls back to the global queue.
    pub(super) fn steal(
        &self,
        thief: usize,
        queue: &crossbeam_deque::Worker<Work>,
        at_least: usize,
    ) -> Option<Work> {
        let workers = self.started();
        loop {
            let mut again = false;
            let others = (1..workers.len()).map(|step| (thief + step) % workers.len());
            for other in others.filter(|other| workers[*other].stealer.len() >= at_least) {
                match workers[other].stealer.steal_batch_and_pop(queue) {
                    Steal::Success(work) => return Some(work),
                    Steal::Retry => again = true,
                    Steal::Empty => {}
                }
            }
            match self.injector.steal_batch_and_pop(queue) {
                Steal::Success(work) => return Some(work),
                Steal::Retry => again = true,
                Steal::Empty => {}
            }
            if !again {
                return None;
            }
        }
    }
}

impl Remote {
    /// Records the current thread as this worker's. The worker must call this before it first sleeps.
    pub(super) fn register_thread(&self) {
        let _ = self.thread.set(std::thread::current());
        self.activity.register_thread();
    }

    /// Parks until this worker is woken.
    pub(super) fn sleep(&self) {
        while !self.woken.swap(false, Ordering::Acquire) {
            std::thread::park();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_worker_count_is_rejected_with_the_variable_name() {
        let wanted = |text: &str| wanted(Some(OsStr::new(text))).map_err(|error| error.to_string());
        assert_eq!((wanted("1"), wanted("1024"), wanted("")), (Ok(Some(1)), Ok(Some(1024)), Ok(None)));
        for text in ["0", "1025", "-1", "four"] {
            let expected =
                format!("invalid LIBPROCESS_NUM_WORKER_THREADS '{text}': expected a number from 1 to 1024");
            assert_eq!(wanted(text), Err(expected));
        }
    }
}
