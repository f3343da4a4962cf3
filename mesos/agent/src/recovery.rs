//! Recovery at startup: reads the checkpoints, cleans up, and records the boot ID.
//!
//! No write is needed to succeed, so that an agent starts on a full or read-only disk.

mod damage;

use std::cell::LazyCell;
use std::collections::HashMap;
use std::io;
use std::path::{Path, PathBuf};

use libprocess::{Context, FutureError, Node};
use mesos_api::v1::AgentInfo;
use mesos_containerizer_api::{Containerizer, LostRecord};
use mesos_resources::Resources;
use mesos_updates::checkpoint::Change;
use mesos_updates::{Stream, TaskKey};
use mesos_workload::compatible::Policy;
use mesos_workload::paths::{RunId, id_of};
use mesos_workload::recovery::{self, CheckpointedState, Host, Liveness, OnDamage, Recovered, RecoveryError};
use mesos_workload::{Effect, File, Garbage, Layout, Workload, records};
use stout::error::chain;
use tracing::{info, warn};

use self::damage::DamageReport;
use crate::checkpoints::{Checkpoints, Fallback};
use crate::disk::{self, DiskError, Overlay, StdDisk};
use crate::flags::AgentFlags;
use crate::os::{self, boot_id};
use crate::process::AgentProcess;

/// The results of recovery other than the model itself.
pub(crate) struct Recovery {
    pub(crate) initial_effects: Vec<Effect>,
    pub(crate) streams: Vec<(TaskKey, Stream, PathBuf)>,
    pub(crate) backlog: Backlog,
    pub(crate) damage: Vec<DamageReport>,
}

/// The checkpoints whose files are not as they should be.
pub(crate) struct Backlog {
    fallback: Fallback,
    /// What the previous agent could only write to the fallback.
    left: HashMap<PathBuf, Vec<u8>>,
    repairs: Vec<(PathBuf, Change)>,
}

impl Backlog {
    /// Starts the actor that writes checkpoints, with these as its first.
    pub(crate) fn catch_up(self, node: &Node) -> Checkpoints {
        let checkpoints = Checkpoints::start(node, self.fallback, self.left);
        self.repairs.into_iter().for_each(|(path, change)| drop(checkpoints.change(path, change)));
        checkpoints
    }
}

/// An error restoring the agent's state at startup.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RestoreError {
    #[error(transparent)]
    Checkpoints(#[from] RecoveryError),
    #[error("failed to read the runtime directory '{}'", path.display())]
    RuntimeDir { path: PathBuf, source: io::Error },
    #[error(
        "failed to read the record of the container with process {} from '{}'. Restore the file or the previous \
         --runtime_dir, end that process, or use --no-strict, which may terminate the container",
        .0.pid,
        .0.path.display()
    )]
    LostRecord(LostRecord),
    #[error("failed to recover the containers")]
    Containers(#[source] FutureError),
    /// Blocking work panicked, or the node stopped.
    #[error(transparent)]
    Interrupted(#[from] FutureError),
}

/// Reads the checkpoints and restores the model and the containerizer from them. `gpus` were discovered on the host.
pub(crate) async fn recover(
    node: &Node,
    workload: &mut Workload,
    gpus: Resources,
    containerizer: &dyn Containerizer,
    policy: Policy,
    flags: &AgentFlags,
) -> Result<Recovery, RestoreError> {
    let (layout, on_damage) = (workload.layout().clone(), OnDamage::of_strict_flag(flags.strict));
    let found = {
        let (layout, runtime_dir) = (layout.clone(), flags.runtime_dir.clone());
        node.run_blocking(move || read(&layout, runtime_dir, on_damage))
    };
    let (mut found, mut backlog) = found.await??;
    add_gpus(workload, &gpus, found.agent.as_ref().and_then(|agent| agent.info.as_ref()));
    let in_order = found.written_atomically && (found.errors == 0 || on_damage == OnDamage::SetAside);
    let mut damage: Vec<DamageReport> = found.set_aside.drain(..).map(Into::into).collect();
    let mut initial_effects = Vec::new();
    let recovered = workload.recover(found, policy, &mut initial_effects)?;
    let lost = lost_records(node, &flags.runtime_dir, &recovered, on_damage).await?;
    damage.extend(lost.into_iter().map(Into::into));
    sync_disk(node, workload, &recovered, &mut initial_effects).await?;
    if !in_order {
        normalize_checkpoints(node, workload, &mut backlog).await?;
    }
    let containers = recovered.containers.into_iter().map(|container| mesos_containerizer_api::Recovered {
        container_id: container.container,
        pid: container.pid,
        directory: container.directory,
        resources: container.resources,
    });
    let own = workload.info().id.as_ref().map(|id| id.value.clone());
    let unknown = unknown_sandboxes(node, workload).await?;
    if !unknown.is_empty() {
        info!(count = unknown.len(), "scheduling orphaned sandboxes for garbage collection");
        initial_effects.push(Effect::Collect(unknown));
    }
    let others = node.run_blocking(move || other_agents(&layout, own.as_deref())).await?;
    if !others.is_empty() {
        info!(count = others.len(), "scheduling the directories of previous agents for garbage collection");
        initial_effects.push(Effect::Collect(others));
    }
    containerizer.recover(containers.collect()).await.map_err(RestoreError::Containers)?;
    let streams = recovered.streams.into_iter().filter_map(|(key, stream)| {
        let file = updates_file(workload, &key)?;
        Some((key, stream, file))
    });
    Ok(Recovery { initial_effects, streams: streams.collect(), backlog, damage })
}

/// Reads the checkpoints, each from its fallback if it has one.
fn read(
    layout: &Layout,
    runtime_dir: PathBuf,
    on_damage: OnDamage,
) -> Result<(CheckpointedState, Backlog), RestoreError> {
    let fallback = Fallback::new(&runtime_dir, layout);
    let left = fallback.read().map_err(|source| RestoreError::RuntimeDir { path: runtime_dir, source })?;
    let running = LazyCell::new(os::running_containers);
    let liveness = |container: &str| match &*running {
        Some(running) => running.get(container).map_or(Liveness::Ended, |&pid| Liveness::Running { pid }),
        None => Liveness::Unknown,
    };
    let boot_id = boot_id();
    let host = Host { boot_id: boot_id.as_deref(), liveness: &liveness };
    let mut found = recovery::read(&Overlay(&left), layout, host, on_damage)?;
    let repairs = std::mem::take(&mut found.repairs);
    Ok((found, Backlog { fallback, left, repairs }))
}

/// Returns the running containers that will be recovered without their records. Fails if there are others.
async fn lost_records(
    node: &Node,
    runtime_dir: &Path,
    recovered: &Recovered,
    on_damage: OnDamage,
) -> Result<Vec<LostRecord>, RestoreError> {
    let expected: Vec<_> = recovered.containers.iter().map(|it| it.container.clone()).collect();
    let path = runtime_dir.to_owned();
    let lost = node.run_blocking(move || {
        os::lost_records(&path, &expected).map_err(|source| RestoreError::RuntimeDir { path, source })
    });
    let mut lost = lost.await??;
    let is_fatal = |record: &&LostRecord| match on_damage {
        OnDamage::Fail => true,
        OnDamage::SetAside => !record.is_recoverable,
        OnDamage::Skip => false,
    };
    if let Some(record) = lost.iter().find(is_fatal) {
        return Err(RestoreError::LostRecord(record.clone()));
    }
    lost.retain(|record| record.is_recoverable);
    Ok(lost)
}

/// Adds discovered GPUs, unless the agent has run without any. They would change which frameworks get its offers.
fn add_gpus(workload: &mut Workload, gpus: &Resources, earlier: Option<&AgentInfo>) {
    if gpus.is_empty() {
        return;
    }
    if earlier.is_none_or(|info| info.resources.iter().any(|resource| resource.name == "gpus")) {
        return workload.add_configured(gpus);
    }
    warn!(
        "not offering the discovered GPUs, because this agent has run without them; to offer them, add {gpus} to \
         --resources"
    );
}

/// Updates the files on disk to match the recovered model.
async fn sync_disk(
    node: &Node,
    workload: &mut Workload,
    recovered: &Recovered,
    effects: &mut Vec<Effect>,
) -> Result<(), RestoreError> {
    let layout = workload.layout().clone();
    if recovered.forget_agent {
        let link = layout.latest_agent();
        // The registration replaces the link in any case.
        if let Err(reason) = node.run_blocking(move || mesos_os::remove_alias(&link)).await? {
            warn!(%reason, "failed to remove the link to the previous agent");
        }
    }
    let Some(target) = recovered.sync.clone() else { return Ok(()) };
    let (create, remove) =
        mesos_workload::volume_changes(&layout, workload.checkpointed_resources(), &target);
    let work = move || -> Result<(), DiskError> {
        disk::sync_volumes(&create, &remove)?;
        Ok(disk::commit_resources(&layout.resources_target(), &layout.resources_info())?)
    };
    match node.run_blocking(work).await? {
        Ok(()) => workload.resources_recovered(target),
        Err(error) => {
            warn!(%target, reason = %chain(&error), "failed to commit the checkpointed resources; retrying");
            workload.resources_not_recovered(target, effects);
        }
    }
    Ok(())
}

/// Normalizes a checkpoint directory that Apache Mesos, a reboot or corruption left behind: removes empty
/// checkpoints, and then records the agent's IP address, which marks the directory as normalized.
async fn normalize_checkpoints(
    node: &Node,
    workload: &Workload,
    backlog: &mut Backlog,
) -> Result<(), RestoreError> {
    let Some(id) = &workload.info().id else { return Ok(()) };
    let frameworks = workload.layout().agent_meta(&id.value).join("frameworks");
    match node.run_blocking(move || disk::remove_empty_checkpoints(&frameworks)).await? {
        Ok(()) => {
            let ip = records::agent_ip(workload.layout(), &id.value, workload.options());
            backlog.repairs.push((ip.path, Change::Replace(ip.content)));
        }
        Err(error) => warn!(reason = %chain(&error), "failed to normalize the checkpoints"),
    }
    Ok(())
}

fn updates_file(workload: &Workload, key: &TaskKey) -> Option<PathBuf> {
    let executor = workload.framework(&key.framework_id())?.executor_of(&key.task)?;
    let run = RunId {
        agent: workload.info().id.as_ref().map(|id| id.value.as_str())?,
        framework: &key.framework,
        executor: executor.id(),
        container: &executor.container_id.value,
    };
    Some(workload.layout().task_updates(run, &key.task))
}

/// Checkpoints the boot ID. This can wait until executors have reregistered.
pub(crate) fn checkpoint_boot_id(cx: &Context<AgentProcess>) {
    cx.run_blocking(boot_id, |agent, _cx, id| {
        let path = agent.workload.layout().boot_id();
        if let Some(id) = id {
            drop(agent.checkpoints.store(File { path, content: id.into_bytes() }));
        }
    });
}

/// Returns the directories of previous agents. Must be called before this agent can be assigned a new ID.
fn other_agents(layout: &Layout, own: Option<&str>) -> Vec<Garbage> {
    let mut paths = directories(&layout.agents());
    paths.extend(directories(&layout.meta().join("slaves")));
    paths.retain(|path| own.is_none_or(|own| !path.ends_with(own)));
    paths.into_iter().map(|path| Garbage { path, fresh: true }).collect()
}

/// Returns the sandboxes of frameworks and executors that were not recovered.
async fn unknown_sandboxes(node: &Node, workload: &Workload) -> Result<Vec<Garbage>, RestoreError> {
    let Some(agent) = workload.info().id.as_ref().map(|id| id.value.clone()) else { return Ok(Vec::new()) };
    let layout = workload.layout().clone();
    // Sandboxes of executors recovered as completed are already scheduled for garbage collection.
    let known = workload.clone();
    let listed = node.run_blocking(move || {
        let mut unknown = Vec::new();
        for framework in directories(&layout.agent(&agent).join("frameworks")) {
            let name = framework.file_name().map(id_of).unwrap_or_default();
            match known.frameworks().get(&name) {
                Some(found) => {
                    unknown.extend(directories(&framework.join("executors")).into_iter().filter(|path| {
                        path.file_name().is_none_or(|name| !found.executors.contains_key(&id_of(name)))
                    }))
                }
                None => unknown.push(framework),
            }
        }
        unknown
    });
    let paths = listed.await?;
    Ok(paths.into_iter().map(|path| Garbage { path, fresh: false }).collect())
}

fn directories(path: &Path) -> Vec<PathBuf> {
    use mesos_workload::recovery::Disk;
    match StdDisk.directories(path) {
        Ok(names) => names.into_iter().map(|name| path.join(name)).collect(),
        Err(reason) => {
            warn!(path = %path.display(), %reason, "failed to list a directory for garbage collection");
            Vec::new()
        }
    }
}
