//! Sequential execution of asynchronous operations.

use std::fmt;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::waiters::{Ticket, Waiter, Waiters};
use crate::future::{Upstream, run_callback};
use crate::{Future, Promise};

/// A queue that runs asynchronous operations one at a time. Each starts when the previous one completes,
/// successfully or not.
///
/// Discarding the future of a queued operation removes it from the queue. Discarding that of the running
/// operation forwards the request to it, and the next operation starts only once it has completed. An
/// operation whose future is merely dropped still runs. Dropping the sequence discards the queued operations
/// and requests cancellation of the running one.
///
/// An operation starts on the thread that completed the previous one. To run it on an actor, start it with
/// [`Pid::ask_future`](crate::Pid::ask_future).
///
/// ```
/// use libprocess::sync::Sequence;
/// use libprocess::{Future, Promise};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let writes = Sequence::new();
/// let (disk, written) = Promise::pair();
/// let first = writes.add(|| written);
/// let second = writes.add(|| Future::ready("second"));
/// assert!(second.is_pending());
/// disk.set("first");
/// assert_eq!((first.await, second.await), (Ok("first"), Ok("second")));
/// # });
/// ```
pub struct Sequence {
    shared: Arc<Shared>,
}

struct Shared {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    running: Running,
    waiting: Waiters<Box<dyn Operation>>,
}

#[derive(Default)]
enum Running {
    #[default]
    Nothing,
    /// An operation is running. Holds its cancellation handle once that is available.
    Operation(Option<Upstream>),
    /// The sequence has been dropped.
    Closed,
}

/// A type-erased queued operation.
trait Operation: Send {
    fn start(self: Box<Self>, turn: Turn);
    fn discard(self: Box<Self>);
    fn is_wanted(&self) -> bool;
}

impl Waiter for Box<dyn Operation> {
    fn is_wanted(&self) -> bool {
        (**self).is_wanted()
    }
}

struct Queued<T, F> {
    begin: F,
    promise: Promise<T>,
}

impl<T: Send + 'static, F: FnOnce() -> Future<T> + Send> Operation for Queued<T, F> {
    fn start(self: Box<Self>, turn: Turn) {
        if self.promise.discard_requested() {
            return self.promise.discard();
        }
        let Queued { begin, promise } = *self;
        let future = begin();
        turn.run(future.upstream());
        promise.follow_only(future.upstream());
        future.on_any(move |outcome| {
            promise.complete(outcome);
            drop(turn);
        });
    }

    fn discard(self: Box<Self>) {
        self.promise.discard();
    }

    fn is_wanted(&self) -> bool {
        !self.promise.discard_requested()
    }
}

/// A guard for the running operation. Dropping it starts the next one, even if the operation panics or drops
/// its promise.
struct Turn(Arc<Shared>);

impl Turn {
    fn run(&self, upstream: Option<Upstream>) {
        let mut state = self.0.state.lock();
        match &mut state.running {
            Running::Closed => {
                drop(state);
                if let Some(upstream) = upstream {
                    upstream.discard();
                }
            }
            running => *running = Running::Operation(upstream),
        }
    }
}

impl Drop for Turn {
    fn drop(&mut self) {
        let mut state = self.0.state.lock();
        match state.waiting.pop() {
            Some(next) => {
                state.running = Running::Operation(None);
                drop(state);
                let turn = Turn(Arc::clone(&self.0));
                run_callback(move || next.start(turn));
            }
            None if matches!(state.running, Running::Closed) => {}
            None => state.running = Running::Nothing,
        }
    }
}

impl Sequence {
    /// Creates an empty sequence.
    pub fn new() -> Self {
        Self { shared: Arc::new(Shared { state: Mutex::default() }) }
    }

    /// Queues an operation. `begin` starts it after all earlier operations have completed, or immediately if
    /// there are none.
    pub fn add<T: Send + 'static>(&self, begin: impl FnOnce() -> Future<T> + Send + 'static) -> Future<T> {
        let (promise, future) = Promise::pair();
        let mut state = self.shared.state.lock();
        if matches!(state.running, Running::Nothing) {
            state.running = Running::Operation(None);
            drop(state);
            let turn = Turn(Arc::clone(&self.shared));
            run_callback(move || Box::new(Queued { begin, promise }).start(turn));
            return future;
        }
        let (sequence, ticket) = (Arc::downgrade(&self.shared), state.waiting.next_ticket());
        promise.on_discard(move || leave(&sequence, ticket));
        let canceled = state.waiting.push(Box::new(Queued { begin, promise }));
        drop(state);
        canceled.into_iter().for_each(|operation| operation.discard());
        future
    }

    /// Returns the number of operations waiting to start.
    pub fn waiting(&self) -> usize {
        self.shared.state.lock().waiting.len()
    }
}

fn leave(sequence: &Weak<Shared>, ticket: Ticket) {
    let Some(sequence) = sequence.upgrade() else { return };
    let operation = sequence.state.lock().waiting.remove(ticket);
    if let Some(operation) = operation {
        operation.discard();
    }
}

impl Drop for Sequence {
    fn drop(&mut self) {
        let mut state = self.shared.state.lock();
        let waiting: Vec<_> = state.waiting.take_all().collect();
        let running = std::mem::replace(&mut state.running, Running::Closed);
        drop(state);
        waiting.into_iter().for_each(|operation| operation.discard());
        if let Running::Operation(Some(upstream)) = running {
            upstream.discard();
        }
    }
}

impl Default for Sequence {
    fn default() -> Self {
        Self::new()
    }
}

impl fmt::Debug for Sequence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Sequence").field("waiting", &self.waiting()).finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests;
