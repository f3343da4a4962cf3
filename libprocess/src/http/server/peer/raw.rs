//! Direct access to the socket of a connection.

use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use super::{Peer, Transport};

/// A handle to a connection's socket that has no timeouts and hides no errors.
#[derive(Clone)]
pub(crate) struct RawStream(Peer);

impl Peer {
    pub(in crate::http) fn raw(&self) -> RawStream {
        RawStream(self.clone())
    }
}

impl RawStream {
    /// Makes the subsequent close reset the connection and discard unsent data.
    pub(crate) fn reset(&self) {
        self.0.reset();
    }

    /// Closes the socket, although other handles exist. All further reads and writes fail.
    pub(crate) fn close(&self) {
        let mut state = self.0.0.lock();
        state.transport = Box::new(Closed);
        state.mark_drained();
    }

    /// Returns the number of bytes that the reader of messages has consumed.
    pub(crate) fn read_bytes(&self) -> u64 {
        self.0.0.lock().read_bytes
    }

    /// Returns whether data has arrived that has not been read.
    pub(crate) fn has_unread(&self) -> bool {
        self.0.0.lock().transport.unread_bytes_max() > 0
    }
}

impl AsyncRead for RawStream {
    fn poll_read(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.0.lock().transport).poll_read(cx, buffer)
    }
}

impl AsyncWrite for RawStream {
    fn poll_write(self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0.0.lock().transport).poll_write(cx, bytes)
    }

    fn poll_flush(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.0.lock().transport).poll_flush(cx)
    }

    fn poll_shutdown(self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0.0.lock().transport).poll_shutdown(cx)
    }
}

/// The replacement of a socket that has been closed.
struct Closed;

fn not_connected<T>() -> Poll<io::Result<T>> {
    Poll::Ready(Err(io::ErrorKind::NotConnected.into()))
}

impl Transport for Closed {
    fn reset(&self) {}

    fn poll_first_byte(&self, _: &mut Context<'_>) -> Poll<()> {
        Poll::Ready(())
    }

    fn unread_bytes_max(&self) -> usize {
        0
    }
}

impl AsyncRead for Closed {
    fn poll_read(self: Pin<&mut Self>, _: &mut Context<'_>, _: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        not_connected()
    }
}

impl AsyncWrite for Closed {
    fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, _: &[u8]) -> Poll<io::Result<usize>> {
        not_connected()
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        not_connected()
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        not_connected()
    }
}
