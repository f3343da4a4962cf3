//! Tests of TLS certificate verification.

use std::net::TcpStream;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use libprocess_grpc::{CallOptions, Channel, Code, Runtime, Server, Status, Tls};
use openssl::asn1::Asn1Time;
use openssl::bn::BigNum;
use openssl::ec::{EcGroup, EcKey};
use openssl::hash::MessageDigest;
use openssl::nid::Nid;
use openssl::pkey::{PKey, Private};
use openssl::rsa::Rsa;
use openssl::ssl::{SslConnector, SslFiletype, SslMethod, SslVersion};
use openssl::x509::extension::{BasicConstraints, SubjectAlternativeName};
use openssl::x509::{X509, X509NameBuilder};

use crate::support::World;

struct Authority {
    key: PKey<Private>,
    certificate: X509,
    dir: PathBuf,
}

/// One key for all tests: generating an RSA key takes seconds with an unoptimized OpenSSL.
fn rsa_key() -> PKey<Private> {
    static KEY: LazyLock<Rsa<Private>> = LazyLock::new(|| Rsa::generate(2048).unwrap());
    PKey::from_rsa(KEY.clone()).unwrap()
}

impl Authority {
    fn new(dir: &Path, name: &str) -> Self {
        let curve = EcGroup::from_curve_name(Nid::X9_62_PRIME256V1).unwrap();
        let key = PKey::from_ec_key(EcKey::generate(&curve).unwrap()).unwrap();
        Self::with_key(dir, name, key)
    }

    fn with_key(dir: &Path, name: &str, key: PKey<Private>) -> Self {
        let mut builder = begin(&key, name);
        builder.append_extension(BasicConstraints::new().critical().ca().build().unwrap()).unwrap();
        let subject = builder_name(name);
        builder.set_issuer_name(&subject).unwrap();
        builder.sign(&key, MessageDigest::sha256()).unwrap();
        let certificate = builder.build();
        let dir = dir.join(name);
        std::fs::create_dir(&dir).unwrap();
        std::fs::write(dir.join("ca.pem"), certificate.to_pem().unwrap()).unwrap();
        Self { key, certificate, dir }
    }

    fn file(&self) -> PathBuf {
        self.dir.join("ca.pem")
    }

    /// Issues a certificate for `name` and returns the paths of the certificate and its key.
    fn issue(&self, name: &str) -> (PathBuf, PathBuf) {
        let key = rsa_key();
        let mut builder = begin(&key, name);
        builder.set_issuer_name(self.certificate.subject_name()).unwrap();
        let context = builder.x509v3_context(Some(&self.certificate), None);
        let names = SubjectAlternativeName::new().dns(name).build(&context).unwrap();
        builder.append_extension(names).unwrap();
        builder.sign(&self.key, MessageDigest::sha256()).unwrap();
        let (certificate, file) =
            (self.dir.join(format!("{name}.pem")), self.dir.join(format!("{name}.key")));
        std::fs::write(&certificate, builder.build().to_pem().unwrap()).unwrap();
        std::fs::write(&file, key.private_key_to_pem_pkcs8().unwrap()).unwrap();
        (certificate, file)
    }
}

fn builder_name(name: &str) -> openssl::x509::X509Name {
    let mut builder = X509NameBuilder::new().unwrap();
    builder.append_entry_by_text("CN", name).unwrap();
    builder.build()
}

fn begin(key: &PKey<Private>, name: &str) -> openssl::x509::X509Builder {
    let mut builder = X509::builder().unwrap();
    builder.set_version(2).unwrap();
    let mut serial = BigNum::new().unwrap();
    serial.rand(64, openssl::bn::MsbOption::MAYBE_ZERO, false).unwrap();
    builder.set_serial_number(&serial.to_asn1_integer().unwrap()).unwrap();
    builder.set_subject_name(&builder_name(name)).unwrap();
    builder.set_pubkey(key).unwrap();
    builder.set_not_before(&Asn1Time::days_from_now(0).unwrap()).unwrap();
    builder.set_not_after(&Asn1Time::days_from_now(1).unwrap()).unwrap();
    builder
}

async fn serve(world: &World, tls: Tls) -> Server {
    world.server().tls(tls).bind("127.0.0.1:0".parse().unwrap(), &world.node).await.unwrap()
}

async fn check(world: &World, server: &Server, tls: Tls) -> Result<bool, Status> {
    let address = server.address().unwrap();
    let channel = Channel::secure(&format!("https://localhost:{}", address.port()), tls).unwrap();
    let options = CallOptions::default().fail_fast();
    Runtime::new(&world.node).healthy(&channel, "", options).await.unwrap()
}

#[tokio::test]
async fn certificate_must_match_a_trusted_ca_and_the_server_name() {
    let world = World::new().await;
    let (ours, other) = (Authority::new(world.dir.path(), "ours"), Authority::new(world.dir.path(), "other"));
    let (certificate, key) = ours.issue("localhost");
    let server = serve(&world, Tls::new().identity(certificate, key)).await;
    assert!(check(&world, &server, Tls::new().authorities(ours.file())).await.unwrap());
    for (tls, reason) in [
        (Tls::new().authorities(other.file()), "invalid server certificate"),
        (Tls::new().authorities(ours.file()).server_name("elsewhere"), "ostname mismatch"),
    ] {
        let status = check(&world, &server, tls).await.unwrap_err();
        assert_eq!(status.code(), Code::Unavailable);
        assert!(status.message().contains(reason), "{status}");
    }
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn server_name_can_have_one_letter() {
    let world = World::new().await;
    let ours = Authority::new(world.dir.path(), "ours");
    let (certificate, key) = ours.issue("a");
    let server = serve(&world, Tls::new().identity(certificate, key)).await;
    let expecting = |name| Tls::new().authorities(ours.file()).server_name(name);
    assert!(check(&world, &server, expecting("a")).await.unwrap());
    let status = check(&world, &server, expecting("b")).await.unwrap_err();
    assert!(status.message().contains("invalid server certificate"), "{status}");
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn server_with_ca_requires_client_certificates() {
    let world = World::new().await;
    let ours = Authority::with_key(world.dir.path(), "ours", rsa_key());
    let (certificate, key) = ours.issue("localhost");
    let server = serve(&world, Tls::new().identity(certificate, key).authorities(ours.file())).await;
    let (certificate, key) = ours.issue("client");
    let trusting = || Tls::new().authorities(ours.file());
    assert!(check(&world, &server, trusting().identity(certificate, key)).await.unwrap());
    let status = check(&world, &server, trusting()).await.unwrap_err();
    assert_eq!(status.code(), Code::Unavailable);
    assert!(status.message().contains("certificate required"), "{status}");
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn invalid_tls_settings_are_reported() {
    let world = World::new().await;
    let missing = world.dir.path().join("missing.pem");
    let error = Channel::secure("a:1", Tls::new().authorities(&missing)).unwrap_err().to_string();
    assert!(error.contains("missing.pem as the authorities"), "{error}");
    let error = Channel::secure("http://a:1", Tls::new()).unwrap_err().to_string();
    assert!(error.contains("TLS cannot be used"), "{error}");
    let bound = world.server().tls(Tls::new()).bind("127.0.0.1:0".parse().unwrap(), &world.node).await;
    assert!(bound.unwrap_err().to_string().contains("requires a certificate"));
    world.node.shutdown().await;
}

/// OpenSSL locates the system's CAs through the environment, so the test re-executes itself in a subprocess.
#[tokio::test]
async fn named_authority_is_trusted_in_place_of_those_of_the_system() {
    let Some(dir) = std::env::var_os("AUTHORITIES_OF_TEST").map(PathBuf::from) else {
        let dir = tempfile::tempdir().unwrap();
        let mut test = std::process::Command::new(std::env::current_exe().unwrap());
        test.arg("named_authority_is_trusted_in_place").env("AUTHORITIES_OF_TEST", dir.path());
        let output = test.env("SSL_CERT_FILE", dir.path().join("system/ca.pem")).output().unwrap();
        let stdout = String::from_utf8_lossy(&output.stdout);
        return assert!(stdout.contains("ok. 1 passed"), "{stdout}");
    };
    let (ours, system) = (Authority::new(&dir, "ours"), Authority::new(&dir, "system"));
    let world = World::new().await;
    let (certificate, key) = system.issue("localhost");
    let server = serve(&world, Tls::new().identity(certificate, key)).await;
    assert!(check(&world, &server, Tls::new()).await.unwrap());
    let status = check(&world, &server, Tls::new().authorities(ours.file())).await.unwrap_err();
    assert!(status.message().contains("invalid server certificate"), "{status}");
    server.shutdown().await;
    world.node.shutdown().await;
}

#[tokio::test]
async fn server_keeps_running_after_its_handle_is_dropped() {
    let world = World::new().await;
    let ours = Authority::new(world.dir.path(), "ours");
    let (certificate, key) = ours.issue("localhost");
    let port = serve(&world, Tls::new().identity(certificate, key)).await.address().unwrap().port();
    let channel = Channel::secure(&format!("localhost:{port}"), Tls::new().authorities(ours.file())).unwrap();
    let asked = Runtime::new(&world.node).healthy(&channel, "", CallOptions::default().fail_fast());
    assert!(asked.await.unwrap().unwrap());
    world.node.shutdown().await;
}

#[tokio::test]
async fn client_with_a_certificate_can_resume_its_session() {
    let world = World::new().await;
    let ours = Authority::new(world.dir.path(), "ours");
    let (certificate, key) = ours.issue("localhost");
    let server = serve(&world, Tls::new().identity(&certificate, &key).authorities(ours.file())).await;
    let address = server.address().unwrap();
    let client = tokio::task::spawn_blocking(move || {
        let mut builder = SslConnector::builder(SslMethod::tls_client()).unwrap();
        // In TLS 1.2 the session is available as soon as the handshake completes.
        builder.set_max_proto_version(Some(SslVersion::TLS1_2)).unwrap();
        builder.set_ca_file(ours.file()).unwrap();
        builder.set_certificate_chain_file(certificate).unwrap();
        builder.set_private_key_file(key, SslFiletype::PEM).unwrap();
        let connector = builder.build();
        let first = connector.connect("localhost", TcpStream::connect(address).unwrap()).unwrap();
        let mut again = connector.configure().unwrap();
        // SAFETY: the session was created by this context.
        unsafe { again.set_session(first.ssl().session().unwrap()) }.unwrap();
        again.connect("localhost", TcpStream::connect(address).unwrap()).unwrap().ssl().session_reused()
    });
    assert!(client.await.unwrap());
    server.shutdown().await;
    world.node.shutdown().await;
}
