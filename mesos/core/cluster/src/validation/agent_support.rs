//! Rejection of fields that an older agent would silently ignore.

use mesos_api::v1::{ContainerInfo, TaskInfo};
use stout::Version;

use super::ValidationResult;
use crate::Agent;

/// Checks that an agent knows a field that was introduced in Mesos 1.`minor`, where `minor` is at most 10.
pub(crate) fn require(agent: &Agent, field: &str, minor: u32) -> ValidationResult {
    // Our agents report the version 1.5, but have this capability of 1.10.
    if agent.capabilities.task_resource_limits
        || agent.version.parse::<Version>().is_ok_and(|it| (it.major, it.minor) >= (1, minor))
    {
        return Ok(());
    }
    Err(format!("Agent {} does not support '{field}' of Mesos 1.{minor}; upgrade the agent", agent.id))
}

pub(crate) fn task(task: &TaskInfo, agent: &Agent) -> ValidationResult {
    if !task.limits.is_empty() && !agent.capabilities.task_resource_limits {
        return Err(format!(
            "Agent {} lacks the TASK_RESOURCE_LIMITS capability that 'limits' requires",
            agent.id
        ));
    }
    if task.max_completion_time.is_some() {
        require(agent, "max_completion_time", 6)?;
    }
    let of_executor = task.executor.as_ref().and_then(|executor| executor.container.as_ref());
    task.container.iter().chain(of_executor).try_for_each(|info| container(info, agent))
}

fn container(container: &ContainerInfo, agent: &Agent) -> ValidationResult {
    let Some(linux) = &container.linux_info else { return Ok(()) };
    let fields = [
        (linux.seccomp.is_some(), "linux_info.seccomp", 8),
        (linux.ipc_mode.is_some(), "linux_info.ipc_mode", 9),
        (linux.shm_size.is_some(), "linux_info.shm_size", 9),
    ];
    fields
        .into_iter()
        .filter(|(is_set, ..)| *is_set)
        .try_for_each(|(_, name, minor)| require(agent, name, minor))
}
