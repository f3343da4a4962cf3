//! Isolation configuration from the flags.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use libprocess::Node;
use mesos_api::v1::Resource;
use mesos_linux_containerizer::{CsiVolumesHandle, Isolation, IsolationOptions, PortRange};
use mesos_modules::{Extension, Isolator};
use mesos_resources::Resources;

use super::HostGpus;
use crate::error::{StartError, invalid};
use crate::flags::{AgentFlags, dns, message};

/// Initializes the isolators named by `--isolation`.
pub(crate) async fn isolation(
    node: &Node,
    flags: &AgentFlags,
    resources: &[Resource],
    HostGpus(gpus): HostGpus,
    modules: &[Extension<dyn Isolator>],
    csi_volumes: Option<CsiVolumesHandle>,
    bridge_host: mesos_linux_containerizer::BridgeHost,
) -> Result<Isolation, StartError> {
    let mut options = IsolationOptions { csi_volumes, gpus, bridge_host, ..options(flags, resources)? };
    let is_module = |name: &str| modules.iter().any(|module| module.module == name.trim());
    let others: Vec<&str> = flags.isolation.split(',').filter(|name| !is_module(name)).collect();
    options.isolation = others.join(",");
    let modules = modules.to_vec();
    let made = node.run_blocking(move || Isolation::with_modules(options, modules)).await;
    let made = made.map_err(invalid("isolation"))?;
    made.map_err(|error| StartError::Flag { flag: error.flag, reason: error.reason })
}

fn options(flags: &AgentFlags, resources: &[Resource]) -> Result<IsolationOptions, StartError> {
    fn parsed<M: mesos_api::Message>(
        flag: &'static str,
        value: &Option<serde_json::Value>,
    ) -> Result<Option<M>, StartError> {
        value.as_ref().map(message).transpose().map_err(invalid(flag))
    }
    let seccomp_profile = match (&flags.seccomp_config_dir, &flags.seccomp_profile_name) {
        (Some(directory), Some(name)) => Some(directory.join(name)),
        (None, Some(name)) if name == "builtin" => Some(name.into()),
        (None, Some(_)) => {
            let reason = "requires --seccomp_config_dir".to_owned();
            return Err(StartError::Flag { flag: "seccomp_profile_name", reason });
        }
        (_, None) => None,
    };
    let mut allowed_host_paths: Vec<_> =
        std::env::split_paths(&flags.allowed_host_paths).filter(|it| *it != Path::new("")).collect();
    if allowed_host_paths.iter().any(|path| path.is_relative()) {
        return Err(invalid("allowed_host_paths")("expected absolute paths".to_owned()));
    }
    // Executors with an image mount the directory of the domain socket.
    allowed_host_paths.extend(std::path::absolute(flags.runtime_dir.join("sockets")));
    let (volume_directories, mount_disks) = volume_places(flags, resources);
    Ok(IsolationOptions {
        isolation: flags.isolation.clone(),
        launcher: flags.launcher.clone(),
        sandbox_directory: flags.sandbox_directory.clone().into(),
        cgroups_hierarchy: flags.cgroups_hierarchy.clone(),
        cgroups_root: flags.cgroups_root.clone().into(),
        cgroups_enable_cfs: flags.cgroups_enable_cfs,
        cgroups_limit_swap: flags.cgroups_limit_swap == Some(true),
        cgroups_cpu_enable_pids_and_tids_count: flags.cgroups_cpu_enable_pids_and_tids_count,
        cgroups_pids_max: Some(flags.cgroups_pids_max),
        default_container_open_files: flags.default_container_open_files,
        cgroups_net_cls_primary_handle: flags.cgroups_net_cls_primary_handle.clone(),
        cgroups_net_cls_secondary_handles: flags.cgroups_net_cls_secondary_handles.clone(),
        revocable_cpu_low_priority: flags.revocable_cpu_low_priority,
        allowed_devices: parsed("allowed_devices", &flags.allowed_devices)?,
        effective_capabilities: parsed("effective_capabilities", &flags.effective_capabilities)?,
        bounding_capabilities: parsed("bounding_capabilities", &flags.bounding_capabilities)?,
        container_disk_watch_interval: flags.container_disk_watch_interval,
        enforce_container_disk_quota: flags.enforce_container_disk_quota == Some(true),
        work_dir: flags.work_dir.clone(),
        xfs_project_range: flags.xfs_project_range.clone(),
        disallow_sharing_agent_pid_namespace: flags.disallow_sharing_agent_pid_namespace,
        container_ports_watch_interval: flags.container_ports_watch_interval,
        agent_ports: isolated_ports(flags, resources).map_err(invalid("container_ports_isolated_range"))?,
        default_dns: dns::parse(&flags.default_container_dns)
            .map_err(invalid("default_container_dns"))?
            .mesos,
        network_cni_config_dir: flags.network_cni_config_dir.clone(),
        network_cni_plugins_dir: flags.network_cni_plugins_dir.clone(),
        bridge_network: flags.bridge_network,
        bridge_host: Default::default(),
        docker_volume_plugins_dir: flags.docker_volume_plugins_dir.clone(),
        perf_events: flags.perf_events.clone(),
        perf_interval: flags.perf_interval,
        perf_duration: flags.perf_duration,
        nvidia_gpu_devices: flags.nvidia_gpu_devices.clone(),
        seccomp_profile,
        default_container_shm_size: flags.default_container_shm_size,
        disallow_sharing_agent_ipc_namespace: flags.disallow_sharing_agent_ipc_namespace,
        docker_volume_chown: flags.docker_volume_chown,
        volume_gid_range: flags.volume_gid_range.clone(),
        xfs_kill_containers: flags.xfs_kill_containers,
        allow_unconfined_seccomp: flags.allow_unconfined_seccomp,
        allowed_host_paths,
        private_sandboxes: flags.private_sandboxes,
        volume_directories,
        mount_disks,
        use_image_user: flags.use_image_user,
        docker_ignore_runtime: flags.docker_ignore_runtime,
        host_path_volume_force_creation: flags.host_path_volume_force_creation.clone(),
        seccomp_config_dir: flags.seccomp_config_dir.clone(),
        csi_volumes: None,
        gpus: None,
    })
}

/// Returns the directories of volumes that are not the work directory's own, and the roots of MOUNT disks.
fn volume_places(flags: &AgentFlags, resources: &[Resource]) -> (Vec<PathBuf>, Vec<PathBuf>) {
    let work_dir = mesos_os::canonicalize(&flags.work_dir).unwrap_or_else(|_| flags.work_dir.clone());
    let sources = || resources.iter().filter_map(|resource| resource.disk.as_ref()?.source.as_ref());
    let paths = sources().filter_map(|source| Some(work_dir.join(source.path.as_ref()?.root.as_ref()?)));
    let mounts = sources().filter_map(|source| Some(work_dir.join(source.mount.as_ref()?.root.as_ref()?)));
    let mut directories: BTreeSet<_> = paths.map(|root| root.join("volumes")).collect();
    let local = work_dir.join(&flags.local_volumes_dir);
    if flags.local_volumes && !local.starts_with(work_dir.join("csi")) {
        directories.extend(["volumes", "snapshots"].map(|name| local.join(name)));
    }
    (directories.into_iter().collect(), mounts.collect())
}

/// Returns the ports that the network/ports isolator checks, or `None` for all.
fn isolated_ports(flags: &AgentFlags, resources: &[Resource]) -> Result<Option<Vec<PortRange>>, String> {
    let Some(range) = &flags.container_ports_isolated_range else {
        return Ok(flags.check_agent_port_range_only.then(|| ports(resources)));
    };
    if flags.check_agent_port_range_only {
        return Err("cannot be combined with --check_agent_port_range_only".to_owned());
    }
    let parsed = Resources::parse(&format!("ports:{range}"), "*").map(|parsed| ports(&parsed.to_protos()));
    let ranges = parsed.ok().filter(|ranges| !ranges.is_empty());
    ranges.map(Some).ok_or_else(|| "expected port ranges, such as [31000-32000]".to_owned())
}

fn ports(resources: &[Resource]) -> Vec<PortRange> {
    let ports = resources.iter().filter(|resource| resource.name == "ports");
    let ranges = ports.filter_map(|resource| resource.ranges.as_ref()).flat_map(|ranges| &ranges.range);
    ranges.map(|range| (range.begin, range.end)).collect()
}
