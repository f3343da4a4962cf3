//! Tests with tokio's paused time or a virtual clock.
//!
//! # Testing with tokio's paused time
//!
//! A node follows tokio's paused time, under `#[tokio::test(start_paused = true)]` or after `tokio::time::pause`. Its timers
//! use that time, and tokio does not skip ahead while an actor has work to do.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::prelude::*;
//!
//! struct Lease(bool);
//! impl Process for Lease {}
//!
//! # #[tokio::main(flavor = "current_thread", start_paused = true)]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! let node = Node::builder().start().await?;
//! let lease = node.spawn(Lease(true));
//! lease.tell(|_lease, cx| {
//!     cx.spawn_timer(Duration::from_secs(3600), |lease, _cx| lease.0 = false);
//! });
//! tokio::time::sleep(Duration::from_secs(3601)).await;
//! assert!(!lease.ask(|lease, _cx| lease.0).await?);
//! # Ok(()) }
//! ```
//!
//! Sleep past a deadline instead of calling `tokio::time::advance`, which returns before expired timers have fired.
//! A node that starts paused runs its actors as tokio tasks, in the same order in every run. As in any test with paused
//! time, tokio skips ahead while tasks wait for a socket. A handler that blocks stops the time, so it cannot wait for a timer.
//!
//! # Testing with virtual time
//!
//! If the actors use only the node's timers, give it a paused clock. This works with any tokio runtime.
//! [`advance`](crate::Clock::advance) moves the clock forward and
//! fires the timers that expire, and [`settle`](crate::Clock::settle) waits until all actors are idle.
//! Neither sleeps, so a test that covers an hour finishes almost instantly, with the same result on every
//! run.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::{Clock, Context, Node, Process, Time};
//!
//! struct Session {
//!     open: bool,
//! }
//!
//! impl Process for Session {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.spawn_timer(Duration::from_secs(3600), |session, _cx| session.open = false);
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! let clock = Clock::paused(Time::EPOCH);
//! let node = Node::builder().clock(clock.clone()).start().await?;
//! let session = node.spawn(Session { open: true });
//! clock.settle().await; // The actor has now set its timer.
//!
//! clock.advance(Duration::from_secs(3599)).await;
//! assert!(session.ask(|session, _cx| session.open).await?);
//! clock.advance(Duration::from_secs(1)).await;
//! assert!(!session.ask(|session, _cx| session.open).await?);
//! # Ok(()) })
//! # }
//! ```
//!
//! To test many nodes, faults and orders of events, use a [simulation](super::simulation).
