//! The errors of a remote ask.

use std::fmt;

/// The reason that a [remote ask](crate::remote::RemotePid::ask) has no reply.
///
/// An error of the application is part of the reply, which can be a `Result` or a protobuf `oneof`.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub enum AskError {
    /// The deadline passed. The handler may have run.
    Timeout,
    /// The connection broke, or this node shut down. The handler may have run.
    ConnectionLost,
    /// The actor terminated or dropped the request before it replied. The handler may have run.
    Abandoned,
    /// The future that the handler returned failed with this message.
    Failed(String),
    /// The reply could not be encoded or decoded, or is too large. The handler has run.
    InvalidReply(String),
    /// The host name could not be resolved. In this case and those below, the handler has not run.
    Resolve(String),
    /// The remote node has no actor with this id.
    NoSuchProcess,
    /// The actor has no handler for requests with this name.
    NoHandler(String),
    /// The actor's mailbox is full, even if its policy is to wait, or its node already has 65,536 requests in flight.
    Overloaded,
    /// An actor that is started on demand could not start before the deadline, for this reason.
    StartFailed(String),
    /// The remote node is shutting down.
    ShuttingDown,
    /// The request could not be encoded or decoded, or is too large.
    InvalidRequest(String),
    /// The request has not reached its handler, for this reason. Usually, no connection could be established.
    NotSent(String),
}

impl AskError {
    /// Returns `false` if the handler has not run and never will, so that it is safe to send the request again.
    pub fn handler_may_have_run(&self) -> bool {
        match self {
            Self::Timeout
            | Self::ConnectionLost
            | Self::Abandoned
            | Self::Failed(_)
            | Self::InvalidReply(_) => true,
            Self::Resolve(_)
            | Self::NoSuchProcess
            | Self::NoHandler(_)
            | Self::Overloaded
            | Self::StartFailed(_)
            | Self::ShuttingDown
            | Self::InvalidRequest(_)
            | Self::NotSent(_) => false,
        }
    }
}

impl crate::Retryable for AskError {
    fn is_retryable(&self) -> bool {
        !self.handler_may_have_run() && !matches!(self, Self::InvalidRequest(_))
    }
}

impl fmt::Display for AskError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("remote ask failed: ")?;
        match self {
            Self::Timeout => f.write_str("no reply before the deadline"),
            Self::ConnectionLost => f.write_str("the connection broke"),
            Self::Abandoned => f.write_str("the actor terminated or dropped the request"),
            Self::Failed(cause) => f.write_str(cause),
            Self::InvalidReply(cause) => write!(f, "invalid reply: {cause}"),
            Self::Resolve(cause) => write!(f, "cannot resolve {cause}"),
            Self::NoSuchProcess => f.write_str("the node has no actor with this id"),
            Self::NoHandler(name) => write!(f, "the actor has no handler for '{name}'"),
            Self::Overloaded => f.write_str("the actor has too many pending requests"),
            Self::StartFailed(cause) => write!(f, "{cause}; the handler has not run"),
            Self::ShuttingDown => f.write_str("the remote node is shutting down"),
            Self::InvalidRequest(cause) => write!(f, "invalid request: {cause}"),
            Self::NotSent(cause) => write!(f, "the request was not sent: {cause}"),
        }
    }
}

impl std::error::Error for AskError {}
