//! Templates of configuration files, in a subset of Jinja.
//!
//! A template sees only its [`Inputs`]. The subset lacks every construct that can make a value grow, apart from
//! filters, whose results count against a budget. With the limit on instructions, that bounds time and memory, so a
//! server can check templates in its own process.

mod filters;
mod subset;
#[cfg(test)]
mod tests;
mod trial;
mod values;

use std::collections::BTreeMap;
use std::io;

use minijinja::syntax::SyntaxConfig;
use minijinja::{AutoEscape, Environment, ErrorKind, UndefinedBehavior};

use crate::messages::Service;
pub use trial::{Sample, Trial, TrialBudget};

/// The maximum size of a template.
pub const TEMPLATE_BYTES_MAX: usize = 64 << 10;
/// The maximum size of a rendered file.
pub const OUTPUT_BYTES_MAX: usize = 4 << 20;

/// The number of instructions for rendering a file.
const INSTRUCTIONS_MAX: u64 = 2_000_000;

/// Why a template is invalid, or cannot be rendered.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}: {problem}")]
pub struct Error {
    /// The line of the template.
    pub line: usize,
    /// What is wrong. It contains no value of a variable or secret.
    pub problem: String,
}

impl Error {
    fn at(line: impl Into<usize>, problem: impl Into<String>) -> Self {
        Self { line: line.into(), problem: problem.into() }
    }
}

impl From<minijinja::Error> for Error {
    fn from(error: minijinja::Error) -> Self {
        let problem = match (error.kind(), error.detail()) {
            (ErrorKind::OutOfFuel, _) => "the template takes too many steps".to_owned(),
            (ErrorKind::WriteFailure, _) => format!("the file exceeds {OUTPUT_BYTES_MAX} bytes"),
            (ErrorKind::UndefinedError, _) => {
                "a value is undefined, such as the first of no endpoints, or a field of an endpoint other than address, host, \
                 port, instance and task_id".to_owned()
            }
            (ErrorKind::SyntaxError, Some(detail)) if detail.contains("end of comment") => {
                "an earlier '{#' starts a comment without an end; put it between {% raw %} and {% endraw %}".to_owned()
            }
            (kind, Some(detail)) => format!("{kind}: {detail}"),
            (kind, None) => kind.to_string(),
        };
        Self::at(error.line().unwrap_or(1), problem)
    }
}

/// A call of `endpoints` or `instances`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    /// The job's name, or [`OWN_INSTANCES`](crate::messages::OWN_INSTANCES).
    pub job: String,
    /// The port's name.
    pub port: String,
    /// The line of the call.
    pub line: usize,
}

/// A name in `env` or `secrets` that a template reads.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Lookup {
    table: &'static str,
    name: String,
    line: usize,
}

/// The values that a template can use.
#[derive(Clone, Debug, Default)]
pub struct Inputs {
    /// The task's variables, apart from the secrets.
    pub env: BTreeMap<String, String>,
    /// The task's secrets.
    pub secrets: BTreeMap<String, String>,
    /// The jobs that templates depend on, by name.
    pub services: BTreeMap<String, Service>,
}

/// A template whose syntax is valid.
#[derive(Clone, Debug)]
pub struct Template {
    source: String,
    uses: subset::Uses,
}

impl Template {
    /// Parses a template.
    ///
    /// # Errors
    ///
    /// Fails if it is too large, has a syntax error, or leaves the subset.
    pub fn parse(source: &str) -> Result<Self, Error> {
        if source.len() > TEMPLATE_BYTES_MAX {
            return Err(Error::at(1_usize, format!("a template has at most {TEMPLATE_BYTES_MAX} bytes")));
        }
        Ok(Self { source: source.to_owned(), uses: subset::check(source)? })
    }

    /// Returns the endpoints that it can use.
    pub fn dependencies(&self) -> &[Dependency] {
        &self.uses.dependencies
    }

    /// Returns whether it can read a secret.
    pub fn uses_secrets(&self) -> bool {
        self.uses.uses_secrets
    }

    /// Returns whether a template needs [`Feature::TaskOptions2`](crate::features::Feature::TaskOptions2).
    pub fn has_newer_syntax(source: &str) -> bool {
        // This is called often, and parsing is slow.
        let may_have = [values::INSTANCES, "+", "default"].iter().any(|word| source.contains(word));
        may_have && Self::parse(source).is_ok_and(|template| template.uses.has_newer_syntax)
    }

    /// Returns the content of the file.
    ///
    /// # Errors
    ///
    /// Fails if it uses an undefined value, or exceeds a limit.
    pub fn render(&self, inputs: &Inputs) -> Result<Vec<u8>, Error> {
        let (content, _) = self.render_within(inputs, INSTRUCTIONS_MAX)?;
        Ok(content)
    }

    /// Also returns the number of instructions that it took.
    fn render_within(&self, inputs: &Inputs, instructions: u64) -> Result<(Vec<u8>, u64), minijinja::Error> {
        let mut environment = Environment::empty();
        environment.set_syntax(syntax());
        environment.set_auto_escape_callback(|_| AutoEscape::None);
        environment.set_undefined_behavior(UndefinedBehavior::Strict);
        environment.set_fuel(Some(instructions));
        filters::add_to(&mut environment);
        let context = values::context(inputs, self.dependencies());
        let mut output = LimitedOutput(Vec::new());
        let template = environment.template_from_str(&self.source)?;
        let fuel = template.render_captured_to(context, &mut output)?.state().fuel_levels();
        Ok((output.0, fuel.map_or(instructions, |(used, _)| used)))
    }
}

/// A line that has only a block tag leaves no empty line, as in Ansible.
fn syntax() -> SyntaxConfig {
    let mut builder = SyntaxConfig::builder();
    builder.trim_blocks(true).lstrip_blocks(true).keep_trailing_newline(true);
    builder.build().expect("the default delimiters are valid")
}

struct LimitedOutput(Vec<u8>);

impl io::Write for LimitedOutput {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if self.0.len() + bytes.len() > OUTPUT_BYTES_MAX {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        self.0.extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
