//! Zip archives.

use std::fs::File;
use std::io::{BufReader, Read};

use zip::ZipArchive;
use zip::read::ZipFile;

use super::ArchiveError;
use super::destination::{Destination, rejected};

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
    // DOS code page.
    let name = match str::from_utf8(entry.name_raw()) {
        Ok(name) => name.as_bytes().to_vec(),
        Err(_) => entry.name().map_err(corrupt)?.into_owned().into_bytes(),
    };
    let mode = entry.unix_mode();
    if entry.is_symlink() {
        let mut target = Vec::new();
        (&mut entry)
            .take(LINK_SIZE_MAX + 1)
            .read_to_end(&mut target)
            .map_err(|error| ArchiveError::Corrupt(error.to_string()))?;
        if target.len() as u64 > LINK_SIZE_MAX {
            return Err(rejected(&name, "the link target is too long"));
        }
        destination.symlink(&name, &target)
    } else if entry.is_dir() {
        destination.directory(&name, mode)
    } else {
        destination.file(&name, &mut entry, mode.unwrap_or(0o644), None)
    }
}

fn corrupt(error: zip::result::ZipError) -> ArchiveError {
    ArchiveError::Corrupt(error.to_string())
}
