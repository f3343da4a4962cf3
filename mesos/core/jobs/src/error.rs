//! The errors of requests.

use mesos_job_api::spec::{Access, Problem};

/// A rejected request. The job is unchanged.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Error {
    /// The job does not exist, or the caller may not view it.
    #[error("there is no job '{}'", .0.escape_debug())]
    NotFound(String),
    /// The caller lacks a permission.
    #[error("not authorized to manage {subject}")]
    Forbidden {
        /// Describes the definition, without details that the caller may not view.
        subject: String,
        /// What the definition needs.
        access: Access,
    },
    /// Instances would start without the data that they have.
    #[error("{0}")]
    VolumeChange(String),
    /// A field of the job file conflicts with other jobs.
    #[error("{0}")]
    Field(Problem),
    /// The verdict needs the master's inventory, which the server has not read yet. Another attempt may succeed.
    #[error("{0}")]
    LogNotChecked(String),
    /// The change adds work, and the disk of this directory is full.
    #[error(
        "the disk of the job server's directory {0} is full: until it has room again, the server accepts no change \
         that adds work, but jobs can be stopped and scaled down"
    )]
    DiskFull(String),
    /// The request is impossible.
    #[error("{0}")]
    Invalid(String),
}

pub(crate) fn require(holds: bool, problem: &str) -> Result<(), Error> {
    if holds { Ok(()) } else { Err(Error::Invalid(problem.to_owned())) }
}
