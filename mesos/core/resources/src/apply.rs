//! Applies offer operations to resources.

use mesos_api::v1::offer::{Operation, operation::Type as OperationType};
use mesos_api::v1::{self, OperationState};

use crate::reservation_update::{conversion, reservation_update};
use crate::{Resource, ResourceError, Resources, resize};

/// A conversion of resources into others. Only storage operations change the quantity.
#[derive(Clone, Debug, PartialEq)]
pub struct Conversion {
    /// The resources that must be present and are removed.
    pub consumed: Resources,
    /// The resources that replace them.
    pub converted: Resources,
    /// Whether the consumed volume is destroyed, in which case no other copy of it may remain.
    pub destroys: bool,
}

impl Conversion {
    /// Creates a conversion that does not destroy a volume.
    pub fn new(consumed: Resources, converted: Resources) -> Self {
        Self { consumed, converted, destroys: false }
    }
}

impl From<(Resources, Resources)> for Conversion {
    fn from((consumed, converted): (Resources, Resources)) -> Self {
        Self::new(consumed, converted)
    }
}

/// Returns the conversions of a RESERVE, UNRESERVE, CREATE, DESTROY, GROW_VOLUME or SHRINK_VOLUME operation.
///
/// # Errors
///
/// Fails for any other operation, or if the resources are invalid or unsuitable for the operation.
pub fn conversions(operation: &Operation) -> Result<Vec<Conversion>, ResourceError> {
    let unsupported = |text: &str| Err(ResourceError::Operation(text.to_owned()));
    if let Some(update) = reservation_update(operation) {
        return conversion(update).map(|it| vec![it]);
    }
    match operation.r#type() {
        OperationType::Unknown => unsupported("Unknown operation"),
        OperationType::Reserve => each(operation.reserve.as_ref().map(|it| &it.resources), |reserved| {
            let before = without_last_reservation(&reserved)?;
            Ok(Conversion::new(before.into(), reserved.into()))
        }),
        OperationType::Unreserve => each(operation.unreserve.as_ref().map(|it| &it.resources), |reserved| {
            let after = without_last_reservation(&reserved)?;
            Ok(Conversion::new(reserved.into(), after.into()))
        }),
        OperationType::Create => each(operation.create.as_ref().map(|it| &it.volumes), |volume| {
            Ok(Conversion::new(volume.without_volume().into(), volume.into()))
        }),
        OperationType::Destroy => each(operation.destroy.as_ref().map(|it| &it.volumes), |volume| {
            let space = volume.without_volume();
            Ok(Conversion { consumed: volume.into(), converted: space.into(), destroys: true })
        }),
        OperationType::GrowVolume => operation.grow_volume.as_deref().map(resize::grow).into_iter().collect(),
        OperationType::ShrinkVolume => {
            operation.shrink_volume.as_deref().map(resize::shrink).into_iter().collect()
        }
        OperationType::Launch
        | OperationType::LaunchGroup
        | OperationType::CreateVolume
        | OperationType::DestroyVolume
        | OperationType::CreateBlock
        | OperationType::DestroyBlock
        | OperationType::CreateDisk
        | OperationType::DestroyDisk => unsupported("Operation not supported"),
    }
}

fn each(
    resources: Option<&Vec<v1::Resource>>,
    convert: impl Fn(Resource) -> Result<Conversion, ResourceError>,
) -> Result<Vec<Conversion>, ResourceError> {
    resources
        .into_iter()
        .flatten()
        .map(|proto| Resource::from_proto(proto.clone()).and_then(&convert))
        .collect()
}

fn without_last_reservation(resource: &Resource) -> Result<Resource, ResourceError> {
    if resource.is_unreserved() {
        return Err(ResourceError::Operation(format!("Resource {resource} is not reserved")));
    }
    Ok(resource.with(|parts| {
        parts.reservations.pop();
    }))
}

/// Returns the disk that a storage operation converts, or `None` for any other operation.
pub fn consumed(operation: &Operation) -> Option<&v1::Resource> {
    match operation.r#type() {
        OperationType::CreateVolume => operation.create_volume.as_ref().map(|it| &it.source),
        OperationType::DestroyVolume => operation.destroy_volume.as_ref().map(|it| &it.volume),
        OperationType::CreateBlock => operation.create_block.as_ref().map(|it| &it.source),
        OperationType::DestroyBlock => operation.destroy_block.as_ref().map(|it| &it.block),
        OperationType::CreateDisk => operation.create_disk.as_ref().map(|it| &it.source),
        OperationType::DestroyDisk => operation.destroy_disk.as_ref().map(|it| &it.source),
        _ => None,
    }
}

/// Returns whether an operation state is terminal. An operation on an unreachable agent may still proceed.
#[must_use]
pub fn is_operation_terminal(state: OperationState) -> bool {
    match state {
        OperationState::OperationFinished
        | OperationState::OperationFailed
        | OperationState::OperationError
        | OperationState::OperationDropped
        | OperationState::OperationGoneByOperator => true,
        OperationState::OperationPending
        | OperationState::OperationUnsupported
        | OperationState::OperationUnreachable
        | OperationState::OperationRecovering
        | OperationState::OperationUnknown => false,
    }
}

/// Returns the ID of the resource provider that an operation applies to, or `None` for the agent's own
/// resources.
///
/// # Errors
///
/// Fails if the operation is unknown or, like LAUNCH, has no resources of its own.
pub fn operation_provider_id(operation: &Operation) -> Result<Option<String>, ResourceError> {
    let first = match operation.r#type() {
        OperationType::Reserve => operation.reserve.as_ref().and_then(|it| it.resources.first()),
        OperationType::Unreserve => operation.unreserve.as_ref().and_then(|it| it.resources.first()),
        OperationType::Create => operation.create.as_ref().and_then(|it| it.volumes.first()),
        OperationType::Destroy => operation.destroy.as_ref().and_then(|it| it.volumes.first()),
        OperationType::GrowVolume => operation.grow_volume.as_ref().map(|it| &it.volume),
        OperationType::ShrinkVolume => operation.shrink_volume.as_ref().map(|it| &it.volume),
        OperationType::CreateVolume
        | OperationType::DestroyVolume
        | OperationType::CreateBlock
        | OperationType::DestroyBlock
        | OperationType::CreateDisk
        | OperationType::DestroyDisk => consumed(operation),
        other @ (OperationType::Launch | OperationType::LaunchGroup | OperationType::Unknown) => {
            return Err(ResourceError::Operation(format!("Unexpected {} operation", other.as_str_name())));
        }
    };
    let first =
        first.ok_or_else(|| ResourceError::Operation("Operation contains no resources".to_owned()))?;
    Ok(first.provider_id.as_ref().map(|id| id.value.clone()))
}

impl Resources {
    /// Returns the resources that result from a conversion.
    ///
    /// # Errors
    ///
    /// Fails if the consumed resources are not present, or copies of a destroyed volume would remain.
    pub fn convert(&self, conversion: &Conversion) -> Result<Resources, ResourceError> {
        if !self.contains(&conversion.consumed) {
            return Err(ResourceError::NotContained {
                have: self.to_string(),
                want: conversion.consumed.to_string(),
            });
        }
        let mut result = self - &conversion.consumed;
        result += &conversion.converted;
        if conversion.destroys && result.contains(&conversion.consumed) {
            return Err(ResourceError::SharedCopies { volume: conversion.consumed.to_string() });
        }
        Ok(result)
    }

    /// Returns the resources that result from an operation that [`conversions`] supports.
    ///
    /// # Errors
    ///
    /// Fails if the operation has another type, contains invalid resources, or needs resources that are not
    /// present.
    pub fn apply(&self, operation: &Operation) -> Result<Resources, ResourceError> {
        conversions(operation)?
            .iter()
            .try_fold(self.clone(), |resources, conversion| resources.convert(conversion))
    }
}

/// Returns an agent's total resources, by applying its checkpointed dynamic reservations and persistent
/// volumes to its configured resources.
///
/// # Errors
///
/// Fails if a checkpointed resource does not need checkpointing, or no longer fits the configured resources.
pub fn apply_checkpointed(
    configured: &Resources,
    checkpointed: &Resources,
) -> Result<Resources, ResourceError> {
    let mut total = configured.clone();
    for resource in checkpointed {
        if !resource.needs_checkpointing() {
            return Err(ResourceError::Invalid(format!("Unexpected checkpointed resources {resource}")));
        }
        let mut base = resource.without_volume();
        if resource.is_dynamically_reserved() {
            use v1::resource::reservation_info::Type::Static;
            base = base.with(|parts| {
                let first = parts.reservations.first().cloned();
                parts.reservations = first.into_iter().filter(|first| first.r#type() == Static).collect();
            });
        }
        let base = Resources::from(base);
        if !total.contains(&base) {
            return Err(ResourceError::NotContained {
                have: format!("Incompatible agent resources: {total}"),
                want: base.to_string(),
            });
        }
        total -= &base;
        total.insert(resource.clone());
    }
    Ok(total)
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::offer::operation;

    use super::*;

    const VOLUME: &str = r#"[{"name":"disk","type":"SCALAR","scalar":{"value":10},
        "reservations":[{"type":"DYNAMIC","role":"r"}],"disk":{"persistence":{"id":"v"}}}]"#;
    const SHARED: &str = r#"[{"name":"disk","type":"SCALAR","scalar":{"value":10},"shared":{},
        "reservations":[{"type":"DYNAMIC","role":"r"}],"disk":{"persistence":{"id":"v"}}}]"#;
    const MOUNTED: &str = r#"[{"name":"disk","type":"SCALAR","scalar":{"value":10},
        "reservations":[{"type":"DYNAMIC","role":"r"}],
        "disk":{"persistence":{"id":"v"},"source":{"type":"MOUNT","mount":{"root":"/mnt"}}}}]"#;

    fn resources(text: &str) -> Resources {
        if text.starts_with('[') {
            let array: Vec<serde_json::Value> = serde_json::from_str(text).unwrap();
            return Resources::from_protos(array.iter().map(|one| mesos_api::json::from_value(one).unwrap()))
                .unwrap();
        }
        text.parse().unwrap()
    }

    fn operation(r#type: OperationType, resources: &Resources) -> Operation {
        let (resources, mut operation) = (resources.to_protos(), Operation::default());
        operation.r#type = Some(r#type as i32);
        match r#type {
            OperationType::Reserve => {
                operation.reserve = Some(operation::Reserve { resources, ..Default::default() })
            }
            OperationType::Unreserve => operation.unreserve = Some(operation::Unreserve { resources }),
            OperationType::Create => operation.create = Some(operation::Create { volumes: resources }),
            OperationType::Destroy => operation.destroy = Some(operation::Destroy { volumes: resources }),
            other => panic!("{other:?}"),
        }
        operation
    }

    /// Checks an operation and its inverse.
    #[track_caller]
    fn check(before: &str, forward: OperationType, inverse: OperationType, what: &str, after: &str) {
        let (before, what, after) = (resources(before), resources(what), resources(after));
        assert_eq!(before.apply(&operation(forward, &what)), Ok(after.clone()));
        assert_eq!(after.apply(&operation(inverse, &what)), Ok(before.clone()));
        assert_eq!(before.quantities(), after.quantities());
    }

    #[test]
    fn reserving_pushes_one_reservation_and_unreserving_pops_it() {
        let forward = OperationType::Reserve;
        let inverse = OperationType::Unreserve;
        let dynamic = "cpus(reservations: [(DYNAMIC,r,me)]):1";
        check("cpus:3;mem:5", forward, inverse, dynamic, &format!("cpus:2;mem:5;{dynamic}"));
        check("cpus:1", forward, inverse, dynamic, dynamic);
        let refined = "cpus(reservations: [(STATIC,r),(DYNAMIC,r/s)]):1";
        let reserved = "cpus(reservations: [(STATIC,r)])";
        check(&format!("{reserved}:2"), forward, inverse, refined, &format!("{reserved}:1;{refined}"));
        check(
            "ports:[1-9]",
            forward,
            inverse,
            "ports(reservations: [(DYNAMIC,r)]):[3-4]",
            "ports:[1-2,5-9];ports(reservations: [(DYNAMIC,r)]):[3-4]",
        );
    }

    #[test]
    fn create_turns_reserved_space_into_a_volume_and_destroy_reverses_it() {
        let (forward, inverse) = (OperationType::Create, OperationType::Destroy);
        let space = "disk(reservations: [(DYNAMIC,r)])";
        let after = |volume| resources(&format!("{space}:5")) + resources(volume);
        for volume in [VOLUME, SHARED] {
            let before = resources(&format!("{space}:15"));
            assert_eq!(before.apply(&operation(forward, &resources(volume))), Ok(after(volume)));
            assert_eq!(after(volume).apply(&operation(inverse, &resources(volume))), Ok(before));
        }
        let mount = resources(MOUNTED).map(Resource::without_volume);
        assert_eq!(mount.apply(&operation(forward, &resources(MOUNTED))), Ok(resources(MOUNTED)));
        // A MOUNT disk can only be used whole.
        let bigger = mount.map(|disk| Resource {
            value: crate::Value::Scalar(crate::Scalar::from_f64(20.0)),
            ..disk.clone()
        });
        assert!(bigger.apply(&operation(forward, &resources(MOUNTED))).is_err());
    }

    #[test]
    fn a_shared_volume_with_copies_left_is_not_destroyed() {
        let destroy = operation(OperationType::Destroy, &resources(SHARED));
        let two = resources(SHARED) + resources(SHARED);
        assert_eq!(two.len(), 1);
        assert!(matches!(two.apply(&destroy), Err(ResourceError::SharedCopies { .. })));
        assert!((two - resources(SHARED)).apply(&destroy).is_ok());
    }

    #[test]
    fn missing_resources_and_unsupported_operations_fail_to_convert() {
        let reserve = operation(OperationType::Reserve, &resources("cpus(reservations: [(DYNAMIC,r)]):2"));
        let error = resources("cpus:1").apply(&reserve).unwrap_err();
        assert_eq!(error.to_string(), "cpus:1 does not contain cpus:2");
        let unreserved = operation(OperationType::Unreserve, &resources("cpus:2"));
        let error = resources("cpus:2").apply(&unreserved).unwrap_err();
        assert_eq!(error.to_string(), "Resource cpus:2 is not reserved");
        let launch = Operation { r#type: Some(OperationType::Launch as i32), ..Default::default() };
        assert_eq!(resources("cpus:2").apply(&launch).unwrap_err().to_string(), "Operation not supported");
    }

    #[test]
    fn operations_name_the_provider_of_their_resources() {
        let mut reserve =
            operation(OperationType::Reserve, &resources("cpus(reservations: [(DYNAMIC,r)]):2"));
        assert_eq!(operation_provider_id(&reserve), Ok(None));
        if let Some(reserve) = &mut reserve.reserve {
            reserve.resources[0].provider_id = Some(v1::ResourceProviderId { value: "p".to_owned() });
        }
        assert_eq!(operation_provider_id(&reserve), Ok(Some("p".to_owned())));
        reserve.reserve = None;
        assert!(operation_provider_id(&reserve).is_err());
        assert!(operation_provider_id(&Operation::default()).is_err());
    }

    #[test]
    fn checkpointed_reservations_and_volumes_apply_to_configured_resources() {
        let checkpointed = resources("cpus(reservations: [(DYNAMIC,r)]):1") + resources(SHARED);
        let found = apply_checkpointed(&resources("cpus:2;disk:30"), &checkpointed).unwrap();
        assert_eq!(found, resources("cpus:1;disk:20") + &checkpointed);
        let refined = resources("cpus(reservations: [(STATIC,r),(DYNAMIC,r/s)]):1");
        let configured = resources("cpus(reservations: [(STATIC,r)]):2");
        let found = apply_checkpointed(&configured, &refined).unwrap();
        assert_eq!(found, resources("cpus(reservations: [(STATIC,r)]):1") + refined);
        let error = apply_checkpointed(&resources("cpus:2"), &resources(VOLUME)).unwrap_err();
        assert_eq!(error.to_string(), "Incompatible agent resources: cpus:2 does not contain disk:10");
        assert!(apply_checkpointed(&resources("cpus:2"), &resources("cpus:1")).is_err());
    }
}
