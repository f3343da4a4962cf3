//! What an operator says about isolation.

use std::path::PathBuf;
use std::time::Duration;

use mesos_api::v1::{CapabilityInfo, DeviceWhitelist};

/// The first and the last port of a range.
pub type PortRange = (u64, u64);

/// What an agent's flags say about how containers are kept apart. The names are those of the flags.
#[derive(Debug, Clone, PartialEq)]
pub struct IsolationOptions {
    /// `--isolation`: isolators by name, separated by commas.
    pub isolation: String,
    /// `--launcher`: `linux` or `posix`; the first if the machine has what it needs, if unset.
    pub launcher: Option<String>,
    /// `--sandbox_directory`: where a container with a root of its own sees its sandbox.
    pub sandbox_directory: PathBuf,
    /// `--cgroups_hierarchy`: where cgroup hierarchies are mounted that nobody has mounted yet.
    pub cgroups_hierarchy: PathBuf,
    /// `--cgroups_root`: the cgroup in each hierarchy in which those of containers are.
    pub cgroups_root: PathBuf,
    /// `--cgroups_enable_cfs`: whether cpus are a limit, and not only a share.
    pub cgroups_enable_cfs: bool,
    /// `--cgroups_limit_swap`: whether the limit of memory counts swap as well.
    pub cgroups_limit_swap: bool,
    /// `--cgroups_cpu_enable_pids_and_tids_count`: whether processes and threads are counted.
    pub cgroups_cpu_enable_pids_and_tids_count: bool,
    /// `--cgroups_pids_max`: how many processes and threads a container may have.
    pub cgroups_pids_max: Option<u64>,
    /// `--cgroups_net_cls_primary_handle`: the first half of the class of what containers send.
    pub cgroups_net_cls_primary_handle: Option<String>,
    /// `--cgroups_net_cls_secondary_handles`: the first and the last of those that the second half is taken from.
    pub cgroups_net_cls_secondary_handles: Option<String>,
    /// `--revocable_cpu_low_priority`: whether containers with revocable cpus come last.
    pub revocable_cpu_low_priority: bool,
    /// `--allowed_devices`: devices that containers may use beside the usual ones.
    pub allowed_devices: Option<DeviceWhitelist>,
    /// `--effective_capabilities`: what containers can do that do not say it.
    pub effective_capabilities: Option<CapabilityInfo>,
    /// `--bounding_capabilities`: what containers can be given at most.
    pub bounding_capabilities: Option<CapabilityInfo>,
    /// `--container_disk_watch_interval`: how often is looked what a sandbox takes.
    pub container_disk_watch_interval: Duration,
    /// `--enforce_container_disk_quota`: whether a container ends whose sandbox takes more than it may.
    pub enforce_container_disk_quota: bool,
    /// `--work_dir`: where sandboxes are, and what isolators must know after a reboot.
    pub work_dir: PathBuf,
    /// `--xfs_project_range`: the projects that sandboxes and volumes may become, such as `[5000-10000]`.
    pub xfs_project_range: String,
    /// `--disallow_sharing_agent_pid_namespace`: whether no container may see the machine's processes.
    pub disallow_sharing_agent_pid_namespace: bool,
    /// `--container_ports_watch_interval`: how often is looked on which ports containers listen.
    pub container_ports_watch_interval: Duration,
    /// The ports of the agent's resources, with `--check_agent_port_range_only`: containers may listen on all others.
    pub agent_ports: Option<Vec<PortRange>>,
    /// `--network_cni_config_dir`: descriptions of networks that containers can join.
    pub network_cni_config_dir: Option<PathBuf>,
    /// `--network_cni_plugins_dir`: directories of plugins, with colons between them.
    pub network_cni_plugins_dir: Option<String>,
    /// `--docker_volume_plugins_dir`: where volume plugins of Docker are found, with colons between the directories.
    pub docker_volume_plugins_dir: String,
    /// `--perf_events`: what is counted, by the names of `perf list`, with commas between them.
    pub perf_events: Option<String>,
    /// `--perf_interval`: how often is counted.
    pub perf_interval: Duration,
    /// `--perf_duration`: for how long.
    pub perf_duration: Duration,
    /// `--nvidia_gpu_devices`: the numbers of the devices that containers may get; all, if unset.
    pub nvidia_gpu_devices: Option<String>,
    /// `--seccomp_profile_name`, in `--seccomp_config_dir`: which system calls containers may make.
    pub seccomp_profile: Option<PathBuf>,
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
            docker_volume_plugins_dir: "/run/docker/plugins:/etc/docker/plugins:/usr/lib/docker/plugins"
                .into(),
            perf_events: None,
            perf_interval: Duration::from_secs(60),
            perf_duration: Duration::from_secs(10),
            nvidia_gpu_devices: None,
            seccomp_profile: None,
        }
    }
}

impl IsolationOptions {
    /// Whether an isolator is among those that were chosen.
    pub(crate) fn uses(&self, name: &str) -> bool {
        self.isolation.split(',').any(|chosen| chosen == name)
    }
}
