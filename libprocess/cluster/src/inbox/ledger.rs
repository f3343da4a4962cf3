//! What a node remembers of the batches that it has received. This module has no clock or I/O.
//!
//! A batch goes on when its connection breaks. Its sender must learn how far it got before it sends the next.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::time::Duration;

use libprocess::Time;

use crate::envelope::batch::{BatchId, Progress, Report};

/// The limit on the batches that run. Each takes two of the node's 65,536 requests in flight.
const RUNNING_MAX: usize = 1 << 13;
/// The limit for a batch that delays an ask, because the handlers of all the others may wait for such asks.
const RUNNING_FOR_ASKS_MAX: usize = RUNNING_MAX / 2 * 3;
const ENDED_MAX: usize = 1 << 14;
const BARRED_MAX: usize = 1 << 16;

/// How long a batch stays barred. The system of its sender may go on transmitting for minutes after a close.
const BAR_TIME: Duration = Duration::from_secs(3600);

/// `W` waits for the report of a batch.
pub(super) struct Ledger<W> {
    running: BTreeMap<BatchId, W>,
    ended: BTreeMap<BatchId, Progress>,
    ended_at: VecDeque<(Time, BatchId)>,
    /// Each batch that has begun after this moment is running or has ended.
    is_complete_since: Time,
    /// The batches whose senders have been told that they will not run.
    barred: BTreeSet<BatchId>,
    barred_at: VecDeque<(Time, BatchId)>,
}

#[derive(Debug, PartialEq)]
pub(super) enum Answer<W> {
    Now(W, Report),
    /// The batch still runs, and the inquirer has taken the place of the earlier waiter.
    Later {
        replaced: W,
    },
}

impl<W> Ledger<W> {
    pub(super) fn new(now: Time) -> Self {
        Self {
            running: BTreeMap::new(),
            ended: BTreeMap::new(),
            ended_at: VecDeque::new(),
            is_complete_since: now,
            barred: BTreeSet::new(),
            barred_at: VecDeque::new(),
        }
    }

    /// Returns the waiter if the batch must not run.
    pub(super) fn begin(&mut self, id: BatchId, delays_an_ask: bool, waiter: W, now: Time) -> Result<(), W> {
        self.lift_old_bars(now);
        let is_known = self.running.contains_key(&id) || self.ended.contains_key(&id);
        let is_full = self.running.len() >= if delays_an_ask { RUNNING_FOR_ASKS_MAX } else { RUNNING_MAX };
        if is_known || is_full || self.barred.contains(&id) {
            return Err(waiter);
        }
        self.running.insert(id, waiter);
        Ok(())
    }

    /// Returns the batch's waiter.
    pub(super) fn end(&mut self, id: BatchId, progress: Progress, now: Time) -> Option<W> {
        if self.ended.len() == ENDED_MAX
            && let Some((ended_at, oldest)) = self.ended_at.pop_front()
        {
            self.ended.remove(&oldest);
            self.is_complete_since = self.is_complete_since.max(ended_at);
        }
        self.ended.insert(id, progress);
        self.ended_at.push_back((now, id));
        self.running.remove(&id)
    }

    pub(super) fn inquire(&mut self, id: BatchId, inquirer: W, now: Time) -> Answer<W> {
        if let Some(waiter) = self.running.get_mut(&id) {
            return Answer::Later { replaced: std::mem::replace(waiter, inquirer) };
        }
        if let Some(progress) = self.ended.get(&id) {
            return Answer::Now(inquirer, Report::Ended(progress.clone()));
        }
        self.lift_old_bars(now);
        if self.barred.len() < BARRED_MAX && self.barred.insert(id) {
            self.barred_at.push_back((now, id));
        }
        // Without a bar the batch could still run, so its sender must not repeat it.
        let known = now.checked_duration_since(self.is_complete_since).filter(|_| self.barred.contains(&id));
        Answer::Now(inquirer, Report::NotSeenFor(known.unwrap_or_default()))
    }

    fn lift_old_bars(&mut self, now: Time) {
        while let Some((_, id)) = self.barred_at.pop_front_if(|(barred_at, _)| *barred_at + BAR_TIME <= now) {
            self.barred.remove(&id);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DONE: Progress = Progress { handled: 1, stop: None };

    fn id(number: usize) -> BatchId {
        BatchId { sender: 0, number: number as u64 }
    }

    fn at(seconds: u64) -> Time {
        Time::EPOCH + Duration::from_secs(seconds)
    }

    fn not_seen_for(seconds: u64) -> Answer<()> {
        Answer::Now((), Report::NotSeenFor(Duration::from_secs(seconds)))
    }

    #[test]
    fn inquirer_gets_the_report_of_a_batch_that_runs_or_has_ended() {
        let mut ledger = Ledger::new(at(0));
        assert_eq!(ledger.begin(id(0), false, "sender", at(1)), Ok(()));
        assert_eq!(ledger.inquire(id(0), "first", at(2)), Answer::Later { replaced: "sender" });
        assert_eq!(ledger.end(id(0), DONE, at(3)), Some("first"));
        assert_eq!(ledger.inquire(id(0), "second", at(4)), Answer::Now("second", Report::Ended(DONE)));
        assert_eq!(ledger.begin(id(0), true, "duplicate", at(5)), Err("duplicate"));
    }

    #[test]
    fn batch_that_arrives_after_its_inquiry_does_not_run() {
        let mut ledger = Ledger::new(at(0));
        assert_eq!(ledger.inquire(id(0), (), at(5)), not_seen_for(5));
        assert_eq!(ledger.begin(id(0), true, (), at(600)), Err(()));
    }

    #[test]
    fn ledger_vouches_only_for_what_it_remembers_and_can_bar() {
        let mut ledger = Ledger::new(at(0));
        for number in 0..=ENDED_MAX {
            ledger.begin(id(number), false, (), at(7)).unwrap();
            ledger.end(id(number), DONE, at(8));
        }
        assert_eq!(ledger.inquire(id(0), (), at(9)), not_seen_for(1));

        let mut ledger = Ledger::new(at(0));
        (0..BARRED_MAX).for_each(|number| _ = ledger.inquire(id(number), (), at(1)));
        assert_eq!(ledger.inquire(id(BARRED_MAX), (), at(2)), not_seen_for(0));
        assert_eq!(ledger.inquire(id(BARRED_MAX), (), at(4000)), not_seen_for(4000));
    }

    #[test]
    fn some_room_is_kept_for_batches_that_delay_an_ask() {
        let mut ledger = Ledger::new(at(0));
        (0..RUNNING_MAX).for_each(|number| ledger.begin(id(number), false, (), at(0)).unwrap());
        assert_eq!(ledger.begin(id(RUNNING_MAX), false, (), at(0)), Err(()));
        let refused = (RUNNING_MAX..).find(|number| ledger.begin(id(*number), true, (), at(0)).is_err());
        assert_eq!(refused, Some(RUNNING_FOR_ASKS_MAX));
    }
}
