//! A container's request for an external volume, converted to CSI terms.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};

use mesos_api::csi::v1::VolumeCapability;
use mesos_api::csi::v1::volume_capability::{AccessMode, AccessType, BlockVolume, MountVolume};
use mesos_api::ext::v1::external_volumes::Volume;
use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::v1::Secret;
use mesos_api::v1::volume::source::CsiVolume;
use mesos_api::v1::volume::source::csi_volume::volume_capability::AccessType as RequestedType;
use mesos_api::v1::volume::source::csi_volume::volume_capability::access_mode::Mode;
use mesos_csi::{PublishOptions, Secrets, VolumeInfo};

/// The length limit for a volume ID.
const ID_BYTES_MAX: usize = 1024;

pub(super) struct Request {
    pub(super) container: String,
    pub(super) plugin: String,
    pub(super) volume: VolumeInfo,
    pub(super) capability: VolumeCapability,
    /// The claim that the agent needs.
    pub(super) access: Access,
    pub(super) options: PublishOptions,
    is_canceled: AtomicBool,
}

impl Request {
    pub(super) fn new(container: &str, volume: &CsiVolume, read_only: bool) -> Result<Self, String> {
        let fields = volume.static_provisioning.as_ref().ok_or("'static_provisioning' is required")?;
        if fields.volume_id.is_empty() || fields.volume_id.len() > ID_BYTES_MAX {
            return Err(format!("'volume_id' must be 1 to {ID_BYTES_MAX} bytes long"));
        }
        let mode = fields.volume_capability.access_mode.mode();
        let access = match mode {
            Mode::Unknown => return Err("'volume_capability.access_mode.mode' is unknown".to_owned()),
            Mode::SingleNodeWriter | Mode::SingleNodeReaderOnly => Access::Exclusive,
            Mode::MultiNodeSingleWriter if !read_only => Access::SingleWriter,
            Mode::MultiNodeSingleWriter | Mode::MultiNodeReaderOnly | Mode::MultiNodeMultiWriter => {
                Access::Shared
            }
        };
        let access_type = match &fields.volume_capability.access_type {
            Some(RequestedType::Block(_)) => AccessType::Block(BlockVolume {}),
            Some(RequestedType::Mount(mount)) => AccessType::Mount(MountVolume {
                fs_type: mount.fs_type().to_owned(),
                mount_flags: mount.mount_flags.clone(),
                ..MountVolume::default()
            }),
            None => return Err("'volume_capability' must have 'block' or 'mount'".to_owned()),
        };
        let mut options = PublishOptions::default();
        options.read_only = read_only;
        options.stage_secrets = secrets("node_stage_secrets", &fields.node_stage_secrets)?;
        options.publish_secrets = secrets("node_publish_secrets", &fields.node_publish_secrets)?;
        // Mesos gives the access modes the same numbers as CSI does.
        let access_mode = Some(AccessMode { mode: mode.into() });
        Ok(Self {
            container: container.to_owned(),
            plugin: volume.plugin_name.clone(),
            volume: VolumeInfo {
                id: fields.volume_id.clone(),
                capacity: 0,
                context: fields.volume_context.clone(),
            },
            capability: VolumeCapability { access_mode, access_type: Some(access_type) },
            access,
            options,
            is_canceled: AtomicBool::new(false),
        })
    }

    /// Records that the container has released the volume.
    pub(super) fn cancel(&self) {
        self.is_canceled.store(true, Ordering::SeqCst);
    }

    pub(super) fn is_canceled(&self) -> bool {
        self.is_canceled.load(Ordering::SeqCst)
    }

    /// Checks that the container can share a volume as it is published for other containers on this agent.
    pub(super) fn check_sharing(&self, published: &Volume) -> Result<(), String> {
        let (access, read_only) = (published.claim.access(), self.options.read_only);
        let problem = if published.read_only() && !read_only {
            "published read-only"
        } else if access == self.access
            || access == Access::SingleWriter && self.access == Access::Shared && read_only
        {
            return Ok(());
        } else {
            "published with a different access mode"
        };
        Err(format!("{problem} for container {}", published.containers.join(", ")))
    }
}

fn secrets(field: &str, secrets: &BTreeMap<String, Secret>) -> Result<Secrets, String> {
    let value = |(key, secret): (&String, &Secret)| {
        let unresolved = || format!("'{field}.{key}' is a reference, but the agent has no --secret_resolver");
        let text = String::from_utf8(secret.value.as_ref().ok_or_else(unresolved)?.data.clone());
        Ok((
            key.clone(),
            text.map_err(|_| format!("'{field}.{key}' is not valid UTF-8, which CSI requires"))?,
        ))
    };
    secrets.iter().map(value).collect()
}
