//! The reasons for which an instance does not fit on an agent.

use std::collections::BTreeMap;

use mesos_task_options::features::Feature;

/// The number of different reasons in a description.
const REASONS_MAX: usize = 5;

/// Why an instance does not fit on an agent.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Misfit {
    #[error("attribute '{0}' is missing or different")]
    Attribute(String),
    #[error("no {}", .0.describe())]
    Feature(Feature),
    #[error("the master does not know the features yet")]
    FeaturesUnknown,
    #[error("maintenance is due")]
    Maintenance,
    #[error("new tasks are not accepted")]
    Inactive,
    #[error("launches fail")]
    LaunchesFail,
    #[error("max_per_agent is reached")]
    AgentLimit,
    #[error("not enough {0}")]
    Resource(&'static str),
    #[error("no free port")]
    NoPort,
    #[error("port {0} is not available")]
    Port(u16),
    #[error("volume '{id}' is not available to role '{role}'")]
    VolumeUnavailable { id: String, role: String },
    #[error("volume '{0}' exists with a smaller size")]
    VolumeTooSmall(String),
    #[error("the released volume still exists")]
    ReleasedVolume,
}

/// The latest misfit on each agent.
#[derive(Debug, Default)]
pub(crate) struct Shortage(BTreeMap<String, Misfit>);

impl Shortage {
    pub(crate) fn add(&mut self, agent: &str, misfit: Misfit) {
        self.0.insert(agent.to_owned(), misfit);
    }

    pub(crate) fn remove(&mut self, agent: &str) {
        self.0.remove(agent);
    }

    pub(crate) fn on(&self, agent: &str) -> Option<&Misfit> {
        self.0.get(agent)
    }

    pub(crate) fn any(&self, is_selected: impl Fn(&Misfit) -> bool) -> bool {
        self.0.values().any(is_selected)
    }

    /// Returns a fixed port that some agent lacks.
    pub(crate) fn port(&self) -> Option<u16> {
        self.0.values().find_map(|misfit| match misfit {
            Misfit::Port(number) => Some(*number),
            _ => None,
        })
    }

    pub(crate) fn clear(&mut self) {
        self.0.clear();
    }

    /// Returns each reason with its number of agents.
    pub(crate) fn describe(&self) -> Option<String> {
        let mut counts = BTreeMap::<String, usize>::new();
        for misfit in self.0.values() {
            *counts.entry(misfit.to_string()).or_default() += 1;
        }
        let reasons: Vec<_> = counts
            .into_iter()
            .take(REASONS_MAX)
            .map(|(reason, count)| format!("{reason} on {count} agent{}", if count == 1 { "" } else { "s" }))
            .collect();
        (!reasons.is_empty()).then(|| reasons.join("; "))
    }
}
