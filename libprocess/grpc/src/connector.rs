//! Connection establishment, with retries and exponential backoff.

use std::pin::Pin;
use std::sync::Arc;
use std::time::Duration;

use hyper_util::rt::TokioIo;
use openssl::ssl::SslConnector;
use stout::Backoff;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, UnixStream};
use tokio_openssl::SslStream;
use tracing::debug;

use crate::readiness::Readiness;
use crate::target::Target;
use crate::tls::Tls;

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
    pub(crate) tls: Option<(SslConnector, Arc<Tls>)>,
    pub(crate) readiness: Readiness,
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
            Target::Unix(path) => {
                let stream = UnixStream::connect(path).await;
                let stream =
                    stream.map_err(|error| format!("failed to connect to {}: {error}", path.display()))?;
                Ok(Box::pin(stream))
            }
            Target::Tcp { host, port, .. } => {
                let stream = TcpStream::connect((host.as_str(), *port)).await;
                let stream =
                    stream.map_err(|error| format!("failed to connect to {host}:{port}: {error}"))?;
                // The socket still works if the option cannot be set.
                let _ = stream.set_nodelay(true);
                let Some((connector, tls)) = &self.tls else { return Ok(Box::pin(stream)) };
                let secured = secure(connector, tls.expected_name(host), stream).await;
                secured.map_err(|reason| format!("TLS handshake with {host}:{port} failed: {reason}"))
            }
        }
    }
}

async fn secure(connector: &SslConnector, name: &str, stream: TcpStream) -> Result<Stream, String> {
    let ssl = connector.configure().and_then(|it| it.into_ssl(name)).map_err(|error| error.to_string())?;
    let mut stream = SslStream::new(ssl, stream).map_err(|error| error.to_string())?;
    if let Err(error) = Pin::new(&mut stream).connect().await {
        let verified = stream.ssl().verify_result();
        return Err(match verified.as_raw() {
            0 => error.to_string(),
            _ => format!("invalid server certificate: {}", verified.error_string()),
        });
    }
    if stream.ssl().selected_alpn_protocol() != Some(b"h2") {
        return Err("the server does not support HTTP/2".to_owned());
    }
    Ok(Box::pin(stream))
}

/// A connection of any kind.
pub(crate) type Stream = Pin<Box<dyn ByteStream>>;

/// A bidirectional byte stream.
pub(crate) trait ByteStream: AsyncRead + AsyncWrite + Send {}

impl<T: AsyncRead + AsyncWrite + Send> ByteStream for T {}
