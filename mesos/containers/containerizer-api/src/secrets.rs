//! The values of secrets.

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{Secret, secret};

/// Returns a secret's value. References are rejected, because a secret resolver must have resolved them
/// earlier.
pub fn resolve(secret: &Secret) -> Result<Vec<u8>, String> {
    match (secret.r#type(), &secret.value) {
        (secret::Type::Value, Some(value)) => Ok(value.data.to_vec()),
        (secret::Type::Value, None) => Err("the secret has no value".into()),
        (secret::Type::Reference, _) => {
            let name = secret.reference.as_ref().map_or("", |reference| &reference.name);
            Err(format!(
                "failed to resolve the reference to secret '{name}': pass the secret by value, or start \
                 the agent with --secret_resolver"
            ))
        }
        (secret::Type::Unknown, _) => Err("the secret has no type".into()),
    }
}

/// Returns the value of an environment variable of type `SECRET`.
pub fn resolve_variable(variable: &Variable) -> Result<String, String> {
    let failed = |problem: &str| format!("variable '{}': {problem}", variable.name);
    let secret = variable.secret.as_ref().ok_or_else(|| failed("'secret' is required"))?;
    let value = resolve(secret).map_err(|problem| failed(&problem))?;
    String::from_utf8(value).map_err(|_| failed("the secret is not valid UTF-8"))
}
