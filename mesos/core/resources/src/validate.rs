//! Validates resources from external input. Each error names the violated rule.
#![allow(deprecated)] // The pre-refinement format is also validated.

use std::collections::HashSet;

use mesos_api::v1;
use mesos_api::v1::offer::{Operation, operation::Type as OperationType};
use mesos_api::v1::resource::ReservationInfo;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource::reservation_info::Type as ReservationType;
use mesos_api::v1::value::Type as ValueType;

use crate::display::ProtoText;
use crate::format::HasResources;
use crate::kind::same_labels;
use crate::{ResourceError, Scalar, format, roles};

/// Validates a role name; see [`roles::validate`].
///
/// # Errors
///
/// Fails if the name is invalid.
pub fn role(role: &str) -> Result<(), ResourceError> {
    roles::validate(role)
}

/// Validates a resource in either reservation format.
///
/// # Errors
///
/// Fails if the resource is invalid.
pub fn resource(resource: &v1::Resource) -> Result<(), ResourceError> {
    if resource.name.is_empty() {
        return invalid("Empty resource name");
    }
    value(resource)?;
    disk(resource)?;
    if resource.reservations.is_empty() {
        single_reservation(resource)?;
    } else {
        reservations(resource)?;
    }
    if resource.shared.is_some() {
        if resource.name != "disk" {
            return invalid(format!("Resource {} cannot be shared", resource.name));
        }
        if resource.disk.as_ref().is_none_or(|disk| disk.persistence.is_none()) {
            return invalid("Only persistent volumes can be shared");
        }
    }
    Ok(())
}

/// Validates each resource independently.
///
/// # Errors
///
/// Fails on the first invalid resource. The error includes that resource.
pub fn resources<'a>(all: impl IntoIterator<Item = &'a v1::Resource>) -> Result<(), ResourceError> {
    for one in all {
        resource(one).map_err(|error| {
            ResourceError::Invalid(format!("Resource '{}' is invalid: {error}", ProtoText(one)))
        })?;
    }
    Ok(())
}

/// Validates that an operation has the field that its type requires and that all its resources are valid.
/// Then converts them to the post-refinement format.
///
/// # Errors
///
/// Fails if the field is missing or a resource is invalid.
pub fn operation(operation: &mut Operation) -> Result<(), ResourceError> {
    let (name, field, present) = match operation.r#type() {
        OperationType::Unknown => return Err(ResourceError::Operation("Unknown offer operation".to_owned())),
        OperationType::Launch => ("A LAUNCH", "launch", operation.launch.is_some()),
        OperationType::LaunchGroup => ("A LAUNCH_GROUP", "launch_group", operation.launch_group.is_some()),
        OperationType::Reserve => ("A RESERVE", "reserve", operation.reserve.is_some()),
        OperationType::Unreserve => ("An UNRESERVE", "unreserve", operation.unreserve.is_some()),
        OperationType::Create => ("A CREATE", "create", operation.create.is_some()),
        OperationType::Destroy => ("A DESTROY", "destroy", operation.destroy.is_some()),
        OperationType::CreateVolume => {
            ("A CREATE_VOLUME", "create_volume", operation.create_volume.is_some())
        }
        OperationType::DestroyVolume => {
            ("A DESTROY_VOLUME", "destroy_volume", operation.destroy_volume.is_some())
        }
        OperationType::CreateBlock => ("A CREATE_BLOCK", "create_block", operation.create_block.is_some()),
        OperationType::DestroyBlock => {
            ("A DESTROY_BLOCK", "destroy_block", operation.destroy_block.is_some())
        }
        OperationType::GrowVolume => ("A GROW_VOLUME", "grow_volume", operation.grow_volume.is_some()),
        OperationType::ShrinkVolume => {
            ("A SHRINK_VOLUME", "shrink_volume", operation.shrink_volume.is_some())
        }
        OperationType::CreateDisk => ("A CREATE_DISK", "create_disk", operation.create_disk.is_some()),
        OperationType::DestroyDisk => ("A DESTROY_DISK", "destroy_disk", operation.destroy_disk.is_some()),
    };
    if !present {
        let text = format!("{name} offer operation must have the Offer.Operation.{field} field set.");
        return Err(ResourceError::Operation(text));
    }
    let mut result = Ok(());
    operation.visit_resources(&mut |resource| {
        if result.is_ok() {
            result = resources([&*resource]);
        }
    });
    result?;
    format::upgrade_all(operation);
    Ok(())
}

fn invalid<T>(text: impl Into<String>) -> Result<T, ResourceError> {
    Err(ResourceError::invalid(text))
}

fn value(resource: &v1::Resource) -> Result<(), ResourceError> {
    let present = (resource.scalar.is_some(), resource.ranges.is_some(), resource.set.is_some());
    match (ValueType::try_from(resource.r#type), present) {
        (Err(_), _) => invalid("Invalid resource type"),
        (Ok(ValueType::Scalar), (true, false, false)) => {
            scalar(resource.scalar.as_ref().map_or(0.0, |scalar| scalar.value))
        }
        (Ok(ValueType::Ranges), (false, true, false)) => {
            ranges(resource.ranges.as_ref().map_or(&[], |ranges| ranges.range.as_slice()))
        }
        (Ok(ValueType::Set), (false, false, true)) => {
            let mut seen = HashSet::new();
            match resource.set.iter().flat_map(|set| &set.item).all(|item| seen.insert(item)) {
                true => Ok(()),
                false => invalid("Invalid set resource: duplicated elements"),
            }
        }
        (Ok(ValueType::Scalar), _) => invalid("Invalid scalar resource"),
        (Ok(ValueType::Ranges), _) => invalid("Invalid ranges resource"),
        (Ok(ValueType::Set), _) => invalid("Invalid set resource"),
        (Ok(ValueType::Text), _) => invalid("Unsupported resource type"),
    }
}

fn scalar(value: f64) -> Result<(), ResourceError> {
    if !value.is_finite() || value > Scalar::MAX.as_f64() {
        return invalid("Invalid scalar resource: value is not a number or too large");
    }
    if value != 0.0 && Scalar::from_f64(value).is_zero() {
        return invalid("Invalid scalar resource: value <= 0");
    }
    Ok(())
}

fn ranges(ranges: &[v1::value::Range]) -> Result<(), ResourceError> {
    if ranges.iter().any(|range| range.begin > range.end) {
        return invalid("Invalid ranges resource: begin > end");
    }
    let mut sorted: Vec<_> = ranges.iter().map(|range| (range.begin, range.end)).collect();
    sorted.sort_unstable();
    if sorted.windows(2).any(|pair| matches!(pair, [a, b] if b.0 <= a.1)) {
        return invalid("Invalid ranges resource: overlapping ranges");
    }
    Ok(())
}

fn disk(resource: &v1::Resource) -> Result<(), ResourceError> {
    let Some(disk) = &resource.disk else { return Ok(()) };
    if resource.name != "disk" {
        return invalid(format!("DiskInfo should not be set for {} resource", resource.name));
    }
    match disk.source.as_ref().map(|source| source.r#type()) {
        Some(SourceType::Unknown) => invalid("Unsupported 'DiskInfo.Source.Type' in 'UNKNOWN'"),
        _ => Ok(()),
    }
}

/// Validates the pre-refinement format, which uses `role` and `reservation`.
fn single_reservation(resource: &v1::Resource) -> Result<(), ResourceError> {
    let role = resource.role.as_deref().unwrap_or(roles::DEFAULT);
    roles::validate(role)?;
    let Some(reservation) = &resource.reservation else { return Ok(()) };
    if reservation.r#type.is_some() {
        return invalid(
            "'Resource.ReservationInfo.type' must not be set for the 'Resource.reservation' field",
        );
    }
    if reservation.role.is_some() {
        return invalid(
            "'Resource.ReservationInfo.role' must not be set for the 'Resource.reservation' field",
        );
    }
    if role == roles::DEFAULT {
        return invalid("Invalid reservation: role \"*\" cannot be dynamically reserved");
    }
    Ok(())
}

/// Validates the post-refinement format. The pre-refinement fields may also be set if they agree with it.
fn reservations(resource: &v1::Resource) -> Result<(), ResourceError> {
    let mut above: Option<&ReservationInfo> = None;
    for reservation in &resource.reservations {
        let Some(r#type) = reservation.r#type else {
            return invalid("Invalid reservation: 'Resource.ReservationInfo.type' field must be set.");
        };
        let Some(role) = &reservation.role else {
            return invalid("Invalid reservation: 'Resource.ReservationInfo.role' field must be set.");
        };
        roles::validate(role)?;
        if role == roles::DEFAULT {
            return invalid("Invalid reservation: role \"*\" cannot be reserved");
        }
        if r#type != ReservationType::Static as i32 && r#type != ReservationType::Dynamic as i32 {
            return invalid("Unsupported 'Resource.ReservationInfo.Type'");
        }
        if let Some(above) = above {
            if r#type == ReservationType::Static as i32 {
                return invalid("Invalid refined reservation: A refined reservation cannot be STATIC");
            }
            if !roles::is_strict_subrole(role, above.role()) {
                let ancestor = above.role();
                return invalid(format!(
                    "Invalid refined reservation: role '{role}' is not a refinement of '{ancestor}'"
                ));
            }
        }
        above = Some(reservation);
    }
    match resource.reservations.as_slice() {
        [only] => agrees(resource, only),
        _ if resource.role.is_some() => invalid(
            "Invalid resource format: 'Resource.role' must not be set if there is more than one reservation \
             in 'Resource.reservations'",
        ),
        _ if resource.reservation.is_some() => invalid(
            "Invalid resource format: 'Resource.reservation' must not be set if there is more than one \
             reservation in 'Resource.reservations'",
        ),
        _ => Ok(()),
    }
}

fn agrees(resource: &v1::Resource, only: &ReservationInfo) -> Result<(), ResourceError> {
    if let Some(role) = resource.role.as_deref().filter(|role| *role != only.role()) {
        return invalid(format!(
            "Invalid resource format: 'Resource.role' field with '{role}' does not match the role '{}' in \
             'Resource.reservations'",
            only.role()
        ));
    }
    if only.r#type() == ReservationType::Static {
        return match resource.reservation {
            None => Ok(()),
            Some(_) => invalid(
                "Invalid resource format: 'Resource.reservation' must not be set if the single reservation in \
                 'Resource.reservations' is STATIC",
            ),
        };
    }
    if resource.role.is_some() != resource.reservation.is_some() {
        return invalid(
            "Invalid resource format: 'Resource.role' and 'Resource.reservation' must either be both set or \
             both not set if the single reservation in 'Resource.reservations' is DYNAMIC",
        );
    }
    let Some(older) = &resource.reservation else { return Ok(()) };
    if older.principal() != only.principal() {
        return invalid(format!(
            "Invalid resource format: 'Resource.reservation.principal' field with '{}' does not match the \
             principal '{}' in 'Resource.reservations'",
            older.principal(),
            only.principal()
        ));
    }
    let labels = |reservation: &ReservationInfo| reservation.labels.clone().unwrap_or_default();
    if !same_labels(&labels(older), &labels(only)) {
        return invalid(
            "Invalid resource format: 'Resource.reservation.labels' field does not match the labels in \
             'Resource.reservations'",
        );
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Validates a scalar resource that has the additional JSON `fields`.
    #[track_caller]
    fn check(fields: &str, expected: &str) {
        let comma = if fields.is_empty() { "" } else { "," };
        let json = format!(r#"{{"name":"disk","type":"SCALAR","scalar":{{"value":1}}{comma}{fields}}}"#);
        let proto: v1::Resource = mesos_api::json::from_str(&json).unwrap();
        let found = resource(&proto).map_or_else(|error| error.to_string(), |()| String::new());
        assert!(found.contains(expected) && found.is_empty() == expected.is_empty(), "{fields}: {found}");
    }

    #[test]
    fn both_reservation_formats_are_accepted() {
        for fields in [
            "",
            r#""role":"*""#,
            r#""role":"a/b""#,
            r#""role":"a","reservation":{"principal":"p"}"#,
            r#""reservations":[{"type":"STATIC","role":"a"}]"#,
            r#""reservations":[{"type":"STATIC","role":"a"},{"type":"DYNAMIC","role":"a/b"}]"#,
            r#""role":"a","reservations":[{"type":"STATIC","role":"a"}]"#,
            r#""role":"a","reservation":{"principal":"p"},
               "reservations":[{"type":"DYNAMIC","role":"a","principal":"p"}]"#,
        ] {
            check(fields, "");
        }
    }

    #[test]
    fn invalid_reservations_are_rejected() {
        let dynamic = r#"{"type":"DYNAMIC","role":"a"}"#;
        for (fields, rule) in [
            (r#""role":"a//b""#, "cannot contain two adjacent slashes"),
            (r#""role":"*","reservation":{}"#, "role \"*\" cannot be dynamically reserved"),
            (r#""role":"a","reservation":{"type":"DYNAMIC"}"#, "type' must not be set"),
            (r#""role":"a","reservation":{"role":"a"}"#, "role' must not be set"),
            (r#""reservations":[{"role":"a"}]"#, "type' field must be set"),
            (r#""reservations":[{"type":"STATIC"}]"#, "role' field must be set"),
            (r#""reservations":[{"type":"UNKNOWN","role":"a"}]"#, "Unsupported"),
            (r#""reservations":[{"type":"STATIC","role":"*"}]"#, "role \"*\" cannot be reserved"),
            (r#""reservations":[{"type":"STATIC","role":"a b"}]"#, "whitespace"),
            (&format!(r#""reservations":[{dynamic},{{"type":"STATIC","role":"a/b"}}]"#), "cannot be STATIC"),
            (
                &format!(r#""reservations":[{dynamic},{{"type":"DYNAMIC","role":"ab"}}]"#),
                "is not a refinement of 'a'",
            ),
            (&format!(r#""reservations":[{dynamic},{dynamic}]"#), "is not a refinement of 'a'"),
            (&format!(r#""role":"b","reservations":[{dynamic}]"#), "does not match the role"),
            (&format!(r#""role":"a","reservations":[{dynamic}]"#), "must either be both set or both not set"),
            (
                &format!(r#""role":"a","reservation":{{"principal":"p"}},"reservations":[{dynamic}]"#),
                "does not match the principal",
            ),
            (
                r#""role":"a","reservation":{},"reservations":[{"type":"STATIC","role":"a"}]"#,
                "must not be set if the single reservation",
            ),
            (
                r#""role":"a","reservations":[{"type":"STATIC","role":"a"},{"type":"DYNAMIC","role":"a/b"}]"#,
                "more than one reservation",
            ),
        ] {
            check(fields, rule);
        }
    }

    #[test]
    fn only_persistent_volumes_are_shared_and_only_disks_have_sources() {
        check(r#""shared":{}"#, "Only persistent volumes can be shared");
        check(r#""shared":{},"disk":{"persistence":{"id":"v"}}"#, "");
        check(r#""disk":{"source":{"type":"UNKNOWN"}}"#, "Unsupported 'DiskInfo.Source.Type'");
        let mut cpus = v1::Resource {
            name: "cpus".to_owned(),
            scalar: Some(v1::value::Scalar { value: 1.0 }),
            shared: Some(Default::default()),
            ..Default::default()
        };
        assert_eq!(resource(&cpus).unwrap_err().to_string(), "Resource cpus cannot be shared");
        cpus.disk = Some(Default::default());
        assert_eq!(resource(&cpus).unwrap_err().to_string(), "DiskInfo should not be set for cpus resource");
    }

    fn valued(r#type: i32) -> v1::Resource {
        v1::Resource { name: "x".to_owned(), r#type, ..Default::default() }
    }

    #[test]
    fn value_must_match_the_type() {
        let scalar = |value| v1::Resource { scalar: Some(v1::value::Scalar { value }), ..valued(0) };
        let ranges = |ranges: &[(u64, u64)]| {
            let range = ranges.iter().map(|&(begin, end)| v1::value::Range { begin, end }).collect();
            v1::Resource { ranges: Some(v1::value::Ranges { range }), ..valued(1) }
        };
        let set = |items: &[&str]| {
            let item = items.iter().map(|item| (*item).to_owned()).collect();
            v1::Resource { set: Some(v1::value::Set { item }), ..valued(2) }
        };
        for (resource, expected) in [
            (scalar(0.0), ""),
            (scalar(-1.0), "Invalid scalar resource: value <= 0"),
            (scalar(0.0001), "Invalid scalar resource: value <= 0"),
            (scalar(f64::NAN), "Invalid scalar resource: value is not a number or too large"),
            (scalar(1e300), "Invalid scalar resource: value is not a number or too large"),
            (v1::Resource { r#type: 1, ..scalar(1.0) }, "Invalid ranges resource"),
            (v1::Resource { r#type: 9, ..scalar(1.0) }, "Invalid resource type"),
            (v1::Resource { set: Some(Default::default()), ..scalar(1.0) }, "Invalid scalar resource"),
            (v1::Resource { name: String::new(), ..scalar(1.0) }, "Empty resource name"),
            (ranges(&[(5, 6), (1, 4)]), ""),
            (ranges(&[(5, 4)]), "Invalid ranges resource: begin > end"),
            (ranges(&[(5, 9), (1, 5)]), "Invalid ranges resource: overlapping ranges"),
            (set(&["a", "b"]), ""),
            (set(&["a", "a"]), "Invalid set resource: duplicated elements"),
            (valued(3), "Unsupported resource type"),
            (valued(0), "Invalid scalar resource"),
        ] {
            let found = super::resource(&resource).map_or_else(|error| error.to_string(), |()| String::new());
            assert_eq!(found, expected);
        }
    }

    #[test]
    fn operation_requires_the_field_for_its_type_and_valid_resources() {
        let mut reserve = Operation { r#type: Some(OperationType::Reserve as i32), ..Default::default() };
        let error = operation(&mut reserve).unwrap_err();
        assert_eq!(
            error.to_string(),
            "A RESERVE offer operation must have the Offer.Operation.reserve field set."
        );
        reserve.reserve = Some(Default::default());
        assert_eq!(operation(&mut reserve), Ok(()));
        reserve.reserve =
            Some(v1::offer::operation::Reserve { resources: vec![valued(0)], ..Default::default() });
        let error = operation(&mut reserve).unwrap_err();
        assert_eq!(error.to_string(), "Resource 'x:' is invalid: Invalid scalar resource");
        assert_eq!(operation(&mut Operation::default()).unwrap_err().to_string(), "Unknown offer operation");
    }

    #[test]
    fn a_valid_operation_is_upgraded() {
        let resource = v1::Resource {
            scalar: Some(v1::value::Scalar { value: 1.0 }),
            role: Some("a".to_owned()),
            ..valued(0)
        };
        let mut launch = Operation::launch(v1::offer::operation::Launch {
            task_infos: vec![v1::TaskInfo { resources: vec![resource], ..Default::default() }],
        });
        operation(&mut launch).unwrap();
        let upgraded = &launch.launch.unwrap().task_infos[0].resources[0];
        assert_eq!((upgraded.role.as_ref(), upgraded.reservations.len()), (None, 1));
    }
}
