//! Creation, adoption, expansion and deletion of volumes.

use std::collections::BTreeMap;

use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::AccessType;
use mesos_api::csi::v1::volume_content_source::{SnapshotSource, Type as ContentType};
use mesos_api::csi::v1::{
    CapacityRange, ControllerExpandVolumeRequest, CreateVolumeRequest, DeleteVolumeRequest,
    NodeExpandVolumeRequest, Topology, TopologyRequirement, ValidateVolumeCapabilitiesRequest,
    VolumeCapability, VolumeContentSource,
};
use mesos_storage::volume::Volume;
use stout::Backoff;
use tracing::warn;

use super::{PublishOptions, Secrets, VolumeInfo, Volumes, VolumesError, ignore_not_found, text};
use crate::calls::Call;
use crate::error::CallError;
use crate::retry::Retry;

/// The number of attempts that may end with `UNKNOWN` or `INTERNAL`. Plugins also use these codes for permanent
/// failures.
const AMBIGUOUS_TRIES_MAX: u32 = 3;

impl Volumes {
    /// Creates a volume of at least `bytes` bytes that is accessible from this node. The call is idempotent: the
    /// same name always yields the same volume. It is retried until the plugin responds.
    ///
    /// # Errors
    ///
    /// Fails if the plugin rejects the request, or returns a volume that is too small or not accessible.
    pub async fn create(
        &self,
        name: &str,
        bytes: u64,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<VolumeInfo, VolumesError> {
        self.create_from(None, name, bytes, capability, parameters).await
    }

    /// Like [`create`](Self::create), but with the contents of the snapshot with this ID, if one is given.
    ///
    /// # Errors
    ///
    /// See [`create`](Self::create).
    pub async fn create_from(
        &self,
        snapshot: Option<&str>,
        name: &str,
        bytes: u64,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<VolumeInfo, VolumesError> {
        require(self.options.capabilities.create_delete_volume, "CREATE_DELETE_VOLUME")?;
        let topology = |topology: &Topology| TopologyRequirement {
            requisite: vec![topology.clone()],
            preferred: vec![topology.clone()],
        };
        let source = |id: &str| VolumeContentSource {
            r#type: Some(ContentType::Snapshot(SnapshotSource { snapshot_id: id.to_owned() })),
        };
        let request = |secrets| CreateVolumeRequest {
            name: name.to_owned(),
            capacity_range: Some(at_least(bytes)),
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            secrets,
            volume_content_source: snapshot.map(source),
            accessibility_requirements: self.options.capabilities.topology.as_ref().map(topology),
        };
        let created = self.call_until_known(request).await.map_err(|error| match error.code() {
            // Without its ID, such a volume cannot be deleted.
            Some(Code::Unknown | Code::Internal) => {
                with_note(error, &format!("if the storage system now has a volume named '{name}', delete it"))
            }
            _ => error,
        });
        let volume = created?.volume.unwrap_or_default();
        let is_accessible = self.is_accessible(&volume);
        let info = VolumeInfo::from(volume);
        let reason = if info.capacity != 0 && info.capacity < bytes {
            format!("'volume.capacity_bytes' is {}, but {bytes} bytes were requested", info.capacity)
        } else if !is_accessible {
            "'volume.accessible_topology' does not include this node".to_owned()
        } else {
            self.register(
                &info.id,
                Volume::created(capability.clone(), info.context.clone(), parameters.clone()),
            );
            return Ok(info);
        };
        // Delete the useless volume, unless the plugin returned the ID of a pre-existing one.
        let id = info.id.clone();
        if !self.ask(move |process| process.is_preexisting(&id)).await? {
            self.delete_in_storage(&info.id).await?;
        }
        Err(CallError::Answer { call: "CreateVolume", reason }.into())
    }

    /// Makes a controller call, and repeats it until it is known whether it took effect. `request` receives the
    /// current secrets for each attempt.
    pub(super) async fn call_until_known<C: Call>(
        &self,
        request: impl Fn(Secrets) -> C,
    ) -> Result<C::Response, VolumesError> {
        let mut backoff = Backoff::new(Retry::UNLIMITED.wait, Retry::UNLIMITED.wait_max);
        // Whether an earlier attempt may have taken effect. Rejected credentials then say nothing about it.
        let (mut is_unknown, mut ambiguous_tries) = (false, 0);
        let mut attempts = 0;
        loop {
            attempts += 1;
            let mut error = match self.secrets().await {
                Ok(secrets) => {
                    match self.options.controller.call_with(request(secrets), Retry::NEVER).await {
                        Ok(response) => return Ok(response),
                        Err(error) => VolumesError::Call(error),
                    }
                }
                Err(error) => error,
            };
            if let VolumesError::Call(CallError::Status { tries, .. }) = &mut error {
                *tries = attempts;
            }
            is_unknown = match (error.code(), &error) {
                (Some(Code::Unavailable | Code::DeadlineExceeded | Code::Aborted | Code::Cancelled), _) => {
                    true
                }
                (Some(Code::Unauthenticated | Code::PermissionDenied), _) | (_, VolumesError::Disk(_)) => {
                    is_unknown
                }
                (Some(Code::Unknown | Code::Internal), _) => {
                    ambiguous_tries += 1;
                    ambiguous_tries < AMBIGUOUS_TRIES_MAX
                }
                _ => false,
            };
            if !is_unknown {
                return Err(error);
            }
            let wait = backoff.advance().mul_f64(rand::random());
            warn!(%error, ?wait, "the outcome of a CSI call is unknown; retrying");
            self.sleep(wait).await?;
        }
    }

    /// Registers a pre-existing volume if the plugin confirms that it supports the capability.
    ///
    /// # Errors
    ///
    /// Fails if the volume does not support the capability, or if the call to the plugin fails.
    pub async fn adopt(
        &self,
        info: &VolumeInfo,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<(), VolumesError> {
        let unusable =
            |reason: &str| VolumesError::Unusable { id: info.id.clone(), reason: reason.to_owned() };
        if let Some(volume) = self.lock(&info.id).await?.as_ref() {
            return match volume.capability() {
                // A volume created from a profile under an earlier agent ID keeps that profile's capability.
                Some(known) if is_block(known) == is_block(capability) => Ok(()),
                _ => Err(unusable("it is already in use with a different access type")),
            };
        }
        let request = ValidateVolumeCapabilitiesRequest {
            volume_id: info.id.clone(),
            volume_context: info.context.clone(),
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            secrets: self.secrets().await?,
        };
        let response = self.options.controller.call(request).await?;
        let confirmed = response.confirmed.ok_or_else(|| unusable(&response.message))?;
        // A plugin silently drops the fields that it does not know, so its confirmation may cover less.
        if !confirmed.volume_capabilities.contains(capability) {
            return Err(unusable("the plugin confirmed a different capability"));
        }
        if !confirmed.parameters.is_empty() && confirmed.parameters != *parameters {
            return Err(unusable("the plugin confirmed different parameters"));
        }
        self.register(
            &info.id,
            Volume::created(capability.clone(), info.context.clone(), parameters.clone()),
        );
        Ok(())
    }

    /// Unpublishes and unregisters a volume. If `in_storage` is true, also deletes it with `DeleteVolume`,
    /// which is retried until the plugin responds.
    ///
    /// # Errors
    ///
    /// Fails if a step fails.
    pub async fn delete(&self, id: &str, in_storage: bool) -> Result<(), VolumesError> {
        require(!in_storage || self.options.capabilities.create_delete_volume, "CREATE_DELETE_VOLUME")?;
        let mut slot = self.lock_for_teardown(id).await?;
        if let Some(volume) = slot.as_mut() {
            self.detach(id, volume).await?;
        }
        if in_storage {
            self.delete_in_storage(id).await?;
        }
        if slot.is_some() {
            let (layout, id) = (self.options.layout.clone(), id.to_owned());
            let id = self.on_disk(move || layout.forget(&id).map(|()| id)).await?;
            // Callers waiting for the lock will see that the volume was deleted.
            *slot = None;
            self.pid.tell(move |process, _cx| process.forget(&id));
        }
        Ok(())
    }

    async fn delete_in_storage(&self, id: &str) -> Result<(), VolumesError> {
        let request = |secrets| DeleteVolumeRequest { volume_id: id.to_owned(), secrets };
        ignore_not_found(self.call_until_known(request).await)
    }

    /// Expands a volume, and the file system on it, to at least `bytes` bytes. No container may be using it,
    /// because it is unpublished first if the plugin requires that.
    ///
    /// # Errors
    ///
    /// Fails if the plugin cannot expand volumes or a step fails. A retry completes the remaining steps.
    pub async fn expand(&self, id: &str, bytes: u64) -> Result<(), VolumesError> {
        let features = self.features();
        require(features.controller_expand || features.node_expand, "EXPAND_VOLUME")?;
        let mut slot = self.lock(id).await?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        let volume_capability = volume.capability().cloned();
        if features.controller_expand {
            let request = |secrets| ControllerExpandVolumeRequest {
                volume_id: id.to_owned(),
                capacity_range: Some(at_least(bytes)),
                secrets,
                volume_capability: volume_capability.clone(),
            };
            if !features.online_expand {
                self.detach(id, volume).await?;
            }
            let response = match self.call_until_known(request).await {
                Err(error) if error.code() == Some(Code::FailedPrecondition) && volume.is_attached() => {
                    self.detach(id, volume).await?;
                    self.call_until_known(request).await?
                }
                response => response?,
            };
            if response.capacity_bytes != 0 && response.capacity_bytes < at_least(bytes).required_bytes {
                let reason = format!(
                    "'capacity_bytes' is {}, but {bytes} bytes were requested",
                    response.capacity_bytes
                );
                return Err(CallError::Answer { call: "ControllerExpandVolume", reason }.into());
            }
            if !response.node_expansion_required || !features.node_expand {
                return Ok(());
            }
        }
        self.mount(id, volume, &PublishOptions::default()).await?;
        let request = NodeExpandVolumeRequest {
            volume_id: id.to_owned(),
            volume_path: text(&self.target(id))?,
            capacity_range: Some(at_least(bytes)),
            staging_target_path: self.staging_path(id)?,
            volume_capability,
            ..NodeExpandVolumeRequest::default()
        };
        if self.options.node_service.call(request.clone()).await.is_ok() {
            return Ok(());
        }
        // A plugin that cannot resize a mounted file system may do so when it stages the volume.
        self.detach(id, volume).await?;
        self.mount(id, volume, &PublishOptions::default()).await?;
        let note = "the volume may have grown, but not its file system; repeat the request to complete it";
        self.options.node_service.call(request).await.map(drop).map_err(|error| with_note(error.into(), note))
    }

    /// Returns whether the plugin reports that the volume no longer exists. Other calls also return
    /// `NOT_FOUND` for a missing node, and trusting that would expose the data to the next user.
    /// `ValidateVolumeCapabilities` returns it only for a missing volume.
    pub(super) async fn is_missing(&self, id: &str, volume: &Volume) -> bool {
        let Ok(secrets) = self.secrets().await else { return false };
        let request = ValidateVolumeCapabilitiesRequest {
            volume_id: id.to_owned(),
            volume_context: volume.record().volume_attributes.clone(),
            volume_capabilities: volume.capability().cloned().into_iter().collect(),
            parameters: volume.record().parameters.clone(),
            secrets,
        };
        self.options.controller.call(request).await.is_err_and(|error| error.code() == Some(Code::NotFound))
    }
}

/// Appends advice to the plugin's error message.
fn with_note(mut error: VolumesError, note: &str) -> VolumesError {
    if let VolumesError::Call(CallError::Status { message, .. }) = &mut error {
        *message = format!("{message} ({note})");
    }
    error
}

pub(super) fn require(has: bool, capability: &'static str) -> Result<(), VolumesError> {
    if has { Ok(()) } else { Err(VolumesError::Incapable(capability)) }
}

/// Returns a range without an upper limit, because many storage systems allocate in extents.
fn at_least(bytes: u64) -> CapacityRange {
    CapacityRange { required_bytes: i64::try_from(bytes).unwrap_or(i64::MAX), limit_bytes: 0 }
}

fn is_block(capability: &VolumeCapability) -> bool {
    matches!(capability.access_type, Some(AccessType::Block(_)))
}
