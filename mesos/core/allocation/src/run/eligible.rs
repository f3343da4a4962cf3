//! Fair sharing of an agent that many frameworks exclude with offer constraints.
//!
//! Frameworks with narrow constraints keep low shares, so a walk in fair order would skip hundreds of them for
//! each agent. Scanning a compact copy of the eligible frameworks' ranks gives the same order much faster.

use std::cmp::Ordering;
use std::ops::ControlFlow;

use mesos_resources::Quantities;

use super::fair::Scope;
use super::{Run, Visit};
use crate::Allocation;
use crate::exclusions::ConstraintSet;
use crate::ranking::Rank;
use crate::roles::without;
use crate::table::{AgentKey, FrameworkKey, Key, NodeKey, RoleKey};

/// The number of frameworks that a walk can skip in the time of the shortest scan.
const SKIPPED_MAX: usize = 16;
/// The number of frameworks that a scan compares while a walk skips one.
const SCANNED_PER_STEP: usize = 16;

/// The frameworks that want offers in the second stage of one run.
#[derive(Default)]
pub(super) struct Eligible {
    /// Sorted by role and framework.
    members: Vec<Member>,
    /// Indexes into `members`.
    unconstrained: Vec<usize>,
    /// Indexes into `members`, by constraint key, for the keys in `constrained`.
    by_constraint: Vec<usize>,
    constrained: ConstraintSet,
    /// Each role's ranked tree nodes, by role key.
    paths: Vec<Vec<NodeKey>>,
    /// By node key.
    ranks: Vec<Rank>,
    /// The number of the run's offers that the ranks reflect.
    offers: usize,
}

struct Member {
    role: RoleKey,
    framework: FrameworkKey,
    amounts: Quantities,
    tiebreak: (u64, u64),
}

impl Eligible {
    pub(super) fn new(run: &Run<'_>) -> Self {
        let core = &*run.core;
        let mut all = Self { offers: run.offers.len(), ..Self::default() };
        for (role, row) in core.roles.iter().filter(|(_, it)| it.is_active() && !it.is_guaranteed_only()) {
            *slot(&mut all.paths, role) = core.roles.tree.ranked_path(row.leaf);
            all.refresh_role(core, role);
            for (framework, member) in row.members().filter(|(_, member)| member.active) {
                match core.frameworks.get(framework).and_then(|it| it.constraints.get(&*row.name)) {
                    Some(key) => {
                        all.constrained.set(*key, true);
                        *slot(&mut all.by_constraint, *key) = all.members.len();
                    }
                    None => all.unconstrained.push(all.members.len()),
                }
                let (amounts, tiebreak) = (member.amounts().clone(), member.tiebreak());
                all.members.push(Member { role, framework, amounts, tiebreak });
            }
        }
        all
    }

    /// Updates the ranks that the run's latest offers have changed.
    fn refresh(&mut self, run: &Run<'_>) {
        for offer in &run.offers[self.offers..] {
            self.refresh_role(run.core, offer.role);
            let key = (offer.role, offer.framework);
            if let Ok(index) = self.members.binary_search_by_key(&key, |it| (it.role, it.framework))
                && let Some(current) = run.core.roles.get(key.0).and_then(|role| role.member(key.1))
            {
                let member = &mut self.members[index];
                (member.amounts, member.tiebreak) = (current.amounts().clone(), current.tiebreak());
            }
        }
        self.offers = run.offers.len();
    }

    fn refresh_role(&mut self, core: &Allocation, role: RoleKey) {
        for node in self.paths.get(role.at()).into_iter().flatten() {
            *slot(&mut self.ranks, *node) = core.roles.tree.rank(*node);
        }
    }

    fn except(&self, excluded: &ConstraintSet) -> Vec<&Member> {
        let mut members = Vec::with_capacity(self.members.len());
        members.extend(self.unconstrained.iter().map(|index| &self.members[*index]));
        self.constrained
            .for_each_except(excluded, |key| members.push(&self.members[self.by_constraint[key.at()]]));
        members
    }

    #[inline]
    fn compare_roles(&self, one: RoleKey, other: RoleKey) -> Ordering {
        if one == other {
            return Ordering::Equal;
        }
        let siblings = self.paths[one.at()].iter().zip(&self.paths[other.at()]).find(|(a, b)| a != b);
        siblings.map_or(Ordering::Equal, |(a, b)| self.ranks[a.at()].cmp(&self.ranks[b.at()]))
    }
}

/// Returns a key's element, growing the list if necessary.
fn slot<T: Default>(list: &mut Vec<T>, key: impl Key) -> &mut T {
    if key.at() >= list.len() {
        list.resize_with(key.at() + 1, T::default);
    }
    &mut list[key.at()]
}

impl Run<'_> {
    /// Returns the cost of a scan in steps of a walk, unless the agent has too few exclusions for one.
    pub(super) fn scan_cost(&self, agent: AgentKey) -> Option<usize> {
        let excluded = self.core.agents.get(agent)?.excluded_by.len();
        (excluded > SKIPPED_MAX)
            .then(|| self.core.wanting_offers.len().saturating_sub(excluded) / SCANNED_PER_STEP)
    }

    /// Offers an agent in fair order. The first framework usually takes it, so the others are sorted on demand.
    pub(super) fn share_with_eligible(&mut self, visit: &mut Visit, eligible: &mut Eligible) {
        eligible.refresh(self);
        let Some(agent) = self.core.agents.get(visit.key) else { return };
        let mut members = eligible.except(&agent.excluded_by);
        let first = members.iter().map(|it| it.role).min_by(|a, b| eligible.compare_roles(*a, *b));
        let Some(first) = first else { return };
        if self.share_within(visit, first, &members).is_break() {
            return;
        }
        members.retain(|it| it.role != first);
        members.sort_unstable_by(|a, b| eligible.compare_roles(a.role, b.role));
        let mut roles = members.chunk_by(|a, b| a.role == b.role);
        let _ = roles.try_for_each(|members| self.share_within(visit, members[0].role, members));
    }

    /// Offers an agent to those of `members` that are in `role`. Breaks if nothing is left for any role.
    fn share_within(&mut self, visit: &mut Visit, role: RoleKey, members: &[&Member]) -> ControlFlow<()> {
        let roles = &self.core.roles;
        let total = roles.get(role).and_then(|role| roles.tree.amounts(role.leaf));
        let total = total.map(|total| without(total, &self.core.excluded)).unwrap_or_default();
        let members = members.iter().filter(|it| it.role == role);
        let ranked =
            members.map(|it| (it.amounts.dominant_share(&total).to_bits(), it.tiebreak, it.framework));
        if let Some((.., first)) = ranked.clone().min()
            && self.offer_fair_part(visit, role, first).is_continue()
        {
            let mut all: Vec<_> = ranked.collect();
            all.sort_unstable();
            let _ = all.iter().skip(1).try_for_each(|(.., next)| self.offer_fair_part(visit, role, *next));
        }
        match self.scope(visit) {
            Scope::Some(roles) if roles.is_empty() => ControlFlow::Break(()),
            _ => ControlFlow::Continue(()),
        }
    }
}
