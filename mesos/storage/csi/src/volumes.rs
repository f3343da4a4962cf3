//! The volumes of one plugin on this machine, and what is known of them.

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

/// How many volumes are asked for at a time, if all of them are too much for one message.
const PAGE: i32 = 500;

/// The plugin, and where its volumes are kept on this machine.
#[derive(Clone)]
pub struct VolumesOptions {
    /// What is done from anywhere.
    pub controller: Plugin,
    /// What is done here. It may be the same plugin.
    pub node_service: Plugin,
    /// What the two can do.
    pub capabilities: Capabilities,
    /// Where records and mounts are.
    pub layout: Layout,
    /// Names the time since the machine was started.
    pub boot_id: String,
    /// Sent with every call that may need them.
    pub secrets: BTreeMap<String, String>,
}

impl fmt::Debug for VolumesOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // Not the secrets.
        f.debug_struct("VolumesOptions").field("layout", &self.layout).finish_non_exhaustive()
    }
}

/// The volumes of one plugin: makes and deletes them, and brings them to containers.
///
/// What is done with one volume is done in order; different ones do not wait for each other. Each step is on disk
/// before it is taken, so that an agent that was killed goes on where it was. A volume has no record before its
/// first step: whoever had it made [recalls](Self::recall) it after a restart. Clones are the same volumes.
#[derive(Debug, Clone)]
pub struct Volumes {
    options: VolumesOptions,
    pid: Pid<VolumesProcess>,
}

/// A volume, as its plugin tells of it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VolumeInfo {
    /// What the plugin calls it.
    pub id: String,
    /// Its size in bytes; 0 if the plugin does not say.
    pub capacity: u64,
    /// What the plugin wants to be told with each call.
    pub context: BTreeMap<String, String>,
}

/// What went wrong with a volume.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum VolumesError {
    /// The plugin failed.
    #[error(transparent)]
    Call(#[from] CallError),
    /// The plugin cannot do this at all.
    #[error("the CSI plugin has no {0}")]
    Incapable(&'static str),
    /// Nothing is known of the volume.
    #[error("volume '{0}' is not known")]
    Unknown(String),
    /// The volume cannot be used like that.
    #[error("volume '{id}' cannot be used so: {reason}")]
    Unusable {
        /// The volume.
        id: String,
        /// What the plugin says.
        reason: String,
    },
    /// A record or a directory.
    #[error("{0}")]
    Disk(String),
    /// The agent is ending.
    #[error("the volumes are no longer looked after")]
    Ended,
}

impl Volumes {
    /// Takes up the records of volumes.
    ///
    /// # Errors
    ///
    /// When one cannot be read.
    pub async fn start(node: &Node, options: VolumesOptions) -> Result<Self, VolumesError> {
        let (layout, boot_id) = (options.layout.clone(), options.boot_id.clone());
        let read = node.run_blocking(move || layout.read(&boot_id)).await.map_err(|_| VolumesError::Ended)?;
        let volumes = read.map_err(VolumesError::Disk)?;
        info!(volumes = volumes.len(), plugin = %options.capabilities.name, "took up the volumes of a CSI plugin");
        let pid = node.spawn(VolumesProcess::new(volumes));
        Ok(Self { options, pid })
    }

    /// Ends looking after the volumes. They stay as they are.
    pub fn stop(&self) {
        self.pid.terminate();
    }

    /// What the plugin can do.
    #[must_use]
    pub fn capabilities(&self) -> &Capabilities {
        &self.options.capabilities
    }

    /// All volumes that the plugin has, whoever made them; none if it does not tell.
    ///
    /// # Errors
    ///
    /// When the plugin fails, or answers nonsense, such as pages without an end.
    pub async fn list(&self) -> Result<Vec<VolumeInfo>, VolumesError> {
        let mut volumes = BTreeMap::new();
        let mut starting_token = String::new();
        if !self.options.capabilities.list_volumes {
            return Ok(Vec::new());
        }
        let nonsense = |reason: String| CallError::Answer { call: "ListVolumes", reason };
        // All at once where that can be: some plugins end their list after the first page.
        let mut max_entries = 0;
        // Pages may be empty, and must end all the same.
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
                    return Err(nonsense(format!("volume {:?} is on two pages", twice.id)).into());
                }
            }
            if volumes.len() > VOLUMES_MAX {
                return Err(nonsense(format!("it has more than {VOLUMES_MAX} volumes")).into());
            }
            if page.next_token.is_empty() {
                self.spare(volumes.keys().cloned().collect());
                return Ok(volumes.into_values().collect());
            }
            if page.next_token == starting_token {
                break;
            }
            starting_token = page.next_token;
        }
        Err(nonsense(format!("its pages do not end after {} volumes", volumes.len())).into())
    }

    /// How many bytes can still be made into volumes of this kind here; 0 if the plugin does not tell, or knows
    /// no such kind.
    ///
    /// # Errors
    ///
    /// When the plugin fails.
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
        let answer = match self.options.controller.call(request).await {
            // Profiles are never taken back, and one may be meant for another plugin.
            Err(error) if error.code() == Some(Code::InvalidArgument) => {
                warn!(%error, "the plugin has no room for a kind of volume that it does not understand");
                return Ok(0);
            }
            answer => answer?,
        };
        // The answer was checked: it is not negative.
        Ok(u64::try_from(answer.available_capacity).unwrap_or_default())
    }

    /// Makes a volume of this many bytes that can be used here. The same name gives the same volume, however often it
    /// is asked for; the plugin is asked until it answers.
    ///
    /// # Errors
    ///
    /// When the plugin refuses, or gives too little.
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
        let answer = self.options.controller.call_with(request, Retry::UNTIL_ANSWERED).await?;
        let info = VolumeInfo::from(answer.volume.unwrap_or_default());
        if info.capacity != 0 && info.capacity < bytes {
            let reason =
                format!("'volume.capacity_bytes' is {}, although {bytes} were asked for", info.capacity);
            // It is of no use to anybody, unless the plugin has named one that was there before.
            let id = info.id.clone();
            let is_old = self.pid.ask(move |process, _cx| process.is_old(&id));
            if !is_old.await.map_err(|_| VolumesError::Ended)? {
                self.delete_in_storage(&info.id).await?;
            }
            return Err(CallError::Answer { call: "CreateVolume", reason }.into());
        }
        let volume = Volume::created(capability.clone(), info.context.clone(), parameters.clone());
        self.recall(&info.id, volume);
        Ok(info)
    }

    /// Takes in a volume that was there before, if the plugin says that it can be used like this.
    ///
    /// # Errors
    ///
    /// When it cannot, or the plugin fails.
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
                // One that was made by a profile, for an agent of another id, is used as that profile said.
                Some(known) if is_block(known) == is_block(capability) => Ok(()),
                _ => Err(unusable("it is in use in another way")),
            };
        }
        let request = ValidateVolumeCapabilitiesRequest {
            volume_id: info.id.clone(),
            volume_context: info.context.clone(),
            volume_capabilities: vec![capability.clone()],
            parameters: parameters.clone(),
            secrets: self.options.secrets.clone(),
        };
        let answer = self.options.controller.call(request).await?;
        if answer.confirmed.is_none() {
            return Err(unusable(&answer.message));
        }
        self.recall(&info.id, Volume::created(capability.clone(), info.context.clone(), parameters.clone()));
        Ok(())
    }

    /// Takes in a volume that was made or adopted before. One that is known stays as it is.
    pub fn recall(&self, id: &str, volume: Volume) {
        let id = id.to_owned();
        self.pid.tell(move |process, _cx| process.add(id, volume));
    }

    /// Says which volumes are there, in use or not. None of them is deleted because the plugin gives it for a new one.
    pub fn spare(&self, ids: BTreeSet<String>) {
        self.pid.tell(move |process, _cx| process.spare(ids));
    }

    /// Brings a volume to where a container finds it, and says where that is.
    ///
    /// # Errors
    ///
    /// When a step fails. What was done stays, and the next try goes on from there.
    pub async fn publish(&self, id: &str) -> Result<PathBuf, VolumesError> {
        let entry = self.find(id).await?.ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        let mut volume = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let volume = volume.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        self.bring(id, volume, Goal::Published).await?;
        Ok(self.options.layout.target(id))
    }

    /// Removes what is in a volume, or in a directory of it: whoever gets it next must not see it. Nothing is in one
    /// that has vanished.
    ///
    /// # Errors
    ///
    /// When the volume cannot be brought here, or something cannot be removed.
    pub async fn wipe(&self, id: &str, directory: Option<&Path>) -> Result<(), VolumesError> {
        let entry = self.find(id).await?.ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        // Held to the end: nobody is given the volume meanwhile.
        let mut slot = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let volume = slot.as_mut().ok_or_else(|| VolumesError::Unknown(id.to_owned()))?;
        if let Err(error) = self.bring(id, volume, Goal::Published).await {
            let is_missed = matches!(&error, VolumesError::Call(call) if call.code() == Some(Code::NotFound));
            return if is_missed && self.has_vanished(id, volume).await { Ok(()) } else { Err(error) };
        }
        let target = self.options.layout.target(id);
        let path = directory.map_or_else(|| target.clone(), |directory| target.join(directory));
        self.on_disk(move || stout::fs::empty_dir(path).map_err(|error| error.to_string())).await
    }

    /// Takes a volume away from this machine.
    ///
    /// # Errors
    ///
    /// When a step fails.
    pub async fn unpublish(&self, id: &str) -> Result<(), VolumesError> {
        let Some(entry) = self.find(id).await? else { return Ok(()) };
        let mut volume = entry.lock().await.map_err(|_| VolumesError::Ended)?;
        let Some(volume) = volume.as_mut() else { return Ok(()) };
        self.bring(id, volume, Goal::Created).await
    }

    /// Takes a volume away, forgets it, and deletes it in the storage if `in_storage` says so. The plugin is asked
    /// until it answers.
    ///
    /// # Errors
    ///
    /// When a step fails.
    pub async fn delete(&self, id: &str, in_storage: bool) -> Result<(), VolumesError> {
        if in_storage && !self.options.capabilities.create_delete_volume {
            return Err(VolumesError::Incapable("CREATE_DELETE_VOLUME"));
        }
        if let Some(entry) = self.find(id).await? {
            let mut slot = entry.lock().await.map_err(|_| VolumesError::Ended)?;
            if let Some(volume) = slot.as_mut() {
                self.bring(id, volume, Goal::Created).await?;
                if in_storage {
                    self.delete_in_storage(id).await?;
                }
                self.on_disk({
                    let (layout, id) = (self.options.layout.clone(), id.to_owned());
                    move || layout.forget(&id)
                })
                .await?;
                // Whoever waits for the lock finds nothing.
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

    /// Where containers find a volume once it is published.
    #[must_use]
    pub fn target(&self, id: &str) -> PathBuf {
        self.options.layout.target(id)
    }

    /// The volumes that can be published.
    ///
    /// # Errors
    ///
    /// When the volumes are no longer looked after.
    pub async fn known(&self) -> Result<Vec<String>, VolumesError> {
        self.pid.ask(|process, _cx| process.ids()).await.map_err(|_| VolumesError::Ended)
    }

    /// Other calls say NOT_FOUND of a node, too, and the data would be there for the next one then. This one says it of
    /// the volume only.
    async fn has_vanished(&self, id: &str, volume: &Volume) -> bool {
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
        undone(self.options.controller.call_with(request, Retry::UNTIL_ANSWERED).await)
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

    /// Takes steps until the goal is reached.
    async fn bring(&self, id: &str, volume: &mut Volume, goal: Goal) -> Result<(), VolumesError> {
        let steps = Steps {
            controller_publish: self.options.capabilities.publish_unpublish_volume,
            node_stage: self.options.capabilities.stage_unstage_volume,
        };
        let before = volume.record().clone();
        while let Some(action) = volume.next(goal, steps, &self.options.boot_id) {
            self.write(id, volume).await?;
            if let Err(error) = self.take(id, volume, action).await {
                warn!(volume = id, ?action, %error, "a volume does not come on");
                return Err(error);
            }
            volume.finish(action, &self.options.boot_id);
        }
        if *volume.record() != before {
            self.write(id, volume).await?;
        }
        Ok(())
    }

    async fn take(&self, id: &str, volume: &mut Volume, action: Action) -> Result<(), VolumesError> {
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
                // From version 1 on the plugin makes the last directory itself.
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
                undone(node_service.call(request).await)?;
                self.on_disk(move || layout::remove_empty(&target)).await?;
            }
            Action::NodeUnstage => {
                let request = NodeUnstageVolumeRequest { volume_id, staging_target_path };
                undone(node_service.call(request).await)?;
                let directory = layout.staging(id);
                self.on_disk(move || layout::remove_empty(&directory)).await?;
            }
            Action::ControllerUnpublish => {
                let request = ControllerUnpublishVolumeRequest { volume_id, node_id, secrets };
                undone(controller.call(request).await)?;
            }
        }
        Ok(())
    }
}

/// Of a volume that has vanished, nothing is left to undo. Its disk could never be destroyed otherwise.
fn undone<T>(answer: Result<T, CallError>) -> Result<(), VolumesError> {
    match answer {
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
    text.ok_or_else(|| VolumesError::Disk(format!("{} is no UTF-8, which CSI wants", path.display())))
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

/// How long the boot id file may be.
const BOOT_ID_MAX: u64 = 128;

/// Names the time since this machine was started, if the system does.
#[must_use]
pub fn boot_id() -> String {
    let id = stout::fs::read_text("/proc/sys/kernel/random/boot_id", BOOT_ID_MAX);
    id.map(|id| id.trim().to_owned()).unwrap_or_default()
}

/// How long a call of a plugin that is used by containers may take: mounting can mean checking a file system.
pub const MOUNT_MAX: Duration = Duration::from_mins(5);
