//! Keyed actors and pools, whose workers stop, fail and restart at random moments.

use std::collections::BTreeMap;
use std::sync::Arc;

use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{Backoff, Shutdown};
use libprocess::{Address, Context, Failure, Node, Process};
use libprocess_test::{Simulation, check, sweep};
use parking_lot::Mutex;

use crate::support::{ms, secs};

const KEYS: u64 = 3;
const MESSAGES: u64 = 120;

/// What the actors of one key have done.
#[derive(Default)]
struct History {
    is_loaded: bool,
    instances: u64,
    is_unsaved: bool,
    /// The instances that have started, and have exited without completing their stop.
    losses: u64,
    handled: Vec<u64>,
}

type Store = Arc<Mutex<BTreeMap<u64, History>>>;

/// Takes time to start and to stop. Every fourth start fails.
struct Entity {
    key: u64,
    store: Store,
}

impl Process for Entity {
    fn initialize(&mut self, _: &mut Context<Self>) {
        let mut store = self.store.lock();
        let history = store.entry(self.key).or_default();
        assert!(!history.is_loaded, "key {} has two actors", self.key);
        history.is_loaded = true;
        history.instances += 1;
    }

    async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        cx.node().clock().sleep(ms(1)).await?;
        let mut store = self.store.lock();
        let history = store.entry(self.key).or_default();
        if history.instances.is_multiple_of(4) {
            return Err("cannot load".into());
        }
        history.is_unsaved = true;
        Ok(())
    }

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        cx.node().clock().sleep(ms(2)).await?;
        self.store.lock().entry(self.key).or_default().is_unsaved = false;
        Ok(())
    }

    fn finalize(&mut self, _: &mut Context<Self>) {
        let mut store = self.store.lock();
        let history = store.entry(self.key).or_default();
        history.is_loaded = false;
        history.losses += u64::from(std::mem::take(&mut history.is_unsaved));
    }
}

impl Entity {
    fn record(&self, number: u64) {
        self.store.lock().entry(self.key).or_default().handled.push(number);
    }
}

/// Sends a message that records `number` and then does something random, after a random delay. All times are whole
/// milliseconds, so that messages arrive at the very instant of a stop and the scheduler decides their order.
fn send(sim: &mut Simulation, node: &Node, to: impl Address<Entity> + Send + 'static, number: u64) {
    let action = sim.random_range(0..8);
    let handler = async move |entity: &mut Entity, cx: &mut Context<Entity>| {
        entity.record(number);
        match action {
            0 => cx.terminate(),
            1 => cx.fail("on purpose"),
            2 => cx.pid().shutdown(),
            3 => drop(cx.spawn_timer(ms(1), |_, cx| cx.fail("on purpose"))),
            4 => cx.node().clock().sleep(ms(4)).await.unwrap(),
            _ => {}
        }
    };
    let delay = node.clock().sleep(ms(sim.random_range(0..4)));
    let sent = node.run(async move {
        delay.await.unwrap();
        to.send_async(handler).await
    });
    assert_eq!(sim.wait(secs(1), sent), Some(Ok(Ok(()))));
}

/// Checks that the shutdown reports success exactly if no actor fails meanwhile.
fn shut_down(sim: &mut Simulation, node: &Node, store: &Store) {
    let store = Arc::clone(store);
    let losses = move || store.lock().values().map(|history| history.losses).sum::<u64>();
    let shutdown = node.shutdown_gracefully(secs(30));
    let outcome = node.run(async move {
        let before = losses();
        (shutdown.await, losses() == before)
    });
    let (is_clean, is_all_saved) = sim.wait(secs(60), outcome).unwrap().unwrap();
    assert_eq!(is_clean, is_all_saved);
}

fn start_node(sim: &mut Simulation) -> Node {
    let id = sim.node("node", |_| ());
    sim.get(id).unwrap().clone()
}

fn each_key_handles_its_messages_once_and_in_order(sim: &mut Simulation) {
    let (node, store) = (start_node(sim), Store::default());
    let shared = Arc::clone(&store);
    let keyed = Keyed::builder(ms(3), move |key: &u64| Entity { key: *key, store: Arc::clone(&shared) });
    let keyed =
        keyed.backoff(Backoff::exponential(ms(1), ms(4))).shutdown(Shutdown::Within(secs(1))).spawn(&node);
    let mut sent = BTreeMap::<u64, Vec<u64>>::new();
    for number in 0..MESSAGES {
        let key = sim.random_range(0..KEYS);
        sent.entry(key).or_default().push(number);
        send(sim, &node, keyed.get(key), number);
    }
    if sim.chance(0.5) {
        assert!(sim.run_until(secs(5), || keyed.active() == 0), "idle actors stop");
    }
    shut_down(sim, &node, &store);
    for (key, history) in store.lock().iter() {
        assert_eq!(history.handled, sent[key], "key {key}");
        assert!(history.instances > 1 && !history.is_loaded, "key {key}");
    }
}

fn pool_handles_each_message_once(sim: &mut Simulation) {
    let (node, store) = (start_node(sim), Store::default());
    let (shared, workers) = (Arc::clone(&store), Mutex::new(0..));
    let create = move || Entity { key: workers.lock().next().unwrap(), store: Arc::clone(&shared) };
    let pool = Pool::builder(3, create).spawn(&node);
    for number in 0..MESSAGES {
        send(sim, &node, pool.clone(), number);
    }
    shut_down(sim, &node, &store);
    let mut handled: Vec<_> = store.lock().values().flat_map(|history| history.handled.clone()).collect();
    handled.sort_unstable();
    assert_eq!(handled, Vec::from_iter(0..MESSAGES));
}

#[test]
fn keyed_actors_lose_no_message_and_never_overlap() {
    check(0..100, each_key_handles_its_messages_once_and_in_order);
}

#[test]
fn pool_loses_no_message() {
    check(0..100, pool_handles_each_message_once);
}

#[test]
#[ignore = "10,000 seeds; see CONTRIBUTING.md"]
fn keyed_actors_and_pools_lose_no_message_for_many_seeds() {
    sweep(0..10_000, each_key_handles_its_messages_once_and_in_order);
    sweep(0..10_000, pool_handles_each_message_once);
}

#[test]
fn keyed_actors_replay_from_their_seed() {
    let digest = || {
        let mut sim = Simulation::new(7);
        each_key_handles_its_messages_once_and_in_order(&mut sim);
        sim.trace().digest()
    };
    assert_eq!(digest(), digest());
}
