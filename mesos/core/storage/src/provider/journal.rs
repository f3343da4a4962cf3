//! What a provider has on disk: a record of all that it had, and records of the operations that have changed since.

use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::{Operation, OperationState, Resource, ResourceProviderId, Uuid, offer};
use mesos_resources::{Resources, consumed, format};

use super::operations::Operations;
use crate::conversion::replace;

/// A record to be written.
#[derive(Debug, Clone, PartialEq)]
pub enum Write {
    /// All that the provider of this id has. It takes the place of all records before it.
    All(ResourceProviderId, ResourceProviderState),
    /// What comes after the last record.
    More(ResourceProviderState),
}

/// What a provider knows after a restart. The default is that of a new one.
#[derive(Debug, Default)]
pub struct Stored {
    pub(super) total: Resources,
    pub(super) operations: Operations,
}

impl Stored {
    /// What records come to: that of a [`Write::All`], and those after it.
    ///
    /// # Errors
    ///
    /// When resources are invalid, or an operation does not fit them.
    pub fn replay(records: impl IntoIterator<Item = ResourceProviderState>) -> Result<Self, String> {
        let mut records = records.into_iter();
        let first = records.next().unwrap_or_default();
        let total = Resources::from_protos(first.resources).map_err(|error| error.to_string())?;
        let mut stored = Self { total, operations: Operations::default() };
        first.operations.into_iter().for_each(|operation| stored.operations.put(operation, true));
        for operation in records.flat_map(|record| record.operations) {
            if operation == forgotten(operation.uuid.clone()) {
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

    /// The disks.
    #[must_use]
    pub fn total(&self) -> &Resources {
        &self.total
    }

    /// The disks once an operation has succeeded; `made` is what it has turned one into, if it does that.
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

/// Says in a record that the end of an operation was acknowledged: nothing is left of it but its UUID.
pub(super) fn forgotten(uuid: Uuid) -> Operation {
    Operation { uuid, ..Operation::default() }
}
