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
//! a strategy that describes how they depend on each other. It backs off after repeated failures and
//! eventually fails itself, which escalates the problem to its own supervisor.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::supervision::{Backoff, ChildSpec, Strategy, Supervisor};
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
//! let second = Duration::from_secs(1);
//! let backoff = Backoff::exponential(second, 60 * second);
//! let supervisor = Supervisor::new(Strategy::OneForOne).backoff(backoff).child(spec);
//! node.spawn(supervisor).started().await?; // Fails if a child cannot start.
//!
//! let first = cache.up().await?;
//! first.tell(|cache, _cx| cache.entries.push("bad"));
//! first.tell(|_cache, _cx| panic!("an entry is bad"));
//! clock.settle().await;
//! assert_eq!(cache.pid(), None, "the restart is delayed by one second");
//! clock.advance(second).await;
//! assert_eq!(cache.ask(|cache, _cx| cache.entries.len()).await?, 0);
//! # Ok(()) })
//! # }
//! ```
//!
//! To have queued messages survive a restart, use [`keep_mailbox`](crate::supervision::ChildSpec::keep_mailbox).
//!
//! # Graceful shutdown
//!
//! [`Node::shutdown_gracefully`](crate::Node::shutdown_gracefully) rejects new requests, lets the actors handle
//! their queued messages and send the replies that they owe, and runs their shutdown hooks, all within a timeout. It returns
//! `false` if that expired, or if a reply or a kept message was lost. [`Pid::shutdown`](crate::Pid::shutdown)
//! stops one actor or supervision tree. [`Node::shutdown`](crate::Node::shutdown) and
//! [`Pid::terminate`](crate::Pid::terminate) drop queued messages instead.
