//! The agreement between a caller and an actor on whether a handler runs.

use std::sync::Arc;
use std::task::Waker;

use parking_lot::Mutex;

use crate::Process;
use crate::runner::Job;

/// The actor starts a message or the caller withdraws it, whichever comes first.
#[derive(Default)]
pub(crate) struct Ticket(Mutex<State>);

#[derive(Default)]
struct State {
    stage: Stage,
    is_expired: bool,
    caller: Option<Waker>,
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

    /// Withdraws the message because of its timeout, and wakes the caller.
    pub(super) fn expire(&self) {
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
