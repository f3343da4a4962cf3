//! The variables of a task, and the expansion of `${NAME}` in its arguments and in `env`.

use std::collections::BTreeMap;

use super::{Network, Program, Spec};
use crate::run::Run;

/// The longest argument or variable that Linux accepts.
pub(super) const VALUE_BYTES_MAX: usize = 128 << 10;
/// The limit for all expanded values of a program.
const TOTAL_BYTES_MAX: usize = 1 << 20;
/// How many variables can refer to each other in a chain.
const DEPTH_MAX: usize = 16;

pub(crate) fn port_variable(name: &str) -> String {
    format!("PORT_{}", name.to_ascii_uppercase().replace('-', "_"))
}

pub(crate) fn host_port_variable(name: &str) -> String {
    format!("HOST_{}", port_variable(name))
}

/// What distinguishes the tasks of one version.
pub struct Origin<'a> {
    /// The instance's index.
    pub index: u32,
    /// The run, unless the job is a service.
    pub run: Option<&'a Run>,
    /// The parameters that the run has set.
    pub parameters: Option<&'a BTreeMap<String, String>>,
    /// The agent's IP address.
    pub address: &'a str,
    /// The ports on the agent.
    pub ports: &'a BTreeMap<String, u16>,
}

/// A program's arguments and variables, as its task gets them.
pub struct Expanded {
    /// Its `args`, or else its `entrypoint_args`.
    pub arguments: Vec<String>,
    /// Its environment, without secrets.
    pub variables: BTreeMap<String, String>,
}

/// Why a value cannot be expanded.
#[derive(Debug, thiserror::Error)]
pub enum ExpansionError {
    /// A reference lacks its closing brace.
    #[error("'${{' has no '}}'; write '$${{' for the characters themselves")]
    Unclosed,
    /// The job has no variable with this name.
    #[error("the variable '{}' is not defined; those of the image and the agent cannot be expanded", .0.escape_debug())]
    Undefined(String),
    /// The name is that of a secret.
    #[error(
        "the secret '{0}' cannot be expanded, because the result would be displayed; use 'command' or 'files'"
    )]
    Secret(String),
    /// These variables refer to each other.
    #[error("the variables form a cycle: {0}; those of the image and the agent cannot be expanded")]
    Cycle(String),
    /// The chain of references is too long.
    #[error("more than {DEPTH_MAX} variables refer to each other")]
    TooDeep,
    /// The results are too large.
    #[error("the expanded values exceed {VALUE_BYTES_MAX} bytes each, or {TOTAL_BYTES_MAX} together")]
    TooLarge,
}

impl Spec {
    /// Returns the port that a task listens on, given that of the agent.
    pub fn own_port(&self, name: &str, on_agent: u16) -> u16 {
        self.ports.get(name).and_then(|port| port.container).unwrap_or(on_agent)
    }

    /// Returns the variables that do not come from `env`. They are never expanded themselves.
    fn provided_variables(&self, origin: &Origin<'_>) -> BTreeMap<String, String> {
        let mut variables = BTreeMap::new();
        let mut set = |name: &str, value: String| variables.insert(format!("MESOS_JOB_{name}"), value);
        set("NAME", self.name.clone());
        set("INSTANCE", origin.index.to_string());
        set("IP", origin.address.to_owned());
        if let Some(run) = origin.run {
            set("COUNT", run.count.to_string());
            set("RUN", run.number.to_string());
            set("RUN_TIME", run.time.to_string());
        }
        for (name, on_agent) in origin.ports {
            variables.insert(port_variable(name), self.own_port(name, *on_agent).to_string());
            if self.network == Network::Bridge {
                variables.insert(host_port_variable(name), on_agent.to_string());
            }
        }
        for (name, parameter) in &self.parameters {
            let value = origin.parameters.and_then(|given| given.get(name)).or(parameter.default.as_ref());
            variables.insert(name.clone(), value.cloned().unwrap_or_default());
        }
        variables
    }

    /// Returns what a program gets. An error comes with the path of its field within the program's table.
    pub fn expand(
        &self,
        program: Program<'_>,
        origin: &Origin<'_>,
    ) -> Result<Expanded, (String, ExpansionError)> {
        let env = self.env.iter().chain(program.own_env.into_iter().flatten());
        let mut expander = Expander {
            spec: self,
            known: self.provided_variables(origin),
            env: env.map(|(name, value)| (name.as_str(), value.as_str())).collect(),
            open: Vec::new(),
            bytes: 0,
        };
        for name in expander.env.keys().copied().collect::<Vec<_>>() {
            expander.define(name).map_err(|error| (format!("env.{name}"), error))?;
        }
        let (key, texts) = match program.args {
            [] => ("entrypoint_args", program.entrypoint_args),
            args => ("args", args),
        };
        let mut arguments = Vec::new();
        for (index, text) in texts.iter().enumerate() {
            arguments.push(expander.expand(text).map_err(|error| (format!("{key}[{index}]"), error))?);
        }
        Ok(Expanded { arguments, variables: expander.known })
    }

    /// Expands a program for a task whose numbers and address are as long as they can be.
    pub(crate) fn expand_sample(
        &self,
        program: Program<'_>,
        parameters: Option<&BTreeMap<String, String>>,
    ) -> Result<Expanded, (String, ExpansionError)> {
        let run = Run {
            number: u64::MAX,
            version: 1,
            count: u32::MAX,
            time: i64::MAX,
            state: crate::RunState::Running,
        };
        let origin = Origin {
            index: u32::MAX,
            run: (!self.kind.is_service()).then_some(&run),
            parameters,
            address: "2001:0db8:ffff:ffff:ffff:ffff:ffff:ffff",
            ports: &self.ports.keys().map(|name| (name.clone(), u16::MAX)).collect(),
        };
        self.expand(program, &origin)
    }
}

struct Expander<'a> {
    spec: &'a Spec,
    /// The variables whose values are final.
    known: BTreeMap<String, String>,
    env: BTreeMap<&'a str, &'a str>,
    /// The variables that are being expanded, outermost first.
    open: Vec<&'a str>,
    bytes: usize,
}

impl<'a> Expander<'a> {
    /// Makes sure that `known` has a variable.
    fn define(&mut self, name: &'a str) -> Result<(), ExpansionError> {
        if self.known.contains_key(name) {
            return Ok(());
        }
        let Some(text) = self.env.get(name).copied() else {
            let is_secret = self.spec.secrets.contains_key(name);
            let name = name.to_owned();
            return Err(if is_secret {
                ExpansionError::Secret(name)
            } else {
                ExpansionError::Undefined(name)
            });
        };
        if let Some(first) = self.open.iter().position(|open| *open == name) {
            return Err(ExpansionError::Cycle(format!("{} -> {name}", self.open[first..].join(" -> "))));
        }
        if self.open.len() == DEPTH_MAX {
            return Err(ExpansionError::TooDeep);
        }
        self.open.push(name);
        let value = self.expand(text)?;
        self.open.pop();
        self.known.insert(name.to_owned(), value);
        Ok(())
    }

    fn expand(&mut self, text: &'a str) -> Result<String, ExpansionError> {
        if !self.spec.expand {
            return Ok(text.to_owned());
        }
        let mut result = String::new();
        let mut rest = text;
        while let Some((before, after)) = rest.split_once("${") {
            if let Some(unescaped) = before.strip_suffix('$') {
                result.extend([unescaped, "${"]);
                rest = after;
                continue;
            }
            let (name, after) = after.split_once('}').ok_or(ExpansionError::Unclosed)?;
            self.define(name)?;
            let value = self.known.get(name).map_or("", String::as_str);
            result.extend([before, value]);
            self.bytes += value.len();
            if result.len() > VALUE_BYTES_MAX || self.bytes > TOTAL_BYTES_MAX {
                return Err(ExpansionError::TooLarge);
            }
            rest = after;
        }
        Ok(result + rest)
    }
}
