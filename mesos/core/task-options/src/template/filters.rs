//! The filters and tests of templates. Those of the engine have no limits.

use std::fmt::Write;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use minijinja::value::ValueKind;
use minijinja::{Environment, Error, ErrorKind, Value};

use super::OUTPUT_BYTES_MAX;

pub(super) const FILTERS: [&str; 9] =
    ["default", "first", "int", "join", "length", "lower", "tojson", "upper", "urlencode"];
pub(super) const TESTS: [&str; 2] = ["defined", "undefined"];

/// A filter that returns a text, with its optional argument.
type TextFilter = fn(&Value, Option<&str>, &Budget) -> Result<String, Error>;

/// The number of bytes that the filters of one file have produced.
#[derive(Default)]
struct Budget(AtomicUsize);

impl Budget {
    fn spend(&self, bytes: usize) -> Result<(), Error> {
        // Each call counts, even with an empty result.
        if self.0.fetch_add(bytes + 1, Ordering::Relaxed) + bytes > OUTPUT_BYTES_MAX {
            return Err(invalid("the filters produce too much text"));
        }
        Ok(())
    }

    fn text_of(&self, value: &Value) -> Result<String, Error> {
        if value.is_undefined() {
            return Err(ErrorKind::UndefinedError.into());
        }
        let text = value.to_string();
        self.spend(text.len())?;
        Ok(text)
    }
}

fn invalid(problem: &'static str) -> Error {
    Error::new(ErrorKind::InvalidOperation, problem)
}

pub(super) fn add_to(environment: &mut Environment<'_>) {
    let budget = Arc::new(Budget::default());
    let text_filters: [(&str, TextFilter); 5] = [
        ("join", join),
        ("lower", |value, _, budget| Ok(budget.text_of(value)?.to_lowercase())),
        ("upper", |value, _, budget| Ok(budget.text_of(value)?.to_uppercase())),
        ("tojson", |value, _, budget| to_json(value, budget)),
        ("urlencode", |value, _, budget| Ok(percent_encode(&budget.text_of(value)?))),
    ];
    for (name, filter) in text_filters {
        let budget = Arc::clone(&budget);
        environment
            .add_filter(name, move |value: &Value, argument: Option<&str>| filter(value, argument, &budget));
    }
    environment.add_filter("default", |value: &Value, other: &Value, also_if_empty: Option<bool>| {
        let is_missing = value.is_undefined() || also_if_empty == Some(true) && !value.is_true();
        if is_missing { other.clone() } else { value.clone() }
    });
    environment.add_filter("first", |value: &Value| -> Result<Value, Error> {
        Ok(value.try_iter()?.next().unwrap_or_default())
    });
    environment.add_filter("int", |value: &Value| {
        let number = value.as_i64().or_else(|| value.as_str()?.trim().parse().ok());
        number.ok_or_else(|| invalid("it is not a whole number"))
    });
    environment.add_filter("length", |value: &Value| value.len().ok_or_else(|| invalid("it has no length")));
    environment.add_test("defined", |value: &Value| !value.is_undefined());
    environment.add_test("undefined", |value: &Value| value.is_undefined());
}

fn join(items: &Value, separator: Option<&str>, budget: &Budget) -> Result<String, Error> {
    let separator = separator.unwrap_or_default();
    let mut texts = Vec::new();
    for item in items.try_iter()? {
        budget.spend(separator.len())?;
        texts.push(budget.text_of(&item)?);
    }
    Ok(texts.join(separator))
}

/// An endpoint becomes its address.
fn to_json(value: &Value, budget: &Budget) -> Result<String, Error> {
    match value.kind() {
        ValueKind::Number => budget.text_of(value),
        ValueKind::Bool => Ok(value.is_true().to_string()),
        ValueKind::Seq => {
            let items: Result<Vec<_>, _> = value.try_iter()?.map(|item| to_json(&item, budget)).collect();
            Ok(format!("[{}]", items?.join(", ")))
        }
        _ => Ok(serde_json::Value::from(budget.text_of(value)?).to_string()),
    }
}

fn percent_encode(text: &str) -> String {
    let mut encoded = String::new();
    for byte in text.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
            encoded.push(byte.into());
        } else {
            let _ = write!(encoded, "%{byte:02X}");
        }
    }
    encoded
}
