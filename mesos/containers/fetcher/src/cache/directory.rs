//! The cache directory and its file locks.

use std::fs::{self, File, TryLockError};
use std::io;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use super::eviction::Entry;

const PARTIAL: &str = "partial";

/// The directory of the cached files.
pub(super) struct Directory {
    path: PathBuf,
    lock: File,
}

impl Directory {
    pub(super) fn open(parent: &Path) -> io::Result<Self> {
        // Parent directories may have other uses, so they get the default mode.
        fs::create_dir_all(parent)?;
        let (path, lock) = crate::os::open_cache_directory(&parent.join("cached"))?;
        Ok(Self { path, lock })
    }

    pub(super) fn complete(&self, key: &str) -> PathBuf {
        self.path.join(key)
    }

    pub(super) fn partial(&self, key: &str) -> PathBuf {
        self.complete(key).with_extension(PARTIAL)
    }

    /// Locks the directory. Hold the lock while changing names or sizes or acquiring a file, but never while
    /// copying content.
    pub(super) fn lock(&self) -> io::Result<Locked> {
        let file = self.lock.try_clone()?;
        file.lock()?;
        Ok(Locked(file))
    }

    pub(super) fn entries(&self) -> io::Result<Vec<Entry>> {
        let mut entries = Vec::new();
        for entry in fs::read_dir(&self.path)? {
            let path = entry?.path();
            // Callers that only compute the size hold no lock, so the file may have been removed.
            let Ok(metadata) = path.symlink_metadata() else { continue };
            let is_partial = path.extension().is_some_and(|suffix| suffix == PARTIAL);
            let used = (!is_partial).then_some(metadata.modified()?);
            entries.push(Entry { path, size: metadata.len(), used });
        }
        Ok(entries)
    }
}

/// Returns whether no process is reading or writing the file.
pub(super) fn is_idle(path: &Path) -> bool {
    matches!(File::open(path).and_then(|file| Locked::try_exclusive(&file)), Ok(Some(_)))
}

/// A locked file. Dropping it releases the lock, even if the descriptor has been duplicated.
pub(super) struct Locked(File);

impl Locked {
    /// Acquires a shared lock, waiting for any writer to finish.
    pub(super) fn shared(file: File) -> io::Result<Self> {
        file.lock_shared()?;
        Ok(Self(file))
    }

    /// Acquires an exclusive lock, or returns `None` if the file is already locked.
    pub(super) fn try_exclusive(file: &File) -> io::Result<Option<Self>> {
        let file = file.try_clone()?;
        match file.try_lock() {
            Ok(()) => Ok(Some(Self(file))),
            Err(TryLockError::WouldBlock) => Ok(None),
            Err(TryLockError::Error(error)) => Err(error),
        }
    }
}

impl Deref for Locked {
    type Target = File;

    fn deref(&self) -> &File {
        &self.0
    }
}

impl Drop for Locked {
    fn drop(&mut self) {
        let _ = self.0.unlock();
    }
}
