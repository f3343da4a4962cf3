//! What quotas leave to a scheduler's roles. Offers cannot show that, because a role at its limit gets none.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::{Amount, QuotaUsage, quota_usage};
use mesos_cluster::Snapshot;
use mesos_resources::roles::is_strict_subrole;
use mesos_resources::{Quantities, Resource};

use super::scheduler_access::Caller;

/// Amounts by resource name, which can be negative.
type Balance = BTreeMap<String, f64>;

#[derive(Default)]
struct Charges<'a> {
    /// Each role's reservations, and the unreserved resources that its tasks use.
    by_role: BTreeMap<&'a str, Quantities>,
    unused: Quantities,
}

fn add(sum: &mut Quantities, resource: &Resource) {
    if let Some(amount) = resource.scalar() {
        sum.increase(resource.name(), amount);
    }
}

impl<'a> Charges<'a> {
    fn of(snapshot: &'a Snapshot) -> Self {
        let mut charges = Self::default();
        let mut used = Quantities::new();
        for agent in snapshot.agents.values() {
            for resource in agent.total.iter().filter(|it| !it.is_revocable()) {
                match resource.reservation_role() {
                    Some(role) => add(charges.by_role.entry(role).or_default(), resource),
                    None => add(&mut charges.unused, resource),
                }
            }
            let allocated = agent.used.values().flat_map(|resources| resources.iter());
            for resource in allocated.filter(|it| it.is_unreserved() && !it.is_revocable()) {
                add(charges.by_role.entry(resource.allocation_role().unwrap_or("*")).or_default(), resource);
                add(&mut used, resource);
            }
        }
        charges.unused -= &used;
        charges
    }

    fn to(&self, role: &str, includes_subroles: bool) -> Quantities {
        let is_included = |other: &str| other == role || includes_subroles && is_strict_subrole(other, role);
        let included = self.by_role.iter().filter(|(other, _)| is_included(other));
        included.fold(Quantities::new(), |sum, (_, charge)| sum + charge)
    }
}

/// What is left of one quota.
struct Remainder<'a> {
    role: &'a str,
    includes_subroles: bool,
    limits: Balance,
    guarantees: Balance,
}

fn remainders<'a>(snapshot: &'a Snapshot, charges: &Charges<'_>) -> Vec<Remainder<'a>> {
    let mut all = Vec::new();
    for (role, quota) in &snapshot.quotas {
        let includes_subroles = quota.limits.is_some();
        let charged = charges.to(role, includes_subroles);
        let left = |name: &str, amount: f64| (name.to_owned(), amount - charged.get(name).as_f64());
        let guaranteed = quota.info.guarantee.iter();
        let guarantees: Balance =
            guaranteed.filter_map(|it| Some(left(&it.name, it.scalar?.value))).collect();
        let limits = match &quota.limits {
            Some(limits) => limits.iter().map(|(name, limit)| left(name.as_str(), limit.as_f64())).collect(),
            None => guarantees.clone(),
        };
        all.push(Remainder { role, includes_subroles, limits, guarantees });
    }
    all
}

fn amounts(balance: Balance) -> Vec<Amount> {
    balance.into_iter().map(|(name, value)| Amount { name, value }).collect()
}

fn of_role(role: &str, remainders: &[Remainder<'_>]) -> quota_usage::Role {
    let applies =
        |it: &&Remainder<'_>| it.role == role || it.includes_subroles && is_strict_subrole(role, it.role);
    let mut limits = Balance::new();
    let mut guarantees = Balance::new();
    for remainder in remainders.iter().filter(applies) {
        for (name, left) in &remainder.limits {
            let least = limits.entry(name.clone()).or_insert(*left);
            *least = least.min(*left);
        }
        guarantees.extend(remainder.guarantees.clone());
    }
    quota_usage::Role {
        role: role.to_owned(),
        remaining_limits: amounts(limits),
        remaining_guarantees: amounts(guarantees),
    }
}

/// Describes the roles of the caller's frameworks. A job server also gets the roles for which it has no job yet.
pub(super) fn of(snapshot: &Snapshot, caller: &Caller, is_job_server: bool) -> Option<QuotaUsage> {
    if snapshot.quotas.is_empty() {
        return None;
    }
    let charges = Charges::of(snapshot);
    let remainders = remainders(snapshot, &charges);
    let mut required = Balance::new();
    for (name, left) in remainders.iter().flat_map(|remainder| &remainder.guarantees) {
        *required.entry(name.clone()).or_default() += left.max(0.0);
    }
    let frameworks = snapshot.frameworks.values().map(|framework| &framework.info);
    let own = frameworks.filter(|info| caller.owns(info));
    let with_quota = snapshot.quotas.keys().filter(|_| is_job_server);
    let roles: BTreeSet<_> = own.flat_map(|info| &info.roles).chain(with_quota).collect();
    let unused = charges.unused.iter().map(|(name, amount)| (name.as_str().to_owned(), amount.as_f64()));
    let usage = QuotaUsage {
        roles: roles.into_iter().map(|role| of_role(role, &remainders)).collect(),
        available_headroom: amounts(unused.collect()),
        required_headroom: amounts(required),
    };
    Some(usage)
}
