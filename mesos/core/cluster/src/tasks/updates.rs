//! Task status updates from agents and from the master.

use std::sync::Arc;
use std::time::Duration;

use mesos_api::internal::{StatusUpdate, StatusUpdateMessage};
use mesos_api::v1::task_status::Reason;
use mesos_api::v1::{FrameworkId, TaskId, TaskState};
use stout::Time;

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::frameworks::event::SchedulerEvent;
use crate::operator::observation::Observation;
use crate::step::Step;
use crate::support::wire::is_uuid;
use crate::tasks::task::{Delivery, is_removable};

/// A duplicate update within this window is not a retry, because agents wait ten seconds before retrying.
const RESEND_WINDOW: Duration = Duration::from_secs(8);

impl Cluster {
    pub(crate) fn status_update(
        &mut self,
        from: ConnectionId,
        message: StatusUpdateMessage,
        cx: &mut Step<'_>,
    ) {
        self.counters.messages_status_update += 1;
        match self.handle_status_update(from, message, cx) {
            Ok(()) => self.counters.valid_status_updates += 1,
            Err(error) => {
                self.counters.invalid_status_updates += 1;
                cx.warn(error);
            }
        }
    }

    fn handle_status_update(
        &mut self,
        from: ConnectionId,
        message: StatusUpdateMessage,
        cx: &mut Step<'_>,
    ) -> Result<(), String> {
        let StatusUpdateMessage { mut update, pid } = message;
        let what = || format!("status update for task '{}'", update.status.task_id);
        let Some(agent) = self.sender(from, update.slave_id.as_ref()) else {
            return Err(format!(
                "ignoring {} from {from}: the sender is not the agent named in the update",
                what()
            ));
        };
        let Some(uuid) = update.uuid.clone().filter(|uuid| is_uuid(uuid)) else {
            return Err(format!("ignoring {} from agent {agent}: UUID is missing or invalid", what()));
        };
        let latest = update.latest_state.is_some().then(|| update.latest_state());
        for state in [Some(update.status.state()), latest].into_iter().flatten() {
            // Only the master may use these states.
            if matches!(state, TaskState::TaskUnknown | TaskState::TaskUnreachable) {
                return Err(format!(
                    "ignoring {} from agent {agent}: invalid state {}",
                    what(),
                    state.as_str_name()
                ));
            }
        }
        self.unconfirmed_destroys.task_confirmed(&agent, &update.framework_id, &update.status.task_id);
        if self.absorb_update_of_duplicate(&agent, &update, &uuid, cx)
            || self.acknowledge_again(&agent, &update, &uuid, cx)
        {
            return Ok(());
        }
        let again = self.was_recently_sent(&update, &uuid, cx);
        update.status.uuid = Some(uuid);
        if self.agent(&agent).is_some_and(|agent| agent.draining().is_some()) {
            update.status.attribute_kill_to_drain();
        }
        let framework = update.framework_id.clone();
        let task = update.status.task_id.clone();
        if !self.operator_kills.is_empty()
            && let Some(principal) = self.operator_kills.get(&(framework.clone(), task.clone()))
        {
            update.status.attribute_kill_to_operator(principal);
        }
        let own = self.task(&framework, &task).is_some_and(|task| *task.agent_id() == agent);
        let agent_pid = pid.or_else(|| self.agent(&agent).map(|agent| agent.peer.pid.clone()));
        let reached = self.connected_framework(&framework);
        if own && reached.is_some() && !again {
            self.record_sent_update(&framework, &task, &update, cx.now);
        }
        if !(own && again) {
            let event = SchedulerEvent::Update { update: Box::new(update.clone()), agent_pid };
            cx.notify(reached, event);
        }
        if own {
            self.update_task(&framework, &task, &update, cx);
        }
        match (reached, own) {
            (Some(_), true) => Ok(()),
            (None, _) => Err(format!(
                "cannot forward status update for task '{task}': framework {framework} is not connected"
            )),
            (Some(_), false) => {
                Err(format!("received status update for unknown task '{task}' from agent {agent}"))
            }
        }
    }

    /// Returns whether this update was sent on the scheduler's current connection too recently to be a retry.
    /// An agent resends its in-flight updates whenever it receives a framework update.
    fn was_recently_sent(&self, update: &StatusUpdate, uuid: &[u8], cx: &Step<'_>) -> bool {
        let Some(framework) = self.framework(&update.framework_id) else { return false };
        let Some(task) = framework.task(&update.status.task_id) else { return false };
        let Delivery::Sent(at) = task.delivery else { return false };
        task.last_sent(uuid) && at > framework.reregistered_time && cx.now - at < RESEND_WINDOW
    }

    /// Records the update that is about to be sent to the scheduler.
    fn record_sent_update(
        &mut self,
        framework: &FrameworkId,
        task: &TaskId,
        update: &StatusUpdate,
        now: Time,
    ) {
        if let Some(task) = self.task_mut(framework, task)
            && update.uuid.is_some()
        {
            let info = task.info_mut();
            info.status_update_state = Some(update.status.state);
            info.status_update_uuid = update.status.uuid.clone();
            task.delivery = Delivery::Sent(now);
        }
    }

    /// Sends a master-generated update to the framework's scheduler, if it is connected.
    pub(crate) fn forward(
        &self,
        framework: &FrameworkId,
        update: StatusUpdate,
        agent_pid: Option<String>,
        cx: &mut Step<'_>,
    ) {
        let event = SchedulerEvent::Update { update: Box::new(update), agent_pid };
        cx.notify(self.connected_framework(framework), event);
    }

    /// Applies an update to a task. The latest state determines whether its resources are freed, and the
    /// status is recorded.
    pub(crate) fn update_task(
        &mut self,
        framework: &FrameworkId,
        id: &TaskId,
        update: &StatusUpdate,
        cx: &mut Step<'_>,
    ) {
        let Some(task) = self.task(framework, id) else { return };
        let status = &update.status;
        let before = task.state();
        let latest = if update.latest_state.is_some() { update.latest_state() } else { status.state() };
        let after = if before.is_terminal() { before } else { latest };
        self.set_task_state(framework, id, after, cx);
        if let Some(task) = self.task_mut(framework, id) {
            task.record(status.clone());
        }
        let about_checks = status.reason.is_some()
            && matches!(
                status.reason(),
                Reason::TaskCheckStatusUpdated | Reason::TaskHealthCheckStatusUpdated
            );
        if before != after || about_checks {
            self.observe_task(framework, id, update, after, cx);
        }
        if !is_removable(before) && is_removable(after) {
            // A short task can finish while an earlier update is unacknowledged, in which case only
            // `latest_state` is terminal.
            self.counters.count_terminal_state(framework, after);
            if status.reason.is_some() && status.state() == after {
                self.counters.count_terminal_reason(status.state(), status.source(), status.reason());
            }
        }
    }

    fn observe_task(
        &self,
        framework: &FrameworkId,
        id: &TaskId,
        update: &StatusUpdate,
        state: TaskState,
        cx: &mut Step<'_>,
    ) {
        let Some(framework) = self.framework(framework) else { return };
        if let Some(task) = framework.tasks.get(id) {
            cx.observe(Observation::TaskUpdated {
                task: Arc::clone(task),
                framework: Arc::clone(&framework.info),
                status: Box::new(update.status.clone()),
                state,
            });
        }
    }
}
