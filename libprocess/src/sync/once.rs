//! One-time asynchronous initialization.

use std::fmt;
use std::sync::{Arc, Weak};

use parking_lot::Mutex;

use super::waiters::{Ticket, Waiters};
use crate::future::run_callback;
use crate::{Future, FutureError, Promise};

/// An asynchronous operation that runs once and shares its value with all callers. Clones refer to the same
/// operation.
///
/// The first caller starts the operation, and every caller receives a clone of the value. If the operation
/// completes with an error, all waiters receive that error, and the next caller starts it again. A discard
/// request cancels only that caller's wait.
///
/// ```
/// use libprocess::sync::Once;
/// use libprocess::{Future, Promise};
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let address = Once::new();
/// let (resolver, resolved) = Promise::pair();
/// let one = address.run(|| resolved);
/// let other = address.run(|| unreachable!("already in progress"));
/// resolver.set("10.0.0.1");
/// assert_eq!((one.await, other.await), (Ok("10.0.0.1"), Ok("10.0.0.1")));
/// assert_eq!(address.get(), Some("10.0.0.1"));
/// # });
/// ```
pub struct Once<T> {
    state: Arc<Mutex<State<T>>>,
}

enum State<T> {
    New,
    InProgress(Waiters<Promise<T>>),
    Done(T),
}

impl<T> Once<T> {
    /// Creates a `Once` whose operation has not started.
    pub fn new() -> Self {
        Self { state: Arc::new(Mutex::new(State::New)) }
    }
}

impl<T: Clone> Once<T> {
    /// Returns the value if the operation has succeeded.
    pub fn get(&self) -> Option<T> {
        match &*self.state.lock() {
            State::Done(value) => Some(value.clone()),
            State::New | State::InProgress(_) => None,
        }
    }
}

impl<T: Clone + Send + 'static> Once<T> {
    /// Returns a future of the value. Calls `begin` to start the operation unless it is in progress or has
    /// succeeded.
    pub fn run(&self, begin: impl FnOnce() -> Future<T> + Send + 'static) -> Future<T> {
        let mut state = self.state.lock();
        let (promise, future) = Promise::pair();
        match &mut *state {
            State::Done(value) => {
                let value = value.clone();
                drop(state);
                promise.set(value);
            }
            State::InProgress(waiters) => {
                let canceled = self.wait(waiters, promise);
                drop(state);
                canceled.into_iter().for_each(Promise::discard);
            }
            State::New => {
                let mut waiters = Waiters::default();
                // The queue is empty, so there are no canceled waiters to discard.
                let _ = self.wait(&mut waiters, promise);
                *state = State::InProgress(waiters);
                drop(state);
                let attempt = Attempt { once: Arc::clone(&self.state), armed: true };
                run_callback(move || begin().on_any(move |outcome| attempt.end(outcome)));
            }
        }
        future
    }

    fn wait(&self, waiters: &mut Waiters<Promise<T>>, promise: Promise<T>) -> Vec<Promise<T>> {
        let (once, ticket) = (Arc::downgrade(&self.state), waiters.next_ticket());
        promise.on_discard(move || leave(&once, ticket));
        waiters.push(promise)
    }
}

fn leave<T>(once: &Weak<Mutex<State<T>>>, ticket: Ticket) {
    let Some(once) = once.upgrade() else { return };
    let waiter = match &mut *once.lock() {
        State::InProgress(waiters) => waiters.remove(ticket),
        State::New | State::Done(_) => None,
    };
    if let Some(waiter) = waiter {
        waiter.discard();
    }
}

/// A guard for the operation in progress. Dropping it unfinished, for example in a panic, abandons the
/// waiters.
struct Attempt<T: Clone> {
    once: Arc<Mutex<State<T>>>,
    armed: bool,
}

impl<T: Clone> Attempt<T> {
    fn end(mut self, outcome: Result<T, FutureError>) {
        self.finish(outcome);
        self.armed = false; // Set last, because cloning the value may panic.
    }

    fn finish(&self, outcome: Result<T, FutureError>) {
        let next = outcome.clone().map_or(State::New, State::Done);
        let before = std::mem::replace(&mut *self.once.lock(), next);
        if let State::InProgress(mut waiters) = before {
            waiters.take_all().for_each(|waiter| waiter.complete(outcome.clone()));
        }
    }
}

impl<T: Clone> Drop for Attempt<T> {
    fn drop(&mut self) {
        if self.armed {
            self.finish(Err(FutureError::Abandoned));
        }
    }
}

impl<T> Clone for Once<T> {
    fn clone(&self) -> Self {
        Self { state: Arc::clone(&self.state) }
    }
}

impl<T> Default for Once<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> fmt::Debug for Once<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match &*self.state.lock() {
            State::New => "Once(new)",
            State::InProgress(_) => "Once(in progress)",
            State::Done(_) => "Once(done)",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn failure_reaches_all_waiters_and_the_next_call_retries() {
        let once = Once::new();
        let (promise, begun) = Promise::<u8>::pair();
        let waiting = [once.run(|| begun), once.run(|| panic!("already in progress"))];
        promise.fail("boom");
        for future in waiting {
            assert_eq!(future.await, Err(FutureError::Failed("boom".into())));
        }
        assert_eq!(once.get(), None);
        assert_eq!(once.run(|| Future::ready(2)).await, Ok(2));
        assert_eq!(once.run(|| panic!("already done")).await, Ok(2));
    }

    #[tokio::test]
    async fn panic_allows_a_retry() {
        let once = Once::<u8>::new();
        assert_eq!(once.run(|| panic!("on purpose")).await, Err(FutureError::Abandoned));
        assert_eq!(once.run(|| Future::ready(2)).await, Ok(2));
    }

    #[tokio::test]
    async fn discard_cancels_only_one_waiter() {
        let once = Once::new();
        let (promise, begun) = Promise::<u8>::pair();
        let first = once.run(|| begun);
        let second = once.run(|| panic!("already in progress"));
        first.discard();
        assert_eq!(first.await, Err(FutureError::Discarded));
        assert!(!promise.discard_requested());
        promise.set(1);
        assert_eq!(second.await, Ok(1));
    }
}
