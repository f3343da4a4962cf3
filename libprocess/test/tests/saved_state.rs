//! Keyed actors that save to a slow store, through restarts, idle stops, evictions and a shutdown.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Context, Failure, Node, Process};
use libprocess_test::{Simulation, check, sweep};
use parking_lot::Mutex;

use crate::support::{ms, secs};

const KEYS: u64 = 12;
const ACTIVE_MAX: usize = 5;
const STEPS: u64 = 150;

#[derive(Default)]
struct World {
    saved: BTreeMap<u64, BTreeSet<u64>>,
    /// The writes whose handlers have run, and that no hook has reported as lost.
    acknowledged: BTreeMap<u64, BTreeSet<u64>>,
    loaded: BTreeSet<u64>,
    save_time: Duration,
    is_store_down: bool,
    unclean_exits: usize,
    /// Actors that a shutdown timeout has terminated in `on_start`. They have no state to lose.
    cut_off_starts: usize,
}

type Shared = Arc<Mutex<World>>;

struct Connection;

impl Process for Connection {}

struct Cart {
    key: u64,
    has_started: bool,
    writes: BTreeSet<u64>,
    world: Shared,
    store: Pool<Connection>,
}

impl Process for Cart {
    fn initialize(&mut self, _: &mut Context<Self>) {
        let mut world = self.world.lock();
        assert!(world.loaded.insert(self.key), "key {} has two actors", self.key);
        assert!(world.loaded.len() <= ACTIVE_MAX, "{:?}", world.loaded);
    }

    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.store.ask(|_, _| ()).await?;
        self.writes = self.world.lock().saved.get(&self.key).cloned().unwrap_or_default();
        self.has_started = true;
        Ok(())
    }

    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        let time = self.world.lock().save_time;
        self.store.ask_async(async move |_, cx| cx.node().clock().sleep(time).await).await??;
        let mut world = self.world.lock();
        if world.is_store_down {
            return Err("the store is down".into());
        }
        world.saved.insert(self.key, std::mem::take(&mut self.writes));
        Ok(())
    }

    fn finalize(&mut self, _: &mut Context<Self>) {
        let mut world = self.world.lock();
        world.loaded.remove(&self.key);
        world.cut_off_starts += usize::from(!self.has_started);
    }
}

/// Returns the carts, and a function that makes their supervisor restart them.
fn start(node: &Node, world: &Shared) -> (Keyed<u64, Cart>, impl Fn() + use<>) {
    let (store, store_child) = Pool::builder(1, || Connection).supervised(node, "store");
    let (shared, reported) = (Arc::clone(world), Arc::clone(world));
    let create = move |key: &u64| Cart {
        key: *key,
        has_started: false,
        writes: BTreeSet::new(),
        world: Arc::clone(&shared),
        store: store.clone(),
    };
    let builder = Keyed::builder(secs(3), create).max_active(ACTIVE_MAX).on_unclean_exit(move |key, _| {
        let mut world = reported.lock();
        let saved = world.saved.get(key).cloned().unwrap_or_default();
        world.acknowledged.insert(*key, saved);
        world.unclean_exits += 1;
    });
    let (carts, carts_child) = builder.supervised(node, "carts");
    let cache = ChildSpec::new("cache", || Connection);
    let to_cache = cache.handle();
    let supervisor = Supervisor::new(Strategy::RestForOne).intensity(usize::MAX, secs(1));
    node.spawn(supervisor.child(store_child).child(cache).child(carts_child));
    (carts, move || _ = to_cache.tell(|_, cx| cx.fail("on purpose")))
}

fn no_write_is_lost_unreported(sim: &mut Simulation) {
    let id = sim.node("node", |_| ());
    let (node, world) = (sim.get(id).unwrap().clone(), Shared::default());
    let (carts, restart) = start(&node, &world);
    let has_faults = sim.chance(0.5);
    let mut replies = Vec::new();
    for number in 0..STEPS {
        let key = sim.random_range(0..KEYS);
        match sim.random_range(0..30) {
            0 => restart(),
            1 => drop(carts.stop(&key)),
            2 => sim.run_for(secs(4)),
            // Five such saves together take longer than the shutdown timeout.
            3 => world.lock().save_time = ms(sim.random_range(0..2000)),
            4 if has_faults => world.lock().is_store_down = sim.chance(0.4),
            5 if has_faults => assert!(carts.get(key).tell(|_, cx| cx.fail("on purpose"))),
            _ => replies.push(node.run(carts.get(key).ask(move |cart, _| {
                cart.writes.insert(number);
                cart.world.lock().acknowledged.entry(key).or_default().insert(number);
            }))),
        }
        let pause = ms(100) * sim.random_range(0..3) as u32;
        sim.run_for(pause);
    }
    let failed_before = world.lock().unclean_exits;
    let is_clean = sim.wait(secs(3600), node.run(node.shutdown_gracefully(secs(1800)))).unwrap().unwrap();
    for reply in replies {
        assert_eq!(sim.wait(secs(1), reply), Some(Ok(Ok(()))));
    }
    let mut world = world.lock();
    world.acknowledged.retain(|_, writes| !writes.is_empty());
    world.saved.retain(|_, writes| !writes.is_empty());
    assert_eq!(world.acknowledged, world.saved);
    assert_eq!(is_clean, world.unclean_exits == failed_before);
    assert!(
        has_faults || world.unclean_exits + world.cut_off_starts == 0,
        "a healthy store has lost a save or a load"
    );
}

#[test]
fn keyed_actors_lose_no_write_unreported() {
    check(0..50, no_write_is_lost_unreported);
}

#[test]
fn start_that_is_cut_off_behind_failing_saves_loses_nothing() {
    check(9744..9745, no_write_is_lost_unreported);
}

#[test]
#[ignore = "10,000 seeds; see CONTRIBUTING.md"]
fn keyed_actors_lose_no_write_unreported_for_many_seeds() {
    sweep(0..10_000, no_write_is_lost_unreported);
}
