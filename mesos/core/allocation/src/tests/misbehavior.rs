//! Tests with misbehaving frameworks that hoard offers, decline everything, or keep resubscribing.

use std::collections::BTreeSet;

use crate::{Input, Options};
use mesos_api::v1::framework_info::capability::Type;

use crate::tests::support::{Cluster, agent_id, framework_id, framework_info, quantities, resources};

/// Creates a cluster in which `good` uses one agent and wants the other two, which are offered to `bad` in
/// `roles`.
fn contested(roles: &[&str]) -> Cluster {
    let mut cluster = Cluster::new();
    cluster.framework("good", &["g"]).agent("used", "cpus:8").offers();
    cluster.framework("bad", roles).agent("a1", "cpus:1").agent("a2", "cpus:1");
    cluster
}

/// Returns the number of agents offered to `good` over ten rounds in which all other frameworks return their
/// offers.
fn gained(mut cluster: Cluster, seconds: Option<f64>, between: impl Fn(&mut Cluster, usize)) -> usize {
    let mut agents = BTreeSet::new();
    for round in 0..10 {
        for (framework, role, agent, offered) in cluster.offers() {
            if framework == "good" {
                agents.insert(agent);
            } else {
                cluster.recover(&framework, &role, &agent, &offered, seconds);
            }
        }
        between(&mut cluster, round);
        cluster.tick();
    }
    agents.len()
}

#[test]
fn declining_without_a_filter_cannot_keep_agents_idle() {
    for role in ["b", "g"] {
        assert_eq!(gained(contested(&[role]), Some(0.0), |_, _| {}), 2, "{role}");
    }
}

#[test]
fn framework_that_uses_whole_agents_triggers_no_round_robin() {
    let mut cluster = contested(&["b"]);
    for _ in 0..10 {
        let offers = cluster.offers();
        assert_eq!(offers.len(), 2);
        for (framework, role, agent, offered) in offers {
            assert_ne!(framework, "good");
            cluster.apply(Input::UsedUp(agent_id(&agent))).recover(&framework, &role, &agent, &offered, None);
        }
        cluster.tick();
    }
}

#[test]
fn letting_offers_time_out_cannot_keep_agents_idle() {
    let hoard = |cluster: &mut Cluster, _| {
        cluster.tick().tick().tick();
    };
    assert_eq!(gained(contested(&["b"]), None, hoard), 2);
}

#[test]
fn resubscribing_under_new_names_cannot_keep_agents_idle() {
    let flap = |cluster: &mut Cluster, round| {
        let name = |round| format!("bad{}", "x".repeat(round));
        cluster.apply(Input::RemoveFramework(framework_id(&name(round))));
        cluster.framework(&name(round + 1), &[&name(round)]);
    };
    assert_eq!(gained(contested(&["b"]), None, flap), 2);
}

#[test]
fn ten_thousand_roles_get_one_turn_and_are_removed_with_their_framework() {
    let roles: Vec<_> = (0..10_000).map(|at| format!("r{at:05}")).collect();
    let roles: Vec<_> = roles.iter().map(String::as_str).collect();
    assert_eq!(gained(contested(&roles), Some(0.0), |_, _| {}), 2);
    let mut cluster = contested(&roles);
    cluster.apply(Input::RemoveFramework(framework_id("bad")));
    assert_eq!(cluster.allocation.roles().count(), 1);
}

#[test]
fn round_robin_turn_respects_quota() {
    let mut cluster = contested(&["b"]);
    cluster.quota("g", "cpus:8");
    assert_eq!(gained(cluster, Some(0.0), |_, _| {}), 0);
}

#[test]
fn shared_volume_offers_do_not_accumulate_but_still_accompany_cpus() {
    let total = r#"[{"name":"cpus","type":"SCALAR","scalar":{"value":1}},
        {"name":"disk","type":"SCALAR","scalar":{"value":5},"shared":{},
         "reservations":[{"type":"DYNAMIC","role":"r"}],"disk":{"persistence":{"id":"v"}}}]"#;
    let mut cluster = Cluster::with(Options {
        min_allocatable_resources: vec![quantities("disk:1")],
        ..Default::default()
    });
    cluster.framework_with("f", framework_info(&["r"], &[Type::SharedResources])).agent("a1", total);
    assert_eq!((0..20).map(|_| cluster.tick().offers().len()).sum::<usize>(), 4);
    cluster.recover("f", "r", "a1", &resources("cpus:1"), None).tick().expect(&[("f", "r", "a1", total)]);
}
