//! Which log a store belongs to. Messages do not say it, so a replica of another would mix its entries with ours.

use std::io::ErrorKind;

use libprocess::disk::Disk;

use crate::storage::{Storage, StorageError};

const FILE: &str = "identity";
const QUORUM: &str = "quorum";

/// Refuses the store of another log; one that is nobody's belongs to this one from now on.
pub(crate) fn claim(disk: &dyn Disk, wanted: &str) -> Result<(), StorageError> {
    match disk.read(FILE) {
        Ok(found) => {
            let found = String::from_utf8_lossy(&found).trim().to_owned();
            if found == wanted.trim() {
                return Ok(());
            }
            // A typing error at the first start binds nobody.
            if Storage::exists(disk)? {
                return Err(StorageError::Foreign { found, wanted: wanted.to_owned() });
            }
        }
        Err(error) if error.kind() == ErrorKind::NotFound => {}
        Err(error) => return Err(StorageError::disk("read", FILE)(error)),
    }
    disk.replace(FILE, format!("{wanted}\n").as_bytes()).map_err(StorageError::disk("write", FILE))
}

/// Refuses a smaller quorum than the store has had: it need not overlap with the others', and both would write a log of their own.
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
