//! The job file. The log stores definitions in a form of its own.

mod checks;
mod depth;
mod diff;
mod edition;
mod features;
mod file;
mod member;
mod parse;
mod port;
mod print;
mod schedule;
mod templates;
mod timing;
mod units;
mod validate;
pub(crate) mod values;
pub mod variables;
mod volume;
mod warnings;

use std::collections::BTreeMap;

pub use checks::Probe;
pub use checks::{Health, Readiness};
pub use depth::DEPTH_MAX;
pub use diff::Difference;
pub use edition::{Edition, ImageUser};
pub use file::Reference;
pub use file::{File, Mode, OnChange, Signal};
pub use member::Member;
pub use member::Program;
pub use parse::{FileError, document, line_of};
pub use port::{Network, Port, Protocol};
pub use schedule::{Missed, Overlap, Schedule};
use serde::{Deserialize, Serialize};
use units::any_case;
pub use units::{Interval, Size};
pub use validate::Problem;
pub use values::Parameter;
pub use volume::{Source, Volume};

/// The maximum size of a job file.
pub const FILE_BYTES_MAX: usize = 256 << 10;
/// The maximum number of instances, of one job and of all jobs together.
pub const INSTANCES_MAX: u32 = 100_000;

/// What the executor of a task group needs. Mesos requires some of each.
pub const EXECUTOR_RESOURCES: Requests = Requests { cpus: 0.01, mem: Size(32), disk: Size(100), gpus: 0 };

/// Returns whether a key can be left out. An earlier release would reject a key that it lacks.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The definition of a job.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Spec {
    /// Up to 63 letters, digits, `-` and `_`. It must differ from the names of other jobs in more than case.
    pub name: String,
    /// The set of defaults: 1, which is the default, or 2, under which images run as under Docker. `mesos job
    /// plan` reports what edition 2 would change.
    #[serde(skip_serializing_if = "is_default")]
    pub edition: Edition,
    /// When instances run. To change it, purge the job.
    #[serde(deserialize_with = "any_case")]
    pub kind: Kind,
    /// The number of instances.
    pub count: u32,
    /// Whether applying the file keeps the current count, as set by `mesos job scale`. `count` then applies
    /// only to a new job.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub keep_count: bool,
    /// Whether a batch job runs only on request, and not when it is applied.
    #[serde(skip_serializing_if = "is_default")]
    pub manual: bool,
    /// A shell command. Defaults to the image's command.
    pub command: Option<String>,
    /// A program and its arguments, as an alternative to `command`.
    pub args: Vec<String>,
    /// The arguments that follow the image's entrypoint, as with `docker run`. This is another alternative to
    /// `command`.
    #[serde(skip_serializing_if = "is_default")]
    pub entrypoint_args: Vec<String>,
    /// Whether `${NAME}` stands for a variable in the arguments and in `env`.
    #[serde(skip_serializing_if = "is_default")]
    pub expand: bool,
    /// A Docker or OCI image.
    pub image: Option<String>,
    /// The name of a stored secret with the credentials for the registries of the job's images. Needs edition
    /// 2.
    #[serde(skip_serializing_if = "is_default")]
    pub image_credentials: Option<String>,
    /// The user of the processes in images, in which case `user` only owns the job: `true` for the image's
    /// `USER`, or `USER[:GROUP]` with names in the image or IDs. Defaults to `true` in a job without `user`.
    /// Needs edition 2.
    #[serde(skip_serializing_if = "is_default")]
    pub image_user: Option<ImageUser>,
    /// The signal that asks the program to stop, such as `SIGQUIT`. Defaults to the image's. Needs edition 2.
    #[serde(skip_serializing_if = "is_default")]
    pub stop_signal: Option<String>,
    /// The program's directory. Defaults to the image's, or `/`. A relative path is in the sandbox, so `"."`
    /// is where `uris` are. Needs edition 2.
    #[serde(skip_serializing_if = "is_default")]
    pub working_dir: Option<String>,
    /// The Unix user that tasks run as, which overrides an image's `USER`. Defaults to the job server's
    /// `--default_user`.
    pub user: Option<String>,
    /// The role whose resources the job uses.
    pub role: String,
    /// Waiting instances with a higher number are placed first. No task is preempted. Defaults to 0.
    #[serde(skip_serializing_if = "is_default")]
    pub priority: i32,
    /// Files to fetch into the sandbox.
    pub uris: Vec<String>,
    /// The maximum run time of a batch or scheduled task.
    pub timeout: Option<Interval>,
    /// The time between the stop signal and SIGKILL.
    pub kill_grace_period: Interval,
    /// The resources of each instance.
    pub resources: Requests,
    /// How much an instance may use when it bursts above its `resources`.
    pub limits: Limits,
    /// Environment variables. A value is a string, a number or a boolean; in JSON, quote a number whose zeros
    /// matter. With `command`, a name with other characters than letters, digits and `_` gets a warning,
    /// because a shell may drop it.
    #[serde(deserialize_with = "values::texts")]
    pub env: BTreeMap<String, String>,
    /// Environment variables that each run can set. An entry is the default value, or `{ required = true }`.
    #[serde(skip_serializing_if = "is_default")]
    pub parameters: BTreeMap<String, Parameter>,
    /// Environment variables whose values are never displayed.
    pub secrets: BTreeMap<String, Secret>,
    /// The network of each instance. Defaults to `host`.
    #[serde(deserialize_with = "any_case", skip_serializing_if = "is_default")]
    pub network: Network,
    /// Ports by name. An entry is a port from the agent's range, 0 for any free one, or a table with `host`,
    /// `container` and `protocol`. The task receives the number in a variable: `PORT_HTTP` for `ports.http`.
    /// An instance keeps its port in a new task if that port is free, which it is not while the old task runs
    /// on the same agent.
    pub ports: BTreeMap<String, Port>,
    /// The volumes of each instance.
    pub volumes: Vec<Volume>,
    /// The configuration files of each instance.
    #[serde(skip_serializing_if = "is_default")]
    pub files: Vec<File>,
    /// The steps that must succeed, in order, before each task starts.
    #[serde(skip_serializing_if = "is_default")]
    pub init: Vec<Member>,
    /// The programs that run beside each task.
    #[serde(skip_serializing_if = "is_default")]
    pub sidecars: Vec<Member>,
    /// The health check. Checks connect to 127.0.0.1, and follow no redirect to another host.
    pub health: Option<Health>,
    /// A second check. While it fails, the task keeps running, but leaves discovery and does not count as
    /// healthy.
    #[serde(skip_serializing_if = "is_default")]
    pub readiness: Option<Readiness>,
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
            edition: Edition::First,
            kind: Kind::Service,
            count: 1,
            keep_count: false,
            manual: false,
            command: None,
            args: Vec::new(),
            entrypoint_args: Vec::new(),
            expand: false,
            image: None,
            image_credentials: None,
            image_user: None,
            stop_signal: None,
            working_dir: None,
            user: None,
            role: "*".to_owned(),
            priority: 0,
            uris: Vec::new(),
            timeout: None,
            kill_grace_period: Interval::seconds(10),
            resources: Requests::default(),
            limits: Limits::default(),
            env: BTreeMap::new(),
            parameters: BTreeMap::new(),
            secrets: BTreeMap::new(),
            network: Network::Host,
            ports: BTreeMap::new(),
            volumes: Vec::new(),
            files: Vec::new(),
            init: Vec::new(),
            sidecars: Vec::new(),
            health: None,
            readiness: None,
            placement: Placement::default(),
            restart: Restart::default(),
            update: Update::default(),
            schedule: None,
        }
    }
}

impl Spec {
    /// Returns the definition without the settings that do not affect a running task.
    pub fn task_settings(&self) -> Self {
        Self {
            count: 1,
            manual: false,
            priority: 0,
            restart: Restart::default(),
            update: Update::default(),
            schedule: None,
            ..self.clone()
        }
    }

    /// Returns whether a task of one definition is also a valid task of the other.
    pub fn has_same_tasks(&self, other: &Self) -> bool {
        self.task_settings() == other.task_settings()
    }

    /// Returns the volumes that are resources of one agent.
    pub fn persistent_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volumes.iter().filter(|volume| volume.is_persistent())
    }

    /// Returns the volumes that the server creates.
    pub fn local_volumes(&self) -> impl Iterator<Item = &Volume> {
        self.volumes.iter().filter(|volume| volume.is_local())
    }

    /// Returns the IDs of an instance's local volumes.
    pub fn local_volume_ids(&self, index: u32) -> impl Iterator<Item = String> {
        self.local_volumes().map(move |volume| volume.persistence_id(&self.name, index))
    }

    /// Returns the persistence IDs of an instance's volumes.
    pub fn volume_ids(&self, index: u32) -> Vec<String> {
        self.persistent_volumes().map(|volume| volume.persistence_id(&self.name, index)).collect()
    }

    /// Returns whether the instances have persistent volumes, which tie them to an agent.
    pub fn is_stateful(&self) -> bool {
        self.persistent_volumes().next().is_some()
    }

    /// Returns whether the server creates volumes for it.
    pub fn has_local_volumes(&self) -> bool {
        self.local_volumes().next().is_some()
    }

    /// Returns whether each instance is a task group, and not a single task.
    pub fn is_group(&self) -> bool {
        let has_temporary_volume = self.volumes.iter().any(|volume| volume.source == Source::Temporary);
        self.members().next().is_some() || !self.files.is_empty() || has_temporary_volume
    }

    /// Returns the init steps, and then the sidecars.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.init.iter().chain(&self.sidecars)
    }

    /// Returns the images of the task and of the other members of its group.
    pub fn images(&self) -> impl Iterator<Item = &String> {
        self.image.iter().chain(self.members().filter_map(|member| member.image.as_ref()))
    }

    /// Returns the requests of the parts of an instance that run for as long as it does.
    pub fn lasting_requests(&self) -> impl Iterator<Item = &Requests> {
        let executor = self.is_group().then_some(&EXECUTOR_RESOURCES);
        [&self.resources].into_iter().chain(self.sidecars.iter().map(|it| &it.resources)).chain(executor)
    }

    /// Returns all that an instance needs to start, by resource name.
    pub fn amounts(&self) -> [(&'static str, f64); 4] {
        let mut total = self.resources.amounts().map(|(name, _)| (name, 0.0));
        for part in self.lasting_requests().chain(self.init.iter().map(|step| &step.resources)) {
            for ((_, sum), (_, amount)) in total.iter_mut().zip(part.amounts()) {
                *sum += amount;
            }
        }
        total
    }

    /// Returns how many of `count` instances an update replaces at a time.
    pub fn parallel(&self, count: u32) -> u32 {
        self.update.parallel.unwrap_or(count.div_ceil(4))
    }

    /// Returns whether each instance of a service can run on only one agent.
    pub fn is_bound_to_agents(&self) -> bool {
        self.kind == Kind::System || self.kind == Kind::Service && self.is_stateful()
    }

    /// Returns whether an old task always ends before its successor starts.
    pub fn stops_first(&self) -> bool {
        self.is_stateful() || self.kind == Kind::System || self.update.stop_first
    }

    /// Returns how many of `count` instances an update keeps healthy.
    pub fn min_healthy(&self, count: u32) -> u32 {
        let stops_first = self.stops_first();
        let has_fixed_port = self.ports.values().any(|port| port.host != 0);
        let may_need_old_place = stops_first || has_fixed_port || self.placement.max_per_agent.is_some();
        let least = if may_need_old_place { 0 } else { 1 };
        let most = if stops_first { count.saturating_sub(1) } else { count };
        let default = count.saturating_sub(self.parallel(count)).max(least);
        self.update.min_healthy.unwrap_or(default).min(most)
    }

    /// Returns what a client must be authorized for.
    pub fn access(&self) -> Access {
        Access {
            user: self.user.clone().unwrap_or_default(),
            image_user: self.oci_user().to_authorize(),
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
    /// Another user that they need, for a user of their images.
    pub image_user: Option<String>,
    /// The role whose resources they use.
    pub role: String,
    /// Whether the job has local volumes.
    pub creates_volumes: bool,
}

/// The kind of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// Runs until it is stopped.
    Service,
    /// Runs once.
    Batch,
    /// Runs at the times of its schedule.
    Scheduled,
    /// Runs on every matching agent until it is stopped.
    System,
}

impl Kind {
    /// Returns whether its tasks are kept running, and replaced by rolling updates.
    pub fn is_service(self) -> bool {
        matches!(self, Self::Service | Self::System)
    }
}

/// The `resources` table.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Requests {
    /// CPU cores.
    #[serde(deserialize_with = "units::cpus")]
    pub cpus: f64,
    /// Memory.
    pub mem: Size,
    /// Space for the sandbox, its output and changes to the image. A task that exceeds it is stopped; `0MB`
    /// declares no size.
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table")]
pub struct Limits {
    /// CPU cores.
    #[serde(default, deserialize_with = "units::optional_cpus")]
    pub cpus: Option<f64>,
    /// Memory.
    pub mem: Option<Size>,
}

/// An entry of the `secrets` table.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields, expecting = "a table with 'value' or 'reference'")]
pub struct Secret {
    /// The secret itself.
    pub value: Option<String>,
    /// Instead of `value`: the name of a stored secret, or a name for the agent's secret resolver.
    pub reference: Option<String>,
    /// For a secret resolver: a key within the reference.
    pub key: Option<String>,
}

/// The `placement` table.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Placement {
    /// The values that an agent's attributes must have, written as strings. A name is that of a text or
    /// scalar attribute, or `hostname`, `zone` or `region`.
    pub attributes: BTreeMap<String, String>,
    /// The attribute over which to spread the tasks; they are always spread over agents. With `zone`, a new
    /// task goes to the zone that has the fewest tasks of this job, and agents without a zone are not used.
    /// An even spread is not guaranteed: the server waits at most 2s for an offer from a better agent.
    pub spread: Option<String>,
    /// A hard limit of tasks on one agent.
    pub max_per_agent: Option<u32>,
}

/// The `restart` table.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Restart {
    /// The number of consecutive restarts of an instance. Unlimited by default for a service, and otherwise
    /// 0.
    pub retries: Option<u32>,
    /// The wait before a restart. It doubles with each failure, up to `max_delay`, and is reset when a
    /// service's task has been healthy for a minute.
    pub delay: Interval,
    /// The longest delay.
    pub max_delay: Interval,
    /// How long to wait for a task on an unreachable agent before it is replaced. Defaults to 0s.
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
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(default, deny_unknown_fields, expecting = "a table")]
pub struct Update {
    /// The number of instances that are replaced at a time. Defaults to a quarter of `count`, rounded up.
    pub parallel: Option<u32>,
    /// An update never takes the job below this many healthy instances. Defaults to `count` minus `parallel`.
    pub min_healthy: Option<u32>,
    /// How long a new task must be healthy before it replaces the old one.
    pub healthy_for: Interval,
    /// The time between a task's removal from discovery and its stop signal. Make it longer than your clients
    /// cache endpoints.
    pub drain_delay: Interval,
    /// The rollout fails after this many failed tasks.
    pub max_failures: u32,
    /// The rollout fails if no further instance becomes healthy for this long.
    pub timeout: Interval,
    /// Whether a failed rollout restores the last version that succeeded. If `false`, the rollout stops, and
    /// the old tasks that it has not replaced keep running.
    pub auto_rollback: bool,
    /// The number of instances that try a new version before the others get it. Defaults to 0.
    #[serde(skip_serializing_if = "is_default")]
    pub canaries: u32,
    /// How the canaries are promoted. Defaults to `manual`.
    #[serde(deserialize_with = "any_case", skip_serializing_if = "is_default")]
    pub promote: Promotion,
    /// Whether an instance's old task always ends before its new one starts, also when it moves to another
    /// agent. It applies if either version has it, so it also holds in a rollback. A task on a disconnected
    /// or deactivated agent is not updated until that agent is active again, or you migrate the task. A task
    /// on an unreachable agent may still run, so set a long `restart.unreachable_delay` too.
    #[serde(skip_serializing_if = "is_default")]
    pub stop_first: bool,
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
            canaries: 0,
            promote: Promotion::Manual,
            stop_first: false,
        }
    }
}

/// What lets a rollout continue after its canaries.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "lowercase")]
pub enum Promotion {
    /// An operator runs `mesos job promote`.
    #[default]
    Manual,
    /// The rollout continues once the canaries have been healthy for long enough.
    Auto,
}
