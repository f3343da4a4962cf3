//! The storage API at `/api/ext/v1/storage`, and its read-only form at `/storage`.

use std::collections::BTreeMap;

use libprocess::Pid;
use libprocess::http::{Method, Request, Response};
use mesos_access::{Action, Object};
use mesos_api::ContentType;
use mesos_api::ext::v1::storage_call::Type;
use mesos_api::ext::v1::storage_volume::User;
use mesos_api::ext::v1::{AgentStorage, StorageCall, StorageProvider, StorageResponse, StorageVolume};
use mesos_api::v1::Resource;
use mesos_api::v1::resource::ReservationInfo;
use mesos_daemon::media;
use mesos_daemon::requests::Audit;
use mesos_resource_provider::storage::{RequestError, StorageApi};
use mesos_storage::disks::describe;

use super::view::{VIEW, View, Visibility};
use super::{ErrorResponse, common};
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
            Audit::new(&request, kind.as_str_name(), object).of(change(&view, &request, call)).await?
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

async fn change(view: &View, request: &Request, call: StorageCall) -> Result<StorageResponse, ErrorResponse> {
    let name = call.provider.as_ref().ok_or_else(|| invalid("Expecting 'provider' to be present"))?;
    let provider = providers(view).await.into_iter().find(|provider| provider.name() == name);
    let provider = provider.ok_or_else(|| not_found(format!("Storage provider '{name}' not found")))?;
    let status = provider.status().await;
    if !status.ready() {
        let reason = status.last_error.as_ref().map_or("it is starting", |error| &error.message);
        return Err(Response::service_unavailable(format!(
            "Storage provider '{name}' is not ready: {reason}"
        )));
    }
    for (action, object) in permissions(&call, &status)? {
        if !common::approvers(view, request, &[action]).await?.allow(action, || object) {
            return Err(Response::forbidden(format!("Not authorized for {}", action.name())));
        }
    }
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
    provider.call(call, common::subject(request).principal).await.map_err(|error| match error {
        RequestError::Invalid(text) => invalid(&text),
        RequestError::NotFound(text) => not_found(text),
        RequestError::Conflict(text) => Response::conflict(text),
        RequestError::Unavailable(text) => Response::service_unavailable(text),
        RequestError::Failed(text) => Response::internal_server_error(text),
    })
}

fn not_found(text: String) -> ErrorResponse {
    Response::not_found().with_text(text)
}

/// Returns the actions that a call must be authorized for, each with its object.
fn permissions(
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
    let role = |volume: &StorageVolume| Object::of_value(volume.role.as_deref().unwrap_or("*"));
    // Either the volume's creator or its role can decide.
    let creator = |volume: &StorageVolume| {
        let reservation = ReservationInfo { role: volume.role.clone(), ..ReservationInfo::default() };
        let disk =
            Resource { name: "disk".to_owned(), reservations: vec![reservation], ..Resource::default() };
        Object::of_value(volume.principal()).with_resource(disk)
    };
    Ok(match call.r#type() {
        Type::CreateVolume => {
            let create = call.create_volume.as_ref().ok_or_else(missing)?;
            let own = [Action::ReserveResources, Action::CreateVolume]
                .map(|it| (it, Object::of_value(&*create.role)));
            // A copy exposes the data of the snapshot's role.
            let copied = create.snapshot.as_deref().map(source).transpose()?.flatten();
            own.into_iter().chain(copied.map(|volume| (Action::CreateVolume, role(volume)))).collect()
        }
        Type::GrowVolume => {
            vec![(
                Action::ResizeVolume,
                role(volume(&call.grow_volume.as_ref().ok_or_else(missing)?.volume_id)?),
            )]
        }
        Type::DestroyVolume => match volume(&call.destroy_volume.as_ref().ok_or_else(missing)?.volume_id)? {
            named if named.name.is_some() => {
                vec![(Action::DestroyVolume, creator(named)), (Action::UnreserveResources, creator(named))]
            }
            unnamed => vec![(Action::DestroyRawDisk, role(unnamed))],
        },
        Type::CreateSnapshot => {
            vec![(
                Action::CreateVolume,
                role(volume(&call.create_snapshot.as_ref().ok_or_else(missing)?.volume_id)?),
            )]
        }
        _ => {
            let source = source(&call.destroy_snapshot.as_ref().ok_or_else(missing)?.name)?;
            vec![(Action::DestroyVolume, source.map_or_else(|| Object::of_value(""), creator))]
        }
    })
}
