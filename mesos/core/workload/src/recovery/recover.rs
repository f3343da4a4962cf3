use std::sync::Arc;

use mesos_access::users;
use mesos_api::internal::status_update_record;
use mesos_api::v1::{AgentId, ContainerId, FrameworkId, TaskState};
use mesos_resources::{Resources, apply_checkpointed};
use mesos_updates::{Stream, TaskKey};

use super::{
    CheckpointedAgent, CheckpointedExecutor, CheckpointedFramework, CheckpointedRun, CheckpointedState,
    CheckpointedTask, RecoveryError,
};
use crate::compatible::{Policy, check_ip};
use crate::events::{Count, Effect, Garbage, Termination};
use crate::model::{Executor, ExecutorState, Framework, Link};
use crate::paths::RunId;
use crate::resources::normalize;
use crate::sync::{SYNC_RETRY_WAIT, Sync};
use crate::workload::key_of;
use crate::{Input, Phase, Workload};

/// A container that is expected to still be running.
#[derive(Debug, Clone, PartialEq)]
pub struct RecoveredContainer {
    /// The container ID.
    pub container: ContainerId,
    /// The process ID of its command.
    pub pid: u32,
    /// The sandbox directory.
    pub directory: std::path::PathBuf,
    /// The container's resources.
    pub resources: Vec<mesos_api::v1::Resource>,
}

/// The results of recovery other than the model itself.
#[derive(Debug, Default)]
pub struct Recovered {
    /// The containers for the containerizer to recover.
    pub containers: Vec<RecoveredContainer>,
    /// The streams for the status update manager to recover.
    pub streams: Vec<(TaskKey, Stream)>,
    /// Whether the previous agent ID is discarded, in which case its `latest` symlink must be removed.
    pub forget_agent: bool,
    /// Reservations and volumes to commit before anything else.
    pub sync: Option<Resources>,
}

impl Workload {
    /// Restores the checkpointed state: decides whether the agent keeps its ID, and rebuilds its frameworks,
    /// executors and tasks.
    ///
    /// The effects schedule unused paths for garbage collection. Call [`Workload::reconnect`] once the
    /// containerizer has also recovered.
    ///
    /// # Errors
    ///
    /// Fails if the agent's configuration is incompatible with its checkpointed info or reservations.
    pub fn recover(
        &mut self,
        found: CheckpointedState,
        policy: Policy,
        out: &mut Vec<Effect>,
    ) -> Result<Recovered, RecoveryError> {
        let mut recovered = Recovered::default();
        out.extend(found.warnings.into_iter().map(Effect::Log));
        if found.errors > 0 {
            out.push(Effect::Count(Count::RecoveryErrors(found.errors)));
        }
        let resources = found.resources.target.clone().unwrap_or_else(|| found.resources.info.clone());
        recovered.sync = found.resources.target;
        if policy.follows_the_host() {
            let missing = self.cover_reservations(&resources);
            if !missing.is_empty() {
                out.push(Effect::Log(format!(
                    "the host lacks {missing} of what is reserved on this agent; the reservations and volumes \
                     are kept, and nothing else of that resource is offered"
                )));
            }
        }
        let configured = self.configured();
        self.total =
            apply_checkpointed(&configured, &resources).map_err(|error| RecoveryError::Resources {
                checkpointed: resources.to_string(),
                configured: configured.to_string(),
                reason: error.to_string(),
            })?;
        // Keep the previously committed resources until the target is committed.
        self.checkpointed = if recovered.sync.is_some() { found.resources.info } else { resources };
        let Some(agent) = found.agent else { return Ok(recovered) };
        let Some(info) = &agent.info else { return Ok(recovered) };
        self.info.id = Some(info.id.clone().unwrap_or_else(|| AgentId { value: agent.id.clone() }));
        match check_ip(agent.ip.as_deref(), self.options.ip()).and_then(|()| self.reconfigure(policy, info)) {
            Ok(()) => self.recover_agent(agent, &mut recovered, out),
            Err(error) if found.rebooted => {
                out.push(Effect::Log(format!("starting as a new agent: {error}")));
                self.info.id = None;
                recovered.forget_agent = true;
            }
            Err(error) => return Err(RecoveryError::Incompatible(error.0)),
        }
        Ok(recovered)
    }

    /// Adds to the resources that the agent is configured with. Call it before [`recover`](Self::recover).
    pub fn add_configured(&mut self, resources: &Resources) {
        self.info.resources.extend(resources.to_protos());
    }

    /// Records that the target of an interrupted resource change is now committed.
    pub fn resources_recovered(&mut self, resources: Resources) {
        self.checkpointed = resources;
    }

    /// Records that the target of an interrupted resource change could not be committed, and schedules a retry.
    pub fn resources_not_recovered(&mut self, target: Resources, out: &mut Vec<Effect>) {
        self.syncing = Some(Sync { target, failed: true, operations: Vec::new(), writes_operations: false });
        out.push(Effect::After(SYNC_RETRY_WAIT, Box::new(Input::RetrySync)));
    }

    /// Asks the recovered executors to reregister, or shuts them down in cleanup mode. Call it after the
    /// containerizer has recovered their containers.
    ///
    /// Returns whether there are executors to wait for. If not, recovery is finished.
    pub fn reconnect(&mut self, out: &mut Vec<Effect>) -> bool {
        let ids: Vec<FrameworkId> = self.frameworks.values().map(|framework| framework.id()).collect();
        for id in &ids {
            let Some(framework) = self.framework(id) else { continue };
            let executors: Vec<Arc<Executor>> = framework.executors.values().cloned().collect();
            for executor in executors {
                out.push(Effect::Watch(key_of(&executor)));
                match (&executor.link, self.options.cleanup) {
                    (Link::Pid(pid), false) => out.push(Effect::Reconnect { pid: pid.clone() }),
                    (Link::AwaitingHttp | Link::Http(_) | Link::None, false) => {}
                    (Link::Pid(_) | Link::AwaitingHttp | Link::Http(_), true) => {
                        self.stop_executor(id, executor.id(), out);
                    }
                    (Link::None, true) => {
                        out.push(Effect::Destroy(executor.container_id.clone()));
                    }
                }
            }
        }
        if self.options.cleanup {
            self.phase = Phase::Terminating;
            self.finish_if_done(out);
            return false;
        }
        if self.frameworks.is_empty() {
            self.phase = Phase::Disconnected;
            return false;
        }
        self.await_executors(out);
        true
    }

    fn recover_agent(&mut self, agent: CheckpointedAgent, recovered: &mut Recovered, out: &mut Vec<Effect>) {
        let committed = recovered.sync.clone().unwrap_or_else(|| self.checkpointed.clone());
        self.recover_operations(agent.operations, &committed);
        for framework in agent.frameworks {
            self.recover_framework(framework, recovered, out);
        }
    }

    fn recover_framework(
        &mut self,
        found: CheckpointedFramework,
        recovered: &mut Recovered,
        out: &mut Vec<Effect>,
    ) {
        let agent = self.agent_id().value;
        let id = FrameworkId { value: found.id.clone() };
        let info = found.info.filter(|_| !found.executors.is_empty());
        let Some(mut info) = info else {
            let paths =
                [self.layout.framework(&agent, &found.id), self.layout.framework_meta(&agent, &found.id)];
            out.push(Effect::Collect(paths.into_iter().map(old).collect()));
            return;
        };
        info.id.get_or_insert_with(|| id.clone());
        let mut framework = Framework::new(info, found.pid);
        framework.checkpointed = true;
        self.frameworks.insert(found.id, Arc::new(framework));
        for executor in found.executors {
            self.recover_executor(&id, executor, recovered, out);
        }
        self.remove_framework_if_idle(&id, out);
    }

    fn recover_executor(
        &mut self,
        framework: &FrameworkId,
        found: CheckpointedExecutor,
        recovered: &mut Recovered,
        out: &mut Vec<Effect>,
    ) {
        let agent = self.agent_id().value;
        let (id, latest) = (found.id.clone(), found.latest.clone().unwrap_or_default());
        let run_id =
            |container| RunId { agent: &agent, framework: &framework.value, executor: &id, container };
        let newest = found.runs.iter().find(|run| run.id == latest).cloned();
        let info = found.info.clone().zip(newest);
        let Some((mut info, run)) = info else {
            let paths = [
                self.layout.executor(&agent, &framework.value, &id),
                self.layout.executor_meta(&agent, &framework.value, &id),
            ];
            out.push(Effect::Log(format!("executor '{id}' of framework {framework} cannot be recovered")));
            out.push(Effect::Collect(paths.into_iter().map(old).collect()));
            return;
        };
        for other in found.runs.iter().filter(|run| run.id != latest) {
            let run = run_id(&other.id);
            out.push(Effect::Collect([self.layout.run(run), self.layout.run_meta(run)].map(old).to_vec()));
        }
        let Some(owner) = self.framework(framework) else { return };
        let framework_info = owner.info.clone();
        if let Err(error) = normalize(&mut info.resources, &framework_info) {
            out.push(Effect::Log(format!("resources of executor '{id}' cannot be recovered: {error}")));
            info.resources.clear();
        }
        let user = self.options.switch_user.then(|| users::of_executor(&info, &framework_info).to_owned());
        let mut executor = Executor {
            framework_id: framework.clone(),
            container_id: ContainerId { value: run.id.clone(), parent: None },
            directory: self.layout.run(run_id(&run.id)),
            user,
            checkpoint: true,
            for_command_task: found.for_command_task,
            state: ExecutorState::Registering,
            link: run.link.clone(),
            queued: Vec::new(),
            queued_groups: Vec::new(),
            launched: Default::default(),
            terminated: Default::default(),
            completed: Default::default(),
            unaccepted: Default::default(),
            completing: Default::default(),
            commands: Default::default(),
            pending_kills: Default::default(),
            pending_termination: run
                .never_forked
                .then(|| Termination { never_ran: true, ..Termination::default() }),
            info,
        };
        for task in &run.tasks {
            recover_task(&mut executor, task, &framework_info, out);
        }
        if run.completed {
            self.recover_completed(framework, executor, out);
            return;
        }
        out.push(Effect::Attach { run: key_of(&executor), directory: executor.directory.clone() });
        record_recovered(&executor, &run, recovered);
        if let Some(owner) = self.framework_mut(framework) {
            owner.executors.insert(id, Arc::new(executor));
        }
    }

    fn recover_completed(&mut self, framework: &FrameworkId, mut executor: Executor, out: &mut Vec<Effect>) {
        executor.state = ExecutorState::Terminated;
        out.push(Effect::Count(Count::ExecutorTerminated));
        out.push(Effect::Collect(self.executor_garbage(&executor, true, false)));
        let completed_max = self.options.completed_executors_max;
        if let Some(owner) = self.framework_mut(framework) {
            owner.completed.push_back(Arc::new(executor));
            if owner.completed.len() > completed_max {
                owner.completed.pop_front();
            }
        }
    }
}

fn record_recovered(executor: &Executor, run: &CheckpointedRun, recovered: &mut Recovered) {
    if let Some(pid) = run.forked_pid {
        recovered.containers.push(RecoveredContainer {
            container: executor.container_id.clone(),
            pid,
            directory: executor.directory.clone(),
            resources: executor.allocated().to_protos(),
        });
    }
    for task in run.tasks.iter().filter(|task| task.info.is_some() && !task.records.is_empty()) {
        let key = TaskKey { framework: executor.framework_id.value.clone(), task: task.id.clone() };
        recovered.streams.push((key, Stream::replay(&task.records)));
    }
}

fn recover_task(
    executor: &mut Executor,
    found: &CheckpointedTask,
    framework: &mesos_api::v1::FrameworkInfo,
    out: &mut Vec<Effect>,
) {
    let Some(mut task) = found.info.clone() else {
        out.push(Effect::Log(format!(
            "task '{}' cannot be recovered: its checkpoint is missing or damaged",
            found.id
        )));
        return;
    };
    if let Err(error) = normalize(&mut task.resources, framework) {
        out.push(Effect::Log(format!("resources of task '{}' cannot be recovered: {error}", found.id)));
        task.resources.clear();
    }
    task.set_state(TaskState::TaskStaging);
    executor.launched.insert(found.id.clone(), task);
    for record in &found.records {
        let Some(update) =
            record.update.as_ref().filter(|_| record.r#type() == status_update_record::Type::Update)
        else {
            continue;
        };
        if executor.set_task_status(&update.status).is_err() || !update.status.state().is_terminal() {
            continue;
        }
        let acknowledged = found
            .records
            .iter()
            .any(|other| other.r#type() == status_update_record::Type::Ack && other.uuid == update.uuid);
        if acknowledged {
            executor.complete(&found.id);
        }
        break;
    }
}

fn old(path: std::path::PathBuf) -> Garbage {
    Garbage { path, fresh: false }
}
