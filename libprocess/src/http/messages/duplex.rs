//! The receiving half of a connection that carries messages in both directions.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use futures::future::BoxFuture;
use tokio::sync::watch;

use super::{End, Messages, Mode};
use crate::http::server::connection::Server;
use crate::http::server::peer::{Peer, RawStream, Transport};
use crate::http::server::receive::Receiver;
use crate::http::{Arrival, Certificate};
use crate::tls::Session;

/// The recipient id of the messages that manage a duplex connection.
pub(crate) const CONTROL_ID: &str = "__duplex__";

/// Takes over the incoming connections whose first message offers the duplex protocol.
pub(crate) trait DuplexService: Send + Sync {
    fn serve(&self, offer: &str, stream: DuplexStream, session: Option<Session>) -> BoxFuture<'static, ()>;

    /// Reports that a message from `address` has been accepted with this certificate, on any connection.
    fn heard_from(&self, address: SocketAddr, certificate: &Certificate);
}

/// Receives the messages of a duplex connection.
pub(crate) trait DuplexSink: Send + Sync {
    /// Handles a message for [`CONTROL_ID`].
    fn control(&self, name: &str, body: &[u8]);

    /// Returns whether messages with this name bypass the access policy.
    fn is_exempt(&self, name: &str) -> bool;

    fn deliver(&self, arrival: Arrival<'_>);
}

/// A connection whose incoming messages are subject to the limits and the access policy of a server.
pub(crate) struct DuplexStream(pub(in crate::http) Box<Messages>);

impl DuplexStream {
    /// Wraps a connection that this node has opened to `address`.
    pub(crate) fn outgoing(
        server: &Arc<Server>,
        transport: impl Transport + 'static,
        address: SocketAddr,
        certificate: Option<Arc<Certificate>>,
    ) -> Self {
        let connection = Arc::new(transport.describe(address));
        let peer = Peer::new(transport, &server.limits);
        let position = server.delivery_order.position(&peer, address.ip());
        let receiver =
            Receiver { server: Arc::clone(server), peer, address, position, certificate, connection };
        Self(Box::new(Messages::new(Arc::new(receiver))))
    }

    /// Returns a handle for writing, and for reading what precedes the messages.
    pub(crate) fn raw(&self) -> RawStream {
        self.0.peer.raw()
    }

    /// Returns the other node's certificate, if it has been verified.
    pub(crate) fn certificate(&self) -> Option<Arc<Certificate>> {
        self.0.receiver.certificate.clone()
    }

    /// Delivers messages until the other node closes its side.
    ///
    /// # Errors
    ///
    /// Fails on an I/O error, and at input that is invalid or that the server rejects.
    pub(crate) async fn receive(mut self, sink: Arc<dyn DuplexSink>) -> io::Result<()> {
        self.0.mode = Mode::Duplex(sink);
        self.0.head.accept_any_name();
        // The node closes the connection itself, after its last messages.
        let (_never, mut stopped) = watch::channel(false);
        match self.0.run(&mut stopped).await? {
            End::Closed => Ok(()),
            End::Rejected(_, reason) => Err(io::Error::other(reason)),
            End::Other | End::Stopped | End::Offer(..) => {
                Err(io::Error::other("received an invalid message"))
            }
        }
    }
}
