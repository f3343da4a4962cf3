//! Polling with a timeout.

use std::thread;
use std::time::{Duration, Instant};

/// The default timeout for anything that a test waits for.
pub(crate) const TIMEOUT: Duration = Duration::from_secs(60);

/// The interval at which conditions are polled.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Polls `condition` until it returns a value.
#[track_caller]
pub(crate) fn until<T>(what: &str, condition: impl FnMut() -> Option<T>) -> T {
    until_within(TIMEOUT, what, condition)
}

/// Like [`until`], with another timeout.
#[track_caller]
pub(crate) fn until_within<T>(timeout: Duration, what: &str, mut condition: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + timeout;
    loop {
        if let Some(value) = condition() {
            return value;
        }
        assert!(Instant::now() < deadline, "timed out waiting for {what}");
        thread::sleep(POLL_INTERVAL);
    }
}
