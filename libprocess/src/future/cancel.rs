//! Cancellation by dropping a future.

use std::pin::Pin;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll, Waker};

use super::discard::Hook;
use super::{Future, FutureError, Promise};

/// A [`Future`] that cancels its operation when it is dropped. See [`Future::cancel_on_drop`].
#[derive(Debug)]
#[must_use = "dropping this future cancels its operation"]
pub struct CancelOnDrop<T>(Future<T>);

impl<T> Future<T> {
    /// Makes dropping the future [discard](Future::discard) it, so that `tokio::time::timeout`, `select!` or a
    /// disconnecting HTTP client cancels the operation. An ask that is still queued is then skipped.
    ///
    /// ```
    /// use std::time::Duration;
    /// use libprocess::{Node, Process};
    ///
    /// struct Search;
    /// impl Process for Search {}
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let search = node.spawn(Search);
    /// let endless = search.ask_async(async |_search, _cx| std::future::pending::<()>().await);
    /// assert!(tokio::time::timeout(Duration::from_millis(1), endless.cancel_on_drop()).await.is_err());
    /// assert_eq!(search.ask(|_search, _cx| "available").await, Ok("available"));
    /// # }).unwrap();
    /// ```
    #[doc(alias("abort_on_drop", "discard_on_drop"))]
    pub fn cancel_on_drop(self) -> CancelOnDrop<T> {
        CancelOnDrop(self)
    }

    /// Makes the actor skip the handler of this reply, unless it has started.
    pub(crate) fn withdraw(&self) {
        if let Some(shared) = &self.shared {
            shared.canceled.store(true, Ordering::Relaxed);
        }
    }

    /// Discards the future on behalf of a consumer that is gone.
    pub(crate) fn cancel(&self) {
        if let Some(shared) = &self.shared {
            shared.cancel(self.handle);
        }
    }
}

impl<T: Send + 'static> Future<T> {
    /// Returns a future whose [discard](Future::discard) does not interrupt the operation, and which still
    /// completes with its outcome. To the producer, a discard looks as if this future had been dropped: a
    /// promise without discard hooks is no longer [wanted](Promise::is_wanted).
    #[must_use]
    pub fn uninterrupted(self) -> Self {
        if !self.is_pending() {
            return self;
        }
        let (promise, future) = Promise::pair();
        if let Some(producer) = self.upstream() {
            promise.on_discard(move || producer.lose_interest());
        }
        self.on_any(move |outcome| promise.complete(outcome));
        future
    }
}

impl<T> std::future::Future for CancelOnDrop<T> {
    type Output = Result<T, FutureError>;

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Self::Output> {
        Pin::new(&mut self.0).poll(cx)
    }
}

impl<T> Drop for CancelOnDrop<T> {
    fn drop(&mut self) {
        self.0.cancel();
    }
}

impl<T> Promise<T> {
    /// Returns `true` if the ask has been withdrawn or canceled, so that its handler must not start.
    #[inline]
    pub(crate) fn is_canceled(&self) -> bool {
        self.shared.canceled.load(Ordering::Relaxed)
    }

    /// Fulfills the promise with the result of `f`, which is skipped if the promise is canceled.
    #[inline]
    pub(crate) fn set_with(self, f: impl FnOnce() -> T) {
        if !self.is_canceled() {
            self.set(f());
        }
    }

    /// Called by the async handler that fulfills this promise, in the poll in which it first waits. This also tells
    /// the deadlock detector that the handler has started, and on which actor.
    pub(crate) fn wake_on_discard(&self, waker: Waker) {
        self.shared.add_hook(Hook::Wake(waker));
    }
}
