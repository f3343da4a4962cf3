//! Messaging and links between processes on different nodes.
//!
//! A node has at most one connection to an address at a time. The connection is opened for the first message
//! or link, and closed some time after its send queue is empty and no links remain. Linked processes are
//! notified when it closes.
//!
//! Messages arrive in the order in which they were sent. A new connection starts to send only after the peer
//! has read everything from the previous one. If the previous connection broke, the peer may still have
//! unread messages from it, and delivers those first.
//!
//! Two nodes share [one connection](crate::guide::remote#one-connection) in both directions, if both can.
//!
//! A [`RemotePid`] sends a typed [`Request`] and waits for its reply.
//!
//! For tests, [`Faults`] drops, delays and duplicates messages between nodes. A custom [`Network`], such as a
//! simulated one, can replace the sockets entirely.

mod ask;
mod attachment;
mod backpressure;
mod duplex;
mod faults;
mod handlers;
mod links;
mod monitors;
mod network;
mod peer;
mod queue;
mod reachability;
mod settings;
mod task;
#[cfg(test)]
mod tests;
mod token;

use std::collections::HashMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

pub(crate) use ask::Caller;
#[cfg(feature = "serde")]
pub use ask::codec::Json;
#[cfg(feature = "prost")]
pub use ask::codec::Protobuf;
pub use ask::codec::{Codec, Request};
pub use ask::error::AskError;
pub use ask::raw::{Admission, RawRequest};
pub use ask::remote_pid::RemotePid;
use ask::wire::is_ask_message;
use bytes::Bytes;
use duplex::{Channel, DirectWrite, Duplex};
pub use faults::{Direction, Fault, Faults, InFlightMessage, Rule};
use network::CustomNetwork;
pub use network::{Network, Port};
use parking_lot::Mutex;
use peer::{ALL_PENDING_BYTES_MAX, Outgoing, Peer, Stage};
pub(crate) use settings::Settings;
use task::Task;
use tokio::sync::watch;
use tracing::warn;

use crate::http::{AccessPolicy, OptionalHeaders};
use crate::http::{MESSAGE_BYTES_MAX, encode_with};
use crate::pid::Hook;
use crate::tls::Tls;
use crate::{Clock, Node, Upid, open_files, trace};

/// The time for which a node that is shutting down waits for queued messages to be sent. This is real time,
/// because the peer does not follow the node's clock.
const CLOSE_WAIT_MAX: Duration = Duration::from_secs(1);

/// A body of at least this size is encoded before taking the lock that blocks other senders, and is not
/// copied again.
const LONG_BODY_BYTES_MIN: usize = 16 << 10;

/// The maximum number of connections examined when looking for one to evict.
const EVICTION_SCAN_MAX: usize = 1024;

pub(crate) struct Remote {
    transport: Transport,
    /// The fault injection rules, and the clock for their delays.
    faults: Option<(Faults, Clock)>,
    tokens: token::Tokens,
    outgoing: ask::client::OutgoingAsks,
    incoming: ask::server::IncomingAsks,
    routers: ask::raw::Routers,
    asks_pid: OnceLock<Upid>,
}

/// The transport for messages and links.
#[derive(Clone)]
pub(crate) enum Transport {
    Sockets(Arc<Sockets>),
    Custom(Arc<CustomNetwork>),
}

enum WeakTransport {
    Sockets(Weak<Sockets>),
    Custom(Weak<CustomNetwork>),
}

/// The connections of a node.
pub(crate) struct Sockets {
    runtime: tokio::runtime::Handle,
    tls: Option<Tls>,
    policy: Option<Arc<dyn AccessPolicy>>,
    peers: Mutex<Peers>,
    /// The address to connect to in place of an advertised one.
    routes: Mutex<HashMap<SocketAddr, SocketAddr>>,
    /// The total number of bytes queued for all peers.
    pending_bytes: Arc<AtomicUsize>,
    duplex: Option<Duplex>,
    /// The same for the replies that wait in duplex connections.
    reply_bytes: Arc<AtomicUsize>,
    /// Each connection's task holds a receiver, which is notified when the node shuts down.
    tasks: watch::Sender<()>,
}

/// The purpose of a connection. Links take priority over messages, which untrusted peers can trigger.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Purpose {
    Link,
    Message,
}

/// The side on whose behalf a connection is watched.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Owner {
    Local,
    /// A process on the remote node.
    Remote,
}

#[derive(Default)]
struct Peers {
    by_address: HashMap<SocketAddr, Peer>,
    incoming: duplex::Incoming,
    connections: u64,
    closed: bool,
    /// Whether the warning about the connection limit has been logged.
    is_full: bool,
}

impl Transport {
    fn sockets(
        tls: Option<Tls>,
        policy: Option<Arc<dyn AccessPolicy>>,
        duplex: Option<Duplex>,
        closed: bool,
    ) -> Self {
        Self::Sockets(Arc::new(Sockets {
            runtime: tokio::runtime::Handle::current(),
            tls,
            policy,
            peers: Mutex::new(Peers { closed, ..Peers::default() }),
            routes: Mutex::default(),
            pending_bytes: Arc::default(),
            duplex,
            reply_bytes: Arc::default(),
            tasks: watch::Sender::new(()),
        }))
    }

    #[inline]
    fn send(&self, via: Option<&Arc<Channel>>, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        match (self, via) {
            (Self::Sockets(sockets), Some(channel)) => sockets.reply(channel, from, to, name, body),
            (Self::Sockets(sockets), None) => {
                _ = sockets.send(Purpose::Message, from, to, name, body, |_| ())
            }
            (Self::Custom(custom), _) => custom.send(from, to, name, body),
        }
    }

    fn downgrade(&self) -> WeakTransport {
        match self {
            Self::Sockets(sockets) => WeakTransport::Sockets(Arc::downgrade(sockets)),
            Self::Custom(custom) => WeakTransport::Custom(Arc::downgrade(custom)),
        }
    }
}

impl WeakTransport {
    fn upgrade(&self) -> Option<Transport> {
        match self {
            Self::Sockets(sockets) => sockets.upgrade().map(Transport::Sockets),
            Self::Custom(custom) => custom.upgrade().map(Transport::Custom),
        }
    }
}

impl Remote {
    fn new(transport: Transport, faults: Option<(Faults, Clock)>) -> Self {
        let tokens = token::Tokens::new(match &transport {
            Transport::Sockets(_) => None,
            Transport::Custom(custom) => custom.network.incarnation(),
        });
        Self {
            transport,
            faults,
            tokens,
            outgoing: Default::default(),
            incoming: Default::default(),
            routers: Default::default(),
            asks_pid: OnceLock::new(),
        }
    }

    /// Attaches a custom network to its node.
    ///
    /// # Errors
    ///
    /// Returns an error if the network rejects the node.
    pub(crate) fn start(&self, node: &Node) -> std::io::Result<()> {
        match &self.transport {
            Transport::Sockets(_) => Ok(()),
            Transport::Custom(custom) => custom.start(Port::new(node.address(), node.downgrade())),
        }
    }

    /// Sends a message. A reply uses `via`, the duplex connection of its request, while that is open.
    fn send_via(&self, via: Option<&Arc<Channel>>, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        if body.len() > MESSAGE_BYTES_MAX {
            warn!(name, to = %to, bytes = body.len(), "dropping message that exceeds the maximum message size");
            return;
        }
        let Some((faults, clock)) = &self.faults else {
            return self.transport.send(via, from, to, name, body);
        };
        match faults.apply(&InFlightMessage { direction: Direction::Sent, from, to, name, body }) {
            None => self.transport.send(via, from, to, name, body),
            Some(Fault::Drop) => {}
            Some(Fault::Duplicate) => {
                self.transport.send(via, from, to, name, body);
                self.transport.send(via, from, to, name, body);
            }
            Some(Fault::Delay(wait)) => {
                let (from, to, name, body) = (from.clone(), to.clone(), name.to_owned(), body.to_vec());
                let (transport, via) = (self.transport.downgrade(), via.cloned());
                let origin = trace::origin();
                clock.after(wait, move || {
                    let _there = origin.as_deref().map(trace::Origin::enter);
                    if let Some(transport) = transport.upgrade() {
                        transport.send(via.as_ref(), &from, &to, &name, &body);
                    }
                });
            }
        }
    }

    /// Registers a hook to be called when the connection to `address` closes, or calls it immediately if no
    /// connection is possible. Returns whether it was registered.
    fn watch(&self, address: SocketAddr, number: u64, owner: Owner, hook: Hook) -> bool {
        match &self.transport {
            Transport::Sockets(sockets) => sockets.watch(address, number, owner, hook),
            Transport::Custom(custom) => custom.watch(address, number, hook),
        }
    }

    /// Removes a hook and returns it, unless it has already been called.
    pub(crate) fn unwatch(&self, address: SocketAddr, number: u64) -> Option<Hook> {
        match &self.transport {
            Transport::Sockets(sockets) => sockets.unwatch(address, number),
            Transport::Custom(custom) => custom.unwatch(address, number),
        }
    }

    /// Replaces the connection to an address, if there is one.
    fn reconnect(&self, address: SocketAddr) {
        match &self.transport {
            Transport::Sockets(sockets) => sockets.reconnect(address),
            Transport::Custom(custom) => custom.reconnect(address),
        }
    }
}

impl Sockets {
    fn token(&self, to: SocketAddr) -> Option<String> {
        self.policy.as_ref()?.token(to)
    }

    async fn close(&self) {
        {
            let mut peers = self.peers.lock();
            peers.closed = true;
            peers.by_address.values().for_each(|peer| peer.signals.work.notify_one()); // Skip the idle timeout.
        }
        self.tasks.send_replace(());
        if tokio::time::timeout(CLOSE_WAIT_MAX, self.tasks.closed()).await.is_err() {
            let peers = self.peers.lock();
            peers.by_address.values().for_each(|peer| peer.signals.abort.notify_one());
        }
    }

    /// Queues a message, after calling `prepare` under the same lock. Returns `None` if no connection is possible.
    fn send<R>(
        self: &Arc<Self>,
        purpose: Purpose,
        from: &Upid,
        to: &Upid,
        name: &str,
        body: &[u8],
        prepare: impl FnOnce(&mut Peer) -> R,
    ) -> Option<R> {
        let message = self.encode(from, to.address(), to.id(), name, body);
        let (prepared, disconnected) =
            self.with_peer(to.address(), purpose, |peer| (prepare(peer), peer.enqueue(message)))?;
        self.enforce_queue_limits(to, disconnected);
        Some(prepared)
    }

    /// Sends a reply on the connection of its request.
    fn reply(self: &Arc<Self>, channel: &Arc<Channel>, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        // If the connection also carries the other messages, the reply must stay in their order.
        if channel.is_leased() {
            let message = self.encode(from, channel.address, to.id(), name, body);
            let mut peers = self.peers.lock();
            if let Some(peer) =
                peers.by_address.get_mut(&channel.address).filter(|peer| peer.is_carried_by(channel))
            {
                let disconnected = peer.enqueue(message);
                drop(peers);
                return self.enforce_queue_limits(to, disconnected);
            }
        }
        if !channel.reply(to.id(), name, body) {
            self.send(Purpose::Message, from, to, name, body, |_| ());
        }
    }

    /// Returns the right to write a reply at once, if nothing must precede it.
    fn direct_reply(&self, channel: &Arc<Channel>, body: &[u8]) -> Option<DirectWrite> {
        if channel.is_leased()
            && let Some(peer) =
                self.peers.lock().by_address.get(&channel.address).filter(|peer| peer.is_carried_by(channel))
        {
            return peer.direct_write(body);
        }
        channel.direct_write(body)
    }

    fn encode<'a>(
        &self,
        from: &'a Upid,
        address: SocketAddr,
        to_id: &'a str,
        name: &'a str,
        body: &'a [u8],
    ) -> Outgoing<'a> {
        let trace = trace::outgoing();
        if body.len() < LONG_BODY_BYTES_MIN {
            return Outgoing::Short { from, to_id, name, body, trace };
        }
        let token = self.token(address);
        let headers = OptionalHeaders { trace, token: token.as_deref() };
        Outgoing::Encoded(encode_with(&from.to_string(), to_id, name, body, headers))
    }

    fn enforce_queue_limits(&self, to: &Upid, has_disconnected: bool) {
        if has_disconnected {
            warn!(to = %to, "disconnecting slow peer: send queue is full");
        }
        if self.pending_bytes.load(Ordering::Relaxed) > ALL_PENDING_BYTES_MAX {
            self.disconnect_slowest();
        }
    }

    fn disconnect_slowest(&self) {
        let mut peers = self.peers.lock();
        if self.pending_bytes.load(Ordering::Relaxed) <= ALL_PENDING_BYTES_MAX {
            return; // Another thread has already freed space.
        }
        let slowest = peers.by_address.iter_mut().max_by_key(|(_, peer)| peer.queue.bytes());
        if let Some((address, peer)) = slowest {
            warn!(%address, "total send queue limit reached; disconnecting the peer with the largest queue");
            peer.disconnect();
        }
    }

    /// Runs `f` on the peer at `address`, connecting to it if necessary. Returns `None` if the node is closed
    /// or the connection limit has been reached.
    fn with_peer<R>(
        self: &Arc<Self>,
        address: SocketAddr,
        purpose: Purpose,
        f: impl FnOnce(&mut Peer) -> R,
    ) -> Option<R> {
        let mut peers = self.peers.lock();
        if peers.closed {
            return None;
        }
        if let Some(peer) = peers.by_address.get_mut(&address) {
            return Some(f(peer));
        }
        let mut evicted = None;
        // An incoming connection needs no further file descriptor.
        if peers.by_address.len() >= open_files::for_outgoing() + peers.incoming.proven_count() {
            if !std::mem::replace(&mut peers.is_full, true) {
                warn!(%address, "outgoing connection limit reached; raise the open file limit (ulimit -n)");
            }
            evicted = Some(peers.evict_one(purpose)?);
        } else {
            peers.is_full = false;
        }
        let mut peer = Peer::new(&self.pending_bytes, self.token(address));
        let result = f(&mut peer);
        let task = self.connection(address, peers.next(), &mut peer);
        peers.by_address.insert(address, peer);
        drop(peers);
        if let Some(mut peer) = evicted {
            peer.disconnect();
            peer.end("the connection was closed to make room for another".into());
        }
        self.runtime.spawn(task.run());
        Some(result)
    }

    /// Assigns a new connection to a peer, and returns the task that will open and run it.
    fn connection(self: &Arc<Self>, address: SocketAddr, connection: u64, peer: &mut Peer) -> Task {
        let (predecessor, ends) = peer.connect(connection);
        Task {
            address,
            connection,
            sockets: Arc::clone(self),
            signals: peer.signals.clone(),
            predecessor: Mutex::new(predecessor),
            replaced: Mutex::new(peer.channel.clone().filter(|channel| channel.is_open())),
            _ends: ends,
            _alive: self.tasks.subscribe(),
        }
    }
}

impl Peers {
    /// Evicts a connection to free capacity for another. This is needed because untrusted peers can make this
    /// node connect to many addresses, and need not close their end.
    fn evict_one(&mut self, purpose: Purpose) -> Option<Peer> {
        let is_evictable = |peer: &Peer| match purpose {
            Purpose::Link => !peer.has_local_links(),
            Purpose::Message => !peer.is_linked() && peer.stage == Stage::Closing,
        };
        let found = self.by_address.iter().take(EVICTION_SCAN_MAX).find(|(_, peer)| is_evictable(peer));
        let address = *found?.0;
        self.by_address.remove(&address)
    }

    /// Allocates a connection number.
    fn next(&mut self) -> u64 {
        self.connections += 1;
        self.connections
    }
}

impl Node {
    #[inline]
    pub(crate) fn remote(&self) -> &Remote {
        self.attachment()
    }

    /// Delivers a message from another node. Returns whether the recipient exists.
    pub(crate) fn receive(&self, from: &Upid, id: &str, name: &str, body: Bytes) -> bool {
        self.receive_via(None, from, id, name, body)
    }

    /// Like [`Node::receive`]. `via` is the duplex connection on which the message has arrived, if any.
    fn receive_via(
        &self,
        via: Option<&Arc<Channel>>,
        from: &Upid,
        id: &str,
        name: &str,
        body: Bytes,
    ) -> bool {
        self.prepare_monitors(id);
        let deliver = |body| self.deliver_via(via, from.clone(), id, name, body);
        let Some((faults, clock)) = &self.remote().faults else { return deliver(body) };
        let to = Upid::new(id, self.address());
        match faults.apply(&InFlightMessage {
            direction: Direction::Received,
            from,
            to: &to,
            name,
            body: &body,
        }) {
            None => deliver(body),
            Some(Fault::Drop) => true,
            Some(Fault::Duplicate) => deliver(body.clone()) && deliver(body),
            Some(Fault::Delay(wait)) => {
                let (node, from, name) = (self.downgrade(), from.clone(), name.to_owned());
                let (origin, via) = (trace::origin(), via.cloned());
                clock.after(wait, move || {
                    let _there = origin.as_deref().map(trace::Origin::enter);
                    if let Some(node) = node.upgrade() {
                        node.deliver_via(via.as_ref(), from, to.id(), &name, body);
                    }
                });
                true
            }
        }
    }

    fn deliver_via(&self, via: Option<&Arc<Channel>>, from: Upid, id: &str, name: &str, body: Bytes) -> bool {
        if !is_ask_message(name) {
            return self.deliver(from, id, name.to_owned(), body);
        }
        self.receive_ask_message(Caller { pid: from, via: via.cloned() }, id, name, body);
        true
    }
}
