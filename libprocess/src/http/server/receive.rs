//! From what hyper parsed to what the service answers.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;

use bytes::{Bytes, BytesMut};
use futures::FutureExt;
use futures::future::{BoxFuture, Either, select};
use http_body_util::BodyExt;
use hyper::body::{Body as _, Incoming as Stream};
use hyper::header::{CONTENT_ENCODING, EXPECT, HOST, TRANSFER_ENCODING};
use hyper::http::request::Parts;
use hyper::{HeaderMap, Method, StatusCode, Uri};
use tokio::time::sleep;
use tracing::{debug, error};

use crate::http::body::gzip::{self, UnpackError};
use crate::http::body::reader::Shared as Streamed;
use crate::http::messages::message;
use crate::http::messages::precedence::Place;
use crate::http::server::answer::{Answer, finish, pack};
use crate::http::server::budget::{Exhausted, Share, UNCOUNTED_BYTES_MAX};
use crate::http::server::connection::Server;
use crate::http::server::cross_site;
use crate::http::server::machine::Machine;
use crate::http::server::pace::{Pace, TooSlow};
use crate::http::server::peer::Peer;
use crate::http::{
    Admission, BodyReader, Delivery, Incoming, Intake, Reply, Request, Response, accept, target,
};
use crate::{Upid, panic, trace};

/// A body that nobody wants is read when it is no longer than this, so that the connection can be
/// used again.
const UNWANTED_BYTES_MAX: usize = 64 << 10;

/// What is answered when others have held the memory for bodies for too long.
pub(in crate::http) const NO_ROOM: &str = "too much is being sent here at a time; try again later";

/// Answers the requests of one connection.
pub(in crate::http) struct Receiver {
    pub(in crate::http) server: Arc<Server>,
    pub(in crate::http) peer: Peer,
    pub(in crate::http) address: SocketAddr,
    pub(in crate::http) place: Place,
}

/// The connection is of no use any more, and there is nobody to tell.
#[derive(Debug)]
pub(in crate::http) struct Gone;

impl std::fmt::Display for Gone {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("the peer has left before its request was answered")
    }
}

impl std::error::Error for Gone {}

/// A response, and the body of the request if that is still being read when the answer begins.
type Responded = (Response, Option<Arc<Streamed>>);

/// Why a request gets no further.
enum Refusal {
    Gone,
    /// The connection can be used again.
    Answer(Response),
    /// What is left of the request was not read.
    Last(Response),
}

impl From<Gone> for Refusal {
    fn from(Gone: Gone) -> Self {
        Self::Gone
    }
}

/// How far a request has come by its head.
enum Step {
    Admitted(Box<Request>, Intake),
    Refused(Response),
    /// Who answers it has only begun to exist.
    Waits(Box<Request>, crate::Future<()>),
}

impl Receiver {
    pub(in crate::http) fn machine(&self) -> Machine {
        self.address.ip().into()
    }

    /// Answers a request that hyper has parsed.
    pub(in crate::http) fn answer(
        self: &Arc<Self>,
        request: hyper::Request<Stream>,
    ) -> BoxFuture<'static, Result<hyper::Response<Answer>, Gone>> {
        let this = Arc::clone(self);
        let exchange = self.peer.exchange();
        let (head, body) = request.into_parts();
        let packs = head.method != Method::HEAD && accept::accepts_encoding(&head.headers, "gzip");
        let answering = async move {
            let (response, streamed, close) = match this.respond(head, body).await {
                Ok((response, streamed)) => (response, streamed, false),
                Err(Refusal::Answer(response)) => (response, None, false),
                Err(Refusal::Last(response)) => (response, None, true),
                Err(Refusal::Gone) => return Err(Gone),
            };
            let response = if packs { pack(response).await } else { response };
            let close = close || streamed.as_ref().is_some_and(|body| !body.is_read());
            Ok(finish(response, close, exchange, streamed))
        };
        answering.boxed()
    }

    async fn respond(&self, head: Parts, body: Stream) -> Result<Responded, Refusal> {
        if !head.uri.path().starts_with('/') {
            let response = Response::bad_request("Request URL path must start with '/'");
            return Err(Refusal::Last(response));
        }
        if let Some(refusal) = foreign_coding(&head.headers) {
            return Err(Refusal::Last(refusal));
        }
        if let Some(from) = message::sender(&head.method, &head.headers) {
            return Ok((self.deliver(from, head, body).await?, None));
        }
        let expects = head.headers.contains_key(EXPECT);
        let step = self.look_at(head.method, &head.uri, head.headers);
        self.go_on(step, expects, body).await
    }

    async fn deliver(&self, from: String, head: Parts, body: Stream) -> Result<Response, Refusal> {
        let expects = head.headers.contains_key(EXPECT);
        let (id, name) = match message::receiver(head.uri.path()) {
            Ok(receiver) => receiver,
            Err(error) => {
                let text = format!("Failed to decode URL path: {error}");
                return Err(self.refuse(Response::internal_server_error(text), expects, body).await);
            }
        };
        if self.server.limits.require_peer_address_ip_match && !message::is_from_peer(&from, self.address) {
            let text = format!(
                "UPID IP address validation failed: Message from {from} was sent from IP {}",
                self.address
            );
            return Err(self.refuse(Response::bad_request(text), expects, body).await);
        }
        let mut share = Share::default();
        let body =
            self.collect(&head.headers, body, self.server.limits.message_bytes_max, &mut share).await?;
        if let Ok(sender) = from.parse::<Upid>() {
            self.place.follow(sender.address()).await;
        }
        debug!(%from, id, name, bytes = body.len(), "received a message");
        let trace = if trace::enabled() { trace::http::context(&head.headers) } else { None };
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

    /// What can be said of a request by its head.
    fn look_at(&self, method: Method, uri: &Uri, headers: HeaderMap) -> Step {
        if target::climbs(uri.path()) {
            return Step::Refused(Response::not_found());
        }
        // Who goes by the first one and who goes by the last would not mean the same.
        if headers.get_all(HOST).iter().nth(1).is_some() {
            return Step::Refused(Response::bad_request("expecting one 'Host' header at most"));
        }
        if let Some(refusal) = cross_site::refusal(&method, &headers) {
            return Step::Refused(refusal);
        }
        let request = match Request::received(method, uri, headers, self.address) {
            Ok(request) => Box::new(request),
            Err(text) => return Step::Refused(Response::bad_request(text)),
        };
        cross_site::script_refusal(&request).map_or_else(|| self.admit(request), Step::Refused)
    }

    fn admit(&self, mut request: Box<Request>) -> Step {
        match self.server.service.admit(&mut request) {
            Admission::Granted(intake) => Step::Admitted(request, intake),
            Admission::Refused(response) => Step::Refused(response),
            Admission::Waits(ready) => Step::Waits(request, ready),
        }
    }

    /// Reads the body of a request as far as it is wanted, and answers.
    async fn go_on(&self, step: Step, expects: bool, body: Stream) -> Result<Responded, Refusal> {
        let step = match step {
            Step::Waits(request, ready) => {
                // Abandoned when who would answer has ended: then there is nothing to be found.
                let _ = ready.await;
                self.admit(request)
            }
            step => step,
        };
        let (mut request, intake) = match step {
            Step::Admitted(request, intake) => (request, intake),
            Step::Refused(response) => return Err(self.refuse(response, expects, body).await),
            Step::Waits(..) => return Err(Refusal::Gone), // Not twice.
        };
        let mut streamed = None;
        let mut share = Share::default(); // Held until the request is answered.
        if intake.streams {
            streamed = Some(self.stream(&mut request, body, intake)?);
        } else {
            let bytes_max = intake.bytes_max.unwrap_or(self.server.limits.request_bytes_max);
            request.body = self.collect(&request.headers, body, bytes_max, &mut share).await?;
        }
        let reply = self.ask(request);
        Ok((self.wait_for(reply, streamed.as_deref()).await?, streamed))
    }

    /// Calls the handler.
    fn ask(&self, request: Box<Request>) -> Reply {
        panic::catch(|| self.server.service.route(request))
            .unwrap_or_else(|panic| panicked(panic.text()).into())
    }

    /// Waits for a response as long as there is somebody to get it.
    async fn wait_for(&self, reply: Reply, streamed: Option<&Streamed>) -> Result<Response, Gone> {
        let response = match reply {
            Reply::Now(response) => return Ok(response),
            Reply::Later(response) => response,
        };
        let response = pin!(panic::catch_async(response));
        match select(response, pin!(self.left(streamed))).await {
            Either::Left((Ok(response), _)) => Ok(response),
            Either::Left((Err(panic), _)) => Ok(panicked(panic.text())),
            Either::Right(((), _)) => Err(Gone),
        }
    }

    /// Refuses a request whose body is not wanted.
    async fn refuse(&self, response: Response, expects: bool, body: Stream) -> Refusal {
        let ends = |length: u64| length <= UNWANTED_BYTES_MAX as u64;
        let short = body.is_end_stream() || (!expects && body.size_hint().exact().is_some_and(ends));
        if short && self.read(body, UNWANTED_BYTES_MAX, &mut Share::default(), |bytes| bytes).await.is_ok() {
            return Refusal::Answer(response);
        }
        Refusal::Last(response)
    }

    /// Lets the handler of a request read its body.
    fn stream(&self, request: &mut Request, body: Stream, intake: Intake) -> Result<Arc<Streamed>, Refusal> {
        if is_packed(&request.headers) {
            let text = "a body that is read as it comes cannot be packed";
            return Err(Refusal::Last(Response::unsupported_media_type(text)));
        }
        match intake.bytes_max {
            Some(bytes_max) if body.size_hint().lower() > bytes_max as u64 => {
                return Err(Refusal::Last(too_long(bytes_max)));
            }
            _ => {}
        }
        let silence_max = intake.silence_max.unwrap_or(self.server.limits.body_wait_max);
        let reader = BodyReader::new(body, intake.bytes_max, silence_max);
        let streamed = reader.shared();
        request.set_stream(reader);
        Ok(streamed)
    }

    /// Waits until the peer has closed its side, and has then got its time to read the answer.
    async fn left(&self, streamed: Option<&Streamed>) {
        if let Some(body) = streamed {
            // Until then hyper reads the connection, and whoever reads the body sees how it ends.
            poll_fn(|context| body.poll_ended(context)).await;
        }
        poll_fn(|context| self.peer.poll_gone(context)).await;
        if !self.peer.is_broken() {
            sleep(self.server.limits.half_closed_wait_max).await;
        }
    }

    /// Reads the whole body and unpacks it. `share` then covers what it takes.
    async fn collect(
        &self,
        headers: &HeaderMap,
        body: Stream,
        bytes_max: usize,
        share: &mut Share,
    ) -> Result<Bytes, Refusal> {
        if !is_packed(headers) {
            let body = self.read(body, bytes_max, share, |bytes| bytes).await?;
            share.shrink(body.len());
            return Ok(body);
        }
        let with_unpacked =
            |bytes: usize| bytes.saturating_add(bytes.saturating_mul(gzip::RATIO_MAX).min(bytes_max));
        let body = self.read(body, bytes_max, share, with_unpacked).await?;
        self.make_room(share, with_unpacked(body.len())).await.map_err(Refusal::Answer)?;
        let body = gzip::unpack(body, bytes_max).await.map_err(|error| {
            Refusal::Answer(match error {
                UnpackError::Malformed => Response::internal_server_error("failed to decode body"),
                UnpackError::TooLong => too_long(bytes_max),
            })
        })?;
        share.shrink(body.len());
        Ok(body)
    }

    /// Waits until a body may take so many bytes, if it has no share yet.
    async fn make_room(&self, share: &mut Share, bytes: usize) -> Result<(), Response> {
        let Server { budget, limits, .. } = &*self.server;
        let covered = budget.cover(share, bytes, self.machine(), limits.body_wait_max).await;
        covered.map_err(|Exhausted| no_room())
    }

    /// Reads a body. `needs` says how much memory one of such a length takes in the end.
    async fn read(
        &self,
        mut body: Stream,
        bytes_max: usize,
        share: &mut Share,
        needs: impl Fn(usize) -> usize,
    ) -> Result<Bytes, Refusal> {
        if body.size_hint().lower() > bytes_max as u64 {
            return Err(Refusal::Last(too_long(bytes_max)));
        }
        // What a body says of its length is believed as long as it comes at the pace that is asked for. One that does not
        // say it may become as long as it likes, once it is not a short one.
        let announced = body.size_hint().exact().and_then(|length| usize::try_from(length).ok());
        if let Some(length) = announced.filter(|length| *length > UNCOUNTED_BYTES_MAX) {
            self.make_room(share, needs(length)).await.map_err(Refusal::Last)?;
        }
        let mut first = Bytes::new();
        let mut all = BytesMut::new();
        let pace = Pace::begin();
        while !body.is_end_stream() {
            let frame = pace.wait(&self.server, share, first.len() + all.len(), body.frame()).await;
            let Some(frame) = frame.map_err(|TooSlow(text)| Refusal::Last(too_slow(text)))? else { break };
            let Ok(data) = frame.map_err(refuse_body)?.into_data() else { continue };
            if first.len() + all.len() + data.len() > bytes_max {
                return Err(Refusal::Last(too_long(bytes_max)));
            }
            if first.len() + all.len() + data.len() > UNCOUNTED_BYTES_MAX {
                self.make_room(share, needs(bytes_max)).await.map_err(Refusal::Last)?;
            }
            // A body of one frame, as nearly all are, is not copied.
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

/// The answer to a body that is sent in a form that is not undone here: in chunks it may come, but not packed by the way
/// ([RFC 9112, 6.1](https://www.rfc-editor.org/rfc/rfc9112#section-6.1)).
fn foreign_coding(headers: &HeaderMap) -> Option<Response> {
    let mut codings = headers.get_all(TRANSFER_ENCODING).iter();
    let is_plain = codings.next()?.as_bytes().eq_ignore_ascii_case(b"chunked") && codings.next().is_none();
    let text = "the only 'Transfer-Encoding' that is known here is 'chunked', once";
    (!is_plain).then(|| Response::new(StatusCode::NOT_IMPLEMENTED).with_text(text))
}

fn is_packed(headers: &HeaderMap) -> bool {
    headers.get(CONTENT_ENCODING).is_some_and(|value| value.as_bytes().eq_ignore_ascii_case(b"gzip"))
}

/// How much of a body is still to come, if it has said so, as far as one believes it in advance.
fn body_left(body: &Stream, bytes_max: usize) -> usize {
    const BELIEVED_BYTES_MAX: usize = 1 << 20;
    let left = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
    left.min(bytes_max).min(BELIEVED_BYTES_MAX)
}

fn no_room() -> Response {
    Response::service_unavailable(NO_ROOM)
}

fn too_slow(text: &str) -> Response {
    Response::new(StatusCode::REQUEST_TIMEOUT).with_text(text)
}

fn too_long(bytes_max: usize) -> Response {
    let text = format!("expecting a body of at most {bytes_max} bytes");
    Response::new(StatusCode::PAYLOAD_TOO_LARGE).with_text(text)
}

/// A body that is not framed as HTTP says is refused; one that just ends has nobody to refuse it to.
fn refuse_body(error: hyper::Error) -> Refusal {
    if error.is_incomplete_message() {
        return Refusal::Gone;
    }
    Refusal::Last(Response::bad_request("failed to read the body of the request"))
}

fn panicked(text: &str) -> Response {
    error!(panic = text, "the handler of a request panicked");
    Response::internal_server_error("the handler of the request panicked")
}
