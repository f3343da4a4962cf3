//! The canonical collection.

mod arithmetic;
mod many;
mod owners;
mod select;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::sync::Arc;

use ecow::EcoVec;
use mesos_api::v1;

use crate::resource::MergeKey;
use crate::{Quantities, Resource, ResourceError};

/// How many different resources are taken from outside: ten thousand volumes, and what an agent has beside them.
const ITEMS_FROM_OUTSIDE_MAX: usize = 12_000;

/// From how many on it pays to know where to look for one.
const INDEXED_ITEMS_MIN: usize = 64;

/// Resources, merged as far as they can be, with no empty one among them.
///
/// Taking away what is not there is harmless: amounts stop at zero. Two collections are equal when
/// they hold the same, in whatever order. A clone shares all with the original until one of them changes.
#[derive(Clone, Default)]
pub struct Resources {
    items: EcoVec<Resource>,
}

impl Resources {
    /// Nothing.
    pub const fn new() -> Self {
        Self { items: EcoVec::new() }
    }

    /// Checks and collects resources from outside, whichever form their reservations have.
    ///
    /// # Errors
    ///
    /// The first resource that breaks a rule, and the rule; or that there are more than twelve thousand
    /// different ones, since much that is done with resources takes the square of their number.
    pub fn from_protos(protos: impl IntoIterator<Item = v1::Resource>) -> Result<Self, ResourceError> {
        let protos = protos.into_iter();
        let mut all = Self { items: EcoVec::with_capacity(protos.size_hint().0.min(1024)) };
        // Where to look for what can be merged, once that is faster than to look everywhere.
        let mut places: HashMap<_, Vec<usize>> = HashMap::new();
        for proto in protos {
            let resource = Resource::from_proto(proto)?;
            if all.items.len() < INDEXED_ITEMS_MIN {
                all.insert(resource);
                continue;
            }
            if places.is_empty() {
                let keys = all.items.iter().enumerate();
                keys.for_each(|(at, item)| places.entry(item.merge_key()).or_default().push(at));
            }
            all.insert_among(resource, &mut places);
            if all.items.len() > ITEMS_FROM_OUTSIDE_MAX {
                let text = format!("More than {ITEMS_FROM_OUTSIDE_MAX} different resources");
                return Err(ResourceError::invalid(text));
            }
        }
        Ok(all)
    }

    /// Adds a resource; `places` tells where those are that have its key.
    fn insert_among(&mut self, resource: Resource, places: &mut HashMap<Option<MergeKey>, Vec<usize>>) {
        if resource.is_empty() {
            return;
        }
        let key = resource.merge_key();
        let same = places.entry(key.clone()).or_default();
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

    /// The wire form, with reservations as lists; a shared resource appears once.
    pub fn to_protos(&self) -> Vec<v1::Resource> {
        self.items.iter().map(Resource::to_proto).collect()
    }

    /// The resources, in no particular order.
    #[inline]
    pub fn iter(&self) -> std::slice::Iter<'_, Resource> {
        self.items.iter()
    }

    /// How many distinct resources there are.
    #[inline]
    pub fn len(&self) -> usize {
        self.items.len()
    }

    /// Whether there are none.
    #[inline]
    pub fn is_empty(&self) -> bool {
        self.items.is_empty()
    }

    /// Adds one resource.
    pub fn insert(&mut self, resource: Resource) {
        if resource.is_empty() {
            return;
        }
        if resource.is_indivisible() && !resource.is_shared() {
            return self.items.push(resource);
        }
        match self.items.make_mut().iter_mut().find(|item| item.can_add(&resource)) {
            Some(item) => item.add(&resource),
            None => self.items.push(resource),
        }
    }

    /// Takes away one resource, as far as it is there.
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

    /// Whether one is a clone of the other, and neither has changed since.
    #[inline]
    fn is(&self, other: &Resources) -> bool {
        std::ptr::eq(self.items.as_slice(), other.items.as_slice())
    }

    /// Whether both are seen at a glance to be the same, but for the roles that they are allocated to. Where the order
    /// differs, or reservations and disks do not stem from the same ones, they are not.
    pub fn is_like(&self, other: &Resources) -> bool {
        let same = |(ours, theirs): (&Resource, &Resource)| {
            Arc::ptr_eq(&ours.kind, &theirs.kind)
                && ours.value == theirs.value
                && ours.copies == theirs.copies
        };
        self.len() == other.len() && self.iter().zip(other).all(same)
    }

    /// Whether all of `other` is here; copies of shared resources are counted.
    pub fn contains(&self, other: &Resources) -> bool {
        if self.is(other) {
            return true;
        }
        if self.both_are_many(other) {
            return self.contains_many(other);
        }
        // Distinct resources are contained in distinct ones of ours, except things that are never
        // merged: several equal ones need as many here.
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

    /// Whether a resource is here, by itself.
    pub fn has(&self, resource: &Resource) -> bool {
        self.items.iter().any(|item| item.contains(resource))
    }

    /// Whether a resource from outside is valid and here.
    pub fn contains_resource(&self, proto: &v1::Resource) -> bool {
        Resource::from_proto(proto.clone()).is_ok_and(|wanted| self.has(&wanted))
    }

    /// Whether the scalars by name, whoever owns them, reach these amounts.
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
