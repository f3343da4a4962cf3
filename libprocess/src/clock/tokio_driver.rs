//! The task that fires the timers of a clock that follows tokio's time.

use std::sync::Arc;
use std::time::Duration;

use tokio::runtime::Handle;
use tokio::sync::Notify;
use tokio::time::Instant;

use super::Shared;
use super::driver::fire;

/// The time of a tokio runtime, which a test can pause.
pub(super) struct TokioTime {
    runtime: Handle,
    began: Instant,
    /// Notified when the timers change or the clock is dropped.
    pub(super) changed: Notify,
}

impl TokioTime {
    pub(super) fn new(runtime: Handle) -> Self {
        let began = now(&runtime);
        Self { runtime, began, changed: Notify::new() }
    }

    pub(super) fn elapsed(&self) -> Duration {
        now(&self.runtime) - self.began
    }

    /// Starts the driver task, which exits when the last handle to the clock is dropped.
    pub(super) fn start_driver(&self, shared: Arc<Shared>) {
        self.runtime.spawn(drive(shared));
    }
}

/// Outside the runtime's context, tokio would return the real time.
fn now(runtime: &Handle) -> Instant {
    let _entered = runtime.enter();
    Instant::now()
}

async fn drive(shared: Arc<Shared>) {
    let Some(time) = &shared.tokio else { return };
    loop {
        let (expired, wait) = {
            let mut state = shared.state.lock();
            if state.closed {
                return;
            }
            let now = shared.now(state.reading);
            let expired = state.timers.take_due(now);
            (expired, state.timers.next_due().map(|due| due - now))
        };
        match wait {
            _ if !expired.is_empty() => fire(expired),
            Some(wait) => _ = tokio::time::timeout(wait, time.changed.notified()).await,
            None => time.changed.notified().await,
        }
    }
}
