//! The contract of a lease store, for all stores.

use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::Node;
use libprocess::http::{Client, HeaderMap, Method};
use libprocess_cluster::store::{
    Entry, EtcdStore, Lease, LeaseStore, MemoryStore, SimulatedStore, StoreError, ZooKeeperStore, from_url,
};
use serde_json::json;
use tokio::time::sleep;

use crate::engines::Engine;

const LONG: Duration = Duration::from_secs(60);
const SHORT: Duration = Duration::from_secs(3);

/// Waits for a server that has just started.
pub(crate) async fn first_grant(store: &dyn LeaseStore, node: &Node) -> Result<Arc<dyn Lease>, StoreError> {
    let deadline = Instant::now() + LONG;
    loop {
        match store.grant(node, LONG).await {
            Err(StoreError::Unavailable(_)) if Instant::now() < deadline => {
                sleep(Duration::from_millis(100)).await
            }
            outcome => return outcome,
        }
    }
}

async fn entries(lease: &dyn Lease) -> Vec<Entry> {
    let mut entries = lease.list().await.unwrap();
    entries.sort_by_key(|entry| entry.revision);
    entries
}

async fn names(lease: &dyn Lease) -> Vec<String> {
    entries(lease).await.into_iter().map(|entry| entry.name).collect()
}

/// `neighbor` is another cluster in the same engine.
async fn check_contract(store: &dyn LeaseStore, neighbor: &dyn LeaseStore) {
    let node = Node::builder().start().await.unwrap();
    let (one, other) = (first_grant(store, &node).await.unwrap(), store.grant(&node, LONG).await.unwrap());
    assert!(one.id() != other.id() && one.ttl() == LONG);
    let foreign = neighbor.grant(&node, LONG).await.unwrap();
    foreign.create("a", "foreign").await.unwrap();

    one.create("a", "first").await.unwrap();
    other.create("a", "second").await.unwrap();
    let [first] = <[Entry; 1]>::try_from(entries(&*other).await).unwrap();
    assert_eq!((first.name.as_str(), first.value.as_str(), first.lease), ("a", "first", one.id()));

    one.remove("a", first.revision + 1).await.unwrap();
    assert_eq!(names(&*one).await, ["a"]);
    one.remove("a", first.revision).await.unwrap();
    other.create("a", "second").await.unwrap();
    one.remove("a", first.revision).await.unwrap();
    one.create("b", "").await.unwrap();
    let [second, third] = <[Entry; 2]>::try_from(entries(&*one).await).unwrap();
    assert!(
        second.lease == other.id() && first.revision < second.revision && second.revision < third.revision
    );

    other.revoke().await.unwrap();
    other.revoke().await.unwrap();
    assert_eq!(names(&*one).await, ["b"]);
    assert_eq!(
        (other.renew().await, other.create("c", "").await),
        (Err(StoreError::Expired), Err(StoreError::Expired))
    );

    let brief = store.grant(&node, SHORT).await.unwrap();
    brief.create("c", "").await.unwrap();
    let granted_at = Instant::now();
    let mut renewed_at = granted_at;
    while renewed_at - granted_at < SHORT {
        sleep(SHORT / 10).await;
        renewed_at = Instant::now();
        brief.renew().await.unwrap();
    }
    while names(&*one).await == ["b", "c"] {
        assert!(renewed_at.elapsed() < LONG / 2, "the lease has not expired");
        sleep(Duration::from_millis(50)).await;
    }
    assert!(renewed_at.elapsed() >= brief.ttl(), "the lease has expired early");
    assert_eq!(
        (brief.renew().await, names(&*foreign).await),
        (Err(StoreError::Expired), vec!["a".to_owned()])
    );
}

#[tokio::test]
async fn memory_store_keeps_the_contract() {
    check_contract(&MemoryStore::new(), &MemoryStore::new()).await;
}

#[tokio::test]
async fn simulated_store_keeps_the_contract() {
    let stores = [SimulatedStore::new(), SimulatedStore::new()];
    for store in &stores {
        store.serve(&Node::builder().start().await.unwrap());
    }
    check_contract(&stores[0], &stores[1]).await;
}

#[tokio::test]
async fn etcd_keeps_the_contract_with_a_dead_endpoint_and_with_credentials() {
    let Some(etcd) = Engine::etcd() else { return };
    let store = from_url(&format!("etcd://127.0.0.1:1,{}/bank", etcd.address)).unwrap();
    let node = Node::builder().start().await.unwrap();
    first_grant(&store, &node).await.unwrap();
    check_contract(&store, &from_url(&etcd.url("/bank/nested")).unwrap()).await;

    let endpoint = format!("http://{}", etcd.address);
    for (path, body) in [
        ("user/add", json!({ "name": "root", "password": "sesame" })),
        ("role/add", json!({ "name": "root" })),
        ("user/grant", json!({ "user": "root", "role": "root" })),
        ("enable", json!({})),
    ] {
        let url = format!("{endpoint}/v3/auth/{path}");
        assert_eq!(
            Client::new()
                .request(Method::POST, &url, HeaderMap::new(), body.to_string())
                .await
                .unwrap()
                .status,
            200
        );
    }
    let guarded = EtcdStore::new([&endpoint], "/guarded").unwrap();
    check_credentials(&guarded.clone().credentials("root", "sesame"), &guarded.credentials("root", "wrong"))
        .await;
}

#[tokio::test]
async fn zookeeper_keeps_the_contract_with_a_dead_server_and_with_credentials() {
    let Some(zookeeper) = Engine::zookeeper() else { return };
    let store = from_url(&format!("ZK://127.0.0.1:1,{}/bank/", zookeeper.address)).unwrap();
    check_contract(&store, &from_url(&zookeeper.url("/bank/nested")).unwrap()).await;
    let guarded = ZooKeeperStore::new([&zookeeper.address], "/guarded").unwrap();
    check_credentials(&guarded.clone().credentials("ann", "sesame"), &guarded.credentials("ann", "wrong"))
        .await;
}

async fn check_credentials(allowed: &dyn LeaseStore, denied: &dyn LeaseStore) {
    let node = Node::builder().start().await.unwrap();
    let lease = allowed.grant(&node, LONG).await.unwrap();
    lease.create("a", "").await.unwrap();
    lease.renew().await.unwrap();
    assert_eq!(names(&*lease).await, ["a"]);
    let listed = async { denied.grant(&node, LONG).await?.list().await }.await;
    assert!(matches!(listed, Err(StoreError::Rejected(_))), "{listed:?}");
}

#[test]
fn invalid_urls_are_rejected() {
    for url in [
        "",
        "etcd://host:1",
        "etcd://host:1/",
        "etcd://host/a",
        "zk://u:p@host:1/a",
        "consul://host:1/a",
        "zk://a:1,/b",
    ] {
        assert!(matches!(from_url(url).err(), Some(StoreError::InvalidUrl(_))), "{url}");
    }
}
