//! Tower services on the node's port.

use std::future::poll_fn;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::BodyExt;
use tower_service::Service;
use tracing::warn;

use crate::Node;
use crate::http::tower::{self, BoxError, ServiceResponse};
use crate::http::{Reply, Request, Response, Route, ServiceBody};

type Call = dyn Fn(hyper::Request<ServiceBody>) -> BoxFuture<'static, Result<ServiceResponse, BoxError>>
    + Send
    + Sync;

impl Node {
    /// Serves a tower service, such as an axum `Router`, on the node's port, replacing any at the same path.
    ///
    /// The service receives the requests for the path of `route` and below, with that prefix removed. These take
    /// precedence over the routes of actors. At the path `/`, it instead receives the requests that nothing else
    /// matches. The route's realm, limits and timeout apply, as do the node's TLS, [limits](crate::http::Limits)
    /// and rejection of cross-site requests. The extensions of a request hold the client's `SocketAddr` and, if it
    /// is authenticated, its [`Principal`](crate::http::Principal). In axum, use `Extension<SocketAddr>` instead
    /// of `ConnectInfo`.
    ///
    /// The service's future is dropped when the client disconnects, and its error becomes a 500 response. Upgrades
    /// such as WebSocket, and trailers, are not supported. The [guide](crate::guide#tower-and-axum) has an example.
    #[doc(alias("axum", "tower", "nest"))]
    #[cfg_attr(docsrs, doc(cfg(feature = "http")))]
    pub fn mount<S, B>(&self, route: Route, service: S)
    where
        S: Service<hyper::Request<ServiceBody>, Response = hyper::Response<B>>
            + Clone
            + Send
            + Sync
            + 'static,
        S::Error: Into<BoxError>,
        S::Future: Send,
        B: hyper::body::Body<Data = Bytes> + Send + 'static,
        B::Error: Into<BoxError>,
    {
        self.mount_boxed(
            route,
            Arc::new(move |request| {
                let mut service = service.clone();
                Box::pin(async move {
                    poll_fn(|cx| service.poll_ready(cx).map_err(Into::into)).await?;
                    let response = service.call(request).await.map_err(Into::into)?;
                    Ok(response.map(|body| body.map_err(Into::into).boxed_unsync()))
                })
            }),
        );
    }

    fn mount_boxed(&self, route: Route, call: Arc<Call>) {
        let (node, depth) = (self.downgrade(), route.path.split('/').filter(|name| !name.is_empty()).count());
        let handler = move |request: Box<Request>| {
            let (call, guard) = (Arc::clone(&call), node.upgrade().map(|node| node.request_guard()));
            Reply::later(async move {
                respond(&*call, *request, depth, guard).await.unwrap_or_else(|error| {
                    warn!(%error, "mounted service failed");
                    Response::internal_server_error("")
                })
            })
        };
        let route = Route { allows_half_close: false, ..route.directory() };
        self.inner.server.mounts.add(route, false, Arc::new(handler));
    }
}

async fn respond(
    call: &Call,
    request: Request,
    depth: usize,
    guard: impl Send + 'static,
) -> Result<Response, BoxError> {
    let request = tower::service_request(request, depth)?;
    let is_head = request.method() == hyper::Method::HEAD;
    let response = call(request).await?;
    tower::response(response, is_head, guard).await
}
