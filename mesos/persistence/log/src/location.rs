//! Locating, locking and opening a replica's store.

use std::fs::{File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::disk::Disk;
use mesos_paxos::Replica;
use tracing::error;

use crate::reserved_directory::ReservedDirectory;
use crate::storage::{Storage, StorageError, replacement};
use crate::{Options, identity, import};

const LOCK: &str = "lock";

/// The location of a replica's store.
#[derive(Clone)]
pub enum Location {
    /// A directory, which is created if missing and can be used by one process at a time.
    Directory(PathBuf),
    /// A simulated disk, for tests.
    Disk(Arc<dyn Disk>),
}

impl<P: AsRef<Path>> From<P> for Location {
    fn from(path: P) -> Self {
        Self::Directory(path.as_ref().to_owned())
    }
}

impl std::fmt::Debug for Location {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Self::Directory(path) => f.debug_tuple("Directory").field(path).finish(),
            Self::Disk(_) => f.write_str("Disk"),
        }
    }
}

impl Location {
    /// Returns the directory, unless the disk is simulated.
    pub(crate) fn directory(&self) -> Option<&Path> {
        match self {
            Self::Directory(path) => Some(path),
            Self::Disk(_) => None,
        }
    }

    /// Returns the name for messages.
    pub(crate) fn describe(&self) -> String {
        self.directory().map_or_else(|| "a simulated machine".to_owned(), |it| format!("'{}'", it.display()))
    }
}

/// A replica with its store.
pub(crate) struct Engine {
    pub(crate) replica: Replica,
    pub(crate) storage: Storage,
    /// Locks out other processes while the store is open.
    _lock: Option<File>,
}

impl Engine {
    /// Restores the replica from its store and syncs the store. `options` is `None` if the replica will not
    /// join a log.
    pub(crate) fn open(location: &Location, options: Option<&Options>) -> Result<Self, StorageError> {
        let (disk, lock): (Arc<dyn Disk>, _) = match location {
            Location::Directory(path) => {
                let lock = lock(path)?;
                import::import_leveldb(path)?;
                (Arc::new(ReservedDirectory::new(path)), Some(lock))
            }
            Location::Disk(disk) => (Arc::clone(disk), None),
        };
        replacement::finish(&*disk)?;
        if let Some(options) = options {
            options.identity.iter().try_for_each(|identity| identity::claim(&*disk, identity))?;
            identity::keep_quorum(&*disk, options.quorum.max(1))?;
        }
        let (mut storage, replica) = match Storage::open(Arc::clone(&disk)) {
            Err(error @ (StorageError::Damaged { .. } | StorageError::Missing { .. }))
                if options.is_some_and(|options| options.quorum > 1) =>
            {
                error!(%error, kept_in = replacement::CORRUPT_DIRECTORY, "replica store is corrupt; recovering from peers");
                replacement::replace(&*disk)?;
                Storage::open(disk)?
            }
            opened => opened?,
        };
        storage.claim()?;
        if let Some(directory) = location.directory() {
            storage.use_reserve(directory);
        }
        Ok(Self { replica, storage, _lock: lock })
    }
}

/// Locks a directory exclusively for this process.
fn lock(directory: &Path) -> Result<File, StorageError> {
    let open = |()| File::options().create(true).truncate(false).write(true).open(directory.join(LOCK));
    hold(directory, std::fs::create_dir_all(directory).and_then(open), File::try_lock)
}

/// Takes a shared lock that prevents a replica from starting, if one has ever run in the directory. Does not
/// modify the directory.
pub(crate) fn lock_to_read(directory: &Path) -> Result<Option<File>, StorageError> {
    match File::open(directory.join(LOCK)) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        file => hold(directory, file, File::try_lock_shared).map(Some),
    }
}

fn hold(
    directory: &Path,
    file: io::Result<File>,
    how: fn(&File) -> Result<(), TryLockError>,
) -> Result<File, StorageError> {
    let path = directory.join(LOCK);
    let failed = |source| StorageError::Disk { action: "lock", file: path.display().to_string(), source };
    let file = file.map_err(failed)?;
    match how(&file) {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => {
            Err(StorageError::InUse { directory: directory.display().to_string() })
        }
        Err(TryLockError::Error(source)) => Err(failed(source)),
    }
}
