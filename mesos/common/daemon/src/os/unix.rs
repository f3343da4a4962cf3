//! Implementations for Unix.

use std::ffi::OsStr;
use std::fs::{File, Metadata};
use std::io;
use std::os::linux::net::SocketAddrExt;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::MetadataExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::path::{Component, Path, PathBuf};

use nix::fcntl::{OFlag, open, openat};
use nix::sys::stat::Mode;
use nix::unistd::{Gid, Group, Uid, User};

use super::Ownership;

/// Opens a file or directory below `root` for reading, without following symbolic links or blocking on a
/// FIFO.
pub(crate) fn open_beneath(root: &Path, relative: &Path) -> io::Result<File> {
    let flags = OFlag::O_RDONLY | OFlag::O_CLOEXEC | OFlag::O_NOFOLLOW | OFlag::O_NONBLOCK | OFlag::O_NOCTTY;
    let mut opened = open(root, flags, Mode::empty())?;
    for component in relative.components() {
        let Component::Normal(name) = component else {
            return Err(io::ErrorKind::InvalidInput.into());
        };
        opened = openat(&opened, name, flags, Mode::empty())?;
    }
    Ok(opened.into())
}

/// Returns up to `count_max` entry names, in directory order.
pub(crate) fn names(directory: File, _path: &Path, count_max: usize) -> io::Result<Vec<std::ffi::OsString>> {
    use std::os::unix::ffi::OsStringExt;

    let mut directory = nix::dir::Dir::from_fd(directory.into())?;
    let mut names = Vec::new();
    for entry in directory.iter() {
        let name = entry?.file_name().to_bytes().to_vec();
        if name == b"." || name == b".." {
            continue;
        }
        if names.len() == count_max {
            break;
        }
        names.push(std::ffi::OsString::from_vec(name));
    }
    Ok(names)
}

pub(crate) fn ownership(metadata: &Metadata) -> Ownership {
    Ownership { mode: metadata.mode(), links: metadata.nlink(), uid: metadata.uid(), gid: metadata.gid() }
}

/// Returns the name of a user, if it has one.
pub(crate) fn user_name(uid: u32) -> Option<String> {
    User::from_uid(Uid::from_raw(uid)).ok()?.map(|user| user.name)
}

/// Returns the name of a group, if it has one.
pub(crate) fn group_name(gid: u32) -> Option<String> {
    Group::from_gid(Gid::from_raw(gid)).ok()?.map(|group| group.name)
}

/// Returns the file that a requested path names. The result can be outside `root`.
pub(crate) fn resolve(root: &Path, relative: &Path) -> PathBuf {
    root.join(relative)
}

/// Sends a datagram to a socket path, or to an abstract name that starts with `@`. Never blocks.
pub(crate) fn notify_service_manager(socket: &OsStr, message: &str) -> io::Result<()> {
    let address = match socket.as_bytes().strip_prefix(b"@") {
        Some(name) => SocketAddr::from_abstract_name(name)?,
        None => SocketAddr::from_pathname(socket)?,
    };
    let sender = UnixDatagram::unbound()?;
    sender.set_nonblocking(true)?;
    sender.send_to_addr(message.as_bytes(), &address).map(drop)
}

/// Returns whether standard error is connected to the systemd journal.
pub(crate) fn logs_to_journal() -> bool {
    let Ok(journal) = std::env::var("JOURNAL_STREAM") else { return false };
    nix::sys::stat::fstat(io::stderr())
        .is_ok_and(|stream| journal == format!("{}:{}", stream.st_dev, stream.st_ino))
}
