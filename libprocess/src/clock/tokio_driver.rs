//! The task through which a clock follows tokio's time, which a test can pause at any moment.
//!
//! Whenever a paused runtime has nothing to do, it skips to its next timer. This task gives it a timer for the clock's next
//! deadline, and keeps it from skipping while the node has work on any thread.

use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, mpsc};
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::Shared;
use super::driver::fire;
use crate::panic;
use crate::runtime::is_worker_thread;

/// When the task first checks whether the time has been paused during the node's work. The interval then doubles.
const FIRST_CHECK: Duration = Duration::from_millis(1);
/// How often the task yields to work on its own thread before it starts a thread to hold the time.
const YIELDS_MAX: u32 = 8;

pub(super) struct TokioTime {
    runtime: Handle,
    began: Instant,
    /// Notified when the timers or the pending work change, or the clock is dropped.
    pub(super) changed: Notify,
    /// Whether the task has found the time paused.
    was_paused: AtomicBool,
}

impl TokioTime {
    pub(super) fn new(runtime: Handle) -> Self {
        let began = now(&runtime);
        Self { runtime, began, changed: Notify::new(), was_paused: AtomicBool::new(false) }
    }

    pub(super) fn elapsed(&self) -> Duration {
        now(&self.runtime) - self.began
    }

    pub(super) fn is_paused(&self) -> bool {
        is_time_paused(&self.runtime)
    }

    /// Starts the driver task, which exits when the last handle to the clock is dropped.
    pub(super) fn start_driver(&self, shared: Arc<Shared>) {
        self.runtime.spawn(drive(shared));
    }

    pub(super) fn note_busy(&self) {
        // On a worker, the node is busy already.
        if !is_worker_thread() {
            self.changed.notify_one();
        }
    }

    pub(super) fn note_idle(&self) {
        if self.was_paused.load(Ordering::SeqCst) {
            self.changed.notify_one();
        }
    }

    /// Keeps the time from skipping until the result is dropped. Only a blocking task of tokio's own does that. If
    /// tokio has no thread for one, the time may skip.
    fn hold(&self) -> mpsc::Sender<Infallible> {
        let (hold, released) = mpsc::channel();
        drop(panic::catch(|| self.runtime.spawn_blocking(move || released.recv())));
        hold
    }
}

/// Outside the runtime's context, tokio would return the real time.
fn now(runtime: &Handle) -> Instant {
    let _entered = runtime.enter();
    Instant::now()
}

/// Returns `true` if the runtime's time stands still while the real time passes.
pub(crate) fn is_time_paused(runtime: &Handle) -> bool {
    let before = now(runtime);
    let real = std::time::Instant::now();
    while real.elapsed().is_zero() {
        std::hint::spin_loop();
    }
    now(runtime) == before
}

async fn drive(shared: Arc<Shared>) {
    let Some(time) = shared.tokio() else { return };
    let (mut hold, mut yields, mut check) = (None, 0, FIRST_CHECK);
    loop {
        let is_paused = time.is_paused();
        time.was_paused.store(is_paused, Ordering::SeqCst);
        // Work that has ended by now has set its timers.
        let is_busy = shared.busy.load(Ordering::SeqCst) > 0;
        let (expired, mut wait) = {
            let mut state = shared.state.lock();
            if state.closed {
                return;
            }
            let now = shared.now(state.reading);
            let expired = if is_paused { state.timers.take_due(now) } else { Vec::new() };
            (expired, state.timers.next_due().map(|due| (due.max(now) - now).max(Duration::from_nanos(1))))
        };
        if !expired.is_empty() {
            fire(expired);
            continue;
        }
        match (is_busy, is_paused) {
            (false, _) => (hold, yields) = (None, 0),
            (true, false) => wait = Some(wait.map_or(check, |wait| wait.min(check))),
            (true, true) if yields < YIELDS_MAX => {
                yields += 1;
                tokio::task::yield_now().await;
                continue;
            }
            (true, true) => _ = hold.get_or_insert_with(|| time.hold()),
        }
        let changed = time.changed.notified();
        check = match wait {
            Some(wait) => {
                tokio::time::timeout(wait, changed).await.map_or(check.saturating_mul(2), |()| FIRST_CHECK)
            }
            None => {
                changed.await;
                FIRST_CHECK
            }
        };
    }
}
