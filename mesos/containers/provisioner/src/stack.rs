//! Layers on top of each other, as the overlay file system of Linux sees them.
//!
//! Layers are kept in its form: a character device 0:0 says that a file of the layers below is gone, an
//! attribute of a directory that what they have in it is.

use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Component, Path, PathBuf};

use nix::sys::stat::{Mode, SFlag, mknod};

/// Root marks directories so; nobody else can, but for file systems of their own namespace.
const OPAQUE: [&str; 2] = ["trusted.overlay.opaque", "user.overlay.opaque"];

pub(crate) fn is_whiteout(metadata: &Metadata) -> bool {
    metadata.file_type().is_char_device() && metadata.rdev() == 0
}

pub(crate) fn make_whiteout(path: &Path) -> io::Result<()> {
    Ok(mknod(path, SFlag::S_IFCHR, Mode::empty(), 0)?)
}

pub(crate) fn is_opaque(path: &Path) -> bool {
    OPAQUE.iter().any(|name| matches!(xattr::get(path, name), Ok(Some(value)) if value == b"y"))
}

pub(crate) fn make_opaque(path: &Path) -> io::Result<()> {
    let [root, others] = OPAQUE;
    xattr::set(path, if nix::unistd::geteuid().is_root() { root } else { others }, b"y")
}

/// What is at a path, without following a link; `None` if there is nothing.
pub(crate) fn found(path: &Path) -> io::Result<Option<Metadata>> {
    match fs::symlink_metadata(path) {
        Ok(metadata) => Ok(Some(metadata)),
        Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// Finds what some layers, the highest first, have at a path, and in which of them it is. The path is one
/// within the layers, and no link on it is followed.
pub(crate) fn find(layers: &[PathBuf], path: &Path) -> io::Result<Option<(PathBuf, Metadata)>> {
    for layer in layers {
        let mut at = layer.clone();
        let mut parts = path.components().filter(|part| matches!(part, Component::Normal(_))).peekable();
        let mut hides_others = false;
        while let Some(part) = parts.next() {
            at.push(part);
            let Some(metadata) = found(&at)? else { break };
            if is_whiteout(&metadata) {
                return Ok(None);
            }
            if parts.peek().is_none() {
                return Ok(Some((at, metadata)));
            }
            if !metadata.is_dir() {
                return Ok(None);
            }
            hides_others |= is_opaque(&at);
        }
        if hides_others {
            return Ok(None);
        }
    }
    Ok(None)
}
