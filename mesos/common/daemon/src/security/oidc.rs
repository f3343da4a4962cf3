//! Authentication with the bearer tokens of an OpenID Connect provider.

pub mod client;
mod keys;
mod providers;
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
use mesos_access::Subject;
use providers::Settings;
use serde_json::{Map, Value};

use super::{REALM, bearer_token};
use crate::access::AccessError;
use crate::flags::AccessFlags;

/// The tolerated difference between the provider's clock and this one.
const LEEWAY_SECONDS: u64 = 30;
const NOT_FOR_LOGIN: &str = "The token reports an event, and is not for a login";
/// The limit for the names of a user's groups, which each of their tasks carries.
const GROUPS_BYTES_MAX: usize = 32 << 10;

/// Returns the authenticator that the flags configure, if any.
///
/// # Errors
///
/// Fails if the flags are incomplete or would have no effect.
pub fn authenticator(flags: &AccessFlags) -> Result<Option<Arc<dyn Authenticator>>, AccessError> {
    let listed = providers::of_flags(flags)?;
    if listed.is_empty() {
        return Ok(None);
    }
    if !flags.authenticate_http_readwrite && !flags.authenticate_http_readonly {
        return Err(AccessError::MissingCredentials {
            flag: "oidc_issuer",
            needs: "authenticate_http_readwrite",
        });
    }
    mesos_auth::install_jwt_provider();
    let with_keys = |settings: Settings| {
        let keys = KeyCache::shared(&settings.issuer, settings.jwks.as_deref()).map_err(AccessError::Oidc)?;
        Ok(Provider { settings, keys })
    };
    Ok(Some(Arc::new(Oidc(listed.into_iter().map(with_keys).collect::<Result<_, AccessError>>()?))))
}

/// Returns the header of a token that has a public-key signature, which an executor's token does not.
pub(super) fn header_of(token: &str) -> Option<Header> {
    jsonwebtoken::decode_header(token).ok().filter(|header| header.alg.family() != AlgorithmFamily::Hmac)
}

struct Oidc(Vec<Provider>);

struct Provider {
    settings: Settings,
    keys: Arc<KeyCache>,
}

/// What a valid token says.
struct Login {
    principal: Principal,
    /// In seconds since the Unix epoch.
    expires: f64,
}

impl Oidc {
    async fn check(&self, request: &Request) -> Result<Authentication, Failure> {
        let challenge = format!("Bearer realm=\"{REALM}\"");
        let Some(token) = bearer_token(request) else { return Ok(Authentication::unauthorized(challenge)) };
        let login = match (header_of(token), self.provider_of(token)) {
            (Some(header), Some(provider)) => {
                provider.verify(token, &header, &*provider.keys.get(header.kid.as_deref()).await)
            }
            _ => Err("The token is not a JWT with a public-key signature"),
        };
        Ok(match login {
            Ok(login) => Authentication::Authenticated(login.principal),
            Err(problem) => Authentication::unauthorized(format!(
                "{challenge}, error=\"invalid_token\", error_description=\"{problem}\""
            )),
        })
    }

    /// Returns the provider that a token names, or else the first, which then says what is wrong with the token.
    fn provider_of(&self, token: &str) -> Option<&Provider> {
        let claims = unverified_claims(token).unwrap_or_default();
        let named =
            self.0.iter().find(|it| claims.get("iss").is_some_and(|issuer| *issuer == *it.settings.issuer));
        named.or(self.0.first())
    }
}

/// Returns what a token says, without checking its signature.
#[must_use]
pub fn unverified_claims(token: &str) -> Option<Map<String, Value>> {
    jsonwebtoken::dangerous::insecure_decode(token).ok().map(|token| token.claims)
}

impl Provider {
    fn verify(&self, token: &str, header: &Header, keys: &Keys) -> Result<Login, &'static str> {
        if header.crit.is_some() {
            return Err("The header has an unsupported critical extension");
        }
        // OpenID Connect Back-Channel Logout, 2.4, and RFC 8417.
        if header
            .typ
            .as_deref()
            .is_some_and(|kind| kind.ends_with("logout+jwt") || kind.ends_with("secevent+jwt"))
        {
            return Err(NOT_FOR_LOGIN);
        }
        let mut validation = Validation::new(header.alg);
        validation.set_issuer(&[&self.settings.issuer]);
        validation.set_audience(&[&self.settings.audience]);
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
        if claims.contains_key("events") {
            return Err(NOT_FOR_LOGIN);
        }
        let name = claims.get(&self.settings.principal_claim).and_then(Value::as_str);
        let name = name.filter(|name| !name.is_empty() && !name.contains(char::is_control));
        let name = name.ok_or("The claim of --oidc_principal_claim is missing or invalid")?;
        if self.settings.principal_claim == "email"
            && claims.get("email_verified").is_some_and(|it| it != true && it != "true")
        {
            return Err("The email address is not verified");
        }
        let expires = claims.get("exp").and_then(Value::as_f64).ok_or("The token has no expiration time")?;
        // The prefix keeps the provider's users apart from the cluster's own principals, such as `admin`.
        let mut principal = Principal::new(format!("{}:{name}", self.settings.name));
        let groups = self.groups(claims);
        if groups.len() > GROUPS_BYTES_MAX {
            return Err("The token has too many groups");
        }
        if !groups.is_empty() {
            principal.claims.insert(Subject::GROUPS.to_owned(), groups);
        }
        Ok(Login { principal, expires })
    }

    /// The claim is a list or one name, and may be nested, as in `realm_access.roles`.
    fn groups(&self, claims: &Map<String, Value>) -> String {
        let Some(claim) = &self.settings.groups_claim else { return String::new() };
        let nested = || {
            let (first, rest) = claim.split_once('.')?;
            rest.split('.').try_fold(claims.get(first)?, |value, key| value.get(key))
        };
        let Some(value) = claims.get(claim).or_else(nested) else { return String::new() };
        let listed = value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice);
        let names = listed.iter().filter_map(Value::as_str).filter(|name| !name.contains(char::is_control));
        names.map(|name| format!("{}-group:{name}", self.settings.name)).collect::<Vec<_>>().join("\n")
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
        let provider = self.provider_of(token)?;
        let login = provider.verify(token, &header_of(token)?, &provider.keys.cached()).ok()?;
        let end = login.expires + LEEWAY_SECONDS as f64;
        Some(Box::new(move || SystemTime::UNIX_EPOCH.elapsed().is_ok_and(|now| now.as_secs_f64() < end)))
    }
}
