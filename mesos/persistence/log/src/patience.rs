//! How long a proposer waits for answers.

use std::collections::BTreeSet;
use std::time::Duration;

use libprocess::Upid;

/// What has no answer after this time is asked again, at first and at most.
pub(crate) const RETRY: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(16);

/// To ask again voids the answers that are on their way, so slow replicas need more time. Those that are away do not:
/// they are to be found as soon as they are back.
pub(crate) struct Patience {
    quorum: usize,
    wait: Duration,
    /// Who has answered without anything coming of it.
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

    /// The answers so far were in time.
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
