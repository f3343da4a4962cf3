//! The extension point for custom networks.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;

use crate::node::WeakNode;
use crate::pid::{AnyProcess, Hook, Hooks, Link, call_hooks};
use crate::{Exit, Upid};

/// A custom transport that replaces sockets for a node's messages and links. It lets a simulator control
/// latency, message loss and connection failures.
///
/// Pass it to [`NodeBuilder::network`](crate::NodeBuilder::network). As with sockets, there is at most one
/// connection to an address at a time. It is opened for the first message or link, and preserves message
/// order. The node tracks the linked processes; the network only needs to know that a connection is required.
///
/// Its methods are called on the thread of the process that sends or links, and must not block. They must not
/// call the [`Port`] synchronously either: events for the node must be delivered later, as they would be from
/// a socket.
///
/// ```
/// use std::net::SocketAddr;
/// use std::sync::{Arc, Mutex};
///
/// use libprocess::remote::{Network, Port};
/// use libprocess::{Node, Upid};
///
/// /// Records messages instead of sending them.
/// #[derive(Default)]
/// struct Recorder(Mutex<Vec<String>>);
///
/// impl Network for Recorder {
///     fn start(&self, _port: Port) -> std::io::Result<()> {
///         Ok(())
///     }
///     fn send(&self, _from: &Upid, to: &Upid, name: &str, _body: &[u8]) {
///         self.0.lock().unwrap().push(format!("{name} to {to}"));
///     }
///     fn connect(&self, _to: SocketAddr) {}
///     fn reconnect(&self, _to: SocketAddr) {}
///     fn close(&self) {}
/// }
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// let notes = Arc::new(Recorder::default());
/// let node =
///     Node::builder().bind("10.0.0.1:5050".parse().unwrap()).network(notes.clone()).start().await?;
/// let (from, to) = (Upid::new("a", node.address()), "b@10.0.0.2:5050".parse().unwrap());
/// node.send_raw(&from, &to, "Hello", Vec::new());
/// assert_eq!(*notes.0.lock().unwrap(), ["Hello to b@10.0.0.2:5050"]);
/// # std::io::Result::Ok(()) }).unwrap();
/// ```
pub trait Network: Send + Sync + 'static {
    /// Called when the node has started and is ready to receive messages through `port`.
    ///
    /// # Errors
    ///
    /// An error, such as an address that is already in use, prevents the node from starting.
    fn start(&self, port: Port) -> io::Result<()>;

    /// Sends a message to a process on another node. Delivery is not acknowledged.
    fn send(&self, from: &Upid, to: &Upid, name: &str, body: &[u8]);

    /// Called for the first link to a process at this address. The network must open a connection if there is
    /// none, and keep it open. If the connection fails or breaks, it must call [`Port::disconnected`] once.
    fn connect(&self, to: SocketAddr);

    /// Replaces the connection to this address, if there is one, without notifying the node.
    fn reconnect(&self, to: SocketAddr);

    /// Called when the last link to a process at this address has been removed.
    fn release(&self, to: SocketAddr) {
        let _ = to;
    }

    /// Resolves the host name of a [`RemotePid`](super::RemotePid). By default, no name is known.
    fn resolve(&self, host: &str) -> Option<IpAddr> {
        let _ = host;
        None
    }

    /// Returns the seed of the ids of remote asks and monitors, or `None` to make them random. A simulator should
    /// return a different number for each start of a node, and a network between real machines `None`.
    ///
    /// With the default, 0, monitors have the same ids in every run. The ids of asks are random, so that a restarted
    /// node takes no reply of its predecessor. With a paused clock or a custom scheduler, they depend on the time
    /// and the request instead.
    fn incarnation(&self) -> Option<u64> {
        Some(0)
    }

    /// Called when the node shuts down. Its connections should close once all queued messages have been sent.
    fn close(&self);
}

/// The handle through which a [`Network`] delivers events to its node. It does not keep the node alive.
#[derive(Clone)]
pub struct Port {
    address: SocketAddr,
    node: WeakNode,
}

impl Port {
    pub(crate) fn new(address: SocketAddr, node: WeakNode) -> Self {
        Self { address, node }
    }

    /// Returns the address at which other nodes reach this node.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Delivers a message to the node. Returns whether the recipient exists.
    pub fn deliver(&self, from: &Upid, id: &str, name: &str, body: Bytes) -> bool {
        self.node.upgrade().is_some_and(|node| node.receive(from, id, name, body))
    }

    /// Reports that the connection to an address broke or could not be established. All processes linked to
    /// processes at that address receive exit notifications.
    pub fn disconnected(&self, from: SocketAddr) {
        if let Some(node) = self.node.upgrade()
            && let super::Transport::Custom(custom) = &node.remote().transport
        {
            custom.disconnected(from);
        }
    }

    /// Like [`Port::disconnected`], if nothing has been sent to the address since the last such report, because no
    /// connection could be established. Asks can then [say so](super::AskError::NotSent).
    pub fn refused(&self, by: SocketAddr) {
        if let Some(node) = self.node.upgrade()
            && let super::Transport::Custom(custom) = &node.remote().transport
        {
            node.fail_unsent_asks(&custom.hook_numbers(by));
            custom.disconnected(by);
        }
    }
}

impl fmt::Debug for Port {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Port").field(&self.address).finish()
    }
}

/// A custom network and the links that use it.
pub(crate) struct CustomNetwork {
    pub(super) network: Arc<dyn Network>,
    links: Mutex<Links>,
}

/// Ordered by address, so that exit notifications are deterministic.
#[derive(Default)]
struct Links {
    by_address: BTreeMap<SocketAddr, AddressLinks>,
    closed: bool,
}

/// The links and hooks that need the connection to an address.
#[derive(Default)]
struct AddressLinks {
    /// Keyed by (link target, linking process).
    linkers: BTreeMap<(Upid, Upid), Arc<dyn AnyProcess>>,
    hooks: Hooks,
}

impl AddressLinks {
    fn is_needed(&self) -> bool {
        !(self.linkers.is_empty() && self.hooks.is_empty())
    }
}

impl CustomNetwork {
    pub(super) fn new(network: Arc<dyn Network>) -> Self {
        Self { network, links: Mutex::default() }
    }

    pub(super) fn start(&self, port: Port) -> io::Result<()> {
        self.network.start(port)
    }

    pub(super) fn send(&self, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
        self.network.send(from, to, name, body);
    }

    pub(super) fn link(&self, pid: &Upid, linker: Arc<dyn AnyProcess>) -> Link {
        let key = (pid.clone(), linker.shared().upid().clone());
        let first = {
            let mut links = self.links.lock();
            if links.closed {
                return Link::Gone;
            }
            let there = links.by_address.entry(pid.address()).or_default();
            if there.linkers.contains_key(&key) {
                return Link::Known;
            }
            let first = !there.is_needed();
            there.linkers.insert(key, linker);
            first
        };
        if first {
            self.network.connect(pid.address());
        }
        Link::Set
    }

    pub(super) fn unlink(&self, pid: &Upid, linker: &Upid) {
        let key = (pid.clone(), linker.clone());
        drop(self.take(pid.address(), |there| there.linkers.remove(&key)));
    }

    /// Registers a hook to be called when the connection to `address` closes, or calls it immediately if no
    /// connection is possible. Returns whether it was registered.
    pub(super) fn watch(&self, address: SocketAddr, number: u64, hook: Hook) -> bool {
        let first = {
            let mut links = self.links.lock();
            if links.closed {
                drop(links);
                hook(Exit::ConnectionLost);
                return false;
            }
            let there = links.by_address.entry(address).or_default();
            let first = !there.is_needed();
            there.hooks.insert(number, hook);
            first
        };
        if first {
            self.network.connect(address);
        }
        true
    }

    /// Removes a hook and returns it, unless it has already been called.
    pub(super) fn unwatch(&self, address: SocketAddr, number: u64) -> Option<Hook> {
        self.take(address, |there| there.hooks.remove(&number))
    }

    /// Removes a link or hook, and releases the connection if it was the last. The caller must drop the
    /// result without holding a lock, because it may be the last reference to a process.
    fn take<T>(&self, address: SocketAddr, remove: impl FnOnce(&mut AddressLinks) -> Option<T>) -> Option<T> {
        let mut links = self.links.lock();
        let there = links.by_address.get_mut(&address)?;
        let removed = remove(there);
        let last = removed.is_some() && !there.is_needed();
        if last {
            links.by_address.remove(&address);
        }
        drop(links);
        if last {
            self.network.release(address);
        }
        removed
    }

    pub(super) fn reconnect(&self, address: SocketAddr) {
        if !self.links.lock().closed {
            self.network.reconnect(address);
        }
    }

    pub(super) fn close(&self) {
        let links = {
            let mut links = self.links.lock();
            links.closed = true;
            std::mem::take(&mut links.by_address)
        };
        drop(links); // The linking processes have already terminated.
        self.network.close();
    }

    fn hook_numbers(&self, address: SocketAddr) -> Vec<u64> {
        let links = self.links.lock();
        links.by_address.get(&address).map(|there| there.hooks.keys().copied().collect()).unwrap_or_default()
    }

    fn disconnected(&self, from: SocketAddr) {
        let Some(AddressLinks { linkers, hooks }) = self.links.lock().by_address.remove(&from) else {
            return;
        };
        linkers.into_iter().for_each(|((pid, _), linker)| linker.exited(pid));
        call_hooks(hooks, &Exit::ConnectionLost);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Context, Node, Process};

    /// A network that records the calls made to it.
    #[derive(Default)]
    struct Recorder {
        calls: Mutex<Vec<String>>,
        port: Mutex<Option<Port>>,
    }

    impl Recorder {
        fn note(&self, call: impl Into<String>) {
            self.calls.lock().push(call.into());
        }

        fn port(&self) -> Port {
            self.port.lock().clone().expect("the node has started")
        }
    }

    impl Network for Recorder {
        fn start(&self, port: Port) -> io::Result<()> {
            *self.port.lock() = Some(port);
            Ok(())
        }

        fn send(&self, from: &Upid, to: &Upid, name: &str, body: &[u8]) {
            self.note(format!("{name} {} {} {}", from.id(), to.id(), body.len()));
        }

        fn connect(&self, to: SocketAddr) {
            self.note(format!("connect {to}"));
        }

        fn reconnect(&self, to: SocketAddr) {
            self.note(format!("reconnect {to}"));
        }

        fn release(&self, to: SocketAddr) {
            self.note(format!("release {to}"));
        }

        fn close(&self) {
            self.note("close");
        }
    }

    #[derive(Default)]
    struct Linker {
        exits: Vec<Upid>,
        got: Vec<Bytes>,
    }

    impl Process for Linker {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.install_raw("Hello", |linker, _cx, _from, body| linker.got.push(body.clone()));
        }

        fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
            self.exits.push(pid.clone());
        }
    }

    async fn node() -> (Arc<Recorder>, Node) {
        let notes = Arc::new(Recorder::default());
        let builder = Node::builder().bind("10.0.0.1:5050".parse().unwrap());
        let node = builder.network(Arc::clone(&notes) as _).start().await.unwrap();
        (notes, node)
    }

    #[tokio::test]
    async fn links_share_one_connection_and_each_gets_one_exit() {
        let (notes, node) = node().await;
        assert_eq!(node.address().to_string(), "10.0.0.1:5050");
        let there: Upid = "x@10.0.0.2:5050".parse().unwrap();
        let other: Upid = "y@10.0.0.2:5050".parse().unwrap();
        let linkers = [node.spawn(Linker::default()), node.spawn(Linker::default())];
        for linker in &linkers {
            let (there, other) = (there.clone(), other.clone());
            let link = linker.ask(move |_linker, cx| [&there, &there, &other].map(|pid| cx.link(pid)));
            link.await.unwrap();
        }
        assert_eq!(*notes.calls.lock(), ["connect 10.0.0.2:5050"]);
        notes.port().disconnected(there.address());
        notes.port().disconnected(there.address());
        for linker in &linkers {
            let exits = linker.ask(|linker, _cx| linker.exits.clone()).await.unwrap();
            assert_eq!(exits, [there.clone(), other.clone()]);
        }
    }

    #[tokio::test]
    async fn connection_is_released_with_its_last_link() {
        let (notes, node) = node().await;
        let there: Upid = "x@10.0.0.2:5050".parse().unwrap();
        let linkers = [node.spawn(Linker::default()), node.spawn(Linker::default())];
        for linker in &linkers {
            let there = there.clone();
            linker.ask(move |_linker, cx| cx.relink(&there)).await.unwrap();
        }
        for linker in linkers {
            linker.terminate();
            linker.wait().await.unwrap();
        }
        let address = there.address();
        let calls = ["reconnect", "connect", "reconnect", "release"];
        assert_eq!(*notes.calls.lock(), calls.map(|call| format!("{call} {address}")));
    }

    #[tokio::test]
    async fn messages_flow_both_ways_until_shutdown() {
        let (notes, node) = node().await;
        let there: Upid = "x@10.0.0.2:5050".parse().unwrap();
        let linker = node.spawn_as("linker", Linker::default()).unwrap();
        node.send_raw(linker.upid(), &there, "Hello", vec![1, 2, 3]);
        assert!(notes.port().deliver(&there, "linker", "Hello", Bytes::from_static(b"hi")));
        assert!(!notes.port().deliver(&there, "nobody", "Hello", Bytes::new()));
        assert_eq!(linker.ask(|linker, _cx| linker.got.clone()).await, Ok(vec![Bytes::from_static(b"hi")]));
        node.shutdown().await;
        assert_eq!(*notes.calls.lock(), ["Hello linker x 3", "close"]);
        assert!(!notes.port().deliver(&there, "linker", "Hello", Bytes::new()));
    }
}
