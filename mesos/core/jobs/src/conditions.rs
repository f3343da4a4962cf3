//! What agents report about their health.
//!
//! The master does not offer an agent that cannot start tasks. Only the directory tells it from a full one, on which
//! an old task could make room for its successor.

use std::collections::{BTreeMap, BTreeSet};

use mesos_api::ext::v1::AgentCondition;
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_job_api::spec::Spec;

use crate::inventory::Inventory;
use crate::shortage::{Misfit, Shortage};

#[derive(Debug, Default)]
pub(crate) struct Conditions {
    /// What keeps each agent from starting tasks.
    obstacles: BTreeMap<String, Kind>,
    under_pressure: BTreeSet<String>,
}

impl Conditions {
    pub(crate) fn record(&mut self, agent: &str, conditions: &[AgentCondition]) {
        if let Some(obstacle) = conditions.iter().find(|condition| condition.prevents_launches()) {
            self.obstacles.insert(agent.to_owned(), obstacle.kind());
        }
        if conditions.iter().any(|condition| condition.kind() == Kind::DiskPressure) {
            self.under_pressure.insert(agent.to_owned());
        }
    }

    pub(crate) fn check(&self, agent: &str) -> Result<(), Misfit> {
        self.obstacles.get(agent).map_or(Ok(()), |kind| Err(Misfit::Unhealthy(*kind)))
    }

    pub(crate) fn is_under_pressure(&self, agent: &str) -> bool {
        self.under_pressure.contains(agent)
    }
}

impl Shortage {
    /// Records the unhealthy agents that would suit a job, and forgets those that have recovered.
    pub(crate) fn follow_conditions(&mut self, spec: &Spec, inventory: &Inventory) {
        self.remove_those(|misfit| matches!(misfit, Misfit::Unhealthy(_)));
        for (id, kind) in &inventory.conditions.obstacles {
            if inventory.agent(id).is_some_and(|it| it.is_active && it.attributes.group(spec).is_ok()) {
                self.add(id, Misfit::Unhealthy(*kind));
            }
        }
    }
}
