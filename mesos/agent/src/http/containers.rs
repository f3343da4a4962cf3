//! Lists containers with their status and resource usage.

use std::collections::BTreeSet;

use futures::future::join_all;
use libprocess::http::Request;
use mesos_access::{Action, Object};
use mesos_api::v1::{ContainerId, ContainerStatus, ExecutorInfo, ResourceStatistics};
use mesos_workload::ExecutorState;

use super::view::{View, root};
use super::{ErrorResponse, common};

/// A filter for the containers to list.
#[derive(Debug, Clone, Default)]
pub(super) struct ContainerFilter {
    /// Include only the container with this ID.
    pub(super) container: Option<String>,
    /// Include nested containers.
    pub(super) nested: bool,
    /// Include standalone containers.
    pub(super) standalone: bool,
}

/// A listed container.
#[derive(Debug, Clone)]
pub(super) struct ListedContainer {
    pub(super) id: ContainerId,
    /// The executor that runs in the container. `None` for nested and standalone containers.
    pub(super) owner: Option<ExecutorInfo>,
    pub(super) status: Option<ContainerStatus>,
    pub(super) usage: Option<ResourceStatistics>,
}

/// Returns the selected containers that the client is authorized to view, executor containers first.
pub(super) async fn list(
    view: &View,
    request: &Request,
    select: ContainerFilter,
) -> Result<Vec<ListedContainer>, ErrorResponse> {
    let actions = [Action::ViewContainer, Action::ViewStandaloneContainer];
    let approvers = common::approvers(view, request, &actions).await?;
    let wanted = |id: &ContainerId| select.container.as_ref().is_none_or(|wanted| id.value == *wanted);
    let mut ids: Vec<(ContainerId, Option<ExecutorInfo>)> = Vec::new();
    let mut seen = BTreeSet::new();
    let mut visible = BTreeSet::new();
    for framework in view.workload.frameworks().values() {
        for executor in framework.executors.values() {
            if executor.state == ExecutorState::Terminated {
                continue;
            }
            seen.insert(executor.container_id.value.clone());
            let object =
                || Object::any().with_executor(executor.info.clone()).with_framework(framework.info.clone());
            if approvers.allow(Action::ViewContainer, object) {
                visible.insert(executor.container_id.value.clone());
                if wanted(&executor.container_id) {
                    ids.push((executor.container_id.clone(), Some(executor.info.clone())));
                }
            }
        }
    }
    let living = view.containerizer.containers().await.map_err(|error| common::failed(&error))?;
    let standalone: BTreeSet<String> = living
        .iter()
        .filter(|container| container.standalone)
        .map(|container| container.container_id.value.clone())
        .collect();
    for container in living {
        let id = container.container_id;
        let (is_nested, top) = (id.parent.is_some(), root(&id).value.clone());
        if (!is_nested && seen.contains(&id.value)) || !wanted(&id) || (is_nested && !select.nested) {
            continue;
        }
        let is_standalone = standalone.contains(&top);
        if is_standalone && !is_nested && !select.standalone {
            continue;
        }
        let allowed = if is_standalone {
            approvers.allow(Action::ViewStandaloneContainer, || Object::any().with_container(id.clone()))
        } else {
            visible.contains(&top)
        };
        if allowed {
            ids.push((id, None));
        }
    }
    let all = ids.into_iter().map(|(id, owner)| async {
        let (status, usage) = (view.containerizer.status(&id), view.containerizer.usage(&id));
        // A container that has terminated in the meantime has no status or usage.
        ListedContainer { status: status.await.ok(), usage: usage.await.ok(), id, owner }
    });
    Ok(join_all(all).await)
}
