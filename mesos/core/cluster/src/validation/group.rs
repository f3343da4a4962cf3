//! Validation of the task group in a LAUNCH_GROUP operation, which is accepted or rejected as a whole.

use mesos_api::v1::executor_info::Type as ExecutorType;
use mesos_api::v1::{ExecutorInfo, TaskInfo, container_info};
use mesos_resources::Resources;

use super::{executor, resource, task, with_context};
use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;

/// The minimum CPUs for an executor.
const CPUS_MIN: f64 = 0.01;
/// The minimum memory for an executor, in megabytes.
const MEM_MIN: f64 = 32.0;

/// The resources that a valid task group requires.
#[derive(Clone, PartialEq, Debug)]
pub struct Requirements {
    /// The resources of each task.
    pub tasks: Vec<Resources>,
    /// The executor's resources.
    pub executor: Resources,
    /// Whether the executor is not yet running on the agent.
    pub launches_executor: bool,
}

impl Requirements {
    /// Returns the resources that the launch consumes from the offer.
    #[must_use]
    pub fn total(&self) -> Resources {
        let tasks: Resources = self.tasks.iter().sum();
        if self.launches_executor { tasks + &self.executor } else { tasks }
    }
}

/// Validates a task group to be launched on an agent from the available resources.
///
/// # Errors
///
/// Returns a description of the violated rule, including the task that violates it.
pub fn launch<'a>(
    tasks: impl IntoIterator<Item = &'a TaskInfo> + Clone,
    info: &ExecutorInfo,
    framework: &Framework,
    agent: &Agent,
    available: &Resources,
) -> Result<Requirements, String> {
    let own = tasks
        .clone()
        .into_iter()
        .map(|task| {
            member(task, framework, agent)
                .map_err(|error| format!("Task '{}' is invalid: {error}", task.task_id))
        })
        .collect::<Result<Vec<_>, _>>()?;
    let resources = executor::for_launch(info, framework, agent)?;
    kind(info)?;
    if let Some(task) = tasks
        .into_iter()
        .find(|task| task.executor.as_ref().is_some_and(|own| !executor::same(info, own, &resources)))
    {
        return Err(format!(
            "The `ExecutorInfo` of task '{}' is different from executor '{}'",
            task.task_id, info.executor_id
        ));
    }
    minimum_resources(info, &resources)?;
    let requirements = Requirements {
        tasks: own,
        executor: resources,
        launches_executor: agent.executor(&framework.id, &info.executor_id).is_none(),
    };
    combined_resources(&requirements)?;
    let total = requirements.total();
    if !available.contains(&total) {
        return Err(format!(
            "Total resources {total} required by task group and its executor are more than available \
             {available}"
        ));
    }
    Ok(requirements)
}

fn member(info: &TaskInfo, framework: &Framework, agent: &Agent) -> Result<Resources, String> {
    let resources = task::without_executor(info, framework, agent)?;
    if info.executor.is_none() {
        return Err("'TaskInfo.executor' must be set".to_owned());
    }
    if !info.limits.is_empty() && info.container.as_ref().is_none_or(|it| it.shares_cgroups()) {
        return Err("In a task group, 'limits' requires 'linux_info.share_cgroups' to be false".to_owned());
    }
    if let Some(container) = &info.container {
        if !container.network_infos.is_empty() {
            return Err("NetworkInfos must not be set on the task".to_owned());
        }
        if container.r#type() == container_info::Type::Docker {
            return Err("Docker ContainerInfo is not supported on the task".to_owned());
        }
    }
    Ok(resources)
}

fn kind(info: &ExecutorInfo) -> Result<(), String> {
    if info.r#type.is_none() {
        return Err("'ExecutorInfo.type' must be set".to_owned());
    }
    if info.r#type() == ExecutorType::Unknown {
        return Err("Unknown executor type".to_owned());
    }
    if info.container.as_ref().is_some_and(|it| it.r#type() == container_info::Type::Docker) {
        return Err("Docker ContainerInfo is not supported on the executor".to_owned());
    }
    Ok(())
}

fn minimum_resources(info: &ExecutorInfo, resources: &Resources) -> Result<(), String> {
    let id = &info.executor_id;
    let format_amount = |amount: Option<f64>, unit: &str| {
        amount.map_or_else(|| "None".to_owned(), |amount| format!("{amount}{unit}"))
    };
    let cpus = resources.cpus();
    if cpus.is_none_or(|cpus| cpus < CPUS_MIN) {
        return Err(format!(
            "Executor '{id}' uses less CPUs ({}) than the minimum required ({CPUS_MIN})",
            format_amount(cpus, "")
        ));
    }
    let mem = resources.mem();
    if mem.is_none_or(|mem| mem < MEM_MIN) {
        return Err(format!(
            "Executor '{id}' uses less memory ({}) than the minimum required ({MEM_MIN}MB)",
            format_amount(mem, "MB")
        ));
    }
    if resources.disk().is_none() {
        return Err(format!("Executor '{id}' uses no disk"));
    }
    Ok(())
}

fn combined_resources(requirements: &Requirements) -> Result<(), String> {
    let total = requirements.tasks.iter().sum::<Resources>() + &requirements.executor;
    with_context(
        resource::unique_persistence_ids(&total),
        "Task group and executor use duplicate persistence ID",
    )?;
    with_context(
        resource::not_mixed_with_revocable(&total),
        "Task group and executor mix revocable and non-revocable resources",
    )?;
    let parts: Vec<&Resources> = requirements.tasks.iter().chain([&requirements.executor]).collect();
    if resource::overlap(&parts) {
        let tasks: Vec<_> = requirements.tasks.iter().map(ToString::to_string).collect();
        return Err(format!(
            "There are overlapping resources in the task group's task resources [ {} ] and/or executor \
             resources {}",
            tasks.join(", "),
            requirements.executor
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
