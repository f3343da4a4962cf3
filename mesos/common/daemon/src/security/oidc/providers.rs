//! The providers that the flags name.

use serde::Deserialize;

use crate::access::AccessError;
use crate::flags::AccessFlags;

const PROVIDERS_MAX: usize = 16;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Settings {
    /// The prefix of its principals.
    pub(super) name: String,
    pub(super) issuer: String,
    pub(super) audience: String,
    #[serde(default = "subject_claim")]
    pub(super) principal_claim: String,
    pub(super) groups_claim: Option<String>,
    pub(super) jwks: Option<String>,
}

fn subject_claim() -> String {
    "sub".to_owned()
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
    for (index, Settings { name, issuer, .. }) in all.iter().enumerate() {
        if name.is_empty() || !name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_') {
            return invalid(format!("the name '{}' is not letters, digits and '_'", name.escape_debug()));
        }
        if all[..index].iter().any(|other| other.name == *name || other.issuer == *issuer) {
            return invalid(format!("the provider '{name}' has the name or the issuer of another"));
        }
    }
    Ok(all)
}

fn first(flags: &AccessFlags) -> Result<Option<Settings>, AccessError> {
    let missing = |flag, needs| Err(AccessError::MissingCredentials { flag, needs });
    match (&flags.oidc_issuer, &flags.oidc_audience) {
        (Some(issuer), Some(audience)) => Ok(Some(Settings {
            name: "oidc".to_owned(),
            issuer: issuer.clone(),
            audience: audience.clone(),
            principal_claim: flags.oidc_principal_claim.clone(),
            groups_claim: flags.oidc_groups_claim.clone(),
            jwks: flags.oidc_jwks.clone(),
        })),
        (Some(_), None) => missing("oidc_issuer", "oidc_audience"),
        (None, Some(_)) => missing("oidc_audience", "oidc_issuer"),
        (None, None) if flags.oidc_jwks.is_some() => missing("oidc_jwks", "oidc_issuer"),
        (None, None) if flags.oidc_groups_claim.is_some() => missing("oidc_groups_claim", "oidc_issuer"),
        (None, None) => Ok(None),
    }
}
