//! Receives queries over UDP and TCP.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use mesos_discovery::dns::{self, Action, Client, Transport};
use socket2::{Domain, Socket, Type};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::Listener;
use crate::metrics::Metrics;
use crate::store::Store;
use crate::upstream::{Upstream, read_message, write_message};

/// The number of UDP queries that wait for an upstream server, and of TCP connections. Others are refused.
const FORWARDED_MAX: usize = 512;
const CONNECTIONS_MAX: usize = 128;
/// How long a TCP client may take for a query or a response.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);
const QUERY_BYTES_MAX: usize = 4096;
/// The pause after an error such as a lack of file descriptors.
const ERROR_DELAY: Duration = Duration::from_millis(100);

pub(crate) struct Server {
    datagrams: Arc<UdpSocket>,
    connections: TcpListener,
    resolver: Arc<Resolver>,
}

struct Resolver {
    listener: Listener,
    store: Arc<Store>,
    upstream: Arc<Upstream>,
    metrics: Arc<Metrics>,
    /// The number of queries by a hash of their question, so that other questions do not disturb a rotation.
    rotations: [AtomicUsize; 256],
}

/// The sockets of one address.
pub(crate) struct Sockets {
    pub(crate) datagrams: Socket,
    pub(crate) connections: Socket,
}

/// The agents of `mesos local` share their addresses, and have the same records.
fn shared_socket(address: SocketAddr, kind: Type) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), kind, None)?;
    socket.set_reuse_address(true)?;
    socket.set_reuse_port(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    Ok(socket)
}

impl Sockets {
    pub(crate) fn bind(address: SocketAddr) -> io::Result<Self> {
        let (datagrams, connections) =
            (shared_socket(address, Type::DGRAM)?, shared_socket(address, Type::STREAM)?);
        connections.listen(CONNECTIONS_MAX as i32)?;
        Ok(Self { datagrams, connections })
    }
}

impl Server {
    pub(crate) fn new(
        sockets: Sockets,
        listener: Listener,
        store: Arc<Store>,
        upstream: Arc<Upstream>,
        metrics: Arc<Metrics>,
    ) -> io::Result<Self> {
        let rotations = std::array::from_fn(|_| AtomicUsize::new(0));
        Ok(Self {
            datagrams: Arc::new(UdpSocket::from_std(sockets.datagrams.into())?),
            connections: TcpListener::from_std(sockets.connections.into())?,
            resolver: Arc::new(Resolver { listener, store, upstream, metrics, rotations }),
        })
    }

    pub(crate) async fn run(self) {
        tokio::join!(self.serve_datagrams(), self.serve_connections());
    }

    async fn serve_datagrams(&self) {
        let mut forwarded = JoinSet::new();
        let mut buffer = vec![0; QUERY_BYTES_MAX];
        loop {
            let Ok((length, client)) = self.datagrams.recv_from(&mut buffer).await else {
                sleep(ERROR_DELAY).await;
                continue;
            };
            while forwarded.try_join_next().is_some() {}
            let query = &buffer[..length];
            let response = match self.resolver.decide(query, client.ip(), Transport::Udp) {
                Action::Respond(response) => Some(response),
                Action::Forward if forwarded.len() < FORWARDED_MAX => {
                    forwarded.spawn(self.forward_datagram(query.to_vec(), client));
                    None
                }
                Action::Forward => {
                    self.resolver.metrics.count_forwarded(false);
                    dns::failure(query)
                }
                Action::Ignore => None,
            };
            if let Some(response) = response {
                // The client repeats a query whose response is lost.
                let _ = self.datagrams.send_to(&response, client).await;
            }
        }
    }

    fn forward_datagram(&self, query: Vec<u8>, client: SocketAddr) -> impl Future<Output = ()> + use<> {
        let socket = Arc::clone(&self.datagrams);
        let resolver = Arc::clone(&self.resolver);
        async move {
            if let Some(response) = resolver.forward(&query, Transport::Udp).await {
                let _ = socket.send_to(&response, client).await;
            }
        }
    }

    async fn serve_connections(&self) {
        let mut connections = JoinSet::new();
        loop {
            let Ok((stream, client)) = self.connections.accept().await else {
                sleep(ERROR_DELAY).await;
                continue;
            };
            while connections.try_join_next().is_some() {}
            if connections.len() < CONNECTIONS_MAX {
                connections.spawn(Arc::clone(&self.resolver).serve_connection(stream, client.ip()));
            }
        }
    }
}

impl Resolver {
    fn decide(&self, query: &[u8], client: IpAddr, transport: Transport) -> Action {
        let own = self.listener.address.ip();
        let is_host = client.is_loopback() || client == own;
        let is_container = !is_host && (self.listener.is_container)(client);
        let client = Client {
            transport,
            may_recurse: is_host || is_container,
            host: is_container.then_some(own),
            rotation: self.next_rotation(query),
        };
        self.metrics.count_query();
        dns::respond(query, &self.store.zones(), client)
    }

    fn next_rotation(&self, query: &[u8]) -> usize {
        let (name, kind) = dns::question(query).unwrap_or_default();
        let mix = |hash: usize, byte: &u8| hash.wrapping_mul(31) ^ usize::from(byte.to_ascii_lowercase());
        // The types of one name, which clients ask together, get different counters.
        let index = name.iter().fold(0, mix).wrapping_add(kind.into()) % self.rotations.len();
        self.rotations[index].fetch_add(1, Ordering::Relaxed)
    }

    async fn forward(&self, query: &[u8], transport: Transport) -> Option<Vec<u8>> {
        let response = self.upstream.forward(query, transport).await;
        self.metrics.count_forwarded(response.as_deref().is_some_and(|it| !dns::is_failure(it)));
        response.or_else(|| dns::failure(query))
    }

    async fn serve_connection(self: Arc<Self>, mut stream: TcpStream, client: IpAddr) -> io::Result<()> {
        loop {
            let query = timeout(IDLE_TIMEOUT, read_message(&mut stream)).await??;
            let response = match self.decide(&query, client, Transport::Tcp) {
                Action::Respond(response) => Some(response),
                Action::Forward => self.forward(&query, Transport::Tcp).await,
                Action::Ignore => None,
            };
            let Some(response) = response else { return Ok(()) };
            timeout(IDLE_TIMEOUT, write_message(&mut stream, &response)).await??;
        }
    }
}
