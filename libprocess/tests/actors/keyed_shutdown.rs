//! Keyed actors whose stop hooks are slow or use other actors, through shutdowns, restarts and evictions.

use std::collections::BTreeMap;
use std::future::Future;
use std::pin::Pin;
use std::sync::OnceLock;

use libprocess::keyed::{Keyed, KeyedBuilder};
use libprocess::pool::Pool;
use libprocess::supervision::{Backoff, ChildSpec, Shutdown, Strategy, Supervisor};
use libprocess::{Address, Pid};
use tokio::time::{Instant, sleep};

use super::*;

const MINUTE: Duration = Duration::from_secs(60);
const HOUR: Duration = Duration::from_secs(3600);
const MOMENT: Duration = Duration::from_millis(10);
/// The key that the others notify when they stop.
const TOTAL: u32 = u32::MAX;

#[derive(Default)]
struct Bank {
    saved: Mutex<BTreeMap<u32, u32>>,
    load_time: Duration,
    save_time: Duration,
    /// If set, each changed account adds to [`TOTAL`] before it saves.
    accounts: OnceLock<Keyed<u32, Account>>,
}

struct Account {
    key: u32,
    value: u32,
    bank: Arc<Bank>,
}

impl Process for Account {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        sleep(self.bank.load_time).await;
        self.value = self.bank.saved.lock().unwrap().get(&self.key).copied().unwrap_or(0);
        Ok(())
    }

    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        if let Some(accounts) = self.bank.accounts.get().filter(|_| self.key != TOTAL && self.value > 0) {
            let _ = accounts.get(TOTAL).ask_timeout(HOUR, |total, _| total.value += 1).await;
        }
        sleep(self.bank.save_time).await;
        self.bank.saved.lock().unwrap().insert(self.key, self.value);
        Ok(())
    }
}

impl Bank {
    fn with_saves_of(save_time: Duration) -> Arc<Self> {
        Arc::new(Self { save_time, ..Self::default() })
    }

    fn builder(self: &Arc<Self>) -> KeyedBuilder<u32, Account> {
        let bank = Arc::clone(self);
        Keyed::builder(10 * MINUTE, move |key: &u32| Account { key: *key, value: 0, bank: Arc::clone(&bank) })
    }

    /// Returns the sum of the saved accounts, without the total.
    fn sum(&self) -> u32 {
        self.saved.lock().unwrap().range(..TOTAL).map(|(_, value)| value).sum()
    }
}

async fn with_tokio_time() -> Node {
    Node::builder().local_only().tokio_time().start().await.unwrap()
}

async fn deposit(accounts: &Keyed<u32, Account>, keys: u32) {
    for key in 0..keys {
        accounts.get(key).ask(|account, _| account.value += 1).await.unwrap();
    }
}

/// Starts a supervisor with a child after another one, and returns a function that makes it restart both.
async fn supervise(node: &Node, child: ChildSpec<impl Process>) -> impl Fn() {
    let first = ChildSpec::new("first", Table::default);
    let handle = first.handle();
    let supervisor = Supervisor::new(Strategy::RestForOne).backoff(Backoff::exponential(SECOND, SECOND));
    node.spawn(supervisor.child(first).child(child)).started().await.unwrap();
    move || assert!(handle.tell(|_, cx| cx.fail("on purpose")))
}

/// Its stop hook takes this long.
struct Slow(Duration);

impl Process for Slow {
    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        sleep(self.0).await;
        Ok(())
    }
}

#[tokio::test(start_paused = true)]
async fn every_accepted_write_of_another_actor_is_saved_in_one_round() {
    let (node, bank, accepted) =
        (with_tokio_time().await, Bank::with_saves_of(3 * SECOND), Events::default());
    let (accounts, seen) = (bank.builder().spawn(&node), accepted.clone());
    node.spawn(Table::default()).tell(move |_, cx| {
        cx.spawn_interval(10 * MOMENT, move |_, _| {
            if accounts.get(0).tell(|account, _| account.value += 1) {
                seen.push("write");
            }
        });
    });
    sleep(25 * MOMENT).await;
    assert!(node.shutdown_gracefully(5 * SECOND).await);
    assert_eq!((bank.sum(), accepted.take().len()), (2, 2));
}

#[tokio::test(start_paused = true)]
async fn stop_hook_of_another_actor_reads_the_state_of_a_key() {
    struct Report(Keyed<u32, Slow>, Events);
    impl Process for Report {
        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            if self.0.get(1).ask(|key, _| key.0).await? == MOMENT {
                self.1.push("read");
            }
            Ok(())
        }
    }
    let (node, events) = (with_tokio_time().await, Events::default());
    let keyed = Keyed::builder(Duration::MAX, |_: &u32| Slow(Duration::ZERO)).spawn(&node);
    keyed.get(1).ask(|key, _| key.0 = MOMENT).await.unwrap();
    node.spawn(Report(keyed, events.clone()));
    assert!(node.shutdown_gracefully(MINUTE).await);
    assert_eq!(events.take().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn actor_from_which_keys_load_stops_after_them_and_keeps_its_whole_timeout() {
    struct Row(Pid<Slow>, Duration);
    impl Process for Row {
        async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            Ok(self.0.ask(|_, _| ()).await?)
        }

        async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            sleep(self.1).await;
            Ok(self.0.ask(|_, _| ()).await?)
        }
    }
    // The seconds of the save and of the store's own stop, the result, and the seconds of the shutdown.
    for (save, flush, is_clean, expected) in [(4, 8, true, 12), (20, 0, false, 10)] {
        let node = with_tokio_time().await;
        let store = node.spawn(Slow(flush * SECOND));
        let builder = Keyed::builder(MINUTE, move |_: &u32| Row(store.clone(), save * SECOND));
        builder.shutdown(Shutdown::Within(MINUTE)).spawn(&node).get(1).ask(|_, _| ()).await.unwrap();
        let began = Instant::now();
        assert_eq!(node.shutdown_gracefully(10 * SECOND).await, is_clean, "{save} {flush}");
        assert_eq!(began.elapsed().as_secs(), expected, "{save} {flush}");
    }
}

#[tokio::test(start_paused = true)]
async fn slow_independent_saves_are_not_paced_in_a_shutdown() {
    let (node, bank) = (with_tokio_time().await, Bank::with_saves_of(4 * SECOND));
    deposit(&bank.builder().spawn(&node), 3000).await;
    assert!(node.shutdown_gracefully(5 * SECOND).await);
    assert_eq!(bank.sum(), 3000);
}

#[tokio::test(start_paused = true)]
async fn hung_store_ends_a_shutdown_after_about_the_timeout() {
    let accounts = Bank::with_saves_of(HOUR).builder().spawn(&with_tokio_time().await);
    deposit(&accounts, 3000).await;
    let began = Instant::now();
    assert!(accounts.shutdown().await.is_err());
    assert_eq!(began.elapsed().as_secs(), 30);
}

#[tokio::test(start_paused = true)]
async fn stop_hooks_that_ask_another_key_do_not_deadlock() {
    const KEYS: u32 = 300;
    for cause in ["node", "restart", "stop", "eviction"] {
        let (node, bank) = (with_tokio_time().await, Bank::with_saves_of(MOMENT));
        let (accounts, child) = bank.builder().max_active(KEYS as usize + 1).supervised(&node, "accounts");
        let restart = supervise(&node, child).await;
        bank.accounts.set(accounts.clone()).unwrap();
        deposit(&accounts, KEYS).await;
        if cause != "eviction" {
            accounts.get(TOTAL).ask(|_, _| ()).await.unwrap();
        }
        match cause {
            "node" => drop(node.run(node.shutdown_gracefully(MINUTE))),
            "restart" => restart(),
            "stop" => (0..KEYS).chain([TOTAL]).for_each(|key| drop(accounts.stop(&key))),
            _ => assert!((KEYS..=3 * KEYS).all(|key| accounts.get(key).tell(|_, _| ()))),
        }
        sleep(2 * SECOND).await;
        assert_eq!(bank.sum(), KEYS, "{cause}");
    }
}

#[tokio::test(start_paused = true)]
async fn start_for_an_ask_that_expires_has_not_failed() {
    let node = with_tokio_time().await;
    let bank = Arc::new(Bank { load_time: 2 * SECOND, save_time: 2 * SECOND, ..Bank::default() });
    let account = bank.builder().start_attempts(1).spawn(&node).get(1);
    account.ask_timeout(SECOND, |_, _| ()).await.unwrap_err();
    // The idle actor is saving.
    sleep(10 * MINUTE + 2 * SECOND).await;
    assert!(account.tell(|account, _| account.value += 1));
    sleep(HOUR).await;
    assert_eq!(bank.sum(), 1);
}

#[tokio::test(start_paused = true)]
async fn shutdown_fails_if_its_saves_are_terminated() {
    let (node, bank) = (with_tokio_time().await, Bank::with_saves_of(3 * SECOND));
    let (accounts, child) = bank.builder().supervised(&node, "accounts");
    let supervisor = node.spawn(Supervisor::new(Strategy::OneForOne).child(child));
    deposit(&accounts, 10).await;
    let stopped = accounts.shutdown();
    sleep(SECOND).await;
    supervisor.terminate();
    assert!(stopped.await.is_err());
}

#[tokio::test(start_paused = true)]
async fn shutdown_fails_if_a_failed_start_drops_a_message() {
    struct Broken;
    impl Process for Broken {
        async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
            Err("the store is down".into())
        }
    }
    let node = with_tokio_time().await;
    let (keyed, pool) =
        (Keyed::builder(MINUTE, |_: &u32| Broken).spawn(&node), Pool::builder(2, || Broken).spawn(&node));
    assert!(keyed.get(1).tell(|_, _| ()) && pool.tell(|_, _| ()));
    let (of_keyed, of_pool) = tokio::join!(keyed.shutdown(), pool.shutdown());
    assert!(of_keyed.is_err() && of_pool.is_err(), "{of_keyed:?} {of_pool:?}");
}

#[tokio::test(start_paused = true)]
async fn shutdown_during_a_restart_is_not_undone() {
    // During the supervisor's backoff, and while the workers stop.
    for delay in [10 * MOMENT, 150 * MOMENT] {
        let node = with_tokio_time().await;
        let (pool, child) = Pool::builder(2, || Slow(SECOND)).supervised(&node, "pool");
        let restart = supervise(&node, child).await;
        restart();
        sleep(delay).await;
        pool.shutdown().await.unwrap();
        sleep(MINUTE).await;
        assert!(!pool.tell(|_, _| ()), "{delay:?}");
    }
}

type Hook = Arc<dyn Fn() -> Pin<Box<dyn Future<Output = ()> + Send>> + Send + Sync>;

/// A key that waits for the futures of its hooks, one after the other.
#[derive(Clone, Default)]
struct Hooked {
    load: Vec<Hook>,
    save: Vec<Hook>,
    saves: Events,
}

impl Process for Hooked {
    async fn on_start(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        for hook in &self.load {
            hook().await;
        }
        Ok(())
    }

    async fn on_stop(&mut self, _: &mut Context<Self>) -> Result<(), Failure> {
        for hook in &self.save {
            hook().await;
        }
        self.saves.push("saved");
        Ok(())
    }
}

impl Hooked {
    fn spawn(&self, node: &Node) -> Keyed<u32, Self> {
        let key = self.clone();
        Keyed::builder(MINUTE, move |_: &u32| key.clone()).spawn(node)
    }
}

fn request_to<P: Process>(store: Pid<P>, takes: Duration) -> Hook {
    Arc::new(move || {
        let store = store.clone();
        Box::pin(async move { store.ask_async(async move |_, _| sleep(takes).await).await.unwrap() })
    })
}

fn pause(time: Duration) -> Hook {
    Arc::new(move || Box::pin(sleep(time)))
}

#[tokio::test(start_paused = true)]
async fn saves_that_wait_behind_loads_are_not_cut_off() {
    for idle_keys in [0, 1, 100] {
        let node = with_tokio_time().await;
        let request = request_to(node.spawn(Table::default()), MOMENT / 2);
        let key = Hooked { load: vec![request.clone()], save: vec![request; 2], ..Hooked::default() };
        let keyed = key.spawn(&node);
        assert!((0..idle_keys).all(|key| keyed.get(key).tell(|_, _| ())));
        sleep(MINUTE - SECOND).await;
        assert!((1000..4000).all(|key| keyed.get(key).tell(|_, _| ())));
        if idle_keys > 0 {
            sleep(10 * MINUTE).await;
        }
        keyed.shutdown().await.unwrap();
        assert_eq!(key.saves.take().len(), 3000 + idle_keys as usize);
    }
}

#[tokio::test(start_paused = true)]
async fn independent_saves_of_many_steps_are_not_paced_in_a_shutdown() {
    let node = with_tokio_time().await;
    let key = Hooked { save: vec![pause(10 * MOMENT); 40], ..Hooked::default() };
    let keyed = key.spawn(&node);
    assert!((0..3000).all(|key| keyed.get(key).tell(|_, _| ())));
    assert!(node.shutdown_gracefully(5 * SECOND).await);
    assert_eq!(key.saves.take().len(), 3000);
}

#[tokio::test(start_paused = true)]
async fn sender_beside_an_actor_from_which_keys_load_stops_with_the_keys() {
    struct Sender(Arc<OnceLock<Keyed<u32, Hooked>>>, Events);
    impl Process for Sender {
        fn initialize(&mut self, cx: &mut Context<Self>) {
            cx.spawn_interval(10 * MOMENT, |sender: &mut Self, _| {
                if !sender.0.get().unwrap().get(0).tell(|_, _| ()) {
                    sender.1.push("rejected");
                }
            });
        }
    }
    // A sender that the supervisor stops last is noticed by its first rejected message.
    for (is_started_first, expected) in [(false, 0), (true, 1)] {
        let (node, keyed, rejected) = (with_tokio_time().await, Arc::new(OnceLock::new()), Events::default());
        let (target, events) = (Arc::clone(&keyed), rejected.clone());
        let sender = ChildSpec::new("sender", move || Sender(Arc::clone(&target), events.clone()));
        let settings = ChildSpec::new("settings", Table::default);
        let handle = settings.handle();
        let tree = Supervisor::new(Strategy::OneForOne);
        let tree = if is_started_first {
            tree.child(sender).child(settings)
        } else {
            tree.child(settings).child(sender)
        };
        node.spawn(tree).started().await.unwrap();
        let load = vec![request_to(handle.pid().unwrap(), MOMENT)];
        let key = Hooked { load, save: vec![pause(SECOND)], ..Hooked::default() };
        keyed.set(key.spawn(&node)).unwrap();
        sleep(55 * MOMENT).await;
        assert_eq!(node.shutdown_gracefully(MINUTE).await, expected == 0);
        assert_eq!((rejected.take().len(), key.saves.take().len()), (expected, 1));
    }
}

#[tokio::test(start_paused = true)]
async fn key_that_waits_for_the_stop_of_an_actor_from_which_it_loaded_is_saved() {
    let node = with_tokio_time().await;
    let broker = node.spawn(Table::default());
    let key = Hooked { load: vec![request_to(broker.clone(), MOMENT)], ..Hooked::default() };
    assert!(key.spawn(&node).get(1).tell_async(async move |_, _| drop(broker.wait().await)));
    assert!(node.shutdown_gracefully(MINUTE).await);
    assert_eq!(key.saves.take().len(), 1);
}

#[tokio::test(start_paused = true)]
async fn shutdown_fails_if_the_supervisor_stops_before_a_kept_message_is_handled() {
    let node = with_tokio_time().await;
    let (accounts, child) = Bank::with_saves_of(MOMENT).builder().supervised(&node, "accounts");
    let restart = supervise(&node, child).await;
    restart();
    sleep(MOMENT).await;
    assert!(accounts.get(1).tell(|account, _| account.value += 1));
    let stopped = accounts.shutdown();
    assert!(!node.shutdown_gracefully(SECOND).await);
    assert!(stopped.await.is_err());
}
