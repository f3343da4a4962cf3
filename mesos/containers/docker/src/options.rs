//! What an operator says about Docker containers.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::time::Duration;

use mesos_containerizer::Helper;
use mesos_images::Credentials;

use crate::engine::Engine;

/// What holds for all Docker containers of an agent.
#[derive(Debug, Clone)]
#[cfg_attr(test, derive(Default))]
pub struct Options {
    /// `--docker_socket`: where the engine listens.
    pub socket: PathBuf,
    /// `--docker_timeout`: how long the engine may take to answer.
    pub timeout: Duration,
    /// `--docker_pull_timeout`: how long it may take to pull an image.
    pub pull_timeout: Duration,
    /// `--docker_stop_timeout`: how long a container that is destroyed may take to end by itself.
    pub stop_timeout: Duration,
    /// `--docker_remove_delay`: how long the engine keeps a container that has ended.
    pub remove_delay: Duration,
    /// `--docker_kill_orphans`: whether containers of an earlier agent are ended that nobody wants back.
    pub kill_orphans: bool,
    /// `--docker_config`: who the agent is to registries.
    pub credentials: Credentials,
    /// `--work_dir`: tells the containers of this agent from those of others on the same engine.
    pub work_dir: PathBuf,
    /// `--sandbox_directory`: where a container sees its sandbox.
    pub sandbox_directory: PathBuf,
    /// `--cgroups_enable_cfs`: whether cpus are a limit, and not only a share.
    pub enable_cfs: bool,
    /// `--cgroups_limit_swap`: whether the limit of memory counts swap as well.
    pub limit_swap: bool,
    /// `--executor_environment_variables`, which are not for tasks.
    pub executor_environment: Option<BTreeMap<String, String>>,
    /// What executors inherit from the agent otherwise. It describes the machine, and stays out of containers.
    pub inherited_environment: BTreeMap<String, String>,
    /// Whether containers of other types are refused.
    pub docker_only: bool,
    /// The program that ends up in [`executor_main`](crate::executor_main).
    pub executor: Helper,
}

impl Options {
    pub(crate) fn engine(&self) -> Engine {
        Engine { socket: self.socket.clone(), timeout: self.timeout }
    }
}
