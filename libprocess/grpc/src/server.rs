//! The gRPC server.

use std::convert::Infallible;
use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::time::Duration;

use libprocess::Node;
use tokio::net::TcpListener;
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::{ReceiverStream, TcpListenerStream};
use tokio_stream::{Stream, StreamExt};
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::NamedService;
use tonic::transport::server::{Connected, TcpConnectInfo};
use tracing::{debug, warn};

use crate::error::ServerError;
use crate::routes::{Route, Routes};
use crate::tls::{Tls, TlsAcceptor};

/// The timeout for a client's TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum number of concurrent TLS handshakes.
const HANDSHAKES_MAX: usize = 256;

/// The delay after a failed `accept`, for example when the open file limit is reached.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// How long shutdown waits for calls in flight.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// A server for tonic-generated services. It runs until [`shutdown`](Server::shutdown) is called or its tokio
/// runtime shuts down.
pub struct Server {
    address: Option<SocketAddr>,
    path: Option<PathBuf>,
    stop: watch::Sender<bool>,
    served: watch::Receiver<()>,
}

/// A builder for a [`Server`].
#[derive(Debug, Default)]
#[must_use = "the server does not start until `bind` or `bind_unix` is called"]
pub struct ServerBuilder {
    routes: Routes,
    tls: Option<Tls>,
}

impl Server {
    /// Returns a builder with no services.
    pub fn builder() -> ServerBuilder {
        ServerBuilder::default()
    }

    /// Returns the local address, or `None` for a Unix socket.
    #[must_use]
    pub fn address(&self) -> Option<SocketAddr> {
        self.address
    }

    /// Shuts down gracefully: stops accepting calls, waits up to five seconds for calls in flight, and
    /// removes the Unix socket, if any.
    pub async fn shutdown(mut self) {
        let _ = self.stop.send(true);
        let ended = async { while self.served.changed().await.is_ok() {} };
        if tokio::time::timeout(SHUTDOWN_TIMEOUT, ended).await.is_err() {
            warn!(
                "gRPC server shutdown timed out after {} seconds; abandoning calls in flight",
                SHUTDOWN_TIMEOUT.as_secs()
            );
        }
        if let Some(path) = &self.path {
            remove_socket(path);
        }
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Server")
            .field("address", &self.address)
            .field("path", &self.path)
            .finish_non_exhaustive()
    }
}

impl ServerBuilder {
    /// Adds a tonic-generated service, such as `EchoServer::new(echo)`.
    pub fn add_service<S>(mut self, service: S) -> Self
    where
        S: Service<http::Request<Body>, Response = http::Response<Body>, Error = Infallible>
            + NamedService
            + Clone
            + Send
            + Sync
            + 'static,
        S::Future: Send + 'static,
    {
        self.routes.insert(S::NAME, Route::new(service));
        self
    }

    /// Adds the gRPC health checking service, which reports the server as a whole as serving while it is
    /// listening.
    pub fn with_health(self) -> Self {
        let (_, service) = tonic_health::server::health_reporter();
        self.add_service(service)
    }

    /// Enables TLS. `tls` must have an [identity](Tls::identity).
    pub fn tls(mut self, tls: Tls) -> Self {
        self.tls = Some(tls);
        self
    }

    /// Starts the server on a TCP address. Port 0 selects a free port.
    ///
    /// # Errors
    ///
    /// Returns an error if the address is in use or not local, or if the TLS files cannot be loaded.
    pub async fn bind(self, address: SocketAddr, node: &Node) -> Result<Server, ServerError> {
        let bind_error = |error| ServerError::Bind { address: address.to_string(), error };
        let listener = TcpListener::bind(address).await.map_err(bind_error)?;
        self.serve_tcp(listener.local_addr().map_err(bind_error)?, listener, node)
    }

    // This and `serve_unix` are not `async`: tonic's server would be compiled again in every crate that awaits them.
    fn serve_tcp(
        self,
        address: SocketAddr,
        listener: TcpListener,
        node: &Node,
    ) -> Result<Server, ServerError> {
        let (stop, stopped) = watch::channel(false);
        let incoming: Pin<Box<dyn Stream<Item = io::Result<TcpConnection>> + Send>> = match self.tls {
            None => {
                let incoming = TcpListenerStream::new(listener).map(|stream| {
                    let stream = stream?;
                    let _ = stream.set_nodelay(true);
                    Ok(TcpConnection { info: stream.connect_info(), stream: Box::pin(stream) })
                });
                Box::pin(incoming)
            }
            Some(tls) => {
                let acceptor = tls.acceptor().map_err(ServerError::Tls)?;
                let (connections, incoming) = mpsc::channel(HANDSHAKES_MAX);
                node.run(accept(listener, acceptor, connections, stopped.clone()));
                Box::pin(ReceiverStream::new(incoming))
            }
        };
        let served = serve(node, self.routes, incoming, stopped);
        Ok(Server { address: Some(address), path: None, stop, served })
    }

    /// Starts the server on a Unix socket, replacing a stale socket left by an earlier server.
    ///
    /// # Errors
    ///
    /// Returns an error if the socket cannot be created, another server is listening on it, or the path
    /// exists and is not a socket. It always fails on Windows.
    pub async fn bind_unix(self, path: impl AsRef<Path>, node: &Node) -> Result<Server, ServerError> {
        self.serve_unix(path.as_ref().to_owned(), node)
    }

    fn serve_unix(self, path: PathBuf, node: &Node) -> Result<Server, ServerError> {
        let bind_error = |error| ServerError::Bind { address: path.display().to_string(), error };
        if self.tls.is_some() {
            return Err(ServerError::Tls("TLS is not supported on Unix sockets".to_owned()));
        }
        let incoming = crate::os::listen(&path).map_err(bind_error)?;
        let (stop, stopped) = watch::channel(false);
        let served = serve(node, self.routes, incoming, stopped);
        Ok(Server { address: None, path: Some(path), stop, served })
    }
}

fn serve<I, C>(
    node: &Node,
    routes: Routes,
    incoming: I,
    stopped: watch::Receiver<bool>,
) -> watch::Receiver<()>
where
    I: Stream<Item = io::Result<C>> + Send + 'static,
    C: tokio::io::AsyncRead + tokio::io::AsyncWrite + Connected + Unpin + Send + 'static,
{
    let (serving, served) = watch::channel(());
    node.run(async move {
        // tonic retries immediately, which would spin a worker thread for as long as the error persists.
        let incoming = incoming.then(pause_after_error);
        let server = tonic::transport::Server::builder();
        if let Err(error) = server.serve_with_incoming_shutdown(routes, incoming, stop(stopped)).await {
            warn!(%error, "gRPC server failed");
        }
        drop(serving);
    });
    served
}

/// Waits until shutdown is requested.
async fn stop(mut stopped: watch::Receiver<bool>) {
    // An error means that the `Server` handle was dropped, which does not stop the server.
    if stopped.wait_for(|stopped| *stopped).await.is_err() {
        std::future::pending::<()>().await;
    }
}

async fn pause_after_error<C>(accepted: io::Result<C>) -> io::Result<C> {
    if let Err(error) = &accepted {
        warn!(%error, "failed to accept a gRPC connection");
        tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
    }
    accepted
}

/// Accepts connections and forwards those that complete the TLS handshake.
async fn accept(
    listener: TcpListener,
    acceptor: TlsAcceptor,
    connections: mpsc::Sender<io::Result<TcpConnection>>,
    stopped: watch::Receiver<bool>,
) {
    let mut stop = std::pin::pin!(stop(stopped));
    let mut handshakes = tokio::task::JoinSet::new();
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept(), if handshakes.len() < HANDSHAKES_MAX => accepted,
            Some(_) = handshakes.join_next() => continue,
            () = &mut stop => return,
        };
        let Ok((stream, _)) = pause_after_error(accepted).await else { continue };
        let (acceptor, connections) = (acceptor.clone(), connections.clone());
        handshakes.spawn(async move {
            let _ = stream.set_nodelay(true);
            let info = stream.connect_info();
            match tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await {
                Ok(Ok(stream)) => drop(connections.send(Ok(TcpConnection { info, stream })).await),
                Ok(Err(reason)) => debug!(reason, "TLS handshake failed"),
                Err(_) => debug!("TLS handshake timed out"),
            }
        });
    }
}

/// A TCP connection with or without TLS: one type, so that tonic's server is compiled once for both.
struct TcpConnection {
    stream: crate::connector::Stream,
    info: TcpConnectInfo,
}

impl Connected for TcpConnection {
    type ConnectInfo = TcpConnectInfo;

    fn connect_info(&self) -> Self::ConnectInfo {
        self.info.clone()
    }
}

impl tokio::io::AsyncRead for TcpConnection {
    fn poll_read(
        mut self: Pin<&mut Self>,
        cx: &mut std::task::Context<'_>,
        buf: &mut tokio::io::ReadBuf<'_>,
    ) -> std::task::Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl tokio::io::AsyncWrite for TcpConnection {
    fn poll_write(
        mut self: Pin<&mut Self>,
        cx: &mut std::task::Context<'_>,
        buf: &[u8],
    ) -> std::task::Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut std::task::Context<'_>,
        buffers: &[io::IoSlice<'_>],
    ) -> std::task::Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, buffers)
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(
        mut self: Pin<&mut Self>,
        cx: &mut std::task::Context<'_>,
    ) -> std::task::Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(
        mut self: Pin<&mut Self>,
        cx: &mut std::task::Context<'_>,
    ) -> std::task::Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

pub(crate) fn remove_socket(path: &Path) {
    if let Err(error) = std::fs::remove_file(path) {
        debug!(path = %path.display(), %error, "failed to remove Unix socket");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn failed_accept_is_retried_after_a_delay() {
        let node = Node::builder().start().await.unwrap();
        let (tries, mut tried) = mpsc::unbounded_channel();
        let incoming = tokio_stream::iter(0..2).map(move |_| {
            let _ = tries.send(std::time::Instant::now());
            Err::<TcpConnection, _>(io::Error::other("too many open files"))
        });
        let (_stop, stopped) = watch::channel(false);
        serve(&node, Routes::default(), incoming, stopped);
        let (first, second) = (tried.recv().await.unwrap(), tried.recv().await.unwrap());
        assert!(second - first >= ACCEPT_RETRY_DELAY);
        node.shutdown().await;
    }
}
