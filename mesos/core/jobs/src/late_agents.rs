//! Agents that have registered since the log was compared with the master.
//!
//! If the log is behind, such an agent may have the task of an instance that waits for an offer. A launch would replace
//! that healthy task, so the agent's offers are declined until its tasks have been read.

use mesos_api::v1::Offer;

use crate::adoption::Found;
use crate::inventory::Scope;
use crate::offers;
use crate::recovery::Verification;
use crate::scheduler::Scheduler;
use crate::step::Step;

impl Scheduler {
    /// Records the agents whose tasks the latest inventory has shown.
    pub(crate) fn record_compared_agents(&mut self) {
        self.compared_agents = self.inventory.agents().map(|(id, _)| id.clone()).collect();
    }

    pub(crate) fn mark_late_tasks(&self, tasks: &mut [Found]) {
        for found in tasks.iter_mut().filter(|_| self.verification == Verification::Done) {
            found.is_late = !self.compared_agents.contains(&found.task.agent);
        }
    }

    /// Removes the offers of late agents, and requests their tasks.
    pub(crate) fn decline_late_agents(&mut self, offers: &mut Vec<Offer>, step: &mut Step) {
        if !self.should_compare_late_agents() {
            return;
        }
        let late = offers.extract_if(.., |offer| !self.compared_agents.contains(&offer.agent_id.value));
        let ids: Vec<_> = late.map(|offer| offer.id).collect();
        if !ids.is_empty() {
            offers::decline_briefly(ids, step);
            self.inventory.want(Scope::Everything);
        }
    }

    /// Returns whether the log is known to be behind, and absent agents may have tasks that it lacks.
    pub(crate) fn expects_late_tasks(&self) -> bool {
        let identity = &self.state.identity;
        let misses_agents =
            identity.wait.is_some() || !identity.given_up_agents.is_empty() || self.may_have_missed_jobs();
        identity.inherited_until > 0 && misses_agents
    }

    fn should_compare_late_agents(&self) -> bool {
        if self.inventory.is_unsupported() {
            return false;
        }
        let identity = &self.state.identity;
        if identity.wait.is_some() || self.may_have_missed_jobs() {
            return true;
        }
        // Nothing is awaited, so a master whose inventory fails must not prevent launches.
        let may_have_missed_tasks =
            identity.inherited_until > 0 || !identity.given_up_agents.is_empty() || self.were_agents_absent;
        may_have_missed_tasks && self.inventory.unavailability().is_none()
    }
}
