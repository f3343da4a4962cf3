//! The adaptive response timeout of a proposer.

use std::collections::BTreeSet;
use std::time::Duration;

use libprocess::Upid;

/// The initial timeout after which a request is retried. It can grow up to `RETRY_MAX`.
pub(crate) const RETRY: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(16);

/// A timeout that grows only when replicas are slow. A retry invalidates the responses in flight, so slow
/// replicas need a longer timeout. Unreachable replicas do not: frequent retries find them as soon as they
/// return.
pub(crate) struct Patience {
    quorum: usize,
    wait: Duration,
    /// The replicas that have responded since the last progress.
    heard: BTreeSet<Upid>,
}

impl Patience {
    pub(crate) fn new(quorum: usize) -> Self {
        Self { quorum, wait: RETRY, heard: BTreeSet::new() }
    }

    pub(crate) fn wait(&self) -> Duration {
        self.wait
    }

    pub(crate) fn heard(&mut self, from: Upid) {
        self.heard.insert(from);
    }

    /// Records that the responses so far arrived in time.
    pub(crate) fn progressed(&mut self) {
        self.heard.clear();
    }

    pub(crate) fn ran_out(&mut self) {
        if self.heard.len() >= self.quorum {
            self.heard.clear();
            self.wait = (2 * self.wait).min(RETRY_MAX);
        }
    }
}
