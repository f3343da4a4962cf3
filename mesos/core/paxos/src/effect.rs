//! Side effects that proposers request from their caller.

use crate::{Action, Metadata, Request};

/// A side effect of a proposer. The caller must perform effects in order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Effect {
    /// Send the request to all replicas, including the local one, and deliver their responses. Until the next
    /// effect, compensate for lost messages by [retrying](crate::Coordinator::retry).
    Ask(Request),
    /// Deliver a learned action to the local replica before any later effect, and broadcast it if
    /// `everywhere` is set.
    Learn {
        /// The action that a quorum has accepted.
        action: Action,
        /// Whether the other replicas may not have learned it yet.
        everywhere: bool,
    },
    /// Report the local replica's [missing](crate::Replica::missing) positions, from the start of the log
    /// through `to`.
    FindMissing {
        /// The last position to check.
        to: u64,
    },
    /// Durably update the local replica's metadata before any later effect.
    Update(Metadata),
    /// Resume after a random delay, so that competing proposers do not livelock.
    Pause,
}
