//! The executor of tasks that are a command.
//!
//! It runs one task, as a process of its own process group in the sandbox, with its own environment
//! and that of the task, and ends when the end of the task was acknowledged. With another [`Runtime`] the task
//! runs elsewhere, such as in a Docker container.

mod child;
mod executor;
mod runtime;

use std::ffi::OsString;
use std::process::ExitCode;

pub(crate) use child::Child;
pub use executor::CommandExecutor;
pub use runtime::{Runtime, SendSignal, Started};

use crate::Options;

/// The command executor's `main`: everything it needs is in the environment.
pub fn main(_arguments: Vec<OsString>) -> ExitCode {
    crate::main(|options: &Options| CommandExecutor::new(options))
}

/// The `main` of a command executor whose task is run by what `runtime` makes.
pub fn main_with<R: Runtime>(runtime: impl FnOnce(&Options) -> R) -> ExitCode {
    crate::main(|options: &Options| CommandExecutor::with_runtime(options, runtime(options)))
}
