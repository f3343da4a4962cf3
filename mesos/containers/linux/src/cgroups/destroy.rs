//! Ending all processes of a cgroup, and the cgroup.

use std::path::PathBuf;
use std::thread::sleep;
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::Backoff;

use super::{Cgroup, Version};
use crate::KernelError;

/// How long a cgroup may take to freeze before its processes are killed as they are.
const FREEZE_WAIT_MAX: Duration = Duration::from_millis(100);

/// How often is looked whether something has happened.
const INTERVAL: Duration = Duration::from_millis(2);

/// A cgroup that cannot be removed.
#[derive(Debug, thiserror::Error)]
#[error("cgroup {} cannot be removed{}: {cause}", path.display(), described(processes))]
pub struct Stuck {
    /// Its directory.
    pub path: PathBuf,
    /// The processes that are still in it.
    pub processes: Vec<u32>,
    /// What the kernel says.
    pub cause: KernelError,
}

fn described(processes: &[u32]) -> String {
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
    /// Kills all processes in it and below it. None of them can escape by forking where the cgroup can be frozen:
    /// in the hierarchy of the freezer, and in version 2.
    ///
    /// They may take a moment to be gone.
    ///
    /// # Errors
    ///
    /// It is not there.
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
            // A process that is frozen dies when it thaws.
            self.thaw()?;
        }
        killed
    }

    /// Whether no process is in it or below it.
    ///
    /// # Errors
    ///
    /// It is not there.
    pub fn is_empty(&self) -> Result<bool, KernelError> {
        if !self.processes()?.is_empty() {
            return Ok(false);
        }
        self.children()?.iter().try_fold(true, |empty, child| Ok(empty && child.is_empty()?))
    }

    /// Sends a signal to all processes in it and below it.
    ///
    /// # Errors
    ///
    /// It is not there.
    pub fn signal(&self, signal: Signal) -> Result<(), KernelError> {
        // A process that this one cannot see, in another pid namespace, has the id 0. To `kill` that is its own group.
        for pid in self.processes()?.into_iter().filter(|pid| *pid != 0) {
            // One that cannot be signalled has ended.
            let _ = kill(Pid::from_raw(pid as i32), signal);
        }
        self.children()?.iter().try_for_each(|child| child.signal(signal))
    }

    /// Stops all processes in it and below it, or lets them go on.
    ///
    /// # Errors
    ///
    /// Its hierarchy has no freezer.
    pub fn freeze(&self, frozen: bool) -> Result<(), KernelError> {
        match self.version() {
            Version::V1 => self.write("freezer.state", if frozen { "FROZEN" } else { "THAWED" }),
            Version::V2 => self.write("cgroup.freeze", u8::from(frozen)),
        }
    }

    /// Lets all go on, also those in cgroups below that were stopped by themselves.
    fn thaw(&self) -> Result<(), KernelError> {
        self.freeze(false)?;
        self.children()?.iter().try_for_each(Self::thaw)
    }

    fn is_frozen(&self) -> bool {
        match self.version() {
            Version::V1 => self.read("freezer.state").is_ok_and(|state| state.trim() == "FROZEN"),
            Version::V2 => {
                self.read_values("cgroup.events").is_ok_and(|events| events.get("frozen") == Some(&1))
            }
        }
    }

    /// Ends all that is in it and below it, and removes it. Ready when it is gone, or after `wait_max`.
    ///
    /// # Errors
    ///
    /// The cgroup that is left, and who is in it.
    pub fn destroy(&self, wait_max: Duration) -> Result<(), Stuck> {
        // Mostly nothing is in it any more.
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
                return Err(Stuck { path: error.path.clone(), processes, cause: error });
            }
            sleep(backoff.advance());
        }
    }

    /// Removes it and those below it, if no process is left in them.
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

    /// Needs root and mounted cgroups; says so when they are not there. Both versions are tried where both are.
    #[test]
    fn cgroup_goes_with_all_that_is_in_it_as_root() {
        let hierarchies = Hierarchies::mounted().unwrap();
        let found: Vec<_> = hierarchies.find("freezer").into_iter().chain(hierarchies.unified()).collect();
        if !nix::unistd::geteuid().is_root() || found.is_empty() {
            println!("skipped: it takes root and cgroups");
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
            // As one is left whose end was cut short.
            below.freeze(true).unwrap();
            assert!(!cgroup.is_empty().unwrap());
            cgroup.destroy(Duration::from_secs(10)).unwrap();
            assert!(!cgroup.exists(), "{cgroup:?}");
            assert!(children.iter_mut().all(|child| child.wait().unwrap().signal() == Some(9)));
            // Done already is as good.
            cgroup.destroy(Duration::ZERO).unwrap();
        }
    }

    #[test]
    fn what_is_left_is_named() {
        let cause =
            KernelError::new("remove cgroup", std::path::Path::new("/c/a"), std::io::Error::other("busy"));
        let stuck = Stuck { path: "/c/a".into(), processes: vec![std::process::id()], cause };
        let text = stuck.to_string();
        let own = format!("cgroup /c/a cannot be removed, with processes {} (", std::process::id());
        assert!(text.starts_with(&own) && text.ends_with("): failed to remove cgroup /c/a: busy"), "{text}");
    }
}
