//! Loom models of the sleep and wakeup protocol: in no interleaving does work stay queued while a worker
//! sleeps.

use std::sync::Arc;

use loom::model::Builder;
use loom::sync::atomic::{AtomicUsize, Ordering};
use loom::sync::{Condvar, Mutex};
use loom::thread;

use super::idle::Idle;

struct Pool {
    /// The run queue, reduced to its length.
    queued: AtomicUsize,
    idle: Idle,
    woken: Vec<(Mutex<bool>, Condvar)>,
}

impl Pool {
    fn new(workers: usize) -> Arc<Self> {
        let woken = (0..workers).map(|_| (Mutex::new(false), Condvar::new())).collect();
        Arc::new(Self { queued: AtomicUsize::new(0), idle: Idle::new(workers), woken })
    }

    fn add(&self) {
        self.queued.fetch_add(1, Ordering::Release);
        self.wake_one();
    }

    fn wake_one(&self) {
        if let Some(worker) = self.idle.worker_to_wake() {
            let (woken, changed) = &self.woken[worker];
            *woken.lock().unwrap() = true;
            changed.notify_one();
        }
    }

    fn steal(&self) -> bool {
        let mut queued = self.queued.load(Ordering::Acquire);
        while queued > 0 {
            match self.queued.compare_exchange(queued, queued - 1, Ordering::AcqRel, Ordering::Acquire) {
                Ok(_) => return true,
                Err(now) => queued = now,
            }
        }
        false
    }

    /// Searches for work like a real worker. Returns after taking one item, as if it then stayed busy
    /// forever.
    fn find(&self, worker: usize) {
        let mut searches = self.idle.start_search();
        loop {
            if searches && self.steal() {
                self.idle.end_search();
                if self.queued.load(Ordering::Acquire) > 0 {
                    self.wake_one();
                }
                return;
            }
            self.idle.sleep(worker, searches);
            if self.queued.load(Ordering::Acquire) > 0 {
                self.wake_one();
            }
            let (woken, changed) = &self.woken[worker];
            let mut guard = woken.lock().unwrap();
            while !std::mem::take(&mut *guard) {
                guard = changed.wait(guard).unwrap();
            }
            drop(guard);
            searches = true;
        }
    }
}

/// A lost wakeup leaves a worker sleeping forever, which loom reports as a deadlock.
fn check(workers: usize, adders: usize) {
    let mut builder = Builder::new();
    builder.preemption_bound = Some(2);
    builder.check(move || {
        let pool = Pool::new(workers);
        let mut threads = Vec::new();
        for worker in 0..workers {
            let pool = Arc::clone(&pool);
            threads.push(thread::spawn(move || pool.find(worker)));
        }
        let each = workers / adders;
        for _ in 1..adders {
            let pool = Arc::clone(&pool);
            threads.push(thread::spawn(move || (0..each).for_each(|_| pool.add())));
        }
        (0..each).for_each(|_| pool.add());
        threads.into_iter().for_each(|thread| thread.join().unwrap());
    });
}

#[test]
fn models_no_lost_wakeup_with_one_worker() {
    check(1, 1);
}

#[test]
fn models_no_lost_wakeup_with_two_workers_and_one_producer() {
    check(2, 1);
}

#[test]
fn models_no_lost_wakeup_with_two_workers_and_two_producers() {
    check(2, 2);
}

#[test]
fn models_handoff_work_and_wakers_are_taken_exactly_once() {
    loom::model(|| {
        let handoff = Arc::new(super::handoff::Handoff::<u8, u8>::new());
        handoff.offer(1).unwrap();
        let (offered, monitored) = (Arc::clone(&handoff), Arc::clone(&handoff));
        let sender = loom::thread::spawn(move || offered.offer(2).err());
        let monitor = loom::thread::spawn(move || [monitored.rescue(), monitored.rescue()]);
        let (mut taken, mut woken) = (Vec::new(), Vec::new());
        let mut poll = || {
            let Some(work) = handoff.begin_run() else { return };
            handoff.defer(work);
            let mut wakers = Vec::new();
            handoff.end_run(&mut wakers);
            taken.push(work);
            woken.extend(wakers);
        };
        poll();
        let refused = sender.join().unwrap();
        if refused.is_none() {
            poll(); // An accepted offer wakes the worker.
        }
        let ran = taken.clone();
        for (work, wakers) in monitor.join().unwrap() {
            taken.extend(work);
            woken.extend(wakers);
        }
        taken.extend(refused);
        taken.sort_unstable();
        woken.sort_unstable();
        assert_eq!((taken, woken), (vec![1, 2], ran));
        assert_eq!(handoff.offer(3), Ok(()));
    });
}
