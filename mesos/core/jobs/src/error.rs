//! The errors of requests.

use crate::spec::{Access, Problem};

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
    /// The request is impossible.
    #[error("{0}")]
    Invalid(String),
}

pub(crate) fn require(holds: bool, problem: &str) -> Result<(), Error> {
    if holds { Ok(()) } else { Err(Error::Invalid(problem.to_owned())) }
}

/// The kind of an error response, for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorCode {
    /// See [`Error::NotFound`].
    JobNotFound,
    /// See [`Error::Forbidden`].
    Forbidden,
    /// See [`Error::VolumeChange`].
    VolumeChange,
    /// The job file is invalid.
    InvalidFile,
    /// Another part of the request is invalid, or the job's state does not allow it.
    InvalidRequest,
    /// No server leads. The request was not processed.
    NoLeader,
    /// The leader stopped, and a change may or may not be stored.
    Interrupted,
    /// The server has failed to process the request.
    Internal,
}

impl ErrorCode {
    /// The response header that has the code.
    pub const HEADER: &str = "mesos-error-code";

    /// The response headers that locate an [`Error::Field`]: the field's path, and the line within its template.
    pub const FIELD_HEADER: &str = "mesos-error-field";
    /// See [`FIELD_HEADER`](Self::FIELD_HEADER).
    pub const TEMPLATE_LINE_HEADER: &str = "mesos-error-template-line";

    /// Returns the header's value.
    pub fn as_str(self) -> &'static str {
        match self {
            Self::JobNotFound => "job_not_found",
            Self::Forbidden => "forbidden",
            Self::VolumeChange => "volume_change",
            Self::InvalidFile => "invalid_file",
            Self::InvalidRequest => "invalid_request",
            Self::NoLeader => "no_leader",
            Self::Interrupted => "interrupted",
            Self::Internal => "internal",
        }
    }
}
