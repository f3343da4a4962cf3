//! The timing of a check.

use std::time::Duration;

/// Minimum interval, which prevents a busy loop.
const INTERVAL_MIN: Duration = Duration::from_millis(10);

/// More than thirty years: effectively infinite, but small enough not to overflow a clock.
const SECONDS_MAX: f64 = 1e9;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Schedule {
    pub(crate) delay: Duration,
    pub(crate) interval: Duration,
    /// `None` means no timeout.
    pub(crate) timeout: Option<Duration>,
}

impl Schedule {
    /// Creates a schedule from a check's optional values in seconds.
    pub(crate) fn new(delay: Option<f64>, interval: Option<f64>, timeout: Option<f64>) -> Self {
        Self {
            delay: seconds(delay, 15.0),
            interval: seconds(interval, 10.0).max(INTERVAL_MIN),
            timeout: Some(seconds(timeout, 20.0)).filter(|timeout| !timeout.is_zero()),
        }
    }
}

/// Converts seconds to a duration. Invalid values, such as negative numbers, become zero.
pub(crate) fn seconds(value: Option<f64>, default: f64) -> Duration {
    Duration::try_from_secs_f64(value.unwrap_or(default).clamp(0.0, SECONDS_MAX)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn defaults_match_mesos() {
        let schedule = Schedule::new(None, None, None);
        assert_eq!((schedule.delay.as_secs(), schedule.interval.as_secs()), (15, 10));
        assert_eq!(schedule.timeout, Some(Duration::from_secs(20)));
    }

    #[test]
    fn infinite_duration_is_clamped() {
        for endless in [f64::MAX, f64::INFINITY] {
            assert_eq!(seconds(Some(endless), 1.0).as_secs_f64(), SECONDS_MAX);
        }
    }

    #[test]
    fn zero_timeout_is_unlimited_and_zero_interval_is_raised() {
        let schedule = Schedule::new(Some(-1.0), Some(0.0), Some(0.0));
        assert_eq!(
            (schedule.delay, schedule.interval, schedule.timeout),
            (Duration::ZERO, INTERVAL_MIN, None)
        );
        assert_eq!(seconds(Some(f64::NAN), 1.0), Duration::ZERO);
    }
}
