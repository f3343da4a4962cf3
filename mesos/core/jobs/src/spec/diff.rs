//! The display of definitions and of their differences, without secrets.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Spec;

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
    pub(crate) fn redacted(&self) -> Self {
        let mut spec = self.clone();
        for secret in spec.secrets.values_mut() {
            if let Some(value) = &mut secret.value {
                "***".clone_into(value);
            }
        }
        for uri in &mut spec.uris {
            *uri = mesos_api::redact::uri(uri).into_owned();
        }
        let of_health = spec.health.iter_mut().flat_map(|check| &mut check.headers);
        let of_readiness = spec.readiness.iter_mut().flat_map(|check| &mut check.headers);
        for (_, value) in of_health.chain(of_readiness).filter(|(name, _)| is_secret_header(name)) {
            "***".clone_into(value);
        }
        spec
    }

    pub(crate) fn differences(&self, new: &Self) -> Vec<Difference> {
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
