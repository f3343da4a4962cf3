//! Direct access to a container's processes, for operations that must work without the engine.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde_json::Value;
use stout::proc;

/// Number of digits in a Docker container ID.
const ID_LENGTH: usize = 64;

/// A process verified to belong to a container.
#[derive(Debug, Clone, Copy)]
pub(super) struct ContainerProcess {
    pub(super) pid: u32,
    /// Distinguishes the process from a later one that reuses its pid.
    start_ticks: u64,
}

impl ContainerProcess {
    /// Returns the process with the pid that the engine reported, if it is in the cgroup of `container`. The
    /// engine may run in another pid namespace, in which case the pid refers to a different process here.
    pub(super) fn find(pid: &Value, container: &Value) -> Option<Self> {
        let pid = u32::try_from(pid.as_i64()?).ok()?;
        let container = container.as_str()?;
        let start_ticks = proc::stat(pid).ok()??.start_ticks;
        let cgroups = std::fs::read_to_string(format!("/proc/{pid}/cgroup")).ok()?;
        (container.len() == ID_LENGTH && cgroups.contains(container)).then_some(Self { pid, start_ticks })
    }

    pub(super) fn has_exited(self) -> bool {
        proc::stat(self.pid).is_ok_and(|stat| stat.is_none_or(|stat| stat.start_ticks != self.start_ticks))
    }

    /// Kills the process and its descendants, as far as this process's privileges allow.
    pub(super) fn kill(self) {
        if !self.has_exited() {
            let pid = Pid::from_raw(self.pid as i32);
            // Stop it first, so that it cannot continue when its children die.
            let _ = kill(pid, Signal::SIGSTOP);
            let _ = proc::signal_process_tree(self.pid, &[], Signal::SIGKILL);
            let _ = kill(pid, Signal::SIGKILL);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_outside_the_container_is_not_found() {
        for pid in [-1_i64, 0, 1, std::process::id().into()] {
            for container in ["", "/", &"a".repeat(ID_LENGTH)] {
                let found = ContainerProcess::find(&Value::from(pid), &Value::from(container));
                assert!(found.is_none(), "{pid} in '{container}'");
            }
        }
    }
}
