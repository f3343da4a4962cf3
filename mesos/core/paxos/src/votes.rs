//! Vote counting, with one vote per replica.

use std::collections::BTreeSet;

/// The replicas that accepted a request, and those that ignored it because they are not voting.
#[derive(Clone, Debug)]
pub(crate) struct Votes<R> {
    quorum: usize,
    accepted: BTreeSet<R>,
    ignored: BTreeSet<R>,
}

impl<R: Ord> Votes<R> {
    pub(crate) fn new(quorum: usize) -> Self {
        Self { quorum, accepted: BTreeSet::new(), ignored: BTreeSet::new() }
    }

    /// Records an acceptance. Returns whether a quorum has accepted.
    pub(crate) fn accept(&mut self, from: R) -> bool {
        self.accepted.insert(from);
        self.accepted.len() >= self.quorum
    }

    pub(crate) fn has_accepted(&self, replica: &R) -> bool {
        self.accepted.contains(replica)
    }

    /// Records a non-voting replica. Returns whether a quorum has ignored the request.
    pub(crate) fn ignore(&mut self, from: R) -> bool {
        self.ignored.insert(from);
        self.ignored.len() >= self.quorum
    }
}
