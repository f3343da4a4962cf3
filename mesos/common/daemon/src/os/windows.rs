//! Implementations for Windows. The items are documented in `unix.rs`.

use std::ffi::OsString;
use std::fs::{File, Metadata};
use std::io;
use std::path::{Path, PathBuf};

use mesos_windows::fs::{canonicalize, final_path, open_entry};
use stout::path::Style;

use super::Ownership;

pub(crate) fn open_beneath(root: &Path, relative: &Path) -> io::Result<File> {
    let path: PathBuf = root.iter().chain(relative).collect();
    let file = open_entry(&path)?;
    // A directory on the way may have been replaced with a junction.
    let opened = final_path(&file).or_else(|_| canonicalize(&path))?;
    if opened.starts_with(root) { Ok(file) } else { Err(io::ErrorKind::NotFound.into()) }
}

pub(crate) fn names(_directory: File, path: &Path, count_max: usize) -> io::Result<Vec<OsString>> {
    path.read_dir()?.take(count_max).map(|entry| Ok(entry?.file_name())).collect()
}

pub(crate) fn ownership(metadata: &Metadata) -> Ownership {
    // Synthesize Unix mode bits that distinguish directories from files.
    let mode = if metadata.is_dir() { 0o040_755 } else { 0o100_644 };
    Ownership { mode, links: 1, uid: 0, gid: 0 }
}

pub(crate) fn user_name(_uid: u32) -> Option<String> {
    None
}

pub(crate) fn group_name(_gid: u32) -> Option<String> {
    None
}

/// Follows aliases, and finds the names that IDs have on disk. No name can be a drive, a device or a data stream.
pub(crate) fn resolve(root: &Path, relative: &Path) -> PathBuf {
    relative.to_string_lossy().split('/').fold(root.to_owned(), |directory, name| {
        let is_literal = name == ".." || Style::Windows.is_valid_name(name);
        let escaped = directory.join(&*Style::Windows.escape(name));
        let path = if is_literal && !escaped.exists() { directory.join(name) } else { escaped };
        // Only a text file needs resolving here, and only one that points into the root is of use.
        let target = path.is_file().then(|| mesos_os::read_alias(&path).ok()).flatten();
        target.filter(|target| target.starts_with(root)).unwrap_or(path)
    })
}

pub(crate) fn notify_service_manager(_socket: &std::ffi::OsStr, _message: &str) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn logs_to_journal() -> bool {
    false
}
