//! The canonical collection of resources.

mod arithmetic;
mod indexed;
mod reservations;
mod select;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::Arc;

use ecow::EcoVec;
use mesos_api::v1;

use crate::resource::MergeKey;
use crate::{Quantities, Resource, ResourceError};

/// The maximum number of distinct resources in external input: 10,000 volumes plus an agent's other
/// resources.
const EXTERNAL_ITEMS_MAX: usize = 12_000;

/// The collection size from which an index is faster than a linear search.
const INDEXED_ITEMS_MIN: usize = 64;

/// A collection of resources in which mergeable entries are merged and none is empty.
///
/// Subtraction saturates at zero, so subtracting absent resources is harmless. Equality ignores order. Clones
/// are copy-on-write.
#[derive(Clone, Default)]
pub struct Resources {
    items: EcoVec<Resource>,
}

impl Resources {
    /// Creates an empty collection.
    pub const fn new() -> Self {
        Self { items: EcoVec::new() }
    }

    /// Validates and collects protobuf resources in either reservation format.
    ///
    /// # Errors
    ///
    /// Fails on the first invalid resource, naming the violated rule. Also fails if there are more than
    /// 12,000 distinct resources, because many operations take quadratic time.
    pub fn from_protos(protos: impl IntoIterator<Item = v1::Resource>) -> Result<Self, ResourceError> {
        let protos = protos.into_iter();
        let mut all = Self { items: EcoVec::with_capacity(protos.size_hint().0.min(1024)) };
        // An index of merge candidates, built once it is faster than a linear search.
        let mut index: HashMap<_, Vec<usize>> = HashMap::new();
        for proto in protos {
            let resource = Resource::from_proto(proto)?;
            if all.items.len() < INDEXED_ITEMS_MIN {
                all.insert(resource);
                continue;
            }
            if index.is_empty() {
                let keys = all.items.iter().enumerate();
                keys.for_each(|(at, item)| index.entry(item.merge_key()).or_default().push(at));
            }
            all.insert_indexed(resource, &mut index);
            if all.items.len() > EXTERNAL_ITEMS_MAX {
                let text = format!("More than {EXTERNAL_ITEMS_MAX} distinct resources");
                return Err(ResourceError::invalid(text));
            }
        }
        Ok(all)
    }

    /// Adds a resource, using and updating `index`, which maps merge keys to positions.
    fn insert_indexed(&mut self, resource: Resource, index: &mut HashMap<Option<MergeKey>, Vec<usize>>) {
        if resource.is_empty() {
            return;
        }
        let key = resource.merge_key();
        let same = index.entry(key.clone()).or_default();
        let found = key.is_some().then(|| {
            let fits = |at: &&usize| self.items.get(**at).is_some_and(|item| item.can_add(&resource));
            same.iter().find(fits).copied()
        });
        match found.flatten().and_then(|at| self.items.make_mut().get_mut(at)) {
            Some(item) => item.add(&resource),
            None => {
                same.push(self.items.len());
                self.items.push(resource);
            }
        }
    }

    /// Converts to protobuf, in the post-refinement format. A shared resource appears once.
    pub fn to_protos(&self) -> Vec<v1::Resource> {
        self.items.iter().map(Resource::to_proto).collect()
    }

    /// Iterates over the resources in no particular order.
    #[inline]
    pub fn iter(&self) -> std::slice::Iter<'_, Resource> {
        self.items.iter()
    }

    /// Returns the number of distinct resources.
    #[inline]
    pub fn len(&self) -> usize {
        self.items.len()
    }

    /// Returns whether the collection is empty.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Adds one resource.
    pub fn insert(&mut self, resource: Resource) {
        self.insert_from(Cow::Owned(resource));
    }

    /// Adds one resource, which it copies only if no item can absorb it.
    #[inline]
    fn insert_from(&mut self, resource: Cow<'_, Resource>) {
        if resource.is_empty() {
            return;
        }
        if resource.is_indivisible() && !resource.is_shared() {
            return self.items.push(resource.into_owned());
        }
        match self.items.make_mut().iter_mut().find(|item| item.can_add(&resource)) {
            Some(item) => item.add(&resource),
            None => self.items.push(resource.into_owned()),
        }
    }

    /// Subtracts one resource, ignoring any part that is not present.
    pub fn remove(&mut self, resource: &Resource) {
        let Some(at) = self.items.iter().position(|item| item.can_subtract(resource)) else { return };
        let items = self.items.make_mut();
        let Some(item) = items.get_mut(at) else { return };
        if item.is_shared() || item.value != resource.value {
            item.subtract(resource);
            if !item.is_empty() {
                return;
            }
        }
        items.swap(at, items.len() - 1);
        self.items.pop();
    }

    /// Returns whether both share the same storage, as unmodified clones do.
    #[inline]
    fn shares_storage(&self, other: &Resources) -> bool {
        std::ptr::eq(self.items.as_slice(), other.items.as_slice())
    }

    /// A fast, conservative equality check that ignores allocation roles. Returns `false` if the order
    /// differs, or if reservations and disks are equal but not clones of each other.
    pub fn is_like(&self, other: &Resources) -> bool {
        let same = |(ours, theirs): (&Resource, &Resource)| {
            Arc::ptr_eq(&ours.kind, &theirs.kind)
                && ours.value == theirs.value
                && ours.copies == theirs.copies
        };
        self.len() == other.len() && self.iter().zip(other).all(same)
    }

    /// Returns whether this contains all of `other`, counting copies of shared resources.
    pub fn contains(&self, other: &Resources) -> bool {
        if self.shares_storage(other) {
            return true;
        }
        if self.should_index(other) {
            return self.contains_indexed(other);
        }
        // Distinct resources match distinct entries, except for those that are never merged: each of several
        // equal ones needs its own entry.
        let mut taken: Vec<bool> = Vec::new();
        other.items.iter().all(|wanted| {
            let indivisible = wanted.is_indivisible() && !wanted.is_shared();
            let found =
                self.items.iter().enumerate().find(|(at, item)| {
                    item.contains(wanted) && !(indivisible && taken.get(*at) == Some(&true))
                });
            if let (Some((at, _)), true) = (found, indivisible) {
                taken.resize(self.items.len(), false);
                taken.get_mut(at).into_iter().for_each(|taken| *taken = true);
            }
            found.is_some()
        })
    }

    /// Returns whether a single entry contains `resource`.
    pub fn has(&self, resource: &Resource) -> bool {
        self.items.iter().any(|item| item.contains(resource))
    }

    /// Returns whether a protobuf resource is valid and contained in this collection.
    pub fn contains_resource(&self, proto: &v1::Resource) -> bool {
        Resource::from_proto(proto.clone()).is_ok_and(|wanted| self.has(&wanted))
    }

    /// Returns whether the scalar totals by name are at least `quantities`, ignoring reservations and
    /// allocation roles.
    pub fn contains_quantities(&self, quantities: &Quantities) -> bool {
        self.quantities().contains(quantities)
    }

    pub(crate) fn map(&self, change: impl Fn(&Resource) -> Resource) -> Resources {
        self.items.iter().map(change).collect()
    }
}

impl PartialEq for Resources {
    fn eq(&self, other: &Self) -> bool {
        self.items.len() == other.items.len() && self.contains(other) && other.contains(self)
    }
}

impl Eq for Resources {}

impl FromIterator<Resource> for Resources {
    fn from_iter<I: IntoIterator<Item = Resource>>(resources: I) -> Self {
        let mut all = Self::new();
        resources.into_iter().for_each(|resource| all.insert(resource));
        all
    }
}

impl Extend<Resource> for Resources {
    fn extend<I: IntoIterator<Item = Resource>>(&mut self, resources: I) {
        resources.into_iter().for_each(|resource| self.insert(resource));
    }
}

impl From<Resource> for Resources {
    fn from(resource: Resource) -> Self {
        std::iter::once(resource).collect()
    }
}

impl<'a> IntoIterator for &'a Resources {
    type Item = &'a Resource;
    type IntoIter = std::slice::Iter<'a, Resource>;
    fn into_iter(self) -> Self::IntoIter {
        self.items.iter()
    }
}

impl IntoIterator for Resources {
    type Item = Resource;
    type IntoIter = ecow::vec::IntoIter<Resource>;
    fn into_iter(self) -> Self::IntoIter {
        self.items.into_iter()
    }
}
