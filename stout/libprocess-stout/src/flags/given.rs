//! Raw flag values, before parsing.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::path::Path;

use super::{FilePolicy, Flag, FlagValue};
use crate::fs;

/// The size limit of a file that holds a flag's value.
const FILE_SIZE_MAX: u64 = 64 << 20;

/// The raw value of one flag.
#[derive(Clone, Debug)]
pub(super) struct Text {
    pub(super) value: String,
    /// The name as the user wrote it, such as `--port` or `MESOS_PORT`.
    pub(super) via: String,
}

/// Raw values from the command line and the environment, keyed by canonical flag name.
#[derive(Debug, Default)]
pub struct Given {
    pub(super) texts: BTreeMap<&'static str, Text>,
    pub(super) problems: Vec<String>,
}

impl Given {
    /// Parses and returns a flag's value, or its default if the value is absent or invalid. An invalid value
    /// or a missing required flag is recorded as an error.
    pub fn take<T: FlagValue>(&mut self, flag: Flag<T>) -> T {
        let Some(text) = self.texts.remove(flag.spec.name) else {
            if flag.spec.required {
                self.problems.push(format!("flag '--{}' is required", flag.spec.name));
            }
            return flag.default;
        };
        match read(&flag, &text.value) {
            Ok(value) => value,
            Err(problem) => {
                self.problems.push(format!("invalid value for flag '{}': {problem}", text.via));
                flag.default
            }
        }
    }

    pub(super) fn peek(&self, name: &str) -> Option<String> {
        let text = without_artifacts(&self.texts.get(name)?.value);
        Some(content(text, FilePolicy::Uri).unwrap_or(text.into()).trim().to_owned())
    }
}

fn read<T: FlagValue>(flag: &Flag<T>, text: &str) -> Result<T, String> {
    let text = content(without_artifacts(text), flag.spec.file)?;
    let value = T::from_text(&text).or_else(|_| T::from_text(text.trim()))?;
    flag.checks.iter().try_for_each(|check| check(&value))?;
    Ok(value)
}

/// Removes what an editor adds to the file that a script takes a value from. An existing path is kept as it is,
/// because it may hold data.
fn without_artifacts(text: &str) -> &str {
    let clean = text.trim_start_matches('\u{feff}').trim_end_matches('\r');
    if clean.len() < text.len() && Path::new(text).exists() { text } else { clean }
}

/// Returns `text`, or the contents of the file that it names, without trailing whitespace.
fn content(text: &str, policy: FilePolicy) -> Result<Cow<'_, str>, String> {
    let uri = crate::path::from_file_uri(text);
    let path = match policy {
        FilePolicy::Never => None,
        FilePolicy::Uri => uri,
        FilePolicy::UriOrAbsolutePath => uri.or(Path::new(text).has_root().then_some(text)),
    };
    let Some(path) = path else { return Ok(Cow::Borrowed(text)) };
    let content = fs::read_text(path, FILE_SIZE_MAX).map_err(|error| error.to_string())?;
    Ok(Cow::Owned(content.trim_end().to_owned()))
}
