//! Launching tasks and task groups from accepted offers.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_api::internal::{ResourceVersionUuid, RunTaskGroupMessage, RunTaskMessage};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ExecutorInfo, FrameworkId, Task as TaskProto, TaskGroupInfo, TaskInfo, TaskState, Uuid};
use mesos_resources::{Conversion, Resources, format};

use crate::agents::agent::Agent;
use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::offers::acceptance::{PlannedTask, Remaining};
use crate::step::Step;
use crate::support::wire::pid_or_none;
use crate::tasks::task::Task;
use crate::validation;

/// Builds the `Task` message for a task that has no status updates yet.
pub(crate) fn task_proto(task: &TaskInfo, framework: &FrameworkId) -> TaskProto {
    let user = |command: &Option<mesos_api::v1::CommandInfo>| {
        command.as_ref().and_then(|command| command.user.clone())
    };
    TaskProto {
        name: task.name.clone(),
        task_id: task.task_id.clone(),
        framework_id: framework.clone(),
        executor_id: task.executor.as_ref().map(|executor| executor.executor_id.clone()),
        agent_id: task.agent_id.clone(),
        state: TaskState::TaskStaging as i32,
        resources: task.resources.clone(),
        labels: task.labels.clone(),
        discovery: task.discovery.clone(),
        container: task.container.as_ref().map(mesos_api::redact::container),
        user: user(&task.command)
            .or_else(|| task.executor.as_ref().and_then(|executor| user(&executor.command))),
        health_check: task.health_check.as_ref().map(mesos_api::redact::health_check),
        kill_policy: task.kill_policy,
        limits: task.limits.clone(),
        ..TaskProto::default()
    }
}

/// Returns the user that a task would run as.
fn user_of<'a>(task: &'a TaskInfo, default: &'a str) -> &'a str {
    let own = task.command.as_ref().and_then(|command| command.user.as_deref());
    let executor = task.executor.as_ref().and_then(|executor| executor.command.as_ref());
    own.or_else(|| executor.and_then(|command| command.user.as_deref())).unwrap_or(default)
}

/// Describes what else may have been denied: the image, by an authorizer module, or its user.
fn image_hints(task: &TaskInfo) -> String {
    image_name_hint(task) + &image_user_hint(task)
}

fn image_name_hint(task: &TaskInfo) -> String {
    let of_executor = task.executor.as_ref().and_then(|executor| executor.container.as_ref());
    let Some(container) = task.container.as_ref().or(of_executor) else { return String::new() };
    let object = mesos_access::Object::default().with_container_info(container.clone());
    object.images().first().map(|name| format!(" with image '{name}'")).unwrap_or_default()
}

fn image_user_hint(task: &TaskInfo) -> String {
    match mesos_access::users::of_images(task).next().as_deref() {
        None => String::new(),
        Some("root") => ", or as the user that its image selects, which needs run_tasks for 'root'; name a user to override it".to_owned(),
        Some(user) => format!(", or as '{user}' in its image"),
    }
}

/// Returns the agent's resource versions as known to the master.
fn resource_versions(agent: &Agent) -> Vec<ResourceVersionUuid> {
    let of = |resource_provider_id, uuid: &Vec<u8>| ResourceVersionUuid {
        resource_provider_id,
        uuid: Uuid { value: uuid.clone() },
    };
    let own = agent.resource_version.iter().map(|uuid| of(None, uuid));
    let providers = agent.resource_providers.iter().map(|(id, (_, uuid))| of(Some(id.clone()), uuid));
    own.chain(providers).collect()
}

impl Cluster {
    /// Launches one task of a LAUNCH operation, independently of the other tasks.
    pub(crate) fn launch(
        &mut self,
        remaining: &mut Remaining,
        mut planned: PlannedTask,
        allowed: bool,
        cx: &mut Step<'_>,
    ) {
        let id = remaining.framework.clone();
        let pending = self.remove_pending(&id, &remaining.agent, &planned);
        let task = Arc::clone(&planned.info);
        if planned.listed && !pending {
            return; // Killed during authorization. The scheduler has been notified.
        }
        let Some(framework) = self.framework(&id) else { return };
        if !allowed {
            let user = user_of(&task, &framework.info.user);
            let error = format!("Not authorized to launch as user '{user}'{}", image_hints(&task));
            self.fail_task(&id, &task, Reason::TaskUnauthorized, &error, cx);
            return;
        }
        let Some(agent) = self.agent(&remaining.agent) else { return };
        // More tasks may use a shared resource than there are offered copies.
        let available = remaining.resources.non_shared() + &remaining.shared;
        let validated = if planned.listed {
            self.check_mappings(std::iter::once(&*task), task.executor.as_ref())
                .and_then(|()| validation::task::launch(&task, framework, agent, &available))
        } else {
            Err(format!("Task has duplicate ID: {}", task.task_id))
        };
        let requirements = match validated {
            Ok(requirements) => requirements,
            Err(error) => {
                self.fail_task(&id, &task, Reason::TaskInvalid, &error, cx);
                return;
            }
        };
        self.cap_limits(std::slice::from_mut(&mut planned), std::slice::from_ref(&requirements.task));
        let task = planned.info;
        let consumed = requirements.total();
        let additional = consumed.shared() - &remaining.resources.shared();
        if !additional.is_empty() {
            remaining.conversions.push(Conversion::new(Resources::new(), additional));
        }
        remaining.resources -= &consumed;
        let message = self.run_task_message(&remaining.framework, &remaining.agent, &task);
        if let (true, Some(executor)) = (requirements.launches_executor, &task.executor) {
            self.add_executor(&id, &remaining.agent, Arc::new(executor.clone()), &requirements.executor);
        }
        self.unconfirmed_destroys.task_sent(&remaining.agent, &id, &task.task_id);
        self.add_task(Task::new(task_proto(&task, &id), requirements.task), cx);
        if let (Some(to), Some(message)) = (self.connected_agent(&remaining.agent), message) {
            cx.send(to, ToAgent::RunTask(Box::new(message)));
        }
    }

    fn run_task_message(
        &self,
        framework: &FrameworkId,
        agent: &mesos_api::v1::AgentId,
        task: &TaskInfo,
    ) -> Option<RunTaskMessage> {
        let framework = self.framework(framework)?;
        let agent = self.agent(agent)?;
        let mut task = task.clone();
        if !agent.capabilities.reservation_refinement {
            // This cannot fail, because such an agent has no refined reservations.
            let _ = format::downgrade_all(&mut task);
        }
        let is_new = |executor: &ExecutorInfo| agent.executor(&framework.id, &executor.executor_id).is_none();
        Some(RunTaskMessage {
            launch_executor: task.executor.as_ref().map(is_new),
            framework_id: None,
            framework: (*framework.info).clone(),
            task,
            resource_version_uuids: resource_versions(agent),
            pid: Some(pid_or_none(framework.pid())),
        })
    }

    /// Launches a task group atomically.
    pub(crate) fn launch_group(
        &mut self,
        remaining: &mut Remaining,
        executor: ExecutorInfo,
        mut tasks: Vec<PlannedTask>,
        allowed: &[bool],
        cx: &mut Step<'_>,
    ) {
        let id = remaining.framework.clone();
        let mut killed = BTreeSet::new();
        for task in &tasks {
            let pending = self.remove_pending(&id, &remaining.agent, task);
            if task.listed && !pending {
                killed.insert(task.info.task_id.clone());
            }
        }
        let alive = || tasks.iter().filter(|task| !killed.contains(&task.info.task_id));
        let requirements = match self.check_group(remaining, &executor, &tasks, allowed) {
            Ok(requirements) => requirements,
            Err((reason, error)) => {
                for task in alive() {
                    self.fail_task(&id, &task.info, reason, &error, cx);
                }
                return;
            }
        };
        if !killed.is_empty() {
            let message = "A task within the task group was killed before delivery to the agent";
            for task in alive() {
                let reason = Reason::TaskKilledDuringLaunch;
                self.report_unlaunched_task(&id, &task.info, TaskState::TaskKilled, reason, message, cx);
            }
            return;
        }
        self.cap_limits(&mut tasks, &requirements.tasks);
        remaining.resources -= &requirements.total();
        let message = self.run_group_message(remaining, &executor, &tasks);
        if requirements.launches_executor {
            self.add_executor(&id, &remaining.agent, Arc::new(executor), &requirements.executor);
        }
        for (task, resources) in tasks.iter().zip(requirements.tasks) {
            self.unconfirmed_destroys.task_sent(&remaining.agent, &id, &task.info.task_id);
            self.add_task(Task::new(task_proto(&task.info, &id), resources), cx);
        }
        if let (Some(to), Some(message)) = (self.connected_agent(&remaining.agent), message) {
            cx.send(to, ToAgent::RunTaskGroup(Box::new(message)));
        }
    }

    fn check_group(
        &self,
        remaining: &Remaining,
        executor: &ExecutorInfo,
        tasks: &[PlannedTask],
        allowed: &[bool],
    ) -> Result<validation::group::Requirements, (Reason, String)> {
        let gone = || (Reason::TaskGroupInvalid, "The framework or the agent has been removed".to_owned());
        let framework = self.framework(&remaining.framework).ok_or_else(gone)?;
        let agent = self.agent(&remaining.agent).ok_or_else(gone)?;
        if let Some((task, _)) = tasks.iter().zip(allowed).find(|(_, allowed)| !**allowed) {
            let own = task.info.command.as_ref().and_then(|command| command.user.as_deref());
            return Err((
                Reason::TaskGroupUnauthorized,
                format!(
                    "Task '{}' is not authorized to launch as user '{}'{}",
                    task.info.task_id,
                    own.unwrap_or(&framework.info.user),
                    image_hints(&task.info)
                ),
            ));
        }
        let invalid = |error: String| (Reason::TaskGroupInvalid, error);
        if tasks.is_empty() {
            return Err(invalid("The task group has no tasks".to_owned()));
        }
        if let Some(twice) = tasks.iter().find(|task| !task.listed) {
            let id = &twice.info.task_id;
            return Err(invalid(format!("Task '{id}' is invalid: Task has duplicate ID: {id}")));
        }
        let infos = tasks.iter().map(|task| &*task.info);
        self.check_mappings(infos.clone(), Some(executor)).map_err(invalid)?;
        validation::group::launch(infos, executor, framework, agent, &remaining.resources).map_err(invalid)
    }

    fn run_group_message(
        &self,
        remaining: &Remaining,
        executor: &ExecutorInfo,
        tasks: &[PlannedTask],
    ) -> Option<RunTaskGroupMessage> {
        let framework = self.framework(&remaining.framework)?;
        let agent = self.agent(&remaining.agent)?;
        let mut executor = executor.clone();
        let mut task_group = TaskGroupInfo { tasks: tasks.iter().map(|task| (*task.info).clone()).collect() };
        if !agent.capabilities.reservation_refinement {
            // This cannot fail, because such an agent has no refined reservations.
            let _ = format::downgrade_all(&mut executor);
            let _ = format::downgrade_all(&mut task_group);
        }
        Some(RunTaskGroupMessage {
            launch_executor: Some(agent.executor(&framework.id, &executor.executor_id).is_none()),
            framework: (*framework.info).clone(),
            executor,
            task_group,
            resource_version_uuids: resource_versions(agent),
        })
    }
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::CommandInfo;

    use super::*;

    #[test]
    fn task_user_takes_precedence_over_executor_user() {
        let as_user =
            |user: &str| Some(CommandInfo { user: Some(user.to_owned()), ..CommandInfo::default() });
        let mut task = TaskInfo::default();
        assert_eq!(user_of(&task, "f"), "f");
        task.executor = Some(ExecutorInfo { command: as_user("e"), ..ExecutorInfo::default() });
        assert_eq!(user_of(&task, "f"), "e");
        assert_eq!(task_proto(&task, &"f".into()).user.as_deref(), Some("e"));
        task.command = as_user("t");
        assert_eq!(user_of(&task, "f"), "t");
        assert_eq!(task_proto(&task, &"f".into()).user.as_deref(), Some("t"));
    }

    #[test]
    fn task_starts_in_staging() {
        let task = TaskInfo { task_id: "t".into(), agent_id: "a".into(), ..TaskInfo::default() };
        let proto = task_proto(&task, &"f".into());
        assert_eq!(proto.state(), TaskState::TaskStaging);
        assert!(proto.statuses.is_empty());
    }
}
