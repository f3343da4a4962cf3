//! Calls that manage executor, nested and standalone containers. The streaming calls are in `attach`.

use libprocess::FutureError;
use libprocess::http::Response;
use mesos_access::{Action, Object, Subject};
use mesos_api::v1::agent::call::{GetContainers, Type};
use mesos_api::v1::agent::response::{self, WaitContainer, WaitNestedContainer};
use mesos_api::v1::agent::{Call, Response as Message};
use mesos_api::v1::{CommandInfo, ContainerId, ContainerInfo, Resource, TaskInfo, TaskResourceLimitation};
use mesos_containerizer_api::{ContainerConfig, ContainerError, Launched, Signal, Termination};
use mesos_resources::ResourceLimits;
use mesos_resources::Resources;
use mesos_workload::paths::container_text;
use stout::error::chain;

use super::{Incoming, validation};
use crate::http::containers::{self, ContainerFilter};
use crate::http::{ErrorResponse, common};
use crate::security::DEFAULT_USER;

/// An operation on a nested or standalone container.
#[derive(Debug, Clone, Copy)]
enum ContainerOperation {
    Launch,
    Wait,
    Kill,
    Remove,
}

impl ContainerOperation {
    fn action(self, id: &ContainerId) -> Action {
        match (self, id.parent.is_some()) {
            (ContainerOperation::Launch, true) => Action::LaunchNestedContainer,
            (ContainerOperation::Launch, false) => Action::LaunchStandaloneContainer,
            (ContainerOperation::Wait, true) => Action::WaitNestedContainer,
            (ContainerOperation::Wait, false) => Action::WaitStandaloneContainer,
            (ContainerOperation::Kill, true) => Action::KillNestedContainer,
            (ContainerOperation::Kill, false) => Action::KillStandaloneContainer,
            (ContainerOperation::Remove, true) => Action::RemoveNestedContainer,
            (ContainerOperation::Remove, false) => Action::RemoveStandaloneContainer,
        }
    }
}

/// Returns the container ID of a call. Validation guarantees that there is one.
pub(super) fn container_of(call: &Call) -> Result<ContainerId, ErrorResponse> {
    let id = validation::container_id(call);
    id.cloned().ok_or_else(|| Response::bad_request("Expecting 'container_id' to be present"))
}

pub(super) async fn authorize(
    incoming: &Incoming,
    action: Action,
    id: &ContainerId,
    command: Option<&CommandInfo>,
) -> Result<(), ErrorResponse> {
    let approvers = common::approvers(&incoming.view, &incoming.request, &[action]).await?;
    let object = || {
        let mut object = Object::any().with_container(id.clone());
        if let Some((framework, executor)) = incoming.view.owner(id) {
            object = object.with_executor(executor.info.clone()).with_framework(framework.info.clone());
        }
        match command {
            Some(command) => object.with_command(command.clone()),
            None => object,
        }
    };
    if !approvers.allow(action, object) {
        return Err(Response::forbidden(""));
    }
    match command {
        // A command without a user runs as the user of the parent container.
        Some(command) if command.user.is_some() && !common::subject(&incoming.request).claims.is_empty() => {
            may_run(incoming, id, command).await
        }
        Some(command) if command.user.is_some() && incoming.view.setup.flags.access.is_secure() => {
            check_user(incoming, &common::subject(&incoming.request), Object::any(), command).await
        }
        _ => Ok(()),
    }
}

/// Checks that the executor's framework is authorized to run tasks as the command's user.
async fn may_run(incoming: &Incoming, id: &ContainerId, command: &CommandInfo) -> Result<(), ErrorResponse> {
    // A container without an executor is launched for a resource provider.
    let Some((framework, _)) = incoming.view.owner(id) else { return Ok(()) };
    let subject = Subject::maybe_named(framework.info.principal.as_deref());
    check_user(incoming, &subject, Object::any().with_framework(framework.info.clone()), command).await
}

async fn check_user(
    incoming: &Incoming,
    subject: &Subject,
    object: Object,
    command: &CommandInfo,
) -> Result<(), ErrorResponse> {
    let task = TaskInfo { command: Some(command.clone()), ..TaskInfo::default() };
    match incoming
        .view
        .setup
        .authorizer
        .authorize(subject, Action::RunTask, object.with_task_info(task))
        .await
    {
        Ok(true) => Ok(()),
        _ => Err(Response::forbidden(format!("Not authorized to run as user '{}'", command.user()))),
    }
}

pub(super) fn not_found(id: &ContainerId) -> ErrorResponse {
    Response::not_found().with_text(format!("Container {} cannot be found", container_text(id)))
}

/// The parameters of a launch call.
struct LaunchRequest {
    command: CommandInfo,
    container: Option<ContainerInfo>,
    resources: Vec<Resource>,
}

fn launch_request(call: Call) -> LaunchRequest {
    if let Some(launch) = call.launch_container {
        let command = launch.command.unwrap_or_default();
        return LaunchRequest { command, container: launch.container, resources: launch.resources };
    }
    let launch = call.launch_nested_container.unwrap_or_default();
    LaunchRequest {
        command: launch.command.unwrap_or_default(),
        container: launch.container,
        resources: Vec::new(),
    }
}

pub(super) async fn launch(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    let limits = call.launch_container.as_ref().map_or(Ok(ResourceLimits::default()), limits);
    let LaunchRequest { command, container, resources } = launch_request(call);
    authorize(&incoming, ContainerOperation::Launch.action(&id), &id, Some(&command)).await?;
    check_resources(&id, &resources).map_err(Response::bad_request)?;
    let limits = limits.map_err(Response::bad_request)?.into();
    let mut config = ContainerConfig { resources, limits, ..config(&incoming, &id, command, container) };
    incoming.view.setup.resolve_secrets(&mut config).await.map_err(Response::bad_request)?;
    if launched(incoming.view.containerizer.launch(&id, config).await)? {
        return Ok(Response::ok());
    }
    Ok(Response::accepted())
}

/// Builds the container configuration from the request and the agent's settings.
pub(super) fn config(
    incoming: &Incoming,
    id: &ContainerId,
    command: CommandInfo,
    container: Option<ContainerInfo>,
) -> ContainerConfig {
    let workload = &incoming.view.workload;
    let standalone = id.parent.is_none();
    let default_user =
        (standalone && incoming.view.setup.flags.access.is_secure()).then(|| DEFAULT_USER.to_owned());
    let user = command.user.clone().or(default_user).filter(|_| workload.options().switch_user);
    let directory = workload.layout().container(&id.value);
    ContainerConfig { user, container, standalone, ..ContainerConfig::new(command, directory) }
}

/// Returns whether the container was newly launched. Launch errors map to 400, because the request is the
/// most likely cause.
pub(super) fn launched(launched: Result<Launched, FutureError>) -> Result<bool, ErrorResponse> {
    match launched {
        Ok(Launched::New) => Ok(true),
        Ok(Launched::Already) => Ok(false),
        Err(error @ FutureError::Abandoned) => Err(common::failed(&error)),
        Err(error) => Err(Response::bad_request(chain(&error))),
    }
}

/// Validates the resources of a launch. A standalone container may not use reserved or revocable resources or
/// volumes; a nested container uses part of its root container's resources.
fn check_resources(id: &ContainerId, resources: &[Resource]) -> Result<(), String> {
    if resources.is_empty() {
        return Ok(());
    }
    let all =
        Resources::from_protos(resources.to_vec()).map_err(|error| format!("Invalid resources: {error}"))?;
    if id.parent.is_some() {
        return Ok(());
    }
    for resource in &all {
        if resource.is_reserved() || resource.is_revocable() || resource.is_persistent_volume() {
            return Err(format!(
                "Resource {resource} cannot be used by a standalone container: it is reserved, revocable \
                 or a persistent volume"
            ));
        }
    }
    Ok(())
}

pub(super) async fn wait(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    authorize(&incoming, ContainerOperation::Wait.action(&id), &id, None).await?;
    let termination = incoming.view.containerizer.wait(&id).await.map_err(|error| common::failed(&error))?;
    let termination = termination.ok_or_else(|| not_found(&id))?;
    Ok(incoming.respond(&wait_response(call.r#type(), termination)))
}

fn wait_response(kind: Type, termination: Termination) -> Message {
    let limitation = (!termination.limited_resources.is_empty())
        .then_some(TaskResourceLimitation { resources: termination.limited_resources });
    let (exit_status, message) = (termination.status, termination.message);
    let (state, reason) =
        (termination.state.map(|state| state as i32), termination.reason.map(|reason| reason as i32));
    if kind == Type::WaitNestedContainer {
        let wait = WaitNestedContainer { exit_status, state, reason, limitation, message };
        return Message::wait_nested_container(wait);
    }
    Message::wait_container(WaitContainer { exit_status, state, reason, limitation, message })
}

pub(super) async fn kill(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    authorize(&incoming, ContainerOperation::Kill.action(&id), &id, None).await?;
    let nested = call.kill_nested_container.and_then(|kill| kill.signal);
    let number = nested.or(call.kill_container.and_then(|kill| kill.signal));
    let signal = number.map_or(Some(Signal::SIGKILL), Signal::new);
    let signal = signal.ok_or_else(|| Response::bad_request("invalid signal number"))?;
    let found =
        incoming.view.containerizer.kill(&id, signal).await.map_err(|error| {
            match ContainerError::of(&error) {
                Some(ContainerError::UnsupportedSignal { .. }) => Response::bad_request(chain(&error)),
                _ => common::failed(&error),
            }
        })?;
    if found { Ok(Response::ok()) } else { Err(not_found(&id)) }
}

pub(super) async fn remove(incoming: Incoming, call: Call) -> Result<Response, ErrorResponse> {
    let id = container_of(&call)?;
    authorize(&incoming, ContainerOperation::Remove.action(&id), &id, None).await?;
    match incoming.view.containerizer.remove(&id).await {
        Ok(()) => Ok(Response::ok()),
        Err(error) => match ContainerError::of(&error) {
            Some(ContainerError::Running { .. }) => Err(Response::internal_server_error(format!(
                "{} container has not terminated yet",
                if id.parent.is_some() { "Nested" } else { "Standalone" }
            ))),
            _ => Err(common::failed(&error)),
        },
    }
}

pub(super) async fn list(incoming: Incoming, call: GetContainers) -> Result<Response, ErrorResponse> {
    let select = ContainerFilter {
        container: None,
        nested: call.show_nested.unwrap_or(false),
        standalone: call.show_standalone.unwrap_or(false),
    };
    let found = containers::list(&incoming.view, &incoming.request, select).await?;
    let containers: Vec<_> = found
        .into_iter()
        .map(|found| response::get_containers::Container {
            framework_id: found.owner.as_ref().and_then(|executor| executor.framework_id.clone()),
            executor_id: found.owner.as_ref().map(|executor| executor.executor_id.clone()),
            executor_name: found.owner.as_ref().map(|executor| executor.name.clone().unwrap_or_default()),
            container_id: found.id,
            container_status: found.status,
            resource_statistics: found.usage,
        })
        .collect();
    let message = Message {
        r#type: Some(response::Type::GetContainers as i32),
        get_containers: (!containers.is_empty()).then_some(response::GetContainers { containers }),
        ..Message::default()
    };
    Ok(incoming.respond(&message))
}

fn limits(launch: &mesos_api::v1::agent::call::LaunchContainer) -> Result<ResourceLimits, String> {
    let shares = launch.container.as_ref().and_then(|it| it.linux_info.as_ref()?.share_cgroups);
    if !launch.limits.is_empty() && launch.container_id.parent.is_some() && shares == Some(true) {
        return Err("'limits' requires 'linux_info.share_cgroups' to be false".to_owned());
    }
    let requests = mesos_resources::Resources::from_protos(launch.resources.iter().cloned());
    ResourceLimits::validate(&launch.limits, &requests.unwrap_or_default())
}
