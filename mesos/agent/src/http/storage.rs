//! The storage API at `/api/ext/v1/storage`, and its read-only form at `/storage`.

pub(super) mod archives;
mod permissions;
pub(super) mod persistent;

use std::collections::BTreeMap;

use libprocess::Pid;
use libprocess::http::{Method, Request, Response};
use mesos_access::{Action, Object};
use mesos_api::ContentType;
use mesos_api::ext::v1::admit_volume_message::Volume;
use mesos_api::ext::v1::storage_call::Type;
use mesos_api::ext::v1::storage_volume::User;
use mesos_api::ext::v1::{AgentStorage, StorageCall, StorageProvider, StorageResponse, StorageVolume};
use mesos_daemon::media;
use mesos_daemon::requests::Audit;
use mesos_resource_provider::storage::{RequestError, StorageApi};
use mesos_storage::disks::describe;

use self::permissions::permissions;
use super::view::{VIEW, View, Visibility};
use super::{ErrorResponse, common};
use crate::admissions::admitted;
use crate::process::AgentProcess;
use crate::volumes::{describe_users, uses};

/// Serves `/storage`.
pub(super) async fn endpoint(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    if request.method != Method::GET {
        return Err(Response::method_not_allowed(&["GET"], &request.method));
    }
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    let storage = visible_storage(&view, &request).await?;
    common::work(&agent, move || media::respond(ContentType::Json, &storage)).await
}

/// Handles a storage call. The first check that fails determines the response.
pub(super) async fn call(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    common::is_post(&request)?;
    let call: StorageCall = media::decode_call(&request)?;
    let content_type = media::acceptable(&request)?;
    let response = match call.r#type() {
        Type::Unknown => return Err(invalid("Expecting 'type' to be present")),
        kind @ (Type::ListOwners | Type::ReleaseOwner) => {
            return Err(invalid(&format!("{} must be sent to the master", kind.as_str_name())));
        }
        Type::GetStorage => {
            StorageResponse { storage: Some(visible_storage(&view, &request).await?), ..Default::default() }
        }
        kind => {
            let object = mesos_api::json::to_string(&StorageCall { r#type: None, ..call.clone() });
            Audit::new(&request, kind.as_str_name(), object).of(change(&agent, &view, &request, call)).await?
        }
    };
    common::work(&agent, move || media::respond(content_type, &response)).await
}

fn invalid(text: &str) -> ErrorResponse {
    Response::bad_request(format!("Failed to validate ext::StorageCall: {text}"))
}

async fn providers(view: &View) -> Vec<StorageApi> {
    match &view.setup.local_providers {
        Some(providers) => providers.storage().await,
        None => Vec::new(),
    }
}

/// The identity of a volume on this agent: its CSI volume ID, role and name.
type VolumeKey = [Option<String>; 3];

fn key(volume: &StorageVolume) -> VolumeKey {
    [volume.id.clone(), volume.role.clone(), volume.name.clone()]
}

async fn visible_storage(view: &View, request: &Request) -> Result<AgentStorage, ErrorResponse> {
    let visibility = Visibility(common::approvers(view, request, VIEW).await?);
    let own = view.workload.total_with_providers();
    let own = own.iter().filter(|disk| disk.provider_id().is_none() && disk.is_persistent_volume());
    let mut storage = AgentStorage { volumes: own.map(describe).collect(), ..AgentStorage::default() };
    for provider in providers(view).await {
        storage.providers.push(provider.status().await);
    }
    // External volumes belong to no role.
    if let Some(external) = view.setup.external_volumes.as_ref().filter(|_| visibility.flags()) {
        storage.external_plugins = external.status().await;
    }
    let mut users = BTreeMap::<VolumeKey, Vec<User>>::new();
    for (disk, _, user) in uses(&view.workload).into_iter().filter(|(_, it, _)| visibility.framework(it)) {
        users.entry(key(&describe(&disk))).or_default().push(user);
    }
    let is_visible = |volume: &StorageVolume| volume.role.as_ref().is_none_or(|role| visibility.role(role));
    for provider in &mut storage.providers {
        provider.snapshots.retain(|snapshot| snapshot.source.as_ref().is_none_or(is_visible));
    }
    for volumes in storage.providers.iter_mut().map(|it| &mut it.volumes).chain([&mut storage.volumes]) {
        volumes.retain(is_visible);
        volumes.iter_mut().for_each(|volume| volume.users = users.remove(&key(volume)).unwrap_or_default());
    }
    Ok(storage)
}

/// Returns a provider that is ready, with its status.
async fn ready_provider(view: &View, name: &str) -> Result<(StorageApi, StorageProvider), ErrorResponse> {
    let provider = providers(view).await.into_iter().find(|provider| provider.name() == name);
    let provider = provider.ok_or_else(|| not_found(format!("Storage provider '{name}' not found")))?;
    let status = provider.status().await;
    if !status.ready() {
        let reason = status.last_error.as_ref().map_or("it is starting", |error| &error.message);
        return Err(Response::service_unavailable(format!(
            "Storage provider '{name}' is not ready: {reason}"
        )));
    }
    Ok((provider, status))
}

async fn authorize(
    view: &View,
    request: &Request,
    questions: Vec<(Action, Object)>,
) -> Result<(), ErrorResponse> {
    for (action, object) in questions {
        if !common::is_authorized(view, request, action, object).await? {
            return Err(Response::forbidden(format!("Not authorized for {}", action.name())));
        }
    }
    Ok(())
}

async fn change(
    agent: &Pid<AgentProcess>,
    view: &View,
    request: &Request,
    call: StorageCall,
) -> Result<StorageResponse, ErrorResponse> {
    let name = call.provider.as_ref().ok_or_else(|| invalid("Expecting 'provider' to be present"))?;
    let (provider, status) = ready_provider(view, name).await?;
    authorize(view, request, permissions(&call, &status)?).await?;
    let (is_supported, changed) = match call.r#type() {
        Type::GrowVolume => (status.can_grow(), call.grow_volume.as_ref().map(|it| &it.volume_id)),
        Type::DestroyVolume => (true, call.destroy_volume.as_ref().map(|it| &it.volume_id)),
        Type::CreateSnapshot => (status.can_snapshot(), None),
        _ => (true, None),
    };
    if !is_supported {
        let kind = call.r#type().as_str_name();
        return Err(Response::bad_request(format!(
            "The CSI plugin of provider '{name}' does not support {kind}"
        )));
    }
    // The provider checks this again once it has stopped offering the volume.
    let users = changed.map(|id| describe_users(&view.workload, id)).unwrap_or_default();
    if !users.is_empty() {
        return Err(Response::conflict(format!("The volume is in use by {}", users.join(", "))));
    }
    let (volume, principal) = (volume_after(&call, &status), common::subject(request).principal);
    let change = async move { provider.call(call, principal).await };
    let response = match volume {
        Some(volume) => admitted(agent, volume, change).await.map_err(|error| common::failed(&error))?,
        None => change.await,
    };
    response.map_err(rejection)
}

/// Returns the volume that a call creates or grows for a role.
fn volume_after(call: &StorageCall, provider: &StorageProvider) -> Option<Volume> {
    match call.r#type() {
        Type::CreateVolume => {
            let create = call.create_volume.clone()?;
            Some(Volume {
                name: Some(create.name),
                role: create.role,
                bytes: create.bytes,
                current_bytes: None,
            })
        }
        Type::GrowVolume => {
            let grow = call.grow_volume.as_ref()?;
            let now = provider.volumes.iter().find(|volume| volume.id() == grow.volume_id)?.clone();
            Some(Volume {
                current_bytes: Some(now.bytes()),
                name: now.name,
                role: now.role?,
                bytes: grow.bytes,
            })
        }
        _ => None,
    }
}

fn rejection(error: RequestError) -> ErrorResponse {
    match error {
        RequestError::Invalid(text) => invalid(&text),
        RequestError::NotFound(text) => not_found(text),
        RequestError::Conflict(text) => Response::conflict(text),
        RequestError::Unavailable(text) => Response::service_unavailable(text),
        RequestError::Failed(text) => Response::internal_server_error(text),
    }
}

fn not_found(text: String) -> ErrorResponse {
    Response::not_found().with_text(text)
}
