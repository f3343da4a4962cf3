use std::path::PathBuf;

use mesos_api::ext::v1::EndedOperations;
use mesos_api::internal::StatusUpdateRecord;
use mesos_api::v1::{AgentInfo, ExecutorInfo, FrameworkInfo, Task};
use mesos_resources::Resources;
use mesos_updates::checkpoint::Change;

use crate::Link;

/// All checkpointed state that was read from disk.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedState {
    /// Whether the host has rebooted since the state was written, so that none of its processes survive.
    pub rebooted: bool,
    /// Whether a crash cannot have left a file empty: this implementation wrote the checkpoints, and the host
    /// has not rebooted since. Apache Mesos agents do not sync their writes to disk.
    pub written_atomically: bool,
    /// The checkpointed reservations and volumes.
    pub resources: CheckpointedResources,
    /// The previous agent.
    pub agent: Option<CheckpointedAgent>,
    /// The number of read errors that were tolerated.
    pub errors: u64,
    /// Warnings to log.
    pub warnings: Vec<String>,
    /// Files to rewrite: those that are too long, end in a partial record, or could be reconstructed.
    pub repairs: Vec<(PathBuf, Change)>,
    /// The unreadable checkpoints of what has ended. Recovery leaves these files as they are.
    pub set_aside: Vec<Damage>,
}

/// An unreadable checkpoint.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Damage {
    /// A description of the expected content.
    pub what: &'static str,
    /// The path of the file.
    pub path: PathBuf,
    /// What is wrong with it.
    pub finding: String,
}

/// The checkpointed reservations and volumes.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedResources {
    /// The committed resources.
    pub info: Resources,
    /// The resources that were being committed.
    pub target: Option<Resources>,
}

/// The checkpointed state of the previous agent.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedAgent {
    /// The agent ID, from the directory name.
    pub id: String,
    /// The agent info.
    pub info: Option<AgentInfo>,
    /// The agent's IP address. Apache Mesos agents do not checkpoint it.
    pub ip: Option<String>,
    /// The agent's frameworks.
    pub frameworks: Vec<CheckpointedFramework>,
    /// Terminal operations whose status was not yet acknowledged.
    pub operations: EndedOperations,
}

/// The checkpointed state of a framework.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedFramework {
    /// The framework ID, from the directory name.
    pub id: String,
    /// The framework info.
    pub info: Option<FrameworkInfo>,
    /// The scheduler's PID.
    pub pid: Option<String>,
    /// The framework's executors.
    pub executors: Vec<CheckpointedExecutor>,
}

/// The checkpointed state of an executor.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedExecutor {
    /// The executor ID, from the directory name.
    pub id: String,
    /// The executor info.
    pub info: Option<ExecutorInfo>,
    /// Whether the agent generated the executor for a command task.
    pub for_command_task: bool,
    /// The container ID of the latest run.
    pub latest: Option<String>,
    /// The executor's runs.
    pub runs: Vec<CheckpointedRun>,
}

/// The checkpointed state of an executor run.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedRun {
    /// The container ID, from the directory name.
    pub id: String,
    /// Whether the run had terminated and been fully reported.
    pub completed: bool,
    /// The process ID of the container.
    pub forked_pid: Option<u32>,
    /// Whether the agent exited before it forked the container's process.
    pub never_forked: bool,
    /// The connection to the executor.
    pub link: Link,
    /// The run's tasks.
    pub tasks: Vec<CheckpointedTask>,
}

/// The checkpointed state of a task.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct CheckpointedTask {
    /// The task ID, from the directory name.
    pub id: String,
    /// The task as checkpointed.
    pub info: Option<Task>,
    /// The task's status updates and acknowledgements, in order.
    pub records: Vec<StatusUpdateRecord>,
}
