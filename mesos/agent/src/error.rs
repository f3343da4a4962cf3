//! Errors that prevent an agent from starting.

use std::error::Error;
use std::path::PathBuf;

use mesos_coordination::DetectorError;
use mesos_daemon::access::AccessError;
use stout::error::chain;

/// An error that prevents the agent from starting.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum StartError {
    /// A flag has an invalid value.
    #[error("invalid flag --{flag}: {reason}")]
    Flag {
        /// The name of the flag.
        flag: &'static str,
        /// The reason that the value is invalid.
        reason: String,
    },
    /// The disk that a flag leads to has no blocks or inodes left.
    #[error("the disk of --{flag} is full: {reason}")]
    DiskFull {
        /// The name of the flag.
        flag: &'static str,
        /// The operation that has failed.
        reason: String,
    },
    /// Authentication or authorization cannot be set up from the flags.
    #[error(transparent)]
    Access(#[from] AccessError),
    /// Master detection failed.
    #[error(transparent)]
    Master(#[from] DetectorError),
    /// The checkpointed state cannot be recovered.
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
        /// The cause of the failure.
        reason: String,
        /// The symlink to the previous agent's checkpoint directory.
        latest: PathBuf,
    },
    /// Containers of an Apache Mesos agent are running.
    #[error(
        "containers of an Apache Mesos agent are still running (processes {pids:?}), and this agent cannot \
         recover them. They were left untouched. To drain the machine, start the Apache Mesos agent again and \
         send it SIGUSR1, or run 'mesos maintenance start HOSTNAME'. To abandon the tasks, kill these processes \
         and their descendants"
    )]
    NotDrained {
        /// The first process of each container.
        pids: Vec<u32>,
    },
    /// The agent's process cannot be spawned.
    #[error("failed to start the agent: {0}")]
    Spawn(#[from] libprocess::SpawnError),
}

/// Returns a function that converts an error or a message into the error for `--flag`.
pub(crate) fn invalid<E: Into<Box<dyn Error + Send + Sync>>>(flag: &'static str) -> impl Fn(E) -> StartError {
    move |error| {
        let error = error.into();
        let reason = chain(&*error);
        let mut causes = std::iter::successors(Some(&*error as &dyn Error), |&cause| cause.source());
        match causes.any(|cause| cause.downcast_ref().is_some_and(stout::fs::reserve::is_full)) {
            true => StartError::DiskFull { flag, reason },
            false => StartError::Flag { flag, reason },
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::{self, ErrorKind};

    use super::*;

    #[test]
    fn full_disk_is_no_invalid_flag() {
        let error = |kind| invalid("work_dir")(io::Error::from(kind));
        assert!(matches!(error(ErrorKind::StorageFull), StartError::DiskFull { flag: "work_dir", .. }));
        assert!(matches!(error(ErrorKind::NotADirectory), StartError::Flag { .. }));
    }
}
