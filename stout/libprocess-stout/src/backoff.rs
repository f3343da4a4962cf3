//! Exponential backoff.

use std::time::Duration;

/// Exponential backoff: delays that double from a minimum up to a maximum. It reads no clock and adds no
/// jitter.
///
/// A retry loop calls [`advance`](Self::advance). Code that counts attempts, or carries the previous delay in a timer,
/// uses [`nth`](Self::nth) or [`after`](Self::after) on a constant.
///
/// ```
/// use std::time::Duration;
/// use libprocess_stout::Backoff;
///
/// let mut backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(10));
/// let delays: Vec<u64> = (0..5).map(|_| backoff.advance().as_secs()).collect();
/// assert_eq!(delays, [2, 4, 8, 10, 10]);
/// backoff.reset();
/// assert_eq!(backoff.current(), Duration::from_secs(2));
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Backoff {
    min: Duration,
    max: Duration,
    current: Duration,
}

impl Backoff {
    /// Creates a backoff that starts at `min`, or at `max` if that is shorter.
    #[must_use]
    pub const fn new(min: Duration, max: Duration) -> Self {
        let min = if min.as_nanos() < max.as_nanos() { min } else { max };
        Self { min, max, current: min }
    }

    /// Returns the maximum delay.
    #[must_use]
    pub const fn max(&self) -> Duration {
        self.max
    }

    /// Returns the delay that the next [`advance`](Self::advance) will return.
    #[must_use]
    pub const fn current(&self) -> Duration {
        self.current
    }

    /// Returns the current delay, and doubles it for the next call.
    pub fn advance(&mut self) -> Duration {
        let next = self.after(self.current);
        std::mem::replace(&mut self.current, next)
    }

    /// Resets the delay to the minimum, for example after a success.
    pub fn reset(&mut self) {
        self.current = self.min;
    }

    /// Returns the delay after this many consecutive failures. 0 counts as 1.
    #[must_use]
    pub fn nth(&self, failures: u32) -> Duration {
        self.min.saturating_mul(2_u32.saturating_pow(failures.saturating_sub(1))).min(self.max)
    }

    /// Returns the delay that follows `previous`.
    #[must_use]
    pub fn after(&self, previous: Duration) -> Duration {
        previous.saturating_mul(2).min(self.max)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn nth_and_advance_return_the_same_delays() {
        for (min, max, expected) in [(2, 60, [2, 4, 8, 16, 32, 60, 60]), (0, 5, [0; 7]), (9, 5, [5; 7])] {
            let mut backoff = Backoff::new(min * SECOND, max * SECOND);
            for (failures, expected) in (1..).zip(expected) {
                assert_eq!(
                    (backoff.nth(failures).as_secs(), backoff.advance().as_secs()),
                    (expected, expected)
                );
            }
        }
    }

    #[test]
    fn extreme_values_do_not_overflow() {
        let mut backoff = Backoff::new(Duration::MAX / 2 + SECOND, Duration::MAX);
        backoff.advance();
        assert_eq!((backoff.advance(), backoff.nth(u32::MAX)), (Duration::MAX, Duration::MAX));
        assert_eq!(Backoff::new(SECOND, 60 * SECOND).nth(0), SECOND);
    }
}
