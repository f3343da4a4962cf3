//! Tests of the explanations of why a role receives no offers.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::{Explanation, FrameworkState, Input, Options, Quota, TreeShare};

use crate::tests::support::{Cluster, agent_id, framework_id, quantities, resources};

fn explain(cluster: &Cluster, role: &str) -> Explanation {
    cluster.allocation.explain(role, |_| true, cluster.now)
}

/// Checks the role's reasons, followed by those of its frameworks.
#[track_caller]
fn check(cluster: &Cluster, role: &str, expected: &[&str]) {
    let explanation = explain(cluster, role);
    let of_frameworks = explanation.frameworks.into_iter().flat_map(|framework| framework.reasons);
    let all: Vec<_> = explanation.reasons.into_iter().chain(of_frameworks).collect();
    assert_eq!(all, expected);
}

#[test]
fn missing_agents_and_missing_or_suppressed_frameworks_are_reported() {
    let mut cluster = Cluster::new();
    check(&cluster, "r", &["there are no agents", "the role has no frameworks"]);
    cluster.agent("a1", "cpus:1").framework("f", &["r"]);
    check(&cluster, "r", &["1 of 1 agents are already offered to or used by the framework"]);
    cluster.apply(Input::Suppress { framework: framework_id("f"), roles: BTreeSet::new() });
    check(
        &cluster,
        "r",
        &["no framework in the role is accepting offers: 1 suppressed, 0 disconnected, 0 left the role"],
    );
    assert_eq!(explain(&cluster, "r").frameworks[0].state, FrameworkState::Suppressed);
}

#[test]
fn filters_are_reported_with_their_expiry() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:1").decline("f", "r", "a1", &resources("cpus:1"), 7.5);
    check(
        &cluster,
        "r",
        &["1 of 1 agents were declined by the framework; the next filter expires in 7.5secs"],
    );
    let framework = explain(&cluster, "r").frameworks.remove(0);
    assert_eq!(
        (framework.filters, framework.next_expiry),
        (1, Some(cluster.now + Duration::from_secs_f64(7.5)))
    );
    cluster.apply(Input::DeactivateAgent(agent_id("a1")));
    check(&cluster, "r", &["1 of 1 agents are deactivated, disconnected or unhealthy"]);
}

#[test]
fn met_guarantee_and_reached_limit_are_reported_with_amounts() {
    let mut cluster = Cluster::new();
    cluster.quota("q", "cpus:1").framework("fq", &["q"]).agent("a1", "cpus:4");
    check(
        &cluster,
        "q",
        &[
            "the role has reached its guarantee of cpus:1, which is also its limit because no limits are \
             set: cpus:1 is charged to it (reservations: nothing)",
            "1 of 1 agents have only resources for which the role's guarantee is already met",
        ],
    );
    let limits = Some([("cpus".into(), mesos_resources::Scalar::from_f64(1.0))].into());
    let quota = Quota { guarantee: quantities("cpus:1"), limits };
    cluster.apply(Input::SetQuota { role: "q".to_owned(), quota });
    check(
        &cluster,
        "q",
        &[
            "its limit of cpus:1 has been reached: cpus:1 is charged to it",
            "1 of 1 agents have only resources for which the role has reached its limit",
        ],
    );
}

#[test]
fn agents_held_for_quota_are_reported_with_the_headroom() {
    let mut cluster = Cluster::new();
    cluster.quota("q", "cpus:3").framework("fn", &["n"]).agent("a1", "cpus:2").agent("a2", "cpus:2");
    check(
        &cluster,
        "n",
        &["2 of 2 agents are held back as quota headroom: cpus:3 must stay free, and cpus:3 is free in \
             total"],
    );
    let explanation = explain(&cluster, "q");
    assert_eq!(explanation.headroom_required_for_role, quantities("cpus:3"));
    assert_eq!(explanation.headroom_available, quantities("cpus:3"));
    check(&cluster, "q", &["the role has no frameworks"]);
}

#[test]
fn gpu_and_whitelist_exclusions_are_reported() {
    let mut cluster = Cluster::with(Options::default());
    cluster.framework("f", &["r"]).agent("a1", "cpus:2;gpus:1").agent("a2", "cpus:2").agent("a3", "cpus:1");
    cluster.offers();
    cluster.apply(Input::UpdateWhitelist(Some(BTreeSet::from(["a1".to_owned(), "a2".to_owned()]))));
    check(
        &cluster,
        "r",
        &[
            "1 of 3 agents are not on the whitelist",
            "1 of 3 agents have GPUs, but the framework lacks the GPU_RESOURCES capability",
            "1 of 3 agents are already offered to or used by the framework",
        ],
    );
}

#[test]
fn longest_waiting_framework_comes_first() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:1");
    cluster.now += Duration::from_secs(30);
    cluster.framework("g", &["r"]);
    let waiting: Vec<_> = explain(&cluster, "r")
        .frameworks
        .into_iter()
        .map(|one| (one.id.value, one.waiting.as_secs()))
        .collect();
    assert_eq!(waiting, [("f".to_owned(), 30), ("g".to_owned(), 0)]);
    assert_eq!(
        cluster.allocation.time_since_last_offer(&framework_id("f"), cluster.now),
        Some(Duration::from_secs(30))
    );
    cluster.recover("f", "r", "a1", &resources("cpus:1"), None).tick();
    let most = cluster.allocation.starvation(cluster.now).map(|(_, waiting)| waiting.as_secs()).max();
    assert!(most >= Some(1), "one of the two was not offered the agent: {most:?}");
}

#[test]
fn offerable_agent_produces_no_reason() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:1").recover("f", "r", "a1", &resources("cpus:1"), None);
    check(&cluster, "r", &[]);
    assert_eq!(explain(&cluster, "r").frameworks[0].offerable_agents, Some(1));
}

#[test]
fn pause_after_a_failover_is_reported() {
    let mut cluster = Cluster::new();
    let quotas = [("q".to_owned(), quantities("cpus:1").into())].into();
    cluster
        .apply(Input::Recover { expected_agents: 10, quotas })
        .framework("fq", &["q"])
        .agent("a1", "cpus:4");
    let reasons = explain(&cluster, "q").reasons;
    assert_eq!(
        reasons,
        ["offers are paused after a master failover until 8 agents have reregistered (1 so far), for \
             at most another 10mins"]
    );
}

#[test]
fn reason_why_each_agent_is_unavailable_is_reported() {
    let mut cluster = Cluster::new();
    cluster.framework("f", &["r"]).agent("a1", "cpus:1").agent("a2", "cpus:0.001");
    cluster.agent("a3", "cpus(reservations: [(STATIC,s)]):1").framework("g", &["r"]);
    cluster.offers();
    check(
        &cluster,
        "r",
        &[
            "1 of 3 agents are already offered to or used by the framework",
            "1 of 3 agents have only free resources that are revocable or reserved for other roles",
            "1 of 3 agents have less than the minimum allocatable resources",
            "1 of 3 agents are offered to or used by other frameworks",
            "1 of 3 agents have only free resources that are revocable or reserved for other roles",
            "1 of 3 agents have less than the minimum allocatable resources",
        ],
    );
    let offered: Vec<_> = explain(&cluster, "r").frameworks.iter().map(|one| one.was_offered).collect();
    assert_eq!(offered, [true, false], "the second framework never received an offer");
}

#[test]
fn ancestors_and_children_are_reported_with_subtree_shares() {
    let mut cluster = Cluster::new();
    cluster.weight("a", 2.0).framework("f", &["a/b/c"]).agent("a1", "cpus:3");
    cluster.framework("g", &["a/b"]).agent("a2", "cpus:1");
    let explanation = explain(&cluster, "a/b");
    assert_eq!(explanation.dominant_share, 0.25);
    let shares = |of: &[TreeShare]| -> Vec<(String, f64, f64)> {
        of.iter().map(|one| (one.role.clone(), one.weight, one.dominant_share)).collect()
    };
    let one = |role: &str, weight, share| (role.to_owned(), weight, share);
    assert_eq!(shares(&explanation.hierarchy.above), [one("a", 2.0, 1.0), one("a/b", 1.0, 1.0)]);
    assert_eq!(shares(&explanation.hierarchy.below), [one("a/b/c", 1.0, 0.75)]);
}

#[test]
fn all_frameworks_are_counted_and_only_visible_ones_are_scanned() {
    let mut cluster = Cluster::new();
    for number in 0..150 {
        cluster.framework(&format!("f{number:03}"), &["r"]);
    }
    cluster.agent("a1", "cpus:1");
    let explanation = explain(&cluster, "r");
    assert_eq!((explanation.frameworks.len(), explanation.framework_count), (100, 150));
    let scanned = explanation.frameworks.iter().filter(|one| one.offerable_agents.is_some()).count();
    assert_eq!(scanned, 20);
    let shown = cluster.allocation.explain("r", |id| id.value == "f149", cluster.now);
    assert_eq!(shown.frameworks.len(), 1);
    assert!(
        shown.frameworks[0].offerable_agents.is_some(),
        "hidden frameworks do not count toward the scan limit"
    );
}

#[test]
fn filter_on_an_offer_capped_by_quota_is_reported() {
    for role in ["q", "limited"] {
        let mut cluster = Cluster::new();
        crate::tests::limits::quota(&mut cluster, "limited", "", &[("cpus", 1.0), ("mem", 100.0)]);
        let offers = cluster
            .quota("q", "cpus:1;mem:100")
            .framework("f", &[role])
            .agent("a1", "cpus:4;mem:1024")
            .offers();
        cluster.decline_all(&offers, 7.5);
        check(
            &cluster,
            role,
            &["1 of 1 agents were declined by the framework; the next filter expires in 7.5secs"],
        );
    }
}
