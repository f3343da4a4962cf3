//! Fetch errors.

use std::io;
use std::path::{Path, PathBuf};

use stout::error::chain;

use crate::archive::ArchiveError;
use crate::download::DownloadError;

/// An error fetching a URI. Its source is the reason.
#[derive(Debug, thiserror::Error)]
#[error("failed to fetch '{uri}'")]
pub struct FetchError {
    /// The URI without its credentials.
    pub(crate) uri: String,
    pub(crate) source: ItemError,
}

impl FetchError {
    /// Formats the error and its causes, with the cause before the path, which may be long.
    #[must_use]
    pub fn cause_first(&self) -> String {
        let (cause, doing, path) = match &self.source {
            ItemError::Copy { to, source, .. } => (chain(source), "copying it to", to),
            ItemError::Write { path, source } => (chain(source), "writing", path),
            ItemError::Extract { path, source } => (chain(source), "extracting", path),
            _ => return chain(self),
        };
        format!("{self}: {cause} (while {doing} {})", path.display())
    }
}

/// The reason that a URI could not be fetched.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ItemError {
    /// The URI or its output file name is invalid.
    #[error("{0}")]
    Invalid(String),
    #[error("cannot copy {} to {}", from.display(), to.display())]
    Copy { from: PathBuf, to: PathBuf, source: io::Error },
    #[error(transparent)]
    Download(#[from] DownloadError),
    #[cfg(unix)]
    #[error("the Hadoop client '{}' {source}", program.display())]
    Hadoop { program: PathBuf, source: crate::os::HadoopError },
    #[error("cannot write {}", path.display())]
    Write { path: PathBuf, source: io::Error },
    #[error("cannot extract {}", path.display())]
    Extract { path: PathBuf, source: ArchiveError },
    #[error("failed to compute the checksum")]
    ComputeChecksum(#[source] io::Error),
    #[error("checksum mismatch: expected {expected}, got {found}")]
    ChecksumMismatch { expected: String, found: String },
}

impl ItemError {
    /// Returns a constructor for use with `map_err`.
    pub(crate) fn write(path: &Path) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Write { path: path.to_owned(), source }
    }
}
