//! Gathers the facts about this machine.

use std::collections::BTreeSet;
use std::io::ErrorKind;
use std::net::{IpAddr, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use mesos_os::Disk;

use super::{Fact, reason, within};
use crate::os::facts::{DaemonProcess, MissingControllers};
use crate::os::inspection;

/// The facts about this machine.
pub(super) struct Machine {
    pub(super) hostname: Fact<Hostname>,
    pub(super) daemons: Fact<Vec<DaemonProcess>>,
    /// The limit that a daemon would inherit from the calling shell.
    pub(super) open_files_max: Option<u64>,
    pub(super) missing_controllers: Fact<MissingControllers>,
    pub(super) failing_units: Fact<Vec<String>>,
    pub(super) work_dirs: Vec<WorkDir>,
}

pub(super) struct Hostname {
    pub(super) name: String,
    /// Empty if the name does not resolve.
    pub(super) addresses: Vec<IpAddr>,
}

pub(super) struct WorkDir {
    pub(super) path: PathBuf,
    pub(super) space: Fact<Disk>,
}

impl Machine {
    /// Gathers the facts. Without `work_dirs`, it checks those of the running daemons.
    pub(super) async fn gather(work_dirs: &[PathBuf], timeout: Duration) -> Self {
        let daemons = blocking(timeout, inspection::daemons).await;
        let paths = match work_dirs {
            [] => work_dirs_in_use(daemons.as_deref().unwrap_or_default()),
            named => named.iter().cloned().collect(),
        };
        let mut work_dirs = Vec::new();
        for path in paths {
            let directory = path.clone();
            work_dirs.push(WorkDir { path, space: blocking(timeout, move || space(&directory)).await });
        }
        Self {
            hostname: blocking(timeout, hostname).await,
            daemons,
            open_files_max: mesos_os::attainable_open_files(),
            missing_controllers: blocking(timeout, inspection::missing_controllers).await,
            failing_units: blocking(timeout, inspection::failing_units).await,
            work_dirs,
        }
    }
}

/// Runs `work` with a timeout, because a resolver or a network file system can block forever.
async fn blocking<T: Send + 'static>(
    timeout: Duration,
    work: impl FnOnce() -> anyhow::Result<T> + Send + 'static,
) -> Fact<T> {
    within(timeout, async { libprocess::run_blocking(work).await? }).await.map_err(reason)
}

fn work_dirs_in_use(daemons: &[DaemonProcess]) -> BTreeSet<PathBuf> {
    if daemons.is_empty() {
        return BTreeSet::from([inspection::default_work_dir()]);
    }
    daemons.iter().map(|it| it.work_dir.clone().unwrap_or_else(inspection::default_work_dir)).collect()
}

fn space(directory: &Path) -> anyhow::Result<Disk> {
    let space = match (mesos_os::disk(directory), directory.parent()) {
        // The first start of a packaged daemon creates the default directory.
        (Err(error), Some(parent))
            if error.kind() == ErrorKind::NotFound && directory == inspection::default_work_dir() =>
        {
            mesos_os::disk(parent)
        }
        (space, _) => space,
    };
    Ok(space?)
}

fn hostname() -> anyhow::Result<Hostname> {
    let name = mesos_os::hostname().context("the machine has no valid hostname")?;
    let resolved = (name.as_str(), 0).to_socket_addrs();
    let addresses = resolved.into_iter().flatten().map(|address| address.ip()).collect();
    Ok(Hostname { name, addresses })
}
