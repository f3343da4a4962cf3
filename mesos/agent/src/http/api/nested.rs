//! Calls that manage executor, nested and standalone containers. The streaming calls are in `attach`.

use std::sync::Arc;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::FutureError;
use libprocess::http::Response;
use mesos_access::{Action, Object};
use mesos_api::v1::agent::call::{GetContainers, Type};
use mesos_api::v1::agent::response::{self, WaitContainer, WaitNestedContainer};
use mesos_api::v1::agent::{Call, Response as Message};
use mesos_api::v1::{CommandInfo, ContainerId, ContainerInfo, Resource, TaskResourceLimitation};
use mesos_containerizer_api::{ContainerConfig, ContainerError, Launched, Signal, Termination};
use mesos_daemon::security::is_guarded;
use mesos_resources::ResourceLimits;
use mesos_resources::Resources;
use mesos_task_options::CONTAINER_FAILURE_HEADER;
use mesos_workload::paths::container_text;
use stout::error::chain;

use super::executor_limits::ExecutorLimits;
use super::{Incoming, validation};
use crate::http::containers::{self, ContainerFilter};
use crate::http::view::View;
use crate::http::{ErrorResponse, common};
use crate::launcher::Launcher;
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

fn object(incoming: &Incoming, id: &ContainerId) -> Object {
    let object = Object::any().with_container(id.clone());
    match incoming.view.owner(id) {
        Some((framework, executor)) => {
            object.with_executor(executor.info.clone()).with_framework(framework.info.clone())
        }
        None => object,
    }
}

/// Authorizes a call on a container that has been launched.
///
/// A failure of the authorizer gives 503, because the default executor of an earlier release retries only that
/// status, and otherwise fails the task that it waits for.
pub(super) async fn authorize(
    incoming: &Incoming,
    action: Action,
    id: &ContainerId,
) -> Result<(), ErrorResponse> {
    let subject = common::subject(&incoming.request);
    match incoming.view.setup.authorizer.authorize(&subject, action, object(incoming, id)).await {
        Ok(true) => Ok(()),
        Ok(false) => Err(Response::forbidden("")),
        Err(error) => Err(Response::service_unavailable(format!("failed to authorize the request: {error}"))),
    }
}

/// Authorizes a launch for the user that its command names, or else inherits.
pub(super) async fn authorize_launch(
    incoming: &Incoming,
    action: Action,
    id: &ContainerId,
    command: &CommandInfo,
    container: Option<&ContainerInfo>,
) -> Result<(), ErrorResponse> {
    let mut command = command.clone();
    if let (None, Some(parent)) = (&command.user, &id.parent) {
        command.user = user_of(&incoming.view, parent).await?;
    }
    let mut object = object(incoming, id).with_command(command);
    if let Some(container) = container {
        object = object.with_container_info(container.clone());
    }
    if common::is_authorized(&incoming.view, &incoming.request, action, object).await? {
        Ok(())
    } else {
        Err(Response::forbidden(""))
    }
}

/// Returns a repeatable test of an operator's permission for a stream, if the ACLs can change.
pub(super) fn permission_test(
    incoming: &Incoming,
    action: Action,
    id: &ContainerId,
) -> Option<impl Fn() -> BoxFuture<'static, bool> + Send + use<>> {
    let subject = common::subject(&incoming.request);
    if subject.principal.is_none() || !is_guarded(incoming.agent.node()) {
        return None;
    }
    let (authorizer, object) = (Arc::clone(&incoming.view.setup.authorizer), object(incoming, id));
    Some(move || {
        let allowed = authorizer.authorize(&subject, action, object.clone());
        async move { allowed.await.unwrap_or(true) }.boxed()
    })
}

/// Authorizes the user that a container will have, and resolves its secrets.
pub(super) async fn prepare(
    incoming: &Incoming,
    id: &ContainerId,
    config: &mut ContainerConfig,
) -> Result<(), ErrorResponse> {
    let (view, subject) = (&incoming.view, common::subject(&incoming.request));
    let limits = ExecutorLimits::of(incoming, id);
    limits.iter().try_for_each(|limits| limits.check(config)).map_err(Response::forbidden)?;
    let owner = view.owner(id);
    // The user of an identity provider has claims too, beside a name.
    let has_token = subject.principal.is_none() && !subject.claims.is_empty();
    let launcher = Launcher::new(&view.workload, owner, (!has_token || owner.is_none()).then_some(subject));
    let user = match (&config.user, &id.parent) {
        (None, Some(parent)) => user_of(view, parent).await?,
        (user, _) => user.clone(),
    };
    let checked = match has_token {
        // The user of the parent was authorized for the same framework. A resource provider has no framework.
        true => config.command.user.as_deref().filter(|_| owner.is_some()),
        false => config.command.user.as_deref().or(user.as_deref()).filter(|_| is_from_member(incoming)),
    };
    if let Some(user) = checked {
        launcher.check_user(&view.setup, user).await.map_err(Response::forbidden)?;
    }
    launcher.prepare(&view.setup, config, user).await.map_err(Response::bad_request)?;
    if let Some(limits) = limits {
        limits.limit_image_user(config);
    }
    Ok(())
}

/// Returns whether a request is from a principal to which an authority grants only some users.
fn is_from_member(incoming: &Incoming) -> bool {
    let principal = incoming.request.principal.as_ref();
    principal.is_some_and(|it| it.value.is_some()) && is_guarded(incoming.agent.node())
}

/// Returns the user that a container passes on to those nested in it, or `None` if it does not exist.
async fn user_of(view: &View, id: &ContainerId) -> Result<Option<String>, ErrorResponse> {
    let found = view.containerizer.container(id).await.map_err(|error| common::failed(&error))?;
    Ok(found.map(|container| container.user.unwrap_or_else(mesos_os::user_name)))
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
    authorize_launch(&incoming, ContainerOperation::Launch.action(&id), &id, &command, container.as_ref())
        .await?;
    check_resources(&id, &resources).map_err(Response::bad_request)?;
    let limits = limits.map_err(Response::bad_request)?.into();
    let mut config = ContainerConfig { resources, limits, ..config(&incoming, &id, command, container) };
    prepare(&incoming, &id, &mut config).await?;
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
    let is_limited = incoming.view.setup.flags.access.is_secure() || is_from_member(incoming);
    let default_user = (standalone && is_limited).then(|| DEFAULT_USER.to_owned());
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
    authorize(&incoming, ContainerOperation::Wait.action(&id), &id).await?;
    let termination = incoming.view.containerizer.wait(&id).await;
    let termination =
        termination.map_err(|error| common::failed(&error).with_header(CONTAINER_FAILURE_HEADER, "true"))?;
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
    authorize(&incoming, ContainerOperation::Kill.action(&id), &id).await?;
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
    authorize(&incoming, ContainerOperation::Remove.action(&id), &id).await?;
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
