//! TLS between nodes, and between nodes and clients.

mod authority;
mod duplex;

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::time::{Duration, Instant};

use authority::{Authority, LOCALHOST, Subject};
use libprocess::http::{Client, HeaderMap, Method, Response};
use libprocess::tls::{Settings, Tls, TlsError};
use libprocess::{Context, Node, Process, Upid};
use openssl::hash::MessageDigest;
use openssl::ssl::{SslConnector, SslMethod, SslStream, SslVerifyMode, SslVersion};
use tokio::sync::mpsc;
use tokio::time::timeout;

/// Far longer than any of these tests needs on a busy machine.
const TIMEOUT: Duration = Duration::from_secs(20);

/// Reports the messages and exits that it receives, and serves a greeting.
struct Echo {
    received: mpsc::UnboundedSender<String>,
    linked: Option<Upid>,
}

impl Process for Echo {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        cx.install_raw("Say", |echo, _cx, _from, body| {
            let _ = echo.received.send(String::from_utf8_lossy(body).into_owned());
        });
        cx.route("hello", "Greets.", |_echo, _cx, _request| Response::text("hello"));
        if let Some(linked) = self.linked.clone() {
            cx.link(&linked);
            cx.send_raw(&linked, "Say", b"first".to_vec());
            cx.send_raw(&linked, "Say", b"second".to_vec());
        }
    }

    fn exited(&mut self, _cx: &mut Context<Self>, pid: &Upid) {
        let _ = self.received.send(format!("{} exited", pid.id()));
    }
}

struct Peer {
    node: Node,
    upid: Upid,
    received: mpsc::UnboundedReceiver<String>,
}

impl Peer {
    async fn start(settings: Option<Settings>, linked: Option<&Upid>) -> Self {
        let mut builder = Node::builder();
        if let Some(settings) = settings {
            builder = builder.tls(Tls::new(settings).unwrap());
        }
        let node = builder.start().await.unwrap();
        let (sender, received) = mpsc::unbounded_channel();
        let echo = node.spawn_as("echo", Echo { received: sender, linked: linked.cloned() }).unwrap();
        Self { upid: echo.upid().clone(), node, received }
    }

    async fn next(&mut self) -> String {
        timeout(TIMEOUT, self.received.recv()).await.expect("an event is received").unwrap()
    }

    async fn get(&self, scheme: &str, client: &Client) -> Result<String, String> {
        let url = format!("{scheme}://{}/echo/hello", self.node.address());
        let response = client.request(Method::GET, &url, HeaderMap::new(), "").await;
        let body =
            response.map_err(|error| chain(&error))?.bytes(100).await.map_err(|error| chain(&error))?;
        Ok(String::from_utf8_lossy(&body).into_owned())
    }
}

fn chain(error: &dyn std::error::Error) -> String {
    let mut text = error.to_string();
    let mut cause = error.source();
    while let Some(error) = cause {
        text = format!("{text}: {error}");
        cause = error.source();
    }
    text
}

fn client(settings: Settings) -> Client {
    Client::builder().tls(&Tls::new(settings).unwrap()).build()
}

/// Starts two nodes, one of which links to the other and sends it messages.
async fn talk(server: Option<Settings>, sender: Option<Settings>) -> Result<(), String> {
    let mut server = Peer::start(server, None).await;
    let mut sender = Peer::start(sender, Some(&server.upid)).await;
    let outcome = tokio::select! {
        event = server.next() => {
            assert_eq!((event.as_str(), server.next().await.as_str()), ("first", "second"));
            server.node.shutdown().await;
            assert_eq!(sender.next().await, "echo exited");
            Ok(())
        }
        event = sender.next() => Err(event),
    };
    sender.node.shutdown().await;
    server.node.shutdown().await;
    outcome
}

fn verifying(mut settings: Settings) -> Settings {
    settings.verify_cert = true;
    settings.verify_ip_address = true;
    settings
}

fn downgrading(mut settings: Settings) -> Settings {
    settings.support_downgrade = true;
    settings
}

#[tokio::test]
async fn nodes_with_tls_exchange_messages_and_report_exits() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = verifying(ours.node(LOCALHOST));
    talk(Some(settings.clone()), Some(settings)).await.unwrap();
}

#[cfg(feature = "serde")]
#[tokio::test]
async fn remote_ask_works_only_for_a_node_with_tls() {
    use libprocess::remote::{AskError, RemotePid};

    use crate::remote::asks::{Halve, Server};

    let dir = tempfile::tempdir().unwrap();
    let settings = verifying(Authority::new(dir.path(), "ours").node(LOCALHOST));
    let server = Peer::start(Some(settings.clone()), None).await.node.spawn(Server::default());
    for (settings, expected) in [(Some(settings), Ok(Ok(2))), (None, Err(AskError::ConnectionLost))] {
        let client = Peer::start(settings, None).await.node;
        assert_eq!(RemotePid::new(&client, server.upid().clone()).ask(&Halve(4)).await, expected);
    }
}

#[tokio::test]
async fn plaintext_nodes_are_rejected_without_downgrade() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = ours.node(LOCALHOST);
    assert_eq!(talk(Some(settings.clone()), None).await, Err("echo exited".to_owned()));
    assert_eq!(talk(None, Some(settings)).await, Err("echo exited".to_owned()));
}

#[tokio::test]
async fn downgrade_allows_plaintext_nodes_and_clients() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = downgrading(ours.node(LOCALHOST));
    talk(Some(settings.clone()), None).await.unwrap();
    talk(None, Some(settings.clone())).await.unwrap();
    talk(Some(settings.clone()), Some(settings.clone())).await.unwrap();
    let peer = Peer::start(Some(settings.clone()), None).await;
    assert_eq!(peer.get("http", &Client::new()).await.unwrap(), "hello");
    assert_eq!(peer.get("https", &client(settings)).await.unwrap(), "hello");
    peer.node.shutdown().await;
}

#[tokio::test]
async fn http_clients_must_use_tls() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = verifying(ours.node(LOCALHOST));
    let peer = Peer::start(Some(settings.clone()), None).await;
    assert_eq!(peer.get("https", &client(settings)).await.unwrap(), "hello");
    assert!(peer.get("http", &Client::new()).await.is_err());
    peer.node.shutdown().await;
}

#[tokio::test]
async fn invalid_certificates_are_rejected_if_verification_is_on() {
    let dir = tempfile::tempdir().unwrap();
    let (ours, other) = (Authority::new(dir.path(), "ours"), Authority::new(dir.path(), "other"));
    ours.issue("client", LOCALHOST);
    for (server, cause) in [
        (other.node(LOCALHOST), "untrusted authority"),
        (ours.node(Subject { expired: true, ..LOCALHOST }), "expired"),
        (ours.node(Subject { dns: "elsewhere", ip: None, ..LOCALHOST }), "wrong subject"),
    ] {
        let trusting = ours.settings("client");
        assert_eq!(talk(Some(server.clone()), Some(trusting.clone())).await, Ok(()), "{cause}, not verified");
        let refused = talk(Some(server), Some(verifying(trusting))).await;
        assert_eq!(refused, Err("echo exited".to_owned()), "{cause}");
    }
}

#[tokio::test]
async fn certificate_may_match_the_name_or_the_address() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    ours.issue("client", LOCALHOST);
    let by_address = ours.node(Subject { dns: "elsewhere", ..LOCALHOST });
    assert_eq!(talk(Some(by_address.clone()), Some(verifying(ours.settings("client")))).await, Ok(()));
    // The address matches only if IP address verification is enabled.
    let mut by_name = ours.settings("client");
    by_name.verify_cert = true;
    assert!(talk(Some(by_address), Some(by_name)).await.is_err());
}

#[tokio::test]
async fn client_accepts_a_certificate_for_the_address_or_its_name() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    ours.issue("client", LOCALHOST);
    let mut settings = ours.settings("client");
    settings.verify_cert = true;
    let client = client(settings);
    for (subject, expected) in [
        (Subject { ip: None, ..LOCALHOST }, true),
        (Subject { dns: "elsewhere", ..LOCALHOST }, true),
        (Subject { dns: "elsewhere", ip: None, ..LOCALHOST }, false),
    ] {
        let peer = Peer::start(Some(ours.node(subject)), None).await;
        let response = peer.get("https", &client).await;
        assert_eq!(response.is_ok(), expected, "{} {:?}: {response:?}", subject.dns, subject.ip);
        peer.node.shutdown().await;
    }
}

#[tokio::test]
async fn name_in_a_url_must_match_the_certificate_if_verification_is_on() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    ours.issue("client", LOCALHOST);
    for (dns, verify_cert, expected) in
        [("localhost", true, true), ("elsewhere", true, false), ("elsewhere", false, true)]
    {
        let mut settings = ours.settings("client");
        settings.verify_cert = verify_cert;
        let peer = Peer::start(Some(ours.node(Subject { dns, ..LOCALHOST })), None).await;
        let url = format!("https://localhost:{}/", peer.node.address().port());
        let response = client(settings).request(Method::GET, &url, HeaderMap::new(), "").await;
        assert_eq!(response.is_ok(), expected, "{dns}, {verify_cert}: {:?}", response.err());
        peer.node.shutdown().await;
    }
}

#[tokio::test]
async fn common_name_identifies_a_server_until_it_is_revoked() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    ours.issue("client", Subject { serial: 8, ..LOCALHOST });
    let peer = Peer::start(Some(ours.node(Subject { is_legacy: true, ..LOCALHOST })), None).await;
    let mut settings = verifying(ours.settings("client"));
    let as_node = client(settings.clone());
    std::fs::write(ours.path("revoked"), "07").unwrap();
    settings.revoked_file = Some(ours.path("revoked"));
    let url = format!("https://localhost:{}/", peer.node.address().port());
    for client in [as_node, Client::builder().trust(ours.path("ca.pem")).build()] {
        client.request(Method::GET, &url, HeaderMap::new(), "").await.unwrap();
    }
    let refused = client(settings).request(Method::GET, &url, HeaderMap::new(), "").await;
    assert!(chain(&refused.unwrap_err()).contains("certificate revoked"));
    peer.node.shutdown().await;
}

#[tokio::test]
async fn require_cert_rejects_clients_without_a_valid_certificate() {
    let dir = tempfile::tempdir().unwrap();
    let (ours, other) = (Authority::new(dir.path(), "ours"), Authority::new(dir.path(), "other"));
    let mut server = verifying(ours.node(LOCALHOST));
    server.require_cert = true;
    let peer = Peer::start(Some(server.clone()), None).await;
    ours.issue("client", LOCALHOST);
    assert_eq!(peer.get("https", &client(ours.settings("client"))).await.unwrap(), "hello");

    let mut without = Settings::default();
    without.ca_file = Some(ours.path("ca.pem"));
    assert!(peer.get("https", &client(without)).await.is_err());
    other.issue("client", LOCALHOST);
    assert!(peer.get("https", &client(other.settings("client"))).await.is_err());
    ours.issue("far", Subject { dns: "far", ip: Some("10.0.0.1"), ..LOCALHOST });
    assert!(peer.get("https", &client(ours.settings("far"))).await.is_err());
    peer.node.shutdown().await;
}

#[test]
fn own_certificate_with_a_sha_1_signature_requires_weak_ciphers() {
    let dir = tempfile::tempdir().unwrap();
    let mut settings =
        Authority::new(dir.path(), "ours").node(Subject { digest: MessageDigest::sha1, ..LOCALHOST });
    let loaded = Tls::new(settings.clone());
    assert!(matches!(loaded, Err(TlsError::File { what: "certificate", .. })), "{loaded:?}");
    settings.ciphers = Some("DEFAULT@SECLEVEL=0".to_owned());
    Tls::new(settings).unwrap();
}

/// Performs a handshake with exactly one TLS version.
fn handshake(address: SocketAddr, version: SslVersion) -> Result<SslStream<TcpStream>, String> {
    let mut builder = SslConnector::builder(SslMethod::tls_client()).unwrap();
    builder.set_verify(SslVerifyMode::NONE);
    builder.set_cipher_list("DEFAULT@SECLEVEL=0").unwrap();
    builder.set_min_proto_version(Some(version)).unwrap();
    builder.set_max_proto_version(Some(version)).unwrap();
    let stream = TcpStream::connect(address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    let configuration = builder.build().configure().unwrap().verify_hostname(false);
    configuration.connect("localhost", stream).map_err(|error| error.to_string())
}

async fn supports(peer: &Peer, version: SslVersion) -> bool {
    let address = peer.node.address();
    tokio::task::spawn_blocking(move || handshake(address, version).is_ok()).await.unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn old_tls_versions_work_only_if_enabled() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let mut settings = ours.node(LOCALHOST);
    let peer = Peer::start(Some(settings.clone()), None).await;
    assert!(!supports(&peer, SslVersion::TLS1_1).await);
    assert!(supports(&peer, SslVersion::TLS1_2).await);
    assert!(supports(&peer, SslVersion::TLS1_3).await);
    peer.node.shutdown().await;

    settings.tls_1_1 = true;
    settings.tls_1_2 = false;
    settings.tls_1_3 = true;
    let peer = Peer::start(Some(settings), None).await;
    assert!(supports(&peer, SslVersion::TLS1_1).await);
    assert!(!supports(&peer, SslVersion::TLS1_2).await, "a version between two enabled ones can be disabled");
    assert!(supports(&peer, SslVersion::TLS1_3).await);
    peer.node.shutdown().await;
}

async fn serial(peer: &Peer) -> String {
    let address = peer.node.address();
    let serial = tokio::task::spawn_blocking(move || {
        let stream = handshake(address, SslVersion::TLS1_3).unwrap();
        let certificate = stream.ssl().peer_certificate().unwrap();
        certificate.serial_number().to_bn().unwrap().to_dec_str().unwrap().to_string()
    });
    serial.await.unwrap()
}

async fn wait_for_serial(peer: &Peer, wanted: &str) {
    let begun = Instant::now();
    while serial(peer).await != wanted {
        assert!(begun.elapsed() < TIMEOUT, "the certificate was not reloaded");
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn certificates_are_reloaded_when_their_files_change() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let peer = Peer::start(Some(ours.node(LOCALHOST)), None).await;
    wait_for_serial(&peer, "7").await;
    ours.issue("node", Subject { serial: 8, ..LOCALHOST });
    wait_for_serial(&peer, "8").await;
    peer.node.shutdown().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn garbage_closes_only_its_own_connection() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = downgrading(ours.node(LOCALHOST));
    let peer = Peer::start(Some(settings.clone()), None).await;
    let address = peer.node.address();
    let closed = tokio::task::spawn_blocking(move || {
        for garbage in [&b"\x16\x03\x01\xff\xff"[..], b"\x16garbage garbage garbage garbage", b"\x16"] {
            let mut stream = TcpStream::connect(address).unwrap();
            stream.set_read_timeout(Some(TIMEOUT)).unwrap();
            stream.write_all(garbage).unwrap();
            // The connection may already be closed.
            let _ = stream.shutdown(std::net::Shutdown::Write);
            // The server may send an alert first, or reset the connection.
            let _ = stream.read_to_end(&mut Vec::new());
        }
    });
    closed.await.unwrap();
    assert_eq!(peer.get("https", &client(settings)).await.unwrap(), "hello");
    peer.node.shutdown().await;
}

#[test]
fn errors_name_the_invalid_file_or_setting() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    ours.issue("node", LOCALHOST);
    ours.issue("other", LOCALHOST);
    std::fs::write(ours.path("empty"), "").unwrap();
    let settings = |change: &dyn Fn(&mut Settings)| {
        let mut settings = ours.settings("node");
        change(&mut settings);
        Tls::new(settings).map(drop).unwrap_err()
    };
    let rows: [(TlsError, &str); 6] = [
        (settings(&|it| it.key_file = Some(ours.path("missing"))), "missing: No such file"),
        (
            settings(&|it| it.key_file = Some(ours.path("other.key"))),
            "other.key: it does not match the certificate",
        ),
        (settings(&|it| it.cert_file = Some(ours.path("empty"))), "the certificate from"),
        (settings(&|it| it.ca_file = Some(ours.path("empty"))), "empty: the file contains no certificates"),
        (settings(&|it| it.ciphers = Some("NO-SUCH".to_owned())), "LIBPROCESS_SSL_CIPHERS: 'NO-SUCH'"),
        (settings(&|it| it.ecdh_curves = Some("oval".to_owned())), "LIBPROCESS_SSL_ECDH_CURVES: 'oval'"),
    ];
    for (error, expected) in rows {
        assert!(error.to_string().contains(expected), "{error}");
    }
}

/// OpenSSL locates the system trust store through the environment, so the test reruns itself in a child
/// process.
#[tokio::test]
async fn configured_ca_replaces_the_system_trust_store() {
    let Some(dir) = std::env::var_os("AUTHORITIES_OF_TEST").map(std::path::PathBuf::from) else {
        let dir = tempfile::tempdir().unwrap();
        let mut test = std::process::Command::new(std::env::current_exe().unwrap());
        test.arg("configured_ca_replaces_the_system_trust_store").env("AUTHORITIES_OF_TEST", dir.path());
        let output = test.env("SSL_CERT_FILE", dir.path().join("system/ca.pem")).output().unwrap();
        let stdout = String::from_utf8_lossy(&output.stdout);
        return assert!(stdout.contains("ok. 1 passed"), "{stdout}");
    };
    let (ours, system) = (Authority::new(&dir, "ours"), Authority::new(&dir, "system"));
    let stranger = system.node(LOCALHOST);
    let mut settings = verifying(ours.node(LOCALHOST));
    let peer = Peer::start(Some(stranger.clone()), None).await;
    let refused = peer.get("https", &client(settings.clone())).await.unwrap_err();
    assert!(refused.contains("server certificate verification failed"), "{refused}");
    assert_eq!(talk(Some(stranger), Some(settings.clone())).await, Err("echo exited".to_owned()));
    settings.ca_file = None;
    assert_eq!(peer.get("https", &client(settings)).await.unwrap(), "hello");
    peer.node.shutdown().await;
}

#[test]
fn key_of_a_different_type_than_the_certificate_is_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let ours = Authority::new(dir.path(), "ours");
    let settings = ours.node(LOCALHOST);
    let key = openssl::pkey::PKey::generate_ed25519().unwrap();
    std::fs::write(ours.path("node.key"), key.private_key_to_pem_pkcs8().unwrap()).unwrap();
    let error = Tls::new(settings).unwrap_err().to_string();
    assert!(error.contains("node.key: it does not match the certificate"), "{error}");
}
