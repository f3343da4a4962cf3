//! One worker thread.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use tracing::error;

use super::monitor::ticks;
use super::pool::{Pool, Remote};
use super::{FUTURE, Work, ended};
use crate::mailbox::slot;
use crate::panic;

/// After so many runs what other threads added goes before the worker's own.
const RUNS_PER_LOOK_OUTSIDE: u64 = 61;
/// When a run has added so much to the queue it has a second worker woken, if one sleeps; then each time it has doubled
/// that, but at least after so much more. Who wakes up often for little is of no help.
const ADDED_PER_WAKE_MIN: u32 = 64;
const ADDED_PER_WAKE_MAX: u32 = 1024;
/// A worker looks around so often before it sleeps: waking it costs more than that. At first it leaves alone what others
/// have little of, then half of that, and in the end nothing: who fills a queue still writes to what was added last, and
/// would be held up by who follows on its heels.
const SEARCHES: u32 = 6;
const SPINS_PER_SEARCH: u32 = 16;

pub(super) struct Worker {
    index: usize,
    queue: crossbeam_deque::Worker<Work>,
    next: slot::Owner<Work>,
    /// What the run at hand has added to the queue.
    added: Cell<u32>,
    /// With how much added it has the next worker woken.
    wakes_at: Cell<u32>,
    /// The tick at which it last took what other threads added.
    looked_at: Cell<u64>,
}

thread_local! {
    /// The worker that this thread is. A worker never ends.
    static WORKER: Cell<Option<&'static Worker>> = const { Cell::new(None) };
}

/// Whether this thread is a worker.
pub(super) fn is_one() -> bool {
    WORKER.get().is_some()
}

/// Has something run soon: next on this thread if that is a worker, else on any worker.
#[inline]
pub(super) fn schedule(pool: &'static Pool, work: Work) {
    match WORKER.get() {
        Some(worker) => worker.add(pool, work),
        None => pool.inject(work),
    }
}

/// Has something run when what waits on this thread has run.
#[inline]
pub(super) fn schedule_last(pool: &'static Pool, work: Work) {
    match WORKER.get() {
        Some(worker) => worker.enqueue(pool, work),
        None => pool.inject(work),
    }
}

impl Worker {
    pub(super) fn new(index: usize, queue: crossbeam_deque::Worker<Work>, next: slot::Owner<Work>) -> Self {
        let (added, wakes_at, looked_at) = (Cell::new(0), Cell::new(0), Cell::new(0));
        Self { index, queue, next, added, wakes_at, looked_at }
    }

    /// Runs what there is, for ever.
    pub(super) fn run(self, pool: &'static Pool) {
        let worker: &'static Self = Box::leak(Box::new(self));
        WORKER.set(Some(worker));
        let remote: &'static Remote = &pool.workers[worker.index];
        remote.introduce();
        // All that runs here contains its panics. If something gets through all the same, the thread is not to be lost.
        while let Err(panic) = panic::catch(|| worker.work(pool, remote)) {
            remote.running.store(0, Ordering::Relaxed);
            let _ = panic::catch(|| error!(panic = panic.text(), "a worker panicked, and goes on"));
        }
    }

    fn work(&self, pool: &'static Pool, remote: &Remote) {
        let mut found = None;
        loop {
            let work = found.take().unwrap_or_else(|| self.find(pool, remote));
            found = self.run_in_runtime(pool, remote, work);
        }
    }

    /// Adds work of this thread. Where nothing waits it runs next, and here.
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

    /// Runs one thing after the other while they belong to one tokio runtime; gives the first one of
    /// another.
    fn run_in_runtime(&self, pool: &Pool, remote: &Remote, first: Work) -> Option<Work> {
        let runtime = Arc::clone(first.place());
        let _entered = runtime.tokio.enter();
        let mut work = first;
        loop {
            self.added.set(0);
            self.wakes_at.set(0);
            remote.running.store(work.identity(), Ordering::Relaxed);
            let runs = remote.runs.load(Ordering::Relaxed) + 1;
            remote.runs.store(runs, Ordering::Relaxed);
            let more = work.run(&runtime);
            remote.running.store(0, Ordering::Relaxed);
            if self.added.get() > 1 && !self.queue.is_empty() {
                // Who was woken for the first of it may sleep again.
                pool.wake_one();
            }
            if let Some(more) = more {
                self.enqueue_last(pool, more);
            }
            match self.next_ready(pool, remote, runs) {
                Some(next) if Arc::ptr_eq(next.place(), &runtime) => work = next,
                other => return other,
            }
        }
    }

    /// What was interrupted goes behind all that waits; others may have it if there is more than this.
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
        let ticked = self.looked_at.replace(now) != now;
        if ticked {
            // It may never have nothing to do.
            self.free_ended(remote);
        }
        // Runs may be long: what comes from outside, such as a timer, is not to wait for so many of them.
        if (ticked || runs.is_multiple_of(RUNS_PER_LOOK_OUTSIDE))
            && let Some(work) = pool.injector.steal_batch_and_pop(&self.queue).success()
        {
            return Some(work);
        }
        self.next.take().or_else(|| self.queue.pop())
    }

    /// Frees what is left of processes: other people's code, which may take as long as a handler.
    #[cold]
    fn free_ended(&self, remote: &Remote) {
        remote.running.store(FUTURE, Ordering::Relaxed);
        remote.runs.store(remote.runs.load(Ordering::Relaxed) + 1, Ordering::Relaxed);
        ended::free_all();
        remote.running.store(0, Ordering::Relaxed);
    }

    /// Waits for something to do. The worker has nothing itself.
    #[cold]
    fn find(&self, pool: &Pool, remote: &Remote) -> Work {
        let mut searches = pool.idle.start_search();
        loop {
            if searches {
                for search in (0..SEARCHES).rev() {
                    if let Some(work) = pool.steal(self.index, &self.queue, 1 << search) {
                        pool.end_search();
                        return work;
                    }
                    (0..SPINS_PER_SEARCH).for_each(|_| std::hint::spin_loop());
                }
            }
            if ended::has_kept() {
                if searches {
                    pool.end_search();
                }
                self.free_ended(remote);
                // What has gone there may have left something to do.
                if let Some(work) = self.next.take().or_else(|| self.queue.pop()) {
                    return work;
                }
                searches = pool.idle.start_search();
                continue;
            }
            pool.idle.sleep(self.index, searches);
            if pool.has_work() {
                // Maybe this worker.
                pool.wake_one();
            }
            remote.sleep();
            // Who wakes a worker enters it as searching.
            searches = true;
        }
    }
}
