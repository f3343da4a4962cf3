//! `cgroups/cpuset`, `cgroups/hugetlb` and `cgroups/net_prio`: give each container its own cgroup, which
//! starts with its parent's settings. Configuring it is left to external tools that manage CPU sets, huge
//! pages or network priorities.

use super::Controller;
use crate::isolation::IsolationOptions;
use crate::isolator::{Isolator, Launch, Problem, Subject};
use crate::launch_info::LaunchInfo;

struct Joined(Controller);

pub(crate) fn cpuset(options: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Joined(Controller::new(options, "cpuset", Some("cpuset"))?)))
}

pub(crate) fn hugetlb(options: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Joined(Controller::new(options, "hugetlb", Some("hugetlb"))?)))
}

pub(crate) fn net_prio(options: &IsolationOptions) -> Result<Box<dyn Isolator>, Problem> {
    Ok(Box::new(Joined(Controller::new(options, "net_prio", None)?)))
}

impl Isolator for Joined {
    fn prepare(&self, launch: &Launch<'_>, info: &mut LaunchInfo) -> Result<(), Problem> {
        self.0.prepare(launch, info).map(drop)
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), Problem> {
        self.0.cleanup(subject)
    }
}
