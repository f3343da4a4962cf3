//! What a container occupies on an agent's disks.

use std::iter::Sum;
use std::path::PathBuf;

use crate::v1::resource::disk_info::source;
use crate::v1::{ContainerId, Resource};

/// An amount of both things that a file system can run out of.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Footprint {
    /// The size of the blocks.
    pub bytes: u64,
    /// The number of files, directories and links.
    pub inodes: u64,
}

impl Sum for Footprint {
    fn sum<I: Iterator<Item = Self>>(parts: I) -> Self {
        parts.fold(Self::default(), |sum, part| Self {
            bytes: sum.bytes.saturating_add(part.bytes),
            inodes: sum.inodes.saturating_add(part.inodes),
        })
    }
}

/// The measured files of a root container and of those nested in it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct DiskUsage {
    /// Whether the container was launched by a release that did not enforce sizes.
    pub is_inherited: bool,
    /// The disk resources that are not volumes.
    pub resources: Vec<Resource>,
    /// Its own sandbox, and what it has written to its image.
    pub own: Footprint,
    /// The same for each of its children, with their descendants.
    pub nested: Vec<(ContainerId, Footprint)>,
    /// Its persistent volumes.
    pub volumes: Vec<VolumeUsage>,
}

impl DiskUsage {
    /// Returns everything but the volumes.
    #[must_use]
    pub fn sandboxes(&self) -> Footprint {
        self.nested.iter().map(|(_, used)| *used).chain([self.own]).sum()
    }
}

/// The measured files of a persistent volume.
#[derive(Debug, Clone, PartialEq)]
pub struct VolumeUsage {
    /// The volume.
    pub resource: Resource,
    /// Its directory on the host.
    pub directory: PathBuf,
    /// Its files. They have no inodes here if they did not have to be counted.
    pub used: Footprint,
}

/// Returns whether a resource is disk space for the sandbox, and not a volume or a device.
#[must_use]
pub fn is_for_sandbox(resource: &Resource) -> bool {
    let is_separate = resource.disk.as_ref().is_some_and(|disk| {
        disk.volume.is_some() || disk.source.as_ref().is_some_and(|it| it.r#type() == source::Type::Block)
    });
    resource.name == "disk" && !is_separate
}

/// Returns the total size of disk resources in bytes.
pub fn bytes_of<'a>(disks: impl IntoIterator<Item = &'a Resource>) -> u64 {
    let megabytes: f64 = disks.into_iter().filter_map(|disk| disk.scalar.as_ref()).map(|it| it.value).sum();
    (megabytes.max(0.0) * f64::from(1 << 20)) as u64
}
