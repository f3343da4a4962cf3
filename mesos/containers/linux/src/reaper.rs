//! Supervision of a child command: forwards signals to it, and reaps it and its orphans.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustix::process::{WaitOptions, wait};

/// The result of one call to [`reap`].
#[derive(Debug, Default)]
pub struct Reaped {
    /// The command's wait status, if it was among the reaped children.
    pub status: Option<i32>,
    /// Whether no children remain, either running or exited.
    pub none_left: bool,
}

/// Reaps all children that have exited, without blocking.
pub fn reap(command: Option<Pid>) -> Reaped {
    let mut reaped = Reaped::default();
    loop {
        // Use rustix, because nix cannot represent real-time signals and loses the status of a child killed
        // by one.
        let (pid, status) = match wait(WaitOptions::NOHANG) {
            // `wait` also reports stops of a child that made this process its tracer.
            Ok(Some((_, status))) if status.stopped() => continue,
            Ok(Some((pid, status))) => (Pid::from_raw(pid.as_raw_nonzero().get()), status.as_raw()),
            Ok(None) => return reaped,
            Err(rustix::io::Errno::CHILD) => return Reaped { none_left: true, ..reaped },
            Err(_) => continue,
        };
        if Some(pid) == command {
            reaped.status = Some(status);
        }
    }
}

/// Reaps children on `SIGCHLD` and forwards any other signal to `command`. Returns the command's wait status
/// if it was reaped.
pub fn handle_signal(command: Pid, signal: Signal) -> Option<i32> {
    if signal == Signal::SIGCHLD {
        return reap(Some(command)).status;
    }
    let _ = kill(command, signal);
    None
}
