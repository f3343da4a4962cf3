//! Fetch errors.

use std::io;
use std::path::PathBuf;
use std::time::Duration;

use crate::archive::ArchiveError;

/// An error fetching a URI.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum FetchError {
    /// The URI or its output file name is invalid.
    #[error("failed to fetch '{uri}': {problem}")]
    Invalid {
        /// The URI.
        uri: String,
        /// The reason that it is invalid.
        problem: String,
    },
    /// A local file could not be copied.
    #[error("failed to fetch '{uri}': cannot copy {} to {}: {cause}", from.display(), to.display())]
    Copy {
        /// The URI.
        uri: String,
        /// The source file.
        from: PathBuf,
        /// The destination in the sandbox.
        to: PathBuf,
        /// The underlying error.
        cause: io::Error,
    },
    /// The server was unreachable or the transfer failed.
    #[error("failed to fetch '{uri}': {cause}")]
    Download {
        /// The URI.
        uri: String,
        /// The underlying error.
        cause: String,
    },
    /// The server responded with a status other than 200.
    #[error("failed to fetch '{uri}': the server responded with status {code}, expected 200")]
    Status {
        /// The URI.
        uri: String,
        /// The status code.
        code: u16,
    },
    /// The download stalled.
    #[error("failed to fetch '{uri}': the download stalled for {timeout:?}")]
    Stalled {
        /// The URI.
        uri: String,
        /// The stall timeout that elapsed.
        timeout: Duration,
    },
    /// The sandbox could not be written.
    #[error("failed to fetch '{uri}': cannot write {}: {cause}", path.display())]
    Write {
        /// The URI.
        uri: String,
        /// The file or directory.
        path: PathBuf,
        /// The underlying error.
        cause: io::Error,
    },
    /// The fetched archive could not be extracted.
    #[error("failed to fetch '{uri}': cannot extract {}: {cause}", path.display())]
    Extract {
        /// The URI.
        uri: String,
        /// The archive.
        path: PathBuf,
        /// The underlying error.
        cause: ArchiveError,
    },
    /// The fetched file does not match the checksum in its URI.
    #[error("failed to fetch '{uri}': {problem}")]
    Checksum {
        /// The URI.
        uri: String,
        /// The mismatch, or the error that prevented verification.
        problem: String,
    },
}
