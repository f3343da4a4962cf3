//! Linux.

mod abandoned;
mod csi_plugin;
pub(crate) mod images;
pub(crate) mod inspection;
mod interrupt;
pub(crate) mod terminal;

use std::fs::{File, TryLockError};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::Path;
use std::process::ExitCode;

pub(crate) use abandoned::remove_if_abandoned;
use anyhow::Context as _;
pub(crate) use csi_plugin::csi_plugin;
pub(crate) use interrupt::Interrupts;
pub(crate) use mesos_csi_plugin::{Backing, PublishBy};
pub(crate) use mesos_linux_containerizer::use_standard_umask;
use nix::errno::Errno;
use nix::fcntl::{FcntlArg, fcntl};
use nix::libc;
use nix::sys::signal::{SIGWINCH, SigSet};
use nix::sys::stat::fstat;
use tokio::signal::unix::{Signal, SignalKind, signal};

pub(crate) const HOME_VARIABLE: &str = "HOME";

/// Gives `path` the owner of `model`. Only root can, and another user's files need no change.
pub(crate) fn copy_owner(model: &Path, path: &Path) -> std::io::Result<()> {
    if !nix::unistd::geteuid().is_root() {
        return Ok(());
    }
    let model = std::fs::metadata(model)?;
    std::os::unix::fs::chown(path, Some(model.uid()), Some(model.gid()))
}

/// Returns whether standard output and standard error go to the same terminal, pipe or file.
pub(crate) fn streams_are_merged() -> bool {
    match (fstat(std::io::stdout()), fstat(std::io::stderr())) {
        (Ok(stdout), Ok(stderr)) => stdout.st_dev == stderr.st_dev && stdout.st_ino == stderr.st_ino,
        _ => false,
    }
}

/// The description in the agent's help.
pub(crate) const AGENT_ABOUT: &str = "Run an agent, which runs the tasks that frameworks launch on it. Ctrl-C stops the agent and leaves \
     its tasks running, to be recovered when it restarts with the same work directory. SIGUSR2 first kills \
     the tasks with their grace periods. SIGUSR1 stops the tasks and removes the agent from the cluster.";

/// Prepares the process and calls `run`.
pub(crate) fn start(arguments: Vec<String>, run: fn(Vec<String>) -> ExitCode) -> ExitCode {
    // An inherited mask must not hide a resize of the terminal, but may shield the process from the signals that end it.
    // `pthread_sigmask` fails only for an invalid operation.
    let _ = SigSet::from(SIGWINCH).thread_unblock();
    run(arguments)
}

/// Listens for the request that makes an agent leave the cluster.
pub(crate) fn leave_events() -> anyhow::Result<Signal> {
    signal(SignalKind::user_defined1()).context("cannot listen for SIGUSR1")
}

/// Listens for the request that makes an agent kill its tasks and exit.
pub(crate) fn evacuate_events() -> anyhow::Result<Signal> {
    signal(SignalKind::user_defined2()).context("cannot listen for SIGUSR2")
}

/// Listens for the terminal's quit key.
pub(crate) fn quit_events() -> anyhow::Result<Signal> {
    signal(SignalKind::quit()).context("cannot listen for SIGQUIT")
}

/// Listens for changes of the terminal's size.
pub(crate) fn resize_events() -> anyhow::Result<Signal> {
    signal(SignalKind::window_change()).context("cannot listen for SIGWINCH")
}

/// Creates and locks a file.
///
/// Uses an `fcntl` lock, which children do not inherit. A `flock` lock would outlive a killed agent in any
/// child that is between fork and exec.
pub(crate) fn lock_file(path: &Path) -> Result<File, TryLockError> {
    let (opened, kind) = match File::options().create(true).append(true).mode(0o600).open(path) {
        // A file that is open for reading can only have a shared lock.
        Err(error) if error.kind() == std::io::ErrorKind::ReadOnlyFilesystem && path.exists() => {
            (File::open(path), libc::F_RDLCK)
        }
        opened => (opened, libc::F_WRLCK),
    };
    let file = opened.map_err(TryLockError::Error)?;
    let own = libc::flock { l_type: kind as _, l_whence: 0, l_start: 0, l_len: 0, l_pid: 0 };
    let mut other = libc::flock { l_type: libc::F_WRLCK as _, ..own };
    match fcntl(&file, FcntlArg::F_SETLK(&own)).and_then(|_| fcntl(&file, FcntlArg::F_GETLK(&mut other))) {
        Ok(_) if i32::from(other.l_type) == libc::F_UNLCK => Ok(file),
        Ok(_) | Err(Errno::EAGAIN | Errno::EACCES) => Err(TryLockError::WouldBlock),
        Err(error) => Err(TryLockError::Error(error.into())),
    }
}
