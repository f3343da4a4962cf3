//! Quota invariants, which are also checked during faults.
//!
//! Reregistering agents bring tasks that the master did not know about, and tasks are never killed to enforce
//! a quota. A role can therefore exceed its quota, but must not be allocated more while it does.

use std::collections::BTreeSet;

use libprocess::Time;
use mesos_api::ext::v1::QuotaConfig;
use mesos_api::v1::AgentId;
use mesos_cluster::Snapshot;

use crate::containers::CPUS;

/// A limit on the combined CPUs of a set of roles.
struct Limit<'a> {
    roles: BTreeSet<&'a str>,
    cpus: f64,
}

/// Returns the quota limits, plus a limit on the roles without a guarantee: the capacity that the guarantees
/// leave.
fn limits<'a>(quotas: &'a [QuotaConfig], state: &'a Snapshot, agents: usize) -> Vec<Limit<'a>> {
    let mut rest =
        Limit { roles: state.roles.keys().map(String::as_str).collect(), cpus: (agents * CPUS) as f64 };
    let mut limits = Vec::new();
    for quota in quotas {
        let role = quota.role.as_str();
        limits.extend(quota.limits.iter().map(|limit| Limit { roles: [role].into(), cpus: limit.value }));
        for guarantee in &quota.guarantees {
            rest.roles.remove(role);
            rest.cpus -= guarantee.value;
        }
    }
    rest.cpus = rest.cpus.max(0.0);
    limits.push(rest);
    limits
}

/// Returns the CPUs used by or offered to `roles`, on the agents for which `counts` is true.
fn held(state: &Snapshot, roles: &BTreeSet<&str>, counts: impl Fn(&AgentId) -> bool) -> f64 {
    let frameworks =
        state.frameworks.values().filter(|it| it.roles.iter().any(|role| roles.contains(&**role)));
    let all = frameworks.flat_map(|it| {
        it.used_by_agent().chain(it.offers.values().map(|offer| (&offer.agent, &offer.resources)))
    });
    all.filter(|(agent, _)| counts(agent)).filter_map(|(_, resources)| resources.cpus()).sum()
}

fn admitted(state: &Snapshot, agent: &AgentId) -> Option<Time> {
    state.agent(agent).map(|agent| agent.registered_time)
}

/// Asserts that a master allocated nothing in violation of a quota between two snapshots.
pub(crate) fn check(quotas: &[QuotaConfig], before: &Snapshot, now: &Snapshot) {
    let stayed = |agent: &AgentId| admitted(before, agent) == admitted(now, agent);
    for Limit { roles, cpus } in limits(quotas, now, now.agents.len()) {
        if held(now, &roles, |_| true) <= cpus {
            continue;
        }
        // The allocation may have relied on the capacity of an agent that has since left.
        let left = before.agents.keys().filter(|agent| !stayed(agent)).count();
        let (had, has) = (held(before, &roles, |_| true), held(now, &roles, stayed));
        assert!(
            has <= had.max(cpus + (left * CPUS) as f64),
            "{roles:?} went from {had} to {has} CPUs: quotas allow {cpus}"
        );
    }
}

/// Checks that every role has its guarantee and is within its limit.
pub(crate) fn met(quotas: &[QuotaConfig], state: &Snapshot) -> Result<(), String> {
    for quota in quotas {
        let has = held(state, &[quota.role.as_str()].into(), |_| true);
        if quota.guarantees.iter().any(|least| has < least.value)
            || quota.limits.iter().any(|most| has > most.value)
        {
            return Err(format!("{} has {has} CPUs, which violates its quota", quota.role));
        }
    }
    Ok(())
}
