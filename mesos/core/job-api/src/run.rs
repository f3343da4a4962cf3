//! One execution of a batch or scheduled job.

use std::collections::BTreeMap;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The values that a requested run sets, by name.
pub type Parameters = BTreeMap<String, String>;

/// One execution of a batch or scheduled job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Run {
    /// Increases with each run.
    pub number: u64,
    /// The version that it runs.
    pub version: u64,
    /// Its number of instances.
    pub count: u32,
    /// When it was due, in seconds since the epoch.
    pub time: i64,
    /// How far it is.
    pub state: RunState,
}

/// The state of a [`Run`]. The variants are part of the stored format.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RunState {
    /// It waits for an earlier run.
    Queued,
    /// Some instances have not ended.
    Running,
    /// All instances succeeded.
    Succeeded,
    /// An instance has used up its retries.
    Failed,
    /// It was stopped or replaced.
    Canceled,
    /// It would have overlapped with an earlier run.
    Skipped,
    /// No server was the leader in time.
    Missed,
}

impl fmt::Display for RunState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.serialize(f)
    }
}

impl Run {
    /// Returns whether its result is still open.
    pub fn is_active(&self) -> bool {
        matches!(self.state, RunState::Queued | RunState::Running)
    }
}
