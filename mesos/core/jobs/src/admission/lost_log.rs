//! The verdict on a job file depends on the tasks of a lost log: their owner, their count and their volumes. A request
//! therefore waits for the comparison with the master, unless the master is unavailable.

use crate::error::Error;
use crate::inventory::Scope;
use crate::recovery::Verification;
use crate::scheduler::Scheduler;

impl Scheduler {
    fn may_lack_tasks(&self) -> bool {
        self.verification == Verification::Pending && self.state.identity.may_be_behind()
    }

    /// Hastens the comparison of the log for a job file with this role, and returns whether the verdict depends on it.
    /// Wait for [`is_log_check_settled`](Self::is_log_check_settled) before the change.
    pub fn request_log_check(&mut self, role: &str) -> bool {
        if !self.may_lack_tasks() {
            return false;
        }
        self.preliminary.requested_role = Some(role.to_owned());
        self.subscription.retry_role(role);
        if !self.agenda.has_jobs() {
            // A server without jobs does not repeat a request that has failed.
            self.inventory.forget_error();
            self.inventory.want_at_once(Scope::Everything);
        }
        true
    }

    /// Returns whether the log has been compared, or cannot be at the moment.
    pub fn is_log_check_settled(&self, role: &str) -> bool {
        let is_rejected = self.preliminary.lacks_role() && self.subscription.rejection(role).is_some();
        !self.may_lack_tasks() || self.inventory.unavailability().is_some() || is_rejected
    }

    /// Rejects a file if a master that responds would not let the server look for the tasks of a lost log.
    pub(super) fn check_log_is_comparable(&self, role: &str) -> Result<(), Error> {
        if !self.may_lack_tasks()
            || !self.preliminary.lacks_role()
            || self.inventory.unavailability().is_some()
        {
            return Ok(());
        }
        let cause = self.subscription.rejection(role).unwrap_or("it has accepted no role yet");
        Err(Error::Invalid(format!(
            "role: the master hides its state until the job server subscribes with a role that it accepts, so the \
             server cannot check for tasks of an earlier job with this name: {cause}"
        )))
    }
}
