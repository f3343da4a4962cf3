//! The directory of an in-process cluster, which is temporary unless it has volumes.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use anyhow::Context as _;

use crate::slow_disk::Watch;

const PREFIX: &str = "mesos-";

/// Name of the file that is locked while the directory is in use. The lock is released however the process
/// exits.
pub(crate) const LOCK: &str = "in-use";

/// Name of the file that is locked while a process takes or removes one of the named directories beside it.
const PARENT_LOCK: &str = "lock";

/// Where agents store persistent volumes, and the volumes and snapshots of storage providers.
const VOLUME_PATTERNS: [&str; 4] =
    ["*/volumes/roles/*/*", "*/csi/*/volumes/*", "*/csi/*/snapshots/*", "*/csi/*/*/volumes/*"];

/// A directory that is removed on drop or, if the process is killed, when the same user creates the next one.
/// It is never removed while it has volumes.
pub(crate) struct Temporary {
    path: PathBuf,
    lock: Option<File>,
    /// The parent of a [named](Self::named) directory.
    parent: Option<PathBuf>,
}

impl Drop for Temporary {
    fn drop(&mut self) {
        let Ok(_parent_lock) = self.parent.as_deref().map(lock_parent).transpose() else { return };
        if self.has_volumes() {
            return;
        }
        // This precedes the release of the lock, so that the directory never looks abandoned.
        let _ = stout::fs::empty_dir(&self.path);
        // Windows cannot remove a directory while a file in it is open.
        drop(self.lock.take());
        let _ = stout::fs::remove_dir(&self.path);
    }
}

impl Temporary {
    /// Creates a directory in the system's temporary directory.
    pub(crate) fn make() -> anyhow::Result<Self> {
        let parent = std::env::temp_dir();
        let _watch = Watch::of(&parent);
        remove_abandoned(&parent, PREFIX);
        Self::make_in(&parent).context("failed to create a temporary directory")
    }

    fn make_in(parent: &Path) -> io::Result<Self> {
        let directory = tempfile::Builder::new().prefix(PREFIX).tempdir_in(parent)?;
        // Lock the file before giving it its final name, so that the directory never looks abandoned.
        let new = directory.path().join("new");
        let lock = File::create_new(&new)?;
        lock.lock()?;
        fs::rename(new, directory.path().join(LOCK))?;
        Ok(Self { path: directory.keep(), lock: Some(lock), parent: None })
    }

    /// Creates or reuses the first of `NAME`, `NAME-2` and so on that is not in use. `parent` must have only
    /// such directories.
    pub(crate) fn named(parent: &Path, name: &str) -> io::Result<Self> {
        let _watch = Watch::of(parent);
        stout::fs::create_dir_durable(parent)?;
        let _parent_lock = lock_parent(parent)?;
        remove_abandoned(parent, "");
        let (mut path, mut number) = (parent.join(name), 1);
        loop {
            stout::fs::create_dir_durable(&path)?;
            let lock = open_lock(&path.join(LOCK))?;
            match lock.try_lock() {
                Ok(()) => return Ok(Self { path, lock: Some(lock), parent: Some(parent.to_owned()) }),
                Err(TryLockError::WouldBlock) => number += 1,
                Err(TryLockError::Error(error)) => return Err(error),
            }
            path = parent.join(format!("{name}-{number}"));
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    pub(crate) fn has_volumes(&self) -> bool {
        has_volumes(&self.path)
    }
}

fn open_lock(path: &Path) -> io::Result<File> {
    File::options().create(true).write(true).truncate(false).open(path)
}

fn lock_parent(parent: &Path) -> io::Result<File> {
    let lock = open_lock(&parent.join(PARENT_LOCK))?;
    lock.lock()?;
    Ok(lock)
}

fn has_volumes(cluster: &Path) -> bool {
    VOLUME_PATTERNS.iter().any(|pattern| may_match(cluster, &pattern.split('/').collect::<Vec<_>>()))
}

/// Returns whether a path below `directory` matches a pattern that ends with `*`. An unreadable directory may
/// hide one.
fn may_match(directory: &Path, pattern: &[&str]) -> bool {
    match pattern {
        [] => true,
        ["*", rest @ ..] => match fs::read_dir(directory) {
            Ok(mut entries) => entries.any(|entry| entry.ok().is_none_or(|it| may_match(&it.path(), rest))),
            Err(error) => !matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory),
        },
        [name, rest @ ..] => may_match(&directory.join(name), rest),
    }
}

/// Removes the directories without volumes that killed processes of this user have left, ignoring any that
/// cannot be removed.
fn remove_abandoned(parent: &Path, prefix: &str) {
    let Ok(entries) = fs::read_dir(parent) else { return };
    for entry in entries.flatten() {
        let path = entry.path();
        if entry.file_name().to_str().is_some_and(|name| name.starts_with(prefix)) && !has_volumes(&path) {
            crate::os::remove_if_abandoned(&path);
        }
    }
}

#[cfg(test)]
mod tests {
    use tempfile::TempDir;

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
    fn directory_is_kept_and_reused_only_while_it_has_volumes() {
        for (inside, is_volume) in [
            ("agent-1/volumes/roles/db/data", true),
            ("agent-2/csi/local_volumes/volumes/id", true),
            ("agent-1/csi/local_volumes/snapshots/id", true),
            ("agent-1/csi/type/name/volumes/id", true),
            ("agent-1/volumes/roles/db", false),
            ("agent-1/csi/local_volumes/volumes", false),
        ] {
            let parent = tempfile::tempdir().unwrap();
            let path = parent.path().join("a").join(inside);
            let first = Temporary::named(parent.path(), "a").unwrap();
            fs::create_dir_all(&path).unwrap();
            drop(first);
            drop(Temporary::named(parent.path(), "b").unwrap());
            assert_eq!(path.exists(), is_volume, "{inside}");
            assert_eq!(Temporary::named(parent.path(), "a").unwrap().has_volumes(), is_volume, "{inside}");
        }
    }

    #[test]
    fn named_directory_has_one_user_at_a_time() {
        let parent = tempfile::tempdir().unwrap();
        let both = [(); 2].map(|()| Temporary::named(parent.path(), "a").unwrap());
        assert_eq!(both.each_ref().map(Temporary::path), ["a", "a-2"].map(|name| parent.path().join(name)));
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
        remove_abandoned(parent.path(), PREFIX);
        let mut expected = vec![used.path().to_owned(), other];
        expected.sort();
        let mut found = names(&parent);
        found.sort();
        assert_eq!(found, expected);
    }
}
