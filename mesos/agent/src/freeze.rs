//! Freezes the containers that use a volume while its snapshot is taken.

use std::sync::Arc;

use futures::future::join_all;
use libprocess::{Failure, Pid};
use mesos_api::v1::{ContainerId, Resource};
use mesos_csi::Frozen;
use mesos_workload::{Executor, Workload};

use crate::process::AgentProcess;

#[derive(Debug, thiserror::Error)]
#[error("{0}; stop them, or raise the agent's --volume_freeze_timeout")]
struct FreezeError(Failure);

/// Freezes the containers that use a CSI volume, as far as the containerizer can.
pub(crate) async fn users_of(agent: Pid<AgentProcess>, volume_id: String) -> Result<Frozen, Failure> {
    let asked = agent.ask(move |agent, _cx| {
        (
            containers_using(&agent.workload, &volume_id),
            Arc::clone(&agent.containerizer),
            Arc::clone(&agent.setup),
        )
    });
    let (containers, containerizer, setup) = asked.await?;
    let timeout = setup.flags.volume_freeze_timeout;
    if containers.is_empty() || timeout.is_zero() {
        return Ok(Frozen::nothing());
    }
    let turn = Arc::clone(&setup.freezing).lock_owned().await;
    let outcomes = join_all(containers.iter().map(|id| containerizer.freeze(id, timeout))).await;
    let frozen: Result<Vec<_>, _> = outcomes.into_iter().collect();
    let frozen = frozen.map_err(|error| FreezeError(error.into()))?;
    let node = agent.node().clone();
    Ok(Frozen::new(async move {
        let thawed =
            node.run_blocking(move || frozen.into_iter().flatten().try_for_each(|it| it.thaw())).await;
        drop(turn);
        Ok(thawed?.map_err(FreezeError)?)
    }))
}

fn containers_using(workload: &Workload, volume_id: &str) -> Vec<ContainerId> {
    let is_volume = |resource: &Resource| {
        let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
        source.is_some_and(|source| source.id.as_deref() == Some(volume_id))
    };
    let is_user = |executor: &&Arc<Executor>| {
        let queued = executor.queued.iter().flat_map(|task| &task.resources);
        let launched = executor.launched.values().flat_map(|task| &task.resources);
        executor.info.resources.iter().chain(queued).chain(launched).any(is_volume)
    };
    let executors = workload.frameworks().values().flat_map(|framework| framework.executors.values());
    executors.filter(is_user).map(|executor| executor.container_id.clone()).collect()
}
