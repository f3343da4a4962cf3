//! The executor lifecycle: subscription, task delivery and termination.

use std::time::Duration;

use mesos_api::internal::StatusUpdate;
use mesos_api::v1::{
    ExecutorId, FrameworkId, TaskGroupInfo, TaskId, TaskInfo, TaskState, TaskStatus, container_info,
    executor, task_status::Reason,
};
use stout::{Time, duration};

use crate::environment::shutdown_grace_period;
use crate::events::{Count, Effect, Input, LaunchError, PrepareError, RunKey, Subscription, Termination};
use crate::launch::run_id;
use crate::model::{Executor, ExecutorState, Link, new_task};
use crate::terminal_status::TerminalStatus;
use crate::updates::{CheckpointPolicy, StatusDetails};
use crate::workload::key_of;
use crate::{File, LateExecutors, Phase, Workload, records};

impl Workload {
    /// Returns the checkpoint of an executor's connection, if one must be written before
    /// [`Input::Subscribe`].
    pub fn subscription_file(
        &self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        link: &Link,
    ) -> Option<File> {
        let executor = self.executor(framework, executor).filter(|executor| executor.checkpoint)?;
        let same = match (&executor.link, link) {
            (Link::Http(_) | Link::AwaitingHttp, Link::Http(_)) => true,
            (known, link) => known == link,
        };
        let agent = self.agent_id().value;
        if same { None } else { records::link(&self.layout, run_id(&agent, &key_of(executor)), link) }
    }

    pub(crate) fn subscribe(
        &mut self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        link: Link,
        kind: Subscription,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        if let Err(why) = self.may_subscribe(framework, executor, &kind) {
            let Some(why) = why else { return };
            let id = &executor.value;
            out.push(Effect::Log(format!(
                "shutting down executor '{id}' of framework {}: {why}",
                framework.value
            )));
            out.push(send(framework, executor, &link, shutdown_event()));
            out.push(Effect::Close(link));
            return;
        }
        let Some(found) = self.executor_mut(framework, &executor.value) else { return };
        let previous = std::mem::replace(&mut found.link, link.clone());
        if matches!(previous, Link::Http(_)) {
            out.push(Effect::Close(previous));
        }
        found.state = ExecutorState::Running;
        if let (Subscription::Reregister { .. }, Link::Pid(pid)) = (&kind, &link) {
            out.push(Effect::Reregistered { pid: pid.clone() });
        }
        let is_reregistration = matches!(kind, Subscription::Reregister { .. });
        let (tasks, updates) = self.unacknowledged(framework, kind, now);
        self.drop_unknown_tasks(framework, executor, &tasks, &updates, now, out);
        for update in updates {
            self.executor_update(update, executor, out);
        }
        let Some(found) = self.executor_mut(framework, &executor.value) else { return };
        // A built-in executor would wait for its tasks forever.
        if !found.was_sent_a_task() && found.queued.is_empty() {
            out.push(Effect::Log(format!(
                "shutting down executor '{}' of framework {}: its tasks were killed before delivery",
                executor.value, framework.value
            )));
            self.stop_executor(framework, &executor.value, out);
            return;
        }
        let resources = found.allocated().to_protos();
        let tasks = found.queued.iter().map(|task| task.task_id.clone()).collect();
        let run = key_of(found);
        if !is_reregistration {
            self.send_subscribed(framework, executor, &link, out);
        }
        self.send_pending_kills(&run, now, out);
        out.push(Effect::Prepare { run, files: Vec::new(), resources, tasks });
    }

    /// Checks whether an executor may subscribe. `Err(Some(reason))` means that it must shut down;
    /// `Err(None)` means a duplicate reregistration, which is ignored.
    fn may_subscribe(
        &self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        kind: &Subscription,
    ) -> Result<(), Option<&'static str>> {
        if self.phase == Phase::Terminating {
            return Err(Some("the agent is terminating"));
        }
        if self.phase == Phase::Recovering && matches!(kind, Subscription::Register) {
            return Err(Some("the agent is still recovering"));
        }
        let Some(found) = self.framework(framework) else { return Err(Some("the framework is unknown")) };
        if found.terminating {
            return Err(Some("the framework is terminating"));
        }
        let Some(found) = found.executors.get(&executor.value) else {
            return Err(Some("the executor is unknown"));
        };
        match (found.state, kind) {
            (ExecutorState::Registering, _) | (ExecutorState::Running, Subscription::Subscribe { .. }) => {
                Ok(())
            }
            // A late executor responds to the request of each agent restart that it has missed.
            (ExecutorState::Running, Subscription::Reregister { .. })
                if self.options.reregistration_retry_interval.is_some()
                    || self.options.late_executors == LateExecutors::Keep =>
            {
                Err(None)
            }
            (ExecutorState::Running, _) => Err(Some("it is already registered")),
            (ExecutorState::Terminating, _) => Err(Some("it is terminating")),
            (ExecutorState::Terminated, _) => Err(Some("it has terminated")),
        }
    }

    /// Returns the executor's unacknowledged tasks and updates, which the agent may not know about.
    fn unacknowledged(
        &self,
        framework: &FrameworkId,
        kind: Subscription,
        now: Time,
    ) -> (Vec<TaskInfo>, Vec<StatusUpdate>) {
        match kind {
            Subscription::Register => (Vec::new(), Vec::new()),
            Subscription::Reregister { tasks, updates } => (tasks, updates),
            Subscription::Subscribe { tasks, updates } => {
                let updates = updates.into_iter().map(|status| self.wrap_status(framework, status, now));
                (tasks, updates.collect())
            }
        }
    }

    /// Wraps a task status from an HTTP executor in a status update.
    pub fn wrap_status(&self, framework: &FrameworkId, mut status: TaskStatus, now: Time) -> StatusUpdate {
        status.agent_id.get_or_insert_with(|| self.agent_id());
        StatusUpdate {
            framework_id: framework.clone(),
            executor_id: status.executor_id.clone(),
            slave_id: self.info.id.clone(),
            timestamp: status.timestamp.unwrap_or(now.as_secs_f64()),
            uuid: status.uuid.clone(),
            status,
            latest_state: None,
        }
    }

    /// Drops staging tasks that never reached the executor because the agent restarted.
    fn drop_unknown_tasks(
        &mut self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        tasks: &[TaskInfo],
        updates: &[StatusUpdate],
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Some(found) = self.executor(framework, executor) else { return };
        let known = |id: &TaskId| {
            tasks.iter().any(|task| task.task_id == *id)
                || updates.iter().any(|update| update.status.task_id == *id)
        };
        let staging = found.launched.values().filter(|task| task.state() == TaskState::TaskStaging);
        let lost: Vec<TaskId> = staging.map(|task| task.task_id.clone()).filter(|id| !known(id)).collect();
        let state = self.lost_state(framework);
        for id in lost {
            let message = "Task launched during agent restart";
            let details = StatusDetails { state, reason: Reason::AgentRestarted, message };
            let update = self.agent_update(framework, Some(executor), &id, details, now);
            self.status_update(update, out);
        }
    }

    /// Sends the `SUBSCRIBED` event to an executor.
    fn send_subscribed(
        &self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        link: &Link,
        out: &mut Vec<Effect>,
    ) {
        let (Some(found), Some(run)) = (self.framework(framework), self.executor(framework, executor)) else {
            return;
        };
        let event = executor::Event::subscribed(executor::event::Subscribed {
            executor_info: run.info.clone(),
            framework_info: found.info.clone(),
            agent_info: self.info.clone(),
            container_id: Some(run.container_id.clone()),
        });
        out.push(send(framework, executor, link, event));
    }

    pub(crate) fn unsubscribed(&mut self, framework: &FrameworkId, executor: &ExecutorId, link: &Link) {
        if let Some(found) = self.executor_mut(framework, &executor.value)
            && found.link == *link
        {
            found.link = Link::AwaitingHttp;
        }
    }

    pub(crate) fn prepared(
        &mut self,
        key: &RunKey,
        tasks: &[TaskId],
        outcome: Result<(), PrepareError>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Err(error) = outcome else { return self.send_queued_tasks(key, tasks, out) };
        let has_running_tasks = self.run_mut(key).is_some_and(|executor| !executor.launched.is_empty());
        let mut message = error.to_string();
        message.replace_range(..1, "F");
        match error {
            // A restart would lose track of the tasks.
            PrepareError::Checkpoint(cause) => {
                let message = format!("Failed to checkpoint the task: {cause}");
                let cause = (Reason::ContainerLaunchFailed, message.as_str());
                self.drop_queued_tasks(key, tasks, cause, CheckpointPolicy::Never, now, out);
            }
            // The executor has only reconnected.
            PrepareError::Update(cause) if tasks.is_empty() => {
                out.push(Effect::Log(format!("container {} keeps its resources: {cause}", key.container)));
            }
            PrepareError::Update(_) if has_running_tasks => {
                // The tasks are on disk, and would return after a restart without their final updates.
                let cause = (Reason::ContainerUpdateFailed, message.as_str());
                self.drop_queued_tasks(key, tasks, cause, CheckpointPolicy::SameAsExecutor, now, out);
            }
            PrepareError::Update(_) | PrepareError::Shrink(_) => {
                let state = self.gone_state(&key.framework);
                let Some(executor) = self.run_mut(key) else { return };
                executor.pending_termination =
                    Some(Termination::by_agent(state, Reason::ContainerUpdateFailed, message));
                out.push(Effect::Destroy(key.container.clone()));
            }
        }
    }

    fn drop_queued_tasks(
        &mut self,
        key: &RunKey,
        tasks: &[TaskId],
        (reason, message): (Reason, &str),
        checkpoint: CheckpointPolicy,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let details = StatusDetails { state: self.lost_state(&key.framework), reason, message };
        for id in self.with_their_groups(key, tasks) {
            let update = self.agent_update(&key.framework, Some(&key.executor), &id, details, now);
            self.record_update(update, checkpoint, out);
        }
        self.stop_if_never_used(&key.framework, &key.executor.value, out);
    }

    /// Returns those of `tasks` that are still queued, plus the other members of their task groups.
    fn with_their_groups(&mut self, key: &RunKey, tasks: &[TaskId]) -> Vec<TaskId> {
        let Some(executor) = self.run_mut(key) else { return Vec::new() };
        let mut all: Vec<TaskId> = Vec::new();
        for id in tasks.iter().filter(|id| executor.is_queued(&id.value)) {
            let group = executor.queued_group(&id.value).map(<[String]>::to_vec);
            for member in group.unwrap_or_else(|| vec![id.value.clone()]) {
                if !all.iter().any(|known| known.value == member) {
                    all.push(TaskId { value: member });
                }
            }
        }
        all
    }

    /// Sends queued tasks to their executor, except those that were killed in the meantime.
    fn send_queued_tasks(&mut self, key: &RunKey, tasks: &[TaskId], out: &mut Vec<Effect>) {
        if self.framework(&key.framework).is_none_or(|framework| framework.terminating) {
            return;
        }
        let Some(executor) = self.run_mut(key) else { return };
        // A disconnected executor receives its tasks when it resubscribes.
        if !executor.is_connected() {
            return;
        }
        let link = executor.link.clone();
        for id in tasks {
            if let Some(group) = executor.queued_group(&id.value).map(<[String]>::to_vec) {
                let members = group.iter().filter_map(|member| executor.dequeue(member)).collect();
                out.push(send(&key.framework, &key.executor, &link, launch_group_event(executor, members)));
            } else if let Some(task) = executor.dequeue(&id.value) {
                out.push(send(&key.framework, &key.executor, &link, launch_event(executor, task)));
            }
        }
    }

    pub(crate) fn launched(&mut self, key: &RunKey, outcome: Result<(), LaunchError>, out: &mut Vec<Effect>) {
        let Err(error) = outcome else {
            if let Some(framework) = self.framework_mut(&key.framework) {
                framework.checkpointed = framework.checkpoint();
            }
            let terminating = self.framework(&key.framework).is_none_or(|framework| framework.terminating);
            let state = self.run_mut(key).map(|executor| executor.state);
            // The executor was shut down before it could receive the shutdown event.
            if terminating || state.is_none_or(|state| state == ExecutorState::Terminating) {
                out.push(Effect::Destroy(key.container.clone()));
            }
            return;
        };
        out.push(Effect::Count(Count::LaunchError));
        out.push(Effect::Log(format!(
            "container {} of executor '{}' of framework {} failed to start: {error}",
            key.container.value, key.executor.value, key.framework.value
        )));
        out.push(Effect::Destroy(key.container.clone()));
        if let Some(executor) = self.run_mut(key) {
            // The run is not on disk, so nothing more can be checkpointed for it. The master will reconcile
            // it.
            executor.checkpoint &= !matches!(error, LaunchError::Checkpoint(_));
            // A container that was destroyed before it started already has a termination reason.
            let message = format!("Failed to launch container: {error}");
            executor.pending_termination.get_or_insert(Termination::by_agent(
                TaskState::TaskFailed,
                Reason::ContainerLaunchFailed,
                message,
            ));
        }
    }

    pub(crate) fn terminated(
        &mut self,
        key: &RunKey,
        termination: Result<Option<Termination>, String>,
        now: Time,
        out: &mut Vec<Effect>,
    ) {
        let Some(executor) = self.run_mut(key) else { return };
        if executor.state == ExecutorState::Terminated {
            return;
        }
        executor.state = ExecutorState::Terminated;
        let live = executor.launched.values().filter(|task| !task.state().is_terminal());
        let mut tasks: Vec<TaskId> = live.map(|task| task.task_id.clone()).collect();
        tasks.extend(executor.queued.iter().map(|task| task.task_id.clone()));
        let for_command_task = executor.for_command_task;
        let killed = executor.take_completed_kills();
        let end = TerminalStatus::new(&termination, executor.pending_termination.as_ref());
        let end = end.unwrap_or_else(|| TerminalStatus::never_ran(self.lost_state(&key.framework)));
        out.push(Effect::Count(Count::ExecutorTerminated));
        let terminating = self.framework(&key.framework).is_none_or(|framework| framework.terminating);
        if !terminating {
            for id in &tasks {
                let mut update = self.terminal_update(key, id, &end, now);
                if killed.contains_key(&id.value) {
                    update.status.set_state(TaskState::TaskKilled);
                }
                self.status_update(update, out);
            }
        }
        if !for_command_task {
            let status = termination.ok().flatten().and_then(|termination| termination.status).unwrap_or(-1);
            let (framework, executor) = (key.framework.clone(), key.executor.clone());
            out.push(Effect::Exited { framework, executor, status });
        }
        let incomplete = self.run_mut(key).is_some_and(|executor| executor.has_incomplete_tasks());
        if self.phase == Phase::Terminating || terminating || !incomplete {
            self.remove_executor(&key.framework, &key.executor.value, out);
        }
        self.remove_framework_if_idle(&key.framework, out);
    }

    fn terminal_update(
        &mut self,
        key: &RunKey,
        task: &TaskId,
        end: &TerminalStatus,
        now: Time,
    ) -> StatusUpdate {
        let (framework, executor) = (&key.framework, Some(&key.executor));
        let details = StatusDetails { state: end.state, reason: end.reason, message: &end.message };
        let mut update = self.agent_update(framework, executor, task, details, now);
        update.status.limitation = end.limitation.clone();
        update
    }

    pub(crate) fn shutdown_executor(
        &mut self,
        framework: &FrameworkId,
        executor: &ExecutorId,
        out: &mut Vec<Effect>,
    ) {
        let terminating = self.framework(framework).is_none_or(|framework| framework.terminating);
        if matches!(self.phase, Phase::Recovering | Phase::Disconnected) || terminating {
            return;
        }
        self.stop_executor(framework, &executor.value, out);
    }

    /// Asks an executor to shut down, and destroys its container if the grace period expires.
    pub(crate) fn stop_executor(&mut self, framework: &FrameworkId, executor: &str, out: &mut Vec<Effect>) {
        let default = self.options.shutdown_grace_period;
        let Some(executor) = self.executor_mut(framework, executor) else { return };
        if !matches!(executor.state, ExecutorState::Registering | ExecutorState::Running) {
            return;
        }
        executor.state = ExecutorState::Terminating;
        let wait = shutdown_grace_period(default, &executor.info);
        let (key, link) = (key_of(executor), executor.link.clone());
        out.push(send(framework, &key.executor, &link, shutdown_event()));
        out.push(Effect::After(wait, Box::new(Input::ShutdownTimeout(key))));
    }

    /// Shuts down an executor whose tasks were all killed before delivery.
    pub(crate) fn stop_if_never_used(
        &mut self,
        framework: &FrameworkId,
        executor: &str,
        out: &mut Vec<Effect>,
    ) {
        let Some(found) = self.executor_mut(framework, executor) else { return };
        if found.state == ExecutorState::Running && !found.was_sent_a_task() && found.queued.is_empty() {
            self.stop_executor(framework, executor, out);
        }
    }

    pub(crate) fn shutdown_timeout(&mut self, key: &RunKey, out: &mut Vec<Effect>) {
        if self.run_mut(key).is_some_and(|executor| executor.state == ExecutorState::Terminating) {
            out.push(Effect::Destroy(key.container.clone()));
        }
    }

    /// Returns how long a new executor has to register, after the last download of its container.
    pub(crate) fn registration_timeout(&self, executor: &Executor) -> Duration {
        let container = executor.info.container.as_ref().or(self.options.default_container_info.as_ref());
        let is_docker = container.is_some_and(|info| info.r#type() == container_info::Type::Docker);
        match is_docker && !executor.for_command_task {
            true => self.options.registration_timeout.saturating_add(self.options.docker_pull_timeout),
            false => self.options.registration_timeout,
        }
    }

    fn unregistered_executor(&self, key: &RunKey) -> Option<&Executor> {
        let framework = self.framework(&key.framework).filter(|framework| !framework.terminating)?;
        let executor = framework.executors.get(&key.executor.value)?;
        let is_awaited =
            executor.container_id == key.container && executor.state == ExecutorState::Registering;
        is_awaited.then_some(executor.as_ref())
    }

    pub(crate) fn registration_due(&self, key: RunKey, out: &mut Vec<Effect>) {
        if self.unregistered_executor(&key).is_some() {
            out.push(Effect::InspectDownloads(key));
        }
    }

    /// Destroys an executor that has not registered, unless its tasks have waited for a download within the
    /// timeout. A download has its own limit, which applies when it stalls.
    pub(crate) fn downloads_inspected(
        &mut self,
        key: RunKey,
        since_download: Option<Duration>,
        out: &mut Vec<Effect>,
    ) {
        let Some(executor) = self.unregistered_executor(&key) else { return };
        let timeout = self.registration_timeout(executor);
        let remaining = since_download.map_or(Duration::ZERO, |since| timeout.saturating_sub(since));
        if !remaining.is_zero() && !executor.queued.is_empty() {
            out.push(Effect::After(remaining, Box::new(Input::RegistrationDue(key))));
            return;
        }
        let Some(executor) = self.run_mut(&key) else { return };
        executor.state = ExecutorState::Terminating;
        let message = format!("Executor did not register within {}", duration::format(timeout));
        executor.pending_termination =
            Some(Termination::by_agent(TaskState::TaskFailed, Reason::ExecutorRegistrationTimeout, message));
        out.push(Effect::Destroy(key.container));
    }
}

pub(crate) fn send(
    framework: &FrameworkId,
    executor: &ExecutorId,
    link: &Link,
    event: executor::Event,
) -> Effect {
    Effect::Send {
        framework: framework.clone(),
        executor: executor.clone(),
        link: link.clone(),
        event: Box::new(event),
    }
}

fn shutdown_event() -> executor::Event {
    executor::Event::shutdown()
}

fn launch_event(executor: &mut Executor, task: TaskInfo) -> executor::Event {
    record_launched(executor, &task);
    executor::Event::launch(executor::event::Launch { task })
}

fn launch_group_event(executor: &mut Executor, tasks: Vec<TaskInfo>) -> executor::Event {
    tasks.iter().for_each(|task| record_launched(executor, task));
    executor::Event::launch_group(executor::event::LaunchGroup { task_group: TaskGroupInfo { tasks } })
}

fn record_launched(executor: &mut Executor, task: &TaskInfo) {
    let record = new_task(task, TaskState::TaskStaging, &executor.framework_id);
    executor.launched.insert(task.task_id.value.clone(), record);
}
