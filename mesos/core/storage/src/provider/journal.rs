//! The provider's journal: a snapshot of its state, followed by records of the operations that have changed
//! since.

use std::collections::BTreeSet;

use mesos_api::ext::v1::StorageProviderExtension;
use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::{Operation, OperationState, Resource, ResourceProviderId, Uuid, offer};
use mesos_resources::format::{self, HasResources};
use mesos_resources::{ResourceError, Resources, consumed};

use super::operations::Operations;
use super::work::disks_of;
use crate::conversion::replace;
use crate::disks::{Owner, ReportedVolume, context, size, volume_id};

/// A record to write to the journal.
#[derive(Debug, Clone, PartialEq)]
pub enum Write {
    /// A snapshot of the provider with this ID. It replaces all earlier records.
    Snapshot(ResourceProviderId, ResourceProviderState, StorageProviderExtension),
    /// A record to append to the journal.
    Append(ResourceProviderState),
}

/// The provider state that survives a restart. The default is the state of a new provider.
#[derive(Debug, Default)]
pub struct Stored {
    pub(super) total: Resources,
    pub(super) operations: Operations,
    /// The pending operator calls and the volume snapshots. Only a [`Write::Snapshot`] changes them.
    pub(super) extension: StorageProviderExtension,
}

impl Stored {
    /// Rebuilds the state from a [`Write::Snapshot`] record and the records that follow it.
    ///
    /// # Errors
    ///
    /// Fails if the resources are invalid or an operation cannot be applied to them.
    pub fn replay(
        records: impl IntoIterator<Item = ResourceProviderState>,
        extension: StorageProviderExtension,
    ) -> Result<Self, ResourceError> {
        let mut records = records.into_iter();
        let first = records.next().unwrap_or_default();
        let total = Resources::from_protos(first.resources)?;
        let mut stored = Self { total, operations: Operations::default(), extension };
        first.operations.into_iter().for_each(|operation| stored.operations.put(operation, true));
        for operation in records.flat_map(|record| record.operations) {
            if operation == tombstone(operation.uuid.clone()) {
                stored.operations.forget(&operation.uuid.value);
                continue;
            }
            if operation.latest_status.state() == OperationState::OperationFinished {
                let made = operation.latest_status.converted_resources.first();
                stored.total = after(&stored.total, &operation.info, made)?;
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

    /// Takes over state that was written under another provider ID, because the agent's ID has changed.
    ///
    /// Reserved disks and persistent volumes are kept as they are. Other volumes become RAW disks without a
    /// profile, as in Mesos. Pending operations still run, so that no volume is orphaned or left unwiped, but
    /// their frameworks have already been told that they are lost.
    pub(super) fn inherit(&mut self, owner: &Owner) {
        let mut reassign = |resource: &mut Resource| resource.provider_id = Some(owner.id.clone());
        let pending: Vec<Operation> = self.operations.pending().cloned().collect();
        let mut busy: Vec<_> = pending.iter().flat_map(|operation| disks_of(&operation.info)).collect();
        busy.extend(self.held());
        let busy: BTreeSet<&str> = busy.iter().filter_map(volume_id).collect();
        let inherit = |disk: &mesos_resources::Resource| {
            let source = disk.disk().and_then(|disk| disk.source.as_ref());
            let is_free =
                disk.reservations() == owner.reservations.as_slice() && !disk.is_persistent_volume();
            let mut disk = match source.zip(volume_id(disk)).filter(|(_, id)| is_free && !busy.contains(id)) {
                Some((source, id)) => {
                    let volume =
                        ReportedVolume { id: id.to_owned(), bytes: size(disk), context: context(source) };
                    Resource { scalar: disk.to_proto().scalar, ..owner.volume(&volume) }
                }
                None => disk.to_proto(),
            };
            reassign(&mut disk);
            mesos_resources::Resource::from_proto(disk).ok()
        };
        self.total = self.total.iter().filter_map(inherit).collect();
        self.operations = Operations::default();
        for mut operation in pending {
            operation.visit_resources(&mut reassign);
            (operation.framework_id, operation.info.id, operation.latest_status.operation_id) =
                (None, None, None);
            self.operations.put(operation, true);
        }
        self.extension.requests.iter_mut().for_each(|request| request.held.visit_resources(&mut reassign));
    }

    /// Returns the disks that operators' pending calls have taken out of circulation.
    pub(super) fn held(&self) -> Resources {
        let held = self.extension.requests.iter().flat_map(|request| request.held.iter().cloned());
        Resources::from_protos(held).unwrap_or_default()
    }

    pub(super) fn record(&self) -> ResourceProviderState {
        ResourceProviderState { operations: self.operations.durable(), resources: self.total.to_protos() }
    }
}

/// Returns the total resources after an operation succeeds. `made` is the converted disk, if there is one.
pub(super) fn after(
    total: &Resources,
    operation: &offer::Operation,
    made: Option<&Resource>,
) -> Result<Resources, ResourceError> {
    if let Some(source) = consumed(operation) {
        return replace(total, source, made);
    }
    let mut operation = operation.clone();
    format::unallocate_all(&mut operation);
    total.apply(&operation)
}

/// Returns the tombstone for an operation whose terminal status was acknowledged. It contains only the UUID.
pub(super) fn tombstone(uuid: Uuid) -> Operation {
    Operation { uuid, ..Operation::default() }
}
