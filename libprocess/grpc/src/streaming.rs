//! The transport of streaming calls.

use std::task::{Context, Poll};

use http_body_util::BodyExt;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tower::Service;

use crate::codec::BoxFuture;
use crate::interceptor::Transport;
use crate::transport_error::classify;

/// The transport for the streaming calls of tonic-generated clients. See [`run_streaming`](crate::Runtime::run_streaming).
#[derive(Clone, Debug)]
pub struct StreamingTransport(pub(crate) Transport);

impl Service<Request<Body>> for StreamingTransport {
    type Response = Response<Body>;
    type Error = tonic::transport::Error;
    type Future = BoxFuture<Result<Response<Body>, Self::Error>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), Self::Error>> {
        Service::<Request<Body>>::poll_ready(&mut self.0, cx)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let response = self.0.call(request);
        Box::pin(async { Ok(response.await?.map(|body| Body::new(body.map_err(classify)))) })
    }
}
