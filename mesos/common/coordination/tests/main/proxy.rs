//! A TCP proxy that injects network faults.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// The treatment of proxied traffic.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Mode {
    /// Forwards all data.
    Forward,
    /// Forwards all data, delaying the server's by this duration.
    Slow(Duration),
    /// Drops all data silently.
    Silent,
    /// Sends garbage to the client instead.
    Garbage,
    /// Closes connections, as servers do while they elect their leader.
    Closed,
}

/// A proxy for a ZooKeeper server.
pub(crate) struct Proxy {
    address: SocketAddr,
    mode: watch::Sender<Mode>,
}

impl Proxy {
    /// Starts a proxy for the first server in `url`.
    pub(crate) async fn start(url: &str) -> Self {
        let servers = url.trim_start_matches("zk://");
        let server: SocketAddr = servers.split(',').next().unwrap().parse().unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (mode, modes) = watch::channel(Mode::Forward);
        tokio::spawn(async move {
            while let Ok((client, _)) = listener.accept().await {
                if *modes.borrow() == Mode::Closed {
                    continue;
                }
                let server = TcpStream::connect(server).await.unwrap();
                tokio::spawn(forward(client, server, modes.clone()));
            }
        });
        Self { address, mode }
    }

    pub(crate) fn url(&self, path: &str) -> String {
        format!("zk://{}{path}", self.address)
    }

    pub(crate) fn set(&self, mode: Mode) {
        self.mode.send_replace(mode);
    }
}

async fn forward(mut client: TcpStream, mut server: TcpStream, modes: watch::Receiver<Mode>) {
    let (mut to_server, mut to_client) = (vec![0; 4096], vec![0; 4096]);
    loop {
        let (bytes, up) = tokio::select! {
            read = client.read(&mut to_server) => (&to_server[..read.unwrap_or(0)], true),
            read = server.read(&mut to_client) => (&to_client[..read.unwrap_or(0)], false),
        };
        let mode = *modes.borrow();
        if bytes.is_empty() && matches!(mode, Mode::Forward | Mode::Slow(_)) {
            return;
        }
        let sent = match mode {
            Mode::Forward | Mode::Slow(_) if up => server.write_all(bytes).await,
            Mode::Slow(delay) => {
                tokio::time::sleep(delay).await;
                client.write_all(bytes).await
            }
            Mode::Forward => client.write_all(bytes).await,
            // A close is not forwarded either.
            Mode::Silent if bytes.is_empty() => return std::future::pending().await,
            Mode::Silent => Ok(()),
            Mode::Closed => return,
            Mode::Garbage if bytes.is_empty() => return,
            Mode::Garbage => {
                client.write_all(b"HTTP/1.1 400 Bad Request\r\n\r\n\x00\x00\x00\x08\xff\xff\xff\xff").await
            }
        };
        if sent.is_err() {
            return;
        }
    }
}
