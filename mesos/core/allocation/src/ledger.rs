//! Cluster-wide resource totals, maintained incrementally so that runs need not compute them.

use std::collections::BTreeMap;
use std::ops::Bound;

use mesos_resources::{Quantities, Scalar, roles};

use crate::agent::Agent;

#[derive(Debug, Default)]
pub(crate) struct Ledger {
    total: Quantities,
    non_revocable: Quantities,
    reserved: Quantities,
    reservations: BTreeMap<String, Quantities>,
    free_revocable: Quantities,
}

impl Ledger {
    /// Returns the total resources of all agents.
    pub(crate) fn total(&self) -> &Quantities {
        &self.total
    }

    /// Returns the total non-revocable resources.
    pub(crate) fn non_revocable(&self) -> &Quantities {
        &self.non_revocable
    }

    /// Returns the total reserved resources, whether allocated or not.
    pub(crate) fn reserved(&self) -> &Quantities {
        &self.reserved
    }

    /// Returns the resources reserved for exactly this role, whether allocated or not.
    pub(crate) fn reserved_to(&self, role: &str) -> Option<&Quantities> {
        self.reservations.get(role)
    }

    /// Returns the resources reserved for this role and its descendants, whether allocated or not.
    pub(crate) fn reserved_below(&self, path: &str) -> Quantities {
        let mut all = self.reserved_to(path).cloned().unwrap_or_default();
        // Keys that start with `path/` are contiguous.
        let below = (Bound::Excluded(format!("{path}/")), Bound::Unbounded);
        for (_, amounts) in
            self.reservations.range(below).take_while(|(role, _)| roles::is_strict_subrole(role, path))
        {
            all += amounts;
        }
        all
    }

    /// Returns whether a total has saturated, in which case subtracting from it would give a wrong result.
    pub(crate) fn is_saturated(&self) -> bool {
        [&self.total, &self.non_revocable, &self.reserved, &self.free_revocable]
            .iter()
            .any(|sum| sum.iter().any(|(_, amount)| amount == Scalar::MAX))
    }

    /// Returns the unallocated revocable resources.
    pub(crate) fn free_revocable(&self) -> &Quantities {
        &self.free_revocable
    }

    pub(crate) fn add(&mut self, agent: &Agent) {
        self.total += &agent.total().quantities();
        self.non_revocable += &agent.non_revocable();
        for (role, amounts) in agent.reservations() {
            self.reserved += amounts;
            match self.reservations.get_mut(&**role) {
                Some(all) => *all += amounts,
                None => {
                    self.reservations.insert(role.to_string(), amounts.clone());
                }
            }
        }
        self.add_free(agent);
    }

    pub(crate) fn remove(&mut self, agent: &Agent) {
        self.total -= &agent.total().quantities();
        self.non_revocable -= &agent.non_revocable();
        for (role, amounts) in agent.reservations() {
            self.reserved -= amounts;
            if let Some(all) = self.reservations.get_mut(&**role) {
                *all -= amounts;
                if all.is_empty() {
                    self.reservations.remove(&**role);
                }
            }
        }
        self.remove_free(agent);
    }

    /// Adds the agent's free revocable resources, which can change with every allocation.
    pub(crate) fn add_free(&mut self, agent: &Agent) {
        // Most agents have none.
        if !agent.free_revocable().is_empty() {
            self.free_revocable += agent.free_revocable();
        }
    }

    pub(crate) fn remove_free(&mut self, agent: &Agent) {
        if !agent.free_revocable().is_empty() {
            self.free_revocable -= agent.free_revocable();
        }
    }
}
