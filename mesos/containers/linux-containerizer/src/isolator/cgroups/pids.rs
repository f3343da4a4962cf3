//! `cgroups/pids`: limits the number of processes and threads in a container.

use mesos_api::v1::ResourceStatistics;

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;
use crate::usage::Processes;

struct Pids {
    pids: Controller,
    max: Option<u64>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Pids {
        pids: Controller::new(options, "pids", Some("pids"))?,
        max: options.cgroups_pids_max,
    }))
}

impl Isolator for Pids {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        if let (Some(cgroup), Some(max)) = (self.pids.prepare(launch, info)?, self.max) {
            cgroup.write("pids.max", max)?;
        }
        Ok(())
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        if subject.id.is_root() {
            // This controller counts threads and processes alike.
            let threads = self.pids.cgroup(subject).read_number("pids.current")?;
            statistics.threads = Some(u32::try_from(threads).unwrap_or(u32::MAX));
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.pids.cleanup(subject)
    }
}
