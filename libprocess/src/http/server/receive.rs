//! Request processing, from hyper's parsed request to the service's response.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use futures::FutureExt;
use futures::future::{BoxFuture, Either, select};
use http_body_util::BodyExt;
use hyper::body::{Body as _, Incoming as Stream};
use hyper::header::ORIGIN;
use hyper::header::{CONTENT_ENCODING, EXPECT, TRANSFER_ENCODING};
use hyper::http::request::Parts;
use hyper::upgrade::OnUpgrade;
use hyper::{HeaderMap, Method, StatusCode};
use tokio::time::sleep;
use tracing::{debug, error};

use crate::http::body::gzip::{self, DecompressError};
use crate::http::body::reader::Shared as Streamed;
use crate::http::messages::delivery_order::Position;
use crate::http::messages::message;
use crate::http::server::budget::{Exhausted, Share, UNCOUNTED_BYTES_MAX};
use crate::http::server::client_key::ClientKey;
use crate::http::server::connection::Server;
use crate::http::server::peer::Peer;
use crate::http::server::response_body::{ResponseBody, charge, compress, finish};
use crate::http::server::transfer_rate::{TooSlow, TransferRate};
use crate::http::server::{cross_site, host};
use crate::http::{
    Admission, BodyPolicy, BodyReader, Delivery, Incoming, Reply, Request, Response, accept, target,
};
use crate::http::{Certificate, Inbound, MessageOrigin, Verdict, inbound};
use crate::{Upid, panic, trace};

/// The body of a rejected request is drained if it is at most this large, so that the connection can be
/// reused.
const DISCARDED_BYTES_MAX: usize = 64 << 10;

/// The error message for a body that timed out waiting for the memory budget.
pub(in crate::http) const BUDGET_EXHAUSTED: &str = "too much request data is in flight; try again later";

/// The request handler of one connection.
pub(in crate::http) struct Receiver {
    pub(in crate::http) server: Arc<Server>,
    pub(in crate::http) peer: Peer,
    pub(in crate::http) address: SocketAddr,
    pub(in crate::http) position: Position,
    pub(in crate::http) certificate: Option<Arc<Certificate>>,
    pub(in crate::http) connection: Arc<Inbound>,
}

/// The peer has disconnected, so no response can be sent.
#[derive(Debug)]
pub(in crate::http) struct Gone;

impl std::fmt::Display for Gone {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the peer disconnected before the response was sent")
    }
}

impl std::error::Error for Gone {}

/// A response, and the request body if it is still being streamed when the response starts.
type Responded = (Response, Option<Arc<Streamed>>);

/// The reason that processing of a request stops early.
enum Rejection {
    Gone,
    /// Send this response; the connection can be reused.
    KeepAlive(Response),
    /// Send this response and close the connection, because the rest of the request was not read.
    Close(Response),
}

impl From<Gone> for Rejection {
    fn from(Gone: Gone) -> Self {
        Self::Gone
    }
}

/// The admission state of a request, based on its head.
enum Step {
    Admitted(Box<Request>, BodyPolicy),
    Refused(Response),
    /// The request's handler is still initializing.
    Waits(Box<Request>, crate::Future<()>),
}

impl Receiver {
    pub(in crate::http) fn check_message(
        &self,
        from: &Upid,
        name: &str,
        token: Option<&str>,
        is_forwarded: bool,
    ) -> Verdict {
        if self.server.limits.idle_timeout.is_some() {
            self.peer.keep_open();
        }
        let (certificate, connection) = (self.certificate.as_deref(), &*self.connection);
        let origin = MessageOrigin { from, name, token, certificate, connection, is_forwarded };
        self.server.service.check_message(&origin)
    }

    /// Tells the node's duplex connections that the policy has accepted a message from `node` on this connection.
    pub(in crate::http) fn report_certificate(&self, node: SocketAddr) {
        if let Some((duplex, certificate)) = self.server.duplex.get().zip(self.certificate.as_deref()) {
            duplex.heard_from(node, certificate);
        }
    }

    pub(in crate::http) fn client_key(&self) -> ClientKey {
        self.address.ip().into()
    }

    /// Responds to a request that hyper has parsed.
    pub(in crate::http) fn handle(
        self: &Arc<Self>,
        request: hyper::Request<Stream>,
    ) -> BoxFuture<'static, Result<hyper::Response<ResponseBody>, Gone>> {
        let this = Arc::clone(self);
        let exchange = self.peer.exchange();
        let (head, body) = request.into_parts();
        let compresses = head.method != Method::HEAD && accept::accepts_encoding(&head.headers, "gzip");
        let may_upgrade = head.extensions.get::<OnUpgrade>().is_some();
        let responding = async move {
            let (response, streamed, close) = match this.respond(head, body).await {
                Ok((response, streamed)) => (response, streamed, false),
                Err(Rejection::KeepAlive(response)) => (response, None, false),
                Err(Rejection::Close(response)) => (response, None, true),
                Err(Rejection::Gone) => return Err(Gone),
            };
            let response = if compresses { compress(response).await } else { response };
            let response = charge(response, &this.server.unsent, &exchange);
            let close = close || streamed.as_ref().is_some_and(|body| !body.is_read());
            if may_upgrade && response.status == StatusCode::SWITCHING_PROTOCOLS {
                this.peer.upgrade();
            }
            Ok(finish(response, close, exchange, streamed))
        };
        responding.boxed()
    }

    async fn respond(&self, head: Parts, body: Stream) -> Result<Responded, Rejection> {
        if !head.uri.path().starts_with('/') {
            let response = Response::bad_request("Request URL path must start with '/'");
            return Err(Rejection::Close(response));
        }
        if let Some(rejection) = unsupported_coding(&head.headers) {
            return Err(Rejection::Close(rejection));
        }
        if let Some(from) = message::sender(&head.method, &head.headers) {
            return Ok((self.deliver(from, head, body).await?, None));
        }
        let expects = head.headers.contains_key(EXPECT);
        let step = match host::problem(head.version, &head.headers) {
            Some(problem) => Step::Refused(Response::bad_request(problem)),
            None => self.validate_head(head),
        };
        self.read_and_respond(step, expects, body).await
    }

    async fn deliver(&self, from: String, head: Parts, body: Stream) -> Result<Response, Rejection> {
        let expects = head.headers.contains_key(EXPECT);
        let (id, name) = match message::receiver(head.uri.path()) {
            Ok(receiver) => receiver,
            Err(error) => {
                let text = format!("Failed to decode URL path: {error}");
                return Err(self.reject(Response::internal_server_error(text), expects, body).await);
            }
        };
        if self.server.limits.require_peer_address_ip_match && !message::is_from_peer(&from, self.address) {
            let text = format!(
                "UPID IP address validation failed: Message from {from} was sent from IP {}",
                self.address
            );
            return Err(self.reject(Response::bad_request(text), expects, body).await);
        }
        let token = head.headers.get(message::TOKEN).and_then(|value| value.to_str().ok());
        let verdict = match head.headers.contains_key(ORIGIN) {
            true => Verdict::Reject("a browser may not send messages"),
            false => {
                let sender = from.parse().unwrap_or_else(|_| Upid::nobody());
                self.check_message(&sender, &name, token, inbound::is_forwarded(&head.headers))
            }
        };
        verdict.resolve().await.map_err(|reason| Rejection::Close(Response::forbidden(reason)))?;
        let mut share = Share::default();
        let body =
            self.collect(&head.headers, body, self.server.limits.message_bytes_max, &mut share).await?;
        if let Ok(sender) = from.parse::<Upid>() {
            self.report_certificate(sender.address());
            self.position.wait_for_older(sender.address()).await;
        }
        debug!(%from, id, name, bytes = body.len(), "received a message");
        let trace = if trace::enabled() { crate::http::traceparent::context(&head.headers) } else { None };
        let incoming = Incoming { from, id, name, body };
        let delivery = match trace {
            Some(trace) => trace.scope(|| self.server.service.message(incoming)),
            None => self.server.service.message(incoming),
        };
        Ok(match delivery {
            Delivery::Delivered => Response::accepted(),
            Delivery::NoSuchProcess => Response::not_found(),
        })
    }

    /// Validates the head of a request and asks the service to admit it.
    fn validate_head(&self, head: Parts) -> Step {
        let Parts { method, uri, headers, mut extensions, .. } = head;
        if target::has_traversal(uri.path()) {
            return Step::Refused(Response::not_found());
        }
        if let Some(rejection) = cross_site::rejection(&method, &headers) {
            return Step::Refused(rejection);
        }
        let mut request = match Request::received(method, &uri, headers, Arc::clone(&self.connection)) {
            Ok(request) => Box::new(request),
            Err(text) => return Step::Refused(Response::bad_request(text)),
        };
        request.upgrade = extensions.remove();
        request.certificate.clone_from(&self.certificate);
        cross_site::jsonp_rejection(&request).map_or_else(|| self.admit(request), Step::Refused)
    }

    fn admit(&self, mut request: Box<Request>) -> Step {
        match self.server.service.admit(&mut request) {
            Admission::Granted(policy) => Step::Admitted(request, policy),
            Admission::Refused(response) => Step::Refused(response),
            Admission::Waits(ready) => Step::Waits(request, ready),
        }
    }

    /// Reads the request body as the body policy requires, and produces the response.
    async fn read_and_respond(
        &self,
        step: Step,
        expects: bool,
        body: Stream,
    ) -> Result<Responded, Rejection> {
        let step = match step {
            Step::Waits(request, ready) => {
                // The future is abandoned if the process has terminated; admission then finds no route.
                let _ = ready.await;
                self.admit(request)
            }
            step => step,
        };
        let (mut request, policy) = match step {
            Step::Admitted(request, policy) => (request, policy),
            Step::Refused(response) => return Err(self.reject(response, expects, body).await),
            Step::Waits(..) => return Err(Rejection::Gone), // A request waits only once.
        };
        let mut streamed = None;
        let mut share = Share::default(); // Held until the response is ready.
        if policy.streams {
            streamed = Some(self.stream(&mut request, body, policy)?);
        } else {
            let bytes_max = policy.bytes_max.unwrap_or(self.server.limits.request_bytes_max);
            request.body = self.collect(&request.headers, body, bytes_max, &mut share).await?;
        }
        let allows_half_close =
            request.admitted.as_ref().is_none_or(|admitted| admitted.endpoint.route.allows_half_close);
        let progress = request.admitted.as_ref().map(|admitted| admitted.progress.clone());
        let reply = self.call_handler(request);
        let abandoned = async {
            self.left(streamed.as_deref(), allows_half_close).await;
            // The connection waits for the handler, so that the connection limits also bound the handlers.
            if progress.is_some_and(|progress| progress.must_finish()) {
                sleep(self.server.limits.half_closed_wait_max).await;
            }
        };
        Ok((Self::wait_for(reply, abandoned).await?, streamed))
    }

    /// Calls the handler, converting a panic into a 500 response.
    fn call_handler(&self, request: Box<Request>) -> Reply {
        panic::catch(|| self.server.service.route(request))
            .unwrap_or_else(|panic| panicked(panic.text()).into())
    }

    /// Waits for the response, unless the request is abandoned first.
    async fn wait_for(reply: Reply, abandoned: impl Future<Output = ()>) -> Result<Response, Gone> {
        let response = match reply {
            Reply::Now(response) => return Ok(response),
            Reply::Later(response) => response,
        };
        let response = pin!(panic::catch_async(response));
        match select(response, pin!(abandoned)).await {
            Either::Left((Ok(response), _)) => Ok(response),
            Either::Left((Err(panic), _)) => Ok(panicked(panic.text())),
            Either::Right(((), _)) => Err(Gone),
        }
    }

    /// Rejects a request, draining its body if it is small.
    async fn reject(&self, response: Response, expects: bool, body: Stream) -> Rejection {
        let ends = |length: u64| length <= DISCARDED_BYTES_MAX as u64;
        let short = body.is_end_stream() || (!expects && body.size_hint().exact().is_some_and(ends));
        if short && self.read(body, DISCARDED_BYTES_MAX, &mut Share::default(), |bytes| bytes).await.is_ok() {
            return Rejection::KeepAlive(response);
        }
        Rejection::Close(response)
    }

    /// Attaches a streaming body reader to the request.
    fn stream(
        &self,
        request: &mut Request,
        body: Stream,
        policy: BodyPolicy,
    ) -> Result<Arc<Streamed>, Rejection> {
        if is_compressed(&request.headers) {
            let text = "Content-Encoding is not supported for streaming request bodies";
            return Err(Rejection::Close(Response::unsupported_media_type(text)));
        }
        match policy.bytes_max {
            Some(bytes_max) if body.size_hint().lower() > bytes_max as u64 => {
                return Err(Rejection::Close(too_long(bytes_max)));
            }
            _ => {}
        }
        let silence_max = policy.silence_max.unwrap_or(self.server.limits.body_wait_max);
        let reader = BodyReader::new(body, policy.bytes_max, silence_max);
        let streamed = reader.shared();
        request.set_stream(reader);
        Ok(streamed)
    }

    /// Waits until the peer has closed its side and the half-close timeout has expired.
    async fn left(&self, streamed: Option<&Streamed>, allows_half_close: bool) {
        if let Some(body) = streamed {
            // Until the body ends, hyper reads the connection and the body's reader observes a disconnect.
            poll_fn(|context| body.poll_ended(context)).await;
        }
        poll_fn(|context| self.peer.poll_gone(context)).await;
        if allows_half_close && !self.peer.is_broken() {
            sleep(self.server.limits.half_closed_wait_max).await;
        }
    }

    /// Reads and decompresses the whole body. On return, `share` covers its size.
    async fn collect(
        &self,
        headers: &HeaderMap,
        body: Stream,
        bytes_max: usize,
        share: &mut Share,
    ) -> Result<Bytes, Rejection> {
        if !is_compressed(headers) {
            let body = self.read(body, bytes_max, share, |bytes| bytes).await?;
            share.shrink(body.len());
            return Ok(body);
        }
        let with_decompressed =
            |bytes: usize| bytes.saturating_add(bytes.saturating_mul(gzip::RATIO_MAX).min(bytes_max));
        let body = self.read(body, bytes_max, share, with_decompressed).await?;
        self.reserve_budget(share, with_decompressed(body.len())).await.map_err(Rejection::KeepAlive)?;
        let body = gzip::decompress(body, bytes_max).await.map_err(|error| {
            Rejection::KeepAlive(match error {
                DecompressError::Malformed => Response::internal_server_error("failed to decode body"),
                DecompressError::TooLong => too_long(bytes_max),
            })
        })?;
        share.shrink(body.len());
        Ok(body)
    }

    /// Reserves `bytes` of the memory budget, unless the body already holds a share.
    async fn reserve_budget(&self, share: &mut Share, bytes: usize) -> Result<(), Response> {
        let Server { budget, limits, .. } = &*self.server;
        let covered = budget.reserve(share, bytes, self.client_key(), limits.body_wait_max).await;
        covered.map_err(|Exhausted| budget_exhausted())
    }

    /// Reads a body. `needs` maps a body length to the total memory that such a body requires.
    async fn read(
        &self,
        mut body: Stream,
        bytes_max: usize,
        share: &mut Share,
        needs: impl Fn(usize) -> usize,
    ) -> Result<Bytes, Rejection> {
        if body.size_hint().lower() > bytes_max as u64 {
            return Err(Rejection::Close(too_long(bytes_max)));
        }
        // A declared length is trusted as long as the body meets the minimum transfer rate. A body of unknown
        // length is assumed to reach the maximum size once it is too large to go uncounted.
        let announced = body.size_hint().exact().and_then(|length| usize::try_from(length).ok());
        if let Some(length) = announced.filter(|length| *length > UNCOUNTED_BYTES_MAX) {
            self.reserve_budget(share, needs(length)).await.map_err(Rejection::Close)?;
        }
        let mut first = Bytes::new();
        let mut all = BytesMut::new();
        let rate = TransferRate::begin();
        while !body.is_end_stream() {
            let frame = rate.wait(&self.server, share, first.len() + all.len(), body.frame()).await;
            let Some(frame) = frame.map_err(|TooSlow(text)| Rejection::Close(too_slow(text)))? else { break };
            let Ok(data) = frame.map_err(reject_body)?.into_data() else { continue };
            if first.len() + all.len() + data.len() > bytes_max {
                return Err(Rejection::Close(too_long(bytes_max)));
            }
            if first.len() + all.len() + data.len() > UNCOUNTED_BYTES_MAX {
                self.reserve_budget(share, needs(bytes_max)).await.map_err(Rejection::Close)?;
            }
            // Almost all bodies are a single frame, which is not copied.
            if first.is_empty() && all.is_empty() {
                first = data;
                continue;
            }
            if !first.is_empty() {
                all.reserve((first.len() + data.len()).max(body_left(&body, bytes_max)));
                all.extend_from_slice(&std::mem::take(&mut first));
            }
            all.extend_from_slice(&data);
        }
        Ok(if all.is_empty() { first } else { all.freeze() })
    }
}

/// Returns the rejection for an unsupported transfer coding. Only `chunked` is supported, not compression
/// ([RFC 9112, 6.1](https://www.rfc-editor.org/rfc/rfc9112#section-6.1)).
fn unsupported_coding(headers: &HeaderMap) -> Option<Response> {
    let mut codings = headers.get_all(TRANSFER_ENCODING).iter();
    let is_plain = codings.next()?.as_bytes().eq_ignore_ascii_case(b"chunked") && codings.next().is_none();
    let text = "unsupported 'Transfer-Encoding': expected a single 'chunked'";
    (!is_plain).then(|| Response::new(StatusCode::NOT_IMPLEMENTED).with_text(text))
}

pub(in crate::http) fn is_compressed(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_ENCODING).is_some_and(|value| value.as_bytes().eq_ignore_ascii_case(b"gzip"))
}

/// Returns the number of bytes to preallocate for the rest of a body: its declared remaining length, up to a
/// cap.
fn body_left(body: &Stream, bytes_max: usize) -> usize {
    const PREALLOCATED_BYTES_MAX: usize = 1 << 20;
    let left = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
    left.min(bytes_max).min(PREALLOCATED_BYTES_MAX)
}

fn budget_exhausted() -> Response {
    Response::service_unavailable(BUDGET_EXHAUSTED)
}

fn too_slow(text: &str) -> Response {
    Response::new(StatusCode::REQUEST_TIMEOUT).with_text(text)
}

fn too_long(bytes_max: usize) -> Response {
    let text = format!("request body exceeds the limit of {bytes_max} bytes");
    Response::new(StatusCode::PAYLOAD_TOO_LARGE).with_text(text)
}

/// Rejects a body with invalid framing. A truncated body gets no response, because the peer has disconnected.
fn reject_body(error: hyper::Error) -> Rejection {
    if error.is_incomplete_message() {
        return Rejection::Gone;
    }
    Rejection::Close(Response::bad_request("failed to read the request body"))
}

fn panicked(text: &str) -> Response {
    error!(panic = text, "request handler panicked");
    Response::internal_server_error("the request handler panicked")
}
