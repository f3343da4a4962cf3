//! Exposes directories that outlive a container, such as persistent volumes, in its sandbox.

mod mounted;

use std::collections::BTreeSet;
use std::io;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::{ContainerError, sandbox};
pub(crate) use mounted::{has_own_root, set_modes};

/// A directory that outlives the container, such as a persistent volume.
///
/// It appears in the sandbox as a symlink, or as a mount if the container has its own root filesystem. Unless
/// another container uses it, the directory (but not its contents) is assigned to the sandbox's owner.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Volume {
    /// The target path, relative to the sandbox.
    pub path: PathBuf,
    /// The directory on the host.
    pub directory: PathBuf,
}

/// The operations needed to change a container's set of volumes.
#[derive(Debug)]
pub(crate) struct VolumeChange {
    remove: Vec<Volume>,
    add: Vec<Volume>,
    /// The added directories that no other container uses, and whose owner can therefore be changed.
    to_chown: BTreeSet<PathBuf>,
}

impl VolumeChange {
    pub(crate) fn new(
        current: &BTreeSet<Volume>,
        wanted: &BTreeSet<Volume>,
        used_elsewhere: &BTreeSet<PathBuf>,
    ) -> Self {
        let add: Vec<Volume> = wanted.difference(current).cloned().collect();
        let directories = add.iter().map(|volume| &volume.directory);
        let to_chown =
            directories.filter(|directory| !used_elsewhere.contains(*directory)).cloned().collect();
        Self { remove: current.difference(wanted).cloned().collect(), add, to_chown }
    }

    /// Returns whether the change adds any volumes.
    pub(crate) fn adds(&self) -> bool {
        !self.add.is_empty()
    }

    /// Assigns the added directories that no other container uses to the sandbox's owner.
    pub(crate) fn change_owner(&self, sandbox: &Path) -> Result<(), ContainerError> {
        self.to_chown.iter().try_for_each(|directory| {
            change_owner(directory, sandbox).map_err(|cause| ContainerError::File {
                doing: "change the owner of",
                path: directory.clone(),
                cause,
            })
        })
    }

    /// Applies the change to a sandbox using symlinks. Idempotent and blocking.
    pub(crate) fn apply(&self, sandbox: &Path, user: Option<&str>) -> Result<(), ContainerError> {
        let failed = |doing, path: PathBuf| move |cause| ContainerError::File { doing, path, cause };
        for Volume { path, directory } in &self.remove {
            sandbox::unlink(sandbox, path, directory).map_err(failed("unlink", sandbox.join(path)))?;
        }
        self.change_owner(sandbox)?;
        for Volume { path, directory } in &self.add {
            sandbox::link(sandbox, path, directory, user).map_err(failed("link", sandbox.join(path)))?;
        }
        Ok(())
    }
}

/// Changes the owner of a directory, but not of its contents, to the sandbox's owner.
fn change_owner(directory: &Path, sandbox: &Path) -> io::Result<()> {
    let (is, owner) = (directory.symlink_metadata()?, sandbox.metadata()?);
    if (is.uid(), is.gid()) == (owner.uid(), owner.gid()) {
        return Ok(());
    }
    lchown(directory, Some(owner.uid()), Some(owner.gid()))
}

#[cfg(test)]
mod tests {
    use std::fs;

    use nix::unistd::geteuid;

    use super::*;

    fn volume(path: &str, directory: &Path) -> Volume {
        Volume { path: path.into(), directory: directory.into() }
    }

    #[test]
    fn links_are_added_and_removed_while_directories_remain() {
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        for name in ["sandbox", "a", "b"] {
            fs::create_dir(path(name)).unwrap();
        }
        let sets = [
            BTreeSet::new(),
            BTreeSet::from([volume("data", &path("a")), volume("more/data", &path("b"))]),
            BTreeSet::from([volume("data", &path("b"))]),
            BTreeSet::new(),
        ];
        for change in sets.windows(2) {
            let change = VolumeChange::new(&change[0], &change[1], &BTreeSet::new());
            // Applying the change again, as after a crash, has the same result.
            for _ in 0..2 {
                change.apply(&path("sandbox"), None).unwrap();
            }
            let leads = |name: &str| fs::read_link(path("sandbox").join(name)).ok();
            let expected = |name: &str| {
                let links = change.add.iter().find(|volume| volume.path == Path::new(name));
                links.map(|volume| volume.directory.clone())
            };
            assert_eq!(leads("data"), expected("data"));
            assert_eq!(leads("more/data"), expected("more/data"));
        }
        assert!(path("a").is_dir() && path("b").is_dir());
    }

    #[test]
    fn occupied_path_is_an_error_and_the_tasks_file_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let sandbox = directory.path().join("sandbox");
        fs::create_dir(&sandbox).unwrap();
        fs::write(sandbox.join("data"), "x").unwrap();
        let set = BTreeSet::from([volume("data", directory.path())]);
        let none = BTreeSet::new();
        let error = VolumeChange::new(&none, &set, &none_used()).apply(&sandbox, None).unwrap_err();
        assert!(error.to_string().contains("failed to link"), "{error}");
        VolumeChange::new(&set, &none, &none_used()).apply(&sandbox, None).unwrap();
        assert_eq!(fs::read(sandbox.join("data")).unwrap(), b"x");
        fs::remove_dir_all(&sandbox).unwrap();
        VolumeChange::new(&set, &none, &none_used()).apply(&sandbox, None).unwrap();
    }

    fn none_used() -> BTreeSet<PathBuf> {
        BTreeSet::new()
    }

    /// Requires root, and reports that it is skipped otherwise.
    #[test]
    fn volume_owner_changes_to_sandbox_owner_non_recursively_as_root() {
        if !geteuid().is_root() {
            eprintln!("skipped: requires root");
            return;
        }
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        for name in ["sandbox", "volume", "used"] {
            fs::create_dir(path(name)).unwrap();
        }
        fs::write(path("volume/file"), "x").unwrap();
        lchown(path("sandbox"), Some(1234), Some(4321)).unwrap();
        let wanted = BTreeSet::from([volume("a", &path("volume")), volume("b", &path("used"))]);
        let change = VolumeChange::new(&BTreeSet::new(), &wanted, &BTreeSet::from([path("used")]));
        change.apply(&path("sandbox"), None).unwrap();
        let owner = |name: &str| {
            let metadata = path(name).metadata().unwrap();
            (metadata.uid(), metadata.gid())
        };
        assert_eq!(owner("volume"), (1234, 4321));
        assert_eq!((owner("volume/file"), owner("used")), ((0, 0), (0, 0)));

        // Ownership returns to the agent's user when that user runs the next container.
        lchown(path("sandbox"), Some(0), Some(0)).unwrap();
        fs::remove_file(path("sandbox/a")).unwrap();
        change.apply(&path("sandbox"), None).unwrap();
        assert_eq!(owner("volume"), (0, 0));
    }
}
