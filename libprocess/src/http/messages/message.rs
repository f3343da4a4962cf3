//! The HTTP wire format of messages between processes.

use std::future::poll_fn;
use std::io::{self, Write};
use std::mem::MaybeUninit;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::task::{Poll, ready};

use bytes::Bytes;
use hyper::header::USER_AGENT;
use hyper::{HeaderMap, Method};
use tokio::io::{AsyncRead, ReadBuf};

use crate::Upid;
use crate::http::target;
use crate::trace::{TRACEPARENT, TraceContext};

/// The header that marks a POST as a message and identifies its sender.
pub(in crate::http) const SENDER: &str = "libprocess-from";

/// The header with the sender's [token](crate::http::AccessPolicy::token).
pub(in crate::http) const TOKEN: &str = "libprocess-token";

/// The headers that C++ libprocess neither sends nor reads.
#[derive(Clone, Copy, Default)]
pub(crate) struct OptionalHeaders<'a> {
    pub(crate) trace: Option<TraceContext>,
    pub(crate) token: Option<&'a str>,
}

/// The `User-Agent` prefix that has the same effect.
pub(in crate::http) const AGENT_PREFIX: &str = "libprocess/";

/// A message from a process on another node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Incoming {
    /// The sender's PID as received, which may not be a valid PID.
    pub from: String,
    /// The id of the recipient process.
    pub id: String,
    /// The name of the message.
    pub name: String,
    /// The message body.
    pub body: Bytes,
}

/// A message from a process on another node, borrowed from the connection's buffers.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Arrival<'a> {
    /// The PID of the sender, or [`Upid::nobody`].
    pub from: &'a Upid,
    /// The sender's PID as received, which may not be a valid PID.
    pub sender: &'a str,
    /// The id of the recipient process.
    pub id: &'a str,
    /// The name of the message.
    pub name: &'a str,
    /// The message body.
    pub body: Bytes,
}

impl From<Arrival<'_>> for Incoming {
    fn from(arrival: Arrival<'_>) -> Self {
        let Arrival { sender, id, name, body, .. } = arrival;
        Self { from: sender.to_owned(), id: id.to_owned(), name: name.to_owned(), body }
    }
}

/// The outcome of delivering a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Delivery {
    /// The message was queued for its process, whether or not that process has a handler for it (202).
    Delivered,
    /// The recipient process does not exist (404).
    NoSuchProcess,
}

/// Returns the sender's PID, if the request is a message.
pub(in crate::http) fn sender(method: &Method, headers: &HeaderMap) -> Option<String> {
    if method != Method::POST {
        return None;
    }
    let text = |value: &hyper::header::HeaderValue| String::from_utf8_lossy(value.as_bytes()).into_owned();
    if let Some(from) = headers.get(SENDER) {
        return Some(text(from));
    }
    let agent = text(headers.get(USER_AGENT)?);
    agent.strip_prefix(AGENT_PREFIX).map(str::to_owned)
}

/// Splits a path into the percent-decoded recipient id and the message name, which is not encoded.
///
/// # Errors
///
/// Returns an error if the id cannot be decoded.
pub(in crate::http) fn receiver(path: &str) -> Result<(String, String), String> {
    let (id, name) = target::split(path);
    let id = target::decode(id)?;
    Ok((id, name.trim_start_matches('/').to_owned()))
}

/// Returns whether the PID `from` contains the peer's IP address.
pub(in crate::http) fn is_from_peer(from: &str, peer: SocketAddr) -> bool {
    let canonical = |ip: IpAddr| ip.to_canonical();
    let address = from.rsplit_once('@').and_then(|(_, address)| address.parse::<SocketAddr>().ok());
    address.is_some_and(|address| canonical(address.ip()) == canonical(peer.ip()))
}

/// Encodes a message from the process `from` (a PID) to the process `to_id` on the node at the other end of a
/// connection.
///
/// For ordinary PIDs, ids and names, the output is byte-identical to that of C++ libprocess. Characters that
/// could end a line or change its meaning are percent-encoded, because PIDs can come from untrusted messages.
///
/// ```
/// let bytes = libprocess::http::encode_message("a(1)@10.0.0.1:5050", "b(1)", "Ping", b"hi");
/// assert!(bytes.starts_with(b"POST /b(1)/Ping HTTP/1.1\r\nUser-Agent: libprocess/a(1)@10.0.0.1:5050\r\n"));
/// assert!(bytes.ends_with(b"\r\n\r\n2\r\nhi\r\n0\r\n\r\n"));
/// ```
pub fn encode_message(from: &str, to_id: &str, name: &str, body: &[u8]) -> Vec<u8> {
    encode_with(from, to_id, name, body, OptionalHeaders::default())
}

/// Encodes a message with an optional trace context.
pub(crate) fn encode_with(
    from: &str,
    to_id: &str,
    name: &str,
    body: &[u8],
    headers: OptionalHeaders<'_>,
) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(message_bytes(from, to_id, name, body));
    append_message(&mut bytes, from, to_id, name, body, headers);
    bytes
}

/// Estimates the encoded size of a message. The actual size is larger only with escaping or a trace context.
pub(crate) fn message_bytes(from: &str, to_id: &str, name: &str, body: &[u8]) -> usize {
    192 + 2 * from.len() + to_id.len() + name.len() + body.len()
}

/// Appends the output of [`encode_message`] to `bytes`, with an optional trace context.
pub(crate) fn append_message(
    bytes: &mut Vec<u8>,
    from: &str,
    to_id: &str,
    name: &str,
    body: &[u8],
    headers: OptionalHeaders<'_>,
) {
    bytes.extend_from_slice(b"POST /");
    escape(bytes, to_id, b"/?#%");
    bytes.push(b'/');
    escape(bytes, name, b"?#");
    bytes.extend_from_slice(b" HTTP/1.1\r\nUser-Agent: libprocess/");
    let begin = bytes.len();
    escape(bytes, from, b"");
    let sender = begin..bytes.len();
    bytes.extend_from_slice(b"\r\nLibprocess-From: ");
    bytes.extend_from_within(sender);
    bytes.extend_from_slice(b"\r\nConnection: Keep-Alive\r\nHost: \r\n");
    if let Some(token) = headers.token {
        bytes.extend_from_slice(b"Libprocess-Token: ");
        escape(bytes, token, b"");
        bytes.extend_from_slice(b"\r\n");
    }
    if let Some(trace) = headers.trace {
        // Writing to a `Vec` cannot fail.
        let _ = write!(bytes, "{TRACEPARENT}: {trace}\r\n");
    }
    if body.is_empty() {
        bytes.extend_from_slice(b"\r\n");
        return;
    }
    bytes.extend_from_slice(b"Transfer-Encoding: chunked\r\n\r\n");
    let places = (0..=body.len().ilog2() / 4).rev();
    bytes.extend(places.map(|place| b"0123456789abcdef"[(body.len() >> (4 * place)) & 15]));
    bytes.extend_from_slice(b"\r\n");
    bytes.extend_from_slice(body);
    bytes.extend_from_slice(b"\r\n0\r\n\r\n");
}

/// Appends `text`, percent-encoding the special characters and everything other than visible ASCII.
fn escape<const N: usize>(bytes: &mut Vec<u8>, text: &str, special: &[u8; N]) {
    // Branch-free, so that the compiler can vectorize the check.
    let is_plain =
        |byte: &u8| special.iter().fold(byte.is_ascii_graphic(), |plain, other| plain & (other != byte));
    if text.as_bytes().iter().fold(true, |plain, byte| plain & is_plain(byte)) {
        bytes.extend_from_slice(text.as_bytes());
        return;
    }
    for byte in text.bytes() {
        if is_plain(&byte) {
            bytes.push(byte);
        } else {
            let _ = write!(bytes, "%{byte:02X}");
        }
    }
}

/// The read size for responses.
const RESPONSE_BUFFER_BYTES: usize = 16 << 10;

/// Reads and discards the responses to messages until the peer closes the connection.
///
/// # Errors
///
/// Returns the I/O error if the connection does not close cleanly.
pub async fn drain(mut reader: impl AsyncRead + Unpin) -> io::Result<()> {
    poll_fn(|context| {
        // The buffer is on the stack, so an idle connection holds none.
        let mut responses = [const { MaybeUninit::uninit() }; RESPONSE_BUFFER_BYTES];
        loop {
            let mut responses = ReadBuf::uninit(&mut responses);
            ready!(Pin::new(&mut reader).poll_read(context, &mut responses))?;
            if responses.filled().is_empty() {
                return Poll::Ready(Ok(()));
            }
        }
    })
    .await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn empty_body_has_no_length_headers() {
        let bytes = encode_message("a(1)@127.0.0.1:5050", "b(1)", "Pong", b"");
        let expected = "POST /b(1)/Pong HTTP/1.1\r\nUser-Agent: libprocess/a(1)@127.0.0.1:5050\r\n\
            Libprocess-From: a(1)@127.0.0.1:5050\r\nConnection: Keep-Alive\r\nHost: \r\n\r\n";
        assert_eq!(String::from_utf8(bytes).unwrap(), expected);
    }

    #[test]
    fn trace_context_adds_one_header() {
        let traced = |body| {
            let trace = TraceContext::root();
            let header = format!("{TRACEPARENT}: {trace}\r\n");
            let bytes = encode_with(
                "a(1)@127.0.0.1:5050",
                "b(1)",
                "Ping",
                body,
                OptionalHeaders { trace: Some(trace), token: None },
            );
            String::from_utf8(bytes).unwrap().replacen(&header, "", 1)
        };
        for body in [&b""[..], b"hi"] {
            assert_eq!(
                traced(body).into_bytes(),
                encode_message("a(1)@127.0.0.1:5050", "b(1)", "Ping", body)
            );
        }
    }

    #[test]
    fn chunk_size_is_lower_case_hex() {
        let bytes = encode_message("a@127.0.0.1:1", "b", "M", &[7; 0xabc]);
        let text = String::from_utf8_lossy(&bytes);
        assert!(text.contains("\r\n\r\nabc\r\n\x07"), "{text}");
    }

    #[test]
    fn forged_names_cannot_inject_headers() {
        let bytes = encode_message("a\r\nX: y@h:1", "b c/d\r\n", "n\r\nY: z?q", b"");
        let text = String::from_utf8(bytes).unwrap();
        assert!(text.starts_with("POST /b%20c%2Fd%0D%0A/n%0D%0AY:%20z%3Fq HTTP/1.1\r\n"), "{text}");
        assert_eq!(text.matches("\r\n").count(), 6, "{text}");
    }

    #[test]
    fn recipient_id_round_trips() {
        let bytes = encode_message("a@h:1", "100%/(1)", "n", b"");
        let text = String::from_utf8(bytes).unwrap();
        let path = text.split(' ').nth(1).unwrap();
        assert_eq!(receiver(path), Ok(("100%/(1)".to_owned(), "n".to_owned())));
    }

    #[test]
    fn peer_is_compared_by_ip_only() {
        let peer: SocketAddr = "127.0.0.1:4711".parse().unwrap();
        assert!(is_from_peer("a@127.0.0.1:5", peer));
        assert!(is_from_peer("a@b@127.0.0.1:5", "[::ffff:127.0.0.1]:1".parse().unwrap()));
        for from in ["a@10.1.2.3:5", "garbage", "a@", "a@localhost:5", ""] {
            assert!(!is_from_peer(from, peer), "{from}");
        }
    }
}
