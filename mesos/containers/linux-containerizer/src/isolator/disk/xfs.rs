//! `disk/xfs`: assigns an XFS project to each sandbox and persistent volume, so that XFS tracks its usage and
//! enforces its quota.
//!
//! Nothing is checkpointed: each directory records its project ID, and a project without files is free.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::Duration;

use libprocess::Node;
use libprocess::metrics::PullGauge;
use mesos_api::v1::ResourceStatistics;
use mesos_containerizer_api::Id;
use mesos_linux::xfs::{Directory, Quotas};
use stout::interval::IntervalSet;

use super::{Quota, quotas};
use crate::ContainerError;
use crate::Termination;
use crate::isolation::IsolationOptions;
use crate::isolator::InputError;
use crate::isolator::container_map::ContainerMap;
use crate::isolator::{BoxError, Isolator, LimitWatch, Subject};
use crate::usage::Processes;

/// The number of project IDs that a metric examines. IDs are assigned in ascending order.
const SCANNED_MAX: usize = 100_000;

/// How far a container may exceed its quota before it is killed, so that the excess can be measured.
const KILL_HEADROOM_BYTES: u64 = 10 << 20;

struct Xfs {
    projects: IntervalSet<u32>,
    enforce: bool,
    /// The interval of the usage checks, if containers are killed for exceeding a quota.
    kill_interval: Option<Duration>,
    quotas: Arc<ContainerMap<Vec<Quota>>>,
    work_dir: PathBuf,
    gauges: OnceLock<Vec<PullGauge>>,
    /// The directories that each container uses. The lock is held while project IDs are allocated.
    used: Mutex<BTreeMap<Id, BTreeSet<PathBuf>>>,
}

pub(crate) fn create(options: &IsolationOptions) -> Result<Box<dyn Isolator>, BoxError> {
    let projects: IntervalSet<u32> =
        options.xfs_project_range.parse().map_err(|error| InputError::flag("--xfs_project_range", error))?;
    if projects.is_empty() || projects.contains(0) {
        return Err("--xfs_project_range must not be empty or include 0".into());
    }
    let kills = options.enforce_container_disk_quota && options.xfs_kill_containers;
    let xfs = Xfs {
        projects,
        enforce: options.enforce_container_disk_quota,
        work_dir: options.work_dir.clone(),
        kill_interval: kills.then(|| options.container_disk_watch_interval.max(Duration::from_millis(1))),
        quotas: Arc::default(),
        gauges: OnceLock::new(),
        used: Mutex::default(),
    };
    // The directory does not exist yet on an agent's first start.
    let work_dir = options.work_dir.ancestors().find(|path| path.exists()).unwrap_or(Path::new("."));
    xfs.open(work_dir).map_err(|error| {
        format!("--work_dir {}: {error}; disk/du works on any filesystem", options.work_dir.display())
    })?;
    if !nix::unistd::geteuid().is_root() {
        return Err("XFS quotas require root privileges: start the agent as root".into());
    }
    Ok(Box::new(xfs))
}

/// Returns the quotas to enforce. A `MOUNT` disk is already limited by its size.
fn enforceable_quotas(subject: &Subject) -> Vec<Quota> {
    quotas(&subject.record).into_iter().filter(|quota| !quota.is_mounted()).collect()
}

fn excess(quota: &Quota) -> Option<Termination> {
    let directory = Directory::open(&quota.directory).ok()?;
    let project = directory.project().ok().filter(|project| *project != 0)?;
    let used = directory.used(project).ok()?.bytes;
    (used > quota.bytes).then(|| quota.limitation(used))
}

impl Xfs {
    fn open(&self, path: &Path) -> io::Result<Directory> {
        let directory = Directory::open(path)?;
        let needed = if self.enforce { Quotas::Enforced } else { Quotas::Counted };
        if directory.quotas() < needed {
            return Err(io::Error::other(
                "project quotas are not enabled: mount the filesystem with prjquota, on Linux 5.14 or later",
            ));
        }
        Ok(directory)
    }

    /// Returns the directory's project ID if it is in the configured range.
    fn project(&self, directory: &Directory) -> io::Result<Option<u32>> {
        Ok(Some(directory.project()?).filter(|project| self.projects.contains(*project)))
    }

    fn assign(&self, directory: &Directory) -> io::Result<u32> {
        for project in self.projects.iter() {
            if directory.used(project)?.files == 0 {
                // Existing files may exceed the limit left by this project ID's previous user.
                directory.limit(project, None)?;
                directory.assign(project)?;
                return Ok(project);
            }
        }
        Err(io::Error::other(
            "no free project ID in --xfs_project_range: widen the range or shorten --gc_delay",
        ))
    }

    fn set_quota(&self, quota: &Quota) -> io::Result<()> {
        let directory = self.open(&quota.directory)?;
        let project = self.project(&directory)?.map_or_else(|| self.assign(&directory), Ok)?;
        let headroom = self.kill_interval.map_or(0, |_| KILL_HEADROOM_BYTES);
        directory.limit(project, self.enforce.then_some(quota.bytes.saturating_add(headroom)))
    }

    /// Removes a directory's limit, because even deleting the directory may need a little space.
    fn remove_limit(&self, path: &Path) -> io::Result<()> {
        // A directory that is missing or does not support quotas has no limit.
        let Ok(directory) = self.open(path) else { return Ok(()) };
        self.project(&directory)?.map_or(Ok(()), |project| directory.limit(project, None))
    }

    /// Applies a container's quotas and removes the limits of directories that no container uses anymore.
    fn set(&self, id: &Id, quotas: &[Quota]) -> Result<(), BoxError> {
        let mut used = self.used.lock().unwrap_or_else(PoisonError::into_inner);
        let before = used.remove(id).unwrap_or_default();
        for quota in quotas {
            used.entry(id.clone()).or_default().insert(quota.directory.clone());
        }
        for path in before.iter().filter(|path| !used.values().any(|paths| paths.contains(*path))) {
            self.remove_limit(path).map_err(ContainerError::file("remove the quota of", path))?;
        }
        for quota in quotas {
            self.set_quota(quota).map_err(ContainerError::file("set the quota of", &quota.directory))?;
        }
        Ok(())
    }
}

impl Isolator for Xfs {
    fn recover(&self, subjects: &[Subject]) -> Result<(), BoxError> {
        let mut recovered = Ok(());
        for subject in subjects {
            recovered = recovered.and(self.update(subject));
        }
        recovered
    }

    fn update(&self, subject: &Subject) -> Result<(), BoxError> {
        self.set(&subject.id, &self.quotas.insert(&subject.id, enforceable_quotas(subject)))
    }

    fn watch(&self, subject: &Subject) -> Option<LimitWatch> {
        let (interval, all, id) = (self.kill_interval?, Arc::clone(&self.quotas), subject.id.clone());
        Some(Box::pin(async move {
            loop {
                let quotas = all.get(&id)?;
                match libprocess::run_blocking(move || quotas.iter().find_map(excess)).await.ok()? {
                    None => tokio::time::sleep(interval).await,
                    exceeded => return exceeded,
                }
            }
        }))
    }

    fn usage(
        &self,
        subject: &Subject,
        _: &Processes,
        statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        for quota in enforceable_quotas(subject) {
            let directory = Directory::open(&quota.directory)?;
            let used = self.project(&directory)?.map(|project| directory.used(project)).transpose()?;
            quota.report(used.map(|used| used.bytes), statistics);
        }
        Ok(())
    }

    fn cleanup(&self, subject: &Subject) -> Result<(), BoxError> {
        self.quotas.remove(&subject.id);
        self.set(&subject.id, &[])
    }

    fn register_metrics(&self, node: &Node) {
        let (projects, work_dir, total) =
            (self.projects.clone(), self.work_dir.clone(), self.projects.count());
        let count_free = move || {
            let directory = Directory::open(&work_dir).ok()?;
            let used = projects
                .iter()
                .take(SCANNED_MAX)
                .filter(|id| directory.used(*id).is_ok_and(|it| it.files > 0));
            Some(total as f64 - used.count() as f64)
        };
        let free = move || {
            let count_free = count_free.clone();
            async move { libprocess::run_blocking(count_free).await.ok().flatten() }
        };
        let gauges = [
            node.metrics().pull("containerizer/mesos/disk/project_ids_total", move || total as f64),
            node.metrics().pull_later("containerizer/mesos/disk/project_ids_free", free),
        ];
        self.gauges.get_or_init(|| gauges.into_iter().flatten().collect());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn non_xfs_work_dir_and_invalid_ranges_are_rejected() {
        for (range, text) in [
            ("[1-9]", "--work_dir /proc/new: not on an XFS file system; disk/du works on any filesystem"),
            ("[0-9]", "must not be empty or include 0"),
            ("[1-4294967296]", "--xfs_project_range: "),
        ] {
            let options = IsolationOptions {
                work_dir: "/proc/new".into(),
                xfs_project_range: range.into(),
                ..IsolationOptions::default()
            };
            let error = stout::error::chain(&*create(&options).err().unwrap());
            assert!(error.contains(text), "{error}");
        }
    }
}
