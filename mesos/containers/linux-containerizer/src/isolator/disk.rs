//! The disk quotas of a container, and the isolators for them.

pub(super) mod xfs;

use std::path::{Path, PathBuf};

use mesos_api::footprint::bytes_of;
use mesos_api::v1::resource::disk_info::source;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{DiskStatistics, Resource, ResourceStatistics};
use stout::Bytes;

use super::{BoxError, Isolator};
use crate::Termination;
use crate::isolation::IsolationOptions;
use crate::runtime::Record;

/// `disk/du`. The containerizer measures every container, so it has nothing to add.
struct Du;

impl Isolator for Du {}

pub(super) fn du(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Du))
}

/// The disk quota of a directory.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Quota {
    pub(crate) directory: PathBuf,
    pub(crate) is_sandbox: bool,
    bytes: u64,
    pub(crate) resources: Vec<Resource>,
}

/// Returns the quotas of the sandbox and volumes for which the container has disk resources.
pub(crate) fn quotas(record: &Record) -> Vec<Quota> {
    let mut found: Vec<Quota> = Vec::new();
    for resource in record.resources.iter().filter(|resource| resource.name == "disk") {
        let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
        // A device has no files to measure, and its size is not available to the sandbox.
        if source.is_some_and(|source| source.r#type() == source::Type::Block) {
            continue;
        }
        let path =
            resource.disk.as_ref().and_then(|disk| disk.volume.as_ref()).map(|volume| &volume.container_path);
        let volume = path.and_then(|path| {
            let volume = record.volumes.iter().find(|volume| volume.path == Path::new(path))?;
            Some(volume.directory.clone())
        });
        // A volume without a directory on this host cannot be measured.
        let directory = match (path, volume) {
            (Some(_), None) => continue,
            (_, volume) => volume.unwrap_or_else(|| record.directory.clone()),
        };
        let bytes = bytes_of([resource]);
        match found.iter_mut().find(|quota| quota.directory == directory) {
            Some(quota) => {
                quota.bytes = quota.bytes.saturating_add(bytes);
                quota.resources.push(resource.clone());
            }
            None => found.push(Quota {
                directory,
                is_sandbox: path.is_none(),
                bytes,
                resources: vec![resource.clone()],
            }),
        }
    }
    found
}

impl Quota {
    /// Returns whether this is a `MOUNT` disk, whose filesystem size enforces the quota.
    fn is_mounted(&self) -> bool {
        let source = |resource: &Resource| resource.disk.as_ref()?.source.clone();
        self.resources.iter().filter_map(source).any(|source| source.r#type() == source::Type::Mount)
    }

    pub(crate) fn report(&self, used_bytes: Option<u64>, statistics: &mut ResourceStatistics) {
        let disk = self.resources.first().and_then(|resource| resource.disk.as_ref());
        let source = disk.and_then(|disk| disk.source.clone());
        let persistence = disk.and_then(|disk| disk.persistence.clone());
        let limit_bytes = Some(self.bytes);
        if self.is_sandbox {
            statistics.disk_limit_bytes = limit_bytes;
            statistics.disk_used_bytes = used_bytes;
        }
        statistics.disk_statistics.push(DiskStatistics { source, persistence, limit_bytes, used_bytes });
    }

    fn limitation(&self, used: u64) -> Termination {
        let (used, bytes) = (Bytes(used), Bytes(self.bytes));
        let message = format!("Disk usage ({used}) exceeds quota ({bytes})");
        Termination::limited(Reason::ContainerLimitationDisk, message, self.resources.clone())
    }
}
