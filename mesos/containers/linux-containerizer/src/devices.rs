//! The devices that a container receives as volumes: `BLOCK` disks, and CSI volumes with block access.

mod owners;

use std::io;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::isolator::Subject;
use crate::volumes::resolve_links;
pub(crate) use owners::DeviceOwners;

/// The file in a container's runtime directory that lists the devices of its CSI volumes.
const PUBLISHED: &str = "csi_devices";

/// A device node, or a regular file that is used in place of one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Device {
    /// The host path, which is not a symlink.
    pub(crate) path: PathBuf,
    pub(crate) read_only: bool,
}

impl Device {
    /// Returns the device that a volume's host path refers to, if any.
    pub(crate) fn at(path: &Path, read_only: bool) -> Option<Self> {
        let (path, metadata) = resolve_links(path).ok()??;
        (!metadata.is_dir()).then_some(Self { path, read_only })
    }
}

/// Checkpoints the devices of a container's CSI volumes.
pub(crate) fn checkpoint_published(subject: &Subject, devices: &[Device]) -> io::Result<()> {
    if devices.is_empty() { Ok(()) } else { subject.directory.write_json(PUBLISHED, &devices) }
}

/// Returns all of a container's devices.
pub(crate) fn of(subject: &Subject) -> io::Result<Vec<Device>> {
    let record = &subject.record;
    let mut devices: Vec<Device> = subject.directory.read_json(PUBLISHED)?.unwrap_or_default();
    let disks = record.volumes.iter();
    devices.extend(disks.filter_map(|disk| Device::at(&disk.directory, record.is_read_only(disk))));
    Ok(devices)
}
