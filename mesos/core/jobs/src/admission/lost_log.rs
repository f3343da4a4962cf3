//! The verdict on the file of a new job depends on the tasks of a lost log: their owner, their count and their volumes. A
//! request therefore waits for the comparison with the master. While the master or an agent is absent, only a file that
//! can do those tasks no harm is accepted.

use std::time::Duration;

use mesos_job_api::spec::Spec;
use stout::Time;

use super::Permission;
use crate::error::Error;
use crate::inventory::Scope;
use crate::recovery::Verification;
use crate::scheduler::Scheduler;

impl Scheduler {
    /// Returns whether this leader has yet to look for tasks that the log lacks, and has reason to expect some.
    pub fn may_lack_tasks(&self) -> bool {
        let identity = &self.state.identity;
        let is_recovering = identity.may_have_unclaimed() || identity.wait.is_some();
        let has_agent_returned = self.has_news_of_given_up_agents() && !self.inventory.is_unsupported();
        has_agent_returned
            || self.verification == Verification::Pending && (identity.may_be_behind() || is_recovering)
    }

    /// Hastens the comparison of the log for a job file, and returns whether the verdict depends on it. Wait for
    /// [`is_log_check_settled`](Self::is_log_check_settled) before the change.
    pub fn request_log_check(&mut self, spec: &Spec) -> bool {
        if !self.may_lack_tasks() || self.state.job(&spec.name).is_some() {
            return false;
        }
        self.preliminary.requested_role = Some(spec.role.clone());
        self.subscription.retry_role(&spec.role);
        if !self.agenda.has_jobs() {
            // A server without jobs does not repeat a request that has failed.
            self.inventory.forget_error();
            self.inventory.want_at_once(Scope::Everything);
        }
        true
    }

    /// Returns whether the log has been compared, or cannot be at the moment for a file with this role.
    pub fn is_log_check_settled(&self, role: &str) -> bool {
        let is_rejected = self.preliminary.lacks_role() && self.subscription.rejection(role).is_some();
        !self.may_lack_tasks() || self.inventory.unavailability().is_some() || is_rejected
    }

    /// Keeps asking an unavailable master for a time, after a request has failed with [`Error::LogNotChecked`]. Returns
    /// false if the master hangs, because that request has then waited long enough.
    pub fn retry_log_check(&mut self, timeout: Duration, now: Time) -> bool {
        self.log_check_deadline = self.log_check_deadline.max(now + timeout);
        !self.inventory.has_request_from_before(now - timeout / 2)
    }

    /// Rejects the file of a new job if it could take over, or stop, tasks that the server has not found yet.
    pub(super) fn check_lost_log(
        &self,
        spec: &Spec,
        keeps_count: bool,
        allowed: Permission<'_>,
    ) -> Result<(), Error> {
        if self.state.job(&spec.name).is_some() {
            return Ok(());
        }
        let Some(obstacle) = self.obstacle_to_search(spec) else { return Ok(()) };
        let identity = &self.state.identity;
        // A wait holds such a job back, but a later leader does not begin another.
        let may_miss_data = spec.has_local_volumes()
            && identity.may_have_unclaimed()
            && identity.wait.is_none()
            && !identity.is_backup;
        let is_owner_known = !self.inherited_users(&spec.name).is_empty();
        let may_manage_any_job = || allowed(&Spec { user: Some("root".to_owned()), ..spec.clone() });
        let is_harmless = !keeps_count && !may_miss_data && (is_owner_known || may_manage_any_job());
        if is_harmless { Ok(()) } else { Err(obstacle) }
    }

    /// Returns why the server may not know all tasks of an earlier job with this name.
    fn obstacle_to_search(&self, spec: &Spec) -> Option<Error> {
        let problem = "the job server cannot check the owner, the count and the volumes of an earlier job with this name";
        if !self.may_lack_tasks() {
            let wait = self.agent_wait().or_else(|| self.agents_with_missed_jobs())?;
            return Some(Error::Invalid(format!(
                "{problem}, because it is waiting {}; use 'mesos agents gone' for an agent that will not return, or \
                 'mesos job stop-waiting'",
                wait.describe_agents()
            )));
        }
        Some(match self.subscription.rejection(&spec.role).filter(|_| self.preliminary.lacks_role()) {
            Some(cause) => Error::Invalid(format!(
                "role: {problem}, because the master hides its state and has rejected this role: {cause}"
            )),
            None => Error::LogNotChecked(format!(
                "{problem}; try again when it has read the master's inventory: {}",
                self.disconnection_cause()
            )),
        })
    }
}
