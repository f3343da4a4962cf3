//! Calls about the agent itself: health, flags, metrics, logging, files and resource providers.

use std::sync::Arc;
use std::time::Duration;

use libprocess::http::Response;
use mesos_access::Action;
use mesos_access::Object;
use mesos_api::v1::TimeInfo;
use mesos_api::v1::agent::call::Type as CallType;
use mesos_api::v1::agent::call::{
    GetMetrics, ListFiles, MarkResourceProviderGone, ReadFile, SetLoggingLevel,
};
use mesos_api::v1::agent::response::{
    self, GetAgent, GetFlags, GetHealth, GetLoggingLevel, GetResourceProviders, GetVersion,
    get_resource_providers,
};
use mesos_api::v1::agent::{Call, Response as Message};
use mesos_api::v1::{Flag, Metric, ResourceProviderInfo};
use mesos_daemon::endpoint;
use mesos_daemon::version::version_info;
use mesos_resource_provider::{ConfigError, LocalProviders, RemovalError};
use mesos_workload::ProviderState;
use stout::error::chain;

use super::Incoming;
use crate::http::{ErrorResponse, common};

/// Always reports healthy, since the agent was able to respond.
pub(super) fn health(incoming: &Incoming) -> Response {
    incoming.respond(&Message::get_health(GetHealth { healthy: true }))
}

pub(super) fn version(incoming: &Incoming) -> Response {
    let get_version = GetVersion { version_info: version_info() };
    incoming.respond(&Message::get_version(get_version))
}

pub(super) fn agent(incoming: &Incoming) -> Response {
    let drain = incoming.view.workload.drain();
    let get_agent = GetAgent {
        agent_info: Some(incoming.view.workload.info().clone()),
        drain_config: drain.map(|it| it.config),
        estimated_drain_start_time: drain.map(|it| TimeInfo { nanoseconds: it.since.as_nanos() }),
    };
    incoming.respond(&Message::get_agent(get_agent))
}

pub(super) async fn resource_providers(incoming: Incoming) -> Result<Response, ErrorResponse> {
    let actions = [Action::ViewResourceProvider, Action::ViewRole];
    let approvers = common::approvers(&incoming.view, &incoming.request, &actions).await?;
    let is_visible = |resource: &mesos_resources::Resource| {
        resource
            .reservation_role()
            .is_none_or(|role| approvers.allow(Action::ViewRole, || Object::of_value(role)))
    };
    let providers = incoming.view.workload.providers().values();
    let providers = providers.filter(|_| approvers.allow(Action::ViewResourceProvider, Object::any));
    let provider = |provider: &Arc<ProviderState>| get_resource_providers::ResourceProvider {
        resource_provider_info: mesos_api::redact::provider(&provider.info),
        total_resources: provider.total.filter(is_visible).to_protos(),
    };
    let get_resource_providers =
        GetResourceProviders { resource_providers: providers.map(provider).collect() };
    Ok(incoming.respond(&Message::get_resource_providers(get_resource_providers)))
}

pub(super) async fn flags(incoming: Incoming) -> Result<Response, ErrorResponse> {
    common::allowed(&incoming.view, &incoming.request, Action::ViewFlags).await?;
    let values = mesos_daemon::security::effective_flags(&incoming.view.setup.flags);
    let flags =
        values.into_iter().map(|(name, value)| Flag { name, value: value.as_str().map(str::to_owned) });
    let get_flags = GetFlags { flags: flags.collect() };
    Ok(incoming.respond(&Message::get_flags(get_flags)))
}

/// Returns all metrics of the process. Metrics that are not ready within the timeout are omitted.
pub(super) async fn metrics(incoming: Incoming, call: GetMetrics) -> Result<Response, ErrorResponse> {
    endpoint::authorize(&*incoming.view.setup.authorizer, &incoming.request, endpoint::METRICS).await?;
    let timeout = match call.timeout.map(|timeout| u64::try_from(timeout.nanoseconds)) {
        None => None,
        Some(Ok(nanoseconds)) => Some(Duration::from_nanos(nanoseconds)),
        Some(Err(_)) => return Err(Response::bad_request("'get_metrics.timeout' must not be negative")),
    };
    let snapshot = incoming.agent.node().metrics().snapshot(timeout).await;
    let metrics = snapshot.into_iter().map(|(name, value)| Metric { name, value: Some(value) });
    let get_metrics = response::GetMetrics { metrics: metrics.collect() };
    Ok(incoming.respond(&Message::get_metrics(get_metrics)))
}

pub(super) async fn logging_level(incoming: Incoming) -> Result<Response, ErrorResponse> {
    let level = incoming.view.setup.logging.level().await.map_err(|error| common::failed(&error))?;
    let get_logging_level = GetLoggingLevel { level };
    Ok(incoming.respond(&Message::get_logging_level(get_logging_level)))
}

pub(super) async fn set_logging_level(
    incoming: Incoming,
    call: SetLoggingLevel,
) -> Result<Response, ErrorResponse> {
    let Ok(nanoseconds) = u64::try_from(call.duration.nanoseconds) else {
        return Err(Response::bad_request("'set_logging_level.duration' must not be negative"));
    };
    common::allowed(&incoming.view, &incoming.request, Action::SetLogLevel).await?;
    let set = incoming.view.setup.logging.set_level(call.level, Duration::from_nanos(nanoseconds)).await;
    set.map_err(|error| common::failed(&error))?;
    Ok(Response::ok())
}

pub(super) async fn list_files(incoming: Incoming, call: ListFiles) -> Result<Response, ErrorResponse> {
    let listed = incoming.view.setup.files.browse(call.path, common::subject(&incoming.request)).await;
    let file_infos = listed.map_err(|error| common::failed(&error))?.map_err(Response::from)?;
    let list_files = response::ListFiles { file_infos };
    Ok(incoming.respond(&Message::list_files(list_files)))
}

pub(super) async fn read_file(incoming: Incoming, call: ReadFile) -> Result<Response, ErrorResponse> {
    let subject = common::subject(&incoming.request);
    let read = incoming.view.setup.files.read(call.path, call.offset, call.length, subject).await;
    let chunk = read.map_err(|error| common::failed(&error))?.map_err(Response::from)?;
    let read_file = response::ReadFile { size: chunk.size, data: chunk.data };
    Ok(incoming.respond(&Message::read_file(read_file)))
}

/// Adds, updates or removes the configuration of a local resource provider.
pub(super) async fn resource_provider_config(
    incoming: Incoming,
    call: Call,
) -> Result<Response, ErrorResponse> {
    common::allowed(&incoming.view, &incoming.request, Action::ModifyResourceProviderConfig).await?;
    let setup = &incoming.view.setup;
    let Some(providers) =
        setup.local_providers.as_ref().filter(|_| setup.flags.resource_provider_config_dir.is_some())
    else {
        let text = "Resource provider configurations cannot be modified: the agent was started without \
             --resource_provider_config_dir";
        return Err(Response::internal_server_error(text));
    };
    let changed = match call.r#type() {
        CallType::AddResourceProviderConfig => {
            let info = call.add_resource_provider_config.unwrap_or_default().info;
            providers.add(checked(info)?).await
        }
        CallType::UpdateResourceProviderConfig => {
            let info = call.update_resource_provider_config.unwrap_or_default().info;
            providers.update(checked(info)?).await
        }
        _ => {
            let remove = call.remove_resource_provider_config.unwrap_or_default();
            if incoming.view.workload.uses_provider(&remove.r#type, &remove.name) {
                let text =
                    format!("The resource provider '{}' is in use by a task or an operation", remove.name);
                return Err(Response::conflict(text));
            }
            providers.remove(&remove.r#type, &remove.name).await
        }
    };
    match changed {
        Ok(()) => Ok(Response::ok()),
        Err(error @ (ConfigError::HasId | ConfigError::Invalid(_))) => {
            Err(Response::bad_request(chain(&error)))
        }
        Err(error @ ConfigError::Exists { .. }) => Err(Response::conflict(chain(&error))),
        Err(error @ ConfigError::Missing { .. }) => Err(Response::not_found().with_text(chain(&error))),
        Err(error) => Err(Response::internal_server_error(chain(&error))),
    }
}

/// Validates the configuration in an `add` or `update` call.
fn checked(info: ResourceProviderInfo) -> Result<ResourceProviderInfo, ErrorResponse> {
    LocalProviders::check(&info).map(|()| info).map_err(|error| Response::bad_request(chain(&error)))
}

/// Permanently removes a disconnected resource provider.
pub(super) async fn mark_resource_provider_gone(
    incoming: Incoming,
    call: MarkResourceProviderGone,
) -> Result<Response, ErrorResponse> {
    common::allowed(&incoming.view, &incoming.request, Action::MarkResourceProviderGone).await?;
    let id = call.resource_provider_id;
    // Read the current state, because authorization may have taken a while.
    let (manager, is_used) = common::ask(&incoming.agent, {
        let id = id.clone();
        move |agent, _cx| (agent.providers.clone(), agent.workload.uses_resources_of(&id))
    })
    .await?;
    let manager = manager.ok_or_else(|| Response::service_unavailable("The agent is starting"))?;
    if is_used {
        return Err(Response::conflict(format!(
            "The resource provider {id} is in use by a task or an executor"
        )));
    }
    // A local provider would immediately resubscribe with a new ID and offer its old volumes to any
    // framework.
    if let Some(local) = &incoming.view.setup.local_providers
        && let Some((kind, name)) = manager.name_of(&id).await
        && local.has(&kind, &name).await
    {
        let text =
            format!("The resource provider '{name}' is run by the agent; remove its configuration first");
        return Err(Response::conflict(text));
    }
    match manager.remove(id).await.map_err(|error| common::failed(&error))? {
        Ok(()) => Ok(Response::ok()),
        Err(error @ RemovalError::Unknown(_)) => Err(Response::not_found().with_text(chain(&error))),
        Err(error @ RemovalError::Connected(_)) => Err(Response::conflict(chain(&error))),
        Err(error @ RemovalError::Closed) => Err(Response::service_unavailable(chain(&error))),
        Err(error) => Err(Response::internal_server_error(chain(&error))),
    }
}
