//! A cached `Date` header.

use std::fmt::Write;
use std::time::{SystemTime, UNIX_EPOCH};

/// The final header of a response, followed by the blank line that ends the head. It is reformatted at most
/// once per second.
#[derive(Default)]
pub(super) struct Date {
    text: String,
    second: u64,
}

impl Date {
    /// Returns the header for the current time.
    pub(super) fn now(&mut self) -> &str {
        let now = SystemTime::now();
        let second = now.duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs());
        if second != self.second || self.text.is_empty() {
            self.second = second;
            self.text.clear();
            let date = httpdate::HttpDate::from(now.max(UNIX_EPOCH));
            // Writing to a `String` cannot fail.
            let _ = write!(self.text, "Date: {date}\r\n\r\n");
        }
        &self.text
    }

    /// Returns the most recently formatted header.
    pub(super) fn last(&self) -> &str {
        &self.text
    }
}
