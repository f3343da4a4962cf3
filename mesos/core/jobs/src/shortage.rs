//! The reasons for which an instance does not fit on an agent.

use std::collections::BTreeMap;

use mesos_api::ext::v1::agent_condition::Kind;
use mesos_task_options::features::Feature;

/// The number of different reasons in a description.
const REASONS_MAX: usize = 5;

const DEFAULT_PORTS: std::ops::RangeInclusive<u16> = 31000..=32000;
const PORT_HINT: &str =
    "agents offer only the ports in their --resources, by default 31000 to 32000, and 0 selects a free one";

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
    #[error("tasks cannot start ({})", .0.words())]
    Unhealthy(Kind),
    #[error("launches fail")]
    LaunchesFail,
    #[error("launches as this user are denied")]
    LaunchesDenied,
    #[error("max_per_agent is reached")]
    AgentLimit,
    #[error("not enough {0}")]
    Resource(&'static str),
    #[error("the free resources are kept for another instance")]
    Held,
    #[error("the role's quota limit allows no more {0}")]
    QuotaLimit(&'static str),
    #[error("the quota guarantees of other roles hold back the free {0}")]
    QuotaHeadroom(&'static str),
    #[error("no free port")]
    NoPort,
    #[error("port {0} is not available")]
    Port(u16),
    #[error("volume '{id}' is not available to role '{role}'")]
    VolumeUnavailable { id: String, role: String },
    #[error("the released volume still exists")]
    ReleasedVolume,
    #[error("volume '{0}' may be a released one")]
    VolumeMayBeReleased(String),
}

impl Misfit {
    pub(crate) fn is_quota(&self) -> bool {
        matches!(self, Self::QuotaLimit(_) | Self::QuotaHeadroom(_))
    }

    /// Returns whether it can end without an event of the job or a new offer.
    pub(crate) fn needs_polling(&self) -> bool {
        self.is_quota() || matches!(self, Self::LaunchesFail | Self::LaunchesDenied)
    }

    /// Returns whether the end of another job's task could remove it.
    pub(crate) fn is_lack_of_room(&self) -> bool {
        matches!(self, Self::Resource(_) | Self::Held | Self::NoPort | Self::Port(_))
    }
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

    pub(crate) fn remove_those(&mut self, is_selected: impl Fn(&Misfit) -> bool) {
        self.0.retain(|_, misfit| !is_selected(misfit));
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
        self.describe_those(|_| true)
    }

    pub(crate) fn describe_those(&self, is_selected: impl Fn(&Misfit) -> bool) -> Option<String> {
        let mut counts = BTreeMap::<String, usize>::new();
        for misfit in self.0.values().filter(|misfit| is_selected(misfit)) {
            *counts.entry(misfit.to_string()).or_default() += 1;
        }
        let mut reasons: Vec<_> = counts
            .into_iter()
            .take(REASONS_MAX)
            .map(|(reason, count)| format!("{reason} on {count} agent{}", if count == 1 { "" } else { "s" }))
            .collect();
        let is_unusual =
            |misfit: &Misfit| matches!(misfit, Misfit::Port(port) if !DEFAULT_PORTS.contains(port));
        if self.any(|misfit| is_selected(misfit) && is_unusual(misfit)) {
            reasons.push(PORT_HINT.to_owned());
        }
        (!reasons.is_empty()).then(|| reasons.join("; "))
    }
}
