//! Quotas and their unsatisfied guarantees.
//!
//! Only top-level roles have guarantees, while limits apply to subtrees. A guarantee from `SET_QUOTA` counts
//! the role's own allocation, as in Mesos 1.5. One from `UPDATE_QUOTA` also counts its descendants, as in
//! later versions. A nested guarantee could only be a part of its parent's, and Mesos rejects it too. No
//! headroom is kept for resources that limits make unreachable.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound;
use std::sync::Arc;

use mesos_resources::{Name, Quantities, Scalar, roles};

use crate::ledger::Ledger;
use crate::mutation::{Fix, Mutations};
use crate::ranking::{Cursor, Rank, Ranking, SortKey};
use crate::role::Role;
use crate::roles::{Roles, without};
use crate::table::{QuotaKey, Slab};

/// A role's guarantee and limits.
///
/// Both apply to unreserved, non-revocable resources: offers of those never raise the role's charge above the
/// applicable guarantee or limit. All of the role's reservations are charged to it, whether used or not.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Quota {
    /// The guaranteed amounts. If `limits` is set, the role shares them with its descendants.
    pub guarantee: Quantities,
    /// The maximum amounts that may be charged to the role and its descendants. Unlisted resources have no
    /// limit. Above its guarantee, the role receives its fair share up to these limits.
    ///
    /// `None`, unlike an empty map, selects Mesos 1.5 semantics: the role is offered only its guarantee and
    /// no revocable resources, and the quota does not apply to its descendants.
    pub limits: Option<BTreeMap<Name, Scalar>>,
}

impl From<Quantities> for Quota {
    fn from(guarantee: Quantities) -> Self {
        Self { guarantee, limits: None }
    }
}

/// All quotas.
#[derive(Debug)]
pub(crate) struct Quotas {
    rows: BTreeMap<Arc<str>, Row>,
    names: Slab<QuotaKey, Arc<str>>,
    /// The number of quotas that have `limits` set.
    limits: usize,
    /// The quotas whose derived state must be recomputed.
    touched: BTreeSet<Arc<str>>,
    /// The required headroom: unreserved amounts that must stay free so that all guarantees can be met later.
    required: Quantities,
    /// The roles that have an active framework and an unsatisfied guarantee, in fair order.
    lacking: Ranking<QuotaKey>,
    /// Whether the unsatisfied guarantee of a role with an active framework has grown.
    demand_grew: bool,
    /// Whether the remaining capacity under some limit may have grown.
    limits_relaxed: bool,
    /// For each resource name, the number of roles in `lacking` that need it.
    needed: BTreeMap<Name, usize>,
    /// The tree's renumbering count when the sort keys here were computed.
    renumberings: u64,
}

#[derive(Debug)]
struct Row {
    key: QuotaKey,
    quota: Arc<Quota>,
    required: Quantities,
    unsatisfied: Quantities,
    /// The role's sort key in `Quotas::lacking`, if it is ranked there.
    lacking: Option<SortKey>,
}

impl Quotas {
    pub(super) fn new() -> Self {
        Self {
            rows: BTreeMap::new(),
            names: Slab::new(),
            limits: 0,
            touched: BTreeSet::new(),
            required: Quantities::new(),
            lacking: Ranking::new(),
            demand_grew: false,
            limits_relaxed: false,
            needed: BTreeMap::new(),
            renumberings: 0,
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.rows.is_empty()
    }

    pub(crate) fn has_limits(&self) -> bool {
        self.limits > 0
    }

    pub(crate) fn get(&self, role: &str) -> Option<&Arc<Quota>> {
        Some(&self.rows.get(role)?.quota)
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&str, &Quota)> {
        self.rows.iter().map(|(role, row)| (&**role, &*row.quota))
    }

    /// Returns the required headroom: unreserved amounts that must stay free so that all guarantees can be
    /// met later.
    pub(crate) fn required(&self) -> &Quantities {
        &self.required
    }

    /// Returns whether any role's unsatisfied guarantee has grown since the last call.
    pub(crate) fn take_demand_grew(&mut self) -> bool {
        std::mem::take(&mut self.demand_grew)
    }

    /// Records that the remaining capacity under some limit may have grown.
    pub(crate) fn relax_limits(&mut self) {
        self.limits_relaxed |= self.has_limits();
    }

    /// Returns whether the remaining capacity under some limit may have grown since the last call.
    pub(crate) fn take_limits_relaxed(&mut self) -> bool {
        std::mem::take(&mut self.limits_relaxed)
    }

    /// Returns whether a role with an active framework has an unsatisfied guarantee for this resource.
    pub(crate) fn is_needed(&self, name: &Name) -> bool {
        self.needed.contains_key(name)
    }

    fn count_needed(&mut self, names: &Quantities, more: bool) {
        for (name, _) in names.iter() {
            let count = self.needed.entry(name.clone()).or_default();
            *count = if more { *count + 1 } else { count.saturating_sub(1) };
            if *count == 0 {
                self.needed.remove(name);
            }
        }
    }

    /// Marks the quotas affected by a change to `role`, if any, for recomputation.
    pub(crate) fn touch(&mut self, role: &str) {
        if self.has_limits() {
            return self.touch_tree(role);
        }
        if let Some((role, _)) = self.rows.get_key_value(role)
            && !self.touched.contains(role)
        {
            self.touched.insert(role.clone());
        }
    }

    /// Marks all quotas under the role's top-level ancestor. A limit covers a whole subtree, so an allocation
    /// to one role reduces the capacity left for the others.
    fn touch_tree(&mut self, role: &str) {
        let top = role.split('/').next().unwrap_or(role);
        let below = (Bound::Excluded(format!("{top}/")), Bound::Unbounded);
        let below = self.rows.range::<str, _>((below.0.as_ref().map(String::as_str), below.1));
        let below = below.map(|(role, _)| role).take_while(|role| roles::is_strict_subrole(role, top));
        self.touched
            .extend(self.rows.get_key_value(top).map(|(top, _)| top).into_iter().chain(below).cloned());
    }

    /// Returns a quota's role, the quota, and its unsatisfied guarantee as of the last refresh.
    pub(crate) fn by_key(&self, key: QuotaKey) -> Option<(&Arc<str>, &Arc<Quota>, &Quantities)> {
        let (name, row) = self.rows.get_key_value(self.names.get(key)?)?;
        Some((name, &row.quota, &row.unsatisfied))
    }

    /// Returns whether a role's quota also applies to its descendants.
    fn is_for_tree(&self, role: &str) -> bool {
        self.has_limits() && self.get(role).is_some_and(|quota| quota.limits.is_some())
    }

    fn insert(&mut self, role: &str, quota: Arc<Quota>) {
        self.limits += usize::from(quota.limits.is_some());
        let key = self.names.insert(Arc::from(role));
        let row =
            Row { key, quota, required: Quantities::new(), unsatisfied: Quantities::new(), lacking: None };
        self.rows.insert(Arc::from(role), row);
        self.touch(role);
    }

    fn remove(&mut self, role: &str) {
        // Removing the limits may allow other roles to receive more.
        self.touch(role);
        self.touched.remove(role);
        if let Some(row) = self.rows.remove(role) {
            self.limits -= usize::from(row.quota.limits.is_some());
            self.require(&row.required, &Quantities::new());
            self.names.remove(row.key);
            if row.lacking.is_some() {
                self.lacking.replace(row.key, row.lacking, None);
                self.count_needed(&row.unsatisfied, false);
            }
        }
    }

    fn require(&mut self, old: &Quantities, new: &Quantities) {
        // Subtracting from a saturated sum would lose the overflow, so recompute it.
        if self.required.iter().any(|(_, amount)| amount == Scalar::MAX) {
            self.required = self.rows.values().fold(Quantities::new(), |sum, row| sum + &row.required);
        } else {
            self.required -= old;
            self.required += new;
        }
    }
}

impl Roles {
    /// Sets or removes the quota of a role.
    pub(crate) fn set_quota(&mut self, name: &str, quota: Option<Quota>) {
        let quota = quota.map(Arc::new);
        self.quotas.remove(name);
        if let Some(quota) = &quota {
            self.quotas.insert(name, quota.clone());
        }
        let Some(key) = self.table.key(name) else { return };
        if let Some(role) = self.table.get_mut(key) {
            role.quota = quota;
        }
        self.refresh_open(key);
    }

    /// Returns the amounts charged to a role: its reservations, whether used or not, and the rest of its
    /// non-revocable allocation. If its quota has limits, this includes its descendants.
    pub(crate) fn charged(&self, name: &str, ledger: &Ledger, mutations: Mutations) -> Quantities {
        if self.quotas.is_for_tree(name) {
            return self.charged_below(name, ledger);
        }
        let role = self.key(name).and_then(|role| self.get(role));
        if mutations.lacks(Fix::ReservationsAreCharged) {
            return role.map_or_else(Quantities::new, |role| role.non_revocable().clone());
        }
        let unreserved =
            role.map_or_else(Quantities::new, |role| role.non_revocable().clone() - role.reserved());
        unreserved + ledger.reserved_to(name).unwrap_or(&Quantities::new())
    }

    /// Recomputes the derived state of all changed quotas.
    pub(crate) fn refresh_quotas(&mut self, ledger: &Ledger, mutations: Mutations) {
        if self.quotas.renumberings != self.tree.renumberings() {
            self.quotas.renumberings = self.tree.renumberings();
            self.quotas.touched.extend(self.quotas.rows.keys().cloned());
        }
        while let Some(name) = self.quotas.touched.pop_first() {
            let Some(row) = self.quotas.rows.get(&name) else { continue };
            let required = self.required_for(&name, ledger, mutations);
            let unsatisfied = row.quota.guarantee.clone() - &self.charged(&name, ledger, mutations);
            let sort_key = if unsatisfied.is_empty() { None } else { self.sort_key_for_quota(&name, ledger) };
            if sort_key.is_some() && !(row.lacking.is_some() && row.unsatisfied.contains(&unsatisfied)) {
                self.quotas.demand_grew = true;
            }
            let Some(row) = self.quotas.rows.get_mut(&name) else { continue };
            let lacking = sort_key.is_some();
            let needed = row.lacking.is_some();
            let old_sort_key = std::mem::replace(&mut row.lacking, sort_key.clone());
            self.quotas.lacking.replace(row.key, old_sort_key, sort_key);
            let old = std::mem::replace(&mut row.unsatisfied, unsatisfied.clone());
            let before = std::mem::replace(&mut row.required, required.clone());
            self.quotas.require(&before, &required);
            if needed {
                self.quotas.count_needed(&old, false);
            }
            if lacking {
                self.quotas.count_needed(&unsatisfied, true);
            }
        }
    }

    /// Returns the headroom that a role requires.
    pub(crate) fn required_for(&self, name: &str, ledger: &Ledger, mutations: Mutations) -> Quantities {
        let Some(row) = self.quotas.rows.get(name) else { return Quantities::new() };
        let role = self.table.key(name).and_then(|role| self.table.get(role));
        let mut required = match row.quota.limits {
            Some(_) => row.quota.guarantee.clone() - &self.charged_below(name, ledger),
            None => required(&row.quota.guarantee, role, ledger.reserved_to(name), mutations),
        };
        // No headroom is needed for amounts that limits prevent the role from receiving.
        for (name, left) in self.capacity(name, ledger).iter() {
            required.set(name, required.get(name).min(left));
        }
        required
    }

    /// Returns `None` if no framework wants offers under the quota.
    fn sort_key_for_quota(&self, name: &str, ledger: &Ledger) -> Option<SortKey> {
        let sort_key = |node, amounts: &Quantities| {
            SortKey::new(
                amounts,
                self.tree.weight(name),
                self.tree.allocations(node),
                self.tree.ordinal_of(node),
            )
        };
        if self.quotas.is_for_tree(name) {
            return Some(sort_key(self.tree.open_node(name)?, &self.charged_below(name, ledger)));
        }
        let role = self.get(self.key(name)?).filter(|role| role.is_active())?;
        Some(sort_key(role.leaf, role.non_revocable()))
    }

    /// Returns the rank of a role's quota, if it has one and a framework wants offers under it.
    pub(crate) fn rank_for_quota(
        &self,
        name: &str,
        ledger: &Ledger,
        total: &Quantities,
    ) -> Option<(Rank, QuotaKey)> {
        let key = self.quotas.rows.get(name)?.key;
        Some((self.sort_key_for_quota(name, ledger)?.rank(total), key))
    }

    /// Starts a walk over the roles that have an active framework and an unsatisfied guarantee. End it with
    /// `close_lacking`.
    pub(crate) fn open_lacking(&mut self, total: &Quantities) -> Cursor<QuotaKey> {
        self.quotas.lacking.open(total)
    }

    pub(crate) fn next_lacking(&self, cursor: &mut Cursor<QuotaKey>) -> Option<(Rank, QuotaKey)> {
        let key = self.quotas.lacking.next(cursor)?;
        Some((cursor.rank()?, key))
    }

    pub(crate) fn close_lacking(&mut self, cursor: &Cursor<QuotaKey>) {
        self.quotas.lacking.close(cursor);
    }

    /// Returns how much more of each limited resource a role may receive: the minimum remaining under its own
    /// limits and those of its ancestors.
    pub(crate) fn capacity(&self, name: &str, ledger: &Ledger) -> RemainingCapacity {
        let mut capacity = RemainingCapacity::default();
        if !self.quotas.has_limits() {
            return capacity;
        }
        for path in std::iter::once(name).chain(roles::ancestors(name)) {
            let Some(limits) = self.quotas.get(path).and_then(|quota| quota.limits.as_ref()) else {
                continue;
            };
            capacity.narrow(limits, &self.charged_below(path, ledger));
        }
        capacity
    }

    /// Returns the amounts charged to a role and its descendants.
    pub(crate) fn charged_below(&self, path: &str, ledger: &Ledger) -> Quantities {
        let mut charged = ledger.reserved_below(path);
        if let Some(plain) = self.tree.plain_below(path) {
            charged += plain;
        }
        charged
    }

    /// Returns the total against which the shares of quota roles are computed.
    pub(crate) fn total_for_quota(&self, ledger: &Ledger, excluded: &Quantities) -> Quantities {
        without(ledger.non_revocable(), excluded)
    }
}

/// Returns the headroom that a role requires: its unsatisfied guarantee minus its unused reservations. This
/// is computed per role, so that one role's surplus does not offset another's deficit.
fn required(
    guarantee: &Quantities,
    role: Option<&Role>,
    reserved: Option<&Quantities>,
    mutations: Mutations,
) -> Quantities {
    let mut lacking = guarantee.clone();
    let mut unused = reserved.cloned().unwrap_or_default();
    if let Some(role) = role {
        lacking -= role.non_revocable();
        unused -= role.reserved();
    }
    // Without the fix, `required_headroom` subtracts the unused reservations across all roles.
    if mutations.lacks(Fix::SurplusIsPerRole) { lacking } else { lacking - &unused }
}

/// The amounts that a role may still receive, under its limits or beside the headroom. Unlisted resources have no limit.
#[derive(Clone, Debug, Default)]
pub(crate) struct RemainingCapacity(Vec<(Name, Scalar)>);

impl RemainingCapacity {
    /// Returns the amounts that can be offered while the `required` part of the `available` headroom stays free.
    pub(crate) fn beyond_headroom(required: &Quantities, available: &Quantities) -> Self {
        Self(required.iter().map(|(name, amount)| (name.clone(), available.get(name) - amount)).collect())
    }

    fn narrow(&mut self, limits: &BTreeMap<Name, Scalar>, charged: &Quantities) {
        for (name, most) in limits {
            let left = *most - charged.get(name);
            match self.0.iter_mut().find(|(known, _)| known == name) {
                Some((_, capacity)) => *capacity = (*capacity).min(left),
                None => self.0.push((name.clone(), left)),
            }
        }
    }

    /// Returns the remaining amount of a resource, or `None` if it is unlimited.
    pub(crate) fn of(&self, name: &str) -> Option<Scalar> {
        self.0.iter().find(|(known, _)| known.as_str() == name).map(|(_, capacity)| *capacity)
    }

    pub(crate) fn is_unlimited(&self) -> bool {
        self.0.is_empty()
    }

    /// Reduces the remaining amount of a resource.
    pub(crate) fn consume(&mut self, name: &str, amount: Scalar) {
        if let Some((_, capacity)) = self.0.iter_mut().find(|(known, _)| known.as_str() == name) {
            *capacity -= amount;
        }
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Name, Scalar)> {
        self.0.iter().map(|(name, capacity)| (name, *capacity))
    }
}
