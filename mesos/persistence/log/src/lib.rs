//! A log that several machines agree on.
//!
//! Each machine has a [`Log`]: a replica with a directory of its own. One of them at a time [writes](Writer), and what it
//! is told to be appended is on the disks of a quorum; all of them [read](Reader), also while another one writes.
//! Replicas of Mesos 1.4 and 1.5 can belong to the same log.
//!
//! ```
//! use libprocess::Node;
//! use mesos_log::{Log, Network, Options};
//!
//! # #[tokio::main]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let directory = tempfile::tempdir()?;
//! let node = Node::builder().start().await?;
//! // A log of one replica; for one of three, the quorum is two, and the network has the others.
//! let log = Log::start(&node, directory.path(), Network::default(), Options::default());
//!
//! let writer = log.writer();
//! assert!(writer.start().await?.is_some(), "another one was quicker");
//! let position = writer.append("an entry").await?.expect("another one has started since");
//!
//! let entries = log.reader().read(position, position).await?;
//! assert_eq!(entries[0].data, "an entry");
//! # node.shutdown().await;
//! # Ok(())
//! # }
//! ```
//!
//! What is agreed on and how is in `mesos-paxos`; here are the processes that send, wait and write: `replica` keeps what
//! the rules say in `storage`, `proposer` asks the others, for whoever writes, follows or recovers.

#![forbid(unsafe_code)]

mod identity;
mod import;
mod location;
mod log;
mod network;
pub mod offline;
mod patience;
mod proposer;
mod replica;
mod roles;
#[cfg(test)]
mod simulation;
mod storage;
#[cfg(test)]
mod tests;

pub use location::Location;
pub use log::{Entry, Log, Reader, Writer};
pub use mesos_paxos::Status;
pub use network::Network;
pub use storage::StorageError;

/// What a log can be told.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// More than half of the replicas: a log of `2 * quorum - 1` goes on as long as so many are there. A store that
    /// has had a larger one is refused.
    pub quorum: usize,
    /// Whether replicas that all have nothing begin a log by themselves. Else somebody has to
    /// [say](offline::initialize) so to each.
    pub auto_initialize: bool,
    /// What the names of its metrics begin with: `registrar/` gives `registrar/log/recovered`.
    pub metrics_prefix: String,
    /// Which log this is, such as the path in ZooKeeper where its replicas meet. It is kept with the store, and a store
    /// that has another one is refused. Without it any store is taken.
    pub identity: Option<String>,
}

impl Default for Options {
    fn default() -> Self {
        Self { quorum: 1, auto_initialize: true, metrics_prefix: String::new(), identity: None }
    }
}
