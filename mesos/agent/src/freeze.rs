//! Freezes the containers that use a volume while it is copied.
//!
//! A helper process holds the freeze, so that it ends without the agent. A snapshot counts only if that
//! helper reports that the freeze lasted.

use std::sync::Arc;

use futures::future::join_all;
use libprocess::{Failure, Node, Pid};
use mesos_api::v1::{ContainerId, Resource};
use mesos_containerizer_api::{Containerizer, FrozenContainer};
use mesos_csi::Frozen;
use mesos_workload::{Executor, Workload};
use tokio::sync::OwnedMutexGuard;

use crate::process::{AgentProcess, Setup};

#[derive(Debug, thiserror::Error)]
#[error("{0}; stop them, or raise the agent's --volume_freeze_timeout")]
struct FreezeError(Failure);

/// The containers that use a volume.
pub(crate) struct Users {
    containers: Vec<ContainerId>,
    containerizer: Arc<dyn Containerizer>,
    setup: Arc<Setup>,
}

/// Containers that are frozen until [`thaw`](Self::thaw), or until this is dropped.
pub(crate) struct Pause {
    frozen: Vec<Box<dyn FrozenContainer>>,
    _turn: Option<OwnedMutexGuard<()>>,
    /// Whether all of the users are frozen.
    pub(crate) is_complete: bool,
}

impl Users {
    pub(crate) fn of(agent: &AgentProcess, is_volume: impl Fn(&Resource) -> bool) -> Self {
        Self {
            containers: containers_using(&agent.workload, is_volume),
            containerizer: Arc::clone(&agent.containerizer),
            setup: Arc::clone(&agent.setup),
        }
    }

    /// Freezes them, as far as the containerizer can.
    pub(crate) async fn freeze(self) -> Result<Pause, Failure> {
        let Self { containers, containerizer, setup } = self;
        let timeout = setup.flags.volume_freeze_timeout;
        if containers.is_empty() || timeout.is_zero() {
            return Ok(Pause { frozen: Vec::new(), _turn: None, is_complete: containers.is_empty() });
        }
        let turn = Arc::clone(&setup.freezing).lock_owned().await;
        let outcomes = join_all(containers.iter().map(|id| containerizer.freeze(id, timeout))).await;
        let frozen: Result<Vec<_>, _> = outcomes.into_iter().collect();
        let frozen: Vec<_> =
            frozen.map_err(|error| FreezeError(error.into()))?.into_iter().flatten().collect();
        Ok(Pause { is_complete: frozen.len() == containers.len(), frozen, _turn: Some(turn) })
    }
}

impl Pause {
    /// Fails if the freeze has not lasted until now.
    pub(crate) async fn thaw(mut self, node: Node) -> Result<(), Failure> {
        let frozen = std::mem::take(&mut self.frozen);
        let thawed = node.run_blocking(move || frozen.into_iter().try_for_each(|it| it.thaw())).await;
        Ok(thawed?.map_err(FreezeError)?)
    }
}

/// Freezes the containers that use a CSI volume, as far as the containerizer can.
pub(crate) async fn users_of(agent: Pid<AgentProcess>, volume_id: String) -> Result<Frozen, Failure> {
    let is_volume = move |resource: &Resource| {
        let source = resource.disk.as_ref().and_then(|disk| disk.source.as_ref());
        source.is_some_and(|source| source.id.as_ref() == Some(&volume_id))
    };
    let users = agent.ask(move |agent, _cx| Users::of(agent, is_volume)).await?;
    let pause = users.freeze().await?;
    Ok(if pause.frozen.is_empty() {
        Frozen::nothing()
    } else {
        Frozen::new(pause.thaw(agent.node().clone()))
    })
}

fn containers_using(workload: &Workload, is_volume: impl Fn(&Resource) -> bool) -> Vec<ContainerId> {
    let is_user = |executor: &&Arc<Executor>| {
        let queued = executor.queued.iter().flat_map(|task| &task.resources);
        let launched = executor.launched.values().flat_map(|task| &task.resources);
        executor.info.resources.iter().chain(queued).chain(launched).any(&is_volume)
    };
    let executors = workload.frameworks().values().flat_map(|framework| framework.executors.values());
    executors.filter(is_user).map(|executor| executor.container_id.clone()).collect()
}
