//! The errors of setting up, joining and leaving a cluster.

use std::net::SocketAddr;

use libprocess::SpawnError;
use libprocess::remote::AskError;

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
    /// Another node in the store belongs to a release whose entries this one cannot read.
    #[error(
        "the node at {other_node} runs an incompatible release of libprocess-cluster; stop all nodes of one release before you start the other"
    )]
    ReleaseMismatch {
        /// That node.
        other_node: SocketAddr,
    },
    /// The members would keep their durable actors in different databases.
    #[error(
        "this node has the state store {own}, but the node at {other_node} has {other}; all members must share one database"
    )]
    StateStoreMismatch {
        /// The ID of this node's database.
        own: String,
        /// The ID of the cluster's database.
        other: String,
        /// A node that has it.
        other_node: SocketAddr,
    },
    /// No member could reach this node, or this node could reach no member.
    #[error(
        "this node at {address} and the members at {members:?} cannot reach each other; bind each node to an address that the others can reach, and open its port in the firewall"
    )]
    Unreachable {
        /// The address that this node has published.
        address: SocketAddr,
        /// The members that it has tried.
        members: Vec<SocketAddr>,
        /// The failure of the last attempt.
        #[source]
        cause: AskError,
    },
    /// The lease store refuses writes, so no other member could take over. The node is still a member.
    #[error("the node stays in the cluster, because no other member could claim its keys")]
    LeaveRefused(#[source] StoreError),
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
