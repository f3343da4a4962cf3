//! Freezes a container for a limited time.
//!
//! A helper process freezes the container, and thaws it when its input closes or the time is up. A container thus
//! never stays frozen because the agent has crashed or hangs. If the helper is killed, the agent thaws it.

use std::collections::BTreeSet;
use std::io::{self, Read, Write};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitCode, Stdio};
use std::sync::mpsc::{self, Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

use libprocess::Failure;
use mesos_containerizer_api::FrozenContainer;
use mesos_linux::KernelError;
use mesos_linux::cgroups::Cgroup;
use nix::sys::signal::{SigSet, Signal, kill};
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};
use stout::error::chain;
use stout::proc;

use crate::Helper;
use crate::runtime::ContainerDir;
use crate::watch::Identity;

/// The first argument of the helper, and the name of the file with its [`Target`]. The file exists while the
/// container may be frozen.
pub(crate) const STAGE: &str = "freeze";

const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// The processes to freeze.
#[derive(Serialize, Deserialize)]
pub(crate) struct Target {
    /// Without a cgroup, the descendants of the supervisors get SIGSTOP.
    pub(crate) cgroup: Option<Cgroup>,
    /// The process IDs and start times.
    pub(crate) supervisors: Vec<(u32, u64)>,
    pub(crate) timeout: Duration,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum FreezeError {
    #[error("the limit of {} was reached", stout::duration::format(*.0))]
    Timeout(Duration),
    #[error("the freeze was canceled")]
    Canceled,
    #[error("the process that froze them was killed")]
    Killed,
    /// The helper's own message.
    #[error("{0}")]
    Reported(String),
    #[error(transparent)]
    Cgroup(#[from] KernelError),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// The agent's handle to the helper.
pub(crate) struct Freezer {
    helper: Option<Child>,
    directory: ContainerDir,
}

impl Freezer {
    /// Starts the helper, and blocks until the container is frozen.
    pub(crate) fn start(
        helper: &Helper,
        directory: ContainerDir,
        target: &Target,
    ) -> Result<Self, FreezeError> {
        directory.write_json(STAGE, target)?;
        let mut command = Command::new(&helper.program);
        command.args(&helper.arguments).arg(STAGE).arg(directory.path()).process_group(0);
        let mut child =
            command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn()?;
        let is_frozen = child.stdout.as_mut().is_some_and(|output| output.read_exact(&mut [0]).is_ok());
        let mut freezer = Self { helper: Some(child), directory };
        match is_frozen {
            true => Ok(freezer),
            false => freezer.finish().and(Err(FreezeError::Canceled)),
        }
    }

    fn finish(&mut self) -> Result<(), FreezeError> {
        let Some(helper) = self.helper.take() else { return Ok(()) };
        // This closes the helper's input.
        let output = helper.wait_with_output();
        thaw_abandoned(&self.directory);
        let output = output?;
        match output.status.code() {
            Some(0) => Ok(()),
            Some(_) => Err(FreezeError::Reported(String::from_utf8_lossy(&output.stderr).trim().to_owned())),
            None => Err(FreezeError::Killed),
        }
    }
}

impl FrozenContainer for Freezer {
    fn thaw(mut self: Box<Self>) -> Result<(), Failure> {
        Ok(self.finish()?)
    }
}

impl Drop for Freezer {
    fn drop(&mut self) {
        let _ = self.finish();
    }
}

/// Thaws a container whose helper has not done so.
pub(crate) fn thaw_abandoned(directory: &ContainerDir) {
    if let Ok(Some(target)) = directory.read_json::<Target>(STAGE) {
        let processes =
            if target.cgroup.is_some() { Vec::new() } else { target.processes().unwrap_or_default() };
        target.thaw(directory, &processes.iter().map(|process| process.pid).collect::<Vec<_>>());
    }
}

/// Runs the helper.
pub(crate) fn main(directory: &ContainerDir) -> ExitCode {
    match hold(directory) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            // The agent may be gone.
            let _ = write!(io::stderr(), "{}", chain(&error));
            ExitCode::FAILURE
        }
    }
}

fn hold(directory: &ContainerDir) -> Result<(), FreezeError> {
    let _ = SigSet::from_iter([Signal::SIGHUP, Signal::SIGINT, Signal::SIGTERM]).thread_block();
    let target: Target = directory.read_json(STAGE)?.ok_or(FreezeError::Canceled)?;
    let (sender, closed) = mpsc::channel();
    std::thread::Builder::new().spawn(move || {
        let _ = io::copy(&mut io::stdin(), &mut io::sink());
        let _ = sender.send(());
    })?;
    let limit = Limit { closed, started: Instant::now(), timeout: target.timeout };
    let mut stopped = Vec::new();
    let held = target.freeze(&limit, &mut stopped).and_then(|()| {
        writeln!(io::stdout())?;
        limit.wait_for_release()
    });
    target.thaw(directory, &stopped);
    held
}

/// The events that end a freeze.
struct Limit {
    closed: Receiver<()>,
    started: Instant,
    timeout: Duration,
}

impl Limit {
    fn wait_until(&self, condition: impl Fn() -> bool) -> Result<(), FreezeError> {
        while !condition() {
            if self.closed.recv_timeout(POLL_INTERVAL) != Err(RecvTimeoutError::Timeout) {
                return Err(FreezeError::Canceled);
            }
            if self.started.elapsed() > self.timeout {
                return Err(FreezeError::Timeout(self.timeout));
            }
        }
        Ok(())
    }

    fn wait_for_release(&self) -> Result<(), FreezeError> {
        let remaining = self.timeout.saturating_sub(self.started.elapsed());
        self.closed.recv_timeout(remaining).map_err(|_| FreezeError::Timeout(self.timeout))
    }
}

impl Target {
    /// Freezes the processes, and adds those that it sends SIGSTOP to `stopped`.
    fn freeze(&self, limit: &Limit, stopped: &mut Vec<u32>) -> Result<(), FreezeError> {
        if let Some(cgroup) = &self.cgroup {
            cgroup.freeze(true)?;
            return limit.wait_until(|| cgroup.is_frozen());
        }
        let mut seen: BTreeSet<u32> = self.supervisors.iter().map(|(pid, _)| *pid).collect();
        loop {
            // Parents stop first. They do not notice their children stopping, and none is left waiting in `vfork`.
            let mut next = self.processes()?;
            next.retain(|process| seen.contains(&process.ppid) && !seen.contains(&process.pid));
            if next.is_empty() {
                return Ok(());
            }
            seen.extend(next.iter().map(|process| process.pid));
            for process in next.iter().filter(|process| process.state != 'T') {
                stopped.push(process.pid);
                signal(process.pid, Signal::SIGSTOP);
            }
            limit.wait_until(|| next.iter().all(|process| is_stopped(process.pid)))?;
        }
    }

    fn thaw(&self, directory: &ContainerDir, stopped: &[u32]) {
        // The container may have been destroyed, so failures are ignored.
        if let Some(cgroup) = &self.cgroup {
            let _ = cgroup.freeze(false);
        }
        stopped.iter().rev().for_each(|pid| signal(*pid, Signal::SIGCONT));
        let _ = stout::fs::remove_file(directory.file(STAGE));
    }

    /// Returns the descendants of the supervisors, parents first.
    fn processes(&self) -> io::Result<Vec<proc::Stat>> {
        let is_alive = |&&(pid, start_ticks): &&(u32, u64)| Identity { pid, start_ticks }.is_alive();
        let mut parents: BTreeSet<u32> =
            self.supervisors.iter().filter(is_alive).map(|(pid, _)| *pid).collect();
        let (mut others, mut found) = (proc::snapshot()?, Vec::new());
        while !parents.is_empty() {
            let children: Vec<_> = others.extract_if(.., |process| parents.contains(&process.ppid)).collect();
            parents = children.iter().map(|process| process.pid).collect();
            found.extend(children);
        }
        Ok(found)
    }
}

fn signal(pid: u32, signal: Signal) {
    // The process may have exited. One that may not be signaled keeps running until the time is up.
    let _ = kill(Pid::from_raw(pid.cast_signed()), signal);
}

/// Returns whether all threads of a process have stopped or exited.
fn is_stopped(pid: u32) -> bool {
    let threads = std::fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    let mut threads =
        threads.filter_map(|entry| proc::stat(entry.file_name().to_str()?.parse().ok()?).ok()?);
    threads.all(|thread| thread.has_exited() || matches!(thread.state, 'T' | 't'))
}
