//! The thread that fires the timers of a running clock.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use tracing::error;

use super::{Callback, ClockState, Shared, State, TokioTime};
use crate::panic;
use crate::runtime::THREAD_RETRY_WAIT;

/// How often the thread checks whether tokio's time has been resumed.
const PAUSED_WAIT: Duration = Duration::from_millis(20);

/// Starts the driver thread unless it runs. It exits when the last handle to the clock is dropped.
pub(super) fn start(shared: &Arc<Shared>, state: &mut State) -> io::Result<()> {
    if !state.driven {
        let shared = Arc::clone(shared);
        std::thread::Builder::new().name("clock".into()).spawn(move || drive(&shared))?;
        state.driven = true;
    }
    Ok(())
}

/// Retries [`start`] on the current tokio runtime until it succeeds. Outside one, the next timer retries.
pub(super) fn start_later(shared: &Arc<Shared>) {
    let Ok(runtime) = tokio::runtime::Handle::try_current() else { return };
    let shared = Arc::downgrade(shared);
    runtime.spawn(async move {
        let is_refused = || shared.upgrade().is_some_and(|it| start(&it, &mut it.state.lock()).is_err());
        while is_refused() {
            tokio::time::sleep(THREAD_RETRY_WAIT).await;
        }
    });
}

fn drive(shared: &Shared) {
    let mut state = shared.state.lock();
    while !state.closed {
        let next = state.timers.next_due();
        match (state.reading, next) {
            (ClockState::Running(..), Some(due)) => {
                let now = shared.now(state.reading);
                // While tokio's time is paused, a task fires the timers, in an order that a test can rely on.
                let is_paused = shared.tokio().is_some_and(TokioTime::is_paused);
                if due > now || is_paused {
                    state.wakes_at = Some(if is_paused { now } else { due });
                    shared.changed.wait_for(&mut state, if is_paused { PAUSED_WAIT } else { due - now });
                    state.wakes_at = None;
                    continue;
                }
                let callbacks = state.timers.take_due(now);
                // If the clock is paused now, `settle` must still wait for these callbacks.
                let units = callbacks.len();
                shared.begin(units);
                drop(state);
                fire(callbacks);
                shared.end(units);
                state = shared.state.lock();
            }
            _ => shared.changed.wait(&mut state),
        }
    }
}

pub(super) fn fire(callbacks: Vec<Callback>) {
    for callback in callbacks {
        // A panic must not kill the driver, which all other timers depend on.
        if let Err(panic) = panic::catch(callback) {
            error!("timer callback panicked: {}", panic.text());
        }
    }
}
