//! What the metrics of a node say about its cluster.

use libprocess_test::{NodeId, Simulation};

use crate::fixture::{Do, Fixture, TTL, Unknown};

pub(crate) fn metric(fixture: &mut Fixture<'_>, id: NodeId, name: &str) -> Option<u64> {
    let (registry, name) =
        (fixture.sim.get(id).unwrap().metrics().clone(), format!("libprocess/cluster/{name}"));
    fixture.wait(registry.snapshot_of(&[&name], None)).get(&name).map(|value| *value as u64)
}

#[track_caller]
fn expect(fixture: &mut Fixture<'_>, id: NodeId, expected: &[(&str, u64)]) {
    for (name, value) in expected {
        assert_eq!(metric(fixture, id, name), Some(*value), "{name}");
    }
}

#[test]
fn requests_are_counted_on_their_sender() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(id, cluster)] = fixture.members();
    let list = cluster.keys("lists").get("key");
    fixture.wait(list.ask(&Do::Append(1))).unwrap();
    fixture.wait(list.ask(&Unknown)).unwrap_err();
    assert!(list.tell(&Unknown) && list.tell(&Do::Hang));
    fixture.sim.run_for(TTL);
    let expected = [("asks", 2), ("asks_failed", 1), ("tells", 2), ("tells_failed", 1), ("tells_queued", 1)];
    expect(&mut fixture, id, &expected);
    while list.try_tell(&Do::Pad("x".repeat(1 << 19))).is_ok() {}
    expect(&mut fixture, id, &[("tells_refused", 1)]);
}

#[test]
fn shards_and_members_are_followed_through_a_handover() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(first, cluster)] = fixture.members();
    expect(&mut fixture, first, &[("members", 1), ("shards_owned", 16), ("handovers", 0)]);
    let [(second, other)] = fixture.members();
    let moved = metric(&mut fixture, second, "shards_owned").unwrap();
    expect(&mut fixture, first, &[("members", 2), ("shards_owned", 16 - moved), ("handovers", moved)]);

    let list = other.keys("lists").get(fixture.key_on(&other, first));
    assert!(list.tell(&Do::Sleep(TTL)) && list.tell(&Do::Append(1)));
    fixture.sim.run_for(TTL / 4);
    assert_eq!(fixture.sim.wait(TTL / 2, cluster.leave()), None);
    expect(&mut fixture, first, &[("shards_owned", 0), ("shards_moving", 1)]);
    fixture.wait(list.ask(&Do::Append(2))).unwrap();
    assert!(metric(&mut fixture, second, "resends") > Some(0));
}

#[test]
fn lease_is_followed_through_a_partition_from_the_store() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(id, _)] = fixture.members();
    expect(&mut fixture, id, &[("lease_valid", 1), ("lease_lapses", 0), ("store_errors", 0)]);
    fixture.sim.partition(id, fixture.store_node);
    fixture.sim.run_for(2 * TTL);
    expect(&mut fixture, id, &[("lease_valid", 0), ("lease_lapses", 1)]);
    assert!(metric(&mut fixture, id, "store_errors") > Some(0));
    fixture.sim.heal();
    fixture.sim.run_for(3 * TTL);
    expect(&mut fixture, id, &[("lease_valid", 1), ("leases_lost", 1), ("store_refuses_writes", 0)]);
}

#[test]
fn cluster_takes_over_the_metrics_of_one_that_could_not_join() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    fixture.members::<1>();
    let (id, failed) = fixture.prepare(fixture.builder().shards(17));
    fixture.wait(failed.join()).unwrap_err();
    assert_eq!(metric(&mut fixture, id, "members"), None);
    let cluster = fixture.builder().client_only().spawn(fixture.sim.get(id).unwrap()).unwrap();
    fixture.wait(cluster.join()).unwrap();
    fixture.wait(cluster.keys("lists").get("key").ask(&Do::Append(1))).unwrap();
    expect(&mut fixture, id, &[("members", 1), ("asks", 1)]);
}
