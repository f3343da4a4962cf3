//! HTTP for processes: requests, responses, streaming bodies, a server and a client.
//!
//! A route handler receives a [`Request`] and returns a [`Reply`], which is either a [`Response`] or a future
//! of one. A streaming response uses a [`pipe`] as its body. Each write to the [`Writer`] is sent as one
//! chunk, and a slow reader is disconnected when the pipe reaches its capacity, so the buffer cannot grow
//! without limit.
//!
//! ```
//! use bytes::Bytes;
//! use libprocess::http::{Reply, Request, Response, pipe};
//!
//! fn count(request: Request) -> Reply {
//!     let Some(limit) = request.query.get("limit").and_then(|limit| limit.parse::<u32>().ok()) else {
//!         return Response::bad_request("expecting a number as 'limit'").into();
//!     };
//!     let (writer, reader) = pipe(1 << 20);
//!     for number in 0..limit {
//!         writer.write(Bytes::from(format!("{number}\n")));
//!     }
//!     writer.close();
//!     Response::stream("text/plain", reader).into()
//! }
//!
//! let reply = count(Request::get("/counter/count?limit=many"));
//! assert!(matches!(reply, Reply::Now(response) if response.status == 400));
//! ```
//!
//! To stream messages, frame them with [`recordio`] so that the reader can recover their boundaries:
//!
//! ```
//! use libprocess::http::{Client, HeaderMap, Method, Response, pipe, recordio};
//! use libprocess::{Context, Node, Process};
//!
//! struct Printer;
//!
//! impl Process for Printer {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.route("jobs", "Streams the printed jobs as records.", |_printer, _cx, _request| {
//!             let (writer, reader) = pipe(1 << 20);
//!             for job in ["a page\n", "two\npages\n"] {
//!                 writer.write(recordio::encode(job.as_bytes()));
//!             }
//!             Response::stream("application/recordio", reader)
//!         });
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let node = Node::builder().start().await?;
//! node.spawn_as("printer", Printer)?;
//! let url = format!("http://{}/printer/jobs", node.address());
//! let mut response = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await?;
//! let (mut decoder, mut jobs) = (recordio::Decoder::new(1 << 20), Vec::new());
//! while let Some(chunk) = response.chunk().await {
//!     jobs.extend(decoder.push(&chunk?)?);
//! }
//! decoder.finish()?; // Fails if the stream ended in the middle of a record.
//! assert_eq!(jobs, [b"a page\n".to_vec(), b"two\npages\n".to_vec()]);
//! # Ok(()) })
//! # }
//! ```
//!
//! [`serve`] runs a [`Service`] on a listener. It separates messages from other libprocess nodes from
//! requests to routes, and enforces [`Limits`] on both. [`Client`] sends requests to other servers, and
//! [`Connection`] sends them over a single persistent connection.
//!
//! A [`Route`] configures the requests to one path: the realm whose [`Authenticator`] authenticates them,
//! limits and timeouts, path parameters, and whether the handler streams the body with a [`BodyReader`].

mod accept;
mod authentication;
mod body;
mod client;
mod files;
#[cfg(all(any(test, fuzzing), feature = "tls"))]
pub(crate) mod fuzz;
mod inbound;
mod messages;
#[cfg(feature = "metrics")]
#[cfg_attr(docsrs, doc(cfg(feature = "metrics")))]
pub mod metrics;
mod operation;
mod policy;
mod request;
mod response;
mod route;
mod server;
mod target;
pub(crate) mod tower;
pub(crate) mod traceparent;
#[cfg(unix)]
pub(crate) mod unix;

pub use accept::{accepts, accepts_encoding, accepts_in};
pub use authentication::principal::Principal;
pub use authentication::{Authentication, Authenticator, CombinedAuthenticator, Validity};
#[cfg(feature = "tls")]
#[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
pub use authentication::{BasicAuthenticator, basic_authorization, basic_credentials};
pub use body::Body;
pub use body::event_stream::{Event, Events, events};
pub use body::parts::Parts;
pub use body::pipe::{AbortHandle, PipeError, Reader, Writer, pipe};
pub use body::reader::{BodyError, BodyReader};
pub use client::{Client, ClientBuilder, ClientError, ClientResponse, Connection};
pub use files::files;
pub use hyper::header;
pub use hyper::{HeaderMap, Method, StatusCode};
pub use inbound::{Inbound, PeerProcess};
pub use libprocess_stout::recordio;
#[cfg(feature = "remote")]
pub(crate) use messages::duplex::{CONTROL_ID, DuplexService, DuplexSink, DuplexStream};
pub use messages::message::{Arrival, Delivery, Incoming, drain, encode_message};
#[cfg(feature = "remote")]
pub(crate) use messages::message::{OptionalHeaders, append_message, encode_with, message_bytes};
pub use operation::Operation;
pub use policy::{
    AccessPolicy, Certificate, MessageOrigin, NODE_HEADER, Reach, UnreachableCallback, Verdict,
};
pub use request::{Params, Query, Request};
pub use response::{Reply, Response};
pub use route::Route;
pub use server::admission::{Admission, BodyPolicy};
pub(crate) use server::connection::Server;
#[cfg(feature = "remote")]
pub(crate) use server::keep_alive::{KEEPALIVE_TIME, keep_alive};
pub use server::limits::{HEAD_BYTES_MAX, Limits, MESSAGE_BYTES_MAX, REQUEST_BYTES_MAX};
#[cfg(feature = "remote")]
pub(crate) use server::peer::{RawStream, Transport};
pub use server::serve;
pub(crate) use server::serve_on;
pub use server::service::Service;
pub use tower::ServiceBody;
