//! Inspection of this machine through `/proc` and `/sys`. Nothing here requires root.

mod cgroups;
mod processes;

use std::path::PathBuf;

pub(crate) use cgroups::missing_controllers;
pub(crate) use processes::daemons;

/// Returns the work directory of the packaged daemons.
pub(crate) fn default_work_dir() -> PathBuf {
    "/var/lib/mesos".into()
}
