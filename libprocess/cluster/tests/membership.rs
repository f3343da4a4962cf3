//! Joins, lapses, restores and a full store, in simulations.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt;
use futures::future::join_all;
use libprocess::prelude::*;
use libprocess::remote::{AskError, Json, Request};
use libprocess_cluster::store::{Entry, LeaseStore, Snapshot, StoreError};
use libprocess_cluster::{Activation, Cluster, ClusterBuilder, Error, FencingToken};
use libprocess_test::{NodeId, Simulation, Skew, check};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::fixture::{Fixture, LIMIT, TTL, keys};

#[derive(Serialize, Deserialize)]
struct Add;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Added {
    count: u32,
    token: FencingToken,
    node: SocketAddr,
}

impl Request for Add {
    const NAME: &'static str = "test.Add";
    type Reply = Added;
    type Codec = Json;
}

/// The greatest token and the count of each kind and key.
type Rows = Arc<Mutex<BTreeMap<(&'static str, String), (FencingToken, u32)>>>;

/// Loads with its token, and saves only when it stops.
struct Counter {
    id: (&'static str, String),
    token: FencingToken,
    count: u32,
    rows: Rows,
}

impl Process for Counter {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        let mut rows = self.rows.lock();
        let (token, count) = rows.entry(self.id.clone()).or_default();
        assert!(*token < self.token, "the token of {:?} has not risen", self.id);
        *token = self.token;
        self.count = *count;
        cx.install_request(|counter, cx, Add| {
            counter.count += 1;
            Added { count: counter.count, token: counter.token, node: cx.node().address() }
        });
    }

    async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        if let Some((_, count)) = self.rows.lock().get_mut(&self.id).filter(|row| row.0 == self.token) {
            *count = self.count;
        }
        Ok(())
    }
}

struct Counters<'a> {
    fixture: Fixture<'a>,
    rows: Rows,
}

impl<'a> Counters<'a> {
    fn new(sim: &'a mut Simulation) -> Self {
        Self { fixture: Fixture::new(sim), rows: Rows::default() }
    }

    /// The kind `leader` is a singleton.
    fn build(&self, id: NodeId, builder: ClusterBuilder, kinds: &[&'static str]) -> Cluster {
        let cluster = builder.spawn(self.fixture.sim.get(id).unwrap()).unwrap();
        for &kind in kinds {
            let rows = Arc::clone(&self.rows);
            let create = move |activation: Activation| Counter {
                id: (kind, activation.key().to_owned()),
                token: activation.token(),
                count: 0,
                rows: Arc::clone(&rows),
            };
            match kind {
                "leader" => drop(cluster.singleton(kind, create).unwrap()),
                _ => drop(cluster.keyed(kind, 100 * LIMIT, create).unwrap()),
            }
        }
        cluster
    }

    fn prepare(&mut self, kinds: &[&'static str]) -> (NodeId, Cluster) {
        let id = self.fixture.sim.node("node", |_| ());
        (id, self.build(id, self.fixture.builder(), kinds))
    }

    fn member(&mut self, kinds: &[&'static str]) -> (NodeId, Cluster) {
        let (id, cluster) = self.prepare(kinds);
        self.fixture.wait(cluster.join()).unwrap();
        self.fixture.sim.run_for(TTL / 4);
        (id, cluster)
    }

    fn members<const N: usize>(&mut self) -> [(NodeId, Cluster); N] {
        [(); N].map(|()| self.member(&["a"]))
    }

    /// Adds to enough keys to reach all shards.
    fn add(&mut self, cluster: &Cluster, kind: &str) -> Vec<Added> {
        let asks = keys(48).map(|key| cluster.keys(kind).get(key).ask(&Add));
        self.fixture.wait(join_all(asks)).into_iter().map(Result::unwrap).collect()
    }

    #[track_caller]
    fn add_expecting(&mut self, cluster: &Cluster, kind: &str, count: u32) -> Vec<Added> {
        let replies = self.add(cluster, kind);
        assert!(replies.iter().all(|added| added.count == count), "{replies:?}");
        replies
    }

    fn entries(&mut self) -> Vec<Entry> {
        let node = self.fixture.sim.get(self.fixture.store_node).unwrap().clone();
        let store = self.fixture.store.clone();
        self.fixture.wait(async { store.grant(&node, TTL).await?.list().await }).unwrap()
    }
}

#[test]
fn keys_and_singletons_go_only_to_members_that_have_their_kind() {
    check(0..4, |sim| {
        let mut counters = Counters::new(sim);
        let (_, asker) = counters.member(&["a"]);
        counters.member(&[]);
        counters.add_expecting(&asker, "a", 1);
        let (first_id, first) = counters.member(&["a", "b", "leader"]);
        let first_address = counters.fixture.sim.address(first_id);
        assert!(counters.rows.lock().contains_key(&("leader", "leader".to_owned())));
        assert!(counters.add_expecting(&asker, "b", 1).iter().all(|added| added.node == first_address));

        let (second_id, _) = counters.member(&["b", "leader"]);
        let second_address = counters.fixture.sim.address(second_id);
        assert!(counters.add_expecting(&asker, "a", 2).iter().all(|added| added.node != second_address));
        assert!(counters.add_expecting(&asker, "b", 2).iter().any(|added| added.node == second_address));

        counters.fixture.wait(first.leave()).unwrap();
        counters.add_expecting(&asker, "a", 3);
        counters.add_expecting(&asker, "b", 3);
        let leader = counters.fixture.wait(asker.keys("leader").get("leader").ask(&Add)).unwrap();
        assert_eq!(leader.node, second_address);
    });
}

#[test]
fn node_does_not_join_beside_one_of_the_previous_release() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let (id, cluster) = counters.prepare(&["a"]);
    let (node, store) = (counters.fixture.sim.get(id).unwrap().clone(), counters.fixture.store.clone());
    let old = async { store.grant(&node, TTL).await?.create("member-1", "10.9.9.9:5050 16").await };
    counters.fixture.wait(old).unwrap();
    let other_node = "10.9.9.9:5050".parse().unwrap();
    assert_eq!(counters.fixture.wait(cluster.join()), Err(Error::ReleaseMismatch { other_node }));
}

#[test]
fn member_keeps_its_actors_through_an_outage_of_the_store_and_admits_nothing_meanwhile() {
    check(0..4, |sim| {
        let mut counters = Counters::new(sim);
        let [(_, cluster), _] = counters.members();
        let (before, members) = (counters.add(&cluster, "a"), cluster.members());
        let store_node = counters.fixture.store_node;
        counters.fixture.sim.crash(store_node);
        counters.fixture.sim.run_for(TTL);
        let refused = counters.fixture.wait(cluster.keys("a").get("key-0").with_timeout(TTL).ask(&Add));
        assert!(matches!(refused, Err(AskError::NotSent(_))), "{refused:?}");

        counters.fixture.sim.start(store_node);
        let after = counters.add_expecting(&cluster, "a", 2);
        assert!(before.iter().zip(after).all(|(before, after)| before.token == after.token));
        assert_eq!(cluster.members(), members);
    });
}

#[test]
fn member_whose_lease_has_expired_runs_the_stop_hooks_and_joins_again() {
    check(0..4, |sim| {
        let mut counters = Counters::new(sim);
        let [(id, cluster)] = counters.members();
        let before = counters.add(&cluster, "a");
        counters.fixture.sim.partition(id, counters.fixture.store_node);
        counters.fixture.sim.run_for(2 * TTL);
        counters.fixture.sim.heal();
        let after = counters.add_expecting(&cluster, "a", 2);
        assert!(before.iter().zip(after).all(|(before, after)| before.token < after.token));
    });
}

#[test]
fn node_that_no_member_reaches_fails_to_join_and_takes_no_key() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let [(member, cluster)] = counters.members();
    let before = counters.add(&cluster, "a");
    let (id, unreachable) = counters.prepare(&["a"]);
    counters.fixture.sim.cut(member, id);
    let error = counters.fixture.sim.wait(3 * TTL, unreachable.join()).unwrap().unwrap_err();
    let addresses = [id, member].map(|id| counters.fixture.sim.address(id).to_string());
    assert!(matches!(error, Error::Unreachable { .. }), "{error}");
    assert!(addresses.iter().all(|address| error.to_string().contains(address)), "{error}");
    assert!(
        before.iter().zip(counters.add(&cluster, "a")).all(|(before, after)| before.token == after.token)
    );
}

/// The candidate's requests and their replies pass, but its address leads nowhere.
#[tokio::test]
async fn reply_on_the_connection_of_a_candidate_does_not_prove_its_address() {
    let store = libprocess_cluster::store::MemoryStore::new();
    let builder = || Cluster::builder().store(store.clone()).lease_ttl(Duration::from_secs(1));
    let (member, candidate) =
        (Node::builder().start().await.unwrap(), Node::builder().start().await.unwrap());
    let refusing = tokio::net::TcpSocket::new_v4().unwrap();
    refusing.bind("127.0.0.1:0".parse().unwrap()).unwrap();
    member.set_route(candidate.address(), Some(refusing.local_addr().unwrap()));
    builder().spawn(&member).unwrap().join().await.unwrap();
    let outcome = builder().spawn(&candidate).unwrap().join().await;
    assert!(matches!(outcome, Err(Error::Unreachable { .. })), "{outcome:?}");
}

#[test]
fn member_that_has_lost_its_lease_takes_no_key_until_it_is_reached_again() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let [(first, cluster), (second, _)] = counters.members();
    counters.fixture.sim.isolate(second);
    counters.fixture.sim.run_for(2 * TTL);
    counters.fixture.sim.heal_between(second, counters.fixture.store_node);
    counters.fixture.sim.run_for(5 * TTL);
    let address = counters.fixture.sim.address(first);
    assert!(counters.add(&cluster, "a").iter().all(|added| added.node == address));
    counters.fixture.sim.heal();
    counters.fixture.sim.run_for(5 * TTL);
    assert!(counters.add_expecting(&cluster, "a", 2).iter().any(|added| added.node != address));
}

#[test]
fn nodes_join_at_once_although_the_leases_of_crashed_members_linger() {
    check(0..6, |sim| {
        let mut counters = Counters::new(sim);
        let ids = [(); 3].map(|()| counters.fixture.sim.node("node", |_| ()));
        // The leases of the first round are the longer ones.
        for (ttl, limit) in [(3 * TTL, TTL / 4), (TTL, 4 * TTL)] {
            let clusters =
                ids.map(|id| counters.build(id, counters.fixture.builder().lease_ttl(ttl), &["a"]));
            let joins = join_all(clusters.iter().map(Cluster::join));
            assert_eq!(counters.fixture.sim.wait(limit, joins), Some(vec![Ok(()); 3]));
            counters.add(&clusters[0], "a");
            ids.into_iter().for_each(|id| counters.fixture.sim.restart(id));
        }
    });
}

#[test]
fn of_nodes_that_start_at_once_and_cannot_reach_each_other_only_one_joins() {
    check(0..4, |sim| {
        let mut counters = Counters::new(sim);
        let [(one, first), (other, second)] = [(); 2].map(|()| counters.prepare(&["a"]));
        counters.fixture.sim.partition(one, other);
        let outcomes = counters.fixture.wait(join_all([first.join(), second.join()]));
        assert_eq!(outcomes.iter().filter(|outcome| outcome.is_ok()).count(), 1, "{outcomes:?}");
        counters.add(if outcomes[0].is_ok() { &first } else { &second }, "a");
    });
}

#[test]
fn tokens_rise_after_a_restore_with_a_survivor_whose_clock_is_behind() {
    check(0..6, |sim| {
        let variant = sim.seed() % 3;
        let mut counters = Counters::new(sim);
        let id = counters.fixture.sim.add("survivor", |_| ());
        counters.fixture.sim.set_skew(id, Skew { ahead_nanos: -3_600_000_000_000, drift_ppm: 0 });
        counters.fixture.sim.start(id);
        let survivor = counters.build(id, counters.fixture.builder(), &["a"]);
        counters.fixture.wait(survivor.join()).unwrap();
        let alone = counters.fixture.store.snapshot();
        let (_, other) = counters.member(&["a"]);
        let together = counters.fixture.store.snapshot();
        counters.add(&survivor, "a");
        counters.fixture.wait(other.leave()).unwrap();
        counters.add(&survivor, "a");

        counters.fixture.store.restore(&[Snapshot::default(), alone, together][variant as usize]);
        counters.fixture.sim.run_for(2 * TTL);
        counters.add_expecting(&survivor, "a", 3);
        counters.member(&["a"]);
        counters.add_expecting(&survivor, "a", 4);
    });
}

#[test]
fn tokens_rise_in_a_new_store_without_a_survivor_and_one_epoch_remains() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    for count in 1..=3 {
        counters.fixture.store.restore(&Snapshot::default());
        let members = counters.members::<2>();
        counters.add_expecting(&members[0].1, "a", count);
        members.iter().for_each(|(_, cluster)| counters.fixture.wait(cluster.leave()).unwrap());
    }
    let entries = counters.entries();
    assert!(matches!(&entries[..], [entry] if entry.name.starts_with("epoch-")), "{entries:?}");
}

#[test]
fn token_generation_is_a_floor_for_all_members() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let [(_, cluster)] = counters.members();
    let id = counters.fixture.sim.node("node", |_| ());
    let raised = counters.build(id, counters.fixture.builder().token_generation(0xf000_0000), &["a"]);
    counters.fixture.wait(raised.join()).unwrap();
    counters.fixture.sim.run_for(TTL);
    assert!(counters.add(&cluster, "a").iter().all(|added| added.token.to_string().starts_with("f0000000-")));
}

#[test]
fn full_store_fails_joins_and_leaves_and_takes_no_key_down() {
    check(0..4, |sim| {
        let mut counters = Counters::new(sim);
        let [(_, staying), (_, leaving)] = counters.members();
        counters.add(&staying, "a");
        counters.fixture.store.refuse_writes(true);
        let (_, late) = counters.prepare(&["a"]);
        assert!(matches!(counters.fixture.wait(late.join()), Err(Error::Store(StoreError::Rejected(_)))));
        let outcome = counters.fixture.sim.wait(TTL, leaving.leave());
        assert!(matches!(outcome, Some(Err(Error::LeaveRefused(_)))), "{outcome:?}");
        let operations = counters.fixture.store.operations();
        counters.fixture.sim.run_for(5 * TTL);
        assert!(counters.fixture.store.operations() - operations < 90);
        counters.add_expecting(&leaving, "a", 2);

        counters.fixture.store.refuse_writes(false);
        counters.fixture.wait(leaving.leave()).unwrap();
        counters.add_expecting(&staying, "a", 3);
    });
}

#[test]
fn store_that_fills_up_at_any_moment_of_a_join_takes_no_key_down() {
    check(0..12, |sim| {
        let operations = 3 * sim.seed();
        let mut counters = Counters::new(sim);
        let (_, cluster) = counters.member(&["a", "b"]);
        for kind in ["a", "b"] {
            counters.add(&cluster, kind);
        }
        let (_, new) = counters.prepare(&["a"]);
        let full_at = counters.fixture.store.operations() + operations;
        let mut join = Box::pin(new.join().fuse());
        while counters.fixture.store.operations() < full_at {
            counters.fixture.sim.wait(Duration::from_micros(500), &mut join);
        }
        counters.fixture.store.refuse_writes(true);
        counters.fixture.sim.run_for(TTL);
        for kind in ["a", "b"] {
            counters.add_expecting(&cluster, kind, 2);
        }
    });
}

#[test]
fn members_resume_after_a_lapse_although_the_store_is_full() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let [(_, cluster), _] = counters.members();
    counters.add(&cluster, "a");
    counters.fixture.store.refuse_writes(true);
    counters.fixture.sim.crash(counters.fixture.store_node);
    counters.fixture.sim.run_for(2 * TTL);
    counters.fixture.sim.start(counters.fixture.store_node);
    counters.add_expecting(&cluster, "a", 2);
}

#[test]
fn graceful_shutdown_runs_the_stop_hooks_although_the_store_is_full() {
    let mut sim = Simulation::new(0);
    let mut counters = Counters::new(&mut sim);
    let [(first, cluster), (last, _)] = counters.members();
    counters.add(&cluster, "a");
    counters.fixture.store.refuse_writes(true);
    // Only the first had a successor that could not take over.
    for (id, is_clean) in [(first, false), (last, true)] {
        let stop = counters.fixture.shut_down(id);
        assert_eq!(counters.fixture.sim.wait(TTL, stop), Some(is_clean));
    }
    assert!(counters.rows.lock().values().all(|(_, count)| *count == 1));
}

#[test]
fn leave_serves_until_a_successor_claims_and_ends_if_none_does() {
    for has_crashed in [true, false] {
        let mut sim = Simulation::new(0);
        let mut counters = Counters::new(&mut sim);
        let [(id, leaving), (other, _), _] = counters.members();
        let key = counters.fixture.key_on(&leaving, id);
        let counter = leaving.keys("a").get(&key);
        counters.fixture.wait(counter.ask(&Add)).unwrap();
        if has_crashed {
            counters.fixture.sim.crash(other);
        }
        let mut leave = Box::pin(leaving.leave());
        // The store fills up between the announcement and the claims.
        while !format!("{:?}", counters.fixture.store.snapshot()).contains("leaving-") {
            assert_eq!(counters.fixture.sim.wait(Duration::from_millis(1), &mut leave), None);
        }
        counters.fixture.store.refuse_writes(!has_crashed);
        assert_eq!(counters.fixture.sim.wait(TTL / 2, &mut leave), None);
        assert_eq!(counters.fixture.sim.wait(TTL / 8, counter.ask(&Add)).unwrap().unwrap().count, 2);

        let outcome = counters.fixture.sim.wait(3 * TTL, leave).unwrap();
        assert_eq!(outcome.is_ok(), has_crashed, "{outcome:?}");
        assert!(counters.rows.lock()[&("a", key)].1 > 0);
    }
}
