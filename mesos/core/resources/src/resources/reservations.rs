//! Methods for reservations and allocation roles.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::v1::resource::ReservationInfo;

use super::Resources;
use crate::Resource;
use crate::resource::same_allocation;

impl Resources {
    /// Groups the reserved resources by the role of their last reservation.
    pub fn reservations(&self) -> BTreeMap<String, Resources> {
        let mut all: BTreeMap<String, Resources> = BTreeMap::new();
        for item in &self.items {
            if let Some(role) = item.reservation_role() {
                all.entry(role.to_owned()).or_default().items.push(item.clone());
            }
        }
        all
    }

    /// Returns whether any resource has multiple reservations.
    pub fn has_refined_reservations(&self) -> bool {
        self.items.iter().any(Resource::has_refined_reservations)
    }

    /// Removes the resources that have multiple reservations.
    pub fn strip_refined(&mut self) {
        self.retain(|item| !item.has_refined_reservations());
    }

    /// Sets the allocation role of all resources.
    pub fn allocate(&mut self, role: impl Into<Arc<str>>) {
        let role = role.into();
        self.reallocate(Some(&role));
    }

    /// Removes the allocation role from all resources.
    pub fn unallocate(&mut self) {
        self.reallocate(None);
    }

    fn reallocate(&mut self, role: Option<&Arc<str>>) {
        if self.items.iter().all(|item| item.allocation.as_ref() == role) {
            return;
        }
        // Entries that differed only in their allocation role must be merged.
        let mixed = self.items.windows(2).any(|pair| pair[0].allocation != pair[1].allocation);
        for item in self.items.make_mut() {
            item.allocation = role.cloned();
        }
        if mixed {
            *self = std::mem::take(&mut self.items).into_iter().collect();
        }
    }

    /// Groups the allocated resources by role, omitting unallocated ones.
    pub fn allocations(&self) -> impl Iterator<Item = (&str, Resources)> {
        // Fast path: there is nearly always a single role.
        let first = self.items.first().and_then(Resource::allocation_role);
        let only = first.filter(|_| {
            self.items.windows(2).all(|pair| same_allocation(&pair[0].allocation, &pair[1].allocation))
        });
        let mut several: BTreeMap<&str, Resources> = BTreeMap::new();
        for item in self.items.iter().filter(|_| only.is_none()) {
            if let Some(role) = item.allocation_role() {
                several.entry(role).or_default().items.push(item.clone());
            }
        }
        only.map(|role| (role, self.clone())).into_iter().chain(several)
    }

    /// Returns the resources with `reservation` appended to each.
    pub fn push_reservation(&self, reservation: &ReservationInfo) -> Resources {
        self.map(|item| item.with(|parts| parts.reservations.push(reservation.clone())))
    }

    /// Returns the resources with the last reservation removed from each. Unreserved ones are unchanged.
    pub fn pop_reservation(&self) -> Resources {
        self.map(|item| {
            item.with(|parts| {
                parts.reservations.pop();
            })
        })
    }

    /// Returns the resources with all reservations removed.
    pub fn to_unreserved(&self) -> Resources {
        self.map(|item| {
            if item.is_unreserved() { item.clone() } else { item.with(|parts| parts.reservations.clear()) }
        })
    }

    /// Finds resources with the amounts in `target`, regardless of reservation. Prefers the target's own
    /// role, then unreserved resources, then any other role. Returns `None` if there are not enough.
    pub fn find(&self, target: &Resources) -> Option<Resources> {
        let mut total = Resources::new();
        for wanted in &target.items {
            total += self.find_one(wanted)?;
        }
        Some(total)
    }

    fn find_one(&self, target: &Resource) -> Option<Resources> {
        let mut found = Resources::new();
        let mut remaining: Resources =
            std::iter::once(target.with(|parts| parts.reservations.clear())).collect();
        let mut candidates: Vec<&Resource> = self.items.iter().collect();
        candidates.sort_by_key(|item| match item.reservation_role() {
            Some(role) if target.reservation_role() == Some(role) => 0,
            None => 1,
            Some(_) => 2,
        });
        for candidate in candidates {
            let bare: Resources =
                std::iter::once(candidate.with(|parts| parts.reservations.clear())).collect();
            if bare.contains(&remaining) {
                let reservations = candidate.reservations();
                found += remaining.map(|item| item.with(|parts| parts.reservations = reservations.to_vec()));
                return Some(found);
            }
            if remaining.contains(&bare) {
                found.insert(candidate.clone());
                remaining -= &bare;
            }
        }
        None
    }
}
