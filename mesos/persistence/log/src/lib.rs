//! A replicated log based on Multi-Paxos.
//!
//! Each machine runs a [`Log`], which is a replica with its own directory. One [writer](Writer) is active at
//! a time, and an append is acknowledged once it is on the disks of a quorum. Every replica can be
//! [read](Reader), even while another machine writes. Replicas of Mesos 1.4 and 1.5 can be members of the
//! same log.
//!
//! ```
//! use libprocess::Node;
//! use mesos_log::{Log, Network, Options};
//!
//! # #[tokio::main]
//! # async fn main() -> Result<(), Box<dyn std::error::Error>> {
//! # let directory = tempfile::tempdir()?;
//! let node = Node::builder().start().await?;
//! // A single replica. With three, the quorum is two and the network lists the peers.
//! let log = Log::start(&node, directory.path(), Network::default(), Options::default());
//!
//! let writer = log.writer();
//! assert!(writer.start().await?.is_some(), "another writer won the election");
//! let position = writer.append("an entry").await?.expect("another writer has taken over");
//!
//! let entries = log.reader().read(position, position).await?;
//! assert_eq!(entries[0].data, "an entry");
//! # node.shutdown().await;
//! # Ok(())
//! # }
//! ```
//!
//! The protocol is implemented in `mesos-paxos`, and this crate adds networking, timers and storage.
//! `replica` persists the acceptor's changes in `storage`, and `proposer` sends requests to the replicas on
//! behalf of a writer, a follower or a recovery.

#![forbid(unsafe_code)]

mod identity;
mod import;
mod location;
mod log;
mod network;
pub mod offline;
mod os;
mod proposer;
mod replica;
mod reserved_directory;
mod roles;
#[cfg(test)]
mod simulation;
mod stall;
mod storage;
#[cfg(test)]
mod tests;
mod timeout;

pub use import::check_leveldb;
pub use location::Location;
pub use log::{Entry, Log, Reader, Writer};
pub use mesos_paxos::Status;
pub use network::Network;
pub use stall::Stall;
pub use storage::StorageError;

/// Configuration of a log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Options {
    /// The quorum size, a majority of the replicas. A log of `2 * quorum - 1` replicas is available while
    /// this many are up. A store that was used with a larger quorum is rejected.
    pub quorum: usize,
    /// Whether the replicas start a new log automatically when all of them are empty. Otherwise each must be
    /// [initialized](offline::initialize) explicitly.
    pub auto_initialize: bool,
    /// Prefix of the metric names. For example, `registrar/` gives `registrar/log/recovered`.
    pub metrics_prefix: String,
    /// An identifier of this log, such as the ZooKeeper path of its replica group. It is saved in the store,
    /// and a store with a different identity is rejected. If `None`, any store is accepted.
    pub identity: Option<String>,
}

impl Default for Options {
    fn default() -> Self {
        Self { quorum: 1, auto_initialize: true, metrics_prefix: String::new(), identity: None }
    }
}
