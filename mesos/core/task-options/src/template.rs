//! Templates of configuration files, in a subset of Jinja.
//!
//! A template sees only its [`Inputs`]. The subset lacks every construct that can make a value grow, apart from
//! filters, whose results count against a budget. With the limit on instructions, that bounds time and memory, so a
//! server can check templates in its own process.

mod filters;
mod subset;
#[cfg(test)]
mod tests;
mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use minijinja::syntax::SyntaxConfig;
use minijinja::{AutoEscape, Environment, ErrorKind, UndefinedBehavior};

use crate::messages::{Service, ServiceTask};

/// The maximum size of a template.
pub const TEMPLATE_BYTES_MAX: usize = 64 << 10;
/// The maximum size of a rendered file.
pub const OUTPUT_BYTES_MAX: usize = 4 << 20;

/// The number of instructions for rendering a file, and for a trial with a few endpoints of each job.
const INSTRUCTIONS_MAX: u64 = 2_000_000;
const TRIAL_INSTRUCTIONS_MAX: u64 = 20_000;
const TRIAL_ENDPOINTS: u32 = 5;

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

/// A call of `endpoints`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Dependency {
    /// The job's name.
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
    dependencies: Vec<Dependency>,
    lookups: Vec<Lookup>,
    uses_secrets: bool,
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
        let subset::Uses { dependencies, lookups, uses_secrets } = subset::check(source)?;
        Ok(Self { source: source.to_owned(), dependencies, lookups, uses_secrets })
    }

    /// Returns the endpoints that it can use.
    pub fn dependencies(&self) -> &[Dependency] {
        &self.dependencies
    }

    /// Returns whether it can read a secret.
    pub fn uses_secrets(&self) -> bool {
        self.uses_secrets
    }

    /// Renders it with sample values for these variables and secrets, and for its endpoints.
    ///
    /// # Errors
    ///
    /// Fails if it reads another name, or cannot be rendered.
    pub fn try_out(&self, env: BTreeMap<String, String>, secrets: BTreeSet<String>) -> Result<(), Error> {
        for Lookup { table, name, line } in &self.lookups {
            let exists = if *table == values::ENV { env.contains_key(name) } else { secrets.contains(name) };
            if !exists {
                return Err(Error::at(*line, format!("'{}' is not in '{table}'", name.escape_debug())));
            }
        }
        let secrets = secrets.into_iter().map(|name| (name, "1".to_owned())).collect();
        let inputs = Inputs { env, secrets, services: self.sample_services() };
        self.render_within(&inputs, TRIAL_INSTRUCTIONS_MAX).map(drop)
    }

    fn sample_services(&self) -> BTreeMap<String, Service> {
        let mut services = BTreeMap::<String, Service>::new();
        for Dependency { job, port, .. } in &self.dependencies {
            let sample = |instance| ServiceTask {
                instance,
                task_id: format!("{job}.{instance}.1"),
                host: "192.0.2.1".to_owned(),
                ports: BTreeMap::new(),
            };
            let service = services.entry(job.clone()).or_default();
            if service.tasks.is_empty() {
                service.tasks = (0..TRIAL_ENDPOINTS).map(sample).collect();
            }
            for task in &mut service.tasks {
                task.ports.insert(port.clone(), 31000);
            }
        }
        services
    }

    /// Returns the content of the file.
    ///
    /// # Errors
    ///
    /// Fails if it uses an undefined value, or exceeds a limit.
    pub fn render(&self, inputs: &Inputs) -> Result<Vec<u8>, Error> {
        self.render_within(inputs, INSTRUCTIONS_MAX)
    }

    fn render_within(&self, inputs: &Inputs, instructions: u64) -> Result<Vec<u8>, Error> {
        let mut environment = Environment::empty();
        environment.set_syntax(syntax());
        environment.set_auto_escape_callback(|_| AutoEscape::None);
        environment.set_undefined_behavior(UndefinedBehavior::Strict);
        environment.set_fuel(Some(instructions));
        filters::add_to(&mut environment);
        let context = values::context(inputs, &self.dependencies);
        let mut output = LimitedOutput(Vec::new());
        environment.template_from_str(&self.source)?.render_captured_to(context, &mut output)?;
        Ok(output.0)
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
