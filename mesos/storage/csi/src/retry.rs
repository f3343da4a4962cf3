//! When a call that failed is made again.

use std::time::Duration;

use libprocess_grpc::Code;
use stout::Backoff;

/// When a call that failed is made again, and after how long.
///
/// All calls of CSI may be repeated: a plugin that has done already what it is asked for says so. What is worth
/// repeating is what may have another end the next time: a plugin that was not there, took too long, or is still
/// busy with the same volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retry {
    /// The longest wait before the second try. It doubles with each further one.
    pub wait: Duration,
    /// The longest wait at all.
    pub wait_max: Duration,
    /// How many tries there are, the first one included.
    pub tries: u32,
}

impl Default for Retry {
    /// Five tries within about half a minute.
    fn default() -> Self {
        Self { wait: Duration::from_secs(1), wait_max: Duration::from_mins(1), tries: 5 }
    }
}

impl Retry {
    /// One try, and no more.
    pub const NEVER: Retry = Retry { wait: Duration::ZERO, wait_max: Duration::ZERO, tries: 1 };

    /// Until there is an answer: for calls after which nobody would know whether there is a volume. The first wait
    /// is up to a second, the longest ten minutes.
    pub const UNTIL_ANSWERED: Retry =
        Retry { wait: Duration::from_secs(1), wait_max: Duration::from_mins(10), tries: u32::MAX };

    /// The wait before the next try, when `tries` have been made and the last one ended with `code`; `None` when
    /// there is to be none. `random`, from 0 to 1, spreads the tries of many.
    pub fn after(&self, code: Code, tries: u32, random: f64) -> Option<Duration> {
        if tries >= self.tries || !is_worth_repeating(code) {
            return None;
        }
        Some(Backoff::new(self.wait, self.wait_max).nth(tries).mul_f64(random.clamp(0.0, 1.0)))
    }
}

/// Whether the same call may end otherwise without anybody changing it.
fn is_worth_repeating(code: Code) -> bool {
    matches!(code, Code::Unavailable | Code::DeadlineExceeded | Code::Aborted)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waits_double_up_to_a_bound_until_the_tries_are_used_up() {
        let retry = Retry { wait: Duration::from_secs(1), wait_max: Duration::from_secs(5), tries: 6 };
        let waits: Vec<_> = (1..=6).map(|tries| retry.after(Code::Unavailable, tries, 1.0)).collect();
        let seconds = |seconds| Some(Duration::from_secs(seconds));
        assert_eq!(waits, [seconds(1), seconds(2), seconds(4), seconds(5), seconds(5), None]);
        assert_eq!(retry.after(Code::Unavailable, 2, 0.5), seconds(1));
        assert_eq!(Retry::UNTIL_ANSWERED.after(Code::Aborted, 4_000_000, 1.0), seconds(600));
        assert_eq!(Retry::NEVER.after(Code::Unavailable, 1, 1.0), None);
    }

    #[test]
    fn only_what_may_end_otherwise_is_repeated() {
        let repeated: Vec<i32> =
            (0..=16).filter(|code| Retry::default().after(Code::from_i32(*code), 1, 0.0).is_some()).collect();
        assert_eq!(repeated, [Code::DeadlineExceeded as i32, Code::Aborted as i32, Code::Unavailable as i32]);
    }
}
