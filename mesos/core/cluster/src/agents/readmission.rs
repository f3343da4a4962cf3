//! Reregistration of agents whose tasks this master does not know, after a failover or after being
//! unreachable.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_allocation::Input as Allocate;
use mesos_api::internal::{ReconcileTasksMessage, ShutdownFrameworkMessage, SlaveReregisteredMessage};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, ExecutorInfo, FrameworkId, FrameworkInfo, TaskState};
use mesos_resources::Resources;
use stout::Time;

use crate::agents::registration::{AgentParts, Rejection};
use crate::agents::report::{AgentReport, CompletedFramework};
use crate::agents::reregistration::Reregistration;
use crate::cluster::Cluster;
use crate::effect::ToAgent;
use crate::frameworks::framework::{Framework, FrameworkState};
use crate::frameworks::subscribe::update_message;
use crate::operations::replay::replay;
use crate::step::Step;
use crate::support::id_map::IdMap;
use crate::tasks::status;
use crate::tasks::task::Task;

impl Cluster {
    /// Readmits an agent that is not currently registered with this master.
    pub(crate) fn readmit(&mut self, registration: Reregistration, cx: &mut Step<'_>) {
        let Reregistration { id, peer, report, .. } = registration;
        let AgentReport { executors, tasks, frameworks, completed, .. } = *report;
        let parts = AgentParts {
            info: report.info,
            peer,
            version: report.version,
            capabilities: report.capabilities,
            checkpointed: report.checkpointed,
            resource_version: report.resource_version,
            announcement: report.announcement,
        };
        let mut agent = match self.make_agent(parts, cx) {
            Ok(agent) => agent,
            Err((peer, error)) => {
                self.claims.remove(&id);
                self.reject_agent(&peer, Rejection::ShutDown(error), cx);
                return;
            }
        };
        self.unconfirmed_destroys.agent_returned(&id, agent.announcement.as_deref());
        let missed = self.take_missed_destroys(&id, tasks.iter().map(|it| (it.framework_id(), it.id())));
        let replayed = replay(&missed, &mut agent.total);
        if !replayed.is_empty() {
            agent.checkpointed = agent.total.filter(|resource| resource.needs_checkpointing());
        }
        let applies_operations = agent.capabilities.resource_provider;
        agent.reregistered_time = Some(cx.now);
        agent.tasks = IdMap::with_capacity(frameworks.len());
        agent.used = IdMap::with_capacity(frameworks.len());
        let to = agent.peer.connection;
        // Schedulers already know about the tasks of a recovered agent.
        let update_text = match () {
            () if self.state.recovered_agents.contains_key(&id) => None,
            () if self.state.unreachable_agents.contains_key(&id) => Some("Unreachable agent re-registered"),
            () => Some("Unknown agent re-registered"),
        };
        self.counters.slave_reregistrations += 1;
        self.insert_agent(agent);
        let recovered = self.recover_frameworks(&frameworks);
        self.add_reported_executors(&id, executors);
        self.add_reported_tasks(&tasks, update_text, cx);
        let launching =
            self.unreachable_tasks_by_agent.get(&id).map(|it| it.launching.clone()).unwrap_or_default();
        let reconciliations = self.await_launches(&id, &launching, cx);
        let end = (TaskState::TaskGone, Reason::AgentReregistered);
        self.complete_unreachable_tasks(&id, end, "Unreachable agent re-registered without the task", cx);
        self.add_completed_tasks(&completed);
        self.track_vacating(&id, &completed);
        self.announce_agent(&id, cx);
        let message = SlaveReregisteredMessage {
            slave_id: id.clone(),
            reconciliations,
            connection: self.connection_info(),
        };
        cx.send(to, ToAgent::Reregistered(message));
        if applies_operations {
            self.send_replayed(&id, replayed, cx);
        } else if !replayed.is_empty() {
            let destroyed: Vec<_> =
                replayed.into_iter().filter_map(|it| it.destroy).flat_map(|it| it.volumes).collect();
            self.resend_checkpoint(&id, &destroyed, &missed, cx);
        }
        let reported = frameworks.iter().filter_map(|info| info.id.as_ref());
        self.shut_down_completed(&id, reported.chain(launching.iter().map(|task| task.framework_id())), cx);
        self.sync_agent_frameworks(&id, &frameworks, &recovered, cx);
        self.kill_tasks_if_draining(&id, cx);
        self.kill_duplicates(&id, cx);
    }

    /// Creates the frameworks that only the agent knows about. The allocator is notified later.
    pub(crate) fn recover_frameworks(&mut self, infos: &[Arc<FrameworkInfo>]) -> BTreeSet<FrameworkId> {
        let mut recovered = BTreeSet::new();
        for info in infos {
            let Some(id) = &info.id else { continue };
            if self.state.frameworks.contains_key(id) || self.state.completed_frameworks.contains(id) {
                continue;
            }
            let id = id.clone();
            let state = FrameworkState::Recovered;
            let framework = Framework::new(id.clone(), (**info).clone(), state, Time::EPOCH, &self.options);
            self.state.frameworks.insert(id.clone(), Arc::new(framework));
            self.track_roles(&id);
            self.attach_awaited_operations(&id);
            recovered.insert(id);
        }
        recovered
    }

    pub(crate) fn add_reported_executors(&mut self, id: &AgentId, executors: Vec<ExecutorInfo>) {
        for executor in executors {
            let Some(framework) = executor.framework_id.clone() else { continue };
            // The resources were validated when the report was read.
            let resources = Resources::from_protos(executor.resources.iter().cloned()).unwrap_or_default();
            self.add_executor(&framework, id, Arc::new(executor), &resources);
        }
    }

    /// Adds the agent's tasks, except those of completed frameworks, and notifies their schedulers.
    pub(crate) fn add_reported_tasks(
        &mut self,
        tasks: &[Arc<Task>],
        update_text: Option<&str>,
        cx: &mut Step<'_>,
    ) {
        for group in tasks.chunk_by(|one, next| one.framework_id() == next.framework_id()) {
            let Some(framework) = group.first().map(|task| task.framework_id()) else { continue };
            if let Some(message) = update_text.filter(|_| self.connected_framework(framework).is_some()) {
                for task in group.iter().filter(|task| self.task(framework, task.id()).is_none()) {
                    let mut update =
                        status::with_details(task, task.state(), Reason::AgentReregistered, message, cx);
                    self.state.label_pending_kill(task, &mut update.status);
                    self.forward(framework, update, None, cx);
                }
            }
            self.adopt_tasks(group, cx);
        }
    }

    /// Tracks tasks again whose launch may still be in flight, until the agent has reconciled them. A launch
    /// sent during a network partition can arrive after the agent sent its report and before it receives the
    /// master's response.
    fn await_launches(
        &mut self,
        id: &AgentId,
        launching: &[Arc<Task>],
        cx: &mut Step<'_>,
    ) -> Vec<ReconcileTasksMessage> {
        let is_missing = |task: &&Arc<Task>| {
            let framework = self.framework(task.framework_id());
            framework.and_then(|it| it.unreachable_tasks.get(task.id())).is_some_and(|it| it.agent_id() == id)
        };
        let missing: Vec<_> = launching.iter().filter(is_missing).cloned().collect();
        self.add_reported_tasks(&missing, None, cx);
        let reconcile = |group: &[Arc<Task>]| {
            let framework = group.first()?.framework_id();
            self.reconcile_missing(id, framework, group.iter().map(|task| task.id()), cx)
        };
        missing
            .chunk_by(|one, next| one.framework_id() == next.framework_id())
            .filter_map(reconcile)
            .collect()
    }

    fn add_completed_tasks(&mut self, completed: &[CompletedFramework]) {
        for completed in completed {
            let Some(framework) = self.framework_mut(&completed.id) else { continue };
            for task in completed.tasks() {
                framework.completed_tasks.push(task.id().clone(), Arc::new(task));
            }
        }
    }

    /// Shuts down the frameworks on the agent that completed while it was disconnected.
    pub(crate) fn shut_down_completed<'a>(
        &self,
        id: &AgentId,
        frameworks: impl IntoIterator<Item = &'a FrameworkId>,
        cx: &mut Step<'_>,
    ) {
        let Some(to) = self.connected_agent(id) else { return };
        let mut seen = BTreeSet::new();
        for framework in frameworks {
            if self.state.completed_frameworks.contains(framework) && seen.insert(framework) {
                let message = ShutdownFrameworkMessage { framework_id: framework.clone() };
                cx.send(to, ToAgent::ShutdownFramework(message));
            }
        }
    }

    /// Sends the agent the current address of each framework that has one, and adds newly recovered
    /// frameworks to the allocator.
    pub(crate) fn sync_agent_frameworks(
        &self,
        id: &AgentId,
        frameworks: &[Arc<FrameworkInfo>],
        recovered: &BTreeSet<FrameworkId>,
        cx: &mut Step<'_>,
    ) {
        let to = self.connected_agent(id);
        for framework in frameworks.iter().filter_map(|info| info.id.as_ref()) {
            let Some(framework) = self.framework(framework) else { continue };
            if recovered.contains(&framework.id) {
                cx.allocate(Allocate::AddFramework {
                    id: framework.id.clone(),
                    info: (*framework.info).clone(),
                    used: framework.used_by_agent().map(|(id, used)| (id.clone(), used.clone())).collect(),
                    active: false,
                    suppressed_roles: BTreeSet::new(),
                });
            } else if let Some(to) = to.filter(|_| !framework.is_recovered()) {
                cx.send(to, ToAgent::UpdateFramework(Box::new(update_message(framework))));
            }
        }
    }
}
