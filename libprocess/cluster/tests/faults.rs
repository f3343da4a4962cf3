//! A bank in a simulation with crashes, pauses, partitions, joins, and a lease store that is down, full or restored.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use libprocess::Upid;
use libprocess::prelude::*;
use libprocess::remote::{Json, RemotePid, Request};
use libprocess_cluster::store::{SimulatedStore, Snapshot};
use libprocess_cluster::{Activation, Cluster, FencingToken};
use libprocess_test::{Boot, NodeId, Simulation, Skew, check, find, sweep};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

const TTL: Duration = Duration::from_secs(2);
const ACCOUNTS: u64 = 6;

/// An account belongs to the kind at its number's remainder.
const KINDS: [&str; 2] = ["checking", "savings"];
/// The index of the first member's node.
const FIRST_MEMBER: usize = 2;
/// The first member has all kinds, because only it is certain to run in the end.
const KINDS_OF_MEMBERS: [&[&str]; 4] = [&KINDS, &["checking"], &KINDS, &["savings"]];

/// Loads an account, or saves its deposits.
#[derive(Serialize, Deserialize)]
struct Access {
    key: String,
    token: FencingToken,
    /// Identifies the actor without its token.
    actor: u64,
    deposits: Option<Vec<u64>>,
}

impl Request for Access {
    const NAME: &'static str = "test.Access";
    type Reply = Option<Vec<u64>>;
    type Codec = Json;
}

#[derive(Serialize, Deserialize)]
struct Deposit(u64);

impl Request for Deposit {
    const NAME: &'static str = "test.Deposit";
    type Reply = bool;
    type Codec = Json;
}

#[derive(Default)]
struct Row {
    token: FencingToken,
    loaded_by: u64,
    deposits: Vec<u64>,
}

#[derive(Default)]
struct World {
    has_fencing: bool,
    rows: BTreeMap<String, Row>,
    numbers: u64,
    acknowledged: BTreeSet<u64>,
    not_run: BTreeSet<u64>,
    clusters: BTreeMap<usize, Cluster>,
    /// Of the lease store. The first is that of an empty one.
    snapshots: Vec<Snapshot>,
}

type SharedWorld = Arc<Mutex<World>>;

impl World {
    fn number(&mut self) -> u64 {
        self.numbers += 1;
        self.numbers
    }

    fn access(&mut self, Access { key, token, actor, deposits }: Access) -> Option<Vec<u64>> {
        let row = self.rows.entry(key).or_default();
        if self.has_fencing && token < row.token {
            return None;
        }
        row.token = token;
        match deposits {
            None => row.loaded_by = actor,
            Some(deposits) => {
                assert_eq!(row.loaded_by, actor, "a stale owner's write was accepted");
                row.deposits = deposits;
            }
        }
        Some(row.deposits.clone())
    }
}

struct Database(SharedWorld);

impl Process for Database {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|database, _cx, access: Access| database.0.lock().access(access));
    }
}

struct Account {
    key: String,
    token: FencingToken,
    actor: u64,
    database: RemotePid,
    deposits: Vec<u64>,
}

impl Account {
    async fn access(&mut self, deposits: Option<Vec<u64>>) -> Result<(), Failure> {
        let access = Access { key: self.key.clone(), token: self.token, actor: self.actor, deposits };
        self.deposits = self.database.ask(&access).await?.ok_or("fenced")?;
        Ok(())
    }

    async fn deposit(&mut self, cx: &mut Context<Self>, Deposit(id): Deposit) -> bool {
        let is_saved = self.access(Some([&self.deposits[..], &[id]].concat())).await.is_ok();
        if !is_saved {
            cx.terminate();
        }
        is_saved
    }
}

impl Process for Account {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(Self::deposit);
    }

    async fn on_start(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        self.access(None).await
    }
}

async fn deposit(world: &SharedWorld, cluster: &Cluster, account: u64, timeout: Duration) -> bool {
    let id = world.lock().number();
    let accounts = cluster.keys(KINDS[account as usize % KINDS.len()]);
    let outcome = accounts.get(account.to_string()).with_timeout(timeout).ask(&Deposit(id)).await;
    match &outcome {
        Ok(true) => world.lock().acknowledged.insert(id),
        Err(error) if !error.handler_may_have_run() => world.lock().not_run.insert(id),
        Ok(false) | Err(_) => false,
    };
    outcome == Ok(true)
}

/// Joins, however often that takes, and deposits until the node is gone.
async fn run_member(index: usize, boot: Boot, store: SimulatedStore, database: Upid, world: SharedWorld) {
    let database = RemotePid::new(&boot.node, database).with_timeout(5 * TTL).run_to_completion();
    let cluster = loop {
        let cluster =
            Cluster::builder().store(store.clone()).shards(4).lease_ttl(TTL).spawn(&boot.node).unwrap();
        for kind in KINDS_OF_MEMBERS[index - FIRST_MEMBER] {
            let (numbers, database) = (Arc::clone(&world), database.clone());
            let create = move |activation: Activation| Account {
                key: activation.key().to_owned(),
                token: activation.token(),
                actor: numbers.lock().number(),
                database: database.clone(),
                deposits: Vec::new(),
            };
            cluster.keyed(kind, TTL, create).unwrap();
        }
        if cluster.join().await.is_ok() {
            world.lock().clusters.insert(index, cluster.clone());
            break cluster;
        }
        boot.node.clock().sleep(TTL / 4).await.unwrap();
    };
    let mut random = boot.seed;
    loop {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        deposit(&world, &cluster, (random >> 33) % ACCOUNTS, TTL).await;
        boot.node.clock().sleep(Duration::from_millis(20 + (random >> 40) % 500)).await.unwrap();
    }
}

fn inject_fault(
    sim: &mut Simulation,
    members: &[NodeId],
    servers: [NodeId; 2],
    store: &SimulatedStore,
    world: &SharedWorld,
) {
    let [store_node, database] = servers;
    let (member, other) = (sim.pick(members).unwrap(), sim.pick(members).unwrap());
    let length = sim.random_duration(Duration::ZERO..3 * TTL);
    let victim = if sim.chance(0.25) { store_node } else { member };
    world.lock().snapshots.push(store.snapshot());
    match sim.random_range(0..9) {
        0 => {
            sim.crash(victim);
            sim.after(length, move |sim| sim.start(victim));
        }
        1 => {
            sim.pause(victim);
            sim.after(length, move |sim| sim.resume(victim));
        }
        2 => {
            sim.isolate(victim);
            sim.after(length, Simulation::heal);
        }
        3 | 4 => {
            let other = sim.pick(&[other, store_node, database]).unwrap();
            sim.cut(member, other);
            sim.after(length, move |sim| sim.heal_between(member, other));
        }
        5 if sim.chance(0.3) => store.expire_leases(),
        6 => {
            let snapshots = &world.lock().snapshots;
            store.restore(&snapshots[sim.random_range(0..snapshots.len() as u64) as usize]);
        }
        7 => {
            let store = store.clone();
            store.refuse_writes(true);
            sim.after(length, move |_| store.refuse_writes(false));
        }
        _ if !sim.is_up(member) => sim.start(member),
        _ => {
            let leaving = world.lock().clusters.remove(&member.index());
            if let Some((node, cluster)) = sim.get(member).zip(leaving) {
                node.run(async move { cluster.leave().await });
                sim.after(length, move |sim| sim.restart(member));
            }
        }
    }
}

fn run_bank(sim: &mut Simulation, has_fencing: bool) {
    let store = SimulatedStore::new();
    let world = World { has_fencing, snapshots: vec![store.snapshot()], ..World::default() };
    let world = Arc::new(Mutex::new(world));
    let (served, rows) = (store.clone(), Arc::clone(&world));
    let store_node = sim.node("store", move |boot| served.serve(&boot.node));
    let database =
        sim.node("database", move |boot| drop(boot.node.spawn_as("database", Database(Arc::clone(&rows)))));
    let mut members = Vec::new();
    for index in FIRST_MEMBER..FIRST_MEMBER + KINDS_OF_MEMBERS.len() {
        let (store, world, pid) =
            (store.clone(), Arc::clone(&world), Upid::new("database", sim.address(database)));
        let member = sim.add(&format!("member-{index}"), move |boot| {
            boot.node.run(run_member(index, boot.clone(), store.clone(), pid.clone(), Arc::clone(&world)));
        });
        let drift_ppm = sim.random_range(0..200_000) as i32 - 100_000;
        sim.set_skew(member, Skew { ahead_nanos: 0, drift_ppm });
        members.push(member);
    }
    members[..2].iter().for_each(|member| sim.start(*member));
    for _ in 0..10 {
        let wait = sim.random_duration(Duration::ZERO..TTL);
        sim.run_for(wait);
        inject_fault(sim, &members, [store_node, database], &store, &world);
    }
    sim.run_for(3 * TTL);
    sim.start(members[0]);
    // A connection attempt that began during a partition can take a while.
    sim.run_for(3 * TTL);
    let cluster = world.lock().clusters[&members[0].index()].clone();
    for account in 0..ACCOUNTS {
        assert_eq!(
            sim.wait(20 * TTL, deposit(&world, &cluster, account, 10 * TTL)),
            Some(true),
            "no recovery"
        );
    }
    let mut world = world.lock();
    let stored: Vec<_> = world.rows.values().flat_map(|row| row.deposits.iter().copied()).collect();
    let unique = BTreeSet::from_iter(stored.iter().copied());
    assert_eq!(stored.len(), unique.len(), "a request ran twice");
    assert!(unique.is_superset(&world.acknowledged), "an acknowledged write was lost");
    assert!(unique.is_disjoint(&world.not_run), "a request ran although its error denies that");
    world.clusters.clear();
}

#[test]
fn no_acknowledged_write_is_lost_and_no_stale_write_is_accepted() {
    check(0..60, |sim| run_bank(sim, true));
}

#[test]
#[ignore = "takes minutes"]
fn the_same_holds_for_ten_thousand_seeds() {
    sweep(0..10_000, |sim| run_bank(sim, true));
}

#[test]
fn without_fencing_a_stale_write_is_accepted() {
    let finding = find(40..340, |sim| run_bank(sim, false)).expect("no seed needs fencing");
    assert!(finding.message().contains("a stale owner's write"), "{}", finding.message());
}

#[test]
fn seed_replays_exactly() {
    let trace = || {
        let mut sim = Simulation::new(7);
        run_bank(&mut sim, true);
        sim.trace()
    };
    assert!(trace() == trace());
}
