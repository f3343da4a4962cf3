//! Waits for the exit of a process that is not a child of this one.

use std::time::Duration;

use rustix::process::{Pid, PidfdFlags, pidfd_open};
use stout::Backoff;
use stout::proc;
use tokio::net::unix::pipe::Receiver;

/// The initial and maximum intervals for polling `/proc` when no pidfd is available.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(5);
const POLL_INTERVAL_MAX: Duration = Duration::from_millis(100);

/// The interval for polling `/proc` in addition to a pidfd, which stays silent while one thread of an exited process
/// waits for a stalled disk.
const STUCK_THREAD_POLL_INTERVAL: Duration = Duration::from_secs(10);

/// A pid and start time, which together identify a process even if the pid is reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Identity {
    pub(crate) pid: u32,
    pub(crate) start_ticks: u64,
}

impl Identity {
    /// Returns the process that currently has this pid, unless it is a zombie.
    pub(crate) fn of(pid: u32) -> Option<Self> {
        let stat = proc::stat(pid).ok()??;
        (!stat.has_exited()).then_some(Self { pid, start_ticks: stat.start_ticks })
    }

    pub(crate) fn is_alive(self) -> bool {
        Self::of(self.pid) == Some(self)
    }

    /// Returns whether the process is known to have exited. This is not the negation of `is_alive`: both return
    /// `false` when no file descriptors are available.
    fn has_exited(self) -> bool {
        let is_over = |stat: proc::Stat| stat.has_exited() || stat.start_ticks != self.start_ticks;
        proc::stat(self.pid).is_ok_and(|stat| stat.is_none_or(is_over))
    }
}

/// Waits until the process has exited.
pub(crate) async fn exited(process: Identity) {
    if wait_with_pidfd(process).await.is_some() {
        return;
    }
    let mut backoff = Backoff::new(POLL_INTERVAL_MIN, POLL_INTERVAL_MAX);
    while !process.has_exited() {
        tokio::time::sleep(backoff.advance()).await;
    }
}

/// Waits for the exit using a pidfd. Returns `None` if no pidfd is available or the process has already
/// exited.
async fn wait_with_pidfd(process: Identity) -> Option<()> {
    let descriptor = pidfd_open(Pid::from_raw(process.pid as i32)?, PidfdFlags::empty()).ok()?;
    // Check after opening, to be sure that the pidfd refers to the right process.
    if !process.is_alive() {
        return None;
    }
    // This is not a pipe, but nothing is read from it. It is how tokio can wait for an arbitrary descriptor
    // without `unsafe`.
    let pidfd = Receiver::from_owned_fd_unchecked(descriptor).ok()?;
    loop {
        match tokio::time::timeout(STUCK_THREAD_POLL_INTERVAL, pidfd.readable()).await {
            Ok(readable) => return readable.ok(),
            Err(_) if process.has_exited() => return Some(()),
            Err(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use tokio::time::timeout;

    use super::*;

    #[tokio::test]
    async fn exit_is_detected_before_the_process_is_reaped() {
        let mut child = Command::new("sleep").arg("0.1").spawn().unwrap();
        let process = Identity::of(child.id()).unwrap();
        assert!(process.is_alive());
        exited(process).await;
        assert!(!process.is_alive());
        child.wait().unwrap();
    }

    #[tokio::test]
    async fn reused_pid_counts_as_exited() {
        let me = Identity::of(std::process::id()).unwrap();
        let earlier_owner = Identity { start_ticks: me.start_ticks + 1, ..me };
        assert!(timeout(Duration::ZERO, exited(earlier_owner)).await.is_ok());
        assert!(timeout(Duration::ZERO, exited(me)).await.is_err());
    }
}
