//! Tracks whether a channel's latest connection attempt failed.

use std::sync::Arc;

use tokio::sync::{Notify, watch};

/// Connection failures, published by a channel's connector and observed by its fail-fast calls.
#[derive(Debug, Clone)]
pub(crate) struct Readiness {
    failures: watch::Sender<Failures>,
    attempt_requested: Arc<Notify>,
}

#[derive(Debug, Clone, Default)]
struct Failures {
    /// The number of failed connection attempts so far.
    count: u64,
    /// The reason for the latest failure, cleared on a successful connection.
    last: Option<String>,
}

impl Readiness {
    pub(crate) fn new() -> Self {
        Self { failures: watch::Sender::new(Failures::default()), attempt_requested: Arc::default() }
    }

    pub(crate) fn connected(&self) {
        self.failures.send_if_modified(|failures| failures.last.take().is_some());
    }

    pub(crate) fn failed(&self, reason: String) {
        self.failures.send_modify(|failures| {
            failures.count += 1;
            failures.last = Some(reason);
        });
    }

    /// Waits until a fail-fast call requests a connection attempt.
    pub(crate) async fn attempt_requested(&self) {
        self.attempt_requested.notified().await;
    }

    /// Waits for the next failed connection attempt and returns its reason.
    pub(crate) async fn failure(&self) -> String {
        let mut failures = self.failures.subscribe();
        let before = failures.borrow_and_update().count;
        self.attempt_requested.notify_one();
        let next = failures.wait_for(|failures| failures.count > before && failures.last.is_some()).await;
        let reason = next.ok().and_then(|failures| failures.last.clone());
        match reason {
            Some(reason) => reason,
            // Unreachable while `self` holds the sender.
            None => std::future::pending().await,
        }
    }
}
