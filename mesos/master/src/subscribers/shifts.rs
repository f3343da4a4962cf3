//! Whose turn it is to hear what has happened, where many subscribers take turns.

use std::time::Duration;

use stout::Time;

/// They do so in shifts, one after the other. If all had their turn at once, the last would wait for all others, too.
const SHIFTS: u32 = 7;

/// How long a shift lasts: a tick of the clock.
const SHIFT: Duration = Duration::from_millis(1);

/// The shifts, which go round for as long as something happens.
#[derive(Debug)]
pub(super) struct Shifts {
    /// The one that comes next, and when that is due.
    next: Shift,
    due: Time,
    /// How many are to come until all have heard everything.
    owed: u32,
}

/// A part of the subscribers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Shift(u32);

impl Shift {
    /// Whether the subscriber with this number is of it.
    pub(super) fn has(self, subscriber: u64) -> bool {
        subscriber % u64::from(SHIFTS) == u64::from(self.0)
    }
}

impl Shifts {
    pub(super) fn new() -> Self {
        Self { next: Shift(0), due: Time::EPOCH, owed: 0 }
    }

    /// Something has happened. If they stood still, tells when the first one is due.
    pub(super) fn owe_all(&mut self, now: Time) -> Option<Time> {
        let stood_still = std::mem::replace(&mut self.owed, SHIFTS) == 0;
        stood_still.then(|| {
            self.due = self.due.max(now);
            self.due
        })
    }

    /// Begins the one that is due. Tells which that is, and when the next one is due, if there is to be one.
    ///
    /// That may be in the past. Shifts that are late catch up, by less than a round: were the others put off for them, all
    /// subscribers would wait longer whenever one shift does.
    pub(super) fn begin(&mut self, now: Time) -> (Shift, Option<Time>) {
        let shift = self.next;
        self.next = Shift((shift.0 + 1) % SHIFTS);
        let late = now.checked_duration_since(self.due).unwrap_or_default();
        self.due = self.due + SHIFT + late.saturating_sub(SHIFT * (SHIFTS - 1));
        self.owed = self.owed.saturating_sub(1);
        (shift, (self.owed > 0).then_some(self.due))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(millis: u64) -> Time {
        Time::EPOCH + Duration::from_millis(1_000 + millis)
    }

    #[test]
    fn each_subscriber_has_one_turn_after_the_last_event() {
        let mut shifts = Shifts::new();
        assert_eq!(shifts.owe_all(at(0)), Some(at(0)));
        assert_eq!(shifts.begin(at(0)), (Shift(0), Some(at(1))));
        assert_eq!(shifts.owe_all(at(0)), None, "they go round already");
        let round: Vec<_> = (1..=7).map(|millis| shifts.begin(at(millis))).collect();
        for subscriber in 0..100 {
            assert_eq!(round.iter().filter(|(shift, _)| shift.has(subscriber)).count(), 1);
        }
        assert_eq!((round[5].1, round[6].1), (Some(at(7)), None));
        assert_eq!(shifts.owe_all(at(7)), Some(at(8)), "no sooner for having stopped");
    }

    #[test]
    fn shifts_that_are_late_catch_up_by_a_round_at_most() {
        for (late, at_once) in [(0, 1), (3, 4), (6, 7), (60_000, 7)] {
            let mut shifts = Shifts::new();
            shifts.owe_all(at(0));
            let mut begun = 1;
            while shifts.begin(at(late)).1.is_some_and(|due| due <= at(late)) {
                shifts.owe_all(at(late));
                begun += 1;
            }
            assert_eq!(begun, at_once, "{late}");
        }
    }
}
