//! Removes the contents of a directory tree of any depth.

use std::ffi::CStr;
use std::io;
use std::os::fd::OwnedFd;
use std::path::Path;

use nix::dir::{Dir, Type};
use nix::errno::Errno;
use nix::fcntl::{AtFlags, OFlag, open, openat, renameat};
use nix::sys::stat::{FchmodatFlags, Mode, SFlag, fchmodat, fstatat};
use nix::unistd::{UnlinkatFlags, unlinkat};

const DIRECTORY: OFlag = OFlag::O_DIRECTORY.union(OFlag::O_NOFOLLOW).union(OFlag::O_CLOEXEC);

/// The maximum recursion depth.
const DEPTH_MAX: usize = 8;

/// Removes the contents of a directory. Symbolic links are never followed, even if one concurrently replaces
/// a directory.
///
/// Directories can be nested arbitrarily deep, and unbounded recursion would exhaust the stack or the open
/// file limit. Directories below `DEPTH_MAX` are therefore moved to the top and removed in a later pass.
pub(crate) fn empty_dir(path: &Path) -> io::Result<()> {
    let top = open(path, OFlag::O_DIRECTORY | OFlag::O_CLOEXEC, Mode::empty())?;
    grant_access(&top, c".");
    let mut names = 0_u64;
    while clear(&top, 0, &top, &mut names)? {}
    Ok(())
}

/// Removes the entries of a directory that is `depth` levels below `top`. Returns whether it had any.
fn clear(directory: &OwnedFd, depth: usize, top: &OwnedFd, names: &mut u64) -> nix::Result<bool> {
    for_each_entry(directory, |name, is_directory| {
        if !is_directory {
            return remove(directory, name, UnlinkatFlags::NoRemoveDir);
        }
        // This also detects a mount point before anything in it is touched.
        match unlinkat(directory, name, UnlinkatFlags::RemoveDir) {
            Ok(()) | Err(Errno::ENOENT) => return Ok(()),
            Err(Errno::ENOTEMPTY | Errno::EEXIST) => {}
            Err(error) => return Err(error),
        }
        grant_access(directory, name);
        if depth == DEPTH_MAX {
            return move_to_top(directory, name, top, names);
        }
        clear(&openat(directory, name, DIRECTORY, Mode::empty())?, depth + 1, top, names)?;
        remove(directory, name, UnlinkatFlags::RemoveDir)
    })
}

/// Gives a directory's owner the permissions that removing its entries requires. A failure is left for the
/// removal to report.
fn grant_access(parent: &OwnedFd, name: &CStr) {
    let Ok(found) = fstatat(parent, name, AtFlags::AT_SYMLINK_NOFOLLOW) else { return };
    let mode = Mode::from_bits_truncate(found.st_mode);
    if !mode.contains(Mode::S_IRWXU) {
        let _ = fchmodat(parent, name, mode | Mode::S_IRWXU, FchmodatFlags::NoFollowSymlink);
    }
}

/// Calls `run` with each entry's name and whether it is a directory. Returns whether there were any entries.
fn for_each_entry(
    directory: &OwnedFd,
    mut run: impl FnMut(&CStr, bool) -> nix::Result<()>,
) -> nix::Result<bool> {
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
            // Some file systems do not report the entry type.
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
        // It was removed or refilled concurrently; the next pass handles what remains.
        Err(Errno::ENOENT | Errno::ENOTEMPTY) => Ok(()),
        removed => removed,
    }
}

/// Moves a directory into `top` under an unused name.
fn move_to_top(from: &OwnedFd, name: &CStr, top: &OwnedFd, names: &mut u64) -> nix::Result<()> {
    loop {
        *names += 1;
        match renameat(from, name, top, format!(".removed-{names}").as_str()) {
            Err(Errno::EEXIST | Errno::ENOTEMPTY | Errno::ENOTDIR) => {}
            moved => return moved,
        }
    }
}
