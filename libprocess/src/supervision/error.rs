//! The errors that a supervisor fails with.

use std::error::Error;
use std::fmt;
use std::time::Duration;

use crate::Exit;

/// The error that a supervisor fails with when it exceeds its restart intensity. Its monitors receive it
/// inside a [`Failure`](crate::Failure).
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct TooManyRestarts {
    /// The name of the child whose exit exceeded the limit.
    pub child: String,
    /// The exit reason of that child.
    pub last: Exit,
    /// The maximum number of restarts within the period.
    pub restarts_max: usize,
    /// The length of the period.
    pub within: Duration,
}

impl fmt::Display for TooManyRestarts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { child, last, restarts_max, within } = self;
        write!(
            f,
            "exceeded the limit of {restarts_max} restarts within {within:?}; child '{child}' exited \
             last: {last}"
        )
    }
}

impl Error for TooManyRestarts {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        self.last.source()
    }
}

/// The error of an actor that has not started in any of its attempts.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct StartFailed {
    pub(crate) name: String,
    pub(crate) last: Exit,
}

impl fmt::Display for StartFailed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "cannot start {}: {}", self.name, self.last)
    }
}

impl Error for StartFailed {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        self.last.source()
    }
}

/// The error of a supervisor whose shutdown has lost work.
#[derive(Debug)]
pub(super) struct UncleanStop {
    pub(super) child: String,
    /// The child's exit reason, if it has failed.
    pub(super) cause: Option<Exit>,
}

impl fmt::Display for UncleanStop {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "child '{}' did not stop cleanly: ", self.child)?;
        match &self.cause {
            Some(exit) => exit.fmt(f),
            None => f.write_str("it was cut off, or lost a message or a reply"),
        }
    }
}

impl Error for UncleanStop {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        self.cause.as_ref()?.source()
    }
}
