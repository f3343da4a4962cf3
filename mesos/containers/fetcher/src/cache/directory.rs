//! The cache directory and its file locks.

use std::fs::{self, DirBuilder, File, TryLockError};
use std::io;
use std::ops::Deref;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use nix::fcntl::OFlag;
use nix::unistd::geteuid;

use super::eviction::Entry;

const PARTIAL: &str = "partial";

/// A directory private to this user. It is opened once, because it may be somewhere that others can rename
/// it, such as `/tmp`.
pub(super) struct Directory(File);

impl Directory {
    pub(super) fn open(parent: &Path) -> io::Result<Self> {
        let path = parent.join("cached");
        // Parent directories may have other uses, so they get the default mode.
        fs::create_dir_all(parent)?;
        DirBuilder::new().recursive(true).mode(0o700).create(&path)?;
        let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW;
        let file = File::options().read(true).custom_flags(flags.bits()).open(&path)?;
        let metadata = file.metadata()?;
        if metadata.uid() != geteuid().as_raw() || metadata.mode() & 0o077 != 0 {
            return Err(io::Error::other(format!("{} is accessible to another user", path.display())));
        }
        Ok(Self(file))
    }

    fn path(&self) -> PathBuf {
        format!("/proc/self/fd/{}", self.0.as_raw_fd()).into()
    }

    pub(super) fn complete(&self, key: &str) -> PathBuf {
        self.path().join(key)
    }

    pub(super) fn partial(&self, key: &str) -> PathBuf {
        self.complete(key).with_extension(PARTIAL)
    }

    /// Locks the directory. Hold the lock while changing names or sizes or acquiring a file, but never while
    /// copying content.
    pub(super) fn lock(&self) -> io::Result<Locked> {
        let file = self.0.try_clone()?;
        file.lock()?;
        Ok(Locked(file))
    }

    pub(super) fn entries(&self) -> io::Result<Vec<Entry>> {
        let mut entries = Vec::new();
        for entry in fs::read_dir(self.path())? {
            let entry = entry?;
            // Callers that only compute the size hold no lock, so the file may have been removed.
            let Ok(metadata) = entry.metadata() else { continue };
            let path = entry.path();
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
