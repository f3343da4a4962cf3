//! Who may ask a daemon for what: from its flags to authenticators and an authorizer.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use libprocess::Node;
use libprocess::http::{Authenticator, BasicAuthenticator, CombinedAuthenticator};
use mesos_access::{Acls, InvalidAcls};
use mesos_auth::{Authorizer, Credentials, CredentialsError, JwtAuthenticator, LocalAuthorizer};

use crate::flags::AccessFlags;
use crate::requests::Logged;

/// The authenticator that there is without a module.
const BASIC: &str = "basic";

/// The authorizer that there is without a module.
const LOCAL: &str = "local";

/// Why nobody can be let in as the flags say.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum AccessError {
    /// A file of names and secrets cannot be used.
    #[error("invalid flag --{flag}")]
    Credentials {
        /// The flag that names it.
        flag: &'static str,
        /// What is wrong.
        source: CredentialsError,
    },
    /// Nobody could show who he is.
    #[error("--{flag} takes --{needs}, which says who is let in")]
    Nobody {
        /// The flag that wants it.
        flag: &'static str,
        /// The one that is missing.
        needs: &'static str,
    },
    /// The key of tokens cannot be used.
    #[error("invalid flag --jwt_secret_key: {0}")]
    Key(String),
    /// What should be access control lists is none.
    #[error("invalid flag --acls")]
    Acls(#[from] InvalidAcls),
    /// There is no such way to find out who somebody is, or what he may do.
    #[error("--{flag}: '{name}' is neither {built_in} nor a module that --modules lists")]
    Unknown {
        /// The flag that names it.
        flag: &'static str,
        /// What it says.
        name: String,
        /// What there is without a module.
        built_in: &'static str,
    },
}

/// How people and programs can show over HTTP who they are.
#[derive(Default)]
pub struct Guards {
    /// By a name and a secret.
    pub credentials: Option<Arc<Credentials>>,
    /// By a token that is signed with this key.
    pub key: Option<Vec<u8>>,
    /// As modules want it, by their names.
    pub modules: BTreeMap<String, Arc<dyn Authenticator>>,
}

/// What wants a realm closed.
#[derive(Debug, Clone, Copy)]
pub struct Wanted<'a> {
    /// The realm.
    pub realm: &'a str,
    /// The flag that says so.
    pub flag: &'static str,
    /// How one can show there who one is: the value of `--http_authenticators`.
    pub ways: &'a str,
    /// The flag that says who is known.
    pub needs: &'static str,
}

/// Lets nobody into a realm, until it is [known](Guards::guard) how one shows who one is.
pub fn close(node: &Node, realm: &str) {
    node.set_authenticator(realm, Arc::new(CombinedAuthenticator::new([])));
}

impl Guards {
    /// Has a node ask everybody who they are before they get at a realm.
    ///
    /// # Errors
    ///
    /// Nobody could show it, a way to do so is not known, or the key cannot be used.
    pub fn guard(&self, node: &Node, wanted: Wanted<'_>) -> Result<(), AccessError> {
        let Wanted { realm, flag, needs, .. } = wanted;
        let mut ways: Vec<Arc<dyn Authenticator>> = Vec::new();
        for name in wanted.ways.split(',').map(str::trim).filter(|name| !name.is_empty()) {
            match (self.modules.get(name), &self.credentials) {
                (Some(module), _) => ways.push(Arc::clone(module)),
                (None, Some(credentials)) if name == BASIC => {
                    let pairs = credentials.iter().map(|one| (one.principal.as_str(), one.secret.as_str()));
                    ways.push(Arc::new(BasicAuthenticator::new(realm, pairs)));
                }
                (None, None) if name == BASIC => {}
                _ => {
                    let (flag, name) = ("http_authenticators", name.to_owned());
                    return Err(AccessError::Unknown { flag, name, built_in: BASIC });
                }
            }
        }
        if let Some(key) = &self.key {
            ways.push(Arc::new(tokens(realm, key)?));
        }
        if ways.is_empty() {
            return Err(AccessError::Nobody { flag, needs });
        }
        node.set_authenticator(realm, Arc::new(Logged(CombinedAuthenticator::new(ways))));
        Ok(())
    }
}

/// What makes and takes the tokens of a realm.
///
/// # Errors
///
/// The key cannot be used.
pub fn tokens(realm: &str, key: &[u8]) -> Result<JwtAuthenticator, AccessError> {
    JwtAuthenticator::new(realm, key).map_err(|error| AccessError::Key(error.to_string()))
}

/// The names and secrets in the file that a flag names, if it does.
///
/// # Errors
///
/// It cannot be used.
pub fn credentials(flag: &'static str, path: Option<&Path>) -> Result<Option<Arc<Credentials>>, AccessError> {
    let read = |path| Credentials::read(path).map(Arc::new);
    path.map(read).transpose().map_err(|source| AccessError::Credentials { flag, source })
}

/// Who decides what may be done: the module that `flag` names, or else the access control lists, if there are any.
///
/// # Errors
///
/// There is no such module, or the lists make no sense.
pub fn authorizer(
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
    let acls = flags.acls.as_ref().map(Acls::from_json).transpose()?;
    // Without lists, too, executors may do no more than is theirs.
    Ok(Arc::new(LocalAuthorizer::new(acls.unwrap_or_default())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_that_make_no_sense_allow_nothing() {
        let acls = Some(serde_json::json!({ "run_task": [] }));
        let flags = AccessFlags { acls, ..AccessFlags::default() };
        assert!(matches!(authorizer(&flags, "authorizers", LOCAL, None), Err(AccessError::Acls(_))));
    }
}
