//! The wire format of remote asks. Integers are big-endian, and every body starts with a 16-byte token.
//!
//! | Message name | Rest of the body |
//! |---|---|
//! | `libprocess.ask.Request` | timeout in milliseconds (8 bytes), name length (4 bytes), name, payload |
//! | `libprocess.ask.Reply` | status (1 byte), then the payload for status 0 and an error text otherwise |
//! | `libprocess.ask.Cancel` | nothing |
//!
//! The highest bit of the timeout asks the receiver to let a started handler finish, unless all bits are set. No
//! cancellation follows such a request. A receiver that does not know the bit sees a timeout that never expires.

use std::time::Duration;

use bytes::{Buf, BufMut, Bytes};

use super::Outcome;
use super::error::AskError;
use crate::http::MESSAGE_BYTES_MAX;
use crate::remote::token::Token;

const REQUEST: &str = "libprocess.ask.Request";
pub(in crate::remote) const REPLY: &str = "libprocess.ask.Reply";
const CANCEL: &str = "libprocess.ask.Cancel";

/// The part of a message that is reserved for the header and the request name.
const HEADER_BYTES_MAX: usize = 1024;
const ERROR_BYTES_MAX: usize = 16 << 10;

const RUNS_TO_COMPLETION: u64 = 1 << 63;
/// The longest timeout, in milliseconds. With the flag, it still has one bit that is not set.
const TIMEOUT_MAX: u64 = RUNS_TO_COMPLETION - 2;

#[derive(Debug, PartialEq)]
pub(super) enum Message {
    Request(EncodedRequest),
    Reply(Outcome),
    Cancel,
}

#[derive(Debug, PartialEq)]
pub(super) struct EncodedRequest {
    pub(super) timeout: Duration,
    /// Whether a handler that has started finishes despite the timeout.
    pub(super) runs_to_completion: bool,
    pub(super) name: Bytes,
    pub(super) payload: Bytes,
}

#[inline]
pub(crate) fn is_ask_message(name: &str) -> bool {
    matches!(name, REQUEST | REPLY | CANCEL)
}

/// Checks that a payload fits in a message.
pub(super) fn payload(encoded: Bytes) -> Result<Bytes, String> {
    let (bytes, limit) = (encoded.len(), MESSAGE_BYTES_MAX - HEADER_BYTES_MAX);
    if bytes > limit { Err(format!("{bytes} bytes exceed the limit of {limit}")) } else { Ok(encoded) }
}

/// Returns the name and body of a message.
pub(super) fn encode(token: Token, message: &Message) -> (&'static str, Vec<u8>) {
    let mut body = Vec::with_capacity(128);
    body.put_u128(token);
    match message {
        Message::Request(EncodedRequest { timeout, runs_to_completion, name, payload }) => {
            let millis = timeout.as_nanos().div_ceil(1_000_000).try_into().unwrap_or(u64::MAX);
            let flag = if *runs_to_completion { RUNS_TO_COMPLETION } else { 0 };
            body.put_u64(millis.min(TIMEOUT_MAX) | flag);
            body.put_u32(name.len() as u32);
            body.put_slice(name);
            body.put_slice(payload);
            (REQUEST, body)
        }
        Message::Reply(outcome) => {
            let (status, rest) = outcome.as_ref().map_or_else(encode_error, |payload| (0, payload));
            body.put_u8(status);
            body.put_slice(rest);
            (REPLY, body)
        }
        Message::Cancel => (CANCEL, body),
    }
}

fn encode_error(error: &AskError) -> (u8, &[u8]) {
    let (status, text) = match error {
        AskError::Abandoned
        | AskError::Timeout
        | AskError::ConnectionLost
        | AskError::Resolve(_)
        | AskError::NotSent(_) => (1, ""),
        AskError::NoSuchProcess => (2, ""),
        AskError::Overloaded => (3, ""),
        AskError::ShuttingDown => (4, ""),
        AskError::NoHandler(name) => (5, name.as_str()),
        AskError::InvalidRequest(cause) => (6, cause.as_str()),
        AskError::InvalidReply(cause) => (7, cause.as_str()),
        AskError::Failed(cause) => (8, cause.as_str()),
    };
    (status, &text.as_bytes()[..text.floor_char_boundary(ERROR_BYTES_MAX)])
}

fn decode_error(status: u8, text: &[u8]) -> AskError {
    let text = String::from_utf8_lossy(text).into_owned();
    match status {
        1 => AskError::Abandoned,
        2 => AskError::NoSuchProcess,
        3 => AskError::Overloaded,
        4 => AskError::ShuttingDown,
        5 => AskError::NoHandler(text),
        6 => AskError::InvalidRequest(text),
        7 => AskError::InvalidReply(text),
        _ => AskError::Failed(text),
    }
}

pub(super) fn decode(name: &str, mut body: Bytes) -> Option<(Token, Message)> {
    let token = body.try_get_u128().ok()?;
    let message = match name {
        REQUEST => {
            let field = body.try_get_u64().ok()?;
            let timeout = Duration::from_millis(field & !RUNS_TO_COMPLETION);
            let runs_to_completion = field & RUNS_TO_COMPLETION != 0 && field != u64::MAX;
            let length =
                usize::try_from(body.try_get_u32().ok()?).ok().filter(|length| *length <= body.len())?;
            let name = body.split_to(length);
            Message::Request(EncodedRequest { timeout, runs_to_completion, name, payload: body })
        }
        REPLY => Message::Reply(match body.try_get_u8().ok()? {
            0 => Ok(body),
            status => Err(decode_error(status, &body)),
        }),
        _ => Message::Cancel,
    };
    Some((token, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_has_the_documented_layout_and_truncation_is_rejected() {
        let request = Message::Request(EncodedRequest {
            timeout: Duration::from_millis(5),
            runs_to_completion: false,
            name: "ab".into(),
            payload: "c".into(),
        });
        let (name, body) = encode(7, &request);
        assert_eq!(body, [&[0; 15][..], &[7], &[0; 7], &[5, 0, 0, 0, 2], b"abc"].concat());
        for length in 0..body.len() - 1 {
            assert_eq!(decode(name, Bytes::copy_from_slice(&body[..length])), None, "{length}");
        }
        assert_eq!(decode(name, body.into()), Some((7, request)));
    }

    #[test]
    fn flag_survives_any_timeout_and_is_not_read_from_a_saturated_one() {
        let flag_of = |body: Vec<u8>| match decode(REQUEST, body.into()) {
            Some((_, Message::Request(request))) => request.runs_to_completion,
            other => panic!("{other:?}"),
        };
        for timeout in [Duration::ZERO, Duration::from_secs(5), Duration::MAX] {
            for runs_to_completion in [false, true] {
                let request =
                    EncodedRequest { timeout, runs_to_completion, name: "a".into(), payload: "".into() };
                assert_eq!(flag_of(encode(7, &Message::Request(request)).1), runs_to_completion);
            }
        }
        assert!(!flag_of([&[0; 16][..], &[0xff; 8], &[0; 4]].concat()));
    }

    #[test]
    fn every_status_round_trips() {
        for status in 1..=8 {
            assert_eq!(encode_error(&decode_error(status, b"cause")).0, status);
        }
    }
}
