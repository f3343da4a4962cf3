//! Processes of a container, for what has to work without the engine.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::proc;

/// How many digits the engine's id of a container has.
const ID_LENGTH: usize = 64;

/// A process that is known to be in a container.
#[derive(Debug, Clone, Copy)]
pub(super) struct Member {
    pub(super) pid: u32,
    /// Tells it from a later process with the same id.
    start_ticks: u64,
}

impl Member {
    /// The process that the engine names, if its cgroup is that of the container with this id. The engine may be in
    /// another pid namespace, where the number means somebody else.
    pub(super) fn find(pid: i64, container: &str) -> Option<Self> {
        let pid = u32::try_from(pid).ok()?;
        let start_ticks = proc::stat(pid).ok()??.start_ticks;
        let cgroups = std::fs::read_to_string(format!("/proc/{pid}/cgroup")).ok()?;
        (container.len() == ID_LENGTH && cgroups.contains(container)).then_some(Self { pid, start_ticks })
    }

    pub(super) fn is_gone(self) -> bool {
        proc::stat(self.pid).is_ok_and(|stat| stat.is_none_or(|stat| stat.start_ticks != self.start_ticks))
    }

    /// Kills it with all below it, as far as the rights of this process go.
    pub(super) async fn kill(self) {
        let work = move || {
            if !self.is_gone() {
                let pid = Pid::from_raw(self.pid as i32);
                // Stopped, it does not go on when its children die.
                let _ = kill(pid, Signal::SIGSTOP);
                let _ = proc::signal_family(self.pid, &[], Signal::SIGKILL);
                let _ = kill(pid, Signal::SIGKILL);
            }
        };
        let _ = tokio::task::spawn_blocking(work).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_outside_of_the_container_is_not_taken_for_one_of_it() {
        for pid in [-1, 0, 1, std::process::id().into()] {
            for container in ["", "/", &"a".repeat(ID_LENGTH)] {
                assert!(Member::find(pid, container).is_none(), "{pid} in '{container}'");
            }
        }
    }
}
