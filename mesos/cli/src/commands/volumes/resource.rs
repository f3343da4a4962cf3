//! Volumes as the master represents them: disk resources.

use mesos_api::v1::Resource;
use mesos_api::v1::resource::disk_info::source::Type;
use stout::Bytes;

/// Returns the name of a volume.
pub(in crate::commands) fn name(resource: &Resource) -> Option<&str> {
    if let Some(persistence) = &resource.disk.as_ref()?.persistence {
        return Some(&persistence.id);
    }
    let labels = &resource.reservations.last().filter(|_| is_block(resource))?.labels.as_ref()?.labels;
    labels.iter().find(|label| label.key == mesos_resources::Resource::VOLUME_NAME_LABEL)?.value.as_deref()
}

/// Returns the CSI volume ID of a disk.
pub(in crate::commands) fn id(resource: &Resource) -> Option<&str> {
    resource.disk.as_ref()?.source.as_ref()?.id.as_deref()
}

/// Returns whether `text` is the name or the CSI volume ID of a disk.
pub(in crate::commands) fn is_named(resource: &Resource, text: &str) -> bool {
    name(resource) == Some(text) || id(resource) == Some(text)
}

/// Returns whether a task can attach the resource: it is a persistent volume or a block device.
pub(in crate::commands) fn is_attachable(resource: &Resource) -> bool {
    is_block(resource) || resource.disk.as_ref().is_some_and(|disk| disk.persistence.is_some())
}

fn is_block(resource: &Resource) -> bool {
    let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
    source.is_some_and(|source| source.r#type() == Type::Block)
}

/// Returns the role that a resource is reserved for, or `*`.
pub(in crate::commands) fn role(resource: &Resource) -> &str {
    resource.reservations.last().map_or("*", |last| last.role())
}

/// Converts a size to the unit of disk resources.
pub(super) fn megabytes(bytes: u64) -> f64 {
    bytes as f64 / Bytes::megabytes(1).0 as f64
}
