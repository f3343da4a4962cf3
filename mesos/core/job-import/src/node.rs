//! Typed access to the input.

use serde_json::Value;

use crate::Error;
use crate::job_file::{is_bare_key, quote};
use crate::report::Report;

/// A JSON value and its path. An absent field is a node that holds null.
///
/// Reading a scalar consumes it, and the report lists what is not consumed. So a converter reads a value
/// only if it writes it to the job file, or calls [`Node::report`] on it or on a parent.
#[derive(Clone)]
pub(crate) struct Node<'a> {
    pub(crate) value: &'a Value,
    pub(crate) path: String,
    report: &'a Report,
}

impl<'a> Node<'a> {
    pub(crate) fn new(value: &'a Value, path: String, report: &'a Report) -> Self {
        Self { value, path, report }
    }

    /// Returns a field of an object.
    pub(crate) fn get(&self, key: &str) -> Result<Self, Error> {
        if !self.value.is_object() && self.is_present() {
            return Err(self.invalid("an object"));
        }
        self.report.open(self.value);
        Ok(Self::new(&self.value[key], field_path(&self.path, key), self.report))
    }

    /// Returns the elements of a list.
    pub(crate) fn items(&self) -> Result<Vec<Self>, Error> {
        self.first_items(usize::MAX)
    }

    /// Returns at most `count` elements of a list.
    pub(crate) fn first_items(&self, count: usize) -> Result<Vec<Self>, Error> {
        let items = match self.value {
            Value::Null => return Ok(Vec::new()),
            Value::Array(items) => items,
            _ => return Err(self.invalid("a list")),
        };
        self.report.open(self.value);
        let node = |(index, item)| Self::new(item, format!("{}[{index}]", self.path), self.report);
        Ok(items.iter().take(count).enumerate().map(node).collect())
    }

    /// Returns the fields of an object with their keys.
    pub(crate) fn entries(&self) -> Result<Vec<(&'a str, Self)>, Error> {
        match self.value {
            Value::Null => Ok(Vec::new()),
            Value::Object(fields) => fields.keys().map(|key| Ok((key.as_str(), self.get(key)?))).collect(),
            _ => Err(self.invalid("an object")),
        }
    }

    pub(crate) fn is_present(&self) -> bool {
        !self.value.is_null()
    }

    /// Reads a string. A blank one counts as absent.
    pub(crate) fn text(&self) -> Result<Option<&'a str>, Error> {
        self.consume();
        match self.value {
            Value::Null => Ok(None),
            Value::String(text) if text.contains('\0') => {
                Err(self.invalid("a string without NUL characters"))
            }
            Value::String(text) if text.trim().is_empty() => Ok(None),
            Value::String(text) => Ok(Some(text)),
            _ => Err(self.invalid("a string")),
        }
    }

    pub(crate) fn required_text(&self) -> Result<&'a str, Error> {
        self.text()?.ok_or_else(|| self.invalid("a string that is not empty"))
    }

    /// Reads any scalar as a string, which may be blank.
    pub(crate) fn literal(&self) -> Result<String, Error> {
        if self.value.is_number() || self.value.is_boolean() {
            self.consume();
            return Ok(self.value.to_string());
        }
        self.text()?;
        Ok(self.value.as_str().unwrap_or_default().to_owned())
    }

    /// Reads a list of strings, which may be blank.
    pub(crate) fn literals(&self) -> Result<Vec<String>, Error> {
        self.items()?.iter().map(Self::literal).collect()
    }

    /// Reads a number that is not negative. Chronos also accepts numbers and booleans in strings.
    pub(crate) fn number(&self) -> Result<Option<f64>, Error> {
        self.consume();
        let number = match self.value {
            Value::Null => return Ok(None),
            Value::String(text) => text.trim().parse().ok(),
            other => other.as_f64(),
        };
        match number {
            Some(number) if (0.0..=f64::from(u32::MAX)).contains(&number) => Ok(Some(number)),
            _ => Err(self.invalid("a number from 0 to 4294967295")),
        }
    }

    pub(crate) fn integer(&self) -> Result<Option<u32>, Error> {
        match self.number()? {
            Some(number) if number.fract() != 0.0 => Err(self.invalid("a whole number")),
            number => Ok(number.map(|number| number as u32)),
        }
    }

    /// Reads a port. 0, which is also the default, stands for any port.
    pub(crate) fn port(&self) -> Result<u16, Error> {
        u16::try_from(self.integer()?.unwrap_or(0)).map_err(|_| self.invalid("a port from 0 to 65535"))
    }

    pub(crate) fn flag(&self) -> Result<Option<bool>, Error> {
        self.consume();
        let flag = match self.value {
            Value::Null => return Ok(None),
            Value::String(text) => text.parse().ok(),
            other => other.as_bool(),
        };
        flag.map(Some).ok_or_else(|| self.invalid("true or false"))
    }

    /// Returns the closest number that a job file allows, and reports the field if that is another one.
    pub(crate) fn clamp(&self, number: u32, min: u32, max: u32) -> u32 {
        let allowed = number.min(max).max(min);
        if allowed != number {
            self.report(format!("changed to {allowed}, the closest value that the job allows"));
        }
        allowed
    }

    /// Marks the value, with everything in it, as handled.
    pub(crate) fn consume(&self) {
        self.report.consume(self.value);
    }

    /// Lists the value, with everything in it, as omitted.
    pub(crate) fn report(&self, reason: impl Into<String>) {
        self.consume();
        self.note(reason);
    }

    /// Lists the value as changed. The fields in it must still be consumed.
    pub(crate) fn note(&self, reason: impl Into<String>) {
        self.report.add(&self.path, reason.into());
    }

    pub(crate) fn invalid(&self, expected: &'static str) -> Error {
        let field = if self.path.is_empty() { "input" } else { &self.path };
        Error::Invalid { field: field.to_owned(), expected }
    }
}

/// Returns the path of a field: `env.HOME`, or `env["a.b"]` if the key needs quotes.
pub(crate) fn field_path(parent: &str, key: &str) -> String {
    if !is_bare_key(key) {
        format!("{parent}[{}]", quote(key))
    } else if parent.is_empty() {
        key.to_owned()
    } else {
        format!("{parent}.{key}")
    }
}
