//! The errors of setting up, joining and leaving a cluster.

use std::net::SocketAddr;

use libprocess::SpawnError;

use crate::state::StateError;
use crate::store::StoreError;

/// The failure of an operation on a [`Cluster`](crate::Cluster). Asks fail with an
/// [`AskError`](libprocess::remote::AskError).
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Error {
    /// A setting of the builder, or the name of a kind, is invalid.
    #[error("invalid cluster setting: {0}")]
    InvalidSetting(String),
    /// The node is shutting down, or already belongs to a cluster.
    #[error("cannot start a cluster on this node")]
    Spawn(#[source] SpawnError),
    /// The operation is possible only before the node joins.
    #[error(
        "the node has already joined or left the cluster; register all kinds before you join, and join once"
    )]
    AlreadyJoined,
    /// The node has left the cluster, or has shut down, before it could join.
    #[error("the node has stopped before it could join the cluster")]
    Stopped,
    /// The nodes would disagree on which shard a key belongs to.
    #[error(
        "this node has {own} shards, but the node at {other_node} has {other}; to change the number, stop all nodes first"
    )]
    ShardCountMismatch {
        /// The number of this node.
        own: u16,
        /// The number of the cluster.
        other: u16,
        /// A node that has it.
        other_node: SocketAddr,
    },
    /// The lease store has failed.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The database of the durable actors cannot be opened.
    #[error(transparent)]
    State(#[from] StateError),
    /// The node has left, but not all of its actors have completed `on_stop`, or a queued message was not delivered.
    #[error("the node has left the cluster, but {0}")]
    UncleanLeave(String),
}
