//! Agent deactivation and draining.
//!
//! The master kills the tasks individually if the agent lacks the AGENT_DRAINING capability.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_api::internal::DrainSlaveMessage;
use mesos_api::internal::{KillTaskMessage, ShutdownExecutorMessage};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, DrainConfig, DrainInfo, DrainState, KillPolicy};
use mesos_api::v1::{FrameworkId, TaskId, TimeInfo};
use mesos_registry::Operation;

use crate::agents::agent::Agent;
use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::effect::{OperatorError, ToAgent};
use crate::pending::Write;
use crate::step::Step;
use crate::step::time_info;
use crate::support::id_map::IdSet;

/// The state of an agent that an operator has deactivated, so that no new tasks may run on it.
#[derive(Clone, Copy, PartialEq, Debug, Default)]
pub struct Deactivation {
    /// The drain configuration and state, or `None` if existing tasks may keep running.
    pub drain: Option<DrainInfo>,
    /// When this master learned of the deactivation or of the latest drain.
    pub since: TimeInfo,
}

impl Deactivation {
    /// Returns the drain configuration if a drain is in progress.
    #[must_use]
    pub fn draining(&self) -> Option<DrainConfig> {
        self.drain.filter(|drain| drain.state() == DrainState::Draining).map(|drain| drain.config)
    }
}

/// A deactivation change that is being written to the registry.
#[derive(Debug)]
pub(crate) enum DeactivationWrite {
    Deactivate(Deactivation),
    Reactivate,
}

/// The agents that are being drained.
#[derive(Debug, Default)]
pub(crate) struct Draining {
    agents: BTreeSet<AgentId>,
    /// The draining agents that may have changed since they were last checked.
    changed: BTreeSet<AgentId>,
}

impl Draining {
    /// Marks an agent as changed, if it is being drained.
    pub(crate) fn touch(&mut self, id: &AgentId) {
        if self.agents.contains(id) {
            self.changed.insert(id.clone());
        }
    }
}

impl Agent {
    /// Returns the drain configuration if a drain is in progress.
    pub(crate) fn draining(&self) -> Option<DrainConfig> {
        self.deactivation?.draining()
    }

    /// Returns when the agent's drain started, or when this master was elected if that is later.
    #[must_use]
    pub fn drain_start_time(&self) -> Option<TimeInfo> {
        self.deactivation.filter(|it| it.drain.is_some()).map(|it| it.since)
    }
}

impl Cluster {
    /// Returns the kill policy that the drain in progress imposes on a task, if any.
    pub(crate) fn drain_kill_policy(
        &self,
        agent: &Agent,
        framework: &FrameworkId,
        task: &TaskId,
    ) -> Option<KillPolicy> {
        agent.draining()?.kill_policy(self.task(framework, task).and_then(|task| task.info().kill_policy))
    }

    pub(crate) fn check_drain(config: &DrainConfig) -> Result<(), OperatorError> {
        match config.max_grace_period {
            Some(period) if period.nanoseconds < 0 => {
                Err(OperatorError::Invalid("'drain_agent.max_grace_period' must not be negative".to_owned()))
            }
            _ => Ok(()),
        }
    }

    /// Deactivates an agent, and also drains it if `config` is set.
    pub(crate) fn deactivate_agent(
        &mut self,
        request: RequestId,
        id: AgentId,
        config: Option<DrainConfig>,
        cx: &mut Step<'_>,
    ) {
        if !self.knows_agent(&id) {
            self.reply(request, Err(OperatorError::NotFound(format!("Agent '{id}' not found"))), cx);
            return;
        }
        let drain = config.map(|config| DrainInfo { state: DrainState::Draining as i32, config });
        let operation = Operation::DeactivateAgent { id: id.clone(), drain };
        let change = DeactivationWrite::Deactivate(Deactivation { drain, since: time_info(cx.now) });
        self.write(operation, Write::Deactivation { request, agent: id, change }, cx);
    }

    pub(crate) fn reactivate_agent(&mut self, request: RequestId, id: AgentId, cx: &mut Step<'_>) {
        if !self.knows_agent(&id) {
            self.reply(request, Err(OperatorError::NotFound(format!("Agent '{id}' not found"))), cx);
            return;
        }
        let write = Write::Deactivation { request, agent: id.clone(), change: DeactivationWrite::Reactivate };
        self.write(Operation::ReactivateAgent(id), write, cx);
    }

    pub(crate) fn deactivation_stored(
        &mut self,
        request: RequestId,
        id: &AgentId,
        change: DeactivationWrite,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        if let Err(error) = result {
            self.reply(request, Err(OperatorError::Conflict(error)), cx);
            return;
        }
        match change {
            DeactivationWrite::Deactivate(new) => {
                let known = self.state.deactivated_agents.entry(id.clone()).or_default();
                // A plain deactivation does not cancel a drain.
                *known = if new.drain.is_some() { new } else { *known };
                cx.info(format!("deactivated agent {id}: {}", describe(known)));
            }
            DeactivationWrite::Reactivate => {
                self.state.deactivated_agents.remove(id);
                cx.info(format!("reactivated agent {id}"));
            }
        }
        self.apply_deactivation(id, cx);
        self.reply(request, Ok(()), cx);
    }

    /// Applies the stored deactivation state to a registered agent.
    fn apply_deactivation(&mut self, id: &AgentId, cx: &mut Step<'_>) {
        let deactivation = self.state.deactivated_agents.get(id).copied();
        let Some(agent) = self.agent_mut(id) else { return };
        let was_offerable = agent.is_offerable();
        let loses_activity = agent.is_active() && deactivation.is_some();
        agent.deactivation = deactivation;
        self.follow_offerability(id, was_offerable, cx);
        if loses_activity {
            self.rescind_agent_inverse_offers(id, cx);
            self.abort_agent_acceptances(id, Reason::InvalidOffers, "Agent deactivated", cx);
        }
        self.track_vacating(id, &[]);
        self.update_drain_tracking(id);
        self.kill_tasks_if_draining(id, cx);
    }

    /// Starts or stops tracking an agent, depending on whether it is being drained.
    pub(crate) fn update_drain_tracking(&mut self, id: &AgentId) {
        let deactivation = self.state.deactivated_agents.get(id);
        if deactivation.is_some_and(|it| it.draining().is_some()) {
            self.draining.agents.insert(id.clone());
            self.draining.touch(id);
        } else {
            self.draining.agents.remove(id);
        }
    }

    /// Kills the tasks of an agent that is being drained.
    pub(crate) fn kill_tasks_if_draining(&mut self, id: &AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.state.agents.get(id).map(Arc::clone) else { return };
        let Some(config) = agent.draining() else { return };
        if let Some(to) = self.connected_agent(id).filter(|_| agent.capabilities.agent_draining) {
            cx.send(to, ToAgent::Drain(DrainSlaveMessage { config }));
        }
        for (framework, tasks) in agent.tasks.iter() {
            for task in tasks.keys() {
                if self.task(framework, task).is_none_or(|task| task.state().is_terminal()) {
                    continue;
                }
                // Record the kill so that it is resent when a disconnected agent reregisters.
                if let Some(agent) = self.agent_mut(id) {
                    agent.killed_tasks.add(framework.clone(), IdSet::of(task.clone()));
                }
                self.announce_kill(framework, task, cx);
                if let Some(to) = self.connected_agent(id).filter(|_| !agent.capabilities.agent_draining) {
                    let (framework_id, task_id) = (framework.clone(), task.clone());
                    let kill_policy = self.drain_kill_policy(&agent, framework, task);
                    cx.send(to, ToAgent::KillTask(KillTaskMessage { framework_id, task_id, kill_policy }));
                }
            }
        }
    }

    /// Advances the drains of the agents that have changed.
    pub(crate) fn advance_drains(&mut self, cx: &mut Step<'_>) {
        while let Some(id) = self.draining.changed.pop_first() {
            self.advance_drain(&id, cx);
        }
    }

    fn advance_drain(&mut self, id: &AgentId, cx: &mut Step<'_>) {
        let Some(agent) = self.agent(id).filter(|agent| agent.is_connected()) else { return };
        let Some(config) = agent.draining() else { return };
        // A task counts until its terminal update is acknowledged.
        if !(agent.tasks.is_empty() && agent.accepting.is_empty() && agent.operations.is_empty()) {
            return;
        }
        if !agent.executors.is_empty() {
            let to = agent.peer.connection;
            for (framework, executors) in &agent.executors {
                for executor in executors.keys() {
                    let (framework_id, executor_id) = (Some(framework.clone()), Some(executor.clone()));
                    let message = ShutdownExecutorMessage { framework_id, executor_id };
                    cx.send(to, ToAgent::ShutdownExecutor(message));
                }
            }
            return;
        }
        self.draining.agents.remove(id);
        if config.mark_gone() {
            self.mark_gone(None, id.clone(), cx);
        } else {
            self.write(Operation::MarkDrained(id.clone()), Write::Drained(id.clone()), cx);
        }
    }

    pub(crate) fn drained(&mut self, id: &AgentId, result: Result<(), String>, cx: &mut Step<'_>) {
        if let Err(error) = result {
            cx.warn(format!("failed to mark agent {id} drained: {error}"));
            return;
        }
        // An operator may have reactivated the agent in the meantime.
        let Some(known) = self.state.deactivated_agents.get_mut(id) else { return };
        if let Some(drain) = known.drain.as_mut().filter(|drain| drain.state() == DrainState::Draining) {
            drain.state = DrainState::Drained as i32;
            cx.info(format!("agent {id} is drained"));
            let deactivation = Some(*known);
            if let Some(agent) = self.agent_mut(id) {
                agent.deactivation = deactivation;
            }
        }
    }

    /// Removes the deactivation state of an agent that has left permanently.
    pub(crate) fn forget_deactivation(&mut self, id: &AgentId) {
        self.state.deactivated_agents.remove(id);
        self.draining.agents.remove(id);
    }

    /// Returns whether an agent is registered, recovered or unreachable.
    pub(crate) fn knows_agent(&self, id: &AgentId) -> bool {
        self.state.agents.contains_key(id)
            || self.state.recovered_agents.contains_key(id)
            || self.state.unreachable_agents.contains_key(id)
    }
}

fn describe(deactivation: &Deactivation) -> &'static str {
    match deactivation.drain {
        Some(_) => "draining its tasks",
        None => "its tasks keep running",
    }
}
