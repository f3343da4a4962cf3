//! The operations that a provider has received and whose terminal status is not yet acknowledged.

use std::collections::BTreeMap;

use mesos_api::v1::resource_provider::call::UpdateOperationStatus;
use mesos_api::v1::resource_provider::event::ApplyOperation;
use mesos_api::v1::{Operation, OperationState, OperationStatus, Resource, Uuid};

/// The operations, by UUID.
#[derive(Debug, Default)]
pub(super) struct Operations {
    known: BTreeMap<Vec<u8>, TrackedOperation>,
    count: u64,
}

#[derive(Debug)]
struct TrackedOperation {
    operation: Box<Operation>,
    /// The arrival order, which is also the execution order after a restart.
    number: u64,
    /// Whether the operation was accepted. Operations that are dropped on arrival are not persisted.
    is_durable: bool,
}

/// The terminal outcome of an operation.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Outcome {
    Finished(Vec<Resource>),
    Failed(String),
    Dropped(String),
}

/// Creates a pending operation from an `ApplyOperation` event.
pub(super) fn pending(apply: ApplyOperation) -> Operation {
    let mut latest_status =
        OperationStatus { operation_id: apply.info.id.clone(), ..OperationStatus::default() };
    latest_status.set_state(OperationState::OperationPending);
    Operation {
        framework_id: apply.framework_id,
        info: apply.info,
        latest_status,
        uuid: apply.operation_uuid,
        ..Operation::default()
    }
}

impl Operations {
    /// Inserts an operation, replacing any entry with the same UUID.
    pub(super) fn put(&mut self, operation: Operation, is_durable: bool) {
        self.count += 1;
        let known = TrackedOperation { operation: Box::new(operation), number: self.count, is_durable };
        self.known.insert(known.operation.uuid.value.clone(), known);
    }

    pub(super) fn get(&self, uuid: &[u8]) -> Option<&Operation> {
        self.known.get(uuid).map(|known| &*known.operation)
    }

    /// Records an operation's outcome. Returns the operation if it must be persisted.
    pub(super) fn end(&mut self, uuid: &[u8], end: Outcome, status: Uuid) -> Option<Operation> {
        let known = self.known.get_mut(uuid)?;
        let (state, message, converted_resources) = match end {
            Outcome::Finished(converted) => (OperationState::OperationFinished, None, converted),
            Outcome::Failed(reason) => (OperationState::OperationFailed, Some(reason), Vec::new()),
            Outcome::Dropped(reason) => (OperationState::OperationDropped, Some(reason), Vec::new()),
        };
        let status = OperationStatus {
            operation_id: known.operation.info.id.clone(),
            state: state.into(),
            message,
            converted_resources,
            uuid: Some(status),
            ..OperationStatus::default()
        };
        known.operation.statuses.push(status.clone());
        known.operation.latest_status = status;
        known.is_durable.then(|| Operation::clone(&known.operation))
    }

    /// Removes an operation whose terminal status is acknowledged. Returns whether the removal must be
    /// persisted.
    pub(super) fn acknowledge(&mut self, uuid: &[u8], status: &Uuid) -> bool {
        let is_it = self.get(uuid).is_some_and(|known| known.latest_status.uuid.as_ref() == Some(status));
        is_it && self.known.remove(uuid).is_some_and(|known| known.is_durable)
    }

    pub(super) fn forget(&mut self, uuid: &[u8]) {
        self.known.remove(uuid);
    }

    fn in_order(&self, is: fn(&TrackedOperation) -> bool) -> impl Iterator<Item = &Operation> {
        let mut which: Vec<_> = self.known.values().filter(|known| is(known)).collect();
        which.sort_unstable_by_key(|known| known.number);
        which.into_iter().map(|known| &*known.operation)
    }

    /// Returns the pending operations, in arrival order.
    pub(super) fn pending(&self) -> impl Iterator<Item = &Operation> {
        self.in_order(|known| known.operation.statuses.is_empty())
    }

    /// Returns the UUIDs of the terminal operations, whose status must be sent.
    pub(super) fn terminal(&self) -> impl Iterator<Item = Vec<u8>> {
        self.in_order(|known| !known.operation.statuses.is_empty()).map(|it| it.uuid.value.clone())
    }

    /// Returns the operations that are persisted across restarts.
    pub(super) fn durable(&self) -> Vec<Operation> {
        self.in_order(|known| known.is_durable).cloned().collect()
    }

    /// Returns the operations to include in a state update: those with a type, since the agent cannot use the
    /// others.
    pub(super) fn reportable(&self) -> Vec<Operation> {
        self.in_order(|known| known.operation.info.r#type.is_some()).cloned().collect()
    }

    /// Returns the status update for an operation, if it is terminal.
    pub(super) fn update(&self, uuid: &[u8]) -> Option<UpdateOperationStatus> {
        let operation = self.get(uuid)?;
        operation.latest_status.uuid.as_ref()?;
        Some(UpdateOperationStatus {
            framework_id: operation.framework_id.clone(),
            status: operation.latest_status.clone(),
            latest_status: Some(operation.latest_status.clone()),
            operation_uuid: operation.uuid.clone(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_keep_their_order_and_are_removed_only_by_a_matching_acknowledgement() {
        let mut operations = Operations::default();
        for uuid in [2, 1] {
            let apply = ApplyOperation { operation_uuid: [uuid; 16].into(), ..ApplyOperation::default() };
            operations.put(pending(apply), true);
        }
        assert_eq!(
            operations.pending().map(|it| it.uuid.value.clone()).collect::<Vec<_>>(),
            [[2; 16], [1; 16]]
        );
        assert_eq!(operations.update(&[1; 16]), None);
        operations.end(&[1; 16], Outcome::Finished(Vec::new()), [7; 16].into());
        assert!(!operations.acknowledge(&[1; 16], &[9; 16].into()) && operations.update(&[1; 16]).is_some());
        assert!(operations.acknowledge(&[1; 16], &[7; 16].into()) && operations.get(&[1; 16]).is_none());
    }
}
