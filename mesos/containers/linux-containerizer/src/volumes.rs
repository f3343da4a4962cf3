//! Exposes directories that outlive a container, such as persistent volumes, in its sandbox.

mod mounted;

use std::collections::BTreeSet;
use std::fs::Metadata;
use std::io;
use std::os::unix::fs::{MetadataExt, lchown};
use std::path::{Path, PathBuf};

pub(crate) use mounted::{has_own_root, own_mounts, set_modes};
use nix::errno::Errno;
use nix::unistd::geteuid;

use crate::{ContainerError, Volume, sandbox};

/// The kernel's limit on the symlinks in a path.
const LINKS_MAX: usize = 40;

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
            let changed =
                sandbox.metadata().and_then(|owner| change_owner(directory, (owner.uid(), owner.gid())));
            changed.map_err(ContainerError::file("change the owner of", directory))
        })
    }

    /// Applies the change to a sandbox using symlinks. Idempotent and blocking.
    pub(crate) fn apply(&self, sandbox: &Path, user: Option<&str>) -> Result<(), ContainerError> {
        for Volume { path, directory } in &self.remove {
            sandbox::unlink(sandbox, path, directory)
                .map_err(ContainerError::file("unlink", sandbox.join(path)))?;
        }
        self.change_owner(sandbox)?;
        for Volume { path, directory } in &self.add {
            sandbox::link(sandbox, path, directory, user)
                .map_err(ContainerError::file("link", sandbox.join(path)))?;
        }
        Ok(())
    }
}

/// Follows the symlinks that the agent's user owns, and returns the file that they lead to. Returns `None` at
/// a symlink of another user, which could point anywhere.
pub(crate) fn resolve_links(path: &Path) -> io::Result<Option<(PathBuf, Metadata)>> {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        // A trailing slash would make the kernel follow the link.
        path = path.components().collect();
        let metadata = path.symlink_metadata()?;
        if !metadata.is_symlink() {
            return Ok(Some((path, metadata)));
        }
        if metadata.uid() != geteuid().as_raw() {
            return Ok(None);
        }
        path = path.with_file_name(path.read_link()?);
    }
    Err(Errno::ELOOP.into())
}

/// Changes the user and group of a volume's directory, but not of its contents. Leaves a read-only filesystem
/// unchanged, and also a device, whose owner changes only [temporarily](crate::devices::DeviceOwners).
pub(crate) fn change_owner(directory: &Path, owner: (u32, u32)) -> io::Result<()> {
    let Some((directory, found)) = resolve_links(directory)? else { return Ok(()) };
    if !found.is_dir() || (found.uid(), found.gid()) == owner {
        return Ok(());
    }
    match lchown(directory, Some(owner.0), Some(owner.1)) {
        Err(error) if error.kind() == io::ErrorKind::ReadOnlyFilesystem => Ok(()),
        changed => changed,
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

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

    #[test]
    fn owner_changes_only_through_symlinks_of_the_agent_as_root() {
        if !geteuid().is_root() {
            return mesos_testing::skip("changing owners requires root");
        }
        let directory = tempfile::tempdir().unwrap();
        let path = |name: &str| directory.path().join(name);
        fs::create_dir(path("volume")).unwrap();
        for (link, target) in [
            ("own", "volume"),
            ("chain", "own"),
            ("foreign", "volume"),
            ("mixed", "foreign/"),
            ("loop", "loop"),
        ] {
            std::os::unix::fs::symlink(target, path(link)).unwrap();
        }
        lchown(path("foreign"), Some(7), None).unwrap();
        for (link, user, expected) in
            [("own", 1, 1), ("chain", 2, 2), ("foreign", 0, 2), ("foreign", 3, 2), ("mixed", 4, 2)]
        {
            change_owner(&path(link), (user, user)).unwrap();
            assert_eq!(path("volume").metadata().unwrap().uid(), expected, "{link}");
        }
        assert!(change_owner(&path("loop"), (1, 1)).is_err());
    }

    fn none_used() -> BTreeSet<PathBuf> {
        BTreeSet::new()
    }

    /// Requires root, and reports that it is skipped otherwise.
    #[test]
    fn volume_owner_changes_to_sandbox_owner_non_recursively_as_root() {
        if !geteuid().is_root() {
            stout::testing::skip("requires root");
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
