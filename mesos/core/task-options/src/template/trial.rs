//! Renders a template with sample values, to find its errors before a task does.

use std::collections::{BTreeMap, BTreeSet};

use minijinja::ErrorKind;

use super::subset::Computed;
use super::{Dependency, Error, Inputs, Lookup, Template, values};
use crate::messages::{OWN_INSTANCES, Service, ServiceTask};

/// The number of instructions for one attempt, and for all trials of a job.
const ATTEMPT_INSTRUCTIONS_MAX: u64 = 20_000;
const JOB_INSTRUCTIONS_MAX: u64 = 100_000;
/// The numbers of endpoints with which a template is tried. One of them must work.
const FEW_ENDPOINTS: u32 = 5;
const MANY_ENDPOINTS: u32 = 64;

const SANDBOX_HINT: &str = ", because the containers that share the file have different sandboxes; \
    use a relative path, or pass $MESOS_SANDBOX in 'command'";

/// What is known about a task before it exists.
#[derive(Clone, Debug, Default)]
pub struct Sample {
    /// Its variables.
    pub env: BTreeMap<String, String>,
    /// The variables whose values are only examples.
    pub unknown: BTreeSet<String>,
    /// The names of its secrets.
    pub secrets: BTreeSet<String>,
    /// The number of its job's instances, if that is fixed.
    pub count: Option<u32>,
}

/// The result of a trial that has found no certain error.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Trial {
    /// The template was rendered.
    Passed,
    /// It failed for a reason that may not hold for a real task.
    Inconclusive(Error),
}

/// The instructions that are left for the trials of one job, which run in a server.
#[derive(Debug)]
pub struct TrialBudget(u64);

impl Default for TrialBudget {
    fn default() -> Self {
        Self(JOB_INSTRUCTIONS_MAX)
    }
}

impl Template {
    /// Renders it for a sample task.
    ///
    /// # Errors
    ///
    /// Fails if it reads a name that the task lacks, or cannot be rendered whatever the unknown values are.
    pub fn try_out(&self, sample: &Sample, budget: &mut TrialBudget) -> Result<Trial, Error> {
        for Lookup { table, name, line } in &self.uses.lookups {
            let exists = if *table == values::ENV {
                sample.env.contains_key(name)
            } else {
                sample.secrets.contains(name)
            };
            if !exists {
                let hint = if *table == values::ENV && name == "MESOS_SANDBOX" { SANDBOX_HINT } else { "" };
                return Err(Error::at(*line, format!("'{}' is not in '{table}'{hint}", name.escape_debug())));
            }
        }
        let mut outcome = self.attempt(sample, FEW_ENDPOINTS, budget);
        let is_out_of_fuel = |error: &minijinja::Error| error.kind() == ErrorKind::OutOfFuel;
        if outcome.as_ref().is_err_and(|error| !is_out_of_fuel(error)) && !self.dependencies().is_empty() {
            outcome = self.attempt(sample, MANY_ENDPOINTS, budget);
        }
        match outcome {
            Ok(()) => Ok(Trial::Passed),
            Err(error) if is_out_of_fuel(&error) => {
                let problem = "the template takes more steps than a trial has";
                Ok(Trial::Inconclusive(Error::at(error.line().unwrap_or(1), problem)))
            }
            Err(error) if self.computes_with_unknown_value(sample) => Ok(Trial::Inconclusive(error.into())),
            Err(error) => Err(error.into()),
        }
    }

    fn attempt(
        &self,
        sample: &Sample,
        endpoints: u32,
        budget: &mut TrialBudget,
    ) -> Result<(), minijinja::Error> {
        let granted = budget.0.min(ATTEMPT_INSTRUCTIONS_MAX);
        if granted == 0 {
            return Err(ErrorKind::OutOfFuel.into());
        }
        let secrets = sample.secrets.iter().map(|name| (name.clone(), "1".to_owned())).collect();
        let inputs =
            Inputs { env: sample.env.clone(), secrets, services: self.sample_services(sample, endpoints) };
        let outcome = self.render_within(&inputs, granted);
        budget.0 -= outcome.as_ref().map_or(granted, |(_, used)| granted.min(*used));
        outcome.map(drop)
    }

    fn computes_with_unknown_value(&self, sample: &Sample) -> bool {
        self.uses.computed.iter().any(|input| match input {
            Computed::Variable(name) => sample.unknown.contains(name),
            Computed::AnyVariable | Computed::Secret => true,
        })
    }

    fn sample_services(&self, sample: &Sample, endpoints: u32) -> BTreeMap<String, Service> {
        let mut services = BTreeMap::<String, Service>::new();
        for Dependency { job, port, .. } in self.dependencies() {
            let task = |instance| ServiceTask {
                instance,
                task_id: format!("job.{instance}.1"),
                host: "192.0.2.1".to_owned(),
                ports: BTreeMap::new(),
            };
            let service = services.entry(job.clone()).or_default();
            if service.tasks.is_empty() {
                let own_count = sample.count.filter(|_| job == OWN_INSTANCES);
                let count = own_count.map_or(endpoints, |count| count.clamp(1, MANY_ENDPOINTS));
                service.tasks = (0..count).map(task).collect();
            }
            for task in &mut service.tasks {
                task.ports.insert(port.clone(), 31000);
            }
        }
        services
    }
}
