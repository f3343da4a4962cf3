//! Prints a definition as a job file.

use serde_json::{Map, Value, json};

use super::Spec;

/// Stands for a secret. No key accepts a table like this, so applying the file cannot overwrite the secret.
const MASK: &str = "masked";

impl Spec {
    /// Returns a job file without the keys that have their defaults, and without secrets.
    pub fn to_file(&self) -> String {
        let mut document = json!(self);
        let has_secrets = mask(&mut document, &json!(self.redacted()));
        let mut text = String::new();
        if has_secrets {
            text +=
                &format!("# Replace each {{ {MASK} = true }} with its secret before you apply this file.\n");
        }
        // Scaling can set a count that a file may only keep.
        if self.validate_min_healthy().is_err() {
            document["keep_count"] = json!(true);
            text += "# This file has keep_count because the job was scaled too low for update.min_healthy.\n";
        }
        let Value::Object(mut keys) = document else { return text };
        remove_defaults(&mut keys, &json!(Self::default()));
        let mut sections = String::new();
        for (key, value) in &keys {
            match value {
                Value::Object(fields) => sections += &format!("\n[{key}]\n{}", lines(fields)),
                Value::Array(items)
                    if items.iter().all(|item| item.is_object() && item.get(MASK).is_none()) =>
                {
                    for fields in items.iter().filter_map(Value::as_object) {
                        sections += &format!("\n[[{key}]]\n{}", lines(fields));
                    }
                }
                _ => text += &format!("{}\n", pair(key, value)),
            }
        }
        text + &sections
    }
}

/// Masks the values that differ in the redacted document, and returns whether there are any.
fn mask(value: &mut Value, redacted: &Value) -> bool {
    let mut is_masked = false;
    match value {
        Value::Object(fields) => {
            fields.iter_mut().for_each(|(key, field)| is_masked |= mask(field, &redacted[key]));
        }
        Value::Array(items) => {
            items.iter_mut().enumerate().for_each(|(index, item)| is_masked |= mask(item, &redacted[index]));
        }
        _ if value == redacted => {}
        _ => {
            *value = json!({ MASK: true });
            is_masked = true;
        }
    }
    is_masked
}

fn remove_defaults(fields: &mut Map<String, Value>, defaults: &Value) {
    fields.retain(|key, value| {
        let Some(default) = defaults.get(key) else { return true };
        let is_default = value == default;
        if let Value::Object(nested) = value {
            remove_defaults(nested, default);
        }
        !is_default
    });
}

fn pairs(fields: &Map<String, Value>) -> impl Iterator<Item = String> {
    fields.iter().filter(|(_, value)| !value.is_null()).map(|(key, value)| pair(key, value))
}

fn lines(fields: &Map<String, Value>) -> String {
    pairs(fields).map(|pair| pair + "\n").collect()
}

fn pair(key: &str, value: &Value) -> String {
    let key = toml_writer::TomlKeyBuilder::new(key).as_default();
    format!("{} = {}", toml_writer::ToTomlKey::to_toml_key(&key), inline(value))
}

fn inline(value: &Value) -> String {
    match value {
        Value::String(text) => {
            toml_writer::ToTomlValue::to_toml_value(&toml_writer::TomlStringBuilder::new(text).as_default())
        }
        Value::Array(items) => format!("[{}]", Vec::from_iter(items.iter().map(inline)).join(", ")),
        Value::Object(fields) if fields.is_empty() => "{}".to_owned(),
        Value::Object(fields) => format!("{{ {} }}", Vec::from_iter(pairs(fields)).join(", ")),
        scalar => scalar.to_string(),
    }
}
