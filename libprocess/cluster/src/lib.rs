//! Keyed actors and singletons across machines, for [libprocess], with durable state, reminders and watchers.
//!
//! Each key has at most one actor in the cluster, and any node can ask it. The nodes agree on who owns a key through
//! leases in an existing engine. The same program runs on one node without any server. Start with the [guide].
//!
//! ```no_run
//! use std::time::Duration;
//!
//! use libprocess::{Node, request};
//! use libprocess_cluster::{Cluster, Durable, Turn, kind};
//!
//! request!(struct Visit -> u64);
//!
//! struct Page {
//!     visits: u64,
//! }
//!
//! kind!(durable Page as "pages" { Visit => visit });
//!
//! impl Durable for Page {
//!     type State = u64;
//!
//!     fn state(&mut self) -> &mut u64 {
//!         &mut self.visits
//!     }
//! }
//!
//! impl Page {
//!     async fn visit(&mut self, _cx: &mut Turn<Self>, _: Visit) -> u64 {
//!         self.visits += 1;
//!         self.visits
//!     }
//! }
//!
//! #[tokio::main]
//! async fn main() -> Result<(), Box<dyn std::error::Error>> {
//!     let node = Node::builder().start().await?;
//!     let cluster = Cluster::builder().spawn(&node)?;
//!     let pages = cluster.register(Duration::from_secs(600), |_activation| Page { visits: 0 })?;
//!     cluster.join().await?;
//!     // Each run of the program prints a greater number.
//!     println!("{}", pages.get("/index").ask(&Visit).await?);
//!     cluster.leave().await?;
//!     Ok(())
//! }
//! ```
//!
//! # Features
//!
//! | Feature | Adds |
//! |---|---|
//! | `sqlite`, a default | `state::SqliteStore`, which builds SQLite with a C compiler |
//! | `postgres` | `state::PostgresStore` |
//! | `etcd` | `store::EtcdStore`, which needs no `protoc` |
//! | `zookeeper` | `store::ZooKeeperStore` |

#![forbid(unsafe_code)]

mod builder;
mod cluster;
mod durable;
mod envelope;
mod error;
pub mod guide;
mod handle;
mod inbox;
mod kind;
mod member;
mod membership;
mod metrics;
mod outbox;
mod placement;
mod routes;
mod shard;
mod shared;
mod signal;
pub mod state;
pub mod store;
mod token;
mod typed;
mod view;
mod watch;

pub use builder::ClusterBuilder;
pub use cluster::Cluster;
pub use durable::{Durable, Turn};
pub use error::Error;
pub use handle::{ClusterPid, Keys};
pub use kind::Activation;
pub use membership::{Change, Changes, Member};
pub use token::{FencingToken, ParseTokenError};
pub use typed::{Handles, Kind, TypedKeys, TypedPid};
pub use watch::{Update, Watch};

/// What the expansion of [`kind!`] uses.
#[doc(hidden)]
pub mod __private {
    pub use libprocess::Context;
    pub use libprocess::remote::Request;

    pub use crate::typed::Visitor;
}
