//! What killing the tasks on some agents would do to the services.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use stout::Time;

use super::{InstanceState, InstanceStatus, Status, Summary};
use crate::admission::Permission;
use crate::scheduler::Scheduler;
use crate::spec::Kind;

/// The effect of a drain on the jobs that the caller may view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct DrainVerdict {
    /// The services that it would interrupt.
    pub interruptions: Vec<Interruption>,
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
}

impl Status {
    /// Returns what a drain of the agents with these IDs would do to this job, if that needs attention.
    pub fn interruption(&self, agents: &[String]) -> Option<Interruption> {
        let is_drained = |row: &InstanceStatus| row.agent_id.as_ref().is_some_and(|id| agents.contains(id));
        let healthy = || self.instances.iter().filter(|row| row.state == InstanceState::Running);
        if self.spec.kind != Kind::Service || !healthy().any(is_drained) {
            return None;
        }
        let Summary { name, count, .. } = &self.summary;
        let left = BTreeSet::from_iter(healthy().filter(|row| !is_drained(row)).map(|row| row.index)).len();
        let minimum = self.spec.min_healthy(self.spec.count).min(*count);
        let is_below_minimum = left < minimum as usize;
        let breaks_min_healthy = is_below_minimum && self.spec.update.min_healthy.is_some();
        let is_pinned = self.spec.is_stateful();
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
        Some(Interruption { job: name.clone(), message, breaks_min_healthy, is_pinned })
    }
}

impl Scheduler {
    /// Returns what killing the tasks on the agents with these IDs would do.
    pub fn drain_verdict(&self, agents: &[String], visible: Permission<'_>, now: Time) -> DrainVerdict {
        let drained: BTreeSet<_> = agents.iter().collect();
        let affected =
            self.state.live_jobs().filter(|job| job.tasks().any(|task| drained.contains(&task.agent)));
        let statuses = affected.filter_map(|job| self.status(&job.spec().name, visible, now).ok());
        DrainVerdict { interruptions: statuses.filter_map(|status| status.interruption(agents)).collect() }
    }
}
