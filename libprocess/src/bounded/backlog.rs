//! A queue of messages outside any actor's mailbox.

use std::collections::VecDeque;
use std::sync::Arc;

use super::{Bound, Permit, Policy};
use crate::Node;
use crate::address::Ticket;
use crate::node::InFlight;
use crate::runner::Job;

/// A message, and its place in a bounded mailbox. Drop it outside any lock, because that runs user code.
pub(crate) struct Entry<P> {
    pub(crate) job: Job<P>,
    pub(crate) permit: Option<Permit>,
    /// Present if the caller can withdraw the message.
    pub(crate) ticket: Option<Arc<Ticket>>,
}

impl<P> Entry<P> {
    pub(crate) fn is_withdrawn(&self) -> bool {
        self.ticket.as_deref().is_some_and(Ticket::is_withdrawn)
    }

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
    /// At least the number of entries that have been withdrawn.
    withdrawn: usize,
}

/// Messages that were removed unhandled. A graceful shutdown waits until this value is dropped.
pub(crate) struct Lost<P> {
    pub(crate) entries: VecDeque<Entry<P>>,
    _in_flight: Option<InFlight>,
}

impl<P> Backlog<P> {
    pub(crate) fn new(bound: Option<Bound>) -> Self {
        let evicting = bound.filter(|bound| bound.policy == Policy::DropOldest);
        Self {
            entries: VecDeque::new(),
            evicts_at: evicting.map(|bound| bound.waiting_max),
            in_flight: None,
            withdrawn: 0,
        }
    }

    /// Returns the number of messages that have not been withdrawn.
    pub(crate) fn awaited(&self) -> usize {
        self.entries.iter().filter(|entry| !entry.is_withdrawn()).count()
    }

    pub(crate) fn len(&self) -> usize {
        self.entries.len()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    /// Appends a message, and returns the one that it evicts.
    pub(crate) fn push(&mut self, entry: Entry<P>) -> Option<Entry<P>> {
        let evicted = if self.evicts_at.is_some_and(|limit| self.len() >= limit) {
            self.entries.pop_front()
        } else {
            None
        };
        self.entries.push_back(entry);
        evicted
    }

    /// Appends a message of the library itself, which evicts none.
    pub(crate) fn push_unbounded(&mut self, entry: Entry<P>) {
        self.entries.push_back(entry);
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

    /// Records a withdrawal, and returns the entries that it removes: the withdrawn ones at the front, and all of them
    /// once they may be half of the queue.
    pub(crate) fn note_withdrawn(&mut self) -> VecDeque<Entry<P>> {
        let mut removed: VecDeque<_> =
            std::iter::from_fn(|| self.entries.pop_front_if(|it| it.is_withdrawn())).collect();
        self.withdrawn = (self.withdrawn + 1).saturating_sub(removed.len());
        if 2 * self.withdrawn >= self.len() {
            self.withdrawn = 0;
            removed.extend(self.take_if(Entry::is_withdrawn).entries);
        }
        if self.is_empty() {
            self.in_flight = None;
        }
        removed
    }

    /// Removes the messages that meet a condition.
    pub(crate) fn take_if(&mut self, condition: impl FnMut(&Entry<P>) -> bool) -> Lost<P> {
        let entries;
        (entries, self.entries) = std::mem::take(&mut self.entries).into_iter().partition(condition);
        Lost { entries, _in_flight: self.in_flight.take_if(|_| self.entries.is_empty()) }
    }

    /// Removes all messages.
    pub(crate) fn take(&mut self) -> Lost<P> {
        Lost { entries: std::mem::take(&mut self.entries), _in_flight: self.in_flight.take() }
    }
}
