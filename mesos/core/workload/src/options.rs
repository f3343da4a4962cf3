use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1;
use mesos_resources::Resources;

/// The default of `--recovery_timeout`, ten years. Executors add it to the current time in 64-bit nanoseconds.
pub const RECOVERY_TIMEOUT: Duration = Duration::from_hours(520 * 7 * 24);

/// How long a restarted agent waits for its executors if `--executor_reregistration_timeout` is unset.
pub const REREGISTRATION_WAIT: Duration = Duration::from_secs(2);

/// What happens to the executors that have not reregistered when the agent finishes its recovery.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LateExecutors {
    /// They keep running, and can reregister at any time.
    Keep,
    /// They are killed, because `--executor_reregistration_timeout` is set.
    Kill,
}

/// An executable and its leading arguments.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Program {
    /// The path of the executable.
    pub path: PathBuf,
    /// The arguments, excluding the program name.
    pub arguments: Vec<String>,
}

/// Settings that apply to all executors of an agent.
#[derive(Debug, Clone, PartialEq)]
pub struct Options {
    /// `--work_dir`.
    pub work_dir: PathBuf,
    /// `--launcher_dir`.
    pub launcher_dir: PathBuf,
    /// The executor for command tasks.
    pub command_executor: Program,
    /// The executor for task groups.
    pub default_executor: Program,
    /// The agent's PID, such as `slave(1)@10.0.0.1:5051`.
    pub pid: String,
    /// The agent's HTTP address, such as `10.0.0.1:5051`.
    pub endpoint: String,
    /// `--executor_registration_timeout`.
    pub registration_timeout: Duration,
    /// `--docker_pull_timeout`. It extends `registration_timeout` for a custom executor in a Docker container,
    /// whose image the engine pulls after the launch.
    pub docker_pull_timeout: Duration,
    /// `--docker_stop_timeout`, which extends the default grace period of a task in a Docker container.
    pub docker_stop_timeout: Duration,
    /// How long recovery waits for executors to reregister.
    pub reregistration_timeout: Duration,
    /// What happens to executors that take longer.
    pub late_executors: LateExecutors,
    /// How long an executor's request may wait for authentication. It extends the waits that end with its death.
    pub authentication_delay_max: Duration,
    /// `--executor_reregistration_retry_interval`.
    pub reregistration_retry_interval: Option<Duration>,
    /// `--executor_shutdown_grace_period`.
    pub shutdown_grace_period: Duration,
    /// `--recovery_timeout`.
    pub recovery_timeout: Duration,
    /// The amounts among the agent's resources that were detected on the host.
    pub detected_resources: Resources,
    /// `--executor_environment_variables`.
    pub environment: Option<BTreeMap<String, String>>,
    /// The environment that executors inherit if `--executor_environment_variables` is unset.
    pub inherited_environment: BTreeMap<String, String>,
    /// `--http_command_executor`.
    pub http_command_executor: bool,
    /// `--switch_user`.
    pub switch_user: bool,
    /// `--sandbox_directory`.
    pub sandbox_directory: String,
    /// `--default_container_info`.
    pub default_container_info: Option<v1::ContainerInfo>,
    /// `--max_completed_executors_per_framework`.
    pub completed_executors_max: usize,
    /// The maximum number of completed frameworks to keep.
    pub completed_frameworks_max: usize,
    /// `--recover=cleanup`: shut down the recovered executors, and then exit.
    pub cleanup: bool,
    /// Whether the agent has the `RESOURCE_PROVIDER` capability, in which case the master sends it operations
    /// to apply.
    pub resource_providers: bool,
}

impl Options {
    /// Returns the IP address of the endpoint.
    pub(crate) fn ip(&self) -> &str {
        self.endpoint.rsplit_once(':').map_or(&*self.endpoint, |(ip, _port)| ip).trim_matches(['[', ']'])
    }

    /// Creates options with the default settings, for an agent at `endpoint` that uses `work_dir`.
    pub fn new(work_dir: impl Into<PathBuf>, endpoint: &str) -> Self {
        Options {
            work_dir: work_dir.into(),
            launcher_dir: PathBuf::new(),
            command_executor: Program::default(),
            default_executor: Program::default(),
            pid: format!("slave(1)@{endpoint}"),
            endpoint: endpoint.to_owned(),
            registration_timeout: Duration::from_secs(60),
            docker_pull_timeout: Duration::from_mins(30),
            docker_stop_timeout: Duration::ZERO,
            reregistration_timeout: REREGISTRATION_WAIT,
            late_executors: LateExecutors::Keep,
            authentication_delay_max: Duration::ZERO,
            reregistration_retry_interval: None,
            shutdown_grace_period: Duration::from_secs(5),
            recovery_timeout: RECOVERY_TIMEOUT,
            detected_resources: Resources::new(),
            environment: None,
            inherited_environment: BTreeMap::new(),
            http_command_executor: false,
            switch_user: true,
            sandbox_directory: "/mnt/mesos/sandbox".to_owned(),
            default_container_info: None,
            completed_executors_max: 150,
            completed_frameworks_max: 50,
            cleanup: false,
            resource_providers: false,
        }
    }
}
