//! Authorization of actions and filtering of visible state.

use std::future::Future;

use futures::future::try_join_all;
use futures::{FutureExt, TryFutureExt};
use mesos_access::{Action, Object, Subject};
use mesos_api::v1::{ExecutorInfo, FrameworkInfo, Operation, Resource, TaskInfo};
use mesos_auth::{Approvers, Authorizer};
use mesos_cluster::{Framework, Task};
use mesos_resources::format::HasResources;
use std::sync::Arc;
use tracing::warn;

/// The actions that govern viewing the cluster state. Entities that a client may not view are omitted.
pub(crate) const VIEW: &[Action] =
    &[Action::ViewFramework, Action::ViewTask, Action::ViewExecutor, Action::ViewRole];

/// Authorizes the cluster model's requests and returns the decisions in order. If the authorizer fails, all
/// of them are denied.
pub(crate) fn authorize_all(
    authorizer: &dyn Authorizer,
    subject: &Subject,
    questions: Vec<(Action, Object)>,
) -> impl Future<Output = Vec<bool>> + Send + use<> {
    let count = questions.len();
    let decided = if authorizer.decides_on_objects() {
        let each =
            questions.into_iter().map(|(action, object)| authorizer.authorize(subject, action, object));
        try_join_all(each.collect::<Vec<_>>()).left_future()
    } else {
        let mut actions: Vec<Action> = questions.iter().map(|(action, _)| *action).collect();
        actions.sort_unstable();
        actions.dedup();
        let decide = |approvers: Approvers| {
            questions.into_iter().map(|(action, object)| approvers.allow(action, || object)).collect()
        };
        Approvers::ask(authorizer, subject, &actions).map_ok(decide).right_future()
    };
    decided.unwrap_or_else(move |error| {
        warn!(%error, "authorizer failed; denying the request");
        vec![false; count]
    })
}

/// The entities that the client of one request may view.
#[derive(Clone, Debug)]
pub(crate) struct Visibility(Approvers);

impl Visibility {
    /// Wraps approvers that were obtained for [`VIEW`], or for the relevant subset of it.
    pub(crate) fn new(approvers: Approvers) -> Self {
        Self(approvers)
    }

    /// Returns whether everything is visible.
    pub(crate) fn is_everything(&self) -> bool {
        VIEW.iter().all(|action| self.0.allow_all(*action))
    }

    /// Returns whether `other` is known to see the same entities. Returns `false` if that cannot be
    /// determined.
    pub(crate) fn is_known_equal(&self, other: &Self) -> bool {
        self.0.is_equivalent_to(&other.0)
    }

    /// Returns whether the framework is visible.
    pub(crate) fn framework(&self, framework: &Arc<FrameworkInfo>) -> bool {
        self.0.allow(Action::ViewFramework, || Object::any().with_framework(Arc::clone(framework)))
    }

    /// Returns whether the framework is visible only because of its principal, as a job server is to teams.
    pub(crate) fn is_shared(&self, framework: &Arc<FrameworkInfo>) -> bool {
        self.0.views_only_by_principal(framework)
    }

    /// Removes what belongs to other roles from a shared framework.
    pub(crate) fn restrict(&self, framework: &Arc<Framework>) -> Arc<Framework> {
        match self.is_shared(&framework.info) {
            true => Arc::new(framework.restricted(&|role| self.role(role))),
            false => Arc::clone(framework),
        }
    }

    /// Returns whether the client may see less now than it did `earlier`.
    pub(crate) fn may_be_less_than(&self, earlier: &Self) -> bool {
        self.0.may_allow_less_than(&earlier.0)
    }

    /// Returns whether the task is visible.
    pub(crate) fn task(&self, task: &Task, framework: &Arc<FrameworkInfo>) -> bool {
        self.0.allow(Action::ViewTask, || {
            Object::any().with_task(task.info().into_owned()).with_framework(Arc::clone(framework))
        })
    }

    /// Returns whether the pending task is visible.
    pub(crate) fn pending_task(&self, task: &Arc<TaskInfo>, framework: &Arc<FrameworkInfo>) -> bool {
        self.0.allow(Action::ViewTask, || {
            Object::any().with_task_info(Arc::clone(task)).with_framework(Arc::clone(framework))
        })
    }

    /// Returns whether the executor is visible.
    pub(crate) fn executor(&self, executor: &Arc<ExecutorInfo>, framework: &Arc<FrameworkInfo>) -> bool {
        self.0.allow(Action::ViewExecutor, || {
            Object::any().with_executor(Arc::clone(executor)).with_framework(Arc::clone(framework))
        })
    }

    /// Returns whether the role is visible.
    pub(crate) fn role(&self, role: &str) -> bool {
        self.0.allow(Action::ViewRole, || Object::of_value(role))
    }

    /// Returns whether every role is visible.
    pub(crate) fn every_role(&self) -> bool {
        self.0.allow_all(Action::ViewRole)
    }

    /// Returns whether the operation is visible, which requires all of its resources to be visible.
    pub(crate) fn operation(&self, operation: &Operation) -> bool {
        if self.every_role() {
            return true;
        }
        let mut visible = true;
        let mut info = operation.info.clone();
        info.visit_resources(&mut |resource| visible &= self.resource(resource));
        visible
    }

    /// Returns whether the resource is visible, which requires every role that it names to be visible.
    pub(crate) fn resource(&self, resource: &Resource) -> bool {
        if self.every_role() {
            return true;
        }
        let allocated = resource.allocation_info.as_ref().and_then(|info| info.role.as_deref());
        // The pre-refinement format keeps the role outside the reservation.
        let old = resource.role.as_deref().filter(|role| *role != "*");
        let reserved = resource.reservations.iter().filter_map(|reservation| reservation.role.as_deref());
        allocated.into_iter().chain(old).chain(reserved).all(|role| self.role(role))
    }
}
