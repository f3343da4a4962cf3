//! Forwards queries to the host's name servers.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use mesos_discovery::dns::{self, Transport};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpStream, UdpSocket};
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

const PORT: u16 = 53;
/// How long each server may take. A client waits five seconds by default.
const SERVER_TIMEOUT: Duration = Duration::from_secs(2);
/// The number of servers that the C library uses.
const SERVERS_MAX: usize = 3;
/// How long the content of `resolv.conf` is used before it is read again.
const REFRESH_INTERVAL: Duration = Duration::from_secs(5);
const DATAGRAM_BYTES_MAX: usize = 8192;

pub(crate) struct Upstream {
    file: PathBuf,
    /// The addresses of this server, which the host may list too.
    own: Vec<SocketAddr>,
    servers: Mutex<Option<(Instant, Vec<SocketAddr>)>>,
}

impl Upstream {
    pub(crate) fn new(file: PathBuf, own: Vec<SocketAddr>) -> Self {
        Self { file, own, servers: Mutex::new(None) }
    }

    /// Returns the response of the first server that has one, or else a failure.
    pub(crate) async fn forward(&self, query: &[u8], transport: Transport) -> Option<Vec<u8>> {
        for server in self.servers().await {
            if let Ok(Ok(response)) = timeout(SERVER_TIMEOUT, exchange(query, server, transport)).await {
                return Some(response);
            }
        }
        dns::failure(query)
    }

    async fn servers(&self) -> Vec<SocketAddr> {
        let mut known = self.servers.lock().await;
        if let Some((_, servers)) = known.as_ref().filter(|(read_at, _)| read_at.elapsed() < REFRESH_INTERVAL)
        {
            return servers.clone();
        }
        let text = tokio::fs::read_to_string(&self.file).await.unwrap_or_default();
        let servers = name_servers(&text, &self.own);
        *known = Some((Instant::now(), servers.clone()));
        servers
    }
}

fn name_servers(resolver_file: &str, own: &[SocketAddr]) -> Vec<SocketAddr> {
    let address = |line: &str| match line.split_whitespace().collect::<Vec<_>>()[..] {
        ["nameserver", address, ..] => address.parse::<IpAddr>().ok(),
        _ => None,
    };
    let is_own = |server: &SocketAddr| {
        let serves_loopback = |it: &SocketAddr| it.port() == PORT && it.ip().is_unspecified();
        own.contains(server) || server.ip().is_loopback() && own.iter().any(serves_loopback)
    };
    let servers = resolver_file.lines().filter_map(address).map(|address| SocketAddr::new(address, PORT));
    servers.filter(|server| !is_own(server)).take(SERVERS_MAX).collect()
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
        let servers = |own: &str| name_servers(text, &[own.parse().unwrap()]);
        assert_eq!(servers("10.1.0.1:53"), ["[::1]:53".parse().unwrap()]);
        assert_eq!(servers("0.0.0.0:53"), ["10.1.0.1:53".parse().unwrap()]);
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
