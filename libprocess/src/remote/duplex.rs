//! Connections that carry messages in both directions.
//!
//! The node that opens a connection [offers](wire::Offer) the protocol in a header of its first message. A node
//! that does not know the header ignores it. Otherwise it responds with status 101, and then sends messages in
//! the same format instead of responses.
//!
//! The reply to an ask returns on the connection of its request. Any other message uses an incoming connection
//! only if its address is [proven](proof).

mod channel;
mod connection;
mod proof;
mod wire;

use std::hash::{BuildHasher, RandomState};
use std::net::SocketAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

pub(crate) use channel::Channel;
pub(super) use channel::{DirectWrite, Lease, Side};
pub(super) use proof::Incoming;
use wire::Secret;

use super::{Sockets, Transport};
use crate::http::Server;
use crate::node::WeakNode;
use crate::{Node, NodeBuilder};

/// The default of [`NodeBuilder::heartbeat_timeout`].
const HEARTBEAT_TIMEOUT: Duration = Duration::from_secs(20);

/// The range of heartbeat timeouts, whether this node's or those that other nodes announce.
const HEARTBEAT_TIMEOUT_MIN: Duration = Duration::from_millis(100);
const HEARTBEAT_TIMEOUT_MAX: Duration = Duration::from_secs(24 * 60 * 60);

/// The duplex state of a node.
pub(super) struct Duplex {
    heartbeat_timeout: Duration,
    keys: RandomState,
    /// Set when the node starts to serve.
    local: OnceLock<Local>,
}

struct Local {
    address: SocketAddr,
    node: WeakNode,
    server: Arc<Server>,
}

impl Duplex {
    pub(super) fn new(heartbeat_timeout: Option<Duration>) -> Self {
        let heartbeat_timeout = limited(heartbeat_timeout.unwrap_or(HEARTBEAT_TIMEOUT));
        Self { heartbeat_timeout, keys: RandomState::new(), local: OnceLock::new() }
    }

    /// Returns the secret that this node shows only on connections that it opens to `address`.
    fn secret_for(&self, address: SocketAddr) -> Secret {
        let half = |index: u8| Secret::from(self.keys.hash_one((index, address)));
        (half(0) << 64) | half(1)
    }
}

fn limited(heartbeat_timeout: Duration) -> Duration {
    heartbeat_timeout.clamp(HEARTBEAT_TIMEOUT_MIN, HEARTBEAT_TIMEOUT_MAX)
}

impl Sockets {
    fn local(&self) -> Option<(&Duplex, &Local)> {
        let duplex = self.duplex.as_ref()?;
        Some((duplex, duplex.local.get()?))
    }
}

impl NodeBuilder {
    /// Makes this node share one connection, in both directions, with each node that can. This is the
    /// default, so the call only undoes [`simplex`](Self::simplex). The
    /// [guide](crate::guide::remote#one-connection) describes such connections.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    #[doc(alias("bidirectional", "nat"))]
    pub fn duplex(mut self) -> Self {
        self.remote().is_simplex = false;
        self
    }

    /// Makes this node send only on connections that it has opened, as C++ libprocess does. It needs a port
    /// that other nodes can reach, also for replies. There are no heartbeats, so a link to a node that hangs
    /// holds until TCP gives up.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn simplex(mut self) -> Self {
        self.remote().is_simplex = true;
        self
    }

    /// Sets how long a [duplex](Self::duplex) connection may stay silent before it counts as broken, between 100
    /// milliseconds and a day of real time. The default is 20 seconds. The other node sends heartbeats often
    /// enough for this value.
    ///
    /// Heartbeats start when the other node has accepted a connection's first message. Until then, it cannot be told
    /// from a node that does not know them. A [simplex](Self::simplex) node has no heartbeats.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn heartbeat_timeout(mut self, timeout: Duration) -> Self {
        self.remote().heartbeat_timeout = Some(timeout);
        self
    }
}

impl Node {
    /// Returns whether messages to `address` use a [duplex](NodeBuilder::duplex) connection that the other node
    /// has opened. [`Node::connected`] then says nothing about that node's own port, which [`Node::probe`] tests.
    #[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
    pub fn uses_incoming_connection(&self, address: SocketAddr) -> bool {
        let Transport::Sockets(sockets) = &self.remote().transport else { return false };
        let peers = sockets.peers.lock();
        let is_dialed = peers.carrier(address).is_some_and(|channel| channel.side == Side::Outgoing);
        !is_dialed && peers.incoming.proven(address).is_some()
    }

    /// Connects the node's server to its duplex connections, unless it is simplex.
    pub(crate) fn serve_duplex(&self, server: &Arc<Server>) {
        let Transport::Sockets(sockets) = &self.remote().transport else { return };
        let Some(duplex) = &sockets.duplex else { return };
        let local = || Local { address: self.address(), node: self.downgrade(), server: Arc::clone(server) };
        duplex.local.get_or_init(local);
        server.duplex.get_or_init(|| Arc::new(connection::Acceptor(Arc::downgrade(sockets))));
    }
}
