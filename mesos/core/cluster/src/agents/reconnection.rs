//! Reregistration of agents that this master knows, whose reported state is reconciled with the master's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use imbl::OrdMap;
use mesos_allocation::Input as Allocate;
use mesos_api::internal::{KillTaskMessage, ReconcileTasksMessage, SlaveReregisteredMessage};
use mesos_api::v1::task_status::{Reason, Source};
use mesos_api::v1::{AgentId, ExecutorId, ExecutorInfo, FrameworkId, TaskId, TaskState, TaskStatus};
use mesos_resources::Resources;

use crate::agents::agent::{Agent, AgentState};
use crate::agents::registration::{Rejection, totals};
use crate::agents::report::AgentReport;
use crate::agents::reregistration::Reregistration;
use crate::agents::unreachable::UnreachableCause;
use crate::cluster::Cluster;
use crate::effect::{Effect, ToAgent};
use crate::operations::replay::replay;
use crate::step::Step;

impl Cluster {
    /// Reconnects a registered agent, whose configuration may have changed.
    pub(crate) fn reconnect_agent(&mut self, registration: Reregistration, cx: &mut Step<'_>) {
        let Reregistration { id, peer, report, .. } = registration;
        let Some(agent) = self.agent(&id) else { return };
        let old_connection = agent.peer.connection;
        let was_connected = agent.is_connected();
        let was_offerable = agent.is_offerable();
        // An agent with resource providers reports its checkpointed resources. For other agents, the master's
        // copy is authoritative.
        let is_reported = agent.capabilities.resource_provider;
        let checkpointed = match is_reported {
            true => report.checkpointed.clone(),
            false => agent.checkpointed.to_protos(),
        };
        let mut totals = match totals(&report.info, &checkpointed) {
            Ok(totals) => totals,
            Err(error) => {
                self.reject_agent(&peer, Rejection::ShutDown(error), cx);
                return;
            }
        };
        self.volume_admissions.remove(&id);
        self.expire_destroys(&id, cx.now);
        self.unconfirmed_destroys.agent_returned(&id, report.announcement.as_deref());
        let missed =
            self.take_missed_destroys(&id, report.tasks.iter().map(|it| (it.framework_id(), it.id())));
        let mut replayed = Vec::new();
        if is_reported && report.capabilities.resource_provider {
            replayed = replay(&missed, &mut totals.total);
            totals.checkpointed = totals.total.filter(|resource| resource.needs_checkpointing());
        }
        let to = peer.connection;
        if old_connection != to {
            self.agent_connections.remove(&old_connection);
        }
        self.agent_connections.insert(to, id.clone());
        let Some(agent) = self.agent_mut(&id) else { return };
        agent.peer = std::sync::Arc::new(peer);
        agent.info = Arc::clone(&report.info);
        agent.version = report.version.clone();
        agent.capabilities = report.capabilities;
        agent.announcement = report.announcement.clone();
        agent.total = totals.total;
        agent.checkpointed = totals.checkpointed;
        if let Some(uuid) = &report.resource_version {
            agent.resource_version = Some(uuid.clone());
        }
        agent.reregistered_time = Some(cx.now);
        agent.state = AgentState::Connected;
        agent.epoch += 1;
        cx.push(Effect::WatchAgent { agent: id.clone(), connection: to });
        cx.allocate(Allocate::UpdateAgent {
            id: id.clone(),
            info: agent.description(),
            capabilities: Some(agent.capabilities.to_proto()),
            total: Some(agent.total.clone()),
        });
        let has_survivors = !was_connected && self.restore_lost_tasks(&id, &report, cx);
        self.reconcile_agent(&id, &report, cx);
        self.review_duplicates(&id, &report.tasks);
        self.kill_duplicates(&id, cx);
        self.send_replayed(&id, replayed, cx);
        self.resend_terminal_operation_statuses(&id, cx);
        if has_survivors {
            self.kill_tasks_if_draining(&id, cx);
        }
        self.follow_offerability(&id, was_offerable, cx);
        for cause in [UnreachableCause::Disconnected, UnreachableCause::Pings] {
            if self.removals.cancel(&id, cause) {
                self.counters.slave_unreachable_canceled += 1;
            }
        }
        let recovered = self.recover_frameworks(&report.frameworks);
        self.sync_agent_frameworks(&id, &report.frameworks, &recovered, cx);
        if self.agent(&id).is_some_and(|agent| !agent.capabilities.resource_provider) {
            self.resend_checkpoint(&id, &report.checkpointed, &missed, cx);
        }
    }

    /// Restores the tasks and executors of non-checkpointing frameworks, and returns whether there were any.
    /// They were declared lost when the link broke, but are still running if the agent survived. If left
    /// untracked, they could not be killed and their resources would be offered again.
    fn restore_lost_tasks(&mut self, id: &AgentId, report: &AgentReport, cx: &mut Step<'_>) -> bool {
        let mut used = BTreeMap::new();
        for framework in report.frameworks.iter().filter_map(|info| info.id.as_ref()) {
            let Some(entry) = self.framework_mut(framework).filter(|it| !it.info.checkpoint()) else {
                continue;
            };
            // Terminal updates are forwarded even for unknown tasks.
            let alive =
                report.tasks.iter().filter(|it| it.framework_id() == framework && it.holds_resources());
            let tasks: Vec<_> = alive.cloned().collect();
            for task in &tasks {
                let lost = entry.completed_tasks.get(task.id());
                if lost.is_some_and(|it| it.agent_id() == id && it.state() == TaskState::TaskLost) {
                    entry.completed_tasks.remove(task.id());
                }
            }
            let executors = report.executors.iter().filter(|it| it.framework_id.as_ref() == Some(framework));
            let before = self.used_on(id, framework);
            self.add_reported_executors(id, executors.cloned().collect());
            self.add_reported_tasks(&tasks, Some("Disconnected agent re-registered"), cx);
            let more = &self.used_on(id, framework) - &before;
            if !more.is_empty() {
                used.insert(framework.clone(), more);
            }
        }
        if used.is_empty() {
            return false;
        }
        cx.allocate(Allocate::AddResourceProvider { agent: id.clone(), total: Resources::new(), used });
        true
    }

    fn used_on(&self, agent: &AgentId, framework: &FrameworkId) -> Resources {
        self.agent(agent).and_then(|agent| agent.used.get(framework)).cloned().unwrap_or_default()
    }

    /// Reconciles the agent's reported state with the master's.
    fn reconcile_agent(&mut self, id: &AgentId, report: &AgentReport, cx: &mut Step<'_>) {
        let present: BTreeSet<(&FrameworkId, &TaskId)> =
            report.tasks.iter().map(|task| (task.framework_id(), task.id())).collect();
        let Some(agent) = self.state.agents.get(id).map(Arc::clone) else { return };
        let to = agent.peer.connection;
        let mut reconciliations = Vec::new();
        for (framework, tasks) in agent.tasks.iter() {
            let missing = tasks.keys().filter(|task| !present.contains(&(framework, *task)));
            if let Some(reconcile) = self.reconcile_missing(id, framework, missing, cx) {
                reconciliations.push(reconcile);
            }
        }
        let reregistered = SlaveReregisteredMessage {
            slave_id: id.clone(),
            reconciliations,
            connection: self.connection_info(),
        };
        cx.send(to, ToAgent::Reregistered(reregistered));
        self.remove_missing_executors(&agent, &report.executors, cx);
        for task in &report.tasks {
            let killed = agent.killed_tasks.get(task.framework_id());
            if !task.state().is_terminal() && killed.is_some_and(|killed| killed.contains_key(task.id())) {
                let message = KillTaskMessage {
                    framework_id: task.framework_id().clone(),
                    task_id: task.id().clone(),
                    kill_policy: self.drain_kill_policy(&agent, task.framework_id(), task.id()),
                };
                cx.send(to, ToAgent::KillTask(message));
            }
        }
        let frameworks = report.frameworks.iter().filter_map(|info| info.id.as_ref());
        let frameworks = frameworks.chain(report.tasks.iter().map(|task| task.framework_id()));
        self.shut_down_completed(id, frameworks, cx);
    }

    /// Builds a reconciliation request for tasks that the master knows and the agent did not report. The
    /// launch was either lost or is still in flight; the agent determines which.
    pub(crate) fn reconcile_missing<'a>(
        &self,
        id: &AgentId,
        framework: &FrameworkId,
        missing: impl Iterator<Item = &'a TaskId>,
        cx: &Step<'_>,
    ) -> Option<ReconcileTasksMessage> {
        let framework = self.framework(framework)?;
        let statuses: Vec<TaskStatus> = missing
            .filter_map(|task| framework.tasks.get(task))
            .map(|task| TaskStatus {
                task_id: task.id().clone(),
                agent_id: Some(id.clone()),
                state: task.reported_state() as i32,
                source: Some(Source::Master as i32),
                message: Some("Reconciliation request".to_owned()),
                reason: Some(Reason::Reconciliation as i32),
                timestamp: Some(cx.seconds()),
                ..TaskStatus::default()
            })
            .collect();
        (!statuses.is_empty()).then(|| ReconcileTasksMessage {
            framework_id: framework.id.clone(),
            statuses,
            framework: Some((*framework.info).clone()),
        })
    }

    fn remove_missing_executors(&mut self, agent: &Agent, present: &[ExecutorInfo], cx: &mut Step<'_>) {
        let present: BTreeSet<(Option<&FrameworkId>, &ExecutorId)> =
            present.iter().map(|info| (info.framework_id.as_ref(), &info.executor_id)).collect();
        let known: &OrdMap<_, OrdMap<_, _>> = &agent.executors;
        for (framework, executors) in known {
            for executor in executors.keys() {
                if !present.contains(&(Some(framework), executor)) {
                    self.remove_executor(framework, &agent.id, executor, cx);
                }
            }
        }
    }
}
