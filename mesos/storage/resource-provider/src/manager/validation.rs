//! Validation of resource provider calls.

use mesos_api::v1::resource_provider::Call;
use mesos_api::v1::resource_provider::call::{Type, UpdateState};
use mesos_api::v1::{Resource, ResourceProviderId, Uuid};

/// Checks that a call has the field that its type requires and identifies its provider.
pub(super) fn call(call: &Call) -> Result<(), String> {
    let expect = |present: bool, part: &str| match present {
        true => Ok(()),
        false => Err(format!("Expecting '{part}' to be present")),
    };
    expect(call.r#type.is_some(), "type")?;
    match call.r#type() {
        Type::Unknown => return Ok(()),
        Type::Subscribe => {
            expect(call.subscribe.is_some(), "subscribe")?;
            let info = call.subscribe.as_ref().map(|subscribe| &subscribe.resource_provider_info);
            return info.map_or(Ok(()), validate_info);
        }
        Type::UpdateOperationStatus => {
            expect(call.update_operation_status.is_some(), "update_operation_status")?;
        }
        Type::UpdateState => expect(call.update_state.is_some(), "update_state")?,
        Type::UpdatePublishResourcesStatus => {
            expect(call.update_publish_resources_status.is_some(), "update_publish_resources_status")?;
        }
    }
    expect(call.resource_provider_id.is_some(), "resource_provider_id")?;
    match (&call.update_state, &call.update_operation_status, &call.resource_provider_id) {
        (Some(update), _, Some(id)) if call.r#type() == Type::UpdateState => state(update, id),
        // Converted resources without the provider's ID would be mistaken for the agent's own and would
        // outlive the provider.
        (_, Some(update), Some(id)) if call.r#type() == Type::UpdateOperationStatus => validate_owner(
            "update_operation_status.status.converted_resources",
            &update.status.converted_resources,
            id,
        ),
        _ => Ok(()),
    }
}

fn validate_info(info: &mesos_api::v1::ResourceProviderInfo) -> Result<(), String> {
    // The ID is used as a directory name.
    if let Some(id) = info.id.as_ref().filter(|id| uuid::Uuid::parse_str(&id.value).is_err()) {
        return Err(format!("'subscribe.resource_provider_info.id' is not a UUID: '{id}'"));
    }
    identifiers("subscribe.resource_provider_info.type", &info.r#type)?;
    identifier("subscribe.resource_provider_info.name", &info.name)
}

/// Validates a name, which becomes part of paths, metric names and container IDs.
pub(super) fn identifier(field: &str, text: &str) -> Result<(), String> {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    if !text.is_empty() && text.len() <= 128 && text.chars().all(is_plain) {
        return Ok(());
    }
    Err(format!("'{field}' must be 1 to 128 letters, digits or underscores, got '{text}'"))
}

/// Validates a dot-separated type, such as `org.apache.mesos.rp.local.storage`.
pub(super) fn identifiers(field: &str, text: &str) -> Result<(), String> {
    text.split('.').try_for_each(|part| identifier(field, part))
}

/// Validates the UUIDs of a state update, and checks that every resource carries the provider's ID.
fn state(update: &UpdateState, id: &ResourceProviderId) -> Result<(), String> {
    is_uuid("update_state.resource_version_uuid", &update.resource_version_uuid)?;
    for operation in &update.operations {
        is_uuid("update_state.operations.uuid", &operation.uuid)?;
    }
    validate_owner("update_state.resources", &update.resources, id)
}

fn validate_owner(field: &str, resources: &[Resource], id: &ResourceProviderId) -> Result<(), String> {
    match resources.iter().find(|resource| resource.provider_id.as_ref() != Some(id)) {
        Some(resource) => {
            Err(format!("resource '{}' in '{field}' must have 'provider_id' {id}", resource.name))
        }
        None => Ok(()),
    }
}

fn is_uuid(field: &str, uuid: &Uuid) -> Result<(), String> {
    match uuid.value.len() {
        16 => Ok(()),
        length => Err(format!("'{field}' is not a UUID: expected 16 bytes, got {length}")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn calls_require_their_fields_and_the_providers_own_id() {
        let disk = |owner: &str| {
            format!(
                r#"{{"name":"disk","type":"SCALAR","scalar":{{"value":1}},"provider_id":{{"value":"{owner}"}}}}"#
            )
        };
        let update = |owner: &str, uuid: &str| {
            format!(
                r#"{{"type":"UPDATE_STATE","resource_provider_id":{{"value":"a"}},"update_state":
                {{"resources":[{}],"resource_version_uuid":{{"value":"{uuid}"}}}}}}"#,
                disk(owner)
            )
        };
        let uuid = "AAAAAAAAAAAAAAAAAAAAAA==";
        let made = |owner: &str| {
            format!(
                r#"{{"type":"UPDATE_OPERATION_STATUS","resource_provider_id":{{"value":"a"}},"update_operation_status":
                {{"operation_uuid":{{"value":"{uuid}"}},"status":{{"state":"OPERATION_FINISHED","converted_resources":[{}]}}}}}}"#,
                disk(owner)
            )
        };
        let subscribe = |info: &str| {
            format!(r#"{{"type":"SUBSCRIBE","subscribe":{{"resource_provider_info":{{{info}}}}}}}"#)
        };
        let rows = [
            ("{}".to_owned(), "Expecting 'type' to be present"),
            (r#"{"type":"SUBSCRIBE"}"#.into(), "Expecting 'subscribe' to be present"),
            (r#"{"type":"UPDATE_STATE"}"#.into(), "Expecting 'update_state' to be present"),
            (subscribe(r#""type":"a.b","name":"c/d""#), "got 'c/d'"),
            (subscribe(r#""type":"a..b","name":"c""#), "resource_provider_info.type"),
            (subscribe(r#""type":"a","name":"c","id":{"value":"../x"}"#), "is not a UUID: '../x'"),
            (subscribe(r#""type":"a.b","name":"c""#), ""),
            (update("b", uuid), "must have 'provider_id' a"),
            (update("a", "AAAA"), "expected 16 bytes, got 3"),
            (update("a", uuid), ""),
            (
                made("b"),
                "'disk' in 'update_operation_status.status.converted_resources' must have 'provider_id' a",
            ),
            (made("a"), ""),
        ];
        for (json, expected) in rows {
            let error =
                call(&mesos_api::json::from_slice(json.as_bytes()).unwrap()).err().unwrap_or_default();
            assert!(error.contains(expected) && error.is_empty() == expected.is_empty(), "{json}: {error}");
        }
    }
}
