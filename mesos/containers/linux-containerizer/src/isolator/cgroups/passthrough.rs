//! `cgroups/cpuset`, `cgroups/hugetlb` and `cgroups/net_prio`: give each container its own cgroup, which
//! starts with its parent's settings. Configuring it is left to external tools that manage CPU sets, huge
//! pages or network priorities.

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::{BoxError, Isolator, Launch, Subject};
use crate::launch_info::LaunchInfo;

struct Passthrough(Controller);

pub(crate) fn cpuset(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Passthrough(Controller::new(options, "cpuset", Some("cpuset"))?)))
}

pub(crate) fn hugetlb(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Passthrough(Controller::new(options, "hugetlb", Some("hugetlb"))?)))
}

pub(crate) fn net_prio(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    Ok(Box::new(Passthrough(Controller::new(options, "net_prio", None)?)))
}

impl Isolator for Passthrough {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), BoxError> {
        self.0.prepare(launch, info).map(drop)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.0.cleanup(subject)
    }
}
