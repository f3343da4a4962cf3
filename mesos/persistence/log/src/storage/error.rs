//! Why a store cannot be used.

use std::io;

/// Why a replica's store cannot be read or written.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StorageError {
    /// The disk does not do what it should.
    #[error("failed to {action} '{file}'")]
    Disk {
        /// What was tried.
        action: &'static str,
        /// With which file.
        file: String,
        /// Why it failed.
        source: io::Error,
    },
    /// What was safely written is not there any more.
    #[error(
        "'{file}' is damaged at byte {offset}: what was safely written there is not what is read now. A replica that \
         has others catches up from them when it starts anew; one that is alone needs its backup"
    )]
    Damaged {
        /// The file.
        file: String,
        /// Where.
        offset: u64,
    },
    /// A file was removed.
    #[error("'{file}' is missing: the store is not complete without it")]
    Missing {
        /// The file.
        file: String,
    },
    /// A record that is whole, and says nothing that this version understands.
    #[error(
        "'{file}' has a record at byte {offset} that this version does not know: run the newer one that wrote it"
    )]
    Unknown {
        /// The file.
        file: String,
        /// Where.
        offset: u64,
    },
    /// The directory belongs to another process.
    #[error("'{directory}' is in use: another process keeps its replica there")]
    InUse {
        /// The directory.
        directory: String,
    },
    /// The store has another [identity](crate::Options::identity).
    #[error(
        "the store belongs to the log '{found}', not to '{wanted}'. If it is another cluster's, move its directory \
         away; if this log has only got a new name, remove the file 'identity' there"
    )]
    Foreign {
        /// What the store says.
        found: String,
        /// What it should say.
        wanted: String,
    },
    /// The store was used with a larger [quorum](crate::Options::quorum).
    #[error(
        "the log has a quorum of {found}, and with one of {wanted} it can lose what was written: start it with the others, \
         as before. If they are fewer for good, remove the file 'quorum' in its directory"
    )]
    SmallerQuorum {
        /// What the store says.
        found: usize,
        /// What it was to be used with.
        wanted: usize,
    },
    /// A replica that has lost what it had was to vote.
    #[error(
        "the replica has yet to catch up with the others, and would make them lose entries if it voted: start it beside \
         them. To begin a new log, move its directory away"
    )]
    Recovering,
    /// A position that the store does not have was asked for.
    #[error("position {position} is not in the store")]
    NoPosition {
        /// The position.
        position: u64,
    },
    /// An old log directory of Mesos cannot be taken over.
    #[error("cannot use the LevelDB store in '{directory}': {reason}")]
    Import {
        /// The directory.
        directory: String,
        /// What is in the way.
        reason: String,
    },
}

impl StorageError {
    pub(crate) fn disk(action: &'static str, file: &str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::Disk { action, file: file.to_owned(), source }
    }
}
