//! Conversions to and from the request and response types of tower services.

use std::error::Error;

use bytes::Bytes;
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt, Full, StreamBody};
use hyper::body::{Body as _, Frame};
use hyper::header::{CONTENT_ENCODING, CONTENT_LENGTH, TRANSFER_ENCODING};

use super::{Body, BodyError, Request, Response, Writer, pipe};

pub(crate) type BoxError = Box<dyn Error + Send + Sync>;
pub(crate) type ServiceResponse = hyper::Response<UnsyncBoxBody<Bytes, BoxError>>;

/// The body of a request to a [mounted](crate::Node::mount) service.
pub type ServiceBody = UnsyncBoxBody<Bytes, BodyError>;

/// A response of a known length up to this size is sent in one piece. Others are streamed.
const BUFFERED_BYTES_MAX: usize = 1 << 20;

/// Converts a request, removing the first `depth` segments of its path.
pub(crate) fn service_request(
    mut request: Request,
    depth: usize,
) -> Result<hyper::Request<ServiceBody>, BoxError> {
    let path = request.path.trim_start_matches('/').splitn(depth + 1, '/').nth(depth).unwrap_or_default();
    let uri =
        request.raw_query.as_ref().map_or_else(|| format!("/{path}"), |query| format!("/{path}?{query}"));
    let body = match request.take_body() {
        Some(reader) => {
            let frames = futures::stream::unfold(reader, |mut reader| async {
                Some((reader.read().await?.map(Frame::data), reader))
            });
            StreamBody::new(futures::StreamExt::fuse(frames)).boxed_unsync()
        }
        None => {
            // The server has decompressed the body.
            if super::server::receive::is_compressed(&request.headers) {
                request.headers.remove(CONTENT_ENCODING);
                request.headers.remove(TRANSFER_ENCODING);
                request.headers.insert(CONTENT_LENGTH, request.body.len().into());
            }
            Full::new(request.body).map_err(|never| match never {}).boxed_unsync()
        }
    };
    let mut converted =
        hyper::Request::builder().method(request.method).uri(uri).extension(request.peer).body(body)?;
    *converted.headers_mut() = request.headers;
    if let Some(upgrade) = request.upgrade {
        converted.extensions_mut().insert(upgrade);
    }
    if let Some(principal) = request.principal {
        converted.extensions_mut().insert(principal);
    }
    Ok(converted)
}

/// Converts a response, and drops `guard` at the end of its body.
pub(crate) async fn response(
    response: ServiceResponse,
    is_head: bool,
    guard: impl Send + 'static,
) -> Result<Response, BoxError> {
    let (head, body) = response.into_parts();
    // An empty buffer would make a response to HEAD describe the resource as empty.
    let body = if !is_head && body.size_hint().exact().is_some_and(|bytes| bytes <= BUFFERED_BYTES_MAX as u64)
    {
        body.collect().await?.to_bytes().into()
    } else {
        let (writer, reader) = pipe(BUFFERED_BYTES_MAX);
        tokio::spawn(async move {
            forward(body, writer).await;
            drop(guard);
        });
        Body::Stream(reader)
    };
    Ok(Response { status: head.status, headers: head.headers, body })
}

/// Copies a body at the client's pace, until it ends or the client disconnects.
async fn forward(mut body: UnsyncBoxBody<Bytes, BoxError>, writer: Writer) {
    loop {
        let frame = tokio::select! {
            biased;
            () = writer.closed() => return,
            frame = body.frame() => frame,
        };
        match frame {
            None => return writer.close(),
            Some(Err(error)) => return writer.fail(error.to_string()),
            Some(Ok(frame)) => _ = writer.write_all(frame.into_data()),
        }
        writer.drained().await;
    }
}
