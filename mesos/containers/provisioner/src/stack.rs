//! Lookups in a stack of layers, with the semantics of Linux overlayfs.
//!
//! Layers are stored in the overlayfs format. A character device 0:0 (a whiteout) hides a file in the lower
//! layers, and an opaque attribute on a directory hides that directory's contents in the lower layers.

use std::fs::{self, Metadata};
use std::io;
use std::os::unix::fs::{FileTypeExt, MetadataExt, symlink};
use std::path::{Component, Path, PathBuf};

use mesos_linux::user_namespace::Ids;
use nix::sys::stat::{Mode, SFlag, mknod};
use nix::unistd::mkfifo;

use crate::attributes::Attributes;

/// The attributes that mark a directory as opaque. Root uses the first. Other users can set it only on file
/// systems of their own namespace, so they use the second.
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
    let is_privileged = nix::unistd::geteuid().is_root() && Ids::current() == Ids::Host;
    xattr::set(path, if is_privileged { root } else { others }, b"y")
}

/// Returns the metadata of `path` without following symlinks, or `None` if it does not exist.
pub(crate) fn found(path: &Path) -> io::Result<Option<Metadata>> {
    match fs::symlink_metadata(path) {
        Ok(metadata) => Ok(Some(metadata)),
        Err(error) if matches!(error.kind(), io::ErrorKind::NotFound | io::ErrorKind::NotADirectory) => {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// Copies a regular file, symlink or FIFO with its attributes.
pub(crate) fn copy_node(from: &Path, metadata: &Metadata, to: &Path) -> io::Result<()> {
    if metadata.is_symlink() {
        symlink(fs::read_link(from)?, to)?;
    } else if metadata.file_type().is_fifo() {
        mkfifo(to, Mode::S_IRUSR)?;
    } else {
        fs::copy(from, to)?;
    }
    let attributes = Attributes::of(from, metadata)?;
    attributes.apply(to, metadata.is_symlink())?;
    attributes.apply_time(to)
}

/// Returns `layers`, topmost first, down to the first whose root is opaque. overlayfs ignores that attribute on
/// a root.
pub(crate) fn visible(layers: &[PathBuf]) -> &[PathBuf] {
    layers.split_inclusive(|layer| is_opaque(layer)).next().unwrap_or_default()
}

/// Looks up `path` in `layers`, topmost first, and returns its location and metadata. The path is relative to
/// the layers, and symlinks are not followed.
pub(crate) fn find(layers: &[PathBuf], path: &Path) -> io::Result<Option<(PathBuf, Metadata)>> {
    for layer in layers {
        let mut at = layer.clone();
        let mut parts = path.components().filter(|part| matches!(part, Component::Normal(_))).peekable();
        let mut hides_others = is_opaque(layer);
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
