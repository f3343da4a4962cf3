//! The producer side of a future.

use std::sync::Arc;

use super::awaited::Holder;
use super::discard::Upstream;
use super::shared::Shared;
use super::{Failure, Future, FutureError, Outcome};

/// The producer side of a [`Future`]. Dropping an unfulfilled promise abandons the future.
///
/// Completing a promise runs the consumer's callback, if any, before returning. The exception is deeply
/// nested callbacks that complete further promises: the innermost ones are queued and run sequentially
/// shortly afterward.
///
/// ```
/// use libprocess::Promise;
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let promise = Promise::new();
/// let future = promise.future();
/// promise.set("done");
/// assert_eq!(future.await, Ok("done"));
/// # });
/// ```
pub struct Promise<T> {
    pub(super) shared: Arc<Shared<T>>,
    armed: bool,
}

impl<T> Promise<T> {
    /// Creates a pending promise.
    #[must_use]
    pub fn new() -> Self {
        Self { shared: Arc::new(Shared::pending()), armed: true }
    }

    /// Creates a promise and its future.
    ///
    /// ```
    /// use libprocess::{Future, Promise};
    ///
    /// let (promise, future) = Promise::<u8>::pair();
    /// drop(promise);
    /// assert!(future.state().has_ended());
    /// ```
    #[must_use]
    pub fn pair() -> (Self, Future<T>) {
        Self::sharing(Shared::pending())
    }

    /// Creates a promise and its future for an event that the consumer only observes. There is no operation
    /// to stop, so a discard request completes the future immediately.
    ///
    /// ```
    /// use libprocess::{Future, FutureState, Promise};
    ///
    /// let (promise, sunrise) = Promise::<()>::watching();
    /// sunrise.discard();
    /// assert_eq!(sunrise.state(), FutureState::Discarded);
    /// assert!(!promise.is_wanted());
    /// ```
    #[must_use]
    pub fn watching() -> (Self, Future<T>) {
        Self::sharing(Shared::watching())
    }

    #[inline(always)] // Otherwise the state is built on the stack and copied.
    fn sharing(shared: Shared<T>) -> (Self, Future<T>) {
        let shared = Arc::new(shared);
        (Self { shared: Arc::clone(&shared), armed: true }, Future::of(shared, 0))
    }

    /// Returns a future for this promise.
    ///
    /// If there are several futures, only one consumer receives the outcome, and a callback takes precedence
    /// over an awaiting task. The others see their future as [abandoned](FutureError::Abandoned).
    #[must_use]
    pub fn future(&self) -> Future<T> {
        Future::of(Arc::clone(&self.shared), self.shared.next_handle())
    }

    /// Fulfills the promise with a value.
    pub fn set(self, value: T) {
        self.complete(Ok(value));
    }

    /// Fails the future.
    pub fn fail(self, failure: impl Into<Failure>) {
        self.complete(Err(FutureError::Failed(failure.into())));
    }

    /// Completes the future as discarded. A producer calls this to honor a discard request.
    pub fn discard(self) {
        self.complete(Err(FutureError::Discarded));
    }

    /// Completes the future with the given outcome.
    pub fn complete(mut self, outcome: Result<T, FutureError>) {
        self.armed = false;
        self.shared.complete(outcome);
    }

    /// Returns `true` if the consumer has requested cancellation.
    pub fn discard_requested(&self) -> bool {
        self.shared.discard_requested()
    }

    /// Returns `true` if a consumer holds a future of this promise or has attached a callback, and has not
    /// requested cancellation. Once this returns `false` it stays `false`, unless another
    /// [future](Promise::future) is created.
    pub fn is_wanted(&self) -> bool {
        self.shared.is_wanted(Arc::strong_count(&self.shared) > 1)
    }

    /// Calls `f` once when the consumer requests cancellation, or immediately if it already has. `f` is not
    /// called if the promise completes first.
    ///
    /// ```
    /// use libprocess::Promise;
    ///
    /// let (promise, download) = Promise::<()>::pair();
    /// let (tx, stop) = std::sync::mpsc::channel();
    /// promise.on_discard(move || tx.send("stop").unwrap());
    /// download.discard();
    /// assert_eq!(stop.try_recv(), Ok("stop"));
    /// ```
    #[doc(alias = "on_cancel")]
    pub fn on_discard(&self, f: impl FnOnce() + Send + 'static) {
        self.shared.on_discard(Box::new(f));
    }

    /// Forwards discard requests to `upstream`, replacing any other hooks.
    pub(crate) fn follow_only(&self, upstream: Option<Upstream>) {
        if let Some(upstream) = upstream {
            self.shared.follow_only(upstream);
        }
    }
}

impl<T: Send + 'static> Promise<T> {
    /// Creates a promise and a future whose discard requests are forwarded to `upstream`.
    pub(crate) fn following(upstream: Option<Upstream>) -> (Self, Future<T>) {
        Self::sharing(upstream.map_or_else(Shared::pending, Shared::following))
    }

    /// Creates the promise and the future of a handler's result, which take part in deadlock detection.
    #[inline]
    pub(crate) fn held_by(holder: Holder) -> (Self, Future<T>) {
        Self::sharing(Shared::held_by(holder))
    }

    /// Creates the promise and the future of the reply to a local ask.
    #[inline]
    pub(crate) fn ask(holder: Holder) -> (Self, Future<T>) {
        let mut shared = Shared::held_by(holder);
        *shared.is_reply.get_mut() = true;
        Self::sharing(shared)
    }

    /// Returns a weak handle to the future.
    pub(crate) fn downgrade(&self) -> Upstream {
        self.shared.upstream()
    }

    /// Completes this promise with the outcome of `future`, and forwards discard requests to `future`.
    ///
    /// ```
    /// use libprocess::Promise;
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let (promised, answer) = Promise::pair();
    /// let (worker, result) = Promise::pair();
    /// promised.associate(result);
    /// worker.set(7);
    /// assert_eq!(answer.await, Ok(7));
    /// # });
    /// ```
    pub fn associate(self, future: Future<T>) {
        match future.outcome() {
            Ok(outcome) => self.complete(outcome),
            Err(future) => {
                self.follow(&future);
                future.on_any(move |outcome| self.complete(outcome));
            }
        }
    }

    /// Also forwards discard requests to `future`.
    pub(crate) fn follow<U: Send + 'static>(&self, future: &Future<U>) {
        if let Some(upstream) = future.upstream() {
            self.shared.follow(upstream);
        }
    }

    /// Like [`Promise::associate`], for a promise that was forwarding discard requests to an operation that
    /// has since completed.
    pub(super) fn continue_with(self, future: Future<T>) {
        match future.outcome() {
            Ok(outcome) => self.complete(outcome),
            Err(future) => {
                self.follow_only(future.upstream());
                future.on_any(move |outcome| self.complete(outcome));
            }
        }
    }
}

impl<T> Default for Promise<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> Drop for Promise<T> {
    fn drop(&mut self) {
        if self.armed {
            self.note_abandonment();
            self.shared.complete(Outcome::Err(FutureError::Abandoned));
        }
    }
}

impl<T> std::fmt::Debug for Promise<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Promise({})", self.shared.state())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn promise_is_wanted_while_a_future_or_callback_exists() {
        let (promise, future) = Promise::<u8>::pair();
        assert!(promise.is_wanted());
        let kept = future.then(|n| n + 1);
        assert!(promise.is_wanted());
        kept.discard();
        assert!(!promise.is_wanted());

        let (promise, future) = Promise::<u8>::pair();
        drop(future);
        assert!(!promise.is_wanted());
    }

    #[test]
    fn completed_promise_drops_its_discard_hooks() {
        let held = Arc::new(());
        let (promise, future) = Promise::<u8>::pair();
        for _ in 0..3 {
            let held = Arc::clone(&held);
            promise.on_discard(move || drop(held));
        }
        promise.set(1);
        assert_eq!(Arc::strong_count(&held), 1);
        future.discard();
        assert_eq!(future.state(), crate::FutureState::Ready);
    }

    #[test]
    fn panic_in_a_discard_hook_does_not_reach_the_consumer() {
        let promise = Promise::<()>::new();
        promise.on_discard(|| panic!("on purpose"));
        promise.future().discard();
        assert!(promise.discard_requested());
    }

    #[test]
    fn associated_future_is_abandoned_with_its_own_promise() {
        let (outer, future) = Promise::<u8>::pair();
        let (inner, inner_future) = Promise::pair();
        outer.associate(inner_future);
        future.discard();
        assert!(inner.discard_requested());
        drop(inner);
        assert_eq!(future.state(), crate::FutureState::Abandoned);
    }
}
