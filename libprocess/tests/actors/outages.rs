//! Supervisors, keyed actors and pools whose database is away for a while.

use std::sync::atomic::{AtomicU32, Ordering::SeqCst};

use libprocess::bounded::Bound;
use libprocess::keyed::Keyed;
use libprocess::pool::Pool;
use libprocess::supervision::{ChildSpec, Strategy, Supervisor};
use libprocess::{Address, Exit};
use tokio::time::{Instant, sleep};

use super::*;

const MINUTE: Duration = Duration::from_secs(60);

#[derive(Clone, Copy, PartialEq)]
enum Health {
    Up,
    Refuses,
    Hangs,
}

/// Also the actor that connects to it when it starts.
#[derive(Clone)]
struct Database {
    health: Arc<Mutex<Health>>,
    connects: Arc<AtomicU32>,
    writes: Arc<AtomicU32>,
}

impl Process for Database {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        self.connects.fetch_add(1, SeqCst);
        let health = *self.health.lock().unwrap();
        match health {
            Health::Up => Ok(()),
            Health::Refuses => Err("connection refused".into()),
            Health::Hangs => std::future::pending().await,
        }
    }
}

impl Database {
    async fn with_node(health: Health) -> (Self, Node) {
        let health = Arc::new(Mutex::new(health));
        let node = Node::builder().local_only().tokio_time().start().await.unwrap();
        (Self { health, connects: Arc::default(), writes: Arc::default() }, node)
    }

    fn set(&self, health: Health) {
        *self.health.lock().unwrap() = health;
    }

    fn factory(&self) -> impl Fn() -> Self + use<> {
        let database = self.clone();
        move || database.clone()
    }

    fn keyed(&self, node: &Node) -> Keyed<u32, Self> {
        let create = self.factory();
        Keyed::builder(MINUTE, move |_| create()).spawn(node)
    }

    fn write(&mut self, _: &mut Context<Self>) {
        self.writes.fetch_add(1, SeqCst);
    }
}

#[tokio::test(start_paused = true)]
async fn child_runs_again_with_its_kept_messages_after_an_outage_of_any_length() {
    for outage in [SECOND, 10 * MINUTE] {
        let (database, node) = Database::with_node(Health::Up).await;
        let spec = ChildSpec::new("database", database.factory()).keep_mailbox();
        let child = spec.handle();
        node.spawn(Supervisor::new(Strategy::OneForAll).child(spec)).started().await.unwrap();
        database.set(Health::Refuses);
        child.tell(|_, cx| cx.fail("connection reset"));
        let written = child.ask(Database::write);
        sleep(outage).await;
        database.set(Health::Up);
        let recovered = Instant::now();
        written.await.unwrap();
        assert!(recovered.elapsed() <= 10 * SECOND);
        assert!(database.connects.load(SeqCst) < 70);
    }
}

#[tokio::test(start_paused = true)]
async fn default_delays_do_not_keep_a_restart_limit_from_being_reached() {
    let (database, node) = Database::with_node(Health::Refuses).await;
    let supervisor = Supervisor::new(Strategy::OneForOne).intensity(20, 5 * SECOND);
    let supervisor = node.spawn(supervisor.child(ChildSpec::new("database", database.factory())));
    assert!(matches!(supervisor.exit().await, Ok(Exit::Failed(_))));
    assert_eq!(database.connects.load(SeqCst), 21);
}

#[tokio::test(start_paused = true)]
async fn dependent_child_waits_for_a_pool_or_a_subtree_even_after_its_failure_is_reported() {
    for is_pool in [true, false] {
        let (database, node) = Database::with_node(Health::Refuses).await;
        let top = Supervisor::new(Strategy::RestForOne);
        let top = if is_pool {
            top.child(Pool::builder(2, database.factory()).supervised(&node, "store").1)
        } else {
            let spec = ChildSpec::new("database", database.factory());
            let store = move || Supervisor::new(Strategy::OneForOne).child(spec.clone());
            top.child(ChildSpec::supervisor("store", store))
        };
        let api = ChildSpec::new("api", Table::default);
        let (to_api, began) = (api.handle(), Instant::now());
        let top = node.spawn(top.child(api));
        let error = top.started().await.unwrap_err().to_string();
        assert!(error.contains("'store'") && error.ends_with("connection refused"), "{error}");
        assert_eq!(began.elapsed().as_secs(), 32);
        sleep(10 * MINUTE).await;
        assert!(to_api.pid().is_none());

        database.set(Health::Up);
        sleep(11 * SECOND).await;
        assert!(to_api.pid().is_some());
        top.started().await.unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn pool_has_started_once_one_worker_has() {
    let (database, node) = Database::with_node(Health::Up).await;
    let (refusing, created) = (Database::with_node(Health::Refuses).await.0, AtomicU32::new(0));
    let create = move || if created.fetch_add(1, SeqCst) == 1 { database.clone() } else { refusing.clone() };
    Pool::builder(3, create).spawn(&node).started().await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn tells_outlast_an_outage() {
    for health in [Health::Refuses, Health::Hangs] {
        let (database, node) = Database::with_node(health).await;
        let (keyed, pool) = (database.keyed(&node), Pool::builder(2, database.factory()).spawn(&node));
        assert!((0..3).all(|key| keyed.get(key).tell(Database::write) && pool.tell(Database::write)));
        sleep(10 * MINUTE).await;
        database.set(Health::Up);
        sleep(41 * SECOND).await;
        assert_eq!(database.writes.load(SeqCst), 6);
        assert!(node.shutdown_gracefully(MINUTE).await);
    }
}

#[tokio::test(start_paused = true)]
async fn hung_start_is_repeated_after_thirty_seconds_while_other_keys_start() {
    let (database, node) = Database::with_node(Health::Hangs).await;
    let (keyed, began) = (database.keyed(&node), Instant::now());
    let asked = keyed.get(0).ask(Database::write);
    sleep(SECOND).await;
    database.set(Health::Up);
    keyed.get(1).ask(Database::write).await.unwrap();
    asked.await.unwrap();
    assert_eq!(began.elapsed().as_secs(), 30);
}

#[tokio::test(start_paused = true)]
async fn starts_that_take_turns_at_a_healthy_store_are_not_canceled() {
    struct Row(Arc<tokio::sync::Mutex<u32>>);
    impl Process for Row {
        async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            for _ in 0..2 {
                let mut round_trips = self.0.lock().await;
                sleep(SECOND / 2).await;
                *round_trips += 1;
            }
            Ok(())
        }
    }
    let (_, node) = Database::with_node(Health::Up).await;
    let store = Arc::new(tokio::sync::Mutex::new(0));
    let shared = Arc::clone(&store);
    let keyed = Keyed::builder(MINUTE, move |_: &u32| Row(Arc::clone(&shared))).spawn(&node);
    let began = Instant::now();
    futures::future::try_join_all((0..100).map(|key| keyed.get(key).ask(|_, _| ()))).await.unwrap();
    assert_eq!((*store.lock().await, began.elapsed().as_secs()), (200, 100));
}

#[tokio::test(start_paused = true)]
async fn shutdown_cuts_a_backoff_short_and_is_clean_if_no_message_is_lost() {
    let (database, node) = Database::with_node(Health::Refuses).await;
    let (keyed, pool) = (database.keyed(&node), Pool::builder(2, database.factory()).spawn(&node));
    keyed.get(1).tell(Database::write);
    sleep(13 * SECOND).await;
    pool.shutdown().await.unwrap();
    database.set(Health::Up);
    keyed.shutdown().await.unwrap();
    assert_eq!(database.writes.load(SeqCst), 1);
}

#[tokio::test(start_paused = true)]
async fn queue_of_a_key_is_bounded() {
    let (database, node) = Database::with_node(Health::Refuses).await;
    let keyed = database.keyed(&node);
    let key = keyed.get(1);
    assert_eq!((0..40_000).take_while(|_| key.tell(Database::write)).count(), 32_768);
    assert!(keyed.get(2).tell(Database::write));
    let sending = tokio::spawn(key.send(Database::write));
    sleep(MINUTE).await;
    assert!(!sending.is_finished());
    database.set(Health::Up);
    sending.await.unwrap().unwrap();
    keyed.shutdown().await.unwrap();
    assert_eq!(database.writes.load(SeqCst), 32_770);
}

#[tokio::test(start_paused = true)]
async fn asks_wait_as_long_as_they_can_and_then_learn_the_cause() {
    let (database, node) = Database::with_node(Health::Refuses).await;
    let create = database.factory();
    let key = Keyed::builder(MINUTE, move |_: &u32| create()).bounded(Bound::wait(4)).spawn(&node).get(1);
    let began = Instant::now();
    assert!(key.tell(Database::write));
    let (short, long) =
        (key.ask_timeout(10 * SECOND, Database::write), key.ask_timeout(10 * MINUTE, Database::write));
    let queued = key.ask(Database::write);

    let error = short.await.unwrap_err();
    assert!(error.to_string().ends_with("connection refused; the handler has not run"), "{error}");
    assert_eq!(began.elapsed().as_secs(), 6, "the next attempt is after the deadline");
    let expected = "cannot start process 1: connection refused; the handler has not run";
    assert_eq!(queued.await.unwrap_err().to_string(), expected);
    assert_eq!(began.elapsed().as_secs(), 32);

    assert!(key.tell(Database::write) && key.tell(Database::write) && !key.tell(Database::write));
    let without_a_place = key.ask(Database::write);
    assert_eq!(without_a_place.await.unwrap_err().to_string(), expected);

    database.set(Health::Up);
    long.await.unwrap();
    key.ask(|_, _| ()).await.unwrap();
    assert_eq!(database.writes.load(SeqCst), 4);
}

#[tokio::test(start_paused = true)]
async fn expired_and_canceled_asks_free_their_places_behind_a_stuck_handler() {
    let (_, node) = Database::with_node(Health::Up).await;
    let key = Keyed::builder(MINUTE, |_: &u32| Table::default()).bounded(Bound::wait(3)).spawn(&node).get(1);
    key.tell_async(async |_, _| std::future::pending().await);
    sleep(SECOND).await;
    assert!(key.tell(|_, _| ()));
    let (_expiring, canceled) = (key.ask_timeout(SECOND, Table::rows), key.ask(Table::rows).cancel_on_drop());
    assert!(!key.tell(|_, _| ()));
    drop(canceled);
    assert!(key.tell(|_, _| ()) && !key.tell(|_, _| ()));
    sleep(2 * SECOND).await;
    assert!(key.tell(|_, _| ()));
}
