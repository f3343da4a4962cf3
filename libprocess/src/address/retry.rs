//! Retries of asks whose handler has not run.

use super::{TimedAskError, TimedAskErrorKind};
use crate::Node;
use crate::supervision::Backoff;

/// An error that tells [`Node::retry`] whether to try again.
pub trait Retryable {
    /// Returns `true` if the request has had no effect, and another attempt may succeed.
    fn is_retryable(&self) -> bool;
}

impl Retryable for TimedAskError {
    fn is_retryable(&self) -> bool {
        // A cycle lasts for as long as the caller's handler does.
        !self.handler_may_have_run() && !matches!(self.kind, TimedAskErrorKind::Cycle(_))
    }
}

impl Node {
    /// Calls `ask` up to `attempts` times, at least once, and waits on the node's clock between the attempts. It
    /// repeats an ask only if its handler [has not run](Retryable), so the handler runs at most once.
    ///
    /// ```
    /// use std::time::Duration;
    ///
    /// use libprocess::prelude::*;
    /// use libprocess::supervision::Backoff;
    ///
    /// struct Account(u64);
    /// impl Process for Account {}
    ///
    /// # libprocess::run(async {
    /// # let node = Node::builder().start().await.unwrap();
    /// let account = node.spawn(Account(0));
    /// let backoff = Backoff::exponential(Duration::from_millis(10), Duration::from_secs(1));
    /// let deposit = || account.ask_timeout(Duration::from_secs(30), |account, _cx| account.0 += 500);
    /// node.retry(5, &backoff, deposit).await.unwrap();
    /// # }).unwrap();
    /// ```
    ///
    /// # Errors
    ///
    /// Returns the error of the last attempt.
    pub async fn retry<R, E: Retryable, F: Future<Output = Result<R, E>>>(
        &self,
        attempts: u32,
        backoff: &Backoff,
        mut ask: impl FnMut() -> F,
    ) -> Result<R, E> {
        for failures in 1..attempts {
            match ask().await {
                Err(error) if error.is_retryable() => {}
                outcome => return outcome,
            }
            // The sleep fails only when the clock stops, and the next attempt then fails too.
            let _ = self.clock().sleep(backoff.wait(failures)).cancel_on_drop().await;
        }
        ask().await
    }
}
