//! Filters and totals over a collection.

use std::ops::Add;

use super::Resources;
use crate::{Name, Quantities, Ranges, Resource, Scalar};

impl Resources {
    /// Returns the resources that satisfy `keep`.
    pub fn filter(&self, keep: impl Fn(&Resource) -> bool) -> Resources {
        if self.items.iter().all(&keep) {
            return self.clone();
        }
        Self { items: self.items.iter().filter(|item| keep(item)).cloned().collect() }
    }

    /// Removes the resources that do not satisfy `keep`.
    pub fn retain(&mut self, keep: impl Fn(&Resource) -> bool) {
        if !self.items.iter().all(&keep) {
            self.items.retain(|item| keep(item));
        }
    }

    /// Returns the resources reserved for any role.
    pub fn reserved(&self) -> Resources {
        self.filter(Resource::is_reserved)
    }

    /// Returns the resources reserved for exactly this role.
    pub fn reserved_to(&self, role: &str) -> Resources {
        self.filter(|item| item.is_reserved_to(role))
    }

    /// Returns the unreserved resources.
    pub fn unreserved(&self) -> Resources {
        self.filter(Resource::is_unreserved)
    }

    /// Returns the resources that can be allocated to `role`: unreserved, or reserved for that role or an
    /// ancestor.
    pub fn reservable_to(&self, role: &str) -> Resources {
        self.filter(|item| item.is_reservable_to(role))
    }

    /// Returns the revocable resources.
    pub fn revocable(&self) -> Resources {
        self.filter(Resource::is_revocable)
    }

    /// Returns the non-revocable resources.
    pub fn non_revocable(&self) -> Resources {
        self.filter(|item| !item.is_revocable())
    }

    /// Returns the shared resources.
    pub fn shared(&self) -> Resources {
        self.filter(Resource::is_shared)
    }

    /// Returns the non-shared resources.
    pub fn non_shared(&self) -> Resources {
        self.filter(|item| !item.is_shared())
    }

    /// Returns the persistent volumes.
    pub fn persistent_volumes(&self) -> Resources {
        self.filter(Resource::is_persistent_volume)
    }

    /// Returns the scalar resources.
    pub fn scalars(&self) -> Resources {
        self.filter(|item| item.scalar().is_some())
    }

    /// Returns the resources with this name.
    pub fn named(&self, name: &str) -> Resources {
        self.filter(|item| item.name().as_str() == name)
    }

    /// Returns the sum of the scalars with this name, or `None` if there are none.
    pub fn get_scalar(&self, name: &str) -> Option<Scalar> {
        let mut found =
            self.items.iter().filter(|item| item.name().as_str() == name).filter_map(Resource::scalar);
        found.next().map(|first| found.fold(first, Add::add))
    }

    /// Returns the union of the ranges with this name, or `None` if there are none.
    pub fn get_ranges(&self, name: &str) -> Option<Ranges> {
        let mut found =
            self.items.iter().filter(|item| item.name().as_str() == name).filter_map(Resource::ranges);
        let first = found.next()?.clone();
        Some(found.fold(first, |all, more| all.union(more)))
    }

    /// Returns the total CPUs, in cores.
    pub fn cpus(&self) -> Option<f64> {
        self.get_scalar("cpus").map(Scalar::as_f64)
    }

    /// Returns the total memory, in MB.
    pub fn mem(&self) -> Option<f64> {
        self.get_scalar("mem").map(Scalar::as_f64)
    }

    /// Returns the total disk space, in MB.
    pub fn disk(&self) -> Option<f64> {
        self.get_scalar("disk").map(Scalar::as_f64)
    }

    /// Returns the total number of GPUs.
    pub fn gpus(&self) -> Option<f64> {
        self.get_scalar("gpus").map(Scalar::as_f64)
    }

    /// Returns the network ports.
    pub fn ports(&self) -> Option<Ranges> {
        self.get_ranges("ports")
    }

    /// Returns the sorted names of all resources.
    pub fn names(&self) -> Vec<Name> {
        let mut names: Vec<_> = self.items.iter().map(|item| item.name().clone()).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// Returns the scalar amounts by name. A shared resource counts once, regardless of its number of copies.
    pub fn quantities(&self) -> Quantities {
        let mut all = Quantities::new();
        for item in &self.items {
            if let Some(scalar) = item.scalar() {
                all.increase(item.name(), scalar);
            }
        }
        all
    }
}
