//! Panics, supervisors and graceful shutdown.
//!
//! # Failure handling and supervision
//!
//! A panic terminates only the actor that panicked; other actors and the program keep running. Pending asks
//! are abandoned, and its [tasks](crate::Context::spawn) are dropped.
//!
//! To learn that an actor has exited, and why, use a [monitor](crate::Context::monitor). It receives an
//! [`Exit`](crate::Exit): normal termination, a failure, a panic message, or a lost connection. Outside an
//! actor, [`Pid::exit`](crate::Pid::exit) returns a future of the same value.
//!
//! ```
//! use libprocess::prelude::*;
//! use libprocess::{Exit, FutureError};
//!
//! struct Clumsy;
//! impl Process for Clumsy {}
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await.unwrap();
//! let clumsy = node.spawn(Clumsy);
//! let answer = clumsy.ask(|_clumsy, _cx| -> u32 { panic!("oops") });
//! assert_eq!(answer.await, Err(FutureError::Abandoned));
//! assert_eq!(clumsy.exit().await, Ok(Exit::Panicked("oops".into())));
//! # }).unwrap();
//! ```
//!
//! # Supervisors
//!
//! Usually the best way to handle a failure is to restart from a known good state. A
//! [supervisor](crate::supervision) starts each child after the previous one has started, and restarts them when they exit, following
//! a strategy that describes how they depend on each other. The first restart is immediate. After that it backs off, up to
//! ten seconds, and keeps trying. With a [restart limit](crate::supervision::Supervisor::intensity) it eventually fails
//! itself, which escalates the problem to its own supervisor.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
//! use libprocess::{Clock, Node, Process, Time};
//!
//! #[derive(Default)]
//! struct Cache {
//!     entries: Vec<&'static str>,
//! }
//! impl Process for Cache {}
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let clock = Clock::paused(Time::EPOCH);
//! let node = Node::builder().clock(clock.clone()).start().await?;
//! let spec = ChildSpec::new("cache", Cache::default);
//! let cache = spec.handle();
//! let supervisor = Supervisor::new(Strategy::OneForOne).child(spec);
//! node.spawn(supervisor).started().await?; // Fails if a child cannot start.
//!
//! for _ in 0..2 {
//!     cache.tell(|cache, _cx| cache.entries.push("bad"));
//!     cache.tell(|_cache, _cx| panic!("an entry is bad"));
//!     clock.settle().await;
//! }
//! assert_eq!(cache.pid(), None, "the second restart is delayed");
//! clock.advance(Duration::from_millis(100)).await;
//! assert_eq!(cache.ask(|cache, _cx| cache.entries.len()).await?, 0);
//! # Ok(()) })
//! # }
//! ```
//!
//! Between two instances, `tell` returns `false` and asks fail. To have messages wait for the next one, use
//! [`keep_mailbox`](crate::supervision::ChildSpec::keep_mailbox).
//!
//! # Graceful shutdown
//!
//! [`Node::shutdown_gracefully`](crate::Node::shutdown_gracefully) rejects new requests, lets the actors handle
//! their queued messages and send the replies that they owe, and runs their shutdown hooks. It returns
//! `false` if its timeout expired or if anything was lost: a stop hook failed, was skipped or was cut off, or a queued message or
//! a reply was dropped. [`Pid::shutdown`](crate::Pid::shutdown) stops one actor or supervision tree, and a supervisor's
//! [exit reason](crate::Pid::exit) reports the same losses. [`Node::shutdown`](crate::Node::shutdown) and
//! [`Pid::terminate`](crate::Pid::terminate) drop queued messages instead.
