//! Tracks which values were consumed, and lists the rest.

use std::cell::RefCell;
use std::collections::HashSet;
use std::ptr;

use serde_json::Value;

use crate::Omission;
use crate::node::{Node, field_path};

/// The rules for fields that no converter consumed. Their patterns are paths with `[]` for each index.
pub(crate) struct Rules {
    /// Read-only fields of API responses.
    pub(crate) status: &'static [&'static str],
    /// Values, as JSON, that are the source's default or describe what a job does anyway.
    pub(crate) defaults: &'static [(&'static str, &'static str)],
    /// Reasons that are more helpful than "not supported".
    pub(crate) reasons: &'static [(&'static str, &'static str)],
}

impl Rules {
    fn loses_nothing(&self, pattern: &str, value: &Value) -> bool {
        let mut defaults = self.defaults.iter().filter(|(field, _)| *field == pattern);
        is_empty(value) || self.status.contains(&pattern) || defaults.any(|(_, json)| equals(value, json))
    }

    fn reason(&self, pattern: &str) -> &'static str {
        let row = self.reasons.iter().find(|(field, _)| *field == pattern);
        row.map_or("not supported", |(_, reason)| reason)
    }
}

/// The omissions of one job or document. Values are identified by their address in the parsed input.
#[derive(Default)]
pub(crate) struct Report {
    consumed: RefCell<HashSet<*const Value>>,
    opened: RefCell<HashSet<*const Value>>,
    omitted: RefCell<Vec<Omission>>,
}

impl Report {
    pub(crate) fn consume(&self, value: &Value) {
        self.consumed.borrow_mut().insert(ptr::from_ref(value));
    }

    /// Records that a converter looked into a list or object, whose members are then reported one by one.
    pub(crate) fn open(&self, value: &Value) {
        self.opened.borrow_mut().insert(ptr::from_ref(value));
    }

    pub(crate) fn add(&self, field: &str, reason: String) {
        self.omitted.borrow_mut().push(Omission { field: field.to_owned(), reason });
    }

    /// Lists everything in `node` that was not consumed, and then consumes it.
    pub(crate) fn add_remaining(&self, node: &Node<'_>, rules: &Rules) {
        self.visit(node.value, &node.path, "", rules);
        self.consume(node.value);
    }

    fn visit(&self, value: &Value, path: &str, pattern: &str, rules: &Rules) {
        let address = ptr::from_ref(value);
        if self.consumed.borrow().contains(&address) || rules.loses_nothing(pattern, value) {
            return;
        }
        let is_opened = self.opened.borrow().contains(&address);
        match value {
            Value::Object(fields) if is_opened => {
                for (key, field) in fields {
                    self.visit(field, &field_path(path, key), &field_path(pattern, key), rules);
                }
            }
            Value::Array(items) if is_opened => {
                for (index, item) in items.iter().enumerate() {
                    self.visit(item, &format!("{path}[{index}]"), &format!("{pattern}[]"), rules);
                }
            }
            _ => self.add(path, rules.reason(pattern).to_owned()),
        }
    }

    /// Returns the omissions, with paths that are relative to `root`.
    pub(crate) fn take(&self, root: &str) -> Vec<Omission> {
        let mut omitted = self.omitted.take();
        for omission in &mut omitted {
            let relative = omission.field.trim_prefix(root);
            omission.field = relative.trim_start_matches('.').to_owned();
        }
        omitted
    }
}

pub(crate) fn is_empty(value: &Value) -> bool {
    match value {
        Value::Null => true,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(fields) => fields.is_empty(),
        Value::Bool(_) | Value::Number(_) => false,
    }
}

/// Compares a value with JSON text. `1` equals `1.0`.
fn equals(value: &Value, json: &str) -> bool {
    match value.as_f64() {
        Some(number) => json.parse() == Ok(number),
        None => serde_json::from_str::<Value>(json).is_ok_and(|parsed| parsed == *value),
    }
}
