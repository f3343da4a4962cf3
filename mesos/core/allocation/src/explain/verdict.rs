//! Determines why an agent is not offered to a framework.

use std::borrow::Cow;
use std::collections::BTreeMap;

use mesos_resources::{Quantities, Resource, Resources, roles};
use stout::{Time, duration};

use super::{FrameworkExplanation, format_amounts, until};
use crate::agent::Agent;
use crate::framework::Framework;
use crate::minimum::is_allocatable;
use crate::quotas::RemainingCapacity;
use crate::random::Random;
use crate::role::Role;
use crate::run::Visit;
use crate::run::shrink::{Claim, limited, serves};
use crate::table::{AgentKey, FrameworkKey, RoleKey};
use crate::{Allocation, Quota};

/// Whether an agent can be offered to a framework in a role, or the reason why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    Offerable,
    Deactivated,
    OffWhitelist,
    HasGpus,
    InOtherRegion,
    ExcludedByConstraints,
    AgentLacksCapability,
    /// The framework already holds all of the agent's offerable resources.
    HeldByFramework,
    HeldByOthers,
    /// The free resources are reserved for other roles, or require a capability that the framework lacks.
    NotUsable,
    BelowMinimum,
    BelowOfferFilters,
    QuotaMet,
    BelowMinimumWithinQuota,
    LimitReached,
    HeldForQuotas,
    Filtered,
}

/// The number of agents with each verdict.
pub(super) struct Verdicts {
    counts: BTreeMap<Verdict, usize>,
    required: Quantities,
    available: Quantities,
}

/// The context for computing the verdict of each agent.
struct Classifier<'a> {
    core: &'a Allocation,
    role: &'a Role,
    key: RoleKey,
    framework: &'a Framework,
    capacity: RemainingCapacity,
    member: FrameworkKey,
    /// The quotas that apply to the role, as (owning role, quota, unsatisfied guarantee).
    quotas: Vec<(&'a str, &'a Quota, Quantities)>,
    required: &'a Quantities,
    available: &'a Quantities,
}

impl Verdicts {
    pub(super) fn of(
        core: &Allocation,
        role: &Role,
        framework: &Framework,
        required: &Quantities,
        available: &Quantities,
    ) -> Self {
        let mut counts = BTreeMap::new();
        if let (Some(key), Some(member)) = (core.roles.key(&role.name), core.frameworks.key(&framework.id)) {
            let quota_of = |path| {
                let quota = &**core.roles.quotas.get(path)?;
                let applies = path == &*role.name || (quota.limits.is_some() && !role.is_guaranteed_only());
                let charged = applies.then(|| core.roles.charged(path, &core.ledger, core.mutations))?;
                Some((path, quota, quota.guarantee.clone() - &charged))
            };
            let quotas = std::iter::once(&*role.name)
                .chain(roles::ancestors(&role.name))
                .filter_map(quota_of)
                .collect();
            let capacity = core.roles.capacity(&role.name, &core.ledger);
            let classifier =
                Classifier { core, role, key, framework, capacity, member, quotas, required, available };
            for (key, agent) in core.agents.iter() {
                *counts.entry(classifier.verdict(key, agent)).or_default() += 1;
            }
        }
        Self { counts, required: required.clone(), available: available.clone() }
    }

    pub(super) fn count(&self, verdict: Verdict) -> usize {
        self.counts.get(&verdict).copied().unwrap_or_default()
    }

    pub(super) fn describe(&self, framework: &FrameworkExplanation, agents: usize, now: Time) -> Vec<String> {
        let words =
            |(verdict, count): (&Verdict, &usize)| {
                let why = match verdict {
                Verdict::Offerable => return None,
                Verdict::Deactivated => "are deactivated, disconnected or unhealthy".to_owned(),
                Verdict::OffWhitelist => "are not on the whitelist".to_owned(),
                Verdict::HasGpus => {
                    "have GPUs, but the framework lacks the GPU_RESOURCES capability".to_owned()
                }
                Verdict::InOtherRegion => {
                    "are in another region, but the framework lacks the REGION_AWARE capability".to_owned()
                }
                Verdict::AgentLacksCapability => {
                    "lack the MULTI_ROLE or HIERARCHICAL_ROLE capability that the framework's roles require"
                        .to_owned()
                }
                Verdict::HeldByFramework => "are already offered to or used by the framework".to_owned(),
                Verdict::HeldByOthers => "are offered to or used by other frameworks".to_owned(),
                Verdict::NotUsable => {
                    "have only free resources that are revocable or reserved for other roles".to_owned()
                }
                Verdict::BelowMinimum => "have less than the minimum allocatable resources".to_owned(),
Verdict::ExcludedByConstraints => "do not satisfy the framework's offer constraints".to_owned(),
Verdict::BelowOfferFilters => "have less than the minimum in the framework's offer filters".to_owned(),
                Verdict::QuotaMet => {
                    "have only resources for which the role's guarantee is already met".to_owned()
                }
                Verdict::BelowMinimumWithinQuota => {
                    "have less than the minimum allocatable resources once capped at the role's remaining \
                     quota"
                        .to_owned()
                }
                Verdict::LimitReached => {
                    "have only resources for which the role has reached its limit".to_owned()
                }
                // The master cuts this at the first colon to hide the amounts from unauthorized principals.
                Verdict::HeldForQuotas => format!(
                    "are held back as quota headroom: {} must stay free, and {} is free in total",
                    format_amounts(&self.required),
                    format_amounts(&self.available)
                ),
                Verdict::Filtered => {
                    let next = framework.next_expiry.map(|end| {
                        format!(
                            "; the next filter expires in {}",
                            duration::format_approximate(until(end, now))
                        )
                    });
                    format!("were declined by the framework{}", next.unwrap_or_default())
                }
            };
                Some(format!("{count} of {agents} agents {why}"))
            };
        self.counts.iter().filter_map(words).collect()
    }
}

impl Classifier<'_> {
    fn verdict(&self, key: AgentKey, agent: &Agent) -> Verdict {
        let options = &self.core.options;
        let capabilities = &self.framework.capabilities;
        if !agent.active {
            return Verdict::Deactivated;
        }
        let whitelist = self.core.whitelist.as_ref();
        if whitelist.is_some_and(|hosts| !hosts.contains(&agent.info.hostname)) {
            return Verdict::OffWhitelist;
        }
        if !capabilities.gpu_resources && options.filter_gpu_resources && agent.has_gpus() {
            return Verdict::HasGpus;
        }
        if !capabilities.region_aware && agent.is_remote(options.domain.as_ref()) {
            return Verdict::InOtherRegion;
        }
        if self.framework.excludes(&self.role.name, agent) {
            return Verdict::ExcludedByConstraints;
        }
        let free = self.free(agent);
        let guaranteed = self.guaranteed(agent, &free).map(|offer| self.of_offer(key, agent, &offer)).min();
        let fair = self.fair(agent, &free).map_or_else(|why| why, |offer| self.of_offer(key, agent, &offer));
        guaranteed.filter(|_| fair != Verdict::Offerable).unwrap_or(fair)
    }

    /// Returns the offer that the first stage would make under each quota.
    fn guaranteed(&self, agent: &Agent, free: &Resources) -> impl Iterator<Item = Resources> {
        let Self { core, required, available, .. } = *self;
        let (role, capacity, mutations) = (&*self.role.name, &self.capacity, core.mutations);
        self.quotas
            .iter()
            .filter(move |(owner, _, unsatisfied)| *owner == role || serves(agent.free(), unsatisfied))
            .map(move |(_, quota, unsatisfied)| {
                let claim = Claim { role, quota, unsatisfied, capacity, required, available, mutations };
                claim.choose(free, &mut Random::new(0), &mut Visit::default()).resources
            })
            .filter(move |offer| self.is_allocatable(offer))
    }

    /// Returns the offer that the second stage would make, or the reason why it would make none.
    fn fair(&self, agent: &Agent, free: &Resources) -> Result<Resources, Verdict> {
        let allocatable = |resources: &Resources| self.is_allocatable(resources);
        if !allocatable(free) {
            return Err(self.why_not_free(agent));
        }
        let resources = limited(Cow::Borrowed(free), self.capacity.clone(), &mut Visit::default());
        if !allocatable(&resources) {
            return Err(Verdict::LimitReached);
        }
        if self.role.is_guaranteed_only() {
            let is_needed = self.quotas.iter().any(|(_, _, unsatisfied)| serves(free, unsatisfied));
            return Err(if is_needed { Verdict::BelowMinimumWithinQuota } else { Verdict::QuotaMet });
        }
        let surplus = RemainingCapacity::beyond_headroom(self.required, self.available);
        let resources = limited(resources, surplus, &mut Visit::default()).into_owned();
        if allocatable(&resources) { Ok(resources) } else { Err(Verdict::HeldForQuotas) }
    }

    fn of_offer(&self, key: AgentKey, agent: &Agent, resources: &Resources) -> Verdict {
        let capabilities = &self.framework.capabilities;
        let hierarchical = roles::is_hierarchical(&self.role.name);
        if (capabilities.multi_role && !agent.capabilities.multi_role)
            || (hierarchical && !agent.capabilities.hierarchical_role)
        {
            return Verdict::AgentLacksCapability;
        }
        if self.role.has_max_shared_copies(self.member, key, resources) {
            return Verdict::HeldByFramework;
        }
        match self.framework.filters_out(self.key, key, resources) {
            true => Verdict::Filtered,
            false => Verdict::Offerable,
        }
    }

    fn why_not_free(&self, agent: &Agent) -> Verdict {
        let core = self.core;
        if self.is_allocatable(agent.free()) {
            return Verdict::NotUsable;
        }
        if is_allocatable(&core.options.min_allocatable_resources, agent.free()) {
            return Verdict::BelowOfferFilters;
        }
        let is_this_framework =
            |framework| core.frameworks.get(framework).is_some_and(|one| one.id == self.framework.id);
        match &agent.holders[..] {
            [] => Verdict::BelowMinimum,
            holders if holders.iter().all(|(_, framework)| is_this_framework(*framework)) => {
                Verdict::HeldByFramework
            }
            _ => Verdict::HeldByOthers,
        }
    }

    /// Returns the agent's free resources that the framework supports and the role may use.
    fn free(&self, agent: &Agent) -> Resources {
        let capabilities = &self.framework.capabilities;
        let guaranteed_only = self.role.is_guaranteed_only();
        let mine = |one: &&Resource| {
            one.is_reservable_to(&self.role.name)
                && (!one.is_revocable() || (capabilities.revocable_resources && !guaranteed_only))
                && (!one.has_refined_reservations() || capabilities.reservation_refinement)
        };
        let shared = agent.shared().iter().filter(|_| capabilities.shared_resources);
        agent.free().iter().chain(shared).filter(mine).cloned().collect()
    }

    fn is_allocatable(&self, resources: &Resources) -> bool {
        is_allocatable(self.core.minimum_for(self.framework, &self.role.name), resources)
    }
}
