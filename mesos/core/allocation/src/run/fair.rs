//! The second stage: fair sharing among roles that have no quota or have explicit limits.

use std::borrow::Cow;
use std::ops::ControlFlow;

use mesos_resources::{Quantities, Resource, Resources};

use super::eligible::Eligible;
use super::shrink::limited;
use super::{PREFETCH_BATCH, Run, Visit, is_headroom};
use crate::agent::Agent;
use crate::framework::Framework;
use crate::minimum::is_allocatable;
use crate::mutation::Fix;
use crate::quotas::RemainingCapacity;
use crate::round_robin::Round;
use crate::table::{FrameworkKey, RoleKey};

/// The maximum number of frameworks to try in one round-robin turn.
const TRIES_MAX: usize = 4;

/// The roles that can receive resources from an agent.
pub(super) enum Scope {
    All,
    Some(Vec<RoleKey>),
}

impl Run<'_> {
    /// Offers each agent to the open roles, lowest share first.
    pub(super) fn share(&mut self, visits: &mut [Visit]) {
        // Each step by which a walk exceeds the cost of a scan selects the scan for one more agent.
        let (mut eligible, mut scans) = (None, 0);
        for some in visits.chunks_mut(PREFETCH_BATCH) {
            self.prefetch(some);
            for visit in some {
                if visit.settled {
                    self.finish_visit(visit);
                    continue;
                }
                let offers = self.offers.len();
                let due = self.core.agents.get(visit.key).and_then(|agent| agent.round_robin.due());
                let round = due.map(|round| self.offer_round_robin(visit, round));
                let scope = match self.scope(visit) {
                    Scope::All if scans > 0 && self.scan_cost(visit.key).is_some() => {
                        scans -= 1;
                        let eligible = eligible.get_or_insert_with(|| Eligible::new(self));
                        self.share_with_eligible(visit, eligible);
                        Scope::Some(Vec::new())
                    }
                    Scope::All => {
                        let mut steps = 0;
                        let scope = self.share_with_all(visit, &mut steps);
                        scans += self.scan_cost(visit.key).map_or(0, |cost| steps.saturating_sub(cost));
                        scope
                    }
                    some => some,
                };
                if let Scope::Some(roles) = scope {
                    for role in roles {
                        self.share_with(visit, role, &mut 0);
                    }
                }
                // The turn stays pending until some framework receives an offer.
                if let Some(round) = round
                    && self.offers.len() > offers
                    && let Some(agent) = self.core.agents.get_mut(visit.key)
                {
                    agent.round_robin.taken(round);
                }
                self.finish_visit(visit);
            }
        }
    }

    /// Offers an agent to the next eligible framework in round-robin order, regardless of its share.
    fn offer_round_robin(&mut self, visit: &mut Visit, mut round: Round) -> Round {
        for _ in 0..TRIES_MAX {
            let core = &*self.core;
            let Some((framework, pick)) = round.advance(visit.key, &core.wanting_offers) else { break };
            let role = core
                .frameworks
                .get(framework)
                .and_then(|row| row.wanted.get(pick.checked_rem(row.wanted.len())?));
            if let Some(&role) = role
                && core.roles.get(role).is_some_and(|role| !role.is_guaranteed_only())
                && let Part::Some(resources, headroom) = self.fair_part(visit, role, framework)
            {
                self.available -= &headroom;
                self.add_offer(visit.key, framework, role, resources);
                visit.offered = true;
                break;
            }
        }
        round
    }

    /// Walks over all roles while the agent has allocatable resources that any role can use. Returns the
    /// remaining scope.
    fn share_with_all(&mut self, visit: &mut Visit, steps: &mut usize) -> Scope {
        let mut walk = self.core.roles.tree.walk();
        let mut scope = Scope::All;
        while let Some(role) = self.core.roles.tree.next(&mut walk) {
            if self.share_with(visit, role, steps) {
                scope = self.scope(visit);
                if matches!(scope, Scope::Some(_)) {
                    break;
                }
            }
        }
        self.core.roles.tree.finish(walk);
        match scope {
            // All roles have been visited.
            Scope::All => Scope::Some(Vec::new()),
            Scope::Some(mut remaining) => {
                // An agent's order of roles is fixed, although its offers raise the shares of their ancestors.
                let roles = &self.core.roles;
                remaining.sort_by_cached_key(|role| {
                    roles.get(*role).map(|role| roles.tree.ranks_in_latest_walk(role.leaf))
                });
                Scope::Some(remaining)
            }
        }
    }

    /// Determines which roles can receive resources from the agent, without checking each role.
    pub(super) fn scope(&self, visit: &mut Visit) -> Scope {
        let core = &*self.core;
        let none = Scope::Some(Vec::new());
        let Some(agent) = core.agents.get(visit.key) else { return none };
        if !agent.has_offerable() {
            return none;
        }
        let mut free = Cow::Borrowed(agent.free());
        if self.is_short_of(&self.headroom_of(&free)) {
            free = limited(free, self.surplus(), visit);
        }
        let allocatable = match agent.reservations().is_empty() && agent.shared().is_empty() {
            // Most agents need no filtering.
            true => is_allocatable(core.common_minimum(), &*free),
            false => is_allocatable(
                core.common_minimum(),
                free.iter().chain(agent.shared()).filter(|resource| resource.is_unreserved()),
            ),
        };
        if allocatable {
            return Scope::All;
        }
        if !is_allocatable(core.common_minimum(), agent.free().iter().chain(agent.shared())) {
            return none;
        }
        let reserved = agent.reservations().keys();
        Scope::Some(core.roles.tree.roles_below(reserved.map(|role| &**role)))
    }

    /// Offers an agent to a role's frameworks, and returns whether any received an offer.
    fn share_with(&mut self, visit: &mut Visit, role: RoleKey, steps: &mut usize) -> bool {
        let Some(mut cursor) = self.core.roles.open(role, &self.core.excluded) else { return false };
        let offers = self.offers.len();
        while let Some(framework) = self.core.roles.get(role).and_then(|role| role.next(&mut cursor)) {
            *steps += 1;
            if self.offer_fair_part(visit, role, framework).is_break() {
                break;
            }
        }
        self.core.roles.close(role, &cursor);
        self.offers.len() > offers
    }

    /// Offers an agent to one framework. Breaks if nothing is left for the role's other frameworks.
    pub(super) fn offer_fair_part(
        &mut self,
        visit: &mut Visit,
        role: RoleKey,
        framework: FrameworkKey,
    ) -> ControlFlow<()> {
        let has_more = match self.fair_part(visit, role, framework) {
            Part::Some(resources, headroom) => {
                self.available -= &headroom;
                self.add_offer(visit.key, framework, role, resources);
                visit.offered = true;
                self.core.agents.get(visit.key).is_some_and(Agent::has_offerable)
            }
            Part::None => true,
            Part::NoneForAll => false,
        };
        if has_more { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    }

    /// Returns the agent's resources to offer to a framework in a role.
    fn fair_part(&self, visit: &mut Visit, role: RoleKey, member: FrameworkKey) -> Part {
        let (core, key) = (&*self.core, visit.key);
        let (Some(agent), Some(framework), Some(row)) =
            (core.agents.get(key), core.frameworks.get(member), core.roles.get(role))
        else {
            return Part::None;
        };
        if !self.core.fits(agent, framework, &row.name) {
            return Part::None;
        }
        let shares = framework.capabilities.shared_resources
            && agent.shared().iter().any(|resource| resource.is_reservable_to(&row.name));
        let available = self.available_on(key, agent, shares);
        let mut resources = narrow(available, |resource| resource.is_reservable_to(&row.name));
        if !is_allocatable(core.common_minimum(), &*resources) {
            // The result is the same for the role's other frameworks, unless they can use shared resources.
            return if agent.shared().is_empty() { Part::NoneForAll } else { Part::None };
        }
        resources = supported(resources, framework);
        let capacity = core.roles.capacity(&row.name, &core.ledger);
        if !capacity.is_unlimited() {
            resources = limited(resources, capacity, visit);
        }
        let mut headroom = self.headroom_of(&resources);
        if self.is_short_of(&headroom) {
            if core.mutations.lacks(Fix::ReservationsAreNotHeld) {
                visit.held = true;
                return Part::None;
            }
            resources = limited(resources, self.surplus(), visit);
            headroom = self.headroom_of(&resources);
        }
        if !is_allocatable(core.minimum_for(framework, &row.name), &*resources)
            || self.is_filtered(key, agent, framework, (role, &row.name), &resources)
            || row.has_max_shared_copies(member, key, &resources)
        {
            return Part::None;
        }
        Part::Some(resources.into_owned(), headroom)
    }

    /// Returns the headroom that offering these resources would consume.
    fn headroom_of(&self, resources: &Resources) -> Quantities {
        let mut headroom = Quantities::new();
        if !self.core.roles.quotas.is_empty() {
            for resource in resources.iter().filter(|resource| is_headroom(resource)) {
                headroom.increase(resource.name(), resource.scalar().unwrap_or_default());
            }
        }
        headroom
    }

    /// Returns whether consuming `headroom` would leave too little to meet all guarantees.
    fn is_short_of(&self, headroom: &Quantities) -> bool {
        !self.required.is_empty() && !(self.available.clone() - headroom).contains(&self.required)
    }

    fn surplus(&self) -> RemainingCapacity {
        RemainingCapacity::beyond_headroom(&self.required, &self.available)
    }
}

/// The resources to offer to a framework.
enum Part {
    /// The resources, and the headroom that they consume.
    Some(Resources, Quantities),
    /// Nothing, but another framework may receive an offer.
    None,
    /// Nothing, for any framework in the role.
    NoneForAll,
}

/// Keeps only the resources that the framework's capabilities support.
pub(super) fn supported<'r>(resources: Cow<'r, Resources>, framework: &Framework) -> Cow<'r, Resources> {
    let capabilities = framework.capabilities;
    narrow(resources, |resource| {
        (capabilities.revocable_resources || !resource.is_revocable())
            && (capabilities.reservation_refinement || !resource.has_refined_reservations())
    })
}

/// Filters resources, copying only if any are removed.
fn narrow(resources: Cow<'_, Resources>, keep: impl Fn(&Resource) -> bool) -> Cow<'_, Resources> {
    match resources.iter().all(&keep) {
        true => resources,
        false => Cow::Owned(resources.filter(keep)),
    }
}
