//! A drain counts on the tasks that it finds healthy on other agents. It holds the master's drain lock from that check
//! until its kills, and no update may stop one of those tasks meanwhile.

use std::collections::BTreeSet;
use std::time::Duration;

use mesos_job_api::spec::Kind;
use stout::Time;

use crate::inventory::Inventory;
use crate::job::Job;
use crate::scheduler::Scheduler;

/// How often a paused job checks for the release.
pub(crate) const POLL_INTERVAL: Duration = Duration::from_millis(250);

impl Job {
    pub(crate) fn limits_drains(&self) -> bool {
        self.spec().kind == Kind::Service && self.spec().update.min_healthy.is_some() && self.count() > 0
    }

    /// Returns whether the job must not stop a healthy task now.
    pub(crate) fn is_paused_by_drain(&self, inventory: &Inventory) -> bool {
        inventory.is_drain_locked() && self.limits_drains()
    }
}

impl Scheduler {
    /// Requests the state of the lock if a drain of these agents needs it, and returns whether it does. Wait for
    /// [`has_agents_since`](Self::has_agents_since) before the [verdict](Self::drain_verdict).
    pub fn request_agents_for_drain(&mut self, agents: &[String], now: Time) -> bool {
        let drained: BTreeSet<_> = agents.iter().collect();
        let is_affected = |job: &Job| job.tasks().any(|task| drained.contains(&task.agent));
        let is_needed = self.state.live_jobs().any(|job| job.limits_drains() && is_affected(job));
        if is_needed {
            self.inventory.require_since(now);
        }
        is_needed
    }

    /// Ends the wait for the request that was made at this time. Until it has a response, the lock counts as held.
    pub fn end_wait_for_drain_lock(&mut self, requested_at: Time) {
        self.inventory.record_drain_check(requested_at);
    }
}
