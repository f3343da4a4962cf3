//! Inspection and initialization of a replica that is not running.

use std::path::Path;
use std::sync::Arc;

use libprocess::disk::Directory;
pub use mesos_paxos::{Action, Performed, Value};
use mesos_paxos::{Actions, Replica, Status};
use tempfile::TempDir;

use crate::import;
use crate::location::{Engine, Location, lock_to_read};
use crate::storage::{Storage, StorageError};

/// A summary of a replica's store.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Summary {
    /// The replica's status.
    pub status: Status,
    /// The highest proposal that the replica has promised.
    pub promised: u64,
    /// The first position that is not truncated.
    pub begin: u64,
    /// The replica's last position.
    pub end: u64,
    /// The number of positions from `begin` to `end` that are not learned.
    pub missing: u64,
    /// The total size of the segment files in bytes.
    pub bytes: u64,
}

/// Marks an empty replica as voting, to start a new log. Returns `false` if it was already voting.
///
/// Do not initialize a replica that has lost its disk while its peers still have the log: that can lose their
/// entries.
///
/// # Errors
///
/// Fails if the directory is unusable or in use, or if the replica must first catch up on an existing log.
pub fn initialize(location: impl Into<Location>) -> Result<bool, StorageError> {
    let mut engine = Engine::open(&location.into(), None)?;
    match engine.replica.status() {
        Status::Voting => return Ok(false),
        Status::Recovering => return Err(StorageError::Recovering),
        Status::Empty | Status::Starting => {}
    }
    let change = engine.replica.update(Status::Voting, 0);
    engine.storage.store(&[change])?;
    engine.storage.sync()?;
    Ok(true)
}

/// Summarizes a replica's store without modifying it. The replica may be running.
///
/// # Errors
///
/// Fails if the store is corrupt or unreadable. A store that is being written concurrently may appear
/// corrupt.
pub fn summarize(directory: impl AsRef<Path>) -> Result<Summary, StorageError> {
    let (storage, replica, _copy) = match open_read_only(directory.as_ref()) {
        // Retry once: a concurrent write that overtakes the read can look like zeros followed by records.
        Err(StorageError::Damaged { .. }) => open_read_only(directory.as_ref())?,
        opened => opened?,
    };
    let (begin, end) = (replica.begin(), replica.end());
    Ok(Summary {
        status: replica.status(),
        promised: replica.promised(),
        begin,
        end,
        missing: replica.missing(begin..=end).count(),
        bytes: storage.bytes(),
    })
}

/// Passes each action from `from` to `to` to `visit`, until it returns `false`. Positions without an action
/// are skipped. The replica must not be running, and its store is not modified.
///
/// # Errors
///
/// Fails if the store is corrupt, in use or unreadable.
pub fn visit(
    directory: impl AsRef<Path>,
    from: Option<u64>,
    to: Option<u64>,
    mut visit: impl FnMut(Action) -> bool,
) -> Result<(), StorageError> {
    let directory = directory.as_ref();
    let _lock = lock_to_read(directory)?;
    import::must_be_unused(directory)?;
    let (storage, _, _copy) = open_read_only(directory)?;
    for position in storage.positions(from.unwrap_or(0), to.unwrap_or(u64::MAX)) {
        if !visit(storage.read(position)?) {
            break;
        }
    }
    Ok(())
}

/// Opens the store in `directory` for reading. A LevelDB is first converted to a copy, which exists as long
/// as the returned `TempDir`.
fn open_read_only(directory: &Path) -> Result<(Storage, Replica, Option<TempDir>), StorageError> {
    let copy = import::preview(directory)?;
    let disk = Directory::new(copy.as_ref().map_or(directory, TempDir::path));
    let (storage, replica) = Storage::open(Arc::new(disk))?;
    Ok((storage, replica, copy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recovering_replica_cannot_be_initialized() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_owned();
        let mut engine = Engine::open(&path.clone().into(), None).unwrap();
        let change = engine.replica.update(Status::Recovering, 0);
        engine.storage.store(&[change]).unwrap();
        engine.storage.sync().unwrap();
        drop(engine);
        assert!(matches!(initialize(path.clone()), Err(StorageError::Recovering)));
        assert_eq!(summarize(path).unwrap().status, Status::Recovering);
    }
}
