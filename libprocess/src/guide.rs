//! A guide to libprocess, from a first actor to a distributed system. Read this page first, and then these chapters:
//!
//! | Chapter | Subject |
//! |---|---|
//! | [`messages`] | the four ways to send, async handlers, timeouts, retries and cancellation |
//! | [`tasks`] | futures, streams, blocking work and timers that run beside an actor |
//! | [`failures`] | panics, supervisors and graceful shutdown |
//! | [`many_actors`] | an actor per key, pools, names and groups |
//! | [`keyed_state`] | loading and saving the state of keyed actors |
//! | [`backpressure`] | bounded mailboxes, and messages that are not delivered |
//! | [`http`] | routes on actors, and tower and axum services, including WebSocket |
//! | [`grpc`] | gRPC clients and servers |
//! | [`remote`] | messages and calls between machines, and keyed actors across them |
//! | [`observability`] | logs, distributed tracing and queue statistics |
//! | [`testing`] | tokio's paused time and a virtual clock |
//! | [`simulation`] | many nodes, faults and schedules, reproducible from a seed |
//! | [`migrating`] | equivalents in kameo, ractor, actix and C++ libprocess |
//!
//! # Your first actor
//!
//! An actor is a struct that implements [`Process`](crate::Process). As in Erlang and C++ libprocess, the API
//! calls actors *processes*; they are not operating system processes. You write an actor's behavior as
//! ordinary methods on `&mut self` and spawn it on a [`Node`](crate::Node), which returns a
//! [`Pid`](crate::Pid). Other code uses the `Pid` to send closures to the actor's mailbox, and the node runs
//! them one at a time.
//!
//! ```
//! use libprocess::prelude::*;
//!
//! #[derive(Default)]
//! struct Account {
//!     cents: u64,
//! }
//!
//! impl Process for Account {}
//!
//! fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     libprocess::run(async {
//!         let node = Node::builder().start().await?;
//!         let account = node.spawn(Account::default());
//!         account.tell(|account, _cx| account.cents += 500);
//!         let cents = account.ask(|account, _cx| account.cents).await?;
//!         println!("{cents} cents");
//!         node.shutdown_gracefully(std::time::Duration::from_secs(5)).await;
//!         Ok(())
//!     })?
//! }
//! ```
//!
//! There are no message types to declare. The closure is the message: the compiler type-checks it, and its
//! logic is visible at the call site. Closures from one sender run in the order they were sent.
//!
//! This is a complete program, and `libprocess` is its only dependency. [`run`](crate::run) starts a tokio
//! runtime for programs that do not otherwise use one. A node also starts in any existing tokio runtime, such
//! as the one from `#[tokio::main]`.
//!
//! # Threads
//!
//! An actor runs on the thread of the tokio task that asks it, or on a worker thread. If its handlers block, for example on
//! SQLite, files or a mutex, its type moves to threads of its own. None of this needs a setting.
//!
//! Handlers follow tokio's rule: `block_on`, `blocking_send` and `blocking_lock` panic. An actor that calls them, or uses a
//! crate that does, such as `postgres` or `reqwest::blocking`, says so:
//!
//! ```
//! struct Importer(tokio::sync::mpsc::Sender<String>);
//!
//! impl libprocess::Process for Importer {
//!     const RUN_ON_CALLER_THREAD: bool = false;
//! }
//! ```
//!
//! The [`runtime`](crate::runtime) module has the details.
//!
//! # Feature flags
//!
//! HTTP, remote messaging, TLS and metrics are [Cargo features](crate#features), enabled by default. To
//! use only the actor core, disable them:
//!
//! ```toml
//! libprocess = { path = "../mesos/libprocess", default-features = false }
//! ```
//!
//! Actors behave the same with any set of features. Without `http`, a node does not listen on a socket.
//! Without `remote`, the network appears to be down: messages to other nodes are dropped, and a link to a
//! remote actor reports that it has exited.

pub mod backpressure;
pub mod failures;
pub mod grpc;
pub mod http;
pub mod keyed_state;
pub mod many_actors;
pub mod messages;
pub mod migrating;
pub mod observability;
pub mod remote;
pub mod simulation;
pub mod tasks;
pub mod testing;
