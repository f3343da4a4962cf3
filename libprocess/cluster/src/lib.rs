//! Keyed actors and singletons across machines, for [libprocess].
//!
//! Each key has at most one actor in the cluster, and any node can ask it. The nodes agree on who owns a key through
//! leases in an existing engine. Start with the [guide].
//!
//! ```
//! use std::time::Duration;
//!
//! use libprocess::prelude::*;
//! use libprocess::remote::{Json, Request};
//! use libprocess_cluster::Cluster;
//!
//! #[derive(serde::Serialize, serde::Deserialize)]
//! struct Visit;
//!
//! impl Request for Visit {
//!     const NAME: &'static str = "site.Visit";
//!     type Reply = u64;
//!     type Codec = Json;
//! }
//!
//! struct Page(u64);
//!
//! impl Process for Page {
//!     fn initialize(&mut self, cx: &mut Context<Self>) {
//!         cx.install_request(|page, _cx, Visit| {
//!             page.0 += 1;
//!             page.0
//!         });
//!     }
//! }
//!
//! # libprocess::run(async {
//! let node = Node::builder().start().await?;
//! let cluster = Cluster::builder().spawn(&node)?;
//! let pages = cluster.keyed("pages", Duration::from_secs(600), |_activation| Page(0))?;
//! cluster.join().await?;
//! assert_eq!(pages.get("/index").ask(&Visit).await?, 1);
//! cluster.leave().await?;
//! # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
//! ```
//!
//! # Features
//!
//! | Feature | Adds |
//! |---|---|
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
