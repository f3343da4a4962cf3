//! The default work directory of `mesos local`.

use std::path::PathBuf;

use anyhow::Context as _;

use crate::os;
use crate::output::note;
use crate::temporary::Temporary;

/// Root's home directory is closed to the users that its tasks run as.
const PARENT_FOR_ROOT: &str = "/var/lib/mesos-local";

/// Returns the directory of the cluster on `port`, with any volumes that an earlier one has left.
pub(super) fn take(port: u16) -> anyhow::Result<Temporary> {
    let named = parent().and_then(|parent| {
        Temporary::named(&parent, &port.to_string())
            .with_context(|| format!("cannot use {}", parent.display()))
    });
    let directory = named.or_else(|error| {
        note(&format!(
            "warning: using a temporary directory, which is not safe for volumes; set XDG_STATE_HOME or \
             --work_dir: {error:#}"
        ));
        Temporary::make()
    })?;
    if directory.has_volumes() {
        note(&format!("note: resuming the cluster in {}, which has volumes", directory.path().display()));
    }
    Ok(directory)
}

/// Reports that the directory of a stopped cluster stays, if it does.
pub(super) fn report_if_kept(directory: &Temporary) {
    if directory.has_volumes() {
        note(&format!(
            "note: keeping {}, which has volumes; remove it to delete their data",
            directory.path().display()
        ));
    }
}

fn parent() -> anyhow::Result<PathBuf> {
    let path = |name| std::env::var_os(name).map(PathBuf::from).filter(|path| path.is_absolute());
    if let Some(state) = path("XDG_STATE_HOME") {
        return Ok(state.join("mesos/local"));
    }
    if mesos_os::user_name() == "root" && os::images::user_outside().is_none() {
        return Ok(PARENT_FOR_ROOT.into());
    }
    let home = path(os::HOME_VARIABLE).context("there is no home directory")?;
    Ok(home.join(".local/state/mesos/local"))
}
