//! Adapters that fulfill a promise from a standard future.

use std::future::{Future as StdFuture, poll_fn};
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;

use tokio::sync::Notify;

use super::{Failure, Promise};

impl<T> Promise<T> {
    /// Runs `future` and fulfills this promise with its output. If a discard is requested, `future` is
    /// dropped, which cancels everything it was awaiting, and the promise completes as discarded.
    ///
    /// This converts an `async` block into a [`Future`](crate::Future). The reverse needs no adapter, because
    /// a [`Future`](crate::Future) can be awaited. Spawn the returned future on tokio, or pass it to
    /// [`Node::run`](crate::Node::run) so that the node's clock tracks it:
    ///
    /// ```
    /// use libprocess::{FutureError, Promise};
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let (promise, sum) = Promise::pair();
    /// tokio::spawn(promise.fulfil(async { 1 + 2 }));
    /// assert_eq!(sum.await, Ok(3));
    ///
    /// let (promise, endless) = Promise::<()>::pair();
    /// tokio::spawn(promise.fulfil(std::future::pending()));
    /// endless.discard();
    /// assert_eq!(endless.await, Err(FutureError::Discarded));
    /// # });
    /// ```
    ///
    /// # Cancel safety
    ///
    /// Dropping the returned future before it completes abandons the promise.
    #[doc(hidden)] // For code that passes promises around. Other code uses `Node::run`.
    pub async fn fulfil<F: StdFuture<Output = T>>(self, future: F) {
        match self.until_discarded(future).await {
            Some(value) => self.set(value),
            None => self.discard(),
        }
    }

    /// Like [`Promise::fulfil`], for a future that returns a `Result`. An `Err` fails the promise.
    ///
    /// ```
    /// use libprocess::Promise;
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let (promise, text) = Promise::pair();
    /// tokio::spawn(promise.try_fulfil(tokio::fs::read_to_string("/no/such/file")));
    /// assert!(text.await.unwrap_err().to_string().contains("No such file"));
    /// # });
    /// ```
    #[doc(hidden)] // For code that passes promises around. Other code uses `Node::run`.
    pub async fn try_fulfil<F, E>(self, future: F)
    where
        F: StdFuture<Output = Result<T, E>>,
        E: Into<Failure>,
    {
        match self.until_discarded(future).await {
            Some(Ok(value)) => self.set(value),
            Some(Err(error)) => self.fail(error),
            None => self.discard(),
        }
    }

    /// Returns the output of `future`, or `None` if a discard is requested first. Drops `future` in both
    /// cases.
    async fn until_discarded<F: StdFuture>(&self, future: F) -> Option<F::Output> {
        let discarded = Arc::new(Notify::new());
        let notify = Arc::downgrade(&discarded);
        self.on_discard(move || {
            if let Some(discarded) = notify.upgrade() {
                discarded.notify_one();
            }
        });
        let mut discarded = pin!(discarded.notified());
        let mut future = pin!(future);
        poll_fn(|cx| match discarded.as_mut().poll(cx) {
            Poll::Ready(()) => Poll::Ready(None),
            Poll::Pending => future.as_mut().poll(cx).map(Some),
        })
        .await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FutureError;

    #[tokio::test]
    async fn discard_drops_the_inner_future_before_completing() {
        let held = Arc::new(());
        let seen = Arc::downgrade(&held);
        let (promise, future) = Promise::<()>::pair();
        let task = tokio::spawn(promise.fulfil(async move {
            let _held = held;
            std::future::pending().await
        }));
        tokio::task::yield_now().await;
        assert_eq!(seen.strong_count(), 1);
        let future = future.recover(move |error| {
            assert_eq!((error, seen.strong_count()), (FutureError::Discarded, 0));
            crate::Future::ready(())
        });
        future.discard();
        assert_eq!(future.await, Ok(()));
        task.await.unwrap();
    }

    #[tokio::test]
    async fn dropped_task_abandons_the_promise() {
        let (promise, future) = Promise::<()>::pair();
        drop(promise.fulfil(std::future::pending()));
        assert_eq!(future.await, Err(FutureError::Abandoned));
    }
}
