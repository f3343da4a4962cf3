//! A reference allocator that follows the rules literally and recomputes everything in each run. It is slow
//! but easy to verify.

mod round_robin;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::Quota;
use mesos_api::v1::framework_info::capability::Type;
use mesos_resources::{Name, Quantities, Resource, Resources, Scalar};
use stout::Time;

use crate::tests::support::Offer;

#[derive(Clone, Debug)]
pub(crate) struct Framework {
    pub(crate) roles: BTreeSet<String>,
    pub(crate) suppressed: BTreeSet<String>,
    pub(crate) active: bool,
    pub(crate) capabilities: Vec<Type>,
}

#[derive(Clone, Debug)]
struct Filter {
    framework: String,
    role: String,
    agent: String,
    resources: Resources,
    until: Time,
    /// The number of periodic runs before the filter was installed.
    ticks: u64,
}

#[derive(Debug, Default)]
pub(crate) struct Naive {
    pub(crate) frameworks: BTreeMap<String, Framework>,
    /// The agents in visiting order. A new agent takes the slot of the most recently removed one.
    agent_slots: Vec<Option<String>>,
    vacant: Vec<usize>,
    pub(crate) agents: BTreeMap<String, Resources>,
    /// The agents in a different region from the master.
    pub(crate) remote: BTreeSet<String>,
    /// Whether there is no minimum offer size.
    offers_all: bool,
    /// The shared resources offered in this run.
    offered_shared: BTreeMap<String, Resources>,
    pub(crate) held: Vec<Offer>,
    pub(crate) quotas: BTreeMap<String, Quota>,
    pub(crate) weights: BTreeMap<String, f64>,
    filters: Vec<Filter>,
    /// The number of allocations to each subtree of the role tree, and to each framework in a role.
    counts: BTreeMap<String, u64>,
    framework_counts: BTreeMap<(String, String), u64>,
    /// The frameworks in round-robin order. A new framework takes the slot of the most recently removed one.
    framework_slots: BTreeMap<usize, String>,
    vacant_framework_slots: Vec<usize>,
    round_robin: BTreeMap<String, round_robin::RoundRobin>,
    ticks: u64,
}

/// Returns whether a resource can serve as quota headroom.
fn is_headroom(resource: &Resource) -> bool {
    resource.is_unreserved() && !resource.is_revocable() && resource.scalar().is_some()
}

fn headroom(resources: &Resources) -> Quantities {
    resources.filter(is_headroom).quantities()
}

/// Sums the resources that match `of`, counting a shared resource once per agent.
fn sum<'a>(offers: impl Iterator<Item = &'a Offer>, of: impl Fn(&Resource) -> bool) -> Quantities {
    let (mut all, mut seen) = (Quantities::new(), BTreeSet::new());
    for (_, _, agent, offered) in offers {
        for resource in offered.iter().filter(|resource| of(resource)) {
            let one = resource.single();
            if !resource.is_shared() || seen.insert((agent, one.to_string())) {
                all += &Resources::from(one).quantities();
            }
        }
    }
    all
}

/// Shrinks the resources that can serve as headroom to the amounts in `most`.
fn shrunk(offered: Resources, most: &BTreeMap<String, Scalar>) -> Resources {
    let cut = |mut resource: Resource| match most.get(resource.name().as_str()) {
        Some(left) if is_headroom(&resource) => {
            (!left.is_zero() && resource.shrink(*left)).then_some(resource)
        }
        _ => Some(resource),
    };
    offered.into_iter().filter_map(cut).collect()
}

fn is_below(role: &str, path: &str) -> bool {
    role == path || role.starts_with(&format!("{path}/"))
}

impl Naive {
    pub(crate) fn new(offers_all: bool) -> Self {
        Self { offers_all, ..Self::default() }
    }

    pub(crate) fn add_agent(&mut self, id: &str, total: Resources) {
        let at = self.vacant.pop().unwrap_or(self.agent_slots.len());
        self.agent_slots.resize(self.agent_slots.len().max(at + 1), None);
        self.agent_slots[at] = Some(id.to_owned());
        self.agents.insert(id.to_owned(), total);
    }

    pub(crate) fn remove_agent(&mut self, id: &str) {
        self.agents.remove(id);
        self.remote.remove(id);
        self.round_robin.remove(id);
        let at = self.agent_slots.iter().position(|agent_slot| agent_slot.as_deref() == Some(id)).unwrap();
        self.agent_slots[at] = None;
        self.vacant.push(at);
        self.held.retain(|offer| offer.2 != id);
        self.filters.retain(|filter| filter.agent != id);
        self.forget_roles();
    }

    pub(crate) fn add_framework(&mut self, id: &str, row: Framework) {
        let slot = self.vacant_framework_slots.pop().unwrap_or(self.framework_slots.len());
        self.framework_slots.insert(slot, id.to_owned());
        self.frameworks.insert(id.to_owned(), row);
    }

    pub(crate) fn set_roles(&mut self, id: &str, roles: BTreeSet<String>) {
        self.filters.retain(|filter| filter.framework != id || roles.contains(&filter.role));
        let row = self.frameworks.get_mut(id).unwrap();
        // An update that ends the suppression of a role revives it.
        self.filters.retain(|filter| filter.framework != id || !row.suppressed.contains(&filter.role));
        (row.roles, row.suppressed) = (roles, BTreeSet::new());
        self.forget_roles();
    }

    pub(crate) fn remove_framework(&mut self, id: &str) {
        self.frameworks.remove(id);
        let slot = *self.framework_slots.iter().find(|(_, one)| *one == id).unwrap().0;
        self.framework_slots.remove(&slot);
        self.vacant_framework_slots.push(slot);
        self.drop_filters(id);
        self.framework_counts.retain(|(_, framework), _| framework != id);
        self.forget_roles();
    }

    pub(crate) fn drop_filters(&mut self, framework: &str) {
        self.filters.retain(|filter| filter.framework != framework);
    }

    pub(crate) fn recover(&mut self, offer: &Offer, filter: Option<(f64, Time)>) {
        let (framework, role, agent, resources) = offer.clone();
        let held =
            self.held.iter_mut().find(|held| (&held.0, &held.1, &held.2) == (&framework, &role, &agent));
        held.unwrap().3 -= &resources;
        self.held.retain(|offer| !offer.3.is_empty());
        self.note_return(offer, filter.is_some_and(|(seconds, _)| seconds > 0.0));
        self.forget_roles();
        let subscribed = self.frameworks.get(&framework).is_some_and(|row| row.roles.contains(&role));
        if let Some((seconds, now)) = filter.filter(|(seconds, _)| *seconds > 0.0 && subscribed) {
            let until = now + Duration::from_secs_f64(seconds.max(1.0));
            self.filters.push(Filter { framework, role, agent, resources, until, ticks: self.ticks });
        }
    }

    /// Returns the roles in which a framework is subscribed or holds resources.
    pub(crate) fn roles(&self) -> BTreeSet<String> {
        let subscribed = self.frameworks.values().flat_map(|framework| framework.roles.iter().cloned());
        subscribed.chain(self.held.iter().map(|offer| offer.1.clone())).collect()
    }

    fn forget_roles(&mut self) {
        let roles = self.roles();
        self.counts.retain(|path, _| match path.strip_suffix("/.") {
            Some(role) => roles.contains(role),
            None => roles.iter().any(|role| is_below(role, path)),
        });
        let (frameworks, held) = (&self.frameworks, &self.held);
        self.framework_counts.retain(|(role, id), _| {
            frameworks.get(id).is_some_and(|framework| framework.roles.contains(role))
                || held.iter().any(|offer| offer.0 == *id && offer.1 == *role)
        });
    }

    /// Runs an allocation over one agent or all of them, and returns the offers.
    pub(crate) fn run(&mut self, only: Option<&str>, now: Time, periodic: bool) -> Vec<Offer> {
        self.filters.sort_by_key(|filter| filter.until);
        while self.filters.first().is_some_and(|one| one.until < now && one.ticks < self.ticks) {
            self.filters.remove(0);
        }
        let agents: Vec<String> = self.agent_slots.iter().flatten().cloned().collect();
        let agents: Vec<String> =
            agents.into_iter().filter(|agent| only.is_none_or(|only| agent == only)).collect();
        let mut offers = Vec::new();
        self.offered_shared.clear();
        let (mut required, mut available) = (self.required(), self.available());
        for agent in &agents {
            for owner in self.quota_order() {
                let mut unsatisfied = self.quotas[&owner].guarantee.clone() - &self.charged(&owner);
                for role in if self.is_for_tree(&owner) { self.walk(&owner) } else { vec![owner.clone()] } {
                    let free = headroom(&self.free(agent));
                    if role != owner && unsatisfied.iter().all(|(name, _)| free.get(name).is_zero()) {
                        continue;
                    }
                    for framework in self.framework_order(&role) {
                        if !self.fits(agent, &framework) {
                            continue;
                        }
                        let free = self.offerable(agent, &framework);
                        let (mut offered, towards) =
                            self.choose(free, (&role, &owner), &unsatisfied, &required, &available);
                        if !self.is_allocatable(&offered) {
                            continue;
                        }
                        if !self.can(&framework, Type::ReservationRefinement) {
                            offered.strip_refined();
                        }
                        if !offered.is_empty() && !self.is_filtered(&framework, &role, agent, &offered) {
                            unsatisfied -= &towards;
                            required -= &towards;
                            available -= &offered.unreserved().quantities();
                            self.add_offer(&framework, &role, agent, offered, &mut offers);
                        }
                    }
                }
            }
        }
        for agent in &agents {
            let mut share = |naive: &mut Self, role: &str, framework: &str| {
                let Some(offered) = naive.fair_part(agent, role, framework, &required, &available) else {
                    return false;
                };
                available -= &headroom(&offered);
                naive.add_offer(framework, role, agent, offered, &mut offers);
                true
            };
            let (mut given, mut reached) = (false, None);
            for (round, role, framework) in self.next_turns(agent) {
                reached = Some(round);
                given = (self.is_for_tree(&role) || !self.quotas.contains_key(&role))
                    && share(self, &role, &framework);
                if given {
                    break;
                }
            }
            for role in self.walk("") {
                for framework in self.framework_order(&role) {
                    given |= share(self, &role, &framework);
                }
            }
            if let Some(round) = reached.filter(|_| given) {
                self.end_turn(agent, round);
            }
        }
        self.ticks += u64::from(periodic);
        offers.sort_by(|a, b| (&a.0, &a.1, &a.2).cmp(&(&b.0, &b.1, &b.2)));
        offers
    }

    fn fair_part(
        &self,
        agent: &str,
        role: &str,
        framework: &str,
        required: &Quantities,
        available: &Quantities,
    ) -> Option<Resources> {
        let mut offered = self.offerable(agent, framework).reservable_to(role);
        if !self.can(framework, Type::RevocableResources) {
            offered = offered.non_revocable();
        }
        if !self.can(framework, Type::ReservationRefinement) {
            offered.strip_refined();
        }
        offered = shrunk(offered, &self.capacity(role));
        let surplus = required.iter().map(|(name, amount)| (name.to_string(), available.get(name) - amount));
        offered = shrunk(offered, &surplus.collect());
        (self.fits(agent, framework)
            && self.is_allocatable(&offered)
            && !self.is_filtered(framework, role, agent, &offered))
        .then_some(offered)
    }

    /// Returns whether a role has a quota that also applies to its descendants.
    fn is_for_tree(&self, role: &str) -> bool {
        self.quotas.get(role).is_some_and(|quota| quota.limits.is_some())
    }

    /// Returns whether any quota applies to a role.
    pub(crate) fn is_under_quota(&self, role: &str) -> bool {
        self.quotas.keys().any(|path| path == role || (self.is_for_tree(path) && is_below(role, path)))
    }

    fn is_allocatable(&self, resources: &Resources) -> bool {
        let amounts = resources.quantities();
        let is_enough =
            amounts.get("cpus") >= Scalar::from_f64(0.01) || amounts.get("mem") >= Scalar::from_f64(32.0);
        !resources.is_empty() && (self.offers_all || is_enough)
    }

    fn can(&self, framework: &str, capability: Type) -> bool {
        self.frameworks[framework].capabilities.contains(&capability)
    }

    /// Returns the free resources, plus one copy of each shared resource not yet offered in this run.
    fn offerable(&self, agent: &str, framework: &str) -> Resources {
        let mut all = self.free(agent);
        if self.can(framework, Type::SharedResources) {
            all += self.agents[agent].shared();
            if let Some(offered) = self.offered_shared.get(agent) {
                all -= offered;
            }
        }
        all
    }

    fn add_offer(
        &mut self,
        framework: &str,
        role: &str,
        agent: &str,
        offered: Resources,
        offers: &mut Vec<Offer>,
    ) {
        *self.offered_shared.entry(agent.to_owned()).or_default() += offered.shared();
        let prefixes = role.match_indices('/').map(|(at, _)| role[..at].to_owned());
        for path in prefixes.chain([role.to_owned(), format!("{role}/.")]) {
            *self.counts.entry(path).or_default() += 1;
        }
        *self.framework_counts.entry((role.to_owned(), framework.to_owned())).or_default() += 1;
        let offer = (framework.to_owned(), role.to_owned(), agent.to_owned(), offered);
        self.note_offer(&offer);
        for all in [&mut self.held, offers] {
            match all.iter_mut().find(|one| (&one.0, &one.1, &one.2) == (&offer.0, &offer.1, &offer.2)) {
                Some(one) => one.3 += &offer.3,
                None => all.push(offer.clone()),
            }
        }
    }

    fn choose(
        &self,
        free: Resources,
        (role, owner): (&str, &str),
        unsatisfied: &Quantities,
        required: &Quantities,
        available: &Quantities,
    ) -> (Resources, Quantities) {
        let free = free.non_revocable();
        let mut offered = free.reserved_to(role);
        let (mut towards, mut beside) = (Quantities::new(), Resources::new());
        let capacity = self.capacity(role);
        for mut resource in free.unreserved() {
            let Some(before) = resource.scalar() else {
                beside.insert(resource);
                continue;
            };
            let name = resource.name().clone();
            let wanted = !self.quotas[owner].guarantee.get(&name).is_zero();
            let mut limit =
                if wanted { unsatisfied.get(&name) } else { available.get(&name) - required.get(&name) };
            limit = capacity.get(name.as_str()).map_or(limit, |capacity| limit.min(*capacity));
            if limit.is_zero() || !resource.shrink(limit) {
                continue;
            }
            if wanted {
                towards.increase(&name, before.min(limit));
                offered.insert(resource);
            } else {
                beside.insert(resource);
            }
        }
        if !offered.is_empty() {
            offered += beside;
        }
        (offered, towards)
    }

    /// Returns the amounts remaining under the limits of a role and its ancestors.
    pub(crate) fn capacity(&self, role: &str) -> BTreeMap<String, Scalar> {
        let mut capacity: BTreeMap<String, Scalar> = BTreeMap::new();
        for (path, quota) in self.quotas.iter().filter(|(path, _)| is_below(role, path)) {
            for (name, limit) in quota.limits.iter().flatten() {
                let left = *limit - self.charged_below(path).get(name);
                let least = capacity.get(name.as_str()).map_or(left, |least| left.min(*least));
                capacity.insert(name.to_string(), least);
            }
        }
        capacity
    }

    /// Returns the amounts charged against a role's limits.
    pub(crate) fn charged_below(&self, path: &str) -> Quantities {
        let held = self.held.iter().filter(|offer| is_below(&offer.1, path));
        let unreserved = held.fold(Quantities::new(), |sum, offer| sum + &headroom(&offer.3));
        self.reserved(|role| is_below(role, path)) + &unreserved
    }

    fn reserved(&self, owner: impl Fn(&str) -> bool) -> Quantities {
        let mut all = Quantities::new();
        for resource in self.agents.values().flatten() {
            if resource.reservation_role().is_some_and(&owner) {
                all += &Resources::from(resource.clone()).quantities();
            }
        }
        all
    }

    /// Sums the resources that match `of` and are allocated to roles that match `owner`.
    pub(crate) fn allocated(&self, owner: impl Fn(&str) -> bool, of: fn(&Resource) -> bool) -> Quantities {
        sum(self.held.iter().filter(|offer| owner(&offer.1)), of)
    }

    /// Returns the amounts charged against a role's guarantee.
    pub(crate) fn charged(&self, role: &str) -> Quantities {
        if self.is_for_tree(role) {
            return self.charged_below(role);
        }
        let unreserved = self.allocated(|one| one == role, |one| one.is_unreserved() && !one.is_revocable());
        self.reserved(|one| one == role) + &unreserved
    }

    pub(crate) fn required(&self) -> Quantities {
        let mut all = Quantities::new();
        for (role, quota) in &self.quotas {
            let allocated = self.allocated(|one| one == role, |one| !one.is_revocable());
            let used = self.allocated(|one| one == role, Resource::is_reserved);
            let unused = self.reserved(|one| one == role) - &used;
            let capacity = self.capacity(role);
            let lacking = quota.guarantee.clone()
                - &if self.is_for_tree(role) { self.charged(role) } else { allocated + &unused };
            let most = |name: &Name| capacity.get(name.as_str()).copied().unwrap_or(Scalar::MAX);
            all += &lacking.iter().map(|(name, amount)| (name.as_str(), amount.min(most(name)))).collect();
        }
        all
    }

    pub(crate) fn available(&self) -> Quantities {
        let free: Resources = self.agents.keys().map(|agent| self.free(agent)).sum();
        headroom(&free)
    }

    /// Returns an agent's unallocated, non-shared resources.
    pub(crate) fn free(&self, agent: &str) -> Resources {
        let held = self.held.iter().filter(|offer| offer.2 == agent);
        held.fold(self.agents[agent].non_shared(), |free, offer| free - &offer.3.non_shared())
    }

    fn fits(&self, agent: &str, framework: &str) -> bool {
        (self.can(framework, Type::GpuResources) || self.agents[agent].gpus().is_none())
            && (self.can(framework, Type::RegionAware) || !self.remote.contains(agent))
    }

    fn is_filtered(&self, framework: &str, role: &str, agent: &str, offered: &Resources) -> bool {
        let has_max_shared_copies = |held: &Offer| {
            (&*held.0, &*held.1, &*held.2) == (framework, role, agent)
                && held.3.contains(&(offered + offered + offered + offered))
        };
        (offered.non_shared().is_empty() && self.held.iter().any(has_max_shared_copies))
            || self.filters.iter().any(|filter| {
                (&*filter.framework, &*filter.role, &*filter.agent) == (framework, role, agent)
                    && filter.resources.contains(offered)
            })
    }

    fn weight(&self, path: &str) -> f64 {
        self.weights.get(path).copied().unwrap_or(1.0)
    }

    fn quota_order(&self) -> Vec<String> {
        let agents =
            self.agents.values().fold(Quantities::new(), |sum, all| sum + &all.non_revocable().quantities());
        let mut all: Vec<_> = self.quotas.keys().cloned().collect();
        all.sort_by_cached_key(|role| {
            let (amounts, node) = match self.is_for_tree(role) {
                true => (self.charged(role), role.clone()),
                false => (self.allocated(|one| one == role, |one| !one.is_revocable()), format!("{role}/.")),
            };
            let share = amounts.dominant_share(&agents) / self.weight(role);
            (share.to_bits(), self.counts.get(&node).copied().unwrap_or(0), node)
        });
        all
    }

    /// Returns the roles below a path that take part in the second stage, in fair order.
    fn walk(&self, above: &str) -> Vec<String> {
        let total = self.agents.values().fold(Quantities::new(), |sum, all| sum + &all.quantities());
        let mut children = BTreeSet::new();
        for role in self.roles() {
            let leaf = format!("{role}/.");
            let rest = if above.is_empty() { Some(&*leaf) } else { leaf.strip_prefix(&format!("{above}/")) };
            if let Some(first) = rest.and_then(|rest| rest.split('/').next()) {
                children.insert(if above.is_empty() { first.to_owned() } else { format!("{above}/{first}") });
            }
        }
        let mut children: Vec<_> = children.into_iter().collect();
        children.sort_by_cached_key(|path| {
            let allocated = match path.strip_suffix("/.") {
                Some(role) => self.allocated(|one| one == role, |_| true),
                None => self.allocated(|one| is_below(one, path), |_| true),
            };
            let share = allocated.dominant_share(&total) / self.weight(path);
            (share.to_bits(), self.counts.get(path).copied().unwrap_or(0), path.clone())
        });
        let shares = |role: &str| self.quotas.get(role).is_none_or(|quota| quota.limits.is_some());
        children
            .into_iter()
            .flat_map(|path| match path.strip_suffix("/.") {
                Some(role) => Vec::from_iter(shares(role).then(|| role.to_owned())),
                None => self.walk(&path),
            })
            .collect()
    }

    fn framework_order(&self, role: &str) -> Vec<String> {
        let total = self.allocated(|one| one == role, |_| true);
        let wants = |framework: &Framework| {
            framework.active && framework.roles.contains(role) && !framework.suppressed.contains(role)
        };
        let mut all: Vec<_> =
            self.frameworks.iter().filter(|(_, row)| wants(row)).map(|(id, _)| id.clone()).collect();
        all.sort_by_cached_key(|id| {
            let allocated = sum(self.held.iter().filter(|offer| offer.0 == *id && offer.1 == role), |_| true);
            let count = self.framework_counts.get(&(role.to_owned(), id.clone()));
            (allocated.dominant_share(&total).to_bits(), count.copied().unwrap_or(0), id.clone())
        });
        all
    }
}
