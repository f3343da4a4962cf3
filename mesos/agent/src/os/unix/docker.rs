//! Setup of the Docker containerizer.

use std::sync::Arc;

use libprocess::Node;
use mesos_linux_containerizer::{Containerizer, Helper};
use stout::error::chain;

use crate::error::{StartError, invalid};
use crate::flags::AgentFlags;

/// Composes the Docker containerizer with `mesos` if `--containerizers` includes it.
pub(crate) async fn compose(
    node: &Node,
    flags: &AgentFlags,
    workload: &mesos_workload::Options,
    executor: Option<Helper>,
    mesos: Arc<dyn Containerizer>,
) -> Result<Arc<dyn Containerizer>, StartError> {
    let uses = |name| flags.containerizers.split(',').any(|named| named == name);
    if !uses("docker") {
        return Ok(mesos);
    }
    let installed =
        || Helper { program: flags.launcher_dir.join("mesos-docker-executor"), arguments: Vec::new() };
    let unusable =
        |reason: String| invalid("docker_socket")(format!("{}: {reason}", flags.docker_socket.display()));
    let options = mesos_docker::Options {
        // The path must be absolute because executors have other working directories.
        socket: std::path::absolute(&flags.docker_socket).map_err(|error| unusable(error.to_string()))?,
        timeout: flags.docker_timeout,
        pull_timeout: flags.docker_pull_timeout,
        stop_timeout: flags.docker_stop_timeout,
        default_dns: crate::flags::dns::parse(&flags.default_container_dns)
            .map_err(invalid("default_container_dns"))?
            .docker,
        remove_delay: flags.docker_remove_delay,
        kill_orphans: flags.docker_kill_orphans,
        credentials: flags.docker_config.clone(),
        work_dir: workload.work_dir.clone(),
        sandbox_directory: flags.sandbox_directory.clone().into(),
        enable_cfs: flags.cgroups_enable_cfs,
        limit_swap: flags.cgroups_limit_swap == Some(true),
        executor_environment: workload.environment.clone(),
        inherited_environment: workload.inherited_environment.clone(),
        isolates_gpus: super::gpus::are_isolated(flags),
        docker_only: !uses("mesos"),
        executor: executor.unwrap_or_else(installed),
    };
    mesos_docker::start(node, options, mesos).await.map_err(|error| unusable(chain(&error)))
}
