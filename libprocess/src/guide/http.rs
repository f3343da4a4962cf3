//! Routes on actors, and tower and axum services, including WebSocket.
//!
//! # HTTP
//!
//! A node runs an HTTP server unless it is [local only](crate::NodeBuilder::local_only), and every actor can add
//! routes under its id. A
//! [`route`](crate::Context::route) handler runs on the actor and has access to its state. A
//! [`serve`](crate::Context::serve) handler runs on the connection's task; use it for shared, read-only data,
//! so that readers do not compete with the actor's other work.
//!
//! ```
//! use libprocess::http::{Client, HeaderMap, Method, Response};
//! use libprocess::{Context, Node, Process};
//!
//! struct Visits {
//!     count: u64,
//! }
//!
//! impl Process for Visits {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.route("count", "Counts requests.", |visits, _cx, _request| {
//!             visits.count += 1;
//!             Response::text(visits.count.to_string())
//!         });
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Node::builder().start().await?;
//! node.spawn_as("visits", Visits { count: 0 })?;
//!
//! let url = format!("http://{}/visits/count", node.address());
//! let response = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await?;
//! assert_eq!(response.bytes(100).await?, "1");
//! # Ok(()) })
//! # }
//! ```
//!
//! Use a [`pipe`](crate::http::pipe) for a streaming response, such as an event stream, and
//! [`files`](crate::http::files) to serve a directory. [`Limits`](crate::http::Limits) caps the resources
//! that a client can consume. The built-in page `/help` lists all routes, `/__processes__` all actors, and
//! `/metrics/snapshot` all metrics.
//!
//! A handler that holds an actor finishes although its client disconnects. Any other future of a response, such as that
//! of a mounted service, gets at least 30 seconds to do so. To free a long poll at once, give the route
//! [`cancel_on_disconnect`](crate::http::Route::cancel_on_disconnect).
//!
//! # Who can connect
//!
//! A node listens on the loopback interface. To [bind](crate::NodeBuilder::bind) another address, it needs one of
//! three builder calls, and fails to start otherwise:
//!
//! | Call | Who can send messages to its actors |
//! |---|---|
//! | [`tls`](crate::NodeBuilder::tls), without `support_downgrade` | peers with a [verified](crate::tls::Settings::verify_cert) certificate |
//! | [`access_policy`](crate::NodeBuilder::access_policy) | those that the policy accepts |
//! | [`open_to_anyone`](crate::NodeBuilder::open_to_anyone) | everyone |
//!
//! Routes serve every client that can connect, unless they have a [realm](crate::http::Route::realm) with an
//! authenticator.
//!
//! # tower and axum
//!
//! A `Pid` works in any tokio task, including the handlers of your own axum server. To share the node's port,
//! TLS and graceful shutdown instead, [mount](crate::Node::mount) the router. In the other direction,
//! [`Recipient::into_service`](crate::Recipient::into_service) turns an actor into a `tower::Service`.
//!
//! ```
//! use axum::{Router, http::StatusCode, routing::get};
//! use libprocess::http::Route;
//! use libprocess::{Node, Process};
//!
//! struct Visits(u64);
//! impl Process for Visits {}
//!
//! # libprocess::run(async {
//! let node = Node::builder().start().await?;
//! let visits = node.spawn(Visits(7));
//! let count = async move || {
//!     let count = visits.ask(|visits, _cx| visits.0.to_string()).cancel_on_drop();
//!     count.await.map_err(|_| StatusCode::SERVICE_UNAVAILABLE)
//! };
//! node.mount(Route::new("/api"), Router::new().route("/count", get(count))); // GET /api/count
//! # std::io::Result::Ok(()) }).unwrap().unwrap();
//! ```
//!
//! A node with a mounted router serves no built-in pages, unless you ask for
//! [`public_pages`](crate::NodeBuilder::public_pages). Messages between nodes arrive on the same port. A reverse proxy
//! in front of a loopback node must therefore set `X-Forwarded-For` or `Forwarded`, by which the node rejects them.
//!
//! A mounted router can accept WebSocket connections with axum's `WebSocketUpgrade`. For `ConnectInfo`, mount it with
//! [`mount_with_connect_info`](crate::Node::mount_with_connect_info).
