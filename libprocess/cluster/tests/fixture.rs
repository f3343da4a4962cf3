//! A simulated cluster of actors that keep lists.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use libprocess::prelude::*;
use libprocess::remote::{Json, Request};
use libprocess_cluster::store::SimulatedStore;
use libprocess_cluster::{Activation, Cluster, ClusterBuilder, FencingToken};
use libprocess_test::{NodeId, Simulation};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

pub(crate) const TTL: Duration = Duration::from_secs(4);
pub(crate) const LIMIT: Duration = Duration::from_secs(120);

#[derive(Serialize, Deserialize)]
pub(crate) enum Do {
    Append(u32),
    /// Appends to another key, and waits for that.
    Relay(String, u32),
    /// Like `Relay`, after this many milliseconds, and through a handle that does not come from the activation.
    SlowRelay(u64, String),
    /// Relays to the first key, which relays to the second.
    Detour(String, String),
    Sleep(Duration),
    /// Works for a while, and tells its own key to go on.
    Tick,
    /// Tells the key, and then asks it.
    TellAndAsk(String),
    /// Tells the first key to do the same with the rest. The last key appends.
    Pass(Vec<String>),
    /// Exits without its stop hook.
    Exit,
    Hang,
    Pad(String),
}

impl Request for Do {
    const NAME: &'static str = "test.Do";
    type Reply = Vec<u32>;
    type Codec = Json;
}

#[derive(Serialize, Deserialize)]
pub(crate) struct Unknown;

impl Request for Unknown {
    const NAME: &'static str = "test.Unknown";
    type Reply = ();
    type Codec = Json;
}

#[derive(Default)]
pub(crate) struct Records {
    /// What stop hooks have saved.
    pub(crate) saved: BTreeMap<String, Vec<u32>>,
    pub(crate) running: BTreeMap<String, SocketAddr>,
    pub(crate) tokens: BTreeMap<String, FencingToken>,
    pub(crate) hanging: usize,
    pub(crate) extra_stop_time: Duration,
}

/// Saves only when it stops, and fails if its key has another actor.
struct List {
    activation: Activation,
    cluster: Cluster,
    records: Arc<Mutex<Records>>,
    items: Vec<u32>,
}

struct Hanging(Arc<Mutex<Records>>);

impl Drop for Hanging {
    fn drop(&mut self) {
        self.0.lock().hanging -= 1;
    }
}

impl List {
    async fn handle(&mut self, cx: &mut Context<Self>, request: Do) -> Vec<u32> {
        match request {
            Do::Append(item) => self.items.push(item),
            Do::Relay(key, item) => {
                cx.node().clock().sleep(Duration::from_millis(20)).await.unwrap();
                return self.activation.keys("lists").get(key).ask(&Do::Append(item)).await.unwrap();
            }
            Do::SlowRelay(millis, key) => {
                cx.node().clock().sleep(Duration::from_millis(millis)).await.unwrap();
                self.cluster.keys("lists").get(key).ask(&Do::Append(0)).await.unwrap();
                self.items.push(0);
            }
            Do::Detour(first, second) => {
                return self
                    .activation
                    .keys("lists")
                    .get(first)
                    .ask(&Do::SlowRelay(20, second))
                    .await
                    .unwrap();
            }
            Do::Sleep(time) => cx.node().clock().sleep(time).await.unwrap(),
            Do::Tick => {
                cx.node().clock().sleep(Duration::from_millis(200)).await.unwrap();
                self.activation.keys("lists").get(self.activation.key()).tell(&Do::Tick);
            }
            Do::TellAndAsk(key) => {
                let other = self.cluster.keys("lists").get(key);
                other.tell(&Do::Append(0));
                cx.node().clock().sleep(Duration::from_millis(20)).await.unwrap();
                return other.ask(&Do::Append(0)).await.unwrap();
            }
            Do::Pass(keys) => match keys.split_first() {
                Some((next, rest)) => {
                    self.activation.keys("lists").get(next).try_tell(&Do::Pass(rest.to_vec())).unwrap()
                }
                None => self.items.push(0),
            },
            Do::Exit => cx.fail("intended"),
            Do::Hang => {
                self.records.lock().hanging += 1;
                let _hanging = Hanging(Arc::clone(&self.records));
                std::future::pending::<()>().await;
            }
            Do::Pad(_) => {}
        }
        self.items.clone()
    }
}

impl Process for List {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request_async(Self::handle);
        let (mut records, key) = (self.records.lock(), self.activation.key().to_owned());
        assert_eq!(records.running.insert(key.clone(), cx.node().address()), None, "{key} has two actors");
        assert!(records.tokens.insert(key.clone(), self.activation.token()) < Some(self.activation.token()));
        self.items = records.saved.get(&key).cloned().unwrap_or_default();
    }

    async fn on_stop(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        let time = Duration::from_millis(100) + self.records.lock().extra_stop_time;
        cx.node().clock().sleep(time).await?;
        self.records.lock().saved.insert(self.activation.key().to_owned(), self.items.clone());
        Ok(())
    }

    fn finalize(&mut self, _cx: &mut Context<Self>) {
        self.records.lock().running.remove(self.activation.key());
    }
}

pub(crate) struct Fixture<'a> {
    pub(crate) sim: &'a mut Simulation,
    pub(crate) store: SimulatedStore,
    pub(crate) store_node: NodeId,
    pub(crate) records: Arc<Mutex<Records>>,
}

impl<'a> Fixture<'a> {
    pub(crate) fn new(sim: &'a mut Simulation) -> Self {
        let store = SimulatedStore::new();
        let served = store.clone();
        let store_node = sim.node("store", move |boot| served.serve(&boot.node));
        Self { sim, store, store_node, records: Arc::default() }
    }

    pub(crate) fn builder(&self) -> ClusterBuilder {
        Cluster::builder().store(self.store.clone()).shards(16).lease_ttl(TTL)
    }

    pub(crate) fn prepare(&mut self, builder: ClusterBuilder) -> (NodeId, Cluster) {
        let id = self.sim.node("node", |_| ());
        (id, builder.spawn(self.sim.get(id).unwrap()).unwrap())
    }

    pub(crate) fn member(&mut self) -> (NodeId, Cluster) {
        self.member_with(self.builder())
    }

    pub(crate) fn member_with(&mut self, builder: ClusterBuilder) -> (NodeId, Cluster) {
        let (id, cluster) = self.prepare(builder);
        let records = Arc::clone(&self.records);
        let own = cluster.clone();
        let create = move |activation| List {
            activation,
            cluster: own.clone(),
            records: Arc::clone(&records),
            items: Vec::new(),
        };
        cluster.keyed("lists", LIMIT, create.clone()).unwrap();
        cluster.singleton("leader", create).unwrap();
        self.wait(cluster.join()).unwrap();
        (id, cluster)
    }

    pub(crate) fn client(&mut self) -> (NodeId, Cluster) {
        let (id, cluster) = self.prepare(self.builder().client_only());
        self.wait(cluster.join()).unwrap();
        (id, cluster)
    }

    pub(crate) fn members<const N: usize>(&mut self) -> [(NodeId, Cluster); N] {
        let members = [(); N].map(|()| self.member());
        self.sim.run_for(TTL);
        members
    }

    pub(crate) fn wait<T>(&mut self, future: impl Future<Output = T>) -> T {
        self.sim.wait(LIMIT, future).expect("timed out")
    }

    pub(crate) fn crash(&mut self, id: NodeId) {
        self.sim.crash(id);
        let address = self.sim.address(id);
        self.records.lock().running.retain(|_, node| *node != address);
    }

    /// The result says whether nothing was abandoned.
    pub(crate) fn shut_down(&self, id: NodeId) -> impl Future<Output = bool> + use<> {
        self.sim.get(id).unwrap().shutdown_gracefully(LIMIT)
    }

    pub(crate) fn key_on(&self, cluster: &Cluster, id: NodeId) -> String {
        keys(1000).find(|key| cluster.owner(key) == Some(self.sim.address(id))).unwrap()
    }
}

pub(crate) fn keys(count: u32) -> impl Iterator<Item = String> {
    (0..count).map(|number| format!("key-{number}"))
}
