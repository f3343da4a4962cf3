//! Isolators that work on any POSIX system.

pub(super) mod cpu;
pub(super) mod mem;
pub(super) mod rlimits;

use mesos_api::v1::ResourceStatistics;

use super::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::{Measured, Processes};

/// An isolator that enforces no limits and reports a subset of the process measurements.
struct Measuring(fn(&Measured, &mut ResourceStatistics));

impl Isolator for Measuring {
    fn prepare(&self, _: &Launch<'_>, _: &mut LaunchInfo) -> Result<(), BoxError> {
        Ok(())
    }

    fn usage(
        &self,
        _: &Subject,
        processes: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        self.0(processes.measured()?, statistics);
        Ok(())
    }
}
