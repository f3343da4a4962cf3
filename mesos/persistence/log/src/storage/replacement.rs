//! Replacement of a corrupt store with a new one that catches up from the other replicas.
//!
//! A crash must leave neither part of the old store, which would vote without knowing all its promises, nor
//! an empty store, which could start a new log. The new store is therefore written first under a temporary
//! name, and the old store is invalid while that file exists.

use libprocess::disk::Disk;
use mesos_paxos::{Metadata, Status};

use super::{Mark, StorageError, beginning, failed, name, segments};

/// Directory that the corrupt segments are moved to.
pub(crate) const CORRUPT_DIRECTORY: &str = "damaged";
/// Temporary name of the new store's first segment, until the old segments have been moved.
const RENEWED: &str = "renewed";

pub(crate) fn replace(disk: &dyn Disk) -> Result<(), StorageError> {
    let bytes = beginning(1, 1, 0, Metadata { status: Status::Recovering, promised: 0 }, 0);
    disk.replace(RENEWED, &bytes).map_err(StorageError::disk("write", RENEWED))?;
    finish(disk)
}

/// Completes a replacement, if one is in progress.
pub(crate) fn finish(disk: &dyn Disk) -> Result<(), StorageError> {
    if !disk.list("").map_err(StorageError::disk("list", "."))?.iter().any(|name| name == RENEWED) {
        return Ok(());
    }
    Mark::remove(disk)?;
    for segment in segments(disk)? {
        let moved = disk.rename(&name(segment), &format!("{CORRUPT_DIRECTORY}/{}", name(segment)));
        moved.and_then(|()| disk.sync_dir(CORRUPT_DIRECTORY)).map_err(failed("move aside", segment))?;
    }
    let named = disk.sync_dir("").and_then(|()| disk.rename(RENEWED, &name(1)));
    named.and_then(|()| disk.sync_dir("")).map_err(StorageError::disk("rename", RENEWED))
}
