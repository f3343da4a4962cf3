//! A single resource.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_api::v1;
use mesos_api::v1::resource::disk_info::source::Type as SourceType;
use mesos_api::v1::resource::reservation_info::Type as ReservationType;
use mesos_api::v1::resource::{AllocationInfo, DiskInfo, ReservationInfo, RevocableInfo, SharedInfo};

use crate::kind::{Kind, Parts};
use crate::value::{ranges_to_proto, set_to_proto};
use crate::{Name, Ranges, ResourceError, Scalar, Value, format, roles, validate};

/// The kind's hash, the allocation role and, for a shared resource, the amount.
pub(crate) type MergeKey = (u64, Option<Arc<str>>, Option<Scalar>);

/// An amount of a named resource, with the metadata that distinguishes it from others of the same name: its
/// reservations, disk and provider, and whether it is revocable, shared or allocated.
///
/// Cloning is cheap: everything except a scalar amount is reference-counted.
#[derive(Clone)]
pub struct Resource {
    pub(crate) kind: Arc<Kind>,
    pub(crate) allocation: Option<Arc<str>>,
    pub(crate) value: Value,
    /// The number of copies of a shared resource; 1 for a non-shared one.
    pub(crate) copies: u32,
}

impl Resource {
    /// Creates an unreserved, unallocated resource.
    pub fn new(name: impl Into<Name>, value: Value) -> Self {
        let value_type = match &value {
            Value::Scalar(_) => v1::value::Type::Scalar,
            Value::Ranges(_) => v1::value::Type::Ranges,
            Value::Set(_) => v1::value::Type::Set,
        };
        let parts = Parts::plain(name.into(), value_type);
        Self { kind: Kind::of(parts), allocation: None, value, copies: 1 }
    }

    /// Returns the resource's name.
    pub fn name(&self) -> &Name {
        &self.kind.name
    }

    /// Returns the resource's amount.
    pub fn value(&self) -> &Value {
        &self.value
    }

    /// Returns the amount if this is a scalar resource.
    pub fn scalar(&self) -> Option<Scalar> {
        match self.value {
            Value::Scalar(scalar) => Some(scalar),
            _ => None,
        }
    }

    /// Returns the ranges if this is a ranges resource.
    pub fn ranges(&self) -> Option<&Ranges> {
        match &self.value {
            Value::Ranges(ranges) => Some(ranges),
            _ => None,
        }
    }

    /// Returns the items if this is a set resource.
    pub fn set(&self) -> Option<&BTreeSet<String>> {
        match &self.value {
            Value::Set(items) => Some(items),
            _ => None,
        }
    }

    /// Returns the reservations. Each refines the previous one.
    pub fn reservations(&self) -> &[ReservationInfo] {
        &self.kind.reservations
    }

    /// Returns the role of the last reservation.
    #[inline]
    pub fn reservation_role(&self) -> Option<&str> {
        self.kind.reservations.last().map(ReservationInfo::role)
    }

    /// Returns the disk source and persistent volume information.
    pub fn disk(&self) -> Option<&DiskInfo> {
        self.kind.disk.as_ref()
    }

    /// Returns the type of the disk source, or `None` for the agent's work directory.
    pub fn disk_source(&self) -> Option<SourceType> {
        Some(self.disk()?.source.as_ref()?.r#type())
    }

    /// Returns the persistence ID if this is a persistent volume.
    pub fn persistence_id(&self) -> Option<&str> {
        Some(&self.disk()?.persistence.as_ref()?.id)
    }

    /// Returns the ID of the resource provider, or `None` for the agent's own resources.
    pub fn provider_id(&self) -> Option<&str> {
        self.kind.provider_id.as_deref()
    }

    /// Returns the role that the resource is allocated to.
    #[inline]
    pub fn allocation_role(&self) -> Option<&str> {
        self.allocation.as_deref()
    }

    /// Returns the number of copies of a shared resource, or 1 for a non-shared one.
    pub fn copies(&self) -> u32 {
        self.copies
    }

    /// Returns a clone with a copy count of 1.
    pub fn single(&self) -> Self {
        Self { copies: 1, ..self.clone() }
    }

    /// Returns a clone without an allocation role.
    pub fn unallocated(&self) -> Self {
        Self { allocation: None, ..self.clone() }
    }

    /// Returns whether the amount or the copy count is zero.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.value.is_empty() || self.copies == 0
    }

    /// Returns whether the resource is reserved for any role.
    pub fn is_reserved(&self) -> bool {
        !self.kind.reservations.is_empty()
    }

    /// Returns whether the resource has no reservations.
    pub fn is_unreserved(&self) -> bool {
        self.kind.reservations.is_empty()
    }

    /// Returns whether the resource is reserved for exactly this role.
    pub fn is_reserved_to(&self, role: &str) -> bool {
        self.reservation_role() == Some(role)
    }

    /// Returns whether the resource can be allocated to `role`: it is unreserved, or reserved for that role
    /// or an ancestor.
    #[inline]
    pub fn is_reservable_to(&self, role: &str) -> bool {
        match self.reservation_role() {
            None => true,
            Some(reserved) => reserved == role || roles::is_strict_subrole(role, reserved),
        }
    }

    /// Returns whether the last reservation is dynamic.
    pub fn is_dynamically_reserved(&self) -> bool {
        self.kind.reservations.last().is_some_and(|last| last.r#type() == ReservationType::Dynamic)
    }

    /// Returns whether the resource has multiple reservations.
    pub fn has_refined_reservations(&self) -> bool {
        self.kind.reservations.len() > 1
    }

    /// Returns whether the resource is a persistent volume.
    pub fn is_persistent_volume(&self) -> bool {
        self.persistence_id().is_some()
    }

    /// Returns whether the resource can be revoked at any time.
    pub fn is_revocable(&self) -> bool {
        self.kind.revocable
    }

    /// Returns whether multiple tasks can use the resource concurrently.
    pub fn is_shared(&self) -> bool {
        self.kind.shared
    }

    /// Returns whether the resource can only be used whole: a persistent volume, a MOUNT or BLOCK disk, or a
    /// RAW disk with an ID.
    pub fn is_indivisible(&self) -> bool {
        self.kind.exclusive
    }

    /// Returns whether the agent must checkpoint the resource: it is dynamically reserved or a persistent
    /// volume, and does not belong to a resource provider.
    pub fn needs_checkpointing(&self) -> bool {
        self.provider_id().is_none() && (self.is_dynamically_reserved() || self.is_persistent_volume())
    }

    /// Returns whether `other` has the same metadata and its amount is contained in this one.
    pub fn contains(&self, other: &Resource) -> bool {
        if !self.same_kind(other) {
            return false;
        }
        if self.is_shared() {
            self.value == other.value && self.copies >= other.copies
        } else if self.kind.exclusive {
            self.value == other.value
        } else {
            self.value.contains(&other.value)
        }
    }

    /// Reduces a scalar to at most `limit`. Returns `false` and changes nothing if it exceeds `limit` but is
    /// indivisible.
    pub fn shrink(&mut self, limit: Scalar) -> bool {
        match &mut self.value {
            Value::Scalar(scalar) if *scalar > limit => {
                if self.kind.exclusive || self.kind.shared {
                    return false;
                }
                *scalar = limit;
                true
            }
            _ => true,
        }
    }

    /// The reservation label that names a disk which cannot hold a persistent volume.
    pub const VOLUME_NAME_LABEL: &'static str = "mesos.volume";

    /// Returns the name by which an operator refers to a volume.
    #[must_use]
    pub fn volume_name(&self) -> Option<&str> {
        self.persistence_id().or_else(|| {
            let labels = &self.disk().and(self.reservations().last())?.labels.as_ref()?.labels;
            labels.iter().find(|label| label.key == Self::VOLUME_NAME_LABEL)?.value.as_deref()
        })
    }

    /// Returns whether both have the same kind and allocation role, regardless of amount.
    #[inline]
    pub(crate) fn same_kind(&self, other: &Resource) -> bool {
        (Arc::ptr_eq(&self.kind, &other.kind) || self.kind == other.kind)
            && same_allocation(&self.allocation, &other.allocation)
    }

    /// Returns whether both can be merged into one entry.
    pub(crate) fn can_add(&self, other: &Resource) -> bool {
        self.same_kind(other)
            && if self.is_shared() { self.value == other.value } else { !self.kind.exclusive }
    }

    /// Returns a key that is equal for mergeable resources, or `None` if this one can never be merged.
    pub(crate) fn merge_key(&self) -> Option<MergeKey> {
        if self.kind.exclusive && !self.is_shared() {
            return None;
        }
        let amount = if self.is_shared() { self.scalar() } else { None };
        Some((self.kind.hash(), self.allocation.clone(), amount))
    }

    /// Returns whether `other` can be subtracted from this entry.
    pub(crate) fn can_subtract(&self, other: &Resource) -> bool {
        self.same_kind(other) && (!(self.is_shared() || self.kind.exclusive) || self.value == other.value)
    }

    pub(crate) fn add(&mut self, other: &Resource) {
        if self.is_shared() {
            self.copies = self.copies.saturating_add(other.copies);
        } else {
            self.value.add(&other.value);
        }
    }

    pub(crate) fn subtract(&mut self, other: &Resource) {
        if self.is_shared() {
            self.copies = self.copies.saturating_sub(other.copies);
        } else {
            self.value.subtract(&other.value);
        }
    }

    /// Returns a clone with `change` applied to its kind.
    pub(crate) fn with(&self, change: impl FnOnce(&mut Parts)) -> Self {
        let mut parts = self.kind.parts().clone();
        change(&mut parts);
        Self { kind: Kind::of(parts), ..self.clone() }
    }

    /// Returns the disk resource from which a volume was created.
    pub(crate) fn without_volume(&self) -> Self {
        let mut stripped = self.with(|parts| {
            parts.shared = false;
            parts.disk = parts.disk.take().filter(|disk| disk.source.is_some()).map(|disk| DiskInfo {
                persistence: None,
                volume: None,
                ..disk
            });
        });
        stripped.copies = 1;
        stripped
    }

    /// Validates and converts a protobuf resource in either reservation format.
    ///
    /// # Errors
    ///
    /// Fails if the resource is invalid. The error names the violated rule.
    pub fn from_proto(mut proto: v1::Resource) -> Result<Self, ResourceError> {
        validate::resource(&proto)?;
        format::upgrade(&mut proto);
        let value_type = proto.r#type();
        let value = match value_type {
            v1::value::Type::Scalar => {
                Value::Scalar(Scalar::from_f64(proto.scalar.map(|scalar| scalar.value).unwrap_or_default()))
            }
            v1::value::Type::Ranges => Value::Ranges(Arc::new(
                proto.ranges.unwrap_or_default().range.iter().map(|range| range.begin..=range.end).collect(),
            )),
            v1::value::Type::Set => {
                Value::Set(Arc::new(proto.set.unwrap_or_default().item.into_iter().collect()))
            }
            v1::value::Type::Text => return Err(ResourceError::invalid("Unsupported resource type")),
        };
        let parts = Parts {
            name: Name::from(proto.name.as_str()),
            value_type,
            reservations: proto.reservations,
            disk: proto.disk,
            provider_id: proto.provider_id.map(|id| id.value),
            revocable: proto.revocable.is_some(),
            shared: proto.shared.is_some(),
        };
        let allocation = proto.allocation_info.and_then(|info| info.role).map(Arc::from);
        Ok(Self { kind: Kind::of(parts), allocation, value, copies: 1 })
    }

    /// Converts to protobuf, in the post-refinement format.
    pub fn to_proto(&self) -> v1::Resource {
        let parts = self.kind.parts();
        let mut proto = v1::Resource {
            name: parts.name.to_string(),
            r#type: parts.value_type as i32,
            reservations: parts.reservations.clone(),
            disk: parts.disk.clone(),
            provider_id: parts.provider_id.clone().map(|value| v1::ResourceProviderId { value }),
            revocable: parts.revocable.then(RevocableInfo::default),
            shared: parts.shared.then(SharedInfo::default),
            allocation_info: self
                .allocation
                .as_deref()
                .map(|role| AllocationInfo { role: Some(role.to_owned()) }),
            ..Default::default()
        };
        match &self.value {
            Value::Scalar(scalar) => proto.scalar = Some((*scalar).into()),
            Value::Ranges(ranges) => proto.ranges = Some(ranges_to_proto(ranges)),
            Value::Set(items) => proto.set = Some(set_to_proto(items)),
        }
        proto
    }
}

/// Compares pointers first, because resources that are allocated together usually share the role string.
#[inline]
pub(crate) fn same_allocation(a: &Option<Arc<str>>, b: &Option<Arc<str>>) -> bool {
    match (a, b) {
        (Some(a), Some(b)) => Arc::ptr_eq(a, b) || a == b,
        (a, b) => a.is_none() && b.is_none(),
    }
}

impl PartialEq for Resource {
    fn eq(&self, other: &Self) -> bool {
        self.same_kind(other) && self.value == other.value && self.copies == other.copies
    }
}

impl Eq for Resource {}

impl TryFrom<v1::Resource> for Resource {
    type Error = ResourceError;
    fn try_from(proto: v1::Resource) -> Result<Self, ResourceError> {
        Self::from_proto(proto)
    }
}

impl From<&Resource> for v1::Resource {
    fn from(resource: &Resource) -> Self {
        resource.to_proto()
    }
}
