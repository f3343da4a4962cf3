//! The shutdown timeout of a supervised actor.

use std::sync::{Arc, Weak};
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::Mutex;
use tracing::warn;

use super::{AnyProcess, Shared, Stage, StopProgress};
use crate::Timer;

/// The time that one message of a drain may take if the shutdown timeout is zero.
const DRAIN_STALL_DEFAULT: Duration = Duration::from_secs(5);

/// Terminates an actor that takes too long to stop.
pub(crate) struct StopLimit {
    timeout: Duration,
    actor: Weak<dyn AnyProcess>,
    /// Present if other stops extend the timeout.
    progress: Option<Arc<StopProgress>>,
    state: Mutex<State>,
}

enum State {
    Running,
    /// The actor handles the messages before a request to stop. The timeout applies to each of them.
    Draining(Timer),
    Stopping {
        began: Time,
        deadline: Timer,
        has_waited: bool,
        /// The highest number of hooks that were seen running on the node.
        sharers: u32,
    },
    Ended,
}

impl StopLimit {
    pub(crate) fn new(
        actor: Weak<dyn AnyProcess>,
        timeout: Duration,
        progress: Option<Arc<StopProgress>>,
    ) -> Arc<Self> {
        Arc::new(Self { timeout, actor, progress, state: Mutex::new(State::Running) })
    }

    pub(super) fn begin_drain(self: &Arc<Self>) {
        let Some(actor) = self.actor.upgrade() else { return };
        let mut state = self.state.lock();
        if matches!(*state, State::Running) {
            *state = State::Draining(self.watch_drain(&*actor));
        }
    }

    fn watch_drain(self: &Arc<Self>, actor: &dyn AnyProcess) -> Timer {
        let (this, handled) = (Arc::clone(self), actor.handled());
        let wait = if self.timeout.is_zero() { DRAIN_STALL_DEFAULT } else { self.timeout };
        actor.shared().node.clock().after(wait, move || this.check_drain(handled))
    }

    fn check_drain(self: &Arc<Self>, handled: u64) {
        let Some(actor) = self.actor.upgrade() else { return };
        let mut state = self.state.lock();
        let State::Draining(check) = &mut *state else { return };
        if actor.handled() > handled {
            *check = self.watch_drain(&*actor);
        } else {
            drop(state);
            self.terminate_late(actor);
        }
    }

    /// Starts the timeout, unless it is already running.
    pub(super) fn begin_stop(self: &Arc<Self>) {
        let Some(actor) = self.actor.upgrade() else { return };
        let mut state = self.state.lock();
        match &*state {
            State::Running => {}
            State::Draining(check) => _ = check.cancel(),
            State::Stopping { .. } | State::Ended => return,
        }
        if self.timeout.is_zero() {
            *state = State::Ended;
            drop(state);
            return actor.terminate();
        }
        if let Some(progress) = &self.progress {
            progress.note_begin();
        }
        let deadline = self.check_stop_after(self.timeout, actor.shared());
        *state =
            State::Stopping { began: actor.shared().node.now(), deadline, has_waited: false, sharers: 0 };
    }

    /// Records that the stop hook waits. If it has waited before, it has got ahead.
    pub(super) fn note_wait(&self) {
        let Some((progress, actor)) = self.progress.as_ref().zip(self.actor.upgrade()) else { return };
        let State::Stopping { has_waited, sharers, .. } = &mut *self.state.lock() else { return };
        *sharers = progress.running().max(*sharers);
        if std::mem::replace(has_waited, true) {
            progress.note_activity(actor.shared().node.now());
        }
    }

    fn check_stop_after(self: &Arc<Self>, wait: Duration, actor: &Shared) -> Timer {
        let this = Arc::clone(self);
        actor.node.clock().after(wait, move || this.check_stop())
    }

    fn check_stop(self: &Arc<Self>) {
        let Some(actor) = self.actor.upgrade() else { return };
        let mut state = self.state.lock();
        let State::Stopping { began, deadline, sharers, .. } = &mut *state else { return };
        let now = actor.shared().node.now();
        let extension = self.progress.as_ref().and_then(|progress| {
            *sharers = progress.running().max(*sharers);
            progress.next_check(progress.latest_for(*began), now, self.timeout, *sharers)
        });
        match extension {
            Some(wait) => *deadline = self.check_stop_after(wait, actor.shared()),
            None => {
                drop(state);
                self.terminate_late(actor);
            }
        }
    }

    fn terminate_late(&self, actor: Arc<dyn AnyProcess>) {
        let (pid, key, timeout) = (actor.shared().upid(), actor.shared().key(), self.timeout);
        warn!(%pid, key, ?timeout, "terminating a process that exceeded its shutdown timeout");
        if actor.shared().lifecycle.stage() >= Stage::Running {
            actor.shared().note_lost_work();
        }
        actor.terminate();
    }

    pub(super) fn note_exit(&self, actor: &Shared) {
        let before = std::mem::replace(&mut *self.state.lock(), State::Ended);
        match before {
            State::Running | State::Ended => {}
            State::Draining(check) => _ = check.cancel(),
            State::Stopping { began, deadline, .. } => {
                deadline.cancel();
                let Some(progress) = &self.progress else { return };
                progress.note_end();
                if actor.lifecycle.stage() == Stage::Stopped {
                    progress.record(began, actor.node.now(), self.timeout);
                }
            }
        }
    }
}
