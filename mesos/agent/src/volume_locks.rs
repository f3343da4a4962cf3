//! Keeps new tasks off a persistent volume while it is exported or restored.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Weak};

use mesos_containerizer_api::Volume;
use tokio::sync::{OwnedRwLockWriteGuard, RwLock};

/// The locks of the volumes that are in a transfer, by directory.
#[derive(Default)]
pub(crate) struct VolumeLocks(BTreeMap<PathBuf, Weak<RwLock<()>>>);

/// Holds back the launches on a volume until it is dropped.
pub(crate) type VolumeLock = OwnedRwLockWriteGuard<()>;

impl VolumeLocks {
    /// Returns `None` if the volume is in another transfer.
    pub(crate) fn lock(&mut self, directory: &Path) -> Option<VolumeLock> {
        self.0.retain(|_, lock| lock.strong_count() > 0);
        let lock = self.0.get(directory).and_then(Weak::upgrade).unwrap_or_default();
        self.0.insert(directory.to_owned(), Arc::downgrade(&lock));
        lock.try_write_owned().ok()
    }

    /// Returns a future that completes when the transfers of these volumes have ended, or `None` if there are none.
    pub(crate) fn released(&self, volumes: &BTreeSet<Volume>) -> Option<impl Future<Output = ()> + use<>> {
        let locks: Vec<_> =
            volumes.iter().filter_map(|volume| self.0.get(&volume.directory)?.upgrade()).collect();
        (!locks.is_empty()).then_some(async move {
            for lock in locks {
                drop(lock.read().await);
            }
        })
    }
}
