//! The provider's public keys: discovery, download and cache.

use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use jsonwebtoken::jwk::{Jwk, PublicKeyUse};
use jsonwebtoken::{DecodingKey, Header};
use libprocess::http::{Client, HeaderMap, Method};
use parking_lot::Mutex;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use stout::error::chain;
use tracing::warn;
use url::{Host, Url};

/// The age at which keys are fetched again, so that a withdrawn key stops working.
const AGE_MAX: Duration = Duration::from_secs(300);
/// The minimum interval between fetches, because anyone can send a token with an unknown key.
const FETCH_INTERVAL_MIN: Duration = Duration::from_secs(5);
/// Shorter than the time that a node allows for authentication.
const FETCH_TIMEOUT: Duration = Duration::from_secs(4);
const DOCUMENT_BYTES_MAX: usize = 1 << 20;

/// The signing keys of a JWKS document.
#[derive(Default)]
pub(super) struct Keys(Vec<Key>);

struct Key {
    id: Option<String>,
    /// The only algorithm for which it may be used.
    algorithm: Option<String>,
    key: DecodingKey,
}

#[derive(Deserialize)]
struct KeySet {
    keys: Vec<Value>,
}

impl Keys {
    /// Skips the keys that are for encryption or of an unknown type, as RFC 7517 requires.
    fn of(set: KeySet) -> Self {
        let key = |json: Value| {
            let algorithm = json.get("alg").and_then(Value::as_str).map(str::to_owned);
            let jwk: Jwk = serde_json::from_value(json).ok()?;
            let signs = matches!(jwk.common.public_key_use, None | Some(PublicKeyUse::Signature));
            let key = DecodingKey::from_jwk(&jwk).ok().filter(|_| signs)?;
            Some(Key { id: jwk.common.key_id, algorithm, key })
        };
        Self(set.keys.into_iter().filter_map(key).collect())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the keys that may have signed a token.
    pub(super) fn matching<'a>(&'a self, header: &'a Header) -> impl Iterator<Item = &'a DecodingKey> {
        let algorithm = format!("{:?}", header.alg);
        let matches = move |key: &&Key| {
            (header.kid.is_none() || key.id == header.kid)
                && key.key.family() == header.alg.family()
                && key.algorithm.as_ref().is_none_or(|only| *only == algorithm)
        };
        self.0.iter().filter(matches).map(|key| &key.key)
    }

    fn has(&self, id: Option<&str>) -> bool {
        self.0.iter().any(|key| id.is_none() || key.id.as_deref() == id)
    }
}

enum Source {
    /// The discovery document of this issuer.
    Discovery(String),
    Url(String),
    File(PathBuf),
}

#[derive(Default)]
struct Cached {
    keys: Arc<Keys>,
    /// When the last fetch ended, successfully or not.
    fetched: Option<Instant>,
}

pub(super) struct KeyCache {
    source: Source,
    client: Client,
    cached: Mutex<Cached>,
    fetching: futures::lock::Mutex<()>,
}

impl KeyCache {
    pub(super) fn new(issuer: &str, jwks: Option<&str>) -> Result<Self, String> {
        let source = match jwks {
            None => Source::Discovery(checked(issuer)?.to_owned()),
            Some(url) if url.contains("://") => Source::Url(checked(url)?.to_owned()),
            Some(path) => Source::File(path.into()),
        };
        if let Source::File(path) = &source {
            read(path)?;
        }
        Ok(Self { source, client: Client::new(), cached: Mutex::default(), fetching: Default::default() })
    }

    pub(super) fn cached(&self) -> Arc<Keys> {
        Arc::clone(&self.cached.lock().keys)
    }

    /// Returns the keys, which are fetched first if they are old or lack `id`. If that fails, the old ones stay.
    pub(super) async fn get(&self, id: Option<&str>) -> Arc<Keys> {
        if !self.needs_fetch(id) {
            return self.cached();
        }
        let _fetching = self.fetching.lock().await;
        if self.needs_fetch(id) {
            let fetched = tokio::time::timeout(FETCH_TIMEOUT, self.fetch()).await;
            let mut cached = self.cached.lock();
            cached.fetched = Some(Instant::now());
            match fetched.unwrap_or_else(|_| Err("timed out".to_owned())) {
                Ok(set) => cached.keys = Arc::new(Keys::of(set)),
                Err(error) => warn!(error, "failed to fetch the keys of the OIDC provider"),
            }
        }
        self.cached()
    }

    fn needs_fetch(&self, id: Option<&str>) -> bool {
        let cached = self.cached.lock();
        let age_max = if cached.keys.has(id) { AGE_MAX } else { FETCH_INTERVAL_MIN };
        cached.fetched.is_none_or(|fetched| fetched.elapsed() >= age_max)
    }

    async fn fetch(&self) -> Result<KeySet, String> {
        #[derive(Deserialize)]
        struct Discovery {
            issuer: String,
            jwks_uri: String,
        }
        match &self.source {
            Source::File(path) => read(path),
            Source::Url(url) => self.download(url).await,
            Source::Discovery(issuer) => {
                let url = format!("{}/.well-known/openid-configuration", issuer.trim_end_matches('/'));
                let found: Discovery = self.download(&url).await?;
                if found.issuer != *issuer {
                    return Err(format!("{url} names the issuer '{}'; correct --oidc_issuer", found.issuer));
                }
                self.download(checked(&found.jwks_uri)?).await
            }
        }
    }

    async fn download<T: DeserializeOwned>(&self, url: &str) -> Result<T, String> {
        let response = self.client.request(Method::GET, url, HeaderMap::new(), "").await;
        let response = response.map_err(|error| chain(&error))?;
        if !response.status.is_success() {
            return Err(format!("{url} responded with {}", response.status));
        }
        let body = response.bytes(DOCUMENT_BYTES_MAX).await.map_err(|error| chain(&error))?;
        serde_json::from_slice(&body).map_err(|error| format!("{url}: {error}"))
    }
}

fn read(path: &std::path::Path) -> Result<KeySet, String> {
    mesos_auth::authority::read_json(path).map_err(|error| error.to_string())
}

/// Rejects a URL whose content the network could replace.
fn checked(text: &str) -> Result<&str, String> {
    let url = Url::parse(text).map_err(|error| format!("'{text}' is not a URL: {error}"))?;
    let is_local = match url.host() {
        Some(Host::Domain(name)) => name == "localhost",
        Some(Host::Ipv4(ip)) => IpAddr::from(ip).is_loopback(),
        Some(Host::Ipv6(ip)) => IpAddr::from(ip).is_loopback(),
        None => false,
    };
    match url.scheme() {
        "https" => Ok(text),
        "http" if is_local => Ok(text),
        _ => Err(format!("'{text}' must be an https URL")),
    }
}
