//! The command executor.
//!
//! It runs a single task as a process with its own process group (a job object on Windows) in the sandbox, using the executor's
//! environment plus the task's. It exits once the task's terminal status update is acknowledged. A different
//! [`Runtime`] can run the task elsewhere, such as in a Docker container.

mod executor;
mod runtime;

use std::ffi::OsString;
use std::process::ExitCode;

pub use executor::CommandExecutor;
pub use runtime::{Runtime, SendSignal, Started};

use crate::Options;
pub use crate::os::Signal;

/// The executor's authentication token, which must not be passed to the task.
pub(crate) const TOKEN: &str = "MESOS_EXECUTOR_AUTHENTICATION_TOKEN";

/// The standard streams that a command inherits. It always inherits stderr.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Streams {
    None,
    Output,
    /// Output, and the terminal as its input.
    Terminal,
}

/// The command executor's `main`. All configuration comes from the environment.
pub fn main(_arguments: Vec<OsString>) -> ExitCode {
    crate::main(|options: &Options| CommandExecutor::new(options))
}

/// The `main` of a command executor that runs its task in the runtime that `runtime` creates.
pub fn main_with<R: Runtime>(runtime: impl FnOnce(&Options) -> R) -> ExitCode {
    crate::main(|options: &Options| CommandExecutor::with_runtime(options, runtime(options)))
}
