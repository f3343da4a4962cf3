//! Routes each request to the service that its path names.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::Arc;
use std::task::{Context, Poll};

use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tower::util::BoxCloneSyncService;
use tower::{Service, ServiceExt};

use crate::codec::BoxFuture;

pub(crate) type Route = BoxCloneSyncService<Request<Body>, Response<Body>, Infallible>;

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
