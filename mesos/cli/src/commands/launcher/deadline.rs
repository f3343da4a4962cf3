//! Limits how long `mesos run` and `mesos execute` keep running after an interrupt.

use std::thread;
use std::time::Duration;

use mesos_api::v1::AgentId;
use tokio::time::Instant;

use crate::os::Interrupts;
use crate::output::{note, plain};

/// Exit status after Ctrl-C.
pub(in crate::commands) const INTERRUPTED: u8 = 128 + 2;

/// Time for the teardown and other cleanup once the wait for the kill has ended.
const CLEANUP_TIMEOUT: Duration = Duration::from_secs(10);

/// The part of [`CLEANUP_TIMEOUT`] that is reserved for printing the last message.
const MESSAGE_TIMEOUT: Duration = Duration::from_millis(200);

/// The time at which a command stops waiting for its tasks to be killed.
pub(in crate::commands) struct KillDeadline {
    limit: Duration,
    at: Option<Instant>,
}

impl KillDeadline {
    /// Creates a deadline that has not started, and ensures that the process exits within the limit plus
    /// [`CLEANUP_TIMEOUT`] after the first interrupt, even if the command is blocked, as on a full pipe.
    pub(in crate::commands) fn install(
        grace_period: Duration,
        kill_timeout: Duration,
    ) -> anyhow::Result<Self> {
        let limit = grace_period.saturating_add(kill_timeout);
        let mut interrupts = Interrupts::listen()?;
        tokio::spawn(async move {
            interrupts.next().await;
            // Unlike a task, a thread outlives the runtime, whose shutdown can also block.
            let limit = limit.saturating_add(CLEANUP_TIMEOUT);
            if thread::Builder::new().spawn(move || exit_after(limit)).is_err() {
                tokio::time::sleep(limit).await;
                std::process::exit(INTERRUPTED.into());
            }
        });
        Ok(Self { limit, at: None })
    }

    pub(in crate::commands) fn start(&mut self) {
        self.at = Instant::now().checked_add(self.limit);
    }

    /// Resolves once the deadline has started and passed.
    pub(in crate::commands) async fn passed(&self) {
        super::until(self.at).await;
    }

    /// Returns the warning for a task that has not terminated by the deadline.
    pub(in crate::commands) fn warning(&self, task: &str, agent: &AgentId, flag: &str) -> String {
        let limit = stout::duration::format(self.limit);
        plain(&format!(
            "{task} may still be running on agent {agent}: the kill was not confirmed within {limit} (the \
             grace period and {flag})"
        ))
    }
}

fn exit_after(limit: Duration) {
    thread::sleep(limit.saturating_sub(MESSAGE_TIMEOUT));
    // Standard error may be what blocks the command.
    let _ = thread::Builder::new()
        .spawn(|| note("exiting before the cleanup has finished: the task may still be running"));
    thread::sleep(MESSAGE_TIMEOUT);
    std::process::exit(INTERRUPTED.into());
}
