//! Looking at a replica that no process runs, and having it begin.

use std::path::Path;
use std::sync::Arc;

use libprocess::disk::Directory;
pub use mesos_paxos::{Action, Performed, Value};
use mesos_paxos::{Actions, Replica, Status};
use tempfile::TempDir;

use crate::import;
use crate::location::{Engine, Location, lock_to_read};
use crate::storage::{Storage, StorageError};

/// What a replica on disk has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Summary {
    /// How far it takes part.
    pub status: Status,
    /// The highest proposal that it has promised.
    pub promised: u64,
    /// The first position that was not truncated.
    pub begin: u64,
    /// The last position that it has.
    pub end: u64,
    /// How many positions in between it does not know for sure.
    pub missing: u64,
    /// How many bytes its files have.
    pub bytes: u64,
}

/// Lets a replica that has nothing vote, as the first of its log. Says whether that changed anything.
///
/// Whoever does this to one that has lost its disk, while others have a log, endangers what they have.
///
/// # Errors
///
/// When the directory cannot be used, or is in use; or the replica knows that others have a log, and is to catch up.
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

/// What a replica has, be it in use or not. Nothing is changed.
///
/// # Errors
///
/// When it is damaged or cannot be read. A replica that is written to at the moment may look damaged.
pub fn summarize(directory: impl AsRef<Path>) -> Result<Summary, StorageError> {
    let (storage, replica, _copy) = match look(directory.as_ref()) {
        // A writer that overtakes the reading makes zeros with records behind them seem to be there.
        Err(StorageError::Damaged { .. }) => look(directory.as_ref())?,
        looked => looked?,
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

/// Reads the actions of a replica that no process runs, from one position to another, and gives each to `visit`
/// until that returns false. Positions of which the replica has nothing are left out. Nothing is changed.
///
/// # Errors
///
/// When the store is damaged, in use, or cannot be read.
pub fn visit(
    directory: impl AsRef<Path>,
    from: Option<u64>,
    to: Option<u64>,
    mut visit: impl FnMut(Action) -> bool,
) -> Result<(), StorageError> {
    let directory = directory.as_ref();
    let _lock = lock_to_read(directory)?;
    import::must_be_unused(directory)?;
    let (storage, _, _copy) = look(directory)?;
    for position in storage.positions(from.unwrap_or(0), to.unwrap_or(u64::MAX)) {
        if !visit(storage.read(position)?) {
            break;
        }
    }
    Ok(())
}

/// The store of a directory; of a LevelDB it is a copy, which lasts as long as the third of these.
fn look(directory: &Path) -> Result<(Storage, Replica, Option<TempDir>), StorageError> {
    let copy = import::preview(directory)?;
    let disk = Directory::new(copy.as_ref().map_or(directory, TempDir::path));
    let (storage, replica) = Storage::open(Arc::new(disk))?;
    Ok((storage, replica, copy))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replica_that_is_to_catch_up_is_not_made_to_vote() {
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
