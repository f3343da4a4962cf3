//! Tower services on the node's port.

use std::future::poll_fn;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;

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
    /// is authenticated, its [`Principal`](crate::http::Principal). For axum's `ConnectInfo`, use
    /// [`Node::mount_with_connect_info`].
    ///
    /// If the client disconnects, the service's future still gets some time, unless the route
    /// [says otherwise](Route::cancel_on_disconnect). Its error becomes a 500 response. Trailers are not supported.
    /// The [guide](crate::guide::http#tower-and-axum) has an example.
    ///
    /// The port now faces the service's users. The node therefore stops serving its built-in pages, unless they are
    /// [public](crate::NodeBuilder::public_pages). On the loopback interface, it also rejects the messages that a
    /// reverse proxy has marked with a header such as `X-Forwarded-For`, unless it has an
    /// [access policy](crate::NodeBuilder::access_policy) or is [open](crate::NodeBuilder::open_to_anyone).
    ///
    /// The service can upgrade a connection, for example with axum's `WebSocketUpgrade`. A handshake from a page on
    /// another site is rejected. An upgraded connection counts against the connection limits and has no idle timeout.
    /// A graceful shutdown does not wait for it, and closes it after the actors have stopped.
    #[doc(alias("axum", "tower", "nest", "websocket"))]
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
                let service = service.clone();
                Box::pin(async move { Ok(boxed(call(service, request).await?)) })
            }),
        );
    }

    /// Like [`Node::mount`], for a service that creates the service of each request from the client's address. Pass
    /// what you would pass to `axum::serve`, and handlers can extract `ConnectInfo`:
    ///
    /// ```
    /// use std::net::SocketAddr;
    ///
    /// use axum::{Router, extract::ConnectInfo, routing::get};
    /// use libprocess::http::Route;
    ///
    /// # libprocess::run(async {
    /// # let node = libprocess::Node::builder().start().await.unwrap();
    /// let app = Router::new().route("/ip", get(async |client: ConnectInfo<SocketAddr>| client.ip().to_string()));
    /// node.mount_with_connect_info(Route::new("/"), app.into_make_service_with_connect_info::<SocketAddr>());
    /// # }).unwrap();
    /// ```
    #[doc(alias("ConnectInfo", "MakeService"))]
    #[cfg_attr(docsrs, doc(cfg(feature = "http")))]
    pub fn mount_with_connect_info<M, S, B>(&self, route: Route, make_service: M)
    where
        M: Service<SocketAddr, Response = S> + Clone + Send + Sync + 'static,
        M::Error: Into<BoxError>,
        M::Future: Send,
        S: Service<hyper::Request<ServiceBody>, Response = hyper::Response<B>> + Send + 'static,
        S::Error: Into<BoxError>,
        S::Future: Send,
        B: hyper::body::Body<Data = Bytes> + Send + 'static,
        B::Error: Into<BoxError>,
    {
        self.mount_boxed(
            route,
            Arc::new(move |request| {
                let make_service = make_service.clone();
                Box::pin(async move {
                    let client = request.extensions().get::<SocketAddr>().copied();
                    let service =
                        call(make_service, client.ok_or("the request has no client address")?).await?;
                    Ok(boxed(call(service, request).await?))
                })
            }),
        );
    }

    fn mount_boxed(&self, route: Route, call: Arc<Call>) {
        let (node, depth) = (self.downgrade(), route.path.split('/').filter(|name| !name.is_empty()).count());
        let handler = move |request: Box<Request>| {
            let (call, guard) = (Arc::clone(&call), node.upgrade().map(|node| node.in_flight()));
            Reply::later(async move {
                respond(&*call, *request, depth, guard).await.unwrap_or_else(|error| {
                    warn!(%error, "mounted service failed");
                    Response::internal_server_error("")
                })
            })
        };
        let route = Route { allows_half_close: false, ..route.directory() };
        self.server().has_mounts.store(true, Ordering::Release);
        self.server().mounts.add(route, false, Arc::new(handler));
    }
}

async fn call<S, Q>(mut service: S, request: Q) -> Result<S::Response, BoxError>
where
    S: Service<Q>,
    S::Error: Into<BoxError>,
{
    poll_fn(|cx| service.poll_ready(cx).map_err(Into::into)).await?;
    service.call(request).await.map_err(Into::into)
}

fn boxed<B>(response: hyper::Response<B>) -> ServiceResponse
where
    B: hyper::body::Body<Data = Bytes> + Send + 'static,
    B::Error: Into<BoxError>,
{
    response.map(|body| body.map_err(Into::into).boxed_unsync())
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
