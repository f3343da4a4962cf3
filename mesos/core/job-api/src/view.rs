//! The responses of the HTTP API.

mod drain;
mod explanation;
mod history;

use std::collections::BTreeMap;
use std::fmt;

pub use drain::{DrainEffect, DrainQuery, DrainVerdict, Interruption, Migration, Move};
pub use explanation::{BrokenJob, EventKind, Explanation, InstanceEvent, OutputLocation};
pub use history::{Definition, History, StoredVersion, VersionResult};
use serde::{Deserialize, Serialize};

use crate::rollout::Rollout;
use crate::run::Run;
use crate::spec::{Difference, Kind, Spec, is_default};

/// A job in a list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Summary {
    /// Its name.
    pub name: String,
    /// Its kind.
    pub kind: Kind,
    /// Its overall state.
    pub state: JobState,
    /// The current version.
    pub version: u64,
    /// The number of instances that should run.
    pub count: u32,
    /// The number of instances with a healthy task.
    pub healthy: usize,
    /// The number of instances that are healthy in the current version, or that succeeded in the latest run.
    pub done: usize,
    /// The progress of the latest change.
    pub rollout: Rollout,
    /// The time of the next run, in seconds since the epoch.
    pub next_run: Option<i64>,
    /// The number of instances that wait for an offer.
    pub pending: usize,
    /// The run that most recently succeeded or failed.
    pub last_result: Option<Run>,
    /// When a run last succeeded, in seconds since the epoch.
    pub last_success: Option<i64>,
}

/// The overall state of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum JobState {
    /// A service's rollout is in progress.
    Deploying,
    /// Its canaries have passed, and the rollout continues once they are promoted. One may have failed since.
    AwaitingPromotion,
    /// All instances of a service are healthy, or a run is active.
    Running,
    /// A service lacks healthy instances, or has one that keeps crashing.
    Degraded,
    /// An earlier version is being restored.
    RollingBack,
    /// It waits for its next run.
    Scheduled,
    /// It runs only on request.
    Idle,
    /// A batch job's run has succeeded.
    Succeeded,
    /// Its rollout or its latest run has failed.
    Failed,
    /// Its tasks are being stopped.
    Stopping,
    /// It has been stopped.
    Stopped,
    /// The server cannot follow its tasks.
    #[serde(other)]
    Unknown,
}

/// The state of an instance or of one of its tasks.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum InstanceState {
    /// It waits for an offer.
    Pending,
    /// It waits for its restart delay.
    Backoff,
    /// The agent prepares the container.
    Staging,
    /// The task is not healthy yet.
    Starting,
    /// The task is healthy.
    Running,
    /// The task fails its health check.
    Unhealthy,
    /// It waits for the task's agent to return.
    Unreachable,
    /// The task is removed from discovery.
    Draining,
    /// The task is being killed.
    Stopping,
    /// It has no task and needs none.
    Stopped,
    /// Its task has exited with 0.
    Succeeded,
    /// It has used up its retries.
    Failed,
    /// A state of a newer server.
    #[default]
    #[serde(other)]
    Unknown,
}

impl fmt::Display for JobState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

impl fmt::Display for InstanceState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

/// The state of the server itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct ServerStatus {
    /// The framework of the tasks.
    pub framework_id: Option<String>,
    /// Why the server has had no contact with the master for a while.
    pub disconnected: Option<String>,
    /// The number of running tasks of each job that the log lacks. Applying the job adopts them.
    pub unclaimed: BTreeMap<String, usize>,
    /// Whether it knows the features of all agents, and so refuses an update that none can run.
    pub knows_features: bool,
    /// Whether a mask in an applied definition keeps the job's secret. A server of release 0.1.3 stores the mask.
    #[serde(default)]
    pub keeps_masked_secrets: bool,
    /// What the server waits for after its log was restored or lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting: Option<AgentWait>,
    /// Whether the log may be outdated and has not been compared with the master yet, so that a wait may follow.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_checking_log: bool,
}

/// The agents that could contradict an outdated log. Meanwhile no instance with a volume starts or stops.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AgentWait {
    /// The absent agents.
    pub agents: Vec<AwaitedAgent>,
    /// Whether agents may still register that the master does not know, because its registry was restored or lost.
    pub unknown_agents: bool,
}

/// An absent agent.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct AwaitedAgent {
    /// Its ID.
    pub id: String,
    /// Its hostname, if the master or the log knows it.
    pub hostname: Option<String>,
}

impl AgentWait {
    /// Returns what follows "waiting" in a sentence.
    pub fn describe_agents(&self) -> String {
        const NAMED_MAX: usize = 5;
        let named = self.agents.iter().take(NAMED_MAX);
        let names: Vec<_> = named.map(|agent| agent.hostname.as_deref().unwrap_or(&agent.id)).collect();
        match self.agents.len() {
            0 => "up to a minute for agents that the master does not know".to_owned(),
            1 => format!("for agent {}", names.join(", ")),
            2..=NAMED_MAX => format!("for agents {}", names.join(", ")),
            count => format!("for agents {} and {} more", names.join(", "), count - NAMED_MAX),
        }
    }
}

impl std::fmt::Display for AgentWait {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let awaited = self.describe_agents();
        write!(
            f,
            "the job log may be older than the cluster: waiting {awaited} before an instance with a volume starts or \
             stops; see 'mesos agents --awaited' and 'mesos job stop-waiting'"
        )
    }
}

/// The details of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Status {
    /// The overview.
    pub summary: Summary,
    /// The current definition, with secrets masked. Applying it changes nothing.
    pub spec: Spec,
    /// The same as `spec`. A server of release 0.1.3 sends it only if its `spec` lacks keys of the definition.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub full_spec: Option<Spec>,
    /// The versions that can be restored.
    pub versions: Vec<u64>,
    /// The digests to which the tags of the current version have been resolved.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub digests: BTreeMap<String, String>,
    /// The other jobs whose files use its endpoints.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub used_by: Vec<String>,
    /// The framework of the tasks.
    pub framework_id: Option<String>,
    /// The `HOST:PORT` of the leading master.
    pub master: Option<String>,
    /// Why the server cannot follow the tasks, in which case their states may be outdated.
    pub warning: Option<String>,
    /// The wait for absent agents, if it keeps this job from stopping tasks and from starting those with volumes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub waiting: Option<AgentWait>,
    /// Why the canaries that await promotion would not pass now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub canary_problem: Option<String>,
    /// Rollouts with IDs up to this one, and the runs that were requested during them, belong to purged jobs.
    #[serde(default, skip_serializing_if = "is_default")]
    pub purged_rollouts: u64,
    /// The recent runs, oldest first.
    pub runs: Vec<Run>,
    /// One row for each task, and for each instance that waits for one or has ended.
    pub instances: Vec<InstanceStatus>,
}

/// A row of [`Status::instances`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct InstanceStatus {
    /// The instance's index.
    pub index: u32,
    /// The run, or 0 for a service.
    pub run: u64,
    /// Its state.
    pub state: InstanceState,
    /// Why it is not running.
    pub reason: Option<String>,
    /// The part of the reason that is no normal step of a start. It does not change with time.
    pub problem: Option<String>,
    /// The version that it runs or will run.
    pub version: u64,
    /// The number of consecutive failures.
    pub failures: u32,
    /// The task, unless the row is for an instance without one.
    pub task_id: Option<String>,
    /// The instance's last terminated task.
    pub previous_task_id: Option<String>,
    /// The agent of that task.
    pub previous_agent_id: Option<String>,
    /// How that task ended.
    pub previous_exit: Option<String>,
    /// Its exit code, if it belongs to a requested run.
    #[serde(default, skip_serializing_if = "is_default")]
    pub previous_exit_code: Option<i32>,
    /// The init step or sidecar that made it fail.
    #[serde(default, skip_serializing_if = "is_default")]
    pub previous_failed_container: Option<String>,
    /// Whether it was the main task of a task group.
    #[serde(default, skip_serializing_if = "is_default")]
    pub previous_is_group: bool,
    /// Whether the current task is.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_group: bool,
    /// Whether the job has volumes, but the task is of an earlier version that has none.
    #[serde(default, skip_serializing_if = "is_default")]
    pub lacks_volumes: bool,
    /// The task's agent.
    pub agent_id: Option<String>,
    /// That agent's hostname.
    pub hostname: Option<String>,
    /// The task's ports.
    pub ports: BTreeMap<String, u16>,
}

/// A port of a healthy task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Endpoint {
    /// The job.
    pub job: String,
    /// The instance's index.
    pub instance: u32,
    /// The port's name.
    pub port: String,
    /// `IP:PORT`.
    pub address: String,
    /// The agent's hostname.
    pub hostname: String,
    /// The task.
    pub task_id: String,
}

/// The effect of applying a definition.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Plan {
    /// The current version, if the job exists.
    pub version: Option<u64>,
    /// The changed fields, or those of a new job that are not defaults.
    pub differences: Vec<Difference>,
    /// The number of instances to add.
    pub start: u32,
    /// The number of instances whose tasks are replaced.
    pub replace: u32,
    /// The number of instances whose tasks keep running, and get edited files.
    #[serde(default, skip_serializing_if = "is_default")]
    pub edit: u32,
    /// The number of instances to remove.
    pub stop: u32,
    /// The resulting number of instances.
    pub count: Option<u32>,
    /// The user that tasks would run as.
    pub user: Option<String>,
    /// What `edition = 2` would change, for a file with an image and without that key.
    #[serde(default, skip_serializing_if = "is_default")]
    pub edition_2_changes: Vec<String>,
    /// Likely mistakes in the file.
    pub warnings: Vec<String>,
}

/// Formats seconds since the epoch in the time zone of a job's schedule.
pub fn format_time(seconds: i64, spec: &Spec) -> String {
    let zone = spec.schedule.as_ref().and_then(|it| it.time_zone.as_deref()).map_or("UTC", str::trim);
    let zoned = jiff::Timestamp::from_second(seconds).and_then(|time| time.in_tz(zone));
    zoned.map_or_else(|_| seconds.to_string(), |it| format!("{} {} {zone}", it.date(), it.time()))
}
