//! The sizes that tasks and volumes declare: what is measured when, and what exceeds its size.

mod inherited;
mod pace;

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

pub use inherited::{InheritedVolumes, VolumeSize};
use mesos_api::footprint::{DiskUsage, Footprint, VolumeUsage, bytes_of, is_for_sandbox};
use mesos_api::v1::volume::Mode;
use mesos_api::v1::{ContainerId, Resource, Task};
pub use pace::{Pace, time_to_count};

use crate::Executor;
use crate::pressure::Occupant;

/// The least growth of an overfull volume that counts. Writeback adds blocks late, and readers write lock files.
const GROWTH_MIN: u64 = 1 << 20;

/// Which containers are stopped for exceeding a size.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Enforcement {
    /// None.
    Off,
    /// Those whose tasks or volumes declare one, unless an earlier release has started or sized them.
    Declared,
    /// All that have disk resources, as with `disk/du` in Apache Mesos.
    Resources,
}

/// A task or volume that is larger than it declares.
#[derive(Debug, Clone, PartialEq)]
pub struct Excess {
    /// The task or volume, for people.
    pub subject: String,
    /// The directory, if it is a volume.
    pub volume: Option<PathBuf>,
    /// Its measured size.
    pub used_bytes: u64,
    /// The disk resources that it exceeds.
    pub resources: Vec<Resource>,
    /// What follows from it.
    pub verdict: Verdict,
}

/// What follows from an [`Excess`].
#[derive(Debug, Clone, PartialEq)]
pub enum Verdict {
    /// Destroy this container.
    Stop(ContainerId),
    /// Destroy this container if it has written to the volume. It has not been measured with the volume before.
    StopIfWritten(ContainerId),
    /// Only report it, because it is from an earlier release.
    Inherited,
    /// Only report it, because the volume has not grown. A task can thus make room in it.
    NotGrowing,
}

impl Excess {
    /// Describes the excess and its remedy.
    pub fn message(&self) -> String {
        let (used, size) = (megabytes(self.used_bytes), megabytes(bytes_of(&self.resources)));
        let remedy = match (&self.verdict, &self.volume) {
            (Verdict::Inherited, _) => {
                "sizes from before the upgrade are not enforced, but that of a new task or a resized volume is".into()
            }
            (_, Some(directory)) => {
                format!("a task that adds to it is stopped, so raise its size, or delete files in {}", directory.display())
            }
            (_, None) => "declare more disk space, or write less".into(),
        };
        format!("Disk usage ({used}) of {} exceeds quota ({size}); {remedy}", self.subject)
    }
}

/// Formats a size in whole megabytes, rounded up.
pub fn megabytes(bytes: u64) -> String {
    format!("{}MB", bytes.div_ceil(1 << 20))
}

/// Compares measurements with the declared sizes.
#[derive(Debug, Clone, PartialEq)]
pub struct Sizes {
    enforcement: Enforcement,
    /// The enforced volumes that are too large, with the least size that was measured for each of their users.
    overfull: BTreeMap<PathBuf, BTreeMap<String, u64>>,
}

/// Files that count against one size.
struct Account<'a> {
    subject: String,
    container: &'a ContainerId,
    used: Footprint,
    resources: Vec<Resource>,
}

impl Sizes {
    /// Creates the state of an agent that has measured nothing yet.
    pub fn new(enforcement: Enforcement) -> Self {
        Self { enforcement, overfull: BTreeMap::new() }
    }

    /// Returns what exceeds its size in a root container. `executor` is `None` for a standalone container.
    pub fn judge(
        &mut self,
        container: &ContainerId,
        executor: Option<&Executor>,
        usage: &DiskUsage,
        inherited: &InheritedVolumes,
    ) -> Vec<Excess> {
        let spares_inherited = self.enforcement == Enforcement::Declared;
        let accounts = match (self.enforcement, executor) {
            (Enforcement::Off, _) => return Vec::new(),
            (Enforcement::Declared, Some(executor)) => declared_accounts(executor, usage),
            _ => vec![Account {
                subject: executor.map_or_else(|| format!("container '{container}'"), describe),
                container,
                used: usage.sandboxes(),
                resources: usage.resources.clone(),
            }],
        };
        let is_exceeded =
            |it: &Account<'_>| !it.resources.is_empty() && it.used.bytes > bytes_of(&it.resources);
        let excess = |Account { subject, container, used, resources }: Account<'_>| {
            let is_spared = spares_inherited && usage.is_inherited;
            let verdict = if is_spared { Verdict::Inherited } else { Verdict::Stop(container.clone()) };
            Excess { subject, volume: None, used_bytes: used.bytes, resources, verdict }
        };
        let mut found: Vec<Excess> = accounts.into_iter().filter(is_exceeded).map(excess).collect();
        for volume in usage.volumes.iter().filter(|volume| is_writable(&volume.resource)) {
            let is_spared = spares_inherited && inherited.contains(&volume.resource);
            found.extend(self.judge_volume(container, volume, is_spared));
        }
        found
    }

    /// Returns the volumes that must be measured often, because each restart of a task can add to them.
    pub fn overfull(&self) -> impl Iterator<Item = &PathBuf> {
        self.overfull.keys()
    }

    /// Forgets the containers that have ended, and the volumes that are gone.
    pub fn retain(&mut self, live: &BTreeSet<String>, exists: impl Fn(&PathBuf) -> bool) {
        self.overfull.retain(|directory, users| {
            users.retain(|user, _| live.contains(user));
            exists(directory)
        });
    }

    fn judge_volume(&mut self, user: &ContainerId, volume: &VolumeUsage, is_spared: bool) -> Option<Excess> {
        let used_bytes = volume.used.bytes;
        if used_bytes <= bytes_of([&volume.resource]) {
            self.overfull.remove(&volume.directory);
            return None;
        }
        let is_known = self.overfull.contains_key(&volume.directory);
        let verdict = if is_spared {
            Verdict::Inherited
        } else {
            let users = self.overfull.entry(volume.directory.clone()).or_default();
            match users.get_mut(&user.value) {
                Some(least) if used_bytes > *least + GROWTH_MIN => Verdict::Stop(user.clone()),
                Some(least) => {
                    *least = used_bytes.min(*least);
                    Verdict::NotGrowing
                }
                None => {
                    users.insert(user.value.clone(), used_bytes);
                    if is_known { Verdict::NotGrowing } else { Verdict::StopIfWritten(user.clone()) }
                }
            }
        };
        let id = volume.resource.disk.as_ref()?.persistence.as_ref().map_or("", |it| &it.id);
        let resources = vec![volume.resource.clone()];
        Some(Excess {
            subject: format!("volume '{id}'"),
            volume: Some(volume.directory.clone()),
            used_bytes,
            resources,
            verdict,
        })
    }
}

/// Returns how an executor's container stands under disk pressure.
pub fn occupant(executor: &Executor, usage: &DiskUsage) -> Occupant {
    let is_declared = executor.launched.values().any(|task| !declared(task).is_empty());
    Occupant {
        container: executor.container_id.value.clone(),
        used: usage.sandboxes(),
        share_bytes: if is_declared { bytes_of(&usage.resources) } else { 0 },
    }
}

/// Names an executor's container by its task, if it has only one.
pub fn describe(executor: &Executor) -> String {
    match Vec::from_iter(executor.launched.keys())[..] {
        [task] => format!("task '{task}'"),
        _ => format!("the tasks of executor '{}'", executor.id()),
    }
}

fn is_writable(volume: &Resource) -> bool {
    volume.sandbox_volume().is_some_and(|volume| volume.mode() == Mode::Rw)
}

fn declared(task: &Task) -> Vec<Resource> {
    task.resources.iter().filter(|resource| is_for_sandbox(resource)).cloned().collect()
}

/// Returns an account for each task that declares a size and has a container of its own, and one for the executor
/// with those. The executor has none if a task without a size may have written its files.
fn declared_accounts<'a>(executor: &'a Executor, usage: &'a DiskUsage) -> Vec<Account<'a>> {
    let (mut accounts, mut has_sized_task, mut shares_sandbox) = (Vec::new(), false, false);
    for task in executor.launched.values() {
        let mut statuses = task.statuses.iter().rev();
        let id = statuses.find_map(|status| status.container_status.as_ref()?.container_id.as_ref());
        let own = usage.nested.iter().find(|(nested, _)| Some(nested) == id);
        let resources = declared(task);
        has_sized_task |= !resources.is_empty();
        match own {
            _ if resources.is_empty() => shares_sandbox |= own.is_none() && !executor.is_default(),
            Some((container, used)) => {
                let subject = format!("task '{}'", task.task_id.value);
                accounts.push(Account { subject, container, used: *used, resources });
            }
            None => {}
        }
    }
    if has_sized_task && !shares_sandbox {
        // What an ended task, such as an init step, has written to the shared sandbox stays there.
        let ended = executor.terminated.values().chain(&executor.completed).flat_map(declared);
        accounts.push(Account {
            subject: describe(executor),
            container: &executor.container_id,
            used: accounts.iter().map(|account| account.used).chain([usage.own]).sum(),
            resources: usage.resources.iter().cloned().chain(ended).collect(),
        });
    }
    accounts
}
