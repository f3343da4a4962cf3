//! Flag values that follow from another flag, such as a profile.

use super::given::{Given, Text};

/// A function for [`Parser::presets`](super::Parser::presets).
pub(super) type Apply = fn(&mut Presets<'_>) -> Result<(), String>;

/// The flags that were given, before their values are parsed.
#[derive(Debug)]
pub struct Presets<'a> {
    pub(super) given: &'a mut Given,
    pub(super) warnings: &'a mut Vec<String>,
}

impl Presets<'_> {
    /// Returns a flag's text without surrounding whitespace, or the text of its `file://` URI.
    pub fn get(&self, name: &str) -> Option<String> {
        self.given.peek(name)
    }

    /// Sets a flag, whether or not it was given.
    pub fn replace(&mut self, name: &'static str, value: impl Into<String>) {
        self.given.texts.insert(name, Text { value: value.into(), via: format!("--{name}") });
    }

    /// Sets a flag unless it was given. If it has another value, warns that it overrides `source`.
    pub fn preset(&mut self, source: &str, name: &'static str, value: &str) {
        match self.get(name) {
            None => self.replace(name, value),
            Some(given) if given == value => {}
            Some(_) => self.warn(format!("flag '--{name}' overrides the value '{value}' of {source}")),
        }
    }

    /// Adds a warning to the parser's result.
    pub fn warn(&mut self, warning: String) {
        self.warnings.push(warning);
    }
}
