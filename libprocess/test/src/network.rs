//! The network between the nodes of a simulation.
//!
//! It models how `libprocess::remote` behaves over TCP. A node has at most one connection to each address,
//! which carries messages in order in one direction. A lost packet delays everything behind it on the
//! connection. Nothing crosses a cut direction: sent messages are held and delivered when the cut heals,
//! unless the connection times out first. A connection needs both directions to be established and to stay
//! alive: without acknowledgments it breaks, even if every message arrives.
//!
//! When a connection breaks, a prefix of the messages in flight may still arrive, even after messages sent on
//! the next connection.
//!
//! It carries messages, not bytes: framing has its own tests, and a simulated message costs only a copy.

mod connection;
mod cuts;
mod nic;

use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::net::SocketAddr;
use std::ops::Range;
use std::time::Duration;

use bytes::Bytes;
use libprocess::remote::Port;
use libprocess::{Time, Upid};

use crate::NodeId;
use crate::world::World;

pub(crate) use nic::Nic;

/// The network conditions from one node to another.
#[derive(Debug, Clone, PartialEq)]
pub struct Conditions {
    /// The one-way latency, chosen at random for each message.
    pub latency: Range<Duration>,
    /// The probability of packet loss. A loss delays that message and those behind it by at least 200 ms.
    /// Eight consecutive losses break the connection.
    pub loss: f64,
    /// The connection timeout: how long a connection survives without acknowledgments.
    pub patience: Range<Duration>,
}

impl Default for Conditions {
    /// Returns a latency of 0.5 to 5 ms, no packet loss, and a connection timeout of 5 to 60 seconds.
    fn default() -> Self {
        Self {
            latency: Duration::from_micros(500)..Duration::from_millis(5),
            loss: 0.0,
            patience: Duration::from_secs(5)..Duration::from_secs(60),
        }
    }
}

/// One incarnation of a node, from a start to a crash.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Incarnation {
    pub(crate) node: NodeId,
    pub(crate) number: u32,
}

/// A scheduled network event.
pub(crate) enum Event {
    /// A connection attempt succeeds or fails.
    Handshake(u64),
    /// The next message arrives.
    Arrival(u64),
    /// The connection times out, if the cut is still in place.
    Timeout { connection: u64, cut: u64 },
    /// The sender learns that the receiver has terminated.
    Reset(u64),
    /// The connection breaks.
    Break(u64),
}

/// A notification to deliver to a node after the world's lock is released.
pub(crate) enum Arrival {
    Message {
        node: NodeId,
        port: Port,
        message: Message,
    },
    Disconnected {
        node: NodeId,
        port: Port,
        peer: SocketAddr,
    },
    /// Nothing has been sent on the connection.
    Refused {
        node: NodeId,
        port: Port,
        peer: SocketAddr,
    },
}

impl Arrival {
    pub(crate) fn node(&self) -> NodeId {
        let (Self::Message { node, .. } | Self::Disconnected { node, .. } | Self::Refused { node, .. }) =
            self;
        *node
    }
}

pub(crate) struct Message {
    pub(crate) from: Upid,
    pub(crate) to: Upid,
    pub(crate) name: String,
    pub(crate) body: Bytes,
    /// The arrival time, if the message is in flight.
    arrives: Option<Time>,
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (from, to) = (self.from.id(), self.to.id());
        let (bytes, digest) = (self.body.len(), crate::trace::digest(&self.body));
        write!(f, "{from} {to} {} {bytes} {digest:016x}", self.name)
    }
}

#[derive(Default)]
pub(crate) struct Network {
    hosts: Vec<Host>,
    by_address: BTreeMap<SocketAddr, NodeId>,
    connections: BTreeMap<u64, Connection>,
    connection_count: u64,
    /// The connection on which a node sends to an address.
    current: BTreeMap<(NodeId, SocketAddr), u64>,
    /// The directions that are cut, each with the ID of its cut.
    cuts: BTreeMap<(NodeId, NodeId), u64>,
    cut_count: u64,
    conditions: Conditions,
    conditions_between: BTreeMap<(NodeId, NodeId), Conditions>,
}

struct Host {
    name: String,
    address: SocketAddr,
    /// The incarnation number and port of the running node, if any.
    up: Option<(u32, Port)>,
}

struct Connection {
    from: Incarnation,
    to_address: SocketAddr,
    to: Option<NodeId>,
    stage: Stage,
    began: Time,
    messages: VecDeque<Message>,
    bytes: usize,
    /// The number of messages in flight.
    sent: usize,
    last_arrival: Time,
    /// Whether delivery is waiting for a cut to heal.
    stalled: bool,
    /// Whether a cut has blocked the reset from the terminated receiver.
    reset_blocked: bool,
    /// Whether it continues a connection that may have delivered messages.
    is_replacement: bool,
}

/// The state of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    Connecting,
    /// Connected to this incarnation of the receiver.
    Open(u32),
    /// The receiver has terminated, and the sender has not been notified yet.
    Dead,
    /// The sender has stopped using it, but messages in flight may still arrive.
    Tail(u32),
}

impl Network {
    pub(crate) fn host_name(&self, node: NodeId) -> &str {
        self.hosts.get(node.index()).map_or("?", |host| &host.name)
    }
}

impl World {
    /// Registers a machine that is not running a node yet.
    pub(crate) fn add_host(&mut self, name: &str, address: SocketAddr) -> NodeId {
        let node = NodeId::new(self.network.hosts.len());
        self.network.hosts.push(Host { name: name.to_owned(), address, up: None });
        self.network.by_address.insert(address, node);
        node
    }

    pub(crate) fn host_name(&self, node: NodeId) -> &str {
        self.network.host_name(node)
    }

    /// Connects a node that has started to the network.
    fn attach(&mut self, incarnation: Incarnation, port: Port) {
        if let Some(host) = self.network.hosts.get_mut(incarnation.node.index()) {
            host.up = Some((incarnation.number, port));
        }
    }

    fn is_up(&self, incarnation: Incarnation) -> bool {
        self.port(incarnation).is_some()
    }

    fn port(&self, incarnation: Incarnation) -> Option<&Port> {
        let (number, port) = self.network.hosts.get(incarnation.node.index())?.up.as_ref()?;
        (*number == incarnation.number).then_some(port)
    }

    /// Disconnects a node that is about to crash, so that nothing more it sends is delivered.
    pub(crate) fn silence(&mut self, node: NodeId) {
        let up = self.network.hosts.get(node.index()).and_then(|host| host.up.as_ref());
        if let Some(number) = up.map(|(number, _)| *number) {
            self.detach(Incarnation { node, number }, false);
        }
    }

    /// Disconnects a node. After a graceful shutdown, its messages in flight are still delivered.
    pub(crate) fn detach(&mut self, incarnation: Incarnation, graceful: bool) {
        if !self.is_up(incarnation) {
            return;
        }
        if let Some(host) = self.network.hosts.get_mut(incarnation.node.index()) {
            host.up = None;
        }
        let numbers: Vec<u64> = self.network.connections.keys().copied().collect();
        for number in numbers {
            let Some(connection) = self.network.connections.get(&number) else { continue };
            let (from, to, stage) = (connection.from, connection.to, connection.stage);
            let receives = to == Some(incarnation.node);
            match stage {
                _ if from == incarnation && graceful => self.abandon(number),
                _ if from == incarnation => drop(self.break_connection(number, "gone")),
                Stage::Open(receiver_incarnation)
                    if receives && receiver_incarnation == incarnation.number =>
                {
                    self.kill(number)
                }
                Stage::Tail(receiver_incarnation)
                    if receives && receiver_incarnation == incarnation.number =>
                {
                    self.lose(number)
                }
                _ => {}
            }
        }
    }

    /// Records a connection event in the trace.
    fn trace_connection(&mut self, number: u64, what: fmt::Arguments<'_>) {
        let since_start = self.since_start();
        let Some(trace) = &mut self.trace else { return };
        let Some(connection) = self.network.connections.get(&number) else { return };
        let from = self.network.host_name(connection.from.node);
        match connection.to {
            Some(to) => {
                let to = self.network.host_name(to);
                trace.add(since_start, format_args!("{from}>{to}#{number} {what}"));
            }
            None => {
                let to = connection.to_address;
                trace.add(since_start, format_args!("{from}>{to}#{number} {what}"));
            }
        }
    }

    fn conditions(&self, from: NodeId, to: NodeId) -> &Conditions {
        self.network.conditions_between.get(&(from, to)).unwrap_or(&self.network.conditions)
    }

    pub(crate) fn set_conditions(&mut self, conditions: Conditions) {
        self.network.conditions = conditions;
        self.network.conditions_between.clear();
    }

    pub(crate) fn set_conditions_between(&mut self, from: NodeId, to: NodeId, conditions: Conditions) {
        self.network.conditions_between.insert((from, to), conditions);
    }

    fn latency(&mut self, from: NodeId, to: NodeId) -> Duration {
        let range = self.conditions(from, to).latency.clone();
        self.random_duration(&range)
    }
}
