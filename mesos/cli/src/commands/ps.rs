//! `mesos ps`.

use std::collections::{HashMap, HashSet};
use std::time::Duration;

use futures::stream::{self, StreamExt};
use mesos_api::v1::agent::{self, call::GetContainers};
use mesos_api::v1::master::Call;
use mesos_api::v1::master::response::get_agents::Agent;
use mesos_api::v1::{ResourceStatistics, Task};
use serde_json::{Value, json};

use super::list::is_for_terminal;
use crate::api::Api;
use crate::args::List;
use crate::output::{plain, size, table};
use crate::short_id::ShortIds;

/// Maximum number of agents queried concurrently.
const AGENTS_MAX: usize = 32;

/// Resource usage by framework ID and executor ID.
type Used = HashMap<(String, String), ResourceStatistics>;

pub(super) async fn ps(args: &List) -> anyhow::Result<Vec<u8>> {
    let master = Api::master(&args.master).await?;
    let response = master.call_master(Call::get_tasks()).await?.get_tasks.unwrap_or_default();
    let ids = match is_for_terminal(args) {
        true => ShortIds::of_tasks(&response),
        false => ShortIds::default(),
    };
    let tasks = response.tasks;
    let frameworks = master.call_master(Call::get_frameworks()).await?.get_frameworks.unwrap_or_default();
    let frameworks = frameworks.frameworks.into_iter().map(|one| one.framework_info);
    let frameworks: HashMap<String, _> =
        frameworks.map(|info| (info.id.clone().unwrap_or_default().value, info)).collect();
    let agents = master.call_master(Call::get_agents()).await?.get_agents.unwrap_or_default().agents;
    let mut agents: HashMap<String, Agent> =
        agents.into_iter().map(|one| (one.agent_info.id.clone().unwrap_or_default().value, one)).collect();
    let busy: HashSet<&String> = tasks.iter().map(|task| &task.agent_id.value).collect();
    agents.retain(|id, _| busy.contains(id));
    let used = used(&master, agents.values()).await;
    let facts = |task: &Task| {
        let framework = frameworks.get(&task.framework_id.value);
        let agent = agents.get(&task.agent_id.value);
        // The executor of a command task has the task's ID.
        let executor = task.executor_id.as_ref().map_or(&task.task_id.value, |id| &id.value);
        let used = used.get(&(task.framework_id.value.clone(), executor.clone()));
        let memory = used.and_then(|used| used.mem_rss_bytes.or(used.mem_total_bytes));
        let time = used.map(|used| used.cpus_user_time_secs() + used.cpus_system_time_secs());
        (framework, agent, memory, time)
    };
    if args.json {
        let object = |task: &Task| {
            let (framework, agent, memory, time) = facts(task);
            json!({
                "task_id": task.task_id.value,
                "framework_id": task.framework_id.value,
                "agent_id": task.agent_id.value,
                "user": task.user.as_ref().or(framework.map(|info| &info.user)),
                "framework": framework.map(|info| &info.name),
                "hostname": agent.map(|agent| &agent.agent_info.hostname),
                "memory_bytes": memory,
                "cpu_time_secs": time,
            })
        };
        return Ok(format!("{}\n", tasks.iter().map(object).collect::<Value>()).into_bytes());
    }
    let row = |task: &Task| {
        let (framework, agent, memory, time) = facts(task);
        let unknown = || "-".to_owned();
        [
            task.user.as_ref().or(framework.map(|info| &info.user)).map_or_else(unknown, |user| plain(user)),
            framework.map_or_else(unknown, |info| plain(&info.name)),
            plain(&ids.get(&task.task_id.value)),
            agent.map_or_else(unknown, |agent| plain(&agent.agent_info.hostname)),
            memory.map_or_else(unknown, size),
            time.map_or_else(unknown, clock),
        ]
    };
    let rows: Vec<_> = tasks.iter().map(row).collect();
    Ok(table(["USER", "FRAMEWORK", "TASK", "AGENT", "MEMORY", "CPU TIME"], &rows).into_bytes())
}

/// Collects resource usage from the agents, skipping those that do not respond.
async fn used<'a>(master: &Api, agents: impl Iterator<Item = &'a Agent>) -> Used {
    let responses = stream::iter(agents).map(|agent| async move {
        let call = agent::Call::get_containers(GetContainers::default());
        let response = master.agent(agent).ok()?.call_agent(&call).await.ok()?;
        Some(response.get_containers.unwrap_or_default().containers)
    });
    let responses: Vec<_> = responses.buffer_unordered(AGENTS_MAX).collect().await;
    let containers = responses.into_iter().flatten().flatten();
    containers
        .filter_map(|one| Some(((one.framework_id?.value, one.executor_id?.value), one.resource_statistics?)))
        .collect()
}

/// Formats seconds as `H:MM:SS.s`.
fn clock(secs: f64) -> String {
    let duration = Duration::try_from_secs_f64(secs).unwrap_or_default();
    let secs = duration.as_secs();
    format!("{}:{:02}:{:02}.{}", secs / 3600, secs / 60 % 60, secs % 60, duration.subsec_millis() / 100)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cpu_time_is_formatted_to_tenths_of_a_second() {
        assert_eq!(clock(0.25), "0:00:00.2");
        assert_eq!(clock(90_061.95), "25:01:01.9");
    }
}
