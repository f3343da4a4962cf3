//! What killing the tasks on some agents would do to the services.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use super::{InstanceState, InstanceStatus, Status, Summary};
use crate::spec::Kind;

/// A request for a [`DrainVerdict`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct DrainQuery {
    /// The IDs of the agents to drain.
    pub agents: Vec<String>,
}

/// The effect of a drain on the jobs that the caller may view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrainVerdict {
    /// The services that it would interrupt.
    pub interruptions: Vec<Interruption>,
    /// Each job that has a task on the agents.
    pub effects: Vec<DrainEffect>,
    /// The services that have not finished moving off the agents. They may have no task there any more.
    pub moves: Vec<Move>,
}

/// The unfinished migration of a service.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Move {
    /// Its name.
    pub job: String,
    /// The number of its moving instances whose new task has not been healthy for `healthy_for` yet.
    pub instances: usize,
    /// Their indices.
    pub indices: Vec<u32>,
    /// What keeps an instance from running.
    pub problem: Option<String>,
}

/// What a drain would do to one job.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrainEffect {
    /// Its name.
    pub job: String,
    /// The number of its tasks on the agents.
    pub tasks: usize,
    /// The number of its instances that have a healthy task on another agent.
    pub healthy_elsewhere: usize,
    /// The number of instances that it should have.
    pub count: u32,
    /// What a migration before the drain does with these tasks.
    pub migration: Migration,
    /// What keeps an instance from starting, which may be the replacement of one of these tasks.
    pub problem: Option<String>,
}

/// What a migration does with the tasks of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Migration {
    /// It replaces them on other agents, except for any that have volumes.
    Moves,
    /// It waits for them to end.
    Waits,
    /// They are bound to their agent, so the drain stops them.
    Stays,
}

/// A service that a drain would interrupt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct Interruption {
    /// Its name.
    pub job: String,
    /// What would happen.
    pub message: String,
    /// Whether it would go below a `min_healthy` that its file sets. Only a forced drain should do that.
    pub breaks_min_healthy: bool,
    /// Whether its volumes keep a migration from preventing this.
    pub is_pinned: bool,
    /// Whether `breaks_min_healthy` may be wrong, because the state of the tasks on other agents is not known.
    pub is_in_doubt: bool,
}

impl InstanceStatus {
    /// Returns whether its task is on one of the agents with these IDs.
    pub fn is_on(&self, agents: &[String]) -> bool {
        self.agent_id.as_ref().is_some_and(|id| agents.contains(id))
    }
}

impl Status {
    /// Returns whether a migration waits for the task of a row to leave its agent. An update that removes the volumes of
    /// a service also moves the tasks that still have them.
    pub fn can_move(&self, row: &InstanceStatus) -> bool {
        self.spec.kind == Kind::Service && (!self.spec.is_stateful() || row.lacks_volumes)
    }

    /// Returns what a drain of the agents with these IDs would do to this job, if it has a task there.
    pub fn drain_effect(&self, agents: &[String]) -> Option<DrainEffect> {
        let is_live = |row: &&InstanceStatus| row.state != InstanceState::Unreachable;
        let drained = || self.instances.iter().filter(is_live).filter(|row| row.is_on(agents));
        let tasks = drained().count();
        let migration = match self.spec.kind {
            Kind::Service if drained().any(|row| self.can_move(row)) => Migration::Moves,
            Kind::Service | Kind::System => Migration::Stays,
            Kind::Batch | Kind::Scheduled => Migration::Waits,
        };
        (tasks > 0).then(|| DrainEffect {
            job: self.summary.name.clone(),
            tasks,
            healthy_elsewhere: self.healthy_elsewhere(agents),
            count: self.summary.count,
            migration,
            problem: self.first_problem(),
        })
    }

    /// Returns the problem of the first instance that has one.
    pub fn first_problem(&self) -> Option<String> {
        self.instances.iter().find_map(|row| row.problem.clone())
    }

    fn healthy_elsewhere(&self, agents: &[String]) -> usize {
        let rows =
            self.instances.iter().filter(|row| row.state == InstanceState::Running && !row.is_on(agents));
        BTreeSet::from_iter(rows.map(|row| row.index)).len()
    }

    /// Returns the rows of the running tasks on the agents.
    fn interrupted<'a>(&'a self, agents: &'a [String]) -> impl Iterator<Item = &'a InstanceStatus> {
        self.instances.iter().filter(|row| row.state == InstanceState::Running && row.is_on(agents))
    }

    fn is_pinned_to(&self, agents: &[String]) -> bool {
        self.interrupted(agents).any(|row| !self.can_move(row))
    }

    /// Returns what a drain of the agents with these IDs would do to this job, if that needs attention.
    pub fn interruption(&self, agents: &[String]) -> Option<Interruption> {
        if self.spec.kind != Kind::Service || self.interrupted(agents).next().is_none() {
            return None;
        }
        let Summary { name, count, .. } = &self.summary;
        let left = self.healthy_elsewhere(agents);
        let minimum = self.spec.min_healthy(self.spec.count).min(*count);
        let is_below_minimum = left < minimum as usize;
        let breaks_min_healthy = is_below_minimum && self.spec.update.min_healthy.is_some();
        let is_pinned = self.is_pinned_to(agents);
        let consequence = if breaks_min_healthy {
            format!(", but its min_healthy is {minimum}")
        } else if is_pinned {
            " until the agent of its volume is reactivated".to_owned()
        } else if is_below_minimum || left == 0 {
            "; --migrate moves its tasks first".to_owned()
        } else {
            return None;
        };
        let message = format!("job {name} would have {left} of {count} instances healthy{consequence}");
        Some(Interruption { job: name.clone(), message, breaks_min_healthy, is_pinned, is_in_doubt: false })
    }

    /// Returns a warning if `min_healthy` would depend on tasks whose agents may be disconnected.
    pub fn unverified_minimum(&self, agents: &[String]) -> Option<Interruption> {
        let is_interrupted = self.interrupted(agents).next().is_some();
        let name = &self.summary.name;
        (is_interrupted && self.spec.min_healthy(self.spec.count) > 0).then(|| Interruption {
            job: name.clone(),
            message: format!(
                "job {name} may go below its min_healthy, because the master does not tell the job server which \
                 agents are connected; see the job server's log"
            ),
            breaks_min_healthy: false,
            is_pinned: self.is_pinned_to(agents),
            is_in_doubt: true,
        })
    }
}
