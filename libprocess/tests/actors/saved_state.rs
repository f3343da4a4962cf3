//! Keyed actors that load and save state: many stops at once, eviction, and what a failed save reports.

use std::collections::BTreeMap;

use libprocess::keyed::{Keyed, KeyedBuilder};
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Shutdown, Strategy, Supervisor};
use libprocess::{Address, Recipient, Topic};

use super::*;

const MINUTE: Duration = Duration::from_secs(60);
const SAVE_TIME: Duration = Duration::from_millis(20);
/// The keys whose save fails, and never ends.
const FAILING: u32 = u32::MAX;
const HANGING: u32 = u32::MAX - 1;

type Rows = Arc<Mutex<BTreeMap<u32, u32>>>;

struct Counter {
    key: u32,
    value: u32,
    rows: Rows,
    connections: Pool<Table>,
}

impl Process for Counter {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.value = self.rows.lock().unwrap().get(&self.key).copied().unwrap_or(0);
        Ok(())
    }

    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        match self.key {
            FAILING => return Err("cannot save".into()),
            HANGING => std::future::pending().await,
            _ => {}
        }
        let save = async |_: &mut Table, cx: &mut Context<Table>| cx.node().clock().sleep(SAVE_TIME).await;
        self.connections.ask_async_timeout(MINUTE / 2, save).await??;
        self.rows.lock().unwrap().insert(self.key, self.value);
        Ok(())
    }
}

/// All keys save through one connection.
fn counters(node: &Node) -> (KeyedBuilder<u32, Counter>, Rows) {
    let (rows, connections) = (Rows::default(), Pool::builder(1, Table::default).spawn(node));
    let shared = Arc::clone(&rows);
    let create = move |key: &u32| Counter {
        key: *key,
        value: 0,
        rows: Arc::clone(&shared),
        connections: connections.clone(),
    };
    (Keyed::builder(MINUTE, create), rows)
}

fn add(keyed: &Keyed<u32, Counter>, key: u32) {
    assert!(keyed.get(key).tell(|counter, _| counter.value += 1));
}

async fn with_tokio_time() -> Node {
    Node::builder().local_only().tokio_time().start().await.unwrap()
}

#[tokio::test(start_paused = true)]
async fn no_save_is_lost_however_many_keys_stop_at_once() {
    const KEYS: u32 = 2000;
    for cause in ["idle", "stop", "shutdown", "node"] {
        let node = with_tokio_time().await;
        let (builder, rows) = counters(&node);
        let keyed = builder.spawn(&node);
        (0..KEYS).for_each(|key| add(&keyed, key));
        match cause {
            "idle" => tokio::time::sleep(2 * MINUTE).await,
            "stop" => drop(libprocess::collect((0..KEYS).map(|key| keyed.stop(&key))).await.unwrap()),
            "shutdown" => keyed.shutdown().await.unwrap(),
            _ => assert!(node.shutdown_gracefully(2 * MINUTE).await),
        }
        assert_eq!(rows.lock().unwrap().values().sum::<u32>(), KEYS, "{cause}");
    }
}

#[tokio::test(start_paused = true)]
async fn saves_that_take_turns_at_a_store_all_complete() {
    struct Row(Arc<tokio::sync::Mutex<u32>>);
    impl Process for Row {
        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            for _ in 0..5 {
                let mut round_trips = self.0.lock().await;
                tokio::time::sleep(SAVE_TIME).await;
                *round_trips += 1;
            }
            Ok(())
        }
    }
    for is_shut_down in [false, true] {
        let (node, store) = (with_tokio_time().await, Arc::new(tokio::sync::Mutex::new(0)));
        let shared = Arc::clone(&store);
        let keyed = Keyed::builder(MINUTE, move |_: &u32| Row(Arc::clone(&shared))).spawn(&node);
        assert!((0..600).all(|key| keyed.get(key).tell(|_, _| ())));
        if is_shut_down {
            keyed.shutdown().await.unwrap();
        } else {
            tokio::time::sleep(3 * MINUTE).await;
        }
        assert_eq!(*store.lock().await, 3000);
    }
}

#[tokio::test(start_paused = true)]
async fn handler_that_fails_before_the_save_fails_the_stop() {
    for cause in ["stop", "shutdown", "node"] {
        let node = with_tokio_time().await;
        let keyed = counters(&node).0.on_unclean_exit(|_, _| ()).spawn(&node);
        add(&keyed, 1);
        keyed.get(1).tell(|_, cx| cx.fail("on purpose"));
        let is_success = match cause {
            "stop" => keyed.stop(&1).await.is_ok(),
            "shutdown" => keyed.shutdown().await.is_ok(),
            _ => node.shutdown_gracefully(MINUTE).await,
        };
        assert!(!is_success, "{cause}");
    }
}

#[tokio::test(start_paused = true)]
async fn shutdown_that_drops_a_queued_message_fails() {
    let node = with_tokio_time().await;
    let pool = Pool::builder(1, Table::default).spawn(&node);
    assert!((0..2).all(|_| pool.tell_async(async |_, _| tokio::time::sleep(MINUTE).await)));
    assert!(pool.shutdown().await.is_err());
}

#[tokio::test(start_paused = true)]
async fn stop_hook_of_another_actor_can_still_write_to_a_key() {
    struct Batcher(Keyed<u32, Table>, Events);
    impl Process for Batcher {
        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            let events = self.1.clone();
            Ok(self.0.get(1).ask(move |_, _| events.push("flushed")).await?)
        }
    }
    let (node, events) = (with_tokio_time().await, Events::default());
    let keyed = Keyed::builder(MINUTE, |_: &u32| Table::default()).spawn(&node);
    node.spawn(Batcher(keyed, events.clone()));
    assert!(node.shutdown_gracefully(MINUTE).await);
    assert_eq!(events.take().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn hanging_save_ends_although_later_ones_make_progress() {
    let node = with_tokio_time().await;
    let keyed = counters(&node).0.spawn(&node);
    add(&keyed, HANGING);
    let stopped = keyed.stop(&HANGING);
    for key in 0..31 {
        tokio::time::sleep(SECOND).await;
        add(&keyed, key);
        keyed.stop(&key).await.unwrap();
    }
    assert!(!stopped.is_pending() && stopped.await.is_err());
}

#[tokio::test(start_paused = true)]
async fn failed_save_is_reported_by_the_hook_and_by_both_shutdowns() {
    for key in [FAILING, HANGING] {
        let (node, lost) = (with_tokio_time().await, Arc::new(Mutex::new(Vec::new())));
        let seen = Arc::clone(&lost);
        let keyed =
            counters(&node).0.on_unclean_exit(move |key, _| seen.lock().unwrap().push(*key)).spawn(&node);
        add(&keyed, 1);
        add(&keyed, key);
        assert!(!node.shutdown_gracefully(MINUTE).await);
        assert!(
            keyed.shutdown().await.unwrap_err().to_string().starts_with("1 'process' actors did not stop")
        );
        assert_eq!(*lost.lock().unwrap(), [key]);
    }
}

#[tokio::test(start_paused = true)]
async fn explicit_shutdown_timeout_is_not_extended() {
    let node = with_tokio_time().await;
    let keyed = counters(&node).0.shutdown(Shutdown::Within(SECOND)).spawn(&node);
    (0..100).for_each(|key| add(&keyed, key));
    let began = node.now();
    assert!(keyed.shutdown().await.is_err());
    assert!(node.now() - began < 2 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn stop_follows_the_queued_messages_and_precedes_later_ones() {
    let node = with_tokio_time().await;
    let (builder, rows) = counters(&node);
    let keyed = builder.spawn(&node);
    assert_eq!(keyed.stop(&1).await, Ok(()));
    add(&keyed, 1);
    let stopped = keyed.stop(&1);
    add(&keyed, 1);
    stopped.await.unwrap();
    assert_eq!(rows.lock().unwrap()[&1], 1);
    assert_eq!(keyed.get(1).ask(|counter, _| counter.value).await, Ok(2));
}

#[tokio::test(start_paused = true)]
async fn least_recently_used_key_makes_room_but_a_busy_one_does_not() {
    let node = with_tokio_time().await;
    let (builder, rows) = counters(&node);
    let keyed = builder.max_active(3).spawn(&node);
    keyed.get(0).tell_async(async |_, _| tokio::time::sleep(MINUTE).await);
    for key in [1, 2, 1, 3] {
        keyed.get(key).ask(|counter, _| counter.value += 1).await.unwrap();
    }
    assert_eq!(*rows.lock().unwrap(), BTreeMap::from([(2, 1)]));

    let asks: Vec<_> = (1..200).map(|key| keyed.get(key).ask(|counter, _| counter.value)).collect();
    let values = futures::future::try_join_all(asks).await.unwrap();
    assert_eq!((&values[..4], keyed.active()), (&[2, 1, 1, 0][..], 3));
    assert!(!rows.lock().unwrap().contains_key(&0));
}

#[tokio::test(start_paused = true)]
async fn key_that_owes_a_reply_is_evicted_only_after_it() {
    let node = with_tokio_time().await;
    let keyed = counters(&node).0.max_active(1).spawn(&node);
    let owed = keyed.get(1).ask_future_timeout(MINUTE, |_, cx| {
        let (promise, reply) = libprocess::Promise::pair();
        cx.spawn_timer(10 * SECOND, |_, _| promise.set(()));
        reply
    });
    let other = keyed.get(2).ask_timeout(MINUTE / 2, |_, _| ());
    assert_eq!((owed.await, other.await), (Ok(()), Ok(())));
}

#[tokio::test]
async fn start_that_hangs_is_canceled_and_repeated() {
    let ((clock, node), starts) = (paused().await, Mutex::new(0..));
    struct Slow(bool);
    impl Process for Slow {
        async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            if self.0 { std::future::pending().await } else { Ok(()) }
        }
    }
    let create = move |_: &u32| Slow(starts.lock().unwrap().next() < Some(3));
    let slow = Keyed::builder(MINUTE, create).start_timeout(SECOND).start_attempts(2).spawn(&node).get(1);
    let cause = "the start took longer than 1s";
    for expected in [Some(format!("cannot start process 1: {cause}; the handler has not run")), None] {
        let asked = slow.ask(|_, _| ());
        clock.advance(3 * SECOND).await;
        assert_eq!(asked.await.err().map(|error| error.to_string()), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn messages_and_subscriptions_outlast_a_restart_by_the_supervisor() {
    let node = with_tokio_time().await;
    let (builder, rows) = counters(&node);
    let (keyed, keyed_child) = builder.supervised(&node, "counters");
    let (pool, pool_child) = Pool::builder(2, Session::default).supervised(&node, "pool");
    let database = ChildSpec::new("database", Session::default);
    let to_database = database.handle();
    let supervisor =
        Supervisor::new(Strategy::RestForOne).child(database).child(keyed_child).child(pool_child);
    let top = node.spawn(supervisor).started().await.unwrap();
    let topic = Topic::new();
    topic.subscribe(Recipient::new(&keyed.get(1), |counter, _, ()| counter.value += 1));
    let handled = Events::default();
    let events = handled.clone();
    topic.subscribe(Recipient::new(&pool, move |_, _, ()| events.push("message")));

    for round in 0..500 {
        if round == 10 {
            to_database.tell(|_, cx| cx.fail("on purpose"));
        }
        topic.try_publish(());
        tokio::time::sleep(SAVE_TIME / 2).await;
    }
    assert!(rows.lock().unwrap().contains_key(&1), "the key was not restarted");
    top.shutdown();
    top.wait().await.unwrap();
    assert_eq!((rows.lock().unwrap()[&1], handled.take().len()), (500, 500));
    assert!(topic.subscribers().iter().all(|subscriber| !subscriber.is_alive()));
}

#[tokio::test]
async fn blocking_workers_all_run_at_once_beside_other_actors() {
    const WORKERS: usize = 100;
    let node = Node::builder().local_only().start().await.unwrap();
    let pool = Pool::builder(WORKERS, Table::default).blocking().spawn(&node);
    let keyed = Keyed::builder(MINUTE, |_: &usize| Table::default()).blocking_threads(WORKERS).spawn(&node);
    let barrier = Arc::new(std::sync::Barrier::new(2 * WORKERS + 1));
    let wait = || {
        let barrier = Arc::clone(&barrier);
        move |_: &mut Table, _: &mut Context<Table>| _ = barrier.wait()
    };
    let asks: Vec<_> = (0..WORKERS).flat_map(|key| [pool.ask(wait()), keyed.get(key).ask(wait())]).collect();
    node.spawn(Table::default()).ask_timeout(MINUTE, wait()).await.unwrap();
    futures::future::try_join_all(asks).await.unwrap();
    assert!(node.shutdown_gracefully(MINUTE).await);
}

#[tokio::test]
async fn dead_letters_name_the_key() {
    let keys = Arc::new(Mutex::new(Vec::new()));
    let seen = Arc::clone(&keys);
    let builder = Node::builder().local_only();
    let node =
        builder.on_dead_letter(move |letter| seen.lock().unwrap().extend(letter.key().map(str::to_owned)));
    let keyed = Keyed::builder(MINUTE, |_: &&str| Table::default()).spawn(&node.start().await.unwrap());
    keyed.shutdown().await.unwrap();
    assert!(!keyed.get("ann").tell(|_, _| ()));
    assert_eq!(*keys.lock().unwrap(), ["\"ann\""]);
}

#[cfg(all(feature = "http", feature = "metrics"))]
#[tokio::test]
async fn endpoints_show_backlogs_and_totals_but_no_keys() {
    let node = Node::builder().start().await.unwrap();
    let table = Keyed::builder(MINUTE, |_: &&str| Table::default()).spawn(&node).get("secret");
    let (promise, is_busy) = libprocess::Promise::pair();
    table.tell_async(async move |_, _| {
        promise.set(());
        std::future::pending().await
    });
    assert!((0..1000).all(|_| table.tell(|_, _| ())));
    is_busy.await.unwrap();
    let get = async |path: &str| {
        let url = format!("http://{}{path}", node.address());
        let response = libprocess::http::Client::new()
            .request(libprocess::http::Method::GET, &url, Default::default(), "")
            .await;
        serde_json::from_slice::<serde_json::Value>(&response.unwrap().bytes(1 << 20).await.unwrap()).unwrap()
    };
    let processes = get("/__processes__").await;
    assert!(processes.as_array().unwrap().iter().any(|row| row["backlog"] == 1000), "{processes}");
    assert!(!processes.to_string().contains("secret"), "{processes}");
    let metrics = get("/metrics/snapshot").await;
    let totals = ["active", "queued"].map(|name| metrics[format!("libprocess/keyed/{name}")].as_f64());
    assert_eq!(totals, [Some(1.0), Some(1000.0)]);
}
