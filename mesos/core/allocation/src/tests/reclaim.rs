//! Tests of offers that a framework holds for too long.

use std::time::Duration;

use crate::tests::support::{Cluster, agent_id, allocated, framework_id, resources};
use crate::{Input, Output};

const ALL: &str = "cpus:2;mem:1024";
const HALF: &str = "cpus:1;mem:512";
const TURN_TICKS: u64 = 5;

fn holding(total: &str) -> Cluster {
    let mut cluster = Cluster::new();
    cluster.framework("holder", &["r"]).agent("a1", total).expect(&[("holder", "r", "a1", total)]);
    cluster
}

/// Reports the holder's offer as overdue, and returns whether it is to be rescinded.
fn is_rescinded(cluster: &mut Cluster, offer: &str) -> bool {
    let (framework, offers) = (framework_id("holder"), vec![(agent_id("a1"), allocated(offer, "r"))]);
    let rescind = Output::Rescind { framework: framework.clone(), agents: [agent_id("a1")].into() };
    cluster.apply(Input::OffersOverdue { framework, offers, turn: Duration::from_secs(TURN_TICKS) });
    std::mem::take(&mut cluster.out).contains(&rescind)
}

#[test]
fn offer_is_reclaimed_only_while_another_framework_wants_it() {
    let mut cluster = holding(ALL);
    assert!(!is_rescinded(&mut cluster, ALL), "the holder is alone");

    cluster.framework("idle", &["s"]);
    cluster.apply(Input::Suppress { framework: framework_id("idle"), roles: Default::default() });
    assert!(!is_rescinded(&mut cluster, ALL), "the other has suppressed offers");

    cluster.apply(Input::Revive { framework: framework_id("idle"), roles: Default::default() });
    assert!(is_rescinded(&mut cluster, ALL));
}

#[test]
fn offer_is_not_reclaimed_for_a_framework_that_has_declined_it() {
    let mut cluster = Cluster::new();
    cluster.framework("other", &["s"]).agent("a1", ALL).expect(&[("other", "s", "a1", ALL)]);
    cluster.decline("other", "s", "a1", &resources(ALL), 3600.0);
    cluster.framework("holder", &["r"]).tick().expect(&[("holder", "r", "a1", ALL)]);
    assert!(!is_rescinded(&mut cluster, ALL));
}

#[test]
fn reservation_is_not_reclaimed_for_another_role() {
    let reserved = "cpus(r):2;mem(r):1024";
    let mut cluster = holding(reserved);
    cluster.framework("other", &["s"]);
    assert!(!is_rescinded(&mut cluster, reserved));
}

#[test]
fn holder_gets_nothing_of_the_agent_until_every_other_framework_has_had_a_turn() {
    let mut cluster = holding(ALL);
    cluster.framework("one", &["s"]).framework("two", &["t"]);
    assert!(is_rescinded(&mut cluster, HALF));
    for other in ["one", "two"] {
        cluster.apply(Input::RemoveFramework(framework_id(other)));
    }
    // More becomes free than was rescinded.
    cluster.recover("holder", "r", "a1", &resources(ALL), None);
    for _ in 0..2 * TURN_TICKS - 1 {
        cluster.tick().expect(&[]);
    }
    cluster.tick().tick().expect(&[("holder", "r", "a1", ALL)]);
}
