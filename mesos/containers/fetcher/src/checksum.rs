//! Checksum verification. The Mesos `URI` message has no checksum field, so the checksum is given in the
//! URI's fragment, which is never sent to the server.

use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::path::Path;

use sha2::{Digest, Sha256, Sha512};

use crate::error::ItemError;

const BUFFER_SIZE: usize = 256 * 1024;

/// A digest in lowercase hexadecimal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Checksum {
    Sha256(String),
    Sha512(String),
}

impl Checksum {
    /// Splits the checksum fragment, if any, from a URI.
    pub(crate) fn split(uri: &str) -> Result<(&str, Option<Self>), String> {
        let Some((rest, fragment)) = uri.rsplit_once('#') else { return Ok((uri, None)) };
        match fragment.to_ascii_lowercase().split_once('=') {
            Some(("sha256", text)) => Ok((rest, Some(Self::Sha256(digits(text, 64)?)))),
            Some(("sha512", text)) => Ok((rest, Some(Self::Sha512(digits(text, 128)?)))),
            _ => Ok((uri, None)),
        }
    }

    /// Verifies the file at `path` against this checksum.
    pub(crate) fn verify(&self, path: &Path) -> Result<(), ItemError> {
        let (expected, found) = match self {
            Self::Sha256(expected) => (expected, digest::<Sha256>(path)),
            Self::Sha512(expected) => (expected, digest::<Sha512>(path)),
        };
        match found {
            Ok(found) if found == *expected => Ok(()),
            Ok(found) => Err(ItemError::ChecksumMismatch { expected: expected.clone(), found }),
            Err(error) => Err(ItemError::ComputeChecksum(error)),
        }
    }
}

fn digits(text: &str, count: usize) -> Result<String, String> {
    if text.len() != count || !text.bytes().all(|byte| byte.is_ascii_hexdigit()) {
        return Err(format!("invalid checksum: expected {count} hexadecimal digits"));
    }
    Ok(text.to_owned())
}

fn digest<D: Digest>(path: &Path) -> io::Result<String> {
    let mut file = BufReader::with_capacity(BUFFER_SIZE, File::open(path)?);
    let mut hasher = D::new();
    while !file.fill_buf()?.is_empty() {
        hasher.update(file.buffer());
        file.consume(file.buffer().len());
    }
    Ok(hexadecimal(&hasher.finalize()))
}

pub(crate) fn hexadecimal(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}
