//! The provider's public keys: discovery, download and cache.

use std::path::PathBuf;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use jsonwebtoken::jwk::{Jwk, PublicKeyUse};
use jsonwebtoken::{DecodingKey, Header};
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::Value;
use stout::error::chain;
use tracing::warn;

use super::client;

/// The age at which keys are fetched again, so that a withdrawn key stops working.
const AGE_MAX: Duration = Duration::from_secs(300);
/// The minimum interval between fetches, because anyone can send a token with an unknown key.
const FETCH_INTERVAL_MIN: Duration = Duration::from_secs(5);
/// Shorter than the time that a node allows for authentication.
const FETCH_TIMEOUT: Duration = Duration::from_secs(4);

/// A daemon has an authenticator for each realm, and they must agree while the provider is down.
static CACHES: Mutex<Vec<Weak<KeyCache>>> = Mutex::new(Vec::new());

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

#[derive(PartialEq, Eq)]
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
    cached: Mutex<Cached>,
    fetching: futures::lock::Mutex<()>,
}

impl KeyCache {
    pub(super) fn shared(issuer: &str, jwks: Option<&str>) -> Result<Arc<Self>, String> {
        let checked =
            |url: &str| client::checked(url).map(|_| url.to_owned()).map_err(|error| error.to_string());
        let source = match jwks {
            None => Source::Discovery(checked(issuer)?),
            Some(url) if url.contains("://") => Source::Url(checked(url)?),
            Some(path) => Source::File(path.into()),
        };
        if let Source::File(path) = &source {
            read(path)?;
        }
        let mut caches = CACHES.lock();
        caches.retain(|cache| cache.strong_count() > 0);
        if let Some(existing) = caches.iter().filter_map(Weak::upgrade).find(|cache| cache.source == source) {
            return Ok(existing);
        }
        let cache = Arc::new(Self { source, cached: Mutex::default(), fetching: Default::default() });
        caches.push(Arc::downgrade(&cache));
        Ok(cache)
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
        let url = match &self.source {
            Source::File(path) => return read(path),
            Source::Url(url) => url.clone(),
            Source::Discovery(issuer) => {
                client::discover(issuer).await.map_err(|error| chain(&error))?.jwks_uri
            }
        };
        client::get(&url).await.map_err(|error| chain(&error))
    }
}

fn read(path: &std::path::Path) -> Result<KeySet, String> {
    mesos_auth::json::read(path).map_err(|error| error.to_string())
}
