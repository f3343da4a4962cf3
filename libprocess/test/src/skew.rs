//! Clock skew and drift.

use std::time::Duration;

use libprocess::{Clock, Time};

/// The offset and drift of a node's clock relative to the simulation's true time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Skew {
    /// The clock's offset when the node starts, in nanoseconds. A negative value puts it behind.
    pub ahead_nanos: i64,
    /// The clock's drift in parts per million, clamped to ±500,000. A negative value makes it run slow.
    pub drift_ppm: i32,
}

const MILLION: i128 = 1_000_000;
const DRIFT_PPM_MAX: i32 = 500_000;

/// A node's clock, with conversions between its local time and true time.
pub(crate) struct SkewedClock {
    pub(crate) clock: Clock,
    began: Time,
    began_local: Time,
    /// Local microseconds per true second.
    rate: i128,
}

impl SkewedClock {
    pub(crate) fn new(now: Time, skew: Skew) -> Self {
        let local = Time::from_nanos(now.as_nanos().saturating_add(skew.ahead_nanos));
        let rate = MILLION + i128::from(skew.drift_ppm.clamp(-DRIFT_PPM_MAX, DRIFT_PPM_MAX));
        Self { clock: Clock::paused(local), began: now, began_local: local, rate }
    }

    /// Converts a true time to local time.
    fn local(&self, time: Time) -> Time {
        let passed = i128::from(time.as_nanos()) - i128::from(self.began.as_nanos());
        after(self.began_local, passed * self.rate / MILLION)
    }

    /// Returns the earliest true time at which the clock reads `local`.
    fn true_time(&self, local: Time) -> Time {
        let passed = i128::from(local.as_nanos()) - i128::from(self.began_local.as_nanos());
        let scaled = passed.max(0) * MILLION;
        after(self.began, (scaled + self.rate - 1) / self.rate)
    }

    /// Returns the true time of the next timer.
    pub(crate) fn next_timer(&self) -> Option<Time> {
        self.clock.next_timer().map(|due| self.true_time(due))
    }

    /// Jumps the clock forward at true time `now`, and fires the timers that become due.
    pub(crate) fn jump(&mut self, now: Time, by: Duration) {
        self.began_local += by;
        self.advance_to(now);
    }

    /// Advances the clock to a true time and fires the due timers.
    pub(crate) fn advance_to(&self, time: Time) {
        self.clock.advance_to(self.local(time));
    }
}

fn after(time: Time, nanos: i128) -> Time {
    let nanos = i128::from(time.as_nanos()) + nanos;
    Time::from_nanos(i64::try_from(nanos).unwrap_or(i64::MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timer_is_due_at_the_earliest_instant_its_clock_reaches_the_deadline() {
        for ahead_nanos in [0, 5_000_000_000, -5_000_000_000] {
            for drift_ppm in [0, 1, -1, 333, -333, 500_000, -500_000, i32::MAX] {
                let start = Time::from_nanos(10_000_000_000);
                let clock = SkewedClock::new(start, Skew { ahead_nanos, drift_ppm });
                for nanos in [0, 1, 2, 3, 999, 1_000_000_007, 86_400_000_000_000] {
                    let local = after(clock.began_local, nanos);
                    let due = clock.true_time(local);
                    assert!(clock.local(due) >= local, "{ahead_nanos} {drift_ppm} {nanos}");
                    if due > start {
                        assert!(clock.local(after(due, -1)) < local, "{ahead_nanos} {drift_ppm} {nanos}");
                    }
                }
            }
        }
    }
}
