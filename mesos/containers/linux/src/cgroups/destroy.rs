//! Killing the processes in a cgroup and removing it.

use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::Backoff;

use super::{Cgroup, Version};
use crate::KernelError;

/// How long to wait for a cgroup to freeze before killing its processes anyway.
const FREEZE_WAIT_MAX: Duration = Duration::from_millis(100);

/// Polling interval.
const INTERVAL: Duration = Duration::from_millis(2);

/// The error for a cgroup that could not be removed.
#[derive(Debug, thiserror::Error)]
#[error("cgroup {} cannot be removed{}: {cause}", path.display(), describe_processes(processes))]
pub struct DestroyError {
    /// The cgroup's directory.
    pub path: PathBuf,
    /// The processes that remain in the cgroup.
    pub processes: Vec<u32>,
    /// The underlying error.
    #[source]
    pub cause: KernelError,
}

fn describe_processes(processes: &[u32]) -> String {
    let describe = |pid: &u32| {
        let name = std::fs::read_to_string(format!("/proc/{pid}/comm")).unwrap_or_default();
        format!("{pid} ({})", name.trim())
    };
    match processes {
        [] => String::new(),
        processes => {
            format!(", with processes {}", processes.iter().map(describe).collect::<Vec<_>>().join(", "))
        }
    }
}

impl Cgroup {
    /// Kills all processes in this cgroup and its descendants. If the cgroup can be frozen (in the freezer
    /// hierarchy or in v2), no process can escape by forking.
    ///
    /// The processes may not have exited yet when this returns.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn kill(&self) -> Result<(), KernelError> {
        if self.version() == Version::V2 && self.has("cgroup.kill") {
            return self.write("cgroup.kill", 1);
        }
        if self.is_empty()? {
            return Ok(());
        }
        let frozen = self.freeze(true);
        if frozen.is_ok() {
            let deadline = Instant::now() + FREEZE_WAIT_MAX;
            while !self.is_frozen() && Instant::now() < deadline {
                sleep(INTERVAL);
            }
        }
        let killed = self.signal(Signal::SIGKILL);
        if frozen.is_ok() {
            // A frozen process dies only once it is thawed.
            self.thaw()?;
        }
        killed
    }

    /// Returns whether this cgroup and its descendants contain no processes.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn is_empty(&self) -> Result<bool, KernelError> {
        if !self.processes()?.is_empty() {
            return Ok(false);
        }
        self.children()?.iter().try_fold(true, |empty, child| Ok(empty && child.is_empty()?))
    }

    /// Sends a signal to all processes in this cgroup and its descendants.
    ///
    /// # Errors
    ///
    /// Fails if the cgroup does not exist.
    pub fn signal(&self, signal: Signal) -> Result<(), KernelError> {
        // A process that is not visible in this pid namespace is listed as 0, which `kill` treats as the
        // caller's process group.
        for pid in self.processes()?.into_iter().filter(|pid| *pid != 0) {
            // An error means that the process has already exited.
            let _ = kill(Pid::from_raw(pid as i32), signal);
        }
        self.children()?.iter().try_for_each(|child| child.signal(signal))
    }

    /// Freezes or thaws all processes in this cgroup and its descendants.
    ///
    /// # Errors
    ///
    /// Fails if the hierarchy has no freezer.
    pub fn freeze(&self, frozen: bool) -> Result<(), KernelError> {
        match self.version() {
            Version::V1 => self.write("freezer.state", if frozen { "FROZEN" } else { "THAWED" }),
            Version::V2 => self.write("cgroup.freeze", u8::from(frozen)),
        }
    }

    /// Thaws this cgroup and its descendants, including those that were frozen separately.
    fn thaw(&self) -> Result<(), KernelError> {
        self.freeze(false)?;
        self.children()?.iter().try_for_each(Self::thaw)
    }

    /// Returns whether a freeze has taken effect on all processes.
    #[must_use]
    pub fn is_frozen(&self) -> bool {
        match self.version() {
            Version::V1 => self.read("freezer.state").is_ok_and(|state| state.trim() == "FROZEN"),
            Version::V2 => {
                self.read_values("cgroup.events").is_ok_and(|events| events.get("frozen") == Some(&1))
            }
        }
    }

    /// Kills all processes in this cgroup and its descendants, then removes it. Blocks for up to `wait_max`.
    ///
    /// # Errors
    ///
    /// Returns the cgroup that could not be removed and the processes that remain in it.
    pub fn destroy(&self, wait_max: Duration) -> Result<(), DestroyError> {
        // Fast path: the cgroup is usually empty already.
        if std::fs::remove_dir(self.path()).is_ok() {
            return Ok(());
        }
        let deadline = Instant::now() + wait_max;
        let mut backoff = Backoff::new(INTERVAL, FREEZE_WAIT_MAX);
        loop {
            let Err(error) = self.kill().and_then(|()| self.remove()) else { return Ok(()) };
            if error.is_not_found() && !self.exists() {
                return Ok(());
            }
            if Instant::now() >= deadline {
                let processes = self.processes().unwrap_or_default();
                return Err(DestroyError { path: error.path.clone(), processes, cause: error });
            }
            sleep(backoff.advance());
        }
    }

    /// Removes this cgroup and its descendants, which must contain no processes.
    fn remove(&self) -> Result<(), KernelError> {
        for child in self.children()? {
            child.remove()?;
        }
        match std::fs::remove_dir(self.path()) {
            Err(error) if error.kind() != std::io::ErrorKind::NotFound => {
                Err(KernelError::at("remove cgroup", self.path())(error))
            }
            _ => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    use super::*;
    use crate::cgroups::Hierarchies;

    /// Skipped unless run as root with cgroups mounted. Tests both versions if both are available.
    #[test]
    fn destroy_removes_a_cgroup_with_its_processes_and_children_as_root() {
        let hierarchies = Hierarchies::mounted().unwrap();
        let found: Vec<_> = hierarchies.find("freezer").into_iter().chain(hierarchies.unified()).collect();
        if !nix::unistd::geteuid().is_root() || found.is_empty() {
            stout::testing::skip("requires root and cgroups");
            return;
        }
        for hierarchy in found {
            let cgroup = Cgroup::new(&hierarchy, format!("mesos_linux_{}", std::process::id()));
            let below = Cgroup::new(&hierarchy, cgroup.path().join("a/b"));
            below.create().unwrap();
            let mut children = [&cgroup, &below].map(|cgroup| {
                let child = Command::new("sleep").arg("600").spawn().unwrap();
                cgroup.add(child.id()).unwrap();
                child
            });
            // Simulate an interrupted destroy, which leaves a cgroup frozen.
            below.freeze(true).unwrap();
            assert!(!cgroup.is_empty().unwrap());
            cgroup.destroy(Duration::from_secs(10)).unwrap();
            assert!(!cgroup.exists(), "{cgroup:?}");
            assert!(children.iter_mut().all(|child| child.wait().unwrap().signal() == Some(9)));
            // `destroy` is idempotent.
            cgroup.destroy(Duration::ZERO).unwrap();
        }
    }

    #[test]
    fn error_lists_the_remaining_processes() {
        let cause =
            KernelError::new("remove cgroup", std::path::Path::new("/c/a"), std::io::Error::other("busy"));
        let error = DestroyError { path: "/c/a".into(), processes: vec![std::process::id()], cause };
        let text = error.to_string();
        let own = format!("cgroup /c/a cannot be removed, with processes {} (", std::process::id());
        assert!(text.starts_with(&own) && text.ends_with("): failed to remove cgroup /c/a: busy"), "{text}");
    }
}
