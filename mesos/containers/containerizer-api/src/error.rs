//! Container errors.

use std::io;
use std::path::PathBuf;

use libprocess::FutureError;

/// An error from a container operation.
///
/// The futures of [`Containerizer`](crate::Containerizer) fail with this type; see [`ContainerError::of`].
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
    #[error("{isolator} failed for container {id}: {problem}")]
    Isolator {
        /// The container.
        id: String,
        /// The isolator.
        isolator: &'static str,
        /// The cause.
        problem: String,
    },
    /// A URI of the command is invalid.
    #[error("cannot launch container {id}: {cause}")]
    Fetch {
        /// The container.
        id: String,
        /// The reason it is invalid.
        cause: String,
    },
    /// A file or directory of the container could not be read or written.
    #[error("failed to {doing} {}: {cause}", path.display())]
    File {
        /// The attempted operation.
        doing: &'static str,
        /// The affected path.
        path: PathBuf,
        /// The I/O error.
        cause: io::Error,
    },
    /// An image of the container could not be prepared.
    #[error("cannot launch container {id}: {problem}")]
    Image {
        /// The container.
        id: String,
        /// The cause.
        problem: String,
    },
    /// The parent process of the container could not be started.
    #[error("failed to start container {id} with helper {}: {cause}", program.display())]
    Helper {
        /// The container.
        id: String,
        /// The helper executable.
        program: PathBuf,
        /// The I/O error.
        cause: io::Error,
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
    #[error("failed to update container {id}: {problem}")]
    Update {
        /// The container.
        id: String,
        /// The cause.
        problem: String,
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
        move |cause| Self::File { doing, path: path.into(), cause }
    }

    /// Formats the error with its cause first, for contexts that already name the operation and the container.
    ///
    /// ```
    /// use mesos_containerizer_api::ContainerError;
    ///
    /// let cause = std::io::Error::other("user 'web' does not exist");
    /// let error = ContainerError::File { doing: "create the sandbox", path: "/s".into(), cause };
    /// assert_eq!(error.to_string(), "failed to create the sandbox /s: user 'web' does not exist");
    /// assert_eq!(error.cause_first(), "user 'web' does not exist (while trying to create the sandbox /s)");
    /// ```
    pub fn cause_first(&self) -> String {
        match self {
            Self::File { doing, path, cause } => {
                format!("{cause} (while trying to {doing} {})", path.display())
            }
            Self::Isolator { isolator, problem, .. } => format!("{isolator}: {problem}"),
            Self::Launch { problem: cause, .. }
            | Self::Image { problem: cause, .. }
            | Self::Fetch { cause, .. }
            | Self::Unsupported { what: cause, .. } => cause.clone(),
            Self::Helper { program, cause, .. } => {
                format!("{cause} (while starting the helper {})", program.display())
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
