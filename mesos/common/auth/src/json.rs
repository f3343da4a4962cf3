//! JSON in which no object repeats a key. Parsers keep only the last value of such a key, which in access control
//! lists drops rules.

use std::collections::HashSet;
use std::fmt;
use std::ops::Deref;

use serde::de::{DeserializeOwned, Error, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use stout::flags::{FilePolicy, FlagValue};

/// Parses JSON.
///
/// # Errors
///
/// Fails if the text is invalid, or if an object has a key twice.
pub fn from_str<T: DeserializeOwned>(text: &str) -> serde_json::Result<T> {
    check_keys(text)?;
    serde_json::from_str(text)
}

/// Fails on a syntax error or a repeated key. The error quotes no value.
pub(crate) fn check_keys(text: &str) -> serde_json::Result<()> {
    serde_json::from_str(text).map(|UniqueKeys| ())
}

/// The value of a flag that is parsed with [`from_str`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StrictJson(Value);

impl From<Value> for StrictJson {
    fn from(value: Value) -> Self {
        Self(value)
    }
}

impl Deref for StrictJson {
    type Target = Value;

    fn deref(&self) -> &Value {
        &self.0
    }
}

impl FlagValue for StrictJson {
    const HINT: &'static str = Value::HINT;
    const FILE: FilePolicy = Value::FILE;

    fn from_text(text: &str) -> Result<Self, String> {
        from_str(text).map(Self).map_err(|error| format!("invalid JSON: {error}"))
    }

    fn to_text(&self) -> Option<String> {
        self.0.to_text()
    }
}

/// Any value whose objects have no key twice.
struct UniqueKeys;

impl<'de> Deserialize<'de> for UniqueKeys {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(Self)
    }
}

impl<'de> Visitor<'de> for UniqueKeys {
    type Value = Self;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a JSON value")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self, A::Error> {
        let mut keys = HashSet::new();
        while let Some(key) = map.next_key::<String>()? {
            if let Some(key) = keys.replace(key) {
                return Err(Error::custom(format!(
                    "repeated key '{}' (merge its values)",
                    key.escape_debug()
                )));
            }
            map.next_value::<Self>()?;
        }
        Ok(self)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Self, A::Error> {
        while items.next_element::<Self>()?.is_some() {}
        Ok(self)
    }

    fn visit_str<E>(self, _: &str) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_bool<E>(self, _: bool) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_i64<E>(self, _: i64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_u64<E>(self, _: u64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_f64<E>(self, _: f64) -> Result<Self, E> {
        Ok(self)
    }

    fn visit_unit<E>(self) -> Result<Self, E> {
        Ok(self)
    }
}

/// Reads a JSON file of an authority or a bundle.
///
/// # Errors
///
/// Fails if the file is unreadable or invalid, or repeats a key.
pub fn read<T: serde::de::DeserializeOwned>(path: &std::path::Path) -> std::io::Result<T> {
    const FILE_BYTES_MAX: u64 = 64 << 20;
    from_str(&stout::fs::read_text(path, FILE_BYTES_MAX)?).map_err(|error| {
        let error = std::io::Error::from(error);
        std::io::Error::new(error.kind(), format!("failed to parse {}: {error}", path.display()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn repeated_key_is_refused_at_any_depth() {
        for (text, part) in [
            (
                "{\"run_tasks\": [],\n\"run_tasks\": []}",
                "repeated key 'run_tasks' (merge its values) at line 2",
            ),
            (r#"{"a": [{"users": {"type": "NONE", "type": "ANY"}}]}"#, "repeated key 'type'"),
            (r#"{"a": 1, "\u0061": 2}"#, "repeated key 'a'"),
        ] {
            let problem = StrictJson::from_text(text).unwrap_err();
            assert!(problem.contains(part), "{problem}");
        }
    }

    #[test]
    fn different_objects_may_have_the_same_key() {
        let text = r#"{"a": [{"a": null}, {"a": true}, "s", 1, -1, 0.5]}"#;
        assert_eq!(*StrictJson::from_text(text).unwrap(), text.parse::<Value>().unwrap());
    }
}
