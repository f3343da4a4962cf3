//! The first stage: satisfying the guarantees of roles with quota.

use std::borrow::Cow;

use mesos_resources::{Quantities, Resources};

use super::shrink::{Claim, Selection, serves};
use super::{PREFETCH_BATCH, Run, Visit, is_headroom};
use crate::Quota;
use crate::minimum::is_allocatable;
use crate::ranking::Rank;
use crate::run::fair::supported;
use crate::table::{AgentKey, FrameworkKey, QuotaKey, RoleKey};

impl Run<'_> {
    /// Offers each agent to the roles with quota, up to their unsatisfied guarantees.
    pub(super) fn guarantee(&mut self, visits: &mut [Visit]) {
        if self.core.roles.quotas.is_empty() {
            return;
        }
        let total = self.core.roles.total_for_quota(&self.core.ledger, &self.core.excluded);
        for some in visits.chunks_mut(PREFETCH_BATCH) {
            self.prefetch(some);
            for visit in some {
                self.guarantee_of(visit, &total);
            }
        }
    }

    fn guarantee_of(&mut self, visit: &mut Visit, total: &Quantities) {
        self.core.roles.refresh_quotas(&self.core.ledger, self.core.mutations);
        // Roles whose guarantee is met still receive their reservations.
        let mut reserved = self.reserved_for(visit.key, total);
        reserved.sort_unstable_by(|a, b| b.cmp(a));
        let with_reservations: Vec<_> = reserved.iter().map(|(_, quota)| *quota).collect();
        let mut cursor = self.core.roles.open_lacking(total);
        let mut lacking = None;
        loop {
            if lacking.is_none() && self.has_needed_resources(visit.key) {
                let next = || self.core.roles.next_lacking(&mut cursor);
                lacking = std::iter::from_fn(next).find(|(_, quota)| !with_reservations.contains(quota));
            }
            let next = match (&lacking, reserved.last()) {
                (Some(one), Some(other)) if one < other => lacking.take(),
                (Some(_), None) => lacking.take(),
                _ => reserved.pop(),
            };
            let Some((_, quota)) = next else { break };
            self.serve(visit, quota);
        }
        self.core.roles.close_lacking(&cursor);
    }

    /// Returns the roles that have a quota, an active framework and a reservation on the agent.
    fn reserved_for(&self, key: AgentKey, total: &Quantities) -> Vec<(Rank, QuotaKey)> {
        let Some(agent) = self.core.agents.get(key) else { return Vec::new() };
        let ranked =
            |name: &std::sync::Arc<str>| self.core.roles.rank_for_quota(name, &self.core.ledger, total);
        agent.reservations().keys().filter_map(ranked).collect()
    }

    /// Returns whether the agent has a free resource that an unsatisfied guarantee needs.
    fn has_needed_resources(&self, key: AgentKey) -> bool {
        let needed = |name| self.core.roles.quotas.is_needed(name);
        self.core.agents.get(key).is_some_and(|agent| {
            agent.free().iter().any(|resource| is_headroom(resource) && needed(resource.name()))
        })
    }

    /// Offers an agent to the roles that a quota applies to.
    fn serve(&mut self, visit: &mut Visit, key: QuotaKey) {
        let roles = &self.core.roles;
        let Some((name, quota, unsatisfied)) = roles.quotas.by_key(key) else { return };
        let (mut own, quota, mut unsatisfied) = (roles.key(name), quota.clone(), unsatisfied.clone());
        if quota.limits.is_some()
            && let Some(node) = roles.tree.open_node(name)
        {
            // This agent may already have been offered under an ancestor's or descendant's quota.
            unsatisfied = quota.guarantee.clone() - &roles.charged_below(name, &self.core.ledger);
            let mut walk = self.core.roles.tree.walk_below(node);
            while self.core.agents.get(visit.key).is_some_and(|agent| serves(agent.free(), &unsatisfied))
                && let Some(role) = self.core.roles.tree.next(&mut walk)
            {
                own = own.filter(|own| *own != role);
                self.guarantee_to(visit, role, &quota, &mut unsatisfied);
            }
            self.core.roles.tree.finish(walk);
        }
        if let Some(role) = own {
            self.guarantee_to(visit, role, &quota, &mut unsatisfied);
        }
    }

    fn guarantee_to(
        &mut self,
        visit: &mut Visit,
        role: RoleKey,
        quota: &Quota,
        unsatisfied: &mut Quantities,
    ) {
        let Some(mut cursor) = self.core.roles.open(role, &self.core.excluded) else { return };
        while let Some(framework) = self.core.roles.get(role).and_then(|role| role.next(&mut cursor)) {
            let Some(chosen) = self.choose(visit, role, framework, quota, unsatisfied) else { continue };
            if !is_allocatable(self.core.common_minimum(), &chosen.resources) {
                // Other frameworks may be able to use shared resources.
                let shared = self.core.agents.get(visit.key).is_some_and(|agent| !agent.shared().is_empty());
                if shared {
                    continue;
                }
                break;
            }
            let Some(resources) = self.acceptable(visit.key, role, framework, chosen.resources) else {
                continue;
            };
            *unsatisfied -= &chosen.towards_quota;
            self.required -= &chosen.towards_quota;
            self.available -= &resources.unreserved().quantities();
            self.add_offer(visit.key, framework, role, resources);
            visit.offered = true;
        }
        self.core.roles.close(role, &cursor);
    }

    /// Chooses the agent's resources to offer to a framework under a quota.
    fn choose(
        &mut self,
        visit: &mut Visit,
        role: RoleKey,
        framework: FrameworkKey,
        quota: &Quota,
        unsatisfied: &Quantities,
    ) -> Option<Selection> {
        let core = &*self.core;
        let agent = core.agents.get(visit.key)?;
        let framework = core.frameworks.get(framework)?;
        let role = core.roles.get(role)?;
        if !self.core.fits(agent, framework, &role.name) {
            return None;
        }
        let capacity = core.roles.capacity(&role.name, &core.ledger);
        let available = self.available_on(visit.key, agent, framework.capabilities.shared_resources);
        let claim = Claim {
            role: &role.name,
            quota,
            unsatisfied,
            capacity: &capacity,
            required: &self.required,
            available: &self.available,
            mutations: core.mutations,
        };
        let mut random = core.random.clone();
        let chosen = claim.choose(&available, &mut random, visit);
        self.core.random = random;
        Some(chosen)
    }

    /// Returns the chosen resources that the framework supports, or `None` if there are none or they are
    /// filtered.
    fn acceptable(
        &self,
        key: AgentKey,
        role: RoleKey,
        member: FrameworkKey,
        resources: Resources,
    ) -> Option<Resources> {
        let core = &*self.core;
        let (framework, row) = (core.frameworks.get(member)?, core.roles.get(role)?);
        if !is_allocatable(core.minimum_for(framework, &row.name), &resources) {
            return None;
        }
        let resources = supported(Cow::Owned(resources), framework).into_owned();
        let filtered = self.is_filtered(key, core.agents.get(key)?, framework, (role, &row.name), &resources)
            || row.has_max_shared_copies(member, key, &resources);
        (!resources.is_empty() && !filtered).then_some(resources)
    }
}
