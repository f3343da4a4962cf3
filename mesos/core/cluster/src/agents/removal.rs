//! Removal of agents from the cluster state.

use std::sync::Arc;

use mesos_allocation::Input as Allocate;
use mesos_api::internal::UnregisterSlaveMessage;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, FrameworkId, TaskId, TaskState};
use mesos_registry::Operation;
use stout::Time;

use crate::agents::transition::Transition;
use crate::agents::unreachable::UnreachableCause;
use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::effect::Effect;
use crate::frameworks::event::SchedulerEvent;
use crate::operator::observation::Observation;
use crate::pending::Write;
use crate::step::Step;
use crate::support::id_map::{IdMap, IdSet};
use crate::tasks::status;
use crate::tasks::task::Task;

/// The way in which an agent leaves the cluster.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Departure {
    /// The agent is unreachable and may reregister with its tasks.
    Unreachable { since: Time },
    /// An operator marked the agent as permanently gone.
    Gone,
    /// The agent was removed.
    Removed,
}

/// The reason for removing an agent.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum RemovalReason {
    /// The agent unregistered.
    Unregistered,
    /// Another agent registered at the same address.
    Registered,
    /// The agent's machine is going down for maintenance.
    MachineDown,
}

/// The tasks that an agent had when it became unreachable.
#[derive(Debug)]
pub(crate) struct UnreachableTasks {
    tasks: IdMap<FrameworkId, IdSet<TaskId>>,
    /// Copies of the tasks that were still staging, as they were at that time.
    pub(crate) launching: Vec<Arc<Task>>,
}

/// The outcome for a task whose agent leaves the cluster.
struct TaskOutcome {
    state: TaskState,
    reason: Reason,
    /// Whether the task is moved to the framework's unreachable tasks.
    is_unreachable: bool,
}

fn task_outcome(departure: Departure, partition_aware: bool) -> TaskOutcome {
    let (state, reason) = match (departure, partition_aware) {
        (Departure::Unreachable { .. }, true) => (TaskState::TaskUnreachable, Reason::AgentRemoved),
        (Departure::Gone, true) => (TaskState::TaskGoneByOperator, Reason::AgentRemovedByOperator),
        _ => (TaskState::TaskLost, Reason::AgentRemoved),
    };
    TaskOutcome { state, reason, is_unreachable: matches!(departure, Departure::Unreachable { .. }) }
}

impl Cluster {
    pub(crate) fn unregister_agent(
        &mut self,
        from: ConnectionId,
        message: &UnregisterSlaveMessage,
        cx: &mut Step<'_>,
    ) {
        self.counters.messages_unregister_slave += 1;
        let Some(id) = self.sender(from, Some(&message.slave_id)) else {
            cx.warn(format!("ignoring unregistration of agent {} from {from}", message.slave_id));
            return;
        };
        self.remove_agent(&id, "the agent unregistered", RemovalReason::Unregistered, cx);
    }

    /// Removes an agent from the registry and then from the cluster state.
    pub(crate) fn remove_agent(
        &mut self,
        id: &AgentId,
        cause: &str,
        reason: RemovalReason,
        cx: &mut Step<'_>,
    ) {
        match self.transitions.get(id) {
            // A reregistration in progress will detect the removal.
            None | Some(Transition::Reregistering) => {}
            Some(Transition::MarkingUnreachable | Transition::MarkingGone | Transition::Removing) => return,
        }
        cx.info(format!("removing agent {id}: {cause}"));
        self.transitions.insert(id.clone(), Transition::Removing);
        let write = Write::Remove { agent: id.clone(), cause: cause.to_owned(), reason };
        self.write(Operation::RemoveAgent(id.clone()), write, cx);
    }

    pub(crate) fn removed(
        &mut self,
        id: &AgentId,
        cause: &str,
        reason: RemovalReason,
        result: Result<(), String>,
        cx: &mut Step<'_>,
    ) {
        self.end_transition(id, Transition::Removing);
        if let Err(error) = result {
            cx.warn(format!("failed to remove agent {id}: {error}"));
            return;
        }
        self.counters.slave_removals += 1;
        match reason {
            RemovalReason::Unregistered => self.counters.slave_removals_reason_unregistered += 1,
            RemovalReason::Registered => self.counters.slave_removals_reason_registered += 1,
            RemovalReason::MachineDown => {}
        }
        self.forget_deactivation(id);
        let Some(agent) = self.agent(id) else { return };
        let message = format!("Agent {} removed: {cause}", agent.info.hostname);
        self.drop_agent(id, Departure::Removed, &message, cx);
        cx.observe(Observation::AgentRemoved(id.clone()));
    }

    /// Removes an agent from the cluster state. Its tasks become terminal or unreachable, its executors and
    /// offers are removed, and all frameworks are notified.
    pub(crate) fn drop_agent(
        &mut self,
        id: &AgentId,
        departure: Departure,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let Some(agent) = self.state.agents.get(id).map(Arc::clone) else { return };
        if matches!(departure, Departure::Unreachable { .. }) && !agent.tasks.is_empty() {
            let frameworks = agent.tasks.iter().filter_map(|(id, tasks)| Some((self.framework(id)?, tasks)));
            let all = frameworks.flat_map(|(it, tasks)| tasks.keys().filter_map(|id| it.tasks.get(id)));
            let launching = all.filter(|task| task.state() == TaskState::TaskStaging).cloned().collect();
            self.unreachable_tasks_by_agent
                .insert(id.clone(), UnreachableTasks { tasks: agent.tasks.clone(), launching });
        }
        // Remove the agent first, so that the resources recovered below are not offered again.
        cx.allocate(Allocate::RemoveAgent(id.clone()));
        for (framework, tasks) in agent.tasks.iter() {
            for task in tasks.keys() {
                self.transition_departing_task(framework, task, departure, message, cx);
            }
        }
        for (framework, executors) in &agent.executors {
            for executor in executors.keys() {
                self.remove_executor(framework, id, executor, cx);
            }
        }
        self.rescind_agent_offers(id, cx);
        self.rescind_agent_inverse_offers(id, cx);
        self.abort_agent_acceptances(id, Reason::AgentRemoved, "Agent removed", cx);
        self.forget_agent_operations(id, departure, cx);
        for cause in [UnreachableCause::Pings, UnreachableCause::Disconnected] {
            if self.removals.cancel(id, cause) {
                self.counters.slave_unreachable_canceled += 1;
            }
        }
        match departure {
            Departure::Unreachable { .. } => self.expire_destroys(id, cx.now),
            _ => self.unconfirmed_destroys.forget(id),
        }
        self.volume_admissions.remove(id);
        self.state.agents.remove(id);
        self.claims.remove(id);
        let connection = agent.peer.connection;
        if self.agent_connections.get(&connection) == Some(id) {
            self.agent_connections.remove(&connection);
        }
        self.leave_machine(&agent);
        cx.push(Effect::ForgetAgent { agent: id.clone(), connection });
        self.broadcast_agent_lost(id, cx);
    }

    fn transition_departing_task(
        &mut self,
        id: &FrameworkId,
        task: &TaskId,
        departure: Departure,
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let Some(framework) = self.framework(id) else { return };
        let Some(entry) = framework.tasks.get(task) else { return };
        let outcome = task_outcome(departure, framework.capabilities.partition_aware);
        let mut update = status::for_task(entry, outcome.state, outcome.reason, message, cx);
        if let Departure::Unreachable { since } = departure {
            status::unreachable_since(&mut update, since);
        }
        let reported = entry.terminal_update_sent();
        self.update_task(id, task, &update, cx);
        match outcome.is_unreachable {
            true => self.move_task_to_unreachable(id, task, cx),
            false => self.complete_task(id, task, cx),
        }
        if !reported {
            self.forward(id, update, None, cx);
        }
    }

    /// Completes the remaining unreachable tasks of an agent that was marked gone or reregistered without
    /// them. `end` is the state and reason sent to partition-aware frameworks.
    pub(crate) fn complete_unreachable_tasks(
        &mut self,
        agent: &AgentId,
        end: (TaskState, Reason),
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let Some(saved) = self.unreachable_tasks_by_agent.remove(agent) else { return };
        let frameworks = saved.tasks.iter().filter_map(|(id, tasks)| Some((self.framework(id)?, tasks)));
        let all =
            frameworks.flat_map(|(it, tasks)| tasks.keys().filter_map(|id| it.unreachable_tasks.get(id)));
        let tasks: Vec<_> = all.filter(|task| task.agent_id() == agent).cloned().collect();
        for mut task in tasks {
            // A scheduler that already received TASK_LOST or the task's own terminal update needs no further
            // update.
            let last = task.info().statuses.last().map(|status| status.state());
            if last == Some(TaskState::TaskUnreachable) && !task.terminal_update_sent() {
                self.send_terminal_update(&mut task, end, message, cx);
            }
            if let Some(framework) = self.framework_mut(task.framework_id()) {
                framework.unreachable_tasks.remove(task.id());
                framework.completed_tasks.push(task.id().clone(), task);
            }
        }
    }

    fn send_terminal_update(
        &mut self,
        task: &mut Arc<Task>,
        end: (TaskState, Reason),
        message: &str,
        cx: &mut Step<'_>,
    ) {
        let Some(framework) = self.framework(task.framework_id()) else { return };
        let (state, reason) = match framework.capabilities.partition_aware {
            true => end,
            false => (TaskState::TaskLost, Reason::AgentRemoved),
        };
        let update = status::for_task(task, state, reason, message, cx);
        let entry = Arc::make_mut(task);
        entry.record(update.status.clone());
        if !entry.state().is_terminal() {
            entry.info_mut().set_state(state);
            cx.observe(Observation::TaskUpdated {
                task: Arc::clone(task),
                framework: Arc::clone(&framework.info),
                status: Box::new(update.status.clone()),
                state,
            });
            self.counters.count_terminal_state(task.framework_id(), state);
            self.counters.count_terminal_reason(state, update.status.source(), reason);
        }
        self.forward(task.framework_id(), update, None, cx);
    }

    fn leave_machine(&mut self, agent: &crate::agents::agent::Agent) {
        let Some(machine) = self.state.machines.get_mut(&agent.machine) else { return };
        let machine = Arc::make_mut(machine);
        machine.agents.remove(&agent.id);
        if machine.agents.is_empty() && machine.info.mode.is_none() && machine.info.unavailability.is_none() {
            self.state.machines.remove(&agent.machine);
        }
    }

    /// Notifies every connected framework, since any of them may be waiting for a response from the agent.
    pub(crate) fn broadcast_agent_lost(&self, id: &AgentId, cx: &mut Step<'_>) {
        for framework in self.state.frameworks.values() {
            cx.notify(framework.connection(), SchedulerEvent::AgentLost(id.clone()));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn task_outcome_depends_on_departure_and_partition_awareness() {
        use TaskState::{TaskGoneByOperator, TaskLost, TaskUnreachable};
        let unreachable = Departure::Unreachable { since: Time::EPOCH };
        for (departure, aware, state, reason, is_unreachable) in [
            (unreachable, true, TaskUnreachable, Reason::AgentRemoved, true),
            (unreachable, false, TaskLost, Reason::AgentRemoved, true),
            (Departure::Gone, true, TaskGoneByOperator, Reason::AgentRemovedByOperator, false),
            (Departure::Gone, false, TaskLost, Reason::AgentRemoved, false),
            (Departure::Removed, true, TaskLost, Reason::AgentRemoved, false),
            (Departure::Removed, false, TaskLost, Reason::AgentRemoved, false),
        ] {
            let outcome = task_outcome(departure, aware);
            assert_eq!(
                (outcome.state, outcome.reason, outcome.is_unreachable),
                (state, reason, is_unreachable),
                "{departure:?} {aware}"
            );
        }
    }
}
