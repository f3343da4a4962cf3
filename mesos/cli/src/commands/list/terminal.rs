//! The tables of the listing commands on a terminal: names, short IDs, amounts with units, and ages.

use std::collections::BTreeMap;

use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::master::response::get_frameworks::Framework;
use mesos_api::v1::{Resource, Role, Task, TimeInfo};

use super::names::{Names, agent_id};
use super::{activity, framework_state};
use crate::agent_conditions::Conditions;
use crate::api::Api;
use crate::commands::agent_name;
use crate::connection_failures::ConnectionFailure;
use crate::output::quantities::{self, Quantities};
use crate::output::{age, compact_table, plain};
use crate::short_id::ShortIds;

pub(super) fn agents(
    mut agents: Vec<Agent>,
    failures: &[ConnectionFailure],
    conditions: &Conditions,
) -> String {
    agents.sort_by(|a, b| a.agent_info.hostname.cmp(&b.agent_info.hostname));
    let ids = ShortIds::new(agents.iter().map(agent_id));
    let row = |agent: &Agent| {
        let allocated = Quantities::of(&agent.allocated_resources);
        let total = Quantities::of(&agent.total_resources);
        [
            plain(&ids.get(agent_id(agent))),
            plain(&agent.agent_info.hostname),
            activity(agent, failures, conditions).to_owned(),
            allocated.out_of(&total, "cpus"),
            allocated.out_of(&total, "mem"),
            allocated.out_of(&total, "disk"),
            allocated.others_out_of(&total),
            age(agent.registered_time.map(seconds)),
            reservations(&agent.total_resources),
        ]
    };
    let header = ["ID", "HOSTNAME", "ACTIVE", "CPUS", "MEMORY", "DISK", "OTHER", "AGE", "RESERVED"];
    compact_table(header, &agents.iter().map(row).collect::<Vec<_>>())
}

/// Formats the reserved scalar resources by role, such as `db: cpus 2, disk 4 GB`.
fn reservations(resources: &[Resource]) -> String {
    let mut by_role = BTreeMap::<&str, Vec<&Resource>>::new();
    for resource in resources.iter().filter(|resource| resource.scalar.is_some()) {
        if let Some(reservation) = resource.reservations.last() {
            by_role.entry(reservation.role()).or_default().push(resource);
        }
    }
    let describe = |(role, reserved): (&str, Vec<&Resource>)| {
        format!("{}: {}", plain(role), quantities::list(Quantities::of(reserved).iter()))
    };
    by_role.into_iter().map(describe).collect::<Vec<_>>().join("; ")
}

pub(super) async fn frameworks(master: &Api, includes_completed: bool) -> anyhow::Result<String> {
    fn id(framework: &Framework) -> &str {
        framework.framework_info.id.as_ref().map_or("", |id| &id.value)
    }
    let response = master.call_master(Call::get_frameworks()).await?.get_frameworks.unwrap_or_default();
    let ids = ShortIds::new(response.frameworks.iter().chain(&response.completed_frameworks).map(id));
    let row = |framework: &Framework, state: &str| {
        let allocated = Quantities::of(&framework.allocated_resources);
        [
            plain(&ids.get(id(framework))),
            plain(&framework.framework_info.name),
            plain(&framework.framework_info.user),
            state.to_owned(),
            allocated.amount("cpus"),
            allocated.amount("mem"),
            allocated.amount("disk"),
            allocated.others(),
            age(framework.registered_time.map(seconds)),
        ]
    };
    let mut rows: Vec<_> = response.frameworks.iter().map(|it| row(it, framework_state(it))).collect();
    if includes_completed {
        rows.extend(response.completed_frameworks.iter().map(|it| row(it, "completed")));
    }
    Ok(compact_table(["ID", "NAME", "USER", "STATE", "CPUS", "MEMORY", "DISK", "OTHER", "AGE"], &rows))
}

pub(super) async fn tasks(master: &Api, includes_completed: bool) -> anyhow::Result<String> {
    let (response, names) = tokio::try_join!(master.call_master(Call::get_tasks()), Names::fetch(master))?;
    let response = response.get_tasks.unwrap_or_default();
    let live = response.pending_tasks.iter().chain(&response.tasks).chain(&response.unreachable_tasks);
    let completed = response.completed_tasks.iter().filter(|_| includes_completed);
    let ids = ShortIds::of_tasks(&response);
    let row = |task: &Task| {
        let resources = Quantities::of(&task.resources);
        [
            plain(&ids.get(&task.task_id.value)),
            plain(&task.name),
            task.state().as_str_name().trim_start_matches("TASK_").to_lowercase(),
            names.framework(&task.framework_id),
            names.agent(&task.agent_id),
            resources.amount("cpus"),
            resources.amount("mem"),
            age(task.statuses.first().and_then(|status| status.timestamp)),
        ]
    };
    let rows: Vec<_> = live.chain(completed).map(row).collect();
    Ok(compact_table(["ID", "NAME", "STATE", "FRAMEWORK", "AGENT", "CPUS", "MEMORY", "AGE"], &rows))
}

pub(super) async fn roles(master: &Api) -> anyhow::Result<String> {
    let (response, agents) =
        tokio::try_join!(master.call_master(Call::get_roles()), agent_name::agents(master))?;
    let mut total = Quantities::default();
    for agent in &agents {
        total.add(Quantities::of(&agent.total_resources));
    }
    let row = |role: &Role| {
        let allocated = Quantities::of(&role.resources);
        [
            plain(&role.name),
            role.weight.to_string(),
            role.frameworks.len().to_string(),
            allocated.out_of(&total, "cpus"),
            allocated.out_of(&total, "mem"),
            allocated.out_of(&total, "disk"),
            allocated.others_out_of(&total),
        ]
    };
    let rows: Vec<_> = response.get_roles.unwrap_or_default().roles.iter().map(row).collect();
    Ok(compact_table(["ROLE", "WEIGHT", "FRAMEWORKS", "CPUS", "MEMORY", "DISK", "OTHER"], &rows))
}

fn seconds(time: TimeInfo) -> f64 {
    time.nanoseconds as f64 / 1e9
}
