//! What the kernel refuses.

use std::io;
use std::path::{Path, PathBuf};

/// The kernel, or a file of it, did not do what was asked.
#[derive(Debug, thiserror::Error)]
#[error("failed to {doing} {}: {cause}", path.display())]
pub struct KernelError {
    /// What was attempted.
    pub doing: &'static str,
    /// On what.
    pub path: PathBuf,
    /// What was found.
    pub cause: io::Error,
}

impl KernelError {
    /// What was attempted, on what, and what was found.
    #[must_use]
    pub fn new(doing: &'static str, path: &Path, cause: io::Error) -> Self {
        Self { doing, path: path.to_owned(), cause }
    }

    /// For `map_err`.
    pub(crate) fn at<E: Into<io::Error>>(doing: &'static str, path: &Path) -> impl FnOnce(E) -> Self {
        move |cause| Self::new(doing, path, cause.into())
    }

    /// Whether what was asked for is not there.
    #[must_use]
    pub fn is_not_found(&self) -> bool {
        // A cgroup that is removed while its file is open gives ENODEV.
        self.cause.kind() == io::ErrorKind::NotFound
            || self.cause.raw_os_error() == Some(nix::errno::Errno::ENODEV as i32)
    }
}
