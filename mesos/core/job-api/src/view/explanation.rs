//! Which jobs are broken, and why.

use serde::{Deserialize, Serialize};

use super::Summary;

/// A job that needs attention.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct BrokenJob {
    /// Its overview.
    pub summary: Summary,
    /// The first of its [`Explanation::reasons`].
    pub reason: String,
}

/// Why a job, or one of its instances, is in its state.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Explanation {
    /// The job's overview.
    pub summary: Summary,
    /// Up to ten different things that are wrong.
    pub reasons: Vec<String>,
    /// The latest 100 events, newest first.
    pub events: Vec<InstanceEvent>,
    /// The output that most likely explains the reasons.
    pub output: Option<OutputLocation>,
}

/// Something that has happened to an instance.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct InstanceEvent {
    /// When the job server learned of it, in seconds since the epoch.
    pub time: i64,
    /// The instance's index.
    pub instance: u32,
    /// The run, or 0 for a service.
    pub run: u64,
    /// The task.
    pub task_id: String,
    /// What has happened.
    pub kind: EventKind,
    /// The details.
    pub message: String,
    /// The output that may explain it.
    pub output: Option<OutputLocation>,
}

/// Where the files `stdout` and `stderr` of a container are.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct OutputLocation {
    /// The instance's task.
    pub task_id: String,
    /// The init step or sidecar, unless it is the main task.
    pub container: Option<String>,
    /// The agent.
    pub agent_id: String,
    /// The directory in the agent's `/files` API.
    pub directory: String,
}

/// The kind of an event. The variants are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum EventKind {
    /// A task was sent to an agent.
    Placed,
    /// It runs, and passes its checks.
    Healthy,
    /// It fails a check, or a sidecar has failed.
    Unhealthy,
    /// The job server has begun to stop it.
    Stopping,
    /// It was killed.
    Killed,
    /// It has done its work.
    Finished,
    /// It has ended for any other reason.
    Failed,
    /// Its agent cannot be reached.
    Unreachable,
    /// A scheduled run was not started, because of the limit of instances. The event has no task.
    Skipped,
    /// An event of a newer server.
    #[serde(other)]
    Unknown,
}

impl std::fmt::Display for EventKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.serialize(f)
    }
}
