//! Execution of the provider's jobs and queries through its plugin.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};

use futures::future::join_all;
use libprocess::{Failure, FutureError};
use mesos_api::csi::v1::volume_capability::AccessType;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{Resource, Uuid};
use mesos_csi::{Frozen, VolumeInfo, Volumes, VolumesError};
use mesos_resources::Resources;
use mesos_storage::conversion::{Create, VolumeSpec, origin};
use mesos_storage::disks::{ReportedVolume, volume_id};
use mesos_storage::profiles::Mapping;
use mesos_storage::provider::{CreatedVolume, Job, JobOutput, Query, QueryOutput};
use mesos_storage::volume::Volume;
use tracing::warn;

use super::transfer::{Transfer, has_transfer};
use crate::StorageHost;

/// An error from running a job or publishing disks.
#[derive(Debug, thiserror::Error)]
pub(super) enum JobError {
    #[error("volume '{id}' is in use by {}", users.join(", "))]
    InUse { id: String, users: Vec<String> },
    #[error("a RAW disk cannot be used by a container: create a volume from it first")]
    RawDisk,
    #[error("failed to publish volume '{id}'")]
    Publish { id: String, source: VolumesError },
    #[error("{}", stout::error::chain(.0.error()))]
    Transfer(Failure),
    #[error("a restart interrupted the import or export, so its volume was deleted")]
    TransferInterrupted,
    #[error("a block volume has no files to import or export")]
    BlockTransfer,
    #[error(transparent)]
    Volumes(#[from] VolumesError),
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// The executor of a provider's jobs. Clones share the same state.
#[derive(Clone)]
pub(super) struct Jobs {
    pub(super) volumes: Volumes,
    work_dir: PathBuf,
    host: Option<Arc<dyn StorageHost>>,
    /// The warnings that were logged, so that periodic queries do not repeat them.
    warned: Arc<Mutex<BTreeSet<String>>>,
}

impl Jobs {
    pub(super) fn new(volumes: Volumes, work_dir: PathBuf, host: Option<Arc<dyn StorageHost>>) -> Self {
        Self { volumes, work_dir, host, warned: Arc::default() }
    }

    /// Runs the job of the operation or call with this UUID.
    pub(super) async fn perform(
        &self,
        uuid: &Uuid,
        job: &Job,
        transfer: Option<Transfer>,
    ) -> Result<JobOutput, JobError> {
        if let (Job::Delete(id) | Job::Expand(id, _), Some(host)) = (job, &self.host) {
            let users = host.users(id).await?;
            if !users.is_empty() {
                return Err(JobError::InUse { id: id.clone(), users });
            }
        }
        let name = uuid::Uuid::from_slice(&uuid.value).map(|uuid| uuid.to_string()).unwrap_or_default();
        let volumes = &self.volumes;
        match job {
            Job::Create(create) => {
                let volume = self.create_or_adopt(&name, create).await?;
                if has_transfer(uuid) && !self.transfer(&volume.id, create, transfer).await? {
                    return Ok(JobOutput::Discarded);
                }
                let target = volumes.target(&volume.id);
                let root = format!("./{}", target.trim_prefix(&self.work_dir).display());
                return Ok(JobOutput::Volume(CreatedVolume { volume, root }));
            }
            Job::CreateSnapshot(id) => {
                let snapshot = volumes.create_frozen_snapshot(id, &name, self.freeze(id)).await?;
                let time = snapshot.creation_time.unwrap_or_default();
                let created_secs = time.seconds as f64 + f64::from(time.nanos) / 1e9;
                return Ok(JobOutput::Snapshot { id: snapshot.snapshot_id, created_secs });
            }
            Job::Destroy(destroy) => volumes.delete(&destroy.id, destroy.is_deleted).await?,
            Job::Delete(id) => volumes.delete(id, true).await?,
            Job::Expand(id, bytes) => volumes.expand(id, *bytes).await?,
            Job::DeleteSnapshot(id) => volumes.delete_snapshot(id).await?,
            Job::Wipe(all) => {
                for (id, directory) in all {
                    volumes.wipe(id, directory.as_deref()).await?;
                }
            }
        }
        Ok(JobOutput::Done)
    }

    async fn freeze(&self, id: &str) -> Result<Frozen, Failure> {
        match &self.host {
            Some(host) => Ok(host.freeze(id).await?),
            None => Ok(Frozen::nothing()),
        }
    }

    /// Runs the transfer of a new volume, and returns whether the volume is kept. It is deleted on any failure.
    async fn transfer(
        &self,
        id: &str,
        create: &Create,
        transfer: Option<Transfer>,
    ) -> Result<bool, JobError> {
        let is_kept = async {
            let Transfer { work, keeps_volume } = transfer.ok_or(JobError::TransferInterrupted)?;
            if matches!(create.capability.access_type, Some(AccessType::Block(_))) {
                return Err(JobError::BlockTransfer);
            }
            self.volumes.with_published(id, work).await?.map_err(JobError::Transfer)?;
            Ok(keeps_volume)
        };
        let is_kept = is_kept.await;
        if !matches!(is_kept, Ok(true)) {
            self.volumes.delete(id, true).await?;
        }
        is_kept
    }

    /// Creates a new volume, or validates and adopts an existing one.
    async fn create_or_adopt(&self, name: &str, create: &Create) -> Result<ReportedVolume, VolumesError> {
        let Create { capability, parameters, .. } = create;
        match &create.volume {
            VolumeSpec::New { bytes, snapshot } => self
                .volumes
                .create_from(snapshot.as_deref(), name, *bytes, capability, parameters)
                .await
                .map(of_plugin),
            VolumeSpec::Existing(there) => {
                let info = VolumeInfo {
                    id: there.id.clone(),
                    capacity: there.bytes,
                    context: there.context.clone(),
                };
                self.volumes.adopt(&info, capability, parameters).await.map(|()| there.clone())
            }
        }
    }

    /// Registers the volumes of existing disks. A volume that no container has used yet has no state record, so
    /// its disk resource is the only trace of it.
    pub(super) fn register(&self, disks: &Resources, profiles: &Mapping) {
        self.volumes.protect(disks.iter().filter_map(volume_id).map(str::to_owned).collect());
        for create in disks.iter().filter_map(|disk| origin(disk, profiles)) {
            if let VolumeSpec::Existing(there) = create.volume {
                self.volumes.register(
                    &there.id,
                    Volume::created(create.capability, there.context, create.parameters),
                );
            }
        }
    }

    /// Publishes the volumes of these disks concurrently, and returns their IDs.
    pub(super) async fn publish(&self, disks: &[Resource]) -> Result<BTreeSet<String>, JobError> {
        let ids: BTreeSet<_> = disks.iter().map(volume_of).collect::<Result<_, _>>()?;
        let publish = async |id: &String| {
            self.volumes.publish(id).await.map_err(|source| JobError::Publish { id: id.clone(), source })?;
            self.volumes.remove_lost_and_found(id).await;
            Ok::<_, JobError>(())
        };
        join_all(ids.iter().map(publish)).await.into_iter().collect::<Result<(), _>>()?;
        Ok(ids)
    }

    pub(super) async fn query(&self, query: &Query) -> Result<QueryOutput, VolumesError> {
        let Query::Capacity(name, profile) = query else {
            let Some(listed) = self.volumes.try_list().await? else { return Ok(QueryOutput::Unsupported) };
            if let Some(volume) = listed.iter().find(|volume| volume.capacity == 0) {
                self.warn_once(format!(
                    "volumes of unknown size, such as '{}', are offered as 1 MB",
                    volume.id
                ));
            }
            return Ok(QueryOutput::Volumes(listed.into_iter().map(of_plugin).collect()));
        };
        Ok(match self.volumes.try_capacity(&profile.capability, &profile.parameters).await? {
            Some(bytes) => QueryOutput::Capacity(bytes),
            None if self.volumes.capabilities().create_delete_volume => {
                self.warn_once(format!(
                    "the plugin lacks GET_CAPACITY, so profile '{name}' is offered with MESOS_CSI_CAPACITY (1TB by default)"
                ));
                QueryOutput::Unsupported
            }
            None => {
                self.warn_once(format!(
                    "the plugin lacks CREATE_DELETE_VOLUME, so profile '{name}' is not offered"
                ));
                QueryOutput::Capacity(0)
            }
        })
    }

    fn warn_once(&self, text: String) {
        let mut warned = self.warned.lock().unwrap_or_else(PoisonError::into_inner);
        if !warned.contains(&text) {
            warn!(
                plugin = self.volumes.capabilities().name,
                "{}",
                text.replace(char::is_control, "\u{fffd}")
            );
            warned.insert(text);
        }
    }
}

/// Returns the ID of the volume that backs a usable disk.
fn volume_of(resource: &Resource) -> Result<String, JobError> {
    let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
    let usable = source
        .filter(|source| matches!(source.r#type(), SourceType::Mount | SourceType::Path | SourceType::Block));
    usable.and_then(|source| source.id.clone()).ok_or(JobError::RawDisk)
}

fn of_plugin(info: VolumeInfo) -> ReportedVolume {
    ReportedVolume { id: info.id, bytes: info.capacity, context: info.context }
}
