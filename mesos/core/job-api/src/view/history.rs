//! The stored versions of a job, and what each has changed.

use serde::{Deserialize, Serialize};

use crate::spec::Difference;

/// The versions that the server keeps of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct History {
    /// The number of the version that the job should run.
    pub current: u64,
    /// The number of the version to which a rollback returns by default.
    pub rollback_target: Option<u64>,
    /// Those that the caller may view, newest first.
    pub versions: Vec<StoredVersion>,
}

/// One version of a job. Its differences show no secrets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct StoredVersion {
    /// Its number.
    pub number: u64,
    /// When it was stored, in seconds since the epoch. Release 0.1.2 and earlier record neither this nor the author.
    pub time: Option<i64>,
    /// The principal that has stored it, if the request had one.
    pub author: Option<String>,
    /// What became of it.
    pub result: VersionResult,
    /// Why it has failed.
    pub error: Option<String>,
    /// How it differs from the next older version in the list. For the oldest, its whole definition.
    pub differences: Vec<Difference>,
    /// What a rollback to it would change.
    pub rollback_differences: Vec<Difference>,
}

/// A version as a job file.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Definition {
    /// Its number.
    pub version: u64,
    /// The TOML text. If it has masked secrets, it cannot be applied until they are replaced.
    pub file: String,
}

/// What became of a version.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum VersionResult {
    /// Its rollout is in progress.
    InProgress,
    /// A rollout of it has succeeded.
    Succeeded,
    /// Its rollout has failed.
    Failed,
    /// It was replaced or stopped before a result, or an earlier release has not recorded its failure.
    Unproven,
}
