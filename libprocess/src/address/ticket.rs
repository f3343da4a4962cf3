//! The agreement between a caller and an actor on whether a handler runs.

use std::sync::Arc;
use std::task::Waker;
use std::time::Duration;

use parking_lot::Mutex;

use crate::runner::Job;
use crate::{Clock, Process, Timer};

/// The actor starts a message or the caller withdraws it, whichever comes first.
#[derive(Default)]
pub(crate) struct Ticket(Mutex<State>);

#[derive(Default)]
struct State {
    stage: Stage,
    is_expired: bool,
    caller: Option<Waker>,
    /// The timer, with its clock, which it keeps running.
    deadline: Option<(Timer, Clock)>,
    /// Whether the caller has stopped waiting.
    is_closed: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Stage {
    #[default]
    Queued,
    Withdrawn,
    /// The actor with this identity runs the handler.
    Started(usize),
    /// The handler has returned a future, and the actor is free again.
    Detached,
}

impl Ticket {
    /// Wraps a job so that it runs only if it has not been withdrawn.
    pub(crate) fn guard<P: Process>(self: Arc<Self>, job: Job<P>) -> Job<P> {
        Box::new(move |body| {
            if self.start(body.cx.identity()) {
                job(body);
            }
        })
    }

    fn start(&self, actor: usize) -> bool {
        let mut state = self.0.lock();
        if state.stage != Stage::Queued {
            return false;
        }
        state.stage = Stage::Started(actor);
        true
    }

    pub(super) fn detach(&self) {
        self.0.lock().stage = Stage::Detached;
    }

    pub(super) fn stage(&self) -> Stage {
        self.0.lock().stage
    }

    /// Withdraws the message. Returns `false` if its handler has already started.
    pub(super) fn withdraw(&self) -> bool {
        let mut state = self.0.lock();
        if state.stage == Stage::Queued {
            state.stage = Stage::Withdrawn;
        }
        state.stage == Stage::Withdrawn
    }

    /// Starts the timeout on `clock`, in place of any other.
    pub(super) fn set_timeout(self: &Arc<Self>, clock: &Clock, timeout: Duration) {
        let this = Arc::clone(self);
        let deadline = (clock.after(timeout, move || this.expire()), clock.clone());
        let mut state = self.0.lock();
        let obsolete = if state.is_closed { Some(deadline) } else { state.deadline.replace(deadline) };
        drop(state);
        cancel(obsolete);
    }

    /// Withdraws the message and cancels the timeout.
    pub(super) fn close(&self) {
        self.withdraw();
        let mut state = self.0.lock();
        state.is_closed = true;
        let deadline = state.deadline.take();
        drop(state);
        cancel(deadline);
    }

    /// Withdraws the message because of its timeout, and wakes the caller.
    fn expire(&self) {
        let mut state = self.0.lock();
        state.is_expired = true;
        if state.stage == Stage::Queued {
            state.stage = Stage::Withdrawn;
        }
        let caller = state.caller.take();
        drop(state);
        if let Some(caller) = caller {
            caller.wake();
        }
    }

    /// Returns `true` if the timeout has expired. Otherwise `caller` is woken when it does.
    pub(super) fn poll_expired(&self, caller: &Waker) -> bool {
        let mut state = self.0.lock();
        let previous = state.caller.replace(caller.clone());
        let is_expired = state.is_expired;
        drop(state);
        drop(previous);
        is_expired
    }
}

fn cancel(deadline: Option<(Timer, Clock)>) {
    if let Some((timer, _clock)) = deadline {
        timer.cancel();
    }
}
