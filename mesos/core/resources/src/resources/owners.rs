//! The roles that resources are reserved for, and allocated to.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_api::v1::resource::ReservationInfo;

use super::Resources;
use crate::Resource;
use crate::resource::same_allocation;

impl Resources {
    /// What is reserved, by the role of the last reservation.
    pub fn reservations(&self) -> BTreeMap<String, Resources> {
        let mut all: BTreeMap<String, Resources> = BTreeMap::new();
        for item in &self.items {
            if let Some(role) = item.reservation_role() {
                all.entry(role.to_owned()).or_default().items.push(item.clone());
            }
        }
        all
    }

    /// Whether any has more than one reservation.
    pub fn has_refined_reservations(&self) -> bool {
        self.items.iter().any(Resource::has_refined_reservations)
    }

    /// Drops those with more than one reservation.
    pub fn strip_refined(&mut self) {
        self.retain(|item| !item.has_refined_reservations());
    }

    /// Allocates all to a role.
    pub fn allocate(&mut self, role: impl Into<Arc<str>>) {
        let role = role.into();
        self.reallocate(Some(&role));
    }

    /// Makes all unallocated.
    pub fn unallocate(&mut self) {
        self.reallocate(None);
    }

    fn reallocate(&mut self, role: Option<&Arc<str>>) {
        if self.items.iter().all(|item| item.allocation.as_ref() == role) {
            return;
        }
        // Entries that differed in their allocation alone must merge.
        let mixed = self.items.windows(2).any(|pair| pair[0].allocation != pair[1].allocation);
        for item in self.items.make_mut() {
            item.allocation = role.cloned();
        }
        if mixed {
            *self = std::mem::take(&mut self.items).into_iter().collect();
        }
    }

    /// What is allocated, by role; what is not allocated is left out.
    pub fn allocations(&self) -> impl Iterator<Item = (&str, Resources)> {
        // Nearly always there is one role, and nothing to sort.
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

    /// All with one more reservation on top.
    pub fn push_reservation(&self, reservation: &ReservationInfo) -> Resources {
        self.map(|item| item.with(|parts| parts.reservations.push(reservation.clone())))
    }

    /// All without the last reservation; what is unreserved stays as it is.
    pub fn pop_reservation(&self) -> Resources {
        self.map(|item| {
            item.with(|parts| {
                parts.reservations.pop();
            })
        })
    }

    /// All without any reservation.
    pub fn to_unreserved(&self) -> Resources {
        self.map(|item| {
            if item.is_unreserved() { item.clone() } else { item.with(|parts| parts.reservations.clear()) }
        })
    }

    /// Looks for as much as `target`, wherever it is reserved: first where the target says, then
    /// among what is unreserved, then anywhere. The result is what was found.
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
