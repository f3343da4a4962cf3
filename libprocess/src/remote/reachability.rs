//! Whether other nodes can be reached, and at which address.

use std::net::SocketAddr;
use std::time::Duration;

use super::{Purpose, Sockets, Transport, task};
use crate::{Future, Node, Promise};

impl Node {
    /// Waits until the connection to the node at `address` is established, including its TLS handshake.
    /// Opens one if there is none.
    ///
    /// The future fails with the cause if no connection can be established. It is ready at once if the
    /// connection is already established, and on a custom [`Network`](super::Network).
    #[must_use]
    pub fn connected(&self, address: SocketAddr) -> Future<()> {
        let Some(sockets) = self.sockets_for(address) else { return Future::ready(()) };
        let connected = sockets.with_peer(address, Purpose::Link, |peer| peer.handshake.wait());
        connected.unwrap_or_else(|| Future::failed("this node cannot open another connection"))
    }

    /// Replaces the connection to the node at `address`, if there is one, as [`Context::relink`](crate::Context::relink)
    /// does. The new one follows the current decisions of the [access policy](crate::http::AccessPolicy).
    pub fn reconnect(&self, address: SocketAddr) {
        if address != self.address() {
            self.remote().reconnect(address);
        }
    }

    /// Tests whether the node at `address` accepts a new TCP connection within `timeout` of real time. The
    /// connection that carries messages is not affected.
    ///
    /// After a network partition, TCP can take two minutes to resume an existing connection. A probe shows
    /// when [`Context::relink`](crate::Context::relink) would succeed. On a custom
    /// [`Network`](super::Network), it always succeeds.
    #[must_use]
    pub fn probe(&self, address: SocketAddr, timeout: Duration) -> Future<()> {
        let Some(sockets) = self.sockets_for(address) else { return Future::ready(()) };
        let address = sockets.route(address);
        let (promise, probed) = Promise::pair();
        sockets.runtime.spawn(async move {
            match task::connect_within(address, timeout).await {
                Ok(_) => promise.set(()),
                Err(error) => promise.fail(error),
            }
        });
        probed
    }

    /// Makes new connections to the node that advertises `address` go to `via`, which is another address of
    /// that node. `None` removes the route.
    ///
    /// PIDs keep the advertised address, and the node's certificate must still be valid for it. Routes have
    /// no effect on a custom [`Network`](super::Network).
    pub fn set_route(&self, address: SocketAddr, via: Option<SocketAddr>) {
        let Some(sockets) = self.sockets_for(address) else { return };
        match via {
            Some(via) => sockets.routes.lock().insert(address, via),
            None => sockets.routes.lock().remove(&address),
        };
        if let Some(policy) = &sockets.policy {
            policy.set_route(address, via);
        }
    }

    /// Returns the sockets, if messages to `address` use them.
    fn sockets_for(&self, address: SocketAddr) -> Option<&std::sync::Arc<Sockets>> {
        match &self.remote().transport {
            Transport::Sockets(sockets) if address != self.address() => Some(sockets),
            Transport::Sockets(_) | Transport::Custom(_) => None,
        }
    }
}

impl Sockets {
    /// Returns the address to connect to for the node that advertises `address`.
    pub(super) fn route(&self, address: SocketAddr) -> SocketAddr {
        self.routes.lock().get(&address).copied().unwrap_or(address)
    }
}

#[cfg(test)]
mod tests {
    use tokio::net::TcpSocket;
    use tokio::sync::mpsc;

    use super::*;
    use crate::{Context, Process, Upid};

    const TIMEOUT: Duration = Duration::from_secs(60);

    /// Returns a socket that refuses connections, and its address.
    fn refusing() -> (TcpSocket, SocketAddr) {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let address = socket.local_addr().unwrap();
        (socket, address)
    }

    struct Receiver(mpsc::UnboundedSender<Upid>);

    impl Process for Receiver {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.install_raw("Hello", |receiver, _cx, from, _body| receiver.0.send(from.clone()).unwrap());
        }
    }

    #[tokio::test]
    async fn connection_and_probe_report_why_they_failed() {
        let node = Node::builder().start().await.unwrap();
        let (_socket, address) = refusing();
        for outcome in [node.connected(address).await, node.probe(address, TIMEOUT).await] {
            let error = outcome.unwrap_err().to_string();
            assert!(error.contains("refused"), "{error}");
        }
    }

    #[tokio::test]
    async fn established_connection_is_ready_at_once() {
        let node = Node::builder().start().await.unwrap();
        let other = Node::builder().start().await.unwrap();
        let linker = node.spawn(Receiver(mpsc::unbounded_channel().0));
        let target = Upid::new("any", other.address());
        linker.ask(move |_linker, cx| cx.link(&target)).await.unwrap();
        node.connected(other.address()).await.unwrap();
        assert!(!node.connected(other.address()).is_pending());
    }

    #[tokio::test]
    async fn route_reaches_a_node_whose_advertised_address_does_not_work() {
        let node = Node::builder().start().await.unwrap();
        let other = Node::builder().start().await.unwrap();
        let (sender, mut received) = mpsc::unbounded_channel();
        let _receiver = other.spawn_as("receiver", Receiver(sender)).unwrap();
        let (_socket, advertised) = refusing();

        node.set_route(advertised, Some(other.address()));
        node.probe(advertised, TIMEOUT).await.unwrap();
        let from = Upid::new("sender", node.address());
        node.send_raw(&from, &Upid::new("receiver", advertised), "Hello", Vec::new());
        assert_eq!(received.recv().await, Some(from));

        node.set_route(advertised, None);
        assert!(node.probe(advertised, TIMEOUT).await.is_err());
    }
}
