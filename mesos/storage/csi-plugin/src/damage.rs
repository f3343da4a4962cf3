//! Volumes and snapshots whose records cannot be read.

use std::path::PathBuf;

use libprocess_grpc::Status;
use mesos_api::csi::v1;

use crate::options::Backing;

/// A volume or snapshot that is set aside with its data, because neither its record nor the copy can be read.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Damage {
    /// The CSI ID.
    pub id: String,
    /// The directory of its record and its data.
    pub directory: PathBuf,
    /// The cause, the path of the data and the remedy, for people.
    pub message: String,
    pub(crate) serial: u64,
    pub(crate) backing: Backing,
    /// The size of its image, or what its directory uses, in bytes.
    pub(crate) size: i64,
}

impl Damage {
    /// Returns the response to a call that needs the record. `NOT_FOUND` would mean that the data is gone.
    pub(crate) fn status(&self) -> Status {
        Status::failed_precondition(self.message.clone())
    }

    /// Describes the volume as far as its data does. A capacity of 0 is unknown.
    pub(crate) fn write(&self, topology: v1::Topology) -> v1::Volume {
        v1::Volume {
            capacity_bytes: if self.backing == Backing::Image { self.size } else { 0 },
            volume_id: self.id.clone(),
            volume_context: crate::record::context(self.backing),
            content_source: None,
            accessible_topology: vec![topology],
        }
    }
}
