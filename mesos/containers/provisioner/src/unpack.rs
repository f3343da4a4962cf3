//! Unpacking layers.
//!
//! A layer is an untrusted archive that is unpacked as root, so entry names are never used directly as paths.
//! Each component is looked up in the layer and the layers below it, symlinks are resolved by this module and
//! cannot escape the image's root, and files are written only into verified directories.

mod layer;
mod resolver;
#[cfg(test)]
mod tests;

use std::io::{self, Read};
use std::path::{Path, PathBuf};

use mesos_archive::{Decompressor, TarReader};
use mesos_images::Digest;
use mesos_images::digest::Hasher;
use serde::{Deserialize, Serialize};

use crate::attributes::Attributes;
use layer::Layer;

const BUFFER_SIZE: u64 = 64 * 1024;

/// An error unpacking a layer.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub(crate) enum UnpackError {
    /// An entry would be written outside the image, or is invalid.
    #[error("rejected layer entry '{entry}': {problem}")]
    Rejected { entry: String, problem: &'static str },
    /// The layer is not an archive, or is truncated.
    #[error("a layer is corrupt or not a tar archive: {0}")]
    Corrupt(#[source] io::Error),
    /// A file could not be written.
    #[error("failed to write {}: {source}", path.display())]
    Write { path: PathBuf, source: io::Error },
    /// The image exceeds the unpacking limits.
    #[error("the unpacked image exceeds the limit of {0}")]
    TooLarge(String),
    /// The unpacked content does not match the digest in the image configuration.
    #[error("layer content digest mismatch: expected {expected}, got {found}")]
    Digest { expected: Digest, found: Digest },
}

/// The limits on an image's unpacked size, and the usage so far.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Budget {
    pub(crate) entries_max: u64,
    pub(crate) bytes_max: u64,
    #[serde(default)]
    entries: u64,
    #[serde(default)]
    bytes: u64,
}

impl Budget {
    pub(crate) fn new(entries_max: u64, bytes_max: u64) -> Self {
        Self { entries_max, bytes_max, entries: 0, bytes: 0 }
    }

    fn take_entry(&mut self) -> Result<(), UnpackError> {
        self.entries += 1;
        match self.entries > self.entries_max {
            true => Err(UnpackError::TooLarge(format!("{} files", self.entries_max))),
            false => Ok(()),
        }
    }

    fn take_bytes(&mut self, count: u64) -> Result<(), UnpackError> {
        self.bytes = self.bytes.saturating_add(count);
        match self.bytes > self.bytes_max {
            true => Err(UnpackError::TooLarge(format!("{} bytes", self.bytes_max))),
            false => Ok(()),
        }
    }
}

/// Unpacks a layer into the empty `directory` and returns the total size of its files. `below` lists the
/// lower layers, topmost first.
///
/// The compression format is detected from the first bytes. Device nodes are skipped, since a container gets
/// its permitted devices from elsewhere.
pub(crate) fn unpack(
    compressed: impl Read,
    directory: &Path,
    below: &[PathBuf],
    expected: Option<&Digest>,
    budget: &mut Budget,
) -> Result<u64, UnpackError> {
    let hasher = expected.map(Digest::hasher).unwrap_or_default();
    // The topmost layer determines the attributes of the image's root, so inherit them in case this layer
    // does not set any.
    let root = match below.first() {
        Some(below) => below.symlink_metadata().and_then(|metadata| Attributes::of(below, &metadata)),
        None => Ok(Attributes { mode: 0o755, ..Attributes::default() }),
    };
    root.and_then(|root| root.apply(directory, false)).map_err(resolver::write_error(directory))?;
    let mut content = Hashed { inner: Decompressor::new(compressed).map_err(UnpackError::Corrupt)?, hasher };
    let mut layer = Layer::new(directory, below, budget);
    let mut archive = TarReader::new(&mut content as &mut dyn Read);
    while let Some(entry) = archive.next_entry().map_err(UnpackError::Corrupt)? {
        layer.add(&entry, &mut archive)?;
    }
    let bytes = layer.finish()?;
    // Data after the last entry is part of the digest, and counts toward the size limit.
    loop {
        let mut rest = (&mut content).take(BUFFER_SIZE);
        let count = io::copy(&mut rest, &mut io::sink()).map_err(UnpackError::Corrupt)?;
        if count == 0 {
            break;
        }
        budget.take_bytes(count)?;
    }
    let found = content.hasher.finish();
    match expected {
        Some(expected) if *expected != found => {
            Err(UnpackError::Digest { expected: expected.clone(), found })
        }
        _ => Ok(bytes),
    }
}

/// A reader that computes the digest of the data that it reads.
struct Hashed<'a> {
    inner: Decompressor<'a>,
    hasher: Hasher,
}

impl Read for Hashed<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.hasher.update(buffer.get(..count).unwrap_or_default());
        Ok(count)
    }
}
