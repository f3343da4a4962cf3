//! Validation of field names in hand-written JSON, with suggestions for misspelled names.

use serde_json::Value;
use stout::flags::nearest;

/// The expected structure of a JSON value.
pub(crate) enum Shape {
    /// Any value.
    Any,
    /// An object with these fields.
    Object(&'static [(&'static str, Shape)]),
    /// A list whose items have this shape.
    List(&'static Shape),
    /// An object with arbitrary keys whose values have this shape.
    Map(&'static Shape),
}

/// Validates the field names recursively. Values are left for the caller to validate.
pub(crate) fn check(value: &Value, shape: &Shape) -> Result<(), String> {
    check_at("", value, shape)
}

fn check_at(path: &str, value: &Value, shape: &Shape) -> Result<(), String> {
    match (shape, value) {
        (Shape::Any, _) | (_, Value::Null) => Ok(()),
        (Shape::Object(known), Value::Object(fields)) => {
            fields.iter().try_for_each(|(name, value)| match known.iter().find(|(known, _)| known == name) {
                Some((_, shape)) => check_at(&below(path, name), value, shape),
                None => Err(unknown(path, name, known)),
            })
        }
        (Shape::Map(shape), Value::Object(fields)) => {
            fields.iter().try_for_each(|(name, value)| check_at(&below(path, name), value, shape))
        }
        (Shape::List(shape), Value::Array(values)) => values
            .iter()
            .enumerate()
            .try_for_each(|(index, value)| check_at(&format!("{path}[{index}]"), value, shape)),
        (Shape::Object(_) | Shape::Map(_), _) => Err(format!("{} must be an object", named(path))),
        (Shape::List(_), _) => Err(format!("{} must be a list", named(path))),
    }
}

fn below(path: &str, name: &str) -> String {
    if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") }
}

fn named(path: &str) -> String {
    if path.is_empty() { "the value".to_owned() } else { format!("'{path}'") }
}

fn unknown(path: &str, name: &str, known: &[(&'static str, Shape)]) -> String {
    let names = || known.iter().map(|(name, _)| *name);
    let hint = match nearest(name, names()) {
        Some(nearest) => format!("did you mean '{nearest}'?"),
        None => format!("expected one of {}", names().collect::<Vec<_>>().join(", ")),
    };
    format!("field '{}' is unknown: {hint}", below(path, name))
}
