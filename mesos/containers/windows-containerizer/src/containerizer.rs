//! The handle to the containerizer actor.

use std::collections::BTreeSet;
use std::sync::Arc;

use libprocess::{Context, Future, Node, Pid};
use mesos_api::v1::{ContainerId, ContainerStatus, Resource, ResourceStatistics};
use mesos_containerizer_api::{
    Attachment, ContainerConfig, ContainerError, ContainerSummary, Containerizer, Id, Launched, Limits,
    Recovered, Signal, Termination, Volume,
};

use crate::Options;
use crate::process::ContainerizerProcess;

/// Starts a containerizer on `node`. Its containers are killed when the node shuts down.
pub fn start(node: &Node, options: Options) -> Arc<dyn Containerizer> {
    Arc::new(WindowsContainerizer(node.spawn(ContainerizerProcess::new(options))))
}

struct WindowsContainerizer(Pid<ContainerizerProcess>);

impl WindowsContainerizer {
    /// Validates the ID and calls the actor.
    fn call<T: Send + 'static>(
        &self,
        id: &ContainerId,
        f: impl FnOnce(
            &mut ContainerizerProcess,
            &mut Context<ContainerizerProcess>,
            Id,
        ) -> Result<Future<T>, ContainerError>
        + Send
        + 'static,
    ) -> Future<T> {
        let id = Id::new(id);
        self.0.ask_future(move |p, cx| id.and_then(|id| f(p, cx, id)).unwrap_or_else(Future::failed))
    }
}

impl Containerizer for WindowsContainerizer {
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()> {
        self.0.ask(move |p, cx| p.recover(cx, &checkpointed))
    }

    fn launch(&self, id: &ContainerId, config: ContainerConfig) -> Future<Launched> {
        self.call(id, move |p, cx, id| p.launch(cx, id, config))
    }

    fn wait(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call(id, |p, _, id| Ok(p.wait(&id)))
    }

    fn destroy(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call(id, |p, cx, id| Ok(p.destroy(cx, &id, None)))
    }

    fn destroy_because(&self, id: &ContainerId, cause: Termination) -> Future<Option<Termination>> {
        self.call(id, |p, cx, id| Ok(p.destroy(cx, &id, Some(cause))))
    }

    fn update(
        &self,
        id: &ContainerId,
        resources: Vec<Resource>,
        limits: Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        let id = Id::new(id);
        let updated = self.0.ask_async(async move |p, _| p.update(&id?, &resources, limits, volumes).await);
        updated.and_then(|updated| updated.map_or_else(Future::failed, Future::ready))
    }

    fn status(&self, id: &ContainerId) -> Future<ContainerStatus> {
        self.call(id, |p, _, id| p.status(&id).map(Future::ready))
    }

    fn containers(&self) -> Future<Vec<ContainerSummary>> {
        self.0.ask(|p, cx| p.containers(cx.now()))
    }

    fn limitation(&self, id: &ContainerId) -> Future<Option<Termination>> {
        self.call(id, |p, _, id| Ok(Future::ready(p.limitation(&id))))
    }

    fn kill(&self, id: &ContainerId, signal: Signal) -> Future<bool> {
        self.call(id, move |p, cx, id| Ok(p.kill(cx, &id, signal)))
    }

    fn remove(&self, id: &ContainerId) -> Future<()> {
        self.call(id, ContainerizerProcess::remove)
    }

    fn attach(&self, id: &ContainerId) -> Future<Attachment> {
        self.call(id, |p, _, id| p.attach(&id).map(Future::ready))
    }

    fn usage(&self, id: &ContainerId) -> Future<ResourceStatistics> {
        self.call(id, |p, cx, id| p.usage(cx, &id))
    }
}
