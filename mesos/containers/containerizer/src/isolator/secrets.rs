//! Isolators that hand secrets to containers.

pub(super) mod environment;
pub(super) mod volume;

use mesos_api::v1::{Secret, secret};

use super::Problem;

/// What a secret is. One that is only named would need somebody who knows it.
fn resolve(secret: &Secret) -> Result<Vec<u8>, Problem> {
    match (secret.r#type(), &secret.value) {
        (secret::Type::Value, Some(value)) => Ok(value.data.to_vec()),
        (secret::Type::Value, None) => Err("the secret has no value".into()),
        (secret::Type::Reference, _) => {
            let name = secret.reference.as_ref().map_or("", |reference| &reference.name);
            Err(format!("the secret '{name}' is only named, and nobody here knows its value: send that, or have the agent ask a --secret_resolver")
                .into())
        }
        (secret::Type::Unknown, _) => Err("the secret has no type".into()),
    }
}
