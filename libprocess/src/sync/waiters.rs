//! A FIFO queue of waiters that supports cancellation.

use std::collections::VecDeque;

use crate::Promise;

/// The sequence number of a waiter.
pub(crate) type Ticket = u64;

/// A waiter that can be canceled.
pub(crate) trait Waiter {
    fn is_wanted(&self) -> bool;
}

impl<T> Waiter for Promise<T> {
    fn is_wanted(&self) -> bool {
        Promise::is_wanted(self)
    }
}

/// A FIFO queue whose entries can be removed by ticket.
pub(crate) struct Waiters<W> {
    queue: VecDeque<(Ticket, W)>,
    tickets: Ticket,
    /// The length at which the whole queue is next swept for canceled waiters.
    sweep_at: usize,
}

const SWEPT_MIN: usize = 32;

impl<W> Default for Waiters<W> {
    fn default() -> Self {
        Self { queue: VecDeque::new(), tickets: 0, sweep_at: SWEPT_MIN }
    }
}

impl<W: Waiter> Waiters<W> {
    /// Returns the ticket that the next pushed waiter will get.
    pub(crate) fn next_ticket(&self) -> Ticket {
        self.tickets
    }

    /// Appends a waiter. Removes and returns the canceled waiters at the back of the queue, so that a loop of
    /// canceled attempts does not accumulate them. Each time the queue doubles, also sweeps the rest of it.
    #[must_use = "the removed waiters must be dropped outside the lock"]
    pub(crate) fn push(&mut self, waiter: W) -> Vec<W> {
        let wanted = self.queue.iter().rposition(|(_, waiter)| waiter.is_wanted());
        let canceled = self.queue.split_off(wanted.map_or(0, |last| last + 1));
        let mut canceled: Vec<W> = canceled.into_iter().map(|(_, waiter)| waiter).collect();
        if self.queue.len() >= self.sweep_at {
            canceled.extend(self.take_canceled());
            self.sweep_at = SWEPT_MIN.max(2 * self.queue.len());
        }
        self.queue.push_back((self.tickets, waiter));
        self.tickets += 1;
        canceled
    }

    /// Removes and returns all canceled waiters.
    #[must_use = "the removed waiters must be dropped outside the lock"]
    pub(crate) fn take_canceled(&mut self) -> Vec<W> {
        if self.queue.iter().all(|(_, waiter)| waiter.is_wanted()) {
            return Vec::new();
        }
        let all = std::mem::take(&mut self.queue).into_iter();
        let (wanted, canceled): (VecDeque<_>, VecDeque<_>) = all.partition(|(_, waiter)| waiter.is_wanted());
        self.queue = wanted;
        canceled.into_iter().map(|(_, waiter)| waiter).collect()
    }

    /// Returns the first waiter, even if it has been canceled.
    pub(crate) fn front(&self) -> Option<&W> {
        self.queue.front().map(|(_, waiter)| waiter)
    }

    pub(crate) fn pop(&mut self) -> Option<W> {
        self.queue.pop_front().map(|(_, waiter)| waiter)
    }

    /// Removes the waiter with this ticket.
    pub(crate) fn remove(&mut self, ticket: Ticket) -> Option<W> {
        let index = self.queue.binary_search_by_key(&ticket, |(ticket, _)| *ticket).ok()?;
        self.queue.remove(index).map(|(_, waiter)| waiter)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    /// Returns the number of waiters, including canceled ones that have not been
    /// [removed](Waiters::take_canceled) yet.
    pub(crate) fn len(&self) -> usize {
        self.queue.len()
    }

    pub(crate) fn take_all(&mut self) -> impl Iterator<Item = W> + use<W> {
        std::mem::take(&mut self.queue).into_iter().map(|(_, waiter)| waiter)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Waiter for (u8, bool) {
        fn is_wanted(&self) -> bool {
            self.1
        }
    }

    #[test]
    fn removal_from_the_middle_preserves_order() {
        let mut waiters = Waiters::default();
        let mut tickets = Vec::new();
        for n in 0..4 {
            tickets.push(waiters.next_ticket());
            assert!(waiters.push((n, true)).is_empty());
        }
        assert_eq!(waiters.pop(), Some((0, true)));
        assert_eq!(waiters.remove(tickets[2]), Some((2, true)));
        assert_eq!(waiters.remove(tickets[2]), None);
        assert_eq!(waiters.remove(tickets[0]), None);
        assert_eq!(waiters.take_all().map(|(n, _)| n).collect::<Vec<_>>(), [1, 3]);
    }

    #[test]
    fn canceled_waiters_do_not_accumulate_ahead_of_a_live_one() {
        let mut waiters = Waiters::default();
        let _ = waiters.push((0, true));
        for _ in 0..1000 {
            let _ = waiters.push((1, true));
            waiters.queue.iter_mut().skip(1).rev().skip(1).for_each(|(_, waiter)| waiter.1 = false);
            assert!(waiters.len() <= SWEPT_MIN + 1);
        }
    }

    #[test]
    fn push_removes_trailing_canceled_waiters() {
        let mut waiters = Waiters::default();
        for (n, wanted) in [(0, true), (1, false), (2, false)] {
            let _ = waiters.push((n, wanted));
        }
        assert_eq!(waiters.len(), 2);
        assert_eq!(waiters.push((3, true)), [(2, false)]);
        assert_eq!(waiters.len(), 2);
    }
}
