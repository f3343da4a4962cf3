//! Errors from kernel interfaces.

use std::io;
use std::path::{Path, PathBuf};

/// A failed system call or operation on a kernel file.
#[derive(Debug, thiserror::Error)]
#[error("failed to {operation} {}: {cause}", path.display())]
pub struct KernelError {
    /// The operation that failed, as a verb phrase.
    pub operation: &'static str,
    /// The path that the operation applied to.
    pub path: PathBuf,
    /// The underlying error.
    #[source]
    pub cause: io::Error,
}

impl KernelError {
    /// Creates an error from the failed operation, its path and its cause.
    #[must_use]
    pub fn new(operation: &'static str, path: &Path, cause: io::Error) -> Self {
        Self { operation, path: path.to_owned(), cause }
    }

    /// Returns a constructor for use with `map_err`.
    pub(crate) fn at<E: Into<io::Error>>(operation: &'static str, path: &Path) -> impl FnOnce(E) -> Self {
        move |cause| Self::new(operation, path, cause.into())
    }

    /// Returns whether the file or cgroup does not exist.
    #[must_use]
    pub fn is_not_found(&self) -> bool {
        // The kernel returns ENODEV if a cgroup is removed while its file is open.
        self.cause.kind() == io::ErrorKind::NotFound
            || self.cause.raw_os_error() == Some(nix::errno::Errno::ENODEV as i32)
    }
}
