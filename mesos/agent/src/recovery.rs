//! Recovery at startup: reads the checkpoints, cleans up, and records the boot ID.

use std::io;
use std::path::{Path, PathBuf};

use libprocess::{Context, FutureError, Node};
use mesos_api::v1::AgentInfo;
use mesos_containerizer_api::Containerizer;
use mesos_resources::Resources;
use mesos_updates::{Stream, TaskKey};
use mesos_workload::compatible::Policy;
use mesos_workload::paths::{RunId, id_of};
use mesos_workload::recovery::{Recovered, RecoveryError, read};
use mesos_workload::{Effect, File, Garbage, Workload, records};
use tracing::{info, warn};

use crate::disk::{self, DiskError, StdDisk};
use crate::os::boot_id;
use crate::process::AgentProcess;

/// The results of recovery other than the model itself.
pub(crate) struct Recovery {
    pub(crate) initial_effects: Vec<Effect>,
    pub(crate) streams: Vec<(TaskKey, Stream, PathBuf)>,
}

/// An error restoring the agent's state at startup.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RestoreError {
    #[error(transparent)]
    Checkpoints(#[from] RecoveryError),
    #[error(transparent)]
    Disk(#[from] DiskError),
    #[error(transparent)]
    ForgetAgent(io::Error),
    #[error("Target checkpointed resources {target} failed to sync")]
    Sync { target: Resources, source: DiskError },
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
    strict: bool,
) -> Result<Recovery, RestoreError> {
    let layout = workload.layout().clone();
    let found = {
        let layout = layout.clone();
        node.run_blocking(move || read(&StdDisk, &layout, boot_id().as_deref(), strict))
    };
    let found = found.await??;
    add_gpus(workload, &gpus, found.agent.as_ref().and_then(|agent| agent.info.as_ref()));
    let truncate = found.truncate.clone();
    let in_order = found.written_atomically && found.errors == 0;
    let mut initial_effects = Vec::new();
    let recovered = workload.recover(found, policy, &mut initial_effects)?;
    sync_disk(node, workload, &recovered, truncate).await?;
    if !in_order {
        normalize_checkpoints(node, workload).await?;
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
    Ok(Recovery { initial_effects, streams: streams.collect() })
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
    truncate: Vec<(PathBuf, u64)>,
) -> Result<(), RestoreError> {
    let layout = workload.layout().clone();
    let forget = recovered.forget_agent.then(|| layout.latest_agent());
    let sync = recovered.sync.clone().map(|target| {
        let changes = mesos_workload::volume_changes(&layout, workload.checkpointed_resources(), &target);
        (target, changes)
    });
    let resources = sync.as_ref().map(|(target, _)| target.clone());
    let work = move || {
        disk::truncate(&truncate)?;
        if let Some(link) = forget {
            mesos_os::remove_alias(&link).map_err(RestoreError::ForgetAgent)?;
        }
        if let Some((target, (create, remove))) = sync {
            let failed = |source| RestoreError::Sync { target: target.clone(), source };
            disk::sync_volumes(&create, &remove).map_err(failed)?;
            disk::commit_resources(&layout.resources_target(), &layout.resources_info())
                .map_err(|error| failed(error.into()))?;
        }
        Ok::<(), RestoreError>(())
    };
    node.run_blocking(work).await??;
    if let Some(resources) = resources {
        workload.resources_recovered(resources);
    }
    Ok(())
}

/// Normalizes a checkpoint directory that Apache Mesos, a reboot or corruption left behind: records the
/// agent's IP address and removes empty checkpoints.
async fn normalize_checkpoints(node: &Node, workload: &Workload) -> Result<(), RestoreError> {
    let Some(id) = &workload.info().id else { return Ok(()) };
    let frameworks = workload.layout().agent_meta(&id.value).join("frameworks");
    let ip = records::agent_ip(workload.layout(), &id.value, workload.options());
    let work = move || {
        disk::remove_empty_checkpoints(&frameworks)?;
        // A full disk must not prevent the agent from starting, since its garbage collector frees space.
        if let Err(reason) = disk::write_files(&[ip]) {
            warn!(%reason, "failed to checkpoint the IP address");
        }
        Ok(())
    };
    node.run_blocking(work).await?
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
pub(crate) fn checkpoint_boot_id(agent: &AgentProcess, cx: &Context<AgentProcess>) {
    let path = agent.workload.layout().boot_id();
    let work = move || match boot_id() {
        Some(id) => disk::write_files(&[File { path, content: id.into_bytes() }]),
        None => Ok(()),
    };
    cx.run_blocking(work, |_agent, _cx, written| {
        if let Err(reason) = written {
            warn!(%reason, "failed to checkpoint the boot ID");
        }
    });
}

/// Returns the directories of previous agents. Must be called before this agent can be assigned a new ID.
fn other_agents(layout: &mesos_workload::Layout, own: Option<&str>) -> Vec<Garbage> {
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
