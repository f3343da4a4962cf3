//! Bearer authentication with JSON Web Tokens (RFC 7519), signed with HS256.

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use futures::future::{BoxFuture, FutureExt, ready};
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Principal, Request};
use openssl::error::ErrorStack;
use openssl::hash::MessageDigest;
use openssl::pkey::{PKey, Private};
use openssl::sign::Signer;
use serde_json::{Map, Value, json};

use crate::{Reloading, crypto};

/// Issues and verifies `Bearer` tokens. The resulting principal has claims but no name.
pub struct JwtAuthenticator {
    challenge: String,
    key: PKey<Private>,
    /// The key before the last rotation, whose tokens remain valid.
    previous: Option<PKey<Private>>,
}

impl JwtAuthenticator {
    /// Creates an authenticator that signs with the secret `key`. `realm` appears in the authentication
    /// challenge.
    ///
    /// # Errors
    ///
    /// Fails if the key is invalid.
    pub fn new(realm: &str, key: &[u8]) -> Result<Self, ErrorStack> {
        Ok(Self { challenge: challenge(realm), key: PKey::hmac(key)?, previous: None })
    }

    /// Reads the key at `path`, and the previous one if `PATH.previous` exists.
    ///
    /// # Errors
    ///
    /// Fails if a key is unreadable or empty.
    pub fn read(realm: &str, path: &Path) -> io::Result<Self> {
        let current = Self::new(realm, &std::fs::read(path)?)?;
        let previous = stout::fs::read_if_exists(path.with_added_extension("previous"))?;
        Ok(Self { previous: previous.as_deref().map(PKey::hmac).transpose()?, ..current })
    }

    /// Returns an authenticator with the same keys for another realm.
    #[must_use]
    pub fn for_realm(keys: Arc<Reloading<Self>>, realm: &str) -> Arc<dyn Authenticator> {
        Arc::new(InRealm { keys, challenge: challenge(realm) })
    }

    /// Issues a token with these claims. No expiration time is added.
    ///
    /// # Errors
    ///
    /// Fails if signing fails.
    pub fn token(&self, claims: &BTreeMap<String, String>) -> Result<String, ErrorStack> {
        let encode = |part: Value| URL_SAFE_NO_PAD.encode(part.to_string());
        let signed = format!("{}.{}", encode(json!({ "alg": "HS256", "typ": "JWT" })), encode(json!(claims)));
        let signature = URL_SAFE_NO_PAD.encode(Self::sign(&self.key, &signed)?);
        Ok(format!("{signed}.{signature}"))
    }

    fn sign(key: &PKey<Private>, text: &str) -> Result<Vec<u8>, ErrorStack> {
        Signer::new(MessageDigest::sha256(), key)?.sign_oneshot_to_vec(text.as_bytes())
    }

    /// Verifies a token and returns its claims, or the reason for rejecting it.
    fn claims(&self, token: &str, now: SystemTime) -> Result<BTreeMap<String, String>, &'static str> {
        let wrong = "Expected 3 components separated by periods";
        let (signed, signature) = token.rsplit_once('.').ok_or(wrong)?;
        let (header, payload) =
            signed.split_once('.').filter(|(_, payload)| !payload.contains('.')).ok_or(wrong)?;
        let header = part(header).ok_or("The header is not JSON in base64url")?;
        if header.get("alg").and_then(Value::as_str) != Some("HS256") {
            return Err("The algorithm is not HS256");
        }
        if header.get("typ").is_some_and(|kind| kind != "JWT") {
            return Err("The type is not JWT");
        }
        if header.contains_key("crit") {
            return Err("The header has an unsupported critical extension");
        }
        let signature = URL_SAFE_NO_PAD.decode(signature).map_err(|_| "The signature is not base64url")?;
        let signs = |key| Self::sign(key, signed).is_ok_and(|expected| crypto::equal(expected, &signature));
        if !(signs(&self.key) || self.previous.as_ref().is_some_and(signs)) {
            return Err("The signature is invalid");
        }
        let payload = part(payload).ok_or("The payload is not JSON in base64url")?;
        if let Some(expiry) = payload.get("exp") {
            let expiry = expiry.as_f64().ok_or("The expiration time is not a number")?;
            let now =
                now.duration_since(SystemTime::UNIX_EPOCH).map_or(0.0, |now: Duration| now.as_secs_f64());
            if expiry <= now {
                return Err("The token has expired");
            }
        }
        let text = |value: Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        Ok(payload.into_iter().map(|(name, value)| (name, text(value))).collect())
    }

    fn check(&self, request: &Request, challenge: &str) -> Authentication {
        let token = request.header("authorization").and_then(|value| value.trim().split_once(' '));
        let token = token.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
        match token {
            None => Authentication::unauthorized(challenge),
            Some((_, token)) => match self.claims(token.trim_start(), SystemTime::now()) {
                Ok(claims) => Authentication::Authenticated(Principal { value: None, claims }),
                Err(problem) => Authentication::unauthorized(format!(
                    "{challenge}, error=\"invalid_token\", error_description=\"{problem}\"",
                )),
            },
        }
    }
}

fn part(encoded: &str) -> Option<Map<String, Value>> {
    serde_json::from_slice(&URL_SAFE_NO_PAD.decode(encoded).ok()?).ok()
}

impl Authenticator for JwtAuthenticator {
    fn scheme(&self) -> String {
        "Bearer".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        ready(Ok(self.check(request, &self.challenge))).boxed()
    }
}

/// Omits the key.
impl fmt::Debug for JwtAuthenticator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("JwtAuthenticator").field("challenge", &self.challenge).finish_non_exhaustive()
    }
}

fn challenge(realm: &str) -> String {
    format!("Bearer realm=\"{realm}\"")
}

struct InRealm {
    keys: Arc<Reloading<JwtAuthenticator>>,
    challenge: String,
}

impl Authenticator for InRealm {
    fn scheme(&self) -> String {
        self.keys.get().scheme()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        ready(Ok(self.keys.get().check(request, &self.challenge))).boxed()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_valid_unexpired_tokens_are_accepted() {
        let jwt = JwtAuthenticator::new("r", b"key").unwrap();
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1000);
        let claims = BTreeMap::from([("cid".to_owned(), "c".to_owned()), ("eid".to_owned(), "e".to_owned())]);
        let token = jwt.token(&claims).unwrap();
        assert_eq!(jwt.claims(&token, now), Ok(claims.clone()));
        let signed = |header: &str, payload: &str| {
            let signed = format!("{}.{}", URL_SAFE_NO_PAD.encode(header), URL_SAFE_NO_PAD.encode(payload));
            format!("{signed}.{}", URL_SAFE_NO_PAD.encode(JwtAuthenticator::sign(&jwt.key, &signed).unwrap()))
        };
        let own = "{\"alg\":\"HS256\"}";
        let read = |token: &str| jwt.claims(token, now);
        assert_eq!(read(&signed(own, "{\"exp\":1001,\"a\":[1]}")).unwrap()["a"], "[1]");
        let other = JwtAuthenticator::new("r", b"other").unwrap().token(&claims).unwrap();
        let unsigned =
            format!("{}.{}.", URL_SAFE_NO_PAD.encode("{\"alg\":\"none\"}"), URL_SAFE_NO_PAD.encode("{}"));
        for (token, part) in [
            (other.as_str(), "signature is invalid"),
            (&unsigned, "algorithm"),
            ("", "3 components"),
            ("a.b", "3 components"),
            ("a.b.c.d", "3 components"),
            ("?.b.c", "header"),
            (&signed("{\"alg\":\"HS512\"}", "{}"), "algorithm"),
            (&signed("{\"alg\":\"HS256\",\"typ\":\"JWS\"}", "{}"), "type"),
            (&signed("{\"alg\":\"HS256\",\"crit\":[\"x\"]}", "{}"), "critical"),
            (&signed(own, "1"), "payload"),
            (&signed(own, "{\"exp\":1000}"), "expired"),
            (&signed(own, "{\"exp\":\"soon\"}"), "not a number"),
        ] {
            let problem = read(token).unwrap_err();
            assert!(problem.contains(part), "{token}: {problem}");
        }
    }

    #[test]
    fn request_without_valid_token_gets_a_challenge() {
        let jwt = JwtAuthenticator::new("r", b"key").unwrap();
        let ask = |value: Option<&str>| {
            let mut request = Request::get("/x");
            if let Some(value) = value {
                request.headers.insert("authorization", value.parse().unwrap());
            }
            jwt.authenticate(&request).now_or_never().unwrap().unwrap()
        };
        assert_eq!(ask(None), Authentication::unauthorized("Bearer realm=\"r\""));
        assert_eq!(ask(Some("Basic YTpi")), Authentication::unauthorized("Bearer realm=\"r\""));
        let Authentication::Unauthorized(challenges) = ask(Some("Bearer x")) else { panic!() };
        assert!(
            challenges[0].contains("error=\"invalid_token\", error_description=\"Expected"),
            "{challenges:?}"
        );
    }
}
