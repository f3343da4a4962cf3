//! Storage errors.

use std::io;

/// An error from reading or writing a replica's store.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StorageError {
    /// A disk operation failed.
    #[error("failed to {action} '{file}'")]
    Disk {
        /// The operation.
        action: &'static str,
        /// The file.
        file: String,
        /// The underlying error.
        source: io::Error,
    },
    /// Durably written data is corrupt or lost.
    #[error(
        "log file '{file}' is corrupt at byte {offset}; restart the replica to catch up from its peers, \
         or restore a backup if it is the only replica"
    )]
    Damaged {
        /// The file.
        file: String,
        /// The byte offset of the corruption.
        offset: u64,
    },
    /// A segment file is missing.
    #[error("log file '{file}' is missing; the store is incomplete")]
    Missing {
        /// The file.
        file: String,
    },
    /// A record has a valid checksum but a format that this version does not support.
    #[error(
        "log file '{file}' has an unsupported record at byte {offset}; run the newer version that wrote it"
    )]
    Unknown {
        /// The file.
        file: String,
        /// The byte offset of the record.
        offset: u64,
    },
    /// The directory is locked by another process.
    #[error("'{directory}' is in use by the replica of another process")]
    InUse {
        /// The directory.
        directory: String,
    },
    /// The store has a different [identity](crate::Options::identity).
    #[error(
        "the store belongs to the log '{found}', not to '{wanted}'. If it is from another cluster, move \
         its directory away; if this log was only renamed, remove the file 'identity' from the directory"
    )]
    Foreign {
        /// The stored identity.
        found: String,
        /// The configured identity.
        wanted: String,
    },
    /// The store was used with a larger [quorum](crate::Options::quorum).
    #[error(
        "cannot reduce the log's quorum from {found} to {wanted}, which could lose entries; start the \
         replica with its peers and the previous quorum. If the number of replicas was reduced \
         permanently, remove the file 'quorum' from its directory"
    )]
    SmallerQuorum {
        /// The stored quorum.
        found: usize,
        /// The configured quorum.
        wanted: usize,
    },
    /// A replica that has lost its state cannot be initialized.
    #[error(
        "the replica has not caught up with its peers yet, and letting it vote could lose entries; start \
         it together with its peers, or move its directory away to start a new log"
    )]
    Recovering,
    /// The requested position is not in the store.
    #[error("position {position} is not in the store")]
    NoPosition {
        /// The position.
        position: u64,
    },
    /// The LevelDB directory of an Apache Mesos replica cannot be imported.
    #[error("cannot use the LevelDB store in '{directory}': {reason}")]
    Import {
        /// The directory.
        directory: String,
        /// The cause of the failure.
        reason: String,
    },
}

impl StorageError {
    pub(crate) fn disk(action: &'static str, file: &str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Disk { action, file: file.to_owned(), source }
    }
}
