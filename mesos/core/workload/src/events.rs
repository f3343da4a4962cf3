//! The inputs and effects of the agent model.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, ReconcileOperationsMessage,
    ReconcileTasksMessage, ResourceVersionUuid, StatusUpdate, UpdateOperationStatusMessage,
    UpdateSlaveMessage,
};
use mesos_api::v1::resource_provider::call::UpdateOperationStatus;
use mesos_api::v1::{
    self, AgentId, ContainerId, ExecutorId, ExecutorInfo, FrameworkId, FrameworkInfo, KillPolicy, Resource,
    ResourceProviderId, TaskId, TaskInfo, TaskState, executor, task_status::Reason,
};
use mesos_resources::Resources;
use mesos_updates::Uuid;

use crate::{File, Link, ProviderState, ToProvider};

/// Identifies one run of an executor. The container ID distinguishes it from later runs.
#[derive(Debug, Clone, PartialEq)]
pub struct RunKey {
    /// The framework ID.
    pub framework: FrameworkId,
    /// The executor ID.
    pub executor: ExecutorId,
    /// The container ID of the run.
    pub container: ContainerId,
}

/// How a container terminated, or why it is being destroyed.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Termination {
    /// The wait status of the container's command.
    pub status: Option<i32>,
    /// The state to report for its tasks.
    pub state: Option<TaskState>,
    /// The reason to report for its tasks.
    pub reason: Option<Reason>,
    /// A human-readable explanation.
    pub message: Option<String>,
    /// Whether the agent exited during the launch, so that the container never ran.
    pub never_ran: bool,
    /// The resources whose limits were exceeded.
    pub limited_resources: Vec<Resource>,
}

impl Termination {
    /// Returns the agent's own reason for destroying a container.
    pub(crate) fn by_agent(state: TaskState, reason: Reason, message: String) -> Self {
        Self { state: Some(state), reason: Some(reason), message: Some(message), ..Self::default() }
    }
}

/// An input to the model.
#[derive(Debug, Clone, PartialEq)]
pub enum Input {
    /// A resource provider reported its full state.
    Provider(Box<ProviderState>),
    /// A resource provider disconnected. It may reconnect.
    ProviderDisconnected(ResourceProviderId),
    /// These resource providers were permanently removed.
    ProvidersRemoved(Vec<ResourceProviderId>),
    /// A resource provider reported the status of an operation.
    ProviderStatus(ResourceProviderId, Box<UpdateOperationStatus>),
    /// The master requests an operation on resources.
    ApplyOperation(Box<ApplyOperationMessage>),
    /// The master acknowledged an operation status.
    AcknowledgeOperation(AcknowledgeOperationStatusMessage),
    /// The master asks about operations that the agent did not report.
    ReconcileOperations(ReconcileOperationsMessage),
    /// The retry timer of a terminal operation status expired. The status is resent unless it was
    /// acknowledged.
    RetryOperationStatus {
        /// The UUID of the operation.
        operation: Vec<u8>,
        /// The number of times that the status had been sent when the timer was set.
        attempts: u64,
        /// The delay that has just elapsed.
        wait: Duration,
    },
    /// The master assigned an ID to this agent, or confirmed its existing one.
    Registered(AgentId),
    /// The master asks to reconcile tasks that the agent did not report.
    Reconcile(Vec<ReconcileTasksMessage>),
    /// The agent lost its master.
    Disconnected,
    /// The time for recovered executors to reregister has expired.
    ReregistrationTimeout,
    /// The master or a signal requests that the agent shut down, along with all executors.
    Shutdown,
    /// The master requests a task launch.
    RunTask {
        /// The framework of the task.
        framework: Box<FrameworkInfo>,
        /// The PID of the framework's scheduler.
        pid: Option<String>,
        /// The task, with a command or an executor.
        task: Box<TaskInfo>,
        /// Whether the master expects a new executor to be launched.
        launch_executor: Option<bool>,
        /// The resource versions known to the master.
        versions: Vec<ResourceVersionUuid>,
    },
    /// The master requests the atomic launch of a task group.
    RunTaskGroup {
        /// The framework of the tasks.
        framework: Box<FrameworkInfo>,
        /// The executor that runs all the tasks.
        executor: Box<ExecutorInfo>,
        /// The tasks.
        tasks: Vec<TaskInfo>,
        /// Whether the master expects a new executor to be launched.
        launch_executor: Option<bool>,
        /// The resource versions known to the master.
        versions: Vec<ResourceVersionUuid>,
    },
    /// [`Effect::Authorize`] has completed.
    Authorized {
        /// The framework of the launch.
        framework: FrameworkId,
        /// The ID of the launch.
        launch: u64,
        /// Replacement labels by task ID, or the reason that the tasks may not run.
        outcome: Result<BTreeMap<String, v1::Labels>, Refusal>,
    },
    /// A new estimate of the revocable resources available in addition to those already allocated.
    Oversubscribable(Resources),
    /// The QoS controller requests the preemption of the executor in this container.
    Preempt(ContainerId),
    /// The master requests that a task be killed.
    KillTask {
        /// The framework of the task.
        framework: FrameworkId,
        /// The task to kill.
        task: TaskId,
        /// The kill policy, which sets the grace period.
        kill_policy: Option<KillPolicy>,
    },
    /// The master requests that an executor be shut down.
    ShutdownExecutor {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The executor to shut down.
        executor: ExecutorId,
    },
    /// The master requests that all executors of a framework be shut down.
    ShutdownFramework(FrameworkId),
    /// The framework's info or its scheduler's address changed.
    UpdateFramework {
        /// The framework ID.
        framework: FrameworkId,
        /// The new framework info. Older masters do not send it.
        info: Option<Box<FrameworkInfo>>,
        /// The scheduler's new PID.
        pid: Option<String>,
    },
    /// The master sent the full set of reservations and volumes to checkpoint.
    CheckpointResources(Vec<Resource>),
    /// [`Effect::SyncResources`] has completed.
    ResourcesSynced {
        /// The resources that were to be committed.
        resources: Resources,
        /// The result of the sync.
        outcome: Result<(), String>,
    },
    /// The retry delay after a failed [`Effect::SyncResources`] has elapsed.
    RetrySync,
    /// A message from a scheduler to an executor.
    FrameworkMessage {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The recipient.
        executor: ExecutorId,
        /// The message payload.
        data: Vec<u8>,
    },
    /// [`Effect::Launch`] has completed.
    Launched {
        /// The executor run.
        run: RunKey,
        /// The result of the launch.
        outcome: Result<(), LaunchError>,
    },
    /// The container has terminated.
    Terminated {
        /// The executor run.
        run: RunKey,
        /// How it terminated, or `None` if the containerizer does not know the container.
        termination: Result<Option<Termination>, String>,
    },
    /// [`Effect::Prepare`] has completed.
    Prepared {
        /// The executor run.
        run: RunKey,
        /// The tasks that the preparation was for.
        tasks: Vec<TaskId>,
        /// The result of the preparation.
        outcome: Result<(), PrepareError>,
    },
    /// An executor subscribed or resubscribed.
    Subscribe {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The executor ID.
        executor: ExecutorId,
        /// The connection to the executor.
        link: Link,
        /// The kind of subscription, with any unacknowledged tasks and updates.
        kind: Subscription,
    },
    /// The executor's event stream was disconnected.
    Unsubscribed {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The executor ID.
        executor: ExecutorId,
        /// The stream that was disconnected.
        link: Link,
    },
    /// An executor sent a status update.
    Update {
        /// The update as received.
        update: Box<StatusUpdate>,
        /// The executor that sent it.
        executor: ExecutorId,
    },
    /// [`Effect::Annotate`] has completed.
    Annotated {
        /// The update, with its container status.
        update: Box<StatusUpdate>,
        /// The executor that sent it.
        executor: ExecutorId,
    },
    /// The status update manager accepted an update, so it can be acknowledged to the executor.
    Accepted {
        /// The framework of the task.
        framework: FrameworkId,
        /// The task ID.
        task: TaskId,
        /// The UUID of the update.
        uuid: Uuid,
    },
    /// An update was sent to the master.
    Forwarded {
        /// The update.
        update: Box<StatusUpdate>,
    },
    /// An acknowledgement arrived, but the status update manager has not checkpointed it yet.
    Acknowledging {
        /// The framework of the task.
        framework: FrameworkId,
        /// The task ID.
        task: TaskId,
        /// The UUID of the update.
        uuid: Uuid,
    },
    /// The framework has acknowledged an update.
    Acknowledged {
        /// The framework of the task.
        framework: FrameworkId,
        /// The task ID.
        task: TaskId,
        /// Whether the task has terminated and all its updates are acknowledged.
        finished: bool,
    },
    /// A message from an executor to its scheduler.
    ExecutorMessage {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The sender.
        executor: ExecutorId,
        /// The message payload.
        data: Vec<u8>,
    },
    /// The timer for the executor's registration expired.
    RegistrationDue(RunKey),
    /// [`Effect::InspectDownloads`] has completed.
    DownloadsInspected {
        /// The executor run.
        run: RunKey,
        /// The time since its container last pulled an image or fetched a URI, if it ever did.
        since_download: Option<Duration>,
    },
    /// A disconnected executor's time to return and receive the kill of this task has expired.
    PendingKillTimeout(RunKey, TaskId),
    /// The deadline of a kill has passed.
    KillOverdue {
        /// The executor run.
        run: RunKey,
        /// The killed task.
        task: TaskId,
        /// The deadline for which the timer was set. Another one may have replaced it.
        deadline: stout::Time,
    },
    /// The executor's shutdown grace period expired.
    ShutdownTimeout(RunKey),
    /// The master requests that all tasks be killed.
    Drain(mesos_api::v1::DrainConfig),
    /// The machine is shutting down: kill all tasks, report that, and exit.
    Evacuate,
    /// An executor's time to kill its tasks during an evacuation has expired.
    EvacuationKillTimeout(RunKey),
    /// The time for frameworks to acknowledge the updates of an evacuation has expired.
    EvacuationReportTimeout,
}

/// The kind and content of an executor's subscription.
#[derive(Debug, Clone, PartialEq)]
pub enum Subscription {
    /// The first registration of a v0 executor.
    Register,
    /// The reregistration of a v0 executor after an agent restart.
    Reregister {
        /// Tasks whose first update was not acknowledged.
        tasks: Vec<TaskInfo>,
        /// Updates that were not acknowledged.
        updates: Vec<StatusUpdate>,
    },
    /// The subscription or resubscription of an HTTP executor.
    Subscribe {
        /// Tasks whose first update was not acknowledged.
        tasks: Vec<TaskInfo>,
        /// Updates that were not acknowledged.
        updates: Vec<v1::TaskStatus>,
    },
}

/// The reason that the tasks of a launch may not run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refusal {
    /// The authorizer or a hook has denied them.
    Denied(String),
    /// A hook has not responded, or has failed. The same tasks may be accepted later.
    HookFailed(String),
}

/// An error that prevented tasks from being delivered to their executor.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PrepareError {
    /// The tasks cannot be checkpointed. They are dropped, and the executor keeps running.
    #[error("failed to checkpoint: {0}")]
    Checkpoint(String),
    /// The container cannot get the resources of the tasks. It is destroyed unless other tasks run in it.
    #[error("failed to update resources for container: {0}")]
    Update(String),
    /// The container cannot give up the resources of a terminated task. It is destroyed, because they are offered again.
    #[error("failed to update resources for container: {0}")]
    Shrink(String),
}

/// An error that prevented a container from being launched.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum LaunchError {
    /// The executor cannot be checkpointed. The launch is aborted before anything is started.
    #[error("failed to checkpoint: {0}")]
    Checkpoint(String),
    /// The containerizer failed to start the container.
    #[error("{0}")]
    Container(String),
}

/// A container to launch for an executor.
#[derive(Debug, Clone, PartialEq)]
pub struct Launch {
    /// The executor run.
    pub run: RunKey,
    /// The checkpoints to write first.
    pub files: Vec<File>,
    /// The symlinks to create, each with the run directory that it points to.
    pub links: Vec<(PathBuf, PathBuf)>,
    /// The sandbox directory.
    pub directory: PathBuf,
    /// The user to run as, if `--switch_user` is set.
    pub user: Option<String>,
    /// The command to run.
    pub command: v1::CommandInfo,
    /// The container info.
    pub container: Option<v1::ContainerInfo>,
    /// Whether the container info comes from a command task, in which case its image applies to the task.
    pub for_command_task: bool,
    /// The container's initial resources.
    pub resources: Vec<Resource>,
    /// The base environment.
    pub environment: BTreeMap<String, String>,
    /// The file in which to checkpoint the container's PID.
    pub pid_file: Option<PathBuf>,
}

/// A persistent volume directory to remove.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VolumeRemoval {
    /// The directory.
    pub path: PathBuf,
    /// Whether to remove only the contents, because the directory is a mount point.
    pub keep_root: bool,
    /// The new path, if the directory is moved instead of deleted.
    pub destination: Option<PathBuf>,
}

/// An action for the caller to execute. Effects must be executed in order.
#[derive(Debug, Clone, PartialEq)]
pub enum Effect {
    /// Send the master all resources other than those that the agent registered with.
    UpdateResources(Box<UpdateSlaveMessage>),
    /// Reregister with the master, because it disagrees with the agent about the agent's resources.
    Reregister,
    /// Send an operation status update to the master.
    OperationStatus(Box<UpdateOperationStatusMessage>),
    /// Send a message to a resource provider.
    ToProvider(ResourceProviderId, ToProvider),
    /// Cancel the garbage collection of the paths, authorize the tasks, and then apply [`Input::Authorized`].
    Authorize {
        /// The framework of the launch.
        framework: Box<FrameworkInfo>,
        /// The ID of the launch.
        launch: u64,
        /// The tasks.
        tasks: Vec<TaskInfo>,
        /// Paths that are about to be reused.
        keep: Vec<PathBuf>,
    },
    /// Launch a container and apply [`Input::Launched`]. Apply [`Input::Terminated`] when it terminates.
    Launch(Box<Launch>),
    /// Write the files, update the container's resources, and then apply [`Input::Prepared`]. These effects
    /// must be executed in order for each run.
    Prepare {
        /// The executor run.
        run: RunKey,
        /// The checkpoints to write.
        files: Vec<File>,
        /// The container's new resources.
        resources: Vec<Resource>,
        /// The task IDs to pass back.
        tasks: Vec<TaskId>,
    },
    /// Write the checkpoints of a run whose executor is not connected yet. Only a failure is reported, as
    /// [`Input::Prepared`].
    Checkpoint {
        /// The executor run.
        run: RunKey,
        /// The checkpoints to write.
        files: Vec<File>,
        /// The task IDs to pass back on failure.
        tasks: Vec<TaskId>,
    },
    /// Write a framework's checkpoints, retrying until it succeeds.
    CheckpointFramework(Vec<File>),
    /// Destroy a container.
    Destroy(ContainerId),
    /// Look up the downloads of a container, and then apply [`Input::DownloadsInspected`].
    InspectDownloads(RunKey),
    /// Wait for a recovered container to terminate.
    Watch(RunKey),
    /// Send an event to an executor.
    Send {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The executor ID.
        executor: ExecutorId,
        /// The connection to the executor.
        link: Link,
        /// The event to send.
        event: Box<executor::Event>,
    },
    /// Close an event stream.
    Close(Link),
    /// Confirm the reregistration of a v0 executor.
    Reregistered {
        /// The executor's PID.
        pid: String,
    },
    /// Ask a v0 executor to reregister.
    Reconnect {
        /// The executor's PID.
        pid: String,
    },
    /// Add the container status to an update, and then apply [`Input::Annotated`]. These effects must be
    /// executed in order for each executor.
    Annotate {
        /// The update.
        update: Box<StatusUpdate>,
        /// The executor that sent it.
        executor: ExecutorId,
        /// The container whose status to add.
        container: ContainerId,
    },
    /// Pass an update to the status update manager.
    Update {
        /// The update.
        update: Box<StatusUpdate>,
        /// The checkpoint file of its stream, if the stream is checkpointed.
        file: Option<PathBuf>,
        /// A container to shrink before the update is passed on.
        shrink: Option<Shrink>,
    },
    /// Resend the updates in flight of a framework that has reconnected.
    ResumeUpdates(FrameworkId),
    /// Close the update streams of a framework, which will not acknowledge any more updates.
    CloseStreams(FrameworkId),
    /// Notify the master that an executor exited.
    Exited {
        /// The framework of the executor.
        framework: FrameworkId,
        /// The executor ID.
        executor: ExecutorId,
        /// The wait status, or -1.
        status: i32,
    },
    /// Deliver an executor's message to its framework.
    ToFramework {
        /// The recipient.
        framework: FrameworkId,
        /// The sender.
        executor: ExecutorId,
        /// The message payload.
        data: Vec<u8>,
        /// The scheduler's PID. If `None`, the message is sent through the master.
        pid: Option<String>,
    },
    /// Apply an input after a delay.
    After(Duration, Box<Input>),
    /// Schedule these paths for garbage collection.
    Collect(Vec<Garbage>),
    /// Like [`Effect::Collect`], for an executor with a task that did not finish. Its output is spared for longer.
    CollectFailed(Vec<Garbage>),
    /// Write the sentinel file that marks a run as completed and fully reported.
    MarkCompleted(PathBuf),
    /// Expose the sandbox through the `/files` endpoints.
    Attach {
        /// The executor run.
        run: RunKey,
        /// The sandbox directory.
        directory: PathBuf,
    },
    /// Commit reservations and volumes to disk, and then apply [`Input::ResourcesSynced`].
    SyncResources {
        /// The checkpointed resources after the sync.
        resources: Resources,
        /// The resulting operation states, to be written first.
        operations: Option<File>,
        /// The content to write as the target and then commit, or `None` if it is already committed.
        content: Option<Vec<u8>>,
        /// Directories to create.
        create: Vec<PathBuf>,
        /// Directories to remove.
        remove: Vec<VolumeRemoval>,
    },
    /// Increment a metric.
    Count(Count),
    /// Log a warning.
    Log(String),
    /// Exit the agent with a fatal error.
    Exit(String),
    /// Shutdown is complete.
    Finished,
}

/// A path to garbage collect.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Garbage {
    /// The path to remove.
    pub path: PathBuf,
    /// Whether the path was in use until now. If not, its age is taken from its modification time.
    pub fresh: bool,
}

/// An event that is counted in a metric.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Count {
    /// A status update was accepted.
    ValidUpdate,
    /// A status update was rejected.
    InvalidUpdate,
    /// A framework message was delivered.
    ValidMessage,
    /// A framework message was dropped.
    InvalidMessage,
    /// A task reached a terminal state.
    TaskTerminated(TaskState),
    /// An executor terminated.
    ExecutorTerminated,
    /// An executor was preempted.
    ExecutorPreempted,
    /// A container could not be launched.
    LaunchError,
    /// This many errors occurred during recovery.
    RecoveryErrors(u64),
}

/// The release of a terminated task's resources.
#[derive(Debug, Clone, PartialEq)]
pub struct Shrink {
    /// The executor's container.
    pub container: ContainerId,
    /// The resources that remain.
    pub resources: Vec<Resource>,
    /// Whether those include the resources of queued tasks. A failure may then be due to their addition, which
    /// fails only those tasks and leads to another release.
    pub includes_queued_tasks: bool,
}
