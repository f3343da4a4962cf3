//! The lifecycle of a server connection, from accept to close.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::{Poll, Waker};
use std::time::Duration;

use futures::future::OptionFuture;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::AsyncWriteExt;
use tokio::sync::watch;
use tokio::time::timeout;
use tracing::{debug, warn};

use crate::http::body::pipe::PipeError;
use crate::http::messages::delivery_order::DeliveryOrder;
use crate::http::messages::duplex::{DuplexService, DuplexStream};
use crate::http::messages::{End, Messages};
use crate::http::server::budget::Budget;
use crate::http::server::peer::{Peer, Transport, Upgraded};
use crate::http::server::receive::Receiver;
use crate::http::server::unsent::Ledger;
use crate::http::{Limits, Service};
use crate::tls::Session;

/// hyper does not work with a smaller buffer.
const BUFFER_BYTES_MIN: usize = 8192;

/// hyper keeps this many headers on the stack; configuring any other limit makes it allocate.
const HEADERS_ON_STACK: usize = 100;

/// The time for which a closing connection with unread input stays open. Closing it earlier would cause a TCP
/// reset, which could discard the response.
const LINGER_WAIT_MAX: Duration = Duration::from_secs(2);

/// State shared by all connections of a server.
pub(crate) struct Server {
    pub(in crate::http) service: Arc<dyn Service>,
    pub(in crate::http) limits: Limits,
    pub(in crate::http) budget: Budget,
    pub(in crate::http) unsent: Ledger,
    pub(in crate::http) delivery_order: Arc<DeliveryOrder>,
    /// Without it, offers of the duplex protocol are ignored.
    pub(crate) duplex: OnceLock<Arc<dyn DuplexService>>,
}

impl Server {
    pub(crate) fn new(service: Arc<dyn Service>, limits: Limits) -> Arc<Self> {
        let budget = Budget::new(limits.bodies_bytes_max);
        let unsent = Ledger::new(&limits);
        let delivery_order = Arc::default();
        Arc::new(Self { service, limits, budget, unsent, delivery_order, duplex: OnceLock::new() })
    }
}

/// Serves a connection until either side closes it or `stopped` becomes true. The order of calls to this
/// function determines the delivery order between connections.
pub(in crate::http) fn serve_connection<T: Transport + 'static>(
    transport: T,
    address: SocketAddr,
    server: Arc<Server>,
    stopped: watch::Receiver<bool>,
) -> impl Future<Output = ()> + Send + use<T> {
    serve_session(transport, None, address, server, stopped)
}

/// Like [`serve_connection`], but also ends when the client's certificate is revoked.
pub(in crate::http) fn serve_session<T: Transport + 'static>(
    transport: T,
    session: Option<Session>,
    address: SocketAddr,
    server: Arc<Server>,
    stopped: watch::Receiver<bool>,
) -> impl Future<Output = ()> + Send + use<T> {
    let certificate = transport.certificate().map(Arc::new);
    let connection = Arc::new(transport.describe(address));
    let peer = Peer::new(transport, &server.limits);
    let position = server.delivery_order.position(&peer, address.ip());
    let receiver = Arc::new(Receiver { server, peer, address, position, certificate, connection });
    serve_within_limits(receiver, session, stopped)
}

async fn serve_within_limits(
    receiver: Arc<Receiver>,
    session: Option<Session>,
    stopped: watch::Receiver<bool>,
) {
    let (address, duplex) = (receiver.address, receiver.server.duplex.get().cloned());
    let idle = receiver.server.limits.idle_timeout.map(|_| receiver.peer.clone());
    let timed_out =
        poll_fn(move |context| idle.as_ref().map_or(Poll::Pending, |peer| peer.poll_idle(context)));
    let offered = tokio::select! {
        biased;
        Some(()) = OptionFuture::from(session.as_ref().map(Session::revoked)) => {
            return warn!(%address, "closing a connection: the client's certificate is revoked");
        }
        offered = serve(receiver, stopped) => offered,
        () = timed_out => return debug!(peer = %address, "closing an idle connection"),
    };
    if let Some(((offer, stream), duplex)) = offered.zip(duplex) {
        duplex.serve(&offer, stream, session).await;
    }
}

/// Returns the offer and the connection if its first message offers the duplex protocol.
async fn serve(
    receiver: Arc<Receiver>,
    mut stopped: watch::Receiver<bool>,
) -> Option<(String, DuplexStream)> {
    // Links that have not sent anything yet are numerous, so allocate no buffers before the first byte.
    tokio::select! {
        () = receiver.peer.first_byte() => {}
        _ = stopped.wait_for(|stopped| *stopped) => return None,
    }
    let mut messages = Messages::new(Arc::clone(&receiver));
    match messages.run(&mut stopped).await {
        Ok(End::Offer(offer)) => return Some((offer, DuplexStream(Box::new(messages)))),
        Ok(End::Other | End::Closed) => {
            messages.push_back();
            receiver.position.mark_as_requests();
            if let Some(upgraded) = serve_requests(receiver, stopped.clone()).await {
                // The connection still counts against the limits, and is closed when the server stops.
                tokio::select! {
                    () = upgraded.released() => {}
                    _ = stopped.wait_for(|stopped| *stopped) => {}
                }
            }
        }
        Ok(End::Stopped) => {}
        Ok(End::Rejected(status, reason)) => {
            drop(messages);
            receiver.peer.reject(status, reason).await;
            linger(&receiver.peer).await;
        }
        Err(error) => {
            drop(messages);
            let failure = Failure { reason: error.to_string(), response_sent: false };
            close_after_error(&receiver.peer, receiver.address, &failure).await;
        }
    }
    None
}

/// Serves the rest of the connection with hyper. Returns the connection if a service has taken it over.
async fn serve_requests(receiver: Arc<Receiver>, mut stopped: watch::Receiver<bool>) -> Option<Upgraded> {
    let (peer, address) = (receiver.peer.clone(), receiver.address);
    let builder = builder(&receiver.server.limits);
    let service = service_fn(move |request| receiver.handle(request));
    let connection = builder.serve_connection(TokioIo::new(peer.clone()), service).with_upgrades();
    let mut connection = pin!(connection);
    let stop_signal = stopped.clone();
    let mut stopping = pin!(async move { stopped.wait_for(|stopped| *stopped).await.is_ok() });
    let mut stops = false;
    let mut registered: Option<Waker> = None;
    let ended = poll_fn(|context| {
        // Polled first, so that a request that has already arrived gets a response despite a shutdown.
        if let Poll::Ready(ended) = connection.as_mut().poll(context) {
            return Poll::Ready(ended.map_err(Failure::from));
        }
        // Once the waker is registered, the shutdown signal need not be polled again until it changes.
        let is_registered = registered.as_ref().is_some_and(|waker| waker.will_wake(context.waker()));
        if !stops && (!is_registered || stop_signal.has_changed().unwrap_or(true)) {
            registered = Some(context.waker().clone());
            if stopping.as_mut().poll(context).is_ready() {
                stops = true;
                connection.as_mut().graceful_shutdown();
                if let Poll::Ready(ended) = connection.as_mut().poll(context) {
                    return Poll::Ready(ended.map_err(Failure::from));
                }
            }
        }
        // hyper polls a streaming body only when it can send more data, so check for failure here.
        peer.poll_stream_failed(context).map(|failed| Err(failed.into()))
    });
    let ended = ended.await;
    if let Some(upgraded) = peer.upgraded() {
        return Some(upgraded);
    }
    match ended {
        Ok(()) if stops => {}
        Ok(()) => linger(&peer).await,
        Err(failure) => close_after_error(&peer, address, &failure).await,
    }
    None
}

async fn close_after_error(peer: &Peer, address: SocketAddr, failure: &Failure) {
    debug!(peer = %address, reason = failure.reason, "closing connection");
    if failure.response_sent || peer.reject_late_head().await {
        linger(peer).await;
    } else {
        peer.reset();
    }
}

/// The cause of an abnormal end of a connection.
struct Failure {
    reason: String,
    /// Whether hyper has sent an error response, which the peer should get a chance to read.
    response_sent: bool,
}

impl From<hyper::Error> for Failure {
    fn from(error: hyper::Error) -> Self {
        Self { reason: error.to_string(), response_sent: error.is_parse() }
    }
}

impl From<PipeError> for Failure {
    fn from(error: PipeError) -> Self {
        Self { reason: error.to_string(), response_sent: false }
    }
}

/// Shuts down the write side, and waits briefly for the peer to close its side.
async fn linger(peer: &Peer) {
    let drained = async {
        // If this fails, the peer finds out when the socket is closed.
        let _ = peer.clone().shutdown().await;
        poll_fn(|context| peer.poll_drained(context)).await;
    };
    let _ = timeout(LINGER_WAIT_MAX, drained).await;
}

fn builder(limits: &Limits) -> http1::Builder {
    let mut builder = http1::Builder::new();
    builder
        .timer(TokioTimer::new())
        // `Peer` enforces the header timeout, without timing out idle connections.
        .header_read_timeout(None)
        .half_close(true)
        .title_case_headers(true)
        .max_buf_size(limits.head_bytes_max.max(BUFFER_BYTES_MIN));
    if limits.headers_max != HEADERS_ON_STACK {
        builder.max_headers(limits.headers_max);
    }
    builder
}
