//! Validation of the tasks in a LAUNCH operation.

use mesos_api::v1::TaskInfo;
use mesos_api::v1::executor_info::Type as ExecutorType;
use mesos_resources::ResourceLimits;
use mesos_resources::Resources;

use super::agent_support;
use super::{ValidationResult, check, command, container, executor, id, resource, with_context};
use crate::agents::agent::Agent;
use crate::frameworks::framework::Framework;

/// The resources that a valid task requires.
#[derive(Clone, PartialEq, Debug)]
pub struct Requirements {
    /// The task's own resources.
    pub task: Resources,
    /// The executor's resources.
    pub executor: Resources,
    /// Whether the executor is not yet running on the agent.
    pub launches_executor: bool,
}

impl Requirements {
    /// Returns the resources that the launch consumes from the offer.
    #[must_use]
    pub fn total(&self) -> Resources {
        if self.launches_executor { &self.task + &self.executor } else { self.task.clone() }
    }
}

/// Validates a task to be launched on an agent from the available resources.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn launch(
    task: &TaskInfo,
    framework: &Framework,
    agent: &Agent,
    available: &Resources,
) -> Result<Requirements, String> {
    let resources = without_executor(task, framework, agent)?;
    if task.executor.is_some() == task.command.is_some() {
        return Err(
            "Task should have at least one (but not both) of CommandInfo or ExecutorInfo present".to_owned()
        );
    }
    let mut requirements =
        Requirements { task: resources, executor: Resources::new(), launches_executor: false };
    if let Some(info) = &task.executor {
        requirements.executor = executor::for_launch(info, framework, agent)?;
        if info.r#type.is_some() && info.r#type() != ExecutorType::Custom {
            return Err("'ExecutorInfo.type' must be 'CUSTOM'".to_owned());
        }
        if info.command.is_none() {
            return Err("'ExecutorInfo.command' must be set".to_owned());
        }
        if requirements.executor.iter().any(|resource| resource.is_shared()) {
            return Err(format!(
                "Executor resources {} should not contain any shared resources",
                requirements.executor
            ));
        }
        requirements.launches_executor = agent.executor(&framework.id, &info.executor_id).is_none();
    }
    with_executor(&requirements)?;
    let total = requirements.total();
    if !available.contains(&total) {
        return Err(format!(
            "Total resources {total} required by task and its executor is more than available {available}"
        ));
    }
    Ok(requirements)
}

/// Validates the combined resources of a task and its executor, whether or not the executor is new.
fn with_executor(requirements: &Requirements) -> ValidationResult {
    if requirements.executor.is_empty() {
        return Ok(()); // The task's own resources are already validated.
    }
    if resource::overlap(&[&requirements.task, &requirements.executor]) {
        return Err(format!(
            "There are overlapping resources in the task resources {} and executor resources {}",
            requirements.task, requirements.executor
        ));
    }
    let total = &requirements.task + &requirements.executor;
    with_context(
        resource::unique_persistence_ids(&total),
        "Task and its executor use duplicate persistence ID",
    )?;
    with_context(
        resource::not_mixed_with_revocable(&total),
        "Task and its executor mix revocable and non-revocable resources",
    )
}

/// Validates a task without its executor, and returns its resources.
///
/// # Errors
///
/// Returns a description of the violated rule.
pub fn without_executor(task: &TaskInfo, framework: &Framework, agent: &Agent) -> Result<Resources, String> {
    id::id(&task.task_id.value)?;
    unique(task, framework)?;
    if task.agent_id != agent.id {
        return Err(format!(
            "Task uses invalid agent {} while agent {} is expected",
            task.agent_id, agent.id
        ));
    }
    let grace = task.kill_policy.as_ref().and_then(|policy| policy.grace_period.as_ref());
    if grace.is_some_and(|grace| grace.nanoseconds < 0) {
        return Err("Task's 'kill_policy.grace_period' must be non-negative".to_owned());
    }
    if let Some(info) = &task.check {
        with_context(check::check(info), "Task uses invalid check")?;
    }
    if let Some(info) = &task.health_check {
        with_context(check::health_check(info), "Task uses invalid health check")?;
    }
    if task.max_completion_time.is_some_and(|time| time.nanoseconds < 0) {
        return Err("Task's 'max_completion_time' must be non-negative".to_owned());
    }
    agent_support::task(task, agent)?;
    let resources = own_resources(task)?;
    ResourceLimits::validate(&task.limits, &resources)?;
    if let Some(info) = &task.command {
        with_context(command::command(info), "Task's `CommandInfo` is invalid")?;
    }
    if let Some(info) = &task.container {
        with_context(container::container(info), "Task's `ContainerInfo` is invalid")?;
    }
    Ok(resources)
}

fn unique(task: &TaskInfo, framework: &Framework) -> ValidationResult {
    if framework.tasks.contains_key(&task.task_id) {
        return Err(format!("Task has duplicate ID: {}", task.task_id));
    }
    if framework.unreachable_tasks.contains(&task.task_id) {
        return Err(format!("Task reuses the ID of an unreachable task: {}", task.task_id));
    }
    Ok(())
}

fn own_resources(task: &TaskInfo) -> Result<Resources, String> {
    if task.resources.is_empty() {
        return Err("Task uses no resources".to_owned());
    }
    let resources = resource::resources(&task.resources)
        .map_err(|error| format!("Task uses invalid resources: {error}"))?;
    if resources.is_empty() {
        return Err("Task uses no resources".to_owned()); // All amounts are zero.
    }
    with_context(resource::unique_persistence_ids(&resources), "Task uses duplicate persistence ID")?;
    with_context(resource::allocated_to_one_role(&resources), "Invalid task resources")?;
    with_context(
        resource::not_mixed_with_revocable(&resources),
        "Task mixes revocable and non-revocable resources",
    )?;
    Ok(resources)
}

#[cfg(test)]
mod tests;
