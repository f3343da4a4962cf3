//! Windows, where a mount point is a kind of link.

pub(crate) use std::io::ErrorKind as Errno;
use std::path::Path;

use super::Found;

pub(crate) fn inspect(path: &Path) -> Found {
    match (path.is_symlink(), path.metadata().map_err(|error| error.kind())) {
        (true, Ok(_)) => Found::Mounted,
        (false, Ok(_)) => Found::Plain,
        (false, Err(Errno::NotFound)) => Found::Missing,
        (_, Err(kind)) => Found::Broken(kind),
    }
}

/// Windows has no FUSE mounts.
pub(crate) fn detach_disconnected(_: &Path) {}
