//! Collects the keys of a job and writes them as TOML.

use serde_json::{Map, Value};

use crate::Omission;

/// A table or list that does not fit in this many columns gets a line for each member.
const LINE_LENGTH_MAX: usize = 100;

/// A job file. Keys are written in the order in which they were set.
#[derive(Default)]
pub(crate) struct JobFile {
    keys: Map<String, Value>,
}

impl JobFile {
    pub(crate) fn set(&mut self, key: &str, value: impl Into<Value>) {
        self.keys.insert(key.to_owned(), value.into());
    }

    pub(crate) fn set_in(&mut self, table: &str, key: &str, value: impl Into<Value>) {
        self.keys.entry(table).or_insert(Value::Null)[key] = value.into();
    }

    pub(crate) fn has(&self, key: &str) -> bool {
        self.keys.contains_key(key)
    }

    pub(crate) fn has_in(&self, table: &str, key: &str) -> bool {
        self.keys.get(table).is_some_and(|table| table.get(key).is_some())
    }

    pub(crate) fn render(&self, origin: &str, omitted: &[Omission]) -> String {
        let mut text = comment(&format!("Imported from {origin}"));
        if !omitted.is_empty() {
            text += &comment("Omitted or changed:");
        }
        for Omission { field, reason } in omitted {
            text += &comment(&format!("  {field}: {reason}"));
        }
        text.push('\n');

        // Sections come last, because a section extends to the next one.
        let mut sections = String::new();
        for (key, value) in &self.keys {
            let line = pair(key, value);
            match value {
                Value::Object(fields) if line.len() > LINE_LENGTH_MAX => {
                    sections += &format!("\n[{key}]\n");
                    sections.extend(fields.iter().map(|(key, value)| pair(key, value) + "\n"));
                }
                Value::Array(items) if line.len() > LINE_LENGTH_MAX => {
                    let lines: String = items.iter().map(|item| format!("    {},\n", inline(item))).collect();
                    text += &format!("{key} = [\n{lines}]\n");
                }
                _ => text += &format!("{line}\n"),
            }
        }
        text + &sections
    }
}

/// The longest duration in a job file.
pub(crate) const SECONDS_MAX: u32 = 366 * 24 * 3600;

/// Formats a duration in the largest unit that divides it.
pub(crate) fn duration(seconds: u32) -> String {
    match seconds {
        1.. if seconds.is_multiple_of(3600) => format!("{}h", seconds / 3600),
        1.. if seconds.is_multiple_of(60) => format!("{}m", seconds / 60),
        _ => format!("{seconds}s"),
    }
}

pub(crate) fn size(megabytes: u32) -> String {
    match megabytes {
        1.. if megabytes.is_multiple_of(1024) => format!("{}GB", megabytes / 1024),
        _ => format!("{megabytes}MB"),
    }
}

fn pair(key: &str, value: &Value) -> String {
    let key = if is_bare_key(key) { key.to_owned() } else { quote(key) };
    format!("{key} = {}", inline(value))
}

fn inline(value: &Value) -> String {
    match value {
        Value::String(text) => quote(text),
        Value::Array(items) => {
            let items: Vec<_> = items.iter().map(inline).collect();
            format!("[{}]", items.join(", "))
        }
        Value::Object(fields) => {
            let pairs: Vec<_> = fields.iter().map(|(key, value)| pair(key, value)).collect();
            format!("{{ {} }}", pairs.join(", "))
        }
        scalar => scalar.to_string(),
    }
}

pub(crate) fn is_bare_key(key: &str) -> bool {
    !key.is_empty() && key.chars().all(|it| it.is_ascii_alphanumeric() || "-_".contains(it))
}

/// Returns a TOML basic string.
pub(crate) fn quote(text: &str) -> String {
    format!("\"{}\"", escape_controls(&text.replace('\\', "\\\\").replace('"', "\\\"")))
}

fn comment(text: &str) -> String {
    format!("# {}\n", escape_controls(text))
}

fn escape_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for character in text.chars() {
        match character {
            '\n' => escaped += "\\n",
            '\r' => escaped += "\\r",
            '\t' => escaped += "\\t",
            _ if character.is_control() => escaped += &format!("\\u{:04X}", u32::from(character)),
            _ => escaped.push(character),
        }
    }
    escaped
}
