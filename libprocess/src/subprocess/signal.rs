//! Signals and their targets.

use std::os::unix::process::CommandExt;
use std::process::Command;

use nix::sys::signal::{self, kill, killpg};
use nix::unistd::Pid;

use super::SubprocessError;

/// A signal number, such as [`TERMINATE`].
pub type Signal = i32;

/// `SIGTERM`, a request to exit that the program can handle or ignore.
pub const TERMINATE: Signal = signal::Signal::SIGTERM as Signal;

/// `SIGKILL`, which kills the program unconditionally.
pub const KILL: Signal = signal::Signal::SIGKILL as Signal;

/// The recipient of a signal: the process alone or its whole group.
#[derive(Clone, Copy)]
pub(super) enum Target {
    Process,
    Group,
}

impl Target {
    pub(super) fn prepare(self, command: &mut Command) {
        if let Self::Group = self {
            command.process_group(0);
        }
    }

    /// Sends a signal. Returns `false` if the target does not exist.
    pub(super) fn signal(self, id: u32, signal: Signal) -> Result<bool, SubprocessError> {
        let failed = |errno: nix::Error| SubprocessError::signal(id, signal, errno.into());
        let known = signal::Signal::try_from(signal).map_err(failed)?;
        // No process id is that large.
        let Ok(pid) = i32::try_from(id).map(Pid::from_raw) else { return Ok(false) };
        let sent = match self {
            Self::Process => kill(pid, known),
            Self::Group => killpg(pid, known),
        };
        match sent {
            Ok(()) => Ok(true),
            Err(nix::Error::ESRCH) => Ok(false),
            Err(errno) => Err(failed(errno)),
        }
    }
}
