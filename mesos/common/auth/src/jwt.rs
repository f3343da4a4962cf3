//! Bearer authentication with JSON Web Tokens (RFC 7519), signed with HS256.

mod provider;

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::path::Path;
use std::sync::Arc;

use futures::future::{BoxFuture, FutureExt, ready};
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{Algorithm, DecodingKey, EncodingKey, Header, Validation};
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Principal, Request};
pub use provider::install_jwt_provider;
use serde_json::{Map, Value};

use crate::Reloading;

/// Issues and verifies `Bearer` tokens. The resulting principal has claims but no name.
pub struct JwtAuthenticator {
    challenge: String,
    signing_key: EncodingKey,
    /// The current key, and the one before the last rotation, whose tokens remain valid.
    accepted_keys: Vec<DecodingKey>,
}

impl JwtAuthenticator {
    /// Creates an authenticator that signs with the secret `key`. `realm` appears in the authentication
    /// challenge.
    ///
    /// # Errors
    ///
    /// Fails if the key is empty.
    pub fn new(realm: &str, key: &[u8]) -> io::Result<Self> {
        install_jwt_provider();
        Ok(Self {
            challenge: challenge(realm),
            signing_key: EncodingKey::from_secret(key).map_err(empty_key)?,
            accepted_keys: vec![DecodingKey::from_secret(key).map_err(empty_key)?],
        })
    }

    /// Reads the key at `path`, and the previous one if `PATH.previous` exists.
    ///
    /// # Errors
    ///
    /// Fails if a key is unreadable or empty.
    pub fn read(realm: &str, path: &Path) -> io::Result<Self> {
        let mut authenticator = Self::new(realm, &std::fs::read(path)?)?;
        if let Some(previous) = stout::fs::read_if_exists(path.with_added_extension("previous"))? {
            authenticator.accepted_keys.push(DecodingKey::from_secret(&previous).map_err(empty_key)?);
        }
        Ok(authenticator)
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
    pub fn token(&self, claims: &BTreeMap<String, String>) -> io::Result<String> {
        jsonwebtoken::encode(&Header::new(Algorithm::HS256), claims, &self.signing_key)
            .map_err(io::Error::other)
    }

    /// Verifies a token and returns its claims, or the reason for rejecting it.
    fn claims(&self, token: &str) -> Result<BTreeMap<String, String>, &'static str> {
        let header = jsonwebtoken::decode_header(token)
            .map_err(|_| "Expected 3 components, of which the first is a header with the algorithm HS256")?;
        if header.typ.is_some_and(|kind| kind != "JWT") {
            return Err("The type is not JWT");
        }
        if header.crit.is_some() {
            return Err("The header has an unsupported critical extension");
        }
        let mut validation = Validation::new(Algorithm::HS256);
        // An executor's token has no expiration time. Any other is invalid from that second on.
        validation.required_spec_claims.clear();
        validation.leeway = 0;
        validation.reject_tokens_expiring_in_less_than = 1;
        validation.validate_aud = false;
        let text = |value: Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        for key in &self.accepted_keys {
            let decoded = jsonwebtoken::decode::<Map<String, Value>>(token, key, &validation);
            return match decoded.map_err(jsonwebtoken::errors::Error::into_kind) {
                Ok(token) => Ok(token.claims.into_iter().map(|(name, value)| (name, text(value))).collect()),
                Err(ErrorKind::InvalidSignature) => continue,
                Err(ErrorKind::InvalidAlgorithm) => Err("The algorithm is not HS256"),
                Err(ErrorKind::ExpiredSignature) => Err("The token has expired"),
                Err(ErrorKind::InvalidClaimFormat(_)) => Err("The expiration time is not a number"),
                Err(_) => Err("The payload or the signature is malformed"),
            };
        }
        Err("The signature is invalid")
    }

    fn check(&self, request: &Request, challenge: &str) -> Authentication {
        let token = request.header("authorization").and_then(|value| value.trim().split_once(' '));
        let token = token.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
        match token {
            None => Authentication::unauthorized(challenge),
            Some((_, token)) => match self.claims(token.trim_start()) {
                Ok(claims) => Authentication::Authenticated(Principal { value: None, claims }),
                Err(problem) => Authentication::unauthorized(format!(
                    "{challenge}, error=\"invalid_token\", error_description=\"{problem}\"",
                )),
            },
        }
    }
}

fn empty_key(_: jsonwebtoken::errors::Error) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, "the key is empty")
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
    use base64::Engine as _;
    use base64::engine::general_purpose::URL_SAFE_NO_PAD;

    use super::*;

    /// The expected signatures are from Python's `hmac`.
    #[test]
    fn tokens_have_the_format_of_apache_mesos() {
        let jwt = JwtAuthenticator::new("r", b"key").unwrap();
        let claims = [("cid", "c"), ("eid", "e"), ("fid", "f")];
        let claims = BTreeMap::from(claims.map(|(name, value)| (name.to_owned(), value.to_owned())));
        // Only the order of the header's fields differs.
        let mesos = "eyJhbGciOiJIUzI1NiIsInR5cCI6IkpXVCJ9.eyJjaWQiOiJjIiwiZWlkIjoiZSIsImZpZCI6ImYifQ.\
                     rjDOGAY304xdK3iKuToYSWTS8VPgp_rmzS_fR5shxxA";
        let ours = "eyJ0eXAiOiJKV1QiLCJhbGciOiJIUzI1NiJ9.eyJjaWQiOiJjIiwiZWlkIjoiZSIsImZpZCI6ImYifQ.\
                    g4buy-0eZ70tgN0aodB_jJTGf8N9210W3ecwsX0o6Ho";
        assert_eq!(jwt.token(&claims).unwrap(), ours);
        assert_eq!(jwt.claims(mesos), Ok(claims));
    }

    #[test]
    fn previous_key_stays_valid_and_no_key_can_be_empty() {
        let directory = tempfile::tempdir().unwrap();
        let read = |current: &str, previous: &str| {
            std::fs::write(directory.path().join("key"), current).unwrap();
            std::fs::write(directory.path().join("key.previous"), previous).unwrap();
            JwtAuthenticator::read("r", &directory.path().join("key"))
        };
        let token = read("one", "zero").unwrap().token(&BTreeMap::new()).unwrap();
        assert!(read("two", "one").unwrap().claims(&token).is_ok());
        assert_eq!(read("three", "two").unwrap().claims(&token), Err("The signature is invalid"));
        for (current, previous) in [("", "one"), ("two", "")] {
            assert_eq!(read(current, previous).unwrap_err().to_string(), "the key is empty");
        }
    }

    #[test]
    fn only_valid_unexpired_tokens_are_accepted() {
        let jwt = JwtAuthenticator::new("r", b"key").unwrap();
        let now = jsonwebtoken::get_current_timestamp();
        let claims = BTreeMap::from([("cid".to_owned(), "c".to_owned()), ("eid".to_owned(), "e".to_owned())]);
        let token = jwt.token(&claims).unwrap();
        assert_eq!(jwt.claims(&token), Ok(claims.clone()));
        let signed = |header: &str, payload: &str| {
            let signed = format!("{}.{}", URL_SAFE_NO_PAD.encode(header), URL_SAFE_NO_PAD.encode(payload));
            let signature = jsonwebtoken::crypto::sign(signed.as_bytes(), &jwt.signing_key, Algorithm::HS256);
            format!("{signed}.{}", signature.unwrap())
        };
        let own = "{\"alg\":\"HS256\"}";
        let valid = signed(own, &format!("{{\"exp\":{},\"aud\":\"x\",\"a\":[1]}}", now + 1000));
        assert_eq!(jwt.claims(&valid).unwrap()["a"], "[1]");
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
            (&signed(own, &format!("{{\"exp\":{now}}}")), "expired"),
            (&signed(own, "{\"exp\":\"soon\"}"), "not a number"),
        ] {
            let problem = jwt.claims(token).unwrap_err();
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
