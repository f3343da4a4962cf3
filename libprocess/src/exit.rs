//! Exit reasons.

use std::error::Error;
use std::fmt;
use std::sync::Arc;

use crate::Failure;

/// The exit reason of an actor, as seen by its monitors and supervisor.
///
/// ```
/// use libprocess::{Exit, Node, Process};
///
/// struct Clumsy;
/// impl Process for Clumsy {}
///
/// # tokio::runtime::Runtime::new().unwrap().block_on(async {
/// # let node = Node::builder().start().await.unwrap();
/// let clumsy = node.spawn(Clumsy);
/// clumsy.tell(|_clumsy, cx| cx.fail("the disk is full"));
/// assert_eq!(clumsy.exit().await, Ok(Exit::Failed("the disk is full".into())));
/// # });
/// ```
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum Exit {
    /// The actor terminated itself, was terminated by another caller, or its node shut down.
    Normal,
    /// The actor [failed](crate::Context::fail).
    Failed(Failure),
    /// The actor panicked with this message.
    Panicked(Arc<str>),
    /// The connection to the remote actor's node broke or could not be established. The actor itself may
    /// still be running.
    ConnectionLost,
    /// The actor did not exist when it was monitored.
    NoSuchProcess,
}

impl Exit {
    /// Returns `true` if the actor terminated normally.
    ///
    /// ```
    /// use libprocess::Exit;
    ///
    /// assert!(Exit::Normal.is_normal());
    /// assert!(!Exit::ConnectionLost.is_normal());
    /// ```
    pub fn is_normal(&self) -> bool {
        matches!(self, Self::Normal)
    }
}

impl fmt::Display for Exit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Normal => f.write_str("it terminated"),
            Self::Failed(failure) => failure.fmt(f),
            Self::Panicked(text) => write!(f, "it panicked: {text}"),
            Self::ConnectionLost => f.write_str("the connection to its node was lost"),
            Self::NoSuchProcess => f.write_str("there is no such process"),
        }
    }
}

impl Error for Exit {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Failed(failure) => failure.error().source(),
            _ => None,
        }
    }
}
