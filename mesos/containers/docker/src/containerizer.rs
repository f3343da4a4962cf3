//! The containerizer of an agent that runs Docker containers.

mod leftovers;
mod members;
mod process;
mod resize;

use std::collections::BTreeSet;
use std::sync::Arc;

use libprocess::{Context, Future, Node, Pid};
use mesos_api::v1::{ContainerId, ContainerStatus, Resource, ResourceStatistics};
use mesos_containerizer_api::Limits;
use mesos_linux_containerizer::{
    Attachment, ContainerConfig, ContainerSummary, Containerizer, Launched, Recovered, Signal, Termination,
    Volume,
};
use process::DockerProcess;
use tracing::warn;

use crate::{EngineError, Options};

/// Starts a containerizer that runs containers of type `DOCKER` on the Docker engine and delegates all others
/// to `mesos`.
///
/// # Errors
///
/// Fails if the engine is unreachable or too old. A timeout is not an error: a hung engine must not prevent
/// the agent from recovering its running containers.
pub async fn start(
    node: &Node,
    options: Options,
    mesos: Arc<dyn Containerizer>,
) -> Result<Arc<dyn Containerizer>, EngineError> {
    match options.engine().check_version().await {
        Err(error) if error.is_timeout() => {
            warn!(%error, "Docker version check timed out; continuing startup")
        }
        checked => checked?,
    }
    Ok(Arc::new(ComposingContainerizer(node.spawn(DockerProcess::new(options, mesos)))))
}

/// Routes every call through the actor, even those that it only forwards, so that no call overtakes a launch.
struct ComposingContainerizer(Pid<DockerProcess>);

impl ComposingContainerizer {
    fn call_for<T: Send + 'static>(
        &self,
        id: &ContainerId,
        call: impl FnOnce(&mut DockerProcess, &mut Context<DockerProcess>, &ContainerId) -> Future<T>
        + Send
        + 'static,
    ) -> Future<T> {
        let id = id.clone();
        self.0.ask_future(move |p, cx| call(p, cx, &id))
    }
}

impl Containerizer for ComposingContainerizer {
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()> {
        self.0.ask_future(|p, cx| p.recover(cx, checkpointed))
    }

    fn launch(&self, id: &ContainerId, config: ContainerConfig) -> Future<Launched> {
        self.call_for(id, |p, _, id| p.launch(id, config))
    }

    fn wait(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call_for(id, |p, cx, id| p.stop_after(cx, id, p.mesos.wait(id)))
    }

    fn destroy(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call_for(id, |p, cx, id| p.stop_after(cx, id, p.mesos.destroy(id)))
    }

    fn destroy_because(&self, id: &ContainerId, cause: Termination) -> Future<Option<Termination>> {
        self.call_for(id, |p, cx, id| p.stop_after(cx, id, p.mesos.destroy_because(id, cause)))
    }

    fn update(
        &self,
        id: &ContainerId,
        resources: Vec<Resource>,
        limits: Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        self.call_for(id, move |p, cx, id| p.update(cx, id, resources, limits, volumes))
    }

    fn usage(&self, id: &ContainerId) -> Future<ResourceStatistics> {
        self.call_for(id, |p, cx, id| p.usage(cx, id))
    }

    fn measure_disk(&self, id: &ContainerId) -> Future<Option<mesos_api::footprint::DiskUsage>> {
        self.call_for(id, |p, _, id| p.mesos.measure_disk(id))
    }

    fn status(&self, id: &ContainerId) -> Future<ContainerStatus> {
        self.call_for(id, |p, _, id| p.mesos.status(id))
    }

    fn containers(&self) -> Future<Vec<ContainerSummary>> {
        self.0.ask_future(|p, _| p.mesos.containers())
    }

    fn container(&self, id: &ContainerId) -> Future<Option<ContainerSummary>> {
        self.call_for(id, |p, _, id| p.mesos.container(id))
    }

    fn container_of_process(&self, pid: u32) -> Future<Option<ContainerId>> {
        self.0.ask_future(move |p, cx| p.container_of_process(cx, pid))
    }

    fn limitation(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call_for(id, |p, _, id| p.mesos.limitation(id))
    }

    fn kill(&self, id: &ContainerId, signal: Signal) -> Future<bool> {
        self.call_for(id, move |p, _, id| p.mesos.kill(id, signal))
    }

    fn remove(&self, id: &ContainerId) -> Future<()> {
        self.call_for(id, |p, _, id| p.mesos.remove(id))
    }

    fn attach(&self, id: &ContainerId) -> Future<Attachment> {
        self.call_for(id, |p, _, id| p.mesos.attach(id))
    }

    fn freeze(
        &self,
        id: &ContainerId,
        timeout: std::time::Duration,
    ) -> Future<Option<Box<dyn mesos_containerizer_api::FrozenContainer>>> {
        self.call_for(id, move |p, _, id| p.mesos.freeze(id, timeout))
    }
}
