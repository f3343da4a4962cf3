//! The handle to the containerizer actor.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Pid};
use mesos_api::v1;
use mesos_containerizer_api::{FrozenContainer, Limits};

use crate::process::ContainerizerProcess;
use crate::{
    Attachment, ContainerConfig, ContainerSummary, Containerizer, Launched, Options, Recovered, Signal,
    Termination, Volume,
};

/// Starts a containerizer on `node`. Containers of a previous containerizer run unmonitored until
/// [`Containerizer::recover`] is called, which must happen before the first launch.
pub fn start(node: &Node, options: Options) -> Arc<dyn Containerizer> {
    options.isolation.register_metrics(node);
    Arc::new(MesosContainerizer { pid: node.spawn(ContainerizerProcess::new(options)) })
}

/// Runs containers as processes on this host.
struct MesosContainerizer {
    pid: Pid<ContainerizerProcess>,
}

impl Containerizer for MesosContainerizer {
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()> {
        self.pid.ask(move |p, cx| p.recover(cx, checkpointed)).and_then(|done| done)
    }

    fn launch(&self, id: &v1::ContainerId, config: ContainerConfig) -> Future<Launched> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.launch(cx, id, config)).and_then(|launched| launched)
    }

    fn wait(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, _cx| p.wait(&id)).and_then(|termination| termination)
    }

    fn destroy(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.destroy(cx, &id, None)).and_then(|termination| termination)
    }

    fn update(
        &self,
        id: &v1::ContainerId,
        resources: Vec<v1::Resource>,
        limits: Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.update(cx, &id, &resources, limits, volumes)).and_then(|updated| updated)
    }

    fn container_of_process(&self, pid: u32) -> Future<Option<v1::ContainerId>> {
        self.pid.ask(move |p, cx| p.container_of_process(cx, pid)).and_then(|found| found)
    }

    fn status(&self, id: &v1::ContainerId) -> Future<v1::ContainerStatus> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.status(cx, &id)).and_then(|status| status)
    }

    fn containers(&self) -> Future<Vec<ContainerSummary>> {
        self.pid.ask(|p, cx| p.containers(cx.now()))
    }

    fn container(&self, id: &v1::ContainerId) -> Future<Option<ContainerSummary>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.container(&id, cx.now()))
    }

    fn limitation(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.limitation(cx, &id)).and_then(|limitation| limitation)
    }

    fn destroy_because(&self, id: &v1::ContainerId, cause: Termination) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.destroy(cx, &id, Some(cause))).and_then(|termination| termination)
    }

    fn kill(&self, id: &v1::ContainerId, signal: Signal) -> Future<bool> {
        let signal = match signal.number().try_into() {
            Ok(signal) => signal,
            Err(error) => return Future::failed(error),
        };
        let id = id.clone();
        self.pid.ask(move |p, cx| p.kill(cx, &id, signal)).and_then(|sent| sent)
    }

    fn remove(&self, id: &v1::ContainerId) -> Future<()> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.remove(cx, &id)).and_then(|removed| removed)
    }

    fn attach(&self, id: &v1::ContainerId) -> Future<Attachment> {
        let id = id.clone();
        self.pid.ask(move |p, _cx| p.attach(&id)).and_then(|attachment| attachment)
    }

    fn usage(&self, id: &v1::ContainerId) -> Future<v1::ResourceStatistics> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.usage(cx, &id)).and_then(|usage| usage)
    }

    fn measure_disk(&self, id: &v1::ContainerId) -> Future<Option<mesos_api::footprint::DiskUsage>> {
        let id = id.clone();
        self.pid.ask_future(move |p, cx| p.measure_disk(cx, &id))
    }

    fn freeze(&self, id: &v1::ContainerId, timeout: Duration) -> Future<Option<Box<dyn FrozenContainer>>> {
        let id = id.clone();
        self.pid.ask_future(move |p, cx| p.freeze(cx, &id, timeout))
    }
}
