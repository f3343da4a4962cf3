//! Volume usage statistics.

use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::{fs, io};

use libprocess_grpc::Status;
use mesos_api::csi::v1::VolumeUsage;
use mesos_api::csi::v1::volume_usage::Unit;

use crate::store::failed;

/// Returns the byte and inode usage of a file system.
pub(crate) fn of_file_system(path: &Path) -> Result<Vec<VolumeUsage>, Status> {
    let stat = nix::sys::statvfs::statvfs(path).map_err(|error| failed("get the usage of", path, &error))?;
    let number = |value: u64| i64::try_from(value).unwrap_or(i64::MAX);
    let unit = stat.fragment_size();
    let bytes = |blocks: u64| number(blocks.saturating_mul(unit));
    let (blocks, free) = (stat.blocks(), stat.blocks_free());
    let (files, files_free) = (stat.files(), stat.files_free());
    Ok(vec![
        VolumeUsage {
            available: bytes(stat.blocks_available()),
            total: bytes(blocks),
            used: bytes(blocks.saturating_sub(free)),
            unit: Unit::Bytes.into(),
        },
        VolumeUsage {
            available: number(files_free),
            total: number(files),
            used: number(files.saturating_sub(files_free)),
            unit: Unit::Inodes.into(),
        },
    ])
}

/// Returns the byte and inode usage of a directory, relative to the volume's capacity.
pub(crate) fn of_directory(path: &Path, capacity: i64) -> Result<Vec<VolumeUsage>, Status> {
    let (used, files) = sum(path).map_err(|error| failed("get the usage of", path, &error))?;
    let available = capacity.saturating_sub(used).max(0);
    Ok(vec![
        VolumeUsage { available, total: capacity, used, unit: Unit::Bytes.into() },
        VolumeUsage { used: files, unit: Unit::Inodes.into(), ..VolumeUsage::default() },
    ])
}

/// Returns the disk usage in bytes and the number of files under a directory. Tolerates concurrent creation
/// and deletion of files.
pub(crate) fn sum(root: &Path) -> io::Result<(i64, i64)> {
    let (mut bytes, mut files) = (0_i64, 0_i64);
    let mut directories: Vec<PathBuf> = vec![root.to_owned()];
    while let Some(directory) = directories.pop() {
        let entries = match fs::read_dir(&directory) {
            Err(error) if error.kind() == io::ErrorKind::NotFound && directory != root => continue,
            entries => entries?,
        };
        for entry in entries {
            let entry = entry?;
            let Ok(found) = entry.metadata() else { continue };
            bytes =
                bytes.saturating_add(i64::try_from(found.blocks().saturating_mul(512)).unwrap_or(i64::MAX));
            files += 1;
            if found.is_dir() {
                directories.push(entry.path());
            }
        }
    }
    Ok((bytes, files))
}
