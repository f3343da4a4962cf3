//! An actor library for concurrent and distributed programs, built on tokio.
//!
//! An actor is a struct that implements [`Process`]; this API uses "process" to mean an actor, not an
//! operating system process. Each actor has a mailbox and handles one event at a time with exclusive access
//! to its state. An event can be a closure sent with [`tell`](Pid::tell) or [`ask`](Pid::ask), a request from
//! another machine, a timer, or the exit of a [monitored](Context::monitor) actor.
//!
//! Actors run on a [`Node`], which provides an address, a clock, an HTTP server and metrics. A [`Upid`]
//! (`id@ip:port`) addresses an actor from any machine.
//!
//! # Example
//!
//! ```
//! use libprocess::{Node, Process};
//!
//! struct Counter {
//!     count: u64,
//! }
//!
//! impl Process for Counter {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let node = Node::builder().start().await?;
//! let counter = node.spawn(Counter { count: 0 });
//! counter.tell(|counter, _cx| counter.count += 2);
//! let count = counter.ask(|counter, _cx| counter.count).await?;
//! assert_eq!(count, 2);
//! node.shutdown().await;
//! # Ok(()) })
//! # }
//! ```
//!
//! # A tour of libprocess
//!
//! If you are new to the library, start with the [guide].
//!
//! * **Actors:** [`Process`], [`Context`] and [`Pid`] define actors and send them messages. [`prelude`] has
//!   the common names.
//! * **Asks with a timeout:** [`Address`] sends through any kind of handle, and its asks cannot hang.
//! * **Async code:** an [`AsyncHandler`] awaits while it holds the actor, and [`Context::spawn`] runs a task that
//!   the actor owns.
//! * **Delivery:** [`Recipient`] hides an actor's type, [`Topic`] is publish/subscribe, and [`DeadLetter`] reports
//!   lost messages.
//! * **Supervision:** [`supervision`] restarts failed actors, and [`Context::monitor`] reports exit reasons.
//! * **Named actors and groups:** [`Node::find`] looks up an actor by id, and a [`Group`] addresses several
//!   at once.
//! * **Many actors:** [`keyed`] starts an actor per key on demand, and a [`pool`] shares one queue among workers.
//! * **Backpressure:** [`bounded`] limits the size of a mailbox.
//! * **Futures and cancellation:** [`Future`] and [`Promise`] carry asynchronous results that can be
//!   canceled. [`collect`], [`await_all`], [`select`] and [`repeat`] combine them.
//! * **Timers and timeouts:** [`Clock`] provides real time, or virtual time that a test controls.
//! * **Synchronization:** [`sync`] has asynchronous queues, locks, sequences and rate limiters.
//! * **Child processes:** [`subprocess`] runs external programs.
//! * **Durable storage:** [`disk`] has crash-safe file operations that a test can simulate.
//! * **Remote actors:** [`remote`] has typed asks between nodes, fault injection and custom networks.
//! * **HTTP:** [`Node::mount`] serves an axum router on the node's port. [`http`] has a client and streaming bodies.
//! * **TLS:** [`tls`] configures certificates and keys for nodes and clients.
//! * **Metrics:** [`metrics`] has the counters, gauges and timers served at `/metrics/snapshot`.
//! * **Distributed tracing:** [`trace`] follows messages across actors and machines.
//! * **C++ libprocess and Mesos:** [`interop`] lists what only their peers need.
//!
//! # Features
//!
//! All features except `prost` are enabled by default.
//! With `default-features = false` you get a single-node library with
//! actors, futures, the clock, supervision, groups, monitors, bounded mailboxes, [`sync`], [`subprocess`] and
//! [`disk`]. Messages and links to other nodes then behave as if the network were down. Features are
//! additive: enabling one does not remove or change any API.
//!
//! | Feature | Enables | Main dependencies |
//! |---|---|---|
//! | `http` | [`http`]: the server, actor routes, built-in endpoints and the client | hyper, flate2, socket2, futures |
//! | `remote` (implies `http`, its transport) | [`remote`]: messages and links between nodes | none |
//! | `tls` (implies `http`) | [`tls`], `https` in the client, and `BasicAuthenticator`, which stores digests of secrets | openssl, tokio-openssl, hyper-openssl |
//! | `serde` (implies `remote`) | the JSON codec for remote asks | serde |
//! | `prost` (implies `remote`) | the protobuf codec for remote asks | prost |
//! | `metrics` | [`metrics`] and, with `http`, the metrics endpoints | futures |
//!
//! Without `http`, nothing listens on a node's [address](Node::address), which then only distinguishes the
//! PIDs of different nodes.

#![cfg_attr(docsrs, feature(doc_cfg))]
// With a feature disabled, doc links to its items do not resolve.
#![cfg_attr(
    not(all(feature = "http", feature = "metrics", feature = "remote", feature = "tls")),
    allow(rustdoc::broken_intra_doc_links, rustdoc::private_intra_doc_links)
)]
#![deny(unsafe_code)] // Allowed only in `mailbox`, for two foreign calls, and to link a Windows library.

// `tests/layers.rs` lists the layers, and checks that no module imports from one above its own. The runtime reaches
// actors through `mailbox::Drive`, `runtime::WatchedNode` and `runtime::defer_cleanup`. A node reaches its HTTP server
// and other nodes through `node::Attachment`, and `start` puts them together.

mod address;
#[doc(alias("backpressure", "mailbox"))]
pub mod bounded;
#[cfg(feature = "http")]
mod builtin;
mod clock;
mod context;
pub mod disk;
mod exit;
mod future;
#[cfg(all(any(test, fuzzing), feature = "tls"))] // This feature enables all of the parsers.
#[doc(hidden)]
pub mod fuzz;
mod group;
#[cfg(all(feature = "serde", feature = "tls"))] // Its examples need both features.
pub mod guide;
#[cfg(feature = "http")]
#[cfg_attr(docsrs, doc(cfg(feature = "http")))]
pub mod http;
pub mod interop;
pub mod keyed;
#[cfg(feature = "http")]
mod logging;
#[allow(unsafe_code)]
mod mailbox;
#[cfg(feature = "metrics")]
#[cfg_attr(docsrs, doc(cfg(feature = "metrics")))]
pub mod metrics;
mod node;
#[cfg(feature = "http")]
mod open_files;
#[cfg_attr(not(feature = "http"), allow(dead_code))] // Half of it serves the HTTP server.
mod os;
mod panic;
mod pid;
pub mod pool;
pub mod prelude;
mod process;
mod recipient;
#[cfg(feature = "remote")]
#[cfg_attr(docsrs, doc(cfg(feature = "remote")))]
pub mod remote;
mod resolve;
#[cfg(feature = "http")]
mod routes;
mod runner;
pub mod runtime;
#[cfg(feature = "http")]
mod server;
mod start;
pub mod subprocess;
pub mod supervision;
pub mod sync;
#[cfg(feature = "tls")]
#[cfg_attr(docsrs, doc(cfg(feature = "tls")))]
pub mod tls;
#[cfg(all(feature = "http", not(feature = "tls")))]
#[path = "tls/disabled.rs"]
pub mod tls;
pub mod trace;
mod tracked;
mod upid;
mod workers;

pub use address::{Address, Deadlock, Retryable, TimedAsk, TimedAskError, TimedAskErrorKind};
pub use clock::{Clock, Timer};
pub use context::{AsyncHandler, AsyncMessageHandler, Context, Monitor, TaskHandle};
pub use exit::Exit;
pub use future::{CancelOnDrop, Failure, Future, FutureError, FutureState, Promise};
pub use future::{await_all, collect, repeat, select};
pub use group::Group;
pub use libprocess_stout::Time;
#[doc(hidden)] // Documented in `interop`.
pub use libprocess_stout::WireMessage;
#[cfg(feature = "http")]
#[doc(hidden)] // Documented in `interop`.
pub use logging::Logging;
pub use node::{ActorFailure, DeadLetter, DeadLetterReason, Node, NodeBuilder, SpawnError};
pub use pid::{Pid, WeakPid};
pub use process::Process;
pub use recipient::{ActorService, Published, Recipient, Subscription, Topic};
pub use resolve::resolve;
pub use runtime::{run, run_blocking};
pub use upid::{ParseUpidError, Upid};

/// Compiles and runs the README's example as a doctest.
#[cfg(doctest)]
#[doc = include_str!("../README.md")]
struct Readme;
