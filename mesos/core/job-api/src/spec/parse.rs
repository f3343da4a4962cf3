//! Parsing of TOML and JSON job files, with the line and field of each error.

use std::fmt;

use serde::de::{DeserializeSeed, Error, IgnoredAny, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use serde_json::Value;
use toml::de::{DeTable, DeValue};

use super::depth::{DEPTH_MAX, depth_of, excess_in_toml};
use super::validate::Problem;
use super::{FILE_BYTES_MAX, Spec};

/// The number of parts of a field's path that are looked up. Each costs a pass over the file.
const PATH_PARTS_MAX: usize = 8;
/// The length of the longest message for which a similar name is suggested.
const SUGGESTION_BYTES_MAX: usize = 2000;

/// An invalid job file.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {field}{}{problem}", if field.is_empty() { "" } else { ": " })]
pub struct FileError {
    /// The line of the field, or of its table if it is missing.
    pub line: usize,
    /// The field's path. Empty for a syntax error.
    pub field: String,
    /// The line within the field's template, if the problem is there.
    pub template_line: Option<usize>,
    /// What is wrong.
    pub problem: String,
}

impl Spec {
    /// Parses and validates a job file, which is JSON if it starts with `{` and otherwise TOML.
    ///
    /// # Errors
    ///
    /// Returns the first problem.
    pub fn parse(text: &str) -> Result<Self, FileError> {
        let document = document(text)?;
        let text = text.trim_start_matches('\u{feff}');
        let spec = if is_json(text) { from_json(text) } else { from_toml(&document) };
        spec.map_err(|Problem { field, template_line, text: problem }| {
            let problem = match problem.rsplit_once(", expected ") {
                // serde quotes a value of the wrong type, which may be the secret.
                Some((_, expected)) if field.starts_with("secrets") => format!("expected {expected}"),
                _ => problem,
            };
            FileError { line: line_of(text, &field, template_line), field, template_line, problem }
        })
    }
}

/// Returns the content of a job file as JSON, without checking it.
///
/// # Errors
///
/// Fails if it is too large or too deeply nested, or has a syntax error.
pub fn document(text: &str) -> Result<Value, FileError> {
    let syntax = |line, problem| FileError { line, field: String::new(), template_line: None, problem };
    if text.len() > FILE_BYTES_MAX {
        return Err(syntax(1, format!("a job file has at most {FILE_BYTES_MAX} bytes")));
    }
    // A multi-line string must not depend on the system that saved the file. An escaped `\r` stays.
    let text = &text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    let too_deep =
        |line| syntax(line, format!("tables and lists are nested at most {DEPTH_MAX} levels deep"));
    let document = if is_json(text) {
        serde_json::from_str(text).map_err(|error| syntax(error.line(), message(&error)))?
    } else if let Some(offset) = excess_in_toml(text) {
        return Err(too_deep(line_at(text, offset)));
    } else {
        let invalid = |error: toml::de::Error| syntax(toml_line(text, &error), error.message().to_owned());
        let mut table = DeTable::parse(text).map_err(invalid)?;
        keep_written_numbers(text, table.get_mut(), "");
        Value::deserialize(toml::Deserializer::from(table)).map_err(invalid)?
    };
    if depth_of(&document) > DEPTH_MAX {
        return Err(too_deep(1));
    }
    Ok(document)
}

/// Turns the numbers in the tables of texts into their digits, so that a version such as 3.10 keeps its zero.
fn keep_written_numbers<'a>(text: &'a str, table: &mut DeTable<'a>, parent: &str) {
    let has_texts = ["env", "parameters", "headers"].contains(&parent);
    for (key, value) in table.iter_mut() {
        let name: &str = key.get_ref();
        let written = text.get(value.span()).unwrap_or_default();
        match value.get_mut() {
            number @ (DeValue::Float(_) | DeValue::Integer(_))
                if has_texts || (parent, name) == ("files", "mode") =>
            {
                *number = DeValue::String(written.replace('_', "").into());
            }
            // A port can have any name.
            DeValue::Table(inner) if parent != "ports" => keep_written_numbers(text, inner, name),
            DeValue::Array(items) => {
                for item in items.iter_mut() {
                    if let DeValue::Table(inner) = item.get_mut() {
                        keep_written_numbers(text, inner, name);
                    }
                }
            }
            _ => {}
        }
    }
}

fn is_json(text: &str) -> bool {
    text.trim_start().starts_with(['{', '/'])
}

fn from_toml(document: &Value) -> Result<Spec, Problem> {
    // `inf` and `nan` have become null, which would mean that the field is not set.
    if let Some(path) = path_of_null(document) {
        return Err(Problem::new(path.trim_start_matches('.'), "expected a finite number"));
    }
    from_json(&document.to_string())
}

fn path_of_null(value: &Value) -> Option<String> {
    match value {
        Value::Null => Some(String::new()),
        Value::Object(fields) => {
            fields.iter().find_map(|(key, it)| path_of_null(it).map(|rest| format!(".{key}{rest}")))
        }
        Value::Array(items) => items
            .iter()
            .enumerate()
            .find_map(|(index, it)| path_of_null(it).map(|rest| format!("[{index}]{rest}"))),
        _ => None,
    }
}

fn from_json(text: &str) -> Result<Spec, Problem> {
    let parsed = serde_path_to_error::deserialize(&mut serde_json::Deserializer::from_str(text));
    let spec: Spec = parsed
        .map_err(|error| Problem::new(error.path().to_string().trim_matches('.'), message(error.inner())))?;
    spec.validate()?;
    Ok(spec)
}

/// Returns serde's message without its position and Rust types, and with a suggestion for an unknown name.
fn message(error: &serde_json::Error) -> String {
    let text = error.to_string();
    let text = text.rsplit_once(" at line ").map_or(&*text, |(start, _)| start);
    let mut names = text.split('`').skip(1).step_by(2);
    let unknown = names.next().filter(|_| text.starts_with("unknown ") && text.len() <= SUGGESTION_BYTES_MAX);
    if let Some(nearest) = unknown.and_then(|name| {
        stout::flags::nearest(&name.to_lowercase(), names.clone())
            .or_else(|| names.find(|it| name.starts_with(it)))
    }) {
        let what = if text.starts_with("unknown field") { "key" } else { "value" };
        return format!("unknown {what}; did you mean '{nearest}'?");
    }
    let terms = [
        ("`", "'"),
        ("unknown field", "unknown key"),
        ("unknown variant", "unknown value"),
        ("expected u32", "expected a whole number that is not negative"),
        ("expected i32", "expected a whole number"),
        ("expected u16", "expected a number from 0 to 65535"),
        ("expected f64", "expected a number"),
        ("expected a map", "expected a table"),
        ("expected a sequence", "expected a list"),
    ];
    terms.iter().fold(text.to_owned(), |text, (rust, plain)| text.replace(rust, plain))
}

fn toml_line(text: &str, error: &toml::de::Error) -> usize {
    line_at(text, error.span().map_or(0, |span| span.start))
}

fn line_at(text: &str, offset: usize) -> usize {
    text.bytes().take(offset).filter(|byte| *byte == b'\n').count() + 1
}

/// Returns the line of a field in a job file, or of a line of the template in that field.
pub fn line_of(text: &str, field: &str, template_line: Option<usize>) -> usize {
    let text = text.trim_start_matches('\u{feff}');
    if !is_json(text) && excess_in_toml(text).is_some() {
        return 1;
    }
    let first = line_of_field(text, field);
    let start = text.lines().nth(first.saturating_sub(1)).unwrap_or_default().trim_end();
    let quotes = ["'''", "\"\"\""];
    match template_line.filter(|_| !is_json(text)) {
        // TOML drops a line break that directly follows the opening quotes.
        Some(line) if quotes.iter().any(|it| start.ends_with(it) && start.matches(it).count() == 1) => {
            first + line
        }
        Some(line) if quotes.iter().any(|it| start.matches(it).count() == 1) => {
            first + line.saturating_sub(1)
        }
        _ => first,
    }
}

/// Returns the line of a field, or of its closest ancestor in the file.
fn line_of_field(text: &str, field: &str) -> usize {
    let path: Vec<_> =
        field.split(['.', '[', ']']).filter(|part| !part.is_empty()).take(PATH_PARTS_MAX).collect();
    let find = |length| {
        let probe = Probe(&path[..length]);
        if is_json(text) {
            probe.deserialize(&mut serde_json::Deserializer::from_str(text)).err().map(|error| error.line())
        } else {
            probe
                .deserialize(toml::Deserializer::parse(text).ok()?)
                .err()
                .map(|error| toml_line(text, &error))
        }
    };
    (1..=path.len()).rev().find_map(find).unwrap_or(1)
}

/// Fails at the end of a path, which makes the parser report that position.
struct Probe<'a>(&'a [&'a str]);

impl<'de> DeserializeSeed<'de> for Probe<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for Probe<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a table or a list")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<(), A::Error> {
        let (first, rest) = self.0.split_first().ok_or_else(|| Error::custom("found"))?;
        while let Some(key) = map.next_key::<String>()? {
            if key == *first {
                map.next_value_seed(Probe(rest))?;
            } else {
                map.next_value::<IgnoredAny>()?;
            }
        }
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<(), A::Error> {
        let (first, rest) = self.0.split_first().ok_or_else(|| Error::custom("found"))?;
        for index in 0_usize.. {
            let item = if first.parse() == Ok(index) {
                items.next_element_seed(Probe(rest))?
            } else {
                items.next_element::<IgnoredAny>()?.map(drop)
            };
            if item.is_none() {
                break;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn line_ends_of_the_file_are_not_part_of_its_values() {
        let clean = "name = 'a'\ncommand = \'\'\'one\ntwo\'\'\'\nenv.A = \'\'\'one\ntwo\'\'\'\nenv.B = \"one\\r\\ntwo\"\n";
        let windows = clean.replace('\n', "\r\n");
        assert_eq!(Spec::parse(&windows).unwrap(), Spec::parse(clean).unwrap());
        let expected = serde_json::json!({ "A": "one\ntwo", "B": "one\r\ntwo" });
        assert_eq!(document(&windows).unwrap()["env"], expected);
    }
}
