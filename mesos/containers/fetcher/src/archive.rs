//! Archive extraction. The format is detected from the file name and the compression from the content. Entries
//! cannot escape the destination directory.

mod destination;
mod room;
mod tarball;
mod zip_archive;

use std::error::Error;
use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use destination::{Attributes, Destination};
use mesos_archive::Decompressor;
use room::WhileRoom;

/// An error that prevented or interrupted the extraction of an archive.
#[derive(Debug, thiserror::Error)]
#[expect(missing_docs, reason = "the messages describe the fields")]
pub enum ArchiveError {
    /// An entry would be written outside the directory, or has an unsupported type.
    #[error("rejected entry '{entry}': {problem}")]
    Rejected { entry: String, problem: &'static str },
    #[error("failed to read the archive: failed to open {}", path.display())]
    Open { path: PathBuf, source: io::Error },
    /// The archive is corrupt, or its format does not match its name.
    #[error("failed to read the archive")]
    Corrupt(#[source] Box<dyn Error + Send + Sync>),
    #[error("failed to write {}", path.display())]
    Write { path: PathBuf, source: io::Error },
    /// The archive exceeds the extraction limits.
    #[error("the archive exceeds the limit of {0}")]
    TooLarge(String),
}

/// Limits on the extracted contents of one archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ArchiveLimits {
    /// Maximum number of files, directories and links.
    pub entries_max: u64,
    /// Maximum total size of the files, in bytes.
    pub bytes_max: u64,
}

impl Default for ArchiveLimits {
    /// Returns limits of one million entries and 256 GB.
    fn default() -> Self {
        Self { entries_max: 1_000_000, bytes_max: 256 << 30 }
    }
}

/// The format of an archive, as indicated by its file name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Tar,
    /// A single compressed file.
    Single,
    Zip,
}

/// File name suffixes in the order in which they are tried, so that `.tar.gz` precedes `.gz`.
const SUFFIXES: &[(&str, Kind)] = &[
    (".tar", Kind::Tar),
    (".tgz", Kind::Tar),
    (".tar.gz", Kind::Tar),
    (".tbz2", Kind::Tar),
    (".tar.bz2", Kind::Tar),
    (".txz", Kind::Tar),
    (".tar.xz", Kind::Tar),
    (".tzst", Kind::Tar),
    (".tar.zst", Kind::Tar),
    (".gz", Kind::Single),
    (".bz2", Kind::Single),
    (".xz", Kind::Single),
    (".zst", Kind::Single),
    (".zip", Kind::Zip),
];

impl Kind {
    pub(crate) fn of(path: &Path) -> Option<Self> {
        let name = crate::os::fold_case(path.file_name()?.as_encoded_bytes());
        SUFFIXES.iter().find(|(suffix, _)| name.ends_with(suffix.as_bytes())).map(|(_, kind)| *kind)
    }
}

/// Extracts `archive` into `directory`.
///
/// Nothing is written outside `directory`. A leading `/` is removed. An entry is rejected if its path contains `..` or
/// passes through a symbolic link that points outside the directory, or if it is a device node. Symbolic
/// links themselves are extracted regardless of their target. The setuid, setgid and sticky bits are cleared,
/// and ownership is not restored.
pub(crate) fn extract(
    kind: Kind,
    archive: &Path,
    directory: &Path,
    limits: ArchiveLimits,
) -> Result<(), ArchiveError> {
    let open =
        || File::open(archive).map_err(|source| ArchiveError::Open { path: archive.to_owned(), source });
    let mut destination = Destination::new(directory, limits);
    match kind {
        Kind::Tar => unpack_tar(open()?, &mut destination, limits).map(drop),
        Kind::Single => {
            let name = archive.file_stem().unwrap_or(OsStr::new("data"));
            let mut content = Decompressor::new(open()?).map_err(corrupt)?;
            if !content.is_compressed() {
                return Err(corrupt("the file is not compressed"));
            }
            destination.file(
                name.as_encoded_bytes(),
                &mut content,
                Attributes { mode: 0o644, modified: None, owner: None },
            )
        }
        Kind::Zip => zip_archive::unpack(open()?, &mut destination),
    }?;
    destination.finish()
}

/// Fills an empty directory from a tar archive, which may be compressed. Entries are confined to the directory like
/// those of a fetched archive, but the mode of the directory itself and the sticky and setgid bits of directories
/// are restored, and as root so are the owners.
///
/// # Errors
///
/// Fails if the archive is corrupt or lacks its end marker, exceeds the limits, or has an entry that is rejected.
pub fn restore_tar(archive: impl Read, directory: &Path, limits: ArchiveLimits) -> Result<(), ArchiveError> {
    restore_content(Decompressor::new(archive).map_err(corrupt)?, directory, limits)
}

/// Like [`restore_tar`], for a directory whose file system others use too.
///
/// # Errors
///
/// Also fails with [`ArchiveError::TooLarge`] before the file system is full.
pub fn restore_tar_leaving_room(
    archive: impl Read,
    directory: &Path,
    limits: ArchiveLimits,
) -> Result<(), ArchiveError> {
    let mut content = WhileRoom::new(Decompressor::new(archive).map_err(corrupt)?, directory);
    let outcome = restore_content(&mut content, directory, limits);
    if content.is_out_of_room() { Err(ArchiveError::TooLarge("the free space".to_owned())) } else { outcome }
}

fn restore_content(content: impl Read, directory: &Path, limits: ArchiveLimits) -> Result<(), ArchiveError> {
    let mut destination = Destination::new(directory, limits).restoring();
    // The reader consumes the first of the two blocks that end an archive.
    if unpack_content(content, &mut destination, limits)? < 512 {
        return Err(corrupt("the archive is truncated"));
    }
    destination.finish()
}

/// Unpacks a tar archive, and returns the number of bytes that follow its end.
fn unpack_tar(
    archive: impl Read,
    destination: &mut Destination,
    limits: ArchiveLimits,
) -> Result<u64, ArchiveError> {
    unpack_content(Decompressor::new(archive).map_err(corrupt)?, destination, limits)
}

fn unpack_content(
    mut content: impl Read,
    destination: &mut Destination,
    limits: ArchiveLimits,
) -> Result<u64, ArchiveError> {
    tarball::unpack(&mut content, destination)?;
    // The compression's checksum follows the end of the archive.
    let mut rest = content.take(limits.bytes_max.saturating_add(1));
    match io::copy(&mut rest, &mut io::sink()).map_err(corrupt)? {
        count if count > limits.bytes_max => {
            Err(ArchiveError::TooLarge(format!("{} bytes", limits.bytes_max)))
        }
        count => Ok(count),
    }
}

/// Returns the path of `file` under `directory`, after creating its parent directories and removing any
/// existing file. Rejects a path that escapes `directory`.
pub(crate) fn place(directory: &Path, file: &Path) -> Result<PathBuf, ArchiveError> {
    Destination::new(directory, ArchiveLimits::default()).clear_path(file.as_os_str().as_encoded_bytes())
}

fn corrupt(error: impl Into<Box<dyn Error + Send + Sync>>) -> ArchiveError {
    ArchiveError::Corrupt(error.into())
}

#[cfg(all(test, unix))]
mod comparison_tests;
#[cfg(test)]
mod tests;
