//! Restart delays.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

/// Exponential backoff for restarts. The delay doubles each time a child fails again soon after it started.
///
/// The delay resets once a child has run for at least the maximum delay. The default doubles from 100 milliseconds
/// to 10 seconds.
///
/// ```
/// use std::time::Duration;
/// use libprocess::supervision::Backoff;
///
/// let second = Duration::from_secs(1);
/// let backoff = Backoff::exponential(second, 10 * second);
/// let waits: Vec<_> = (1..=5).map(|failures| backoff.wait(failures).as_secs()).collect();
/// assert_eq!(waits, [1, 2, 4, 8, 10]);
/// // The caller supplies the randomness, so a test can make it deterministic.
/// assert_eq!(backoff.jitter(|| 0.5).wait(1), second * 3 / 4);
/// ```
#[derive(Clone)]
pub struct Backoff {
    delays: libprocess_stout::Backoff,
    jitter: Option<Arc<dyn Fn() -> f64 + Send + Sync>>,
}

impl Backoff {
    /// Restarts without delay.
    pub fn none() -> Self {
        Self::exponential(Duration::ZERO, Duration::ZERO)
    }

    /// Starts with a delay of `wait_min` and doubles it up to `wait_max`.
    pub fn exponential(wait_min: Duration, wait_max: Duration) -> Self {
        Self { delays: libprocess_stout::Backoff::new(wait_min, wait_max), jitter: None }
    }

    /// Adds jitter, which shortens each delay by up to half so that children that fail together do not
    /// restart together. `source` returns random numbers between 0 (half the delay) and 1 (the full delay).
    #[must_use]
    pub fn jitter(self, source: impl Fn() -> f64 + Send + Sync + 'static) -> Self {
        Self { jitter: Some(Arc::new(source)), ..self }
    }

    /// Returns the delay after `failures` consecutive failures.
    pub fn wait(&self, failures: u32) -> Duration {
        let wait = self.delays.nth(failures);
        match &self.jitter {
            Some(source) => wait / 2 + (wait / 2).mul_f64(unit(source())),
            None => wait,
        }
    }

    /// Returns how long a child must run for its failure count to reset.
    pub(super) fn reset_after(&self) -> Duration {
        self.delays.max()
    }
}

impl Default for Backoff {
    fn default() -> Self {
        Self::exponential(Duration::from_millis(100), Duration::from_secs(10))
    }
}

/// Clamps `number` to the range from 0 to 1, treating NaN as 1.
fn unit(number: f64) -> f64 {
    if number.is_nan() { 1.0 } else { number.clamp(0.0, 1.0) }
}

impl fmt::Debug for Backoff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Backoff")
            .field("wait_min", &self.delays.nth(1))
            .field("wait_max", &self.delays.max())
            .field("jitter", &self.jitter.is_some())
            .finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SECOND: Duration = Duration::from_secs(1);

    #[test]
    fn jitter_stays_between_half_and_the_full_delay_for_any_input() {
        for (random, expected) in [(0.0, 2), (1.0, 4), (-7.0, 2), (7.0, 4), (f64::NAN, 4), (f64::INFINITY, 4)]
        {
            let backoff = Backoff::exponential(4 * SECOND, 60 * SECOND).jitter(move || random);
            assert_eq!(backoff.wait(1), expected * SECOND, "{random}");
        }
    }

    #[test]
    fn delay_saturates_at_the_maximum() {
        let backoff = Backoff::exponential(SECOND, 60 * SECOND);
        assert_eq!(backoff.wait(u32::MAX), 60 * SECOND);
        assert_eq!(backoff.wait(0), SECOND);
        assert_eq!(Backoff::none().wait(u32::MAX), Duration::ZERO);
        let endless = Backoff::exponential(Duration::MAX, Duration::MAX);
        assert_eq!(endless.wait(9), Duration::MAX);
    }
}
