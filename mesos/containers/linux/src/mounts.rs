//! Mount operations in the calling process's mount namespace.

pub(crate) mod table;
mod tree;

use std::ffi::OsStr;
use std::io;
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::path::{Component, Path, PathBuf};

use nix::errno::Errno;
use nix::fcntl::{OFlag, OpenHow, ResolveFlag, openat, openat2};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sys::stat::{Mode, fstat, mkdirat};
use nix::sys::statvfs::{FsFlags, fstatvfs};
use nix::unistd::{Gid, Uid, fchown, pivot_root};

use crate::KernelError;
pub use table::below;
pub use tree::Tree;

const NONE: Option<&str> = None;

/// Maximum attempts to resolve a path. If the path or a symlink in it contains `..`, `openat2` fails with
/// `EAGAIN` whenever anything on the host is renamed or mounted concurrently.
const TRIES_MAX: usize = 10_000;

/// Recursively bind-mounts a file or directory at `target`.
///
/// # Errors
///
/// Fails if either path does not exist or the caller is not root.
pub fn bind(source: &Path, target: &Path) -> Result<(), KernelError> {
    mount(Some(source), target, NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE)
        .map_err(KernelError::at("mount on", target))
}

/// Mounts a virtual file system, such as `proc` or `tmpfs`, with `nosuid` and `noexec`.
///
/// Two generic `mount(8)` options are supported: `ro` makes the mount read-only, and `dev` permits device
/// access, which is otherwise disabled.
///
/// # Errors
///
/// Fails if the file system type, directory or an option does not exist, or the caller is not root.
pub fn virtual_file_system(kind: &str, target: &Path, options: &str) -> Result<(), KernelError> {
    let mut flags = MsFlags::MS_NOSUID | MsFlags::MS_NOEXEC | MsFlags::MS_NODEV;
    let mut own = Vec::new();
    for option in options.split(',') {
        match option {
            "ro" => flags |= MsFlags::MS_RDONLY,
            "dev" => flags -= MsFlags::MS_NODEV,
            option => own.push(option),
        }
    }
    mount(Some(kind), target, Some(kind), flags, Some(own.join(",").as_str()))
        .map_err(KernelError::at("mount on", target))
}

/// Applies the `mount(8)` options `ro`, `nosuid`, `nodev` and `noexec` among `options` to the bind mount at `target`.
///
/// # Errors
///
/// Fails if `target` is not a mount point, or the caller is not root.
pub fn restrict(target: &Path, options: &[String]) -> Result<(), KernelError> {
    let flag = |option: &String| match option.as_str() {
        "ro" => MsFlags::MS_RDONLY,
        "nosuid" => MsFlags::MS_NOSUID,
        "nodev" => MsFlags::MS_NODEV,
        "noexec" => MsFlags::MS_NOEXEC,
        _ => MsFlags::empty(),
    };
    let flags: MsFlags = options.iter().map(flag).collect();
    if flags.is_empty() {
        return Ok(());
    }
    mount(NONE, target, NONE, MsFlags::MS_BIND | MsFlags::MS_REMOUNT | flags, NONE)
        .map_err(KernelError::at("restrict the mount on", target))
}

/// Stops mounts in this namespace from propagating to others. Mounts made outside still propagate in.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn isolate_mount_propagation() -> Result<(), KernelError> {
    let root = Path::new("/");
    mount(NONE, root, NONE, MsFlags::MS_SLAVE | MsFlags::MS_REC, NONE)
        .map_err(KernelError::at("disable outward mount propagation under", root))
}

/// Ensures that mounts under `directory` propagate to and from its copies. If they do not already, the
/// directory permanently becomes a shared mount point.
///
/// # Errors
///
/// Fails if the directory does not exist or the caller is not root.
pub fn share(directory: &Path) -> Result<(), KernelError> {
    if table::is_shared(directory).map_err(KernelError::at("find the mount of", directory))? {
        return Ok(());
    }
    bind(directory, directory)?;
    mount(NONE, directory, NONE, MsFlags::MS_SHARED, NONE)
        .map_err(KernelError::at("enable shared mount propagation on", directory))
}

/// Detaches the mount at `target`, even if it is in use. Succeeds if `target` is missing, not a mount point,
/// or a symlink.
///
/// # Errors
///
/// Fails if the caller is not root.
pub fn unmount(target: &Path) -> Result<(), KernelError> {
    match umount2(target, MntFlags::MNT_DETACH | MntFlags::UMOUNT_NOFOLLOW) {
        Ok(()) | Err(Errno::EINVAL | Errno::ENOENT) => Ok(()),
        Err(error) => Err(KernelError::at("unmount", target)(error)),
    }
}

/// Makes a directory the root of this mount namespace and detaches everything outside it.
///
/// # Errors
///
/// Fails if `root` is not a directory or the caller is not root.
pub fn change_root(root: &Path) -> Result<(), KernelError> {
    let failed = |operation| KernelError::at::<Errno>(operation, root);
    // `pivot_root` requires a mount point.
    bind(root, root)?;
    std::env::set_current_dir(root).map_err(KernelError::at("change directory to", root))?;
    // This stacks the old root on top of the new one, from where it is then detached.
    pivot_root(".", ".").map_err(failed("pivot root to"))?;
    umount2(".", MntFlags::MNT_DETACH).map_err(failed("detach the host root from"))?;
    std::env::set_current_dir("/").map_err(KernelError::at("change directory to", root))
}

/// The action to take if a path does not exist.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Missing {
    /// Return an error.
    Fail,
    /// Create all missing directories, each owned by the owner of its parent.
    MakeDirectory,
    /// Like `MakeDirectory`, but the last component is a file. A dangling symlink there is accepted, since a
    /// file can be mounted on it.
    MakeFile,
}

/// A handle to a file or directory, which can be resolved without letting symlinks escape a root.
#[derive(Debug)]
pub struct PathHandle(OwnedFd);

impl PathHandle {
    /// Opens the file or directory that is currently at `path`.
    ///
    /// # Errors
    ///
    /// Fails if the path does not exist.
    pub fn at(path: &Path) -> Result<Self, KernelError> {
        let found = nix::fcntl::open(path, OFlag::O_PATH | OFlag::O_CLOEXEC, Mode::empty());
        found.map(Self).map_err(KernelError::at("open", path))
    }

    /// Resolves `path` as if `root` were the root directory, so that no symlink can escape it.
    ///
    /// # Errors
    ///
    /// Fails if the path does not exist or cannot be created.
    pub fn within(root: impl AsFd, path: &Path, missing: Missing) -> io::Result<Self> {
        let open = |path: &Path| {
            let how = OpenHow::new()
                .flags(OFlag::O_PATH | OFlag::O_CLOEXEC)
                .resolve(ResolveFlag::RESOLVE_IN_ROOT | ResolveFlag::RESOLVE_NO_MAGICLINKS);
            let mut tries = std::iter::repeat_with(|| openat2(&root, path, how)).take(TRIES_MAX);
            tries.find(|found| !matches!(found, Err(Errno::EAGAIN))).unwrap_or(Err(Errno::EAGAIN))
        };
        let names = path.components().filter(|part| !matches!(part, Component::RootDir | Component::CurDir));
        let names: Vec<Component<'_>> = names.collect();
        let first =
            |count: usize| [Component::CurDir].iter().chain(names.iter().take(count)).collect::<PathBuf>();
        // Search backward, since usually at most the last component is missing.
        let mut existing = names.len();
        let mut place = loop {
            match open(&first(existing)) {
                Err(Errno::ENOENT) if missing != Missing::Fail && existing > 0 => existing -= 1,
                found => break found?,
            }
        };
        for (index, name) in names.iter().enumerate().skip(existing) {
            let so_far = first(index + 1);
            place = match if index == existing { Err(Errno::ENOENT) } else { open(&so_far) } {
                Err(Errno::ENOENT) => {
                    let Component::Normal(name) = name else { return Err(Errno::ENOENT.into()) };
                    let is_file = missing == Missing::MakeFile && index + 1 == names.len();
                    let link = OFlag::O_PATH | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
                    match make(&place, name, is_file) {
                        Err(Errno::EEXIST) if is_file => openat(&place, *name, link, Mode::empty())?,
                        // Another process may have created it first: a task and its first check prepare the
                        // same root.
                        Err(Errno::EEXIST) => open(&so_far)
                            .map_err(|_| io::Error::other("the path contains a dangling symbolic link"))?,
                        made => made?,
                    }
                }
                found => found?,
            };
        }
        Ok(Self(place))
    }

    /// Returns a path that refers to this file for as long as the handle is open.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}", self.0.as_raw_fd()))
    }

    /// Returns whether both handles refer to the same file, even through different mounts.
    ///
    /// # Errors
    ///
    /// Fails if `fstat` fails.
    pub fn is_same(&self, other: &Self) -> io::Result<bool> {
        let (own, other) = (fstat(&self.0)?, fstat(&other.0)?);
        Ok((own.st_dev, own.st_ino) == (other.st_dev, other.st_ino))
    }

    /// Makes this the working directory, so that `.` refers to it when no trusted `/proc` is available.
    ///
    /// # Errors
    ///
    /// Fails if this is not a directory.
    pub fn enter(&self) -> io::Result<()> {
        Ok(nix::unistd::fchdir(&self.0)?)
    }

    /// Returns whether this file is on a read-only mount.
    ///
    /// # Errors
    ///
    /// Fails if `fstatvfs` fails.
    pub fn is_read_only(&self) -> io::Result<bool> {
        Ok(fstatvfs(&self.0)?.flags().contains(FsFlags::ST_RDONLY))
    }

    /// Returns whether this is a directory.
    ///
    /// # Errors
    ///
    /// Fails if `fstat` fails.
    pub fn is_directory(&self) -> io::Result<bool> {
        Ok(fstat(&self.0)?.st_mode & libc::S_IFMT == libc::S_IFDIR)
    }
}

/// Creates a file or directory owned by the owner of its parent. That user could replace it immediately, so
/// ownership is changed through the descriptor and not by path.
fn make(above: &OwnedFd, name: &OsStr, is_file: bool) -> nix::Result<OwnedFd> {
    let made = if is_file {
        let flags = OFlag::O_CREAT | OFlag::O_EXCL | OFlag::O_WRONLY | OFlag::O_CLOEXEC;
        openat(above, name, flags, Mode::from_bits_truncate(0o644))
    } else {
        let flags = OFlag::O_DIRECTORY | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
        mkdirat(above, name, Mode::from_bits_truncate(0o755))
            .and_then(|()| openat(above, name, flags, Mode::empty()))
    }?;
    let owner = fstat(above)?;
    fchown(&made, Some(Uid::from_raw(owner.st_uid)), Some(Gid::from_raw(owner.st_gid)))?;
    Ok(made)
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::symlink;

    use super::*;

    #[test]
    fn concurrent_callers_can_create_the_same_path() {
        let directory = tempfile::tempdir().unwrap();
        let root = fs::File::open(directory.path()).unwrap();
        let (path, start) = (PathBuf::from("d/".repeat(200)), std::sync::Barrier::new(4));
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    start.wait();
                    PathHandle::within(&root, &path, Missing::MakeFile).unwrap();
                });
            }
        });
    }

    #[test]
    fn symlink_to_a_parent_resolves_during_concurrent_renames() {
        let directory = tempfile::tempdir().unwrap();
        let [run, var, one, other] = ["run", "var", "one", "other"].map(|name| directory.path().join(name));
        [&run, &var, &one].into_iter().try_for_each(fs::create_dir).unwrap();
        symlink("../run", var.join("run")).unwrap();
        let root = fs::File::open(directory.path()).unwrap();
        let renaming = std::thread::spawn(move || {
            (0..2000).try_for_each(|_| fs::rename(&one, &other).and_then(|()| fs::rename(&other, &one)))
        });
        while !renaming.is_finished() {
            PathHandle::within(&root, Path::new("var/run"), Missing::Fail).unwrap();
        }
        renaming.join().unwrap().unwrap();
    }

    #[test]
    fn symlinks_cannot_escape_the_root() {
        let directory = tempfile::tempdir().unwrap();
        let root = directory.path().join("root");
        fs::create_dir_all(root.join("run")).unwrap();
        symlink("/run", root.join("var")).unwrap();
        symlink("/../../..", root.join("up")).unwrap();
        let opened = fs::File::open(&root).unwrap();
        let find = |path: &str, missing| PathHandle::within(&opened, Path::new(path), missing);
        let seen = |place: PathHandle| fs::read_link(place.path()).unwrap();

        assert_eq!(seen(find("/var/lock/x", Missing::MakeDirectory).unwrap()), root.join("run/lock/x"));
        assert_eq!(seen(find("up/etc/conf", Missing::MakeFile).unwrap()), root.join("etc/conf"));
        assert!(root.join("etc/conf").is_file());
        assert_eq!(seen(find("up", Missing::Fail).unwrap()), root);
        assert_eq!(seen(find("../..", Missing::Fail).unwrap()), root);
        assert_eq!(find("absent", Missing::Fail).unwrap_err().kind(), io::ErrorKind::NotFound);
        symlink("/nowhere", root.join("dangling")).unwrap();
        let error = find("dangling", Missing::MakeDirectory).unwrap_err().to_string();
        assert_eq!(error, "the path contains a dangling symbolic link");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }
}
