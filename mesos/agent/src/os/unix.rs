//! Linux.

mod apache;
mod defaults;
mod dns;
mod docker;
mod executor_socket;
mod gpus;
mod held;
mod images;
mod isolation;
mod local_volumes;
mod peers;
mod volume_files;

use std::collections::BTreeMap;
use std::sync::Arc;

pub(crate) use apache::require_drained as check_host;
pub(crate) use defaults::{complete_isolation, settle_directories, settle_isolation};
pub(crate) use dns::serve as serve_dns;
pub(crate) use docker::compose as compose_with_docker;
pub(crate) use executor_socket::serve as serve_executor_socket;
pub(crate) use gpus::HostGpus;
pub(crate) use held::{HeldDirectory, open_unlinked};
use libprocess::Node;
pub(crate) use local_volumes::LocalVolumes;
use mesos_api::v1::Resource;
use mesos_containerizer_api::{Containerizer, CsiVolumesHandle, Helper, Logs};
pub(crate) use mesos_linux_containerizer::{lost_records, owner_for, remove_sandbox};
use mesos_modules::Extensions;
pub(crate) use mesos_provisioner::{Backend, Provisioner};
pub(crate) use peers::{listener_of, process_of};
use tracing::warn;
pub(crate) use volume_files::{exchange, flush_file_system, write_archive};

use crate::{AgentFlags, StartError, fetcher, gc};

/// The default of `--switch_user`.
pub(crate) const SWITCH_USER: bool = true;

pub(crate) fn default_volume_plugins_dir() -> String {
    mesos_linux_containerizer::IsolationOptions::default().docker_volume_plugins_dir
}

/// Returns the host's boot ID.
pub(crate) fn boot_id() -> Option<String> {
    let id = std::fs::read_to_string("/proc/sys/kernel/random/boot_id");
    id.inspect_err(|error| warn!(%error, "failed to read the boot ID")).ok().map(|id| id.trim().to_owned())
}

/// Returns the process of each running container by its ID, or `None` if the host cannot tell.
pub(crate) fn running_containers() -> Option<BTreeMap<String, u32>> {
    let supervisors = mesos_linux_containerizer::Supervisors::find();
    Some(supervisors.inspect_err(|error| warn!(%error, "failed to list the processes")).ok()?.pids())
}

/// Starts the Mesos containerizer, and the image provisioner if the flags enable one.
pub(crate) async fn start_containerizer(
    node: &Node,
    flags: &AgentFlags,
    (resources, gpus): (&[Resource], HostGpus),
    (helper, broken_mappings): (Helper, tokio::sync::watch::Sender<mesos_containerizer_api::BrokenMappings>),
    logs: Logs,
    extensions: &Extensions,
    csi_volumes: Option<CsiVolumesHandle>,
) -> Result<(Arc<dyn Containerizer>, Option<Provisioner>), StartError> {
    let mut options = mesos_linux_containerizer::Options::new(&flags.runtime_dir);
    let host = dns::bridge_host(node, flags, broken_mappings);
    options.isolation =
        isolation::isolation(node, flags, resources, gpus, &extensions.isolators, csi_volumes, host).await?;
    let provisioner = images::start(node, flags, &helper, &options.isolation).await?;
    options.provisioner = provisioner.clone();
    options.helper = helper;
    options.logs = logs;
    options.logger = extensions.logger.clone();
    let (fetch_options, cache) = fetcher::prepare(node, flags).await?;
    options.fetcher = fetch_options;
    options.fetcher_cache = Some(cache);
    options.standalone_sandboxes = Some(gc::standalone_sandboxes(flags));
    options.cleanup_interval = flags.disk_watch_interval;
    Ok((mesos_linux_containerizer::start(node, options), provisioner))
}
