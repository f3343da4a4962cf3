//! Isolators that provide secrets to containers.

pub(super) mod environment;
pub(super) mod volume;

use mesos_api::v1::{Secret, secret};

use super::BoxError;

/// Returns a secret's value. References are rejected, because a secret resolver must have resolved them
/// earlier.
pub(super) fn resolve(secret: &Secret) -> Result<Vec<u8>, BoxError> {
    match (secret.r#type(), &secret.value) {
        (secret::Type::Value, Some(value)) => Ok(value.data.to_vec()),
        (secret::Type::Value, None) => Err("the secret has no value".into()),
        (secret::Type::Reference, _) => {
            let name = secret.reference.as_ref().map_or("", |reference| &reference.name);
            Err(format!(
                "failed to resolve the reference to secret '{name}': pass the secret by value, or start \
                 the agent with --secret_resolver"
            )
            .into())
        }
        (secret::Type::Unknown, _) => Err("the secret has no type".into()),
    }
}
