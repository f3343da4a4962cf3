//! The providers that the flags name.

use serde::{Deserialize, Deserializer};
use serde_json::{Map, Value};

use crate::access::AccessError;
use crate::flags::AccessFlags;

const PROVIDERS_MAX: usize = 16;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Settings {
    /// The prefix of its principals.
    pub(super) name: String,
    pub(super) issuer: String,
    #[serde(rename = "audience", deserialize_with = "one_or_more")]
    pub(super) audiences: Vec<String>,
    #[serde(default = "subject_claim")]
    pub(super) principal_claim: String,
    pub(super) groups_claim: Option<String>,
    pub(super) jwks: Option<String>,
    /// The allowed value, or the list of allowed values, of each claim that a token must have.
    #[serde(default)]
    pub(super) required_claims: Map<String, Value>,
    /// Whether users that no ACL names are admitted.
    #[serde(default)]
    pub(super) admit_all: bool,
    /// Whether an email address counts as verified if the token does not say.
    #[serde(default)]
    pub(super) trust_email: bool,
}

fn subject_claim() -> String {
    "sub".to_owned()
}

fn one_or_more<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "the audience must be a string or a list of strings")]
    enum Audience {
        One(String),
        Several(Vec<String>),
    }
    Ok(match Audience::deserialize(deserializer)? {
        Audience::One(audience) => vec![audience],
        Audience::Several(audiences) => audiences,
    })
}

pub(super) fn of_flags(flags: &AccessFlags) -> Result<Vec<Settings>, AccessError> {
    let mut all = Vec::from_iter(first(flags)?);
    if let Some(list) = &flags.oidc_providers {
        all.extend(Vec::<Settings>::deserialize(list).map_err(|error| AccessError::Oidc(error.to_string()))?);
    }
    let invalid = |problem: String| Err(AccessError::Oidc(problem));
    if all.len() > PROVIDERS_MAX {
        return invalid(format!("there are more than {PROVIDERS_MAX} providers"));
    }
    for (index, Settings { name, issuer, audiences, required_claims, .. }) in all.iter().enumerate() {
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
            return invalid(format!("the name '{}' is not letters, digits and '_'", name.escape_debug()));
        }
        if all[..index].iter().any(|other| other.name == *name || other.issuer == *issuer) {
            return invalid(format!("the provider '{name}' has the name or the issuer of another"));
        }
        if audiences.is_empty() {
            return invalid(format!("the provider '{name}' has no audience"));
        }
        if let Some((claim, _)) = required_claims.iter().find(|(_, allowed)| !is_condition(allowed)) {
            return invalid(format!(
                "the required claim '{}' needs a string, a number or a boolean, or a list of them",
                claim.escape_debug()
            ));
        }
    }
    Ok(all)
}

fn is_condition(allowed: &Value) -> bool {
    let values = super::claims::values(allowed);
    !values.is_empty() && values.iter().all(|it| it.is_string() || it.is_number() || it.is_boolean())
}

fn first(flags: &AccessFlags) -> Result<Option<Settings>, AccessError> {
    let Some(issuer) = &flags.oidc_issuer else {
        let dependent = [
            ("oidc_audience", flags.oidc_audience.is_some()),
            ("oidc_jwks", flags.oidc_jwks.is_some()),
            ("oidc_groups_claim", flags.oidc_groups_claim.is_some()),
            ("oidc_required_claims", flags.oidc_required_claims.is_some()),
            ("oidc_admit_all", flags.oidc_admit_all.is_some()),
            ("oidc_trust_email", flags.oidc_trust_email),
            ("oidc_client_secret_file", flags.oidc_client_secret_file.is_some()),
        ];
        return match dependent.into_iter().find(|(_, is_set)| *is_set) {
            Some((flag, _)) => Err(AccessError::MissingCredentials { flag, needs: "oidc_issuer" }),
            None => Ok(None),
        };
    };
    if flags.oidc_audience.is_none() {
        return Err(AccessError::MissingCredentials { flag: "oidc_issuer", needs: "oidc_audience" });
    }
    let required_claims = match &flags.oidc_required_claims {
        None => Map::new(),
        Some(Value::Object(claims)) => claims.clone(),
        Some(_) => return Err(AccessError::Oidc("the required claims must be a JSON object".to_owned())),
    };
    Ok(Some(Settings {
        name: "oidc".to_owned(),
        issuer: issuer.clone(),
        audiences: flags.oidc_audiences().map(str::to_owned).collect(),
        principal_claim: flags.oidc_principal_claim.clone(),
        groups_claim: flags.oidc_groups_claim.clone(),
        jwks: flags.oidc_jwks.clone(),
        required_claims,
        admit_all: flags.oidc_admit_all.unwrap_or_else(|| allows_every_principal(flags)),
        trust_email: flags.oidc_trust_email,
    }))
}

/// Returns whether the operator has chosen the rule of Mesos: whoever authenticates may do what no ACL forbids.
pub(super) fn allows_every_principal(flags: &AccessFlags) -> bool {
    let is_permissive = flags.acls.as_deref().is_none_or(|acls| acls["permissive"] != false);
    !flags.is_secure()
        && (flags.authenticate_http_readonly || flags.authenticate_http_readwrite)
        && is_permissive
}
