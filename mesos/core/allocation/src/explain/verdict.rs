//! Why a framework gets nothing of an agent.

use std::borrow::Cow;
use std::collections::BTreeMap;

use mesos_resources::{Quantities, Resource, Resources, roles};
use stout::{Time, duration};

use super::{FrameworkExplanation, told, until};
use crate::agent::Agent;
use crate::framework::Framework;
use crate::quotas::Room;
use crate::random::Random;
use crate::role::Role;
use crate::run::chop::{Claim, limited, serves};
use crate::run::{Look, is_allocatable, is_headroom};
use crate::table::{AgentKey, FrameworkKey, RoleKey};
use crate::{Allocation, Quota};

/// What becomes of an agent for a framework in a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Verdict {
    Offerable,
    Deactivated,
    OffWhitelist,
    HasGpus,
    InOtherRegion,
    TooOld,
    /// The framework has all that is worth an offer.
    HeldByIt,
    HeldByOthers,
    /// What is free is reserved for others, or of a kind that the framework does not take.
    NotForIt,
    TooLittle,
    QuotaMet,
    TooLittleLacked,
    LimitReached,
    HeldForQuotas,
    Refused,
}

/// How many agents have which verdict.
pub(super) struct Verdicts {
    counts: BTreeMap<Verdict, usize>,
    required: Quantities,
    available: Quantities,
}

/// What the verdicts on all agents need.
struct Judge<'a> {
    core: &'a Allocation,
    role: &'a Role,
    key: RoleKey,
    framework: &'a Framework,
    room: Room,
    member: FrameworkKey,
    /// The quotas that are for the role: whose each is, and what is lacking of it.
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
                let is_for_it = path == &*role.name || (quota.limits.is_some() && !role.is_guaranteed_only());
                let charged = is_for_it.then(|| core.roles.charged(path, &core.ledger, core.mutations))?;
                Some((path, quota, quota.guarantee.clone() - &charged))
            };
            let quotas = std::iter::once(&*role.name)
                .chain(roles::ancestors(&role.name))
                .filter_map(quota_of)
                .collect();
            let room = core.roles.room(&role.name, &core.ledger);
            let judge = Judge { core, role, key, framework, room, member, quotas, required, available };
            for (key, agent) in core.agents.iter() {
                *counts.entry(judge.verdict(key, agent)).or_default() += 1;
            }
        }
        Self { counts, required: required.clone(), available: available.clone() }
    }

    pub(super) fn count(&self, verdict: Verdict) -> usize {
        self.counts.get(&verdict).copied().unwrap_or_default()
    }

    pub(super) fn in_words(&self, framework: &FrameworkExplanation, agents: usize, now: Time) -> Vec<String> {
        let words = |(verdict, count): (&Verdict, &usize)| {
            let why = match verdict {
                Verdict::Offerable => return None,
                Verdict::Deactivated => "are deactivated".to_owned(),
                Verdict::OffWhitelist => "are not on the whitelist".to_owned(),
                Verdict::HasGpus => "have GPUs, which the framework does not use".to_owned(),
                Verdict::InOtherRegion => {
                    "are in another region, which the framework does not know".to_owned()
                }
                Verdict::TooOld => "are too old for its roles".to_owned(),
                Verdict::HeldByIt => "are offered to the framework or used by it".to_owned(),
                Verdict::HeldByOthers => "are offered to other frameworks or used by them".to_owned(),
                Verdict::NotForIt => {
                    "have only free what is reserved for others or can be taken back".to_owned()
                }
                Verdict::TooLittle => "have too little to be offered".to_owned(),
                Verdict::QuotaMet => "have only what the role already has its guarantee of".to_owned(),
                Verdict::TooLittleLacked => {
                    "have too little for an offer once cut to what the role may still get".to_owned()
                }
                Verdict::LimitReached => "have only what the role has reached its limit of".to_owned(),
                Verdict::HeldForQuotas => format!(
                    "are held back for quotas: {} must stay free, {} is free in all",
                    told(&self.required),
                    told(&self.available)
                ),
                Verdict::Refused => {
                    let next = framework
                        .next_expiry
                        .map(|end| format!("; the next filter ends in {}", duration::rough(until(end, now))));
                    format!("were refused{}", next.unwrap_or_default())
                }
            };
            Some(format!("{count} of {agents} agents {why}"))
        };
        self.counts.iter().filter_map(words).collect()
    }
}

impl Judge<'_> {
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
        let free = self.free(agent);
        let guaranteed = self.guaranteed(agent, &free).map(|offer| self.of_offer(key, agent, &offer)).min();
        let fair = self.fair(agent, &free).map_or_else(|why| why, |offer| self.of_offer(key, agent, &offer));
        guaranteed.filter(|_| fair != Verdict::Offerable).unwrap_or(fair)
    }

    /// What the first stage would offer under each quota.
    fn guaranteed(&self, agent: &Agent, free: &Resources) -> impl Iterator<Item = Resources> {
        let Self { core, required, available, .. } = *self;
        let (role, room, mutations) = (&*self.role.name, &self.room, core.mutations);
        self.quotas
            .iter()
            .filter(move |(whose, _, unsatisfied)| *whose == role || serves(agent.free(), unsatisfied))
            .map(move |(_, quota, unsatisfied)| {
                let claim = Claim { role, quota, unsatisfied, room, required, available, mutations };
                claim.choose(free, &mut Random::new(0), &mut Look::default()).resources
            })
            .filter(move |offer| is_allocatable(&core.options, offer))
    }

    /// What the second stage would offer, or why nothing.
    fn fair(&self, agent: &Agent, free: &Resources) -> Result<Resources, Verdict> {
        let worth_it = |resources: &Resources| is_allocatable(&self.core.options, resources);
        if !worth_it(free) {
            return Err(self.why_not_free(agent));
        }
        let mut resources =
            limited(Cow::Borrowed(free), self.room.clone(), &mut Look::default()).into_owned();
        if !worth_it(&resources) {
            return Err(Verdict::LimitReached);
        }
        if self.role.is_guaranteed_only() {
            let is_lacked = self.quotas.iter().any(|(_, _, unsatisfied)| serves(free, unsatisfied));
            return Err(if is_lacked { Verdict::TooLittleLacked } else { Verdict::QuotaMet });
        }
        if self.is_short_of(&resources) {
            resources.retain(|one| !is_headroom(one));
        }
        if worth_it(&resources) { Ok(resources) } else { Err(Verdict::HeldForQuotas) }
    }

    fn of_offer(&self, key: AgentKey, agent: &Agent, resources: &Resources) -> Verdict {
        let capabilities = &self.framework.capabilities;
        let hierarchical = roles::is_hierarchical(&self.role.name);
        if (capabilities.multi_role && !agent.capabilities.multi_role)
            || (hierarchical && !agent.capabilities.hierarchical_role)
        {
            return Verdict::TooOld;
        }
        if self.role.has_plenty(self.member, key, resources) {
            return Verdict::HeldByIt;
        }
        match self.framework.refuses(self.key, key, resources) {
            true => Verdict::Refused,
            false => Verdict::Offerable,
        }
    }

    fn why_not_free(&self, agent: &Agent) -> Verdict {
        let core = self.core;
        if is_allocatable(&core.options, agent.free()) {
            return Verdict::NotForIt;
        }
        let is_it = |framework| core.frameworks.get(framework).is_some_and(|one| one.id == self.framework.id);
        match &agent.holders[..] {
            [] => Verdict::TooLittle,
            holders if holders.iter().all(|(_, framework)| is_it(*framework)) => Verdict::HeldByIt,
            _ => Verdict::HeldByOthers,
        }
    }

    /// What is free of the agent that the framework understands and the role may have.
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

    fn is_short_of(&self, resources: &Resources) -> bool {
        let mut headroom = Quantities::new();
        for resource in resources.iter().filter(|one| is_headroom(one)) {
            headroom.increase(resource.name(), resource.scalar().unwrap_or_default());
        }
        !self.required.is_empty() && !(self.available.clone() - &headroom).contains(self.required)
    }
}
