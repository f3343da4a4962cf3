//! Receives queries over UDP and TCP.

use std::io;
use std::net::{IpAddr, Shutdown, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use mesos_discovery::dns::{self, Action, Client, Transport};
use socket2::{Domain, SockRef, Socket, Type};
use tokio::net::{TcpListener, TcpStream, UdpSocket};
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use crate::Listener;
use crate::metrics::Metrics;
use crate::store::Store;
use crate::upstream::{Unanswered, Upstream, read_message, write_message};

/// The number of UDP queries that wait for an upstream server, and of TCP connections. Others are refused.
const FORWARDED_MAX: usize = 512;
const CONNECTIONS_MAX: usize = 128;
/// How long a TCP client may take for a query or a response.
const IDLE_TIMEOUT: Duration = Duration::from_secs(10);
const QUERY_BYTES_MAX: usize = 4096;
/// The pause after an error such as a lack of file descriptors.
const ERROR_DELAY: Duration = Duration::from_millis(100);
/// How long a server that stops goes on reading the queries in its socket's queue.
const DRAIN_TIME: Duration = Duration::from_millis(100);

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

    /// Serves until `stop` completes, and then answers the queries that it has already received.
    pub(crate) async fn run_until(self, stop: impl Future<Output = ()>) {
        let mut forwarded = JoinSet::new();
        let mut connections = JoinSet::new();
        let drained = async {
            stop.await;
            // Linux now gives new queries to the address's other sockets, and this one can still respond.
            // If that fails, the clients repeat their queries.
            let _ = self.datagrams.connect(self.resolver.listener.address).await;
            sleep(DRAIN_TIME).await;
        };
        tokio::select! {
            () = self.serve_datagrams(&mut forwarded) => {}
            () = self.serve_connections(&mut connections) => {}
            () = drained => {}
        }
        // Closing would not be enough, because a standby also has this socket as its standard error.
        let _ = SockRef::from(&self.connections).shutdown(Shutdown::Read);
        forwarded.join_all().await;
        // A client could keep its connection forever.
        let _ = timeout(IDLE_TIMEOUT, connections.join_all()).await;
    }

    async fn serve_datagrams(&self, forwarded: &mut JoinSet<()>) {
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

    async fn serve_connections(&self, connections: &mut JoinSet<io::Result<()>>) {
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
        self.metrics.count_forwarded(response.as_deref().is_ok_and(|it| !dns::is_failure(it)));
        match (response, transport) {
            (Ok(response), _) => Some(response),
            // The client repeats its query at about this time, and would take a failure for the response to that.
            (Err(Unanswered::Silence), Transport::Udp) => None,
            (Err(_), _) => dns::failure(query),
        }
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

#[cfg(all(test, target_os = "linux"))]
mod tests {
    use std::path::PathBuf;

    use tokio::sync::oneshot;

    use super::*;

    const QUERY: &[u8] = b"\0\x07\x01\0\0\x01\0\0\0\0\0\0\x02db\x07example\0\0\x01\0\x01";
    const RESPONSE: &[u8] = b"\0\x07\x81\0";

    async fn send_query(server: SocketAddr) -> UdpSocket {
        let client = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        client.connect(server).await.unwrap();
        client.send(QUERY).await.unwrap();
        client
    }

    async fn receive(socket: &UdpSocket) -> (Vec<u8>, SocketAddr) {
        let mut message = Vec::with_capacity(QUERY_BYTES_MAX);
        let received = timeout(Duration::from_secs(30), socket.recv_buf_from(&mut message)).await;
        let (_, sender) = received.unwrap().unwrap();
        (message, sender)
    }

    /// Sends only a header, which the server rejects without a name server.
    async fn assert_answers(connection: &mut TcpStream) {
        write_message(connection, &QUERY[..12]).await.unwrap();
        assert_eq!(read_message(connection).await.unwrap()[..2], QUERY[..2]);
    }

    #[tokio::test]
    async fn lost_datagram_gets_no_response_and_an_unreachable_server_a_failure() {
        let name_server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = name_server.local_addr().unwrap();
        let resolver = async |timeout| Resolver {
            listener: Listener { address, is_container: Arc::new(|_| false) },
            store: Store::open(PathBuf::new()).await.into(),
            upstream: Upstream::of_server(address, timeout).into(),
            metrics: Arc::default(),
            rotations: std::array::from_fn(|_| AtomicUsize::new(0)),
        };
        assert_eq!(resolver(Duration::from_millis(10)).await.forward(QUERY, Transport::Udp).await, None);
        // A socket with a peer refuses the datagrams of others, and keeps its port.
        name_server.connect(address).await.unwrap();
        let response = resolver(Duration::from_secs(30)).await.forward(QUERY, Transport::Udp).await;
        assert!(dns::is_failure(&response.unwrap()));
    }

    #[tokio::test]
    async fn stopping_server_answers_forwarded_queries_and_leaves_new_ones_to_its_successor() {
        let name_server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let upstream = Upstream::of_server(name_server.local_addr().unwrap(), Duration::from_hours(1));
        let sockets = Sockets::bind("127.0.0.1:0".parse().unwrap()).unwrap();
        let tcp_address = sockets.connections.local_addr().unwrap().as_socket().unwrap();
        let address = sockets.datagrams.local_addr().unwrap().as_socket().unwrap();
        let listener = Listener { address, is_container: Arc::new(|_| false) };
        let store = Store::open(PathBuf::new()).await;
        let server = Server::new(sockets, listener, store.into(), upstream.into(), Arc::default()).unwrap();
        let (stop, stopped) = oneshot::channel();
        let running = tokio::spawn(server.run_until(async { stopped.await.unwrap() }));

        let mut connection = TcpStream::connect(tcp_address).await.unwrap();
        assert_answers(&mut connection).await;
        let client = send_query(address).await;
        let (_, forwarder) = receive(&name_server).await;
        let successor = UdpSocket::from_std(shared_socket(address, Type::DGRAM).unwrap().into()).unwrap();
        stop.send(()).unwrap();
        tokio::task::yield_now().await;
        sleep(2 * DRAIN_TIME).await;

        // The kernel chooses a socket by the client's port.
        for _ in 0..20 {
            send_query(address).await;
            assert_eq!(receive(&successor).await.0, QUERY);
        }
        name_server.send_to(RESPONSE, forwarder).await.unwrap();
        assert_eq!(receive(&client).await.0, RESPONSE);
        assert_answers(&mut connection).await;
        drop(connection);
        running.await.unwrap();
    }
}
