//! Flags that a program accepts only so that existing configurations keep working.

use std::fmt::Write;

use super::given::Text;
use super::{FilePolicy, FlagSpec};

/// A flag that has no effect. Setting it causes a warning, or an error if its value asks for behavior that the
/// program lacks.
#[derive(Clone, Copy, Debug)]
pub struct IgnoredFlag {
    name: &'static str,
    boolean: bool,
    /// The accepted values, or `None` for all.
    values: Option<&'static [&'static str]>,
    reason: &'static str,
}

impl IgnoredFlag {
    /// Declares a flag that takes a value. `reason` says why it has no effect, as a clause.
    pub const fn new(name: &'static str, reason: &'static str) -> Self {
        Self { name, boolean: false, values: None, reason }
    }

    /// Declares a flag that can be negated and used without a value.
    pub const fn boolean(name: &'static str, reason: &'static str) -> Self {
        Self { boolean: true, ..Self::new(name, reason) }
    }

    /// Rejects all values except these and the empty value.
    #[must_use]
    pub const fn only(self, values: &'static [&'static str]) -> Self {
        Self { values: Some(values), ..self }
    }

    /// Returns the flag's name.
    pub const fn name(&self) -> &'static str {
        self.name
    }

    pub(super) fn spec(&self) -> FlagSpec {
        FlagSpec {
            name: self.name,
            group: "",
            help: String::new(),
            default: None,
            hint: "VALUE",
            boolean: self.boolean,
            required: false,
            aliases: Vec::new(),
            deprecated: Vec::new(),
            file: FilePolicy::Never,
        }
    }

    /// Returns the warning for an accepted value, or the error for a rejected one.
    pub(super) fn check(&self, Text { value, via }: &Text) -> Result<String, String> {
        let value = match value.trim() {
            "0" if self.boolean => "false",
            "1" if self.boolean => "true",
            value => value,
        };
        match self.values.is_none_or(|values| value.is_empty() || values.contains(&value)) {
            true => Ok(format!("flag '{via}' has no effect: {}", self.reason)),
            false => Err(format!("flag '{via}' does not support the value '{value}': {}", self.reason)),
        }
    }
}

/// Returns a Markdown table of ignored flags, with one row for adjacent flags that are treated alike.
pub fn ignored_table(flags: &[IgnoredFlag]) -> String {
    let quoted = |words: &[&str]| words.iter().map(|word| format!("`{word}`")).collect::<Vec<_>>().join(", ");
    let mut text = String::from("| Flag | Accepted values | Reason |\n|---|---|---|\n");
    for alike in flags.chunk_by(|a, b| (a.values, a.reason) == (b.values, b.reason)) {
        let [first, ..] = alike else { continue };
        let values = match first.values {
            None => "any".to_owned(),
            Some([]) => "none".to_owned(),
            Some(values) => quoted(values),
        };
        let names: Vec<_> = alike.iter().map(IgnoredFlag::name).collect();
        let _ = writeln!(text, "| {} | {values} | {} |", quoted(&names), first.reason);
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::flags::{Parsed, Parser};

    crate::flags! {
        /// Flags for the tests.
        struct Server {
            "Network" {
                /// Port.
                port: u16,

                /// Socket.
                socket: String,
            }
        }
    }

    const IGNORED: [IgnoredFlag; 3] = [
        IgnoredFlag::new("ui", "it is built in"),
        IgnoredFlag::new("sorter", "there is one").only(&["drf"]),
        IgnoredFlag::boolean("strict", "it is never strict").only(&["false"]),
    ];

    fn parse(arguments: &str, variables: &[(&str, &str)]) -> String {
        let parser = Parser::new("server", "").environment_from("S_", variables.iter().copied());
        let parser = parser.ignoring(IGNORED).fallback("OTHER_PORT", "port", &["socket"]);
        match parser.parse::<Server>(arguments.split_whitespace()) {
            Ok(Parsed::Flags { flags, warnings }) => format!("{} {}", flags.port, warnings.join("; ")),
            Ok(other) => format!("{other:?}"),
            Err(error) => error.to_string(),
        }
    }

    #[test]
    fn ignored_flag_causes_one_warning_or_an_error() {
        for (arguments, variables, expected) in [
            ("--ui /x --port=1", &[("S_UI", "/y")][..], "1 flag '--ui' has no effect: it is built in"),
            ("", &[("S_SORTER", "drf\r")], "0 flag 'S_SORTER' has no effect: there is one"),
            ("--no-strict", &[], "0 flag '--no-strict' has no effect: it is never strict"),
            ("--sorter=random", &[], "flag '--sorter' does not support the value 'random': there is one"),
            (
                "",
                &[("S_STRICT", "1")],
                "flag 'S_STRICT' does not support the value 'true': it is never strict",
            ),
            ("--version=false", &[], "0 "),
            ("--version=true", &[], "Version"),
        ] {
            assert_eq!(parse(arguments, variables), expected);
        }
        assert!(ignored_table(&IGNORED).contains("| `sorter` | `drf` | there is one |"));
    }

    #[test]
    fn fallback_variable_applies_only_without_its_flags() {
        let other = ("OTHER_PORT", "7");
        assert_eq!(parse("", &[other]), "7 ");
        assert_eq!(parse("", &[other, ("S_PORT", "8")]), "8 ");
        assert_eq!(parse("--socket=s", &[other]), "0 ");
        assert_eq!(parse("", &[("OTHER_PORT", "")]), "0 ");
        assert!(parse("", &[("OTHER_PORT", "x")]).contains("'OTHER_PORT'"));
    }
}
