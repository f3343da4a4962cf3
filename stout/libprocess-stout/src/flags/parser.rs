//! Parses the command line and the environment into a struct of flags.

use std::collections::BTreeMap;
use std::fmt;

use super::given::Text;
use super::presets::{Apply, Presets};
use super::{FlagSpec, Flags, Given, IgnoredFlag, help, nearest};

/// A flag parser for one program.
#[derive(Clone, Debug)]
pub struct Parser {
    program: String,
    about: String,
    environment: Vec<(String, String)>,
    prefix: String,
    ignored: Vec<IgnoredFlag>,
    fallbacks: Vec<Fallback>,
    presets: Option<Apply>,
}

/// See [`Parser::fallback`].
#[derive(Clone, Debug)]
struct Fallback {
    variable: &'static str,
    flag: &'static str,
    alternatives: &'static [&'static str],
}

/// The result of parsing: the action that the user requested.
#[derive(Debug)]
#[must_use]
pub enum Parsed<F> {
    /// Run with these flags.
    Flags {
        /// The flags.
        flags: F,
        /// Warnings to show to the user, such as for deprecated names.
        warnings: Vec<String>,
    },
    /// Print this help text (`--help`).
    Help(String),
    /// Print the version (`--version`).
    Version,
}

/// All errors found while parsing flags, displayed one per line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FlagsError {
    problems: Vec<String>,
}

impl FlagsError {
    /// Creates an error with one message, for example about mutually exclusive flags.
    pub fn new(problem: impl Into<String>) -> FlagsError {
        FlagsError { problems: vec![problem.into()] }
    }

    /// Returns the error messages.
    pub fn problems(&self) -> &[String] {
        &self.problems
    }
}

impl fmt::Display for FlagsError {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.problems.join("\n"))
    }
}

impl std::error::Error for FlagsError {}

impl Parser {
    /// Creates a parser for `program`. `about` describes the program in the help.
    pub fn new(program: impl Into<String>, about: impl Into<String>) -> Parser {
        Parser {
            program: program.into(),
            about: about.into(),
            environment: Vec::new(),
            prefix: String::new(),
            ignored: Vec::new(),
            fallbacks: Vec::new(),
            presets: None,
        }
    }

    /// Also reads flags from this process's environment variables that start with `prefix`.
    pub fn environment(self, prefix: &str) -> Parser {
        let text = |(name, value): (std::ffi::OsString, std::ffi::OsString)| {
            Some((name.into_string().ok()?, value.into_string().ok()?))
        };
        self.environment_from(prefix, std::env::vars_os().filter_map(text))
    }

    /// Also reads flags from those `variables` that start with `prefix`.
    pub fn environment_from<N: Into<String>, V: Into<String>>(
        mut self,
        prefix: &str,
        variables: impl IntoIterator<Item = (N, V)>,
    ) -> Parser {
        self.prefix = prefix.to_owned();
        self.environment = variables.into_iter().map(|(name, value)| (name.into(), value.into())).collect();
        self
    }

    /// Also accepts these flags, which have no effect.
    pub fn ignoring(mut self, flags: impl IntoIterator<Item = IgnoredFlag>) -> Parser {
        self.ignored.extend(flags);
        self
    }

    /// Reads `flag` from an environment variable without the prefix, unless the variable is empty or the flag or
    /// one of its `alternatives` is set.
    pub fn fallback(
        mut self,
        variable: &'static str,
        flag: &'static str,
        alternatives: &'static [&'static str],
    ) -> Parser {
        self.fallbacks.push(Fallback { variable, flag, alternatives });
        self
    }

    /// Parses flags from `arguments`, which exclude the program name, and from the environment.
    ///
    /// # Errors
    ///
    /// Reports all unknown flags, invalid values and missing required flags at once.
    pub fn parse<F: Flags>(
        &self,
        arguments: impl IntoIterator<Item = impl Into<String>>,
    ) -> Result<Parsed<F>, FlagsError> {
        let specs = F::specs();
        let ignored: Vec<_> = self.ignored.iter().map(IgnoredFlag::spec).collect();
        let names = Names::new(specs.iter().chain(&ignored));
        let mut arguments: Vec<String> = arguments.into_iter().map(Into::into).collect();
        if arguments.iter().any(|argument| argument == "--help" || argument == "-h") {
            return Ok(Parsed::Help(help(&self.program, &self.about, &specs)));
        }
        if names.get("version").is_none() {
            if arguments.iter().any(|argument| argument == "--version" || argument == "--version=true") {
                return Ok(Parsed::Version);
            }
            arguments.retain(|argument| argument != "--version=false" && argument != "--no-version");
        }
        let mut collector = Collector::default();
        collector.read_arguments(&names, arguments);
        let from_command_line = std::mem::take(&mut collector.given.texts);
        collector.read_environment(&names, &self.prefix, &self.environment);
        collector.given.texts.extend(from_command_line);
        self.fallbacks.iter().for_each(|fallback| collector.read_fallback(fallback, &self.environment));
        self.ignored.iter().for_each(|flag| collector.check_ignored(flag));
        let mut presets = Presets { given: &mut collector.given, warnings: &mut collector.warnings };
        if let Some(Err(problem)) = self.presets.map(|apply| apply(&mut presets)) {
            collector.problem(problem);
        }
        let flags = F::read(&mut collector.given);
        if collector.given.problems.is_empty() {
            return Ok(Parsed::Flags { flags, warnings: collector.warnings });
        }
        Err(FlagsError { problems: collector.given.problems })
    }

    /// Sets a function that adds flags after the command line and the environment have been read.
    #[must_use]
    pub fn presets(mut self, apply: Apply) -> Parser {
        self.presets = Some(apply);
        self
    }
}

/// An index of flags by every name and alias.
struct Names<'a>(BTreeMap<&'static str, &'a FlagSpec>);

impl<'a> Names<'a> {
    fn new(specs: impl Iterator<Item = &'a FlagSpec>) -> Names<'a> {
        let mut names = BTreeMap::new();
        for spec in specs {
            for name in spec.names() {
                let other = names.insert(name, spec);
                assert!(other.is_none(), "two flags have the name '{name}'");
            }
        }
        Names(names)
    }

    fn get(&self, name: &str) -> Option<&'a FlagSpec> {
        self.0.get(name).copied()
    }

    /// Returns the closest known name, as a suggestion.
    fn nearest(&self, name: &str) -> Option<&'static str> {
        nearest(name, self.0.keys().copied())
    }
}

#[derive(Default)]
struct Collector {
    given: Given,
    warnings: Vec<String>,
}

impl Collector {
    fn read_arguments(&mut self, names: &Names<'_>, arguments: Vec<String>) {
        let mut arguments = arguments.into_iter().peekable();
        while let Some(argument) = arguments.next() {
            let Some(rest) = argument.strip_prefix("--").filter(|rest| !rest.is_empty()) else {
                self.problem(format!("unexpected argument '{argument}': flags start with '--'"));
                continue;
            };
            let (written, value) = match rest.split_once('=') {
                Some((name, value)) => (name, Some(value.to_owned())),
                None => (rest, None),
            };
            let name = normalize(written);
            let (spec, negated) = match (names.get(&name), name.strip_prefix("no_")) {
                (Some(spec), _) => (spec, false),
                (None, Some(positive)) if names.get(positive).is_some_and(|spec| spec.boolean) => {
                    (names.0[positive], true)
                }
                (None, _) => {
                    self.problem(unknown(names, written, &name));
                    // Skip its value, if any, so that it is not reported as a second error.
                    arguments.next_if(|next| value.is_none() && !next.starts_with('-'));
                    continue;
                }
            };
            let value = match value {
                Some(_) if negated => {
                    self.problem(format!("flag '--{written}' does not take a value"));
                    continue;
                }
                Some(value) if spec.boolean && value.is_empty() => "true".to_owned(),
                Some(value) => value,
                None if spec.boolean => (!negated).to_string(),
                None => match arguments.next_if(|next| !next.starts_with("--")) {
                    Some(value) => value,
                    None => {
                        self.problem(format!(
                            "flag '--{written}' requires a value: --{written}={}",
                            spec.hint
                        ));
                        continue;
                    }
                },
            };
            let name = if negated { name["no_".len()..].to_owned() } else { name };
            self.add(spec, &name, Text { value, via: format!("--{written}") });
        }
    }

    fn read_environment(&mut self, names: &Names<'_>, prefix: &str, variables: &[(String, String)]) {
        for (variable, value) in variables {
            let Some(name) = variable.strip_prefix(prefix).map(str::to_ascii_lowercase) else { continue };
            let Some(spec) = names.get(&name) else { continue };
            let value = if spec.boolean && value.is_empty() { "true" } else { value };
            self.add(spec, &name, Text { value: value.to_owned(), via: variable.clone() });
        }
    }

    fn read_fallback(&mut self, fallback: &Fallback, variables: &[(String, String)]) {
        let found =
            variables.iter().find(|(name, value)| name == fallback.variable && !value.trim().is_empty());
        let has_alternative = fallback.alternatives.iter().any(|flag| self.given.texts.contains_key(flag));
        if let Some((via, value)) = found.filter(|_| !has_alternative).cloned() {
            self.given.texts.entry(fallback.flag).or_insert(Text { value, via });
        }
    }

    fn check_ignored(&mut self, flag: &IgnoredFlag) {
        match self.given.texts.remove(flag.name()).map(|text| flag.check(&text)) {
            Some(Ok(warning)) => self.warnings.push(warning),
            Some(Err(problem)) => self.problem(problem),
            None => {}
        }
    }

    /// Records a value. `name` is the name or alias that the user wrote.
    fn add(&mut self, spec: &FlagSpec, name: &str, text: Text) {
        if spec.deprecated.contains(&name) {
            self.warnings.push(format!("flag '{}' is deprecated: use '--{}'", text.via, spec.name));
        }
        if let Some(other) = self.given.texts.get(spec.name) {
            let problem = if other.via == text.via {
                format!("flag '{}' is specified more than once", text.via)
            } else {
                format!("'{}' and '{}' are the same flag: specify only one", other.via, text.via)
            };
            return self.problem(problem);
        }
        self.given.texts.insert(spec.name, text);
    }

    fn problem(&mut self, problem: String) {
        self.given.problems.push(problem);
    }
}

fn normalize(name: &str) -> String {
    name.to_ascii_lowercase().replace('-', "_")
}

fn unknown(names: &Names<'_>, written: &str, name: &str) -> String {
    if let Some(positive) = name.strip_prefix("no_").filter(|positive| names.get(positive).is_some()) {
        return format!("unknown flag '--{written}': '--{positive}' is not a boolean");
    }
    match names.nearest(name) {
        Some(nearest) => format!("unknown flag '--{written}': did you mean '--{nearest}'?"),
        None => format!("unknown flag '--{written}': run with --help to list all flags"),
    }
}
