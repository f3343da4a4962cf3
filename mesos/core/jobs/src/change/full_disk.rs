//! While the server's disk is full, the space that is reserved for its log must last for stopping jobs.

use mesos_job_api::Change;
use stout::Time;

use crate::error::Error;
use crate::header::Goal;
use crate::scheduler::Scheduler;

impl Scheduler {
    /// Sets the directory whose disk is full, or `None` if it has room. While it is full, changes that add work are
    /// refused, and instances that keep failing restart rarely. Returns whether that has begun or ended, which needs a step.
    pub fn set_full_disk(&mut self, directory: Option<String>, now: Time) -> bool {
        let has_changed = self.full_disk != directory;
        if has_changed {
            self.full_disk = directory;
            self.agenda.wake_all(now);
        }
        has_changed
    }

    pub(super) fn check_disk(&self, name: &str, change: &Change) -> Result<(), Error> {
        let Some(directory) = &self.full_disk else { return Ok(()) };
        let adds_work = match change {
            Change::Apply { .. } | Change::Rollback { .. } | Change::Restart { .. } | Change::Run { .. } => {
                true
            }
            // Scaling also starts a stopped job.
            Change::Scale { count } => self
                .state
                .job(name)
                .is_none_or(|job| *count > if job.header.goal == Goal::Run { job.spec().count } else { 0 }),
            Change::Stop { .. }
            | Change::Promote {}
            | Change::Release { .. }
            | Change::Pin { .. }
            | Change::Migrate { .. } => false,
        };
        if adds_work { Err(Error::DiskFull(directory.clone())) } else { Ok(()) }
    }
}
