//! What is remembered of volumes and snapshots.

use std::collections::BTreeMap;

use libprocess_grpc::Status;
use mesos_api::csi::v1::volume_capability::access_mode::Mode;
use mesos_api::csi::v1::volume_capability::{AccessType, MountVolume};
use mesos_api::csi::v1::volume_content_source::{SnapshotSource, Type as SourceType, VolumeSource};
use mesos_api::csi::v1::{self, VolumeContentSource};
use serde::{Deserialize, Serialize};

use crate::options::Backing;

/// A volume.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Volume {
    pub(crate) id: String,
    /// Counts what was made, in order: pages of lists go by it.
    pub(crate) serial: u64,
    /// What it was asked for as.
    pub(crate) name: String,
    /// In bytes.
    pub(crate) capacity: i64,
    pub(crate) backing: Backing,
    pub(crate) parameters: BTreeMap<String, String>,
    pub(crate) source: Option<Source>,
    /// The file system on an image, once there is one.
    pub(crate) fs_type: Option<String>,
    /// The controller has made it available here.
    pub(crate) attached: Option<Attached>,
    pub(crate) staged: Option<Staged>,
    /// Where containers find it, by path.
    pub(crate) published: BTreeMap<String, Attached>,
}

/// What the first content of a volume was.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Source {
    Snapshot(String),
    Volume(String),
}

/// How a volume is available somewhere.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Attached {
    pub(crate) usage: Usage,
    pub(crate) readonly: bool,
}

/// Where and how a volume is staged.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Staged {
    pub(crate) path: String,
    pub(crate) usage: Usage,
}

/// A snapshot.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Snapshot {
    pub(crate) id: String,
    pub(crate) serial: u64,
    pub(crate) name: String,
    /// Of which volume.
    pub(crate) volume: String,
    /// The size of that volume, in bytes.
    pub(crate) size: i64,
    pub(crate) backing: Backing,
    pub(crate) fs_type: Option<String>,
    /// Seconds since 1970.
    pub(crate) created: i64,
}

/// A capability that was understood.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Usage {
    pub(crate) access: Access,
    /// Whether several may write at different places of the machine.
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

/// The file systems that images get.
pub(crate) const FILE_SYSTEMS: [&str; 3] = ["ext4", "ext3", "xfs"];

impl Usage {
    /// Reads a capability.
    pub(crate) fn read(capability: &v1::VolumeCapability) -> Result<Self, Status> {
        let wrong = |text: String| Status::invalid_argument(text);
        let mode = capability.access_mode.as_ref().map_or(Mode::Unknown, |mode| mode.mode());
        let shared = match mode {
            Mode::SingleNodeWriter | Mode::SingleNodeReaderOnly | Mode::SingleNodeSingleWriter => false,
            Mode::SingleNodeMultiWriter => true,
            Mode::Unknown => return Err(wrong("'access_mode' is missing or not known".into())),
            Mode::MultiNodeReaderOnly | Mode::MultiNodeSingleWriter | Mode::MultiNodeMultiWriter => {
                return Err(wrong("the disks of a machine are of no use on others".into()));
            }
        };
        let access = match &capability.access_type {
            None => return Err(wrong("'access_type' is missing: 'block' or 'mount'".into())),
            Some(AccessType::Block(_)) => Access::Block,
            Some(AccessType::Mount(MountVolume { fs_type, mount_flags, volume_mount_group })) => {
                if !fs_type.is_empty() && !FILE_SYSTEMS.contains(&fs_type.as_str()) {
                    return Err(wrong(format!(
                        "'fs_type' may be {}, and not '{fs_type}'",
                        FILE_SYSTEMS.join(", ")
                    )));
                }
                if !volume_mount_group.is_empty() {
                    return Err(wrong("'volume_mount_group' is not supported".into()));
                }
                Access::Mount { fs_type: fs_type.clone(), flags: mount_flags.clone() }
            }
        };
        Ok(Self { access, shared })
    }

    /// Whether volumes of this kind can be used so.
    pub(crate) fn fits(&self, backing: Backing) -> Result<(), String> {
        match (&self.access, backing) {
            (Access::Block, Backing::Directory) => Err("a directory is no block device".into()),
            (Access::Mount { fs_type, .. }, Backing::Directory) if !fs_type.is_empty() => {
                Err("a directory has no file system of its own: leave 'fs_type' out, or take images".into())
            }
            _ => Ok(()),
        }
    }
}

impl Source {
    pub(crate) fn read(source: Option<&VolumeContentSource>) -> Result<Option<Self>, Status> {
        let Some(source) = source else { return Ok(None) };
        let missing = |field| Err(Status::invalid_argument(format!("'{field}' is missing")));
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
    /// Whether anybody has it on this machine.
    pub(crate) fn is_in_use(&self) -> bool {
        self.attached.is_some() || self.staged.is_some() || !self.published.is_empty()
    }

    /// What others are told.
    pub(crate) fn write(&self, topology: v1::Topology) -> v1::Volume {
        v1::Volume {
            capacity_bytes: self.capacity,
            volume_id: self.id.clone(),
            volume_context: [("backing".to_owned(), self.backing.to_string())].into(),
            content_source: self.source.as_ref().map(Source::write),
            accessible_topology: vec![topology],
        }
    }
}

impl Snapshot {
    /// What others are told.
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
