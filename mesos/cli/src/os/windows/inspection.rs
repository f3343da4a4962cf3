//! Inspection of this machine. Windows has neither open file limits nor cgroups.

use std::path::PathBuf;

use crate::os::facts::{DaemonProcess, MissingControllers};

/// There is no package, and so no conventional directory: the current one stands for its drive.
pub(crate) fn default_work_dir() -> PathBuf {
    ".".into()
}

pub(crate) fn daemons() -> anyhow::Result<Vec<DaemonProcess>> {
    Ok(Vec::new())
}

pub(crate) fn missing_controllers() -> anyhow::Result<MissingControllers> {
    Ok(MissingControllers::default())
}

pub(crate) fn failing_units() -> anyhow::Result<Vec<String>> {
    Ok(Vec::new())
}
