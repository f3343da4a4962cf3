//! An actor per key, pools, names and groups.
//!
//! # An actor per key
//!
//! For one actor per user, device or session, use [`Keyed`](crate::keyed). It starts the actor of a key with its first
//! message, and stops it when it is idle. Messages that arrive while it stops go to its successor, in order, after
//! [`on_stop`](crate::Process::on_stop) has finished. [The next chapter](super::keyed_state) adds a store, and
//! `examples/actors/chat` is a complete service.
//!
//! ```
//! # use std::time::Duration;
//! use libprocess::keyed::Keyed;
//! use libprocess::prelude::*;
//!
//! struct Visits(u64);
//! impl Process for Visits {}
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await?;
//! let visits = Keyed::builder(Duration::from_secs(600), |_page: &String| Visits(0)).spawn(&node);
//! visits.get("/about".to_owned()).tell(|visits, _cx| visits.0 += 1);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! # Pools
//!
//! A [`Pool`](crate::pool) spreads messages over interchangeable workers, such as database connections. They share one
//! queue, so no message waits behind a slow worker while another is idle. Their handlers [may block](crate::runtime#blocking).
//!
//! ```
//! use libprocess::pool::Pool;
//! use libprocess::prelude::*;
//!
//! struct Connection;
//! impl Process for Connection {}
//!
//! # libprocess::run(async {
//! # let node = Node::builder().start().await?;
//! let database = Pool::builder(8, || Connection).spawn(&node);
//! let rows = database.ask_async(async |_connection, _cx| 3).await?;
//! # assert_eq!(rows, 3);
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! Both can be [children of a supervisor](crate::pool::PoolBuilder::supervised), which orders their start and stop with
//! those of other actors.
//!
//! # Named actors and groups
//!
//! An actor that is [spawned with an id](crate::Node::spawn_as) can be [looked up](crate::Node::find) by that
//! id and its type. A [group](crate::Group) collects actors of one type under a name, so that you can
//! broadcast to them. An actor leaves its groups when it terminates. To reach
//! an actor on another machine, you only need its id and its node's address; see [Remote
//! actors](super::remote).
//!
//! ```
//! use libprocess::{Context, Node, Process};
//!
//! struct Worker;
//!
//! impl Process for Worker {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.node().group("workers").join(&cx.pid());
//!     }
//! }
//!
//! # fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! # let node = Node::builder().start().await?;
//! let worker = node.spawn_as("worker", Worker)?;
//! worker.ask(|_worker, _cx| ()).await?; // Wait until it has joined.
//! assert_eq!(node.find::<Worker>("worker"), Some(worker.clone()));
//! assert_eq!(node.group::<Worker>("workers").members(), [worker]);
//! # Ok(()) })
//! # }
//! ```
