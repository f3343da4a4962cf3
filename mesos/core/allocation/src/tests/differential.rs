//! Compares the allocator with a naive reference implementation, and checks invariants under random inputs.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::{Input, Options, Output, Quota};
use mesos_api::v1::framework_info::capability::Type;
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::{AgentInfo, FrameworkInfo, WeightInfo};
use mesos_resources::{Name, Quantities, Scalar};
use proptest::prelude::*;

use crate::tests::naive::{Framework, Naive};
use crate::tests::operations::reserve;
use crate::tests::support::{
    Cluster, MODERN, Offer, agent_capabilities, agent_id, domain, framework_id, framework_info, quantities,
    resources,
};

const ROLES: [&str; 6] = ["a", "a/b", "a/b/c", "n", "q", "r"];
const TOTALS: [&str; 7] = [
    "cpus:4;mem:1024",
    "cpus:2;mem:2048;ports:[31000-31009]",
    "cpus:1;mem:512;cpus(reservations: [(STATIC,a)]):2;mem(reservations: [(STATIC,q)]):512",
    "cpus:3;mem:64;cpus{REV}:2;disk(reservations: [(STATIC,a),(DYNAMIC,a/b)]):100",
    "cpus:8;mem:4096;disk:500",
    "cpus:2;mem:640;gpus:1",
    "cpus(reservations: [(STATIC,q)]):3;mem(reservations: [(STATIC,q)]):2000;mem{REV}:100",
];
/// Extra disks that an agent may have: shared volumes and indivisible disks.
const DISKS: [&str; 4] = [
    r#""value":50},"shared":{},"reservations":[{"type":"DYNAMIC","role":"a"}],"disk":{"persistence":{"id":"v"}}"#,
    r#""value":50},"shared":{},"reservations":[{"type":"DYNAMIC","role":"q"}],"disk":{"persistence":{"id":"w"}}"#,
    r#""value":100},"disk":{"source":{"type":"MOUNT","mount":{"root":"/m"}}}"#,
    r#""value":300},"disk":{"source":{"type":"MOUNT","mount":{"root":"/m"}}}"#,
];
/// Optional framework capabilities.
const CAPABILITIES: [Type; 5] = [
    Type::RevocableResources,
    Type::GpuResources,
    Type::SharedResources,
    Type::ReservationRefinement,
    Type::RegionAware,
];
const AMOUNTS: [&str; 6] =
    ["cpus:3;mem:1000", "cpus:2", "mem:700;disk:100", "cpus:0.5;mem:200", "cpus:30;mem:9000", ""];

#[derive(Clone, Debug)]
enum Step {
    AddFramework(u8, Vec<usize>, Vec<Type>),
    RemoveFramework(u8),
    Activate(u8, bool),
    /// Adds an agent with an optional extra disk, optionally in a remote region.
    AddAgent(u8, usize, Option<usize>, bool),
    RemoveAgent(u8),
    /// Returns the offer at this index, or only its CPUs, with an optional filter of this many seconds.
    Recover(prop::sample::Index, bool, Option<u8>),
    Suppress(u8, usize, bool),
    /// Sets a role's guarantee and limits.
    Quota(usize, usize, Option<usize>),
    RemoveQuota(usize),
    Weight(usize, u8),
    /// Triggers a run over one agent.
    RunAgent(u8),
    SetRoles(u8, Vec<usize>),
    /// Changes an agent's total, keeping its disks and its allocated resources.
    SetTotal(u8, usize),
    /// Reserves one CPU of an agent for a role.
    Reserve(u8, usize),
    /// Unreserves one CPU for each role that has one.
    Unreserve(u8),
    /// Declines all of an agent's offers without a filter and triggers a run, this many times.
    DeclineRepeatedly(u8, u8),
    Tick,
}

fn step() -> impl Strategy<Value = Step> {
    let (framework, agent, role) = (0u8..4, 0u8..5, 0..ROLES.len());
    let roles = proptest::sample::subsequence((0..ROLES.len()).collect::<Vec<_>>(), 1..3);
    prop_oneof![
        2 => (framework.clone(), roles.clone()).prop_map(|(id, roles)| Step::SetRoles(id, roles)),
        2 => (agent.clone(), 0..TOTALS.len()).prop_map(|(id, total)| Step::SetTotal(id, total)),
        3 => (agent.clone(), role.clone()).prop_map(|(id, role)| Step::Reserve(id, role)),
        3 => agent.clone().prop_map(Step::Unreserve),
        2 => (agent.clone(), 1u8..10).prop_map(|(id, times)| Step::DeclineRepeatedly(id, times)),
        4 => (framework.clone(), roles, proptest::sample::subsequence(CAPABILITIES.to_vec(), 0..=5))
            .prop_map(|(id, roles, capabilities)| Step::AddFramework(id, roles, capabilities)),
        1 => framework.clone().prop_map(Step::RemoveFramework),
        1 => (framework.clone(), any::<bool>()).prop_map(|(id, active)| Step::Activate(id, active)),
        5 => (agent.clone(), 0..TOTALS.len(), proptest::option::of(0..DISKS.len()), any::<bool>())
            .prop_map(|(id, total, disk, remote)| Step::AddAgent(id, total, disk, remote)),
        1 => agent.clone().prop_map(Step::RemoveAgent),
        8 => (any::<prop::sample::Index>(), any::<bool>(), proptest::option::of(0u8..9))
            .prop_map(|(at, part, seconds)| Step::Recover(at, part, seconds)),
        1 => (framework, role.clone(), any::<bool>())
            .prop_map(|(id, role, suppress)| Step::Suppress(id, role, suppress)),
        3 => (role.clone(), 0..AMOUNTS.len(), proptest::option::of(0..AMOUNTS.len()))
            .prop_map(|(role, guarantee, limits)| Step::Quota(role, guarantee, limits)),
        1 => role.clone().prop_map(Step::RemoveQuota),
        1 => (role, 1u8..4).prop_map(|(role, weight)| Step::Weight(role, weight)),
        2 => agent.prop_map(Step::RunAgent),
        5 => Just(Step::Tick),
    ]
}

fn info(roles: &[&str], capabilities: &[Type]) -> FrameworkInfo {
    let mut info = framework_info(roles, capabilities);
    info.capabilities.retain(|one| one.r#type() == Type::MultiRole || capabilities.contains(&one.r#type()));
    info
}

struct Both {
    fast: Cluster,
    naive: Naive,
}

impl Both {
    fn new(offers_all: bool) -> Self {
        let mut options = Options { seed: 3, domain: Some(domain("near")), ..Default::default() };
        if offers_all {
            options.min_allocatable_resources.clear();
        }
        let mut fast = Cluster::with(options);
        fast.allocation.disable_shuffling();
        Self { fast, naive: Naive::new(offers_all) }
    }

    fn take(&mut self, step: Step) {
        let (framework, agent) = (|id: u8| format!("f{id}"), |id: u8| format!("a{id}"));
        let now = self.fast.now;
        match step {
            Step::AddFramework(id, roles, capabilities)
                if !self.naive.frameworks.contains_key(&framework(id)) =>
            {
                let roles: Vec<_> = roles.into_iter().map(|role| ROLES[role]).collect();
                self.fast.framework_with(&framework(id), info(&roles, &capabilities));
                let roles = roles.into_iter().map(str::to_owned).collect();
                let row = Framework { roles, suppressed: BTreeSet::new(), active: true, capabilities };
                self.naive.add_framework(&framework(id), row);
                self.check_run(None, false);
            }
            Step::RemoveFramework(id) if self.naive.frameworks.contains_key(&framework(id)) => {
                let held: Vec<_> =
                    self.naive.held.iter().filter(|offer| offer.0 == framework(id)).cloned().collect();
                self.fast.apply(Input::RemoveFramework(framework_id(&framework(id))));
                for (framework, role, agent, what) in held {
                    self.fast.recover(&framework, &role, &agent, &what, None);
                    self.naive.recover(&(framework, role, agent, what), None);
                }
                self.naive.remove_framework(&framework(id));
            }
            Step::Activate(id, active) if self.naive.frameworks.contains_key(&framework(id)) => {
                self.naive.frameworks.get_mut(&framework(id)).unwrap().active = active;
                let id = framework(id);
                if active {
                    self.fast.apply(Input::ActivateFramework(framework_id(&id)));
                    self.check_run(None, false);
                } else {
                    self.fast.apply(Input::DeactivateFramework(framework_id(&id)));
                    self.naive.drop_filters(&id);
                }
            }
            Step::AddAgent(id, total, disk, remote) if !self.naive.agents.contains_key(&agent(id)) => {
                let mut total = resources(TOTALS[total]);
                // With two disks, the random order would decide which one fits.
                if let Some(disk) = disk.filter(|_| total.unreserved().disk().is_none()) {
                    total += resources(&format!(
                        r#"[{{"name":"disk","type":"SCALAR","scalar":{{{}}}]"#,
                        DISKS[disk]
                    ));
                }
                self.fast.apply(Input::AddAgent {
                    id: agent_id(&agent(id)),
                    info: AgentInfo { domain: remote.then(|| domain("far")), ..Default::default() },
                    capabilities: agent_capabilities(&MODERN),
                    unavailability: None,
                    total: total.clone(),
                    used: BTreeMap::new(),
                });
                self.naive.add_agent(&agent(id), total);
                if remote {
                    self.naive.remote.insert(agent(id));
                }
                self.check_run(Some(agent(id)), false);
            }
            Step::RemoveAgent(id) if self.naive.agents.contains_key(&agent(id)) => {
                self.fast.apply(Input::RemoveAgent(agent_id(&agent(id))));
                self.naive.remove_agent(&agent(id));
            }
            Step::Recover(at, part, seconds) if !self.naive.held.is_empty() => {
                let (framework, role, agent, what) = self.naive.held[at.index(self.naive.held.len())].clone();
                let back = if part { what.named("cpus") } else { what };
                if back.is_empty() {
                    return;
                }
                let seconds = seconds.map(f64::from);
                self.fast.recover(&framework, &role, &agent, &back, seconds);
                self.naive.recover(&(framework, role, agent, back), seconds.map(|seconds| (seconds, now)));
            }
            Step::Suppress(id, role, suppress) if self.naive.frameworks.contains_key(&framework(id)) => {
                let row = self.naive.frameworks.get_mut(&framework(id)).unwrap();
                let roles = BTreeSet::from([ROLES[role].to_owned()]);
                let id = framework_id(&framework(id));
                if suppress {
                    row.suppressed.extend(roles.intersection(&row.roles).cloned());
                    self.fast.apply(Input::Suppress { framework: id, roles });
                } else {
                    row.suppressed.remove(ROLES[role]);
                    self.naive.drop_filters(&id.value);
                    self.fast.apply(Input::Revive { framework: id, roles });
                    self.check_run(None, false);
                }
            }
            Step::Quota(role, guarantee, limits) => {
                let limits = limits.map(|limits| {
                    let amounts = quantities(AMOUNTS[limits]);
                    amounts.iter().map(|(name, amount)| (name.clone(), amount)).collect()
                });
                let quota = Quota { guarantee: quantities(AMOUNTS[guarantee]), limits };
                let role = ROLES[role].to_owned();
                let is_none =
                    quota.guarantee.is_empty() && quota.limits.as_ref().is_some_and(BTreeMap::is_empty);
                match is_none {
                    true => drop(self.naive.quotas.remove(&role)),
                    false => drop(self.naive.quotas.insert(role.clone(), quota.clone())),
                }
                self.fast.apply(Input::SetQuota { role, quota });
            }
            Step::RemoveQuota(role) => {
                self.naive.quotas.remove(ROLES[role]);
                self.fast.apply(Input::RemoveQuota(ROLES[role].to_owned()));
            }
            Step::Weight(role, weight) => {
                let (role, weight) = (ROLES[role].to_owned(), f64::from(weight));
                self.naive.weights.insert(role.clone(), weight);
                self.fast.apply(Input::UpdateWeights(vec![WeightInfo { weight, role: Some(role) }]));
            }
            Step::RunAgent(id) if self.naive.agents.contains_key(&agent(id)) => {
                self.fast
                    .apply(Input::UpdateUnavailability { agent: agent_id(&agent(id)), unavailability: None });
                self.check_run(Some(agent(id)), false);
            }
            Step::SetRoles(id, roles) if self.naive.frameworks.contains_key(&framework(id)) => {
                let (id, roles): (_, Vec<_>) =
                    (framework(id), roles.into_iter().map(|role| ROLES[role]).collect());
                let info = info(&roles, &self.naive.frameworks[&id].capabilities);
                self.fast.apply(Input::UpdateFramework {
                    id: framework_id(&id),
                    info,
                    suppressed_roles: BTreeSet::new(),
                });
                self.naive.set_roles(&id, roles.into_iter().map(str::to_owned).collect());
            }
            Step::SetTotal(id, total) if self.naive.agents.contains_key(&agent(id)) => {
                self.set_total(agent(id), TOTALS[total])
            }
            Step::Reserve(id, role) if self.naive.agents.contains_key(&agent(id)) => {
                let what = resources(&format!("cpus(reservations: [(DYNAMIC,{})]):1", ROLES[role]));
                self.operate(&agent(id), reserve(&what));
            }
            Step::Unreserve(id) if self.naive.agents.contains_key(&agent(id)) => {
                for role in ROLES {
                    let what = resources(&format!("cpus(reservations: [(DYNAMIC,{role})]):1"));
                    let unreserve = Some(operation::Unreserve { resources: what.to_protos() });
                    let r#type = Some(operation::Type::Unreserve as i32);
                    self.operate(&agent(id), Operation { r#type, unreserve, ..Default::default() });
                }
            }
            Step::DeclineRepeatedly(id, times) => {
                for _ in 0..times {
                    let held: Vec<_> =
                        self.naive.held.iter().filter(|offer| offer.2 == agent(id)).cloned().collect();
                    self.fast.decline_all(&held, 0.0);
                    held.iter().for_each(|offer| self.naive.recover(offer, None));
                    self.take(Step::RunAgent(id));
                }
            }
            Step::Tick => {
                let explain = |role: &&str| self.fast.allocation.explain(role, |_| true, now).frameworks;
                let offerable = ROLES.iter().flat_map(explain).find(|one| one.offerable_agents > Some(0));
                self.fast.tick();
                assert!(offerable.is_none() || !self.fast.out.is_empty(), "no offer, but {offerable:?}");
                self.check_run(None, true);
            }
            _ => {}
        }
        assert!(self.fast.offers().is_empty(), "only runs make offers");
        self.check_sums();
    }

    fn set_total(&mut self, id: String, total: &str) {
        let old = self.naive.agents[&id].clone();
        let stays = &old - &self.naive.free(&id).filter(|one| one.name().as_str() != "disk");
        let total = resources(total).filter(|one| one.name().as_str() != "disk") - &stays + &stays;
        let info = AgentInfo {
            domain: self.naive.remote.contains(&id).then(|| domain("far")),
            ..Default::default()
        };
        self.fast.apply(Input::UpdateAgent {
            id: agent_id(&id),
            info,
            capabilities: None,
            total: Some(total.clone()),
        });
        if total != old {
            self.naive.agents.insert(id.clone(), total);
            self.check_run(Some(id), false);
        }
    }

    /// Applies an operator's operation, which succeeds if the resources that it needs are free.
    fn operate(&mut self, id: &str, operation: Operation) {
        let is_free = self.naive.free(id).apply(&operation).is_ok();
        if is_free {
            let total = self.naive.agents.get_mut(id).unwrap();
            *total = total.apply(&operation).unwrap();
        }
        self.fast.apply(Input::UpdateAvailable {
            agent: agent_id(id),
            token: 0,
            operations: vec![operation],
        });
        let Some(Output::Available { result, .. }) = self.fast.out.pop() else { panic!("no response") };
        assert_eq!(result.is_ok(), is_free);
    }

    /// Compares the allocator's latest run with the same run of the naive implementation.
    fn check_run(&mut self, only: Option<String>, periodic: bool) {
        let before: BTreeMap<_, _> =
            self.naive.quotas.keys().map(|role| (role.clone(), self.naive.charged(role))).collect();
        let limited: Vec<_> = self.naive.quotas.keys().map(|role| self.naive.charged_below(role)).collect();
        let (required, available) = (self.naive.required(), self.naive.available());
        let fast = self.fast.offers();
        let naive = self.naive.run(only.as_deref(), self.fast.now, periodic);
        assert_eq!(fast, naive);
        for (role, quota) in &self.naive.quotas {
            let most = |name: &Name| before[role].get(name).max(quota.guarantee.get(name));
            if quota.limits.is_none() {
                let charged = self.naive.charged(role);
                let names = quota.guarantee.iter().map(|(name, _)| name);
                names.for_each(|name| {
                    assert!(charged.get(name) <= most(name), "{role} is over its guarantee")
                });
            }
        }
        for ((role, quota), before) in self.naive.quotas.iter().zip(limited) {
            let charged = self.naive.charged_below(role);
            for (name, limit) in quota.limits.iter().flatten() {
                assert!(charged.get(name) <= before.get(name).max(*limit), "{role} is over its limit");
            }
        }
        self.check_headroom(&fast, &required, &available);
    }

    /// Checks that roles without quota received none of the available headroom that quotas require.
    fn check_headroom(&self, offers: &[Offer], required: &Quantities, available: &Quantities) {
        let mut others = Quantities::new();
        for (_, role, _, what) in offers {
            if !self.naive.is_under_quota(role) {
                let taken = what.filter(|one| one.is_unreserved() && !one.is_revocable()).quantities();
                others += &taken;
            }
        }
        for (name, amount) in others.iter() {
            let spare: Scalar = available.get(name) - required.get(name);
            assert!(amount <= spare, "{name}: {amount} was offered, but only {spare} was spare");
        }
    }

    fn check_sums(&self) {
        let naive = &self.naive;
        for (id, total) in &naive.agents {
            let held = naive.held.iter().filter(|offer| offer.2 == *id);
            let held = held.fold(resources(""), |sum, offer| sum + &offer.3);
            let divided = held.non_shared();
            assert!(total.contains(&divided), "{id} has {total}, but {held} is allocated");
            assert!(held.shared().iter().all(|one| total.has(&one.single())), "{id} has {total}, not {held}");
        }
        let all = naive.agents.values().fold(Quantities::new(), |sum, total| sum + &total.quantities());
        let allocation = &self.fast.allocation;
        assert_eq!(*allocation.total(), all);
        assert_eq!(*allocation.allocated(), naive.allocated(|_| true, |_| true));
        let roles: BTreeSet<_> = allocation.roles().map(|role| role.name.to_owned()).collect();
        assert_eq!(roles, naive.roles());
        for role in allocation.roles() {
            let share = naive.allocated(|one| one == role.name, |_| true).dominant_share(&all);
            assert_eq!(role.dominant_share, share, "{}", role.name);
        }
        for (role, quota, has) in allocation.quotas() {
            assert_eq!(quota, &naive.quotas[role]);
            let expected = match quota.limits {
                Some(_) => naive.charged_below(role),
                None => naive.allocated(|one| one == role, |one| !one.is_revocable()),
            };
            assert_eq!(has, expected, "{role}");
        }
    }
}

#[test]
fn offer_to_a_nested_role_does_not_reorder_the_roles_for_the_agents_reservations() {
    let mut both = Both::new(true);
    for step in [
        Step::AddAgent(2, 6, Some(0), false),
        Step::AddAgent(1, 5, None, false),
        Step::AddFramework(3, vec![2, 5], vec![Type::GpuResources]),
        Step::DeclineRepeatedly(1, 2),
        Step::AddFramework(2, vec![0, 2], vec![Type::SharedResources]),
        Step::DeclineRepeatedly(2, 2),
        Step::AddFramework(0, vec![1], vec![Type::RevocableResources]),
    ] {
        both.take(step);
    }
}

#[test]
fn update_that_ends_a_suppression_clears_the_roles_filters() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a", "cpus:1;mem:64");
    let offers = cluster.offers();
    cluster.decline_all(&offers, 3600.0);
    let id = framework_id("f");
    cluster.apply(Input::Suppress { framework: id.clone(), roles: BTreeSet::new() });
    cluster.apply(Input::UpdateFramework { id, info: info(&["r"], &[]), suppressed_roles: BTreeSet::new() });
    cluster.tick();
    assert_eq!(cluster.offers(), offers);
}

proptest! {
    /// Despite its caching, the allocator makes the same offers as one that recomputes everything.
    #[test]
    fn offers_match_the_naive_allocator(
        offers_all in any::<bool>(),
        steps in proptest::collection::vec(step(), 1..50),
    ) {
        let mut both = Both::new(offers_all);
        steps.into_iter().for_each(|step| both.take(step));
    }

    /// A role reaches its guarantee if resources are divisible and sufficient, and no offers are declined.
    #[test]
    fn guarantee_is_met_whenever_resources_suffice(
        agents in proptest::collection::vec((1u32..8, 32u32..2048), 1..8),
        parts in (1u32..=100, 1u32..=100),
        reserved in 0u32..3,
    ) {
        let mut cluster = Cluster::with(Options { min_allocatable_resources: vec![], ..Default::default() });
        let sum = |of: fn(&(u32, u32)) -> u32| f64::from(agents.iter().map(of).sum::<u32>());
        let (cpus, mem) = (sum(|agent| agent.0), sum(|agent| agent.1));
        let guarantee = quantities(&format!(
            "cpus:{:.2};mem:{:.0}",
            (cpus * f64::from(parts.0) / 100.0).max(0.01),
            (mem * f64::from(parts.1) / 100.0).max(1.0)
        ));
        cluster.apply(Input::SetQuota { role: "q".to_owned(), quota: guarantee.clone().into() });
        cluster.framework("fn", &["n"]).framework("fq", &["q"]);
        for (at, (cpus, mem)) in agents.iter().enumerate() {
            let own = if reserved > 0 { format!(";cpus(reservations: [(STATIC,n)]):{reserved}") } else { String::new() };
            cluster.agent(&format!("a{at}"), &format!("cpus:{cpus};mem:{mem}{own}"));
        }
        cluster.tick();
        let (_, has) = cluster.allocation.quota("q").unwrap();
        prop_assert_eq!(has, guarantee);
    }

    /// Unused guarantees keep their own amounts free, and everything else is offered.
    #[test]
    fn nothing_beyond_the_headroom_stays_unoffered(
        agents in proptest::collection::vec((1u32..17, 32u32..2048), 1..8),
        guarantees in proptest::collection::vec((0u32..12, 0u32..1500), 1..4),
        frameworks in 1usize..4,
    ) {
        let mut cluster = Cluster::with(Options { min_allocatable_resources: vec![], ..Default::default() });
        let text = |(cpus, mem): &(u32, u32)| format!("cpus:{cpus};mem:{mem}");
        let sum = |all: &[(u32, u32)]| all.iter().fold(Quantities::new(), |sum, one| sum + &quantities(&text(one)));
        for (at, guarantee) in guarantees.iter().enumerate() {
            cluster.quota(&format!("q{at}"), &text(guarantee));
        }
        for at in 0..frameworks {
            cluster.framework(&format!("f{at}"), &[&format!("n{at}")]);
        }
        for (at, total) in agents.iter().enumerate() {
            cluster.agent(&format!("a{at}"), &text(total));
        }
        cluster.tick();
        prop_assert_eq!(cluster.allocation.allocated().clone(), sum(&agents) - &sum(&guarantees));
    }

    /// A filter expires after the maximum duration, however long a duration was requested.
    #[test]
    fn no_filter_outlives_its_cap(seconds in prop_oneof![Just(f64::MAX), Just(f64::INFINITY), 0.0f64..1e12]) {
        let mut cluster = Cluster::new();
        cluster.framework("f", &["r"]).agent("a", "cpus:1;mem:64");
        let offers = cluster.offers();
        cluster.decline_all(&offers, seconds).tick();
        cluster.offers();
        cluster.now += Duration::from_secs(366 * 86400);
        cluster.tick();
        prop_assert_eq!(cluster.allocation.roles().map(|role| role.active_filters).sum::<usize>(), 0);
    }
}
