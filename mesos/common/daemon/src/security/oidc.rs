//! Authentication with the bearer tokens of an OpenID Connect provider.

mod keys;
mod signatures;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::SystemTime;

use futures::FutureExt;
use futures::future::BoxFuture;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{AlgorithmFamily, Header, Validation};
use keys::{KeyCache, Keys};
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Principal, Request, Validity};
use serde_json::{Map, Value};

use super::{REALM, bearer_token};
use crate::access::AccessError;
use crate::flags::AccessFlags;

/// Keeps the provider's users apart from the cluster's own principals, such as `admin`.
const PRINCIPAL_PREFIX: &str = "oidc:";
/// The tolerated difference between the provider's clock and this one.
const LEEWAY_SECONDS: u64 = 30;

/// Returns the authenticator that the flags configure, if any.
///
/// # Errors
///
/// Fails if the flags are incomplete or would have no effect.
pub fn authenticator(flags: &AccessFlags) -> Result<Option<Arc<dyn Authenticator>>, AccessError> {
    let missing = |flag, needs| Err(AccessError::MissingCredentials { flag, needs });
    let (issuer, audience) = match (&flags.oidc_issuer, &flags.oidc_audience) {
        (Some(issuer), Some(audience)) => (issuer.clone(), audience.clone()),
        (Some(_), None) => return missing("oidc_issuer", "oidc_audience"),
        (None, Some(_)) => return missing("oidc_audience", "oidc_issuer"),
        (None, None) if flags.oidc_jwks.is_some() => return missing("oidc_jwks", "oidc_issuer"),
        (None, None) => return Ok(None),
    };
    if !flags.authenticate_http_readwrite && !flags.authenticate_http_readonly {
        return missing("oidc_issuer", "authenticate_http_readwrite");
    }
    signatures::install();
    let keys = KeyCache::new(&issuer, flags.oidc_jwks.as_deref()).map_err(AccessError::Oidc)?;
    Ok(Some(Arc::new(Oidc { issuer, audience, claim: flags.oidc_principal_claim.clone(), keys })))
}

/// Returns the header of a token that has a public-key signature, which an executor's token does not.
pub(super) fn header_of(token: &str) -> Option<Header> {
    jsonwebtoken::decode_header(token).ok().filter(|header| header.alg.family() != AlgorithmFamily::Hmac)
}

struct Oidc {
    issuer: String,
    audience: String,
    /// The claim that names the principal.
    claim: String,
    keys: KeyCache,
}

/// What a valid token says.
struct Login {
    principal: String,
    /// In seconds since the Unix epoch.
    expires: f64,
}

impl Oidc {
    async fn check(&self, request: &Request) -> Result<Authentication, Failure> {
        let challenge = format!("Bearer realm=\"{REALM}\"");
        let Some(token) = bearer_token(request) else { return Ok(Authentication::unauthorized(challenge)) };
        let login = match header_of(token) {
            Some(header) => self.verify(token, &header, &*self.keys.get(header.kid.as_deref()).await),
            None => Err("The token is not a JWT with a public-key signature"),
        };
        Ok(match login {
            Ok(login) => Authentication::Authenticated(Principal::new(login.principal)),
            Err(problem) => Authentication::unauthorized(format!(
                "{challenge}, error=\"invalid_token\", error_description=\"{problem}\""
            )),
        })
    }

    fn verify(&self, token: &str, header: &Header, keys: &Keys) -> Result<Login, &'static str> {
        if header.crit.is_some() {
            return Err("The header has an unsupported critical extension");
        }
        let mut validation = Validation::new(header.alg);
        validation.set_issuer(&[&self.issuer]);
        validation.set_audience(&[&self.audience]);
        validation.set_required_spec_claims(&["exp", "iss", "aud"]);
        validation.validate_nbf = true;
        validation.leeway = LEEWAY_SECONDS;
        let mut problem =
            if keys.is_empty() { "The provider's keys are not available" } else { "The key is unknown" };
        for key in keys.matching(header) {
            match jsonwebtoken::decode::<Map<String, Value>>(token, key, &validation) {
                Ok(token) => return self.login(&token.claims),
                Err(error) if matches!(error.kind(), ErrorKind::InvalidSignature) => {
                    problem = "The signature is invalid";
                }
                Err(error) => return Err(describe(error.kind())),
            }
        }
        Err(problem)
    }

    fn login(&self, claims: &Map<String, Value>) -> Result<Login, &'static str> {
        let name = claims.get(&self.claim).and_then(Value::as_str);
        let name = name.filter(|name| !name.is_empty() && !name.contains(char::is_control));
        let name = name.ok_or("The claim of --oidc_principal_claim is missing or invalid")?;
        if self.claim == "email" && claims.get("email_verified").is_some_and(|it| it != true && it != "true")
        {
            return Err("The email address is not verified");
        }
        let expires = claims.get("exp").and_then(Value::as_f64).ok_or("The token has no expiration time")?;
        Ok(Login { principal: format!("{PRINCIPAL_PREFIX}{name}"), expires })
    }
}

fn describe(error: &ErrorKind) -> &'static str {
    match error {
        ErrorKind::ExpiredSignature => "The token has expired",
        ErrorKind::ImmatureSignature => "The token is not valid yet",
        ErrorKind::InvalidIssuer => "The token is from another issuer",
        ErrorKind::InvalidAudience => "The token is for another audience",
        ErrorKind::MissingRequiredClaim(_) => "The token lacks one of the claims exp, iss and aud",
        _ => "The token is malformed",
    }
}

impl Authenticator for Oidc {
    fn scheme(&self) -> String {
        "Bearer".to_owned()
    }

    fn authenticate<'a>(&'a self, request: &'a Request) -> BoxFuture<'a, Result<Authentication, Failure>> {
        self.check(request).boxed()
    }

    fn validity(&self, request: &Request) -> Option<Validity> {
        let token = bearer_token(request)?;
        let login = self.verify(token, &header_of(token)?, &self.keys.cached()).ok()?;
        let end = login.expires + LEEWAY_SECONDS as f64;
        Some(Box::new(move || SystemTime::UNIX_EPOCH.elapsed().is_ok_and(|now| now.as_secs_f64() < end)))
    }
}
