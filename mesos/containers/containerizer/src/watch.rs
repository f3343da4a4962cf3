//! Noticing that a process has ended that is not our child.

use std::time::Duration;

use rustix::process::{Pid, PidfdFlags, pidfd_open};
use stout::Backoff;
use stout::proc;
use tokio::net::unix::pipe::Receiver;

/// How often `/proc` is looked at where the kernel gives no descriptor for a process: at first, and after a while.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(5);
const POLL_INTERVAL_MAX: Duration = Duration::from_millis(100);

/// A process and when it started, so that no later one with the same id is taken for it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Identity {
    pub(crate) pid: u32,
    pub(crate) start_ticks: u64,
}

impl Identity {
    /// The process that has this id now, unless it has ended and only its parent has not noticed.
    pub(crate) fn of(pid: u32) -> Option<Self> {
        let stat = proc::stat(pid).ok()??;
        (!stat.has_ended()).then_some(Self { pid, start_ticks: stat.start_ticks })
    }

    pub(crate) fn lives(self) -> bool {
        Self::of(self.pid) == Some(self)
    }

    /// Not the opposite: who can open no more files finds out neither.
    fn has_ended(self) -> bool {
        let is_over = |stat: proc::Stat| stat.has_ended() || stat.start_ticks != self.start_ticks;
        proc::stat(self.pid).is_ok_and(|stat| stat.is_none_or(is_over))
    }
}

/// Ready when the process has ended.
pub(crate) async fn ended(process: Identity) {
    if told_of_end(process).await.is_some() {
        return;
    }
    let mut backoff = Backoff::new(POLL_INTERVAL_MIN, POLL_INTERVAL_MAX);
    while !process.has_ended() {
        tokio::time::sleep(backoff.advance()).await;
    }
}

/// `None` if the kernel cannot tell, or there is nothing to tell any more.
async fn told_of_end(process: Identity) -> Option<()> {
    let descriptor = pidfd_open(Pid::from_raw(process.pid as i32)?, PidfdFlags::empty()).ok()?;
    // Only now is it certain which process that is.
    if !process.lives() {
        return None;
    }
    // It is no pipe, but nothing is read: this is how tokio waits for any descriptor without `unsafe`.
    Receiver::from_owned_fd_unchecked(descriptor).ok()?.readable().await.ok()
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    #[tokio::test]
    async fn end_of_a_process_is_noticed_while_nobody_has_waited_for_it() {
        let mut child = Command::new("sleep").arg("0.1").spawn().unwrap();
        let process = Identity::of(child.id()).unwrap();
        assert!(process.lives());
        ended(process).await;
        assert!(!process.lives());
        child.wait().unwrap();
    }

    #[tokio::test]
    async fn another_process_with_the_same_id_is_no_reason_to_wait() {
        let me = Identity::of(std::process::id()).unwrap();
        ended(Identity { start_ticks: me.start_ticks + 1, ..me }).await;
    }
}
