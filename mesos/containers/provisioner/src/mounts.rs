//! Mounts of root file systems.

use std::io;
use std::path::{Path, PathBuf};

use mesos_linux::mounts::{PathHandle, Tree, below, unmount};
use mesos_linux::user_namespace::Ids;
use nix::errno::Errno;
use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, unshare};

/// The kernel limits mount options to one page.
const OPTIONS_LENGTH_MAX: usize = 4095;

/// Skips syncing, since root file systems do not survive a reboot. Without this option, unmounting waits for
/// the whole underlying file system to be flushed.
const VOLATILE: &str = ",volatile";

/// Maximum number of stacked mounts to unmount at one path.
const ROUNDS_MAX: usize = 100;

/// Mounts an overlay of `lower`, topmost first, at `target`. Writes go to `upper`.
pub(crate) fn overlay(lower: &[PathBuf], upper: &Path, work: &Path, target: &Path) -> io::Result<()> {
    // Refer to the layers by descriptor, because many full paths would not fit in the options and some
    // characters are special there. Unlike symlinks, descriptors leave nothing behind if the process is
    // killed.
    let places = lower.iter().map(|path| place(path)).collect::<io::Result<Vec<_>>>()?;
    let (upper, work) = (place(upper)?, place(work)?);
    let name = |place: &PathHandle| place.path().file_name().unwrap_or_default().display().to_string();
    let names: Vec<String> = places.iter().map(name).collect();
    let mut options =
        format!("lowerdir={},upperdir={},workdir={}", names.join(":"), name(&upper), name(&work));
    if Ids::current() != Ids::Host {
        // Only the host's root can use the `trusted` attributes.
        options += ",userxattr";
    }
    if options.len() + VOLATILE.len() > OPTIONS_LENGTH_MAX {
        return Err(io::Error::new(
            io::ErrorKind::InvalidInput,
            format!("too many layers for an overlay mount: {}", lower.len()),
        ));
    }
    let target = std::path::absolute(target)?;
    let with =
        |options: &str| mount(Some("overlay"), &target, Some("overlay"), MsFlags::empty(), Some(options));
    // The descriptors' numbers are relative paths for a thread that has its own working directory.
    let in_descriptor_directory = || {
        unshare(CloneFlags::CLONE_FS)?;
        nix::unistd::chdir("/proc/self/fd")?;
        match with(&format!("{options}{VOLATILE}")) {
            // `volatile` is not supported before Linux 5.10.
            Err(Errno::EINVAL) => with(&options),
            mounted => mounted,
        }
    };
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().spawn_scoped(scope, in_descriptor_directory)?;
        Ok(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?)
    })
}

fn place(path: &Path) -> io::Result<PathHandle> {
    PathHandle::at(path).map_err(io::Error::other)
}

/// Bind-mounts a directory read-only at `target`.
pub(crate) fn bind_read_only(source: &Path, target: &Path) -> io::Result<()> {
    Tree::of(&place(source)?)?.attach(&place(target)?, true)
}

/// Detaches all mounts at or under `directory`. Processes that still use a mount keep their access to it.
pub(crate) fn unmount_all(directory: &Path) -> io::Result<()> {
    // Each round removes only the topmost of any stacked mounts.
    for _ in 0..ROUNDS_MAX {
        let mut mounts = below(directory)?;
        if mounts.is_empty() {
            return Ok(());
        }
        mounts.sort_by_key(|path| std::cmp::Reverse(path.components().count()));
        mounts.iter().try_for_each(|path| unmount(path)).map_err(io::Error::other)?;
    }
    Err(io::Error::other(format!("failed to unmount all mounts under {}", directory.display())))
}
