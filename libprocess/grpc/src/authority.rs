//! Workaround for clients that send a Unix socket path as `:authority`, as grpc-go did for years (csi-sanity
//! 5.0, for example).
//!
//! A path is not a valid authority, and h2 resets such streams before the application sees them. A Unix
//! socket needs no authority, so the field is renamed to `user-agent` as it is read. That changes one byte,
//! and because both names are ten characters long, the HPACK tables of both peers (RFC 7541) stay in sync. A
//! pseudo-header must not follow a regular header, so only the fourth field is renamed.
//!
//! The gRPC C core, which grpcio uses, sends the path in the second field, with `%2F` for slashes and without
//! Huffman coding. In that case each `%` is replaced with a dash, which yields a valid host name.

use std::io::{self, IoSlice};
use std::iter::successors;
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::UnixStream;
use tonic::transport::server::Connected;

const PREFACE_BYTES: usize = 24;
const FRAME_HEAD_BYTES: usize = 9;
const HEADERS: u8 = 1;
const PADDED_OR_PRIORITY: u8 = 0x28;

/// The first byte of an HPACK literal with incremental indexing and this indexed name.
const AUTHORITY: u8 = 0x40 | 1;
const USER_AGENT: u8 = 0x40 | 58;

/// The start of an `:authority` field with a literal name.
const LITERAL_AUTHORITY: &[u8] = b"\x40\x0a:authority";

/// The maximum number of header bytes to scan for the start of the fourth field.
const SEEN_MAX: usize = 512;

/// An incremental scanner of a client's HTTP/2 frames, independent of read boundaries.
struct Frames {
    /// The number of upcoming bytes to pass through unexamined.
    skip: usize,
    /// The bytes of the current frame received so far.
    seen: Vec<u8>,
}

impl Frames {
    fn new() -> Self {
        Self { skip: PREFACE_BYTES, seen: Vec::new() }
    }

    fn pass(&mut self, mut bytes: &mut [u8]) {
        loop {
            let skipped = self.skip.min(bytes.len());
            self.skip -= skipped;
            let Some((byte, rest)) = bytes[skipped..].split_first_mut() else { return };
            self.scan_byte(byte);
            bytes = rest;
        }
    }

    fn scan_byte(&mut self, byte: &mut u8) {
        let fields = self.seen.get(FRAME_HEAD_BYTES..);
        let (before, begun) = successors(fields, |fields| after_field(fields)).enumerate().last().unzip();
        let is_fourth = before == Some(3);
        if is_fourth && *byte == AUTHORITY {
            *byte = USER_AGENT;
        } else if *byte == b'%' && begun.is_some_and(is_in_plain_authority) {
            *byte = b'-';
        }
        self.seen.push(*byte);
        let Some((&[high, middle, low, kind, flags, ..], fields)) =
            self.seen.split_first_chunk::<FRAME_HEAD_BYTES>()
        else {
            return;
        };
        let left = u32::from_be_bytes([0, high, middle, low]) as usize - fields.len();
        let is_plain = kind == HEADERS && flags & PADDED_OR_PRIORITY == 0;
        if is_fourth || !is_plain || left == 0 || fields.len() >= SEEN_MAX {
            self.skip = left;
            self.seen.clear();
        }
    }
}

/// Returns the bytes after the first field, if that field is complete and either indexed or added to the
/// table.
fn after_field(fields: &[u8]) -> Option<&[u8]> {
    match fields {
        [0x80..=0xfe, rest @ ..] | [0xff, 0..=0x7f, rest @ ..] => Some(rest),
        [0x41..=0x7e, value @ ..] => after_text(value),
        [0x40, name @ ..] => after_text(after_text(name)?),
        _ => None,
    }
}

/// Returns the bytes after an HPACK string, if the string is complete and its length takes at most two bytes.
fn after_text(bytes: &[u8]) -> Option<&[u8]> {
    match bytes {
        [0x7f | 0xff, more @ 0..=0x7f, rest @ ..] => rest.get(0x7f + usize::from(*more)..),
        [] | [0x7f | 0xff, ..] => None,
        [length, rest @ ..] => rest.get(usize::from(length & 0x7f)..),
    }
}

/// Returns whether the next byte of this field belongs to an authority value that is not Huffman-coded.
fn is_in_plain_authority(begun: &[u8]) -> bool {
    matches!(begun.strip_prefix(LITERAL_AUTHORITY), Some([0..=0x7e, ..] | [0x7f, 0..=0x7f, ..]))
}

/// A client connection that tolerates a socket path as `:authority`.
pub(crate) struct AnyAuthority(UnixStream, Frames);

impl AnyAuthority {
    pub(crate) fn new(stream: UnixStream) -> Self {
        Self(stream, Frames::new())
    }
}

impl Connected for AnyAuthority {
    type ConnectInfo = <UnixStream as Connected>::ConnectInfo;

    fn connect_info(&self) -> Self::ConnectInfo {
        self.0.connect_info()
    }
}

impl AsyncRead for AnyAuthority {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        let before = buffer.filled().len();
        ready!(Pin::new(&mut self.0).poll_read(cx, buffer))?;
        self.1.pass(&mut buffer.filled_mut()[before..]);
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for AnyAuthority {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write_vectored(cx, parts)
    }

    fn is_write_vectored(&self) -> bool {
        self.0.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_authority_in_fourth_field_is_renamed_for_any_read_size() {
        let frame = |kind, bytes: &[u8]| [&[0, 0, bytes.len() as u8, kind, 4, 0, 0, 0, 1], bytes].concat();
        let fourth = |name| [0x83, 0x86, 0x45, 2, b'/', AUTHORITY, name, 1, b'/'];
        let connection = |name| {
            let third = frame(HEADERS, &[0x83, 0x86, AUTHORITY, 1, b'h', 0x84]);
            let (data, request) = (frame(0, &fourth(AUTHORITY)), frame(HEADERS, &fourth(name)));
            [vec![1; PREFACE_BYTES], frame(4, &[]), request.clone(), data, third, request].concat()
        };
        for size in 1..120 {
            let (mut bytes, mut frames) = (connection(AUTHORITY), Frames::new());
            bytes.chunks_mut(size).for_each(|read| frames.pass(read));
            assert_eq!(bytes, connection(USER_AGENT), "in reads of {size}");
        }
    }

    #[test]
    fn escaped_path_becomes_a_host_name_and_nothing_else_changes() {
        // Both lengths contain the byte `%`: one is encoded in one byte, the other in two.
        for (length, letters) in [(&b"%"[..], 37), (b"\x7f%", 127 + 37)] {
            let connection = |sign: u8| {
                let path = [&b"\x40\x05:path\x02/%"[..], LITERAL_AUTHORITY, length, &vec![sign; letters]];
                let fields = [&path.concat()[..], b"\x83\x86\x40\x01%\x01%"].concat();
                let head = vec![0, 0, fields.len() as u8, HEADERS, 4, 0, 0, 0, 1];
                [vec![1; PREFACE_BYTES], head, fields].concat()
            };
            let mut bytes = connection(b'%');
            Frames::new().pass(&mut bytes);
            assert_eq!(bytes, connection(b'-'));
        }
    }
}
