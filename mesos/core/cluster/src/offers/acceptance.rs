//! The ACCEPT call from authorization on: applying or canceling its operations.

use std::sync::Arc;

use mesos_allocation::Input as Allocate;
use mesos_api::v1::offer::Operation;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, ExecutorInfo, Filters, FrameworkId, OperationState, TaskInfo};
use mesos_resources::{Conversion, Resources};

use crate::accounting::take_entry;
use crate::cluster::Cluster;
use crate::connection::Token;
use crate::operations::feedback::OperationRef;
use crate::pending::PendingAuthorization;
use crate::step::Step;

/// An ACCEPT call with valid offers that is awaiting authorization.
#[derive(Debug)]
pub(crate) struct Acceptance {
    pub(crate) framework: FrameworkId,
    pub(crate) agent: AgentId,
    /// The resources of the offers, which have already been removed.
    pub(crate) offered: Resources,
    pub(crate) filters: Option<Filters>,
    pub(crate) plan: Vec<Planned>,
}

/// An operation that passed the initial validation.
#[derive(Debug)]
pub(crate) enum Planned {
    Launch(Vec<PlannedTask>),
    LaunchGroup {
        executor: Box<ExecutorInfo>,
        tasks: Vec<PlannedTask>,
    },
    /// An operation on reservations or persistent volumes, with its number of authorization requests.
    Convert {
        operation: Box<Operation>,
        auth_count: usize,
    },
    /// A storage operation, with its number of authorization requests.
    Storage {
        operation: Box<Operation>,
        auth_count: usize,
    },
}

/// A task that is awaiting authorization.
#[derive(Clone, Debug)]
pub(crate) struct PlannedTask {
    pub(crate) info: Arc<TaskInfo>,
    /// Whether the task was marked as pending. This is `false` if another task with its ID was already
    /// pending.
    pub(crate) listed: bool,
}

/// The offered resources that remain while the operations are applied in sequence.
#[derive(Debug)]
pub(crate) struct Remaining {
    pub(crate) framework: FrameworkId,
    pub(crate) agent: AgentId,
    pub(crate) resources: Resources,
    /// The shared resources of the offers. Tasks may use more copies of them than were offered.
    pub(crate) shared: Resources,
    pub(crate) conversions: Vec<Conversion>,
}

impl Acceptance {
    fn tasks(&self) -> impl Iterator<Item = &PlannedTask> {
        self.plan.iter().flat_map(|planned| match planned {
            Planned::Launch(tasks) | Planned::LaunchGroup { tasks, .. } => tasks.as_slice(),
            Planned::Convert { .. } | Planned::Storage { .. } => &[],
        })
    }
}

impl Cluster {
    /// Removes a task from the pending tasks. Returns `false` if it was not pending, for example because it
    /// was killed during authorization.
    pub(crate) fn remove_pending(&mut self, id: &FrameworkId, agent: &AgentId, task: &PlannedTask) -> bool {
        if !task.listed {
            return false;
        }
        let key = &task.info.task_id;
        let ours = |listed: Option<&Arc<TaskInfo>>| listed.is_some_and(|it| Arc::ptr_eq(it, &task.info));
        if let Some(agent) = self.agent_mut(agent)
            && ours(agent.pending_tasks.get(id).and_then(|tasks| tasks.get(key)))
        {
            take_entry(&mut agent.pending_tasks, id, key);
        }
        let Some(framework) = self.framework_mut(id) else { return false };
        let pending = ours(framework.pending_tasks.get(key));
        if pending {
            framework.pending_tasks.remove(key);
        }
        pending
    }

    pub(crate) fn acceptance_authorized(
        &mut self,
        acceptance: Acceptance,
        token: Token,
        allowed: &[bool],
        cx: &mut Step<'_>,
    ) {
        if let Some(framework) = self.framework_mut(&acceptance.framework) {
            framework.accepting.remove(&token);
        }
        if let Some(agent) = self.agent_mut(&acceptance.agent) {
            agent.accepting.remove(&token);
        }
        if self.connected_agent(&acceptance.agent).is_none() {
            self.abort_acceptance(acceptance, Reason::AgentDisconnected, "Agent disconnected", cx);
            return;
        }
        let Acceptance { framework, agent, offered, filters, plan } = acceptance;
        let mut remaining = Remaining {
            framework,
            agent,
            shared: offered.shared(),
            resources: offered.clone(),
            conversions: Vec::new(),
        };
        // The results are in request order.
        let mut results = allowed.iter().copied();
        for planned in plan {
            match planned {
                Planned::Launch(tasks) => {
                    for task in tasks {
                        let allowed = results.next().unwrap_or(false);
                        self.launch(&mut remaining, task, allowed, cx);
                    }
                }
                Planned::LaunchGroup { executor, tasks } => {
                    let allowed: Vec<bool> = tasks.iter().map(|_| results.next().unwrap_or(false)).collect();
                    self.launch_group(&mut remaining, *executor, tasks, &allowed, cx);
                }
                Planned::Convert { operation, auth_count } => {
                    let allowed = (0..auth_count).fold(true, |all, _| all & results.next().unwrap_or(false));
                    self.convert(&mut remaining, *operation, allowed, cx);
                }
                Planned::Storage { operation, auth_count } => {
                    let allowed = (0..auth_count).fold(true, |all, _| all & results.next().unwrap_or(false));
                    self.start_storage_operation(&mut remaining, *operation, allowed, cx);
                }
            }
        }
        self.settle(remaining, &offered, filters, cx);
    }

    /// Reports the conversions to the allocator and recovers the unused resources.
    fn settle(
        &mut self,
        remaining: Remaining,
        offered: &Resources,
        filters: Option<Filters>,
        cx: &mut Step<'_>,
    ) {
        let Remaining { framework, agent, resources, conversions, .. } = remaining;
        if !conversions.is_empty() {
            cx.allocate(Allocate::UpdateAllocation {
                framework: framework.clone(),
                agent: agent.clone(),
                offered: offered.clone(),
                conversions,
            });
        }
        if resources.is_empty() {
            return cx.allocate(Allocate::UsedUp(agent));
        }
        // The framework asked for the converted resources, so only the others count as declined.
        let converted = &resources - offered;
        let declined = &resources - &converted;
        self.recover_resources(&framework, &agent, converted, None, cx);
        self.recover_resources(&framework, &agent, declined, filters, cx);
    }

    /// Aborts an ACCEPT call whose agent is unavailable. Its tasks and operations are dropped and its
    /// resources recovered.
    fn abort_acceptance(&mut self, acceptance: Acceptance, reason: Reason, message: &str, cx: &mut Step<'_>) {
        for task in acceptance.tasks() {
            // A task that was killed during authorization already has a terminal update.
            if self.remove_pending(&acceptance.framework, &acceptance.agent, task) || !task.listed {
                self.drop_task(&acceptance.framework, &task.info, reason, message, cx);
            }
        }
        for planned in &acceptance.plan {
            if let Planned::Convert { operation, .. } | Planned::Storage { operation, .. } = planned {
                let named = OperationRef::of(operation);
                let state = OperationState::OperationDropped;
                self.drop_operation(&acceptance.framework, &named, state, message, cx);
            }
        }
        let Acceptance { framework, agent, offered, .. } = acceptance;
        self.recover_resources(&framework, &agent, offered, None, cx);
    }

    fn take_acceptance(&mut self, token: Token) -> Option<Acceptance> {
        match self.authorizations.remove(&token)? {
            PendingAuthorization::Accept(acceptance) => Some(acceptance),
            other => {
                self.authorizations.insert(token, other);
                None
            }
        }
    }

    /// Aborts the pending ACCEPT calls for an agent that is being removed or deactivated. The allocator must
    /// be notified first.
    pub(crate) fn abort_agent_acceptances(
        &mut self,
        id: &AgentId,
        reason: Reason,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let Some(agent) = self.agent_mut(id) else { return };
        for token in std::mem::take(&mut agent.accepting) {
            if let Some(acceptance) = self.take_acceptance(token) {
                if let Some(framework) = self.framework_mut(&acceptance.framework) {
                    framework.accepting.remove(&token);
                }
                self.abort_acceptance(acceptance, reason, message, cx);
            }
        }
    }

    /// Cancels the pending ACCEPT calls of a framework that is being removed, and recovers their resources.
    /// No updates are sent.
    pub(crate) fn abort_framework_acceptances(&mut self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(framework) = self.framework_mut(id) else { return };
        for token in std::mem::take(&mut framework.accepting) {
            if let Some(acceptance) = self.take_acceptance(token) {
                if let Some(agent) = self.agent_mut(&acceptance.agent) {
                    agent.accepting.remove(&token);
                }
                for task in acceptance.tasks() {
                    self.remove_pending(id, &acceptance.agent, task);
                }
                self.recover_resources(id, &acceptance.agent, acceptance.offered, None, cx);
            }
        }
    }
}
