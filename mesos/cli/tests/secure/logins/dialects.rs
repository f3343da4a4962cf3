//! Logins at stand-ins that have the documented peculiarities of particular providers.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use serde_json::{Value, json};

use super::Provider;
use super::provider::field;
use crate::harness::{Finished, Scratch, finish, mesos, until};
use crate::secure::fixture::{ADMIN, Secure};

const DISCOVERY: &str = "openid-configuration";

struct User(Scratch);

impl User {
    fn logs_in(provider: &Provider, more: &[&str]) -> Self {
        let user = Self(Scratch::new());
        user.0.file("config.toml", "");
        let login = user.run(&[&["login", "--client-id=mesos", "--issuer", &provider.issuer], more].concat());
        assert_eq!(login.code, Some(0), "{login:?}");
        user
    }

    fn run(&self, arguments: &[&str]) -> Finished {
        finish(mesos(&self.0).args(arguments).env("MESOS_CONFIG", self.0.join("config.toml")))
    }

    /// Runs a command that refreshes the login, and needs no cluster.
    fn refresh(&self) -> String {
        self.run(&["security", "list", "--dir=absent"]).stderr
    }

    fn token(&self) -> Option<String> {
        std::fs::read_to_string(self.0.join("config.login-token")).ok()
    }
}

/// The ID token is due for a refresh.
fn tokens(provider: &Provider) -> Value {
    json!({ "access_token": "opaque", "id_token": provider.token("ann", 50), "refresh_token": "r" })
}

fn refusal(error: &str) -> Value {
    json!({ "error": error })
}

fn scope_at(provider: &Provider, endpoint: &str) -> Option<String> {
    field(&provider.last(endpoint)?, "scope").map(|scope| scope.replace('+', " "))
}

#[test]
fn keycloak_requires_pkce_and_lists_the_scopes_of_other_clients() {
    let provider = Provider::with_dialect(|provider, endpoint, request| match endpoint {
        DISCOVERY => Some(provider.discovery(Some(&["openid", "offline_access", "groups"]))),
        "device" if field(request, "scope")?.contains("groups") => Some(refusal("invalid_scope")),
        "token" => Some(tokens(provider)),
        _ => None,
    });
    let user = User::logs_in(&provider, &[]);
    let (start, verifier) =
        (provider.last("device").unwrap(), field(&provider.last("token").unwrap(), "code_verifier"));
    let challenge = URL_SAFE_NO_PAD.encode(openssl::sha::sha256(verifier.unwrap().as_bytes()));
    assert_eq!(field(&start, "code_challenge"), Some(challenge));
    assert_eq!(field(&start, "code_challenge_method").unwrap(), "S256");

    assert_eq!(user.run(&["login", "--logout"]).code, Some(0));
    assert_eq!(field(&provider.last("revoke").unwrap(), "token").unwrap(), "r");
    assert_eq!(user.token(), None);
}

#[test]
fn ad_fs_names_the_page_twice() {
    let provider = Provider::with_dialect(|provider, endpoint, _| match endpoint {
        "device" => Some(json!({
            "device_code": "d", "user_code": "ABCD", "expires_in": 60, "interval": 1,
            "verification_uri": provider.issuer, "verification_url": provider.issuer,
        })),
        "token" => Some(tokens(provider)),
        _ => None,
    });
    User::logs_in(&provider, &[]);
}

#[test]
fn dex_is_asked_for_groups_also_in_a_refresh() {
    let provider = Provider::with_dialect(|provider, endpoint, _| match endpoint {
        DISCOVERY => {
            Some(provider.discovery(Some(&["openid", "email", "groups", "profile", "offline_access"])))
        }
        "token" => Some(tokens(provider)),
        _ => None,
    });
    User::logs_in(&provider, &[]).refresh();
    for endpoint in ["device", "token"] {
        assert_eq!(scope_at(&provider, endpoint).unwrap(), "openid profile email offline_access groups");
    }
}

#[test]
fn access_token_for_another_service_is_never_stored() {
    let provider = Provider::with_dialect(|provider, endpoint, request| {
        let access = provider.token_for("another-service", "ann", 600);
        match (endpoint, field(request, "refresh_token")) {
            ("token", Some(old)) => {
                Some(json!({ "access_token": access, "refresh_token": format!("{old}r") }))
            }
            ("token", None) => Some(tokens(provider)),
            _ => None,
        }
    });
    let user = User::logs_in(&provider, &[]);
    let first = user.token();
    assert!(user.refresh().contains("no new ID token"));
    user.refresh();
    assert_eq!(field(&provider.last("token").unwrap(), "refresh_token").unwrap(), "rr");
    assert_eq!(user.token(), first);
}

/// Redeems a code at a master as the web UI does, and returns the cluster with the response.
fn log_in_at_page(mut secure: Secure, provider: &Provider, flags: &[&str]) -> (Secure, Value) {
    secure.add_master("127.0.0.1", &[&["--oidc_issuer", &provider.issuer], flags].concat());
    let (master, origin) = (&secure.masters[0], format!("https://{}", secure.masters[0].address));
    let grant =
        json!({ "code": "c", "code_verifier": "v", "redirect_uri": format!("{origin}/") }).to_string();
    let page = secure.client(None).with("origin", &origin);
    let response = until("the master", || Some(page.post(master, "/login", &grant)).filter(|it| it.0 == 200));
    (secure, serde_json::from_str(&response.1).unwrap())
}

#[test]
fn google_wants_a_secret_for_each_client_and_no_offline_access() {
    let provider = Provider::with_dialect(|provider, endpoint, request| match endpoint {
        DISCOVERY => Some(provider.discovery(Some(&["openid", "email", "profile"]))),
        "device" if field(request, "scope")?.contains("offline_access") => Some(refusal("invalid_scope")),
        "device" => Some(json!({
            "device_code": "d", "user_code": "ABCD", "expires_in": 60, "interval": 1, "verification_url": provider.issuer,
        })),
        "token" => {
            let client = field(request, "client_id")?;
            let id_token = provider.token_for(&client, "ann", 50);
            Some(match field(request, "client_secret") == Some(format!("hush-{client}")) {
                true => json!({ "access_token": "opaque", "id_token": id_token, "refresh_token": "r" }),
                false => refusal("invalid_client"),
            })
        }
        _ => None,
    });
    let user = User::logs_in(&provider, &["--client-secret=hush-mesos"]);
    assert!(!user.refresh().contains("cannot refresh"));
    assert_eq!(field(&provider.last("token").unwrap(), "grant_type").unwrap(), "refresh_token");

    let Some(secure) = Secure::init("") else { return };
    secure.succeed("security add-team web --user daemon --member oidc:ann", &[]);
    let secret = secure.scratch.file("client-secret", "hush-page\n");
    let flags = ["--oidc_audience=page,mesos", "--oidc_client_secret_file", &secret];
    let (secure, tokens) = log_in_at_page(secure, &provider, &flags);
    let master = &secure.masters[0];
    for token in [tokens["id_token"].as_str().unwrap(), &provider.token("ann", 600)] {
        let ann = secure.client(None).with("authorization", &format!("Bearer {token}"));
        assert_eq!(ann.get(master, "/state").0, 200);
    }
    let flags = secure.client(Some(ADMIN)).get(master, "/flags").1;
    assert!(flags.contains("client-secret") && !flags.contains("hush"), "{flags}");
    assert!(!master.daemon.log().contains("hush"));
}

#[test]
fn entra_id_wants_the_origin_of_a_single_page_application() {
    let provider = Provider::with_dialect(|provider, endpoint, request| match endpoint {
        "token" if request.contains("origin: https://") => Some(tokens(provider)),
        "token" => Some(json!({ "error": "invalid_request", "error_codes": [9_002_327] })),
        _ => None,
    });
    let Some(secure) = Secure::init("") else { return };
    let (secure, tokens) = log_in_at_page(secure, &provider, &["--oidc_audience=mesos"]);
    assert!(tokens["id_token"].is_string(), "{tokens}");
    let master = &secure.masters[0];
    let page = secure.client(None).with("origin", &format!("https://{}", master.address));
    assert!(page.post(master, "/login", r#"{"refresh_token": "r"}"#).1.contains("id_token"));
    assert_eq!(scope_at(&provider, "token").unwrap(), "openid profile email");
}
