//! Linux.

use std::fs;
use std::io::ErrorKind;
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use rustix::fs::{AtFlags, CWD, StatxAttributes, StatxFlags, statfs, statx};
pub(crate) use rustix::io::Errno;
use rustix::mount::{UnmountFlags, unmount};

use super::Found;

pub(crate) fn inspect(path: &Path) -> Found {
    let own = match fs::symlink_metadata(path) {
        Err(error) if error.kind() == ErrorKind::NotFound => return Found::Missing,
        Err(error) => return Found::Broken(Errno::from_io_error(&error).unwrap_or(Errno::IO)),
        Ok(own) => own,
    };
    // The kernel may answer `stat` from its cache, but passes `statfs` to the file system.
    if let Err(errno) = statfs(path) {
        return Found::Broken(errno);
    }
    let is_mount_root = statx(CWD, path, AtFlags::SYMLINK_NOFOLLOW, StatxFlags::empty())
        .is_ok_and(|found| found.stx_attributes.contains(StatxAttributes::MOUNT_ROOT));
    // Kernels before 5.8 do not report mount roots.
    let parent = path.parent().and_then(|parent| parent.metadata().ok());
    let is_other_device = parent.is_some_and(|parent| own.is_dir() && parent.dev() != own.dev());
    match is_mount_root || is_other_device || !(own.is_dir() || own.is_file()) {
        true => Found::Mounted,
        false => Found::Plain,
    }
}

/// Detaches mounts whose FUSE daemon has exited.
pub(crate) fn detach_disconnected(path: &Path) {
    let is_disconnected = || matches!(inspect(path), Found::Broken(Errno::NOTCONN | Errno::CONNABORTED));
    // Mounts can be stacked. Without the privilege to unmount, this is left to the plugin.
    while is_disconnected() && unmount(path, UnmountFlags::DETACH | UnmountFlags::NOFOLLOW).is_ok() {}
}
