//! A queue of messages outside any actor's mailbox.

use std::collections::VecDeque;

use super::{Bound, Permit, Policy};
use crate::Node;
use crate::node::InFlight;
use crate::runner::Job;

/// A message, and its place in a bounded mailbox. Drop it outside any lock, because that runs user code.
pub(crate) struct Entry<P> {
    pub(crate) job: Job<P>,
    pub(crate) permit: Option<Permit>,
}

impl<P> Entry<P> {
    /// Returns the job to run. A running message no longer counts as queued.
    pub(crate) fn start(self) -> Job<P> {
        drop(self.permit);
        self.job
    }
}

/// Messages that wait for an actor. A graceful shutdown of the node waits until there are none.
pub(crate) struct Backlog<P> {
    entries: VecDeque<Entry<P>>,
    /// The length at which a new message evicts the oldest, if that is the policy.
    evicts_at: Option<usize>,
    in_flight: Option<InFlight>,
}

/// Messages that were removed unhandled. A graceful shutdown waits until this value is dropped.
pub(crate) struct Lost<P> {
    pub(crate) entries: VecDeque<Entry<P>>,
    _in_flight: Option<InFlight>,
}

impl<P> Backlog<P> {
    pub(crate) fn new(bound: Option<Bound>) -> Self {
        let evicting = bound.filter(|bound| bound.policy == Policy::DropOldest);
        Self { entries: VecDeque::new(), evicts_at: evicting.map(|bound| bound.waiting_max), in_flight: None }
    }

    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Appends a message, and returns the one that it evicts.
    pub(crate) fn push(&mut self, entry: Entry<P>) -> Option<Entry<P>> {
        let evicted = if self.evicts_at == Some(self.len()) { self.entries.pop_front() } else { None };
        self.entries.push_back(entry);
        evicted
    }

    /// Makes a graceful shutdown of `node` wait for the queued messages.
    pub(crate) fn hold_shutdown(&mut self, node: &Node) {
        if self.in_flight.is_none() && !self.is_empty() {
            self.in_flight = Some(node.in_flight());
        }
    }

    pub(crate) fn pop(&mut self) -> Option<Entry<P>> {
        let entry = self.entries.pop_front();
        if self.is_empty() {
            self.in_flight = None;
        }
        entry
    }

    /// Removes all messages.
    pub(crate) fn take(&mut self) -> Lost<P> {
        Lost { entries: std::mem::take(&mut self.entries), _in_flight: self.in_flight.take() }
    }
}
