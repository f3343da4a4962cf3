//! The worker threads of the program.

use std::collections::VecDeque;
use std::ffi::OsStr;
use std::io;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::thread::Thread;

use crossbeam_deque::{Injector, Steal, Stealer};
use parking_lot::Mutex;
use tracing::warn;

use super::idle::Idle;
use super::monitor::Monitor;
use super::worker::Worker;
use super::{Work, monitor};
use crate::mailbox::slot;

/// Overrides how many workers there are: as for C++ libprocess.
const WORKERS_VARIABLE: &str = "LIBPROCESS_NUM_WORKER_THREADS";
const WORKERS_MAX: usize = 1024;

/// So many more start, one after the other, while handlers that take long hold up all there are.
const RESERVE: usize = 32;

/// What all workers share.
pub(super) struct Pool {
    /// What other threads add, and what waits behind a slow handler.
    pub(super) injector: Injector<Work>,
    /// Those in reserve are the last ones.
    pub(super) workers: Box<[Remote]>,
    pub(super) idle: Idle,
    pub(super) monitor: Monitor,
}

/// A worker as the others see it; in lines of the processor's cache of its own.
#[repr(align(128))]
pub(super) struct Remote {
    pub(super) stealer: Stealer<Work>,
    pub(super) next: slot::Thief<Work>,
    thread: OnceLock<Thread>,
    woken: AtomicBool,
    /// How many times it has run something.
    pub(super) runs: AtomicU64,
    /// The identity of what it runs; 0 if that is nothing.
    pub(super) running: AtomicUsize,
}

static POOL: OnceLock<&'static Pool> = OnceLock::new();

/// The pool; its threads start when it is asked for first.
///
/// # Errors
///
/// The system refuses to start a single worker, or the monitor; or the environment asks for a number of workers that
/// is none. A later call tries again.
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

/// A thread that has nothing to do yet: it ends when this is dropped.
type Hired<T> = std::sync::mpsc::Sender<T>;

fn hire<T: Send + 'static>(
    name: String,
    run: impl FnOnce(T) + Send + 'static,
) -> io::Result<(Hired<T>, Thread)> {
    let (hired, work) = std::sync::mpsc::channel();
    let thread = std::thread::Builder::new().name(name);
    let thread = thread.spawn(move || {
        if let Ok(work) = work.recv() {
            run(work);
        }
    })?;
    Ok((hired, thread.thread().clone()))
}

fn start(wanted: usize) -> io::Result<&'static Pool> {
    let (monitor, thread) = hire("monitor".to_owned(), monitor::watch)?;
    let mut hands = Vec::new();
    for index in 0..wanted {
        let run = |(worker, pool): (Worker, &'static Pool)| worker.run(pool);
        match hire(format!("worker-{index}"), run) {
            Ok((hand, _)) => hands.push(hand),
            Err(error) if hands.is_empty() => return Err(error),
            Err(error) => {
                warn!(wanted, started = hands.len(), %error, "going on with fewer workers than were wanted");
                break;
            }
        }
    }
    let (pool, mut workers) = Pool::new(hands.len());
    let reserve = workers.split_off(hands.len());
    pool.monitor.set_thread(thread);
    // It has threads, and they never end.
    let pool: &'static Pool = Box::leak(Box::new(pool));
    for (hand, worker) in hands.into_iter().zip(workers) {
        // Nobody is gone: each waits for this.
        let _ = hand.send((worker, pool));
    }
    let _ = monitor.send((pool, reserve));
    Ok(pool)
}

/// How many workers the variable asks for, if it is set.
fn wanted(text: Option<&OsStr>) -> io::Result<Option<usize>> {
    let Some(text) = text.filter(|text| !text.is_empty()) else { return Ok(None) };
    let workers = text.to_str().and_then(|text| text.parse().ok());
    if let Some(1..=WORKERS_MAX) = workers {
        return Ok(workers);
    }
    let text = text.display();
    let reason = format!("{WORKERS_VARIABLE} is '{text}', which is no number from 1 to {WORKERS_MAX}");
    Err(io::Error::new(io::ErrorKind::InvalidInput, reason))
}

/// How many cores the program may use.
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
                runs: AtomicU64::new(0),
                running: AtomicUsize::new(0),
            });
            workers.push(Worker::new(index, queue, owner));
        }
        let pool = Self {
            injector: Injector::new(),
            workers: remotes.into(),
            idle: Idle::new(count),
            monitor: Monitor::default(),
        };
        (pool, workers)
    }

    /// Starts the first worker in reserve.
    pub(super) fn call_in(&'static self, reserve: &mut VecDeque<Worker>) {
        let Some(worker) = reserve.pop_front() else { return };
        let count = self.idle.workers();
        match hire(format!("worker-{count}"), move |worker: Worker| worker.run(self)) {
            Ok((hand, _)) => {
                self.idle.add_worker();
                // It waits for this.
                let _ = hand.send(worker);
            }
            Err(error) => {
                warn!(%error, "handlers that take long hold up all workers, and no other can be started");
                reserve.clear();
            }
        }
    }

    /// The workers that have started.
    fn started(&self) -> &[Remote] {
        &self.workers[..self.idle.workers()]
    }

    /// Adds work from outside of the workers.
    pub(super) fn inject(&self, work: Work) {
        self.injector.push(work);
        self.wake_one();
    }

    /// Wakes a worker if one sleeps that would not find by itself what was added.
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

    /// A worker searches no more. Nobody was woken for what was added meanwhile.
    pub(super) fn end_search(&self) {
        self.idle.end_search();
        if self.has_work() {
            self.wake_one();
        }
    }

    /// Whether there is something that a worker could take.
    pub(super) fn has_work(&self) -> bool {
        !self.injector.is_empty() || self.started().iter().any(|worker| !worker.stealer.is_empty())
    }

    /// Takes half of what another worker has, if that is so much at least, beginning behind the one that asks; or what was
    /// added from outside.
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
    /// To be called by the worker itself, before it sleeps for the first time.
    pub(super) fn introduce(&self) {
        let _ = self.thread.set(std::thread::current());
    }

    /// Sleeps until somebody wakes this worker.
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
    fn number_of_workers_that_is_none_is_refused_by_the_name_of_its_variable() {
        let wanted = |text: &str| wanted(Some(OsStr::new(text))).map_err(|error| error.to_string());
        assert_eq!((wanted("1"), wanted("1024"), wanted("")), (Ok(Some(1)), Ok(Some(1024)), Ok(None)));
        for text in ["0", "1025", "-1", "four"] {
            let expected =
                format!("LIBPROCESS_NUM_WORKER_THREADS is '{text}', which is no number from 1 to 1024");
            assert_eq!(wanted(text), Err(expected));
        }
    }
}
