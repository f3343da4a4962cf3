//! The stored versions of a job, and what each has changed.

use serde::{Deserialize, Serialize};

use crate::Permission;
use crate::error::Error;
use crate::header::{Header, Version};
use crate::scheduler::Scheduler;
use crate::spec::{Difference, Spec};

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

impl Header {
    fn result_of(&self, version: &Version) -> VersionResult {
        if version.is_stable {
            VersionResult::Succeeded
        } else if version.number == self.current.number && self.rollout.state.is_active() {
            VersionResult::InProgress
        } else if version.failure.is_some() {
            VersionResult::Failed
        } else {
            VersionResult::Unproven
        }
    }
}

impl Scheduler {
    /// Returns a stored version of a job, by default the current one.
    ///
    /// # Errors
    ///
    /// Fails if the job or the version does not exist or is not visible.
    pub fn definition(
        &self,
        name: &str,
        number: Option<u64>,
        visible: Permission<'_>,
    ) -> Result<Definition, Error> {
        let header = &self.visible(name, visible)?.header;
        let number = number.unwrap_or(header.current.number);
        let version = header.versions().find(|version| version.number == number && visible(&version.spec));
        let version = version.ok_or_else(|| {
            Error::Invalid(format!(
                "job '{name}' has no stored version {number}; see 'mesos job history {name}'"
            ))
        })?;
        Ok(Definition { version: number, file: version.as_written().to_file() })
    }

    /// Returns the stored versions of a job.
    ///
    /// # Errors
    ///
    /// Fails if the job does not exist or is not visible.
    pub fn history(&self, name: &str, visible: Permission<'_>) -> Result<History, Error> {
        let job = self.visible(name, visible)?;
        let mut stored: Vec<_> = job.header.versions().filter(|version| visible(&version.spec)).collect();
        stored.sort_by_key(|version| version.number);
        let mut previous = &Spec::default();
        let mut versions = Vec::new();
        for version in stored {
            let result = job.header.result_of(version);
            let mut differences = previous.differences(&version.spec);
            if versions.is_empty() {
                differences.iter_mut().for_each(|difference| drop(difference.old.take()));
            }
            versions.push(StoredVersion {
                number: version.number,
                time: version.created,
                author: version.author.clone(),
                result,
                error: version.failure.clone().filter(|_| result == VersionResult::Failed),
                differences,
                rollback_differences: job.spec().differences(&job.definition_after_rollback(version)),
            });
            previous = &version.spec;
        }
        versions.reverse();
        let rollback_target = job.rollback_target(None).ok().map(|version| version.number);
        Ok(History { current: job.header.current.number, rollback_target, versions })
    }
}
