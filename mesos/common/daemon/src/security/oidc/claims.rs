//! Who the bearer of a token is, according to its verified claims.

use std::collections::BTreeSet;

use libprocess::http::Principal;
use mesos_access::Subject;
use serde_json::{Map, Value};

use super::providers::Settings;

pub(super) const NOT_FOR_LOGIN: &str = "The token reports an event, and is not for a login";
/// The limit for the names of a user's groups, which each of their tasks carries.
const GROUPS_BYTES_MAX: usize = 32 << 10;
/// The claims that say whether an email address is verified: the standard one, and that of Entra ID.
const VERIFICATIONS: [&str; 2] = ["email_verified", "xms_edov"];

type Claims = Map<String, Value>;

/// What a valid token says.
pub(super) struct Login {
    /// Has the provider's prefix, which keeps its users apart from the cluster's own principals, such as `admin`.
    pub(super) name: String,
    pub(super) groups: BTreeSet<String>,
    /// In seconds since the Unix epoch.
    pub(super) expires: u64,
}

impl Login {
    pub(super) fn of(settings: &Settings, claims: &Claims) -> Result<Self, &'static str> {
        if claims.contains_key("events") {
            return Err(NOT_FOR_LOGIN);
        }
        let has_allowed_value = |(claim, allowed): (&String, &Value)| {
            find(claims, claim)
                .is_some_and(|found| values(found).iter().any(|it| values(allowed).contains(it)))
        };
        if !settings.required_claims.iter().all(has_allowed_value) {
            return Err("A required claim is missing or has another value");
        }
        let name = claims.get(&settings.principal_claim).and_then(Value::as_str);
        let name = name.filter(|name| !name.is_empty() && !name.contains(char::is_control));
        let name = name.ok_or("The claim of --oidc_principal_claim is missing or invalid")?;
        if settings.principal_claim == "email" {
            check_email(settings, claims)?;
        }
        let expires = claims.get("exp").and_then(Value::as_f64).ok_or("The token has no expiration time")?;
        let groups = groups(settings, claims)?;
        if groups.iter().map(|group| group.len() + 1).sum::<usize>() > GROUPS_BYTES_MAX {
            return Err("The token has too many groups");
        }
        Ok(Self { name: format!("{}:{name}", settings.name), groups, expires: expires as u64 })
    }

    pub(super) fn into_principal(self) -> Principal {
        let mut principal = Principal::new(self.name);
        if !self.groups.is_empty() {
            principal.claims.insert(Subject::GROUPS.to_owned(), Vec::from_iter(self.groups).join("\n"));
        }
        principal
    }
}

fn check_email(settings: &Settings, claims: &Claims) -> Result<(), &'static str> {
    let mut verdicts = VERIFICATIONS.iter().filter_map(|claim| claims.get(*claim)).peekable();
    if verdicts.peek().is_none() && !settings.trust_email {
        return Err("The token does not say that the email address is verified; see --oidc_trust_email");
    }
    if verdicts.all(is_true) { Ok(()) } else { Err("The email address is not verified") }
}

fn is_true(value: &Value) -> bool {
    *value == true
        || *value == 1
        || value.as_str().is_some_and(|it| it == "1" || it.eq_ignore_ascii_case("true"))
}

fn groups(settings: &Settings, claims: &Claims) -> Result<BTreeSet<String>, &'static str> {
    let Some(claim) = &settings.groups_claim else { return Ok(BTreeSet::new()) };
    // OpenID Connect Core, 5.6.2. Entra ID uses either form for a user with many groups.
    let outermost = claim.split('.').next().unwrap_or(claim);
    let is_elsewhere = |names: &Value| names.get(claim).or(names.get(outermost)).is_some();
    if claims.get("_claim_names").is_some_and(is_elsewhere)
        || claim == "groups" && claims.get("hasgroups").is_some_and(is_true)
    {
        return Err(
            "The provider has left the groups out of the token; let it send only the groups of this application",
        );
    }
    // A missing claim can mean no groups, or that the user has not asked for the scope that has them.
    let names =
        find(claims, claim).and_then(|it| values(it).iter().map(Value::as_str).collect::<Option<Vec<_>>>());
    let Some(names) = names else { return Ok(BTreeSet::from([unknown_groups(&settings.name)])) };
    let group = |name: &str| match name.contains(char::is_control) {
        true => unknown_groups(&settings.name),
        false => format!("{}-group:{name}", settings.name),
    };
    Ok(names.into_iter().map(group).collect())
}

/// Returns the group of a provider's users whose tokens do not list their groups.
pub(super) fn unknown_groups(provider: &str) -> String {
    format!("{provider}-groups-unknown")
}

/// A claim may be nested, as in `realm_access.roles`.
fn find<'a>(claims: &'a Claims, claim: &str) -> Option<&'a Value> {
    claims.get(claim).or_else(|| {
        let (first, rest) = claim.split_once('.')?;
        rest.split('.').try_fold(claims.get(first)?, |value, key| value.get(key))
    })
}

/// Returns the elements of a list, or else the value itself.
pub(super) fn values(value: &Value) -> &[Value] {
    value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)
}
