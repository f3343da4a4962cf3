//! Creation and removal of container sandboxes.

use std::ffi::OsStr;
use std::fs::File;
use std::io;
use std::os::fd::{AsFd, OwnedFd};
use std::path::{Component, Path};

use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, open, openat, readlinkat};
use nix::sys::stat::{Mode, mkdirat};
use nix::unistd::{Gid, Uid, UnlinkatFlags, User, fchown, symlinkat, unlinkat};

/// Returns the owner for a sandbox, or `None` if no user is given or this process is not root.
pub(crate) fn owner(user: Option<&str>) -> io::Result<Option<(Uid, Gid)>> {
    let Some(name) = user.filter(|_| crate::rootless::is_privileged()) else { return Ok(None) };
    match User::from_name(name)? {
        Some(user) => Ok(Some((user.uid, user.gid))),
        None => Err(io::Error::new(io::ErrorKind::NotFound, format!("user '{name}' does not exist"))),
    }
}

/// Changes the owner of an open file, if there is an owner to set.
pub(crate) fn set_owner(file: impl AsFd, owner: Option<(Uid, Gid)>) -> io::Result<()> {
    match owner {
        Some((user, group)) => Ok(fchown(file, Some(user), Some(group))?),
        None => Ok(()),
    }
}

const DIRECTORY: OFlag = OFlag::O_DIRECTORY.union(OFlag::O_NOFOLLOW).union(OFlag::O_CLOEXEC);

/// Opens a directory. A nested container's sandbox, `<parent sandbox>/containers/<id>`, is in a location
/// where another container's user can create symlinks at any time, so none are followed there.
pub(crate) fn open_directory(path: &Path) -> io::Result<OwnedFd> {
    if let Some(containers) = path.parent().filter(|above| above.ends_with("containers"))
        && let (Some(parent), Some(name)) = (containers.parent(), path.file_name())
    {
        let containers = openat(open_directory(parent)?, "containers", DIRECTORY, Mode::empty())?;
        return Ok(openat(containers, name, DIRECTORY, Mode::empty())?);
    }
    Ok(open(path, OFlag::O_DIRECTORY | OFlag::O_CLOEXEC, Mode::empty())?)
}

/// Creates a root container's sandbox and its parent directories.
pub(crate) fn create(path: &Path, user: Option<&str>) -> io::Result<()> {
    let owner = owner(user)?;
    std::fs::create_dir_all(path)?;
    set_owner(&open(path, DIRECTORY, Mode::empty())?, owner)
}

/// Creates `containers/<name>` in a parent's sandbox. Symlinks are not followed, since the parent's user may
/// have planted them.
pub(crate) fn create_nested(parent: &Path, name: &str, user: Option<&str>) -> io::Result<()> {
    let owner = owner(user)?;
    let containers = enter(&open_directory(parent)?, "containers")?;
    set_owner(&enter(&containers, name)?, owner)
}

fn enter(parent: &OwnedFd, name: impl AsRef<OsStr>) -> io::Result<OwnedFd> {
    let name = name.as_ref();
    match mkdirat(parent, name, Mode::from_bits_truncate(0o755)) {
        Ok(()) | Err(Errno::EEXIST) => Ok(openat(parent, name, DIRECTORY, Mode::empty())?),
        Err(error) => Err(error.into()),
    }
}

/// Creates a symlink to `target` at `path` in a sandbox, along with its parent directories. Succeeds if the
/// same link already exists, and fails if anything else is at that path.
pub(crate) fn link(sandbox: &Path, path: &Path, target: &Path, user: Option<&str>) -> io::Result<()> {
    let owner = owner(user)?;
    let (parents, name) = names(path)?;
    let mut directory = open_directory(sandbox)?;
    for parent in parents {
        directory = enter(&directory, parent)?;
        set_owner(&directory, owner)?;
    }
    match symlinkat(target, &directory, name) {
        Err(Errno::EEXIST) if readlinkat(&directory, name).is_ok_and(|found| found == target.as_os_str()) => {
            Ok(())
        }
        result => Ok(result?),
    }
}

/// Removes a symlink created by [`link`], but not its parent directories. Anything else at that path is left
/// alone.
pub(crate) fn unlink(sandbox: &Path, path: &Path, target: &Path) -> io::Result<()> {
    let (parents, name) = names(path)?;
    let mut directory = match open_directory(sandbox) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        found => found?,
    };
    for parent in parents {
        directory = match openat(&directory, parent, DIRECTORY, Mode::empty()) {
            Err(Errno::ENOENT | Errno::ENOTDIR | Errno::ELOOP) => return Ok(()),
            found => found?,
        };
    }
    match readlinkat(&directory, name) {
        Ok(found) if found == target.as_os_str() => {
            Ok(unlinkat(&directory, name, UnlinkatFlags::NoRemoveDir)?)
        }
        _ => Ok(()),
    }
}

/// Splits a sandbox-relative path into its directory components and its file name.
fn names(path: &Path) -> io::Result<(Vec<&OsStr>, &OsStr)> {
    let invalid = |text: &str| io::Error::new(io::ErrorKind::InvalidInput, text);
    let mut names = Vec::new();
    for component in path.components() {
        match component {
            Component::Normal(name) => names.push(name),
            Component::CurDir => {}
            _ => return Err(invalid("the path must be relative and within the sandbox")),
        }
    }
    let name = names.pop().ok_or_else(|| invalid("the path is empty"))?;
    Ok((names, name))
}

/// Updates a sandbox's modification time to mark it as in use. A failure only makes it look older than it is.
pub(crate) fn touch(path: &Path) {
    if let Ok(directory) = open(path, DIRECTORY, Mode::empty()) {
        let _ = File::from(directory).set_modified(std::time::SystemTime::now());
    }
}

/// Removes a sandbox or a directory of sandboxes. Succeeds if it does not exist. Blocks the calling thread.
///
/// # Errors
///
/// Fails without removing anything if the directory contains a mount, whose files do not belong to the
/// sandbox. Also fails if a file cannot be removed.
pub fn remove_sandbox(path: &Path) -> io::Result<()> {
    if !path.is_symlink()
        && let Some(mount) = mesos_linux::mounts::below(path)?.first()
    {
        let text = format!("a filesystem is still mounted at {}", mount.display());
        return Err(io::Error::new(io::ErrorKind::ResourceBusy, text));
    }
    stout::fs::remove_dir(path)
}

/// Removes `containers/<name>` from a parent's sandbox, provided that it is a directory and is not reached
/// through a symlink.
pub(crate) fn remove_nested(parent: &Path, name: &str) -> io::Result<()> {
    let containers =
        open_directory(parent).and_then(|parent| Ok(openat(parent, "containers", DIRECTORY, Mode::empty())?));
    match containers {
        Ok(directory) => {
            let found = nix::sys::stat::fstatat(&directory, name, AtFlags::AT_SYMLINK_NOFOLLOW);
            if matches!(found, Err(Errno::ENOENT)) {
                return Ok(());
            }
            // Resolve through the open descriptor, in case the directory has been renamed or replaced.
            let held = File::from(directory);
            let path = format!("/proc/self/fd/{}/{name}", std::os::fd::AsRawFd::as_raw_fd(&held));
            remove_sandbox(Path::new(&path))
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{MetadataExt, symlink};

    use nix::unistd::geteuid;

    use super::*;

    #[test]
    fn nested_sandbox_is_created_and_removed() {
        let parent = tempfile::tempdir().unwrap();
        create_nested(parent.path(), "a", None).unwrap();
        create_nested(parent.path(), "a", None).unwrap();
        let path = parent.path().join("containers/a");
        std::fs::write(path.join("file"), "x").unwrap();
        remove_nested(parent.path(), "a").unwrap();
        remove_nested(parent.path(), "a").unwrap();
        assert!(!path.exists() && parent.path().join("containers").exists());
    }

    #[test]
    fn planted_links_are_not_followed() {
        let (parent, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        std::fs::create_dir(outside.path().join("a")).unwrap();
        symlink(outside.path(), parent.path().join("containers")).unwrap();
        assert!(create_nested(parent.path(), "a", None).is_err());
        assert!(remove_nested(parent.path(), "a").is_err());
        assert!(outside.path().join("a").exists());
    }

    #[test]
    fn planted_links_above_a_nested_sandbox_are_not_followed() {
        let (root, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let parent = root.path().join("containers/a");
        std::fs::create_dir_all(outside.path().join("a/containers/b")).unwrap();
        symlink(outside.path(), root.path().join("containers")).unwrap();
        assert!(create_nested(&parent, "c", None).is_err());
        assert!(remove_nested(&parent, "b").is_err());
        assert!(link(&parent, Path::new("x"), Path::new("/y"), None).is_err());
        assert_eq!(std::fs::read_dir(outside.path().join("a/containers")).unwrap().count(), 1);
        assert_eq!(std::fs::read_dir(outside.path().join("a")).unwrap().count(), 1);
    }

    #[test]
    fn links_are_created_only_within_the_sandbox() {
        let (sandbox, outside) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let make = |path: &str, target: &Path| link(sandbox.path(), Path::new(path), target, None);
        for _ in 0..2 {
            make("a/./b", outside.path()).unwrap();
        }
        assert_eq!(std::fs::read_link(sandbox.path().join("a/b")).unwrap(), outside.path());
        assert!(make("a/b", Path::new("/other")).is_err());
        for path in ["a/b/c", "../x", "/x", ""] {
            assert!(make(path, outside.path()).is_err(), "{path}");
        }
        assert_eq!(std::fs::read_dir(outside.path()).unwrap().count(), 0);
    }

    #[test]
    fn unknown_user_is_rejected_only_when_running_as_root() {
        let directory = tempfile::tempdir().unwrap();
        let made = create(&directory.path().join("a/b"), Some("no-such-user"));
        assert_eq!(made.is_err(), geteuid().is_root());
    }

    /// Requires root, and reports that it is skipped otherwise.
    #[test]
    fn sandbox_belongs_to_its_user_as_root() {
        if !geteuid().is_root() {
            stout::testing::skip("requires root");
            return;
        }
        let directory = tempfile::tempdir().unwrap();
        create(&directory.path().join("a/b"), Some("nobody")).unwrap();
        let nobody = User::from_name("nobody").unwrap().unwrap().uid.as_raw();
        assert_eq!(directory.path().join("a/b").metadata().unwrap().uid(), nobody);
        assert_eq!(directory.path().join("a").metadata().unwrap().uid(), 0);
    }
}
