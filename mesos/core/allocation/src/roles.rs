//! The roles that have frameworks, and their allocations.

use std::collections::BTreeSet;
use std::sync::Arc;

use mesos_resources::{Quantities, Resources, Scalar};

use crate::quotas::Quotas;
use crate::ranking::Cursor;
use crate::role::Role;
use crate::table::{AgentKey, FrameworkKey, RoleKey, Table};
use crate::tally::{Charge, Tally};
use crate::tree::Tree;

/// All roles that have a framework that is subscribed to them or holds resources in them.
#[derive(Debug)]
pub(crate) struct Roles {
    pub(crate) tree: Tree,
    pub(crate) quotas: Quotas,
    pub(super) table: Table<Arc<str>, RoleKey, Role>,
    /// The total allocation of all roles.
    allocated: Quantities,
    /// The reserved part of `allocated`.
    allocated_reserved: Tally,
    /// The roles added or removed since the last call to `take_changed`.
    changed: BTreeSet<Arc<str>>,
}

impl Roles {
    pub(crate) fn new() -> Self {
        Self {
            tree: Tree::new(),
            quotas: Quotas::new(),
            table: Table::new(),
            allocated: Quantities::new(),
            allocated_reserved: Tally::default(),
            changed: BTreeSet::new(),
        }
    }

    /// Returns the total allocation of all roles.
    pub(crate) fn allocated(&self) -> &Quantities {
        &self.allocated
    }

    /// Returns the reserved part of the total allocation.
    pub(crate) fn allocated_reserved(&self) -> &Quantities {
        self.allocated_reserved.amounts()
    }

    pub(crate) fn take_changed(&mut self) -> BTreeSet<Arc<str>> {
        std::mem::take(&mut self.changed)
    }

    /// An addition and a removal cancel out, so the set stays bounded even if it is never taken.
    fn record_change(&mut self, name: &Arc<str>) {
        if !self.changed.remove(name) {
            self.changed.insert(Arc::clone(name));
        }
    }

    pub(crate) fn key(&self, name: &str) -> Option<RoleKey> {
        self.table.key(name)
    }

    pub(crate) fn get(&self, role: RoleKey) -> Option<&Role> {
        self.table.get(role)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (RoleKey, &Role)> {
        self.table.iter()
    }

    /// Adds a framework to a role as an inactive member, unless it is already a member.
    pub(crate) fn join(&mut self, name: &str, framework: FrameworkKey, ordinal: u64) -> RoleKey {
        let key = self.table.key(name).unwrap_or_else(|| self.create(name));
        if let Some(role) = self.table.get_mut(key) {
            role.join(framework, ordinal);
        }
        key
    }

    fn create(&mut self, name: &str) -> RoleKey {
        let name: Arc<str> = Arc::from(name);
        self.record_change(&name);
        // The leaf needs the key and the role needs the leaf.
        let quota = self.quotas.get(&name).cloned();
        let key = self.table.insert(name.clone(), Role::new(name.clone(), quota));
        let leaf = self.tree.insert(&name, key);
        if let Some(role) = self.table.get_mut(key) {
            role.leaf = leaf;
        }
        self.quotas.touch(&name);
        key
    }

    /// Removes a framework with no allocation from a role. Removes the role too if that was its last
    /// framework.
    pub(crate) fn leave(&mut self, key: RoleKey, framework: FrameworkKey) {
        let Some(role) = self.table.get_mut(key) else { return };
        role.leave(framework);
        if !role.is_empty() {
            return self.refresh_open(key);
        }
        let (name, leaf) = (role.name.clone(), role.leaf);
        self.record_change(&name);
        self.quotas.touch(&name);
        self.tree.remove(leaf);
        self.table.remove(&*name);
    }

    /// Sets whether a framework wants offers in a role.
    pub(crate) fn set_active(&mut self, key: RoleKey, framework: FrameworkKey, active: bool) {
        if let Some(role) = self.table.get_mut(key) {
            role.set_active(framework, active);
            self.refresh_open(key);
        }
    }

    /// Updates whether a role takes part in the second stage.
    pub(super) fn refresh_open(&mut self, key: RoleKey) {
        let Some(role) = self.table.get(key) else { return };
        self.tree.set_open(role.leaf, role.is_active() && !role.is_guaranteed_only());
        if role.quota.is_some() || self.quotas.has_limits() {
            self.quotas.touch(&role.name);
        }
    }

    /// Updates a framework's position in ID order.
    pub(crate) fn set_ordinal(&mut self, key: RoleKey, framework: FrameworkKey, ordinal: u64) {
        if let Some(role) = self.table.get_mut(key) {
            role.set_ordinal(framework, ordinal);
        }
    }

    /// Returns whether a framework has no allocation in a role.
    pub(crate) fn is_idle(&self, key: RoleKey, framework: FrameworkKey) -> bool {
        let member = self.table.get(key).and_then(|role| role.member(framework));
        member.is_none_or(|member| member.held().is_empty())
    }

    /// Charges resources to a framework in a role.
    pub(crate) fn charge(
        &mut self,
        key: RoleKey,
        framework: FrameworkKey,
        agent: AgentKey,
        resources: &Resources,
    ) {
        let Some(role) = self.table.get_mut(key).filter(|role| role.member(framework).is_some()) else {
            return;
        };
        let charge = Charge::of(resources);
        role.charge(framework, agent, resources, &charge);
        if let Some(reserved) = &charge.reserved {
            self.allocated_reserved.add(agent, reserved);
        }
        if role.quota.is_some() || self.quotas.has_limits() {
            self.quotas.touch(&role.name);
        }
        self.allocated += &self.tree.add(role.leaf, agent, &charge);
    }

    /// Releases the part of `resources` that is allocated to a framework in a role. Returns whether the
    /// framework has nothing left on the agent in that role.
    pub(crate) fn release(
        &mut self,
        key: RoleKey,
        framework: FrameworkKey,
        agent: AgentKey,
        resources: &Resources,
    ) -> bool {
        let Some(role) = self.table.get_mut(key) else { return true };
        let Some(taken) = role.take(framework, agent, resources) else { return true };
        let charge = Charge::of(&taken);
        role.release(framework, agent, &charge);
        if let Some(reserved) = &charge.reserved {
            self.allocated_reserved.remove(agent, reserved);
        }
        if role.quota.is_some() || self.quotas.has_limits() {
            self.quotas.touch(&role.name);
        }
        self.quotas.relax_limits();
        self.allocated -= &self.tree.subtract(role.leaf, agent, &charge);
        role.member(framework).is_none_or(|member| !member.held().contains_key(&agent))
    }

    /// Starts a walk over a role's active frameworks in fair order. End it with `close`.
    pub(crate) fn open(&mut self, key: RoleKey, excluded: &Quantities) -> Option<Cursor<FrameworkKey>> {
        let role = self.table.get_mut(key)?;
        // Framework shares are relative to the role's allocation.
        let total = without(self.tree.amounts(role.leaf)?, excluded);
        Some(role.open(&total))
    }

    pub(crate) fn close(&mut self, key: RoleKey, cursor: &Cursor<FrameworkKey>) {
        if let Some(role) = self.table.get_mut(key) {
            role.close(cursor);
        }
    }
}

/// Returns `amounts` without the resource names in `excluded`.
pub(crate) fn without(amounts: &Quantities, excluded: &Quantities) -> Quantities {
    let mut rest = amounts.clone();
    for (name, _) in excluded.iter() {
        rest.set(name, Scalar::ZERO);
    }
    rest
}
