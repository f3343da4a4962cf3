//! Errors that prevent an agent from starting.

use std::path::PathBuf;

use mesos_coordination::DetectorError;
use mesos_daemon::access::AccessError;

/// Why an agent cannot start.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// A flag makes no sense here.
    #[error("invalid flag --{flag}: {reason}")]
    Flag {
        /// The flag.
        flag: &'static str,
        /// What is wrong with it.
        reason: String,
    },
    /// Nobody can be let in as the flags say.
    #[error(transparent)]
    Access(#[from] AccessError),
    /// The master cannot be found.
    #[error(transparent)]
    Master(#[from] DetectorError),
    /// What the agent remembers cannot be taken up.
    #[error(
        "Failed to perform recovery: {reason}\n\
         If recovery failed due to a change in configuration and you want to\n\
         keep the current agent id, you might want to change the\n\
         `--reconfiguration_policy` flag to a more permissive value.\n\
         \n\
         To restart this agent with a new agent id instead, do as follows:\n\
         rm -f {}\n\
         This ensures that the agent does not recover old live executors.",
        latest.display()
    )]
    Recovery {
        /// What is wrong.
        reason: String,
        /// The link to the agent that was.
        latest: PathBuf,
    },
    /// The agent's process cannot be started.
    #[error("failed to start the agent: {0}")]
    Spawn(#[from] libprocess::SpawnError),
}

/// Turns a reason into the error for `--flag`.
pub(crate) fn invalid(flag: &'static str) -> impl Fn(String) -> StartError {
    move |reason| StartError::Flag { flag, reason }
}
