//! The adaptive response timeout of a proposer.

use std::collections::BTreeSet;
use std::time::Duration;

use libprocess::Upid;

/// The initial timeout after which a request is retried. It can grow up to `TIMEOUT_MAX`.
pub(crate) const TIMEOUT_MIN: Duration = Duration::from_secs(1);
const TIMEOUT_MAX: Duration = Duration::from_secs(16);

/// A timeout that grows only when replicas are slow. A retry invalidates the responses in flight, so slow
/// replicas need a longer timeout. Unreachable replicas do not: frequent retries find them as soon as they
/// return.
pub(crate) struct ResponseTimeout {
    quorum: usize,
    wait: Duration,
    /// The replicas that have responded since the last progress.
    responded: BTreeSet<Upid>,
}

impl ResponseTimeout {
    pub(crate) fn new(quorum: usize) -> Self {
        Self { quorum, wait: TIMEOUT_MIN, responded: BTreeSet::new() }
    }

    pub(crate) fn wait(&self) -> Duration {
        self.wait
    }

    pub(crate) fn responded(&mut self, from: Upid) {
        self.responded.insert(from);
    }

    /// Records that the responses so far arrived in time.
    pub(crate) fn progressed(&mut self) {
        self.responded.clear();
    }

    pub(crate) fn expired(&mut self) {
        if self.responded.len() >= self.quorum {
            self.responded.clear();
            self.wait = (2 * self.wait).min(TIMEOUT_MAX);
        }
    }
}
