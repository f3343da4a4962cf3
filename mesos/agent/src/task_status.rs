//! Adds the container's status to the updates of executors of either protocol, and forwards updates to the master.

use libprocess::{Context, Future, FutureError};
use mesos_api::internal::{StatusUpdate, StatusUpdateMessage};
use mesos_api::v1::{
    ContainerId, ContainerStatus, ExecutorId, NetworkInfo, TaskResourceLimitation, TaskState, network_info,
};
use mesos_containerizer_api::Termination;
use mesos_task_options::labels::{self, IMAGE_DIGEST_LABEL};
use mesos_workload::{Input, Phase};
use tracing::debug;

use crate::process::AgentProcess;

/// A status update whose container status is being looked up.
#[derive(Debug)]
pub(crate) struct Annotation {
    update: StatusUpdate,
    executor: ExecutorId,
    container: ContainerId,
}

impl AgentProcess {
    pub(crate) fn begin_annotation(
        &mut self,
        cx: &mut Context<Self>,
        update: StatusUpdate,
        executor: ExecutorId,
        container: ContainerId,
    ) {
        let key = (update.framework_id.value.clone(), executor.value.clone());
        let annotation = Annotation { update, executor, container };
        if let Some(annotation) = self.annotations.begin(key.clone(), annotation) {
            self.annotate(cx, annotation, key);
        }
    }

    fn annotate(&mut self, cx: &mut Context<Self>, annotation: Annotation, key: (String, String)) {
        let Annotation { mut update, executor, container } = annotation;
        let status = self.containerizer.status(&container);
        let failed = update.status.state() == TaskState::TaskFailed;
        let limitation = failed.then(|| self.containerizer.limitation(&container));
        let digest = self.image_digest(&update, &executor, &container);
        let found = async move {
            let digest = match digest {
                Some(digest) => digest.await.ok().flatten(),
                None => None,
            };
            let limitation = match limitation {
                Some(limitation) => limitation.await.ok().flatten(),
                None => None,
            };
            (status.await, limitation, digest)
        };
        cx.spawn(found, move |agent, cx, (status, limitation, digest)| {
            if let Some(digest) = digest {
                labels::add(&mut update.status.labels, IMAGE_DIGEST_LABEL, &digest);
            }
            if let Some(limitation) = limitation {
                add_limitation(&mut update, limitation);
            }
            add_container_status(&mut update, status, cx.node().address());
            agent.step(cx, Input::Annotated { update: Box::new(update), executor });
            if let Some(next) = agent.annotations.finish(&key) {
                agent.annotate(cx, next, key);
            }
        });
    }

    /// Looks up the digest of a container's image, if its executor has the label that asks for it.
    fn image_digest(
        &self,
        update: &StatusUpdate,
        executor: &ExecutorId,
        container: &ContainerId,
    ) -> Option<Future<Option<String>>> {
        let executor = self.workload.executor(&update.framework_id, executor)?;
        let is_wanted = labels::has(executor.info.labels.as_ref(), IMAGE_DIGEST_LABEL);
        Some(self.setup.provisioner.as_ref().filter(|_| is_wanted)?.digest_of(container))
    }

    /// Sends a status update to the master, and records in the model that it was forwarded.
    pub(crate) fn forward(&mut self, cx: &mut Context<Self>, update: StatusUpdate) {
        if self.workload.phase() != Phase::Running {
            debug!("not sending a status update: the agent is not registered");
            return;
        }
        self.step(cx, Input::Forwarded { update: Box::new(update.clone()) });
        // Set the agent's PID so that the acknowledgement is routed through the agent.
        let pid = Some(cx.upid().to_string());
        self.send_to_master(cx, &StatusUpdateMessage { update, pid });
    }
}

/// Adds the resource limitation to a task failure. The executor only saw the task get killed, and does not
/// know that the container exceeded its limits.
fn add_limitation(update: &mut StatusUpdate, limitation: Termination) {
    let Some(reason) = limitation.reason else { return };
    update.status.reason = Some(reason as i32);
    update.status.message = limitation.message;
    update.status.limitation = Some(TaskResourceLimitation { resources: limitation.limited_resources });
}

/// Adds the container status to an update.
fn add_container_status(
    update: &mut StatusUpdate,
    status: Result<ContainerStatus, FutureError>,
    address: std::net::SocketAddr,
) {
    // The container may be gone by now. In that case, send the update without its status.
    let Ok(found) = status else { return };
    let filled = update.status.container_status.get_or_insert_default();
    if found.container_id.is_some() {
        filled.container_id = found.container_id;
    }
    if found.executor_pid.is_some() {
        filled.executor_pid = found.executor_pid;
    }
    if found.cgroup_info.is_some() {
        filled.cgroup_info = found.cgroup_info;
    }
    filled.network_infos.extend(found.network_infos);
    if filled.network_infos.is_empty() {
        let ip = address.ip();
        let protocol = if ip.is_ipv6() { network_info::Protocol::IPv6 } else { network_info::Protocol::IPv4 };
        let ip_address =
            network_info::IpAddress { protocol: Some(protocol as i32), ip_address: Some(ip.to_string()) };
        filled.network_infos.push(NetworkInfo { ip_addresses: vec![ip_address], ..NetworkInfo::default() });
    }
}
