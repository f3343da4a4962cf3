//! The job file. The log stores definitions in a form of its own; see `stored`.

mod diff;
mod parse;
mod schedule;
mod units;
mod validate;
mod volume;
mod warnings;

use std::collections::BTreeMap;

pub use diff::Difference;
pub use parse::FileError;
pub use schedule::{Missed, Overlap, Schedule};
use serde::{Deserialize, Serialize};
use units::any_case;
pub use units::{Interval, Size};
pub use volume::{Source, Volume};

/// The maximum size of a job file.
pub const FILE_BYTES_MAX: usize = 256 << 10;
/// The maximum number of instances, of one job and of all jobs together.
pub const INSTANCES_MAX: u32 = 100_000;

/// The definition of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Spec {
    /// The unique name.
    pub name: String,
    /// When instances run.
    #[serde(deserialize_with = "any_case")]
    pub kind: Kind,
    /// The number of instances.
    pub count: u32,
    /// Whether applying the file keeps the count of an existing job.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub keep_count: bool,
    /// A shell command.
    pub command: Option<String>,
    /// A program and its arguments, as an alternative to `command`.
    pub args: Vec<String>,
    /// A container image.
    pub image: Option<String>,
    /// The user that tasks run as. Defaults to the framework's.
    pub user: Option<String>,
    /// The role whose resources the job uses.
    pub role: String,
    /// Files to fetch into the sandbox.
    pub uris: Vec<String>,
    /// The maximum run time of a task that is not a service.
    pub timeout: Option<Interval>,
    /// The time between SIGTERM and SIGKILL.
    pub kill_grace_period: Interval,
    /// The resources of each instance.
    pub resources: Requests,
    /// How much an instance may use in a burst.
    pub limits: Limits,
    /// Environment variables.
    pub env: BTreeMap<String, String>,
    /// Environment variables whose values are never displayed.
    pub secrets: BTreeMap<String, Secret>,
    /// Ports by name. 0 selects any free port.
    pub ports: BTreeMap<String, u16>,
    /// The volumes of each instance.
    pub volumes: Vec<Volume>,
    /// The health check.
    pub health: Option<Health>,
    /// The selection of agents.
    pub placement: Placement,
    /// The response to a failed task.
    pub restart: Restart,
    /// How a service moves to a new version.
    pub update: Update,
    /// When a scheduled job runs.
    pub schedule: Option<Schedule>,
}

impl Default for Spec {
    fn default() -> Self {
        Self {
            name: String::new(),
            kind: Kind::Service,
            count: 1,
            keep_count: false,
            command: None,
            args: Vec::new(),
            image: None,
            user: None,
            role: "*".to_owned(),
            uris: Vec::new(),
            timeout: None,
            kill_grace_period: Interval::seconds(10),
            resources: Requests::default(),
            limits: Limits::default(),
            env: BTreeMap::new(),
            secrets: BTreeMap::new(),
            ports: BTreeMap::new(),
            volumes: Vec::new(),
            health: None,
            placement: Placement::default(),
            restart: Restart::default(),
            update: Update::default(),
            schedule: None,
        }
    }
}

impl Spec {
    /// Returns the definition without the settings that do not affect a running task.
    pub(crate) fn task_settings(&self) -> Self {
        Self {
            count: 1,
            restart: Restart::default(),
            update: Update::default(),
            schedule: None,
            ..self.clone()
        }
    }

    /// Returns whether a task of one definition is also a valid task of the other.
    pub(crate) fn has_same_tasks(&self, other: &Self) -> bool {
        self.task_settings() == other.task_settings()
    }

    /// Returns the volumes that are resources of one agent.
    pub(crate) fn persistent_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volumes.iter().filter(|volume| volume.is_persistent())
    }

    /// Returns the volumes that the server creates.
    pub(crate) fn local_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volumes.iter().filter(|volume| volume.is_local())
    }

    /// Returns the persistence IDs of an instance's volumes.
    pub(crate) fn volume_ids(&self, index: u32) -> Vec<String> {
        self.persistent_volumes().map(|volume| volume.persistence_id(&self.name, index)).collect()
    }

    /// Returns whether the instances have persistent volumes, which tie them to an agent.
    pub fn is_stateful(&self) -> bool {
        self.persistent_volumes().next().is_some()
    }

    pub(crate) fn has_local_volumes(&self) -> bool {
        self.local_volumes().next().is_some()
    }

    /// Returns the number of instances that an update replaces at a time.
    pub(crate) fn parallel(&self) -> u32 {
        self.update.parallel.unwrap_or(self.count.div_ceil(4))
    }

    /// Returns the number of healthy instances below which an update stops no task.
    pub fn min_healthy(&self) -> u32 {
        let has_fixed_port = self.ports.values().any(|port| *port != 0);
        let may_need_old_place =
            self.is_stateful() || has_fixed_port || self.placement.max_per_agent.is_some();
        let least = if may_need_old_place { 0 } else { 1 };
        let most = if self.is_stateful() { self.count.saturating_sub(1) } else { self.count };
        let default = self.count.saturating_sub(self.parallel()).max(least);
        self.update.min_healthy.unwrap_or(default).min(most)
    }

    /// Returns what a client must be authorized for.
    pub fn access(&self) -> Access {
        Access {
            user: self.user.clone().unwrap_or_default(),
            role: self.role.clone(),
            creates_volumes: self.has_local_volumes(),
        }
    }
}

/// The parts of a definition on which its authorization depends.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Access {
    /// The user that tasks run as.
    pub user: String,
    /// The role whose resources they use.
    pub role: String,
    /// Whether the job has local volumes.
    pub creates_volumes: bool,
}

/// The kind of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// Runs until it is stopped.
    Service,
    /// Runs once.
    Batch,
    /// Runs at the times of its schedule.
    Scheduled,
}

/// The `resources` table.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Requests {
    /// CPU cores.
    pub cpus: f64,
    /// Memory.
    pub mem: Size,
    /// Space for the sandbox.
    pub disk: Size,
    /// GPUs.
    pub gpus: u16,
}

impl Default for Requests {
    fn default() -> Self {
        Self { cpus: 0.1, mem: Size(128), disk: Size(0), gpus: 0 }
    }
}

impl Requests {
    /// Returns the amounts by resource name.
    pub fn amounts(&self) -> [(&'static str, f64); 4] {
        [
            ("cpus", self.cpus),
            ("mem", self.mem.0.into()),
            ("disk", self.disk.0.into()),
            ("gpus", self.gpus.into()),
        ]
    }
}

/// The `limits` table.
#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Limits {
    /// CPU cores.
    pub cpus: Option<f64>,
    /// Memory.
    pub mem: Option<Size>,
}

/// An entry of the `secrets` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table with 'value' or 'reference'")]
pub struct Secret {
    /// The secret itself.
    pub value: Option<String>,
    /// A name for the agent's secret resolver.
    pub reference: Option<String>,
    /// A key within the reference.
    pub key: Option<String>,
}

/// The `health` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Health {
    /// The name of a port to connect to.
    pub port: Option<String>,
    /// An HTTP path to request on that port.
    pub path: Option<String>,
    /// A shell command, as an alternative to `port`.
    pub command: Option<String>,
    /// The time between checks.
    pub interval: Interval,
    /// The timeout of a check.
    pub timeout: Interval,
    /// How long failures are ignored after the start.
    pub grace_period: Interval,
    /// The number of consecutive failures after which the task is killed.
    pub failures: u32,
}

impl Default for Health {
    fn default() -> Self {
        Self {
            port: None,
            path: None,
            command: None,
            interval: Interval::seconds(2),
            timeout: Interval::seconds(5),
            grace_period: Interval::seconds(30),
            failures: 3,
        }
    }
}

/// The `placement` table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Placement {
    /// The attributes that an agent must have.
    pub attributes: BTreeMap<String, String>,
    /// An attribute over whose values the instances are spread. They are always spread over agents.
    pub spread: Option<String>,
    /// The maximum number of tasks on one agent.
    pub max_per_agent: Option<u32>,
}

/// The `restart` table.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Restart {
    /// The number of consecutive restarts. Unlimited by default for a service, and otherwise 0.
    pub retries: Option<u32>,
    /// The first delay, which doubles with each failure.
    pub delay: Interval,
    /// The longest delay.
    pub max_delay: Interval,
    /// How long to wait for a task on an unreachable agent before it is replaced.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unreachable_delay: Option<Interval>,
}

impl Default for Restart {
    fn default() -> Self {
        Self {
            retries: None,
            delay: Interval::seconds(1),
            max_delay: Interval::seconds(60),
            unreachable_delay: None,
        }
    }
}

/// The `update` table.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Update {
    /// The number of instances that are replaced at a time.
    pub parallel: Option<u32>,
    /// The number of healthy instances below which no task is stopped.
    pub min_healthy: Option<u32>,
    /// How long a new task must be healthy before it replaces the old one.
    pub healthy_for: Interval,
    /// The time between a task's removal from discovery and SIGTERM.
    pub drain_delay: Interval,
    /// The number of failed tasks at which the rollout fails.
    pub max_failures: u32,
    /// The time without progress after which the rollout fails.
    pub timeout: Interval,
    /// Whether a failed rollout restores the last stable version.
    pub auto_rollback: bool,
}

impl Default for Update {
    fn default() -> Self {
        Self {
            parallel: None,
            min_healthy: None,
            healthy_for: Interval::seconds(3),
            drain_delay: Interval::seconds(5),
            max_failures: 3,
            timeout: Interval::seconds(300),
            auto_rollback: true,
        }
    }
}
