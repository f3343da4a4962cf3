//! The durable length of a store, recorded in a separate file because a segment cannot reveal the loss of its
//! own tail.
//!
//! The file is never synced. After a crash, it either holds an earlier valid mark or fails its checksum.

use std::io::{self, ErrorKind};

use libprocess::disk::Disk;

use super::StorageError;

const FILE: &str = "durable";

/// A location in a store.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Mark {
    pub(super) segment: u64,
    pub(super) offset: u64,
}

impl Mark {
    /// Reads the mark from a disk. Returns the start of the store if there is no valid mark.
    pub(super) fn read(disk: &dyn Disk) -> Result<Self, StorageError> {
        match disk.read(FILE) {
            Ok(bytes) => Ok(Self::parse(&bytes).unwrap_or_default()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Self::default()),
            Err(error) => Err(StorageError::disk("read", FILE)(error)),
        }
    }

    pub(super) fn write(self, disk: &dyn Disk) -> io::Result<()> {
        match disk.write_at(FILE, 0, &self.bytes()) {
            Err(error) if error.kind() == ErrorKind::NotFound => disk.write(FILE, &self.bytes()),
            written => written,
        }
    }

    /// Durably removes the mark, before another store replaces this one.
    pub(crate) fn remove(disk: &dyn Disk) -> Result<(), StorageError> {
        match disk.remove(FILE).and_then(|()| disk.sync_dir("")) {
            Err(error) if error.kind() != ErrorKind::NotFound => {
                Err(StorageError::disk("remove", FILE)(error))
            }
            _ => Ok(()),
        }
    }

    fn bytes(self) -> Vec<u8> {
        let mut bytes = [self.segment.to_le_bytes(), self.offset.to_le_bytes()].concat();
        bytes.extend(crc32fast::hash(&bytes).to_le_bytes());
        bytes
    }

    fn parse(bytes: &[u8]) -> Option<Self> {
        let (segment, rest) = bytes.split_first_chunk()?;
        let mark =
            Self { segment: u64::from_le_bytes(*segment), offset: u64::from_le_bytes(*rest.first_chunk()?) };
        bytes.starts_with(&mark.bytes()).then_some(mark)
    }
}
