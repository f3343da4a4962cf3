//! Authentication with the bearer tokens of an OpenID Connect provider.
//!
//! A valid token only says who its bearer is. To get in, the bearer must also be named by a team or an ACL.

mod claims;
pub mod client;
mod keys;
mod leases;
mod providers;
mod realms;
mod roster;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use claims::{Login, NOT_FOR_LOGIN};
use futures::FutureExt;
use futures::future::BoxFuture;
use jsonwebtoken::errors::ErrorKind;
use jsonwebtoken::{AlgorithmFamily, Header, Validation};
use keys::{KeyCache, Keys};
use leases::Lease;
use libprocess::Failure;
use libprocess::http::{Authentication, Authenticator, Request, Validity};
use providers::Settings;
pub(crate) use realms::NoUsers;
pub use realms::admit_before_login;
use roster::Roster;
pub(crate) use roster::deny_unknown_groups;
use serde_json::{Map, Value};
use tracing::warn;

use super::gate::Gate;
use super::{REALM, bearer_token};
use crate::access::AccessError;
use crate::flags::AccessFlags;

/// The tolerated difference between the provider's clock and this one.
const LEEWAY_SECONDS: u64 = 30;
/// The limit for a principal that is quoted in a challenge.
const QUOTED_CHARACTERS_MAX: usize = 256;

/// Returns the authenticator that the flags configure, if any.
///
/// # Errors
///
/// Fails if the flags are incomplete or invalid.
pub fn authenticator(flags: &AccessFlags) -> Result<Option<Arc<dyn Authenticator>>, AccessError> {
    build(flags, None)
}

/// Like [`authenticator`], for a daemon that finds the ACLs of its authority in the gate's directory.
///
/// # Errors
///
/// Fails if the flags are incomplete or invalid.
pub fn behind_gate(
    flags: &AccessFlags,
    gate: &Arc<Gate>,
) -> Result<Option<Arc<dyn Authenticator>>, AccessError> {
    build(flags, Some(gate))
}

fn build(
    flags: &AccessFlags,
    gate: Option<&Arc<Gate>>,
) -> Result<Option<Arc<dyn Authenticator>>, AccessError> {
    let listed = providers::of_flags(flags)?;
    if listed.is_empty() {
        return Ok(None);
    }
    mesos_auth::install_jwt_provider();
    let with_keys = |settings: Settings| {
        let keys = KeyCache::shared(&settings.issuer, settings.jwks.as_deref()).map_err(AccessError::Oidc)?;
        Ok(Provider { settings, keys })
    };
    let providers = listed.into_iter().map(with_keys).collect::<Result<_, AccessError>>()?;
    Ok(Some(Arc::new(Oidc { providers, roster: Arc::new(Roster::of(flags, gate)?) })))
}

/// Fails if the flags name a provider that no route would ask, and warns if they admit all of its users by default.
pub(crate) fn check_effect(flags: &AccessFlags, has_gate: bool) -> Result<(), AccessError> {
    if flags.oidc_issuer.is_none() && flags.oidc_providers.is_none() {
        return Ok(());
    }
    let can_be_closed = has_gate && flags.profile != "open";
    if !(can_be_closed || flags.authenticate_http_readwrite || flags.authenticate_http_readonly) {
        return Err(AccessError::MissingCredentials {
            flag: "oidc_issuer",
            needs: "authenticate_http_readwrite",
        });
    }
    if let (Some(issuer), None, None) =
        (&flags.oidc_issuer, flags.oidc_admit_all, &flags.oidc_required_claims)
        && providers::allows_every_principal(flags)
    {
        warn!(
            issuer,
            "every user of the provider may do all that no ACL forbids; set --oidc_required_claims, or \
             --oidc_admit_all to true or false"
        );
    }
    Ok(())
}

/// Returns the header of a token that has a public-key signature, which an executor's token does not.
pub(super) fn header_of(token: &str) -> Option<Header> {
    jsonwebtoken::decode_header(token).ok().filter(|header| header.alg.family() != AlgorithmFamily::Hmac)
}

struct Oidc {
    providers: Vec<Provider>,
    roster: Arc<Roster>,
}

struct Provider {
    settings: Settings,
    keys: Arc<KeyCache>,
}

impl Oidc {
    async fn check(&self, request: &Request) -> Result<Authentication, Failure> {
        let challenge = format!("Bearer realm=\"{REALM}\"");
        let Some(token) = bearer_token(request) else { return Ok(Authentication::unauthorized(challenge)) };
        Ok(match self.admit(token).await {
            Ok(login) => Authentication::Authenticated(login.into_principal()),
            Err(problem) => Authentication::unauthorized(format!(
                "{challenge}, error=\"invalid_token\", error_description=\"{problem}\""
            )),
        })
    }

    async fn admit(&self, token: &str) -> Result<Login, String> {
        let (header, provider) = header_of(token)
            .zip(self.provider_of(token))
            .ok_or("The token is not a JWT with a public-key signature")?;
        let login = provider.verify(token, &header, &*provider.keys.get(header.kid.as_deref()).await)?;
        if !provider.settings.admit_all && !self.roster.names(&login) {
            return Err(describe_stranger(&provider.settings, &login));
        }
        Lease::renew(&provider.settings.issuer, &login);
        Ok(login)
    }

    /// Returns the provider that a token names, or else the first, which then says what is wrong with the token.
    fn provider_of(&self, token: &str) -> Option<&Provider> {
        let claims = unverified_claims(token).unwrap_or_default();
        let is_named =
            |it: &&Provider| claims.get("iss").is_some_and(|issuer| *issuer == *it.settings.issuer);
        self.providers.iter().find(is_named).or(self.providers.first())
    }
}

/// Returns why a valid token is refused, in the characters that a challenge can have.
fn describe_stranger(settings: &Settings, login: &Login) -> String {
    let printable =
        |it: char| if it == ' ' || it.is_ascii_graphic() && it != '"' && it != '\\' { it } else { '?' };
    let name: String = login.name.chars().take(QUOTED_CHARACTERS_MAX).map(printable).collect();
    let groups = match login.groups.contains(&claims::unknown_groups(&settings.name)) {
        true => ", and the token lacks the claim with the groups",
        false => " or one of its groups",
    };
    format!("No team or ACL names {name}{groups}; ask an operator to add it")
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
        validation.set_audience(&self.settings.audiences);
        validation.set_required_spec_claims(&["exp", "iss", "aud"]);
        validation.validate_nbf = true;
        validation.leeway = LEEWAY_SECONDS;
        let mut problem =
            if keys.is_empty() { "The provider's keys are not available" } else { "The key is unknown" };
        for key in keys.matching(header) {
            match jsonwebtoken::decode::<Map<String, Value>>(token, key, &validation) {
                Ok(token) => return Login::of(&self.settings, &token.claims),
                Err(error) if matches!(error.kind(), ErrorKind::InvalidSignature) => {
                    problem = "The signature is invalid";
                }
                Err(error) => return Err(describe(error.kind())),
            }
        }
        Err(problem)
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
        let lease = Lease::of(&provider.settings.issuer, &login);
        let roster = (!provider.settings.admit_all).then(|| Arc::clone(&self.roster));
        Some(Box::new(move || {
            lease.is_current() && roster.as_ref().is_none_or(|roster| roster.names(&login))
        }))
    }
}
