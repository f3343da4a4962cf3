//! Tries the templates of a job with the values that its instances will have.

use std::collections::{BTreeMap, BTreeSet};

use mesos_task_options::template::{Error, Sample, Template, Trial, TrialBudget};

use super::variables::{Origin, host_port_variable, port_variable};
use super::{Kind, Problem, Spec};
use crate::run::{Run, RunState};

/// The number of instances that are tried besides the last one.
const FIRST_INSTANCES: u32 = 8;
const SAMPLE_PORT: u16 = 31000;

fn in_file(file: usize, error: Error) -> Problem {
    Problem::in_template(file, error.line, error.problem)
}

impl Spec {
    /// Returns the errors that may not occur in a real task, and fails for one that does.
    pub fn try_templates(&self) -> Result<Vec<Problem>, Problem> {
        let mut templates = Vec::new();
        for (position, file) in self.files.iter().enumerate().filter(|(_, file)| !file.literal) {
            let source = file.template.as_deref().unwrap_or_default();
            templates.push((position, Template::parse(source).map_err(|error| in_file(position, error))?));
        }
        let mut doubts = Vec::new();
        if templates.is_empty() {
            return Ok(doubts);
        }
        let mut budget = TrialBudget::default();
        let last = self.known_count().unwrap_or(1).saturating_sub(1);
        for index in (0..last.min(FIRST_INSTANCES)).chain([last]) {
            let sample = self.sample(index);
            for (position, template) in &templates {
                match template.try_out(&sample, &mut budget) {
                    Ok(Trial::Inconclusive(error)) if index == 0 => doubts.push(in_file(*position, error)),
                    Ok(_) => {}
                    Err(error) if index == 0 => return Err(in_file(*position, error)),
                    Err(Error { line, problem }) => {
                        return Err(Problem::in_template(
                            *position,
                            line,
                            format!("in instance {index}: {problem}"),
                        ));
                    }
                }
            }
        }
        Ok(doubts)
    }

    fn known_count(&self) -> Option<u32> {
        (self.kind != Kind::System && !self.keep_count).then_some(self.count)
    }

    fn sample(&self, index: u32) -> Sample {
        let run = Run { number: 1, version: 1, count: self.count, time: 1, state: RunState::Running };
        let required = self.parameters.iter().filter(|(_, parameter)| parameter.default.is_none());
        let parameters = required.map(|(name, _)| (name.clone(), "1".to_owned())).collect();
        let ports: BTreeMap<_, _> = self
            .ports
            .iter()
            .map(|(name, port)| (name.clone(), if port.host == 0 { SAMPLE_PORT } else { port.host }))
            .collect();
        let origin = Origin {
            index,
            run: (!self.kind.is_service()).then_some(&run),
            parameters: Some(&parameters),
            address: "192.0.2.1",
            ports: &ports,
        };
        Sample {
            env: self.expand(self.program(), &origin).map(|expanded| expanded.variables).unwrap_or_default(),
            unknown: self.variables_that_vary(),
            secrets: self.secrets.keys().cloned().collect(),
            count: self.known_count(),
        }
    }

    /// Returns the variables whose values in a sample are only examples.
    fn variables_that_vary(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::from(["IP", "RUN", "RUN_TIME"].map(|name| format!("MESOS_JOB_{name}")));
        for (name, _) in self.ports.iter().filter(|(_, port)| port.host == 0) {
            names.extend([port_variable(name), host_port_variable(name)]);
        }
        if self.manual {
            names.extend(self.parameters.keys().cloned());
        }
        if self.expand {
            names.extend(
                self.env.iter().filter(|(_, value)| value.contains("${")).map(|(name, _)| name.clone()),
            );
        }
        names
    }
}
