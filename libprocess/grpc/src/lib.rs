//! gRPC for libprocess actors.
//!
//! A [`Runtime`] makes calls and returns [`Future`](libprocess::Future)s. Discarding a future cancels its
//! call, deadlines are measured on the node's clock, and [`Runtime::terminate`] starts a graceful shutdown in
//! which calls in flight complete. A [`Channel`] connects to a server over TCP, TLS or a Unix socket; it
//! connects lazily and reconnects with exponential backoff. A [`Server`] hosts tonic-generated services,
//! whose handlers forward requests to an actor with [`ask`].
//!
//! As in the Mesos gRPC client, a non-OK status is a normal result: the future resolves to `Err(status)`. The
//! future itself fails only if the call was never made.
//!
//! ```
//! use libprocess::{Node, Process};
//! use libprocess_grpc::{CallOptions, Channel, Runtime, Server};
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Node::builder().start().await?;
//! // A server with only the health service.
//! let server = Server::builder().with_health().bind("127.0.0.1:0".parse()?, &node).await?;
//!
//! let runtime = Runtime::new(&node);
//! let channel = Channel::new(&format!("http://{}", server.address().unwrap()))?;
//! let healthy = runtime.healthy(&channel, "", CallOptions::default()).cancel_on_drop().await?;
//! assert!(healthy?);
//!
//! runtime.terminate();
//! runtime.wait().await?;
//! server.shutdown().await;
//! node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```
//!
//! To use a tonic-generated client, pass it the transport provided by [`Runtime::run`] or
//! [`Runtime::run_streaming`]. The [guide] shows that, and where each of tonic's settings goes.
//!
//! With [`cancel_on_drop`](libprocess::Future::cancel_on_drop), as above, a timeout or `select!` that drops the
//! future cancels the call.
//!
//! The default Cargo feature `tls` links OpenSSL. Without it, a channel or server that asks for TLS is an error.

#![forbid(unsafe_code)]

#[cfg(unix)]
mod authority;
mod channel;
mod codec;
mod connector;
mod error;
pub mod guide;
mod handler;
mod in_memory;
mod incoming;
mod interceptor;
mod keepalive;
mod options;
#[cfg_attr(unix, path = "os/unix.rs")]
#[cfg_attr(windows, path = "os/windows.rs")]
mod os;
mod readiness;
mod routes;
mod runtime;
mod server;
mod streaming;
mod target;
mod tls;
mod transport_error;

pub use channel::Channel;
pub use codec::serve_unary;
pub use error::{ChannelError, ServerError};
pub use handler::{ask, ask_async, ask_future};
pub use interceptor::{CallInterceptor, Transport};
pub use options::CallOptions;
pub use routes::{ServiceResponse, Services};
pub use runtime::{CallResult, Runtime};
pub use server::{Server, ServerBuilder};
pub use streaming::StreamingTransport;
pub use tls::Tls;
pub use tonic::{Code, Status, Streaming, metadata::MetadataMap};
