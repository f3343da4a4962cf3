//! Execution of the provider's jobs and queries through its plugin.

use std::collections::BTreeSet;
use std::path::Path;

use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::{Resource, Uuid};
use mesos_csi::{CallError, VolumeInfo, Volumes, VolumesError};
use mesos_resources::Resources;
use mesos_storage::conversion::{Create, VolumeSpec, origin};
use mesos_storage::disks::{Inventory, ReportedVolume, volume_id};
use mesos_storage::profiles::Mapping;
use mesos_storage::provider::{CreatedVolume, Job};
use mesos_storage::volume::Volume;
use tracing::warn;

pub(super) async fn perform(
    volumes: &Volumes,
    work_dir: &Path,
    operation: &Uuid,
    job: Job,
) -> Result<Option<CreatedVolume>, VolumesError> {
    match job {
        Job::Create(create) => {
            let name = uuid::Uuid::from_slice(&operation.value).map(|uuid| uuid.to_string());
            let volume = create_or_adopt(volumes, &name.unwrap_or_default(), &create).await?;
            let target = volumes.target(&volume.id);
            let root = format!("./{}", target.strip_prefix(work_dir).unwrap_or(&target).display());
            return Ok(Some(CreatedVolume { volume, root }));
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
pub(super) fn register(volumes: &Volumes, disks: &Resources, profiles: &Mapping) {
    volumes.protect(disks.iter().filter_map(volume_id).map(str::to_owned).collect());
    for create in disks.iter().filter_map(|disk| origin(disk, profiles)) {
        if let VolumeSpec::Existing(there) = create.volume {
            volumes.register(&there.id, Volume::created(create.capability, there.context, create.parameters));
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
pub(super) async fn query(
    volumes: &Volumes,
    profiles: &Mapping,
    with_volumes: bool,
) -> Result<Inventory, VolumesError> {
    let mut inventory = Inventory::default();
    if with_volumes && volumes.capabilities().list_volumes {
        let listed = ignore_invalid(volumes.list().await, &mut inventory)?;
        inventory.volumes = listed.map(|listed| listed.into_iter().map(of_plugin).collect());
    }
    for (name, profile) in profiles {
        let available = volumes.capacity(&profile.capability, &profile.parameters).await;
        let available = ignore_invalid(available, &mut inventory)?;
        inventory.pools.insert(name.clone(), available.unwrap_or(0));
    }
    Ok(inventory)
}

/// Treats an invalid response as absent. A plugin may keep returning one, such as a negative capacity, and
/// that must not block its other disks.
fn ignore_invalid<T>(
    response: Result<T, VolumesError>,
    inventory: &mut Inventory,
) -> Result<Option<T>, VolumesError> {
    match response {
        Err(VolumesError::Call(error @ CallError::Answer { .. })) => {
            warn!(%error, "ignoring invalid plugin response; will query again later");
            inventory.is_incomplete = true;
            Ok(None)
        }
        response => response.map(Some),
    }
}

fn of_plugin(info: VolumeInfo) -> ReportedVolume {
    ReportedVolume { id: info.id, bytes: info.capacity, context: info.context }
}

/// Creates a new volume, or validates and adopts an existing one.
async fn create_or_adopt(
    volumes: &Volumes,
    name: &str,
    create: &Create,
) -> Result<ReportedVolume, VolumesError> {
    match &create.volume {
        VolumeSpec::New(bytes) => {
            volumes.create(name, *bytes, &create.capability, &create.parameters).await.map(of_plugin)
        }
        VolumeSpec::Existing(there) => {
            let info =
                VolumeInfo { id: there.id.clone(), capacity: there.bytes, context: there.context.clone() };
            let adopted = volumes.adopt(&info, &create.capability, &create.parameters).await;
            adopted.map(|()| there.clone())
        }
    }
}
