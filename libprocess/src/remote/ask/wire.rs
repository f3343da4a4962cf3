//! The wire format of remote asks. Integers are big-endian, and every body starts with a 16-byte token.
//!
//! | Message name | Rest of the body |
//! |---|---|
//! | `libprocess.ask.Request` | timeout in milliseconds (8 bytes), name length (4 bytes), name, payload |
//! | `libprocess.ask.Reply` | status (1 byte), then the payload for status 0 and an error text otherwise |
//! | `libprocess.ask.Cancel` | nothing |
//!
//! Two bits of a request say what happens when its caller [goes away](IfGone):
//!
//! | Highest bit of the token | Highest bit of the timeout | Meaning |
//! |---|---|---|
//! | 1 | 1 | `Skip` |
//! | 1 | 0 | `Interrupt` |
//! | 0 | 1 | `Run` |
//! | 0 | 0 | `Skip`, from a caller of release 0.1 |
//!
//! A receiver of release 0.1 takes the first bit for a part of the token, and returns it in the reply. It lets a
//! started handler finish if the second bit is set. A timeout with all bits set counts as one without that bit.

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

const IS_CANCELABLE: Token = 1 << 127;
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
    pub(super) if_gone: IfGone,
    pub(super) name: Bytes,
    pub(super) payload: Bytes,
}

/// What happens to a request whose caller has dropped it, has timed out or is disconnected.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum IfGone {
    /// It is skipped if it is still queued. A handler that has started finishes, unless its author allows
    /// interruptions.
    Skip,
    /// A handler that has started is also interrupted.
    Interrupt,
    /// Only its timeout skips it, and nothing interrupts its handler.
    Run,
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
    let is_cancelable = match message {
        Message::Request(request) => request.if_gone != IfGone::Run,
        Message::Reply(_) => false,
        Message::Cancel => true,
    };
    body.put_u128(if is_cancelable { token | IS_CANCELABLE } else { token });
    match message {
        Message::Request(EncodedRequest { timeout, if_gone, name, payload }) => {
            let millis = timeout.as_nanos().div_ceil(1_000_000).try_into().unwrap_or(u64::MAX);
            let flag = if *if_gone == IfGone::Interrupt { 0 } else { RUNS_TO_COMPLETION };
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
        AskError::Abandoned | AskError::Timeout | AskError::ConnectionLost | AskError::Resolve(_) => (1, ""),
        AskError::NoSuchProcess => (2, ""),
        AskError::Overloaded => (3, ""),
        AskError::ShuttingDown => (4, ""),
        AskError::NoHandler(name) => (5, name.as_str()),
        AskError::InvalidRequest(cause) => (6, cause.as_str()),
        AskError::InvalidReply(cause) => (7, cause.as_str()),
        AskError::Failed(cause) => (8, cause.as_str()),
        AskError::NotSent(cause) => (9, cause.as_str()),
        AskError::StartFailed(cause) => (10, cause.as_str()),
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
        9 => AskError::NotSent(text),
        10 => AskError::StartFailed(text),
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
            let if_gone = match (token & IS_CANCELABLE != 0, runs_to_completion) {
                (true, true) | (false, false) => IfGone::Skip,
                (true, false) => IfGone::Interrupt,
                (false, true) => IfGone::Run,
            };
            let length =
                usize::try_from(body.try_get_u32().ok()?).ok().filter(|length| *length <= body.len())?;
            let name = body.split_to(length);
            Message::Request(EncodedRequest { timeout, if_gone, name, payload: body })
        }
        REPLY => Message::Reply(match body.try_get_u8().ok()? {
            0 => Ok(body),
            status => Err(decode_error(status, &body)),
        }),
        _ => Message::Cancel,
    };
    Some((token & !IS_CANCELABLE, message))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn request_has_the_documented_layout_and_truncation_is_rejected() {
        let request = Message::Request(EncodedRequest {
            timeout: Duration::from_millis(5),
            if_gone: IfGone::Skip,
            name: "ab".into(),
            payload: "c".into(),
        });
        let (name, body) = encode(7, &request);
        assert_eq!(body, [&[0x80][..], &[0; 14], &[7, 0x80], &[0; 6], &[5, 0, 0, 0, 2], b"abc"].concat());
        for length in 0..body.len() - 1 {
            assert_eq!(decode(name, Bytes::copy_from_slice(&body[..length])), None, "{length}");
        }
        assert_eq!(decode(name, body.into()), Some((7, request)));
    }

    fn request(timeout: Duration, if_gone: IfGone) -> Vec<u8> {
        let request = EncodedRequest { timeout, if_gone, name: "a".into(), payload: "".into() };
        encode(7, &Message::Request(request)).1
    }

    fn rule_of(body: Vec<u8>) -> IfGone {
        match decode(REQUEST, body.into()) {
            Some((_, Message::Request(request))) => request.if_gone,
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn rule_survives_any_timeout() {
        for timeout in [Duration::ZERO, Duration::from_secs(5), Duration::MAX] {
            for if_gone in [IfGone::Skip, IfGone::Interrupt, IfGone::Run] {
                assert_eq!(rule_of(request(timeout, if_gone)), if_gone);
            }
        }
    }

    #[test]
    fn caller_of_release_0_1_never_interrupts_a_handler() {
        let old = |timeout: u64| rule_of([&[0; 16][..], &timeout.to_be_bytes(), &[0; 4]].concat());
        assert_eq!([5, u64::MAX].map(old), [IfGone::Skip; 2]);
        assert_eq!(old(5 | 1 << 63), IfGone::Run);
    }

    #[test]
    fn receiver_of_release_0_1_matches_the_cancellation_and_is_understood() {
        let sent = request(Duration::ZERO, IfGone::Skip);
        assert_eq!(encode(7, &Message::Cancel).1, sent[..16]);
        let reply = [&sent[..16], &[0]].concat();
        assert_eq!(decode(REPLY, reply.into()), Some((7, Message::Reply(Ok(Bytes::new())))));
    }

    #[test]
    fn every_status_round_trips() {
        for status in 1..=10 {
            assert_eq!(encode_error(&decode_error(status, b"cause")).0, status);
        }
    }
}
