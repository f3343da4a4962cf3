//! Keeps watch over quotas, also while things go wrong.
//!
//! Agents that come back bring tasks of which the master did not know, and none is ended for a quota. So roles may have
//! too much; but they are never given more then.

use std::collections::BTreeSet;

use libprocess::Time;
use mesos_api::ext::v1::QuotaConfig;
use mesos_api::v1::AgentId;
use mesos_cluster::Snapshot;

use crate::containers::CPUS;

/// So many CPUs some roles may have together.
struct Bound<'a> {
    roles: BTreeSet<&'a str>,
    cpus: f64,
}

/// The limits, and what the guarantees leave to all who have none.
fn bounds<'a>(quotas: &'a [QuotaConfig], state: &'a Snapshot, agents: usize) -> Vec<Bound<'a>> {
    let mut rest =
        Bound { roles: state.roles.keys().map(String::as_str).collect(), cpus: (agents * CPUS) as f64 };
    let mut bounds = Vec::new();
    for quota in quotas {
        let role = quota.role.as_str();
        bounds.extend(quota.limits.iter().map(|limit| Bound { roles: [role].into(), cpus: limit.value }));
        for guarantee in &quota.guarantees {
            rest.roles.remove(role);
            rest.cpus -= guarantee.value;
        }
    }
    rest.cpus = rest.cpus.max(0.0);
    bounds.push(rest);
    bounds
}

/// The CPUs that roles use or are offered, on the agents that count.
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

/// That a master has given nothing against a quota between two moments.
pub(crate) fn check(quotas: &[QuotaConfig], before: &Snapshot, now: &Snapshot) {
    let stayed = |agent: &AgentId| admitted(before, agent) == admitted(now, agent);
    for Bound { roles, cpus } in bounds(quotas, now, now.agents.len()) {
        if held(now, &roles, |_| true) <= cpus {
            continue;
        }
        // What was given may have been counted against an agent that has left since.
        let left = before.agents.keys().filter(|agent| !stayed(agent)).count();
        let (had, has) = (held(before, &roles, |_| true), held(now, &roles, stayed));
        assert!(
            has <= had.max(cpus + (left * CPUS) as f64),
            "{roles:?} went from {had} to {has} CPUs: quotas allow {cpus}"
        );
    }
}

/// Whether each role has what it is guaranteed, and none more than its limit.
pub(crate) fn met(quotas: &[QuotaConfig], state: &Snapshot) -> Result<(), String> {
    for quota in quotas {
        let has = held(state, &[quota.role.as_str()].into(), |_| true);
        if quota.guarantees.iter().any(|least| has < least.value)
            || quota.limits.iter().any(|most| has > most.value)
        {
            return Err(format!("{} has {has} CPUs, against its quota", quota.role));
        }
    }
    Ok(())
}
