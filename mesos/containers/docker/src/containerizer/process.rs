//! The actor that tracks which containers run on the Docker engine.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures::{StreamExt, stream};
use libprocess::{Context, Future, FutureError, Process, Promise};
use mesos_api::v1::{CommandInfo, ContainerId, Resource, ResourceStatistics, container_info};
use mesos_linux_containerizer::{
    ContainerConfig, ContainerError, ContainerSummary, Containerizer, Launched, Recovered, Termination,
    Volume,
};
use tracing::{info, warn};

use super::leftovers::{CleanupAction, Leftovers};
use super::members;
use super::resize::Resizer;
use crate::Options;
use crate::engine::Engine;
use crate::translate::{self, Limits, OWNER_LABEL, name, responses};

/// The sweep for leftover containers runs once per removal delay, clamped to this range.
const SWEEP_INTERVAL_MIN: Duration = Duration::from_secs(1);
const SWEEP_INTERVAL_MAX: Duration = Duration::from_secs(60);

/// Maximum number of containers that a sweep stops or removes concurrently.
const SWEEP_CALLS_MAX: usize = 4;

pub(super) struct DockerProcess {
    options: Options,
    engine: Engine,
    /// Runs the proxy processes and all non-Docker containers.
    pub(super) mesos: Arc<dyn Containerizer>,
    /// Docker containers by ID. An entry is removed once the container's termination has been reported.
    live: BTreeMap<String, Resizer>,
    leftovers: Leftovers,
}

impl Process for DockerProcess {
    const ID_PREFIX: &'static str = "docker-containerizer";
}

impl DockerProcess {
    pub(super) fn new(options: Options, mesos: Arc<dyn Containerizer>) -> Self {
        let leftovers = Leftovers::new(options.remove_delay, options.kill_orphans);
        Self { engine: options.engine(), options, mesos, live: BTreeMap::new(), leftovers }
    }

    fn get(&self, id: &ContainerId) -> Option<&Resizer> {
        self.live.get(&id.value).filter(|_| id.parent.is_none())
    }

    fn insert(&mut self, id: &ContainerId, resources: &[Resource], limits: mesos_containerizer_api::Limits) {
        let limits = Limits::new(resources, limits, self.options.enable_cfs);
        self.live.entry(id.value.clone()).or_insert_with(|| Resizer::new(limits));
    }

    /// Recovers the checkpointed containers without waiting for the engine.
    pub(super) fn recover(&self, cx: &Context<Self>, checkpointed: Vec<Recovered>) -> Future<()> {
        let (promise, recovered) = Promise::pair();
        let mesos = Arc::clone(&self.mesos);
        let found = self.mesos.recover(checkpointed.clone()).and_then(move |()| mesos.containers());
        cx.run(found, move |p, cx, found| {
            promise.complete(found.map(|found| p.restore(cx, &checkpointed, &found)))
        });
        recovered
    }

    fn restore(&mut self, cx: &mut Context<Self>, checkpointed: &[Recovered], found: &[ContainerSummary]) {
        for Recovered { container_id, resources, .. } in checkpointed {
            // A container that was not found may have been a proxy process whose Docker container is still
            // running.
            if found
                .iter()
                .find(|found| found.container_id == *container_id)
                .is_none_or(|found| found.stand_in)
            {
                self.insert(container_id, resources, Default::default());
            }
        }
        self.sweep(cx);
    }

    pub(super) fn launch(&mut self, id: &ContainerId, config: ContainerConfig) -> Future<Launched> {
        let is_docker =
            config.container.as_ref().is_some_and(|info| info.r#type() == container_info::Type::Docker);
        let config = match is_docker {
            true => {
                self.stand_in(id, config).inspect(|config| self.insert(id, &config.resources, config.limits))
            }
            false if self.options.docker_only => {
                Err("this agent runs only Docker containers; start it with --containerizers=docker,mesos \
                     to run other types"
                    .to_owned())
            }
            false => Ok(config),
        };
        match config {
            Ok(config) => self.mesos.launch(id, config),
            Err(what) => Future::failed(ContainerError::Unsupported { id: id.to_string(), what }),
        }
    }

    pub(super) fn container_of_process(&self, cx: &Context<Self>, pid: u32) -> Future<Option<ContainerId>> {
        let (of_mesos, engine, node) =
            (self.mesos.container_of_process(pid), self.engine.clone(), cx.node().clone());
        cx.node().run(async move {
            match of_mesos.await.ok()? {
                Some(found) => Some(found),
                None => members::container_of(&node, &engine, pid).await,
            }
        })
    }

    /// Returns the configuration of the proxy process for a Docker container.
    fn stand_in(&self, id: &ContainerId, config: ContainerConfig) -> Result<ContainerConfig, String> {
        if id.parent.is_some() || config.standalone {
            return Err("nested and standalone containers must be of type MESOS".to_owned());
        }
        let plan = translate::plan(&id.value, &config, &self.options)?;
        let stand_in = Some(serde_json::to_string(&plan).map_err(|error| error.to_string())?);
        let executor = &self.options.executor;
        let command = CommandInfo {
            shell: Some(false),
            value: Some(executor.program.to_string_lossy().into_owned()),
            arguments: [&["mesos-docker-executor".to_owned()], executor.arguments.as_slice()].concat(),
            uris: config.command.uris,
            // Only the container logger reads these. The proxy process has the agent's privileges, so it
            // never receives them.
            environment: config.command.environment,
            ..CommandInfo::default()
        };
        Ok(ContainerConfig { command, stand_in, container: None, image_is_for_task: false, ..config })
    }

    /// Delays reporting the termination of a proxy process until its container has stopped or the engine call
    /// has timed out.
    pub(super) fn stop_after(
        &self,
        cx: &Context<Self>,
        id: &ContainerId,
        ended: Future<Option<Termination>>,
    ) -> Future<Option<Termination>> {
        if self.get(id).is_none() {
            return ended;
        }
        let (promise, stopped) = Promise::pair();
        let stop =
            dispose(self.engine.clone(), name(&id.value), CleanupAction::Stop, self.options.stop_timeout);
        let work = async move {
            let ended = ended.await;
            // The agent is shutting down, so leave the container for the next agent to recover.
            if matches!(ended, Err(FutureError::Abandoned)) {
                return None;
            }
            stop.await;
            Some(ended)
        };
        let id = id.value.clone();
        cx.run(work, move |p, cx, ended| {
            let Some(ended) = ended else { return };
            p.live.remove(&id);
            p.leftovers.add(id, cx.now());
            promise.complete(ended);
        });
        stopped
    }

    pub(super) fn update(
        &self,
        cx: &Context<Self>,
        id: &ContainerId,
        resources: Vec<Resource>,
        limits: mesos_containerizer_api::Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        let Some(resizer) = self.get(id) else { return self.mesos.update(id, resources, limits, volumes) };
        let grows = resizer.set_desired(Limits::new(&resources, limits, self.options.enable_cfs));
        let (resize, node, text) =
            (resizer.apply(self.engine.clone(), name(&id.value)), cx.node().clone(), id.to_string());
        self.mesos.update(id, resources, limits, volumes).and_then(move |()| {
            let resized = node.run(async move {
                let error = resize.await.err()?;
                warn!(container = text, %error, "failed to update container limits; keeping the current limits");
                Some(ContainerError::Update { id: text, source: error.into() })
            });
            match grows {
                true => resized.and_then(|error| error.map_or(Future::ready(()), Future::failed)),
                // A task's terminal status update is sent after this call, and must not depend on the engine.
                false => Future::ready(()),
            }
        })
    }

    pub(super) fn usage(&self, cx: &Context<Self>, id: &ContainerId) -> Future<ResourceStatistics> {
        let usage = self.mesos.usage(id);
        if self.get(id).is_none() {
            return usage;
        }
        let (engine, name) = (self.engine.clone(), name(&id.value));
        cx.node().run(async move { engine.stats(&name).await }).and_then(|stats| match stats {
            Ok(stats) => usage.then(move |limits| responses::statistics(&stats, limits)),
            Err(error) => Future::failed(error),
        })
    }

    fn sweep(&mut self, cx: &mut Context<Self>) {
        let (engine, label) =
            (self.engine.clone(), format!("{OWNER_LABEL}={}", self.options.work_dir.display()));
        cx.spawn(async move { engine.list(label).await }, |p, cx, listed| match listed {
            Ok(listed) => p.clean_up(cx, listed.iter().filter_map(responses::listed).collect()),
            Err(error) => {
                warn!(%error, "failed to list Docker containers for cleanup; will retry");
                p.sweep_later(cx);
            }
        });
    }

    fn clean_up(&mut self, cx: &mut Context<Self>, mut found: Vec<(String, bool)>) {
        found.retain(|(id, _)| !self.live.contains_key(id));
        let (engine, grace) = (self.engine.clone(), self.options.stop_timeout);
        let actions = stream::iter(self.leftovers.decide(found, cx.now()));
        let work = actions.for_each_concurrent(SWEEP_CALLS_MAX, move |(id, action)| {
            info!(container = id, fate = ?action, "cleaning up leftover Docker container");
            dispose(engine.clone(), name(&id), action, grace)
        });
        cx.run(work, |p, cx, ()| p.sweep_later(cx));
    }

    fn sweep_later(&self, cx: &mut Context<Self>) {
        cx.delay(self.options.remove_delay.clamp(SWEEP_INTERVAL_MIN, SWEEP_INTERVAL_MAX), Self::sweep);
    }
}

async fn dispose(engine: Engine, name: String, action: CleanupAction, grace: Duration) {
    let done = match engine.stop(&name, grace).await {
        Ok(()) if action == CleanupAction::Remove => engine.remove(&name).await,
        stopped => stopped,
    };
    if let Err(error) = done {
        warn!(container = name, %error, "failed to clean up Docker container; will retry");
    }
}
