//! Futures and promises with cooperative cancellation.

mod after;
pub(crate) mod awaited;
mod cancel;
mod chain;
mod discard;
mod error;
mod fulfil;
mod many;
mod nesting;
mod promise;
mod repeat;
mod reply;
mod shared;
mod state;
mod waiters;

pub use cancel::CancelOnDrop;
pub(crate) use discard::Upstream;
pub use error::{Failure, FutureError};
pub use many::{await_all, collect, select};
pub(crate) use nesting::run as run_callback;
pub use promise::Promise;
pub use repeat::repeat;
pub(crate) use reply::take_abandoned_reply;
pub use state::FutureState;

use std::pin::Pin;
use std::sync::{Arc, Weak};
use std::task::{Context, Poll, ready};

use awaited::Queue;
use shared::Shared;
use waiters::Handle;

type Outcome<T> = Result<T, FutureError>;

/// The result of an asynchronous operation, with support for cancellation.
///
/// A future completes in one of four ways: ready with a value, [failed](FutureError::Failed),
/// [discarded](FutureError::Discarded) (canceled), or [abandoned](FutureError::Abandoned) if its [`Promise`]
/// was dropped unfulfilled.
///
/// A future has a single consumer, which takes the outcome by awaiting it or attaching a callback, so it is
/// not `Clone`. To give several consumers a copy of a cloneable value, use `futures::FutureExt::shared`:
///
/// ```
/// use futures::FutureExt;
/// use libprocess::Promise;
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let promise = Promise::new();
/// let one = promise.future().shared();
/// let other = one.clone();
/// promise.set(7);
/// assert_eq!((one.await, other.await), (Ok(7), Ok(7)));
/// # });
/// ```
///
/// [`Future::discard`] requests cancellation. Cancellation is cooperative: the producer decides whether to
/// stop. The request propagates through [`Future::then`], [`Future::and_then`] and similar combinators to the
/// operation that is currently pending.
///
/// This type implements [`std::future::Future`], so it works with `async` blocks, `tokio::select!` and the
/// combinators of the `futures` crate, such as `try_join_all`. To convert in the other direction, use
/// [`Node::run`](crate::Node::run).
///
/// A callback runs on the thread that completes the future, or on the calling thread if the future is already
/// complete. A panic in a callback is caught and logged, so a consumer cannot crash the producer.
///
/// # Cancel safety
///
/// Dropping a `Future` neither stops the operation nor discards it. Use [`Future::cancel_on_drop`] for that.
pub struct Future<T> {
    /// `None` once the outcome has been taken.
    shared: Option<Arc<Shared<T>>>,
    handle: Handle,
}

impl<T> Future<T> {
    fn ended(outcome: Outcome<T>) -> Self {
        Self::of(Arc::new(Shared::ended(outcome)), 0)
    }

    fn of(shared: Arc<Shared<T>>, handle: Handle) -> Self {
        Self { shared: Some(shared), handle }
    }

    /// Creates a future that is ready with `value`.
    #[must_use]
    pub fn ready(value: T) -> Self {
        Self::ended(Ok(value))
    }

    /// Creates a future that has already failed.
    #[must_use]
    pub fn failed(failure: impl Into<Failure>) -> Self {
        Self::ended(Err(FutureError::Failed(failure.into())))
    }

    /// Returns the current state of the future.
    pub fn state(&self) -> FutureState {
        self.shared.as_ref().map_or(FutureState::Taken, |shared| shared.state())
    }

    /// Returns `true` if the operation has not completed yet.
    pub fn is_pending(&self) -> bool {
        self.state() == FutureState::Pending
    }

    /// Requests cancellation of the operation. Has no effect if the future is already complete.
    #[doc(alias("cancel", "cancellation"))]
    pub fn discard(&self) {
        if let Some(shared) = &self.shared {
            shared.request_discard();
        }
    }

    /// Moves the future out, and leaves one whose outcome has been taken.
    #[inline]
    pub(crate) fn take(&mut self) -> Self {
        Self { shared: self.shared.take(), handle: self.handle }
    }

    /// Polls the future. `queue` returns the queue of its ask, if it is the reply to one and has a queue.
    pub(crate) fn poll_in(
        &mut self,
        cx: &mut Context<'_>,
        queue: &dyn Fn() -> Option<Weak<dyn Queue>>,
    ) -> Poll<Outcome<T>> {
        let outcome = match &self.shared {
            Some(shared) if !shared.has_ended() => {
                let outcome = ready!(shared.take_or_wait(self.handle, cx.waker(), queue));
                self.shared = None;
                Some(outcome)
            }
            _ => {
                ready!(crate::runtime::poll_budget(cx));
                self.shared.take().and_then(Shared::take)
            }
        };
        // The outcome can be taken only once.
        Poll::Ready(outcome.unwrap_or(Err(FutureError::Abandoned)))
    }

    /// Returns the outcome if the operation has completed, or the future itself otherwise.
    fn outcome(self) -> Result<Outcome<T>, Self> {
        match self.shared {
            Some(shared) if shared.has_ended() => Ok(shared.take().unwrap_or(Err(FutureError::Abandoned))),
            Some(shared) => Err(Self::of(shared, self.handle)),
            None => Ok(Err(FutureError::Abandoned)),
        }
    }
}

impl<T: Send + 'static> Future<T> {
    /// Returns a handle that can request cancellation without owning the future.
    pub(crate) fn upstream(&self) -> Option<Upstream> {
        self.shared.as_ref().map(Shared::upstream)
    }
}

impl<T> std::future::Future for Future<T> {
    type Output = Result<T, FutureError>;

    #[inline]
    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        self.poll_in(cx, &|| None)
    }
}

impl<T> From<Result<T, FutureError>> for Future<T> {
    fn from(outcome: Result<T, FutureError>) -> Self {
        Self::ended(outcome)
    }
}

impl<T> std::fmt::Debug for Future<T> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Future({})", self.state())
    }
}

#[cfg(test)]
mod tests;
