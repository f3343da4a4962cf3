//! The errors of asks.

use std::error::Error;
use std::fmt;
use std::time::Duration;

use crate::Failure;

/// The [failure](crate::FutureError::downcast_ref) of an ask that could never be answered, because async handlers
/// or hooks of one node wait for each other's actors.
///
/// One ask of the cycle fails after 50 to 100 milliseconds on the node's clock, and its handler never runs. A handler
/// counts as waiting for an ask while it awaits it, even in a `select!` or under a timeout that could end the wait.
///
/// ```
/// use libprocess::Deadlock;
/// use libprocess::prelude::*;
///
/// struct Clerk;
/// impl Process for Clerk {}
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await.unwrap();
/// let clerk = node.spawn(Clerk);
/// let asked_itself = clerk.ask_async(async |_clerk, cx| cx.pid().ask(|_clerk, _cx| ()).await);
/// let error = asked_itself.await.unwrap().unwrap_err();
/// assert_eq!(error.downcast_ref::<Deadlock>().unwrap().actors(), [clerk.to_string()]);
/// # }).unwrap();
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
#[doc(alias = "cycle")]
pub struct Deadlock {
    pub(super) actors: Vec<String>,
}

impl Deadlock {
    /// Returns the actors of the cycle, beginning with the caller. Each waits for the next, and the last for the
    /// first. An actor is named by its address, its child name, its pool or its key, according to how it was asked.
    pub fn actors(&self) -> &[String] {
        &self.actors
    }
}

impl fmt::Display for Deadlock {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write_cycle(f, &self.actors)
    }
}

impl Error for Deadlock {}

fn write_cycle(f: &mut fmt::Formatter<'_>, actors: &[String]) -> fmt::Result {
    let names: Vec<_> = actors.iter().chain(actors.first()).map(String::as_str).collect();
    write!(f, "the asks form a cycle: {}", names.join(" -> "))
}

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
    /// The ask was part of a [`Deadlock`] of [these actors](Deadlock::actors).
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
            Self::Cycle(actors) => write_cycle(f, actors),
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
