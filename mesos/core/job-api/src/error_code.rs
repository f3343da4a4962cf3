//! The codes and headers of error responses.

/// The kind of an error response, for programs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorCode {
    /// The job does not exist, or the caller may not view it.
    JobNotFound,
    /// The caller lacks a permission.
    Forbidden,
    /// Instances would start without the data that they have.
    VolumeChange,
    /// The job file is invalid.
    InvalidFile,
    /// Another part of the request is invalid, or the job's state does not allow it.
    InvalidRequest,
    /// No server leads. The request was not processed.
    NoLeader,
    /// The leader's disk is full, and the change would add work. It was not processed.
    DiskFull,
    /// The disk of the only server does not respond. The change was not processed.
    DiskStalled,
    /// The leader stopped, and a change may or may not be stored.
    Interrupted,
    /// The server has failed to process the request.
    Internal,
}

impl ErrorCode {
    /// The response header that has the code.
    pub const HEADER: &str = "mesos-error-code";

    /// The response headers that locate a [`Problem`](crate::spec::Problem): the field's path, and the line within its template.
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
            Self::DiskFull => "disk_full",
            Self::DiskStalled => "disk_stalled",
            Self::Interrupted => "interrupted",
            Self::Internal => "internal",
        }
    }
}
