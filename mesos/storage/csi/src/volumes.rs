//! Lifecycle management for the volumes of one plugin on this node.

mod layout;
mod process;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::{Node, Pid};
use libprocess_grpc::Code;
use mesos_api::csi::v1::volume_capability::AccessType;
use mesos_api::csi::v1::{
    self, CapacityRange, ControllerPublishVolumeRequest, ControllerUnpublishVolumeRequest,
    CreateVolumeRequest, DeleteVolumeRequest, GetCapacityRequest, ListVolumesRequest,
    NodePublishVolumeRequest, NodeStageVolumeRequest, NodeUnpublishVolumeRequest, NodeUnstageVolumeRequest,
    Topology, TopologyRequirement, ValidateVolumeCapabilitiesRequest, VolumeCapability,
};
use mesos_storage::disks::VOLUMES_MAX;
use mesos_storage::volume::{Action, Goal, Steps, Volume};
use tracing::{info, warn};

use crate::capabilities::Capabilities;
use crate::error::CallError;
use crate::plugin::Plugin;
use crate::retry::Retry;
use crate::wire::Version;

pub use layout::Layout;
use process::{Entry, VolumesProcess};

/// The page size to use if the full volume list does not fit in one message.
const PAGE: i32 = 500;

/// The plugin clients and local paths that [`Volumes`] uses.
#[derive(Clone)]
pub struct VolumesOptions {
    /// The client for the controller service.
    pub controller: Plugin,
    /// The client for the node service. It may be the same plugin as the controller.
    pub node_service: Plugin,
    /// The combined capabilities of both services.
    pub capabilities: Capabilities,
    /// The paths of state records and mount points.
    pub layout: Layout,
    /// The ID of the current boot of this node.
    pub boot_id: String,
    /// The secrets sent with every call that accepts them.
    pub secrets: BTreeMap<String, String>,
}

impl fmt::Debug for VolumesOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Omit the secrets.
        f.debug_struct("VolumesOptions").field("layout", &self.layout).finish_non_exhaustive()
    }
}

/// A volume manager that creates, publishes and deletes the volumes of one plugin.
///
/// Operations on the same volume are serialized, and operations on different volumes run concurrently. Each
/// step is checkpointed before it is taken, so an agent that was killed resumes where it stopped. A volume
/// has no record before its first step, so its creator must [register](Self::register) it again after a
/// restart. Clones share the same state.
#[derive(Debug, Clone)]
pub struct Volumes {
    options: VolumesOptions,
    pid: Pid<VolumesProcess>,
}

/// A volume as reported by its plugin.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VolumeInfo {
    /// The CSI volume ID.
    pub id: String,
    /// The capacity in bytes, or 0 if unknown.
    pub capacity: u64,
    /// The volume context, which is passed back to the plugin in later calls.
    pub context: BTreeMap<String, String>,
}

/// An error from a volume operation.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum VolumesError {
    /// A call to the plugin failed.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The plugin lacks the required capability.
    #[error("the CSI plugin lacks the {0} capability")]
    Incapable(&'static str),
    /// The volume is not registered.
    #[error("unknown volume '{0}'")]
    Unknown(String),
    /// The volume does not support the requested capability.
    #[error("volume '{id}' does not support the requested capability: {reason}")]
    Unusable {
        /// The volume ID.
        id: String,
        /// The reason, usually as reported by the plugin.
        reason: String,
    },
    /// A file system operation on a state record or a directory failed.
    #[error("{0}")]
    Disk(String),
    /// The volume manager has stopped, typically because the agent is shutting down.
    #[error("the volume manager has stopped")]
    Ended,
}

impl Volumes {
    /// Recovers the checkpointed volumes and starts the manager.
    ///
    /// # Errors
    ///
    /// Fails if a state record cannot be read.
    pub async fn start(node: &Node, options: VolumesOptions) -> Result<Self, VolumesError> {
        let (layout, boot_id) = (options.layout.clone(), options.boot_id.clone());
        let read = node.run_blocking(move || layout.read(&boot_id)).await.map_err(|_| VolumesError::Ended)?;
        let volumes = read.map_err(VolumesError::Disk)?;
        info!(volumes = volumes.len(), plugin = %options.capabilities.name, "recovered CSI volumes");
        let pid = node.spawn(VolumesProcess::new(volumes));
        Ok(Self { options, pid })
    }

    /// Stops the manager. The volumes remain in their current state.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// Returns the plugin's capabilities.
    #[must_use]
    pub fn capabilities(&self) -> &Capabilities {
        &self.options.capabilities
    }

    /// Returns all of the plugin's volumes, including those created by others, or an empty list if the plugin
    /// cannot list volumes.
    ///
    /// # Errors
    ///
    /// Fails if the plugin returns an error or an invalid response, such as pagination that never ends.
    pub async fn list(&self) -> Result<Vec<VolumeInfo>, VolumesError> {
        let mut volumes = BTreeMap::new();
        let mut starting_token = String::new();
        if !self.options.capabilities.list_volumes {
            return Ok(Vec::new());
        }
        let invalid = |reason: String| CallError::Answer { call: "ListVolumes", reason };
        // Request the full list if possible, because some plugins stop after the first page.
        let mut max_entries = 0;
        // Limit the number of pages, because empty pages could otherwise continue forever.
        for _ in 0..VOLUMES_MAX {
            let request = ListVolumesRequest { max_entries, starting_token: starting_token.clone() };
            let page = match self.options.controller.call(request).await {
                Err(error)
                    if max_entries == 0
                        && matches!(error.code(), Some(Code::OutOfRange | Code::ResourceExhausted)) =>
                {
                    max_entries = PAGE;
                    continue;
                }
                page => page?,
            };
            for volume in page.entries.into_iter().filter_map(|entry| entry.volume) {
                let info = VolumeInfo::from(volume);
                if let Some(twice) = volumes.insert(info.id.clone(), info) {
                    return Err(invalid(format!("volume {:?} appears on two pages", twice.id)).into());
                }
            }
            if volumes.len() > VOLUMES_MAX {
                return Err(invalid(format!("the list exceeds the limit of {VOLUMES_MAX} volumes")).into());
            }
            if page.next_token.is_empty() {
                self.protect(volumes.keys().cloned().collect());
                return Ok(volumes.into_values().collect());
            }
            if page.next_token == starting_token {
                break;
            }
            starting_token = page.next_token;
        }
        Err(invalid(format!("pagination does not terminate (volumes listed: {})", volumes.len())).into())
    }

    /// Returns the capacity in bytes available on this node for new volumes with this capability and these
    /// parameters. Returns 0 if the plugin does not report capacity or rejects the arguments.
    ///
    /// # Errors
    ///
    /// Fails if the call to the plugin fails.
    pub async fn capacity(
        &self,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<u64, VolumesError> {
        if !self.options.capabilities.get_capacity {
            return Ok(0);
        }
        let request = GetCapacityRequest {
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            accessible_topology: self.options.capabilities.topology.clone(),
        };
        let response = match self.options.controller.call(request).await {
            // Profiles are never removed, and this one may be intended for another plugin.
            Err(error) if error.code() == Some(Code::InvalidArgument) => {
                warn!(%error, "plugin rejected the volume capability or parameters; assuming zero capacity");
                return Ok(0);
            }
            response => response?,
        };
        // Response validation has already rejected negative values.
        Ok(u64::try_from(response.available_capacity).unwrap_or_default())
    }

    /// Creates a volume of `bytes` bytes that is accessible from this node. The call is idempotent: the same
    /// name always yields the same volume. It is retried until the plugin responds.
    ///
    /// # Errors
    ///
    /// Fails if the plugin rejects the request or returns a volume that is too small.
    pub async fn create(
        &self,
        name: &str,
        bytes: u64,
        capability: &VolumeCapability,
        parameters: &BTreeMap<String, String>,
    ) -> Result<VolumeInfo, VolumesError> {
        if !self.options.capabilities.create_delete_volume {
            return Err(VolumesError::Incapable("CREATE_DELETE_VOLUME"));
        }
        let size = i64::try_from(bytes).unwrap_or(i64::MAX);
        let topology = |topology: &Topology| TopologyRequirement {
            requisite: vec![topology.clone()],
            preferred: vec![topology.clone()],
        };
        let request = CreateVolumeRequest {
            name: name.to_owned(),
            capacity_range: Some(CapacityRange { required_bytes: size, limit_bytes: size }),
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            secrets: self.options.secrets.clone(),
            accessibility_requirements: self.options.capabilities.topology.as_ref().map(topology),
            ..CreateVolumeRequest::default()
        };
        let response = self.options.controller.call_with(request, Retry::UNLIMITED).await?;
        let info = VolumeInfo::from(response.volume.unwrap_or_default());
        if info.capacity != 0 && info.capacity < bytes {
            let reason =
                format!("'volume.capacity_bytes' is {}, but {bytes} bytes were requested", info.capacity);
            // Delete the useless volume, unless the plugin returned the ID of a pre-existing one.
            let id = info.id.clone();
            let is_preexisting = self.pid.ask(move |process, _cx| process.is_preexisting(&id));
            if !is_preexisting.await.map_err(|_| VolumesError::Ended)? {
                self.delete_in_storage(&info.id).await?;
            }
            return Err(CallError::Answer { call: "CreateVolume", reason }.into());
        }
        let volume = Volume::created(capability.clone(), info.context.clone(), parameters.clone());
        self.register(&info.id, volume);
        Ok(info)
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
        if let Some(entry) = self.find(&info.id).await? {
            let volume = entry.lock().await.map_err(|_| VolumesError::Ended)?;
            return match volume.as_ref().and_then(Volume::capability) {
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
            secrets: self.options.secrets.clone(),
        };
        let response = self.options.controller.call(request).await?;
        if response.confirmed.is_none() {
            return Err(unusable(&response.message));
        }
        self.register(
            &info.id,
            Volume::created(capability.clone(), info.context.clone(), parameters.clone()),
        );
        Ok(())
    }

    /// Registers a volume that was created or adopted earlier. Does nothing if it is already registered.
    pub fn register(&self, id: &str, volume: Volume) {
        let id = id.to_owned();
        self.pid.tell(move |process, _cx| process.add(id, volume));
    }

    #[deprecated(note = "use `register`")]
    #[doc(hidden)]
    pub fn recall(&self, id: &str, volume: Volume) {
        self.register(id, volume);
    }

    /// Sets the IDs of the volumes known to exist, whether in use or not. They are never deleted if the
    /// plugin wrongly returns one of them as a new volume.
    pub fn protect(&self, ids: BTreeSet<String>) {
        self.pid.tell(move |process, _cx| process.protect(ids));
    }

    #[deprecated(note = "use `protect`")]
    #[doc(hidden)]
    pub fn spare(&self, ids: BTreeSet<String>) {
        self.protect(ids);
    }

    /// Publishes a volume on this node and returns its target path.
    ///
    /// # Errors
    ///
    /// Fails if a step fails. Completed steps are kept, and a retry resumes at the failed step.
    pub async fn publish(&self, id: &str) -> Result<PathBuf, VolumesError> {
        let entry = self.find(id).await?.ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        let mut volume = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let volume = volume.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        self.transition(id, volume, Goal::Published).await?;
        Ok(self.options.layout.target(id))
    }

    /// Deletes the contents of a volume, or of a directory in it, so that the next user cannot read them.
    /// Succeeds if the volume no longer exists.
    ///
    /// # Errors
    ///
    /// Fails if the volume cannot be published or a file cannot be removed.
    pub async fn wipe(&self, id: &str, directory: Option<&Path>) -> Result<(), VolumesError> {
        let entry = self.find(id).await?.ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        // Hold the lock throughout, so that the volume is not published to a container during the wipe.
        let mut slot = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        if let Err(error) = self.transition(id, volume, Goal::Published).await {
            let is_missed = matches!(&error, VolumesError::Call(call) if call.code() == Some(Code::NotFound));
            return if is_missed && self.is_missing(id, volume).await { Ok(()) } else { Err(error) };
        }
        let target = self.options.layout.target(id);
        let path = directory.map_or_else(|| target.clone(), |directory| target.join(directory));
        self.on_disk(move || stout::fs::empty_dir(path).map_err(|error| error.to_string())).await
    }

    /// Unpublishes a volume from this node.
    ///
    /// # Errors
    ///
    /// Fails if a step fails.
    pub async fn unpublish(&self, id: &str) -> Result<(), VolumesError> {
        let Some(entry) = self.find(id).await? else { return Ok(()) };
        let mut volume = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let Some(volume) = volume.as_mut() else { return Ok(()) };
        self.transition(id, volume, Goal::Created).await
    }

    /// Unpublishes and unregisters a volume. If `in_storage` is true, also deletes it with `DeleteVolume`,
    /// which is retried until the plugin responds.
    ///
    /// # Errors
    ///
    /// Fails if a step fails.
    pub async fn delete(&self, id: &str, in_storage: bool) -> Result<(), VolumesError> {
        if in_storage && !self.options.capabilities.create_delete_volume {
            return Err(VolumesError::Incapable("CREATE_DELETE_VOLUME"));
        }
        if let Some(entry) = self.find(id).await? {
            let mut slot = entry.lock().await.map_err(|_| VolumesError::Ended)?;
            if let Some(volume) = slot.as_mut() {
                self.transition(id, volume, Goal::Created).await?;
                if in_storage {
                    self.delete_in_storage(id).await?;
                }
                self.on_disk({
                    let (layout, id) = (self.options.layout.clone(), id.to_owned());
                    move || layout.forget(&id)
                })
                .await?;
                // Callers waiting for the lock will see that the volume was deleted.
                *slot = None;
                let id = id.to_owned();
                self.pid.tell(move |process, _cx| process.forget(&id));
                return Ok(());
            }
        }
        if in_storage {
            self.delete_in_storage(id).await?;
        }
        Ok(())
    }

    /// Returns the target path at which a volume is published.
    #[must_use]
    pub fn target(&self, id: &str) -> PathBuf {
        self.options.layout.target(id)
    }

    /// Returns the IDs of the registered volumes, which can be published.
    ///
    /// # Errors
    ///
    /// Fails if the manager has stopped.
    pub async fn known(&self) -> Result<Vec<String>, VolumesError> {
        self.pid.ask(|process, _cx| process.ids()).await.map_err(|_| VolumesError::Ended)
    }

    /// Returns whether the plugin reports that the volume no longer exists. Other calls also return
    /// `NOT_FOUND` for a missing node, and trusting that would expose the data to the next user.
    /// `ValidateVolumeCapabilities` returns it only for a missing volume.
    async fn is_missing(&self, id: &str, volume: &Volume) -> bool {
        let request = ValidateVolumeCapabilitiesRequest {
            volume_id: id.to_owned(),
            volume_context: volume.record().volume_attributes.clone(),
            volume_capabilities: volume.capability().cloned().into_iter().collect(),
            parameters: volume.record().parameters.clone(),
            secrets: self.options.secrets.clone(),
        };
        self.options.controller.call(request).await.is_err_and(|error| error.code() == Some(Code::NotFound))
    }

    async fn delete_in_storage(&self, id: &str) -> Result<(), VolumesError> {
        let request = DeleteVolumeRequest { volume_id: id.to_owned(), secrets: self.options.secrets.clone() };
        ignore_not_found(self.options.controller.call_with(request, Retry::UNLIMITED).await)
    }

    async fn find(&self, id: &str) -> Result<Option<Entry>, VolumesError> {
        let id = id.to_owned();
        self.pid.ask(move |process, _cx| process.find(&id)).await.map_err(|_| VolumesError::Ended)
    }

    async fn write(&self, id: &str, volume: &Volume) -> Result<(), VolumesError> {
        let (layout, id, record) = (self.options.layout.clone(), id.to_owned(), volume.record().clone());
        self.on_disk(move || layout.write(&id, &record)).await
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, String> + Send + 'static,
    ) -> Result<T, VolumesError> {
        let done = self.pid.node().run_blocking(work).await.map_err(|_| VolumesError::Ended)?;
        done.map_err(VolumesError::Disk)
    }

    /// Makes lifecycle calls until the volume reaches the goal.
    async fn transition(&self, id: &str, volume: &mut Volume, goal: Goal) -> Result<(), VolumesError> {
        let steps = Steps {
            controller_publish: self.options.capabilities.publish_unpublish_volume,
            node_stage: self.options.capabilities.stage_unstage_volume,
        };
        let before = volume.record().clone();
        while let Some(action) = volume.next(goal, steps, &self.options.boot_id) {
            self.write(id, volume).await?;
            if let Err(error) = self.execute(id, volume, action).await {
                warn!(volume = id, ?action, %error, "volume state transition failed");
                return Err(error);
            }
            volume.finish(action, &self.options.boot_id);
        }
        if *volume.record() != before {
            self.write(id, volume).await?;
        }
        Ok(())
    }

    async fn execute(&self, id: &str, volume: &mut Volume, action: Action) -> Result<(), VolumesError> {
        let VolumesOptions { controller, node_service, layout, secrets, .. } = &self.options;
        let record = volume.record().clone();
        let (volume_id, node_id) = (id.to_owned(), self.options.capabilities.node_id.clone());
        let (publish_context, volume_context) = (record.publish_volume_info, record.volume_attributes);
        let volume_capability = record.volume_capability;
        let path = |path: PathBuf| text(&path);
        let staging_target_path = if self.options.capabilities.stage_unstage_volume {
            path(layout.staging(id))?
        } else {
            String::new()
        };
        let (secrets, target) = (secrets.clone(), layout.target(id));
        match action {
            Action::ControllerPublish => {
                let request = ControllerPublishVolumeRequest {
                    volume_id,
                    node_id,
                    volume_capability,
                    readonly: false,
                    secrets,
                    volume_context,
                };
                volume.set_publish_context(controller.call(request).await?.publish_context);
            }
            Action::NodeStage => {
                let directory = layout.staging(id);
                self.on_disk(move || layout::create_directory(&directory)).await?;
                let request = NodeStageVolumeRequest {
                    volume_id,
                    publish_context,
                    staging_target_path,
                    volume_capability,
                    secrets,
                    volume_context,
                };
                node_service.call(request).await?;
            }
            Action::NodePublish => {
                // Since CSI 1.0, the plugin creates the last component of the target path.
                let own = node_service.version() == Version::V1;
                let directory = if own { parent(&target) } else { target.clone() };
                self.on_disk(move || layout::create_directory(&directory)).await?;
                let request = NodePublishVolumeRequest {
                    volume_id,
                    publish_context,
                    staging_target_path,
                    target_path: path(target)?,
                    volume_capability,
                    readonly: false,
                    secrets,
                    volume_context,
                };
                node_service.call(request).await?;
            }
            Action::NodeUnpublish => {
                let request = NodeUnpublishVolumeRequest { volume_id, target_path: path(target.clone())? };
                ignore_not_found(node_service.call(request).await)?;
                self.on_disk(move || layout::remove_empty(&target)).await?;
            }
            Action::NodeUnstage => {
                let request = NodeUnstageVolumeRequest { volume_id, staging_target_path };
                ignore_not_found(node_service.call(request).await)?;
                let directory = layout.staging(id);
                self.on_disk(move || layout::remove_empty(&directory)).await?;
            }
            Action::ControllerUnpublish => {
                let request = ControllerUnpublishVolumeRequest { volume_id, node_id, secrets };
                ignore_not_found(controller.call(request).await)?;
            }
        }
        Ok(())
    }
}

/// Treats `NOT_FOUND` as success, because a missing volume needs no teardown. Otherwise its disk could never
/// be destroyed.
fn ignore_not_found<T>(response: Result<T, CallError>) -> Result<(), VolumesError> {
    match response {
        Err(error) if error.code() != Some(Code::NotFound) => Err(error.into()),
        _ => Ok(()),
    }
}

fn is_block(capability: &VolumeCapability) -> bool {
    matches!(capability.access_type, Some(AccessType::Block(_)))
}

fn parent(path: &Path) -> PathBuf {
    path.parent().unwrap_or(path).to_owned()
}

fn text(path: &Path) -> Result<String, VolumesError> {
    let text = path.to_str().map(str::to_owned);
    text.ok_or_else(|| {
        VolumesError::Disk(format!("path '{}' is not valid UTF-8, which CSI requires", path.display()))
    })
}

impl From<v1::Volume> for VolumeInfo {
    fn from(volume: v1::Volume) -> Self {
        Self {
            id: volume.volume_id,
            capacity: u64::try_from(volume.capacity_bytes).unwrap_or_default(),
            context: volume.volume_context,
        }
    }
}

/// The size limit for the boot ID file.
const BOOT_ID_MAX: u64 = 128;

/// Returns the ID of the current boot, or an empty string if the system does not provide one.
#[must_use]
pub fn boot_id() -> String {
    let id = stout::fs::read_text("/proc/sys/kernel/random/boot_id", BOOT_ID_MAX);
    id.map(|id| id.trim().to_owned()).unwrap_or_default()
}

/// The call timeout for a plugin that serves containers. It is long because mounting may involve a file
/// system check.
pub const MOUNT_TIMEOUT: Duration = Duration::from_mins(5);
