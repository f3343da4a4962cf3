//! Messages between proposers and replicas.

use crate::{Action, Value};

/// A replica's participation in the protocol.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Status {
    /// The replica has no state: it is new, or its disk is.
    #[default]
    Empty,
    /// The replica belongs to a new group and is about to start voting.
    Starting,
    /// The replica is catching up after losing its state.
    Recovering,
    /// The replica makes promises and accepts writes.
    Voting,
}

/// The state that a replica stores in addition to its positions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Default)]
pub struct Metadata {
    /// The replica's status.
    pub status: Status,
    /// The highest proposal promised for positions that the replica does not have.
    pub promised: u64,
}

/// A request to a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Asks for a promise to reject writes with lower proposals.
    Promise {
        /// The proposal number. The highest wins.
        proposal: u64,
        /// The position, or `None` for all unwritten positions.
        position: Option<u64>,
    },
    /// Asks the replica to accept a value.
    Write {
        /// The writer's proposal number.
        proposal: u64,
        /// The position to write.
        position: u64,
        /// The value to write.
        value: Value,
    },
    /// Announces a value that a quorum has accepted. There is no response.
    Learned(Action),
    /// Asks for the replica's status.
    Recover,
}

/// A response from a replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Response {
    /// The replica made the promise.
    Promised {
        /// The promised proposal.
        proposal: u64,
        /// The requested position, or the replica's last position if none was requested.
        position: u64,
        /// The replica's action at the requested position, if any.
        action: Option<Action>,
    },
    /// The replica has promised an equal or higher proposal.
    PromiseRefused {
        /// The proposal to exceed.
        promised: u64,
    },
    /// The replica is not voting and made no promise.
    PromiseIgnored,
    /// The replica accepted the value.
    Written {
        /// The writer's proposal number.
        proposal: u64,
        /// The written position.
        position: u64,
    },
    /// The replica rejected the write because it has promised a higher proposal.
    WriteRefused {
        /// The minimum proposal that the replica accepts.
        promised: u64,
        /// The position of the rejected write.
        position: u64,
    },
    /// The replica is not voting and ignored the write.
    WriteIgnored {
        /// The position of the ignored write.
        position: u64,
    },
    /// The response to [`Request::Recover`].
    Status {
        /// The replica's status.
        status: Status,
        /// The replica's first and last positions, if it is voting.
        range: Option<(u64, u64)>,
    },
}
