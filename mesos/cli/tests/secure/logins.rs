//! Passwords, tokens and idle connections.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::SystemTime;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openssl::pkey::{PKey, Private};
use serde_json::{Value, json};

use super::fixture::{ADMIN, Secure};
use crate::harness::{TIMEOUT, finish, until};

/// An OpenID Connect provider with one signing key at a time.
struct Provider {
    issuer: String,
    key: Arc<Mutex<PKey<Private>>>,
}

fn key_id(key: &PKey<Private>) -> String {
    URL_SAFE_NO_PAD.encode(key.raw_public_key().unwrap())
}

impl Provider {
    fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let issuer = format!("http://{}/realm", listener.local_addr().unwrap());
        let provider =
            Self { issuer: issuer.clone(), key: Arc::new(Mutex::new(PKey::generate_ed25519().unwrap())) };
        let key = Arc::clone(&provider.key);
        std::thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let mut request = [0; 4096];
                let length = stream.read(&mut request).unwrap_or_default();
                let id = key_id(&key.lock().unwrap());
                let body =
                    match request[..length].starts_with(b"GET /realm/.well-known/openid-configuration ") {
                        true => json!({ "issuer": issuer, "jwks_uri": format!("{issuer}/keys") }),
                        false => json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "kid": id, "x": id }] }),
                    };
                let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{body}");
            }
        });
        provider
    }

    fn token(&self, subject: &str, seconds_left: i64) -> String {
        let key = self.key.lock().unwrap();
        let expires = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs().saturating_add_signed(seconds_left);
        let claims = json!({ "iss": self.issuer, "aud": "mesos", "sub": subject, "exp": expires });
        let encode = |part: Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let signed = format!("{}.{}", encode(json!({ "alg": "EdDSA", "kid": key_id(&key) })), encode(claims));
        let mut signer = openssl::sign::Signer::new_without_digest(&key).unwrap();
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signer.sign_oneshot_to_vec(signed.as_bytes()).unwrap()))
    }
}

#[test]
fn user_of_an_oidc_provider_works_in_a_team_with_a_token() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-team web --user daemon --member oidc:ann", &[]);
    let provider = Provider::start();
    let flags = ["--oidc_issuer", &provider.issuer, "--oidc_audience=mesos"];
    secure.add_master("127.0.0.1", &flags);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &flags);
    let server = secure.node("job serve", "127.0.0.1", &[&flags[..], &["--master", &master]].concat());
    secure.until_agents(1);

    let config = "ca_file = 'security/ca.pem'\ntoken_file = 'token'\nrole = 'web'\nuser = 'daemon'";
    let config = secure.scratch.file("oidc.toml", config);
    let run = |words: &str| {
        finish(
            secure.command(words, &[]).env("MESOS_CONFIG", &config).env("MESOS_JOB_SERVER", &server.address),
        )
    };
    secure.scratch.file("token", &format!("{}\n", provider.token("ann", 600)));
    assert_eq!(run("run --quiet --master MASTER whoami").stdout, "daemon\n");
    secure
        .scratch
        .file("web.toml", "name = 'web'\ncommand = 'whoami; exec sleep 1000'\nupdate.healthy_for = 0");
    until("the job", || run("job apply web.toml").code.filter(|code| *code == 0));
    until("its output", || run("job logs web").stdout.find("daemon\n"));

    secure.scratch.file("token", &provider.token("ann", -600));
    assert!(run("tasks").stderr.contains("rejected the token: The token has expired"));
    let with =
        |bundle, token: String| secure.client(bundle).with("authorization", &format!("Bearer {token}"));
    for bundle in [None, Some(ADMIN)] {
        assert_eq!(with(bundle, provider.token("admin", 600)).get(&secure.masters[0], "/flags").0, 403);
    }
    // The leeway for clocks is 30 seconds.
    let subscribe = json!({ "type": "SUBSCRIBE" });
    let mut events = with(None, provider.token("ann", -20)).stream(&secure.masters[0], "/api/v1", &subscribe);

    let old = with(None, provider.token("ann", 600));
    *provider.key.lock().unwrap() = PKey::generate_ed25519().unwrap();
    let new = with(None, provider.token("ann", 600));
    until("the new key", || (new.get(&secure.masters[0], "/state").0 == 200).then_some(()));
    assert_eq!(old.get(&secure.masters[0], "/state").0, 401);
    events.until_closed();
}

#[test]
fn guesses_are_logged_and_throttled_while_a_known_password_works() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &[]);
    let (master, admin) =
        (&secure.masters[0], secure.login("admin", &secure.read(&format!("{ADMIN}/secret"))));
    until("the master", || (admin.get(master, "/state").0 == 200).then_some(()));
    let (client, next) = (secure.client(None), std::sync::atomic::AtomicU32::new(0));
    let guess = || {
        let number = next.fetch_add(1, std::sync::atomic::Ordering::Relaxed);
        let header = libprocess::http::basic_authorization("admin", &format!("guess-{number}"));
        client.with("authorization", header.to_str().unwrap()).get(master, "/state").0
    };
    until("a refusal", || {
        let statuses: Vec<u16> = std::thread::scope(|scope| {
            Vec::from_iter((0..40).map(|_| scope.spawn(guess)))
                .into_iter()
                .map(|it| it.join().unwrap())
                .collect()
        });
        assert!(statuses.iter().all(|status| matches!(status, 401 | 429)), "{statuses:?}");
        statuses.contains(&429).then_some(())
    });
    assert_eq!(admin.get(master, "/state").0, 200);
    let log = master.daemon.log();
    assert!(log.contains("failed login") && !log.contains("guess-"), "{log}");
}

#[test]
fn idle_connection_is_closed_but_those_of_agents_and_schedulers_stay() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.add_master("127.0.0.1", &["--http_idle_timeout=1secs"]);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &["--http_idle_timeout=1secs"]);
    secure.until_agents(1);
    let stream = TcpStream::connect(&secure.masters[0].address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    let mut connector = openssl::ssl::SslConnector::builder(openssl::ssl::SslMethod::tls_client()).unwrap();
    connector.set_ca_file(secure.scratch.join("security/ca.pem")).unwrap();
    let mut stream = connector.build().connect("localhost", stream).unwrap();
    stream.write_all(b"GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n").unwrap();
    let mut response = Vec::new();
    let ended = stream.read_to_end(&mut response);
    assert!(response.starts_with(b"HTTP/1.1 200"));
    assert!(
        !ended.is_err_and(|error| error.kind() == std::io::ErrorKind::WouldBlock),
        "the connection stays open"
    );

    secure.succeed("run --master MASTER", &["sleep 4"]);
    assert!(!secure.masters[0].daemon.log().contains("disconnected"), "{}", secure.masters[0].daemon.log());
}

#[test]
fn check_works_if_reading_needs_no_login_and_one_of_several_masters_is_down() {
    let Some(mut secure) = Secure::init("") else { return };
    let open = ["--no-authenticate_http_readonly"];
    secure.add_master("127.0.0.1", &open);
    secure.add_agent("127.0.0.1", &secure.masters[0].address.clone(), &open);
    secure.until_agents(1);
    let report = secure.run("security check", &[]).stdout;
    assert!(
        report.starts_with("http-read: ") && report.ends_with("daemons checked: 2, findings: 1\n"),
        "{report}"
    );

    let masters = format!("127.0.0.1:{},{}", mesos_testing::free_port(), secure.masters[0].address);
    let config = secure.read(&format!("{ADMIN}/config.toml")).replace("localhost:5050", &masters);
    secure.scratch.file(&format!("{ADMIN}/config.toml"), &config);
    for words in ["agents", "execute --name=task --command=true"] {
        let finished = finish(secure.command(words, &[]).env_remove("MESOS_MASTER"));
        assert_eq!(finished.code, Some(0), "{finished:?}");
    }
}
