//! A stand-in for an OpenID Connect provider.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::{Arc, Mutex};
use std::time::SystemTime;

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use openssl::pkey::{PKey, Private};
use serde_json::{Value, json};

/// An OpenID Connect provider with one signing key at a time.
#[derive(Clone)]
pub(crate) struct Provider {
    pub(super) issuer: String,
    /// The PKCE challenge of the latest login in a browser.
    challenge: Arc<Mutex<String>>,
    key: Arc<Mutex<PKey<Private>>>,
    requests: Arc<Mutex<Vec<String>>>,
}

fn key_id(key: &PKey<Private>) -> String {
    URL_SAFE_NO_PAD.encode(key.raw_public_key().unwrap())
}

pub(super) fn field(form: &str, name: &str) -> Option<String> {
    let value = form.split(['&', '\n']).find_map(|pair| pair.strip_prefix(name)?.strip_prefix('='))?;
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
    pub(crate) fn start() -> Self {
        Self::with_dialect(|_, _, _| None)
    }

    /// `dialect` gets the last part of a request's path and the whole request, and may replace the response.
    pub(super) fn with_dialect(dialect: fn(&Self, &str, &str) -> Option<Value>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let issuer = format!("http://{}/realm", listener.local_addr().unwrap());
        let provider = Self {
            issuer,
            challenge: Arc::default(),
            requests: Arc::default(),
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
                let endpoint = request.split(' ').nth(1).and_then(|path| path.rsplit('/').next());
                let body = dialect(&served, endpoint.unwrap_or_default(), &request);
                let body = body.unwrap_or_else(|| served.respond(&request, &mut grants));
                served.requests.lock().unwrap().push(request);
                let _ = write!(stream, "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\n{body}");
            }
        });
        provider
    }

    /// Returns the latest request that has been answered at an endpoint.
    pub(super) fn last(&self, endpoint: &str) -> Option<String> {
        let start = format!("POST /realm/{endpoint} ");
        self.requests.lock().unwrap().iter().rfind(|request| request.starts_with(&start)).cloned()
    }

    pub(super) fn replace_key(&self) {
        *self.key.lock().unwrap() = PKey::generate_ed25519().unwrap();
    }

    pub(super) fn discovery(&self, scopes: Option<&[&str]>) -> Value {
        let url = |path: &str| format!("{}/{path}", self.issuer);
        json!({
            "issuer": self.issuer,
            "jwks_uri": url("keys"),
            "token_endpoint": url("token"),
            "device_authorization_endpoint": url("device"),
            "authorization_endpoint": url("authorize"),
            "revocation_endpoint": url("revoke"),
            "scopes_supported": scopes,
        })
    }

    pub(crate) fn flags(&self) -> [String; 3] {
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
            "/realm/.well-known/openid-configuration" => self.discovery(None),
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
            "/realm/token"
                if *grants > 1 && field(request, "refresh_token") != Some(format!("r{grants}")) =>
            {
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

    pub(super) fn token(&self, subject: &str, seconds_left: i64) -> String {
        self.token_for("mesos", subject, seconds_left)
    }

    pub(super) fn token_for(&self, audience: &str, subject: &str, seconds_left: i64) -> String {
        let key = self.key.lock().unwrap();
        let expires = SystemTime::UNIX_EPOCH.elapsed().unwrap().as_secs().saturating_add_signed(seconds_left);
        let claims = json!({ "iss": self.issuer, "aud": audience, "sub": subject, "exp": expires, "access": { "groups": ["dev"] } });
        let encode = |part: Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let signed = format!("{}.{}", encode(json!({ "alg": "EdDSA", "kid": key_id(&key) })), encode(claims));
        let mut signer = openssl::sign::Signer::new_without_digest(&key).unwrap();
        format!("{signed}.{}", URL_SAFE_NO_PAD.encode(signer.sign_oneshot_to_vec(signed.as_bytes()).unwrap()))
    }
}
