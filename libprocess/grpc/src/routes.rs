//! Routes each request to the service that its path names.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};

use bytes::Bytes;
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tower::util::BoxCloneSyncService;
use tower::{Service, ServiceExt};

use crate::codec::BoxFuture;

pub(crate) type Route = BoxCloneSyncService<Request<Body>, Response<Body>, Infallible>;

/// A service with its layers.
pub(crate) type BoxService = BoxCloneSyncService<Request<Body>, Response<Body>, tower::BoxError>;

/// An HTTP response with any body that tonic can send. This trait is sealed.
pub trait ServiceResponse: sealed::IntoResponse {}

impl<T: sealed::IntoResponse> ServiceResponse for T {}

pub(crate) mod sealed {
    pub trait IntoResponse: 'static {
        fn into_response(self) -> super::Response<super::Body>;
    }
}

impl<B> sealed::IntoResponse for Response<B>
where
    B: http_body::Body<Data = Bytes, Error: Into<tower::BoxError>> + Send + 'static,
{
    fn into_response(self) -> Response<Body> {
        self.map(Body::new)
    }
}

/// The services of a server, as a [layer](crate::ServerBuilder::layer) wraps them.
#[derive(Clone, Debug)]
pub struct Services(pub(crate) BoxService);

impl Service<Request<Body>> for Services {
    type Response = Response<Body>;
    type Error = tower::BoxError;
    type Future = BoxFuture<Result<Response<Body>, tower::BoxError>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), tower::BoxError>> {
        self.0.poll_ready(cx)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        self.0.call(request)
    }
}

/// Services by their full name.
#[derive(Clone, Debug, Default)]
pub(crate) struct Routes(Arc<BTreeMap<&'static str, Route>>);

impl Routes {
    pub(crate) fn insert(&mut self, name: &'static str, service: Route) {
        Arc::make_mut(&mut self.0).insert(name, service);
    }
}

impl Service<Request<Body>> for Routes {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<Result<Response<Body>, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let path = request.uri().path().strip_prefix('/').and_then(|path| path.split_once('/'));
        match path.and_then(|(service, _method)| self.0.get(service)) {
            Some(service) => Box::pin(service.clone().oneshot(request)),
            None => Box::pin(std::future::ready(Ok(Status::unimplemented("").into_http()))),
        }
    }
}
