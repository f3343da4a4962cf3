//! The thread that fires the timers of a running clock.

use std::sync::Arc;

use tracing::error;

use super::{Callback, ClockState, Shared};
use crate::panic;

/// Starts the driver thread, which exits when the last handle to the clock is dropped.
pub(super) fn start(shared: Arc<Shared>) {
    let thread = std::thread::Builder::new().name("clock".into());
    thread.spawn(move || drive(&shared)).expect("failed to spawn the clock thread");
}

fn drive(shared: &Shared) {
    let mut state = shared.state.lock();
    while !state.closed {
        let next = state.timers.next_due();
        match (state.reading, next) {
            (ClockState::Running(..), Some(due)) => {
                let now = shared.now(state.reading);
                if due > now {
                    state.wakes_at = Some(due);
                    shared.changed.wait_for(&mut state, due - now);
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
