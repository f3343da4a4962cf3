//! The executor library and the bundled executors.
//!
//! An executor is a program that an agent starts to run a framework's tasks. Implement [`Executor`] and pass
//! it to [`run`], which keeps it subscribed to the agent through the v1 executor API. It retries
//! subscriptions with exponential backoff, resends unacknowledged tasks and updates after an agent restart,
//! and enforces the shutdown grace period.
//!
//! Every agent includes two executors: [`command`] runs a single command task, and [`default`] runs task
//! groups as nested containers.

#![forbid(unsafe_code)]

use std::process::ExitCode;

mod agent;
mod check_commands;
pub mod command;
pub mod default;
mod driver;
mod executor;
mod nested;
mod options;
mod os;
mod stderr;
mod supervisor;
mod task_options;
mod tasks;
#[cfg(test)]
mod testing;
mod unacknowledged;

pub use agent::CallError;
pub use driver::{Driver, RunError, run};
pub use executor::Executor;
pub use options::{EnvironmentError, Options};

/// Runs a bundled executor as the whole program. All configuration comes from the environment.
fn main<E: Executor>(executor: impl FnOnce(&Options) -> E) -> ExitCode {
    // Tasks run as the same user and could otherwise read the executor's token from its environment and
    // memory.
    if let Err(error) = os::hide_memory() {
        stderr::log_line(&format!(
            "Failed to hide the executor's authentication token from its tasks: {error}"
        ));
    }
    let outcome = Options::from_env().map_err(|error| error.to_string()).and_then(|options| {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
        let runtime = runtime.map_err(|error| format!("failed to start: {error}"))?;
        let executor = executor(&options);
        let outcome = runtime.block_on(run(executor, options)).map_err(|error| error.to_string());
        // Do not wait for file reads or name lookups that are still in flight.
        runtime.shutdown_background();
        outcome
    });
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(problem) => {
            stderr::log_line(&problem);
            ExitCode::FAILURE
        }
    }
}
