//! Container errors.

use std::error::Error;
use std::io;
use std::path::PathBuf;

use libprocess::FutureError;
use stout::error::chain;

type BoxError = Box<dyn Error + Send + Sync>;

/// An error from a container operation.
///
/// The futures of [`Containerizer`](crate::Containerizer) fail with this type; see [`ContainerError::of`].
/// Its text becomes the message of a task's status, so it includes the source.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum ContainerError {
    /// The container ID is invalid.
    #[error("invalid container id '{id}': {problem}")]
    InvalidId {
        /// The ID as given.
        id: String,
        /// The rule that it violates.
        problem: &'static str,
    },
    /// The container does not exist.
    #[error("unknown container {id}")]
    Unknown {
        /// The container.
        id: String,
    },
    /// The parent of a nested container does not exist.
    #[error("cannot launch container {id}: its parent is unknown")]
    UnknownParent {
        /// The nested container.
        id: String,
    },
    /// The parent of a nested container is being destroyed.
    #[error("cannot launch container {id}: its parent is being destroyed")]
    ParentDestroying {
        /// The nested container.
        id: String,
    },
    /// The container has not terminated.
    #[error("container {id} is still running")]
    Running {
        /// The container.
        id: String,
    },
    /// The container was destroyed before its command started.
    #[error("container {id} was destroyed while it was being launched")]
    Destroyed {
        /// The container.
        id: String,
    },
    /// The container requests a feature that this containerizer does not support.
    #[error("cannot launch container {id}: {what}")]
    Unsupported {
        /// The container.
        id: String,
        /// A description of the unsupported request.
        what: String,
    },
    /// An isolator failed.
    #[error("{isolator} failed for container {id}: {}", chain(&**source))]
    Isolator {
        /// The container.
        id: String,
        /// The isolator.
        isolator: &'static str,
        /// The cause.
        source: BoxError,
    },
    /// A URI of the command is invalid.
    #[error("cannot launch container {id}: {}", chain(&**source))]
    Fetch {
        /// The container.
        id: String,
        /// The reason it is invalid.
        source: BoxError,
    },
    /// A file or directory of the container could not be read or written.
    #[error("failed to {doing} {}: {source}", path.display())]
    File {
        /// The attempted operation.
        doing: &'static str,
        /// The affected path.
        path: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// An image of the container could not be prepared.
    #[error("cannot launch container {id}: {source}")]
    Image {
        /// The container.
        id: String,
        /// The provisioner's failure.
        source: FutureError,
    },
    /// The parent process of the container could not be started.
    #[error("failed to start container {id} with helper {}: {source}", program.display())]
    Helper {
        /// The container.
        id: String,
        /// The helper executable.
        program: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// The container's parent process could not start the command, for example because a fetch failed or the
    /// user does not exist.
    #[error("failed to launch container {id}: {problem}")]
    Launch {
        /// The container.
        id: String,
        /// The cause.
        problem: String,
    },
    /// The container's resources could not be updated.
    #[error("failed to update container {id}: {source}")]
    Update {
        /// The container.
        id: String,
        /// The cause.
        source: BoxError,
    },
    /// The container has no I/O switchboard, so its output is only available through files.
    #[error("I/O switchboard server was disabled for this container")]
    NotAttachable {
        /// The container.
        id: String,
    },
    /// Windows has no equivalent of the signal.
    #[error("{signal} is not supported on Windows: use SIGKILL, or SIGTERM or SIGINT for Ctrl-C")]
    UnsupportedSignal {
        /// The signal.
        signal: crate::Signal,
    },
    /// Some of the container's processes could not be killed.
    #[error("failed to destroy container {id}: {problem}")]
    DestroyFailed {
        /// The container.
        id: String,
        /// A description of the remaining processes.
        problem: String,
    },
}

impl ContainerError {
    /// Returns a constructor of [`Self::File`] for use with `map_err`.
    pub fn file(doing: &'static str, path: impl Into<PathBuf>) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::File { doing, path: path.into(), source }
    }

    /// Formats the error with its cause first, for contexts that already name the operation and the container.
    ///
    /// ```
    /// use mesos_containerizer_api::ContainerError;
    ///
    /// let source = std::io::Error::other("user 'web' does not exist");
    /// let error = ContainerError::File { doing: "create the sandbox", path: "/s".into(), source };
    /// assert_eq!(error.to_string(), "failed to create the sandbox /s: user 'web' does not exist");
    /// assert_eq!(error.cause_first(), "user 'web' does not exist (while trying to create the sandbox /s)");
    /// ```
    pub fn cause_first(&self) -> String {
        match self {
            Self::File { doing, path, source } => {
                format!("{source} (while trying to {doing} {})", path.display())
            }
            Self::Isolator { isolator, source, .. } => format!("{isolator}: {}", chain(&**source)),
            Self::Image { source, .. } => source.to_string(),
            Self::Fetch { source, .. } => chain(&**source),
            Self::Launch { problem: cause, .. } | Self::Unsupported { what: cause, .. } => cause.clone(),
            Self::Helper { program, source, .. } => {
                format!("{source} (while starting the helper {})", program.display())
            }
            error => error.to_string(),
        }
    }

    /// Returns the container error that a future of this crate failed with, if any.
    ///
    /// ```
    /// use libprocess::{Future, FutureError};
    /// use mesos_containerizer_api::ContainerError;
    ///
    /// # tokio::runtime::Runtime::new().unwrap().block_on(async {
    /// let failed = Future::<()>::failed(ContainerError::Unknown { id: "c1".into() });
    /// let error = failed.await.unwrap_err();
    /// assert!(matches!(ContainerError::of(&error), Some(ContainerError::Unknown { .. })));
    /// # });
    /// ```
    pub fn of(error: &FutureError) -> Option<&Self> {
        match error {
            FutureError::Failed(failure) => failure.error().downcast_ref(),
            FutureError::Discarded | FutureError::Abandoned => None,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn isolator_error_keeps_its_source_and_prints_it_once() {
        let file = ContainerError::file("create", "/v")(io::ErrorKind::StorageFull.into());
        let error = ContainerError::Isolator { id: "c1".into(), isolator: "volume", source: file.into() };
        let root = stout::error::root_cause(&error).downcast_ref::<io::Error>().unwrap();
        assert_eq!(root.kind(), io::ErrorKind::StorageFull);
        assert_eq!(error.to_string(), format!("volume failed for container c1: failed to create /v: {root}"));
        assert_eq!(chain(&error), error.to_string());
    }
}
