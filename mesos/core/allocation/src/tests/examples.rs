//! Worked examples of quota allocation, and mutation tests that show that each of the five quota fixes is
//! needed.

use std::panic::{AssertUnwindSafe, catch_unwind};

use crate::Fix;

use crate::tests::support::{Cluster, resources};

const LONG: f64 = 1_000_000.0;
const RESERVED_Q: &str = "cpus(reservations: [(STATIC,q)]):1;mem(reservations: [(STATIC,q)]):1024";

fn mount_disk(size: u32) -> String {
    format!(
        r#"[{{"name":"cpus","type":"SCALAR","scalar":{{"value":0.5}}}},
            {{"name":"mem","type":"SCALAR","scalar":{{"value":512}}}},
            {{"name":"disk","type":"SCALAR","scalar":{{"value":{size}}},
             "disk":{{"source":{{"type":"MOUNT","mount":{{"root":"/mnt"}}}}}}}}]"#
    )
}

/// MESOS-4527.
fn unused_reservations_are_charged(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:2;mem:2048").framework("fq", &["q"]);
    cluster.agent("a1", RESERVED_Q).expect(&[("fq", "q", "a1", RESERVED_Q)]);
    cluster.decline("fq", "q", "a1", &resources(RESERVED_Q), LONG);
    cluster.agent("a2", "cpus:1;mem:1024").expect(&[("fq", "q", "a2", "cpus:1;mem:1024")]);
    cluster.agent("a3", "cpus:1;mem:1024").tick().expect(&[]);
}

/// MESOS-4527.
fn used_reservations_are_charged_once(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:2;mem:2048").framework("fq", &["q"]);
    cluster.agent("a1", RESERVED_Q).expect(&[("fq", "q", "a1", RESERVED_Q)]);
    cluster.agent("a2", "cpus:1;mem:1024").expect(&[("fq", "q", "a2", "cpus:1;mem:1024")]);
    cluster.agent("a3", "cpus:1;mem:1024").tick().expect(&[]);
}

/// MESOS-7099.
fn agent_is_divided_at_the_guarantee(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:0.5;mem:200").framework("fq", &["q"]).framework("fn", &["n"]);
    cluster
        .agent("a1", "cpus:1;mem:512")
        .expect(&[("fn", "n", "a1", "cpus:0.5;mem:312"), ("fq", "q", "a1", "cpus:0.5;mem:200")]);
}

/// MESOS-7099.
fn indivisible_disk_is_offered_whole_or_not_at_all(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:2;mem:2048;disk:150").framework("fq", &["q"]);
    let disk = mount_disk(100);
    cluster.agent("a1", &disk).expect(&[("fq", "q", "a1", &disk)]);
    cluster.agent("a2", &disk).expect(&[("fq", "q", "a2", "cpus:0.5;mem:512")]);
    cluster.agent("a3", "cpus:2;mem:2048;disk:150").expect(&[("fq", "q", "a3", "cpus:1;mem:1024;disk:50")]);
}

/// MESOS-7099.
fn each_resource_is_limited_independently(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:4;mem:1024").framework("fq", &["q"]);
    cluster.agent("a1", "cpus:2;mem:1024").expect(&[("fq", "q", "a1", "cpus:2;mem:1024")]);
    cluster.agent("a2", "cpus:2;mem:1024").expect(&[("fq", "q", "a2", "cpus:2")]);
}

/// MESOS-8293.
fn role_without_quota_gets_its_reservations(cluster: &mut Cluster) {
    let reserved = "cpus(reservations: [(STATIC,n)]):2;mem(reservations: [(STATIC,n)]):2048";
    cluster.quota("q", "cpus:2;mem:2048").framework("fn", &["n"]);
    cluster.agent("a1", &format!("cpus:2;mem:2048;{reserved}")).expect(&[("fn", "n", "a1", reserved)]);
}

/// MESOS-8339.
fn surplus_reservations_do_not_serve_another_role(cluster: &mut Cluster) {
    let reserved = "cpus(reservations: [(STATIC,q1)]):2;mem(reservations: [(STATIC,q1)]):2048";
    cluster.quota("q1", "cpus:1;mem:1024").quota("q2", "cpus:1;mem:1024").framework("fn", &["n"]);
    cluster.agent("a1", reserved).agent("a2", "cpus:1;mem:1024").tick().expect(&[]);
    cluster.agent("a3", "cpus:1;mem:1024").expect(&[("fn", "n", "a3", "cpus:1;mem:1024")]);
    cluster.tick().expect(&[]);
}

/// MESOS-8352.
fn resources_outside_the_quota_respect_headroom(cluster: &mut Cluster) {
    let shape = "cpus:1;mem:1024;ports:[31000-32000]";
    cluster.quota("q1", "cpus:2").framework("fq1", &["q1"]);
    cluster.agent("a1", shape).expect(&[("fq1", "q1", "a1", shape)]);
    cluster.quota("q2", "mem:1024");
    cluster.agent("a2", shape).expect(&[("fq1", "q1", "a2", "cpus:1;ports:[31000-32000]")]);
    cluster.agent("a3", shape).tick().expect(&[]);
}

/// Two of the three agents are held back.
fn headroom_is_withheld_from_roles_without_quota(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:2;mem:1024");
    for agent in ["a1", "a2", "a3"] {
        cluster.agent(agent, "cpus:1;mem:512");
    }
    cluster.framework("fn", &["n"]);
    assert_eq!(cluster.agents_by_role(), [("n".to_owned(), 1)].into());
}

fn headroom_takes_only_its_part_of_an_agent(cluster: &mut Cluster) {
    cluster.quota("q", "cpus:1;mem:512").framework("fn", &["n"]);
    cluster.agent("a1", "cpus:4;mem:4096").expect(&[("fn", "n", "a1", "cpus:3;mem:3584")]);
    cluster.tick().expect(&[]);
}

macro_rules! checks {
    ($($test:ident: $example:ident;)+) => {
        $(#[test]
        fn $test() {
            $example(&mut Cluster::new());
        })+

        const EXAMPLES: [(&str, fn(&mut Cluster)); 10] = [$((stringify!($test), $example)),+];
    };
}

checks! {
    mesos_4527_unused_reservations_are_charged: unused_reservations_are_charged;
    mesos_4527_used_reservations_are_charged_once: used_reservations_are_charged_once;
    mesos_7099_agent_is_divided_at_the_guarantee: agent_is_divided_at_the_guarantee;
    mesos_7099_indivisible_disk_is_offered_whole_or_not_at_all:
        indivisible_disk_is_offered_whole_or_not_at_all;
    mesos_7099_each_resource_is_limited_independently: each_resource_is_limited_independently;
    mesos_8293_role_without_quota_gets_its_reservations: role_without_quota_gets_its_reservations;
    mesos_8339_surplus_reservations_do_not_serve_another_role:
        surplus_reservations_do_not_serve_another_role;
    mesos_8352_resources_outside_the_quota_respect_headroom:
        resources_outside_the_quota_respect_headroom;
    quota_headroom_is_withheld_from_roles_without_quota: headroom_is_withheld_from_roles_without_quota;
    quota_headroom_takes_only_its_part_of_an_agent: headroom_takes_only_its_part_of_an_agent;
}

/// Asserts that exactly the `expected` examples fail with `fix` disabled. They are numbered from 1, in the
/// order of `EXAMPLES`.
#[track_caller]
fn check_without(fix: Fix, expected: &[usize]) {
    let goes_wrong = |example: fn(&mut Cluster)| {
        let mut cluster = Cluster::new();
        cluster.allocation.turn_off(fix);
        catch_unwind(AssertUnwindSafe(|| example(&mut cluster))).is_err()
    };
    let wrong: Vec<_> =
        EXAMPLES.iter().filter(|(_, example)| goes_wrong(*example)).map(|(name, _)| *name).collect();
    let expected: Vec<_> = expected.iter().map(|number| EXAMPLES[number - 1].0).collect();
    assert_eq!(wrong, expected);
}

#[test]
fn example_fails_if_reservations_are_not_charged() {
    check_without(Fix::ReservationsAreCharged, &[1]);
}

#[test]
fn examples_fail_if_agents_are_not_divided() {
    check_without(Fix::AgentsAreDivided, &[3, 4, 5]);
}

#[test]
fn example_fails_if_reservations_are_held_as_headroom() {
    check_without(Fix::ReservationsAreNotHeld, &[6, 10]);
}

#[test]
fn example_fails_if_surplus_counts_toward_other_roles() {
    check_without(Fix::SurplusIsPerRole, &[7]);
}

#[test]
fn example_fails_if_quota_roles_ignore_headroom() {
    check_without(Fix::HeadroomAppliesToQuotaRoles, &[8]);
}
