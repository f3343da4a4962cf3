use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1;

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
    /// `--executor_reregistration_timeout`.
    pub reregistration_timeout: Duration,
    /// How long an executor's request may wait for authentication. It extends `reregistration_timeout`.
    pub authentication_delay_max: Duration,
    /// `--executor_reregistration_retry_interval`.
    pub reregistration_retry_interval: Option<Duration>,
    /// `--executor_shutdown_grace_period`.
    pub shutdown_grace_period: Duration,
    /// `--recovery_timeout`.
    pub recovery_timeout: Duration,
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

    /// Creates options with the Mesos defaults, for an agent at `endpoint` that uses `work_dir`.
    pub fn new(work_dir: impl Into<PathBuf>, endpoint: &str) -> Self {
        Options {
            work_dir: work_dir.into(),
            launcher_dir: PathBuf::new(),
            command_executor: Program::default(),
            default_executor: Program::default(),
            pid: format!("slave(1)@{endpoint}"),
            endpoint: endpoint.to_owned(),
            registration_timeout: Duration::from_secs(60),
            reregistration_timeout: Duration::from_secs(2),
            authentication_delay_max: Duration::ZERO,
            reregistration_retry_interval: None,
            shutdown_grace_period: Duration::from_secs(5),
            recovery_timeout: Duration::from_secs(15 * 60),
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
