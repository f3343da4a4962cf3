//! Operator settings for isolation.

use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1::{CapabilityInfo, DeviceWhitelist};
use mesos_containerizer_api::{Bridge, BrokenMappings};
use tokio::sync::watch;

use crate::CsiVolumesHandle;

/// An inclusive range of ports.
pub type PortRange = (u64, u64);

/// The agent's side of the built-in network.
#[derive(Debug, Clone, Default)]
pub struct BridgeHost {
    /// The address at which clients reach the agent. The bridge maps ports only on IPv4.
    pub address: Option<std::net::IpAddr>,
    /// The DNS zone of the agent's name server, which containers search.
    pub zone: Option<String>,
    /// A domain with a subdomain for each user. With it, a container searches that of its own user, then the domains of
    /// the host, and only then the zone.
    pub domain_of_users: Option<String>,
    /// Receives the port mappings that cannot be restored.
    pub broken_mappings: watch::Sender<BrokenMappings>,
}

impl PartialEq for BridgeHost {
    fn eq(&self, other: &Self) -> bool {
        (self.address, &self.zone, &self.domain_of_users)
            == (other.address, &other.zone, &other.domain_of_users)
    }
}

/// The agent's isolation flags. Fields are named after the flags.
#[derive(Debug, Clone, PartialEq)]
pub struct IsolationOptions {
    /// `--isolation`: comma-separated isolator names.
    pub isolation: String,
    /// `--launcher`: `linux` or `posix`. Defaults to `linux` if the host supports it.
    pub launcher: Option<String>,
    /// `--sandbox_directory`: the sandbox's mount point in a container with its own root filesystem.
    pub sandbox_directory: PathBuf,
    /// `--cgroups_hierarchy`: the mount point for cgroup hierarchies that are not mounted yet.
    pub cgroups_hierarchy: PathBuf,
    /// `--cgroups_root`: the parent cgroup of all containers in each hierarchy.
    pub cgroups_root: PathBuf,
    /// `--cgroups_enable_cfs`: whether `cpus` is a hard limit in addition to a share.
    pub cgroups_enable_cfs: bool,
    /// `--cgroups_limit_swap`: whether the memory limit includes swap.
    pub cgroups_limit_swap: bool,
    /// `--cgroups_cpu_enable_pids_and_tids_count`: whether processes and threads are counted.
    pub cgroups_cpu_enable_pids_and_tids_count: bool,
    /// `--cgroups_pids_max`: the maximum number of processes and threads per container.
    pub cgroups_pids_max: Option<u64>,
    /// `--default_container_open_files`: the soft limit of containers that request none.
    pub default_container_open_files: Option<u64>,
    /// `--cgroups_net_cls_primary_handle`: the upper 16 bits of each container's class ID.
    pub cgroups_net_cls_primary_handle: Option<String>,
    /// `--cgroups_net_cls_secondary_handles`: the inclusive range for the lower 16 bits of the class ID.
    pub cgroups_net_cls_secondary_handles: Option<String>,
    /// `--revocable_cpu_low_priority`: whether containers with revocable CPUs run at low priority.
    pub revocable_cpu_low_priority: bool,
    /// `--allowed_devices`: devices that containers may access in addition to the defaults.
    pub allowed_devices: Option<DeviceWhitelist>,
    /// `--effective_capabilities`: the capabilities of containers that do not request any.
    pub effective_capabilities: Option<CapabilityInfo>,
    /// `--bounding_capabilities`: the maximum set of capabilities that a container can be granted.
    pub bounding_capabilities: Option<CapabilityInfo>,
    /// `--container_disk_watch_interval`: the interval at which `disk/xfs` looks for exceeded quotas.
    pub container_disk_watch_interval: Duration,
    /// `--enforce_container_disk_quota`: whether `disk/xfs` enforces the disk quotas of containers.
    pub enforce_container_disk_quota: bool,
    /// `--work_dir`: holds sandboxes and the isolator state that must survive a reboot.
    pub work_dir: PathBuf,
    /// `--xfs_project_range`: the XFS project IDs for sandboxes and volumes, such as `[5000-10000]`.
    pub xfs_project_range: String,
    /// `--disallow_sharing_agent_pid_namespace`: whether to forbid containers from sharing the agent's PID
    /// namespace.
    pub disallow_sharing_agent_pid_namespace: bool,
    /// `--container_ports_watch_interval`: the interval between checks of containers' listening ports.
    pub container_ports_watch_interval: Duration,
    /// The agent's port resources, set with `--check_agent_port_range_only`. Containers may listen on any
    /// port outside them.
    pub agent_ports: Option<Vec<PortRange>>,
    /// `--network_cni_config_dir`: the directory of CNI network configurations.
    pub network_cni_config_dir: Option<PathBuf>,
    /// `--network_cni_plugins_dir`: colon-separated directories of CNI plugins.
    pub network_cni_plugins_dir: Option<String>,
    /// `--bridge_network`: the subnet of the built-in CNI network, whose gateway is every container's name server.
    pub bridge_network: Option<Bridge>,
    /// What that network needs to know about its agent.
    pub bridge_host: BridgeHost,
    /// `--default_container_dns`: DNS settings for CNI networks whose plugins provide none.
    pub default_dns: Vec<mesos_api::internal::container_dns_info::MesosInfo>,
    /// `--docker_volume_plugins_dir`: colon-separated directories of Docker volume plugins.
    pub docker_volume_plugins_dir: String,
    /// The manager of the plugins in `--csi_plugin_config_dir`, if that flag is set.
    pub csi_volumes: Option<CsiVolumesHandle>,
    /// `--perf_events`: comma-separated events to sample, named as in `perf list`.
    pub perf_events: Option<String>,
    /// `--perf_interval`: the interval between samples.
    pub perf_interval: Duration,
    /// `--perf_duration`: the duration of each sample.
    pub perf_duration: Duration,
    /// `--nvidia_gpu_devices`: the indexes of the GPUs available to containers. Defaults to all.
    pub nvidia_gpu_devices: Option<String>,
    /// The GPUs, if they have been discovered and selected already. Otherwise NVIDIA's driver is asked for them.
    pub gpus: Option<crate::gpus::Gpus>,
    /// `--seccomp_profile_name` in `--seccomp_config_dir`: the profile that restricts containers' system
    /// calls.
    pub seccomp_profile: Option<PathBuf>,
    /// `--default_container_shm_size`: the default size of a private `/dev/shm`.
    pub default_container_shm_size: Option<stout::Bytes>,
    /// `--disallow_sharing_agent_ipc_namespace`: whether to forbid `SHARE_PARENT` for top-level containers.
    pub disallow_sharing_agent_ipc_namespace: bool,
    /// `--docker_volume_chown`: whether to assign a Docker volume's top directory to the container's user.
    pub docker_volume_chown: bool,
    /// `--volume_gid_range`: the group IDs for volumes that several users share.
    pub volume_gid_range: Option<String>,
    /// `--xfs_kill_containers`: whether to kill a container that exceeds its XFS quota.
    pub xfs_kill_containers: bool,
    /// `--allow_unconfined_seccomp`: whether a container may disable its profile.
    pub allow_unconfined_seccomp: bool,
    /// `--allowed_host_paths`: the directories that containers may mount.
    pub allowed_host_paths: Vec<PathBuf>,
    /// `--private_sandboxes`: whether a container sees only its own sandbox.
    pub private_sandboxes: bool,
    /// The directories outside `work_dir` that hold only volumes.
    pub volume_directories: Vec<PathBuf>,
    /// The roots of MOUNT disks, each of which is a volume.
    pub mount_disks: Vec<PathBuf>,
    /// `--use_image_user`: whether to apply an image's `USER`.
    pub use_image_user: bool,
    /// `--docker_ignore_runtime`: whether to ignore an image's runtime configuration.
    pub docker_ignore_runtime: bool,
    /// `--host_path_volume_force_creation`: colon-separated directories in which missing volumes are created.
    pub host_path_volume_force_creation: Option<String>,
    /// `--seccomp_config_dir`: the profiles that containers can request.
    pub seccomp_config_dir: Option<PathBuf>,
}

impl Default for IsolationOptions {
    fn default() -> Self {
        Self {
            isolation: "posix/cpu,posix/mem".into(),
            launcher: None,
            sandbox_directory: "/mnt/mesos/sandbox".into(),
            cgroups_hierarchy: "/sys/fs/cgroup".into(),
            cgroups_root: "mesos".into(),
            cgroups_enable_cfs: false,
            cgroups_limit_swap: false,
            cgroups_cpu_enable_pids_and_tids_count: false,
            revocable_cpu_low_priority: true,
            allowed_devices: None,
            cgroups_pids_max: None,
            default_container_open_files: None,
            cgroups_net_cls_primary_handle: None,
            cgroups_net_cls_secondary_handles: None,
            effective_capabilities: None,
            bounding_capabilities: None,
            container_disk_watch_interval: Duration::from_secs(15),
            enforce_container_disk_quota: false,
            work_dir: ".".into(),
            xfs_project_range: "[5000-10000]".into(),
            disallow_sharing_agent_pid_namespace: false,
            container_ports_watch_interval: Duration::from_secs(30),
            agent_ports: None,
            network_cni_config_dir: None,
            network_cni_plugins_dir: None,
            bridge_network: None,
            bridge_host: BridgeHost::default(),
            default_dns: Vec::new(),
            docker_volume_plugins_dir: "/run/docker/plugins:/etc/docker/plugins:/usr/lib/docker/plugins"
                .into(),
            csi_volumes: None,
            perf_events: None,
            perf_interval: Duration::from_secs(60),
            perf_duration: Duration::from_secs(10),
            nvidia_gpu_devices: None,
            gpus: None,
            seccomp_profile: None,
            seccomp_config_dir: None,
            host_path_volume_force_creation: None,
            docker_ignore_runtime: false,
            allow_unconfined_seccomp: true,
            allowed_host_paths: vec!["/".into()],
            private_sandboxes: false,
            volume_directories: Vec::new(),
            mount_disks: Vec::new(),
            use_image_user: false,
            docker_volume_chown: false,
            volume_gid_range: None,
            xfs_kill_containers: false,
            disallow_sharing_agent_ipc_namespace: false,
            default_container_shm_size: None,
        }
    }
}

impl IsolationOptions {
    /// Returns whether the named isolator is enabled.
    pub(crate) fn uses(&self, name: &str) -> bool {
        self.isolation.split(',').any(|chosen| chosen == name)
    }

    /// Fails unless the isolator `name`, which another isolator depends on, is in use.
    pub(crate) fn require(&self, name: &str) -> Result<(), String> {
        if self.uses(name) { Ok(()) } else { Err(format!("{name} is required: add it to --isolation")) }
    }
}
