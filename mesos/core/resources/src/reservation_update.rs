//! RESERVE operations with a `source`, which replace reservations in one step.

use mesos_api::v1::offer::Operation;
use mesos_api::v1::offer::operation::{Reserve, Type};

use crate::{Conversion, Resource, ResourceError, Resources};

/// Returns the arguments of a RESERVE operation that has a `source`.
#[must_use]
pub fn reservation_update(operation: &Operation) -> Option<&Reserve> {
    operation.reserve.as_ref().filter(|it| operation.r#type() == Type::Reserve && !it.source.is_empty())
}

pub(crate) fn conversion(update: &Reserve) -> Result<Conversion, ResourceError> {
    let source = Resources::from_protos(update.source.iter().cloned())?;
    let target = Resources::from_protos(update.resources.iter().cloned())?;
    if source.to_unreserved() != target.to_unreserved() {
        return Err(ResourceError::Operation(format!(
            "'source' {source} and 'resources' {target} must differ only in their reservations"
        )));
    }
    Ok(Conversion::new(source, target))
}

impl Resources {
    /// Returns the persistent volumes that have other reservations in `after`, as (old, new).
    #[must_use]
    pub fn moved_volumes<'a>(&'a self, after: &'a Self) -> Vec<(&'a Resource, &'a Resource)> {
        let only_in = |all: &'a Self, others: &'a Self| {
            all.iter().filter(|it| it.is_persistent_volume() && !others.has_volume(it))
        };
        let unreserved = |volume: &Resource| volume.with(|parts| parts.reservations.clear());
        let pairs = only_in(self, after).filter_map(|old| {
            Some((old, only_in(after, self).find(|new| unreserved(new).same_kind(&unreserved(old)))?))
        });
        pairs.collect()
    }
}
