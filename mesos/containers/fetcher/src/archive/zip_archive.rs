//! Zip archives.

use std::fs::File;
use std::io::{BufReader, Read};
use std::time::{Duration, SystemTime};

use zip::read::ZipFile;
use zip::{DateTime, ExtraField, System, ZipArchive};

use super::destination::{Attributes, Destination, rejected};
use super::{ArchiveError, corrupt};

/// Maximum length of a symbolic link target, matching the limit of operating systems that have one.
const LINK_SIZE_MAX: u64 = 4096;

pub(super) fn unpack(file: File, destination: &mut Destination) -> Result<(), ArchiveError> {
    let mut archive = ZipArchive::new(BufReader::new(file)).map_err(corrupt)?;
    for index in 0..archive.len() {
        unpack_entry(archive.by_index(index).map_err(corrupt)?, destination)?;
    }
    Ok(())
}

fn unpack_entry<R: Read>(
    mut entry: ZipFile<'_, R>,
    destination: &mut Destination,
) -> Result<(), ArchiveError> {
    // Many programs write UTF-8 names without setting the UTF-8 flag, in which case the format specifies the
    // DOS code page. Unix programs write the bytes of the file name.
    let mut name = if entry.system() == System::Unix || str::from_utf8(entry.name_raw()).is_ok() {
        entry.name_raw().to_vec()
    } else {
        entry.name().map_err(corrupt)?.into_owned().into_bytes()
    };
    // Some Windows programs use their own path separator.
    if entry.system() == System::Dos && !name.contains(&b'/') {
        name.iter_mut().filter(|byte| **byte == b'\\').for_each(|byte| *byte = b'/');
    }
    let is_directory = name.ends_with(b"/");
    let mode = match entry.unix_mode() {
        Some(mode) if entry.system() != System::Dos => mode,
        _ if is_directory => 0o755,
        mode => mode.map_or(0o644, |mode| mode & 0o755),
    };
    let attributes = Attributes { mode, modified: modified(&entry), owner: None };
    if entry.is_symlink() {
        let mut target = Vec::new();
        (&mut entry).take(LINK_SIZE_MAX + 1).read_to_end(&mut target).map_err(corrupt)?;
        if target.len() as u64 > LINK_SIZE_MAX {
            return Err(rejected(&name, "the link target is too long"));
        }
        destination.symlink(&name, &target, attributes)
    } else if is_directory {
        destination.directory(&name, attributes)
    } else {
        destination.file(&name, &mut entry, attributes)
    }
}

fn modified<R: Read>(entry: &ZipFile<'_, R>) -> Option<SystemTime> {
    let exact = entry.extra_data_fields().find_map(|field| match field {
        ExtraField::ExtendedTimestamp(times) => times.mod_time(),
        _ => None,
    });
    // The highest bit can also mean a time before 1970. The MS-DOS time tells which.
    let is_late = entry.last_modified().is_some_and(|time| time.year() >= 2038);
    let exact = exact.filter(|seconds| is_late || i32::try_from(*seconds).is_ok());
    let seconds = exact.map(u64::from).or_else(|| entry.last_modified().map(unix_seconds))?;
    Some(SystemTime::UNIX_EPOCH + Duration::from_secs(seconds))
}

/// Converts an MS-DOS time, which has no time zone, as UTC.
fn unix_seconds(time: DateTime) -> u64 {
    /// Days from March 1 of the year 0 to the Unix epoch.
    const EPOCH_DAY: u64 = 719_468;
    // In years that start in March, the leap day comes last.
    let year = u64::from(time.year()) - u64::from(time.month() < 3);
    let month = (u64::from(time.month()) + 9) % 12;
    let days =
        year * 365 + year / 4 - year / 100 + year / 400 + (153 * month + 2) / 5 + u64::from(time.day());
    let hours = (days - 1 - EPOCH_DAY) * 24 + u64::from(time.hour());
    (hours * 60 + u64::from(time.minute())) * 60 + u64::from(time.second())
}
