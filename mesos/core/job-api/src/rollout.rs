//! The progress and outcome of a change to a job.

use serde::{Deserialize, Serialize};

/// The progress of the latest change to a job.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Rollout {
    /// Increases with each change.
    pub id: u64,
    /// How far it is.
    pub state: RolloutState,
    /// The number of new tasks that failed.
    pub failures: u32,
    /// Why it failed.
    pub error: Option<String>,
    /// The last of its tasks that failed.
    #[serde(default)]
    pub failed_task: Option<FailedTask>,
    /// In the response to a request for a run: the run's number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<u64>,
}

/// A task whose output may explain a failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct FailedTask {
    /// The index of its instance.
    pub instance: u32,
    /// Its ID.
    pub task_id: String,
    /// Whether its command was started, so that it can have output.
    pub has_started: bool,
    /// The init step or sidecar that made it fail.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub container: Option<String>,
    /// How it ended.
    pub message: String,
}

impl FailedTask {
    /// Returns how it ended, and where.
    pub fn describe(&self) -> String {
        format!("{} (instance {}, task {})", self.message, self.instance, self.task_id)
    }
}

/// The state of a [`Rollout`]. The variants are part of the stored format.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RolloutState {
    /// Tasks are being started or stopped.
    #[default]
    InProgress,
    /// The change is complete.
    Succeeded,
    /// It failed. Tasks are still replaced only if the current version has worked before.
    Failed,
    /// It failed, and the last stable version is being restored.
    RollingBack,
    /// That version has been restored.
    RolledBack,
}

impl RolloutState {
    /// Returns whether the outcome is still open.
    pub fn is_active(self) -> bool {
        matches!(self, Self::InProgress | Self::RollingBack)
    }
}
