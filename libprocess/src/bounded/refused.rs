//! The error for a failed send to a bounded mailbox.

use std::fmt;

/// The error returned when a message cannot be sent to an actor.
#[derive(Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Refused<F> {
    /// The mailbox is full. Contains the closure that was not sent.
    Full(F),
    /// The actor has terminated, and the closure was dropped.
    Ended,
}

impl Refused<()> {
    /// Attaches the message that was not sent.
    pub(crate) fn with<M>(self, message: M) -> Refused<M> {
        match self {
            Self::Full(()) => Refused::Full(message),
            Self::Ended => Refused::Ended,
        }
    }
}

impl<F> Refused<F> {
    /// Returns the unsent closure, or `None` if it was dropped.
    pub fn into_inner(self) -> Option<F> {
        match self {
            Self::Full(f) => Some(f),
            Self::Ended => None,
        }
    }
}

impl<F> fmt::Debug for Refused<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Full(_) => "Full",
            Self::Ended => "Ended",
        })
    }
}

impl<F> fmt::Display for Refused<F> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Full(_) => "the mailbox is full",
            Self::Ended => "the process has terminated",
        })
    }
}

impl<F> std::error::Error for Refused<F> {}

/// The [failure](crate::Failure::error) of an ask that a full mailbox has rejected.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MailboxFull(pub(super) String);

impl fmt::Display for MailboxFull {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "failed to ask {}: its mailbox is full", self.0)
    }
}

impl std::error::Error for MailboxFull {}
