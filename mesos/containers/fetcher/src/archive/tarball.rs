//! Tar archives.

use std::io::Read;

use mesos_archive::{EntryKind, TarReader};

use super::destination::{Attributes, Destination, rejected};
use super::{ArchiveError, corrupt};

pub(super) fn unpack(stream: &mut dyn Read, destination: &mut Destination) -> Result<(), ArchiveError> {
    let mut archive = TarReader::new(stream);
    while let Some(entry) = archive.next_entry().map_err(corrupt)? {
        destination.count_bytes(entry.size)?;
        let owner = match (destination.restores, u32::try_from(entry.uid), u32::try_from(entry.gid)) {
            (false, ..) => None,
            (true, Ok(user), Ok(group)) => Some((user, group)),
            (true, ..) => return Err(rejected(&entry.path, "the user or group ID is too large")),
        };
        let (name, attributes) =
            (&entry.path, Attributes { mode: entry.mode, modified: Some(entry.modified), owner });
        match entry.kind {
            EntryKind::File => destination.counted_file(name, |file| archive.copy_to(file), attributes),
            EntryKind::Directory => destination.directory(name, attributes),
            EntryKind::Symlink => destination.symlink(name, &entry.link_target, attributes),
            EntryKind::HardLink => destination.hard_link(name, &entry.link_target),
            EntryKind::Fifo => destination.fifo(name, attributes),
            EntryKind::Device => Err(rejected(name, "device nodes are not supported")),
        }?;
    }
    Ok(())
}
