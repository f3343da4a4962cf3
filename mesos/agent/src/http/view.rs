//! Snapshots of the agent, and authorization filters for viewing them.

use std::sync::Arc;

use libprocess::{Context, Upid};
use mesos_access::{Action, Object};
use mesos_api::v1::{ContainerId, FrameworkInfo, Operation, Task, TaskInfo};
use mesos_auth::Approvers;
use mesos_containerizer_api::Containerizer;
use mesos_coordination::Leader;
use mesos_resources::format::HasResources;
use mesos_workload::{Executor, Framework, Workload};

use crate::process::{AgentProcess, Setup};

/// A snapshot of the agent.
#[derive(Clone)]
pub(super) struct View {
    pub(super) workload: Workload,
    pub(super) setup: Arc<Setup>,
    pub(super) leader: Option<Leader>,
    pub(super) containerizer: Arc<dyn Containerizer>,
    pub(super) upid: Upid,
}

impl View {
    pub(super) fn of(agent: &AgentProcess, cx: &Context<AgentProcess>) -> Self {
        View {
            workload: agent.workload.clone(),
            setup: Arc::clone(&agent.setup),
            leader: agent.leader.clone(),
            containerizer: Arc::clone(&agent.containerizer),
            upid: cx.upid().clone(),
        }
    }

    /// Returns the active frameworks, followed by the completed ones.
    pub(super) fn frameworks(&self) -> impl Iterator<Item = &Arc<Framework>> {
        self.workload.frameworks().values().chain(self.workload.completed_frameworks())
    }

    /// Returns the framework and executor that own a container or its root container.
    pub(super) fn owner(&self, container: &ContainerId) -> Option<(&Framework, &Executor)> {
        self.workload.executor_in(&root(container).value)
    }
}

/// Returns the root of a container's hierarchy.
pub(super) fn root(container: &ContainerId) -> &ContainerId {
    container.parent.as_deref().map_or(container, root)
}

/// The actions that are authorized when viewing the agent's state. Unauthorized objects are omitted.
pub(super) const VIEW: &[Action] =
    &[Action::ViewFramework, Action::ViewTask, Action::ViewExecutor, Action::ViewRole, Action::ViewFlags];

/// Decides which objects the client of one request may view.
#[derive(Clone, Debug)]
pub(super) struct Visibility(pub(super) Approvers);

impl Visibility {
    pub(super) fn framework(&self, framework: &Framework) -> bool {
        self.0.allow(Action::ViewFramework, || Object::any().with_framework(framework.info.clone()))
    }

    /// Returns a framework's info, without the roles of others if it is shared with them.
    pub(super) fn framework_info(&self, framework: &Framework) -> FrameworkInfo {
        let mut info = framework.info.clone();
        if self.0.views_only_by_principal(&info) {
            info.roles.retain(|role| self.role(role));
        }
        info
    }

    pub(super) fn executor(&self, executor: &Executor, framework: &Framework) -> bool {
        self.0.allow(Action::ViewExecutor, || {
            Object::any().with_executor(executor.info.clone()).with_framework(framework.info.clone())
        })
    }

    pub(super) fn task(&self, task: &Task, framework: &Framework) -> bool {
        self.0.allow(Action::ViewTask, || {
            Object::any().with_task(task.clone()).with_framework(framework.info.clone())
        })
    }

    pub(super) fn task_info(&self, task: &TaskInfo, framework: &Framework) -> bool {
        self.0.allow(Action::ViewTask, || {
            Object::any().with_task_info(task.clone()).with_framework(framework.info.clone())
        })
    }

    /// An operation is visible if the client may view the roles of all its resources.
    pub(super) fn operation(&self, operation: &Operation) -> bool {
        let mut visible = true;
        let mut info = operation.info.clone();
        info.visit_resources(&mut |resource| {
            let allocated = resource.allocation_info.as_ref().and_then(|info| info.role.as_deref());
            let reserved = resource.reservations.iter().filter_map(|reservation| reservation.role.as_deref());
            visible &= allocated.into_iter().chain(reserved).all(|role| self.role(role));
        });
        visible
    }

    pub(super) fn role(&self, role: &str) -> bool {
        self.0.allow(Action::ViewRole, || Object::of_value(role))
    }

    pub(super) fn flags(&self) -> bool {
        self.0.allow(Action::ViewFlags, Object::any)
    }
}
