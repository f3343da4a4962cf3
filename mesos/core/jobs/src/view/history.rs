//! The stored versions of a job, and what each has changed.

use mesos_job_api::spec::Spec;
use mesos_job_api::view::{Definition, History, StoredVersion, VersionResult};

use crate::Permission;
use crate::error::Error;
use crate::header::{Header, Version};
use crate::scheduler::Scheduler;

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
