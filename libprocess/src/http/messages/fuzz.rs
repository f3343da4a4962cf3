//! The message fast path as a target for [`fuzz`](crate::fuzz).

use super::head::{Found, Head, Part};
use crate::http::{Limits, encode_message};

/// A parse result does not change when more input arrives and lies within the input, and encoded messages
/// parse correctly.
pub(crate) fn head(bytes: &[u8]) {
    let limits = Limits { message_bytes_max: 64 << 10, ..Limits::default() };
    let find = |bytes: &[u8]| Head::default().find(bytes, &limits);
    let whole = find(bytes);
    // A parser with a cached head must agree with a fresh one.
    let mut head = Head::default();
    for length in 1..=bytes.len().min(2048) {
        let part = head.find(&bytes[..length], &limits);
        assert_eq!(find(&bytes[..length]), part, "the cached head changed the result at {length}");
        match part {
            Found::Message { ref body, end } => {
                assert!(body.start <= body.end && body.end <= end && end <= length);
                assert_eq!(part, whole, "the message that was complete at {length} changed");
            }
            Found::LargeFirstChunk | Found::Other => {
                assert_eq!(part, whole, "input that was rejected at {length} was later accepted");
            }
            Found::Part(Part::Body { bytes_min, .. }) => {
                assert!(bytes_min > length, "waiting for bytes that have already arrived at {length}")
            }
            Found::Part(Part::Head) => {}
        }
    }
    written(bytes);
}

/// Derives a sender, recipient, name and body from arbitrary bytes, and checks that they round-trip.
fn written(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let mut parts = text.splitn(4, '\n');
    let mut next = || parts.next().unwrap_or_default();
    let (from, id, name, body) = (next(), next(), next(), next());
    let message = encode_message(from, id, name, body.as_bytes());
    let mut head = Head::default();
    if let Found::Message { body: place, end } = head.find(&message, &Limits::default()) {
        assert_eq!((&message[place], end), (body.as_bytes(), message.len()));
        if !id.is_empty() {
            assert_eq!(head.id, id);
        }
    }
}
