//! Executes the effects that the model emits.

use std::path::PathBuf;

use libprocess::{Context, Future, Upid};
use mesos_access::{Action, Object, Subject};
use mesos_api::internal::{
    ExecutorReregisteredMessage, ExecutorToFrameworkMessage, ExitedExecutorMessage, ReconnectExecutorMessage,
    StatusUpdate,
};
use mesos_api::v1::{ContainerId, ExecutorId, FrameworkId, FrameworkInfo, TaskInfo, executor};
use mesos_daemon::security::gate::Gate;
use mesos_workload::{Effect, File, Input, Link, PrepareError, Refusal, Shrink};
use stout::error::chain;
use tracing::{error, info, warn};

use crate::checkpoints::WRITE_WAIT_MAX;
use crate::disk::{self, ResourceSync};
use crate::process::AgentProcess;
use crate::runs::{RunJob, is_unknown};

impl AgentProcess {
    pub(crate) fn perform(&mut self, cx: &mut Context<Self>, effect: Effect) {
        match effect {
            Effect::Authorize { framework, launch, tasks, keep } => {
                self.authorize_launch(cx, *framework, launch, tasks, keep);
            }
            Effect::Launch(launch) => self.begin_run_job(cx, RunJob::Launch(launch)),
            Effect::Prepare { run, files, resources, tasks } => {
                self.begin_run_job(cx, RunJob::Prepare { run, files, resources: Some(resources), tasks });
            }
            Effect::Checkpoint { run, files, tasks } => {
                self.begin_run_job(cx, RunJob::Prepare { run, files, resources: None, tasks });
            }
            Effect::CheckpointFramework(files) => {
                files.into_iter().for_each(|file| drop(self.checkpoints.store(file)));
            }
            Effect::Destroy(container) => self.destroy(cx, &container),
            Effect::InspectDownloads(run) => self.inspect_downloads(cx, run),
            Effect::Watch(run) => self.watch(cx, run),
            Effect::Send { framework, executor, link, event } => {
                self.send_event(cx, &framework, &executor, &link, &event);
            }
            Effect::Close(link) => self.close(&link),
            Effect::Reregistered { pid } => {
                let info = self.workload.info().clone();
                let slave_id = info.id.clone().unwrap_or_default();
                send_to(cx, &pid, &ExecutorReregisteredMessage { slave_id, slave_info: info });
            }
            Effect::Reconnect { pid } => self.reconnect_executor(cx, pid),
            Effect::Annotate { update, executor, container } => {
                self.begin_annotation(cx, *update, executor, container);
            }
            Effect::Update { update, file, shrink } => self.submit_update(cx, *update, file, shrink),
            Effect::ResumeUpdates(framework) => self.updates.resume_framework(framework),
            Effect::CloseStreams(framework) => self.updates.remove_framework(framework),
            Effect::Exited { framework, executor, status } => {
                let slave_id = self.workload.info().id.clone().unwrap_or_default();
                let (framework_id, executor_id) = (framework, executor);
                self.send_to_master(
                    cx,
                    &ExitedExecutorMessage { slave_id, framework_id, executor_id, status },
                );
            }
            Effect::ToFramework { framework, executor, data, pid } => {
                let slave_id = self.workload.info().id.clone().unwrap_or_default();
                let (framework_id, executor_id) = (framework, executor);
                let message = ExecutorToFrameworkMessage { slave_id, framework_id, executor_id, data };
                // Only the master knows whether a scheduler has a certificate.
                let is_member = Gate::of(cx.node()).is_some_and(|gate| gate.membership().is_some());
                match pid.filter(|_| !is_member) {
                    Some(pid) => send_to(cx, &pid, &message),
                    None => self.send_to_master(cx, &message),
                }
            }
            Effect::After(wait, input) => {
                cx.delay(wait, move |agent, cx| agent.step(cx, *input));
            }
            Effect::Collect(garbage) => self.gc.collect(garbage, mesos_workload::gc::SUCCESS_SPARED),
            Effect::CollectFailed(garbage) => self.gc.collect(garbage, mesos_workload::gc::FAILURE_SPARED),
            Effect::MarkCompleted(path) => drop(self.checkpoints.store(File { path, content: Vec::new() })),
            Effect::Attach { run, directory } => self.attach_sandbox(cx, run, directory),
            Effect::SyncResources { resources, operations, content, create, remove } => {
                let layout = self.workload.layout();
                let (target, info) = (layout.resources_target(), layout.resources_info());
                let sync = ResourceSync { operations, target, info, content, create, remove };
                cx.run_blocking(
                    move || disk::sync_resources(&sync).map_err(|error| chain(&error)),
                    move |agent, cx, outcome| agent.step(cx, Input::ResourcesSynced { resources, outcome }),
                );
            }
            Effect::UpdateResources(message) => self.send_to_master(cx, &*message),
            Effect::OperationStatus(message) => self.send_to_master(cx, &*message),
            Effect::Reregister => self.reregister(cx),
            Effect::ToProvider(id, message) => self.send_to_provider(id, message),
            Effect::Count(count) => {
                if matches!(count, mesos_workload::Count::LaunchError) {
                    self.health.suspect();
                }
                if let Some(metrics) = &self.metrics {
                    metrics.count(count);
                }
            }
            Effect::Log(text) => warn!("{text}"),
            Effect::Exit(reason) => self.exit(cx, reason),
            Effect::Finished => self.finish(cx),
        }
    }

    fn authorize_launch(
        &mut self,
        cx: &mut Context<Self>,
        framework: FrameworkInfo,
        launch: u64,
        tasks: Vec<TaskInfo>,
        keep: Vec<PathBuf>,
    ) {
        let kept = self.gc.keep(keep);
        let subject = Subject::of_framework(&framework);
        let id = framework.id.clone().unwrap_or_default();
        let framework = std::sync::Arc::new(framework);
        let decisions: Vec<_> = tasks
            .iter()
            .map(|task| {
                let name = task.task_id.value.clone();
                let object = Object::any()
                    .with_task_info(task.clone())
                    .with_framework(std::sync::Arc::clone(&framework));
                (name, self.setup.authorizer.authorize(&subject, Action::RunTask, object))
            })
            .collect();
        let framework_id = id.value.clone();
        let (setup, agent) = (std::sync::Arc::clone(&self.setup), self.workload.info().clone());
        let authorization = async move {
            // This fails only if the agent is shutting down.
            let _ = kept.await;
            for (task, decision) in decisions {
                match decision.await {
                    Ok(true) => {}
                    Ok(false) => {
                        let text =
                            format!("Framework {framework_id} is not authorized to launch task '{task}'");
                        return Err(Refusal::Denied(text));
                    }
                    Err(error) => {
                        return Err(Refusal::Denied(format!(
                            "Failed to authorize task '{task}': {}",
                            chain(&error)
                        )));
                    }
                }
            }
            let labels = setup.extensions.hooks.try_decorate_tasks(&tasks, &framework, &agent).await;
            labels.map_err(|error| match error.is_rejection() {
                true => Refusal::Denied(error.to_string()),
                false => Refusal::HookFailed(error.to_string()),
            })
        };
        cx.spawn(authorization, move |agent, cx, outcome| {
            agent.step(cx, Input::Authorized { framework: id, launch, outcome });
        });
    }

    fn destroy(&mut self, cx: &mut Context<Self>, container: &ContainerId) {
        let id = container.value.clone();
        cx.run(self.containerizer.destroy(container), move |_agent, _cx, destroyed| {
            if let Err(error) = destroyed {
                error!(container = %id, reason = %chain(&error), "failed to destroy a container");
            }
        });
    }

    fn submit_update(
        &mut self,
        cx: &mut Context<Self>,
        update: StatusUpdate,
        file: Option<PathBuf>,
        shrink: Option<Shrink>,
    ) {
        let Some(Shrink { container, resources, includes_queued_tasks }) = shrink else {
            self.updates.update(update, file);
            return;
        };
        let shrunk = self.update_container(&container, resources);
        // Releasing a volume writes to the sandbox, whose disk may have stalled.
        let shrunk = shrunk.after(cx.node().clock(), WRITE_WAIT_MAX, |_| Future::ready(()));
        cx.run(shrunk, move |agent, cx, shrunk| {
            match shrunk {
                Ok(_) => {}
                Err(error) if is_unknown(&error) => {}
                Err(error) if includes_queued_tasks => {
                    warn!(%container, error = chain(&error), "failed to release a terminated task's resources");
                }
                Err(error) => agent.report_failed_shrink(cx, container, chain(&error)),
            }
            agent.updates.update(update, file);
        });
    }

    fn report_failed_shrink(&mut self, cx: &mut Context<Self>, container: ContainerId, error: String) {
        let Some((_, executor)) = self.workload.executor_in(&container.value) else { return };
        let framework = executor.framework_id.clone();
        let run =
            mesos_workload::RunKey { framework, executor: executor.info.executor_id.clone(), container };
        let outcome = Err(PrepareError::Shrink(error));
        self.step(cx, Input::Prepared { run, tasks: Vec::new(), outcome });
    }

    fn send_event(
        &mut self,
        cx: &mut Context<Self>,
        framework: &FrameworkId,
        executor: &ExecutorId,
        link: &Link,
        event: &executor::Event,
    ) {
        match link {
            Link::Http(number) => {
                if self.connections.get(number).is_none_or(|stream| !stream.send(event)) {
                    info!(%framework, %executor, "dropping an event: the executor is not connected");
                }
            }
            Link::Pid(pid) => crate::v0::send_event(self, cx, pid, framework, event),
            Link::None | Link::AwaitingHttp => {}
        }
    }

    fn close(&mut self, link: &Link) {
        if let Link::Http(number) = link
            && let Some(stream) = self.connections.remove(number)
        {
            stream.close();
        }
    }

    fn reconnect_executor(&mut self, cx: &mut Context<Self>, pid: String) {
        let slave_id = self.workload.info().id.clone().unwrap_or_default();
        send_to(cx, &pid, &ReconnectExecutorMessage { slave_id });
        let Some(interval) = self.workload.options().reregistration_retry_interval else { return };
        cx.delay(interval, move |agent, cx| {
            let missing = |executor: &mesos_workload::Executor| {
                executor.link == Link::Pid(pid.clone())
                    && executor.state == mesos_workload::ExecutorState::Registering
            };
            let all = agent.workload.frameworks().values().flat_map(|framework| framework.executors.values());
            if all.into_iter().any(|executor| missing(executor)) {
                agent.reconnect_executor(cx, pid);
            }
        });
    }

    /// Sends a message to the leading master, if there is one.
    pub(crate) fn send_to_master<M: libprocess::WireMessage>(&self, cx: &Context<Self>, message: &M) {
        if let Some(leader) = &self.leader {
            cx.send(&leader.pid, message);
        }
    }
}

/// Sends a message to a process whose UPID is given as a string.
pub(crate) fn send_to<M: libprocess::WireMessage>(cx: &Context<AgentProcess>, pid: &str, message: &M) {
    match pid.parse::<Upid>() {
        Ok(pid) => cx.send(&pid, message),
        Err(error) => warn!(pid, %error, "failed to send a message: invalid PID"),
    }
}
