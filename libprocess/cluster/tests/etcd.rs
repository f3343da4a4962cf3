//! What is particular to etcd: TLS, logins, failover and the quota.

use std::net::TcpListener;
use std::sync::Arc;
use std::time::{Duration, Instant};

use libprocess::Node;
use libprocess_cluster::store::{EtcdStore, Lease, LeaseStore, StoreError, Tls, from_url};
use tokio::io::copy_bidirectional;
use tokio::net::TcpStream;
use tokio::process::Command;
use tokio::sync::Notify;
use tokio::time::{sleep, timeout};

use crate::certificates::Authority;
use crate::contract::{LONG, entries, first_grant, names};
use crate::engines::Engine;

/// A quota that is quickly filled.
pub(crate) const SMALL_QUOTA: &str = "--quota-backend-bytes=1000000";

fn store(protocol: &str, etcd: &Engine) -> EtcdStore {
    EtcdStore::new([format!("{protocol}://{}", etcd.address)], "/bank").unwrap()
}

async fn node() -> Node {
    Node::builder().start().await.unwrap()
}

/// Uses each operation that needs a permission.
async fn use_lease(lease: &dyn Lease) -> Result<(), StoreError> {
    let name = format!("entry-{}", lease.id());
    lease.create(&name, "").await?;
    lease.renew().await?;
    let entry = lease.list().await?.into_iter().find(|entry| entry.name == name).unwrap();
    lease.remove(&name, entry.revision).await
}

async fn use_store(store: &dyn LeaseStore) -> Result<(), StoreError> {
    let node = node().await;
    let lease = store.grant(&node, LONG).await?;
    use_lease(&*lease).await?;
    lease.revoke().await
}

#[track_caller]
fn assert_rejected<T>(outcome: Result<T, StoreError>, cause: &str) {
    let error = outcome.err();
    assert!(matches!(&error, Some(StoreError::Rejected(text)) if text.contains(cause)), "{error:?}");
}

/// Adds the user `ann`, who may use `/bank/` only, and turns authentication on.
pub(crate) async fn enable_authentication(etcd: &Engine, flags: &str) {
    for command in [
        "user add root:secret",
        "user add ann:sesame",
        "role add bank",
        "role grant-permission bank readwrite /bank/ --prefix",
        "user grant-role ann bank",
        "auth enable",
    ] {
        etcd.etcdctl(&format!("{flags} {command}")).await;
    }
}

/// Writes outside the cluster's prefix until etcd raises the alarm NOSPACE.
pub(crate) async fn fill(etcd: &Engine) {
    let node = node().await;
    let lease = first_grant(&from_url(&etcd.url("/ballast")).unwrap(), &node).await.unwrap();
    let ballast = "x".repeat(200_000);
    for number in 0.. {
        if let Err(StoreError::Rejected(_)) = lease.create(&number.to_string(), &ballast).await {
            break;
        }
    }
    assert!(etcd.etcdctl("alarm list").await.contains("NOSPACE"));
    lease.revoke().await.unwrap();
}

/// Takes the steps that the error names.
pub(crate) async fn make_room(etcd: &Engine) {
    let status: serde_json::Value = serde_json::from_str(&etcd.etcdctl("get none -w json").await).unwrap();
    etcd.etcdctl(&format!("compact --physical {}", status["header"]["revision"])).await;
    etcd.etcdctl("defrag --cluster").await;
    etcd.etcdctl("alarm disarm").await;
}

#[tokio::test]
async fn a_login_follows_authentication_being_turned_on_and_off_and_tokens_that_expire() {
    let Some(etcd) = Engine::etcd_with("http", &["--auth-token-ttl=1"]) else { return };
    let node = node().await;
    let anonymous = store("http", &etcd);
    let lease = first_grant(&anonymous.clone().credentials("ann", "sesame"), &node).await.unwrap();
    use_lease(&*lease).await.unwrap();

    enable_authentication(&etcd, "").await;
    use_lease(&*lease).await.unwrap();
    assert_rejected(use_store(&anonymous).await, "user name is empty");
    assert_rejected(use_store(&anonymous.credentials("ann", "wrong")).await, "invalid user ID or password");
    let foreign = EtcdStore::new([format!("http://{}", etcd.address)], "/shop").unwrap();
    assert_rejected(use_store(&foreign.credentials("ann", "sesame")).await, "permission denied");

    let refusals = || etcd.log().matches("invalid auth token").count();
    let (before, deadline) = (refusals(), Instant::now() + LONG / 2);
    while refusals() == before {
        assert!(Instant::now() < deadline, "the token has not expired");
        sleep(Duration::from_millis(2500)).await;
        use_lease(&*lease).await.unwrap();
    }

    etcd.etcdctl("--user root:secret auth disable").await;
    use_lease(&*lease).await.unwrap();
}

fn serve_with_tls(authority: &Authority, more: &[&str]) -> Option<Engine> {
    authority.issue_for_server("server");
    let certificate = format!("--cert-file={}", authority.file("server.pem"));
    let key = format!("--key-file={}", authority.file("server.key"));
    Engine::etcd_with("https", &[&[certificate.as_str(), &key], more].concat())
}

#[tokio::test]
async fn the_server_is_verified_against_the_ca() {
    let authority = Authority::new();
    let Some(etcd) = serve_with_tls(&authority, &[]) else { return };
    let trusting = |file| store("https", &etcd).tls(Tls::new().authorities(file));
    let secure = trusting(authority.file("ca.pem")).unwrap();
    first_grant(&secure, &node().await).await.unwrap();
    use_store(&secure).await.unwrap();

    for doubting in [store("https", &etcd), trusting(Authority::new().file("ca.pem")).unwrap()] {
        let error = use_store(&doubting).await.unwrap_err().to_string();
        assert!(error.contains("invalid server certificate"), "{error}");
    }
    let error = trusting(authority.file("missing.pem")).unwrap_err();
    assert!(matches!(&error, StoreError::InvalidSetting(text) if text.contains("missing.pem")), "{error}");
    assert!(matches!(store("http", &etcd).tls(Tls::new()), Err(StoreError::InvalidUrl(_))));
}

/// The server's own certificate lacks `clientAuth`.
#[tokio::test]
async fn a_client_certificate_names_the_user_unless_there_are_credentials() {
    const URL: &str = "MESOS_TEST_ETCD_URL";
    // The test runs itself again to get another environment.
    if let Ok(url) = std::env::var(URL) {
        return use_store(&from_url(&url).unwrap()).await.unwrap();
    }
    let authority = Authority::new();
    let ca = authority.file("ca.pem");
    let flags = ["--client-cert-auth", &format!("--trusted-ca-file={ca}")];
    let Some(etcd) = serve_with_tls(&authority, &flags) else { return };
    let files_of = |name: &str| {
        authority.issue_for_client(name);
        [authority.file(&format!("{name}.pem")), authority.file(&format!("{name}.key"))]
    };
    let [ann, bob, root] = ["ann", "bob", "root"].map(files_of);
    let presenting = |[certificate, key]: &[String; 2]| {
        store("https", &etcd).tls(Tls::new().authorities(&ca).identity(certificate, key)).unwrap()
    };
    let node = node().await;
    let by_name = first_grant(&presenting(&ann), &node).await.unwrap();
    let by_password = presenting(&bob).credentials("ann", "sesame").grant(&node, LONG).await.unwrap();

    enable_authentication(&etcd, &format!("--cacert {ca} --cert {} --key {}", root[0], root[1])).await;
    use_lease(&*by_name).await.unwrap();
    use_lease(&*by_password).await.unwrap();
    assert_rejected(use_store(&presenting(&bob)).await, "permission denied");
    use_store(&store("https", &etcd).tls(Tls::new().authorities(&ca)).unwrap()).await.unwrap_err();

    let mut again = Command::new(std::env::current_exe().unwrap());
    again.args(["--exact", "etcd::a_client_certificate_names_the_user_unless_there_are_credentials"]);
    again.env(URL, format!("etcds://{}/bank", etcd.address)).env("ETCDCTL_USER", "ann:sesame");
    again.env("ETCDCTL_CACERT", &ca).env("ETCDCTL_CERT", &bob[0]).env("ETCDCTL_KEY", &bob[1]);
    let output = String::from_utf8(again.output().await.unwrap().stdout).unwrap();
    assert!(output.contains("ok. 1 passed"), "{output}");
}

/// Repeats the grant as a member does, with a timeout.
async fn grant_eventually(store: &EtcdStore, node: &Node) -> Arc<dyn Lease> {
    let deadline = Instant::now() + LONG;
    loop {
        if let Ok(Ok(lease)) = timeout(Duration::from_secs(2), store.grant(node, LONG)).await {
            return lease;
        }
        assert!(Instant::now() < deadline, "no lease was granted");
        sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test]
async fn an_endpoint_that_hangs_is_passed_over() {
    let Some(etcd) = Engine::etcd() else { return };
    let hanging = TcpListener::bind("127.0.0.1:0").unwrap();
    let endpoints = [hanging.local_addr().unwrap().to_string(), etcd.address.clone()];
    let store = EtcdStore::new(endpoints.map(|server| format!("http://{server}")), "/bank").unwrap();
    let node = node().await;
    let lease = grant_eventually(&store.credentials("ann", "sesame"), &node).await;
    timeout(LONG, use_lease(&*lease)).await.unwrap().unwrap();
}

/// Forwards connections to `server`. Those that are open at a notification hang from then on.
async fn balance(listener: tokio::net::TcpListener, server: String, hang: Arc<Notify>) {
    loop {
        let (mut client, _) = listener.accept().await.unwrap();
        let hanging = Arc::clone(&hang).notified_owned();
        let mut backend = TcpStream::connect(&server).await.unwrap();
        tokio::spawn(async move {
            tokio::select! {
                biased;
                () = hanging => std::future::pending().await,
                _ = copy_bidirectional(&mut client, &mut backend) => {}
            }
        });
    }
}

#[tokio::test]
async fn a_connection_that_hangs_is_replaced_even_with_one_endpoint() {
    let Some(etcd) = Engine::etcd() else { return };
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
    let store = EtcdStore::new([format!("http://{}", listener.local_addr().unwrap())], "/bank").unwrap();
    let hang = Arc::new(Notify::new());
    tokio::spawn(balance(listener, etcd.address.clone(), Arc::clone(&hang)));
    let node = node().await;
    let lease = first_grant(&store, &node).await.unwrap();

    hang.notify_waiters();
    timeout(Duration::from_secs(1), lease.renew()).await.unwrap_err();
    timeout(LONG, use_lease(&*lease)).await.unwrap().unwrap();
}

#[tokio::test]
async fn a_full_etcd_refuses_only_what_needs_space() {
    let Some(etcd) = Engine::etcd_with("http", &[SMALL_QUOTA]) else { return };
    let (node, store) = (node().await, store("http", &etcd));
    let (one, other) = (first_grant(&store, &node).await.unwrap(), store.grant(&node, LONG).await.unwrap());
    one.create("a", "").await.unwrap();
    one.create_permanent("epoch-1").await.unwrap();
    other.create("b", "").await.unwrap();

    fill(&etcd).await;
    assert_rejected(one.create("c", "").await, "database space exceeded");
    assert_rejected(one.create_permanent("epoch-2").await, "etcdctl defrag");
    assert_rejected(store.grant(&node, LONG).await, "etcdctl alarm disarm");
    one.renew().await.unwrap();
    other.revoke().await.unwrap();
    assert_eq!(names(&*one).await, ["a", "epoch-1"]);
    for entry in entries(&*one).await {
        one.remove(&entry.name, entry.revision).await.unwrap();
    }
    assert_eq!(entries(&*one).await, []);

    make_room(&etcd).await;
    use_store(&store).await.unwrap();
}

/// A token names a position in etcd's log, and etcd waits for that position before it answers.
#[tokio::test]
async fn a_login_is_repeated_after_a_restore() {
    let Some(mut etcd) = Engine::etcd() else { return };
    enable_authentication(&etcd, "").await;
    etcd.etcdctl("--user root:secret snapshot save backup").await;
    let node = node().await;
    let log_in = |etcd: &Engine| store("http", etcd).credentials("ann", "sesame");
    let earlier = log_in(&etcd);
    for _ in 0..10 {
        use_store(&earlier).await.unwrap();
    }
    let store = log_in(&etcd);
    use_store(&store).await.unwrap();

    etcd.restore("backup").await;
    first_grant(&log_in(&etcd), &node).await.unwrap();
    use_lease(&*grant_eventually(&store, &node).await).await.unwrap();
}
