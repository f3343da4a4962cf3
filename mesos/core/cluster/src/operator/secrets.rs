//! The secrets of roles. Managing them requires permission to run frameworks in the role, whose tasks can read them.

use std::sync::Arc;

use mesos_access::{Action, Object};
use mesos_api::ext::v1::StoredSecret;
use mesos_registry::{Operation, SecretKey, secret_key};

use crate::cluster::Cluster;
use crate::connection::RequestId;
use crate::effect::OperatorError;
use crate::pending::Write;
use crate::step::Step;

const NAME_BYTES_MAX: usize = 128;
/// The limit for a top-level role with its descendants, so that one team cannot take all the space.
const ROLE_BYTES_MAX: usize = 1 << 20;
/// Every registry write contains all secrets.
const TOTAL_BYTES_MAX: usize = 16 << 20;

/// Validates a secret's role and name, and returns the authorization request for changing it.
pub(super) fn check(role: &str, name: &str) -> Result<Vec<(Action, Object)>, OperatorError> {
    mesos_resources::roles::validate(role)
        .map_err(|error| OperatorError::Invalid(format!("Invalid role: {error}")))?;
    let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_./".contains(&byte);
    if name.is_empty() || name.len() > NAME_BYTES_MAX || !name.bytes().all(is_allowed) {
        return Err(OperatorError::Invalid(format!(
            "A secret's name must have 1 to {NAME_BYTES_MAX} letters, digits and '-_./'"
        )));
    }
    Ok(vec![(Action::RegisterFramework, Object::of_value(role))])
}

fn size(secret: &StoredSecret) -> usize {
    secret.info.role.len() + secret.info.name.len() + secret.info.principal().len() + secret.encrypted.len()
}

fn top_role(secret: &StoredSecret) -> Option<&str> {
    secret.info.role.split('/').next()
}

impl Cluster {
    pub(super) fn set_secret(&mut self, request: RequestId, secret: Arc<StoredSecret>, cx: &mut Step<'_>) {
        let key = secret_key(&secret);
        let others = || self.state.secrets.iter().filter(|(other, _)| **other != key).map(|(_, it)| &**it);
        let of_role: usize = others().filter(|other| top_role(other) == top_role(&secret)).map(size).sum();
        let total: usize = others().map(size).sum();
        for (used, limit, scope) in
            [(of_role, ROLE_BYTES_MAX, "a role"), (total, TOTAL_BYTES_MAX, "a cluster")]
        {
            if used + size(&secret) > limit {
                let problem =
                    format!("The secrets of {scope} cannot exceed {} MiB; remove some", limit >> 20);
                return self.reply(request, Err(OperatorError::Conflict(problem)), cx);
            }
        }
        self.state.secrets.insert(key, Arc::clone(&secret));
        self.write(Operation::SetSecret(secret), Write::Secret(request), cx);
    }

    pub(super) fn remove_secret(&mut self, request: RequestId, key: SecretKey, cx: &mut Step<'_>) {
        if self.state.secrets.remove(&key).is_none() {
            let problem = format!("Role '{}' has no secret '{}'", key.0, key.1);
            return self.reply(request, Err(OperatorError::NotFound(problem)), cx);
        }
        self.write(Operation::RemoveSecret(key), Write::Secret(request), cx);
    }
}
