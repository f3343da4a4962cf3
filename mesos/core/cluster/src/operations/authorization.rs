//! The authorization requests of offer operations.

use std::collections::BTreeSet;
use std::slice;

use mesos_access::{Action, Object};
use mesos_api::v1::Resource;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Reserve, Type};
use mesos_api::v1::resource::disk_info::source;
use mesos_resources::{consumed, reservation_update};

use crate::validation::operation::resized;
use crate::validation::reservation_update::changes;

/// Returns the authorization requests for an operation, at least one if its type requires authorization. Its
/// resources must be in the post-reservation-refinement format.
pub(crate) fn auth_requests_for(operation: &Operation) -> Vec<(Action, Object)> {
    if let Some(update) = reservation_update(operation) {
        return update_requests(update);
    }
    let disk = consumed(operation).map(slice::from_ref);
    let (action, resources) = match operation.r#type() {
        Type::Reserve => (Action::ReserveResources, operation.reserve.as_ref().map(|it| &it.resources[..])),
        Type::Unreserve => {
            (Action::UnreserveResources, operation.unreserve.as_ref().map(|it| &it.resources[..]))
        }
        Type::Create => (Action::CreateVolume, operation.create.as_ref().map(|it| &it.volumes[..])),
        Type::Destroy => (Action::DestroyVolume, operation.destroy.as_ref().map(|it| &it.volumes[..])),
        Type::GrowVolume | Type::ShrinkVolume => {
            (Action::ResizeVolume, resized(operation).map(slice::from_ref))
        }
        // DESTROY_DISK of any other disk has been converted to its Mesos 1.5 equivalent.
        Type::DestroyDisk => (Action::DestroyRawDisk, disk),
        Type::CreateDisk
            if operation.create_disk.as_ref().is_some_and(|it| it.target_type() == source::Type::Block) =>
        {
            (Action::CreateBlockDisk, disk)
        }
        Type::CreateBlock => (Action::CreateBlockDisk, disk),
        Type::DestroyBlock => (Action::DestroyBlockDisk, disk),
        Type::CreateVolume | Type::CreateDisk => (Action::CreateMountDisk, disk),
        Type::DestroyVolume => (Action::DestroyMountDisk, disk),
        _ => return Vec::new(),
    };
    requests(action, resources.unwrap_or_default())
}

fn requests(action: Action, resources: &[Resource]) -> Vec<(Action, Object)> {
    let mut names = BTreeSet::new();
    let mut auth_requests = Vec::new();
    for resource in resources {
        let name = match action {
            Action::UnreserveResources => {
                resource.reservations.last().and_then(|reservation| reservation.principal.clone())
            }
            Action::DestroyVolume => resource
                .disk
                .as_ref()
                .and_then(|disk| disk.persistence.as_ref())
                .map(|persistence| persistence.principal().to_owned()),
            // Only one reservation can be pushed at a time, and the earlier ones are already authorized.
            _ => Some(reservation_role(resource)),
        };
        // The role can decide too.
        if let Some(name) = name.filter(|name| names.insert((name.clone(), reservation_role(resource)))) {
            auth_requests.push((action, Object::of_value(name).with_resource(resource.clone())));
        }
    }
    if auth_requests.is_empty() {
        auth_requests.push((action, Object::any()));
    }
    auth_requests
}

fn reservation_role(resource: &Resource) -> String {
    let role = resource.reservations.last().and_then(|reservation| reservation.role.clone());
    role.unwrap_or_else(|| "*".to_owned())
}

/// Returns a request for each reservation that an update removes or adds, and always for the last new one.
fn update_requests(update: &Reserve) -> Vec<(Action, Object)> {
    let (removed, added) = changes(update);
    let levels = |resources: &[Resource], count: usize| -> Vec<Resource> {
        let popped = |resource: &Resource| {
            let reservations = resource.reservations.split_last()?.1.to_vec();
            Some(Resource { reservations, ..resource.clone() })
        };
        std::iter::successors(resources.first().cloned(), popped).take(count).collect()
    };
    let mut all = requests(Action::ReserveResources, &levels(&update.resources, added.len().max(1)));
    for resource in levels(&update.source, removed.len()) {
        all.extend(requests(Action::UnreserveResources, &[resource]));
    }
    all
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::offer::operation::Unreserve;
    use mesos_api::v1::resource::ReservationInfo;

    use super::*;

    fn reserved(role: &str, principal: Option<&str>) -> Resource {
        Resource {
            name: "cpus".into(),
            reservations: vec![ReservationInfo {
                role: Some(role.into()),
                principal: principal.map(Into::into),
                ..ReservationInfo::default()
            }],
            ..Resource::default()
        }
    }

    fn names(operation: &Operation) -> Vec<Option<String>> {
        let name = |object: Object| object.value.map(|value| value.to_string());
        auth_requests_for(operation).into_iter().map(|(_, object)| name(object)).collect()
    }

    #[test]
    fn each_reservation_role_is_authorized_once() {
        let operation = Operation::reserve(Reserve {
            resources: vec![reserved("a", None), reserved("b", None), reserved("a", None)],
            ..Default::default()
        });
        assert_eq!(names(&operation), [Some("a".into()), Some("b".into())]);
    }

    #[test]
    fn operation_without_principals_is_still_authorized() {
        let operation = Operation::unreserve(Unreserve { resources: vec![reserved("a", None)] });
        assert_eq!(names(&operation), [None]);
    }
}
