//! What a server does around each call: it passes on the deadline and the trace context, and ends the call when the
//! server closes.

use std::convert::Infallible;
use std::future::{pending, poll_fn};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use http_body::{Frame, SizeHint};
use libprocess::trace::TraceContext;
use libprocess::{Clock, Time};
use tokio::sync::watch;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{HeaderMap, Request, Response};
use tower::{Service, ServiceExt};

use crate::codec::BoxFuture;
use crate::routes::BoxService;

pub(crate) const TIMEOUT: &str = "grpc-timeout";
pub(crate) const TRACEPARENT: &str = "traceparent";

/// The frames of a unary response: its message and its trailers.
const UNARY_FRAMES: u8 = 2;

/// How long a short stream may take to complete after its server's node has shut down.
const STREAM_GRACE: Duration = Duration::from_secs(1);

/// The bytes before a message: a flag for compression, and its length.
const PREFIX: usize = 5;

/// The extension of a request that has a deadline.
#[derive(Clone)]
pub(crate) struct Deadline {
    clock: Clock,
    received: Time,
    timeout: Duration,
}

impl Deadline {
    pub(crate) fn left(&self) -> Duration {
        self.timeout.saturating_sub(self.clock.now() - self.received)
    }
}

/// Parses the value of `grpc-timeout`, which is up to eight digits and a unit.
fn parse_timeout(text: &str) -> Option<Duration> {
    let (digits, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let unit = match unit {
        "H" => Duration::from_secs(3600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    unit.checked_mul(digits.parse().ok()?)
}

/// Which calls in flight must end.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Ending {
    Nothing,
    /// The streams that are still open after [`STREAM_GRACE`].
    StreamsSoon,
    /// Those that are in a stream, in either direction.
    Streams,
    AllCalls,
}

/// The outermost service of a server.
#[derive(Clone)]
pub(crate) struct Incoming {
    pub(crate) service: BoxService,
    pub(crate) clock: Clock,
    pub(crate) ending: Option<watch::Receiver<Ending>>,
}

impl Incoming {
    fn until(&self, wanted: Ending) -> BoxFuture<()> {
        let ending = self.ending.clone();
        Box::pin(async move {
            let Some(mut ending) = ending else { return pending().await };
            if wanted == Ending::Streams && reach(&mut ending, Ending::StreamsSoon).await < wanted {
                // Boxed, because every call has this future and few get here.
                let _ = Box::pin(tokio::time::timeout(STREAM_GRACE, reach(&mut ending, wanted))).await;
            } else {
                reach(&mut ending, wanted).await;
            }
        })
    }

    pub(crate) fn respond(&self, mut request: Request<Body>) -> BoxFuture<Response<Body>> {
        let header = |name: &str| request.headers().get(name)?.to_str().ok();
        let context = header(TRACEPARENT).and_then(|text| text.parse::<TraceContext>().ok());
        if let Some(timeout) = header(TIMEOUT).and_then(parse_timeout) {
            let deadline = Deadline { clock: self.clock.clone(), received: self.clock.now(), timeout };
            request.extensions_mut().insert(deadline);
        }
        let ended = Some(self.until(Ending::Streams));
        let request =
            request.map(|body| Body::new(RequestStream { body, ended, first: FirstMessage::default() }));
        let mut call = self.service.clone().oneshot(request);
        let mut closed = self.until(Ending::AllCalls);
        let streams_ended = self.until(Ending::Streams);
        Box::pin(async move {
            let response = poll_fn(|cx| {
                let polled = match context {
                    Some(context) => context.scope(|| Pin::new(&mut call).poll(cx)),
                    None => Pin::new(&mut call).poll(cx),
                };
                match polled {
                    Poll::Ready(response) => Poll::Ready(response.map_err(Status::from_error)),
                    Poll::Pending => closed.as_mut().poll(cx).map(|()| Err(shut_down())),
                }
            });
            match response.await {
                Ok(response) => {
                    response.map(|body| Body::new(Closing { body, closed: Some(streams_ended), frames: 0 }))
                }
                Err(status) => status.into_http(),
            }
        })
    }
}

impl Service<Request<Body>> for Incoming {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let response = self.respond(request);
        Box::pin(async { Ok(response.await) })
    }
}

async fn reach(ending: &mut watch::Receiver<Ending>, wanted: Ending) -> Ending {
    let reached = ending.wait_for(|ending| *ending >= wanted).await.ok().map(|reached| *reached);
    match reached {
        Some(reached) => reached,
        None => pending().await,
    }
}

fn shut_down() -> Status {
    Status::unavailable("the server has shut down")
}

/// How much of the first message of a request has been read. A unary request has no other.
#[derive(Default)]
struct FirstMessage {
    prefix: [u8; PREFIX],
    bytes_read: usize,
}

impl FirstMessage {
    fn add(&mut self, data: &[u8]) {
        let missing = self.prefix.iter_mut().skip(self.bytes_read);
        missing.zip(data).for_each(|(slot, byte)| *slot = *byte);
        self.bytes_read = self.bytes_read.saturating_add(data.len());
    }

    fn end(&self) -> usize {
        let [_, length @ ..] = self.prefix;
        PREFIX.saturating_add(u32::from_be_bytes(length) as usize)
    }

    fn is_arriving(&self) -> bool {
        (1..self.end()).contains(&self.bytes_read)
    }

    fn has_successor(&self) -> bool {
        self.bytes_read > self.end()
    }
}

/// A request stream that fails with `UNAVAILABLE` when the server closes, instead of waiting for the client.
struct RequestStream {
    body: Body,
    /// `None` after that.
    ended: Option<BoxFuture<()>>,
    first: FirstMessage,
}

impl RequestStream {
    fn has_ended(&mut self, cx: &mut Context<'_>) -> bool {
        self.ended.take_if(|ended| ended.as_mut().poll(cx).is_ready());
        self.ended.is_none()
    }

    fn fail(&mut self) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        self.body = Body::empty();
        self.first = FirstMessage::default();
        Poll::Ready(Some(Err(shut_down())))
    }
}

impl http_body::Body for RequestStream {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        if self.first.has_successor() && !self.body.is_end_stream() && self.has_ended(cx) {
            return self.fail();
        }
        let polled = Pin::new(&mut self.body).poll_frame(cx);
        match &polled {
            Poll::Ready(Some(Ok(frame))) => {
                frame.data_ref().into_iter().for_each(|data| self.first.add(data))
            }
            Poll::Pending if !self.first.is_arriving() && self.has_ended(cx) => return self.fail(),
            _ => {}
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// A response stream that ends with `UNAVAILABLE` when the server closes.
struct Closing {
    body: Body,
    /// `None` after that.
    closed: Option<BoxFuture<()>>,
    frames: u8,
}

impl Closing {
    fn poll_closed(&mut self, cx: &mut Context<'_>) -> Poll<Result<Frame<Bytes>, Status>> {
        if self.closed.take_if(|closed| closed.as_mut().poll(cx).is_ready()).is_none() {
            return Poll::Pending;
        }
        self.body = Body::empty();
        let mut trailers = HeaderMap::new();
        Poll::Ready(shut_down().add_header(&mut trailers).map(|()| Frame::trailers(trailers)))
    }
}

impl http_body::Body for Closing {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        // A unary response that is ready is sent whole.
        if self.frames == UNARY_FRAMES
            && !self.body.is_end_stream()
            && let Poll::Ready(end) = self.poll_closed(cx)
        {
            return Poll::Ready(Some(end));
        }
        let Poll::Ready(frame) = Pin::new(&mut self.body).poll_frame(cx) else {
            return self.poll_closed(cx).map(Some);
        };
        self.frames = (self.frames + 1).min(UNARY_FRAMES);
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_message_is_recognized_however_it_is_split() {
        let mut first = FirstMessage::default();
        let states = [&[][..], &[0, 0], &[0, 1], &[2, 7], &[7; 256], &[7], &[0]].map(|data| {
            first.add(data);
            (first.is_arriving(), first.has_successor())
        });
        let (between, arriving) = ((false, false), (true, false));
        assert_eq!(states, [between, arriving, arriving, arriving, arriving, between, (false, true)]);
    }

    #[test]
    fn timeouts_have_every_unit_of_the_protocol() {
        let nanos = ["2H", "2M", "2S", "2m", "2u", "2n"].map(|text| parse_timeout(text).unwrap().as_nanos());
        assert_eq!(nanos, [7_200_000_000_000, 120_000_000_000, 2_000_000_000, 2_000_000, 2_000, 2]);
        assert_eq!(["", "S", "2", "-1S", "2\u{e9}"].map(parse_timeout), [None; 5]);
    }
}
