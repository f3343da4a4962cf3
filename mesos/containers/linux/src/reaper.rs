//! Supervision of a child command: forwards signals to it, and reaps it and its orphans.

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use rustix::process::{WaitOptions, wait};

/// The bit of a wait status that reports a core dump.
const CORE_DUMPED: i32 = 0x80;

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

/// The state of a supervised command.
#[derive(Debug)]
pub struct Reaper<F = fn(Signal)> {
    command: Pid,
    signal_orphans: Option<F>,
    /// The signal that the command gets in place of `SIGTERM`.
    stop_signal: Signal,
    /// The command's wait status, while its orphans are waited for.
    status: Option<i32>,
}

impl<F: Fn(Signal) + Copy> Reaper<F> {
    /// Supervises `command`. With `signal_orphans`, a `SIGTERM` that kills the command is passed on to the
    /// processes that it leaves, and they are waited for. A shell does neither for its children.
    #[must_use]
    pub fn new(command: Pid, signal_orphans: Option<F>) -> Self {
        Self { command, signal_orphans, stop_signal: Signal::SIGTERM, status: None }
    }

    /// Replaces `SIGTERM` with another signal.
    #[must_use]
    pub fn with_stop_signal(self, stop_signal: Signal) -> Self {
        Self { stop_signal, ..self }
    }

    /// Reaps children on `SIGCHLD` and forwards any other signal. Returns the command's wait status once there
    /// is nothing more to wait for.
    pub fn handle_signal(&mut self, signal: Signal) -> Option<i32> {
        let forwarded = if signal == Signal::SIGTERM { self.stop_signal } else { signal };
        match (signal, self.status, self.signal_orphans) {
            (Signal::SIGCHLD, Some(status), _) => return reap(None).none_left.then_some(status),
            (Signal::SIGCHLD, None, signal_orphans) => {
                let Reaped { status, none_left } = reap(Some(self.command));
                let is_stopped = status.map(|status| status & !CORE_DUMPED) == Some(self.stop_signal as i32);
                let passes_on = is_stopped && !none_left;
                let Some(signal_orphans) = signal_orphans.filter(|_| passes_on) else { return status };
                self.status = status;
                signal_orphans(self.stop_signal);
            }
            (_, Some(_), Some(signal_orphans)) => signal_orphans(forwarded),
            _ => _ = kill(self.command, forwarded),
        }
        None
    }
}
