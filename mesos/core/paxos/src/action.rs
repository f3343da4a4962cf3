//! The contents of a log position.

use bytes::Bytes;

/// A value that replicas can agree on for a position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Value {
    /// A no-op, which fills a position that its writer abandoned.
    Nop {
        /// Whether this position and all earlier ones were truncated.
        tombstone: bool,
    },
    /// A log entry.
    Append(Bytes),
    /// A truncation, which removes all positions before `to`.
    Truncate {
        /// The first position to keep.
        to: u64,
    },
}

/// A value that was written to a position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Performed {
    /// The proposal that wrote it.
    pub proposal: u64,
    /// The written value.
    pub value: Value,
    /// Whether a quorum is known to have accepted the value, which makes it final.
    pub learned: bool,
}

/// A replica's state for one position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Action {
    /// The position.
    pub position: u64,
    /// The highest proposal promised for this position. Writes with a lower proposal are rejected.
    pub promised: u64,
    /// The written value, if any.
    pub performed: Option<Performed>,
}

impl Action {
    /// Creates an action for a value that a quorum has accepted.
    #[must_use]
    pub fn learned(position: u64, proposal: u64, value: Value) -> Self {
        Self { position, promised: proposal, performed: Some(Performed { proposal, value, learned: true }) }
    }

    /// Returns whether a quorum is known to have accepted the value.
    #[must_use]
    pub fn is_learned(&self) -> bool {
        self.performed.as_ref().is_some_and(|performed| performed.learned)
    }

    /// Returns the new first position of the log if this is a learned truncation or tombstone.
    #[must_use]
    pub fn truncates(&self) -> Option<u64> {
        match &self.performed.as_ref().filter(|performed| performed.learned)?.value {
            // Keep the truncation's own position, so that the log is never empty.
            Value::Truncate { to } => Some((*to).min(self.position)),
            Value::Nop { tombstone: true } => Some(self.position.saturating_add(1)),
            Value::Nop { tombstone: false } | Value::Append(_) => None,
        }
    }

    /// Returns whether this action marks its position as truncated.
    #[must_use]
    pub fn is_tombstone(&self) -> bool {
        matches!(self.performed, Some(Performed { value: Value::Nop { tombstone: true }, learned: true, .. }))
    }
}
