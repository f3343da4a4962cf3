//! The provider's journal: a snapshot of its state, followed by records of the operations that have changed
//! since.

use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::{Operation, OperationState, Resource, ResourceProviderId, Uuid, offer};
use mesos_resources::{Resources, consumed, format};

use super::operations::Operations;
use crate::conversion::replace;

/// A record to write to the journal.
#[derive(Debug, Clone, PartialEq)]
pub enum Write {
    /// A snapshot of the provider with this ID. It replaces all earlier records.
    Snapshot(ResourceProviderId, ResourceProviderState),
    /// A record to append to the journal.
    Append(ResourceProviderState),
}

/// The provider state that survives a restart. The default is the state of a new provider.
#[derive(Debug, Default)]
pub struct Stored {
    pub(super) total: Resources,
    pub(super) operations: Operations,
}

impl Stored {
    /// Rebuilds the state from a [`Write::Snapshot`] record and the records that follow it.
    ///
    /// # Errors
    ///
    /// Fails if the resources are invalid or an operation cannot be applied to them.
    pub fn replay(records: impl IntoIterator<Item = ResourceProviderState>) -> Result<Self, String> {
        let mut records = records.into_iter();
        let first = records.next().unwrap_or_default();
        let total = Resources::from_protos(first.resources).map_err(|error| error.to_string())?;
        let mut stored = Self { total, operations: Operations::default() };
        first.operations.into_iter().for_each(|operation| stored.operations.put(operation, true));
        for operation in records.flat_map(|record| record.operations) {
            if operation == tombstone(operation.uuid.clone()) {
                stored.operations.forget(&operation.uuid.value);
                continue;
            }
            if operation.latest_status.state() == OperationState::OperationFinished {
                stored.total =
                    stored.after(&operation.info, operation.latest_status.converted_resources.first())?;
            }
            stored.operations.put(operation, true);
        }
        Ok(stored)
    }

    /// Returns the provider's total resources.
    #[must_use]
    pub fn total(&self) -> &Resources {
        &self.total
    }

    /// Returns the total resources after an operation succeeds. `made` is the converted disk, if the
    /// operation converts one.
    pub(super) fn after(
        &self,
        operation: &offer::Operation,
        made: Option<&Resource>,
    ) -> Result<Resources, String> {
        if let (Some(source), Some(made)) = (consumed(operation), made) {
            return replace(&self.total, source, made);
        }
        let mut operation = operation.clone();
        format::unallocate_all(&mut operation);
        self.total.apply(&operation).map_err(|error| error.to_string())
    }

    pub(super) fn record(&self) -> ResourceProviderState {
        ResourceProviderState { operations: self.operations.durable(), resources: self.total.to_protos() }
    }
}

/// Returns the tombstone for an operation whose terminal status was acknowledged. It contains only the UUID.
pub(super) fn tombstone(uuid: Uuid) -> Operation {
    Operation { uuid, ..Operation::default() }
}
