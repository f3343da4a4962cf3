//! Chunks that the writer of a stream sends itself, while the connection has nothing else to send.
//!
//! To wake the task of a connection, and to go through hyper, takes nearly as long again as the kernel does for a short write.

use std::collections::VecDeque;
use std::io::{self, Write};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use bytes::{Buf, Bytes};
use parking_lot::Mutex;
use tokio::io::AsyncWrite;

use super::{JOINED, Sending, State};
use crate::http::pipe::{Outlet, Sent};

impl Outlet for Mutex<State> {
    fn send(&self, chunks: &VecDeque<Bytes>) -> Sent {
        // The task of the connection takes this lock before that of the pipe, which is held here.
        let Some(mut state) = self.try_lock() else { return Sent::Nothing };
        JOINED.with_borrow_mut(|joined| {
            joined.clear();
            for chunk in chunks {
                // RFC 9112, section 7.1. Memory takes all that is written to it.
                let _ = write!(joined, "{:X}\r\n", chunk.len());
                joined.extend_from_slice(chunk);
                joined.extend_from_slice(b"\r\n");
            }
            match state.transport.write_at_once(joined) {
                0 => Sent::Nothing,
                all if all == joined.len() => Sent::All,
                some => {
                    state.owed = Bytes::copy_from_slice(&joined[some..]);
                    Sent::Begun
                }
            }
        })
    }
}

impl State {
    /// Sends the rest of what the writer of a stream has begun to send: nothing else may come in between.
    pub(super) fn poll_owed(&mut self, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        while !self.owed.is_empty() && self.sending == Sending::Open {
            let written = Pin::new(&mut self.transport).poll_write(context, &self.owed);
            match ready!(self.written(context, written, self.owed.len()))? {
                0 => return Poll::Ready(Err(io::ErrorKind::WriteZero.into())),
                bytes => self.owed.advance(bytes),
            }
        }
        Poll::Ready(Ok(()))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use futures::FutureExt;
    use tokio::io::{AsyncRead, AsyncWriteExt, ReadBuf};

    use super::*;
    use crate::http::peer::{Peer, Transport};
    use crate::http::{Limits, pipe};

    const FRAMED: &[u8] = b"3\r\none\r\n3\r\ntwo\r\n";

    /// Takes so many bytes at once, and two in each usual write.
    struct Narrow {
        at_once: usize,
        sent: Arc<Mutex<Vec<u8>>>,
    }

    impl Narrow {
        fn take(&self, bytes: &[u8], most: usize) -> usize {
            let taken = &bytes[..most.min(bytes.len())];
            self.sent.lock().extend_from_slice(taken);
            taken.len()
        }
    }

    impl Transport for Narrow {
        fn reset(&self) {}

        fn poll_first_byte(&self, _: &mut Context<'_>) -> Poll<()> {
            Poll::Pending
        }

        fn unread_bytes_max(&self) -> usize {
            0
        }

        fn write_at_once(&self, bytes: &[u8]) -> usize {
            self.take(bytes, self.at_once)
        }
    }

    impl AsyncRead for Narrow {
        fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, _: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
            Poll::Pending
        }
    }

    impl AsyncWrite for Narrow {
        fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
            Poll::Ready(Ok(self.take(bytes, 2)))
        }

        fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Ok(()))
        }

        fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
            Poll::Ready(Ok(()))
        }
    }

    #[tokio::test]
    async fn what_was_begun_is_sent_before_anything_else() {
        for at_once in 1..FRAMED.len() {
            for then in ["write", "flush", "shutdown"] {
                let sent = Arc::default();
                let mut peer = Peer::new(Narrow { at_once, sent: Arc::clone(&sent) }, &Limits::default());
                let ((writer, mut reader), exchange) = (pipe(100), peer.exchange());
                exchange.streams(reader.watch(), true);
                assert!(reader.read().now_or_never().is_none());
                peer.flush().await.unwrap();
                assert!(writer.write_all(["one", "two"].map(Bytes::from)));
                assert!(writer.write_all([Bytes::from("three")]));
                assert_eq!(*sent.lock(), FRAMED[..at_once]);
                assert_eq!(reader.read().await, Some(Ok(Bytes::from("three"))));
                let (done, after) = match then {
                    "write" => (peer.write_all(b"more").await, &b"more"[..]),
                    "flush" => (peer.flush().await, &b""[..]),
                    _ => (peer.shutdown().await, &b""[..]),
                };
                done.unwrap();
                assert_eq!(*sent.lock(), [FRAMED, after].concat(), "{at_once} bytes, then {then}");
            }
        }
    }
}
