//! `mesos secrets`.

use std::io::{BufRead, IsTerminal, Read};
use std::path::Path;

use anyhow::{Context, Result, ensure};
use mesos_api::ext::v1::secret_call::Type;
use mesos_api::ext::v1::{SecretCall, SecretInfo};

use crate::api::Api;
use crate::args::List;
use crate::args::secrets::{Secret, Secrets};
use crate::output::{age, line, note, plain, print, table};

/// More than the master accepts, so that it reports its limit.
const READ_BYTES_MAX: u64 = 1 << 20;

pub(super) async fn secrets(command: Secrets) -> Result<()> {
    match command {
        Secrets::Set { secret, file } => {
            let value = read(file.as_deref())?;
            ensure!(!value.is_empty(), "the value is empty");
            change(Type::SetSecret, &secret, Some(value)).await?;
            line(&plain(&format!(
                "stored '{}' for role '{}'; new tasks get this value",
                secret.name, secret.role
            )))
        }
        Secrets::Remove(secret) => {
            change(Type::RemoveSecret, &secret, None).await?;
            line(&plain(&format!("removed '{}' from role '{}'", secret.name, secret.role)))
        }
        Secrets::List { role, list: args } => list(role, &args).await,
    }
}

fn read(file: Option<&Path>) -> Result<Vec<u8>> {
    let mut value = Vec::new();
    if let Some(path) = file {
        let read =
            std::fs::File::open(path).and_then(|file| file.take(READ_BYTES_MAX).read_to_end(&mut value));
        read.with_context(|| format!("cannot read {}", path.display()))?;
        return Ok(value);
    }
    let mut input = std::io::stdin().lock().take(READ_BYTES_MAX);
    if std::io::stdin().is_terminal() {
        note("enter the value, which is shown as you type:");
        input.read_until(b'\n', &mut value)?;
    } else {
        input.read_to_end(&mut value)?;
    }
    if let Some(rest) = value.strip_prefix("\u{feff}".as_bytes()) {
        value = rest.to_vec();
    }
    if value.pop_if(|byte| *byte == b'\n').is_some() {
        value.pop_if(|byte| *byte == b'\r');
    }
    Ok(value)
}

async fn change(kind: Type, secret: &Secret, value: Option<Vec<u8>>) -> Result<()> {
    let (role, name) = (Some(secret.role.clone()), Some(secret.name.clone()));
    let call = SecretCall { r#type: Some(kind.into()), role, name, value };
    let changed = Api::master(&secret.master).await?.call_secrets(&call).await;
    changed
        .map(drop)
        .with_context(|| plain(&format!("failed to change the secrets of role '{}'", secret.role)))
}

async fn list(role: Option<String>, args: &List) -> Result<()> {
    let call = SecretCall { r#type: Some(Type::ListSecrets.into()), role, ..SecretCall::default() };
    let response = Api::master(&args.master).await?.call_secrets(&call).await?;
    if args.json {
        return line(&mesos_api::json::to_string(&response));
    }
    let row = |secret: &SecretInfo| {
        let updated = secret.updated.map(|time| time.nanoseconds as f64 / 1e9);
        [plain(&secret.role), plain(&secret.name), age(updated), plain(secret.principal())]
    };
    print(
        table(["ROLE", "NAME", "AGE", "SET BY"], &Vec::from_iter(response.secrets.iter().map(row)))
            .as_bytes(),
    )
}
