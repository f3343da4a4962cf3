//! The API of the job framework: the job file, the requests that change a job, and the responses.
//!
//! The job server and its clients share these types. The decisions are in `mesos-jobs`.
//!
//! ```
//! use mesos_job_api::{Change, Spec};
//!
//! let spec = Spec::parse("name = 'web'\ncommand = 'sleep 1000'\ncount = 3")?;
//! let (action, arguments) = Change::Scale { count: spec.count + 1 }.to_action().unwrap();
//! assert_eq!(action, "scale");
//! assert_eq!(arguments.to_string(), r#"{"count":4}"#);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#![forbid(unsafe_code)]

mod change;
mod error_code;
mod rollout;
mod run;
#[cfg(test)]
mod schemas;
pub mod spec;
pub mod view;

pub use change::{Change, Volumes};
pub use error_code::ErrorCode;
pub use rollout::{FailedTask, Rollout, RolloutState};
pub use run::{Parameters, Run, RunState};
pub use spec::Spec;
