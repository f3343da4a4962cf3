//! Builds a daemon's HTTP authenticators and authorizer from its flags.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Authenticator, CombinedAuthenticator};
use mesos_access::{Acls, InvalidAcls};
use mesos_auth::json::read as read_json;
use mesos_auth::{Authorizer, Credentials, CredentialsError, JwtAuthenticator, LocalAuthorizer};
use mesos_auth::{Bundle, MemberAuthenticator, Reloading, Role};

use crate::flags::AccessFlags;
use crate::requests::Logged;
use crate::security::gate::{Gate, GateAuthorizer};
use crate::security::{self, logins::Throttled, oidc};

/// Name of the built-in authenticator.
const BASIC: &str = "basic";

/// Name of the built-in authorizer.
const LOCAL: &str = "local";

/// An invalid authentication or authorization configuration.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AccessError {
    /// A credentials file cannot be read or parsed.
    #[error("invalid flag --{flag}")]
    Credentials {
        /// The flag that specifies the file.
        flag: &'static str,
        /// The underlying error.
        source: CredentialsError,
    },
    /// Authentication is required, but no client could authenticate.
    #[error("--{flag} requires --{needs} to be set")]
    MissingCredentials {
        /// The flag that requires authentication.
        flag: &'static str,
        /// The missing flag.
        needs: &'static str,
    },
    /// The JWT secret key is invalid.
    #[error("invalid flag --jwt_secret_key: {0}")]
    Key(String),
    /// The access control lists are invalid.
    #[error("invalid flag --acls")]
    Acls(#[from] InvalidAcls),
    /// An unknown authenticator or authorizer was specified.
    #[error("--{flag}: '{name}' is neither {built_in} nor a module listed in --modules")]
    Unknown {
        /// The flag that specifies it.
        flag: &'static str,
        /// The name given.
        name: String,
        /// The name of the built-in implementation.
        built_in: &'static str,
    },
    /// The settings of an OIDC provider are invalid.
    #[error("invalid flag --oidc_providers, or another --oidc_* flag: {0}")]
    Oidc(String),
    /// The secure profile cannot be set up.
    #[error("--profile=secure: {0}")]
    Profile(String),
}

/// The available HTTP authentication methods.
#[derive(Default)]
pub struct HttpAuthenticators {
    /// Credentials for Basic authentication.
    pub credentials: Option<Arc<Reloading<Credentials>>>,
    /// The key for verifying JWT bearer tokens.
    pub key: Option<Arc<Reloading<JwtAuthenticator>>>,
    /// The authenticator for the tokens of an OIDC provider.
    pub oidc: Option<Arc<dyn Authenticator>>,
    /// Whether the secure profile is selected, so that certificates authenticate too.
    pub is_secure: bool,
    /// Authenticator modules by name.
    pub modules: BTreeMap<String, Arc<dyn Authenticator>>,
}

/// The authentication settings of one realm.
#[derive(Debug, Clone, Copy)]
pub struct RealmConfig<'a> {
    /// The name of the realm.
    pub realm: &'a str,
    /// The flag that requires authentication for it.
    pub flag: &'static str,
    /// The authenticators to use: the value of `--http_authenticators`.
    pub authenticators: &'a str,
    /// The flag that provides the credentials.
    pub needs: &'static str,
    /// The roles that may use the realm.
    pub roles: &'static [Role],
}

/// Rejects all requests to a realm until its authenticators are [installed](HttpAuthenticators::guard).
pub fn close(node: &Node, realm: &str) {
    node.set_authenticator(realm, Arc::new(CombinedAuthenticator::new([])));
}

impl HttpAuthenticators {
    /// Requires authentication for a realm on `node`.
    ///
    /// # Errors
    ///
    /// Fails if no authenticator is available or an authenticator name is unknown.
    pub fn guard(&self, node: &Node, config: RealmConfig<'_>) -> Result<(), AccessError> {
        let RealmConfig { realm, flag, needs, .. } = config;
        let mut authenticators: Vec<Arc<dyn Authenticator>> = Vec::new();
        for name in config.authenticators.split(',').map(str::trim).filter(|name| !name.is_empty()) {
            match (self.modules.get(name), &self.credentials) {
                (Some(module), _) => authenticators.push(Arc::clone(module)),
                (None, Some(credentials)) if name == BASIC => {
                    authenticators.push(Arc::new(MemberAuthenticator {
                        realm: if self.is_secure { security::REALM } else { realm }.to_owned(),
                        credentials: Arc::clone(credentials),
                        accepts_certificates: self.is_secure,
                        roles: config.roles,
                    }));
                }
                (None, None) if name == BASIC => {}
                _ => {
                    let (flag, name) = ("http_authenticators", name.to_owned());
                    return Err(AccessError::Unknown { flag, name, built_in: BASIC });
                }
            }
        }
        // A provider's users are operators at most.
        authenticators.extend(self.oidc.as_ref().map(|users| match config.roles.contains(&Role::Operator) {
            true => Arc::clone(users),
            false => Arc::new(oidc::NoUsers),
        }));
        if let Some(key) = &self.key {
            authenticators.push(JwtAuthenticator::for_realm(Arc::clone(key), realm));
        }
        if authenticators.is_empty() {
            return Err(AccessError::MissingCredentials { flag, needs });
        }
        node.set_authenticator(realm, combine(authenticators));
        Ok(())
    }
}

/// Returns an authenticator that tries several, and logs and throttles their failures.
pub(crate) fn combine(authenticators: Vec<Arc<dyn Authenticator>>) -> Arc<dyn Authenticator> {
    Arc::new(Logged(Throttled::new(CombinedAuthenticator::new(authenticators))))
}

/// Creates the authenticator that issues and verifies a realm's tokens.
///
/// # Errors
///
/// Fails if the key is invalid.
pub fn tokens(realm: &'static str, key: &Path) -> Result<Arc<Reloading<JwtAuthenticator>>, AccessError> {
    Reloading::new(key, |path| JwtAuthenticator::read(realm, path))
        .map(Arc::new)
        .map_err(|error| AccessError::Key(error.to_string()))
}

/// Reads the credentials file given by `flag`, if it is set.
///
/// # Errors
///
/// Fails if the file cannot be read or parsed.
pub fn credentials(
    flag: &'static str,
    path: Option<&Path>,
) -> Result<Option<Arc<Reloading<Credentials>>>, AccessError> {
    let read = |path| Reloading::new(path, Credentials::read).map(Arc::new);
    path.map(read).transpose().map_err(|source| AccessError::Credentials { flag, source })
}

/// Returns the authorizer: the module selected by `flag`, or otherwise the local authorizer with any
/// configured ACLs. Behind a [`Gate`], members are also subject to the ACLs of their authority.
///
/// # Errors
///
/// Fails if the module is unknown, the ACLs are invalid, or the flags name an OIDC provider that has no effect.
pub fn authorizer(
    node: &Node,
    flags: &AccessFlags,
    flag: &'static str,
    name: &str,
    module: Option<Arc<dyn Authorizer>>,
) -> Result<Arc<dyn Authorizer>, AccessError> {
    oidc::check_effect(flags, Gate::of(node).is_some())?;
    let is_explicit = module.is_some() || flags.acls.is_some();
    let configured = configured_authorizer(flags, flag, name, module)?;
    Ok(match Gate::of(node) {
        Some(gate) => Arc::new(GateAuthorizer { gate: Arc::clone(gate), configured, is_explicit }),
        None => configured,
    })
}

fn configured_authorizer(
    flags: &AccessFlags,
    flag: &'static str,
    name: &str,
    module: Option<Arc<dyn Authorizer>>,
) -> Result<Arc<dyn Authorizer>, AccessError> {
    if let Some(module) = module {
        return Ok(module);
    }
    if name != LOCAL {
        return Err(AccessError::Unknown { flag, name: name.to_owned(), built_in: LOCAL });
    }
    if flags.is_secure() && flags.acls.is_none() {
        let reloading = Reloading::new(&flags.security_dir.join(Bundle::ACLS), |path| {
            read_acls(path).map(LocalAuthorizer::new)
        });
        return Ok(Arc::new(reloading.map_err(AccessError::Profile)?));
    }
    let acls = flags.acls.as_deref().map(parse_acls).transpose()?;
    // Even without ACLs, executors are restricted to their own objects.
    Ok(Arc::new(LocalAuthorizer::new(acls.unwrap_or_default())))
}

/// Reads a file of ACLs.
///
/// # Errors
///
/// Fails if the file is unreadable or invalid.
pub fn read_acls(path: &Path) -> Result<Acls, String> {
    let json = read_json(path).map_err(|error| error.to_string())?;
    parse_acls(&json).map_err(|error| format!("{}: {error}", path.display()))
}

fn parse_acls(json: &serde_json::Value) -> Result<Acls, InvalidAcls> {
    Acls::from_json(&oidc::deny_unknown_groups(json))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_acls_are_rejected() {
        let acls = Some(serde_json::json!({ "run_task": [] }).into());
        let flags = AccessFlags { acls, ..AccessFlags::default() };
        assert!(matches!(
            configured_authorizer(&flags, "authorizers", LOCAL, None),
            Err(AccessError::Acls(_))
        ));
    }
}
