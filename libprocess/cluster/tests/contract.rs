//! The contract of a lease store, for all stores.

use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use libprocess::Node;
use libprocess_cluster::store::{
    Entry, Lease, LeaseStore, MemoryStore, SimulatedStore, StoreError, from_url,
};
use tokio::net::TcpSocket;
use tokio::time::sleep;

use crate::engines::Engine;
use crate::zookeeper;

pub(crate) const LONG: Duration = Duration::from_secs(60);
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

pub(crate) async fn entries(lease: &dyn Lease) -> Vec<Entry> {
    let mut entries = lease.list().await.unwrap();
    entries.sort_by_key(|entry| entry.revision);
    entries
}

pub(crate) async fn names(lease: &dyn Lease) -> Vec<String> {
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

/// The store must be empty.
async fn check_permanent_entries(store: &dyn LeaseStore) {
    let node = Node::builder().start().await.unwrap();
    let (one, other) = (store.grant(&node, LONG).await.unwrap(), store.grant(&node, LONG).await.unwrap());
    one.create_permanent("epoch-1").await.unwrap();
    let listed = entries(&*one).await;
    one.revoke().await.unwrap();
    other.create_permanent("epoch-1").await.unwrap();
    other.create("epoch-1", "leased").await.unwrap();
    assert_eq!(entries(&*other).await, listed);
    let [entry] = <[Entry; 1]>::try_from(listed).unwrap();
    assert_eq!(entry, Entry { name: "epoch-1".into(), value: String::new(), lease: 0, ..entry });

    other.remove("epoch-1", entry.revision + 1).await.unwrap();
    assert_eq!(names(&*other).await, ["epoch-1"]);
    other.create_permanent("epoch-2").await.unwrap();
    other.remove("epoch-1", entry.revision).await.unwrap();
    assert_eq!(names(&*other).await, ["epoch-2"]);

    // A listing never falls between an entry and its successor.
    let reader = store.grant(&node, LONG).await.unwrap();
    let replacing = async {
        for epoch in 3..30 {
            let [old] = <[Entry; 1]>::try_from(entries(&*other).await).unwrap();
            let name = format!("epoch-{epoch}");
            other.create_permanent(&name).await.unwrap();
            other.remove(&old.name, old.revision).await.unwrap();
        }
    };
    let reading = async {
        loop {
            assert_ne!(entries(&*reader).await, []);
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        () = replacing => {}
        () = reading => {}
    }
}

/// An entry that is new in a listing is younger than all of the previous one. The store must be empty.
async fn check_listings_have_no_gaps(store: &dyn LeaseStore) {
    let node = Node::builder().start().await.unwrap();
    let (writer, reader) = (store.grant(&node, LONG).await.unwrap(), store.grant(&node, LONG).await.unwrap());
    let recreating = async {
        for round in 0..30 {
            writer.create(&format!("other-{round}"), "").await.unwrap();
            writer.create("same", "").await.unwrap();
            let same = entries(&*writer).await.pop().unwrap();
            writer.remove("same", same.revision).await.unwrap();
        }
    };
    let reading = async {
        let mut earlier = Vec::new();
        loop {
            let later = entries(&*reader).await;
            let revision_max = earlier.last().map_or(0, |entry: &Entry| entry.revision);
            assert!(later.iter().all(|entry| entry.revision > revision_max || earlier.contains(entry)));
            earlier = later;
            tokio::task::yield_now().await;
        }
    };
    tokio::select! {
        () = recreating => {}
        () = reading => {}
    }
}

/// Returns a socket that refuses connections.
fn dead_server() -> TcpSocket {
    let socket = TcpSocket::new_v4().unwrap();
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    socket
}

#[tokio::test]
async fn memory_store_keeps_the_contract() {
    check_contract(&MemoryStore::new(), &MemoryStore::new()).await;
    check_permanent_entries(&MemoryStore::new()).await;
}

#[tokio::test]
async fn simulated_store_keeps_the_contract() {
    let stores = [(); 3].map(|()| SimulatedStore::new());
    for store in &stores {
        store.serve(&Node::builder().start().await.unwrap());
    }
    check_contract(&stores[0], &stores[1]).await;
    check_permanent_entries(&stores[2]).await;
}

#[tokio::test]
async fn etcd_keeps_the_contract_with_a_dead_endpoint_and_a_config_file() {
    let Some(etcd) = Engine::etcd_with_config_file() else { return };
    let dead = dead_server();
    let store = from_url(&format!("etcd://{},{}/bank", dead.local_addr().unwrap(), etcd.address)).unwrap();
    check_contract(&store, &from_url(&etcd.url("/bank/nested")).unwrap()).await;
    check_permanent_entries(&from_url(&etcd.url("/ban")).unwrap()).await;
    check_listings_have_no_gaps(&from_url(&etcd.url("/shop")).unwrap()).await;
}

#[tokio::test]
async fn zookeeper_keeps_the_contract_with_a_dead_server_and_with_acls() {
    let Some(server) = Engine::zookeeper() else { return };
    let dead = dead_server();
    let store = from_url(&format!("ZK://{},{}/bank/", dead.local_addr().unwrap(), server.address)).unwrap();
    first_grant(&store, &Node::builder().start().await.unwrap()).await.unwrap();
    check_contract(&store, &from_url(&server.url("/bank/nested")).unwrap()).await;
    check_permanent_entries(&from_url(&server.url("/ban")).unwrap()).await;
    check_listings_have_no_gaps(&from_url(&server.url("/shop")).unwrap()).await;
    // These share the server, which is slow to start.
    zookeeper::check_credentials(&server).await;
    zookeeper::check_prepared_path(&server).await;
    zookeeper::check_unreadable_entries(&server).await;
}

/// One member with the greatest number of shards, and a second claim for each.
#[tokio::test]
#[ignore = "takes minutes"]
async fn engines_hold_thousands_of_claims_and_large_values() {
    let node = Node::builder().start().await.unwrap();
    for server in [Engine::etcd(), Engine::zookeeper()].into_iter().flatten() {
        let store = from_url(&server.url("/bank")).unwrap();
        let (one, other) =
            (first_grant(&store, &node).await.unwrap(), store.grant(&node, LONG).await.unwrap());
        one.create("member", &"kind ".repeat(100_000)).await.unwrap();
        let claims: Vec<_> =
            (0..8192).map(|slot| format!("claim-{slot}-{:x}-{:x}", u64::MAX, one.id())).collect();
        let value = "v".repeat(600);
        for batch in claims.chunks(64) {
            try_join_all(batch.iter().map(|name| one.create(name, &value))).await.unwrap();
            try_join_all([one.renew(), other.renew()]).await.unwrap();
        }
        assert_eq!(entries(&*other).await.len(), claims.len() + 1);
        one.revoke().await.unwrap();
        assert_eq!(entries(&*other).await, []);
    }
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
        "etcds://ann:sesame@host:1/a",
        "etcds://a b:1/a",
    ] {
        let error = from_url(url).err();
        assert!(matches!(&error, Some(StoreError::InvalidUrl(text)) if !text.contains("sesame")), "{url}");
    }
}
