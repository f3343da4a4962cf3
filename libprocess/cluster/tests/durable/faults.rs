//! Writes, reminders and watchers under crashes, pauses, partitions, joins, leaves and outages of both stores.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use futures::StreamExt;
use libprocess_test::{Boot, Skew, check, sweep};
use parking_lot::Mutex;

use super::*;

const KEYS: u64 = 4;
const DELAY_MAX_MILLIS: u64 = 8000;

#[derive(Default)]
struct World {
    is_writing: bool,
    last_item: u64,
    acknowledged: BTreeSet<u64>,
    not_run: BTreeSet<u64>,
    /// The items that were sent with a reminder.
    reminded: BTreeSet<u64>,
    clusters: BTreeMap<usize, Cluster>,
    /// The states that watchers have seen, by key and revision.
    seen: BTreeMap<(u64, u64), Entries>,
    /// The latest state of each watcher, by node and key.
    latest: BTreeMap<(usize, u64), Entries>,
}

type SharedWorld = Arc<Mutex<World>>;

async fn write(world: &SharedWorld, journal: TypedPid<Journal>, delay: Option<Duration>) {
    let item = {
        let mut world = world.lock();
        world.last_item += 1;
        let item = world.last_item;
        world.reminded.extend(delay.map(|_| item));
        item
    };
    let journal = journal.with_timeout(TTL);
    let outcome = match delay {
        Some(delay) => journal.ask(&Remind { item, delay }).await,
        None => journal.ask(&Append(item)).await.map(drop),
    };
    match outcome {
        Ok(()) => _ = world.lock().acknowledged.insert(item),
        Err(error) if !error.handler_may_have_run() => _ = world.lock().not_run.insert(item),
        Err(_) => {}
    }
}

async fn watch(world: SharedWorld, index: usize, key: u64, journal: TypedPid<Journal>) {
    let mut updates = journal.watch();
    let mut previous = None;
    let mut may_repeat = false;
    while let Some(update) = updates.next().await {
        let Ok(update) = update else {
            may_repeat = true;
            continue;
        };
        let is_repeated = std::mem::take(&mut may_repeat) && previous == Some(update.revision);
        if let Some(previous) = previous.replace(update.revision).filter(|_| !is_repeated) {
            assert_eq!(update.revision, previous + update.missed + 1, "a gap was not reported");
        }
        let mut world = world.lock();
        let first = world.seen.entry((key, update.revision)).or_insert_with(|| update.state.clone());
        assert_eq!(*first, update.state, "one revision has two states");
        world.latest.insert((index, key), update.state);
    }
}

/// Joins, however often that takes, and then watches a key and writes to all.
async fn run_member(index: usize, boot: Boot, stores: Stores, world: SharedWorld) {
    let journals = loop {
        let cluster = stores.builder().spawn(&boot.node).unwrap();
        let journals = cluster.register(TTL, |_| Journal::default()).unwrap();
        if cluster.join().await.is_ok() {
            world.lock().clusters.insert(index, cluster);
            break journals;
        }
    };
    let watched = index as u64 % KEYS;
    boot.node.run(watch(Arc::clone(&world), index, watched, journals.get(watched.to_string())));
    let mut random = boot.seed;
    while world.lock().is_writing {
        random = random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        let delay = (random >> 62 == 0).then(|| Duration::from_millis((random >> 20) % DELAY_MAX_MILLIS));
        write(&world, journals.get(((random >> 33) % KEYS).to_string()), delay).await;
        boot.node.clock().sleep(Duration::from_millis(20 + (random >> 40) % 700)).await.unwrap();
    }
}

fn inject_fault(sim: &mut Simulation, members: &[NodeId], stores: &Stores, world: &SharedWorld) {
    let member = sim.pick(members).unwrap();
    let victim = sim.pick(&[member, member, stores.lease_node, stores.state_node]).unwrap();
    // Some outages outlast the repeats of a save.
    let length_max = if sim.chance(0.1) { 15 * TTL } else { 3 * TTL };
    let length = sim.random_duration(Duration::ZERO..length_max);
    match sim.random_range(0..9) {
        0 | 1 => {
            sim.crash(victim);
            sim.after(length, move |sim| sim.start(victim));
        }
        2 => {
            sim.pause(victim);
            sim.after(length, move |sim| sim.resume(victim));
        }
        3 => {
            sim.isolate(victim);
            sim.after(length, Simulation::heal);
        }
        4 => {
            let other = sim.pick(members).unwrap();
            let (from, to) = if sim.chance(0.5) { (other, victim) } else { (victim, other) };
            sim.cut(from, to);
            sim.after(length, move |sim| sim.heal_between(from, to));
        }
        5 => stores.leases.expire_leases(),
        6 => {
            let states = stores.states.clone();
            states.refuse_writes(true);
            sim.after(length, move |_| states.refuse_writes(false));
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

fn run(sim: &mut Simulation) {
    let stores = Stores::new(sim);
    let world = Arc::new(Mutex::new(World { is_writing: true, ..World::default() }));
    let add_member = |index| {
        let stores = stores.clone();
        let world = Arc::clone(&world);
        let member = sim.add(&format!("member-{index}"), move |boot| {
            world.lock().latest.retain(|(node, _), _| *node != index);
            boot.node.run(run_member(index, boot.clone(), stores.clone(), Arc::clone(&world)));
        });
        let drift_ppm = sim.random_range(0..100_000) as i32 - 50_000;
        sim.set_skew(member, Skew { ahead_nanos: 0, drift_ppm });
        member
    };
    let members: Vec<_> = (2..5).map(add_member).collect();
    members[..2].iter().for_each(|member| sim.start(*member));
    for _ in 0..8 {
        let wait = sim.random_duration(Duration::ZERO..TTL);
        sim.run_for(wait);
        inject_fault(sim, &members, &stores, &world);
    }
    sim.run_for(2 * TTL);
    world.lock().is_writing = false;
    // The faults end, connection attempts time out, and starts that have failed are repeated.
    sim.run_for(35 * TTL);
    let journals = world.lock().clusters[&members[0].index()].kind::<Journal>();
    let stored = read_rows(&stores);
    verify(&stored, &world.lock());
    for key in 0..KEYS {
        let count = wait(sim, journals.get(key.to_string()).ask(&Append(0)));
        assert_eq!(count, Ok(stored[key as usize].items.len() + 1), "no recovery");
    }
    world.lock().clusters.clear();
}

/// Reads the store itself, because an ask would start the keys.
fn read_rows(stores: &Stores) -> Vec<Entries> {
    let stored = |key: u64| {
        let record = stores.states.record("journals", &key.to_string())?;
        Some(serde_json::from_slice(record.rsplit(|byte| *byte == b'\n').next()?).unwrap())
    };
    (0..KEYS).map(|key| stored(key).unwrap_or_default()).collect()
}

fn verify(journals: &[Entries], world: &World) {
    let items: Vec<_> = journals.iter().flat_map(|journal| journal.items.iter().copied()).collect();
    let unique = BTreeSet::from_iter(items.iter().copied());
    assert_eq!(items.len(), unique.len(), "a request ran twice");
    assert!(unique.is_superset(&world.acknowledged), "an acknowledged write was lost");
    assert!(unique.is_disjoint(&world.not_run), "a request ran although its error denies that");
    let mut rung: Vec<_> =
        journals.iter().flat_map(|journal| journal.rung.iter().map(|(item, _)| *item)).collect();
    rung.sort_unstable();
    assert_eq!(rung, Vec::from_iter(&unique & &world.reminded), "a reminder is not saved with its state");
    for ((key, _), state) in &world.seen {
        assert!(journals[*key as usize].items.starts_with(&state.items), "a watcher saw an unsaved state");
    }
    assert!(world.latest.len() >= 2, "a watcher has seen nothing");
    for ((_, key), state) in &world.latest {
        assert_eq!(*state, journals[*key as usize], "a watcher lacks the latest state");
    }
}

#[test]
fn no_acknowledged_write_or_due_reminder_is_lost() {
    check(0..8, run);
}

#[test]
#[ignore = "takes minutes"]
fn the_same_holds_for_ten_thousand_seeds() {
    sweep(0..10_000, run);
}

#[test]
fn seed_replays_exactly() {
    let trace = || {
        let mut sim = Simulation::new(7);
        run(&mut sim);
        sim.trace()
    };
    assert!(trace() == trace());
}
