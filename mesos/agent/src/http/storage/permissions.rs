//! The permissions that storage calls require.

use mesos_access::{Action, Object};
use mesos_api::ext::v1::storage_call::Type;
use mesos_api::ext::v1::{StorageCall, StorageProvider, StorageVolume};
use mesos_api::v1::resource::disk_info::{Persistence, Source};
use mesos_api::v1::resource::{DiskInfo, ReservationInfo};
use mesos_api::v1::{Resource, value};

use super::{invalid, not_found};
use crate::http::ErrorResponse;

const MEGABYTE: f64 = 1_048_576.0;

/// Returns the actions that a call must be authorized for, each with its object.
pub(super) fn permissions(
    call: &StorageCall,
    provider: &StorageProvider,
) -> Result<Vec<(Action, Object)>, ErrorResponse> {
    let missing =
        || invalid(&format!("Expecting '{}' to be present", call.r#type().as_str_name().to_lowercase()));
    let volume = |id: &str| {
        let found = provider.volumes.iter().find(|volume| volume.id() == id);
        found.ok_or_else(|| not_found(format!("Volume '{id}' not found")))
    };
    let source = |name: &str| {
        let found = provider.snapshots.iter().find(|snapshot| snapshot.name == name);
        found.map(|it| it.source.as_ref()).ok_or_else(|| not_found(format!("Snapshot '{name}' not found")))
    };
    Ok(match call.r#type() {
        Type::CreateVolume => {
            let create = call.create_volume.as_ref().ok_or_else(missing)?;
            let new = of_role(&StorageVolume {
                name: Some(create.name.clone()),
                role: Some(create.role.clone()),
                profile: Some(create.profile.clone()),
                bytes: Some(create.bytes),
                ..StorageVolume::default()
            });
            let own = [Action::ReserveResources, Action::CreateVolume].map(|it| (it, new.clone()));
            // A copy exposes the data of the snapshot's role.
            let copied = create.snapshot.as_deref().map(source).transpose()?.flatten();
            own.into_iter().chain(copied.map(|volume| (Action::CreateVolume, of_role(volume)))).collect()
        }
        Type::GrowVolume => {
            let grow = call.grow_volume.as_ref().ok_or_else(missing)?;
            let grown = StorageVolume { bytes: Some(grow.bytes), ..volume(&grow.volume_id)?.clone() };
            vec![(Action::ResizeVolume, of_role(&grown))]
        }
        Type::DestroyVolume => match volume(&call.destroy_volume.as_ref().ok_or_else(missing)?.volume_id)? {
            named if named.name.is_some() => {
                vec![
                    (Action::DestroyVolume, of_creator(named)),
                    (Action::UnreserveResources, of_creator(named)),
                ]
            }
            unnamed => vec![(Action::DestroyRawDisk, of_role(unnamed))],
        },
        Type::CreateSnapshot => {
            vec![(
                Action::CreateVolume,
                of_role(volume(&call.create_snapshot.as_ref().ok_or_else(missing)?.volume_id)?),
            )]
        }
        _ => {
            let source = source(&call.destroy_snapshot.as_ref().ok_or_else(missing)?.name)?;
            vec![(Action::DestroyVolume, source.map_or_else(|| Object::of_value(""), of_creator))]
        }
    })
}

/// Returns an object that access control lists match by the volume's role.
pub(super) fn of_role(volume: &StorageVolume) -> Object {
    Object::of_value(volume.role.as_deref().unwrap_or("*")).with_resource(disk(volume))
}

/// Returns an object that access control lists match by the volume's creator or by its role.
pub(super) fn of_creator(volume: &StorageVolume) -> Object {
    Object::of_value(volume.principal()).with_resource(disk(volume))
}

fn disk(volume: &StorageVolume) -> Resource {
    let persistence = volume.name.clone().map(|id| Persistence { id, principal: volume.principal.clone() });
    let source = Source { id: volume.id.clone(), profile: volume.profile.clone(), ..Source::default() };
    Resource {
        name: "disk".to_owned(),
        scalar: Some(value::Scalar { value: volume.bytes() as f64 / MEGABYTE }),
        reservations: vec![ReservationInfo { role: volume.role.clone(), ..ReservationInfo::default() }],
        disk: Some(DiskInfo { persistence, source: Some(source), ..DiskInfo::default() }),
        ..Resource::default()
    }
}
