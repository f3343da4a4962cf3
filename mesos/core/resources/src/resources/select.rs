//! Parts of a collection, and how much it has of something.

use std::ops::Add;

use super::Resources;
use crate::{Name, Quantities, Ranges, Resource, Scalar};

impl Resources {
    /// Those that satisfy a condition.
    pub fn filter(&self, keep: impl Fn(&Resource) -> bool) -> Resources {
        if self.items.iter().all(&keep) {
            return self.clone();
        }
        Self { items: self.items.iter().filter(|item| keep(item)).cloned().collect() }
    }

    /// Drops those that do not satisfy a condition.
    pub fn retain(&mut self, keep: impl Fn(&Resource) -> bool) {
        if !self.items.iter().all(&keep) {
            self.items.retain(|item| keep(item));
        }
    }

    /// Those reserved for any role.
    pub fn reserved(&self) -> Resources {
        self.filter(Resource::is_reserved)
    }

    /// Those reserved for exactly this role.
    pub fn reserved_to(&self, role: &str) -> Resources {
        self.filter(|item| item.is_reserved_to(role))
    }

    /// Those reserved for no role.
    pub fn unreserved(&self) -> Resources {
        self.filter(Resource::is_unreserved)
    }

    /// Those that may be given to the role: unreserved, or reserved for it or for a role above it.
    pub fn reservable_to(&self, role: &str) -> Resources {
        self.filter(|item| item.is_reservable_to(role))
    }

    /// Those that may be taken back at any time.
    pub fn revocable(&self) -> Resources {
        self.filter(Resource::is_revocable)
    }

    /// Those that are held until given back.
    pub fn non_revocable(&self) -> Resources {
        self.filter(|item| !item.is_revocable())
    }

    /// Those that several tasks may use at once.
    pub fn shared(&self) -> Resources {
        self.filter(Resource::is_shared)
    }

    /// Those that one user has alone.
    pub fn non_shared(&self) -> Resources {
        self.filter(|item| !item.is_shared())
    }

    /// The persistent volumes.
    pub fn persistent_volumes(&self) -> Resources {
        self.filter(Resource::is_persistent_volume)
    }

    /// The scalars.
    pub fn scalars(&self) -> Resources {
        self.filter(|item| item.scalar().is_some())
    }

    /// Those of this name.
    pub fn named(&self, name: &str) -> Resources {
        self.filter(|item| item.name().as_str() == name)
    }

    /// The sum of the scalars of this name, if there are any.
    pub fn get_scalar(&self, name: &str) -> Option<Scalar> {
        let mut found =
            self.items.iter().filter(|item| item.name().as_str() == name).filter_map(Resource::scalar);
        found.next().map(|first| found.fold(first, Add::add))
    }

    /// The sum of the ranges of this name, if there are any.
    pub fn get_ranges(&self, name: &str) -> Option<Ranges> {
        let mut found =
            self.items.iter().filter(|item| item.name().as_str() == name).filter_map(Resource::ranges);
        let first = found.next()?.clone();
        Some(found.fold(first, |all, more| all.union(more)))
    }

    /// Processors, in cores.
    pub fn cpus(&self) -> Option<f64> {
        self.get_scalar("cpus").map(Scalar::as_f64)
    }

    /// Memory, in MB.
    pub fn mem(&self) -> Option<f64> {
        self.get_scalar("mem").map(Scalar::as_f64)
    }

    /// Disk space, in MB.
    pub fn disk(&self) -> Option<f64> {
        self.get_scalar("disk").map(Scalar::as_f64)
    }

    /// Graphics processors.
    pub fn gpus(&self) -> Option<f64> {
        self.get_scalar("gpus").map(Scalar::as_f64)
    }

    /// Network ports.
    pub fn ports(&self) -> Option<Ranges> {
        self.get_ranges("ports")
    }

    /// The names of all resources, sorted.
    pub fn names(&self) -> Vec<Name> {
        let mut names: Vec<_> = self.items.iter().map(|item| item.name().clone()).collect();
        names.sort_unstable();
        names.dedup();
        names
    }

    /// The scalars as bare amounts by name. A shared resource counts once, however many copies there are.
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
