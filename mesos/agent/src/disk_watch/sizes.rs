//! Measures containers, and stops those that exceed a declared size.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use libprocess::{Context, Future, FutureError, Time};
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::footprint::DiskUsage;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{ContainerId, Resource};
use mesos_containerizer_api::Termination;
use mesos_workload::pressure::Baseline;
use mesos_workload::sizes::{Excess, Verdict};
use tracing::warn;

use super::Watcher;
use crate::health::Finding;
use crate::process::AgentProcess;
use crate::volumes::volumes;

/// How long one container's measurement or destruction may hold up those of the others.
const PATIENCE: Duration = Duration::from_secs(30);

/// How often the users of a volume are measured while it is too large. Each restart of a task can write for twice that.
const OVERFULL_INTERVAL: Duration = Duration::from_millis(250);

impl Watcher {
    pub(super) async fn watch_sizes(self) -> Result<(), FutureError> {
        let flags = &self.setup.flags;
        loop {
            let next_round = self.agent.node().now() + flags.container_disk_watch_interval;
            self.watch_overfull_volumes(next_round).await?;
            let containers = self.containerizer.containers().await?.into_iter().map(|it| it.container_id);
            let live = containers.filter(|id| id.parent.is_none()).map(|id| id.value).collect();
            self.inspect_all(self.agent.ask(move |agent, cx| agent.due_measurements(cx, &live)).await?)
                .await?;
            if let Some(level) =
                self.level(&flags.work_dir).await?.filter(|it| it.is_roomy(flags.gc_disk_headroom))
            {
                self.agent.tell(move |agent, _cx| {
                    agent.disks.baseline =
                        Baseline { free: Some(level.free), used: agent.disks.pace.sandboxes() };
                });
            }
        }
    }

    /// Waits until a time. Meanwhile, it measures the users of volumes that are too large.
    async fn watch_overfull_volumes(&self, until: Time) -> Result<(), FutureError> {
        while let Some(left) =
            until.checked_duration_since(self.agent.node().now()).filter(|left| !left.is_zero())
        {
            let Some(users) = self.agent.ask(|agent, cx| agent.due_users_of_overfull(cx.now())).await? else {
                return self.sleep(left).await;
            };
            self.inspect_all(users).await?;
            self.sleep(left.min(OVERFULL_INTERVAL)).await?;
        }
        Ok(())
    }

    async fn inspect_all(&self, containers: Vec<String>) -> Result<(), FutureError> {
        for value in containers {
            self.inspect(ContainerId { value, parent: None }).await?;
        }
        Ok(())
    }

    /// Measures a root container, and stops what is too large. Returns the usage, unless it has stopped anything.
    pub(super) async fn inspect(&self, id: ContainerId) -> Result<Option<DiskUsage>, FutureError> {
        let Some(usage) = self.patiently(self.containerizer.measure_disk(&id)).await else { return Ok(None) };
        let measured = usage.clone();
        let stops = self.agent.ask(move |agent, cx| agent.judge_sizes(cx, &id, &measured)).await?;
        let mut is_unharmed = true;
        for excess in stops {
            let container = match (&excess.verdict, &excess.volume) {
                (Verdict::Stop(container), _) => container,
                (Verdict::StopIfWritten(user), Some(volume)) if self.has_written(user, volume).await? => user,
                _ => continue,
            };
            is_unharmed = false;
            self.stop(container, excess.message(), excess.resources.clone()).await;
        }
        Ok(is_unharmed.then_some(usage))
    }

    /// Returns whether a file in a volume has changed since this agent began to run the container.
    async fn has_written(&self, user: &ContainerId, volume: &Path) -> Result<bool, FutureError> {
        let Some(container) = self.containerizer.container(user).await? else { return Ok(false) };
        let since = SystemTime::now() - container.states.iter().map(|(_, spent)| *spent).sum::<Duration>();
        let volume = volume.to_owned();
        let found = self.agent.node().run_blocking(move || Some(has_file_newer_than(volume, since)));
        Ok(self.patiently(found).await.unwrap_or(false))
    }

    pub(super) async fn stop(&self, container: &ContainerId, message: String, resources: Vec<Resource>) {
        warn!(%container, "stopping a container: {message}");
        let cause = Termination::limited(Reason::ContainerLimitationDisk, message, resources);
        self.patiently(self.containerizer.destroy_because(container, cause)).await;
    }

    async fn patiently<T: Clone + Send + Sync + 'static>(&self, work: Future<Option<T>>) -> Option<T> {
        work.after(self.agent.node().clock(), PATIENCE, |_| Future::ready(None)).await.ok().flatten()
    }

    pub(super) fn sleep(&self, wait: Duration) -> Future<()> {
        self.agent.node().clock().sleep(wait)
    }
}

impl AgentProcess {
    fn due_measurements(&mut self, cx: &mut Context<Self>, live: &BTreeSet<String>) -> Vec<String> {
        self.review_inheritance(cx);
        self.disks.tolerated.retain(|container, _| live.contains(container));
        self.report_tolerated(cx);
        let (layout, total) = (self.workload.layout(), self.workload.total_with_providers());
        self.disks
            .sizes
            .retain(live, |directory| total.iter().any(|it| layout.volume(it).as_ref() == Some(directory)));
        self.disks.pace.due(live, cx.now())
    }

    /// Returns the containers to measure because of a volume that is too large, or `None` if there is no such volume.
    fn due_users_of_overfull(&self, now: Time) -> Option<Vec<String>> {
        let overfull: BTreeSet<_> = self.disks.sizes.overfull().collect();
        overfull.first()?;
        let executors = self.workload.frameworks().values().flat_map(|it| it.executors.values());
        let users = executors.filter(|executor| {
            let tasks = executor.launched.values().map(|task| &task.resources);
            let mut used =
                tasks.chain([&executor.info.resources]).flat_map(|it| volumes(self.workload.layout(), it));
            used.any(|volume| overfull.contains(&volume.directory))
        });
        let containers = users.map(|executor| executor.container_id.value.clone());
        Some(containers.filter(|container| self.disks.pace.is_suspect_due(container, now)).collect())
    }

    /// Reports what is too large and keeps running, and returns the rest.
    fn judge_sizes(&mut self, cx: &mut Context<Self>, id: &ContainerId, usage: &DiskUsage) -> Vec<Excess> {
        let files = usage.sandboxes().inodes + usage.volumes.iter().map(|it| it.used.inodes).sum::<u64>();
        self.disks.pace.measured(id.value.clone(), cx.now(), usage.sandboxes(), files);
        self.inherit_volumes_of(cx, usage);
        let executor = self.workload.executor_in(&id.value).map(|(_, executor)| executor);
        let (mut stops, mut tolerated) = (Vec::new(), Vec::new());
        for excess in self.disks.sizes.judge(id, executor, usage, &self.disks.inheritance.volumes) {
            match excess.verdict {
                Verdict::Stop(_) | Verdict::StopIfWritten(_) => stops.push(excess),
                Verdict::Inherited | Verdict::NotGrowing => {
                    tolerated.push(Finding { message: excess.message(), subject: excess.subject });
                }
            }
        }
        if self.disks.tolerated.insert(id.value.clone(), tolerated.clone()).unwrap_or_default() != tolerated {
            self.report_tolerated(cx);
        }
        stops
    }

    fn report_tolerated(&mut self, cx: &mut Context<Self>) {
        let findings = self.disks.tolerated.values().flatten().cloned().collect();
        self.report(cx, "sizes", Kind::Oversize, findings);
    }
}

/// Blocks. Links are not followed, and a deletion changes no file.
fn has_file_newer_than(directory: PathBuf, time: SystemTime) -> bool {
    let mut waiting = vec![directory];
    while let Some(directory) = waiting.pop() {
        for entry in std::fs::read_dir(directory).into_iter().flatten().flatten() {
            match entry.metadata() {
                Ok(metadata) if metadata.is_dir() => waiting.push(entry.path()),
                Ok(metadata) if metadata.modified().is_ok_and(|modified| modified > time) => return true,
                _ => {}
            }
        }
    }
    false
}
