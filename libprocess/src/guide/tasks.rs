//! Work that runs beside an actor: futures, streams, blocking work and timers.
//!
//! # Async tasks, blocking work and timers
//!
//! These methods start work that runs concurrently with the actor, and deliver its results as messages:
//!
//! | Method | Runs |
//! |---|---|
//! | [`Context::spawn`](crate::Context::spawn) | a future |
//! | [`spawn_stream`](crate::Context::spawn_stream) | a stream, with backpressure |
//! | [`spawn_blocking`](crate::Context::spawn_blocking) | blocking or CPU-intensive work |
//! | [`spawn_timer`](crate::Context::spawn_timer), [`spawn_interval`](crate::Context::spawn_interval) | a timer on the node's clock |
//!
//! The actor owns this work. It is canceled through its [`TaskHandle`](crate::TaskHandle) or when the actor exits,
//! and a panic in it fails the actor.
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::{Context, Process};
//!
//! struct Banner(String);
//!
//! impl Process for Banner {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.spawn_interval(Duration::from_secs(60), |_banner, cx| {
//!             cx.spawn_blocking(|| std::fs::read_to_string("banner.txt"), |banner, _cx, text| {
//!                 banner.0 = text.unwrap_or_default();
//!             });
//!         });
//!     }
//! }
//! ```
//!
//! Work that must outlive the actor, such as a cleanup, goes to [`Context::run`](crate::Context::run) or
//! [`run_blocking`](crate::Context::run_blocking) instead.
