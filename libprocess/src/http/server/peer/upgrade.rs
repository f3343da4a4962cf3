//! Connections that a service has taken over after a protocol upgrade, such as WebSocket.

use std::convert::Infallible;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::sync::oneshot;

use super::{Peer, Transport, WeakPeer};

/// The state of an upgraded connection.
#[derive(Default)]
pub(super) struct Upgrade {
    /// The tasks that use the connection. Closing a socket does not wake them.
    pub(super) reader: Option<Waker>,
    pub(super) writer: Option<Waker>,
    /// Dropped with the connection.
    alive: Option<oneshot::Sender<Infallible>>,
}

/// The server's handle to an upgraded connection. Dropping it closes the connection.
pub(in crate::http) struct Upgraded {
    peer: WeakPeer,
    released: oneshot::Receiver<Infallible>,
}

impl Peer {
    /// Ends the timeout for request heads, and stops hiding write errors.
    pub(in crate::http) fn upgrade(&self) {
        self.0.lock().upgrade = Some(Box::default());
    }

    /// Returns the server's handle, if the connection has been upgraded.
    pub(in crate::http) fn upgraded(&self) -> Option<Upgraded> {
        let mut state = self.0.lock();
        let upgrade = state.upgrade.as_mut()?;
        let (alive, released) = oneshot::channel();
        upgrade.alive = Some(alive);
        Some(Upgraded { peer: self.downgrade(), released })
    }
}

impl Upgraded {
    /// Waits until the service has dropped the connection.
    pub(in crate::http) async fn released(mut self) {
        let _ = (&mut self.released).await;
    }
}

impl Drop for Upgraded {
    fn drop(&mut self) {
        let Some(peer) = self.peer.0.upgrade() else { return };
        let mut state = peer.lock();
        state.transport = Box::new(Closed);
        let users = state.upgrade.as_mut().map(|upgrade| [upgrade.reader.take(), upgrade.writer.take()]);
        drop(state);
        users.into_iter().flatten().flatten().for_each(Waker::wake);
    }
}

/// Replaces the socket of a connection that the server has closed.
struct Closed;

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
        Poll::Ready(Ok(()))
    }
}

impl AsyncWrite for Closed {
    fn poll_write(self: Pin<&mut Self>, _: &mut Context<'_>, _: &[u8]) -> Poll<io::Result<usize>> {
        Poll::Ready(Err(io::Error::new(io::ErrorKind::BrokenPipe, "the server has closed the connection")))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}
