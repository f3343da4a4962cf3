//! Connection establishment, with retries and exponential backoff.

use std::pin::Pin;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use libprocess_stout::Backoff;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tracing::debug;

use crate::keepalive::Keepalive;
use crate::readiness::Readiness;
use crate::target::Target;
use crate::tls::TlsConnector;

/// The timeout of one connection attempt, in real time because the peer does not share the node's clock.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(20);

/// The delay after the first failure. Standard gRPC clients wait one second, but these channels mostly
/// connect to local plugins that are still starting.
const BACKOFF_MIN: Duration = Duration::from_millis(50);
const BACKOFF_MAX: Duration = Duration::from_secs(10);

/// The state needed to connect to a target.
#[derive(Clone)]
pub(crate) struct Connector {
    pub(crate) target: Target,
    pub(crate) tls: Option<TlsConnector>,
    pub(crate) readiness: Readiness,
    pub(crate) nodelay: bool,
    pub(crate) keepalive: Option<Keepalive>,
}

impl Connector {
    /// Retries until it connects, and reports each failure to fail-fast calls.
    pub(crate) async fn connect(self) -> TokioIo<Stream> {
        let mut backoff = Backoff::new(BACKOFF_MIN, BACKOFF_MAX);
        loop {
            let tried = tokio::time::timeout(CONNECT_TIMEOUT, self.connect_once()).await;
            match tried.unwrap_or_else(|_| Err("connection timed out".to_owned())) {
                Ok(stream) => {
                    self.readiness.connected();
                    return TokioIo::new(stream);
                }
                Err(reason) => {
                    debug!(target = ?self.target, reason, "failed to connect to a gRPC server");
                    self.readiness.failed(reason);
                    tokio::time::sleep(BACKOFF_MIN).await;
                    // A fail-fast call triggers a new attempt, because the backoff may be longer than its
                    // deadline.
                    let _ = tokio::time::timeout(
                        backoff.advance() - BACKOFF_MIN,
                        self.readiness.attempt_requested(),
                    )
                    .await;
                }
            }
        }
    }

    async fn connect_once(&self) -> Result<Stream, String> {
        match &self.target {
            Target::Unix(path) => crate::os::connect(path)
                .await
                .map_err(|error| format!("failed to connect to {}: {error}", path.display())),
            Target::Tcp { host, port, .. } => {
                let stream = match libprocess::resolve(format!("{host}:{port}")).await {
                    Ok(addresses) => TcpStream::connect(addresses.as_slice()).await,
                    Err(error) => Err(error),
                };
                let stream =
                    stream.map_err(|error| format!("failed to connect to {host}:{port}: {error}"))?;
                // The socket still works if the option cannot be set.
                let _ = stream.set_nodelay(self.nodelay);
                if let Some(keepalive) = self.keepalive {
                    keepalive.apply(&stream);
                }
                let Some(tls) = &self.tls else { return Ok(Box::pin(stream)) };
                let secured = tls.connect(host, stream).await;
                secured.map_err(|reason| format!("TLS handshake with {host}:{port} failed: {reason}"))
            }
        }
    }
}

/// A connection of any kind.
pub(crate) type Stream = Pin<Box<dyn ByteStream>>;

/// A bidirectional byte stream.
pub(crate) trait ByteStream: AsyncRead + AsyncWrite + Send {}

impl<T: AsyncRead + AsyncWrite + Send> ByteStream for T {}
