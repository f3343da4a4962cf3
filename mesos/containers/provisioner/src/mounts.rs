//! Mounts of root file systems.

use std::io;
use std::path::{Path, PathBuf};

use mesos_linux::mounts::{Place, Tree, below, unmount};
use nix::errno::Errno;
use nix::mount::{MsFlags, mount};

/// The kernel takes a page of options.
const OPTIONS_LENGTH_MAX: usize = 4095;

/// No root file system outlives a reboot. Without this, to unmount one waits until all of the disk beneath it is written.
const VOLATILE: &str = ",volatile";

/// So many mounts on top of each other are unmounted.
const ROUNDS_MAX: usize = 100;

/// Mounts directories on top of each other at `target`, the highest first; what is written goes to `upper`.
pub(crate) fn overlay(lower: &[PathBuf], upper: &Path, work: &Path, target: &Path) -> io::Result<()> {
    // The names of many layers do not fit into the options, and some letters mean something there. So they are
    // named by descriptors, which unlike links are gone with a process that is killed.
    let places = lower.iter().map(|path| place(path)).collect::<io::Result<Vec<_>>>()?;
    let (upper, work) = (place(upper)?, place(work)?);
    let name = |place: &Place| place.path().display().to_string();
    let names: Vec<String> = places.iter().map(name).collect();
    let options = format!("lowerdir={},upperdir={},workdir={}", names.join(":"), name(&upper), name(&work));
    if options.len() + VOLATILE.len() > OPTIONS_LENGTH_MAX {
        return Err(io::Error::new(
            io::ErrorKind::InvalidInput,
            format!("{} layers are too many", lower.len()),
        ));
    }
    let with =
        |options: &str| mount(Some("overlay"), target, Some("overlay"), MsFlags::empty(), Some(options));
    match with(&format!("{options}{VOLATILE}")) {
        // Before Linux 5.10.
        Err(Errno::EINVAL) => Ok(with(&options)?),
        mounted => Ok(mounted?),
    }
}

fn place(path: &Path) -> io::Result<Place> {
    Place::at(path).map_err(io::Error::other)
}

/// Shows a directory at `target`, where nobody can change it.
pub(crate) fn bind_read_only(source: &Path, target: &Path) -> io::Result<()> {
    Tree::of(&place(source)?)?.attach(&place(target)?, true)
}

/// Unmounts all that is mounted at a directory or below it. Whoever still uses one of the mounts keeps it.
pub(crate) fn unmount_all(directory: &Path) -> io::Result<()> {
    // Of mounts on top of each other only the last one goes.
    for _ in 0..ROUNDS_MAX {
        let mut mounts = below(directory)?;
        if mounts.is_empty() {
            return Ok(());
        }
        mounts.sort_by_key(|path| std::cmp::Reverse(path.components().count()));
        mounts.iter().try_for_each(|path| unmount(path)).map_err(io::Error::other)?;
    }
    Err(io::Error::other(format!("{} has mounts that do not go away", directory.display())))
}
