//! HTTP Basic authentication.

use std::collections::HashMap;
use std::fmt;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use futures::future::{BoxFuture, FutureExt, ready};
use hyper::header::HeaderValue;
use openssl::sha::sha256;

use super::{Authentication, Authenticator};
use crate::Failure;
use crate::http::{Principal, Request};

/// The digest to compare against for an unknown name, so that the response time does not reveal which names
/// exist.
const NO_DIGEST: [u8; 32] = [0; 32];

/// An authenticator for the `Basic` scheme (RFC 7617), backed by a table of credentials.
///
/// Rejecting a wrong secret takes as long as rejecting an unknown name, regardless of the table's contents.
///
/// ```
/// use libprocess::http::{Authentication, Authenticator, BasicAuthenticator, Request};
///
/// # tokio::runtime::Builder::new_current_thread().build()?.block_on(async {
/// let basic = BasicAuthenticator::new("printers", [("ann", "hunter2")]);
/// let refused = basic.authenticate(&Request::get("/printer/jobs")).await;
/// assert_eq!(refused, Ok(Authentication::unauthorized("Basic realm=\"printers\"")));
/// # });
/// # Ok::<(), std::io::Error>(())
/// ```
pub struct BasicAuthenticator {
    challenge: String,
    /// Secrets are stored as digests, whose fixed length allows constant-time comparison.
    digests: HashMap<String, [u8; 32]>,
}

impl BasicAuthenticator {
    /// Creates an authenticator that accepts the given `(name, secret)` pairs. `realm` is sent to clients in
    /// the challenge.
    pub fn new<N: Into<String>, S: AsRef<[u8]>>(
        realm: &str,
        credentials: impl IntoIterator<Item = (N, S)>,
    ) -> Self {
        let digest = |(name, secret): (N, S)| (name.into(), sha256(secret.as_ref()));
        let realm = realm.replace('\\', "\\\\").replace('"', "\\\"");
        let digests = credentials.into_iter().map(digest).collect();
        Self { challenge: format!("Basic realm=\"{realm}\""), digests }
    }

    fn check(&self, request: &Request) -> Option<Principal> {
        let (name, secret) = basic_credentials(request)?;
        let known = self.digests.get(&name);
        let same = openssl::memcmp::eq(known.unwrap_or(&NO_DIGEST), &sha256(&secret));
        (known.is_some() && same).then(|| Principal::new(name))
    }
}

impl Authenticator for BasicAuthenticator {
    fn scheme(&self) -> String {
        "Basic".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        let result = match self.check(request) {
            Some(principal) => Authentication::Authenticated(principal),
            None => Authentication::unauthorized(&self.challenge),
        };
        ready(Ok(result)).boxed()
    }
}

/// Omits the credentials.
impl fmt::Debug for BasicAuthenticator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BasicAuthenticator").field("challenge", &self.challenge).finish_non_exhaustive()
    }
}

/// Returns the `Authorization` header value for Basic authentication with the given credentials.
///
/// ```
/// use libprocess::http::basic_authorization;
///
/// assert_eq!(basic_authorization("ann", "hunter2"), "Basic YW5uOmh1bnRlcjI=");
/// ```
pub fn basic_authorization(name: &str, secret: &str) -> HeaderValue {
    let text = format!("Basic {}", STANDARD.encode(format!("{name}:{secret}")));
    let mut value = HeaderValue::try_from(text).expect("base64 is valid in a header value");
    value.set_sensitive(true);
    value
}

/// Parses the name and secret from an `Authorization` header value. The secret may contain colons, but the
/// name may not.
fn credentials(value: &str) -> Option<(String, Vec<u8>)> {
    let (scheme, encoded) = value.trim().split_once(' ')?;
    if !scheme.eq_ignore_ascii_case("basic") {
        return None;
    }
    let decoded = STANDARD.decode(encoded.trim_start()).ok()?;
    let colon = decoded.iter().position(|byte| *byte == b':')?;
    let name = String::from_utf8(decoded.get(..colon)?.to_vec()).ok()?;
    Some((name, decoded.get(colon + 1..)?.to_vec()))
}

/// Returns the name and secret of a request that uses Basic authentication.
pub fn basic_credentials(request: &Request) -> Option<(String, Vec<u8>)> {
    credentials(request.header("authorization")?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(authorization: Option<&str>, expected: Option<&str>) {
        let basic = BasicAuthenticator::new("r", [("ann", "hunter2"), ("bob", "a:b"), ("none", "")]);
        let mut request = Request::get("/x");
        if let Some(value) = authorization {
            request.headers.insert("authorization", value.parse().unwrap());
        }
        let found = basic.authenticate(&request).now_or_never().unwrap().unwrap();
        let expected = match expected {
            Some(name) => Authentication::Authenticated(Principal::new(name)),
            None => Authentication::unauthorized("Basic realm=\"r\""),
        };
        assert_eq!(found, expected, "{authorization:?}");
    }

    #[test]
    fn only_valid_credentials_are_accepted() {
        let encode = |pair: &str| STANDARD.encode(pair);
        check(Some(&format!("Basic {}", encode("ann:hunter2"))), Some("ann"));
        check(Some(&format!("basic  {}", encode("bob:a:b"))), Some("bob"));
        check(Some(&format!("Basic {}", encode("none:"))), Some("none"));
        for pair in ["ann:hunter", "ann:hunter22", "ann:", "ann", "bob:a", "eve:hunter2", ":", ""] {
            check(Some(&format!("Basic {}", encode(pair))), None);
        }
        for value in ["Basic", "Basic ", "Basic ?", "Basic YW5u", "Bearer YW5uOmh1bnRlcjI=", ""] {
            check(Some(value), None);
        }
        check(None, None);
    }

    #[test]
    fn realm_is_quoted() {
        let basic = BasicAuthenticator::new("a\"b", [("x", "y")]);
        assert_eq!(basic.challenge, "Basic realm=\"a\\\"b\"");
        assert!(!format!("{basic:?}").contains('y'));
    }
}
