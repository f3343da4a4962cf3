//! Errors of the helper's stages, which reach the agent as text.

use std::io;
use std::path::PathBuf;
use std::process::ExitStatus;

use nix::errno::Errno;

use crate::isolator::BoxError;

/// An error starting or supervising a container's command.
///
/// Variants that print their cause in the form that Mesos does have no source, which would repeat it.
#[derive(Debug, thiserror::Error)]
pub(super) enum HelperError {
    #[error("failed to {operation}")]
    Setup { operation: String, source: BoxError },
    #[error("failed to {operation}: {}", errno.desc())]
    SystemCall { operation: &'static str, errno: Errno },
    #[error(transparent)]
    Kernel(#[from] mesos_linux::KernelError),
    #[error(transparent)]
    Spec(io::Error),
    #[error(transparent)]
    ImageCommand(BoxError),
    /// The helper's input or its own processes are not as the agent set them up.
    #[error("{0}")]
    Precondition(String),
    #[error("Failed to fetch")]
    RunFetcher(#[source] io::Error),
    #[error("Failed to fetch: the fetcher terminated with {0}")]
    FetcherExited(ExitStatus),
    /// The failure that the fetch stage reports.
    #[error("{0}")]
    Fetch(String),
    #[error("Failed to enter the sandbox '{}'", path.display())]
    EnterSandbox { path: PathBuf, source: io::Error },
    #[error("Failed to switch to user '{name}'")]
    SwitchUser { name: String, source: BoxError },
    #[error("{} (while changing into {what} {})", describe_errno(cause), path.display())]
    ChangeDirectory { what: &'static str, path: PathBuf, cause: io::Error },
    #[error("Failed to exec '{}': {}", program.display(), describe_errno(cause))]
    Exec { program: PathBuf, cause: io::Error },
}

impl HelperError {
    /// Returns a constructor of [`Self::Setup`] for use with `map_err`.
    pub(super) fn setup<E: Into<BoxError>>(operation: impl Into<String>) -> impl FnOnce(E) -> Self {
        move |source| Self::Setup { operation: operation.into(), source: source.into() }
    }

    /// Returns a constructor of [`Self::SystemCall`] for use with `map_err`.
    pub(super) fn system_call(operation: &'static str) -> impl FnOnce(Errno) -> Self {
        move |errno| Self::SystemCall { operation, errno }
    }
}

/// Formats the error as `perror` would.
fn describe_errno(error: &io::Error) -> String {
    match error.raw_os_error() {
        Some(code) => Errno::from_raw(code).desc().to_owned(),
        None => error.to_string(),
    }
}
