//! The responses of the HTTP API.

mod render;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::job::{Rollout, Run};
use crate::spec::{Difference, Kind, Spec};

/// A job in a list.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    /// Its name.
    pub name: String,
    /// Its kind.
    pub kind: Kind,
    /// `deploying`, `running`, `degraded`, `rolling_back`, `scheduled`, `succeeded`, `failed`, `stopping` or `stopped`.
    pub state: String,
    /// The current version.
    pub version: u64,
    /// The number of instances that should run.
    pub count: u32,
    /// The number of instances with a healthy task.
    pub healthy: usize,
    /// The number of instances that are healthy in the current version, or that succeeded in the latest run.
    pub done: usize,
    /// The progress of the latest change.
    pub rollout: Rollout,
    /// The time of the next run, in seconds since the epoch.
    pub next_run: Option<i64>,
}

/// The details of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Status {
    /// The overview.
    pub summary: Summary,
    /// The current definition, with secrets masked.
    pub spec: Spec,
    /// The versions that can be restored.
    pub versions: Vec<u64>,
    /// The framework of the tasks.
    pub framework_id: Option<String>,
    /// Why the server cannot follow the tasks, in which case their states may be outdated.
    pub warning: Option<String>,
    /// The recent runs, oldest first.
    pub runs: Vec<Run>,
    /// One row for each task, and for each instance that waits for one or has ended.
    pub instances: Vec<InstanceStatus>,
}

/// A row of [`Status::instances`].
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct InstanceStatus {
    /// The instance's index.
    pub index: u32,
    /// The run, or 0 for a service.
    pub run: u64,
    /// `pending`, `backoff`, `staging`, `starting`, `running`, `unhealthy`, `draining`, `stopping`, `stopped`,
    /// `succeeded` or `failed`.
    pub state: String,
    /// Why it is not running.
    pub reason: Option<String>,
    /// The version that it runs or will run.
    pub version: u64,
    /// The number of consecutive failures.
    pub failures: u32,
    /// The task, unless the row is for an instance without one.
    pub task_id: Option<String>,
    /// The instance's last terminated task.
    pub previous_task_id: Option<String>,
    /// The task's agent.
    pub agent_id: Option<String>,
    /// That agent's hostname.
    pub hostname: Option<String>,
    /// The task's ports.
    pub ports: BTreeMap<String, u16>,
}

/// A port of a healthy task.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Endpoint {
    /// The job.
    pub job: String,
    /// The instance's index.
    pub instance: u32,
    /// The port's name.
    pub port: String,
    /// `IP:PORT`.
    pub address: String,
    /// The agent's hostname.
    pub hostname: String,
    /// The task.
    pub task_id: String,
}

/// The effect of applying a definition.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    /// The current version, if the job exists.
    pub version: Option<u64>,
    /// The changed fields, or those of a new job that are not defaults.
    pub differences: Vec<Difference>,
    /// The number of instances to add.
    pub start: u32,
    /// The number of instances whose tasks are replaced.
    pub replace: u32,
    /// The number of instances to remove.
    pub stop: u32,
}

/// Formats seconds since the epoch in the time zone of a job's schedule.
pub fn format_time(seconds: i64, spec: &Spec) -> String {
    let zone = spec.schedule.as_ref().and_then(|it| it.time_zone.as_deref()).map_or("UTC", str::trim);
    let zoned = jiff::Timestamp::from_second(seconds).and_then(|time| time.in_tz(zone));
    zoned.map_or_else(|_| seconds.to_string(), |it| format!("{} {} {zone}", it.date(), it.time()))
}
