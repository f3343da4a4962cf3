//! The ACKNOWLEDGE call.

use mesos_api::internal::{StatusUpdate, StatusUpdateAcknowledgementMessage};
use mesos_api::v1::scheduler::call::Acknowledge;
use mesos_api::v1::{AgentId, FrameworkId, TaskId};

use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::effect::ToAgent;
use crate::step::Step;
use crate::support::wire::is_uuid;
use crate::tasks::task::{Delivery, Task};

impl Cluster {
    pub(crate) fn acknowledge(&mut self, id: &FrameworkId, acknowledge: Acknowledge, cx: &mut Step<'_>) {
        self.counters.messages_status_update_acknowledgement += 1;
        match self.forward_acknowledgement(id, acknowledge, cx) {
            true => self.counters.valid_status_update_acknowledgements += 1,
            false => self.counters.invalid_status_update_acknowledgements += 1,
        }
    }

    fn forward_acknowledgement(
        &mut self,
        id: &FrameworkId,
        acknowledge: Acknowledge,
        cx: &mut Step<'_>,
    ) -> bool {
        let Acknowledge { agent_id, task_id, uuid } = acknowledge;
        if !is_uuid(&uuid) {
            return false;
        }
        let own = self.task_mut(id, &task_id).filter(|task| *task.agent_id() == agent_id);
        let mut is_terminal_ack = false;
        if let Some(task) = own {
            if task.status_update_state().is_none() {
                // The acknowledgement was meant for another master. The agent will resend the update.
                return false;
            }
            if task.last_sent(&uuid) {
                task.delivery = Delivery::Acknowledged;
                is_terminal_ack = task.terminal_update_sent();
            }
        }
        // A disconnected agent gets its acknowledgement when it resends the update.
        let Some(to) = self.connected_agent(&agent_id) else { return false };
        if is_terminal_ack {
            self.complete_task(id, &task_id, cx);
        }
        send_acknowledgement(to, agent_id, id.clone(), task_id, uuid, cx);
        true
    }

    /// Acknowledges an update that the scheduler has already acknowledged, and returns whether it was such an
    /// update. This happens if the agent was disconnected or killed before it received the first
    /// acknowledgement.
    pub(crate) fn acknowledge_again(
        &mut self,
        agent: &AgentId,
        update: &StatusUpdate,
        uuid: &[u8],
        cx: &mut Step<'_>,
    ) -> bool {
        let (framework, id) = (&update.framework_id, &update.status.task_id);
        let acknowledged = |task: &Task| {
            task.agent_id() == agent && task.delivery == Delivery::Acknowledged && task.last_sent(uuid)
        };
        let known = self.task(framework, id).is_some_and(|task| acknowledged(task));
        let completed = || {
            let completed = self.framework(framework).and_then(|it| it.completed_tasks.get(id));
            completed.is_some_and(|task| acknowledged(task))
        };
        if !known && !completed() {
            return false;
        }
        // An agent that became unreachable before receiving the acknowledgement reports the completed task
        // again.
        let is_back = |task: &Task| {
            task.agent_id() == agent && task.state().is_terminal() && task.state() == update.status.state()
        };
        if known || self.task(framework, id).is_some_and(|task| is_back(task)) {
            // The latest state may be newer than the update's state.
            self.update_task(framework, id, update, cx);
            if update.status.state().is_terminal() {
                self.complete_task(framework, id, cx);
            }
        }
        if let Some(to) = self.connected_agent(agent) {
            send_acknowledgement(to, agent.clone(), framework.clone(), id.clone(), uuid.to_vec(), cx);
        }
        true
    }
}

pub(super) fn send_acknowledgement(
    to: ConnectionId,
    agent: AgentId,
    framework: FrameworkId,
    task: TaskId,
    uuid: Vec<u8>,
    cx: &mut Step<'_>,
) {
    let message =
        StatusUpdateAcknowledgementMessage { slave_id: agent, framework_id: framework, task_id: task, uuid };
    cx.send(to, ToAgent::Acknowledge(message));
}
