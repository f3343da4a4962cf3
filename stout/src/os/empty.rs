//! Removing what is in a directory, however deep it goes.

use std::ffi::CStr;
use std::io;
use std::os::fd::OwnedFd;
use std::path::Path;

use nix::dir::{Dir, Type};
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, open, openat, renameat};
use nix::sys::stat::{Mode, SFlag, fstatat};
use nix::unistd::{UnlinkatFlags, unlinkat};

const DIRECTORY: OFlag = OFlag::O_DIRECTORY.union(OFlag::O_NOFOLLOW).union(OFlag::O_CLOEXEC);

/// So many levels are gone down to.
const DEPTH_MAX: usize = 8;

/// Removes all that is in the directory. No link is followed, also none that takes the place of a directory meanwhile.
///
/// Who fills a directory may nest others in it without end: going down to them would take the stack of the thread, or all
/// open files of the process. What is too far down comes up to the top instead, until nothing is left.
pub(crate) fn empty_dir(path: &Path) -> io::Result<()> {
    let top = open(path, OFlag::O_DIRECTORY | OFlag::O_CLOEXEC, Mode::empty())?;
    let mut names = 0_u64;
    while clear(&top, 0, &top, &mut names)? {}
    Ok(())
}

/// Takes away the entries of a directory that is so many levels below `top`. Says whether there was any.
fn clear(directory: &OwnedFd, depth: usize, top: &OwnedFd, names: &mut u64) -> nix::Result<bool> {
    each(directory, |name, is_directory| {
        if !is_directory {
            return remove(directory, name, UnlinkatFlags::NoRemoveDir);
        }
        // Also finds out whether something is mounted there, before anything in it is touched.
        match unlinkat(directory, name, UnlinkatFlags::RemoveDir) {
            Ok(()) | Err(Errno::ENOENT) => return Ok(()),
            Err(Errno::ENOTEMPTY | Errno::EEXIST) => {}
            Err(error) => return Err(error),
        }
        if depth == DEPTH_MAX {
            return bring_up(directory, name, top, names);
        }
        clear(&openat(directory, name, DIRECTORY, Mode::empty())?, depth + 1, top, names)?;
        remove(directory, name, UnlinkatFlags::RemoveDir)
    })
}

/// Does something with each entry of a directory, of which it is told whether it is one, too. Says whether there was any.
fn each(directory: &OwnedFd, mut run: impl FnMut(&CStr, bool) -> nix::Result<()>) -> nix::Result<bool> {
    let mut found = false;
    for entry in Dir::openat(directory, ".", DIRECTORY, Mode::empty())?.iter() {
        let entry = entry?;
        let name = entry.file_name();
        if matches!(name.to_bytes(), b"." | b"..") {
            continue;
        }
        found = true;
        let is_directory = match entry.file_type() {
            Some(kind) => kind == Type::Directory,
            // Some file systems do not say.
            None => {
                let mode = fstatat(directory, name, AtFlags::AT_SYMLINK_NOFOLLOW)?.st_mode;
                SFlag::from_bits_truncate(mode) & SFlag::S_IFMT == SFlag::S_IFDIR
            }
        };
        run(name, is_directory)?;
    }
    Ok(found)
}

fn remove(directory: &OwnedFd, name: &CStr, flag: UnlinkatFlags) -> nix::Result<()> {
    match unlinkat(directory, name, flag) {
        // Somebody else removes it, or has put something in it again: the next round will see.
        Err(Errno::ENOENT | Errno::ENOTEMPTY) => Ok(()),
        removed => removed,
    }
}

/// Moves a directory into `top`, by a name that is free.
fn bring_up(from: &OwnedFd, name: &CStr, top: &OwnedFd, names: &mut u64) -> nix::Result<()> {
    loop {
        *names += 1;
        match renameat(from, name, top, format!(".removed-{names}").as_str()) {
            Err(Errno::EEXIST | Errno::ENOTEMPTY | Errno::ENOTDIR) => {}
            moved => return moved,
        }
    }
}
