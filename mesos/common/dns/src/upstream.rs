//! Forwards queries to the host's name servers, and fails over as the C library does.

use std::collections::BTreeMap;
use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV6};
use std::path::PathBuf;
use std::time::Duration;

use mesos_discovery::dns::{self, Transport};
use resolv_conf::{Config, ScopedIp};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

const PORT: u16 = 53;
/// The number of servers that the C library uses, and its longest timeout.
const SERVERS_MAX: usize = 3;
const TIMEOUT_SECONDS_MAX: u32 = 30;
/// How long the content of `resolv.conf` is used before it is read again.
const REFRESH_INTERVAL: Duration = Duration::from_secs(1);
/// How long a server that has timed out is asked last.
const SILENCE_MEMORY: Duration = Duration::from_secs(30);
const DATAGRAM_BYTES_MAX: usize = 8192;

pub(crate) struct Upstream {
    file: PathBuf,
    /// The addresses of this server, which the host may list too.
    own: Vec<SocketAddr>,
    settings: Mutex<Option<(Instant, Settings)>>,
    silent_since: parking_lot::Mutex<BTreeMap<SocketAddr, Instant>>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Settings {
    servers: Vec<SocketAddr>,
    timeout: Duration,
}

/// Why a query has no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unanswered {
    /// A server has timed out, perhaps because one datagram was lost.
    Silence,
    /// No server can be reached.
    Unreachable,
}

impl Upstream {
    pub(crate) fn new(file: PathBuf, own: Vec<SocketAddr>) -> Self {
        Self { file, own, settings: Mutex::default(), silent_since: parking_lot::Mutex::default() }
    }

    /// Uses a server on any port, which `resolv.conf` cannot name.
    #[cfg(all(test, target_os = "linux"))]
    pub(crate) fn of_server(server: SocketAddr, timeout: Duration) -> Self {
        let settings =
            (Instant::now() + Duration::from_hours(1), Settings { servers: vec![server], timeout });
        Self { settings: Mutex::new(Some(settings)), ..Self::new(PathBuf::new(), Vec::new()) }
    }

    /// Returns the first response that is no failure, or else the last one.
    pub(crate) async fn forward(&self, query: &[u8], transport: Transport) -> Result<Vec<u8>, Unanswered> {
        self.ask_in_turn(self.settings().await, query, transport).await
    }

    async fn ask_in_turn(
        &self,
        mut settings: Settings,
        query: &[u8],
        transport: Transport,
    ) -> Result<Vec<u8>, Unanswered> {
        {
            let mut silent_since = self.silent_since.lock();
            silent_since.retain(|_, since| since.elapsed() < SILENCE_MEMORY);
            settings.servers.sort_by_key(|server| silent_since.contains_key(server));
        }
        let mut last = Err(Unanswered::Unreachable);
        for server in settings.servers {
            match timeout(settings.timeout, exchange(query, server, transport)).await {
                Ok(Ok(response)) if !dns::is_failure(&response) => return Ok(response),
                Ok(Ok(failure)) => last = Ok(failure),
                Ok(Err(_)) => {}
                Err(_) => {
                    self.silent_since.lock().insert(server, Instant::now());
                    last = last.or(Err(Unanswered::Silence));
                }
            }
        }
        last
    }

    async fn settings(&self) -> Settings {
        let mut known = self.settings.lock().await;
        if let Some((_, settings)) =
            known.as_ref().filter(|(read_at, _)| read_at.elapsed() < REFRESH_INTERVAL)
        {
            return settings.clone();
        }
        let file = self.file.clone();
        let content = libprocess::run_blocking(move || std::fs::read(file).unwrap_or_default()).await;
        let settings = Settings::parse(&content.unwrap_or_default(), &self.own);
        *known = Some((Instant::now(), settings.clone()));
        settings
    }
}

impl Settings {
    fn parse(resolver_file: &[u8], own: &[SocketAddr]) -> Self {
        let (config, _) = Config::parse_with_errors(resolver_file);
        let is_own = |server: &SocketAddr| {
            let serves_loopback = |it: &SocketAddr| it.port() == PORT && it.ip().is_unspecified();
            own.contains(server) || server.ip().is_loopback() && own.iter().any(serves_loopback)
        };
        let listed = config.get_nameservers_or_local().into_iter().filter_map(socket_address);
        Self {
            servers: listed.filter(|server| !is_own(server)).take(SERVERS_MAX).collect(),
            timeout: Duration::from_secs(config.timeout.clamp(1, TIMEOUT_SECONDS_MAX).into()),
        }
    }
}

fn socket_address(server: ScopedIp) -> Option<SocketAddr> {
    match server {
        ScopedIp::V6(address, Some(zone)) => {
            let interface = zone.parse().or_else(|_| nix::net::if_::if_nametoindex(zone.as_str())).ok()?;
            Some(SocketAddrV6::new(address, PORT, 0, interface).into())
        }
        server => Some(SocketAddr::new(server.into(), PORT)),
    }
}

async fn exchange(query: &[u8], server: SocketAddr, transport: Transport) -> io::Result<Vec<u8>> {
    if transport == Transport::Tcp {
        let mut stream = TcpStream::connect(server).await?;
        write_message(&mut stream, query).await?;
        return read_message(&mut stream).await;
    }
    // A new socket has a new random port, which makes a response hard to forge.
    let any: IpAddr =
        if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).await?;
    socket.connect(server).await?;
    socket.send(query).await?;
    let mut response = vec![0; DATAGRAM_BYTES_MAX];
    let length = socket.recv(&mut response).await?;
    response.truncate(length);
    Ok(response)
}

/// Reads a message from a TCP connection, where it follows its length.
pub(crate) async fn read_message(stream: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut message = vec![0; stream.read_u16().await?.into()];
    stream.read_exact(&mut message).await?;
    Ok(message)
}

pub(crate) async fn write_message(stream: &mut TcpStream, message: &[u8]) -> io::Result<()> {
    let length = u16::try_from(message.len()).map_err(io::Error::other)?;
    stream.write_all(&[&length.to_be_bytes(), message].concat()).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn own_address_is_no_upstream_server() {
        let text =
            "# nameserver 1.1.1.1\nnameserver 10.1.0.1\r\nsearch a\nnameserver\t::1 # x\nnameserver x\n";
        let servers = |own: &str| Settings::parse(text.as_bytes(), &[own.parse().unwrap()]).servers;
        assert_eq!(servers("10.1.0.1:53"), ["[::1]:53".parse().unwrap()]);
        assert_eq!(servers("0.0.0.0:53"), ["10.1.0.1:53".parse().unwrap()]);
    }

    #[test]
    fn zone_and_timeout_are_read() {
        let settings = Settings::parse(b"nameserver fe80::1%lo\nunknown\noptions timeout:1 other\n", &[]);
        let expected =
            Settings { servers: vec!["[fe80::1%1]:53".parse().unwrap()], timeout: Duration::from_secs(1) };
        assert_eq!(settings, expected);
    }

    /// Starts a server that responds with this code, or stays silent.
    async fn server(code: Option<u8>) -> SocketAddr {
        let socket = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let address = socket.local_addr().unwrap();
        tokio::spawn(async move {
            while let Ok((_, client)) = socket.recv_from(&mut [0; 16]).await {
                if let Some(code) = code {
                    socket.send_to(&[0, 0, 0x80, code], client).await.unwrap();
                }
            }
        });
        address
    }

    #[tokio::test]
    async fn next_server_is_asked_after_a_failure_or_silence_but_not_after_a_denial() {
        for (codes, expected) in [
            ([Some(2), Some(5), Some(0)], 0),
            ([Some(4), None, Some(0)], 0),
            ([Some(3), Some(0), Some(0)], 3),
            ([Some(2), Some(2), Some(5)], 5),
        ] {
            let servers = vec![server(codes[0]).await, server(codes[1]).await, server(codes[2]).await];
            let settings = Settings { servers, timeout: Duration::from_secs(2) };
            let upstream = Upstream::new(PathBuf::new(), Vec::new());
            let response = upstream.ask_in_turn(settings, b"query", Transport::Udp).await;
            assert_eq!(response.unwrap()[3], expected, "{codes:?}");
        }
    }

    #[tokio::test]
    async fn query_and_response_pass_unchanged_over_both_transports() {
        let datagrams = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let respond = async {
            let mut query = [0; 16];
            let (length, client) = datagrams.recv_from(&mut query).await.unwrap();
            datagrams.send_to(&query[..length].repeat(2), client).await.unwrap();
        };
        let (response, ()) =
            tokio::join!(exchange(b"ab", datagrams.local_addr().unwrap(), Transport::Udp), respond);
        assert_eq!(response.unwrap(), b"abab");

        let connections = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let respond = async {
            let (mut stream, _) = connections.accept().await.unwrap();
            let query = read_message(&mut stream).await.unwrap();
            write_message(&mut stream, &query.repeat(2)).await.unwrap();
        };
        let (response, ()) =
            tokio::join!(exchange(b"ab", connections.local_addr().unwrap(), Transport::Tcp), respond);
        assert_eq!(response.unwrap(), b"abab");
    }
}
