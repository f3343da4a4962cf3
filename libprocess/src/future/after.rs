//! Timeouts for futures.

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;

use super::{Future, Promise, nesting};
use crate::Clock;

impl<T: Send + 'static> Future<T> {
    /// Adds a timeout to the future. If the operation completes within `duration` on `clock`, its outcome
    /// passes through. Otherwise `f` is called with the pending future and returns the future to continue
    /// with. It can discard the pending future, keep waiting for it, or both.
    ///
    /// In an `async` block, [`Clock::timeout`] is simpler.
    ///
    /// ```
    /// use std::time::Duration;
    /// use libprocess::{Clock, Future, Promise, Time};
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let clock = Clock::paused(Time::EPOCH);
    /// let (promise, answer) = Promise::<u8>::pair();
    /// let answer = answer.after(&clock, Duration::from_secs(5), |late| {
    ///     late.discard();
    ///     Future::failed("no answer within 5 s")
    /// });
    /// clock.advance(Duration::from_secs(5)).await;
    /// assert!(promise.discard_requested());
    /// assert_eq!(answer.await.unwrap_err().to_string(), "no answer within 5 s");
    /// # });
    /// ```
    #[must_use = "use `on_any` if you only need a callback on the outcome"]
    #[doc(alias("timeout", "deadline"))]
    pub fn after(
        self,
        clock: &Clock,
        duration: Duration,
        f: impl FnOnce(Future<T>) -> Future<T> + Send + 'static,
    ) -> Future<T> {
        if !self.is_pending() {
            return self;
        }
        let (promise, future) = Promise::following(self.upstream());
        let (relay, late) = Promise::following(self.upstream());
        // The outcome and the timer race to take the promise.
        let waiting = Arc::new(Mutex::new(Some(promise)));
        let timer = clock.after(duration, {
            let waiting = Arc::clone(&waiting);
            move || {
                let promise = waiting.lock().take();
                if let Some(promise) = promise {
                    nesting::run(move || promise.continue_with(f(late)));
                }
            }
        });
        // Keep the clock running while the future is pending, even if all other handles are dropped.
        let clock = clock.clone();
        self.on_any(move |outcome| {
            let _clock = clock;
            let promise = waiting.lock().take();
            match promise {
                Some(promise) => {
                    timer.cancel();
                    promise.complete(outcome);
                }
                None => relay.complete(outcome),
            }
        });
        future
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::FutureError;
    use libprocess_stout::Time;

    const WAIT: Duration = Duration::from_secs(5);

    fn late<T: Send + 'static>(_late: Future<T>) -> Future<T> {
        Future::failed("late")
    }

    #[tokio::test]
    async fn timely_outcome_passes_through_and_cancels_the_timer() {
        let clock = Clock::paused(Time::EPOCH);
        let (promise, future) = Promise::pair();
        let future = future.after(&clock, WAIT, |_| panic!("must not run"));
        clock.advance(WAIT - Duration::from_nanos(1)).await;
        promise.set(1);
        clock.advance(WAIT).await;
        assert_eq!(future.await, Ok(1));
        assert_eq!(Future::ready(2).after(&clock, WAIT, late).await, Ok(2));
    }

    #[tokio::test]
    async fn pending_timeout_keeps_the_clock_alive() {
        let (_promise, future) = Promise::<u8>::pair();
        let future = future.after(&Clock::system(), Duration::from_millis(1), late);
        assert_eq!(future.await, Err(FutureError::Failed("late".into())));
    }

    #[tokio::test]
    async fn timed_out_future_can_still_be_awaited() {
        let clock = Clock::paused(Time::EPOCH);
        let (promise, future) = Promise::pair();
        let future = future.after(&clock, WAIT, |late| late.then(|n: u8| n + 1));
        clock.advance(WAIT).await;
        assert!(future.is_pending());
        promise.set(1);
        assert_eq!(future.await, Ok(2));
    }

    #[tokio::test]
    async fn discard_reaches_the_operation_before_and_after_the_timeout() {
        let clock = Clock::paused(Time::EPOCH);
        let (promise, future) = Promise::<u8>::pair();
        let future = future.after(&clock, WAIT, late);
        future.discard();
        assert!(promise.discard_requested());
        promise.discard();
        assert_eq!(future.await, Err(FutureError::Discarded));

        let (promise, future) = Promise::<u8>::pair();
        let future = future.after(&clock, WAIT, |late| late);
        clock.advance(WAIT).await;
        future.discard();
        assert!(promise.discard_requested());
    }

    #[tokio::test]
    async fn abandoned_operation_does_not_wait_for_the_timeout() {
        let clock = Clock::paused(Time::EPOCH);
        let (promise, future) = Promise::<u8>::pair();
        let future = future.after(&clock, WAIT, late);
        drop(promise);
        assert_eq!(future.await, Err(FutureError::Abandoned));
    }

    #[tokio::test]
    async fn panic_in_the_timeout_callback_abandons_only_its_future() {
        let clock = Clock::paused(Time::EPOCH);
        let (_promise, future) = Promise::<u8>::pair();
        let future = future.after(&clock, WAIT, |_| panic!("on purpose"));
        let other = clock.sleep(WAIT);
        clock.advance(WAIT).await;
        assert_eq!(future.await, Err(FutureError::Abandoned));
        assert_eq!(other.await, Ok(()));
    }
}
