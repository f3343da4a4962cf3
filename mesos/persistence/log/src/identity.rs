//! Checks that a store belongs to this log. Messages do not identify their log, so a replica of another log
//! would mix its entries into this one.

use std::io::ErrorKind;

use libprocess::disk::Disk;

use crate::storage::{Storage, StorageError};

const FILE: &str = "identity";
const QUORUM: &str = "quorum";

/// Rejects a store that belongs to another log. A store without an identity is assigned `wanted`.
pub(crate) fn claim(disk: &dyn Disk, wanted: &str) -> Result<(), StorageError> {
    match disk.read(FILE) {
        Ok(found) => {
            let found = String::from_utf8_lossy(&found).trim().to_owned();
            if found == wanted.trim() {
                return Ok(());
            }
            // Until the store has data, the identity can be changed, so a typo at the first start is
            // harmless.
            if Storage::exists(disk)? {
                return Err(StorageError::Foreign { found, wanted: wanted.to_owned() });
            }
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Err(error) => return Err(StorageError::disk("read", FILE)(error)),
    }
    disk.replace(FILE, format!("{wanted}\n").as_bytes()).map_err(StorageError::disk("write", FILE))
}

/// Rejects a smaller quorum than the store was used with. It might not overlap with the other replicas'
/// quorums, and the log would diverge.
pub(crate) fn keep_quorum(disk: &dyn Disk, wanted: usize) -> Result<(), StorageError> {
    let found = match disk.read(QUORUM) {
        Ok(text) => String::from_utf8_lossy(&text).trim().parse().unwrap_or(1),
        Err(error) if error.kind() == ErrorKind::NotFound => 1,
        Err(error) => return Err(StorageError::disk("read", QUORUM)(error)),
    };
    if found == wanted {
        return Ok(());
    }
    if wanted < found && Storage::exists(disk)? {
        return Err(StorageError::SmallerQuorum { found, wanted });
    }
    disk.replace(QUORUM, format!("{wanted}\n").as_bytes()).map_err(StorageError::disk("write", QUORUM))
}
