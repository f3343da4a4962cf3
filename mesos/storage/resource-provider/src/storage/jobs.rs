//! Execution of the provider's jobs and queries through its plugin.

use std::collections::BTreeSet;
use std::path::Path;

use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{Resource, Uuid};
use mesos_csi::{CallError, VolumeInfo, Volumes, VolumesError};
use mesos_resources::Resources;
use mesos_storage::conversion::{Create, Wanted, origin};
use mesos_storage::disks::{Found, FoundVolume, volume_id};
use mesos_storage::profiles::Mapping;
use mesos_storage::provider::{Job, Made};
use mesos_storage::volume::Volume;
use tracing::warn;

pub(super) async fn perform(
    volumes: &Volumes,
    work_dir: &Path,
    operation: &Uuid,
    job: Job,
) -> Result<Option<Made>, VolumesError> {
    match job {
        Job::Create(create) => {
            let name = uuid::Uuid::from_slice(&operation.value).map(|uuid| uuid.to_string());
            let volume = make(volumes, &name.unwrap_or_default(), &create).await?;
            let target = volumes.target(&volume.id);
            let root = format!("./{}", target.strip_prefix(work_dir).unwrap_or(&target).display());
            return Ok(Some(Made { volume, root }));
        }
        Job::Destroy(destroy) => volumes.delete(&destroy.id, destroy.is_deleted).await?,
        Job::Wipe(all) => {
            for (id, directory) in all {
                volumes.wipe(&id, directory.as_deref()).await?;
            }
        }
    }
    Ok(None)
}

/// Registers the volumes of existing disks. A volume that no container has used yet has no state record, so
/// its disk resource is the only trace of it.
pub(super) fn recall(volumes: &Volumes, disks: &Resources, profiles: &Mapping) {
    volumes.spare(disks.iter().filter_map(volume_id).map(str::to_owned).collect());
    for create in disks.iter().filter_map(|disk| origin(disk, profiles)) {
        if let Wanted::Existing(there) = create.volume {
            volumes.recall(&there.id, Volume::created(create.capability, there.context, create.parameters));
        }
    }
}

pub(super) async fn publish(volumes: &Volumes, disks: &[Resource]) -> Result<(), String> {
    let ids = disks.iter().map(volume_of).collect::<Result<BTreeSet<_>, _>>()?;
    for id in ids {
        volumes.publish(&id).await.map_err(|error| error.to_string())?;
    }
    Ok(())
}

/// Returns the ID of the volume that backs a usable disk.
fn volume_of(resource: &Resource) -> Result<String, String> {
    let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
    let usable = source
        .filter(|source| matches!(source.r#type(), SourceType::Mount | SourceType::Path | SourceType::Block));
    let id = usable.and_then(|source| source.id.clone());
    id.ok_or_else(|| "a RAW disk cannot be used by a container: create a volume from it first".to_owned())
}

/// Queries the plugin's capacity and, optionally, its volumes.
pub(super) async fn look(
    volumes: &Volumes,
    profiles: &Mapping,
    with_volumes: bool,
) -> Result<Found, VolumesError> {
    let mut found = Found::default();
    if with_volumes && volumes.capabilities().list_volumes {
        let listed = sensible(volumes.list().await, &mut found)?;
        found.volumes = listed.map(|listed| listed.into_iter().map(of_plugin).collect());
    }
    for (name, profile) in profiles {
        let room = volumes.capacity(&profile.capability, &profile.parameters).await;
        let room = sensible(room, &mut found)?;
        found.pools.insert(name.clone(), room.unwrap_or(0));
    }
    Ok(found)
}

/// Treats an invalid response as absent. A plugin may keep returning one, such as a negative capacity, and
/// that must not block its other disks.
fn sensible<T>(answer: Result<T, VolumesError>, found: &mut Found) -> Result<Option<T>, VolumesError> {
    match answer {
        Err(VolumesError::Call(error @ CallError::Answer { .. })) => {
            warn!(%error, "ignoring invalid plugin response; will query again later");
            found.is_doubtful = true;
            Ok(None)
        }
        answer => answer.map(Some),
    }
}

fn of_plugin(info: VolumeInfo) -> FoundVolume {
    FoundVolume { id: info.id, bytes: info.capacity, context: info.context }
}

/// Creates a new volume, or validates and adopts an existing one.
async fn make(volumes: &Volumes, name: &str, create: &Create) -> Result<FoundVolume, VolumesError> {
    match &create.volume {
        Wanted::New(bytes) => {
            volumes.create(name, *bytes, &create.capability, &create.parameters).await.map(of_plugin)
        }
        Wanted::Existing(there) => {
            let info =
                VolumeInfo { id: there.id.clone(), capacity: there.bytes, context: there.context.clone() };
            let adopted = volumes.adopt(&info, &create.capability, &create.parameters).await;
            adopted.map(|()| there.clone())
        }
    }
}
