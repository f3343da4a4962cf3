//! Whether jobs of a lost log remain to be applied again.
//!
//! The first leader waits for absent agents, and then knows all inherited tasks and volumes. A later one may have a new
//! master, which knows nothing of those on absent agents, so the log records whether any remain.

use std::time::Duration;

use mesos_job_api::view::{AgentWait, AwaitedAgent};

use crate::adoption::Found;
use crate::inventory::Scope;
use crate::recovery::Verification;
use crate::scheduler::Scheduler;
use crate::step::Step;

const POLL_INTERVAL: Duration = Duration::from_secs(30);

/// Returns the job's name in `JOB.INSTANCE.VOLUME`.
fn job_of_volume(id: &str) -> Option<&str> {
    let (job, rest) = id.split_once('.')?;
    let (index, _) = rest.split_once('.')?;
    index.parse::<u32>().is_ok().then_some(job)
}

impl Scheduler {
    /// Records whether jobs remain, and watches for the return of agents that may have some.
    pub(crate) fn track_unclaimed(&mut self, step: &mut Step) {
        if self.verification == Verification::Pending {
            return;
        }
        let remains = self.has_unclaimed();
        let identity = &mut self.state.identity;
        identity.claimed_until = if remains { 0 } else { identity.inherited_until };
        if self.may_have_missed_jobs() {
            step.needs_agents = false;
            self.inventory.poll(POLL_INTERVAL, step);
            if step.needs_agents {
                self.inventory.want(Scope::Agents);
            }
        }
    }

    fn has_unclaimed(&self) -> bool {
        let identity = &self.state.identity;
        if self.unclaimed.values().flat_map(|tasks| tasks.values()).any(Found::may_be_running) {
            return true;
        }
        let mut owners = self.inventory.volume_ids().filter_map(job_of_volume);
        identity.may_have_unclaimed()
            && (identity.wait.is_some()
                || self.may_have_missed_jobs()
                || owners.any(|job| !self.state.jobs.contains_key(job)))
    }

    /// Returns whether remaining jobs may be on agents that were absent at the latest comparison.
    pub(crate) fn may_have_missed_jobs(&self) -> bool {
        self.state.identity.may_have_unclaimed() && self.were_agents_absent
    }

    /// Returns those agents, as far as they are still absent.
    pub(crate) fn agents_with_missed_jobs(&self) -> Option<AgentWait> {
        let agents = self.missed_agents().map(|(id, agent)| AwaitedAgent {
            id: id.clone(),
            hostname: (!agent.hostname.is_empty()).then(|| agent.hostname.clone()),
        });
        self.may_have_missed_jobs().then(|| AgentWait { agents: agents.collect(), unknown_agents: false })
    }
}
