//! The date as answers tell it.

use std::fmt::Write;
use std::time::{SystemTime, UNIX_EPOCH};

/// The last header of an answer, with the end of its head. It is written anew once a second.
#[derive(Default)]
pub(super) struct Date {
    text: String,
    second: u64,
}

impl Date {
    /// The text for now.
    pub(super) fn now(&mut self) -> &str {
        let now = SystemTime::now();
        let second = now.duration_since(UNIX_EPOCH).map_or(0, |time| time.as_secs());
        if second != self.second || self.text.is_empty() {
            self.second = second;
            self.text.clear();
            let date = httpdate::HttpDate::from(now.max(UNIX_EPOCH));
            // A text takes all that is written to it.
            let _ = write!(self.text, "Date: {date}\r\n\r\n");
        }
        &self.text
    }

    /// The text as it was made last.
    pub(super) fn last(&self) -> &str {
        &self.text
    }
}
