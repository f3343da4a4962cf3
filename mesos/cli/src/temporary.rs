//! The temporary directory of an in-process cluster.

use std::fs::{self, File};
use std::path::Path;

use anyhow::Context as _;
use tempfile::TempDir;

const PREFIX: &str = "mesos-";

/// Name of the file that is locked while the directory is in use. The lock is released however the process
/// exits.
pub(crate) const LOCK: &str = "in-use";

/// A directory that is removed on drop or, if the process is killed, when the same user creates the next one.
pub(crate) struct Temporary {
    // Field order matters: Windows cannot remove a directory while a file in it is open.
    _lock: File,
    directory: TempDir,
}

impl Drop for Temporary {
    fn drop(&mut self) {
        // This precedes the release of the lock, so that the directory never looks abandoned.
        let _ = stout::fs::empty_dir(self.path());
    }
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
            crate::os::remove_if_abandoned(&path);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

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
        let left = parent.path().join("mesos-left");
        fs::create_dir(&left).unwrap();
        fs::write(left.join(LOCK), "").unwrap();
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
