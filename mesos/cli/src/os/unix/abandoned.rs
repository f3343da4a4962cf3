//! Detects the temporary directories of killed processes.

use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use crate::temporary::LOCK;

/// Removes a temporary directory whose process has exited.
pub(crate) fn remove_if_abandoned(path: &Path) {
    if let Some(_lock) = abandoned(path).filter(|_| !in_use(path)) {
        let _ = fs::remove_dir_all(path);
    }
}

/// Acquires the lock of a directory if the current user owns it and its process has exited.
fn abandoned(path: &Path) -> Option<File> {
    let directory = fs::symlink_metadata(path).ok()?;
    if !directory.is_dir() || directory.uid() != nix::unistd::geteuid().as_raw() {
        return None;
    }
    let name = path.join(LOCK);
    // The file is untrusted: do not follow a symlink or block on opening it.
    let flags = nix::libc::O_NOFOLLOW | nix::libc::O_NONBLOCK;
    let lock = OpenOptions::new().read(true).custom_flags(flags).open(&name).ok()?;
    lock.try_lock().ok()?;
    // Another process may have removed it in the meantime.
    let (named, locked) = (fs::symlink_metadata(&name).ok()?, lock.metadata().ok()?);
    (named.is_file() && (named.dev(), named.ino()) == (locked.dev(), locked.ino())).then_some(lock)
}

/// Returns whether the directory contains a mount point or the working directory of a leftover process.
fn in_use(path: &Path) -> bool {
    let Ok(path) = path.canonicalize() else { return true };
    let Ok(mounts) = mesos_linux::mounts::below(&path) else { return true };
    let Ok(processes) = fs::read_dir("/proc") else { return true };
    let mut directories =
        processes.flatten().filter_map(|entry| fs::read_link(entry.path().join("cwd")).ok());
    !mounts.is_empty() || directories.any(|cwd: PathBuf| cwd.starts_with(&path))
}
