//! Unpacking layers.
//!
//! A layer is an archive that somebody on the internet has made, and is unpacked by root. So no name of it is
//! taken as a path: each part is looked up in the layer and in those below it, links are followed by us and
//! end at the root of the image, and what is then written lies in directories that were found to be ones.

mod layer;
mod place;
#[cfg(test)]
mod tests;

use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};

use flate2::bufread::MultiGzDecoder;
use mesos_images::Digest;
use mesos_images::digest::Hasher;
use serde::{Deserialize, Serialize};
use tar::Archive;

use crate::attributes::Attributes;
use layer::Layer;

const BUFFER_SIZE: usize = 64 * 1024;

const GZIP: &[u8] = &[0x1f, 0x8b];
const ZSTD: &[u8] = &[0x28, 0xb5, 0x2f, 0xfd];

/// Why a layer was not unpacked.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub(crate) enum UnpackError {
    /// An entry would land outside of the image, or makes no sense.
    #[error("refused entry '{entry}' of a layer: {problem}")]
    Refused { entry: String, problem: &'static str },
    /// The layer is no archive, or is cut short.
    #[error("a layer is neither tar, gzip nor zstd, or damaged: {0}")]
    Damaged(io::Error),
    /// A file could not be written.
    #[error("cannot write {}: {cause}", path.display())]
    Write { path: PathBuf, cause: io::Error },
    /// There is more in the image than may be.
    #[error("the image unpacks to more than {0}")]
    TooLarge(String),
    /// What was unpacked is not what the image's configuration names.
    #[error("a layer holds {found}, and the image says {expected}")]
    Digest { expected: Digest, found: Digest },
}

/// How much one image may unpack to.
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

    fn take_bytes(&mut self, count: usize) -> Result<(), UnpackError> {
        self.bytes = self.bytes.saturating_add(count as u64);
        match self.bytes > self.bytes_max {
            true => Err(UnpackError::TooLarge(format!("{} bytes", self.bytes_max))),
            false => Ok(()),
        }
    }
}

/// Unpacks a layer into `directory`, which must be empty, and returns the bytes of its files. `below` are the
/// layers that it lies on, the highest first.
///
/// What the archive is packed with is found out from its first bytes. Devices are left out: a container gets
/// those that it may use from elsewhere.
pub(crate) fn unpack(
    packed: impl Read,
    directory: &Path,
    below: &[PathBuf],
    expected: Option<&Digest>,
    budget: &mut Budget,
) -> Result<u64, UnpackError> {
    let hasher = expected.map(Digest::hasher).unwrap_or_default();
    // An image looks at its root as its topmost layer says, be it by saying nothing.
    let root = match below.first() {
        Some(below) => below.symlink_metadata().and_then(|metadata| Attributes::of(below, &metadata)),
        None => Ok(Attributes { mode: 0o755, ..Attributes::default() }),
    };
    root.and_then(|root| root.apply(directory, false)).map_err(place::write_error(directory))?;
    let mut content = Hashed { inner: decompress(packed)?, hasher };
    let mut layer = Layer::new(directory, below, budget);
    let mut archive = Archive::new(&mut content);
    for entry in archive.entries().map_err(UnpackError::Damaged)? {
        layer.add(entry.map_err(UnpackError::Damaged)?)?;
    }
    let bytes = layer.finish()?;
    // What follows the last entry belongs to the digest, too, and must not go on forever.
    loop {
        let mut rest = (&mut content).take(BUFFER_SIZE as u64);
        let count = io::copy(&mut rest, &mut io::sink()).map_err(UnpackError::Damaged)?;
        if count == 0 {
            break;
        }
        budget.take_bytes(count as usize)?;
    }
    let found = content.hasher.finish();
    match expected {
        Some(expected) if *expected != found => {
            Err(UnpackError::Digest { expected: expected.clone(), found })
        }
        _ => Ok(bytes),
    }
}

fn decompress<'a>(packed: impl Read + 'a) -> Result<Box<dyn Read + 'a>, UnpackError> {
    let mut packed = BufReader::with_capacity(BUFFER_SIZE, packed);
    let start = packed.fill_buf().map_err(UnpackError::Damaged)?;
    let (gzip, zstd) = (start.starts_with(GZIP), start.starts_with(ZSTD));
    Ok(match (gzip, zstd) {
        (true, _) => Box::new(MultiGzDecoder::new(packed)),
        (_, true) => Box::new(zstd::Decoder::with_buffer(packed).map_err(UnpackError::Damaged)?),
        _ => Box::new(packed),
    })
}

/// Works out the digest of what is read through it.
struct Hashed<'a> {
    inner: Box<dyn Read + 'a>,
    hasher: Hasher,
}

impl Read for Hashed<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let count = self.inner.read(buffer)?;
        self.hasher.update(buffer.get(..count).unwrap_or_default());
        Ok(count)
    }
}
