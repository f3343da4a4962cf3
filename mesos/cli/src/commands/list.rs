//! The listing commands: `mesos agents`, `frameworks`, `tasks`, `roles` and `state`.

pub(super) mod directory;
pub(super) mod names;
mod terminal;

use mesos_api::ContentType;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::master::response::get_frameworks::Framework;
use mesos_api::v1::{DrainState, Resource, Task, master};
use mesos_resources::Resources;
use serde_json::Value;

use super::agent_name;
use crate::agent_conditions::{self, Conditions};
use crate::api::Api;
use crate::args::{List, ListAll, Master};
use crate::connection_failures::{self, ConnectionFailure};
use crate::output::{Style, note, plain, table};

/// Returns the master's JSON response verbatim, followed by a newline.
async fn raw(args: &Master, call: master::Call) -> anyhow::Result<Vec<u8>> {
    let api = Api::master(args).await?;
    api.require_master().await?;
    let mut response = api.raw(&call, ContentType::Json).await?;
    response.push(b'\n');
    Ok(response)
}

/// Renders a listing: the master's response verbatim with `--json`, otherwise a table built by `rows`.
pub(super) async fn list<const N: usize>(
    args: &List,
    call: master::Call,
    header: [&str; N],
    rows: impl FnOnce(master::Response) -> Vec<[String; N]>,
) -> anyhow::Result<Vec<u8>> {
    if args.json {
        return raw(&args.master, call).await;
    }
    let response = Api::master(&args.master).await?.call_master(call).await?;
    Ok(table(header, &rows(response)).into_bytes())
}

/// Returns whether to print a table for people rather than output for scripts.
pub(super) fn is_for_terminal(args: &List) -> bool {
    !args.json && Style::of_stdout() == Style::Terminal
}

fn text(resources: Vec<Resource>) -> String {
    match Resources::from_protos(resources) {
        Ok(resources) => plain(&resources.to_string()),
        Err(error) => format!("({error})"),
    }
}

pub(super) async fn state(args: &Master) -> anyhow::Result<Vec<u8>> {
    raw(args, master::Call::get_state()).await
}

/// Returns the `ACTIVE` column: whether the agent can run new tasks and, if not, why.
fn activity(agent: &Agent, failures: &[ConnectionFailure], conditions: &Conditions) -> &'static str {
    let is_own = |failure: &ConnectionFailure| {
        failure.pid == agent.pid() && failure.hostname.as_ref() == Some(&agent.agent_info.hostname)
    };
    match agent.drain_info.map(|drain| drain.state()) {
        _ if agent.active && failures.iter().any(is_own) => "no",
        _ if agent.active && conditions.obstacle(names::agent_id(agent)).is_some() => "unhealthy",
        _ if agent.active => "yes",
        Some(DrainState::Draining) => "draining",
        Some(DrainState::Drained) => "drained",
        _ if agent.deactivated() => "deactivated",
        _ => "no",
    }
}

/// Lists the registered agents, and warns of their conditions and of those that the master cannot connect to.
pub(super) async fn agents(args: &List) -> anyhow::Result<Vec<u8>> {
    let api = Api::master(&args.master).await?;
    if args.json {
        let listing = raw(&args.master, master::Call::get_agents()).await?;
        let (failures, conditions) = troubles(&api).await;
        warnings(&failures, &conditions).for_each(|warning| note(&warning));
        return with_conditions(listing, &conditions);
    }
    let agents = agent_name::agents(&api).await?;
    let (failures, conditions) = troubles(&api).await;
    if !is_for_terminal(args) {
        warnings(&failures, &conditions).for_each(|warning| note(&warning));
        return Ok(agents_for_scripts(agents, &failures, &conditions).into_bytes());
    }
    // The warnings are part of the screen that --watch redraws.
    let mut screen = terminal::agents(agents, &failures, &conditions);
    for warning in warnings(&failures, &conditions) {
        screen.push_str(&warning);
        screen.push('\n');
    }
    Ok(screen.into_bytes())
}

/// The listing does not depend on these endpoints, which a firewall rule or a proxy may block.
async fn troubles(master: &Api) -> (Vec<ConnectionFailure>, Conditions) {
    let (failures, conditions) = tokio::join!(connection_failures::fetch(master), Conditions::fetch(master));
    (failures.unwrap_or_default(), conditions.unwrap_or_default())
}

/// Adds the field `conditions` to each agent that has any, in the master's JSON response.
fn with_conditions(listing: Vec<u8>, conditions: &Conditions) -> anyhow::Result<Vec<u8>> {
    if conditions.iter().next().is_none() {
        return Ok(listing);
    }
    let mut response: Value = serde_json::from_slice(&listing)?;
    let agents = response.pointer_mut("/get_agents/agents").and_then(Value::as_array_mut);
    for agent in agents.into_iter().flatten() {
        let own = conditions.of(agent["agent_info"]["id"]["value"].as_str().unwrap_or_default());
        if !own.is_empty() {
            let values = own.iter().map(|it| serde_json::from_str::<Value>(&mesos_api::json::to_string(it)));
            agent["conditions"] = values.collect::<Result<_, _>>()?;
        }
    }
    Ok(format!("{response}\n").into())
}

fn warnings(failures: &[ConnectionFailure], conditions: &Conditions) -> impl Iterator<Item = String> {
    let of_conditions = conditions.iter().map(|(agent, condition)| {
        plain(&format!("warning: agent {}: {}", agent.hostname(), agent_conditions::describe(condition)))
    });
    failures.iter().map(warning).chain(of_conditions)
}

fn warning(failure: &ConnectionFailure) -> String {
    let ConnectionFailure { address, reason, fix, .. } = failure;
    let peer =
        failure.hostname.as_ref().map_or("an agent or driver".to_owned(), |name| format!("agent {name}"));
    plain(&format!("warning: the master cannot connect to {peer} at {address}: {reason}; {fix}"))
}

fn agents_for_scripts(agents: Vec<Agent>, failures: &[ConnectionFailure], conditions: &Conditions) -> String {
    let row = |agent: Agent| {
        let activity = activity(&agent, failures, conditions);
        [
            plain(&agent.agent_info.id.unwrap_or_default().value),
            plain(&agent.agent_info.hostname),
            activity.to_owned(),
            text(agent.total_resources),
        ]
    };
    table(["ID", "HOSTNAME", "ACTIVE", "RESOURCES"], &agents.into_iter().map(row).collect::<Vec<_>>())
}

/// Returns the `STATE` column of a framework that has not completed.
fn framework_state(framework: &Framework) -> &'static str {
    match framework {
        framework if framework.active => "active",
        framework if framework.connected => "inactive",
        _ => "disconnected",
    }
}

pub(super) async fn frameworks(args: &ListAll) -> anyhow::Result<Vec<u8>> {
    if is_for_terminal(&args.list) {
        return Ok(terminal::frameworks(&Api::master(&args.list.master).await?, args.all)
            .await?
            .into_bytes());
    }
    let header = ["ID", "NAME", "USER", "STATE", "RESOURCES"];
    list(&args.list, master::Call::get_frameworks(), header, |response| {
        let response = response.get_frameworks.unwrap_or_default();
        let over = if args.all { response.completed_frameworks } else { Vec::new() };
        let live = response.frameworks.into_iter().map(|framework| (framework_state(&framework), framework));
        let over = over.into_iter().map(|framework| ("completed", framework));
        live.chain(over)
            .map(|(state, framework)| {
                let info = framework.framework_info;
                [
                    plain(&info.id.unwrap_or_default().value),
                    plain(&info.name),
                    plain(&info.user),
                    state.to_owned(),
                    text(framework.allocated_resources),
                ]
            })
            .collect()
    })
    .await
}

pub(super) async fn tasks(args: &ListAll) -> anyhow::Result<Vec<u8>> {
    if is_for_terminal(&args.list) {
        return Ok(terminal::tasks(&Api::master(&args.list.master).await?, args.all).await?.into_bytes());
    }
    let header = ["ID", "NAME", "STATE", "FRAMEWORK", "AGENT"];
    list(&args.list, master::Call::get_tasks(), header, |response| {
        let response = response.get_tasks.unwrap_or_default();
        let mut tasks: Vec<Task> =
            [response.pending_tasks, response.tasks, response.unreachable_tasks].concat();
        if args.all {
            tasks.extend(response.completed_tasks);
        }
        let row = |task: Task| {
            [
                plain(&task.task_id.value),
                plain(&task.name),
                task.state().as_str_name().to_owned(),
                plain(&task.framework_id.value),
                plain(&task.agent_id.value),
            ]
        };
        tasks.into_iter().map(row).collect()
    })
    .await
}

pub(super) async fn roles(args: &List) -> anyhow::Result<Vec<u8>> {
    if is_for_terminal(args) {
        return Ok(terminal::roles(&Api::master(&args.master).await?).await?.into_bytes());
    }
    let header = ["ROLE", "WEIGHT", "FRAMEWORKS", "RESOURCES"];
    list(args, master::Call::get_roles(), header, |response| {
        let roles = response.get_roles.unwrap_or_default().roles.into_iter();
        roles
            .map(|role| {
                let frameworks = role.frameworks.len().to_string();
                [plain(&role.name), role.weight.to_string(), frameworks, text(role.resources)]
            })
            .collect()
    })
    .await
}
