//! The endpoints that predate the v1 API.

use libprocess::Pid;
use libprocess::http::{Method, Request, Response};
use mesos_access::{Action, Object};
use mesos_api::json::v0;
use mesos_api::v1::ContainerId;
use mesos_containerizer_api::{ContainerState, ContainerSummary};
use mesos_workload::paths::container_text;
use serde_json::{Map, Value, json};

use super::containers::{self, ContainerFilter, ListedContainer};
use super::state_json::StateJson;
use super::view::{VIEW, Visibility, root};
use super::{ErrorResponse, common};
use crate::process::AgentProcess;
use crate::usage::usage;

fn is_get(request: &Request) -> Result<(), ErrorResponse> {
    if request.method == Method::GET {
        return Ok(());
    }
    Err(Response::method_not_allowed(&["GET"], &request.method))
}

/// Returns a JSON response, or JSONP if the request has a `jsonp` parameter.
fn json_response(request: &Request, json: Vec<u8>) -> Response {
    Response::jsonp(json, request.query.get("jsonp"))
}

pub(super) async fn state(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    let visibility = Visibility(common::approvers(&view, &request, VIEW).await?);
    common::work(&agent, move || {
        match serde_json::to_vec(&StateJson { view: &view, visibility: &visibility }) {
            Ok(json) => json_response(&request, json),
            Err(error) => Response::internal_server_error(error.to_string()),
        }
    })
    .await
}

pub(super) async fn flags(agent: Pid<AgentProcess>, request: Request) -> Result<Response, ErrorResponse> {
    is_get(&request)?;
    let view = common::view(&agent).await?;
    common::allowed(&view, &request, Action::ViewFlags).await?;
    let mut flags = json!({ "flags": mesos_daemon::security::effective_flags(&view.setup.flags) });
    if let Some(unenforced) = &view.setup.unenforced {
        flags["unenforced"] = unenforced.as_str().into();
    }
    Ok(json_response(&request, flags.to_string().into_bytes()))
}

/// Returns the framework ID and the task ID in the query.
fn task_of(request: &Request) -> Result<(&str, &str), ErrorResponse> {
    let ids = request.query.get("framework_id").zip(request.query.get("task_id"));
    ids.ok_or_else(|| Response::bad_request("Expecting 'framework_id' and 'task_id'"))
}

/// Returns a download in the container of a task's executor, or in one that is nested in it. Requires access to
/// the sandbox, whose `stderr` also names the URI.
pub(super) async fn task_download(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    is_get(&request)?;
    let (framework, task) = task_of(&request)?;
    let view = common::view(&agent).await?;
    let approvers = common::approvers(&view, &request, &[Action::AccessSandbox]).await?;
    let owner = view.workload.frameworks().get(framework).and_then(|framework| {
        let executor = framework.executor_of(task)?;
        let object =
            || Object::any().with_framework(framework.info.clone()).with_executor(executor.info.clone());
        approvers.allow(Action::AccessSandbox, object).then_some(&executor.container_id)
    });
    let containers = view.containerizer.containers().await.map_err(|error| common::failed(&error))?;
    let download = containers
        .into_iter()
        .filter(|container| Some(root(&container.container_id)) == owner)
        .find_map(|container| container.download);
    Ok(json_response(&request, json!({ "download": download }).to_string().into_bytes()))
}

/// Requires access to the sandbox, because a command line can be as sensitive as the task's output.
pub(super) async fn task_command(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    is_get(&request)?;
    let (framework, task) = task_of(&request)?;
    let view = common::view(&agent).await?;
    let approvers = common::approvers(&view, &request, &[Action::AccessSandbox]).await?;
    let frameworks = view.workload.frameworks().values().chain(view.workload.completed_frameworks());
    let command = frameworks.filter(|it| it.id().value == framework).find_map(|framework| {
        let mut executors = framework.executors.values().chain(framework.completed.iter().rev());
        let executor =
            executors.find(|it| it.commands.contains_key(task) || it.launched.contains_key(task))?;
        let object =
            || Object::any().with_framework(framework.info.clone()).with_executor(executor.info.clone());
        approvers.allow(Action::AccessSandbox, object).then(|| executor.command_of(task))?
    });
    Ok(json_response(&request, json!({ "command": command }).to_string().into_bytes()))
}

pub(super) async fn containers(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    common::is_recovered(&view)?;
    mesos_daemon::endpoint::authorize(&*view.setup.authorizer, &request, "/containers").await?;
    let container = request.query.get("container_id").map(str::to_owned);
    let found =
        containers::list(&view, &request, ContainerFilter { container, ..ContainerFilter::default() })
            .await?;
    let all: Vec<Value> = found.iter().map(container_json).collect();
    Ok(json_response(&request, Value::Array(all).to_string().into_bytes()))
}

fn container_json(found: &ListedContainer) -> Value {
    let mut entry = Map::new();
    if let Some(executor) = &found.owner {
        let framework = executor.framework_id.as_ref().map_or("", |id| &id.value);
        entry.insert("framework_id".into(), framework.into());
        entry.insert("executor_id".into(), executor.executor_id.value.clone().into());
        entry.insert("executor_name".into(), executor.name.clone().unwrap_or_default().into());
        entry.insert("source".into(), executor.source.clone().unwrap_or_default().into());
    }
    entry.insert("container_id".into(), found.id.value.clone().into());
    if let Some(status) = &found.status {
        entry.insert("status".into(), v0::to_value(status));
    }
    if let Some(usage) = &found.usage {
        entry.insert("statistics".into(), v0::to_value(usage));
    }
    Value::Object(entry)
}

/// Returns `pending` as Mesos 1.8 does, plus per-container state history that Mesos exposes only in its log.
pub(super) async fn containerizer_debug(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    is_get(&request)?;
    let view = common::view(&agent).await?;
    let path = "/containerizer/debug";
    mesos_daemon::endpoint::authorize(&*view.setup.authorizer, &request, path).await?;
    let containers = view.containerizer.containers().await.map_err(|error| common::failed(&error))?;
    let json = json!({
        "pending": containers.iter().filter_map(pending).collect::<Vec<_>>(),
        "containers": containers.iter().map(container_history).collect::<Vec<_>>(),
    });
    Ok(json_response(&request, json.to_string().into_bytes()))
}

/// Returns the container's pending operation, if any.
fn pending(container: &ContainerSummary) -> Option<Value> {
    let (state, _) = container.states.last()?;
    let operation = match state {
        ContainerState::Running => return None,
        ContainerState::Destroying => "destroy",
        ContainerState::Fetching => "fetch",
        _ => "launch",
    };
    let args = json!({ "containerId": container_text(&container.container_id) });
    Some(json!({ "operation": operation, "args": args }))
}

fn container_history(container: &ContainerSummary) -> Value {
    let states = container.states.iter();
    let states: Vec<_> =
        states.map(|(state, spent)| json!({ "state": state.name(), "secs": spent.as_secs_f64() })).collect();
    json!({
        "container_id": v0::to_value(&container.container_id),
        "state": container.states.last().map(|(state, _)| state.name()),
        "states": states,
        "standalone": container.standalone,
        "user": container.user,
        "sandbox": container.directory.display().to_string(),
        "log_directory": container.log_directory.display().to_string(),
    })
}

pub(super) async fn statistics(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    let path = "/monitor/statistics";
    mesos_daemon::endpoint::authorize(&*view.setup.authorizer, &request, path).await?;
    let wait = common::ask(&agent, |agent, cx| agent.statistics_wait(cx.now())).await?;
    // If the clock has shut down, skip the rate limit.
    let _ = agent.node().clock().sleep(wait).await;
    // In Mesos, the permission for the endpoint covers all containers.
    let approvers = match request.principal.is_some() && mesos_daemon::security::is_guarded(agent.node()) {
        true => Some(common::approvers(&view, &request, &[Action::ViewContainer]).await?),
        false => None,
    };
    let is_visible = |id: &ContainerId| {
        let object = || match view.owner(id) {
            Some((framework, it)) => {
                Object::any().with_executor(it.info.clone()).with_framework(framework.info.clone())
            }
            None => Object::any(),
        };
        approvers.as_ref().is_none_or(|approvers| approvers.allow(Action::ViewContainer, object))
    };
    let mut all = Vec::new();
    for executor in usage(&view.workload, &*view.containerizer).await.executors {
        // Omit executors that have terminated or not yet started.
        let Some(statistics) = executor.statistics.filter(|_| is_visible(&executor.container_id)) else {
            continue;
        };
        let info = executor.executor_info;
        all.push(json!({
            "executor_id": info.executor_id.value,
            "executor_name": info.name.unwrap_or_default(),
            "framework_id": info.framework_id.unwrap_or_default().value,
            "source": info.source.unwrap_or_default(),
            "statistics": v0::to_value(&statistics),
        }));
    }
    Ok(json_response(&request, Value::Array(all).to_string().into_bytes()))
}
