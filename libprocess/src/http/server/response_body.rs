//! Response compression, accounting and conversion to hyper's response type.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use hyper::StatusCode;
use hyper::body::{Body as _, Frame, SizeHint};
use hyper::header::{
    CONNECTION, CONTENT_ENCODING, CONTENT_LENGTH, CONTENT_TYPE, ETAG, HeaderValue, RETRY_AFTER,
    TRANSFER_ENCODING, VARY,
};

use crate::http::body::gzip;
use crate::http::body::pipe::PipeError;
use crate::http::body::reader::Shared as Streamed;
use crate::http::server::budget::UNCOUNTED_BYTES_MAX;
use crate::http::server::peer::Exchange;
use crate::http::server::unsent::Ledger;
use crate::http::{Body, Parts, Response};

/// A streaming response checks whether the peer has disconnected whenever the stream is idle, and otherwise
/// once per this many chunks.
const CHUNKS_PER_CHECK: u64 = 32;

/// Compresses a response if that is worthwhile. The client must accept gzip.
pub(in crate::http) async fn compress(mut response: Response) -> Response {
    let Body::Full(body) = &response.body else { return response };
    let is_short = body.len() < gzip::COMPRESSION_BYTES_MIN;
    // Clients assemble ranges by their offsets in the uncompressed body.
    let is_part = response.status == StatusCode::PARTIAL_CONTENT;
    if is_short || is_part || response.headers.contains_key(CONTENT_ENCODING) {
        return response;
    }
    if let Some(compressed) = gzip::compress(body.clone()).await {
        response.body = Body::Full(compressed);
        response.headers.insert(CONTENT_ENCODING, HeaderValue::from_static("gzip"));
        response.headers.append(VARY, HeaderValue::from_static("Accept-Encoding"));
        weaken_tag(&mut response);
    }
    response
}

/// Makes the entity tag weak, so that clients do not use it for range requests on the compressed bytes.
fn weaken_tag(response: &mut Response) {
    let Some(tag) = response.headers.get_mut(ETAG) else { return };
    if !tag.as_bytes().starts_with(b"W/")
        && let Ok(weak) = HeaderValue::from_bytes(&[b"W/", tag.as_bytes()].concat())
    {
        *tag = weak;
    }
}

/// Charges a large response to the ledger until it has been sent, or replaces it if there is no room.
pub(in crate::http) fn charge(mut response: Response, unsent: &Ledger, exchange: &Exchange) -> Response {
    // hyper would copy a single buffer for a TLS connection, and keep that memory until the connection ends.
    if let Body::Full(whole) = &response.body
        && whole.len() > UNCOUNTED_BYTES_MAX
    {
        response.body = Body::Parts(Parts::from_iter([whole.clone()]));
    }
    let Body::Parts(parts) = &response.body else { return response };
    if parts.len() <= UNCOUNTED_BYTES_MAX as u64 {
        return response;
    }
    let Some(charge) = unsent.charge(parts.buffers()) else {
        let text = "too much response data is waiting for other clients to read it; try again later";
        return Response::service_unavailable(text).with_header(RETRY_AFTER, "1");
    };
    exchange.holds(charge);
    response
}

/// Converts a response for hyper, which adds the date and length headers.
pub(in crate::http) fn finish(
    response: Response,
    close: bool,
    exchange: Exchange,
    streamed: Option<Arc<Streamed>>,
) -> hyper::Response<ResponseBody> {
    let Response { status, mut headers, body } = response;
    headers.remove(CONTENT_LENGTH);
    headers.remove(TRANSFER_ENCODING);
    if body.is_end_stream() {
        headers.remove(CONTENT_TYPE);
    }
    if headers.get(CONNECTION).is_some_and(|value| value == "keep-alive") {
        exchange.peer().keep_open();
    }
    if close {
        headers.insert(CONNECTION, HeaderValue::from_static("close"));
    }
    if let Body::Stream(reader) = &body {
        exchange.streams(reader.watch());
    }
    let mut converted = hyper::Response::new(ResponseBody { body, exchange, streamed, chunks: 0 });
    *converted.status_mut() = status;
    *converted.headers_mut() = headers;
    converted
}

/// The body of a response. A streaming body ends as soon as the peer closes its side of the connection.
pub(in crate::http) struct ResponseBody {
    body: Body,
    exchange: Exchange,
    /// The request body, if it may still be arriving.
    streamed: Option<Arc<Streamed>>,
    /// The number of chunks streamed so far.
    chunks: u64,
}

impl ResponseBody {
    /// Returns `Ready` once the peer has closed its side, which can only be observed after the request body
    /// has ended.
    fn poll_gone(&self, context: &mut Context<'_>) -> Poll<()> {
        if let Some(body) = &self.streamed {
            std::task::ready!(body.poll_ended(context));
        }
        self.exchange.peer().poll_gone(context)
    }
}

impl Drop for ResponseBody {
    fn drop(&mut self) {
        if let Some(body) = &self.streamed {
            body.response_sent();
        }
    }
}

impl hyper::body::Body for ResponseBody {
    type Data = Bytes;
    type Error = PipeError;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, PipeError>>> {
        let frame = Pin::new(&mut self.body).poll_frame(context);
        let should_check = match frame {
            _ if !matches!(self.body, Body::Stream(_)) => false,
            Poll::Ready(Some(Ok(_))) => {
                self.chunks += 1;
                self.chunks % CHUNKS_PER_CHECK == 1
            }
            Poll::Ready(_) | Poll::Pending => true,
        };
        if should_check && self.poll_gone(context).is_ready() {
            self.body = Body::Empty;
            return Poll::Ready(Some(Err(PipeError::peer_left())));
        }
        frame
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}
