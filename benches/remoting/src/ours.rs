//! libprocess with its default settings, with and without a cluster.

use std::time::Duration;

use libprocess::prelude::*;
use libprocess::remote::{Json, RemotePid, Request};
use libprocess_cluster::store::MemoryStore;
use libprocess_cluster::{Cluster, Keys};
use serde::{Deserialize, Serialize};

async fn node() -> Node {
    Node::builder().start().await.expect("failed to start a node")
}

#[derive(Serialize, Deserialize)]
struct Bump;

impl Request for Bump {
    const NAME: &'static str = "bench.Bump";
    type Reply = u64;
    type Codec = Json;
}

struct Counter(u64);

impl Process for Counter {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|counter, _cx, Bump| {
            counter.0 += 1;
            counter.0
        });
    }
}

pub(crate) async fn serve() -> String {
    node().await.spawn(Counter(0)).upid().to_string()
}

pub(crate) async fn measure(server: &str) -> f64 {
    let counter = RemotePid::parse(&node().await, server).expect("an invalid address");
    crate::time(async move || counter.ask(&Bump).await.expect("no reply")).await
}

/// Starts a member, and returns the handle of a client.
async fn cluster(store: &MemoryStore, ttl: Duration) -> Keys {
    let builder = || Cluster::builder().store(store.clone()).lease_ttl(ttl);
    let member = builder().spawn(&node().await).expect("failed to start the member");
    member
        .keyed("counters", Duration::from_secs(60), |_| Counter(0))
        .expect("failed to register the counters");
    member.join().await.expect("failed to join");
    let client = builder().client_only().spawn(&node().await).expect("failed to start the client");
    client.join().await.expect("failed to join");
    client.keys("counters")
}

pub(crate) async fn measure_routed() -> f64 {
    let counter = cluster(&MemoryStore::new(), Duration::from_secs(10)).await.get("counter-1");
    crate::time(async move || counter.ask(&Bump).await.expect("no reply")).await
}

/// Returns the store's operations while asks go to 50,000 keys, as a multiple of those with one key.
#[tokio::main]
pub(crate) async fn growth_of_store_load() -> f64 {
    let mut operations = Vec::new();
    for keys in [1, 50_000] {
        let store = MemoryStore::new();
        let counters = cluster(&store, Duration::from_secs(1)).await;
        let before = store.operations();
        let asking = async {
            for key in (0..keys).cycle() {
                counters.get(key.to_string()).ask(&Bump).await.expect("no reply");
            }
        };
        assert!(tokio::time::timeout(Duration::from_secs(5), asking).await.is_err());
        operations.push((store.operations() - before) as f64);
    }
    operations[1] / operations[0]
}
