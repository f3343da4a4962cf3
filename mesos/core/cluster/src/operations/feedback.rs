//! Operation feedback: status updates, acknowledgements and reconciliation for operations with a
//! framework-assigned ID.

use mesos_api::internal::{AcknowledgeOperationStatusMessage, UpdateOperationStatusMessage};
use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::Type;
use mesos_api::v1::scheduler::call::{AcknowledgeOperationStatus, reconcile_operations};
use mesos_api::v1::{self, AgentId, FrameworkId, OperationId, OperationState, OperationStatus, Uuid};
use mesos_resources::{is_operation_terminal, operation_provider_id};

use crate::agents::agent::Agent;
use crate::agents::removal::Departure;
use crate::cluster::Cluster;
use crate::connection::SchedulerPeer;
use crate::effect::ToAgent;
use crate::frameworks::event::SchedulerEvent;
use crate::frameworks::framework::Framework;
use crate::offers::encoding::adapt_resources;
use crate::snapshot::Snapshot;
use crate::step::Step;
use crate::validation;

/// The maximum number of operations per framework whose terminal status has not been acknowledged.
const UNACKNOWLEDGED_MAX: usize = 10_000;

/// An operation's type and ID.
#[derive(Clone, PartialEq, Debug)]
pub(crate) struct OperationRef {
    r#type: Type,
    id: Option<OperationId>,
}

impl OperationRef {
    pub(crate) fn of(operation: &Operation) -> Self {
        Self { r#type: operation.r#type(), id: operation.id.clone() }
    }
}

/// The party that acknowledges an operation's status updates.
enum Acknowledger {
    Framework(FrameworkId),
    /// A framework that has not subscribed since the failover.
    Awaited,
    /// No framework requested feedback, so the master acknowledges the updates itself.
    Master,
}

/// Checks that an operation's ID, if set, is valid and that feedback can be delivered to the framework.
pub(crate) fn check_id(framework: &Framework, agent: &Agent, operation: &Operation) -> Result<(), String> {
    let Some(id) = &operation.id else { return Ok(()) };
    validation::id::id(&id.value).map_err(|error| format!("Invalid operation ID: {error}"))?;
    if matches!(framework.state.last_peer(), Some(SchedulerPeer::Pid { .. })) {
        return Err(
            "The `id` field was set on this operation, but operation feedback requires the v1 scheduler API"
                .to_owned(),
        );
    }
    if framework.operation_ids.contains_key(id) {
        return Err(format!("Operation ID '{id}' is already used by an operation in progress"));
    }
    if framework.operation_ids.len() >= UNACKNOWLEDGED_MAX {
        return Err(format!("Too many unacknowledged operations (the limit is {UNACKNOWLEDGED_MAX})"));
    }
    let provider = operation_provider_id(operation).map_err(|error| error.to_string())?;
    let supports_feedback = agent.capabilities.resource_provider
        && (provider.is_some() || agent.capabilities.agent_operation_feedback);
    match supports_feedback {
        true => Ok(()),
        false => Err(format!(
            "The `id` field was set on this operation, but agent {} does not support operation feedback",
            agent.id
        )),
    }
}

/// Fills in a status with the IDs that the operation's framework expects.
fn with_operation_ids(operation: &v1::Operation, status: &OperationStatus) -> OperationStatus {
    let provider = operation_provider_id(&operation.info).ok().flatten();
    OperationStatus {
        operation_id: operation.info.id.clone(),
        agent_id: operation.agent_id.clone(),
        resource_provider_id: provider.map(Into::into),
        ..status.clone()
    }
}

impl Cluster {
    /// Drops an operation. If it has an ID, its framework receives a single status update.
    pub(crate) fn drop_operation(
        &mut self,
        id: &FrameworkId,
        operation: &OperationRef,
        state: OperationState,
        error: &str,
        cx: &mut Step<'_>,
    ) {
        self.count_terminal_operation(operation.r#type, state);
        cx.warn(format!("dropping {} operation of framework {id}: {error}", operation.r#type.as_str_name()));
        if operation.id.is_some() {
            let status = OperationStatus {
                operation_id: operation.id.clone(),
                state: state as i32,
                message: Some(error.to_owned()),
                ..OperationStatus::default()
            };
            self.send_operation_status(id, status, Uuid::default(), cx);
        }
    }

    fn send_operation_status(
        &self,
        id: &FrameworkId,
        mut status: OperationStatus,
        operation_uuid: Uuid,
        cx: &mut Step<'_>,
    ) {
        let Some(framework) = self.framework(id) else { return };
        // The v0 driver API has no such event.
        let Some(&SchedulerPeer::Http(to)) = framework.state.peer() else { return };
        adapt_resources(&mut status.converted_resources, framework.capabilities);
        let update = UpdateOperationStatusMessage {
            framework_id: Some(id.clone()),
            slave_id: status.agent_id.clone(),
            status,
            latest_status: None,
            operation_uuid,
        };
        cx.notify(Some(to), SchedulerEvent::OperationUpdate(Box::new(update)));
    }

    fn acknowledger(&self, operation: &v1::Operation) -> Acknowledger {
        let Some(id) = operation.framework_id.as_ref().filter(|_| operation.info.id.is_some()) else {
            return Acknowledger::Master;
        };
        match self.framework(id).map(|framework| framework.state.last_peer()) {
            Some(Some(SchedulerPeer::Pid { .. })) => Acknowledger::Master,
            Some(Some(SchedulerPeer::Http(_))) => Acknowledger::Framework(id.clone()),
            Some(None) => Acknowledger::Awaited,
            None if self.awaits_frameworks => Acknowledger::Awaited,
            None => Acknowledger::Master,
        }
    }

    /// Stops waiting for frameworks that did not resubscribe after the failover. The master acknowledges
    /// their terminal operations itself.
    pub(crate) fn give_up_awaited_frameworks(&mut self, cx: &mut Step<'_>) {
        self.awaits_frameworks = false;
        let awaited = self.awaited_operations.values().flatten();
        let awaited: Vec<_> = awaited.map(|(uuid, agent)| (uuid.clone(), agent.clone())).collect();
        for (uuid, agent) in awaited {
            let operation = self.agent(&agent).and_then(|agent| agent.operations.get(&uuid));
            let latest = operation.map(|operation| operation.latest_status.clone());
            if let Some(latest) = latest.filter(|latest| is_operation_terminal(latest.state())) {
                self.forward_operation_status(&agent, &uuid, &latest, cx);
            }
        }
    }

    /// Forwards a status to the framework, or acknowledges it directly if no framework will.
    pub(crate) fn forward_operation_status(
        &mut self,
        agent: &AgentId,
        uuid: &Vec<u8>,
        status: &OperationStatus,
        cx: &mut Step<'_>,
    ) {
        let known = self.agent(agent).and_then(|agent| agent.operations.get(uuid)).cloned();
        let Some(operation) = known else { return };
        match self.acknowledger(&operation) {
            Acknowledger::Framework(id) => {
                self.send_operation_status(
                    &id,
                    with_operation_ids(&operation, status),
                    operation.uuid.clone(),
                    cx,
                );
            }
            Acknowledger::Awaited => {}
            Acknowledger::Master => {
                if let Some(status_uuid) = &status.uuid {
                    self.acknowledge_to_agent(agent, &operation, status_uuid.clone(), cx);
                }
                if is_operation_terminal(status.state()) {
                    self.forget_operation(agent, uuid, cx);
                }
            }
        }
    }

    pub(crate) fn acknowledge_to_agent(
        &self,
        agent: &AgentId,
        operation: &v1::Operation,
        status_uuid: Uuid,
        cx: &mut Step<'_>,
    ) {
        let Some(to) = self.connected_agent(agent) else { return };
        let provider = operation_provider_id(&operation.info).ok().flatten();
        let message = AcknowledgeOperationStatusMessage {
            status_uuid,
            operation_uuid: operation.uuid.clone(),
            resource_provider_id: provider.map(Into::into),
        };
        cx.send(to, ToAgent::AcknowledgeOperation(message));
    }

    /// Handles ACKNOWLEDGE_OPERATION_STATUS.
    pub(crate) fn acknowledge_operation(
        &mut self,
        id: &FrameworkId,
        call: &AcknowledgeOperationStatus,
        cx: &mut Step<'_>,
    ) {
        self.counters.messages_operation_acknowledgement += 1;
        if let Err(why) = self.try_acknowledge_operation(id, call, cx) {
            self.counters.invalid_operation_acknowledgements += 1;
            let operation = &call.operation_id;
            cx.warn(format!(
                "ignoring acknowledgement of operation '{operation}' from framework {id}: {why}"
            ));
        } else {
            self.counters.valid_operation_acknowledgements += 1;
        }
    }

    fn try_acknowledge_operation(
        &mut self,
        id: &FrameworkId,
        call: &AcknowledgeOperationStatus,
        cx: &mut Step<'_>,
    ) -> Result<(), &'static str> {
        let framework = self.framework(id).ok_or("the framework has been removed")?;
        let uuid = framework.operation_ids.get(&call.operation_id).ok_or("unknown operation")?.clone();
        let agent = framework.operations.get(&uuid).ok_or("unknown operation")?.clone();
        let operation = self.agent(&agent).and_then(|agent| agent.operations.get(&uuid)).cloned();
        let operation = operation.ok_or("the agent has been removed")?;
        let mut statuses = operation.statuses.iter().chain([&operation.latest_status]);
        let is_it =
            |status: &&OperationStatus| status.uuid.as_ref().is_some_and(|uuid| uuid.value == call.uuid);
        let status = statuses.find(is_it).ok_or("unknown status UUID")?;
        if self.connected_agent(&agent).is_none() {
            return Err("the agent is disconnected and will resend the status");
        }
        self.acknowledge_to_agent(&agent, &operation, Uuid { value: call.uuid.clone() }, cx);
        if is_operation_terminal(status.state()) {
            self.forget_operation(&agent, &uuid, cx);
        }
        Ok(())
    }

    /// Resends the unacknowledged operation statuses to a framework that has subscribed.
    pub(crate) fn resend_unacknowledged_operation_statuses(&self, id: &FrameworkId, cx: &mut Step<'_>) {
        let Some(framework) = self.framework(id) else { return };
        for uuid in framework.operation_ids.values() {
            let agent = framework.operations.get(uuid).and_then(|agent| self.agent(agent));
            let Some(operation) = agent.and_then(|agent| agent.operations.get(uuid)) else { continue };
            if operation.latest_status.uuid.is_some() {
                let status = with_operation_ids(operation, &operation.latest_status);
                self.send_operation_status(id, status, operation.uuid.clone(), cx);
            }
        }
    }

    /// Resends the terminal statuses that frameworks could not acknowledge while the agent was disconnected.
    /// Its resource providers do not resend an already acknowledged status, even if a later report made the
    /// master track it again.
    pub(crate) fn resend_terminal_operation_statuses(&mut self, agent: &AgentId, cx: &mut Step<'_>) {
        let all = self.agent(agent).into_iter().flat_map(|agent| agent.operations.iter());
        let terminal: Vec<_> = all
            .map(|(uuid, operation)| (uuid.clone(), operation.latest_status.clone()))
            .filter(|(_, status)| status.uuid.is_some() && is_operation_terminal(status.state()))
            .collect();
        for (uuid, status) in terminal {
            self.forward_operation_status(agent, &uuid, &status, cx);
        }
    }

    /// Handles RECONCILE_OPERATIONS. The statuses are sent as events that need no acknowledgement.
    pub(crate) fn reconcile_operations(
        &self,
        id: &FrameworkId,
        requested: &[reconcile_operations::Operation],
        cx: &mut Step<'_>,
    ) {
        for status in self.state.operation_statuses(id, requested) {
            self.send_operation_status(id, status, Uuid::default(), cx);
        }
    }

    /// Notifies the framework of a non-terminal operation that its agent is leaving the cluster.
    pub(crate) fn report_agent_departure(
        &self,
        operation: &v1::Operation,
        departure: Departure,
        cx: &mut Step<'_>,
    ) {
        let Acknowledger::Framework(id) = self.acknowledger(operation) else { return };
        if is_operation_terminal(operation.latest_status.state()) {
            return;
        }
        let (state, message) = match departure {
            Departure::Unreachable { .. } => (OperationState::OperationUnreachable, "Agent is unreachable"),
            Departure::Gone => (OperationState::OperationGoneByOperator, "Agent has been marked gone"),
            Departure::Removed => (OperationState::OperationUnknown, "Agent has been removed"),
        };
        let status = OperationStatus {
            state: state as i32,
            message: Some(message.to_owned()),
            ..OperationStatus::default()
        };
        self.send_operation_status(&id, with_operation_ids(operation, &status), operation.uuid.clone(), cx);
    }

    pub(crate) fn count_terminal_operation(&mut self, r#type: Type, state: OperationState) {
        *self.state.terminal_operations.entry((r#type, state)).or_default() += 1;
    }
}

impl Snapshot {
    /// Returns the statuses of the requested operations or, if none are requested, of all of the framework's
    /// operations that have an ID.
    #[must_use]
    pub fn operation_statuses(
        &self,
        framework: &FrameworkId,
        requested: &[reconcile_operations::Operation],
    ) -> Vec<OperationStatus> {
        let Some(framework) = self.framework(framework) else { return Vec::new() };
        let known = |id: &OperationId| {
            let uuid = framework.operation_ids.get(id)?;
            let operation = self.agent(framework.operations.get(uuid)?)?.operations.get(uuid)?;
            let mut status = with_operation_ids(operation, &operation.latest_status);
            adapt_resources(&mut status.converted_resources, framework.capabilities);
            // Omit the UUID, because only the original status update may be acknowledged.
            Some(OperationStatus { uuid: None, ..status })
        };
        if requested.is_empty() {
            return framework.operation_ids.keys().filter_map(known).collect();
        }
        let status_of = |requested: &reconcile_operations::Operation| {
            known(&requested.operation_id).unwrap_or_else(|| OperationStatus {
                operation_id: Some(requested.operation_id.clone()),
                state: self.unknown_operation_state(requested.agent_id.as_ref()) as i32,
                agent_id: requested.agent_id.clone(),
                resource_provider_id: requested.resource_provider_id.clone(),
                ..OperationStatus::default()
            })
        };
        requested.iter().map(status_of).collect()
    }

    /// Returns the state to report for an unknown operation, based on the state of its agent.
    fn unknown_operation_state(&self, agent: Option<&AgentId>) -> OperationState {
        let Some(id) = agent else { return OperationState::OperationUnknown };
        if self.recovered_agents.contains_key(id) {
            OperationState::OperationRecovering
        } else if self.unreachable_agents.contains_key(id) {
            OperationState::OperationUnreachable
        } else if self.gone_agents.contains_key(id) {
            OperationState::OperationGoneByOperator
        } else {
            OperationState::OperationUnknown
        }
    }
}
