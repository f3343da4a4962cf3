//! The HTTP server's accept loop.

pub(super) mod admission;
pub(super) mod budget;
pub(super) mod client_key;
pub(super) mod connection;
pub(super) mod connection_limits;
pub(super) mod cross_site;
mod host;
pub(super) mod keep_alive;
pub(super) mod limits;
pub(super) mod peer;
pub(super) mod receive;
pub(super) mod response_body;
pub(super) mod service;
pub(super) mod transfer_rate;
pub(super) mod unsent;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::OptionFuture;
use socket2::{SockRef, Socket};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;
use tokio::task::{JoinError, JoinSet};
use tokio::time::{sleep, timeout};
use tracing::{error, warn};

use super::{Limits, Service};
use crate::http::server::connection::{Server, serve_connection};
use crate::http::server::connection_limits::ConnectionLimits;
use crate::http::server::keep_alive::keep_alive;
use crate::tls::Tls;

/// The response to a connection that exceeds the connection limit.
const REJECTION: &[u8] =
    b"HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\nContent-Length: 0\r\n\r\n";

/// The delay before accepting again after an error, such as running out of file descriptors.
pub(super) const ACCEPT_RETRY_WAIT: Duration = Duration::from_millis(100);

/// The maximum number of pending connections that are rejected before that delay.
const REJECTED_MAX: usize = 1024;

/// Serves HTTP/1.0 and HTTP/1.1 on a listener until `shutdown` completes.
///
/// Requests on a connection are handled in order: the next one is read once the previous response is being
/// sent. A `POST` with a `Libprocess-From` header, or with a `User-Agent` that starts with `libprocess/`, is
/// a message; all other requests go to routes. A request that exceeds a limit is rejected with the
/// corresponding status, and malformed HTTP with 400.
///
/// If `tls` is set, connections must use TLS, unless its settings also allow plaintext.
///
/// Shutdown is graceful: the server stops accepting connections and requests, waits up to
/// [`Limits::shutdown_wait_max`] for responses in flight, and then aborts the remaining connections.
///
/// # Cancel safety
///
/// Dropping the future immediately closes the listener and all connections.
pub async fn serve(
    listener: TcpListener,
    service: Arc<dyn Service>,
    limits: Limits,
    tls: Option<Tls>,
    shutdown: impl Future<Output = ()>,
) {
    serve_on(listener, Server::new(service, limits), tls, shutdown).await;
}

/// Like [`serve`], for a server that also reads the connections that its node opens.
pub(crate) async fn serve_on(
    listener: TcpListener,
    server: Arc<Server>,
    tls: Option<Tls>,
    shutdown: impl Future<Output = ()>,
) {
    let limits = &server.limits;
    let (stop, stopped) = watch::channel(false);
    let mut connections = JoinSet::new();
    let mut open_connections = ConnectionLimits::new(limits.connections_max);
    // A TLS client could not read a plaintext response.
    let rejection = if tls.is_none() { REJECTION } else { &[] };
    let mut spare = ReservedDescriptor::of(&listener);
    let mut is_full = false;
    let mut shutdown = std::pin::pin!(shutdown);
    // The flag says whether plain text is accepted whatever the settings say.
    let mut tls = tls.map(|tls| (tls, false));
    let watch_files = |(tls, _): (Tls, bool)| async move { tls.watch_files().await };
    let mut reloading = std::pin::pin!(OptionFuture::from(tls.clone().map(watch_files)));
    loop {
        tokio::select! {
            biased;
            () = &mut shutdown => break,
            Some(()) = &mut reloading => {}
            Some(ended) = connections.join_next_with_id() => {
                open_connections.leave(ended.as_ref().map_or_else(JoinError::id, |(task, ())| *task));
                log_panic(ended);
            }
            accepted = listener.accept() => match accepted {
                Ok((stream, address)) if !open_connections.has_capacity(address.ip().to_canonical()) => {
                    if !std::mem::replace(&mut is_full, true) {
                        warn!(peer = %address, "rejecting connections: total or per-client connection limit reached");
                    }
                    reject(&stream, rejection);
                }
                Ok((stream, address)) => {
                    is_full = false;
                    let address = SocketAddr::new(address.ip().to_canonical(), address.port());
                    prepare(&stream, limits);
                    if tls.is_none() && let Some(offered) = server.service.tls() {
                        tls = Some((offered, true));
                        reloading.set(tls.clone().map(watch_files).into());
                    }
                    let server = Arc::clone(&server);
                    let stopped = stopped.clone();
                    let task = match tls.clone() {
                        None => connections.spawn(serve_connection(stream, address, server, stopped)),
                        Some((tls, allows_plain)) => connections.spawn(async move {
                            serve_secure(&tls, allows_plain, stream, address, server, stopped).await;
                        }),
                    };
                    open_connections.enter(task.id(), address.ip());
                }
                Err(error) if concerns_one_connection(&error) => {}
                Err(error) => {
                    warn!(%error, "failed to accept a connection");
                    spare.reject_pending(&listener, rejection);
                    sleep(ACCEPT_RETRY_WAIT).await;
                }
            },
        }
    }
    drop((listener, spare));
    // It does not matter if there are no receivers left.
    let _ = stop.send(true);
    let ended = async { while connections.join_next().await.is_some() {} };
    if timeout(limits.shutdown_wait_max, ended).await.is_err() {
        connections.shutdown().await;
    }
}

/// Serves a connection that may use TLS.
#[cfg(feature = "tls")]
async fn serve_secure(
    tls: &Tls,
    allows_plain: bool,
    stream: TcpStream,
    address: SocketAddr,
    server: Arc<Server>,
    mut stopped: watch::Receiver<bool>,
) {
    use crate::tls::{Accepted, Session};

    let accepted = tokio::select! {
        accepted = tls.accept(stream, address.ip(), allows_plain) => accepted,
        // Shutdown does not wait for handshakes.
        _ = stopped.wait_for(|stopped| *stopped) => return,
    };
    match accepted {
        Ok(Accepted::Plain(stream)) => {
            serve_connection(stream, address, server, stopped).await;
        }
        Ok(Accepted::Secure(stream)) => {
            let session = Session::of(tls, stream.ssl());
            connection::serve_session(stream, Some(session), address, server, stopped).await;
        }
        Err(error) => tracing::debug!(peer = %address, %error, "rejecting connection"),
    }
}

#[cfg(not(feature = "tls"))]
async fn serve_secure(
    tls: &Tls,
    _allows_plain: bool,
    _stream: TcpStream,
    _address: SocketAddr,
    _server: Arc<Server>,
    _stopped: watch::Receiver<bool>,
) {
    match *tls {}
}

pub(super) fn log_panic<T>(ended: Result<T, JoinError>) {
    if let Err(error) = ended {
        error!(%error, "connection task panicked");
    }
}

/// Sends the rejection, if that is possible without blocking.
fn reject(stream: &TcpStream, rejection: &[u8]) {
    let _ = stream.try_write(rejection);
}

/// A reserved file descriptor. It is released when descriptors run out, so that pending connections can be
/// accepted and rejected instead of left hanging.
struct ReservedDescriptor(Option<Socket>);

impl ReservedDescriptor {
    fn of(listener: &TcpListener) -> Self {
        // Any descriptor works. Without one, pending connections just cannot be rejected.
        Self(SockRef::from(listener).try_clone().ok())
    }

    fn reject_pending(&mut self, listener: &TcpListener, rejection: &[u8]) {
        self.0 = None;
        for _ in 0..REJECTED_MAX {
            match listener.accept().now_or_never() {
                Some(Ok((stream, _))) => reject(&stream, rejection),
                _ => break,
            }
        }
        *self = Self::of(listener);
    }
}

/// Sets socket options. Errors are ignored, because the socket works without them.
fn prepare(stream: &TcpStream, limits: &Limits) {
    let _ = stream.set_nodelay(true);
    let _ = keep_alive(stream, limits.tcp_keepalive);
}

fn concerns_one_connection(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}
