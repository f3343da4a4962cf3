//! What is particular to ZooKeeper: ACLs, and sessions that outlast a server.

use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::Node;
use libprocess_cluster::store::{Lease, LeaseStore, StoreError, ZooKeeperStore};
use tokio::time::{sleep, timeout};
use zookeeper_client::{Acls, Client, CreateMode};

use crate::contract::{LONG, first_grant, names};
use crate::engines::Engine;

fn store(server: &Engine, path: &str) -> ZooKeeperStore {
    ZooKeeperStore::new([&server.address], path).unwrap()
}

async fn grant(store: &ZooKeeperStore) -> Result<Arc<dyn Lease>, StoreError> {
    store.grant(&Node::builder().start().await.unwrap(), LONG).await
}

#[track_caller]
fn assert_rejected<T>(outcome: Result<T, StoreError>, path: &str) {
    let error = outcome.err();
    assert!(matches!(&error, Some(StoreError::Rejected(text)) if text.contains(path)), "{error:?}");
}

pub(crate) async fn check_credentials(server: &Engine) {
    let lease = grant(&store(server, "/guarded").credentials("ann", "sesame")).await.unwrap();
    lease.create("a", "").await.unwrap();
    lease.renew().await.unwrap();
    assert_eq!(names(&*lease).await, ["a"]);
    let denied = store(server, "/guarded").credentials("ann", "wrong");
    assert_rejected(async { grant(&denied).await?.list().await }.await, "/guarded");
}

pub(crate) async fn check_prepared_path(server: &Engine) {
    let administrator =
        Client::connector().with_session_timeout(LONG).connect(&server.address).await.unwrap();
    administrator.mkdir("/apps/bank", &CreateMode::Persistent.with_acls(Acls::anyone_all())).await.unwrap();
    administrator.set_acl("/apps", &Acls::anyone_read(), None).await.unwrap();

    let lease = grant(&store(server, "/apps/bank")).await.unwrap();
    lease.create("a", "").await.unwrap();
    assert_eq!(names(&*lease).await, ["a"]);
    assert_rejected(grant(&store(server, "/apps/shop")).await, "/apps/shop");
}

pub(crate) async fn check_unreadable_entries(server: &Engine) {
    let open = grant(&store(server, "/mixed")).await.unwrap();
    let guarded = grant(&store(server, "/mixed").credentials("ann", "sesame")).await.unwrap();
    guarded.create("a", "").await.unwrap();
    assert_rejected(open.list().await, "/mixed/a");

    guarded.create_permanent("epoch-1").await.unwrap();
    guarded.revoke().await.unwrap();
    assert_rejected(open.list().await, "/mixed/epoch-1");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn a_session_survives_an_outage_of_several_ttls() {
    const TTL: Duration = Duration::from_secs(6);
    let Some(mut server) = Engine::zookeeper() else { return };
    let node = Node::builder().start().await.unwrap();
    let store = store(&server, "/bank");
    first_grant(&store, &node).await.unwrap();
    let lease = store.grant(&node, TTL).await.unwrap();
    lease.create("a", "").await.unwrap();
    let renew = async || {
        sleep(TTL / 24).await;
        let outcome = timeout(TTL / 4, lease.renew()).await;
        assert_ne!(outcome, Ok(Err(StoreError::Expired)));
        outcome == Ok(Ok(()))
    };

    // The client reconnects by itself after the first outage, and gives up during the second.
    for outage in [TTL, TTL * 3] {
        server.kill();
        let restarting = tokio::task::spawn_blocking(move || {
            std::thread::sleep(outage);
            server.start();
            server
        });
        let deadline = Instant::now() + outage + LONG;
        while !renew().await {
            assert!(Instant::now() < deadline, "the session was not resumed");
        }
        server = restarting.await.unwrap();
        assert_eq!(names(&*lease).await, ["a"]);
    }
    lease.revoke().await.unwrap();
    assert_eq!(names(&*store.grant(&node, TTL).await.unwrap()).await, [""; 0]);
}
