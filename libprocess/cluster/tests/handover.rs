//! How a member hosts actors, and how it gives them up.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::join_all;
use futures::{FutureExt, StreamExt, stream};
use libprocess::keyed::KeyedBuilder;
use libprocess::prelude::*;
use libprocess::remote::{AskError, Json, Request};
use libprocess::{Future, Promise};
use libprocess_cluster::store::MemoryStore;
use libprocess_cluster::{Activation, Cluster, ClusterBuilder, Error, FencingToken, Keys};
use libprocess_test::{NodeId, Simulation};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;

use crate::fixture::{Fixture, LIMIT, TTL, keys};

const SECOND: Duration = Duration::from_secs(1);
const MINUTE: Duration = Duration::from_secs(60);
const HOUR: Duration = Duration::from_secs(3600);

/// Takes this long, and then adds one to the count, which is the reply.
#[derive(Serialize, Deserialize)]
struct Work(Duration);

impl Request for Work {
    const NAME: &'static str = "test.Work";
    type Reply = u32;
    type Codec = Json;
}

const ADD: Work = Work(Duration::ZERO);

/// Has a deferred reply.
#[derive(Serialize, Deserialize)]
enum Later {
    /// Only a stop hook answers it.
    Poll,
    /// A task answers it after this time.
    After(Duration),
    /// An async continuation waits for this time, and then asks another key.
    Relay(Duration, String),
}

impl Request for Later {
    const NAME: &'static str = "test.Later";
    type Reply = ();
    type Codec = Json;
}

/// It has four connections.
struct Database {
    connections: Semaphore,
    save_time: Duration,
    rows: Mutex<Rows>,
}

#[derive(Default)]
struct Rows {
    counts: BTreeMap<String, u32>,
    tokens: BTreeMap<String, FencingToken>,
    is_down: bool,
    actors: Gauge,
    saves: Gauge,
}

#[derive(Default)]
struct Gauge {
    now: usize,
    peak: usize,
}

impl Gauge {
    fn raise(&mut self) {
        self.now += 1;
        self.peak = self.peak.max(self.now);
    }
}

impl Database {
    fn new(save_time: Duration) -> Arc<Self> {
        Arc::new(Self { connections: Semaphore::new(4), save_time, rows: Mutex::default() })
    }

    fn saved(&self) -> usize {
        self.rows.lock().counts.len()
    }

    fn count(&self, key: &str) -> Option<u32> {
        self.rows.lock().counts.get(key).copied()
    }
}

/// Saves only when it stops.
struct Counter<const REPLIES: bool> {
    activation: Activation,
    database: Arc<Database>,
    count: u32,
    polls: Vec<Promise<()>>,
}

impl<const REPLIES: bool> Counter<REPLIES> {
    fn factory(database: &Arc<Database>) -> impl Fn(Activation) -> Self + use<REPLIES> {
        let database = Arc::clone(database);
        move |activation| Self { activation, database: Arc::clone(&database), count: 0, polls: Vec::new() }
    }

    fn reply_later(&mut self, cx: &mut Context<Self>, request: Later) -> Future<()> {
        let (promise, reply) = Promise::pair();
        match request {
            Later::Poll => self.polls.push(promise),
            Later::After(time) => drop(cx.spawn_timer(time, move |_, _| promise.set(()))),
            Later::Relay(time, key) => {
                drop(cx.continue_async(async move |counter: &mut Self, cx: &mut Context<Self>| {
                    cx.node().clock().sleep(time).await.unwrap();
                    counter.count = counter.activation.keys("counters").get(key).ask(&ADD).await.unwrap();
                    promise.set(());
                }))
            }
        }
        reply
    }
}

impl<const REPLIES: bool> Process for Counter<REPLIES> {
    const REPLIES_WHEN_STOPPING: bool = REPLIES;

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.database.rows.lock().actors.raise();
        cx.install_request_future(Self::reply_later);
        cx.install_request_async(async |counter: &mut Self, cx: &mut Context<Self>, Work(time)| {
            if !time.is_zero() {
                cx.node().clock().sleep(time).await.unwrap();
            }
            counter.count += 1;
            counter.count
        });
    }

    async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        let mut rows = self.database.rows.lock();
        let (key, token) = (self.activation.key(), self.activation.token());
        if rows.is_down {
            return Err("connection refused".into());
        }
        assert!(rows.tokens.insert(key.to_owned(), token) < Some(token));
        self.count = rows.counts.get(key).copied().unwrap_or_default();
        Ok(())
    }

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        if REPLIES {
            self.polls.drain(..).for_each(|poll| poll.set(()));
        }
        self.database.rows.lock().saves.raise();
        if !self.database.save_time.is_zero() {
            let _connection = self.database.connections.acquire().await?;
            cx.node().clock().sleep(self.database.save_time).await?;
        }
        let mut rows = self.database.rows.lock();
        rows.saves.now -= 1;
        rows.counts.insert(self.activation.key().to_owned(), self.count);
        Ok(())
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.database.rows.lock().actors.now -= 1;
    }
}

struct Member {
    id: NodeId,
    cluster: Cluster,
    counters: Keys,
}

type Builder<const REPLIES: bool> = KeyedBuilder<String, Counter<REPLIES>>;

fn member_with<const REPLIES: bool>(
    fixture: &mut Fixture<'_>,
    builder: ClusterBuilder,
    database: &Arc<Database>,
    idle_timeout: Duration,
    configure: impl FnOnce(Builder<REPLIES>) -> Builder<REPLIES>,
) -> Member {
    let (id, cluster) = fixture.prepare(builder);
    let counters =
        cluster.keyed_with("counters", idle_timeout, Counter::factory(database), configure).unwrap();
    fixture.wait(cluster.join()).unwrap();
    Member { id, cluster, counters }
}

fn member(fixture: &mut Fixture<'_>, shards: u16, database: &Arc<Database>) -> Member {
    member_with::<false>(fixture, fixture.builder().shards(shards), database, HOUR, |builder| builder)
}

/// Returns the counters of a cluster with one shard, as a client sees them.
fn client(fixture: &mut Fixture<'_>) -> Keys {
    let (_, client) = fixture.prepare(fixture.builder().shards(1).client_only());
    fixture.wait(client.join()).unwrap();
    client.keys("counters")
}

fn add_to_all(fixture: &mut Fixture<'_>, counters: &Keys, count: u32) {
    let replies = fixture.wait(join_all(keys(count).map(|key| counters.get(key).ask(&ADD))));
    assert!(replies.iter().all(Result::is_ok));
}

#[test]
fn limits_of_a_kind_apply_to_all_its_shards_together() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(SECOND / 100);
    let builder = fixture.builder();
    let limit = |builder: Builder<false>| builder.max_active(10).max_concurrent_stops(2);
    let member = member_with(&mut fixture, builder, &database, HOUR, limit);
    add_to_all(&mut fixture, &member.counters, 100);
    fixture.wait(member.cluster.leave()).unwrap();
    assert_eq!(database.saved(), 100);
    assert_eq!(database.rows.lock().actors.peak, 10);
    assert_eq!(database.rows.lock().saves.peak, 2);
}

#[test]
#[ignore = "takes minutes"]
fn idle_keys_lose_no_save_to_a_slow_store() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(SECOND / 20);
    let builder = fixture.builder().shards(128);
    let member = member_with::<false>(&mut fixture, builder, &database, 10 * SECOND, |builder| builder);
    add_to_all(&mut fixture, &member.counters, 4000);
    fixture.sim.run_for(LIMIT);
    assert_eq!(database.saved(), 4000);
}

#[test]
fn join_stops_only_the_keys_that_move_and_serves_them_until_the_store_has_room() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(SECOND / 10);
    let first = member(&mut fixture, 64, &database);
    add_to_all(&mut fixture, &first.counters, 3000);
    member(&mut fixture, 64, &database);
    fixture.sim.run_for(3 * SECOND);
    let asks = keys(400).map(|key| first.counters.get(key).with_timeout(SECOND).ask(&ADD));
    let answered = fixture.wait(join_all(asks)).iter().filter(|reply| reply.is_ok()).count();
    fixture.sim.run_for(LIMIT);

    let stays = |key: &String| first.cluster.owner(key) == Some(fixture.sim.address(first.id));
    assert!(keys(3000).all(|key| stays(&key) == database.count(&key).is_none()));
    let staying = keys(400).filter(stays).count();
    assert!(answered > staying + 50, "{answered} answers, and {staying} keys stay");
}

#[test]
fn slow_handler_finishes_and_the_other_keys_of_its_shard_are_served_meanwhile() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    let member = member(&mut fixture, 1, &database);
    let counters = client(&mut fixture);
    counters.get("slow").try_tell(&Work(4 * MINUTE)).unwrap();
    fixture.sim.run_for(SECOND);
    let mut leave = member.cluster.leave().boxed_local();
    for count in 1..=3 {
        assert_eq!(fixture.sim.wait(MINUTE, &mut leave), None);
        assert_eq!(fixture.wait(counters.get("other").with_timeout(SECOND).ask(&ADD)), Ok(count));
    }
    assert_eq!(fixture.sim.wait(MINUTE + TTL, leave), Some(Ok(())));
    assert_eq!(database.count("slow"), Some(1));
    assert_eq!(database.count("other"), Some(3));
}

#[test]
fn only_the_stuck_actor_is_terminated_and_both_the_leave_and_the_hook_report_it() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    let reported = Arc::new(Mutex::new(Vec::new()));
    let reporting = Arc::clone(&reported);
    let builder = fixture.builder().shards(1).stop_timeout(20 * SECOND);
    let leaving = member_with::<false>(&mut fixture, builder, &database, HOUR, |builder| {
        builder.on_unclean_exit(move |key, _| reporting.lock().push(key.clone()))
    });
    let counters = client(&mut fixture);
    add_to_all(&mut fixture, &counters, 10);
    let mut stuck = counters.get("stuck").with_timeout(HOUR).ask(&Work(HOUR)).boxed_local();
    let mut queued = counters.get("stuck").with_timeout(HOUR).ask(&ADD).boxed_local();
    assert_eq!(fixture.sim.wait(SECOND, &mut stuck), None);
    assert_eq!(fixture.sim.wait(SECOND, &mut queued), None);

    assert_eq!(fixture.sim.wait(19 * SECOND, leaving.cluster.leave()), None);
    let outcome = fixture.sim.wait(10 * SECOND, leaving.cluster.leave());
    assert!(matches!(outcome, Some(Err(Error::UncleanLeave(_)))), "{outcome:?}");
    assert_eq!(*reported.lock(), ["stuck"]);
    assert_eq!(database.saved(), 10);
    assert!(fixture.wait(stuck).unwrap_err().handler_may_have_run());
    member(&mut fixture, 1, &database);
    assert_eq!(fixture.wait(queued), Ok(1));
}

#[test]
fn tell_to_a_key_that_cannot_start_goes_to_the_next_owner() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    database.rows.lock().is_down = true;
    let leaving = member(&mut fixture, 1, &database);
    let counter = client(&mut fixture).get("key");
    counter.try_tell(&ADD).unwrap();
    fixture.sim.run_for(SECOND);
    assert_eq!(fixture.sim.wait(MINUTE, leaving.cluster.leave()), Some(Ok(())));
    database.rows.lock().is_down = false;
    member(&mut fixture, 1, &database);
    assert_eq!(fixture.wait(counter.ask(&ADD)), Ok(2));
}

/// Returns whether a leave or a graceful shutdown is clean, or `None` if it takes longer than `limit`.
fn stop(fixture: &mut Fixture<'_>, member: &Member, uses_leave: bool, limit: Duration) -> Option<bool> {
    if uses_leave {
        return fixture.sim.wait(limit, member.cluster.leave()).map(|outcome| outcome.is_ok());
    }
    let shutdown = fixture.shut_down(member.id);
    fixture.sim.wait(limit, shutdown)
}

#[test]
fn deferred_reply_whose_caller_has_gone_neither_delays_nor_fails_a_stop() {
    for (uses_leave, times_out) in [(true, true), (true, false), (false, true), (false, false)] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let database = Database::new(Duration::ZERO);
        let member = member(&mut fixture, 1, &database);
        let counter = client(&mut fixture).get("key").with_timeout(if times_out { SECOND } else { HOUR });
        let reply = fixture.sim.wait(2 * SECOND, counter.ask(&Later::Poll));
        assert_eq!(reply, times_out.then_some(Err(AskError::Timeout)));
        fixture.sim.run_for(SECOND);
        assert_eq!(stop(&mut fixture, &member, uses_leave, 2 * SECOND), Some(true));
        assert_eq!(database.saved(), 1);
    }
}

#[test]
fn actor_that_replies_when_it_stops_is_stopped_at_once() {
    for uses_leave in [true, false] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let database = Database::new(Duration::ZERO);
        let builder = fixture.builder().shards(1);
        let member = member_with::<true>(&mut fixture, builder, &database, HOUR, |builder| builder);
        let mut poll = client(&mut fixture).get("key").ask(&Later::Poll).boxed_local();
        assert_eq!(fixture.sim.wait(SECOND, &mut poll), None);
        assert_eq!(stop(&mut fixture, &member, uses_leave, 2 * SECOND), Some(true));
        assert_eq!(fixture.wait(poll), Ok(()));
    }
}

#[test]
fn deferred_reply_with_a_waiting_caller_gets_fifteen_seconds() {
    for (request, is_answered) in [(Later::After(14 * SECOND), true), (Later::Poll, false)] {
        let mut sim = Simulation::new(0);
        let mut fixture = Fixture::new(&mut sim);
        let database = Database::new(Duration::ZERO);
        let member = member(&mut fixture, 1, &database);
        let mut reply = client(&mut fixture).get("key").ask(&request).boxed_local();
        assert_eq!(fixture.sim.wait(SECOND, &mut reply), None);
        assert_eq!(stop(&mut fixture, &member, true, 22 * SECOND), Some(is_answered));
        assert_eq!(fixture.wait(reply).is_ok(), is_answered);
        assert_eq!(database.saved(), 1);
    }
}

#[test]
fn continuation_can_ask_its_own_shard_although_its_caller_has_gone() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    let member = member(&mut fixture, 1, &database);
    let reply = client(&mut fixture).get("key").ask(&Later::Relay(3 * SECOND, "other".to_owned()));
    assert_eq!(fixture.sim.wait(SECOND, reply), None);
    assert_eq!(stop(&mut fixture, &member, true, 5 * SECOND), Some(true));
    assert_eq!(database.count("key"), Some(1));
}

#[test]
fn key_is_not_idle_while_a_caller_waits_for_its_deferred_reply() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    let builder = fixture.builder();
    let member = member_with::<false>(&mut fixture, builder, &database, SECOND, |builder| builder);
    let mut poll = member.counters.get("key").ask(&Later::Poll).boxed_local();
    assert_eq!(fixture.sim.wait(20 * SECOND, &mut poll), None);
    assert_eq!(database.saved(), 0);
    drop(poll);
    fixture.sim.run_for(3 * SECOND);
    assert_eq!(database.saved(), 1);
}

/// Returns the only member. It has a counter "key" and a singleton "leader", whose counts are 1.
fn member_with_singleton(fixture: &mut Fixture<'_>, database: &Arc<Database>) -> Member {
    let (id, cluster) = fixture.prepare(fixture.builder());
    let counters = cluster.keyed("counters", HOUR, Counter::<false>::factory(database)).unwrap();
    let leader = cluster.singleton("leader", Counter::<false>::factory(database)).unwrap();
    fixture.wait(cluster.join()).unwrap();
    for pid in [counters.get("key"), leader] {
        assert_eq!(fixture.wait(pid.ask(&ADD)), Ok(1));
    }
    Member { id, cluster, counters }
}

#[test]
fn lapse_admits_nothing_and_stops_only_the_singleton() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(Duration::ZERO);
    let member = member_with_singleton(&mut fixture, &database);
    let tokens = database.rows.lock().tokens.clone();
    fixture.sim.partition(member.id, fixture.store_node);
    // The lease lapses a quarter of the TTL before it expires.
    while database.count("leader").is_none() {
        assert!(fixture.sim.elapsed() < 2 * TTL, "the singleton has not stopped");
        fixture.sim.run_for(TTL / 100);
    }
    let refused = fixture.wait(member.counters.get("key").with_timeout(TTL / 100).ask(&ADD)).unwrap_err();
    assert!(!refused.handler_may_have_run(), "{refused}");

    fixture.sim.heal();
    fixture.sim.run_for(2 * TTL);
    assert!(database.rows.lock().tokens["leader"] > tokens["leader"]);
    assert_eq!(fixture.wait(member.counters.get("key").ask(&ADD)), Ok(2));
    assert_eq!(database.rows.lock().tokens["key"], tokens["key"]);
    assert_eq!(database.count("key"), None);
}

#[test]
fn lost_lease_lets_a_handler_finish_and_runs_the_stop_hooks_before_the_next_actor() {
    let mut sim = Simulation::new(0);
    let mut fixture = Fixture::new(&mut sim);
    let database = Database::new(SECOND);
    let member = member_with_singleton(&mut fixture, &database);
    let counter = member.counters.get("key").with_timeout(LIMIT);
    assert_eq!(fixture.sim.wait(SECOND, counter.ask(&Work(10 * TTL))), None);
    fixture.sim.partition(member.id, fixture.store_node);
    fixture.sim.run_for(3 * TTL);
    fixture.sim.heal();
    assert_eq!(fixture.wait(counter.ask(&ADD)), Ok(3));
    assert_eq!(database.count("key"), Some(2));
    assert_eq!(fixture.wait(member.cluster.keys("leader").get("leader").ask(&ADD)), Ok(2));
}

async fn leave_with_active_keys(count: u32) {
    let node = Node::builder().local_only().start().await.unwrap();
    let database = Database::new(Duration::ZERO);
    let cluster = Cluster::builder().store(MemoryStore::new()).spawn(&node).unwrap();
    let counters = cluster.keyed("counters", HOUR, Counter::<false>::factory(&database)).unwrap();
    cluster.join().await.unwrap();
    let began = Instant::now();
    let asks = stream::iter(keys(count)).map(|key| counters.get(key).ask(&ADD)).buffer_unordered(256);
    assert!(asks.all(async |reply| reply == Ok(1)).await);
    let started = Instant::now();
    cluster.leave().await.unwrap();
    println!("{count} keys started in {:?}, and left in {:?}", started - began, started.elapsed());
    assert_eq!(database.saved(), count as usize);
    assert_eq!(database.rows.lock().actors.now, 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn leave_with_a_thousand_keys_is_clean() {
    leave_with_active_keys(1000).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn leave_with_a_hundred_thousand_keys_is_clean() {
    for count in [25_000, 100_000] {
        leave_with_active_keys(count).await;
    }
}
