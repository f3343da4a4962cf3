//! Operations that the agent completes itself: those on its own resources, and those that no resource
//! provider can apply.
//!
//! If the framework gave an operation an ID, its terminal status is resent to the master until it is
//! acknowledged, even across restarts. The status is checkpointed, together with the resulting reservations
//! and volumes, before it is first sent. For all other operations, the status is sent once and has no UUID.
//! This matches Mesos 1.5, whose masters do not accept operation IDs and cannot acknowledge any other kind of
//! status. A master that misses the status reconciles the operation.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::ext::v1::EndedOperations;
use mesos_api::internal::reconcile_operations_message::Operation as ReconciledOperation;
use mesos_api::internal::{
    AcknowledgeOperationStatusMessage, ApplyOperationMessage, UpdateOperationStatusMessage,
};
use mesos_api::v1::{Operation, OperationState, OperationStatus, Uuid, offer};
use mesos_resources::{Resources, apply_checkpointed, format, is_operation_terminal};
use mesos_updates::{RETRY_WAIT_MAX, RETRY_WAIT_MIN};
use stout::Backoff;

use crate::events::{Effect, Input};
use crate::sync::Change;
use crate::{File, Phase, Workload, records};

/// The status message for the operations of a removed provider.
pub(crate) const PROVIDER_REMOVED: &str = "the resource provider was marked gone";

/// A terminal operation, kept until its status has been sent and, if required, acknowledged.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct TerminalOperation {
    /// The operation. Its latest status is terminal.
    operation: Operation,
    /// Whether the status is checkpointed and the operation's result is committed. The status is not sent
    /// before then.
    pub(crate) written: bool,
    /// The number of times that the status was sent. Only the latest retry is valid.
    attempts: u64,
}

impl TerminalOperation {
    fn new(operation: Operation, written: bool) -> Arc<Self> {
        Arc::new(Self { operation, written, attempts: 0 })
    }

    /// Returns `false` for an operation known only from the master's reconciliation request. Such an
    /// operation is neither checkpointed nor listed.
    fn is_known(&self) -> bool {
        self.operation.info.r#type.is_some()
    }

    /// Returns whether the status must also be resent after a restart.
    pub(crate) fn is_checkpointed(&self) -> bool {
        self.is_known() && self.operation.latest_status.uuid.is_some()
    }

    /// Returns the operation as reported to others: pending until its terminal status is checkpointed.
    fn reported(&self) -> Operation {
        let mut operation = self.operation.clone();
        if !self.written {
            operation.statuses.clear();
            operation.latest_status = status(&operation, OperationState::OperationPending, None, None);
        }
        operation
    }
}

fn status(
    operation: &Operation,
    state: OperationState,
    message: Option<String>,
    uuid: Option<Uuid>,
) -> OperationStatus {
    OperationStatus {
        operation_id: operation.info.id.clone(),
        state: state.into(),
        message,
        uuid,
        ..OperationStatus::default()
    }
}

/// Creates a pending operation from the master's message.
pub(crate) fn pending(message: &ApplyOperationMessage) -> Operation {
    let mut operation = Operation {
        framework_id: message.framework_id.clone(),
        info: message.operation_info.clone(),
        uuid: message.operation_uuid.clone(),
        ..Operation::default()
    };
    operation.latest_status = status(&operation, OperationState::OperationPending, None, None);
    operation
}

impl Workload {
    /// Returns the pending and unacknowledged operations of the agent and its providers.
    pub fn operations(&self) -> impl Iterator<Item = Operation> + '_ {
        let provided = self.providers.values().flat_map(|provider| provider.operations.values().cloned());
        let all = self.own_operations().chain(provided);
        all.map(|operation| Operation { agent_id: self.info.id.clone(), ..operation })
    }

    pub(crate) fn own_operations(&self) -> impl Iterator<Item = Operation> + '_ {
        self.terminal_operations
            .values()
            .filter(|terminal| terminal.is_known())
            .map(|terminal| terminal.reported())
    }

    /// Applies a reservation or volume operation to the agent's own resources.
    pub(crate) fn apply_to_own(&mut self, message: &ApplyOperationMessage, out: &mut Vec<Effect>) {
        if message.resource_version_uuid.uuid.value != self.resource_version {
            let reason = "the resources have changed since they were offered";
            self.drop_operation(message, reason.to_owned(), out);
            return;
        }
        let mut operation = message.operation_info.clone();
        format::unallocate_all(&mut operation);
        let wanted = self.target_resources();
        let total = apply_checkpointed(&self.configured(), &wanted).and_then(|total| total.apply(&operation));
        match total {
            Ok(total) => {
                let target = total.filter(|resource| resource.needs_checkpointing());
                self.complete_operation(pending(message), OperationState::OperationFinished, None);
                self.queue_change(Change { target, operations: vec![message.operation_uuid.value.clone()] });
                self.commit_changes(out);
            }
            Err(error) => {
                let reason = Some(error.to_string());
                self.complete_operation(pending(message), OperationState::OperationFailed, reason);
                self.commit_changes(out);
                // The master applied the operation speculatively, so it needs the actual resources. The new
                // version invalidates anything that it has sent since.
                self.resource_version = self.ids.uuid().to_vec();
                out.push(Effect::Reregister);
            }
        }
    }

    /// Marks an operation as dropped without applying it.
    pub(crate) fn drop_operation(
        &mut self,
        message: &ApplyOperationMessage,
        reason: String,
        out: &mut Vec<Effect>,
    ) {
        self.complete_operation(pending(message), OperationState::OperationDropped, Some(reason));
        self.commit_changes(out);
    }

    fn complete_operation(
        &mut self,
        mut operation: Operation,
        state: OperationState,
        reason: Option<String>,
    ) {
        let uuid = self.status_uuid(&operation);
        self.terminal_operations_dirty |= uuid.is_some();
        operation.latest_status = status(&operation, state, reason, uuid);
        operation.statuses = vec![operation.latest_status.clone()];
        self.terminal_operations
            .insert(operation.uuid.value.clone(), TerminalOperation::new(operation, false));
    }

    fn status_uuid(&mut self, operation: &Operation) -> Option<Uuid> {
        operation.info.id.is_some().then(|| Uuid { value: self.ids.uuid().to_vec() })
    }

    /// Takes over an operation of a removed provider. A pending operation becomes
    /// `OPERATION_GONE_BY_OPERATOR`. A terminal one is unchanged, and its UUID is returned because its status
    /// can be sent immediately.
    pub(crate) fn inherit(&mut self, operation: Operation) -> Option<Vec<u8>> {
        let uuid = operation.uuid.value.clone();
        if self.terminal_operations.contains_key(&uuid) {
            return None;
        }
        if !is_operation_terminal(operation.latest_status.state()) {
            let reason = Some(PROVIDER_REMOVED.to_owned());
            self.complete_operation(operation, OperationState::OperationGoneByOperator, reason);
            return None;
        }
        let terminal = TerminalOperation::new(operation, true);
        self.terminal_operations_dirty |= terminal.is_checkpointed();
        self.terminal_operations.insert(uuid.clone(), terminal);
        Some(uuid)
    }

    /// Responds to the reconciliation of an operation that never arrived or whose provider was removed.
    pub(crate) fn reconcile_unknown_operation(
        &mut self,
        requested: ReconciledOperation,
        state: OperationState,
        reason: &str,
        out: &mut Vec<Effect>,
    ) {
        let key = requested.operation_uuid.value.clone();
        if !self.terminal_operations.contains_key(&key) {
            let info = offer::Operation { id: requested.operation_id, ..offer::Operation::default() };
            let mut operation = Operation { uuid: requested.operation_uuid, info, ..Operation::default() };
            let uuid = self.status_uuid(&operation);
            operation.latest_status = status(&operation, state, Some(reason.to_owned()), uuid);
            self.terminal_operations.insert(key.clone(), TerminalOperation::new(operation, true));
        }
        self.send_terminal_status(&key, RETRY_WAIT_MIN, out);
    }

    /// Sends an operation's terminal status to the master, and schedules a retry if it requires an
    /// acknowledgement. Does nothing until the status is checkpointed.
    pub(crate) fn send_terminal_status(&mut self, uuid: &[u8], wait: Duration, out: &mut Vec<Effect>) {
        let terminal = self.terminal_operations.get_mut(uuid).filter(|terminal| terminal.written);
        let Some(terminal) = terminal.map(Arc::make_mut) else { return };
        terminal.attempts += 1;
        let (attempts, operation) = (terminal.attempts, terminal.operation.clone());
        let status = operation.latest_status;
        let is_awaited = status.uuid.is_some();
        if !is_awaited {
            self.terminal_operations.remove(uuid);
        }
        if self.phase != Phase::Running {
            return;
        }
        out.push(Effect::OperationStatus(Box::new(UpdateOperationStatusMessage {
            framework_id: operation.framework_id,
            slave_id: Some(self.agent_id()),
            latest_status: Some(status.clone()),
            status,
            operation_uuid: operation.uuid,
        })));
        if is_awaited {
            let retry = Input::RetryOperationStatus { operation: uuid.to_vec(), attempts, wait };
            out.push(Effect::After(wait, Box::new(retry)));
        }
    }

    pub(crate) fn retry_terminal_status(
        &mut self,
        uuid: &[u8],
        attempts: u64,
        wait: Duration,
        out: &mut Vec<Effect>,
    ) {
        if self.terminal_operations.get(uuid).is_some_and(|terminal| terminal.attempts == attempts) {
            self.send_terminal_status(uuid, Backoff::new(RETRY_WAIT_MIN, RETRY_WAIT_MAX).after(wait), out);
        }
    }

    /// Resends all terminal statuses, for a master that may not have received them.
    pub(crate) fn resend_terminal_statuses(&mut self, out: &mut Vec<Effect>) {
        for uuid in self.terminal_operations.keys().cloned().collect::<Vec<_>>() {
            self.send_terminal_status(&uuid, RETRY_WAIT_MIN, out);
        }
    }

    /// Handles the acknowledgement of an operation status. Returns whether the agent itself completed the
    /// operation.
    pub(crate) fn acknowledge_terminal_status(
        &mut self,
        message: &AcknowledgeOperationStatusMessage,
        out: &mut Vec<Effect>,
    ) -> bool {
        let uuid = &message.operation_uuid.value;
        let Some(terminal) = self.terminal_operations.get(uuid) else { return false };
        if terminal.operation.latest_status.uuid.as_ref() == Some(&message.status_uuid) {
            self.terminal_operations_dirty |= terminal.is_checkpointed();
            self.terminal_operations.remove(uuid);
            self.commit_changes(out);
        }
        true
    }

    /// Returns the checkpoint of unacknowledged terminal operations, as of when `resources` are committed and
    /// the operations in `later` are not.
    pub(crate) fn terminal_operations_file(&self, resources: &Resources, later: &BTreeSet<&Vec<u8>>) -> File {
        let mut file = EndedOperations { resources: resources.to_protos(), ..EndedOperations::default() };
        for (_, terminal) in self
            .terminal_operations
            .iter()
            .filter(|(uuid, terminal)| terminal.is_checkpointed() && !later.contains(uuid))
        {
            // An operation that changed no resources is terminal regardless of which resources are committed.
            let finished = terminal.operation.latest_status.state() == OperationState::OperationFinished;
            let list = if terminal.written || !finished { &mut file.operations } else { &mut file.unsettled };
            list.push(terminal.operation.clone());
        }
        records::terminal_operations(&self.layout, &self.agent_id().value, &file)
    }

    /// Restores the unacknowledged terminal operations after a restart.
    pub(crate) fn recover_operations(&mut self, found: EndedOperations, committed: &Resources) {
        if !self.options.resource_providers {
            // Without the capability, no master would ask for them.
            return;
        }
        let resources = Resources::from_protos(found.resources);
        let settled = resources.is_ok_and(|resources| resources == *committed);
        // Discard operations that were never committed, even if identical resources are committed later.
        self.terminal_operations_dirty |= !settled && !found.unsettled.is_empty();
        let unsettled = found.unsettled.into_iter().filter(|_| settled);
        for operation in found.operations.into_iter().chain(unsettled) {
            self.terminal_operations
                .insert(operation.uuid.value.clone(), TerminalOperation::new(operation, true));
        }
    }
}
