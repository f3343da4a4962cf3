//! Where a replica keeps what it has.

use std::fs::{File, TryLockError};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use libprocess::disk::{Directory, Disk};
use mesos_paxos::Replica;
use tracing::error;

use crate::storage::{Storage, StorageError, renewal};
use crate::{Options, identity, import};

const LOCK: &str = "lock";

/// Where a replica keeps what it has.
#[derive(Clone)]
pub enum Location {
    /// In a directory, which is made if there is none, and belongs to one process at a time.
    Directory(PathBuf),
    /// On a disk that a test makes up.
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

/// A replica with its store.
pub(crate) struct Engine {
    pub(crate) replica: Replica,
    pub(crate) storage: Storage,
    /// Keeps other processes away as long as it is open.
    _lock: Option<File>,
}

impl Engine {
    /// Reads back what there is, and makes sure that it stays. Without options it is not to take part in a log.
    pub(crate) fn open(location: &Location, options: Option<&Options>) -> Result<Self, StorageError> {
        let (disk, lock): (Arc<dyn Disk>, _) = match location {
            Location::Directory(path) => {
                let lock = lock(path)?;
                import::take_over(path)?;
                (Arc::new(Directory::new(path)), Some(lock))
            }
            Location::Disk(disk) => (Arc::clone(disk), None),
        };
        renewal::finish(&*disk)?;
        if let Some(options) = options {
            options.identity.iter().try_for_each(|identity| identity::claim(&*disk, identity))?;
            identity::keep_quorum(&*disk, options.quorum.max(1))?;
        }
        let (mut storage, replica) = match Storage::open(Arc::clone(&disk)) {
            Err(error @ (StorageError::Damaged { .. } | StorageError::Missing { .. }))
                if options.is_some_and(|options| options.quorum > 1) =>
            {
                error!(%error, kept_in = renewal::ASIDE, "the replica is damaged, and recovers from the others");
                renewal::renew(&*disk)?;
                Storage::open(disk)?
            }
            opened => opened?,
        };
        storage.claim()?;
        Ok(Self { replica, storage, _lock: lock })
    }
}

/// Claims a directory for this process.
fn lock(directory: &Path) -> Result<File, StorageError> {
    let open = |()| File::options().create(true).truncate(false).write(true).open(directory.join(LOCK));
    hold(directory, std::fs::create_dir_all(directory).and_then(open), File::try_lock)
}

/// Keeps a replica from starting in a directory where one has run, and changes nothing there.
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
