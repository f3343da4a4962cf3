//! Message ordering across connections: messages that a node sent on a closing connection are delivered
//! before those that it sends on the next one.
//!
//! When a connection breaks, its messages may still be unread while the next connection is already
//! delivering. The first message from a node on a connection therefore waits for everything that older
//! connections had received by then. Connections with no unread data cause no delay, which matters because a
//! C++ libprocess node may have several open.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::timeout;
use tracing::debug;

use crate::http::server::peer::{Peer, WeakPeer};

/// The maximum delay of a message. The unread data may belong to a peer that only claims to be the same node.
const WAIT_MAX: Duration = Duration::from_secs(1);

/// The maximum number of connections tracked per origin; the newest are kept.
const CONNECTIONS_MAX: usize = 64;

/// The maximum number of nodes tracked per connection; the most recent are kept. A connection carries
/// messages from only one node unless it is a relay.
const NODES_MAX: usize = 8;

/// The connections of a server, indexed by the origin of their messages.
#[derive(Default)]
pub(in crate::http) struct DeliveryOrder(Mutex<State>);

#[derive(Default)]
struct State {
    by_origin: HashMap<Origin, VecDeque<Connection>>,
    /// The number of connections accepted so far.
    connections: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Origin {
    /// A connection that has delivered nothing yet. It may hold older messages from any node at this address.
    Host(IpAddr),
    /// The peer's IP address and the node address in the senders' PIDs. Including the IP address keeps a peer
    /// that impersonates a node on another host from delaying that node's messages.
    Node(IpAddr, SocketAddr),
}

struct Connection {
    number: u64,
    peer: WeakPeer,
}

/// The position of a connection in the delivery order.
pub(in crate::http) struct Position {
    delivery_order: Arc<DeliveryOrder>,
    number: u64,
    peer: WeakPeer,
    peer_ip: IpAddr,
    /// The origins under which the connection is registered.
    origins: Mutex<VecDeque<Origin>>,
}

impl DeliveryOrder {
    /// Registers a new connection after all existing ones.
    pub(in crate::http) fn position(self: &Arc<Self>, peer: &Peer, peer_ip: IpAddr) -> Position {
        let (origin, peer) = (Origin::Host(peer_ip), peer.downgrade());
        let mut state = self.0.lock();
        state.connections += 1;
        let number = state.connections;
        state.add(origin, Connection { number, peer: peer.clone() });
        drop(state);
        Position {
            delivery_order: Arc::clone(self),
            number,
            peer,
            peer_ip,
            origins: Mutex::new([origin].into()),
        }
    }
}

impl State {
    fn add(&mut self, origin: Origin, connection: Connection) {
        let connections = self.by_origin.entry(origin).or_default();
        if connections.len() == CONNECTIONS_MAX {
            connections.pop_front();
        }
        connections.push_back(connection);
    }

    fn remove(&mut self, origin: Origin, number: u64) {
        let Some(connections) = self.by_origin.get_mut(&origin) else { return };
        connections.retain(|connection| connection.number != number);
        if connections.is_empty() {
            self.by_origin.remove(&origin);
        }
    }

    /// Returns the connections of an origin that are older than connection `number`.
    fn older(&self, origin: Origin, number: u64) -> impl Iterator<Item = WeakPeer> {
        let connections = self.by_origin.get(&origin).into_iter().flatten();
        connections.filter(move |other| other.number < number).map(|other| other.peer.clone())
    }
}

impl Position {
    /// Must be awaited before delivering a message from `node`. The first call waits, for at most one second,
    /// until everything that older connections have received from the node so far is delivered or dropped.
    pub(in crate::http) async fn wait_for_older(&self, node: SocketAddr) {
        // Check for unread data outside the lock, because doing so may drop the last reference to a
        // connection.
        let older = self.enter(node);
        let unread: Vec<_> = older.iter().filter_map(WeakPeer::unread).collect();
        if unread.is_empty() {
            return;
        }
        let read = async {
            for unread in unread {
                let _ = unread.await; // Resolves with an error once the data has been read.
            }
        };
        if timeout(WAIT_MAX, read).await.is_err() {
            debug!(%node, "timed out waiting for messages on older connections");
        }
    }

    /// Registers the connection under `node` and returns the older connections, or none if it was already
    /// registered.
    fn enter(&self, node: SocketAddr) -> Vec<WeakPeer> {
        let (peer_ip, node) = (Origin::Host(self.peer_ip), Origin::Node(self.peer_ip, node));
        let mut origins = self.origins.lock();
        if origins.contains(&node) {
            return Vec::new();
        }
        let mut state = self.delivery_order.0.lock();
        let older = state.older(peer_ip, self.number).chain(state.older(node, self.number)).collect();
        if origins.len() == NODES_MAX || origins.front() == Some(&peer_ip) {
            origins.pop_front().into_iter().for_each(|origin| state.remove(origin, self.number));
        }
        origins.push_back(node);
        state.add(node, Connection { number: self.number, peer: self.peer.clone() });
        older
    }

    /// Marks the connection as carrying requests. Other connections need not wait for it, unless it has
    /// already delivered messages.
    pub(in crate::http) fn mark_as_requests(&self) {
        let peer_ip = Origin::Host(self.peer_ip);
        let mut origins = self.origins.lock();
        if origins.front() == Some(&peer_ip) {
            origins.clear();
            self.delivery_order.0.lock().remove(peer_ip, self.number);
        }
    }
}

impl Drop for Position {
    fn drop(&mut self) {
        let mut state = self.delivery_order.0.lock();
        self.origins.get_mut().drain(..).for_each(|origin| state.remove(origin, self.number));
    }
}

#[cfg(test)]
mod tests;
