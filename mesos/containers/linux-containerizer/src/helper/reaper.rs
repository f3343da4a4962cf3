//! Process 1 of a container with its own PID namespace. It exits with the command, which kills all other processes.
//!
//! The command cannot be process 1 itself: the kernel ignores most signals to that process, and it has to reap orphans.

use std::fs::File;
use std::io::Write;

use mesos_linux::process::{Forked, exit, fork};
use mesos_linux::reaper::Reaper;
use nix::sys::signal::{SigSet, Signal, kill};
use nix::unistd::Pid;

use super::stdin::Stdin;
use super::supervisor::block_signals;
use super::{EXITED, HelperError, Spec};

/// Forks, and returns only in the child. The parent closes `stdin`, so that its writer notices when the command stops
/// reading, and stays behind as process 1.
pub(super) fn split(report: &File, stdin: Stdin, spec: &Spec) -> Result<Stdin, HelperError> {
    let signals = block_signals().map_err(HelperError::system_call("block signals"))?;
    match fork().map_err(HelperError::setup("fork the command from process 1"))? {
        Forked::Child => Ok(stdin),
        Forked::Parent(command) => {
            drop(stdin);
            let signal_all: fn(Signal) = |signal| _ = kill(Pid::from_raw(-1), signal);
            let reaper = Reaper::new(command, spec.waits_for_orphans.then_some(signal_all));
            wait_for(reaper.with_stop_signal(spec.isolation.stop_signal()), &signals, report)
        }
    }
}

/// Forwards signals and reaps orphans until the command has terminated, then reports its wait status.
fn wait_for(mut reaper: Reaper, signals: &SigSet, mut report: &File) -> ! {
    let status = loop {
        if let Some(status) = signals.wait().ok().and_then(|signal| reaper.handle_signal(signal)) {
            break status;
        }
    };
    // If this fails, the supervisor has exited.
    let _ = report.write_all(format!("{EXITED}{status}").as_bytes());
    exit(0)
}
