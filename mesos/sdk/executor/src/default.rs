//! The default executor, which runs task groups.
//!
//! Each task runs in a container nested in the executor's, launched through the agent's operator API. When a
//! task fails or is killed, the other tasks in its group are killed. The executor exits when its last task
//! has terminated.
//!
//! With [task options](mesos_task_options), a group can have init steps, sidecars and files from templates.

mod container;
mod executor;
mod renderer;

use std::ffi::OsString;
use std::process::ExitCode;

pub use executor::DefaultExecutor;

use crate::Options;

/// The default executor's `main`. All configuration comes from the environment.
pub fn main(_arguments: Vec<OsString>) -> ExitCode {
    crate::main(|options: &Options| DefaultExecutor::new(options))
}
