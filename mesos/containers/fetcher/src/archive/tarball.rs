//! Tar archives.

use std::io::Read;
use std::time::{Duration, SystemTime};

use tar::{Archive, Entry, EntryType};

use super::destination::{Destination, rejected};
use super::{ArchiveError, corrupt};

pub(super) fn unpack(stream: &mut dyn Read, destination: &mut Destination) -> Result<(), ArchiveError> {
    let mut archive = Archive::new(stream);
    for entry in archive.entries().map_err(corrupt)? {
        unpack_entry(entry.map_err(corrupt)?, destination)?;
    }
    Ok(())
}

fn unpack_entry<R: Read>(mut entry: Entry<'_, R>, destination: &mut Destination) -> Result<(), ArchiveError> {
    let name = entry.path_bytes().into_owned();
    let mode = entry.header().mode().map_err(corrupt)?;
    match entry.header().entry_type() {
        EntryType::Regular | EntryType::Continuous | EntryType::GNUSparse => {
            let modified = entry.header().mtime().ok();
            let modified =
                modified.and_then(|seconds| SystemTime::UNIX_EPOCH.checked_add(Duration::from_secs(seconds)));
            destination.file(&name, &mut entry, mode, modified)
        }
        EntryType::Directory => destination.directory(&name, Some(mode)),
        EntryType::Symlink => {
            let target = entry.link_name_bytes().map(|target| target.into_owned()).unwrap_or_default();
            destination.symlink(&name, &target)
        }
        EntryType::Link => {
            let target = entry.link_name_bytes().map(|target| target.into_owned()).unwrap_or_default();
            destination.hard_link(&name, &target)
        }
        EntryType::XGlobalHeader => Ok(()),
        EntryType::Char | EntryType::Block | EntryType::Fifo => {
            Err(rejected(&name, "device nodes and FIFOs are not supported"))
        }
        _ => Err(rejected(&name, "unknown entry type")),
    }
}
