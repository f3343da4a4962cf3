//! Keeps a restored cluster as closed as it was. A daemon takes a log without a record for the state of an open one.

use std::path::Path;

use anyhow::Result;
use mesos_auth::Role;
use mesos_daemon::security::closing::STATUS_PATH;
use mesos_daemon::security::gate::{self, Stage};

use crate::api::{Api, NotFound};
use crate::args::Master;
use crate::args::backup::Part;
use crate::commands::security::check;
use crate::os::copy_owner;

/// Returns whether the leading master is known to admit everyone.
pub(super) async fn is_open(master: &Master) -> bool {
    let leader = async { Api::master(master).await.ok()?.leader().await.ok() };
    let Some(leader) = leader.await else { return false };
    match check::access(&leader).await {
        Some(access) => access.stage.is_some_and(|stage| stage != Stage::Closed),
        // Release 0.1.3 has no such route, and no closed stage.
        None => leader.identified().get(STATUS_PATH).await.is_err_and(|error| error.is::<NotFound>()),
    }
}

/// Records the stage in a work directory. `was_closed` is `None` if the copy does not say.
pub(super) fn record(part: Part, work_dir: &Path, was_closed: Option<bool>) -> Result<()> {
    let role = match part {
        Part::Registry => Role::Master,
        Part::Jobs => Role::Framework,
    };
    let directory = gate::directory(work_dir, role);
    let file = directory.join("access");
    let stage = match was_closed {
        Some(true) => Stage::Closed,
        // The machine's own record is newer than the copy.
        _ if file.exists() => return Ok(()),
        Some(false) => Stage::Inherited,
        None => Stage::Closed,
    };
    stage.store(&directory)?;
    // The daemon may run as the owner of its work directory.
    file.ancestors().take(3).try_for_each(|path| copy_owner(work_dir, path))?;
    Ok(())
}
