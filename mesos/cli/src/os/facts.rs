//! What the `inspection` module of each operating system reports about this machine.

use std::collections::BTreeSet;
use std::path::PathBuf;

/// A master, agent or job server that runs on this machine.
#[derive(Debug)]
pub(crate) struct DaemonProcess {
    pub(crate) role: mesos_auth::Role,
    pub(crate) pid: u32,
    /// The soft limit, or `None` if there is no limit.
    pub(crate) open_files_max: std::io::Result<Option<u64>>,
    /// `None` if it is set neither on the command line nor in an environment that this user can read.
    pub(crate) work_dir: Option<PathBuf>,
}

/// The controllers that one cgroup, or the kernel, lacks.
#[derive(Debug, Default)]
pub(crate) struct MissingControllers {
    /// Those that the kernel does not offer.
    pub(crate) in_kernel: BTreeSet<&'static str>,
    /// Those that the cgroup of `mesos-containers.service` lacks. Empty if that cgroup does not exist.
    pub(crate) in_unit: BTreeSet<&'static str>,
}
