//! The values of variables and parameters, which people also write as numbers and booleans.

use std::collections::BTreeMap;

use serde::de::Error;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::{Value, json};

fn text_of(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(text.clone()),
        Value::Number(_) | Value::Bool(_) => Some(value.to_string()),
        Value::Null | Value::Array(_) | Value::Object(_) => None,
    }
}

struct Text(String);

impl<'de> Deserialize<'de> for Text {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = text_of(&Value::deserialize(deserializer)?);
        text.map(Self).ok_or_else(|| Error::custom("expected a string, a number or a boolean"))
    }
}

pub(crate) fn texts<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<BTreeMap<String, String>, D::Error> {
    let table = BTreeMap::<String, Text>::deserialize(deserializer)?;
    Ok(table.into_iter().map(|(name, Text(text))| (name, text)).collect())
}

/// An entry of the `parameters` table: the default, or `{ required = true }`.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(test, derive(schemars::JsonSchema), schemars(with = "serde_json::Value"))]
pub struct Parameter {
    /// The value of a run that sets none. Without it, each run must set one.
    pub default: Option<String>,
}

impl Serialize for Parameter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.default {
            Some(text) => serializer.serialize_str(text),
            None => json!({ "required": true }).serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Parameter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let value = Value::deserialize(deserializer)?;
        let default = text_of(&value);
        if default.is_none() && value != json!({ "required": true }) {
            return Err(Error::custom("expected a default value, or { required = true }"));
        }
        Ok(Self { default })
    }
}
