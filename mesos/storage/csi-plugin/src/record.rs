//! The persistent records of volumes and snapshots.

use std::collections::BTreeMap;

use libprocess_grpc::Status;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessType, MountVolume};
use mesos_api::csi::v1::volume_content_source::{SnapshotSource, Type as SourceType, VolumeSource};
use mesos_api::csi::v1::{self, VolumeContentSource};
use serde::{Deserialize, Serialize};

use crate::options::Backing;

/// The record of a volume.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Volume {
    pub(crate) id: String,
    /// The creation sequence number, which orders list pages.
    pub(crate) serial: u64,
    /// The name from the `CreateVolume` request.
    pub(crate) name: String,
    /// The capacity in bytes.
    pub(crate) capacity: i64,
    pub(crate) backing: Backing,
    pub(crate) parameters: BTreeMap<String, String>,
    pub(crate) source: Option<Source>,
    /// The file system type of an image, once it is formatted.
    pub(crate) fs_type: Option<String>,
    /// Set if the controller has published the volume to this node.
    pub(crate) attached: Option<Attached>,
    pub(crate) staged: Option<Staged>,
    /// The publications on this node, by target path.
    pub(crate) published: BTreeMap<String, Attached>,
}

/// The source of a volume's initial content.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Source {
    Snapshot(String),
    Volume(String),
}

/// The capability and read-only flag with which a volume is published.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attached {
    pub(crate) usage: Capability,
    pub(crate) readonly: bool,
}

/// The path and capability with which a volume is staged.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Staged {
    pub(crate) path: String,
    pub(crate) usage: Capability,
}

/// The record of a snapshot.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    pub(crate) id: String,
    pub(crate) serial: u64,
    pub(crate) name: String,
    /// The ID of the source volume.
    pub(crate) volume: String,
    /// The size of the source volume, in bytes.
    pub(crate) size: i64,
    pub(crate) backing: Backing,
    pub(crate) fs_type: Option<String>,
    /// The creation time, in seconds since the Unix epoch.
    pub(crate) created: i64,
}

/// A validated volume capability.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Capability {
    pub(crate) access: Access,
    /// Whether the volume may be published for writing at several paths on the node.
    pub(crate) shared: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Access {
    Block,
    Mount { fs_type: String, flags: Vec<String> },
}

impl Access {
    pub(crate) fn is_block(&self) -> bool {
        *self == Self::Block
    }
}

/// The file system types supported for images.
pub(crate) const FILE_SYSTEMS: [&str; 3] = ["ext4", "ext3", "xfs"];

impl Capability {
    /// Parses and validates a volume capability.
    pub(crate) fn read(capability: &v1::VolumeCapability) -> Result<Self, Status> {
        let invalid = |text: String| Status::invalid_argument(text);
        let mode = capability.access_mode.as_ref().map_or(Mode::Unknown, |mode| mode.mode());
        let shared = match mode {
            Mode::SingleNodeWriter | Mode::SingleNodeReaderOnly | Mode::SingleNodeSingleWriter => false,
            Mode::SingleNodeMultiWriter => true,
            Mode::Unknown => return Err(invalid("'access_mode' is missing or unknown".into())),
            Mode::MultiNodeReaderOnly | Mode::MultiNodeSingleWriter | Mode::MultiNodeMultiWriter => {
                return Err(invalid(
                    "multi-node access modes are not supported for node-local volumes".into(),
                ));
            }
        };
        let access = match &capability.access_type {
            None => return Err(invalid("'access_type' is required: set 'block' or 'mount'".into())),
            Some(AccessType::Block(_)) => Access::Block,
            Some(AccessType::Mount(MountVolume { fs_type, mount_flags, volume_mount_group })) => {
                if !fs_type.is_empty() && !FILE_SYSTEMS.contains(&fs_type.as_str()) {
                    return Err(invalid(format!(
                        "unsupported 'fs_type' '{fs_type}': expected one of {}",
                        FILE_SYSTEMS.join(", ")
                    )));
                }
                if !volume_mount_group.is_empty() {
                    return Err(invalid("'volume_mount_group' is not supported".into()));
                }
                Access::Mount { fs_type: fs_type.clone(), flags: mount_flags.clone() }
            }
        };
        Ok(Self { access, shared })
    }

    /// Checks that volumes with this backing support the capability.
    pub(crate) fn fits(&self, backing: Backing) -> Result<(), String> {
        match (&self.access, backing) {
            (Access::Block, Backing::Directory) => {
                Err("directory volumes do not support block access".into())
            }
            (Access::Mount { fs_type, .. }, Backing::Directory) if !fs_type.is_empty() => {
                Err("directory volumes do not support 'fs_type': omit it or use an image volume".into())
            }
            _ => Ok(()),
        }
    }
}

impl Source {
    pub(crate) fn read(source: Option<&VolumeContentSource>) -> Result<Option<Self>, Status> {
        let Some(source) = source else { return Ok(None) };
        let missing = |field| Err(Status::invalid_argument(format!("'{field}' is required")));
        match &source.r#type {
            Some(SourceType::Snapshot(SnapshotSource { snapshot_id })) if snapshot_id.is_empty() => {
                missing("volume_content_source.snapshot.snapshot_id")
            }
            Some(SourceType::Volume(VolumeSource { volume_id })) if volume_id.is_empty() => {
                missing("volume_content_source.volume.volume_id")
            }
            Some(SourceType::Snapshot(source)) => Ok(Some(Self::Snapshot(source.snapshot_id.clone()))),
            Some(SourceType::Volume(source)) => Ok(Some(Self::Volume(source.volume_id.clone()))),
            None => missing("volume_content_source.type"),
        }
    }

    fn write(&self) -> VolumeContentSource {
        let r#type = match self {
            Self::Snapshot(id) => SourceType::Snapshot(SnapshotSource { snapshot_id: id.clone() }),
            Self::Volume(id) => SourceType::Volume(VolumeSource { volume_id: id.clone() }),
        };
        VolumeContentSource { r#type: Some(r#type) }
    }
}

impl Volume {
    /// Returns whether the volume is attached, staged or published on this node.
    pub(crate) fn is_in_use(&self) -> bool {
        self.attached.is_some() || self.staged.is_some() || !self.published.is_empty()
    }

    /// Converts the record to a CSI `Volume` message.
    pub(crate) fn write(&self, topology: v1::Topology) -> v1::Volume {
        v1::Volume {
            capacity_bytes: self.capacity,
            volume_id: self.id.clone(),
            volume_context: context(self.backing),
            content_source: self.source.as_ref().map(Source::write),
            accessible_topology: vec![topology],
        }
    }
}

/// Returns the CSI context of a volume.
pub(crate) fn context(backing: Backing) -> BTreeMap<String, String> {
    [("backing".to_owned(), backing.to_string())].into()
}

impl Snapshot {
    /// Converts the record to a CSI `Snapshot` message.
    pub(crate) fn write(&self) -> v1::Snapshot {
        v1::Snapshot {
            size_bytes: self.size,
            snapshot_id: self.id.clone(),
            source_volume_id: self.volume.clone(),
            creation_time: Some(prost_types::Timestamp { seconds: self.created, nanos: 0 }),
            ready_to_use: true,
        }
    }
}
