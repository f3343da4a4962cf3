//! The agreement between a caller and an actor on whether a handler runs.

use std::any::Any;
use std::sync::{Arc, Weak};
use std::task::Waker;
use std::time::Duration;

use libprocess_stout::Time;
use parking_lot::{Mutex, MutexGuard};

use crate::bounded::{Capacity, Permit};
use crate::runner::Job;
use crate::{Clock, Failure, Process, Timer};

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
    /// The message while it is queued, so that a withdrawal frees it.
    message: Option<Message>,
    /// The queue to notify of a withdrawal.
    queue: Option<Weak<dyn Capacity>>,
    patience: Patience,
    /// Why the queue has given up on the message.
    start_failure: Option<Failure>,
}

/// How long the caller waits for an actor whose start keeps failing.
#[derive(Clone, Copy, Default)]
enum Patience {
    /// It has no deadline, and no start has failed yet.
    #[default]
    Untested,
    /// It has no deadline, and waits for the first attempt after this time.
    AtLeastUntil(Time),
    Deadline(Time),
}

struct Message {
    job: Box<dyn Any + Send>,
    _permit: Option<Permit>,
}

/// What stands in the mailbox for a message. Dropping it drops the message.
struct Placeholder(Arc<Ticket>);

impl Drop for Placeholder {
    fn drop(&mut self) {
        let message = self.0.0.lock().message.take();
        drop(message); // Outside the lock, because it runs user code.
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Stage {
    #[default]
    Queued,
    Withdrawn,
    Started,
}

impl Ticket {
    /// Takes a job, and returns one that runs it unless it has been withdrawn.
    pub(crate) fn guard<P: Process>(self: Arc<Self>, permit: Option<Permit>, job: Job<P>) -> Job<P> {
        let placeholder = self.hold(Message { job: Box::new(job), _permit: permit });
        Box::new(move |body| {
            if let Some(job) = placeholder.0.start().and_then(|job| job.downcast::<Job<P>>().ok()) {
                job(body);
            }
        })
    }

    fn hold(self: Arc<Self>, message: Message) -> Placeholder {
        let mut state = self.0.lock();
        state.message = Some(message);
        if state.stage == Stage::Withdrawn {
            free_message(state);
        } else {
            drop(state);
        }
        Placeholder(self)
    }

    fn start(&self) -> Option<Box<dyn Any + Send>> {
        let mut state = self.0.lock();
        if state.stage != Stage::Queued {
            return None;
        }
        state.stage = Stage::Started;
        let message = state.message.take();
        drop(state);
        message.map(|message| message.job)
    }

    /// Makes a withdrawal notify the queue that has the message.
    pub(crate) fn set_queue(&self, queue: Weak<dyn Capacity>) {
        self.0.lock().queue = Some(queue);
    }

    pub(crate) fn is_withdrawn(&self) -> bool {
        self.0.lock().stage == Stage::Withdrawn
    }

    /// Records a deadline that the caller enforces itself.
    pub(crate) fn note_deadline(&self, deadline: Time) {
        self.0.lock().patience = Patience::Deadline(deadline);
    }

    /// Returns whether the caller waits for the next attempt after a failed start. One without a deadline does until
    /// `limit` after the first failure.
    pub(crate) fn awaits_attempt(&self, now: Time, next_attempt: Time, limit: Duration) -> bool {
        let mut state = self.0.lock();
        match state.patience {
            Patience::Untested => {
                state.patience = Patience::AtLeastUntil(now + limit);
                true
            }
            Patience::AtLeastUntil(end) => now < end,
            Patience::Deadline(deadline) => next_attempt < deadline,
        }
    }

    /// Records why the message is about to be dropped, and wakes a caller that still waits for a place.
    pub(crate) fn fail_start(&self, failure: &Failure) {
        let mut state = self.0.lock();
        state.start_failure.get_or_insert_with(|| failure.clone());
        let caller = state.caller.take();
        drop(state);
        if let Some(caller) = caller {
            caller.wake();
        }
    }

    /// Returns that reason, unless the handler has started after all.
    pub(crate) fn start_failure(&self) -> Option<Failure> {
        let state = self.0.lock();
        state.start_failure.as_ref().filter(|_| state.stage != Stage::Started).cloned()
    }

    /// Returns whether there is such a reason. Otherwise `caller` is woken when there is.
    pub(crate) fn poll_start_failure(&self, caller: &Waker) -> bool {
        let _previous = self.0.lock().caller.replace(caller.clone());
        self.start_failure().is_some()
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
        self.note_deadline(clock.now() + timeout);
        let this = Arc::clone(self);
        let deadline = (clock.after(timeout, move || this.expire()), clock.clone());
        let mut state = self.0.lock();
        let obsolete = if state.is_closed { Some(deadline) } else { state.deadline.replace(deadline) };
        drop(state);
        cancel(obsolete);
    }

    /// Withdraws the message and cancels the timeout.
    pub(crate) fn close(&self) {
        self.withdraw();
        let mut state = self.0.lock();
        state.is_closed = true;
        let deadline = state.deadline.take();
        free_message(state);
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
        free_message(state);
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

/// Drops a message that has been withdrawn, and with it its place in a bounded mailbox.
fn free_message(mut state: MutexGuard<'_, State>) {
    let Some(message) = state.message.take() else { return };
    let queue = state.queue.take();
    drop(state);
    if let Some(queue) = queue.and_then(|queue| queue.upgrade()) {
        queue.note_withdrawn();
    }
    drop(message);
}

fn cancel(deadline: Option<(Timer, Clock)>) {
    if let Some((timer, _clock)) = deadline {
        timer.cancel();
    }
}
