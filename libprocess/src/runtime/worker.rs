//! The worker thread loop.

use std::cell::Cell;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tracing::error;

use super::monitor::ticks;
use super::pool::{Pool, Remote};
use super::{FUTURE, Runtime, Work};
use crate::mailbox::slot;
use crate::panic;

/// The number of runs after which a worker checks the global queue before its own.
const GLOBAL_QUEUE_INTERVAL: u64 = 61;
/// Limits on the number of entries that a run adds to the queue between wakeups of another worker. The
/// interval doubles from the minimum to the maximum, because waking a worker for little work does not help.
const ADDED_PER_WAKE_MIN: u32 = 64;
const ADDED_PER_WAKE_MAX: u32 = 1024;
/// The number of steal attempts before a worker sleeps, since a wakeup costs more than the attempts do. The
/// first attempt skips short queues, and each further one halves that threshold until no queue is skipped.
/// This avoids contending with a producer that is still writing to its newest entries.
const SEARCHES: u32 = 6;
const SPINS_PER_SEARCH: u32 = 16;
/// How long a worker keeps searching for the next ask of a caller outside the pool, which then need not wake it.
/// It does so only while such asks follow each other within this time.
const CALLER_WAIT: Duration = Duration::from_micros(50);

pub(super) struct Worker {
    index: usize,
    queue: crossbeam_deque::Worker<Work>,
    next: slot::Owner<Work>,
    /// The number of entries that the current run has added to the queue.
    added: Cell<u32>,
    /// The value of `added` at which to wake another worker.
    wakes_at: Cell<u32>,
    /// The tick at which the worker last checked the global queue.
    checked_at: Cell<u64>,
    /// The function passed to [`defer_cleanup`], until the worker calls it.
    cleanup: Cell<Option<fn()>>,
    /// Whether the last ask from outside the pool was followed by more work within [`CALLER_WAIT`].
    caller_is_busy: Cell<bool>,
}

thread_local! {
    /// The worker running on this thread, if any. Workers never exit.
    static WORKER: Cell<Option<&'static Worker>> = const { Cell::new(None) };
}

/// Returns `true` if this thread is a worker.
#[inline]
pub(crate) fn is_worker_thread() -> bool {
    WORKER.get().is_some()
}

/// Makes this worker call `cleanup` on the next tick or before it sleeps, in place of any earlier function.
/// Returns `false` if this thread is not a worker.
pub(crate) fn defer_cleanup(cleanup: fn()) -> bool {
    let Some(worker) = WORKER.get() else { return false };
    worker.cleanup.set(Some(cleanup));
    true
}

/// Schedules `work` on this thread if it is a worker, and on the global queue otherwise.
#[inline]
pub(super) fn schedule(pool: &'static Pool, work: Work) {
    match WORKER.get() {
        Some(worker) => worker.add(pool, work),
        None => pool.inject(work),
    }
}

/// Like [`schedule`], but always places `work` at the back of the queue.
#[inline]
pub(super) fn schedule_last(pool: &'static Pool, work: Work) {
    match WORKER.get() {
        Some(worker) => worker.enqueue(pool, work),
        None => pool.inject(work),
    }
}

impl Worker {
    pub(super) fn new(index: usize, queue: crossbeam_deque::Worker<Work>, next: slot::Owner<Work>) -> Self {
        let (added, wakes_at, checked_at) = (Cell::new(0), Cell::new(0), Cell::new(0));
        Self {
            index,
            queue,
            next,
            added,
            wakes_at,
            checked_at,
            cleanup: Cell::new(None),
            caller_is_busy: Cell::new(false),
        }
    }

    /// Runs the worker loop forever.
    pub(super) fn run(self, pool: &'static Pool) {
        let worker: &'static Self = Box::leak(Box::new(self));
        WORKER.set(Some(worker));
        let remote: &'static Remote = &pool.workers[worker.index];
        remote.register_thread();
        // Everything that runs here catches its own panics. If one escapes anyway, keep the thread alive.
        while let Err(panic) = panic::catch(|| worker.work(pool, remote)) {
            remote.activity.end();
            let _ = panic::catch(|| error!(panic = panic.text(), "worker thread panicked; continuing"));
        }
    }

    fn work(&self, pool: &'static Pool, remote: &Remote) {
        let mut found = None;
        loop {
            let work = found.take().unwrap_or_else(|| self.find(pool, remote));
            let runtime = Arc::clone(work.place());
            found = runtime.enter(|| self.run_in_runtime(pool, remote, &runtime, work));
        }
    }

    /// Schedules work on this worker. If the queue is empty, it goes into the slot and runs next.
    #[inline]
    fn add(&self, pool: &Pool, work: Work) {
        let left = if self.queue.is_empty() { self.next.put(work) } else { Err(work) };
        if let Err(work) = left {
            self.enqueue(pool, work);
        }
    }

    #[inline]
    fn enqueue(&self, pool: &Pool, work: Work) {
        self.queue.push(work);
        let added = self.added.get();
        if added == self.wakes_at.get() {
            pool.wake_one();
            let more = added.clamp(ADDED_PER_WAKE_MIN, ADDED_PER_WAKE_MAX);
            self.wakes_at.set(added.wrapping_add(more));
        }
        self.added.set(added.wrapping_add(1));
    }

    /// Runs entries for as long as they belong to the same runtime. Returns the first entry of a different
    /// runtime, if any.
    fn run_in_runtime(
        &self,
        pool: &Pool,
        remote: &Remote,
        runtime: &Arc<Runtime>,
        first: Work,
    ) -> Option<Work> {
        let mut work = first;
        loop {
            self.added.set(0);
            self.wakes_at.set(0);
            let runs = remote.activity.begin(work.identity(), work.actor_type());
            let more = runtime.move_if_slow(pool, work).err().and_then(|work| work.run(runtime));
            remote.activity.end();
            if self.added.get() > 1 && !self.queue.is_empty() {
                // The worker that was woken for the first entry may have gone back to sleep.
                pool.wake_one();
            }
            if let Some(more) = more {
                self.enqueue_last(pool, more);
            }
            match self.next_ready(pool, remote, runs) {
                Some(next) if Arc::ptr_eq(next.place(), runtime) => work = next,
                other => return other,
            }
        }
    }

    /// Requeues work that yielded at the back, and wakes another worker if it is not the only entry.
    fn enqueue_last(&self, pool: &Pool, work: Work) {
        let alone = self.queue.is_empty();
        self.queue.push(work);
        if !alone {
            pool.wake_one();
        }
    }

    #[inline]
    fn next_ready(&self, pool: &Pool, remote: &Remote, runs: u64) -> Option<Work> {
        let now = ticks();
        let ticked = self.checked_at.replace(now) != now;
        if ticked {
            // Also clean up on ticks, because a busy worker may never become idle.
            self.free_terminated(remote);
        }
        // Runs can be long, so also check on every tick. External work such as a timer should not wait for
        // that many runs.
        if (ticked || runs.is_multiple_of(GLOBAL_QUEUE_INTERVAL))
            && let Some(work) = pool.injector.steal_batch_and_pop(&self.queue).success()
        {
            return Some(work);
        }
        self.next.take().or_else(|| self.queue.pop())
    }

    /// Frees terminated actors. This runs user destructors, which can be as slow as a handler, so the monitor
    /// tracks it.
    #[cold]
    fn free_terminated(&self, remote: &Remote) {
        let Some(cleanup) = self.cleanup.take() else { return };
        remote.activity.begin(FUTURE, None);
        cleanup();
        remote.activity.end();
    }

    /// Searches or sleeps until there is work. The worker's own queue is empty.
    #[cold]
    fn find(&self, pool: &Pool, remote: &Remote) -> Work {
        if !pool.take_outside_caller() {
            return self.search_or_sleep(pool, remote, None);
        }
        let deadline = Instant::now() + CALLER_WAIT;
        let work = self.search_or_sleep(pool, remote, self.caller_is_busy.get().then_some(deadline));
        self.caller_is_busy.set(Instant::now() < deadline);
        work
    }

    /// Tries to steal work a few times, and then until `deadline` if there is one.
    fn search(&self, pool: &Pool, deadline: Option<Instant>) -> Option<Work> {
        for search in (0..SEARCHES).rev() {
            if let Some(work) = pool.steal(self.index, &self.queue, 1 << search) {
                return Some(work);
            }
            (0..SPINS_PER_SEARCH).for_each(|_| std::hint::spin_loop());
        }
        while deadline.is_some_and(|deadline| Instant::now() < deadline) {
            // The caller may be waiting for this core.
            std::thread::yield_now();
            if let Some(work) = pool.steal(self.index, &self.queue, 1) {
                return Some(work);
            }
        }
        None
    }

    fn search_or_sleep(&self, pool: &Pool, remote: &Remote, deadline: Option<Instant>) -> Work {
        let mut searches = pool.idle.start_search();
        loop {
            if searches && let Some(work) = self.search(pool, deadline) {
                pool.end_search();
                return work;
            }
            if self.cleanup.get().is_some() {
                if searches {
                    pool.end_search();
                }
                self.free_terminated(remote);
                // The destructors may have scheduled work.
                if let Some(work) = self.next.take().or_else(|| self.queue.pop()) {
                    return work;
                }
                searches = pool.idle.start_search();
                continue;
            }
            pool.idle.sleep(self.index, searches);
            if pool.has_work() {
                // This may wake the current worker.
                pool.wake_one();
            }
            remote.sleep();
            // The waking thread has marked this worker as searching.
            searches = true;
        }
    }
}
