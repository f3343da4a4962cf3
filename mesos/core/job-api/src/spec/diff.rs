//! The display of definitions and of their differences, without secrets.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::redact;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::{Problem, Spec};

/// Stands for a secret, as it does in a redacted URI.
const MASK: &str = "***";

/// A changed field. `null` means that it is not set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Difference {
    /// The field's path, such as `resources.cpus`.
    pub field: String,
    /// The current value.
    pub old: Value,
    /// The new value.
    pub new: Value,
}

impl Spec {
    /// Returns it with a mask in the place of each secret.
    pub fn redacted(&self) -> Self {
        let mut spec = self.clone();
        for secret in spec.secrets.values_mut() {
            if let Some(value) = &mut secret.value {
                MASK.clone_into(value);
            }
        }
        for uri in &mut spec.uris {
            *uri = redact::uri(uri).into_owned();
        }
        let of_health = spec.health.iter_mut().flat_map(|check| &mut check.headers);
        let of_readiness = spec.readiness.iter_mut().flat_map(|check| &mut check.headers);
        for (_, value) in of_health.chain(of_readiness).filter(|(name, _)| is_secret_header(name)) {
            MASK.clone_into(value);
        }
        spec
    }

    /// Reverses [`redacted`](Self::redacted): each mask gets the secret that it hides in the job's `current` definition.
    ///
    /// # Errors
    ///
    /// Fails if a mask stands for no secret of that definition, so that it is never stored as one.
    pub fn unmask(&mut self, current: &Self) -> Result<(), Problem> {
        let restore = |value: &mut String, stored: Option<&String>, field: String| {
            let missing = || {
                Problem::new(
                    field,
                    "is masked, and does not identify one of the job's secrets; write its value",
                )
            };
            value.clone_from(stored.ok_or_else(missing)?);
            Ok(())
        };
        for (name, secret) in &mut self.secrets {
            if let Some(value) = secret.value.as_mut().filter(|value| *value == MASK) {
                let stored = current.secrets.get(name).and_then(|secret| secret.value.as_ref());
                restore(value, stored, format!("secrets.{name}.value"))?;
            }
        }
        // The rest of a URI must be unchanged, so that its secret reaches no other server.
        let written = self.uris.clone();
        for (index, uri) in self.uris.iter_mut().enumerate().filter(|(_, uri)| has_mask(uri)) {
            let candidates: Vec<_> =
                current.uris.iter().filter(|stored| redact::uri(stored) == **uri).collect();
            let count = |uris: &[String]| uris.iter().filter(|other| *other == uri).count();
            // URIs that differ only in their secrets are told apart by their order, so none may be missing.
            let is_certain = count(&written) == candidates.len();
            let stored = candidates.get(count(&written[..index])).filter(|_| is_certain);
            restore(uri, stored.copied(), format!("uris[{index}]"))?;
        }
        let health = self.health.as_mut().map(|check| &mut check.headers);
        let readiness = self.readiness.as_mut().map(|check| &mut check.headers);
        for (table, headers, stored) in [
            ("health", health, current.health.as_ref().map(|check| &check.headers)),
            ("readiness", readiness, current.readiness.as_ref().map(|check| &check.headers)),
        ] {
            let all = headers.into_iter().flatten();
            for (name, value) in all.filter(|(name, value)| is_secret_header(name) && *value == MASK) {
                restore(value, stored.and_then(|it| it.get(name)), format!("{table}.headers.{name}"))?;
            }
        }
        Ok(())
    }

    /// Returns whether a mask stands in the place of a secret.
    pub fn has_masks(&self) -> bool {
        self.clone().unmask(&Self::default()).is_err()
    }

    /// Returns the fields that differ, with their secrets masked.
    pub fn differences(&self, new: &Self) -> Vec<Difference> {
        let old_values = leaves(&json!(self));
        let new_values = leaves(&json!(new));
        let old_shown = leaves(&json!(self.redacted()));
        let new_shown = leaves(&json!(new.redacted()));
        let get = |leaves: &Leaves, field: &str| leaves.get(field).cloned().unwrap_or_default();
        let fields: BTreeSet<_> = old_values.keys().chain(new_values.keys()).collect();
        fields
            .into_iter()
            .filter(|field| get(&old_values, field) != get(&new_values, field))
            .map(|field| Difference {
                field: field.clone(),
                old: get(&old_shown, field),
                new: get(&new_shown, field),
            })
            .collect()
    }
}

/// Returns whether a URI has a mask in the place of its login or of a secret parameter.
fn has_mask(uri: &str) -> bool {
    let probe = uri.replace("://***@", "://user:password@").replace("=***", "=value");
    probe != uri && redact::uri(&probe).contains(MASK)
}

fn is_secret_header(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    ["auth", "cookie", "key", "password", "secret", "token"].iter().any(|word| name.contains(word))
}

type Leaves = BTreeMap<String, Value>;

/// Returns the scalar values of a document by path.
pub(super) fn leaves(document: &Value) -> Leaves {
    let mut leaves = Leaves::new();
    let mut open = vec![(String::new(), document)];
    while let Some((path, value)) = open.pop() {
        match value {
            Value::Object(fields) => {
                open.extend(fields.iter().map(|(key, it)| (format!("{path}.{key}"), it)))
            }
            Value::Array(items) => {
                open.extend(items.iter().zip(0..).map(|(it, index)| (format!("{path}[{index}]"), it)))
            }
            scalar => {
                leaves.insert(path.trim_start_matches('.').to_owned(), scalar.clone());
            }
        }
    }
    leaves
}
