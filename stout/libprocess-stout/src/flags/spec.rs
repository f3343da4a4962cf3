//! Flag declarations.

use super::{FilePolicy, FlagValue};

/// A type-erased description of a flag.
#[derive(Clone, Debug)]
pub struct FlagSpec {
    /// The name, with underscores.
    pub name: &'static str,
    /// The heading under which the flag appears in the help.
    pub group: &'static str,
    /// The help text: paragraphs separated by an empty line.
    pub help: String,
    /// The default as text, or `None` if the flag is unset by default.
    pub default: Option<String>,
    /// The placeholder for the value in the help, such as `DURATION`.
    pub hint: &'static str,
    /// Whether the flag can be negated and used without a value.
    pub boolean: bool,
    /// Whether the flag is required.
    pub required: bool,
    /// Alternative names.
    pub aliases: Vec<&'static str>,
    /// Deprecated names, which still work with a warning.
    pub deprecated: Vec<&'static str>,
    /// The rule for reading the value from a file.
    pub file: FilePolicy,
}

impl FlagSpec {
    /// Returns all names of the flag, starting with the canonical one.
    pub fn names(&self) -> impl Iterator<Item = &'static str> + '_ {
        std::iter::once(self.name).chain(self.aliases.iter().copied()).chain(self.deprecated.iter().copied())
    }
}

type Check<T> = Box<dyn Fn(&T) -> Result<(), String>>;

/// A builder for one flag's declaration.
pub struct Flag<T> {
    pub(super) spec: FlagSpec,
    pub(super) default: T,
    pub(super) checks: Vec<Check<T>>,
}

impl<T: FlagValue> Flag<T> {
    /// Creates a flag whose help text is the doc comment lines in `doc`.
    pub fn new(name: &'static str, group: &'static str, doc: &[&str], default: T) -> Flag<T> {
        let spec = FlagSpec {
            name,
            group,
            help: paragraphs(doc),
            default: default.to_text(),
            hint: T::HINT,
            boolean: T::BOOLEAN,
            required: false,
            aliases: Vec::new(),
            deprecated: Vec::new(),
            file: T::FILE,
        };
        Flag { spec, default, checks: Vec::new() }
    }

    /// Makes the flag required.
    pub fn required(mut self) -> Self {
        self.spec.required = true;
        self.spec.default = None;
        self
    }

    /// Sets the description of a machine-dependent default, for the help and documentation.
    pub fn default_is(mut self, description: &str) -> Self {
        self.spec.default = Some(description.to_owned());
        self
    }

    /// Adds an alternative name.
    pub fn alias(mut self, name: &'static str) -> Self {
        self.spec.aliases.push(name);
        self
    }

    /// Adds a deprecated name, which still works with a warning.
    pub fn deprecated(mut self, name: &'static str) -> Self {
        self.spec.deprecated.push(name);
        self
    }

    /// Reads the value from a file if it is an absolute path, as is always done for `file://`.
    pub fn file(mut self) -> Self {
        self.spec.file = FilePolicy::UriOrAbsolutePath;
        self
    }

    /// Adds a validator for supplied values.
    pub fn check(mut self, check: impl Fn(&T) -> Result<(), String> + 'static) -> Self {
        self.checks.push(Box::new(check));
        self
    }

    /// Converts the flag into its type-erased description.
    pub fn into_spec(self) -> FlagSpec {
        self.spec
    }
}

/// Joins the lines of each paragraph.
fn paragraphs(lines: &[&str]) -> String {
    let mut text = String::new();
    for line in lines.iter().map(|line| line.trim()) {
        match line {
            "" if !text.is_empty() => text.push_str("\n\n"),
            _ if text.is_empty() || text.ends_with('\n') => text.push_str(line),
            _ => {
                text.push(' ');
                text.push_str(line);
            }
        }
    }
    text.trim_end().to_owned()
}
