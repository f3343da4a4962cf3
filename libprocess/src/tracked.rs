//! Tracking of background tasks, so that a test clock can wait for them.

use std::future::Future;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, Wake, Waker};

use parking_lot::Mutex;

use crate::Clock;
use crate::runtime::Task;

/// A future that counts as pending work for [`Clock::settle`] from each wakeup until the following poll
/// returns. A future that is only waiting does not count.
pub(crate) struct Tracked {
    future: Task,
    signal: Arc<Signal>,
}

struct Signal {
    clock: Clock,
    /// Whether a wakeup has not been followed by a poll yet. Such a wakeup is one unit of work.
    woken: AtomicBool,
    task: Mutex<Option<Waker>>,
}

impl Wake for Signal {
    fn wake(self: Arc<Self>) {
        // Register the work before another thread can see the flag and finish it.
        self.clock.begin();
        if self.woken.swap(true, Ordering::AcqRel) {
            self.clock.end(1);
        }
        // Wake outside the lock: the task may run, or be dropped, immediately.
        let task = self.task.lock().clone();
        if let Some(task) = task {
            task.wake();
        }
    }
}

impl Tracked {
    pub(crate) fn new(clock: Clock, future: Task) -> Self {
        clock.begin();
        let signal = Signal { clock, woken: AtomicBool::new(true), task: Mutex::new(None) };
        Self { future, signal: Arc::new(signal) }
    }
}

impl Future for Tracked {
    type Output = ();

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<()> {
        *self.signal.task.lock() = Some(cx.waker().clone());
        let woken = self.signal.woken.swap(false, Ordering::AcqRel);
        let _end = FinishGuard { clock: self.signal.clock.clone(), units: usize::from(woken) };
        let waker = Waker::from(Arc::clone(&self.signal));
        self.future.as_mut().poll(&mut Context::from_waker(&waker))
    }
}

/// A guard that marks units of work as finished on the clock, even if the work panics or never runs.
pub(crate) struct FinishGuard {
    pub(crate) clock: Clock,
    pub(crate) units: usize,
}

impl Drop for FinishGuard {
    fn drop(&mut self) {
        self.clock.end(self.units);
    }
}

impl Drop for Tracked {
    fn drop(&mut self) {
        // Stop counting wakeups, because the future will not be polled again.
        let woken = self.signal.woken.swap(true, Ordering::AcqRel);
        self.signal.clock.end(usize::from(woken));
    }
}
