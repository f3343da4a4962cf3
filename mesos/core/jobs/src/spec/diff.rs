//! The display of definitions and of their differences, without secrets.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::Spec;

/// A changed field. `null` means that it is not set.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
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
        spec.secrets
            .values_mut()
            .flat_map(|secret| &mut secret.value)
            .for_each(|value| "***".clone_into(value));
        spec.uris.iter_mut().for_each(|uri| *uri = mesos_api::redact::uri(uri).into_owned());
        spec
    }

    pub(crate) fn differences(&self, new: &Self) -> Vec<Difference> {
        let [old, new, old_shown, new_shown] =
            [self, new, &self.redacted(), &new.redacted()].map(|spec| leaves(&json!(spec)));
        let get = |leaves: &Leaves, field: &str| leaves.get(field).cloned().unwrap_or_default();
        let fields: BTreeSet<_> =
            old.keys().chain(new.keys()).filter(|it| get(&old, it) != get(&new, it)).collect();
        let difference = |field: &String| Difference {
            field: field.clone(),
            old: get(&old_shown, field),
            new: get(&new_shown, field),
        };
        fields.into_iter().map(difference).collect()
    }
}

type Leaves = BTreeMap<String, Value>;

/// Returns the scalar values of a document by path.
pub(super) fn leaves(document: &Value) -> Leaves {
    let (mut leaves, mut open) = (Leaves::new(), vec![(String::new(), document)]);
    while let Some((path, value)) = open.pop() {
        match value {
            Value::Object(fields) => {
                open.extend(fields.iter().map(|(key, it)| (format!("{path}.{key}"), it)))
            }
            Value::Array(items) => {
                open.extend(items.iter().zip(0..).map(|(it, index)| (format!("{path}[{index}]"), it)))
            }
            scalar => drop(leaves.insert(path.trim_start_matches('.').to_owned(), scalar.clone())),
        }
    }
    leaves
}
