//! The instances and times of runs.

use std::ops::Range;

use mesos_job_api::Run;
use stout::Time;

use crate::instance::Key;

/// Converts seconds since the epoch, in which the log stores times.
pub(crate) fn time_of(seconds: i64) -> Time {
    Time::from_nanos(seconds.saturating_mul(1_000_000_000))
}

impl Key {
    /// Returns the keys of a run's instances.
    pub(crate) fn of_run(run: &Run) -> Range<Self> {
        Self { run: run.number, index: 0 }..Self { run: run.number, index: run.count }
    }
}
