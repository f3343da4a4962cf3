//! The allocation run.

mod eligible;
mod fair;
mod guarantees;
mod inverse;
pub(crate) mod shrink;

use std::borrow::Cow;
use std::collections::BTreeMap;

use mesos_resources::{Quantities, Resource, Resources, roles};
use stout::Time;

use crate::agent::Agent;
use crate::dirty::Outcome;
use crate::framework::Framework;
use crate::mutation::Fix;
use crate::table::{AgentKey, FrameworkKey, RoleKey};
use crate::tally::is_plain;
use crate::{Allocation, Output};

impl Allocation {
    /// Runs an allocation if one is due: first roles with quota, then the others, then inverse offers.
    pub fn run(&mut self, now: Time, out: &mut Vec<Output>) {
        if !std::mem::take(&mut self.due) {
            return;
        }
        self.runs += 1;
        self.expire(now);
        self.roles.refresh_quotas(&self.ledger, self.mutations);
        let (required, available) = match self.roles.quotas.is_empty() {
            // Headroom is unused if there are no quotas.
            true => Default::default(),
            false => (self.required_headroom(), self.available_headroom()),
        };
        let full_run_requested = self.dirty_agents.is_full_run();
        if self.wanting_offers.is_empty() {
            self.dirty_agents.defer_full_run(self.agents.len());
        }
        let full_run = self.dirty_agents.is_full_run();
        let demand_grew = full_run && self.roles.quotas.take_demand_grew();
        let limits_relaxed = full_run && self.roles.quotas.take_limits_relaxed();
        let selection =
            self.dirty_agents.take(&mut self.agents, demand_grew, limits_relaxed, (&required, &available));
        let mut agents = Vec::with_capacity(selection.agents.len());
        for key in selection.agents {
            match self.may_offer(key) {
                true => agents.push(Visit { key, ..Visit::default() }),
                false => self.record_outcome(key, Outcome::Nothing { held: false }),
            }
        }
        let settled = selection.settled.into_iter().filter(|key| self.may_offer(*key));
        agents.extend(settled.map(|key| Visit { key, settled: true, ..Visit::default() }));
        self.shuffle_agents(&mut agents);
        let offers = Vec::with_capacity(agents.len());
        let mut run = Run { core: self, now, required, available, offered_shared: BTreeMap::new(), offers };
        run.guarantee(&mut agents);
        run.share(&mut agents);
        let (required, available) = (run.required.clone(), run.available.clone());
        run.finish(out);
        if full_run {
            self.dirty_agents.record_headroom(required, available);
        }
        self.make_inverse_offers(selection.candidates.filter(|_| !full_run_requested), out);
        if std::mem::take(&mut self.periodic) {
            self.expiries.tick();
        }
    }

    /// Shuffles the agents.
    fn shuffle_agents(&mut self, visits: &mut [Visit]) {
        if self.mutations.keep_order() {
            return visits.sort_unstable_by_key(|visit| visit.key);
        }
        self.random.shuffle(visits);
    }

    fn record_outcome(&mut self, key: AgentKey, outcome: Outcome) {
        if let Some(agent) = self.agents.get_mut(key) {
            self.dirty_agents.record_outcome(key, agent, outcome);
        }
    }

    /// Returns whether the framework can use the agent at all in a role.
    pub(crate) fn fits(&self, agent: &Agent, framework: &Framework, role: &str) -> bool {
        let capabilities = &framework.capabilities;
        (capabilities.gpu_resources || !self.options.filter_gpu_resources || !agent.has_gpus())
            && (capabilities.region_aware || !agent.is_remote(self.options.domain.as_ref()))
            && !framework.excludes(role, agent)
    }

    fn may_offer(&self, agent: AgentKey) -> bool {
        self.agents.get(agent).is_some_and(|agent| {
            agent.active
                && agent.has_offerable()
                && self.whitelist.as_ref().is_none_or(|hosts| hosts.contains(&agent.info.hostname))
        })
    }

    /// Returns the required headroom: the unsatisfied guarantees that unused reservations do not cover.
    pub(crate) fn required_headroom(&self) -> Quantities {
        let mut required = self.roles.quotas.required().clone();
        if self.mutations.lacks(Fix::SurplusIsPerRole) {
            for (name, _) in self.roles.quotas.iter() {
                let role = self.roles.key(name).and_then(|role| self.roles.get(role));
                let used = role.map_or_else(Quantities::new, |role| role.reserved().clone());
                required -= &(self.ledger.reserved_to(name).cloned().unwrap_or_default() - &used);
            }
        }
        required
    }

    /// Computes the required headroom from scratch, for use when quotas may not have been refreshed.
    pub(crate) fn required_headroom_now(&self) -> Quantities {
        let quotas = self.roles.quotas.iter();
        quotas.fold(Quantities::new(), |sum, (role, _)| {
            sum + &self.roles.required_for(role, &self.ledger, self.mutations)
        })
    }

    /// Returns the free unreserved, non-revocable amounts.
    pub(crate) fn available_headroom(&self) -> Quantities {
        let unused_reservations = self.ledger.reserved().clone() - self.roles.allocated_reserved();
        self.ledger.total().clone()
            - self.roles.allocated()
            - &unused_reservations
            - self.ledger.free_revocable()
    }
}

/// The state of one agent during a run.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Visit {
    key: AgentKey,
    /// Whether the agent can only be offered to roles whose unsatisfied guarantee has grown.
    settled: bool,
    /// Whether any resources were offered.
    offered: bool,
    /// Whether quotas or limits withheld any resources.
    held: bool,
    /// Whether the outcome depended on the random order of resources.
    randomized: bool,
}

/// An offer of one agent's resources to a framework in a role.
struct PendingOffer {
    framework: FrameworkKey,
    role: RoleKey,
    agent: AgentKey,
    resources: Resources,
}

/// One run over some agents.
struct Run<'a> {
    core: &'a mut Allocation,
    now: Time,
    /// Unreserved amounts that must stay free so that quotas can be met later.
    required: Quantities,
    /// Unreserved amounts that are free.
    available: Quantities,
    /// The shared resources offered in this run. They can be offered while in use, but only once per run.
    offered_shared: BTreeMap<AgentKey, Resources>,
    offers: Vec<PendingOffer>,
}

/// The number of agents to prefetch at a time.
const PREFETCH_BATCH: usize = 16;

impl Run<'_> {
    /// Prefetches a batch of agents. They are scattered in memory, so reading them one at a time between
    /// other work would stall on each cache miss.
    fn prefetch(&self, visits: &[Visit]) {
        let agents = visits.iter().filter_map(|visit| self.core.agents.get(visit.key));
        let revocable = agents.map(|agent| {
            agent.free().iter().filter(|resource| resource.is_revocable()).count() + agent.holders.len()
        });
        std::hint::black_box(revocable.sum::<usize>());
    }

    /// Returns the agent's resources that can be offered to a framework. `shared` is whether it supports
    /// shared resources.
    fn available_on<'r>(&self, key: AgentKey, agent: &'r Agent, shared: bool) -> Cow<'r, Resources> {
        if !shared || agent.shared().is_empty() {
            return Cow::Borrowed(agent.free());
        }
        let mut all = agent.free() + agent.shared();
        if let Some(offered) = self.offered_shared.get(&key) {
            all -= offered;
        }
        Cow::Owned(all)
    }

    /// Returns whether these resources must not be offered to the framework, because it declined them or the
    /// agent lacks a capability that the framework or role requires.
    fn is_filtered(
        &self,
        key: AgentKey,
        agent: &Agent,
        framework: &Framework,
        role: (RoleKey, &str),
        resources: &Resources,
    ) -> bool {
        (framework.capabilities.multi_role && !agent.capabilities.multi_role)
            || (roles::is_hierarchical(role.1) && !agent.capabilities.hierarchical_role)
            || framework.filters_out(role.0, key, resources)
    }

    /// Allocates resources to a framework and adds them to this run's offers.
    fn add_offer(&mut self, key: AgentKey, framework: FrameworkKey, role: RoleKey, resources: Resources) {
        let Some(row) = self.core.frameworks.get_mut(framework) else { return };
        row.offered = Some(self.now);
        if resources.iter().any(Resource::is_shared) {
            *self.offered_shared.entry(key).or_default() += resources.shared();
        }
        let Some(resources) = self.core.roles.table.get_mut(role).map(|role| role.allocate(resources)) else {
            return;
        };
        self.core.charge_in(role, key, framework, &resources);
        self.core.with_free(key, |agent| {
            agent.allocate(&resources);
            agent.round_robin.offered(&resources);
        });
        self.offers.push(PendingOffer { framework, role, agent: key, resources });
    }

    /// Records the outcome of visiting an agent, for later runs.
    fn finish_visit(&mut self, visit: &Visit) {
        let Some(agent) = self.core.agents.get(visit.key) else { return };
        // An offered shared resource is available again in the next run.
        let over = !visit.offered || !agent.has_offerable();
        let outcome = match over && !visit.randomized {
            true => Outcome::Nothing { held: visit.held },
            false => Outcome::Something,
        };
        self.core.record_outcome(visit.key, outcome);
    }

    /// Appends the offers to `out`, grouped by framework in key order.
    fn finish(self, out: &mut Vec<Output>) {
        let Run { core, mut offers, .. } = self;
        let sort_key = |offered: &PendingOffer| (offered.framework, offered.role, offered.agent);
        offers.sort_unstable_by_key(sort_key);
        // A role with limits may receive resources from the same agent in both stages.
        offers.dedup_by(|more, first| {
            let same = sort_key(more) == sort_key(first);
            if same {
                first.resources += std::mem::take(&mut more.resources);
            }
            same
        });
        let of_agent = |offered: &mut PendingOffer| {
            Some((core.agents.get(offered.agent)?.id.clone(), std::mem::take(&mut offered.resources)))
        };
        let of_role = |all: &mut [PendingOffer]| {
            let role = core.roles.get(all.first()?.role)?.name.to_string();
            let mut agents = Vec::with_capacity(all.len());
            agents.extend(all.iter_mut().filter_map(of_agent));
            Some((role, agents))
        };
        let of_framework = |all: &mut [PendingOffer]| {
            let framework = core.frameworks.get(all.first()?.framework)?.id.clone();
            let offers = all.chunk_by_mut(|one, next| one.role == next.role).filter_map(of_role).collect();
            Some(Output::Offers { framework, offers })
        };
        out.extend(offers.chunk_by_mut(|one, next| one.framework == next.framework).filter_map(of_framework));
    }
}

/// Returns whether a resource can serve as quota headroom.
pub(crate) fn is_headroom(resource: &Resource) -> bool {
    is_plain(resource) && resource.scalar().is_some()
}
