use std::time::Duration;

use stout::Backoff;

use crate::Uuid;

/// The delay before the first retry of an unacknowledged update.
pub const RETRY_WAIT_MIN: Duration = Duration::from_secs(10);

/// The maximum delay between retries.
pub const RETRY_WAIT_MAX: Duration = Duration::from_secs(10 * 60);

/// A scheduled retry of the update in flight.
///
/// The caller passes it back as an input once `wait` has elapsed. A retry that was superseded (by an
/// acknowledgement, a pause, or a resend after a resume) is detected and ignored, so timers do not need to be
/// canceled.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Retry {
    /// The UUID of the update in flight.
    pub uuid: Uuid,
    /// The delay, measured from when the update was sent.
    pub wait: Duration,
    /// The stream's send attempt that this retry belongs to. Only the latest attempt is valid.
    pub attempt: u64,
}

impl Retry {
    /// Returns the next delay: double the current one, up to the maximum.
    pub(crate) fn next_wait(&self) -> Duration {
        Backoff::new(RETRY_WAIT_MIN, RETRY_WAIT_MAX).after(self.wait)
    }
}
