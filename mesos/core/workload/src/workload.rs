use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;

use mesos_api::v1::{AgentId, AgentInfo, ExecutorId, FrameworkId, TaskId, framework_info::capability::Type};
use mesos_resources::Resources;
use stout::Time;

use crate::evacuation::Evacuation;
use crate::events::{Effect, Garbage, Input, RunKey};
use crate::ids::Ids;
use crate::launch::MasterAssumptions;
use crate::model::{Executor, Framework};
use crate::operations::TerminalOperation;
use crate::paths::{Layout, RunId, container_text};
use crate::reconfiguration::Reconfiguration;
use crate::sync::{Change, Sync};
use crate::{Options, ProviderState};

/// The agent's lifecycle phase.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Phase {
    /// The agent is waiting for recovered executors to reregister.
    Recovering,
    /// There is no master, or the agent has not registered with it yet.
    Disconnected,
    /// The agent is registered and accepts tasks.
    Running,
    /// The agent is shutting down.
    Terminating,
}

/// The agent's state machine: its frameworks, executors and tasks, and their lifecycles.
///
/// Cloning is cheap and produces a snapshot that later inputs do not affect, because frameworks and executors
/// are copy-on-write.
#[derive(Debug, Clone)]
pub struct Workload {
    pub(crate) options: Options,
    pub(crate) layout: Layout,
    pub(crate) info: AgentInfo,
    pub(crate) reconfiguration: Reconfiguration,
    pub(crate) phase: Phase,
    pub(crate) frameworks: BTreeMap<String, Arc<Framework>>,
    pub(crate) completed: VecDeque<Arc<Framework>>,
    pub(crate) checkpointed: Resources,
    pub(crate) total: Resources,
    pub(crate) syncing: Option<Sync>,
    /// The changes to commit after the one in progress, in order.
    pub(crate) changes: VecDeque<Change>,
    pub(crate) resource_version: Vec<u8>,
    pub(crate) ids: Ids,
    pub(crate) launches: u64,
    /// The number of executors that had not reregistered when the current wait for them began.
    pub(crate) awaited_executors: usize,
    pub(crate) drain: Option<Arc<crate::Drain>>,
    pub(crate) evacuation: Option<Evacuation>,
    pub(crate) providers: BTreeMap<String, Arc<ProviderState>>,
    /// The IDs of permanently removed providers.
    pub(crate) removed_providers: Arc<BTreeSet<String>>,
    /// The total revocable resources, or `None` if there has been no estimate.
    pub(crate) oversubscribed: Option<Resources>,
    /// Unacknowledged terminal operations, by UUID.
    pub(crate) terminal_operations: BTreeMap<Vec<u8>, Arc<TerminalOperation>>,
    /// Whether the checkpoint of terminal operations is out of date.
    pub(crate) terminal_operations_dirty: bool,
}

impl Workload {
    /// Creates an empty model. `info.resources` are the resources from the command line, and `seed`
    /// determines all generated IDs.
    pub fn new(options: Options, info: AgentInfo, seed: [u8; 32]) -> Self {
        let mut ids = Ids::new(seed);
        let total = crate::resources::collect(&info.resources);
        Workload {
            layout: Layout::new(&options.work_dir),
            options,
            info,
            reconfiguration: Reconfiguration::None,
            phase: Phase::Recovering,
            frameworks: BTreeMap::new(),
            completed: VecDeque::new(),
            checkpointed: Resources::new(),
            total,
            syncing: None,
            changes: VecDeque::new(),
            resource_version: ids.uuid().to_vec(),
            ids,
            launches: 0,
            awaited_executors: 0,
            drain: None,
            evacuation: None,
            providers: BTreeMap::new(),
            removed_providers: Arc::default(),
            oversubscribed: None,
            terminal_operations: BTreeMap::new(),
            terminal_operations_dirty: false,
        }
    }

    /// Returns the model's options.
    pub fn options(&self) -> &Options {
        &self.options
    }

    /// Returns the layout of the work directory.
    pub fn layout(&self) -> &Layout {
        &self.layout
    }

    /// Returns the agent info, which includes the ID once the agent has one.
    pub fn info(&self) -> &AgentInfo {
        &self.info
    }

    /// Returns the agent's lifecycle phase.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// Returns the active frameworks, by ID.
    pub fn frameworks(&self) -> &BTreeMap<String, Arc<Framework>> {
        &self.frameworks
    }

    /// Returns the completed frameworks, oldest first.
    pub fn completed_frameworks(&self) -> &VecDeque<Arc<Framework>> {
        &self.completed
    }

    /// Returns the committed reservations and volumes.
    pub fn checkpointed_resources(&self) -> &Resources {
        &self.checkpointed
    }

    /// Returns the agent's own resources, with reservations and volumes applied.
    pub fn total(&self) -> &Resources {
        &self.total
    }

    /// Returns the allocated resources, including those of pending launches.
    pub fn used(&self) -> Resources {
        self.frameworks.values().map(|framework| framework.allocated()).sum()
    }

    /// Returns an active framework.
    pub fn framework(&self, id: &FrameworkId) -> Option<&Framework> {
        self.frameworks.get(&id.value).map(Arc::as_ref)
    }

    /// Returns an executor that has not completed.
    pub fn executor(&self, framework: &FrameworkId, executor: &ExecutorId) -> Option<&Executor> {
        self.framework(framework)?.executors.get(&executor.value).map(Arc::as_ref)
    }

    /// Returns the executor that runs in a root container, and its framework.
    pub fn executor_in(&self, container: &str) -> Option<(&Framework, &Executor)> {
        self.frameworks.values().find_map(|framework| {
            let executor =
                framework.executors.values().find(|executor| executor.container_id.value == container)?;
            Some((framework.as_ref(), executor.as_ref()))
        })
    }

    /// Returns all launched tasks that have not terminated.
    pub fn live_tasks(&self) -> impl Iterator<Item = (&Framework, &Executor, &mesos_api::v1::Task)> {
        self.frameworks.values().flat_map(|framework| {
            framework.executors.values().flat_map(move |executor| {
                executor.launched.values().map(move |task| (framework.as_ref(), executor.as_ref(), task))
            })
        })
    }

    /// Applies one input to the model, and appends the resulting effects to `out`.
    pub fn apply(&mut self, input: Input, now: Time, out: &mut Vec<Effect>) {
        match input {
            Input::Registered(id) => self.registered(id, out),
            Input::Reconcile(messages) => self.reconcile(messages, now, out),
            Input::Disconnected => {
                if self.phase == Phase::Running {
                    self.phase = Phase::Disconnected;
                }
            }
            Input::ReregistrationTimeout => self.reregistration_timeout(out),
            Input::Shutdown => self.shutdown(out),
            Input::RunTask { framework, pid, task, launch_executor, versions } => {
                self.run_task(
                    *framework,
                    pid,
                    *task,
                    MasterAssumptions { launch_executor, versions },
                    now,
                    out,
                );
            }
            Input::RunTaskGroup { framework, executor, tasks, launch_executor, versions } => {
                let assumed = MasterAssumptions { launch_executor, versions };
                self.run_group(*framework, *executor, tasks, assumed, now, out);
            }
            Input::Authorized { framework, launch, outcome } => {
                self.authorized(&framework, launch, outcome, now, out);
            }
            Input::Oversubscribable(resources) => self.oversubscribable(resources, out),
            Input::Preempt(container) => self.preempt(&container, out),
            Input::Drain(config) => self.start_drain(config, now, out),
            Input::KillTask { framework, task, kill_policy } => {
                self.kill_task(&framework, &task, kill_policy, now, out);
            }
            Input::ShutdownExecutor { framework, executor } => {
                self.shutdown_executor(&framework, &executor, out);
            }
            Input::ShutdownFramework(framework) => self.shutdown_framework(&framework, out),
            Input::UpdateFramework { framework, info, pid } => {
                self.update_framework(&framework, info.map(|info| *info), pid, out);
            }
            Input::CheckpointResources(resources) => self.checkpoint_resources(resources, out),
            Input::Provider(provided) => self.update_provider(*provided, out),
            Input::ProviderDisconnected(id) => self.provider_disconnected(&id, out),
            Input::ProvidersRemoved(ids) => self.providers_removed(ids, out),
            Input::ProviderStatus(id, update) => self.provider_status(&id, *update, out),
            Input::ApplyOperation(message) => self.apply_operation(*message, out),
            Input::AcknowledgeOperation(message) => self.acknowledge_operation(message, out),
            Input::ReconcileOperations(message) => self.reconcile_operations(message, out),
            Input::RetryOperationStatus { operation, attempts, wait } => {
                self.retry_terminal_status(&operation, attempts, wait, out);
            }
            Input::ResourcesSynced { resources, outcome } => {
                self.resources_synced(resources, outcome, now, out);
            }
            Input::RetrySync => self.retry_sync(out),
            Input::FrameworkMessage { framework, executor, data } => {
                self.framework_message(&framework, &executor, data, out);
            }
            Input::Launched { run, outcome } => self.launched(&run, outcome, out),
            Input::Terminated { run, termination } => {
                self.terminated(&run, termination, now, out);
                self.finish_recovery_if_all_reregistered();
            }
            Input::Prepared { run, tasks, outcome } => self.prepared(&run, &tasks, outcome, now, out),
            Input::Subscribe { framework, executor, link, kind } => {
                self.subscribe(&framework, &executor, link, kind, now, out);
                self.finish_recovery_if_all_reregistered();
            }
            Input::Unsubscribed { framework, executor, link } => {
                self.unsubscribed(&framework, &executor, &link);
            }
            Input::Update { update, executor } => self.executor_update(*update, &executor, out),
            Input::Annotated { update, executor } => self.annotated(*update, &executor, out),
            Input::Accepted { framework, task, uuid } => self.accepted(&framework, &task, uuid, out),
            Input::Forwarded { update } => self.forwarded(&update),
            Input::Acknowledging { framework, task, uuid } => self.acknowledging(&framework, &task, uuid),
            Input::Acknowledged { framework, task, finished } => {
                self.acknowledged(&framework, &task, finished, out);
            }
            Input::ExecutorMessage { framework, executor, data } => {
                self.executor_message(&framework, &executor, data, out);
            }
            Input::RegistrationDue(run) => self.registration_due(run, out),
            Input::DownloadsInspected { run, since_download } => {
                self.downloads_inspected(run, since_download, out);
            }
            Input::PendingKillTimeout(run, task) => self.pending_kill_timeout(&run, &task, out),
            Input::KillOverdue { run, task, deadline } => self.kill_overdue(&run, &task, deadline, now, out),
            Input::ShutdownTimeout(run) => self.shutdown_timeout(&run, out),
            Input::Evacuate => self.evacuation = self.evacuation.or(Some(Evacuation::Requested)),
            Input::EvacuationKillTimeout(run) => self.evacuation_kill_timeout(&run, out),
            Input::EvacuationReportTimeout => self.finish_evacuation(out),
        }
        self.continue_evacuation(now, out);
    }

    pub(crate) fn agent_id(&self) -> AgentId {
        self.info.id.clone().unwrap_or_default()
    }

    pub(crate) fn framework_mut(&mut self, id: &FrameworkId) -> Option<&mut Framework> {
        self.frameworks.get_mut(&id.value).map(Arc::make_mut)
    }

    pub(crate) fn executor_mut(&mut self, framework: &FrameworkId, executor: &str) -> Option<&mut Executor> {
        self.framework_mut(framework)?.executors.get_mut(executor).map(Arc::make_mut)
    }

    /// Returns the executor if `run` is still its current run.
    pub(crate) fn run_mut(&mut self, run: &RunKey) -> Option<&mut Executor> {
        self.executor_mut(&run.framework, &run.executor.value)
            .filter(|executor| executor.container_id == run.container)
    }

    /// Returns the executor of a task.
    pub(crate) fn task_executor_mut(
        &mut self,
        framework: &FrameworkId,
        task: &TaskId,
    ) -> Option<&mut Executor> {
        let framework = self.framework_mut(framework)?;
        let id = framework.executor_of(&task.value)?.id().to_owned();
        framework.executors.get_mut(&id).map(Arc::make_mut)
    }

    pub(crate) fn is_partition_aware(&self, framework: &FrameworkId) -> bool {
        self.framework(framework).is_some_and(|framework| framework.has(Type::PartitionAware))
    }

    /// Returns the directories of frameworks and executors that are in use. Unlike those of a run, they may have
    /// been garbage before.
    pub fn directories_in_use(&self) -> BTreeSet<PathBuf> {
        let (agent, layout) = (self.agent_id().value, &self.layout);
        let mut paths = BTreeSet::new();
        for (id, framework) in &self.frameworks {
            paths.extend([layout.framework(&agent, id), layout.framework_meta(&agent, id)]);
            let pending = framework.launches.iter().map(|launch| &launch.executor.executor_id.value);
            for executor in framework.executors.keys().chain(pending) {
                paths.extend([
                    layout.executor(&agent, id, executor),
                    layout.executor_meta(&agent, id, executor),
                ]);
            }
        }
        paths
    }

    /// Returns the paths of an executor that can be garbage collected.
    pub(crate) fn executor_garbage(&self, executor: &Executor, whole: bool, fresh: bool) -> Vec<Garbage> {
        let agent = self.agent_id().value;
        let framework = &executor.framework_id.value;
        let container = container_text(&executor.container_id);
        let run = RunId { agent: &agent, framework, executor: executor.id(), container: &container };
        let mut paths = vec![self.layout.run(run)];
        if whole {
            paths.push(self.layout.executor(&agent, framework, executor.id()));
        }
        if executor.checkpoint {
            paths.push(self.layout.run_meta(run));
            if whole {
                paths.push(self.layout.executor_meta(&agent, framework, executor.id()));
            }
        }
        paths.into_iter().map(|path| Garbage { path, fresh }).collect()
    }

    /// Moves a terminated executor to its framework's completed executors.
    pub(crate) fn remove_executor(&mut self, framework: &FrameworkId, executor: &str, out: &mut Vec<Effect>) {
        let completed_max = self.options.completed_executors_max;
        let Some(found) = self.framework_mut(framework) else { return };
        let Some(executor) = found.executors.remove(executor) else { return };
        // If the executor is about to be relaunched, its directory is still in use.
        let whole = !found.launches.iter().any(|launch| launch.executor.executor_id.value == executor.id());
        found.completed.push_back(Arc::clone(&executor));
        while found.completed.len() > completed_max {
            found.completed.pop_front();
        }
        if executor.checkpoint {
            let agent = self.agent_id().value;
            let container = container_text(&executor.container_id);
            let run = RunId {
                agent: &agent,
                framework: &framework.value,
                executor: executor.id(),
                container: &container,
            };
            out.push(Effect::MarkCompleted(self.layout.sentinel(run)));
        }
        out.push(Effect::Close(executor.link.clone()));
        let garbage = self.executor_garbage(&executor, whole, true);
        let mut tasks = executor.completed.iter().chain(executor.terminated.values());
        match tasks.all(|task| task.state() == mesos_api::v1::TaskState::TaskFinished) {
            true => out.push(Effect::Collect(garbage)),
            false => out.push(Effect::CollectFailed(garbage)),
        }
    }

    /// Removes a framework that has no executors and no pending launches.
    pub(crate) fn remove_framework_if_idle(&mut self, id: &FrameworkId, out: &mut Vec<Effect>) {
        if !self.frameworks.get(&id.value).is_some_and(|framework| framework.is_idle()) {
            return;
        }
        let Some(framework) = self.frameworks.remove(&id.value) else { return };
        let agent = self.agent_id().value;
        let mut paths = vec![self.layout.framework(&agent, &id.value)];
        if framework.checkpoint() {
            paths.push(self.layout.framework_meta(&agent, &id.value));
        }
        self.completed.push_back(framework);
        while self.completed.len() > self.options.completed_frameworks_max {
            self.completed.pop_front();
        }
        out.push(Effect::CloseStreams(id.clone()));
        out.push(Effect::Collect(paths.into_iter().map(|path| Garbage { path, fresh: true }).collect()));
        self.finish_if_done(out);
    }

    pub(crate) fn finish_if_done(&self, out: &mut Vec<Effect>) {
        if self.phase == Phase::Terminating && self.frameworks.is_empty() {
            out.push(Effect::Finished);
        }
    }

    fn registered(&mut self, id: AgentId, out: &mut Vec<Effect>) {
        if let Some(known) = self.info.id.as_ref().filter(|known| **known != id) {
            out.push(Effect::Exit(format!(
                "registered but got wrong ID {}, expected {}",
                id.value, known.value
            )));
            return;
        }
        if self.phase == Phase::Disconnected {
            self.info.id = Some(id);
            self.reconfiguration = Reconfiguration::None;
            self.phase = Phase::Running;
            self.send_resource_update(out);
            self.resend_terminal_statuses(out);
        }
    }

    fn shutdown(&mut self, out: &mut Vec<Effect>) {
        self.phase = Phase::Terminating;
        let ids: Vec<FrameworkId> = self.frameworks.values().map(|framework| framework.id()).collect();
        for id in &ids {
            self.stop_framework(id, out);
        }
        self.finish_if_done(out);
    }
}

pub(crate) fn key_of(executor: &Executor) -> RunKey {
    RunKey {
        framework: executor.framework_id.clone(),
        executor: executor.info.executor_id.clone(),
        container: executor.container_id.clone(),
    }
}
