//! The temporary directory of an in-process cluster.

use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use tempfile::TempDir;

const PREFIX: &str = "mesos-";

/// Name of the file that is locked while the directory is in use. The lock is released however the process
/// exits.
const LOCK: &str = "in-use";

/// A directory that is removed on drop or, if the process is killed, when the same user creates the next one.
pub(crate) struct Temporary {
    // Field order matters: the directory must be removed before the lock is released, or it looks abandoned.
    directory: TempDir,
    _lock: File,
}

impl Temporary {
    pub(crate) fn make() -> anyhow::Result<Self> {
        let parent = std::env::temp_dir();
        remove_abandoned(&parent);
        Self::make_in(&parent).context("failed to create a temporary directory")
    }

    fn make_in(parent: &Path) -> std::io::Result<Self> {
        let directory = tempfile::Builder::new().prefix(PREFIX).tempdir_in(parent)?;
        // Lock the file before giving it its final name, so that the directory never looks abandoned.
        let new = directory.path().join("new");
        let lock = File::create_new(&new)?;
        lock.lock()?;
        fs::rename(new, directory.path().join(LOCK))?;
        Ok(Self { directory, _lock: lock })
    }

    pub(crate) fn path(&self) -> &Path {
        self.directory.path()
    }
}

/// Removes the directories left by killed processes of this user, ignoring any that cannot be removed.
fn remove_abandoned(parent: &Path) {
    let Ok(entries) = fs::read_dir(parent) else { return };
    for entry in entries.flatten() {
        if entry.file_name().to_str().is_some_and(|name| name.starts_with(PREFIX)) {
            let path = entry.path();
            if let Some(_lock) = abandoned(&path).filter(|_| !in_use(&path)) {
                let _ = fs::remove_dir_all(path);
            }
        }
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
    let Ok(mounts) = fs::read_to_string("/proc/self/mountinfo") else { return true };
    let mounted = |line: &str| line.split(' ').nth(4).is_some_and(|at| Path::new(at).starts_with(&path));
    let Ok(processes) = fs::read_dir("/proc") else { return true };
    let mut directories =
        processes.flatten().filter_map(|entry| fs::read_link(entry.path().join("cwd")).ok());
    mounts.lines().any(mounted) || directories.any(|cwd: PathBuf| cwd.starts_with(&path))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(parent: &TempDir) -> Vec<PathBuf> {
        fs::read_dir(parent.path()).unwrap().map(|entry| entry.unwrap().path()).collect()
    }

    #[test]
    fn directory_is_removed_on_drop() {
        let parent = tempfile::tempdir().unwrap();
        let temporary = Temporary::make_in(parent.path()).unwrap();
        fs::write(temporary.path().join("file"), "").unwrap();
        drop(temporary);
        assert_eq!(names(&parent), Vec::<PathBuf>::new());
    }

    #[test]
    fn only_abandoned_directories_are_removed() {
        let parent = tempfile::tempdir().unwrap();
        let used = Temporary::make_in(parent.path()).unwrap();
        let left = Temporary::make_in(parent.path()).unwrap();
        let Temporary { directory, _lock } = left;
        drop((directory.keep(), _lock));
        let other = parent.path().join("mesos-other");
        fs::create_dir(&other).unwrap();
        assert_eq!(names(&parent).len(), 3);
        remove_abandoned(parent.path());
        let mut expected = vec![used.path().to_owned(), other];
        expected.sort();
        let mut found = names(&parent);
        found.sort();
        assert_eq!(found, expected);
    }
}
