//! Clusters of nodes in this process, on real engines that fail.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use futures::future::try_join_all;
use libprocess::prelude::*;
use libprocess::request;
use libprocess_cluster::store::{EtcdStore, LeaseStore, StoreError, from_url};
use libprocess_cluster::{Cluster, Error, FencingToken};
use parking_lot::Mutex;
use tokio::time::sleep;

use crate::contract::{LONG, first_grant};
use crate::engines::Engine;
use crate::etcd::{SMALL_QUOTA, enable_authentication, fill, make_room};
use crate::fixture::keys;

const TTL: Duration = Duration::from_secs(6);
const KEYS: u32 = 32;

request!(struct Ping -> ());

struct Idler;

impl Process for Idler {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_request(|_, _, Ping| ());
    }
}

/// The token of each activation of each key.
type Tokens = BTreeMap<String, Vec<FencingToken>>;

struct Service {
    store: Arc<dyn LeaseStore>,
    ttl: Duration,
    tokens: Arc<Mutex<Tokens>>,
}

struct Member {
    node: Node,
    cluster: Cluster,
}

impl Service {
    async fn new(store: Arc<dyn LeaseStore>, ttl: Duration) -> Self {
        let service = Self { store, ttl, tokens: Arc::default() };
        service.wait_for_store().await;
        service
    }

    async fn wait_for_store(&self) {
        let node = Node::builder().start().await.unwrap();
        first_grant(&self.store, &node).await.unwrap().revoke().await.unwrap();
    }

    async fn join(&self) -> Result<Member, Error> {
        let node = Node::builder().start().await.unwrap();
        let builder = Cluster::builder().store(Arc::clone(&self.store)).shards(16).lease_ttl(self.ttl);
        let (cluster, tokens) = (builder.spawn(&node)?, Arc::clone(&self.tokens));
        cluster.keyed("idlers", LONG * 10, move |activation| {
            tokens.lock().entry(activation.key().to_owned()).or_default().push(activation.token());
            Idler
        })?;
        cluster.join().await?;
        Ok(Member { node, cluster })
    }

    /// Returns two members, once each has actors and no shard is moving.
    async fn pair(&self) -> [Member; 2] {
        let members = [self.join().await.unwrap(), self.join().await.unwrap()];
        // A member has created all of its claims when it has joined.
        eventually("the shards have not settled", async || {
            let [one, other] = &members;
            let owned = [one.metric("shards_owned").await, other.metric("shards_owned").await];
            !owned.contains(&0.0) && owned[0] + owned[1] == 16.0 && one.owners() == other.owners()
        })
        .await;
        members[0].ask_all().await;
        members
    }

    fn tokens(&self) -> Tokens {
        self.tokens.lock().clone()
    }

    #[track_caller]
    fn assert_tokens_rise(&self) {
        for (key, tokens) in self.tokens() {
            assert!(tokens.is_sorted_by(|earlier, later| earlier < later), "{key}: {tokens:?}");
        }
    }
}

impl Member {
    async fn metric(&self, name: &str) -> f64 {
        let name = format!("libprocess/cluster/{name}");
        self.node.metrics().snapshot_of(&[&name], None).await[&name]
    }

    fn owners(&self) -> Vec<Option<std::net::SocketAddr>> {
        keys(KEYS).map(|key| self.cluster.owner(&key)).collect()
    }

    async fn ask_all(&self) {
        let idlers = self.cluster.keys("idlers");
        try_join_all(keys(KEYS).map(|key| idlers.get(key).with_timeout(LONG).ask(&Ping))).await.unwrap();
    }
}

async fn eventually(failure: &str, condition: impl AsyncFn() -> bool) {
    let deadline = Instant::now() + LONG;
    while !condition().await {
        assert!(Instant::now() < deadline, "{failure}");
        sleep(Duration::from_millis(100)).await;
    }
}

async fn check_outage(mut engine: Engine, outage: Duration) {
    let service = Service::new(from_url(&engine.url("/bank")).unwrap(), TTL).await;
    let members = service.pair().await;
    let before = service.tokens();

    engine.kill();
    sleep(outage).await;
    for member in &members {
        eventually("the lease has not lapsed", async || member.metric("lease_valid").await == 0.0).await;
    }
    engine.start();
    for member in &members {
        member.ask_all().await;
        assert_eq!(member.metric("leases_lost").await, 0.0);
    }
    assert_eq!(service.tokens(), before);
}

#[tokio::test(flavor = "multi_thread")]
async fn actors_outlast_an_outage_of_etcd() {
    let Some(etcd) = Engine::etcd() else { return };
    check_outage(etcd, TTL + TTL / 4).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn actors_outlast_an_outage_of_zookeeper() {
    let Some(zookeeper) = Engine::zookeeper() else { return };
    check_outage(zookeeper, TTL * 2).await;
}

/// One of the three is the leader, and one is the server that the members use.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn keys_are_served_while_any_one_of_three_etcd_servers_hangs() {
    let Some(servers) = Engine::etcd_trio() else { return };
    let addresses = servers.each_ref().map(|server| server.address.as_str()).join(",");
    let ttl = Duration::from_secs(10);
    let service = Service::new(from_url(&format!("etcd://{addresses}/bank")).unwrap(), ttl).await;
    let members = service.pair().await;
    for server in &servers {
        server.signal("STOP");
        sleep(ttl + ttl / 4).await;
        for member in &members {
            member.ask_all().await;
            assert_eq!(member.metric("leases_lost").await, 0.0);
        }
        server.signal("CONT");
        sleep(ttl / 2).await;
    }
    service.assert_tokens_rise();
}

/// Returns the members of a snapshot. The second has left since, so the first has tokens that the snapshot lacks.
async fn outgrow_snapshot(etcd: &Engine, service: &Service) -> [Member; 2] {
    let [stayer, leaver] = service.pair().await;
    etcd.etcdctl("snapshot save backup").await;
    leaver.cluster.leave().await.unwrap();
    stayer.ask_all().await;
    [stayer, leaver]
}

#[tokio::test(flavor = "multi_thread")]
async fn tokens_rise_after_a_restore_under_a_running_member() {
    let Some(mut etcd) = Engine::etcd() else { return };
    let service = Service::new(from_url(&etcd.url("/bank")).unwrap(), TTL).await;
    let [stayer, _leaver] = outgrow_snapshot(&etcd, &service).await;
    let before = service.tokens();

    etcd.restore("backup").await;
    eventually("the member has kept claims that are gone", async || stayer.metric("leases_lost").await > 0.0)
        .await;
    stayer.ask_all().await;
    assert_ne!(service.tokens(), before);
    service.assert_tokens_rise();
}

/// The snapshot still has the leases of the members, which no longer answer.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn tokens_rise_after_a_restore_that_no_member_has_survived() {
    let Some(mut etcd) = Engine::etcd() else { return };
    let service = Service::new(from_url(&etcd.url("/bank")).unwrap(), TTL).await;
    let [last, _leaver] = outgrow_snapshot(&etcd, &service).await;
    last.cluster.leave().await.unwrap();

    etcd.restore("backup").await;
    service.wait_for_store().await;
    service.join().await.unwrap().ask_all().await;
    service.assert_tokens_rise();
}

/// The new member finds no epoch, and has only its clock.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes minutes"]
async fn tokens_rise_after_a_restore_to_before_the_cluster_began() {
    let Some(mut etcd) = Engine::etcd() else { return };
    let service = Service::new(from_url(&etcd.url("/bank")).unwrap(), TTL).await;
    etcd.etcdctl("snapshot save backup").await;
    let members = service.pair().await;
    for member in &members {
        member.cluster.leave().await.unwrap();
    }

    // Each join raises the epoch, which can put it that many seconds ahead of the clock.
    sleep(Duration::from_secs(members.len() as u64)).await;
    etcd.restore("backup").await;
    service.wait_for_store().await;
    service.join().await.unwrap().ask_all().await;
    service.assert_tokens_rise();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_full_etcd_refuses_a_join_and_a_leave_and_takes_no_key_down() {
    let Some(etcd) = Engine::etcd_with("http", &[SMALL_QUOTA]) else { return };
    let service = Service::new(from_url(&etcd.url("/bank")).unwrap(), TTL * 2).await;
    let [stayer, leaver] = service.pair().await;
    let before = service.tokens();
    let names_the_fix = |error: &StoreError| error.to_string().contains("etcdctl alarm disarm");

    fill(&etcd).await;
    let joined = service.join().await.err();
    assert!(matches!(&joined, Some(Error::Store(error)) if names_the_fix(error)), "{joined:?}");
    let left = leaver.cluster.leave().await;
    assert!(matches!(&left, Err(Error::LeaveRefused(error)) if names_the_fix(error)), "{left:?}");
    assert_eq!(leaver.metric("store_refuses_writes").await, 1.0);
    stayer.ask_all().await;
    assert_eq!(service.tokens(), before);

    make_room(&etcd).await;
    leaver.cluster.leave().await.unwrap();
    stayer.ask_all().await;
    service.assert_tokens_rise();
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_keeps_working_when_authentication_is_turned_on() {
    let Some(etcd) = Engine::etcd() else { return };
    let store = EtcdStore::new([format!("http://{}", etcd.address)], "/bank").unwrap();
    let service = Service::new(Arc::new(store.credentials("ann", "sesame")), TTL).await;
    let [stayer, leaver] = service.pair().await;

    enable_authentication(&etcd, "").await;
    leaver.cluster.leave().await.unwrap();
    stayer.ask_all().await;
    assert_eq!(stayer.metric("leases_lost").await, 0.0);
    service.assert_tokens_rise();
}
