//! Passwords, tokens and idle connections.

use std::io::{BufRead, BufReader, Read, Write};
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
#[derive(Clone)]
pub(super) struct Provider {
    issuer: String,
    /// The PKCE challenge of the latest login in a browser.
    challenge: Arc<Mutex<String>>,
    key: Arc<Mutex<PKey<Private>>>,
}

fn key_id(key: &PKey<Private>) -> String {
    URL_SAFE_NO_PAD.encode(key.raw_public_key().unwrap())
}

fn field(form: &str, name: &str) -> Option<String> {
    let value = form.split('&').find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))?;
    Some(percent_encoding::percent_decode_str(value).decode_utf8_lossy().into_owned())
}

fn read_request(stream: &TcpStream) -> String {
    let (mut reader, mut request) = (BufReader::new(stream), String::new());
    while reader.read_line(&mut request).is_ok_and(|length| length > 2) {}
    let length = request.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    let _ = reader.take(length.unwrap_or(0)).read_to_string(&mut request);
    request
}

impl Provider {
    pub(super) fn start() -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let issuer = format!("http://{}/realm", listener.local_addr().unwrap());
        let provider = Self {
            issuer,
            challenge: Arc::default(),
            key: Arc::new(Mutex::new(PKey::generate_ed25519().unwrap())),
        };
        let served = provider.clone();
        std::thread::spawn(move || {
            let mut grants = 0;
            for mut stream in listener.incoming().flatten() {
                // A browser opens connections that it never uses.
                let _ = stream.set_read_timeout(Some(std::time::Duration::from_secs(2)));
                let request = read_request(&stream);
                if let Some(location) = served.authorize(&request) {
                    let _ = write!(
                        stream,
                        "HTTP/1.1 302 Found\r\nConnection: close\r\nLocation: {location}\r\n\r\n"
                    );
                    continue;
                }
                let body = served.respond(&request, &mut grants);
                let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{body}");
            }
        });
        provider
    }

    pub(super) fn flags(&self) -> [String; 3] {
        [
            format!("--oidc_issuer={}", self.issuer),
            "--oidc_audience=mesos".into(),
            "--oidc_groups_claim=access.groups".into(),
        ]
    }

    /// Sends a browser back at once, with a code.
    fn authorize(&self, request: &str) -> Option<String> {
        let query = request.strip_prefix("GET /realm/authorize?")?.split(' ').next()?;
        *self.challenge.lock().unwrap() = field(query, "code_challenge")?;
        Some(format!("{}?code=c&state={}", field(query, "redirect_uri")?, field(query, "state")?))
    }

    /// The user confirms the device after one request for the token. Each refresh token works once.
    fn respond(&self, request: &str, grants: &mut u32) -> Value {
        let url = |path: &str| format!("{}/{path}", self.issuer);
        match request.split(' ').nth(1).unwrap_or_default() {
            "/realm/.well-known/openid-configuration" => json!({
                "issuer": self.issuer,
                "jwks_uri": url("keys"),
                "token_endpoint": url("token"),
                "device_authorization_endpoint": url("device"),
                "authorization_endpoint": url("authorize"),
            }),
            // The first token has expired, so the page must refresh it.
            "/realm/token" if request.contains("grant_type=authorization_code") => {
                let verifier = field(request, "code_verifier").unwrap_or_default();
                match URL_SAFE_NO_PAD.encode(openssl::sha::sha256(verifier.as_bytes()))
                    == *self.challenge.lock().unwrap()
                {
                    true => json!({ "id_token": self.token("Zoë B", -600), "refresh_token": "browser" }),
                    false => json!({ "error": "invalid_grant" }),
                }
            }
            "/realm/token" if request.contains("refresh_token=browser") => {
                json!({ "id_token": self.token("Zoë B", 600) })
            }
            "/realm/device" => json!({
                "device_code": "d", "user_code": "ABCD", "verification_uri": url("page"), "expires_in": 60, "interval": 1,
            }),
            "/realm/token" if *grants > 1 && !request.contains(&format!("refresh_token=r{grants}&")) => {
                json!({ "error": "invalid_grant" })
            }
            "/realm/token" => {
                *grants += 1;
                let token = self.token("Zoë B", if *grants == 2 { -600 } else { 600 });
                match *grants {
                    1 => json!({ "error": "authorization_pending" }),
                    _ => {
                        json!({ "access_token": "opaque", "id_token": token, "refresh_token": format!("r{grants}") })
                    }
                }
            }
            _ => {
                let id = key_id(&self.key.lock().unwrap());
                json!({ "keys": [{ "kty": "OKP", "crv": "Ed25519", "kid": id, "x": id }] })
            }
        }
    }

    fn token(&self, subject: &str, seconds_left: i64) -> String {
        let key = self.key.lock().unwrap();
        let expires = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs().saturating_add_signed(seconds_left);
        let claims = json!({ "iss": self.issuer, "aud": "mesos", "sub": subject, "exp": expires, "access": { "groups": ["dev"] } });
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
fn member_of_a_group_logs_in_beside_another_provider() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
    secure.succeed("security add-team web --user daemon --member oidc-group:dev --member ci:deploy", &[]);
    let (staff, ci) = (Provider::start(), Provider::start());
    let others = json!([{ "name": "ci", "issuer": ci.issuer, "audience": "mesos" }]);
    let others = format!("--oidc_providers={others}");
    let flags = [
        "--oidc_issuer",
        &staff.issuer,
        "--oidc_audience=mesos",
        "--oidc_groups_claim=access.groups",
        &others,
    ];
    secure.add_master("127.0.0.1", &flags);
    let master = secure.masters[0].address.clone();
    secure.add_agent("127.0.0.1", &master, &flags);
    let server = secure.node("job serve", "127.0.0.1", &[&flags[..], &["--master", &master]].concat());
    secure.until_agents(1);
    let config =
        secure.scratch.file("oidc.toml", "ca_file = 'security/ca.pem'\nrole = 'web'\nuser = 'daemon'");
    let run = |words: &str, more: &[&str]| {
        finish(
            secure.command(words, more).env("MESOS_CONFIG", &config).env("MESOS_JOB_SERVER", &server.address),
        )
    };

    assert!(run("login --client-id mesos --issuer", &[&staff.issuer]).stderr.contains("ABCD"));
    // The first token has already expired.
    assert_eq!(run("secrets set key --file oidc.toml", &[]).code, Some(0));
    let variable = json!({ "name": "KEY", "type": "SECRET", "secret": { "type": "REFERENCE", "reference": { "name": "key" } } });
    let mut task =
        crate::harness::command_task("t", &json!({ "agent_id": { "value": "" } }), r#"test -n "$KEY""#);
    task["command"]["environment"] = json!({ "variables": [variable] });
    task["command"]["user"] = json!("daemon");
    let executed = run("execute --task", &[&task.to_string()]);
    assert_eq!(executed.code, Some(0), "{executed:?}");
    secure.scratch.file("web.toml", "name = 'web'\nkind = 'batch'\ncommand = 'true'");
    until("the job", || run("job apply web.toml", &[]).code.filter(|code| *code == 0));

    let whoami = "run --quiet --master MASTER whoami";
    assert_eq!(run(whoami, &[]).stdout, "daemon\n");
    assert_eq!(
        run("run --quiet --master MASTER --token", &[&ci.token("deploy", 600), "whoami"]).stdout,
        "daemon\n"
    );
    // Neither a group of another provider counts, nor one that a scheduler claims.
    let labels = json!({ "labels": [{ "key": "mesos.groups", "value": "oidc-group:dev" }] });
    let info = json!({ "user": "daemon", "name": "f", "role": "web", "labels": labels });
    let subscribe = json!({ "type": "SUBSCRIBE", "subscribe": { "framework_info": info } });
    let other = secure.client(None).with("authorization", &format!("Bearer {}", ci.token("other", 600)));
    let (_, response) = other.post(&secure.masters[0], "/api/v1/scheduler", &subscribe.to_string());
    assert!(response.contains("ot authorized"), "{response}");
    run("login --logout", &[]);
    assert_ne!(run(whoami, &[]).code, Some(0));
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
