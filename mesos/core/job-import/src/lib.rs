//! Converts Marathon apps and groups, and Chronos jobs, to job files.
//!
//! [`convert`] detects the kind of its input. It records each value that it reads and reports all
//! others, so a field that it does not know appears as an [`Omission`].
//!
//! ```
//! let import = mesos_job_import::convert(r#"{"id": "/web", "cmd": "./serve", "tty": true}"#)?;
//! let job = &import.jobs[0];
//! assert!(job.toml.contains(r#"command = "./serve""#));
//! assert_eq!(job.omitted[0].field, "tty");
//! # Ok::<(), mesos_job_import::Error>(())
//! ```

#![forbid(unsafe_code)]

mod chronos;
mod docker;
mod document;
mod environment;
mod error;
mod job_file;
mod marathon;
mod names;
mod node;
mod placement;
mod references;
mod report;
mod task;
mod volumes;

pub use error::Error;

/// The maximum size of the input.
pub const INPUT_BYTES_MAX: usize = 16 << 20;

/// The result of a conversion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Import {
    /// The converted jobs.
    pub jobs: Vec<Job>,
    /// Omissions that belong to no job: fields of groups, pods, and definitions with nothing to run.
    /// Their paths start at the root of the input.
    pub omitted: Vec<Omission>,
    /// The apps and jobs that have an invalid field, each with its ID or name.
    pub rejected: Vec<(String, Error)>,
}

/// A converted app or job.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Job {
    /// The job's name, which is unique within the import.
    pub name: String,
    /// The absolute Marathon ID, or the Chronos name.
    pub origin: String,
    /// The job file. It starts with comments that list `omitted`.
    pub toml: String,
    /// The omitted and changed fields. Their paths start at the app or job.
    pub omitted: Vec<Omission>,
}

/// A field that was omitted, or converted only approximately.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Omission {
    /// The JSON path, such as `container.docker.privileged` or `healthChecks[1]`.
    pub field: String,
    /// What changed, and what to do instead. It never contains a variable's value or a credential.
    pub reason: String,
}

/// Converts a Marathon app, group or API response, a Chronos job, or a list of these.
///
/// # Errors
///
/// Fails if the text is too large, is not JSON in one of these forms, or has a field of the wrong type in every app and job.
pub fn convert(text: &str) -> Result<Import, Error> {
    if text.len() > INPUT_BYTES_MAX {
        return Err(Error::TooLarge);
    }
    let json = text.trim_prefix('\u{feff}');
    let value = serde_json::from_str(json).map_err(Error::syntax)?;
    document::convert(&value)
}
