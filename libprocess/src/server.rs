//! The node's HTTP server and its configuration.

mod exposure;
mod firewall;
mod mount;
mod realms;
mod service;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use exposure::Senders;
use firewall::Firewall;
use realms::Realms;
use service::NodeService;
use tokio::net::TcpListener;
use tokio::sync::watch;

use crate::http::{self, AccessPolicy, Limits};
use crate::node::{Attachment, Step};
use crate::routes::Routes;
use crate::tls::Tls;
use crate::{Node, NodeBuilder, builtin};

/// The listen backlog. The kernel may apply a lower limit.
const BACKLOG: i32 = 4096;

/// The server settings collected by the builder.
#[derive(Debug, Default)]
pub(crate) struct Settings {
    /// The process that handles requests whose path names no process.
    delegate: Option<String>,
    realms: Realms,
    firewall: Firewall,
    limits: Limits,
    pub(crate) tls: Option<Tls>,
    pub(crate) policy: Option<Arc<dyn AccessPolicy>>,
    is_open: bool,
    has_public_pages: bool,
}

/// A node's handle to its server.
pub(crate) struct Server {
    settings: Settings,
    /// The mounted tower services.
    mounts: Routes,
    /// Stays set when the server stops and drops them.
    has_mounts: AtomicBool,
    senders: Senders,
    stopping: watch::Sender<bool>,
    /// Closed once the server has stopped.
    served: watch::Receiver<()>,
}

/// A server that is waiting for its node to be constructed.
pub(crate) struct PendingServer {
    pub(crate) address: SocketAddr,
    socket: Option<TcpListener>,
    stop: watch::Receiver<bool>,
    serving: watch::Sender<()>,
}

/// A second handle to a listening socket. Closing the socket does not release its port while a copy exists, and a
/// subprocess that any thread starts has one until it executes its program.
struct Port(Option<socket2::Socket>);

impl Port {
    fn of(socket: &TcpListener) -> Self {
        Self(socket2::SockRef::from(socket).try_clone().ok())
    }

    /// Stops all copies of the socket from listening. Systems other than Linux may refuse.
    fn release(self) {
        if let Some(socket) = self.0 {
            let _ = socket.shutdown(std::net::Shutdown::Both);
        }
    }
}

impl Server {
    /// Creates a server for `address`, with a socket if it `listens`.
    pub(crate) fn bind(
        settings: Settings,
        address: SocketAddr,
        listens: bool,
    ) -> io::Result<(Self, PendingServer)> {
        let senders = if listens { Senders::of(address, &settings)? } else { Senders::Local };
        let socket = listens.then(|| listen(address)).transpose()?;
        let address = socket.as_ref().map_or(Ok(address), TcpListener::local_addr)?;
        let (stopping, stop) = watch::channel(false);
        let (serving, served) = watch::channel(());
        let (mounts, has_mounts) = Default::default();
        let server = Self { settings, mounts, has_mounts, senders, stopping, served };
        Ok((server, PendingServer { address, socket, stop, serving }))
    }
}

impl Attachment for Server {
    fn stop_accepting(&self) {
        self.stopping.send_replace(true);
        // A service may hold the node.
        self.mounts.clear();
    }

    fn stopped(&self) -> Step<'_> {
        let mut served = self.served.clone();
        Box::pin(async move { while served.changed().await.is_ok() {} })
    }
}

impl PendingServer {
    /// Registers the built-in pages and starts serving. `prepare` is called first, if the node listens.
    pub(crate) fn start(self, node: &Node, prepare: impl FnOnce(&Arc<http::Server>)) {
        let Self { socket, mut stop, serving, .. } = self;
        builtin::spawn(node);
        let Some(socket) = socket else { return };
        let Settings { limits, tls, .. } = &node.server().settings;
        let (server, tls) = (http::Server::new(NodeService::new(node), limits.clone()), tls.clone());
        prepare(&server);
        let port = Port::of(&socket);
        let stopped = async move {
            // This only fails if the node has been dropped.
            let _ = stop.wait_for(|stopping| *stopping).await;
            port.release();
        };
        node.runtime().tokio.spawn(async move {
            http::serve_on(socket, server, tls, stopped).await;
            drop(serving);
        });
    }
}

#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl Node {
    fn server(&self) -> &Server {
        self.attachment()
    }

    /// Serves the routes at exactly these `paths` on a Unix socket too, until the node stops or the future is
    /// dropped. Authentication and the firewall apply. The socket has no TLS and accepts no messages.
    #[cfg(unix)]
    pub fn serve_unix(
        &self,
        listener: tokio::net::UnixListener,
        paths: Vec<String>,
    ) -> futures::future::BoxFuture<'static, ()> {
        let Server { settings, stopping, .. } = self.server();
        let (service, limits) = (NodeService::new(self), settings.limits.clone());
        Box::pin(http::unix::serve(listener, paths, service, limits, stopping.subscribe()))
    }

    /// Returns the node's TLS configuration, if TLS is enabled.
    #[cfg(feature = "tls")]
    #[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
    pub fn tls(&self) -> Option<&Tls> {
        self.server().settings.tls.as_ref()
    }

    fn delegate(&self) -> Option<&str> {
        self.server().settings.delegate.as_deref()
    }

    /// Returns the policy that was set with [`NodeBuilder::access_policy`].
    pub fn access_policy(&self) -> Option<&Arc<dyn AccessPolicy>> {
        self.server().settings.policy.as_ref()
    }
}

/// The HTTP server.
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
impl NodeBuilder {
    fn server(&mut self) -> &mut Settings {
        self.settings()
    }

    /// Sets the limits of the HTTP server.
    pub fn limits(mut self, limits: Limits) -> Self {
        self.server().limits = limits;
        self
    }

    /// Enables TLS for the HTTP server and for connections to other nodes.
    ///
    /// Beyond the loopback interface, the node then accepts messages only from peers whose certificate it has
    /// [verified](crate::tls::Settings::verify_cert), unless it has an [access policy](Self::access_policy) or is
    /// [open](Self::open_to_anyone). Its routes serve every client that completes the handshake.
    #[cfg(feature = "tls")]
    #[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
    pub fn tls(mut self, tls: Tls) -> Self {
        self.server().tls = Some(tls);
        self
    }

    /// Sets the policy that checks each message and request from a socket.
    pub fn access_policy(mut self, policy: Arc<dyn AccessPolicy>) -> Self {
        self.server().policy = Some(policy);
        self
    }
}

fn listen(address: SocketAddr) -> io::Result<TcpListener> {
    let socket = socket2::Socket::new(
        socket2::Domain::for_address(address),
        socket2::Type::STREAM,
        Some(socket2::Protocol::TCP),
    )?;
    socket.set_reuse_address(crate::os::REUSE_ADDRESS)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.listen(BACKLOG)?;
    TcpListener::from_std(socket.into())
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use super::*;

    #[tokio::test]
    async fn port_is_released_although_a_subprocess_has_a_copy_of_the_socket() {
        let socket = listen(([127, 0, 0, 1], 0).into()).unwrap();
        let address = socket.local_addr().unwrap();
        let _inherited = socket2::SockRef::from(&socket).try_clone().unwrap();
        let port = Port::of(&socket);
        drop(socket);
        assert_eq!(listen(address).unwrap_err().kind(), io::ErrorKind::AddrInUse);
        port.release();
        listen(address).unwrap();
    }
}
