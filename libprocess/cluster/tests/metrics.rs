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
