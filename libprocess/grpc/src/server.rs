//! The gRPC server.

mod connection;

use std::convert::Infallible;
use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::time::Duration;

use libprocess::Node;
use libprocess_stout::error::chain;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{mpsc, watch};
use tokio_stream::wrappers::{ReceiverStream, TcpListenerStream};
use tokio_stream::{Stream, StreamExt};
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::NamedService;
use tonic::transport::server::Connected;
use tower::{Layer, ServiceExt};
use tracing::{debug, warn};

use self::connection::TcpConnection;
use crate::Channel;
use crate::error::ServerError;
use crate::incoming::{Ending, Incoming};
use crate::keepalive::{self, Keepalive};
use crate::routes::sealed::IntoResponse;
use crate::routes::{BoxService, Route, Routes, ServiceResponse, Services};
use crate::tls::{Tls, TlsAcceptor};

/// The timeout for a client's TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);

/// The maximum number of concurrent TLS handshakes.
const HANDSHAKES_MAX: usize = 256;

/// The delay after a failed `accept`, for example when the open file limit is reached.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(100);

/// How long shutdown waits for calls in flight.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);

/// How long the calls that a shutdown has ended get to tell their clients.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// A server for tonic-generated services. It runs until [`shutdown`](Server::shutdown) is called or its node
/// shuts down. Streams that are still open a second after the node end with `UNAVAILABLE`. A unary call can outlast
/// the node, so call `shutdown` first to wait for those.
pub struct Server {
    address: Option<SocketAddr>,
    path: Option<PathBuf>,
    stop: watch::Sender<bool>,
    serving: Serving,
}

struct Serving {
    /// Ends the calls in flight.
    close: watch::Sender<Ending>,
    /// Loses its sender when all connections have closed.
    served: watch::Receiver<()>,
}

/// Ends the open streams when the server's task is dropped.
struct CloseOnDrop(watch::Sender<Ending>);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        self.0.send_modify(|ending| *ending = Ending::StreamsSoon.max(*ending));
    }
}

type BoxLayer = Box<dyn FnOnce(Services) -> BoxService + Send + Sync>;

/// A builder for a [`Server`].
#[must_use = "the server does not start until `bind` or `bind_unix` is called"]
pub struct ServerBuilder {
    routes: Routes,
    tls: Option<Tls>,
    /// Outermost first.
    layers: Vec<BoxLayer>,
    transport: tonic::transport::Server,
    tcp_keepalive: Option<Duration>,
}

impl Default for ServerBuilder {
    fn default() -> Self {
        Self {
            routes: Routes::default(),
            tls: None,
            layers: Vec::new(),
            transport: tonic::transport::Server::builder(),
            tcp_keepalive: Some(keepalive::IDLE),
        }
    }
}

impl fmt::Debug for ServerBuilder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerBuilder")
            .field("routes", &self.routes)
            .field("tls", &self.tls)
            .finish_non_exhaustive()
    }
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

    /// Shuts down gracefully: stops accepting calls, waits up to five seconds for calls in flight, ends the streams that
    /// remain, and removes the Unix socket, if any. A unary call that takes longer continues in the background.
    pub async fn shutdown(self) {
        self.close(SHUTDOWN_TIMEOUT, Ending::Streams).await;
    }

    /// Like [`Server::shutdown`], but waits for `timeout`, and then ends unary calls too.
    pub async fn shutdown_within(self, timeout: Duration) {
        self.close(timeout, Ending::AllCalls).await;
    }

    async fn close(mut self, timeout: Duration, ending: Ending) {
        let _ = self.stop.send(true);
        let Serving { close, served } = &mut self.serving;
        if tokio::time::timeout(timeout, served.changed()).await.is_err() {
            warn!(?timeout, ?ending, "gRPC server shutdown timed out");
            close.send_replace(ending);
            // A client that does not read keeps its connection.
            let _ = tokio::time::timeout(CLOSE_TIMEOUT, served.changed()).await;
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
    /// Adds a tonic-generated service, such as `EchoServer::new(echo)` or `EchoServer::with_interceptor(echo, f)`.
    /// Set its size limits and compression with its own methods.
    pub fn add_service<S>(mut self, service: S) -> Self
    where
        S: Service<http::Request<Body>, Response: ServiceResponse, Error = Infallible>
            + NamedService
            + Clone
            + Send
            + Sync
            + 'static,
        S::Future: Send + 'static,
    {
        self.routes.insert(S::NAME, Route::new(service.map_response(IntoResponse::into_response)));
        self
    }

    /// Wraps all services in a tower layer, such as `tonic::service::InterceptorLayer`. The first layer is the
    /// outermost. An error of a layer that is a [`Status`](tonic::Status) goes to the client.
    pub fn layer<L>(mut self, layer: L) -> Self
    where
        L: Layer<Services> + Send + Sync + 'static,
        L::Service: Service<http::Request<Body>, Response: ServiceResponse> + Clone + Send + Sync + 'static,
        <L::Service as Service<http::Request<Body>>>::Error: Into<tower::BoxError> + 'static,
        <L::Service as Service<http::Request<Body>>>::Future: Send + 'static,
    {
        self.layers.push(Box::new(move |services| {
            BoxService::new(
                layer.layer(services).map_response(IntoResponse::into_response).map_err(Into::into),
            )
        }));
        self
    }

    /// Changes the settings of tonic's server, such as timeouts, concurrency limits, window sizes and HTTP/2 pings. Its
    /// `tcp_` and TLS settings do not apply, because this crate accepts the connections: use
    /// [`tcp_keepalive`](Self::tcp_keepalive) and [`tls`](Self::tls).
    ///
    /// ```
    /// # use std::time::Duration;
    /// let server = libprocess_grpc::Server::builder()
    ///     .configure(|server| server.http2_keepalive_interval(Some(Duration::from_secs(60))));
    /// ```
    pub fn configure(mut self, f: impl FnOnce(tonic::transport::Server) -> tonic::transport::Server) -> Self {
        self.transport = f(self.transport);
        self
    }

    /// Sets how long a connection is idle before TCP keepalive probes it, or turns that off. By default that is 30
    /// seconds, and the connection closes after 30 more without an answer.
    pub fn tcp_keepalive(mut self, idle: Option<Duration>) -> Self {
        self.tcp_keepalive = idle;
        self
    }

    /// Serves the services without a socket, and returns a channel to them. All tasks of both sides run on `node` and
    /// end with it, so this also works in a simulation, as a stand-in for a real server. Layers apply, but
    /// [`configure`](Self::configure) and TLS do not.
    #[must_use]
    #[doc(alias("mock", "stub", "stand-in"))]
    pub fn in_memory(mut self, node: &Node) -> Channel {
        Channel::in_memory(crate::in_memory::channel(node, self.service(node, None)))
    }

    fn service(&mut self, node: &Node, ending: Option<watch::Receiver<Ending>>) -> Incoming {
        let routes = BoxService::new(std::mem::take(&mut self.routes).map_err(Into::into));
        let service = self.layers.drain(..).rev().fold(routes, |inner, layer| layer(Services(inner)));
        Incoming { service, clock: node.clock().clone(), ending }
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
        let keepalive = self.tcp_keepalive.map(|idle| Keepalive::new(idle, None, None));
        let incoming: Pin<Box<dyn Stream<Item = io::Result<TcpConnection>> + Send>> = match &self.tls {
            None => {
                let incoming = TcpListenerStream::new(listener).map(move |stream| {
                    let stream = stream?;
                    set_options(&stream, keepalive);
                    Ok(TcpConnection { info: stream.connect_info(), stream: Box::pin(stream) })
                });
                Box::pin(incoming)
            }
            Some(tls) => {
                let acceptor = tls.acceptor().map_err(ServerError::Tls)?;
                let (connections, incoming) = mpsc::channel(HANDSHAKES_MAX);
                node.run(accept(listener, keepalive, acceptor, connections, stopped.clone()));
                Box::pin(ReceiverStream::new(incoming))
            }
        };
        let serving = serve(node, self, incoming, stopped);
        Ok(Server { address: Some(address), path: None, stop, serving })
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
        let serving = serve(node, self, incoming, stopped);
        Ok(Server { address: None, path: Some(path), stop, serving })
    }
}

fn serve<I, C>(
    node: &Node,
    mut builder: ServerBuilder,
    incoming: I,
    stopped: watch::Receiver<bool>,
) -> Serving
where
    I: Stream<Item = io::Result<C>> + Send + 'static,
    C: tokio::io::AsyncRead + tokio::io::AsyncWrite + Connected + Unpin + Send + 'static,
{
    let (serving, served) = watch::channel(());
    let (close, ending) = watch::channel(Ending::Nothing);
    let service = builder.service(node, Some(ending));
    let close_on_drop = CloseOnDrop(close.clone());
    node.run(async move {
        let _close_on_drop = close_on_drop;
        // tonic retries immediately, which would spin a worker thread for as long as the error persists.
        let incoming = incoming.then(pause_after_error);
        if let Err(error) =
            builder.transport.serve_with_incoming_shutdown(service, incoming, stop(stopped)).await
        {
            warn!(error = %chain(&error), "gRPC server failed");
        }
        drop(serving);
    });
    Serving { close, served }
}

/// The connection still works if an option cannot be set.
fn set_options(stream: &TcpStream, keepalive: Option<Keepalive>) {
    let _ = stream.set_nodelay(true);
    if let Some(keepalive) = keepalive {
        keepalive.apply(stream);
    }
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
    keepalive: Option<Keepalive>,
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
            set_options(&stream, keepalive);
            let info = stream.connect_info();
            match tokio::time::timeout(HANDSHAKE_TIMEOUT, acceptor.accept(stream)).await {
                Ok(Ok(stream)) => drop(connections.send(Ok(TcpConnection { info, stream })).await),
                Ok(Err(reason)) => debug!(reason, "TLS handshake failed"),
                Err(_) => debug!("TLS handshake timed out"),
            }
        });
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
        serve(&node, Server::builder(), incoming, stopped);
        let (first, second) = (tried.recv().await.unwrap(), tried.recv().await.unwrap());
        assert!(second - first >= ACCEPT_RETRY_DELAY);
        node.shutdown().await;
    }
}
