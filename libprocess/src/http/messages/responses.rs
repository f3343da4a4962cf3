//! Responses to messages.

use super::date::Date;
use crate::http::Delivery;

const ACCEPTED: &str = "HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n";
const NOT_FOUND: &str = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n";

/// A buffer of the responses to a batch of messages.
#[derive(Default)]
pub(super) struct Responses {
    bytes: Vec<u8>,
    date: Date,
}

impl Responses {
    pub(super) fn add(&mut self, delivery: Delivery) {
        if self.bytes.is_empty() {
            self.date.now();
        }
        let first = match delivery {
            Delivery::Delivered => ACCEPTED,
            Delivery::NoSuchProcess => NOT_FOUND,
        };
        self.bytes.extend_from_slice(first.as_bytes());
        self.bytes.extend_from_slice(self.date.last().as_bytes());
    }

    pub(super) fn take(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.bytes)
    }
}
