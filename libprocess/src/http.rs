//! HTTP as processes see it: requests, responses, streams, the server and the client.
//!
//! A route gets a [`Request`] and gives a [`Reply`]: a [`Response`] now, or a future of one. A
//! response that goes on for as long as something happens has a [`pipe`] for its body: what is
//! written into the [`Writer`] leaves as one chunk a write, and a reader that does not keep up is
//! cut off at the pipe's bound instead of growing it.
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
//! Where such a stream is one of messages, [`recordio`] frames them, so that a reader has them whole:
//!
//! ```
//! use libprocess::http::{Client, HeaderMap, Method, Response, pipe, recordio};
//! use libprocess::{Context, Node, Process};
//!
//! struct Printer;
//!
//! impl Process for Printer {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.route("jobs", "What was printed, in records.", |_printer, _cx, _request| {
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
//! let mut answer = Client::new().request(Method::GET, &url, HeaderMap::new(), "").await?;
//! let (mut decoder, mut jobs) = (recordio::Decoder::new(1 << 20), Vec::new());
//! while let Some(piece) = answer.chunk().await {
//!     jobs.extend(decoder.push(&piece?)?);
//! }
//! decoder.finish()?; // It did not end in the middle of one.
//! assert_eq!(jobs, [b"a page\n".to_vec(), b"two\npages\n".to_vec()]);
//! # Ok(()) })
//! # }
//! ```
//!
//! [`serve`] runs a [`Service`] on a listener: it tells the messages of other libprocess nodes from
//! requests to routes, and keeps every part of both within [`Limits`]. [`Client`] asks other
//! servers, and a [`Connection`] does so over one connection that it keeps.
//!
//! What holds for the requests to a path is said by its [`Route`]: the realm whose [`Authenticator`]
//! finds out who asks, bounds, parameters in the path, and whether the handler reads the body as it
//! comes, with a [`BodyReader`].

mod accept;
mod authentication;
mod body;
mod client;
mod files;
#[cfg(all(any(test, fuzzing), feature = "tls"))]
pub(crate) mod fuzz;
mod messages;
mod request;
mod response;
mod route;
mod server;
mod target;

pub use accept::{accepts, accepts_encoding, accepts_in};
pub use authentication::principal::Principal;
pub use authentication::{Authentication, Authenticator, CombinedAuthenticator};
#[cfg(feature = "tls")]
#[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
pub use authentication::{BasicAuthenticator, basic_authorization};
pub use body::Body;
pub use body::event_stream::{Event, Events, events};
pub use body::parts::Parts;
pub use body::pipe::{PipeError, Reader, Writer, pipe};
pub use body::reader::{BodyError, BodyReader};
pub use client::{Client, ClientBuilder, ClientError, ClientResponse, Connection};
pub use files::files;
pub use hyper::header;
pub use hyper::{HeaderMap, Method, StatusCode};
pub use messages::message::{Arrival, Delivery, Incoming, drain, encode_message};
#[cfg(feature = "remote")]
pub(crate) use messages::message::{append_message, encode_traced, message_bytes};
pub use request::{Params, Query, Request};
pub use response::{Reply, Response};
pub use route::Route;
pub use server::intake::{Admission, Intake};
#[cfg(feature = "remote")]
pub(crate) use server::keep_alive::{SILENCE_MAX, keep_alive};
pub use server::limits::{HEAD_BYTES_MAX, Limits, MESSAGE_BYTES_MAX, REQUEST_BYTES_MAX};
pub use server::serve;
pub use server::service::Service;
pub use stout::recordio;
