//! Unary calls on encoded messages, so that tonic's machinery is compiled once and not for each message type.

use std::pin::Pin;

use bytes::{Buf, BufMut, Bytes};
use prost::Message;
use tonic::body::Body;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http;
use tonic::{Request, Response, Status};

pub(crate) type BoxFuture<T> = Pin<Box<dyn Future<Output = T> + Send>>;

/// Passes messages through unchanged.
#[derive(Clone, Copy)]
pub(crate) struct BytesCodec;

impl Codec for BytesCodec {
    type Encode = Vec<u8>;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for BytesCodec {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, message: Vec<u8>, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message);
        Ok(())
    }
}

impl Decoder for BytesCodec {
    type Item = Bytes;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<Bytes>, Status> {
        Ok(Some(buffer.copy_to_bytes(buffer.remaining())))
    }
}

/// Decodes a message. A malformed one is `INTERNAL`, as gRPC specifies.
pub(crate) fn decode<M: Message + Default>(bytes: &[u8]) -> Result<M, Status> {
    let mut message = M::default();
    match message.merge(bytes) {
        Ok(()) => Ok(message),
        Err(error) => Err(Status::internal(error.to_string())),
    }
}

/// Serves one unary call with `handler`, for a service that is written without tonic's code generator.
///
/// ```
/// use libprocess_grpc::serve_unary;
/// use tonic::body::Body;
/// use tonic::codegen::http::{Request, Response};
///
/// async fn shout(request: Request<Body>) -> Response<Body> {
///     serve_unary(request, |text: String| async move { Ok(text.to_uppercase()) }).await
/// }
/// ```
pub async fn serve_unary<Req, Res, F>(
    request: http::Request<Body>,
    handler: impl Fn(Req) -> F + Send + 'static,
) -> http::Response<Body>
where
    Req: Message + Default,
    Res: Message,
    F: Future<Output = Result<Res, Status>> + Send + 'static,
{
    let handler = move |bytes: &[u8]| -> Encoded {
        let response = decode(bytes).map(&handler);
        Box::pin(async move { Ok(Response::new(response?.await?.encode_to_vec())) })
    };
    serve_encoded(request, Box::new(handler)).await
}

type Encoded = BoxFuture<Result<Response<Vec<u8>>, Status>>;
type EncodedHandler = Box<dyn Fn(&[u8]) -> Encoded + Send>;

fn serve_encoded(request: http::Request<Body>, handler: EncodedHandler) -> BoxFuture<http::Response<Body>> {
    let service = tower::service_fn(move |request: Request<Bytes>| handler(request.get_ref()));
    Box::pin(async move { tonic::server::Grpc::new(BytesCodec).unary(service, request).await })
}
