//! The error of an ask with a timeout.

use std::error::Error;
use std::fmt;
use std::time::Duration;

use crate::Failure;

/// The reason that an [ask with a timeout](crate::Address::ask_timeout) has no reply, and whether its handler may
/// have run.
#[derive(Debug, Clone, PartialEq)]
pub struct TimedAskError {
    pub(super) recipient: String,
    pub(super) kind: TimedAskErrorKind,
    pub(super) has_started: bool,
}

/// The cause of a [`TimedAskError`].
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum TimedAskErrorKind {
    /// No reply arrived within this timeout.
    Timeout(Duration),
    /// A bounded mailbox rejected the message.
    MailboxFull,
    /// The actor terminated or panicked, a newer message evicted this one, or there was no actor to send it to.
    Abandoned,
    /// The ask closes a cycle. An async handler of each of these actors waits for the next actor, and the last one
    /// waits for the first, which is the caller. An actor is named by its address, its child name or its key.
    Cycle(Vec<String>),
    /// The future that the handler returned failed, or an actor that is started on demand could not start.
    Failed(Failure),
}

impl TimedAskError {
    /// Returns the cause.
    pub fn kind(&self) -> &TimedAskErrorKind {
        &self.kind
    }

    /// Returns `true` if the handler has started, and may be running or have finished. Otherwise it never runs, so it
    /// is safe to send the message again.
    #[doc(alias("is_retryable", "retry"))]
    pub fn handler_may_have_run(&self) -> bool {
        self.has_started
    }
}

impl fmt::Display for TimedAskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let handler = if self.has_started { "may have run" } else { "has not run" };
        write!(f, "failed to ask {}: {}; the handler {handler}", self.recipient, self.kind)
    }
}

impl fmt::Display for TimedAskErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Timeout(timeout) => write!(f, "no reply within {timeout:?}"),
            Self::MailboxFull => f.write_str("its mailbox is full"),
            Self::Abandoned => f.write_str("the actor terminated or dropped the message"),
            Self::Cycle(actors) => {
                let ids: Vec<_> = actors.iter().chain(actors.first()).map(String::as_str).collect();
                write!(f, "the asks form a cycle: {}", ids.join(" -> "))
            }
            Self::Failed(failure) => failure.fmt(f),
        }
    }
}

impl Error for TimedAskError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match &self.kind {
            TimedAskErrorKind::Failed(failure) => failure.error().source(),
            _ => None,
        }
    }
}
