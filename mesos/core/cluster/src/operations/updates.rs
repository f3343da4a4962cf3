//! Status updates for operations that agents apply themselves.

use std::sync::Arc;

use mesos_api::internal::UpdateOperationStatusMessage;
use mesos_api::v1::{self, AgentId, FrameworkId, OperationStatus};
use mesos_resources::is_operation_terminal;

use crate::agents::removal::Departure;
use crate::cluster::Cluster;
use crate::connection::ConnectionId;
use crate::step::Step;

/// The maximum number of statuses kept per operation.
const STATUSES_MAX: usize = 16;

/// Records a status so that its acknowledgement can be matched.
fn record_status(statuses: &mut Vec<OperationStatus>, status: &OperationStatus) {
    if statuses.contains(status) {
        return;
    }
    if statuses.len() >= STATUSES_MAX {
        statuses.remove(0);
    }
    statuses.push(status.clone());
}

impl Cluster {
    pub(crate) fn operation_update(
        &mut self,
        from: ConnectionId,
        mut message: UpdateOperationStatusMessage,
        cx: &mut Step<'_>,
    ) {
        let uuid = &message.operation_uuid.value;
        let Some(id) = self.sender(from, message.slave_id.as_ref()) else {
            cx.warn(format!("ignoring status of operation {} from {from}", message.operation_uuid));
            return;
        };
        self.unconfirmed_destroys.operation_confirmed(&id, uuid);
        let known = self.agent_mut(&id).and_then(|agent| agent.operations.get_mut(uuid));
        let Some(operation) = known.map(Arc::make_mut) else {
            cx.warn(format!("ignoring status of unknown operation {} of agent {id}", message.operation_uuid));
            // Either a previous master reconciled the operation or an acknowledgement was lost, so no one
            // else will acknowledge it. An agent that supports feedback reports all other operations before
            // sending their statuses.
            let gives_feedback = self.agent(&id).is_some_and(|it| it.capabilities.agent_operation_feedback);
            if let Some(status_uuid) =
                message.status.uuid.filter(|_| gives_feedback || message.framework_id.is_none())
            {
                let unknown = v1::Operation { uuid: message.operation_uuid, ..v1::Operation::default() };
                self.acknowledge_to_agent(&id, &unknown, status_uuid, cx);
            }
            return;
        };
        let latest = message.latest_status.as_ref().unwrap_or(&message.status);
        let was_terminal = is_operation_terminal(operation.latest_status.state());
        if was_terminal
            && is_operation_terminal(message.status.state())
            && message.status.state != operation.latest_status.state
        {
            // The master reconciled the operation after the agent had forgotten it. The first terminal status
            // wins.
            let first =
                OperationStatus { uuid: message.status.uuid.take(), ..operation.latest_status.clone() };
            message.status = first;
        } else if !was_terminal {
            operation.latest_status = latest.clone();
        }
        record_status(&mut operation.statuses, &message.status);
        let terminal = (is_operation_terminal(operation.latest_status.state()) && !was_terminal)
            .then(|| operation.clone());
        if let Some(terminal) = terminal {
            self.count_terminal_operation(terminal.info.r#type(), terminal.latest_status.state());
            self.complete_storage_operation(&id, &terminal, false, cx);
        }
        self.forward_operation_status(&id, uuid, &message.status, cx);
        // Mesos 1.5 agents send the terminal status of an operation on their own resources once and expect no
        // acknowledgement.
        if message.status.uuid.is_none() && is_operation_terminal(message.status.state()) {
            self.forget_operation(&id, uuid, cx);
        }
    }

    /// Stops tracking an operation. Reservations and persistent volumes were applied speculatively, so they
    /// need no further accounting. If one failed, the agent reports its actual resources
    /// ([`update_agent`](Self::update_agent)).
    pub(crate) fn forget_operation(&mut self, id: &AgentId, uuid: &Vec<u8>, cx: &mut Step<'_>) {
        let Some(agent) = self.agent_mut(id) else { return };
        let Some(operation) = agent.operations.remove(uuid) else { return };
        self.release_storage(id, &operation, cx);
        let Some(owner) = &operation.framework_id else { return };
        if let Some(framework) = self.framework_mut(owner) {
            framework.operations.remove(uuid);
            if let Some(name) = &operation.info.id
                && framework.operation_ids.get(name) == Some(uuid)
            {
                framework.operation_ids.remove(name);
            }
        } else if let Some(awaited) = self.awaited_operations.get_mut(owner) {
            awaited.remove(uuid);
            if awaited.is_empty() {
                self.awaited_operations.remove(owner);
            }
        }
    }

    /// Stops tracking the operations of an agent that is leaving the cluster.
    pub(crate) fn forget_agent_operations(&mut self, id: &AgentId, departure: Departure, cx: &mut Step<'_>) {
        let Some(agent) = self.agent(id) else { return };
        for (uuid, operation) in agent.operations.clone() {
            self.report_agent_departure(&operation, departure, cx);
            self.forget_operation(id, &uuid, cx);
        }
    }

    /// Orphans the operations of a removed framework, which keep running on their agents.
    pub(crate) fn forget_framework_operations(&mut self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(framework) = self.framework_mut(id) else { return };
        framework.operation_ids.clear();
        for (uuid, agent) in std::mem::take(&mut framework.operations) {
            let Some(operation) = self.agent(&agent).and_then(|agent| agent.operations.get(&uuid)).cloned()
            else {
                continue;
            };
            self.release_storage(&agent, &operation, cx);
            // The converted resources will not be allocated to any framework.
            let orphan = v1::Operation { framework_id: None, ..(*operation).clone() };
            let latest = orphan.latest_status.clone();
            if let Some(entry) = self.agent_mut(&agent) {
                entry.operations.insert(uuid.clone(), Arc::new(orphan));
            }
            if is_operation_terminal(latest.state()) {
                // The operation was waiting for the framework's acknowledgement.
                self.forward_operation_status(&agent, &uuid, &latest, cx);
            }
        }
    }

    /// Attaches to a newly added framework the operations that agents reported before it was known.
    pub(crate) fn attach_awaited_operations(&mut self, id: &FrameworkId) {
        for (uuid, agent) in self.awaited_operations.remove(id).unwrap_or_default() {
            let Some(operation) = self.agent(&agent).and_then(|agent| agent.operations.get(&uuid)).cloned()
            else {
                continue;
            };
            if let Some(framework) = self.framework_mut(id) {
                framework.track_operation(uuid, agent.clone(), &operation.info);
            }
            if !is_operation_terminal(operation.latest_status.state()) {
                let used = crate::operations::storage::used_by(&operation.info);
                self.charge_framework(id, &agent, &used);
            }
        }
    }
}
