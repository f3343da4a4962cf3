//! Calls that return the cluster state.

use std::sync::Arc;

use libprocess::http::Response;
use mesos_api::media::ContentType;
use mesos_api::v1::master::response::{GetAgents, GetOperations, GetRoles, GetTasks, Type, get_agents};
use mesos_api::v1::master::{self, Event, event};
use mesos_api::v1::{AgentInfo, Resource, Role};
use mesos_cluster::{Framework, Snapshot, Task};

use super::Incoming;
use super::message_builder::{Field, MessageBuilder};
use crate::authorization::Visibility;
use crate::document::DocumentBuilder;
use crate::effects::HEARTBEAT_INTERVAL;
use crate::gate::{self, Rejection};
use crate::renderer::DocumentKind;
use crate::roles;
use crate::view::View;

/// The part of the cluster state that a call returns.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Part {
    State,
    Agents,
    Frameworks,
    Executors,
    Tasks,
}

/// Responds with a part of the cluster state.
pub(super) async fn respond(incoming: Incoming, part: Part) -> Result<Response, Rejection> {
    let Incoming { master, request, content_type, view } = incoming;
    let visibility = gate::visibility(&master, &request).await?;
    let kind = DocumentKind::Call(part, content_type);
    Ok(gate::render(&request, view, visibility, kind).await?.response(content_type.name()))
}

/// Responds with the roles. There are few, so the response is not cached.
pub(super) async fn roles(incoming: Incoming) -> Result<Response, Rejection> {
    let get_roles = |view: &View, visibility: &Visibility| {
        let roles = roles::visible(view, visibility).into_iter().map(|role| Role {
            name: role.name.to_owned(),
            weight: role.weight,
            frameworks: role.frameworks.into_iter().cloned().collect(),
            resources: role.resources.to_protos(),
        });
        master::Response::get_roles(GetRoles { roles: roles.collect() })
    };
    uncached_response(incoming, get_roles).await
}

/// Responds with the operations whose terminal status has not been acknowledged yet.
pub(super) async fn operations(incoming: Incoming) -> Result<Response, Rejection> {
    let get_operations = |view: &View, visibility: &Visibility| {
        let all = view.snapshot.agents.values().flat_map(|agent| agent.operations.values());
        let operations = all.filter(|operation| visibility.operation(operation)).map(|it| (**it).clone());
        let get_operations = GetOperations { operations: operations.collect() };
        master::Response::get_operations(get_operations)
    };
    uncached_response(incoming, get_operations).await
}

/// Responds with a message that is not worth caching.
async fn uncached_response(
    incoming: Incoming,
    response: impl FnOnce(&View, &Visibility) -> master::Response + Send + 'static,
) -> Result<Response, Rejection> {
    let Incoming { master, request, content_type, view } = incoming;
    let visibility = gate::visibility(&master, &request).await?;
    let renderer = view.identity.renderer.clone();
    let work = move || mesos_daemon::media::respond(content_type, &response(&view, &visibility));
    gate::work(&renderer, work).await
}

fn of(r#type: Type) -> master::Response {
    master::Response { r#type: Some(r#type as i32), ..master::Response::default() }
}

/// Builds the response to a call.
pub(crate) fn response<'a>(
    part: Part,
    content_type: ContentType,
    snapshot: &'a Snapshot,
    visibility: &Visibility,
) -> DocumentBuilder<'a> {
    let mut builder = MessageBuilder::new(content_type);
    let (r#type, field): (Type, Field) = match part {
        Part::State => (Type::GetState, Field("get_state", 9)),
        Part::Agents => (Type::GetAgents, Field("get_agents", 10)),
        Part::Frameworks => (Type::GetFrameworks, Field("get_frameworks", 11)),
        Part::Executors => (Type::GetExecutors, Field("get_executors", 12)),
        Part::Tasks => (Type::GetTasks, Field("get_tasks", 13)),
    };
    builder.fields(&of(r#type));
    builder.message(field, |builder| match part {
        Part::State => state(builder, snapshot, visibility),
        Part::Agents => agents(builder, snapshot, visibility),
        Part::Frameworks => frameworks(builder, snapshot, visibility),
        Part::Executors => executors(builder, snapshot, visibility),
        Part::Tasks => tasks(builder, snapshot, visibility),
    });
    builder.finish()
}

/// Builds the `SUBSCRIBED` event, the first event of a subscription.
pub(crate) fn subscribed<'a>(
    content_type: ContentType,
    snapshot: &'a Snapshot,
    visibility: &Visibility,
) -> DocumentBuilder<'a> {
    let mut builder = MessageBuilder::new(content_type);
    builder.fields(&Event { r#type: Some(event::Type::Subscribed as i32), ..Event::default() });
    builder.message(Field("subscribed", 2), |builder| {
        builder.message(Field("get_state", 1), |builder| state(builder, snapshot, visibility));
        let heartbeat_interval_seconds = Some(HEARTBEAT_INTERVAL.as_secs_f64());
        builder.fields(&event::Subscribed { get_state: None, heartbeat_interval_seconds });
    });
    builder.finish()
}

/// Appends the fields of `GetState`.
fn state<'a>(builder: &mut MessageBuilder<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    builder.message(Field("get_tasks", 1), |builder| tasks(builder, snapshot, visibility));
    builder.message(Field("get_executors", 2), |builder| executors(builder, snapshot, visibility));
    builder.message(Field("get_frameworks", 3), |builder| frameworks(builder, snapshot, visibility));
    builder.message(Field("get_agents", 4), |builder| agents(builder, snapshot, visibility));
}

/// Returns all visible frameworks, completed ones last.
fn visible<'a>(snapshot: &'a Snapshot, visibility: &Visibility) -> impl Iterator<Item = &'a Framework> {
    let all = snapshot.frameworks.values().chain(snapshot.completed_frameworks.values());
    all.map(|framework| &**framework).filter(|framework| visibility.framework(&framework.info))
}

fn frameworks<'a>(builder: &mut MessageBuilder<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let shown = |framework: &&Arc<Framework>| visibility.framework(&framework.info);
    builder.list(Field("frameworks", 1), snapshot.frameworks.values().filter(shown));
    builder.list(Field("completed_frameworks", 2), snapshot.completed_frameworks.values().filter(shown));
}

fn executors<'a>(builder: &mut MessageBuilder<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let of_framework = |framework: &'a Framework| {
        let by_agent = framework.executors.iter();
        let all = by_agent.flat_map(|(agent, executors)| executors.values().map(move |info| (agent, info)));
        all.filter(move |(_, executor)| visibility.executor(executor, &framework.info))
    };
    builder.list(Field("executors", 1), visible(snapshot, visibility).flat_map(of_framework));
}

fn tasks<'a>(builder: &mut MessageBuilder<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let mut pending_tasks = Vec::new();
    for framework in visible(snapshot, visibility) {
        let pending = framework.pending_tasks.values().zip(framework.pending());
        let pending = pending.filter(|(task, _)| visibility.pending_task(task, &framework.info));
        pending_tasks.extend(pending.map(|(_, task)| task));
    }
    builder.fields(&GetTasks { pending_tasks, ..GetTasks::default() });
    let shown = |framework: &'a Framework, task: &Arc<Task>| visibility.task(task, &framework.info);
    let running = visible(snapshot, visibility)
        .flat_map(|framework| framework.tasks.values().filter(move |task| shown(framework, task)));
    builder.list(Field("tasks", 2), running);
    let unreachable = visible(snapshot, visibility).flat_map(|framework| {
        framework.unreachable_tasks.values().filter(move |task| shown(framework, task))
    });
    builder.list(Field("unreachable_tasks", 5), unreachable);
    let completed = visible(snapshot, visibility)
        .flat_map(|framework| framework.completed_tasks.values().filter(move |task| shown(framework, task)));
    builder.list(Field("completed_tasks", 3), completed);
}

fn agents<'a>(builder: &mut MessageBuilder<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    if visibility.every_role() {
        builder.list(Field("agents", 1), snapshot.agents.values());
        builder.list(Field("recovered_agents", 2), snapshot.recovered_agents.values());
        return;
    }
    // Filtered agents are specific to this client, so they bypass the fragment cache.
    let agents = snapshot.agents.values().map(|agent| {
        let mut agent = agent.to_response();
        hide_resources(&mut agent, visibility);
        agent
    });
    let recovered = snapshot.recovered_agents.values().map(|info| {
        let mut info = (**info).clone();
        retain_visible(&mut info.resources, visibility);
        info
    });
    builder.fields(&GetAgents {
        agents: agents.collect(),
        recovered_agents: recovered.collect::<Vec<AgentInfo>>(),
    });
}

/// Removes the resources of roles that the client may not view.
pub(super) fn hide_resources(agent: &mut get_agents::Agent, visibility: &Visibility) {
    if visibility.every_role() {
        return;
    }
    retain_visible(&mut agent.agent_info.resources, visibility);
    retain_visible(&mut agent.total_resources, visibility);
    retain_visible(&mut agent.allocated_resources, visibility);
    retain_visible(&mut agent.offered_resources, visibility);
    for provider in &mut agent.resource_providers {
        retain_visible(&mut provider.total_resources, visibility);
    }
}

fn retain_visible(resources: &mut Vec<Resource>, visibility: &Visibility) {
    resources.retain(|resource| visibility.resource(resource));
}

#[cfg(test)]
mod tests {
    use super::*;

    fn bytes(response: &Response) -> &[u8] {
        response.body.full().unwrap()
    }

    /// The hard-coded field names and numbers match the protobuf definitions.
    #[test]
    fn built_fields_match_the_message_definitions() {
        let info = Arc::new(AgentInfo { hostname: "h".into(), port: Some(5051), ..AgentInfo::default() });
        let check = |content_type: ContentType| {
            let mut builder = MessageBuilder::new(content_type);
            builder.fields(&of(Type::GetState));
            builder.message(Field("get_state", 9), |builder| {
                builder.message(Field("get_tasks", 1), |_| {});
                builder.message(Field("get_agents", 4), |builder| {
                    builder.list(Field("agents", 1), std::iter::empty::<&Arc<mesos_cluster::Agent>>());
                    builder.list(Field("recovered_agents", 2), [&info, &info].into_iter());
                });
            });
            let (document, _) = builder.finish().write(&Default::default(), false);
            let response = document.response(content_type.name());
            content_type.decode::<master::Response>(bytes(&response)).unwrap()
        };
        let expected = master::Response::get_state(master::response::GetState {
            get_tasks: Some(GetTasks::default()),
            get_agents: Some(GetAgents {
                agents: Vec::new(),
                recovered_agents: vec![(*info).clone(), (*info).clone()],
            }),
            ..Default::default()
        });
        assert_eq!(check(ContentType::Json), expected);
        assert_eq!(check(ContentType::Protobuf), expected);
    }
}
