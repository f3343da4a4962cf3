//! The retry policy for CSI calls.

use std::time::Duration;

use libprocess_grpc::Code;
use stout::Backoff;

/// A policy for retrying failed calls with exponential backoff and jitter.
///
/// All CSI calls are idempotent and therefore safe to retry. Only transient failures are retried: the plugin
/// was unavailable, the call timed out, or another operation was pending for the same volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retry {
    /// The maximum delay before the first retry. It doubles with each further retry.
    pub wait: Duration,
    /// The upper limit on any delay.
    pub wait_max: Duration,
    /// The maximum number of attempts, including the first.
    pub tries: u32,
}

impl Default for Retry {
    /// Returns a policy of five attempts within about half a minute.
    fn default() -> Self {
        Self { wait: Duration::from_secs(1), wait_max: Duration::from_mins(1), tries: 5 }
    }
}

impl Retry {
    /// A single attempt with no retries.
    pub const NEVER: Retry = Retry { wait: Duration::ZERO, wait_max: Duration::ZERO, tries: 1 };

    /// Retries until the plugin responds. Use it for calls where giving up would leave it unknown whether a
    /// volume exists. The first delay is at most one second, and the longest is ten minutes.
    pub const UNLIMITED: Retry =
        Retry { wait: Duration::from_secs(1), wait_max: Duration::from_mins(10), tries: u32::MAX };

    /// Returns the delay before the next attempt, given that `tries` attempts were made and the last one
    /// failed with `code`, or `None` if the call should not be retried. `random` is a jitter factor between 0
    /// and 1.
    pub fn after(&self, code: Code, tries: u32, random: f64) -> Option<Duration> {
        if tries >= self.tries || !is_transient(code) {
            return None;
        }
        Some(Backoff::new(self.wait, self.wait_max).nth(tries).mul_f64(random.clamp(0.0, 1.0)))
    }
}

/// Returns whether the error is transient, so that the same call may succeed later.
fn is_transient(code: Code) -> bool {
    matches!(code, Code::Unavailable | Code::DeadlineExceeded | Code::Aborted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_doubles_up_to_the_limit_until_attempts_are_exhausted() {
        let retry = Retry { wait: Duration::from_secs(1), wait_max: Duration::from_secs(5), tries: 6 };
        let waits: Vec<_> = (1..=6).map(|tries| retry.after(Code::Unavailable, tries, 1.0)).collect();
        let seconds = |seconds| Some(Duration::from_secs(seconds));
        assert_eq!(waits, [seconds(1), seconds(2), seconds(4), seconds(5), seconds(5), None]);
        assert_eq!(retry.after(Code::Unavailable, 2, 0.5), seconds(1));
        assert_eq!(Retry::UNLIMITED.after(Code::Aborted, 4_000_000, 1.0), seconds(600));
        assert_eq!(Retry::NEVER.after(Code::Unavailable, 1, 1.0), None);
    }

    #[test]
    fn only_transient_errors_are_retried() {
        let repeated: Vec<i32> =
            (0..=16).filter(|code| Retry::default().after(Code::from_i32(*code), 1, 0.0).is_some()).collect();
        assert_eq!(repeated, [Code::DeadlineExceeded as i32, Code::Aborted as i32, Code::Unavailable as i32]);
    }
}
