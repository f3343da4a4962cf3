//! Being the parent of a command: passing signals on to it, and waiting for it and for the orphans that it leaves.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustix::process::{WaitOptions, wait};

/// What a round of waiting has found.
#[derive(Debug, Default)]
pub struct Reaped {
    /// The wait status of the command, if it is among those that have ended.
    pub status: Option<i32>,
    /// No child is left, whether it runs or not.
    pub none_left: bool,
}

/// Waits for all children that have ended.
pub fn reap(command: Option<Pid>) -> Reaped {
    let mut reaped = Reaped::default();
    loop {
        // Not by nix, which has no names for real-time signals, and loses the end of a child that one has killed.
        let (pid, status) = match wait(WaitOptions::NOHANG) {
            // A child that has made this process its tracer is also told of when it stops.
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

/// Passes a signal on, or reaps children; returns the wait status of the command if that is among them.
pub fn take_signal(command: Pid, signal: Signal) -> Option<i32> {
    if signal == Signal::SIGCHLD {
        return reap(Some(command)).status;
    }
    let _ = kill(command, signal);
    None
}
