//! Configuration of the Docker containerizer.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use mesos_api::internal::container_dns_info::DockerInfo;
use mesos_images::Credentials;
use mesos_linux_containerizer::Helper;

use crate::engine::Engine;

/// Settings that apply to all Docker containers on an agent.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(Default))]
pub struct Options {
    /// `--docker_socket`: path of the engine's socket.
    pub socket: PathBuf,
    /// `--docker_timeout`: timeout for engine requests.
    pub timeout: Duration,
    /// `--docker_pull_timeout`: how long a pull may make no progress.
    pub pull_timeout: Duration,
    /// `--docker_stop_timeout`: grace period before a container that is being destroyed is killed.
    pub stop_timeout: Duration,
    /// `--default_container_dns`: DNS settings for containers without DNS parameters.
    pub default_dns: Vec<DockerInfo>,
    /// `--docker_remove_delay`: how long to keep a container after it exits.
    pub remove_delay: Duration,
    /// `--docker_kill_orphans`: whether to kill containers of a previous agent that were not recovered.
    pub kill_orphans: bool,
    /// `--docker_config`: the agent's registry credentials.
    pub credentials: Credentials,
    /// `--work_dir`: distinguishes this agent's containers from those of other agents on the same engine.
    pub work_dir: PathBuf,
    /// `--sandbox_directory`: path of the sandbox inside a container.
    pub sandbox_directory: PathBuf,
    /// `--cgroups_enable_cfs`: whether `cpus` is a hard limit in addition to a share.
    pub enable_cfs: bool,
    /// `--cgroups_limit_swap`: whether the memory limit includes swap.
    pub limit_swap: bool,
    /// `--executor_environment_variables`: variables for executors, which tasks do not receive.
    pub executor_environment: Option<BTreeMap<String, String>>,
    /// Variables that executors inherit from the agent if that flag is unset. They describe the host, so
    /// containers do not receive them.
    pub inherited_environment: BTreeMap<String, String>,
    /// Whether the containerizer assigns GPUs to proxy processes.
    pub isolates_gpus: bool,
    /// Whether to reject non-Docker containers.
    pub docker_only: bool,
    /// The program that calls [`executor_main`](crate::executor_main).
    pub executor: Helper,
}

impl Options {
    pub(crate) fn engine(&self) -> Engine {
        Engine::new(self.socket.clone(), self.timeout)
    }
}
