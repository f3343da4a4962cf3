//! What is mounted where, in the mount namespace of the calling process.

mod table;
mod tree;

use std::ffi::OsStr;
use std::io;
use std::os::fd::{AsFd, AsRawFd, OwnedFd};
use std::path::{Component, Path, PathBuf};

use nix::errno::Errno;
use nix::fcntl::{OFlag, OpenHow, ResolveFlag, openat, openat2};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sys::stat::{Mode, fstat, mkdirat};
use nix::unistd::{Gid, Uid, fchown, pivot_root};

use crate::KernelError;
pub use table::below;
pub use tree::Tree;

const NONE: Option<&str> = None;

/// The kernel gives up on a path with `..` in it, or in a link on it, if anything on the machine is renamed or mounted
/// meanwhile. So often it is asked.
const TRIES_MAX: usize = 10_000;

/// Shows a file or directory, with all that is mounted below it, in a second place.
///
/// # Errors
///
/// One of the two is not there, or it takes root.
pub fn bind(source: &Path, target: &Path) -> Result<(), KernelError> {
    mount(Some(source), target, NONE, MsFlags::MS_BIND | MsFlags::MS_REC, NONE)
        .map_err(KernelError::at("mount on", target))
}

/// Mounts a file system that has no device, such as `proc` or `tmpfs`. No program on it gains rights or can be run.
///
/// Of the options that `mount(8)` knows for all file systems it takes `ro`, which lets nobody write, and `dev`, without
/// which devices on it cannot be used.
///
/// # Errors
///
/// There is no such file system, directory or option, or it takes root.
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

/// Sees to it that what this namespace mounts is seen by no other. What others mount outside still arrives here.
///
/// # Errors
///
/// It takes root.
pub fn keep_to_ourselves() -> Result<(), KernelError> {
    let root = Path::new("/");
    mount(NONE, root, NONE, MsFlags::MS_SLAVE | MsFlags::MS_REC, NONE)
        .map_err(KernelError::at("keep to this container what is mounted below", root))
}

/// Sees to it that mounts below a directory show in its copies, and theirs here. Where that is not so already, the directory
/// becomes a mount, and stays one.
///
/// # Errors
///
/// It is not there, or it takes root.
pub fn share(directory: &Path) -> Result<(), KernelError> {
    if table::is_shared(directory).map_err(KernelError::at("find the mount of", directory))? {
        return Ok(());
    }
    bind(directory, directory)?;
    mount(NONE, directory, NONE, MsFlags::MS_SHARED, NONE)
        .map_err(KernelError::at("share what is mounted below", directory))
}

/// Takes away what is mounted at a place, be it in use or not. Nothing there is as good, and so is a link.
///
/// # Errors
///
/// It takes root.
pub fn unmount(target: &Path) -> Result<(), KernelError> {
    match umount2(target, MntFlags::MNT_DETACH | MntFlags::UMOUNT_NOFOLLOW) {
        Ok(()) | Err(Errno::EINVAL | Errno::ENOENT) => Ok(()),
        Err(error) => Err(KernelError::at("unmount", target)(error)),
    }
}

/// Makes a directory the root of this mount namespace. Nothing outside of it can be seen any more.
///
/// # Errors
///
/// It is no directory, or it takes root.
pub fn change_root(root: &Path) -> Result<(), KernelError> {
    let failed = |doing| KernelError::at::<Errno>(doing, root);
    // Only a mount can become the root.
    bind(root, root)?;
    std::env::set_current_dir(root).map_err(KernelError::at("change into", root))?;
    // The old root comes to lie on the new one, where it is taken away.
    pivot_root(".", ".").map_err(failed("make a root of"))?;
    umount2(".", MntFlags::MNT_DETACH).map_err(failed("leave the machine's root for"))?;
    std::env::set_current_dir("/").map_err(KernelError::at("change into", root))
}

/// What is made when a path is not there.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Missing {
    /// Nothing: that is an error.
    Refuse,
    /// Directories all the way, which belong to whom the one above them belongs.
    MakeDirectory,
    /// The same, but for a file at the end. A link there that leads nowhere is as good: a file can be mounted on it.
    MakeFile,
}

/// Something that lies within a root, whatever links lead there.
#[derive(Debug)]
pub struct Place(OwnedFd);

impl Place {
    /// What is at a path now, be it a file or a directory.
    ///
    /// # Errors
    ///
    /// There is nothing.
    pub fn at(path: &Path) -> Result<Self, KernelError> {
        let found = nix::fcntl::open(path, OFlag::O_PATH | OFlag::O_CLOEXEC, Mode::empty());
        found.map(Self).map_err(KernelError::at("open", path))
    }

    /// Finds `path` as a process would whose root is the directory `root`: no link leads out of it.
    ///
    /// # Errors
    ///
    /// It is not there, or cannot be made.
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
        // Mostly all of it is there, or all but its end.
        let mut there = names.len();
        let mut place = loop {
            match open(&first(there)) {
                Err(Errno::ENOENT) if missing != Missing::Refuse && there > 0 => there -= 1,
                found => break found?,
            }
        };
        for (index, name) in names.iter().enumerate().skip(there) {
            let so_far = first(index + 1);
            place = match if index == there { Err(Errno::ENOENT) } else { open(&so_far) } {
                Err(Errno::ENOENT) => {
                    let Component::Normal(name) = name else { return Err(Errno::ENOENT.into()) };
                    let is_file = missing == Missing::MakeFile && index + 1 == names.len();
                    let link = OFlag::O_PATH | OFlag::O_NOFOLLOW | OFlag::O_CLOEXEC;
                    match make(&place, name, is_file) {
                        Err(Errno::EEXIST) if is_file => openat(&place, *name, link, Mode::empty())?,
                        // Somebody may have been quicker: a task and its first check prepare the same root.
                        Err(Errno::EEXIST) => open(&so_far)
                            .map_err(|_| io::Error::other("a link is there that leads nowhere"))?,
                        made => made?,
                    }
                }
                found => found?,
            };
        }
        Ok(Self(place))
    }

    /// A path by which it can be used while this lives.
    #[must_use]
    pub fn path(&self) -> PathBuf {
        PathBuf::from(format!("/proc/self/fd/{}", self.0.as_raw_fd()))
    }

    /// Whether both are the same file, by whichever mounts they were found.
    ///
    /// # Errors
    ///
    /// The kernel does not tell.
    pub fn is_same(&self, other: &Self) -> io::Result<bool> {
        let (own, other) = (fstat(&self.0)?, fstat(&other.0)?);
        Ok((own.st_dev, own.st_ino) == (other.st_dev, other.st_ino))
    }

    /// Makes it the working directory, so that `.` names it where there is no `/proc` to be trusted.
    ///
    /// # Errors
    ///
    /// It is no directory.
    pub fn enter(&self) -> io::Result<()> {
        Ok(nix::unistd::fchdir(&self.0)?)
    }

    /// Whether it is a directory.
    ///
    /// # Errors
    ///
    /// The kernel does not tell.
    pub fn is_directory(&self) -> io::Result<bool> {
        Ok(fstat(&self.0)?.st_mode & libc::S_IFMT == libc::S_IFDIR)
    }
}

/// Makes a file or directory that belongs to whom the one above it belongs. He may put something else in its place at
/// once, which is not given to him.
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
    fn several_may_make_the_same_place_at_once() {
        let directory = tempfile::tempdir().unwrap();
        let root = fs::File::open(directory.path()).unwrap();
        let (path, start) = (PathBuf::from("d/".repeat(200)), std::sync::Barrier::new(4));
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| {
                    start.wait();
                    Place::within(&root, &path, Missing::MakeFile).unwrap();
                });
            }
        });
    }

    #[test]
    fn link_that_goes_up_is_followed_while_others_rename_files() {
        let directory = tempfile::tempdir().unwrap();
        let [run, var, one, other] = ["run", "var", "one", "other"].map(|name| directory.path().join(name));
        [&run, &var, &one].into_iter().try_for_each(fs::create_dir).unwrap();
        symlink("../run", var.join("run")).unwrap();
        let root = fs::File::open(directory.path()).unwrap();
        let renaming = std::thread::spawn(move || {
            (0..2000).try_for_each(|_| fs::rename(&one, &other).and_then(|()| fs::rename(&other, &one)))
        });
        while !renaming.is_finished() {
            Place::within(&root, Path::new("var/run"), Missing::Refuse).unwrap();
        }
        renaming.join().unwrap().unwrap();
    }

    #[test]
    fn links_lead_nowhere_but_within_the_root() {
        let directory = tempfile::tempdir().unwrap();
        let root = directory.path().join("root");
        fs::create_dir_all(root.join("run")).unwrap();
        symlink("/run", root.join("var")).unwrap();
        symlink("/../../..", root.join("up")).unwrap();
        let opened = fs::File::open(&root).unwrap();
        let find = |path: &str, missing| Place::within(&opened, Path::new(path), missing);
        let seen = |place: Place| fs::read_link(place.path()).unwrap();

        assert_eq!(seen(find("/var/lock/x", Missing::MakeDirectory).unwrap()), root.join("run/lock/x"));
        assert_eq!(seen(find("up/etc/conf", Missing::MakeFile).unwrap()), root.join("etc/conf"));
        assert!(root.join("etc/conf").is_file());
        assert_eq!(seen(find("up", Missing::Refuse).unwrap()), root);
        assert_eq!(seen(find("../..", Missing::Refuse).unwrap()), root);
        assert_eq!(find("absent", Missing::Refuse).unwrap_err().kind(), io::ErrorKind::NotFound);
        symlink("/nowhere", root.join("dangling")).unwrap();
        let error = find("dangling", Missing::MakeDirectory).unwrap_err().to_string();
        assert_eq!(error, "a link is there that leads nowhere");
        assert_eq!(fs::read_dir(directory.path()).unwrap().count(), 1);
    }
}
