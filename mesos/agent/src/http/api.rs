//! The v1 operator API: `POST /api/v1`.

mod agent_calls;
mod attach;
mod executor_limits;
mod nested;
mod state;
mod validation;

use libprocess::Pid;
use libprocess::http::{Request, Response};
use mesos_api::ext::v1 as ext;
use mesos_api::v1::agent::Call;
use mesos_api::v1::agent::call::{PruneImages, Type};
use mesos_daemon::media::respond;
use mesos_daemon::requests::Audit;
use mesos_daemon::streaming::Media;

use super::view::View;
use super::{ErrorResponse, common, extension};
use crate::process::AgentProcess;

/// The context that is passed to a call's handler.
struct Incoming {
    agent: Pid<AgentProcess>,
    /// The request, for its headers and principal.
    request: Request,
    media: Media,
    /// A snapshot of the agent, taken when the call arrived.
    view: View,
}

impl Incoming {
    fn respond(&self, response: &mesos_api::v1::agent::Response) -> Response {
        respond(self.media.response.message(), response)
    }
}

/// Handles an operator call. The first check that fails determines the response.
pub(super) async fn call(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    common::is_post(&request)?;
    let media = Media::negotiate(&request)?;
    let (call, records): (Call, _) = media.read_call(&request).await?;
    validation::call(&call)
        .map_err(|error| Response::bad_request(format!("Failed to validate agent::Call: {error}")))?;
    let has_token = request.principal.as_ref().is_some_and(|it| it.value.is_none());
    if has_token
        && mesos_daemon::security::is_guarded(agent.node())
        && validation::container_id(&call).is_none()
    {
        return Err(Response::forbidden("A token is valid only for calls on containers"));
    }
    let kind = call.r#type();
    media.check_call(kind.as_str_name(), kind == Type::AttachContainerInput)?;
    let audit = modified_object(&call).map(|object| Audit::new(&request, kind.as_str_name(), object));
    let incoming = Incoming { agent, request, media, view };
    match (records, audit) {
        (Some(records), audit) => {
            // An interactive session can last for days, so log the call before it completes.
            audit.into_iter().for_each(Audit::begun);
            attach::input(incoming, call, records).await
        }
        (None, Some(audit)) => {
            let done = async {
                let response = dispatch(incoming, call).await?;
                if response.status.is_success() { Ok(response) } else { Err(response) }
            };
            audit.of(done).await
        }
        (None, None) => dispatch(incoming, call).await,
    }
}

/// Describes the object that a call modifies, if any, for the audit log. Commands and configurations are
/// omitted because they may contain secrets.
fn modified_object(call: &Call) -> Option<String> {
    let provider = |kind: &str, name: &str| format!("provider {kind}.{name}");
    match call.r#type() {
        Type::Unknown
        | Type::GetHealth
        | Type::GetFlags
        | Type::GetVersion
        | Type::GetMetrics
        | Type::GetLoggingLevel
        | Type::ListFiles
        | Type::ReadFile
        | Type::GetState
        | Type::GetContainers
        | Type::GetFrameworks
        | Type::GetExecutors
        | Type::GetTasks
        | Type::GetOperations
        | Type::GetAgent
        | Type::GetResourceProviders
        | Type::WaitNestedContainer
        | Type::WaitContainer
        | Type::AttachContainerOutput => None,
        Type::SetLoggingLevel => call.set_logging_level.as_ref().map(|it| format!("level {}", it.level)),
        Type::LaunchNestedContainer
        | Type::LaunchNestedContainerSession
        | Type::LaunchContainer
        | Type::KillNestedContainer
        | Type::KillContainer
        | Type::RemoveNestedContainer
        | Type::RemoveContainer
        | Type::AttachContainerInput => validation::container_id(call).map(|id| format!("container {id}")),
        Type::AddResourceProviderConfig => {
            call.add_resource_provider_config.as_ref().map(|it| provider(&it.info.r#type, &it.info.name))
        }
        Type::UpdateResourceProviderConfig => {
            call.update_resource_provider_config.as_ref().map(|it| provider(&it.info.r#type, &it.info.name))
        }
        Type::RemoveResourceProviderConfig => {
            call.remove_resource_provider_config.as_ref().map(|it| provider(&it.r#type, &it.name))
        }
        Type::MarkResourceProviderGone => call
            .mark_resource_provider_gone
            .as_ref()
            .map(|it| format!("provider {}", it.resource_provider_id)),
        Type::PruneImages => Some("images".to_owned()),
    }
}

async fn dispatch(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    match call.r#type() {
        Type::Unknown => Err(Response::not_implemented("Unsupported call type UNKNOWN")),
        Type::GetHealth => Ok(agent_calls::health(&incoming)),
        Type::GetFlags => agent_calls::flags(incoming).await,
        Type::GetVersion => Ok(agent_calls::version(&incoming)),
        Type::GetMetrics => agent_calls::metrics(incoming, call.get_metrics.unwrap_or_default()).await,
        Type::GetLoggingLevel => agent_calls::logging_level(incoming).await,
        Type::SetLoggingLevel => {
            agent_calls::set_logging_level(incoming, call.set_logging_level.unwrap_or_default()).await
        }
        Type::ListFiles => agent_calls::list_files(incoming, call.list_files.unwrap_or_default()).await,
        Type::ReadFile => agent_calls::read_file(incoming, call.read_file.unwrap_or_default()).await,
        Type::GetAgent => Ok(agent_calls::agent(&incoming)),
        Type::GetResourceProviders => agent_calls::resource_providers(incoming).await,
        Type::GetState => state::respond(incoming, state::of_state).await,
        Type::GetFrameworks => state::respond(incoming, state::of_frameworks).await,
        Type::GetExecutors => state::respond(incoming, state::of_executors).await,
        Type::GetTasks => state::respond(incoming, state::of_tasks).await,
        Type::GetOperations => state::respond(incoming, state::of_operations).await,
        Type::GetContainers => nested::list(incoming, call.get_containers.unwrap_or_default()).await,
        Type::LaunchNestedContainer | Type::LaunchContainer => nested::launch(incoming, call).await,
        Type::WaitNestedContainer | Type::WaitContainer => nested::wait(incoming, call).await,
        Type::KillNestedContainer | Type::KillContainer => nested::kill(incoming, call).await,
        Type::RemoveNestedContainer | Type::RemoveContainer => nested::remove(incoming, call).await,
        Type::LaunchNestedContainerSession => attach::session(incoming, call).await,
        Type::AttachContainerOutput => attach::output(incoming, call).await,
        // Non-streaming requests of this type were already rejected.
        Type::AttachContainerInput => Err(Response::unsupported_media_type("")),
        Type::PruneImages => prune_images(incoming, call.prune_images.unwrap_or_default()).await,
        Type::MarkResourceProviderGone => {
            agent_calls::mark_resource_provider_gone(
                incoming,
                call.mark_resource_provider_gone.unwrap_or_default(),
            )
            .await
        }
        Type::AddResourceProviderConfig
        | Type::UpdateResourceProviderConfig
        | Type::RemoveResourceProviderConfig => agent_calls::resource_provider_config(incoming, call).await,
    }
}

/// Responds once the images are no longer visible. Their files are deleted in the background.
async fn prune_images(incoming: Incoming, call: PruneImages) -> Result<Response, ErrorResponse> {
    let wanted = ext::agent_call::PruneImages { excluded_images: call.excluded_images, ..Default::default() };
    extension::prune(&incoming.view, &incoming.request, &wanted).await?;
    Ok(Response::ok())
}
