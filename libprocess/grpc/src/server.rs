//! Hosting services.

use std::convert::Infallible;
use std::fmt;
use std::io;
use std::net::SocketAddr;
use std::os::unix::fs::FileTypeExt;
use std::path::{Path, PathBuf};
use std::pin::Pin;
use std::time::Duration;

use libprocess::Node;
use openssl::ssl::{Ssl, SslAcceptor};
use tokio::net::{TcpListener, TcpStream, UnixListener};
use tokio::sync::{mpsc, watch};
use tokio_openssl::SslStream;
use tokio_stream::wrappers::{ReceiverStream, TcpListenerStream, UnixListenerStream};
use tokio_stream::{Stream, StreamExt};
use tonic::body::Body;
use tonic::codegen::{Service, http};
use tonic::server::NamedService;
use tonic::transport::server::{Connected, TcpConnectInfo};
use tracing::{debug, warn};

use crate::authority::AnyAuthority;
use crate::error::ServerError;
use crate::routes::{Route, Routes};
use crate::tls::Tls;

/// How long a client may take for its TLS handshake.
const HANDSHAKE_MAX: Duration = Duration::from_secs(10);

/// So many handshakes may be under way.
const HANDSHAKES_MAX: usize = 256;

/// How long to wait when a connection cannot be accepted, as when no more files may be opened.
const ACCEPT_RETRY_WAIT: Duration = Duration::from_millis(100);

/// How long calls that are under way may take when the server shuts down.
const SHUTDOWN_MAX: Duration = Duration::from_secs(5);

/// Hosts services that tonic generates. It lives until [`shutdown`](Server::shutdown), or until its tokio
/// runtime ends.
pub struct Server {
    address: Option<SocketAddr>,
    path: Option<PathBuf>,
    stop: watch::Sender<bool>,
    served: watch::Receiver<()>,
}

/// Says what a [`Server`] is to host.
#[derive(Debug, Default)]
#[must_use = "a server begins with `bind` or `bind_unix`"]
pub struct ServerBuilder {
    routes: Routes,
    tls: Option<Tls>,
}

impl Server {
    /// Begins to describe a server.
    pub fn builder() -> ServerBuilder {
        ServerBuilder::default()
    }

    /// Where it listens; `None` for a unix socket.
    #[must_use]
    pub fn address(&self) -> Option<SocketAddr> {
        self.address
    }

    /// Takes no more calls, waits a little for those under way, and removes its unix socket.
    pub async fn shutdown(mut self) {
        let _ = self.stop.send(true);
        let ended = async { while self.served.changed().await.is_ok() {} };
        if tokio::time::timeout(SHUTDOWN_MAX, ended).await.is_err() {
            warn!("a gRPC server still has calls after {} seconds: leaving them", SHUTDOWN_MAX.as_secs());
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
    /// Hosts a service, as tonic generates it (`EchoServer::new(echo)`).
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

    /// Answers the health protocol of gRPC: the server as a whole is well while it listens.
    pub fn with_health(self) -> Self {
        let (_, service) = tonic_health::server::health_reporter();
        self.add_service(service)
    }

    /// Listens with TLS; `tls` must have an identity.
    pub fn tls(mut self, tls: Tls) -> Self {
        self.tls = Some(tls);
        self
    }

    /// Listens at an address; port 0 stands for a free one.
    ///
    /// # Errors
    ///
    /// Fails when the address is in use or not ours, or the files of TLS cannot be used.
    pub async fn bind(self, address: SocketAddr, node: &Node) -> Result<Server, ServerError> {
        let wrong = |error| ServerError::Bind { address: address.to_string(), error };
        let listener = TcpListener::bind(address).await.map_err(wrong)?;
        self.serve_tcp(listener.local_addr().map_err(wrong)?, listener, node)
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
                    Ok(TcpConnection { info: stream.connect_info(), stream: Box::new(stream) })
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

    /// Listens at a unix socket. One that an earlier server has left is replaced.
    ///
    /// # Errors
    ///
    /// Fails when the socket cannot be made, or somebody listens there, or another kind of file has the path.
    pub async fn bind_unix(self, path: impl AsRef<Path>, node: &Node) -> Result<Server, ServerError> {
        self.serve_unix(path.as_ref().to_owned(), node)
    }

    fn serve_unix(self, path: PathBuf, node: &Node) -> Result<Server, ServerError> {
        let wrong = |error| ServerError::Bind { address: path.display().to_string(), error };
        if self.tls.is_some() {
            return Err(ServerError::Tls("a unix socket has no TLS".to_owned()));
        }
        // Nobody answers at what a killed server leaves; nor at any other file, which is not ours to remove.
        if std::fs::symlink_metadata(&path).is_ok_and(|file| file.file_type().is_socket())
            && std::os::unix::net::UnixStream::connect(&path)
                .is_err_and(|error| error.kind() == io::ErrorKind::ConnectionRefused)
        {
            remove_socket(&path);
        }
        let listener = UnixListener::bind(&path).map_err(wrong)?;
        let (stop, stopped) = watch::channel(false);
        let incoming = UnixListenerStream::new(listener).map(|stream| stream.map(AnyAuthority::new));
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
        // tonic tries again at once, and would keep a worker for as long as the error lasts.
        let incoming = incoming.then(pause_after_error);
        let server = tonic::transport::Server::builder();
        if let Err(error) = server.serve_with_incoming_shutdown(routes, incoming, stop(stopped)).await {
            warn!(%error, "a gRPC server ended");
        }
        drop(serving);
    });
    served
}

/// Waits until the server is told to shut down.
async fn stop(mut stopped: watch::Receiver<bool>) {
    // An error when the `Server` was dropped: it serves on.
    if stopped.wait_for(|stopped| *stopped).await.is_err() {
        std::future::pending::<()>().await;
    }
}

async fn pause_after_error<C>(accepted: io::Result<C>) -> io::Result<C> {
    if let Err(error) = &accepted {
        warn!(%error, "failed to accept a gRPC connection");
        tokio::time::sleep(ACCEPT_RETRY_WAIT).await;
    }
    accepted
}

/// Takes in connections, and passes on those whose handshake succeeds.
async fn accept(
    listener: TcpListener,
    acceptor: SslAcceptor,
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
            match tokio::time::timeout(HANDSHAKE_MAX, handshake(&acceptor, stream)).await {
                Ok(Ok(stream)) => {
                    let _ = connections
                        .send(Ok(TcpConnection {
                            info: stream.get_ref().connect_info(),
                            stream: Box::new(stream),
                        }))
                        .await;
                }
                Ok(Err(reason)) => debug!(reason, "a TLS handshake failed"),
                Err(_) => debug!("a TLS handshake took too long"),
            }
        });
    }
}

async fn handshake(acceptor: &SslAcceptor, stream: TcpStream) -> Result<SslStream<TcpStream>, String> {
    let _ = stream.set_nodelay(true);
    let ssl = Ssl::new(acceptor.context()).map_err(|error| error.to_string())?;
    let mut stream = SslStream::new(ssl, stream).map_err(|error| error.to_string())?;
    Pin::new(&mut stream).accept().await.map_err(|error| error.to_string())?;
    Ok(stream)
}

/// A TCP connection with or without TLS: one type, so that tonic's server is compiled once for both.
struct TcpConnection {
    stream: Box<dyn Io>,
    info: TcpConnectInfo,
}

trait Io: tokio::io::AsyncRead + tokio::io::AsyncWrite + Send + Unpin {}

impl<T: tokio::io::AsyncRead + tokio::io::AsyncWrite + Send + Unpin> Io for T {}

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

fn remove_socket(path: &Path) {
    if let Err(error) = std::fs::remove_file(path) {
        debug!(path = %path.display(), %error, "failed to remove a unix socket");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn connection_that_cannot_be_accepted_is_not_tried_again_at_once() {
        let node = Node::builder().start().await.unwrap();
        let (tries, mut tried) = mpsc::unbounded_channel();
        let incoming = tokio_stream::iter(0..2).map(move |_| {
            let _ = tries.send(std::time::Instant::now());
            Err::<TcpStream, _>(io::Error::other("too many open files"))
        });
        let (_stop, stopped) = watch::channel(false);
        serve(&node, Routes::default(), incoming, stopped);
        let (first, second) = (tried.recv().await.unwrap(), tried.recv().await.unwrap());
        assert!(second - first >= ACCEPT_RETRY_WAIT);
        node.shutdown().await;
    }
}
