//! Task reconciliation (the RECONCILE call).

use std::ops::Bound;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::internal::StatusUpdate;
use mesos_api::v1::scheduler::call::reconcile;
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{AgentId, FrameworkId, TaskId, TaskInfo, TaskState};
use stout::Time;

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::frameworks::event::SchedulerEvent;
use crate::frameworks::framework::Framework;
use crate::input::{Reconciliation, RemainingTasks, Timer};
use crate::snapshot::Snapshot;
use crate::step::Step;
use crate::tasks::status::{MasterUpdate, unreachable_since, with_details};
use crate::tasks::task::Task;

const LATEST: &str = "Reconciliation: Latest task state";

/// The master's knowledge of a task that is being reconciled. The first matching variant applies.
#[derive(Debug)]
enum TaskLookup<'a> {
    /// The task is awaiting authorization.
    Pending(&'a TaskInfo),
    /// The task is on an agent.
    Present(&'a Task),
    /// The agent is registered but does not have the task.
    Gone(&'a AgentId),
    /// Recovered agents have yet to reregister, so no update is sent.
    Undecided,
    /// The agent is unreachable.
    Unreachable(&'a AgentId, Time),
    /// The agent was marked gone.
    GoneByOperator(&'a AgentId),
    /// Neither the task nor its agent is known.
    Unknown(Option<&'a AgentId>),
}

fn lookup<'a>(
    state: &'a Snapshot,
    framework: &'a Framework,
    task: &TaskId,
    agent: Option<&'a AgentId>,
) -> TaskLookup<'a> {
    if let Some(pending) = framework.pending_tasks.get(task) {
        return TaskLookup::Pending(pending);
    }
    if let Some(task) = framework.tasks.get(task) {
        return TaskLookup::Present(task);
    }
    let Some(id) = agent else {
        return if state.recovered_agents.is_empty() {
            TaskLookup::Unknown(None)
        } else {
            TaskLookup::Undecided
        };
    };
    if state.agents.contains_key(id) {
        TaskLookup::Gone(id)
    } else if state.recovered_agents.contains_key(id) {
        TaskLookup::Undecided
    } else if let Some(since) = state.unreachable_agents.get(id) {
        TaskLookup::Unreachable(id, *since)
    } else if state.gone_agents.contains_key(id) {
        TaskLookup::GoneByOperator(id)
    } else {
        TaskLookup::Unknown(Some(id))
    }
}

/// The number of tasks reconciled per batch.
const BATCH_SIZE: usize = 1000;

/// The delay between batches, which lets other inputs be processed and the scheduler catch up.
const BATCH_INTERVAL: Duration = Duration::from_millis(10);

impl Cluster {
    /// Starts explicit reconciliation of the given tasks, or implicit reconciliation of all tasks if none are
    /// given.
    pub(crate) fn reconcile(&mut self, id: &FrameworkId, requested: Vec<reconcile::Task>, cx: &mut Step<'_>) {
        self.counters.messages_reconcile_tasks += 1;
        let Some(framework) = self.state.frameworks.get(id).map(Arc::clone) else { return };
        let Some(connection) = framework.connection() else { return };
        let remaining = if requested.is_empty() {
            for pending in framework.pending_tasks.values() {
                send_update(connection, pending_update(&framework, pending, cx), cx);
            }
            RemainingTasks::After(None)
        } else {
            RemainingTasks::Named(requested.into())
        };
        self.reconcile_batch(Reconciliation { framework: id.clone(), connection, remaining }, cx);
    }

    /// Reconciles the next batch of tasks and schedules the remainder.
    pub(crate) fn reconcile_batch(&mut self, reconciliation: Reconciliation, cx: &mut Step<'_>) {
        let Reconciliation { framework: id, connection, remaining } = reconciliation;
        let Some(framework) = self.state.frameworks.get(&id).map(Arc::clone) else { return };
        if framework.connection() != Some(connection) {
            return;
        }
        let remaining = match remaining {
            RemainingTasks::Named(mut requested) => {
                for task in requested.drain(..requested.len().min(BATCH_SIZE)) {
                    let lookup = lookup(&self.state, &framework, &task.task_id, task.agent_id.as_ref());
                    if let Some(update) =
                        reconciliation_update(&self.state, &framework, &task.task_id, lookup, cx)
                    {
                        send_update(connection, update, cx);
                    }
                }
                (!requested.is_empty()).then_some(RemainingTasks::Named(requested))
            }
            RemainingTasks::After(last) => {
                let from = last.map_or(Bound::Unbounded, Bound::Excluded);
                let mut tasks = framework.tasks.iter_from(from);
                let mut last = None;
                for (task_id, task) in tasks.by_ref().take(BATCH_SIZE) {
                    send_update(connection, latest_update(&self.state, task, cx), cx);
                    last = Some(task_id.clone());
                }
                tasks.next().map(|_| RemainingTasks::After(last))
            }
        };
        if let Some(remaining) = remaining {
            let rest = Reconciliation { framework: id, connection, remaining };
            cx.after(BATCH_INTERVAL, Timer::Reconcile(rest));
        }
    }
}

fn send_update(to: ConnectionId, update: StatusUpdate, cx: &mut Step<'_>) {
    cx.notify(Some(to), SchedulerEvent::Update { update: Box::new(update), agent_pid: None });
}

fn pending_update(framework: &Framework, task: &TaskInfo, cx: &Step<'_>) -> StatusUpdate {
    MasterUpdate {
        framework: &framework.id,
        agent: Some(&task.agent_id),
        task: &task.task_id,
        executor: None,
        state: TaskState::TaskStaging,
        reason: Reason::Reconciliation,
        message: LATEST,
    }
    .update(cx)
}

pub(super) fn latest_update(snapshot: &Snapshot, task: &Task, cx: &Step<'_>) -> StatusUpdate {
    let mut update = with_details(task, task.reported_state(), Reason::Reconciliation, LATEST, cx);
    snapshot.label_pending_kill(task, &mut update.status);
    update
}

fn reconciliation_update(
    snapshot: &Snapshot,
    framework: &Framework,
    task: &TaskId,
    lookup: TaskLookup<'_>,
    cx: &Step<'_>,
) -> Option<StatusUpdate> {
    let (agent, state, message, since) = match lookup {
        TaskLookup::Pending(pending) => return Some(pending_update(framework, pending, cx)),
        TaskLookup::Present(task) => return Some(latest_update(snapshot, task, cx)),
        TaskLookup::Undecided => return None,
        TaskLookup::Gone(agent) => (Some(agent), TaskState::TaskGone, "Task is unknown to the agent", None),
        TaskLookup::Unreachable(agent, since) => {
            (Some(agent), TaskState::TaskUnreachable, "Task is unreachable", Some(since))
        }
        TaskLookup::GoneByOperator(agent) => {
            (Some(agent), TaskState::TaskGoneByOperator, "Task is gone", None)
        }
        TaskLookup::Unknown(agent) => (agent, TaskState::TaskUnknown, "Task is unknown", None),
    };
    // Frameworks that are not partition-aware receive TASK_LOST for all of these states.
    let state = if framework.capabilities.partition_aware { state } else { TaskState::TaskLost };
    let mut update = MasterUpdate {
        framework: &framework.id,
        agent,
        task,
        executor: None,
        state,
        reason: Reason::Reconciliation,
        message: &format!("Reconciliation: {message}"),
    }
    .update(cx);
    if let Some(since) = since {
        unreachable_since(&mut update, since);
    }
    Some(update)
}
