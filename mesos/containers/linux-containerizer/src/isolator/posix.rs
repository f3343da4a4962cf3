//! Isolators that work on any POSIX system.

pub(super) mod rlimits;

use mesos_api::v1::ResourceStatistics;

use super::{BoxError, Isolator, Subject};
use crate::isolation::IsolationOptions;
use crate::usage::{Measured, Processes};

/// An isolator that enforces no limits and reports a subset of the process measurements.
struct Measuring(fn(&Measured, &mut ResourceStatistics));

/// `posix/cpu`: measures the CPU usage of a container's processes without limiting it.
pub(crate) fn cpu(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Measuring(Measured::add_cpu)))
}

/// `posix/mem`: measures the memory usage of a container's processes without limiting it.
pub(crate) fn mem(_: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Measuring(Measured::add_memory)))
}

impl Isolator for Measuring {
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
