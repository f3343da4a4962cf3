//! An instance of a job, and its tasks.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use mesos_api::v1::TaskStatus;
use serde::{Deserialize, Serialize};
use stout::Time;

use crate::scheduler::Step;

/// Identifies an instance within its job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Key {
    pub(crate) run: u64,
    pub(crate) index: u32,
}

impl Key {
    /// Returns the key of a service's instance. For every kind of job, that instance holds the [`Pin`].
    pub(crate) fn permanent(index: u32) -> Self {
        Self { run: 0, index }
    }

    pub(crate) fn task_id(self, job: &str, serial: u64) -> String {
        match self {
            Self { run: 0, index } => format!("{job}.{index}.{serial}"),
            Self { run, index } => format!("{job}.{index}.{serial}.run-{run}"),
        }
    }

    /// Returns the job and the instance that a status is about.
    pub(crate) fn of(status: &TaskStatus) -> Option<(&str, Self)> {
        let mut parts = status.task_id.value.split('.');
        let (job, index) = (parts.next()?, parts.next()?.parse().ok()?);
        let run = parts.nth(1).map_or(Some(0), |run| run.strip_prefix("run-")?.parse().ok())?;
        Some((job, Self { run, index }))
    }
}

/// Timers are not stored, because the next leader has another clock.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Instance {
    /// The tasks that have not terminated, oldest first. There are several during an update.
    pub(crate) tasks: Vec<Task>,
    /// The number of consecutive failures.
    pub(crate) failures: u32,
    pub(crate) last_exit: Option<Exit>,
    pub(crate) outcome: Option<Outcome>,
    pub(crate) pin: Option<Pin>,
    /// The hostnames of the agents whose volumes this instance has released. Their data is stale.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) released: BTreeSet<String>,
    #[serde(skip)]
    pub(crate) retry_at: Option<Time>,
    /// When it started to wait for an offer.
    #[serde(skip)]
    pub(crate) pending_since: Option<Time>,
    /// Whether it differs from the log.
    #[serde(skip)]
    pub(crate) is_changed: bool,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Exit {
    pub(crate) task: String,
    pub(crate) message: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Outcome {
    Succeeded,
    Failed,
}

/// The agent that has an instance's local volumes.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Pin {
    pub(crate) agent: String,
    pub(crate) hostname: String,
    /// The volumes that a task has used, which must not be created again.
    pub(crate) used: BTreeSet<String>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct Task {
    pub(crate) id: String,
    pub(crate) agent: String,
    pub(crate) hostname: String,
    /// The agent's IP address.
    pub(crate) address: String,
    /// The agent's value of the attribute in `placement.spread`.
    pub(crate) group: String,
    pub(crate) ports: BTreeMap<String, u16>,
    pub(crate) volumes: Vec<String>,
    pub(crate) revision: u64,
    pub(crate) has_health_check: bool,
    /// Whether it must move because of its agent's maintenance.
    pub(crate) is_evicted: bool,
    pub(crate) phase: Phase,
    /// When it entered the phase, or when this leader took over.
    #[serde(skip)]
    pub(crate) since: Time,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Phase {
    Staging,
    Starting,
    Healthy,
    Unhealthy,
    /// Removed from discovery, but still serving its clients.
    Draining,
    Killing,
}

impl Task {
    pub(crate) fn is_healthy(&self) -> bool {
        self.phase == Phase::Healthy
    }

    pub(crate) fn is_stopping(&self) -> bool {
        matches!(self.phase, Phase::Draining | Phase::Killing)
    }

    pub(crate) fn is_current(&self, revision: u64) -> bool {
        self.revision == revision && !self.is_evicted && !self.is_stopping()
    }
}

impl Instance {
    pub(crate) fn is_healthy(&self) -> bool {
        self.tasks.iter().any(Task::is_healthy)
    }

    /// Starts to stop the selected tasks, and kills those that have drained.
    pub(crate) fn stop(&mut self, selected: impl Fn(&Task) -> bool, drain_delay: Duration, step: &mut Step) {
        for task in &mut self.tasks {
            let before = task.phase;
            if !task.is_stopping() && selected(task) {
                let has_clients = task.is_healthy() && !task.ports.is_empty();
                (task.phase, task.since) =
                    (if has_clients { Phase::Draining } else { Phase::Killing }, step.now);
            }
            if task.phase == Phase::Draining && step.has_reached(task.since + drain_delay) {
                task.phase = Phase::Killing;
            }
            if task.phase == Phase::Killing && before != Phase::Killing {
                step.kill(task.id.as_str().into(), Some(task.agent.as_str().into()));
            }
            self.is_changed |= task.phase != before;
        }
    }

    /// Makes the instance wait for an offer if it needs a task and its restart policy allows one.
    pub(crate) fn request_task(&mut self, is_needed: bool, step: &mut Step) {
        self.retry_at.take_if(|at| step.has_reached(*at));
        let is_pending = is_needed && self.outcome.is_none() && self.retry_at.is_none();
        self.pending_since = is_pending.then(|| self.pending_since.unwrap_or(step.now));
    }

    pub(crate) fn forget_failures(&mut self) {
        self.is_changed |= self.failures > 0;
        (self.failures, self.outcome, self.retry_at) = (0, None, None);
    }
}
