//! Tests of quota limits, with and without guarantees.

use crate::{Input, Quota};
use mesos_api::v1::framework_info::capability::Type;
use mesos_resources::Resources;

use crate::tests::support::{Cluster, framework_info, quantities, resources};

/// Sets a guarantee and limits. Zero is a valid limit.
pub(crate) fn quota(cluster: &mut Cluster, role: &str, guarantee: &str, limits: &[(&str, f64)]) {
    let limits = limits
        .iter()
        .map(|(name, most)| ((*name).into(), mesos_resources::Scalar::from_f64(*most)))
        .collect();
    let quota = Quota { guarantee: quantities(guarantee), limits: Some(limits) };
    cluster.apply(Input::SetQuota { role: role.to_owned(), quota });
}

#[test]
fn a_limit_alone_caps_the_fair_share() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("cpus", 3.0)]);
    cluster.framework("f", &["r"]).agent("a1", "cpus:2;mem:1024").agent("a2", "cpus:2;mem:1024");
    cluster.expect(&[("f", "r", "a1", "cpus:2;mem:1024"), ("f", "r", "a2", "cpus:1;mem:1024")]);
    cluster.framework("g", &["s"]).expect(&[("g", "s", "a2", "cpus:1")]);
    cluster.recover("f", "r", "a1", &resources("cpus:2;mem:1024"), None).tick();
    let back = cluster.offers();
    assert_eq!(back.len(), 1, "the lower share comes first: {back:?}");
}

#[test]
fn zero_limit_still_allows_reservations_and_revocable_resources() {
    let reserved = "cpus(reservations: [(STATIC,r)]):1";
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("cpus", 0.0), ("mem", 0.0)]);
    cluster.framework_with("f", framework_info(&["r"], &[Type::RevocableResources]));
    cluster.agent("a1", &format!("cpus:2;mem:1024;cpus{{REV}}:4;{reserved}")).expect(&[(
        "f",
        "r",
        "a1",
        &format!("cpus{{REV}}:4;{reserved}"),
    )]);
}

#[test]
fn role_receives_its_guarantee_first_and_then_its_share_up_to_the_limit() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "cpus:1;mem:256", &[("cpus", 3.0), ("mem", 512.0)]);
    cluster.framework("f", &["r"]);
    cluster.agent("a1", "cpus:4;mem:1024").expect(&[("f", "r", "a1", "cpus:3;mem:512")]);
    cluster.agent("a2", "cpus:4;mem:1024").tick().expect(&[]);
}

#[test]
fn resource_not_listed_in_the_limits_is_unlimited() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "cpus:1", &[]);
    cluster.framework("f", &["r"]).agent("a1", "cpus:4;mem:1024").expect(&[(
        "f",
        "r",
        "a1",
        "cpus:4;mem:1024",
    )]);
}

#[test]
fn used_and_unused_reservations_count_against_a_limit() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("cpus", 2.0)]);
    let reserved = "cpus(reservations: [(STATIC,r)]):1";
    cluster.framework("f", &["r"]).agent("a1", reserved).expect(&[("f", "r", "a1", reserved)]);
    cluster.decline("f", "r", "a1", &resources(reserved), 1e6);
    cluster.agent("a2", "cpus:4").expect(&[("f", "r", "a2", "cpus:1")]);
}

#[test]
fn descendants_share_the_limit() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("cpus", 3.0)]);
    quota(&mut cluster, "r/a", "", &[("cpus", 2.0)]);
    cluster.framework("f", &["r/a"]).agent("a1", "cpus:4").expect(&[("f", "r/a", "a1", "cpus:2")]);
    cluster.framework("g", &["r/b"]).expect(&[("g", "r/b", "a1", "cpus:1")]);
    cluster.framework("h", &["r"]).tick().expect(&[]);
}

#[test]
fn capacity_freed_under_a_limit_is_offered_again() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("cpus", 2.0)]);
    cluster.framework("f", &["r"]).agent("a1", "cpus:2").agent("a2", "cpus:2");
    cluster.expect(&[("f", "r", "a1", "cpus:2")]).tick().expect(&[]);
    cluster.decline("f", "r", "a1", &resources("cpus:2"), 1e6).tick();
    cluster.expect(&[("f", "r", "a2", "cpus:2")]);
}

#[test]
fn indivisible_disk_over_the_limit_is_not_offered() {
    let disk = |size: u32| -> Resources {
        resources(&format!(
            r#"[{{"name":"disk","type":"SCALAR","scalar":{{"value":{size}}},
                 "disk":{{"source":{{"type":"MOUNT","mount":{{"root":"/mnt"}}}}}}}},
                {{"name":"cpus","type":"SCALAR","scalar":{{"value":1}}}}]"#
        ))
    };
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "", &[("disk", 100.0)]);
    cluster.framework("f", &["r"]);
    let json = |all: Resources| {
        let texts: Vec<_> = all.to_protos().iter().map(mesos_api::json::to_string).collect();
        format!("[{}]", texts.join(","))
    };
    cluster.agent("a1", &json(disk(101))).expect(&[("f", "r", "a1", "cpus:1")]);
    cluster.agent("a2", &json(disk(100)));
    assert_eq!(cluster.offers()[0].3, disk(100));
}

#[test]
fn role_with_a_limit_does_not_consume_other_roles_headroom() {
    let mut cluster = Cluster::new();
    cluster.quota("q", "cpus:2");
    quota(&mut cluster, "r", "", &[("cpus", 3.0)]);
    // The limit allows three of the four CPUs, but two must stay free.
    cluster.framework("f", &["r"]).agent("a1", "cpus:4").expect(&[("f", "r", "a1", "cpus:2")]);
    cluster.tick().expect(&[]);
}

#[test]
fn no_headroom_is_held_for_a_guarantee_that_a_limit_makes_unreachable() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "r", "cpus:2", &[("cpus", 0.0)]);
    cluster.framework("g", &["s"]).agent("a1", "cpus:3").expect(&[("g", "s", "a1", "cpus:3")]);
}

#[test]
fn descendants_share_a_guarantee_with_limits_and_are_charged_to_it() {
    let mut cluster = Cluster::new();
    quota(&mut cluster, "e", "cpus:4", &[]);
    cluster.framework("f", &["e/x"]).framework("g", &["e/y"]).framework("h", &["a"]);
    cluster.agent("a1", "cpus:3").expect(&[("f", "e/x", "a1", "cpus:3")]);
    cluster.agent("a2", "cpus:3").expect(&[("g", "e/y", "a2", "cpus:1"), ("h", "a", "a2", "cpus:2")]);
    assert_eq!(cluster.allocation.quota("e").unwrap().1, quantities("cpus:4"));
}

#[test]
fn empty_quota_allows_only_agents_with_reservations_unless_it_has_limits() {
    let reserved = "cpus(reservations: [(STATIC,r)]):1";
    let mut cluster = Cluster::new();
    cluster.quota("r", "").framework("f", &["r"]).agent("a1", "cpus:1").expect(&[]);
    cluster.agent("a2", &format!("cpus:1;{reserved}")).expect(&[(
        "f",
        "r",
        "a2",
        &format!("cpus:1;{reserved}"),
    )]);
    quota(&mut cluster, "r", "", &[]);
    assert_eq!(cluster.allocation.quotas().count(), 0);
    cluster.tick().expect(&[("f", "r", "a1", "cpus:1")]);
}
