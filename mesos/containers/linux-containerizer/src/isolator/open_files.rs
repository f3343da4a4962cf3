//! `--default_container_open_files`: limits the open files of containers that request no limit.

use mesos_linux::limits;

use super::{BoxError, Isolator, Launch};
use crate::launch_info::LaunchInfo;

const RESOURCE: &str = "NOFILE";

struct OpenFiles {
    soft: u64,
    hard: Option<u64>,
}

/// The isolator must run after `posix/rlimits`.
pub(crate) fn create(soft: u64) -> Result<Box<dyn Isolator>, BoxError> {
    let (_, hard) = limits::get(RESOURCE)?;
    match hard {
        Some(hard) if soft > hard => {
            Err(format!("{soft} exceeds the agent's hard limit of {hard} open files (ulimit -Hn)").into())
        }
        _ => Ok(Box::new(OpenFiles { soft, hard })),
    }
}

impl Isolator for OpenFiles {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        let is_requested = info.rlimits.iter().any(|(resource, ..)| resource == RESOURCE);
        // A privileged container is a plugin of the agent, not a task.
        if !is_requested && !launch.config.privileged {
            info.rlimits.push((RESOURCE.to_owned(), Some(self.soft), self.hard));
        }
        Ok(())
    }
}
