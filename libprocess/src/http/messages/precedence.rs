//! Order across connections: what a node sent over one that is at its end is delivered before what it sends over
//! the next.
//!
//! When a connection breaks, what it brought may still lie unread here while the next one delivers already. So the
//! first message of a node on a connection waits for all that older ones had brought by then. Those that have
//! nothing unread hold nobody up: a node of C++ libprocess may have several.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::timeout;
use tracing::debug;

use crate::http::server::peer::{Peer, WeakPeer};

/// How long messages wait at most: what is unread may be that of a peer that only says that it is the same node.
const WAIT_MAX: Duration = Duration::from_secs(1);

/// So many connections of one origin are kept in mind, the newest.
const CONNECTIONS_MAX: usize = 64;

/// For so many nodes a connection is kept in mind, the last that it brought messages of. There is one, unless
/// somebody passes on the messages of others.
const NODES_MAX: usize = 8;

/// The connections of a server by whose messages they bring.
#[derive(Default)]
pub(in crate::http) struct Precedence(Mutex<State>);

#[derive(Default)]
struct State {
    by_origin: HashMap<Origin, VecDeque<Connection>>,
    /// How many there have been.
    connections: u64,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
enum Origin {
    /// Of a connection that has brought nothing yet: the next messages of any node there may be older.
    Machine(IpAddr),
    /// What the PIDs of the senders say, for one machine each: whoever only says that he is a node that runs elsewhere
    /// is not to hold up its messages.
    Node(IpAddr, SocketAddr),
}

struct Connection {
    number: u64,
    peer: WeakPeer,
}

/// The place of one connection among the others.
pub(in crate::http) struct Place {
    precedence: Arc<Precedence>,
    number: u64,
    peer: WeakPeer,
    machine: IpAddr,
    /// Where it is kept in mind.
    origins: Mutex<VecDeque<Origin>>,
}

impl Precedence {
    /// Gives a new connection its place, behind all others.
    pub(in crate::http) fn place(self: &Arc<Self>, peer: &Peer, machine: IpAddr) -> Place {
        let (origin, peer) = (Origin::Machine(machine), peer.downgrade());
        let mut state = self.0.lock();
        state.connections += 1;
        let number = state.connections;
        state.add(origin, Connection { number, peer: peer.clone() });
        drop(state);
        Place { precedence: Arc::clone(self), number, peer, machine, origins: Mutex::new([origin].into()) }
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

    /// Those of an origin that are older than the one with this number.
    fn older(&self, origin: Origin, number: u64) -> impl Iterator<Item = WeakPeer> {
        let connections = self.by_origin.get(&origin).into_iter().flatten();
        connections.filter(move |other| other.number < number).map(|other| other.peer.clone())
    }
}

impl Place {
    /// To be waited for before a message of this node is delivered: the first time that takes until all is
    /// delivered, or dropped, that older connections have brought of the node by now, or a second at most.
    pub(in crate::http) async fn follow(&self, node: SocketAddr) {
        // What is left unread is looked at without the lock: there the last of a connection may be dropped.
        let older = self.enter(node);
        let unread: Vec<_> = older.iter().filter_map(WeakPeer::unread).collect();
        if unread.is_empty() {
            return;
        }
        let read = async {
            for unread in unread {
                let _ = unread.await; // Fails when it is read.
            }
        };
        if timeout(WAIT_MAX, read).await.is_err() {
            debug!(%node, "not waiting any longer for what older connections have brought");
        }
    }

    /// Has the connection be known as one of a node, and gives the older ones, if it was not known so before.
    fn enter(&self, node: SocketAddr) -> Vec<WeakPeer> {
        let (machine, node) = (Origin::Machine(self.machine), Origin::Node(self.machine, node));
        let mut origins = self.origins.lock();
        if origins.contains(&node) {
            return Vec::new();
        }
        let mut state = self.precedence.0.lock();
        let older = state.older(machine, self.number).chain(state.older(node, self.number)).collect();
        if origins.len() == NODES_MAX || origins.front() == Some(&machine) {
            origins.pop_front().into_iter().for_each(|origin| state.remove(origin, self.number));
        }
        origins.push_back(node);
        state.add(node, Connection { number: self.number, peer: self.peer.clone() });
        older
    }

    /// The connection asks for something, and need not be waited for unless it has brought messages before.
    pub(in crate::http) fn asks(&self) {
        let machine = Origin::Machine(self.machine);
        let mut origins = self.origins.lock();
        if origins.front() == Some(&machine) {
            origins.clear();
            self.precedence.0.lock().remove(machine, self.number);
        }
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut state = self.precedence.0.lock();
        self.origins.get_mut().drain(..).for_each(|origin| state.remove(origin, self.number));
    }
}

#[cfg(test)]
mod tests;
