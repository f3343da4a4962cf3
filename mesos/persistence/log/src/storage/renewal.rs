//! Giving up a damaged store for one that has to be filled from the other replicas.
//!
//! No crash may leave a part of the old store, which would vote without knowing all its promises, nor an empty one,
//! which could begin a new log. So the new one is there first, and as long as it has not its name, the old one is void.

use libprocess::disk::Disk;
use mesos_paxos::{Metadata, Status};

use super::{Mark, StorageError, beginning, failed, name, segments};

/// Where the damaged segments are kept.
pub(crate) const ASIDE: &str = "damaged";
/// The first segment of the new store, until the old ones are out of the way.
const RENEWED: &str = "renewed";

pub(crate) fn renew(disk: &dyn Disk) -> Result<(), StorageError> {
    let bytes = beginning(1, 1, 0, Metadata { status: Status::Recovering, promised: 0 }, 0);
    disk.replace(RENEWED, &bytes).map_err(StorageError::disk("write", RENEWED))?;
    finish(disk)
}

/// Ends a renewal, if one was begun.
pub(crate) fn finish(disk: &dyn Disk) -> Result<(), StorageError> {
    if !disk.list("").map_err(StorageError::disk("list", "."))?.iter().any(|name| name == RENEWED) {
        return Ok(());
    }
    Mark::remove(disk)?;
    for segment in segments(disk)? {
        let moved = disk.rename(&name(segment), &format!("{ASIDE}/{}", name(segment)));
        moved.and_then(|()| disk.sync_dir(ASIDE)).map_err(failed("move aside", segment))?;
    }
    let named = disk.sync_dir("").and_then(|()| disk.rename(RENEWED, &name(1)));
    named.and_then(|()| disk.sync_dir("")).map_err(StorageError::disk("rename", RENEWED))
}
