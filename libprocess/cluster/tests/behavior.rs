//! What a cluster promises, one case at a time, in simulations.

use std::sync::Arc;
use std::time::Duration;

use futures::{FutureExt, StreamExt};
use libprocess::prelude::*;
use libprocess::remote::AskError;
use libprocess_cluster::store::{Lease, LeaseStore, MemoryStore, SimulatedStore, StoreError, StoreFuture};
use libprocess_cluster::{Change, Cluster, Error};
use libprocess_test::{NodeId, Simulation, check};
use parking_lot::Mutex;

use crate::fixture::{Do, Fixture, LIMIT, Records, TTL, Unknown, keys};

#[test]
fn rolling_restart_fails_no_request_and_keeps_the_order_of_tells() {
    check(0..8, |sim| {
        let mut fixture = Fixture::new(sim);
        let members = fixture.members::<3>();
        let (client_id, client) = fixture.client();
        let node = fixture.sim.get(client_id).unwrap().clone();
        let append = |key: String| {
            let (list, clock) = (client.keys("lists").get(&key), node.clock().clone());
            let relay = client.keys("lists").get(format!("relay-{key}"));
            node.run(async move {
                for item in (0..240).step_by(4) {
                    assert!(list.tell(&Do::Append(item)) && list.tell(&Do::Append(item + 1)));
                    assert_eq!(list.ask(&Do::Append(item + 2)).await, Ok(Vec::from_iter(0..=item + 2)));
                    assert_eq!(
                        relay.ask(&Do::Relay(key.clone(), item + 3)).await,
                        Ok(Vec::from_iter(0..=item + 3))
                    );
                    clock.sleep(Duration::from_millis(50)).await.unwrap();
                }
            })
        };
        let writers: Vec<_> = keys(6).map(append).collect();
        for (id, cluster) in members {
            let began = fixture.sim.elapsed();
            fixture.wait(cluster.leave()).unwrap();
            assert!(fixture.sim.elapsed() - began < TTL);
            fixture.sim.crash(id);
            fixture.member();
        }
        assert!(writers.iter().all(libprocess::Future::is_pending), "the load has ended too early");
        writers.into_iter().for_each(|writer| fixture.wait(writer).unwrap());
    });
}

#[test]
fn busy_actor_that_asks_its_own_shard_is_handed_over_whole() {
    for (callers, millis) in [(60, 20), (8, 300), (3, 1500)] {
        let mut sim = Simulation::new(callers);
        let mut fixture = Fixture::new(&mut sim);
        let (_, leaving) = fixture.member_with(fixture.builder().shards(1));
        let (id, client) = fixture.prepare(fixture.builder().shards(1).client_only());
        fixture.wait(client.join()).unwrap();
        let call = |_| {
            let cart = client.keys("lists").get("cart");
            fixture.sim.get(id).unwrap().run(async move {
                for _ in 0..8 {
                    cart.ask(&Do::SlowRelay(millis, "stock".into())).await.unwrap();
                }
            })
        };
        let calls: Vec<_> = (0..callers).map(call).collect();
        fixture.sim.run_for(TTL / 2);
        fixture.sim.wait(3 * TTL, leaving.leave()).unwrap().unwrap();
        fixture.member_with(fixture.builder().shards(1));
        calls.into_iter().for_each(|call| fixture.wait(call).unwrap());
        let items = fixture.wait(client.keys("lists").get("cart").ask(&Do::Pad(String::new()))).unwrap();
        assert_eq!(items.len() as u64, 8 * callers);
    }
}

/// Returns a shard's owner, another member, and two keys of that shard.
fn two_members_and_neighbors(fixture: &mut Fixture<'_>) -> (Cluster, (NodeId, Cluster), [String; 2]) {
    let [(leaving_id, leaving), staying] = fixture.members();
    // These have the same hash modulo 16.
    let pairs = [["key-0", "key-15"], ["key-1", "key-13"], ["key-2", "key-31"], ["key-3", "key-40"]];
    let pair = pairs.into_iter().find(|[key, _]| leaving.owner(key) == Some(fixture.sim.address(leaving_id)));
    (leaving, staying, pair.unwrap().map(str::to_owned))
}

#[test]
fn busy_shard_is_handed_over_whole_although_its_calls_return_to_it() {
    check(0..6, |sim| {
        let is_detour = sim.seed() % 2 == 0;
        let mut fixture = Fixture::new(sim);
        let (leaving, (id, staying), [first, last]) = two_members_and_neighbors(&mut fixture);
        let middle = fixture.key_on(&staying, id);
        let request = || {
            if is_detour { Do::Detour(middle.clone(), last.clone()) } else { Do::TellAndAsk(last.clone()) }
        };
        let call = |_| {
            let (list, request) = (staying.keys("lists").get(&first), request());
            fixture.sim.get(id).unwrap().run(async move {
                for _ in 0..40 {
                    list.ask(&request).await.unwrap();
                }
            })
        };
        let calls: Vec<_> = (0..8).map(call).collect();
        fixture.sim.run_for(TTL / 4);
        fixture.sim.wait(2 * TTL, leaving.leave()).unwrap().unwrap();
        calls.into_iter().for_each(|call| fixture.wait(call).unwrap());
        let items = fixture.wait(staying.keys("lists").get(&last).ask(&Do::Pad(String::new()))).unwrap();
        assert_eq!(items.len(), if is_detour { 320 } else { 640 });
    });
}

#[test]
fn actors_that_keep_telling_themselves_do_not_delay_a_handover() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let (leaving, (_, staying), keys) = two_members_and_neighbors(&mut fixture);
    for key in &keys {
        staying.keys("lists").get(key).tell(&Do::Tick);
        fixture.sim.run_for(Duration::from_millis(100));
    }
    fixture.sim.wait(TTL, leaving.leave()).unwrap().unwrap();
    assert!(keys.iter().all(|key| fixture.records.lock().running.contains_key(key)));
}

#[test]
fn tell_outlasts_a_slow_handler_and_its_loss_fails_the_leave() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(owner, _)] = fixture.members();
    let (id, client) = fixture.client();
    let list = client.keys("lists").get("key");
    assert!(list.tell(&Do::Sleep(LIMIT / 2)) && list.tell(&Do::Append(1)));
    assert_eq!(fixture.wait(list.with_timeout(LIMIT).ask(&Do::Append(2))), Ok(vec![1, 2]));
    fixture.sim.partition(id, owner);
    assert!(list.tell(&Do::Append(3)));
    assert!(
        matches!(fixture.wait(client.leave()), Err(Error::UncleanLeave(cause)) if cause.contains("1 queued tells"))
    );
}

#[test]
fn leave_reports_a_lease_that_is_lost_while_it_waits_for_tells() {
    for uses_leave in [true, false] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let [(other, _), (id, cluster)] = fixture.members();
        cluster.keys("lists").get(fixture.key_on(&cluster, other)).try_tell(&Do::Sleep(3 * TTL)).unwrap();
        let mut stop = if uses_leave {
            cluster.leave().map(|outcome| outcome.is_ok()).boxed_local()
        } else {
            fixture.shut_down(id).boxed_local()
        };
        fixture.sim.partition(id, fixture.store_node);
        assert_eq!(fixture.sim.wait(TTL, &mut stop), None);
        fixture.sim.heal();
        assert!(!fixture.wait(stop));
    }
}

#[test]
fn leave_waits_for_the_replies_to_its_own_asks() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    fixture.members::<1>();
    let (id, client) = fixture.client();
    let reply = fixture.sim.get(id).unwrap().run(client.keys("lists").get("key").ask(&Do::Sleep(2 * TTL)));
    fixture.wait(client.leave()).unwrap();
    assert_eq!(reply.now_or_never(), Some(Ok(Ok(Vec::new()))));
}

#[test]
fn leave_during_an_outage_of_the_store_still_runs_the_stop_hooks() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(_, cluster)] = fixture.members();
    fixture.wait(cluster.keys("lists").get("key").ask(&Do::Append(1))).unwrap();
    fixture.sim.crash(fixture.store_node);
    assert!(matches!(fixture.wait(cluster.leave()), Err(Error::UncleanLeave(_))));
    assert_eq!(fixture.records.lock().saved["key"], [1]);
}

#[test]
fn graceful_shutdown_handles_the_tells_to_its_own_keys() {
    check(0..8, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(id, cluster)] = fixture.members();
        let key = fixture.key_on(&cluster, id);
        (0..100).for_each(|item| cluster.keys("lists").get(&key).try_tell(&Do::Append(item)).unwrap());
        let node = fixture.sim.get(id).unwrap().clone();
        assert_ne!(fixture.sim.wait(TTL, node.run(node.shutdown_gracefully(LIMIT))).unwrap(), Ok(false));
        assert_eq!(fixture.records.lock().saved[&key], Vec::from_iter(0..100));
    });
}

#[test]
fn graceful_shutdown_of_a_node_hands_its_state_over() {
    check(0..8, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(leaving, _), (_, staying)] = fixture.members();
        let list = staying.keys("lists").get(fixture.key_on(&staying, leaving));
        fixture.wait(list.ask(&Do::Append(1))).unwrap();
        let node = fixture.sim.get(leaving).unwrap().clone();
        let stopped = node.run(node.shutdown_gracefully(LIMIT));
        assert_eq!(
            fixture.wait(list.with_timeout(TTL / 2).ask(&Do::Append(2))).map(|items| items.len()),
            Ok(2)
        );
        assert_ne!(fixture.wait(stopped), Ok(false));
    });
}

#[test]
fn nodes_that_stop_together_deliver_their_tells_to_each_other() {
    check(0..16, |sim| {
        let (uses_leave, has_survivor) = (sim.seed() & 1 == 0, sim.seed() & 2 == 0);
        let mut fixture = Fixture::new(sim);
        let survivor = has_survivor.then(|| fixture.member());
        let [first, second, third] = fixture.members();
        let owned = [&first, &second, &third].map(|(id, cluster)| fixture.key_on(cluster, *id));
        let nodes = [first, second, third, fixture.client()];
        for (sender, (_, cluster)) in nodes.iter().enumerate() {
            for (index, key) in owned.iter().enumerate() {
                let path = vec![owned[(index + 1) % 3].clone(), owned[(index + 2) % 3].clone()];
                let list = cluster.keys("lists").get(key);
                (0..10 * sender).for_each(|_| list.try_tell(&Do::Pass(path.clone())).unwrap());
            }
        }
        let stops = nodes.iter().map(|(id, cluster)| {
            if uses_leave {
                cluster.leave().map(|outcome| outcome.is_ok()).boxed_local()
            } else {
                fixture.shut_down(*id).boxed_local()
            }
        });
        let stops = futures::future::join_all(stops);
        assert_eq!(fixture.sim.wait(3 * TTL, stops), Some(vec![true; 4]));
        if let Some((_, survivor)) = survivor {
            fixture.wait(survivor.leave()).unwrap();
        }
        assert_eq!(owned.map(|key| fixture.records.lock().saved[&key].len()), [60; 3]);
    });
}

#[test]
fn members_that_stop_together_run_their_stop_hooks_at_the_same_time() {
    check(0..4, |sim| {
        let mut fixture = Fixture::new(sim);
        let members = fixture.members::<3>();
        let lists = members[0].1.keys("lists");
        keys(30).for_each(|key| drop(fixture.wait(lists.get(key).ask(&Do::Append(0))).unwrap()));
        fixture.records.lock().extra_stop_time = Duration::from_secs(8);
        let stops =
            members.map(|(id, _)| fixture.sim.get(id).unwrap().shutdown_gracefully(Duration::from_secs(10)));
        assert_eq!(fixture.wait(futures::future::join_all(stops)), [true; 3]);
        assert!(keys(30).all(|key| fixture.records.lock().saved.contains_key(&key)));
    });
}

#[test]
fn node_that_has_resigned_learns_of_a_leaving_owner_before_that_one_is_gone() {
    check(0..4, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(owner, leaving), (slow, _)] = fixture.members();
        let (_, client) = fixture.client();
        let (moved, busy) = (fixture.key_on(&client, owner), fixture.key_on(&client, slow));
        client.keys("lists").get(busy).try_tell(&Do::Sleep(2 * TTL)).unwrap();
        assert_eq!(fixture.sim.wait(TTL / 2, client.leave()), None);
        fixture.wait(leaving.leave()).unwrap();
        assert_ne!(client.owner(&moved), Some(fixture.sim.address(owner)));
    });
}

#[test]
fn dropped_shutdown_does_not_hold_the_last_member() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(first, _), (_, last)] = fixture.members();
    let stop = fixture.shut_down(first);
    assert_eq!(fixture.sim.wait(Duration::from_millis(50), stop), None);
    assert_eq!(fixture.sim.wait(TTL, last.leave()), Some(Ok(())));
}

#[test]
fn later_handover_can_use_the_keys_and_its_failure_is_reported() {
    for fails in [false, true] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let [(id, cluster)] = fixture.members();
        let (node, list) = (fixture.sim.get(id).unwrap(), cluster.keys("lists").get("key"));
        node.add_handover(move |_| list.ask(&Do::Append(1)).map(|reply| Ok(reply.map(drop)?)));
        node.add_handover(move |_| async move { if fails { Err("intended".into()) } else { Ok(()) } });
        let stop = fixture.shut_down(id);
        assert_eq!(fixture.wait(stop), !fails);
        assert_eq!(fixture.records.lock().saved["key"], [1]);
    }
}

#[test]
fn every_leave_reports_an_actor_that_has_exited_without_its_stop_hook_since_the_first() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(_, cluster)] = fixture.members();
    let list = cluster.keys("lists").get("key");
    assert!(list.tell(&Do::Sleep(TTL)) && list.tell(&Do::Exit));
    assert_eq!(fixture.sim.wait(TTL / 2, cluster.leave()), None);
    fixture.sim.run_for(TTL);
    for _ in 0..2 {
        assert!(
            matches!(fixture.wait(cluster.leave()), Err(Error::UncleanLeave(cause)) if cause.contains("1 actors"))
        );
    }
}

#[test]
fn graceful_shutdowns_under_load_fail_no_request_although_calls_cross_them() {
    check(0..3, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(first, _), (second, _), (id, staying)] = fixture.members();
        let [entry, middle] = [first, second].map(|id| fixture.key_on(&staying, id));
        let last = keys(1000).filter(|key| staying.owner(key) == staying.owner(&entry)).nth(1).unwrap();
        let call = |_| {
            let (list, request) =
                (staying.keys("lists").get(&entry), Do::Detour(middle.clone(), last.clone()));
            fixture.sim.get(id).unwrap().run(async move {
                for _ in 0..60 {
                    list.with_timeout(TTL).ask(&request).await.unwrap();
                }
            })
        };
        let calls: Vec<_> = (0..8).map(call).collect();
        fixture.sim.run_for(TTL / 4);
        let stops = futures::future::join(fixture.shut_down(first), fixture.shut_down(second));
        assert_eq!(fixture.sim.wait(3 * TTL, stops), Some((true, true)));
        assert!(calls.iter().all(libprocess::Future::is_pending), "the load has ended too early");
        calls.into_iter().for_each(|call| fixture.wait(call).unwrap());
        assert_eq!(
            fixture.wait(staying.keys("lists").get(&last).ask(&Do::Pad(String::new()))).unwrap().len(),
            480
        );
    });
}

#[test]
fn last_member_serves_the_other_actors_of_its_node_until_they_are_idle() {
    struct Relay(libprocess_cluster::ClusterPid);
    impl Process for Relay {}

    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(id, cluster)] = fixture.members();
    let relay = fixture.sim.get(id).unwrap().spawn(Relay(cluster.keys("lists").get("key")));
    for item in 0..20 {
        relay.tell_async(async move |relay, cx| {
            cx.node().clock().sleep(Duration::from_millis(100)).await.unwrap();
            relay.0.ask(&Do::Append(item)).await.unwrap();
        });
    }
    let stop = fixture.shut_down(id);
    assert_eq!(fixture.sim.wait(2 * TTL, stop), Some(true));
    assert_eq!(fixture.records.lock().saved["key"], Vec::from_iter(0..20));
}

#[test]
fn graceful_shutdown_of_the_last_member_reports_a_tell_that_has_no_receiver() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(id, cluster)] = fixture.members();
    cluster.keys("lists").get("key").try_tell(&Do::Tick).unwrap();
    let stop = fixture.shut_down(id);
    assert_eq!(fixture.sim.wait(2 * TTL, stop), Some(false));
    assert!(fixture.records.lock().saved.contains_key("key"));
}

#[test]
fn keys_save_to_a_local_store_although_the_handover_has_used_up_its_time() {
    struct Store(Arc<Mutex<Records>>);
    impl Process for Store {}

    struct Saver(String, Pid<Store>);
    impl Process for Saver {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.install_request(|_, _, _: Do| Vec::new());
        }

        async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
            Ok(self.1.ask(|_, _| ()).await?)
        }

        async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
            cx.node().clock().sleep(Duration::from_millis(100)).await?;
            let key = self.0.clone();
            Ok(self.1.ask(move |store, _| _ = store.0.lock().saved.insert(key, Vec::new())).await?)
        }
    }

    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let (id, cluster) = fixture.prepare(fixture.builder());
    let store = fixture.sim.get(id).unwrap().spawn(Store(Arc::clone(&fixture.records)));
    let savers = cluster.keyed("savers", LIMIT, move |it| Saver(it.key().to_owned(), store.clone())).unwrap();
    fixture.wait(cluster.join()).unwrap();
    keys(10).for_each(|key| drop(fixture.wait(savers.get(key).ask(&Do::Hang)).unwrap()));
    // The member waits for this client until its lease has expired.
    let (client_id, client) = fixture.client();
    assert!(fixture.sim.wait(Duration::from_millis(100), client.leave()).is_none());
    fixture.crash(client_id);
    let stop = fixture.sim.get(id).unwrap().shutdown_gracefully(TTL / 2);
    assert!(fixture.wait(stop));
    assert_eq!(fixture.records.lock().saved.len(), 10);
}

#[test]
fn last_member_handles_its_queued_messages_before_it_leaves() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let (_, cluster) = fixture.member();
    let list = cluster.keys("lists").get("key");
    (0..50).for_each(|item| list.try_tell(&Do::Append(item)).unwrap());
    fixture.wait(cluster.leave()).unwrap();
    assert_eq!(fixture.records.lock().saved["key"], Vec::from_iter(0..50));
    assert!(matches!(fixture.wait(list.ask(&Do::Hang)), Err(AskError::NotSent(_))));
    assert!(!list.tell(&Do::Hang));
}

#[test]
fn after_a_crash_the_caller_learns_what_may_have_run_and_the_rest_waits_for_a_new_owner() {
    check(0..8, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(crashing, _), (_, cluster)] = fixture.members();
        let list = cluster.keys("lists").get(fixture.key_on(&cluster, crashing));
        let mut running = Box::pin(list.ask(&Do::Hang));
        assert!(fixture.sim.wait(TTL, &mut running).is_none());
        fixture.crash(crashing);
        assert_eq!(fixture.wait(running), Err(AskError::ConnectionLost));
        let early = fixture.wait(list.with_timeout(TTL / 4).ask(&Do::Append(1))).unwrap_err();
        assert!(!early.handler_may_have_run() || early == AskError::Timeout, "{early}");
        assert_eq!(fixture.wait(list.with_timeout(TTL).ask(&Do::Append(2))), Ok(vec![2]));
    });
}

#[test]
fn node_that_cannot_renew_stops_serving_before_another_starts() {
    check(0..8, |sim| {
        let mut fixture = Fixture::new(sim);
        let [(cut_off, own), (_, other)] = fixture.members();
        let key = fixture.key_on(&other, cut_off);
        let ask =
            |cluster: &Cluster| cluster.keys("lists").get(&key).with_timeout(2 * TTL).ask(&Do::Append(0));
        fixture.wait(ask(&own)).unwrap();
        fixture.sim.partition(cut_off, fixture.store_node);
        fixture.sim.run_for(TTL * 3 / 4);
        // The actor is kept in case the lease has survived, but gets no requests.
        assert!(fixture.records.lock().running.remove(&key).is_some());
        let refused = fixture.wait(own.keys("lists").get(&key).with_timeout(TTL / 100).ask(&Do::Append(0)));
        assert!(matches!(refused, Err(AskError::NotSent(_))), "{refused:?}");
        assert_eq!(other.owner(&key), Some(fixture.sim.address(cut_off)));
        fixture.wait(ask(&other)).unwrap();
        assert!(fixture.wait(ask(&own)).is_err());

        fixture.sim.heal();
        fixture.sim.run_for(3 * TTL);
        assert_eq!((own.members().len(), own.owner(&key)), (2, Some(fixture.sim.address(cut_off))));
    });
}

#[test]
fn ask_to_a_paused_owner_ends_soon_after_its_lease() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(paused, _), (_, cluster)] = fixture.members();
    let list = cluster.keys("lists").get(fixture.key_on(&cluster, paused));
    fixture.records.lock().running.clear();
    fixture.sim.pause(paused);
    assert_eq!(fixture.sim.wait(2 * TTL, list.ask(&Do::Append(1))), Some(Err(AskError::ConnectionLost)));
    assert_eq!(fixture.wait(list.ask(&Do::Append(2))), Ok(vec![2]));
    fixture.sim.resume(paused);
    fixture.sim.run_for(TTL);
    assert_eq!(fixture.wait(list.ask(&Do::Append(3))), Ok(vec![2, 3]));
}

#[test]
fn started_handler_finishes_and_a_queued_ask_is_skipped_when_the_caller_goes() {
    for crashes in [false, true] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let [(_, member)] = fixture.members();
        let (client_id, client) = fixture.client();
        let list = client.keys("lists").get("key");
        let mut started = Box::pin(list.ask(&Do::SlowRelay(3000, "other".into())));
        let mut queued = Box::pin(list.ask(&Do::Append(1)));
        assert!(fixture.sim.wait(TTL / 8, &mut started).is_none());
        assert!(fixture.sim.wait(TTL / 8, &mut queued).is_none());
        assert!(list.tell(&Do::Append(2)));
        fixture.sim.run_for(TTL / 8);
        if crashes {
            fixture.crash(client_id);
        }
        drop((started, queued));
        fixture.sim.run_for(TTL);
        assert_eq!(fixture.wait(member.keys("lists").get("key").ask(&Do::Append(3))), Ok(vec![0, 2, 3]));
    }
}

/// A task in the actors' run queue has no id.
#[tokio::test]
async fn lease_is_kept_by_a_tokio_task() {
    struct Watched(MemoryStore, Arc<Mutex<Option<tokio::task::Id>>>);

    impl LeaseStore for Watched {
        fn grant<'a>(&'a self, node: &'a Node, ttl: Duration) -> StoreFuture<'a, Arc<dyn Lease>> {
            *self.1.lock() = tokio::task::try_id();
            self.0.grant(node, ttl)
        }
    }

    let node = Node::builder().local_only().start().await.unwrap();
    let task = Arc::default();
    let cluster =
        Cluster::builder().store(Watched(MemoryStore::new(), Arc::clone(&task))).spawn(&node).unwrap();
    cluster.join().await.unwrap();
    assert!(task.lock().is_some());
}

#[test]
fn cancel_on_drop_takes_the_deadline_and_the_cancellation_to_the_handler() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(owner, _), (_, cluster)] = fixture.members();
    let list = cluster.keys("lists").get(fixture.key_on(&cluster, owner)).cancel_on_drop();
    assert_eq!(fixture.wait(list.with_timeout(TTL).ask(&Do::Hang)), Err(AskError::Timeout));
    let mut asking = Box::pin(list.ask(&Do::Hang));
    fixture.sim.wait(TTL, &mut asking);
    assert_eq!(fixture.records.lock().hanging, 1);
    drop(asking);
    fixture.sim.run_for(TTL / 4);
    assert_eq!(fixture.records.lock().hanging, 0);
}

#[test]
fn membership_and_the_singleton_follow_joins_leaves_and_crashes() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let (_, client) = fixture.client();
    let mut changes = client.changes();
    let members = fixture.members::<3>();
    let joined: Vec<_> = std::iter::from_fn(|| changes.next().now_or_never()?).collect();
    assert_eq!(joined, Vec::from_iter(client.members().into_iter().map(Change::Joined)));
    assert_eq!(joined.len(), 3);
    for is_planned in [true, false] {
        let leader = fixture.records.lock().running["leader"];
        assert_eq!(client.owner("leader"), Some(leader));
        let (id, cluster) = members.iter().find(|(id, _)| fixture.sim.address(*id) == leader).unwrap();
        if is_planned {
            fixture.wait(cluster.leave()).unwrap()
        } else {
            fixture.crash(*id)
        }
        assert!(
            matches!(fixture.wait(changes.next()), Some(Change::Left(member)) if member.address == leader)
        );
        fixture.sim.run_for(TTL / 2);
        assert_ne!(fixture.records.lock().running["leader"], leader);
    }
    fixture.wait(client.leave()).unwrap();
    assert_eq!(fixture.wait(changes.next()), None);
}

#[test]
fn join_moves_keys_only_to_the_new_member() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(_, cluster), ..] = fixture.members::<3>();
    keys(200).for_each(|key| drop(fixture.wait(cluster.keys("lists").get(key).ask(&Do::Append(0)))));
    let before = fixture.records.lock().running.clone();
    let [(new, _)] = fixture.members();
    let after = fixture.records.lock().running.clone();
    let moved: Vec<_> = before.keys().filter(|key| after.get(*key) != before.get(*key)).collect();
    assert!((10..100).contains(&moved.len()), "{}", moved.len());
    assert!(moved.iter().all(|key| cluster.owner(key) == Some(fixture.sim.address(new))));
}

#[test]
fn load_on_the_store_does_not_depend_on_the_number_of_keys() {
    let operations = [1, 2000].map(|count| {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let [(_, cluster), ..] = fixture.members::<3>();
        let (before, began) = (fixture.store.operations(), fixture.sim.elapsed());
        let asks = keys(count).map(|key| cluster.keys("lists").get(key).ask(&Do::Append(0)));
        assert!(fixture.wait(futures::future::join_all(asks)).iter().all(Result::is_ok));
        let left = 10 * TTL - (fixture.sim.elapsed() - began);
        fixture.sim.run_for(left);
        fixture.store.operations() - before
    });
    assert!(operations[0] < 250 && operations[0].abs_diff(operations[1]) <= 3, "{operations:?}");
}

#[test]
fn bad_requests_and_settings_get_clear_errors() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(_, cluster)] = fixture.members();
    let list = cluster.keys("lists").get("key");
    assert_eq!(fixture.wait(list.ask(&Unknown)), Err(AskError::NoHandler("test.Unknown".into())));
    let (_, generous) = fixture.prepare(fixture.builder().client_only().max_request_bytes(usize::MAX));
    fixture.wait(generous.join()).unwrap();
    let large = Do::Pad("x".repeat(1 << 20));
    for (pid, request, expected) in [
        (list.clone(), &large, "exceed the cluster's limit of 1048576"),
        (generous.keys("lists").get("key"), &large, "exceed the cluster's limit of 1048576"),
        (cluster.keys("lists").get("k".repeat(1025)), &Do::Hang, "at most 1024 bytes"),
        (cluster.keys("leader").get("other"), &Do::Hang, "is a singleton"),
        (cluster.keys("lsts").get("key"), &Do::Hang, "no actors of the kind 'lsts'"),
    ] {
        let error = fixture.wait(pid.ask(request)).unwrap_err();
        assert!(!error.handler_may_have_run() && error.to_string().contains(expected), "{error}");
    }
    let refused =
        (0..100_000).find_map(|item| list.try_tell(&Do::Append(item)).err().map(|error| (item, error)));
    assert_eq!(refused, Some((16_384, AskError::Overloaded)));
}

#[test]
fn node_that_cannot_join_says_why() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let [(id, cluster)] = fixture.members();
    let (_, other) = fixture.prepare(fixture.builder().shards(17));
    let expected = Error::ShardCountMismatch { own: 17, other: 16, other_node: fixture.sim.address(id) };
    assert_eq!(fixture.wait(other.join()), Err(expected));
    assert_eq!(fixture.wait(cluster.join()), Err(Error::AlreadyJoined));
    let node = fixture.sim.get(id).unwrap();
    assert!(matches!(Cluster::builder().spawn(node), Err(Error::Spawn(_))));
    assert!(matches!(Cluster::builder().shards(0).spawn(node), Err(Error::InvalidSetting(_))));
    fixture.sim.crash(fixture.store_node);
    let (_, late) = fixture.prepare(fixture.builder());
    assert!(matches!(fixture.wait(late.join()), Err(Error::Store(StoreError::Unavailable(_)))));
}

#[test]
fn ask_learns_why_a_key_cannot_start_and_a_tell_waits_for_the_store() {
    /// Holds what the store has saved, or `None` while it is down.
    struct Loader(Arc<Mutex<Option<Vec<u32>>>>);

    impl Process for Loader {
        async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), libprocess::Failure> {
            cx.install_request(|loader, _, _: Do| loader.0.lock().get_or_insert_default().clone());
            cx.install_request(|loader, _, Unknown| loader.0.lock().get_or_insert_default().push(1));
            if self.0.lock().is_some() { Ok(()) } else { Err("connection refused".into()) }
        }
    }

    let (mut sim, leases, saved) = (Simulation::new(1), SimulatedStore::new(), Arc::new(Mutex::new(None)));
    let (served, loaded) = (leases.clone(), Arc::clone(&saved));
    sim.node("store", move |boot| served.serve(&boot.node));
    let member = sim.node("member", |_| ());
    let cluster = Cluster::builder().store(leases).spawn(sim.get(member).unwrap()).unwrap();
    let key = cluster.keyed("loaders", LIMIT, move |_| Loader(Arc::clone(&loaded))).unwrap().get("a");
    sim.wait(LIMIT, cluster.join()).unwrap().unwrap();

    let error = sim.wait(LIMIT, key.ask(&Do::Tick)).unwrap().unwrap_err();
    assert!(
        matches!(&error, AskError::StartFailed(cause) if cause.ends_with("connection refused")),
        "{error}"
    );
    assert!(!error.handler_may_have_run());

    key.try_tell(&Unknown).unwrap();
    sim.run_for(LIMIT);
    *saved.lock() = Some(Vec::new());
    assert_eq!(sim.wait(LIMIT, key.ask(&Do::Tick)), Some(Ok(vec![1])));
}
