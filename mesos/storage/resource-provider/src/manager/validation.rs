//! What a provider's call has to say.

use mesos_api::v1::resource_provider::Call;
use mesos_api::v1::resource_provider::call::{Type, UpdateState};
use mesos_api::v1::{Resource, ResourceProviderId, Uuid};

/// Checks that a call has the part that its type needs, and who makes it.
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
            return info.map_or(Ok(()), info_is_sound);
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
        // What it made would pass for the agent's own, and stay when the provider is gone.
        (_, Some(update), Some(id)) if call.r#type() == Type::UpdateOperationStatus => {
            own("update_operation_status.status.converted_resources", &update.status.converted_resources, id)
        }
        _ => Ok(()),
    }
}

fn info_is_sound(info: &mesos_api::v1::ResourceProviderInfo) -> Result<(), String> {
    // The id becomes a directory.
    if let Some(id) = info.id.as_ref().filter(|id| uuid::Uuid::parse_str(&id.value).is_err()) {
        return Err(format!("'subscribe.resource_provider_info.id' is no UUID: '{id}'"));
    }
    identifiers("subscribe.resource_provider_info.type", &info.r#type)?;
    identifier("subscribe.resource_provider_info.name", &info.name)
}

/// Checks a name: it becomes a part of paths, of metrics and of the ids of containers.
pub(super) fn identifier(field: &str, text: &str) -> Result<(), String> {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || letter == '_';
    if !text.is_empty() && text.len() <= 128 && text.chars().all(is_plain) {
        return Ok(());
    }
    Err(format!("'{field}' must be letters, digits and underscores, at most 128, and not '{text}'"))
}

/// Checks a type, such as `org.apache.mesos.rp.local.storage`.
pub(super) fn identifiers(field: &str, text: &str) -> Result<(), String> {
    text.split('.').try_for_each(|part| identifier(field, part))
}

/// Everything that a provider has must say whose it is.
fn state(update: &UpdateState, id: &ResourceProviderId) -> Result<(), String> {
    is_uuid("update_state.resource_version_uuid", &update.resource_version_uuid)?;
    for operation in &update.operations {
        is_uuid("update_state.operations.uuid", &operation.uuid)?;
    }
    own("update_state.resources", &update.resources, id)
}

fn own(field: &str, resources: &[Resource], id: &ResourceProviderId) -> Result<(), String> {
    match resources.iter().find(|resource| resource.provider_id.as_ref() != Some(id)) {
        Some(resource) => Err(format!("'{field}' has '{}' without the 'provider_id' {id}", resource.name)),
        None => Ok(()),
    }
}

fn is_uuid(field: &str, uuid: &Uuid) -> Result<(), String> {
    match uuid.value.len() {
        16 => Ok(()),
        length => Err(format!("'{field}' is no UUID: it has {length} bytes")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_call_needs_its_part_and_a_provider_speaks_for_itself() {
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
            (subscribe(r#""type":"a.b","name":"c/d""#), "and not 'c/d'"),
            (subscribe(r#""type":"a..b","name":"c""#), "resource_provider_info.type"),
            (subscribe(r#""type":"a","name":"c","id":{"value":"../x"}"#), "is no UUID: '../x'"),
            (subscribe(r#""type":"a.b","name":"c""#), ""),
            (update("b", uuid), "without the 'provider_id' a"),
            (update("a", "AAAA"), "it has 3 bytes"),
            (update("a", uuid), ""),
            (made("b"), "converted_resources' has 'disk' without the 'provider_id' a"),
            (made("a"), ""),
        ];
        for (json, expected) in rows {
            let error =
                call(&mesos_api::json::from_slice(json.as_bytes()).unwrap()).err().unwrap_or_default();
            assert!(error.contains(expected) && error.is_empty() == expected.is_empty(), "{json}: {error}");
        }
    }
}
