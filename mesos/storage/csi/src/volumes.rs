//! Lifecycle management for the volumes of one plugin on this node.

mod inventory;
mod layout;
mod mounts;
mod process;
mod provisioning;
mod publishing;
mod snapshots;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use libprocess::sync::{Mutex, MutexGuard};
use libprocess::{Future, Node, Pid};
use libprocess_grpc::Code;
use mesos_api::csi::v1;
use mesos_storage::volume::Volume;
use stout::error::chain;
use tracing::info;

use crate::capabilities::Capabilities;
use crate::error::CallError;
use crate::features::Features;
use crate::plugin::Plugin;

use inventory::Unimplemented;
use layout::DiskError;
pub use layout::Layout;
use process::VolumesProcess;
pub use publishing::PublishOptions;
pub use snapshots::Frozen;

/// The `secrets` field of a CSI request.
pub type Secrets = BTreeMap<String, String>;

/// The information that a volume manager needs from the program that runs it.
pub trait Host: Send + Sync + 'static {
    /// Returns the current secrets, which replace [`VolumesOptions::secrets`]. It is called for each request, so
    /// rotated secrets take effect at once.
    fn secrets(&self) -> Future<Result<Secrets, String>>;

    /// Returns whether a container uses the volume or has begun to publish it. Other volumes are detached when
    /// the node reaches its limit.
    fn is_in_use(&self, id: &str) -> Future<bool>;
}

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
/// restart. If a record is damaged, the steps are repeated, which CSI allows. Clones share the same state.
#[derive(Debug, Clone)]
pub struct Volumes {
    options: VolumesOptions,
    extras: Arc<Extras>,
    pid: Pid<VolumesProcess>,
}

/// The state that clones of a manager share outside its actor.
#[derive(Default)]
struct Extras {
    features: Features,
    host: Option<Arc<dyn Host>>,
    unimplemented: Unimplemented,
}

impl fmt::Debug for Extras {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Extras").field("features", &self.features).finish_non_exhaustive()
    }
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
    /// The node cannot attach more than this number of volumes, and none of them is idle.
    #[error("the node has reached its limit of {0} attached volumes, and all of them are in use")]
    AttachLimit(usize),
    /// The users of a volume could not be kept frozen for its snapshot.
    #[error("the volume is in use, and its tasks could not be kept frozen: {}", chain(.0.error()))]
    Freeze(libprocess::Failure),
}

// Programs may rely on these traits, which the cause of `Freeze` would remove. It is only ever read.
impl std::panic::UnwindSafe for VolumesError {}
impl std::panic::RefUnwindSafe for VolumesError {}

impl VolumesError {
    /// Returns the plugin's gRPC status code, if a call failed with one.
    #[must_use]
    pub fn code(&self) -> Option<Code> {
        match self {
            Self::Call(error) => error.code(),
            _ => None,
        }
    }
}

impl Volumes {
    /// Recovers the checkpointed volumes and starts the manager.
    ///
    /// # Errors
    ///
    /// Fails if the state records cannot be listed.
    pub async fn start(node: &Node, options: VolumesOptions) -> Result<Self, VolumesError> {
        Self::recover(node, options, Extras::default()).await
    }

    /// Like [`start`](Self::start), but the manager also uses the plugin's optional features, reads its secrets
    /// from `host`, and detaches idle volumes when the node reaches its limit.
    ///
    /// # Errors
    ///
    /// Fails if the state records cannot be listed.
    pub async fn start_with(
        node: &Node,
        options: VolumesOptions,
        features: Features,
        host: Arc<dyn Host>,
    ) -> Result<Self, VolumesError> {
        Self::recover(node, options, Extras { features, host: Some(host), ..Extras::default() }).await
    }

    async fn recover(node: &Node, options: VolumesOptions, extras: Extras) -> Result<Self, VolumesError> {
        let (layout, boot_id) = (options.layout.clone(), options.boot_id.clone());
        let read = node.run_blocking(move || layout.read(&boot_id)).await.map_err(|_| VolumesError::Ended)?;
        let records = read.map_err(|error| VolumesError::Disk(chain(&error)))?;
        info!(volumes = records.intact.len(), plugin = %options.capabilities.name, "recovered CSI volumes");
        let pid = node.spawn(VolumesProcess::new(records, options.boot_id.clone()));
        Ok(Self { options, extras: Arc::new(extras), pid })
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

    /// Returns the plugin's optional features that the manager uses.
    #[must_use]
    pub fn features(&self) -> &Features {
        &self.extras.features
    }

    /// Registers a volume that was created or adopted earlier. Does nothing if it is already registered.
    pub fn register(&self, id: &str, volume: Volume) {
        let id = id.to_owned();
        self.pid.tell(move |process, _cx| process.add(id, volume));
    }

    /// Sets the IDs of the volumes known to exist, whether in use or not. They are never deleted if the
    /// plugin wrongly returns one of them as a new volume.
    pub fn protect(&self, ids: BTreeSet<String>) {
        self.pid.tell(move |process, _cx| process.protect(ids));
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
        self.ask(|process| process.ids()).await
    }

    async fn ask<T: Send + 'static>(
        &self,
        question: impl FnOnce(&mut VolumesProcess) -> T + Send + 'static,
    ) -> Result<T, VolumesError> {
        self.pid.ask(|process, _cx| question(process)).await.map_err(|_| VolumesError::Ended)
    }

    /// Locks a volume. The guard holds `None` if the volume is not registered.
    async fn lock(&self, id: &str) -> Result<MutexGuard<Option<Volume>>, VolumesError> {
        let id = id.to_owned();
        let entry = self.ask(move |process| process.find(&id)).await?;
        entry.unwrap_or_else(|| Mutex::new(None)).lock().await.map_err(|_| VolumesError::Ended)
    }

    /// Like [`lock`](Self::lock), but a volume whose record was lost counts as registered.
    async fn lock_for_teardown(&self, id: &str) -> Result<MutexGuard<Option<Volume>>, VolumesError> {
        let lost = id.to_owned();
        self.ask(move |process| process.add_for_teardown(lost)).await?;
        self.lock(id).await
    }

    async fn secrets(&self) -> Result<Secrets, VolumesError> {
        let Some(host) = &self.extras.host else { return Ok(self.options.secrets.clone()) };
        host.secrets().await.map_err(|_| VolumesError::Ended)?.map_err(VolumesError::Disk)
    }

    /// Waits before a retry. Fails if the manager has stopped meanwhile, because its successor resumes the work.
    async fn sleep(&self, duration: Duration) -> Result<(), VolumesError> {
        self.pid.node().clock().sleep(duration).await.map_err(|_| VolumesError::Ended)?;
        self.ask(|_| ()).await
    }

    async fn on_disk<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> Result<T, DiskError> + Send + 'static,
    ) -> Result<T, VolumesError> {
        let done = self.pid.node().run_blocking(work).await.map_err(|_| VolumesError::Ended)?;
        done.map_err(|error| VolumesError::Disk(chain(&error)))
    }
}

/// Treats `NOT_FOUND` as success, because a missing volume needs no teardown. Otherwise its disk could never
/// be destroyed.
fn ignore_not_found<T>(response: Result<T, impl Into<VolumesError>>) -> Result<(), VolumesError> {
    match response.map_err(Into::into) {
        Err(error) if error.code() != Some(Code::NotFound) => Err(error),
        _ => Ok(()),
    }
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
