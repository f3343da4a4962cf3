//! The error types of futures.

use std::error::Error;
use std::fmt;
use std::sync::Arc;

use crate::panic;

/// The cause of a failed operation: a message or an underlying error.
// The box makes it one word, so that the poll of a handler returns in registers.
#[derive(Clone)]
pub struct Failure(Arc<Box<dyn Error + Send + Sync>>);

impl Failure {
    /// Returns the underlying error.
    pub fn error(&self) -> &(dyn Error + Send + Sync + 'static) {
        &**self.0
    }
}

impl<E: Into<Box<dyn Error + Send + Sync>>> From<E> for Failure {
    fn from(error: E) -> Self {
        Self(error.into().into())
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // A panicking `Display` impl must not crash the actor that the failure is reported to.
        let written = panic::catch(|| fmt::Display::fmt(&self.0, f));
        written.unwrap_or_else(|_| f.write_str("an error whose Display implementation panicked"))
    }
}

impl fmt::Debug for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.0, f)
    }
}

impl PartialEq for Failure {
    fn eq(&self, other: &Self) -> bool {
        self.to_string() == other.to_string()
    }
}

/// The reason a [`Future`](crate::Future) completed without a value.
#[derive(Debug, Clone, PartialEq)]
pub enum FutureError {
    /// The operation failed.
    Failed(Failure),
    /// The operation was canceled: the producer honored a discard request.
    Discarded,
    /// The promise was dropped, so no value will ever arrive.
    Abandoned,
}

impl FutureError {
    /// Returns the error with which the operation failed if it is an `E`, such as a [`Deadlock`](crate::Deadlock) or a
    /// [`MailboxFull`](crate::bounded::MailboxFull).
    pub fn downcast_ref<E: Error + 'static>(&self) -> Option<&E> {
        match self {
            Self::Failed(failure) => failure.error().downcast_ref(),
            Self::Discarded | Self::Abandoned => None,
        }
    }
}

impl fmt::Display for FutureError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Failed(failure) => failure.fmt(f),
            Self::Discarded => f.write_str("the operation was discarded"),
            Self::Abandoned => f.write_str("the operation was abandoned by its producer"),
        }
    }
}

impl Error for FutureError {
    fn source(&self) -> Option<&(dyn Error + 'static)> {
        match self {
            Self::Failed(failure) => failure.0.source(),
            Self::Discarded | Self::Abandoned => None,
        }
    }
}
