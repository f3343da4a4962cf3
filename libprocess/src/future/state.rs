//! The observable state of a future.

use std::fmt;

/// A snapshot of the state of a [`Future`](crate::Future).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum FutureState {
    /// The operation is in progress.
    Pending,
    /// The operation produced a value.
    Ready,
    /// The operation failed.
    Failed,
    /// The operation was canceled: the producer honored a discard request.
    Discarded,
    /// The promise was dropped unfulfilled.
    Abandoned,
    /// The operation completed, and a consumer has taken the outcome.
    Taken,
}

impl FutureState {
    /// Returns `true` if the future has completed, that is, it is no longer pending.
    pub fn has_ended(self) -> bool {
        self != Self::Pending
    }
}

impl fmt::Display for FutureState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Pending => "pending",
            Self::Ready => "ready",
            Self::Failed => "failed",
            Self::Discarded => "discarded",
            Self::Abandoned => "abandoned",
            Self::Taken => "taken",
        })
    }
}
