//! Relieves disk pressure, with the least harmful remedy first: old sandboxes, unused images, the files of sandboxes
//! that have just ended, and at last a task.

use std::path::{Path, PathBuf};
use std::time::Duration;

use libprocess::{FutureError, Time};
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::footprint::DiskUsage;
use mesos_api::v1::ContainerId;
use mesos_containerizer_api::ContainerState;
use mesos_workload::pressure::{Level, Shortage, Supply};
use mesos_workload::sizes::{describe, occupant, time_to_count};
use mesos_workload::{Executor, ExecutorState, Workload};
use tracing::debug;

use super::{Watcher, level};
use crate::health::Finding;

/// The least time between two searches for a culprit, as a multiple of the time that one takes: while the shortage
/// grows, and while it does not.
const REST_WHILE_GROWING: u32 = 5;
const REST: u32 = 100;

/// A search that has found no task to stop.
struct Search {
    time: Time,
    cost: Duration,
    level: Level,
}

/// A container that runs tasks, as measured.
struct Suspect {
    container: ContainerId,
    executor: Executor,
    usage: DiskUsage,
}

impl Watcher {
    pub(super) async fn watch_pressure(self) -> Result<(), FutureError> {
        let flags = &self.setup.flags;
        let store = self.setup.provisioner.as_ref().map(|_| &flags.docker_store_dir);
        let mut search = None;
        loop {
            self.relieve(store.map(PathBuf::as_path), &mut search).await?;
            let (mut wait, mut findings, mut seen) = (flags.disk_watch_interval, Vec::new(), Vec::new());
            for path in [&flags.work_dir].into_iter().chain(store) {
                let Some(level) = self.level(path).await? else { continue };
                wait = level.wait(flags.gc_disk_headroom, wait);
                // Both are usually on one file system.
                if !seen.contains(&level.capacity) {
                    seen.push(level.capacity);
                    findings.extend(self.shortages(level).first().map(|it| finding(path, level, *it)));
                }
            }
            self.agent.tell(|agent, cx| agent.report(cx, "pressure", Kind::DiskPressure, findings));
            self.sleep(wait).await?;
        }
    }

    async fn relieve(&self, store: Option<&Path>, search: &mut Option<Search>) -> Result<(), FutureError> {
        let work_dir = &self.setup.flags.work_dir;
        if let Some(level) = self.level(work_dir).await? {
            // Under pressure, the usage leaves sandboxes no time at all.
            let removed = self.gc.adapt_to(level.usage());
            if !self.shortages(level).is_empty() {
                removed.await?;
            }
        }
        if let Some((store, provisioner)) = store.zip(self.setup.provisioner.as_ref()) {
            // The provisioner logs a failure.
            while self.pressed(store).await?.is_some() && provisioner.remove_oldest().await.unwrap_or(false) {
            }
        }
        if self.pressed(work_dir).await?.is_none() {
            *search = None;
            return Ok(());
        }
        self.trim(None).await?;
        match self.pressed(work_dir).await? {
            Some(level) if search.as_ref().is_none_or(|last| self.is_outdated(last, level)) => {
                *search = self.stop_culprit().await?;
            }
            _ => {}
        }
        Ok(())
    }

    fn is_outdated(&self, search: &Search, level: Level) -> bool {
        let (before, now) = (search.level.free, level.free);
        let rest = match now.bytes < before.bytes || now.inodes < before.inodes {
            true => search.cost * REST_WHILE_GROWING,
            false => (search.cost * REST).max(self.setup.flags.container_disk_watch_interval),
        };
        self.agent.node().now() >= search.time + rest
    }

    /// Stops the task that is furthest above its share, if that ends the pressure. Returns the search if it does not.
    async fn stop_culprit(&self) -> Result<Option<Search>, FutureError> {
        let containers = self.containerizer.containers().await?;
        let mut states = containers.iter().filter_map(|container| container.states.last());
        // A pull that does not fit fails, and frees its space again.
        if states.any(|(state, _)| *state == ContainerState::Provisioning) {
            return Ok(None);
        }
        let mut suspects = Vec::new();
        for container in containers.into_iter().map(|it| it.container_id).filter(|id| id.parent.is_none()) {
            let name = container.value.clone();
            let executor =
                self.agent.ask(move |agent, _cx| Some(agent.workload.executor_in(&name)?.1.clone()));
            let Some(executor) = executor.await? else { continue };
            if let Some(usage) = self.inspect(container.clone()).await? {
                suspects.push(Suspect { container, executor, usage });
            }
        }
        // The culprit may have ended meanwhile.
        self.trim(None).await?;
        let Some(level) = self.pressed(&self.setup.flags.work_dir).await? else { return Ok(None) };
        let occupants: Vec<_> = suspects.iter().map(|it| occupant(&it.executor, &it.usage)).collect();
        let (headroom, judged) = (self.setup.flags.gc_disk_headroom, occupants.clone());
        let found =
            self.agent.ask(move |agent, _cx| agent.disks.baseline.culprit(level, headroom, &judged)).await?;
        let found = found.map(|(index, shortage)| (&suspects[index], shortage));
        let Some((culprit, shortage)) = found.filter(|(it, _)| !it.usage.is_inherited) else {
            let files = suspects.iter().flat_map(|it| it.usage.volumes.iter().map(|volume| volume.used));
            let files = files.chain(occupants.iter().map(|it| it.used)).map(|used| used.inodes).sum();
            return Ok(Some(Search { time: self.agent.node().now(), cost: time_to_count(files), level }));
        };
        self.stop(&culprit.container, eviction(culprit, shortage), culprit.usage.resources.clone()).await;
        let has_ended = self.containerizer.container(&culprit.container).await?.is_none();
        self.trim(has_ended.then(|| culprit.executor.directory.clone())).await?;
        Ok(None)
    }

    /// Trims the sandboxes that have just ended, and one more that the agent may not know to have ended.
    async fn trim(&self, also: Option<PathBuf>) -> Result<(), FutureError> {
        let mut ended = self.agent.ask(|agent, _cx| ended_sandboxes(&agent.workload)).await?;
        ended.extend(also);
        self.gc.trim(ended).await
    }

    /// Returns the level of a file system that is under pressure.
    async fn pressed(&self, path: &Path) -> Result<Option<Level>, FutureError> {
        Ok(self.level(path).await?.filter(|level| !self.shortages(*level).is_empty()))
    }

    fn shortages(&self, level: Level) -> Vec<Shortage> {
        level.shortages(self.setup.flags.gc_disk_headroom)
    }

    pub(super) async fn level(&self, path: &Path) -> Result<Option<Level>, FutureError> {
        let path = path.to_owned();
        let measure = move || {
            level(&path)
                .inspect_err(|error| debug!(path = %path.display(), %error, "failed to measure a disk"))
                .ok()
        };
        self.agent.node().run_blocking(measure).await
    }
}

/// Returns the sandboxes that become garbage only when a framework acknowledges their tasks' end.
fn ended_sandboxes(workload: &Workload) -> Vec<PathBuf> {
    let executors = workload.frameworks().values().flat_map(|framework| framework.executors.values());
    executors.filter(|it| it.state == ExecutorState::Terminated).map(|it| it.directory.clone()).collect()
}

fn eviction(culprit: &Suspect, Shortage { supply, .. }: Shortage) -> String {
    let used = supply.describe(supply.of(culprit.usage.sandboxes()));
    let remedy = match supply {
        Supply::Bytes => "declare the disk space that it needs, or write less",
        Supply::Inodes => "create fewer files, or declare a larger part of the disk",
    };
    let task = describe(&culprit.executor);
    format!("The agent's disk is nearly full, and {task}, with {used}, is furthest above its share; {remedy}")
}

fn finding(path: &Path, level: Level, Shortage { supply, .. }: Shortage) -> Finding {
    let (free, capacity) =
        (supply.describe(supply.of(level.free)), supply.describe(supply.of(level.capacity)));
    let message = format!(
        "the disk of {} has {free} of {capacity} free, and no garbage or single task accounts for that; enlarge the \
         disk, stop tasks, or delete volumes or other files on it",
        path.display()
    );
    Finding { subject: path.display().to_string(), message }
}
