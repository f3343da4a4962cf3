//! Inspection of this machine through `/proc` and `/sys`. Nothing here requires root.

mod cgroups;
mod processes;

use std::path::PathBuf;

pub(crate) use cgroups::missing_controllers;
pub(crate) use processes::daemons;

/// Returns the package's units that have failed, or are waiting to restart after a failure.
pub(crate) fn failing_units() -> anyhow::Result<Vec<String>> {
    let arguments =
        ["list-units", "--plain", "--no-legend", "--state=failed,auto-restart", "mesos-*.service"];
    match std::process::Command::new("systemctl").args(arguments).output() {
        // A machine that does not run systemd has no such units, and the command then prints none.
        Ok(output) => {
            let listed = String::from_utf8_lossy(&output.stdout);
            Ok(listed.lines().filter_map(|line| line.split_whitespace().next()).map(str::to_owned).collect())
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Vec::new()),
        Err(error) => Err(anyhow::Error::new(error).context("failed to run systemctl")),
    }
}

/// Returns the work directory of the packaged daemons.
pub(crate) fn default_work_dir() -> PathBuf {
    "/var/lib/mesos".into()
}
