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
use crate::operations::feedback::Named;
use crate::pending::Question;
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
    /// RESERVE, UNRESERVE, CREATE or DESTROY, with its number of authorization requests.
    Convert {
        operation: Box<Operation>,
        questions: usize,
    },
    /// A storage operation.
    Storage(Box<Operation>),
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
            Planned::Convert { .. } | Planned::Storage(_) => &[],
        })
    }
}

impl Cluster {
    /// Removes a task from the pending tasks. Returns `false` if it was not pending, for example because it
    /// was killed during authorization.
    pub(crate) fn unlist_pending(&mut self, id: &FrameworkId, agent: &AgentId, task: &PlannedTask) -> bool {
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
            self.lose_acceptance(acceptance, Reason::AgentDisconnected, "Agent disconnected", cx);
            return;
        }
        let Acceptance { framework, agent, offered, filters, plan } = acceptance;
        let mut rest = Remaining {
            framework,
            agent,
            shared: offered.shared(),
            resources: offered.clone(),
            conversions: Vec::new(),
        };
        // The results are in request order.
        let mut answers = allowed.iter().copied();
        for planned in plan {
            match planned {
                Planned::Launch(tasks) => {
                    for task in tasks {
                        let allowed = answers.next().unwrap_or(false);
                        self.launch(&mut rest, task, allowed, cx);
                    }
                }
                Planned::LaunchGroup { executor, tasks } => {
                    let allowed: Vec<bool> = tasks.iter().map(|_| answers.next().unwrap_or(false)).collect();
                    self.launch_group(&mut rest, *executor, tasks, &allowed, cx);
                }
                Planned::Convert { operation, questions } => {
                    let allowed = (0..questions).fold(true, |all, _| all & answers.next().unwrap_or(false));
                    self.convert(&mut rest, *operation, allowed, cx);
                }
                Planned::Storage(operation) => self.begin_storage(&mut rest, *operation, cx),
            }
        }
        self.settle(rest, &offered, filters, cx);
    }

    /// Reports the conversions to the allocator and recovers the unused resources.
    fn settle(&mut self, rest: Remaining, offered: &Resources, filters: Option<Filters>, cx: &mut Step<'_>) {
        let Remaining { framework, agent, resources, conversions, .. } = rest;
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
    fn lose_acceptance(&mut self, acceptance: Acceptance, reason: Reason, message: &str, cx: &mut Step<'_>) {
        for task in acceptance.tasks() {
            // A task that was killed during authorization already has a terminal update.
            if self.unlist_pending(&acceptance.framework, &acceptance.agent, task) || !task.listed {
                self.drop_task(&acceptance.framework, &task.info, reason, message, cx);
            }
        }
        for planned in &acceptance.plan {
            if let Planned::Convert { operation, .. } | Planned::Storage(operation) = planned {
                let named = Named::of(operation);
                let state = OperationState::OperationDropped;
                self.drop_operation(&acceptance.framework, &named, state, message, cx);
            }
        }
        let Acceptance { framework, agent, offered, .. } = acceptance;
        self.recover_resources(&framework, &agent, offered, None, cx);
    }

    fn take_acceptance(&mut self, token: Token) -> Option<Acceptance> {
        match self.questions.remove(&token)? {
            Question::Accept(acceptance) => Some(acceptance),
            other => {
                self.questions.insert(token, other);
                None
            }
        }
    }

    /// Aborts the pending ACCEPT calls for an agent that is being removed or deactivated. The allocator must
    /// be notified first.
    pub(crate) fn void_acceptances_of_agent(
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
                self.lose_acceptance(acceptance, reason, message, cx);
            }
        }
    }

    /// Cancels the pending ACCEPT calls of a framework that is being removed, and recovers their resources.
    /// No updates are sent.
    pub(crate) fn void_acceptances_of_framework(&mut self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(framework) = self.framework_mut(id) else { return };
        for token in std::mem::take(&mut framework.accepting) {
            if let Some(acceptance) = self.take_acceptance(token) {
                if let Some(agent) = self.agent_mut(&acceptance.agent) {
                    agent.accepting.remove(&token);
                }
                for task in acceptance.tasks() {
                    self.unlist_pending(id, &acceptance.agent, task);
                }
                self.recover_resources(id, &acceptance.agent, acceptance.offered, None, cx);
            }
        }
    }
}
