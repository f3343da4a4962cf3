//! Calls that return the cluster state.

use std::sync::Arc;

use libprocess::http::Response;
use mesos_api::media::ContentType;
use mesos_api::v1::master::response::{GetAgents, GetOperations, GetRoles, GetTasks, Type, get_agents};
use mesos_api::v1::master::{self, Event, event};
use mesos_api::v1::{AgentInfo, Resource, Role};
use mesos_cluster::{Framework, Snapshot, Task};

use super::Incoming;
use super::sheet::{Field, Sheet};
use crate::authorization::Visibility;
use crate::draft::Draft;
use crate::gate::{self, Refused};
use crate::perform::HEARTBEAT_INTERVAL;
use crate::roles;
use crate::scribe::Page;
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
pub(super) async fn answer(incoming: Incoming, part: Part) -> Result<Response, Refused> {
    let Incoming { master, request, content_type, view } = incoming;
    let visibility = gate::visibility(&master, &request).await?;
    let page = Page::Call(part, content_type);
    Ok(gate::page(&request, view, visibility, page).await?.response(content_type.name()))
}

/// Responds with the roles. There are few, so the response is not cached.
pub(super) async fn roles(incoming: Incoming) -> Result<Response, Refused> {
    let get_roles = |view: &View, visibility: &Visibility| {
        let roles = roles::visible(view, visibility).into_iter().map(|role| Role {
            name: role.name.to_owned(),
            weight: role.weight,
            frameworks: role.frameworks.into_iter().cloned().collect(),
            resources: role.resources.to_protos(),
        });
        master::Response { get_roles: Some(GetRoles { roles: roles.collect() }), ..of(Type::GetRoles) }
    };
    small(incoming, get_roles).await
}

/// Responds with the operations whose terminal status has not been acknowledged yet.
pub(super) async fn operations(incoming: Incoming) -> Result<Response, Refused> {
    let get_operations = |view: &View, visibility: &Visibility| {
        let all = view.snapshot.agents.values().flat_map(|agent| agent.operations.values());
        let operations = all.filter(|operation| visibility.operation(operation)).map(|it| (**it).clone());
        let get_operations = Some(GetOperations { operations: operations.collect() });
        master::Response { get_operations, ..of(Type::GetOperations) }
    };
    small(incoming, get_operations).await
}

/// Responds with a message that is not worth caching.
async fn small(
    incoming: Incoming,
    response: impl FnOnce(&View, &Visibility) -> master::Response + Send + 'static,
) -> Result<Response, Refused> {
    let Incoming { master, request, content_type, view } = incoming;
    let visibility = gate::visibility(&master, &request).await?;
    let scribe = view.identity.scribe.clone();
    let work = move || mesos_daemon::media::answer(content_type, &response(&view, &visibility));
    gate::work(&scribe, work).await
}

fn of(r#type: Type) -> master::Response {
    master::Response { r#type: Some(r#type as i32), ..master::Response::default() }
}

/// Builds the response to a call.
pub(crate) fn response<'a>(
    part: Part,
    form: ContentType,
    snapshot: &'a Snapshot,
    visibility: &Visibility,
) -> Draft<'a> {
    let mut sheet = Sheet::new(form);
    let (r#type, field): (Type, Field) = match part {
        Part::State => (Type::GetState, Field("get_state", 9)),
        Part::Agents => (Type::GetAgents, Field("get_agents", 10)),
        Part::Frameworks => (Type::GetFrameworks, Field("get_frameworks", 11)),
        Part::Executors => (Type::GetExecutors, Field("get_executors", 12)),
        Part::Tasks => (Type::GetTasks, Field("get_tasks", 13)),
    };
    sheet.fields(&of(r#type));
    sheet.message(field, |sheet| match part {
        Part::State => state(sheet, snapshot, visibility),
        Part::Agents => agents(sheet, snapshot, visibility),
        Part::Frameworks => frameworks(sheet, snapshot, visibility),
        Part::Executors => executors(sheet, snapshot, visibility),
        Part::Tasks => tasks(sheet, snapshot, visibility),
    });
    sheet.finish()
}

/// Builds the `SUBSCRIBED` event, the first event of a subscription.
pub(crate) fn subscribed<'a>(
    form: ContentType,
    snapshot: &'a Snapshot,
    visibility: &Visibility,
) -> Draft<'a> {
    let mut sheet = Sheet::new(form);
    sheet.fields(&Event { r#type: Some(event::Type::Subscribed as i32), ..Event::default() });
    sheet.message(Field("subscribed", 2), |sheet| {
        sheet.message(Field("get_state", 1), |sheet| state(sheet, snapshot, visibility));
        let heartbeat_interval_seconds = Some(HEARTBEAT_INTERVAL.as_secs_f64());
        sheet.fields(&event::Subscribed { get_state: None, heartbeat_interval_seconds });
    });
    sheet.finish()
}

/// Appends the fields of `GetState`.
fn state<'a>(sheet: &mut Sheet<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    sheet.message(Field("get_tasks", 1), |sheet| tasks(sheet, snapshot, visibility));
    sheet.message(Field("get_executors", 2), |sheet| executors(sheet, snapshot, visibility));
    sheet.message(Field("get_frameworks", 3), |sheet| frameworks(sheet, snapshot, visibility));
    sheet.message(Field("get_agents", 4), |sheet| agents(sheet, snapshot, visibility));
}

/// Returns all visible frameworks, completed ones last.
fn visible<'a>(snapshot: &'a Snapshot, visibility: &Visibility) -> impl Iterator<Item = &'a Framework> {
    let all = snapshot.frameworks.values().chain(snapshot.completed_frameworks.values());
    all.map(|framework| &**framework).filter(|framework| visibility.framework(&framework.info))
}

fn frameworks<'a>(sheet: &mut Sheet<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let shown = |framework: &&Arc<Framework>| visibility.framework(&framework.info);
    sheet.list(Field("frameworks", 1), snapshot.frameworks.values().filter(shown));
    sheet.list(Field("completed_frameworks", 2), snapshot.completed_frameworks.values().filter(shown));
}

fn executors<'a>(sheet: &mut Sheet<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let of_framework = |framework: &'a Framework| {
        let by_agent = framework.executors.iter();
        let all = by_agent.flat_map(|(agent, executors)| executors.values().map(move |info| (agent, info)));
        all.filter(move |(_, executor)| visibility.executor(executor, &framework.info))
    };
    sheet.list(Field("executors", 1), visible(snapshot, visibility).flat_map(of_framework));
}

fn tasks<'a>(sheet: &mut Sheet<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    let mut pending_tasks = Vec::new();
    for framework in visible(snapshot, visibility) {
        let pending = framework.pending_tasks.values().zip(framework.pending());
        let pending = pending.filter(|(task, _)| visibility.pending_task(task, &framework.info));
        pending_tasks.extend(pending.map(|(_, task)| task));
    }
    sheet.fields(&GetTasks { pending_tasks, ..GetTasks::default() });
    let shown = |framework: &'a Framework, task: &Arc<Task>| visibility.task(task, &framework.info);
    let running = visible(snapshot, visibility)
        .flat_map(|framework| framework.tasks.values().filter(move |task| shown(framework, task)));
    sheet.list(Field("tasks", 2), running);
    let unreachable = visible(snapshot, visibility).flat_map(|framework| {
        framework.unreachable_tasks.values().filter(move |task| shown(framework, task))
    });
    sheet.list(Field("unreachable_tasks", 5), unreachable);
    let completed = visible(snapshot, visibility)
        .flat_map(|framework| framework.completed_tasks.values().filter(move |task| shown(framework, task)));
    sheet.list(Field("completed_tasks", 3), completed);
}

fn agents<'a>(sheet: &mut Sheet<'a>, snapshot: &'a Snapshot, visibility: &Visibility) {
    if visibility.every_role() {
        sheet.list(Field("agents", 1), snapshot.agents.values());
        sheet.list(Field("recovered_agents", 2), snapshot.recovered_agents.values());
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
    sheet.fields(&GetAgents {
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
        let check = |form: ContentType| {
            let mut sheet = Sheet::new(form);
            sheet.fields(&of(Type::GetState));
            sheet.message(Field("get_state", 9), |sheet| {
                sheet.message(Field("get_tasks", 1), |_| {});
                sheet.message(Field("get_agents", 4), |sheet| {
                    sheet.list(Field("agents", 1), std::iter::empty::<&Arc<mesos_cluster::Agent>>());
                    sheet.list(Field("recovered_agents", 2), [&info, &info].into_iter());
                });
            });
            let (document, _) = sheet.finish().write(&Default::default(), false);
            let response = document.response(form.name());
            form.decode::<master::Response>(bytes(&response)).unwrap()
        };
        let expected = master::Response {
            get_state: Some(master::response::GetState {
                get_tasks: Some(GetTasks::default()),
                get_agents: Some(GetAgents {
                    agents: Vec::new(),
                    recovered_agents: vec![(*info).clone(), (*info).clone()],
                }),
                ..Default::default()
            }),
            ..of(Type::GetState)
        };
        assert_eq!(check(ContentType::Json), expected);
        assert_eq!(check(ContentType::Protobuf), expected);
    }
}
