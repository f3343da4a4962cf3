//! The allocator's per-role state, including each framework's allocation in the role.

use std::collections::BTreeMap;
use std::sync::Arc;

use mesos_resources::{Quantities, Resource, Resources};

use crate::Quota;
use crate::filter::FilterCount;
use crate::ranking::{Cursor, Ranking, SortKey};
use crate::table::{AgentKey, FrameworkKey, NodeKey};
use crate::tally::{Charge, Tally};

/// A framework that holds this many copies of a shared resource is offered more only together with other
/// resources.
const COPIES_MAX: usize = 4;

/// A role that has at least one framework that is subscribed to it or holds resources in it.
#[derive(Debug)]
pub(crate) struct Role {
    pub(crate) name: Arc<str>,
    pub(crate) leaf: NodeKey,
    pub(crate) quota: Option<Arc<Quota>>,
    members: BTreeMap<FrameworkKey, Box<Member>>,
    /// The number of active members.
    active: usize,
    /// The active members in fair order.
    ranking: Ranking<FrameworkKey>,
    /// The members that changed since they were last ranked.
    touched: Vec<FrameworkKey>,
    /// The non-revocable allocation, which counts against quota.
    non_revocable: Tally,
    /// The allocated reservations.
    reserved: Tally,
    pub(crate) offer_filters: FilterCount,
    /// The resources most recently allocated to the role.
    latest: Resources,
}

/// A framework in a role.
#[derive(Debug)]
pub(crate) struct Member {
    /// Whether the framework wants offers in this role.
    pub(crate) active: bool,
    /// The framework's position in ID order, used to break ties.
    ordinal: u64,
    tally: Tally,
    allocations: u64,
    /// The framework's resources in this role, by agent.
    held: BTreeMap<AgentKey, Resources>,
    sort_key: Option<SortKey>,
    touched: bool,
}

impl Member {
    /// Returns the framework's resources in this role, by agent.
    pub(crate) fn held(&self) -> &BTreeMap<AgentKey, Resources> {
        &self.held
    }

    /// Returns the framework's total allocation in this role, counting shared resources once.
    pub(crate) fn amounts(&self) -> &Quantities {
        self.tally.amounts()
    }

    /// Returns the values that order frameworks with equal shares.
    pub(crate) fn tiebreak(&self) -> (u64, u64) {
        (self.allocations, self.ordinal)
    }
}

impl Role {
    pub(crate) fn new(name: Arc<str>, quota: Option<Arc<Quota>>) -> Self {
        Self {
            name,
            leaf: NodeKey::default(),
            quota,
            members: BTreeMap::new(),
            active: 0,
            ranking: Ranking::new(),
            touched: Vec::new(),
            non_revocable: Tally::default(),
            reserved: Tally::default(),
            offer_filters: FilterCount::default(),
            latest: Resources::new(),
        }
    }

    /// Returns `resources` with this role as their allocation role. Agents are often identical, so
    /// consecutive equal allocations share their memory.
    pub(crate) fn allocate(&mut self, mut resources: Resources) -> Resources {
        if !self.latest.is_like(&resources) {
            resources.allocate(self.name.clone());
            self.latest = resources;
        }
        self.latest.clone()
    }

    /// Returns the non-revocable allocation, which counts against quota.
    pub(crate) fn non_revocable(&self) -> &Quantities {
        self.non_revocable.amounts()
    }

    /// Returns the allocated reservations.
    pub(crate) fn reserved(&self) -> &Quantities {
        self.reserved.amounts()
    }

    pub(crate) fn members(&self) -> impl Iterator<Item = (FrameworkKey, &Member)> {
        self.members.iter().map(|(key, member)| (*key, &**member))
    }

    pub(crate) fn member(&self, framework: FrameworkKey) -> Option<&Member> {
        self.members.get(&framework).map(Box::as_ref)
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.members.is_empty()
    }

    /// Returns whether any framework wants offers in this role.
    pub(crate) fn is_active(&self) -> bool {
        self.active > 0
    }

    /// Returns whether the role receives only its guarantee. In a quota without limits, the guarantee is also
    /// the limit.
    pub(crate) fn is_guaranteed_only(&self) -> bool {
        self.quota.as_ref().is_some_and(|quota| quota.limits.is_none())
    }

    /// Returns whether `resources` are all shared and the framework already holds many copies of them. Shared
    /// resources never run out, so without this check an unresponsive framework would receive another offer
    /// in every run.
    pub(crate) fn has_max_shared_copies(
        &self,
        framework: FrameworkKey,
        agent: AgentKey,
        resources: &Resources,
    ) -> bool {
        resources.iter().all(Resource::is_shared)
            && self.member(framework).and_then(|member| member.held.get(&agent)).is_some_and(|held| {
                let mut plenty: Resources = std::iter::repeat_n(resources.clone(), COPIES_MAX).sum();
                plenty.allocate(self.name.clone());
                held.contains(&plenty)
            })
    }

    /// Adds a framework as an inactive member, unless it is already a member.
    pub(super) fn join(&mut self, framework: FrameworkKey, ordinal: u64) {
        let member = || Member {
            active: false,
            ordinal,
            tally: Tally::default(),
            allocations: 0,
            held: BTreeMap::new(),
            sort_key: None,
            touched: false,
        };
        self.members.entry(framework).or_insert_with(|| Box::new(member()));
    }

    pub(super) fn leave(&mut self, framework: FrameworkKey) {
        self.set_active(framework, false);
        if let Some(member) = self.members.remove(&framework) {
            self.ranking.replace(framework, member.sort_key, None);
        }
        // Keep frameworks that join and leave between walks from accumulating in the list.
        if self.touched.len() > 2 * self.members.len() {
            self.rerank();
        }
    }

    pub(super) fn set_active(&mut self, framework: FrameworkKey, active: bool) {
        let Some(member) = self.members.get_mut(&framework) else { return };
        if member.active != active {
            member.active = active;
            self.active = if active { self.active + 1 } else { self.active.saturating_sub(1) };
            self.touch(framework);
        }
    }

    pub(super) fn set_ordinal(&mut self, framework: FrameworkKey, ordinal: u64) {
        if let Some(member) = self.members.get_mut(&framework) {
            member.ordinal = ordinal;
            self.touch(framework);
        }
    }

    fn touch(&mut self, framework: FrameworkKey) {
        if let Some(member) = self.members.get_mut(&framework).filter(|member| !member.touched) {
            member.touched = true;
            self.touched.push(framework);
        }
    }

    /// Starts a walk over the active frameworks, with shares computed against `total`.
    pub(super) fn open(&mut self, total: &Quantities) -> Cursor<FrameworkKey> {
        if let (1, Some((only, member))) = (self.members.len(), self.members.first_key_value()) {
            return Cursor::over(member.active.then_some(*only));
        }
        self.rerank();
        self.ranking.open(total)
    }

    /// Updates the ranking for the members that changed.
    fn rerank(&mut self) {
        for key in self.touched.drain(..) {
            let Some(member) = self.members.get_mut(&key) else { continue };
            member.touched = false;
            let amounts = member.tally.amounts();
            let new = member
                .active
                .then(|| self.ranking.sort_key(amounts, 1.0, member.allocations, member.ordinal));
            let old = std::mem::replace(&mut member.sort_key, new.clone());
            self.ranking.replace(key, old, new);
        }
    }

    /// Returns the next framework in a walk.
    pub(crate) fn next(&self, cursor: &mut Cursor<FrameworkKey>) -> Option<FrameworkKey> {
        self.ranking.next(cursor)
    }

    /// Ends a walk.
    pub(super) fn close(&mut self, cursor: &Cursor<FrameworkKey>) {
        self.ranking.close(cursor);
    }

    /// Charges resources to a framework.
    pub(super) fn charge(
        &mut self,
        framework: FrameworkKey,
        agent: AgentKey,
        resources: &Resources,
        charge: &Charge,
    ) {
        let Some(member) = self.members.get_mut(&framework) else { return };
        *member.held.entry(agent).or_default() += resources;
        member.tally.add(agent, &charge.all);
        member.allocations += 1;
        self.non_revocable.add(agent, charge.non_revocable());
        if let Some(reserved) = &charge.reserved {
            self.reserved.add(agent, reserved);
        }
        self.touch(framework);
    }

    /// Removes `resources` from a framework's holdings, and returns the part that it actually held.
    pub(super) fn take(
        &mut self,
        framework: FrameworkKey,
        agent: AgentKey,
        resources: &Resources,
    ) -> Option<Resources> {
        let member = self.members.get_mut(&framework)?;
        let held = member.held.remove(&agent)?;
        let rest = &held - resources;
        if rest.is_empty() {
            return Some(held);
        }
        let taken = held - &rest;
        member.held.insert(agent, rest);
        Some(taken)
    }

    /// Subtracts resources removed by `take` from the totals.
    pub(super) fn release(&mut self, framework: FrameworkKey, agent: AgentKey, charge: &Charge) {
        let Some(member) = self.members.get_mut(&framework) else { return };
        member.tally.remove(agent, &charge.all);
        self.non_revocable.remove(agent, charge.non_revocable());
        if let Some(reserved) = &charge.reserved {
            self.reserved.remove(agent, reserved);
        }
        self.touch(framework);
    }
}
