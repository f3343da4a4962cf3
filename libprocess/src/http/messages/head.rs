//! Message framing: finds message boundaries in the bytes of a connection.

use std::ops::Range;

use httparse::{Header, Status};

use super::{PUSHBACK_BYTES_MAX, message};
use crate::http::Limits;
use crate::trace::{TRACEPARENT, TraceContext};

/// The prefix of every plain message.
const REQUEST_PREFIX: &[u8] = b"POST /";

/// Real message heads are far shorter than this.
const HEAD_BYTES_MAX: usize = 4096;

const HEADERS_MAX: usize = 32;

/// The terminator of a chunk-size line; `BODY_END` follows the only chunk of a body.
const LINE_END: &[u8] = b"\r\n";
const BODY_END: &[u8] = b"\r\n0\r\n\r\n";

/// The maximum length of a chunk-size line.
const CHUNK_LINE_BYTES_MAX: usize = 16;

/// The most recently parsed message head.
///
/// Consecutive messages from a sender usually have byte-identical heads, in which case parsing is skipped.
#[derive(Default)]
pub(super) struct Head {
    bytes: Vec<u8>,
    pub(super) from: String,
    /// The id of the recipient.
    pub(super) id: String,
    pub(super) name: String,
    pub(super) token: Option<String>,
    /// The trace context of the message.
    pub(super) trace: Option<TraceContext>,
    /// The value of the header that offers the duplex protocol.
    pub(super) offer: Option<String>,
    framing: Framing,
    /// Whether no HTTP server takes over at a head that is long or has unusual characters.
    accepts_any_name: bool,
}

/// The way that the body's length is specified.
#[derive(Default, Clone, Copy, PartialEq, Eq, Debug)]
enum Framing {
    #[default]
    Empty,
    Length(usize),
    Chunked,
}

/// The result of parsing the start of a buffer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum Found {
    /// A complete message. Its other fields are in the [`Head`].
    Message { body: Range<usize>, end: usize },
    /// A prefix of a possible message.
    Part(Part),
    /// A chunk that is not the only one of its message, and is too large to hand to the HTTP server.
    LargeFirstChunk,
    /// Anything else: a request, or a message with framing or compression that nodes do not use.
    Other,
}

/// The extent of an incomplete message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Head,
    /// The head and part of the body. The complete message has at least `bytes_min` bytes, including the
    /// head.
    Body {
        head_bytes: usize,
        bytes_min: usize,
    },
}

impl Head {
    /// Accepts every head that a node can send, within the server's limits.
    #[cfg_attr(not(feature = "remote"), allow(dead_code))] // Only duplex connections use it.
    pub(super) fn accept_any_name(&mut self) {
        self.accepts_any_name = true;
    }

    /// Parses the start of `bytes`.
    pub(super) fn find(&mut self, bytes: &[u8], limits: &Limits) -> Found {
        if self.bytes.is_empty() || !bytes.starts_with(&self.bytes) {
            match self.read(bytes, limits) {
                Read::Whole => {}
                Read::Part => return Found::Part(Part::Head),
                Read::Other => return Found::Other,
            }
        }
        let head = self.bytes.len();
        match self.framing {
            Framing::Empty => Found::Message { body: head..head, end: head },
            Framing::Length(length) => found(bytes, head, head, length, 0),
            Framing::Chunked => find_chunk(bytes, head, limits.message_bytes_max),
        }
    }

    fn read(&mut self, bytes: &[u8], limits: &Limits) -> Read {
        if !matches_prefix(bytes, REQUEST_PREFIX) {
            return Read::Other;
        }
        let mut headers = [const { std::mem::MaybeUninit::uninit() }; HEADERS_MAX];
        let mut request = httparse::Request::new(&mut []);
        let bytes_max = if self.accepts_any_name { limits.head_bytes_max } else { HEAD_BYTES_MAX };
        let length = match request.parse_with_uninit_headers(bytes, &mut headers) {
            Ok(Status::Complete(length)) if length <= bytes_max => length,
            Ok(Status::Partial) if bytes.len() < bytes_max => return Read::Part,
            _ => return Read::Other,
        };
        if request.version != Some(1) || request.headers.len() > limits.headers_max {
            return Read::Other;
        }
        let (Some(path), Some(head)) = (request.path, bytes.get(..length)) else { return Read::Other };
        let Some(parsed) = MessageHeaders::by(request.headers) else { return Read::Other };
        let Some(from) = parsed.from() else { return Read::Other };
        let Some(framing) = parsed.framing().filter(|it| it.fits(limits.message_bytes_max)) else {
            return Read::Other;
        };
        if !self.accepts_any_name && !path.bytes().all(is_plain) {
            return Read::Other;
        }
        let Ok((id, name)) = message::receiver(path) else { return Read::Other };
        (self.id, self.name, self.framing) = (id, name, framing);
        self.token = parsed.token.and_then(|it| std::str::from_utf8(it).ok()).map(str::to_owned);
        self.offer = parsed.offer.map(|offer| String::from_utf8_lossy(offer).into_owned());
        self.trace = parsed.trace();
        self.from.clear();
        self.from.push_str(from);
        self.bytes.clear();
        self.bytes.extend_from_slice(head);
        Read::Whole
    }
}

/// The result of parsing a head.
enum Read {
    Whole,
    Part,
    Other,
}

/// The headers that are relevant to a message.
#[derive(Default)]
struct MessageHeaders<'a> {
    sender: Option<&'a [u8]>,
    agent: Option<&'a [u8]>,
    token: Option<&'a [u8]>,
    offer: Option<&'a [u8]>,
    length: Option<&'a [u8]>,
    chunked: bool,
    traces: Traces<'a>,
}

/// The `traceparent` headers of a message.
#[derive(Default)]
enum Traces<'a> {
    #[default]
    None,
    One(&'a [u8]),
    Several,
}

impl<'a> Traces<'a> {
    fn add(&mut self, text: &'a [u8]) {
        *self = if matches!(self, Self::None) { Self::One(text) } else { Self::Several };
    }
}

impl<'a> MessageHeaders<'a> {
    /// Returns `None` if a header requires handling that the fast path does not implement.
    fn by(headers: &[Header<'a>]) -> Option<Self> {
        let mut parsed = Self::default();
        for header in headers {
            let is = |name: &str| header.name.eq_ignore_ascii_case(name);
            match header.name.len() {
                15 if is(message::SENDER) => parsed.sender = parsed.sender.or(Some(header.value)),
                10 if is("user-agent") => parsed.agent = parsed.agent.or(Some(header.value)),
                11 if is(TRACEPARENT) => parsed.traces.add(header.value),
                10 if is("connection") && !header.value.eq_ignore_ascii_case(b"keep-alive") => return None,
                14 if is("content-length") && parsed.length.replace(header.value).is_some() => return None,
                17 if is("transfer-encoding") => {
                    if parsed.chunked || !header.value.eq_ignore_ascii_case(b"chunked") {
                        return None;
                    }
                    parsed.chunked = true;
                }
                16 if is(message::TOKEN) && parsed.token.replace(header.value).is_some() => return None,
                17 if is("libprocess-duplex") => parsed.offer = Some(header.value),
                6 if is("expect") || is("origin") => return None,
                7 if is("upgrade") || is("trailer") => return None,
                16 if is("content-encoding") => return None,
                _ if crate::http::inbound::is_forwarding_header(header.name) => return None,
                _ => {}
            }
        }
        Some(parsed)
    }

    /// Returns the sender's PID, if this is a message.
    fn from(&self) -> Option<&'a str> {
        let from = match self.sender {
            Some(sender) => sender,
            None => self.agent?.strip_prefix(message::AGENT_PREFIX.as_bytes())?,
        };
        std::str::from_utf8(from).ok()
    }

    /// Returns the trace context, if there is exactly one `traceparent` header.
    fn trace(&self) -> Option<TraceContext> {
        match self.traces {
            Traces::One(text) => TraceContext::from_bytes(text),
            Traces::None | Traces::Several => None,
        }
    }

    fn framing(&self) -> Option<Framing> {
        match (self.length, self.chunked) {
            (None, false) => Some(Framing::Empty),
            (None, true) => Some(Framing::Chunked),
            (Some(length), false) if length.iter().all(u8::is_ascii_digit) => {
                std::str::from_utf8(length).ok()?.parse().ok().map(Framing::Length)
            }
            (Some(_), _) => None,
        }
    }
}

impl Framing {
    fn fits(self, bytes_max: usize) -> bool {
        !matches!(self, Self::Length(length) if length > bytes_max)
    }
}

/// Returns whether a byte may appear in a path whose only special characters are `/` and `%`.
fn is_plain(byte: u8) -> bool {
    byte.is_ascii_alphanumeric() || b"/%-._~!$&'()*+,;=:@".contains(&byte)
}

/// Returns whether `bytes` and `whole` match up to the length of the shorter one.
fn matches_prefix(bytes: &[u8], whole: &[u8]) -> bool {
    bytes.iter().zip(whole).all(|(byte, wanted)| byte == wanted)
}

/// Finds a chunked body of at most one chunk, followed by the terminating chunk.
fn find_chunk(bytes: &[u8], head: usize, bytes_max: usize) -> Found {
    let rest = bytes.get(head..).unwrap_or_default();
    let part = |bytes_min| Found::Part(Part::Body { head_bytes: head, bytes_min });
    let digits = rest.iter().take_while(|byte| byte.is_ascii_hexdigit()).count();
    if digits > CHUNK_LINE_BYTES_MAX {
        return Found::Other;
    }
    let (number, line_end) = rest.split_at_checked(digits).unwrap_or_default();
    if line_end.len() < LINE_END.len() && matches_prefix(line_end, LINE_END) {
        return part(bytes.len() + 1);
    }
    let number = std::str::from_utf8(number).ok().and_then(|text| usize::from_str_radix(text, 16).ok());
    let Some(length) = number.filter(|length| *length <= bytes_max && line_end.starts_with(LINE_END)) else {
        return Found::Other;
    };
    let start = head + digits + LINE_END.len();
    if length > 0 {
        return found(bytes, head, start, length, BODY_END.len());
    }
    // An empty body: only the terminating chunk.
    match bytes.get(start..).unwrap_or_default() {
        rest if rest.starts_with(LINE_END) => {
            Found::Message { body: start..start, end: start + LINE_END.len() }
        }
        rest if matches_prefix(rest, LINE_END) => part(bytes.len() + 1),
        _ => Found::Other,
    }
}

/// Finds a body of `length` bytes at `start`, followed by `end_bytes` bytes of [`BODY_END`].
fn found(bytes: &[u8], head_bytes: usize, start: usize, length: usize, end_bytes: usize) -> Found {
    let body = start..start.saturating_add(length);
    let end = body.end.saturating_add(end_bytes);
    let behind = bytes.get(body.end..).unwrap_or_default();
    if end_bytes > 0 && !matches_prefix(behind, BODY_END) {
        return if length > PUSHBACK_BYTES_MAX { Found::LargeFirstChunk } else { Found::Other };
    }
    if bytes.len() < end {
        return Found::Part(Part::Body { head_bytes, bytes_min: end });
    }
    Found::Message { body, end }
}

#[cfg(test)]
mod tests;
