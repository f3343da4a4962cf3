//! Command-line flags of the agent.

pub(crate) mod dns;
mod ignored;

use std::path::PathBuf;
use std::time::Duration;

pub use ignored::IGNORED_FLAGS;
use mesos_coordination::MasterAddress;
use mesos_daemon::flags::{AccessFlags, LoggingFlags, NetworkFlags};
use mesos_images::gc::GcConfig;
use mesos_images::{Credentials, Registries, Source};
use mesos_modules::ModuleFlags;
use stout::Bytes;
use stout::flags::{at_least, one_of, within};

use crate::os::{self, Backend};

/// The maximum value of `--executor_reregistration_timeout`.
pub const REREGISTRATION_TIMEOUT_MAX: Duration = Duration::from_secs(15);

stout::flags! {
    /// The agent's flags. Names and defaults match Mesos 1.5.
    pub struct AgentFlags {
        use logging: LoggingFlags;
        use network: NetworkFlags;
        use access: AccessFlags;
        use joining: mesos_daemon::security::joining::JoinFlags;
        use modules: ModuleFlags;

        "Network" {
            /// Port to listen on. If unset, LIBPROCESS_PORT applies unless it is 0.
            port: u16 = 5051,
        }

        "Cluster" {
            /// Address of the master: `host:port`, or `zk://host:port,host:port/path` if the masters use
            /// ZooKeeper for leader election. To authenticate with ZooKeeper, put `user:password@` before the
            /// hosts. Required unless --standalone is set.
            master: MasterAddress,

            /// Run without a master. Containers can then be launched only through the operator API.
            standalone: bool,

            /// ZooKeeper session timeout. If ZooKeeper is unreachable for this long, the agent assumes that
            /// there is no leading master.
            #[flag(check(at_least(Duration::from_secs(1))))]
            zk_session_timeout: Duration = Duration::from_secs(10),

            /// Maximum random delay before the first attempt to register with a new master. The maximum
            /// doubles with each retry, up to 1 minute.
            registration_backoff_factor: Duration = Duration::from_secs(1),

            /// Fault domain of the agent, as JSON.
            domain: Option<serde_json::Value>,

            /// Attributes of the agent, as semicolon-separated name:value pairs.
            #[flag(file)]
            attributes: Option<String>,
        }

        "Authentication" {
            /// Path to a file with the credential that the agent uses to authenticate with the master. The
            /// file contains either JSON, or a principal and a secret on one line.
            credential: Option<PathBuf>,

            /// Mechanism used to authenticate with the master. Only crammd5 is supported.
            #[flag(check(one_of(&["crammd5"])))]
            authenticatee: String = String::from("crammd5"),

            /// Maximum random delay before retrying authentication with the master. The maximum doubles with
            /// each retry, up to 1 minute.
            authentication_backoff_factor: Duration = Duration::from_secs(1),

            /// Timeout of the first attempt to authenticate with the master. The timeout doubles whenever it
            /// expires, up to --authentication_timeout_max.
            #[flag(check(at_least(Duration::from_millis(1))))]
            authentication_timeout_min: Duration = Duration::from_secs(5),

            /// Maximum timeout of an attempt to authenticate with the master.
            authentication_timeout_max: Duration = Duration::from_secs(60),
        }

        "Clients" {
            /// Path to a file with the credentials accepted for HTTP authentication. The file contains either
            /// JSON, or one principal and secret per line.
            http_credentials: Option<PathBuf>,

            /// Require authentication for the executor HTTP API. The agent issues a token to each executor.
            /// Requires --jwt_secret_key.
            authenticate_http_executors: bool,

            /// Path to a file with the key used to sign executor authentication tokens. An executor can also
            /// use its token with an authenticated operator API to manage containers nested in its own.
            #[flag(deprecated("executor_secret_key"))]
            jwt_secret_key: Option<PathBuf>,

            /// Authorizer to use: local, which enforces --acls, or the name of a module.
            authorizer: String = String::from("local"),
        }

        "Resources" {
            /// Resources of the agent, as semicolon-separated name(role):value pairs or a JSON array. If
            /// cpus, mem or disk is omitted, it is detected automatically; ports defaults to [31000-32000].
            #[flag(file)]
            resources: Option<String>,

            /// Role for resources that do not specify one.
            default_role: String = String::from("*"),
        }

        "Resource providers" {
            /// Offer volumes in directories on this machine, for 'mesos volumes create'. This runs the built-in CSI
            /// plugin as the provider 'local' with the profile 'local', and enables the RESOURCE_PROVIDER
            /// capability.
            local_volumes: bool,

            /// Directory that stores the volumes of --local_volumes. A relative path is under --work_dir.
            local_volumes_dir: PathBuf = PathBuf::from("csi/local_volumes"),

            /// Maximum time for which the tasks that use a volume are frozen while a snapshot is taken. A snapshot
            /// that takes longer fails. With 0secs tasks are not frozen, which suits storage with atomic snapshots.
            volume_freeze_timeout: Duration = Duration::from_mins(1),

            /// Directory with one JSON configuration file for each CSI plugin that mounts external volumes.
            /// Requires the volume/csi isolator.
            csi_plugin_config_dir: Option<PathBuf>,

            /// Directory with one JSON configuration file for each local resource provider. The directory
            /// must exist. Providers can also be added, updated and removed through the operator API.
            resource_provider_config_dir: Option<PathBuf>,

            /// Source of disk profiles: org_apache_mesos_UriDiskProfileAdaptor, which takes its parameters
            /// from --modules, or the name of another module.
            disk_profile_adaptor: Option<String>,

            /// Capabilities of the agent, as JSON. MULTI_ROLE, HIERARCHICAL_ROLE and RESERVATION_REFINEMENT
            /// cannot be disabled. RESOURCE_PROVIDER, which resource providers and operation feedback
            /// require, is disabled by a list that omits it, unless --local_volumes is set.
            agent_features: Option<serde_json::Value>,
        }

        "Directories" {
            /// Directory for sandboxes and checkpointed state.
            #[flag(required)]
            work_dir: PathBuf,

            /// Directory for container runtime state, which must survive an agent restart but not a reboot.
            #[flag(default_is("/var/run/mesos for root, otherwise run in --work_dir"))]
            runtime_dir: PathBuf,

            /// Directory that contains the helper binaries.
            #[flag(default_is("the directory of the running executable"))]
            launcher_dir: PathBuf = default_launcher_dir(),

            /// Path at which the sandbox is mounted in containers that use an image.
            sandbox_directory: String = String::from("/mnt/mesos/sandbox"),

            /// Base directory for relative task URIs.
            frameworks_home: String,
        }

        "Executors" {
            /// Run containers as the user specified by the task or framework, instead of the agent's user.
            switch_user: bool = os::SWITCH_USER,

            /// Environment variables for executors, as a JSON object with string values. They replace the few
            /// that executors inherit from the agent, such as PATH, LANG and TZ.
            #[flag(check(object_of_strings))]
            executor_environment_variables: Option<serde_json::Value>,

            /// Default ContainerInfo for executors that do not specify one, as JSON.
            default_container_info: Option<serde_json::Value>,

            /// Default DNS settings for containers on CNI and Docker networks, as JSON. Settings from a CNI plugin
            /// or from Docker parameters take precedence. For example: {"mesos": [{"network_mode": "CNI", "dns":
            /// {"nameservers": ["10.0.0.2"]}}]}
            #[flag(check(|value| dns::parse(value).map(drop)))]
            default_container_dns: Option<serde_json::Value>,

            /// Time to wait for a new executor to register with the agent. It starts when the container's image
            /// has been pulled and its URIs have been fetched.
            executor_registration_timeout: Duration = Duration::from_secs(60),

            /// Kill executors that do not reregister within this time after an agent restart. The wait is repeated
            /// as long as some do. Must not exceed 15 seconds. With an HTTP authenticator module or an OIDC provider,
            /// the agent adds the 30 seconds for which an authentication can delay an executor. If unset, the agent
            /// waits 2 seconds, and late executors keep running.
            #[flag(check(|value| value.iter().try_for_each(within(Duration::ZERO..=REREGISTRATION_TIMEOUT_MAX))))]
            executor_reregistration_timeout: Option<Duration>,

            /// Interval at which v0 executors are asked to reconnect after an agent restart. Must be less
            /// than --executor_reregistration_timeout. If unset, they are asked only once.
            executor_reregistration_retry_interval: Option<Duration>,

            /// Time to wait for an executor to exit after it is asked to shut down.
            executor_shutdown_grace_period: Duration = Duration::from_secs(5),

            /// Run command tasks with an executor that uses the v1 HTTP API.
            http_command_executor: bool,

            /// Serve the executor API on a Unix socket too, and pass its path in MESOS_DOMAIN_SOCKET.
            http_executor_domain_sockets: bool,

            /// Path of the socket for --http_executor_domain_sockets. Defaults to sockets/agent.sock in
            /// --runtime_dir. With another path, executors that run in an image use TCP.
            domain_socket_location: Option<PathBuf>,

            /// Maximum number of completed executors to keep in memory per framework.
            max_completed_executors_per_framework: u64 = 150,

            /// Interval between heartbeats on the output stream of an attached container.
            #[flag(check(at_least(Duration::from_millis(1))))]
            http_heartbeat_interval: Duration = Duration::from_secs(30),
        }

        "Recovery" {
            /// How to handle running executors after an agent restart: reconnect, which reconnects to them;
            /// cleanup, which shuts them down and then exits the agent; or drain, which kills their tasks,
            /// reports that to the master and then exits the agent.
            #[flag(check(one_of(&["reconnect", "cleanup", "drain"])))]
            recover: String = String::from("reconnect"),

            /// Time that executors wait for a restarting agent before they exit. The default is practically
            /// unlimited.
            recovery_timeout: Duration = mesos_workload::RECOVERY_TIMEOUT,

            /// Treat every recovery error, such as an unreadable checkpoint, as fatal. If false, the agent
            /// counts the error, skips the affected state and continues.
            #[flag(default_is("true, except that the checkpoints of what has ended are set aside and reported"))]
            strict: Option<bool>,

            /// Configuration changes that the agent accepts on restart while keeping its ID and tasks: equal
            /// (no changes), additive, auto (additive, and any change of detected CPUs, memory and disk), or any.
            #[flag(check(one_of(&["equal", "additive", "auto", "any"])))]
            reconfiguration_policy: String = String::from("auto"),
        }

        "Garbage collection" {
            /// Maximum time to keep the sandboxes of terminated executors.
            gc_delay: Duration = Duration::from_secs(7 * 24 * 3600),

            /// Fraction of the disk's blocks and inodes to keep free, from 0.0 to 1.0. Sandboxes are garbage
            /// collected sooner as the disk fills up. Below it, and below 5 GB or 300,000 inodes, the disk is
            /// under pressure.
            #[flag(check(within(0.0..=1.0)))]
            gc_disk_headroom: f64 = 0.1,

            /// Longest interval between disk usage checks. A disk with little room is checked more often.
            #[flag(check(at_least(Duration::from_millis(1))))]
            disk_watch_interval: Duration = Duration::from_secs(60),
        }

        "Images" {
            /// Comma-separated container image types to enable. The type docker also covers OCI images; appc is
            /// ignored with a warning. An empty value disables images.
            #[flag(check(image_providers), default_is("docker, if --isolation supports images"))]
            image_providers: Option<String>,

            /// Backend that assembles a root file system from image layers: overlay, copy, or bind. If unset,
            /// the agent selects the best backend that the host supports.
            image_provisioner_backend: Option<Backend>,

            /// Default source for images whose names do not include a registry: either a registry URL or a
            /// directory of image archives.
            docker_registry: Source,

            /// Per-registry settings, as a JSON object keyed by host. Each entry can set mirrors, plain_http
            /// and ca_file.
            #[flag(check(registries))]
            docker_registries: Option<serde_json::Value>,

            /// Registry credentials, in the format of the config.json file that docker login writes.
            docker_config: Credentials,

            /// Directory in which to store images and their layers.
            #[flag(default_is("docker in --work_dir"))]
            docker_store_dir: PathBuf,

            /// Settings for automatic garbage collection of unused images, as a JSON object with
            /// image_disk_headroom, image_disk_watch_interval and excluded_images. If unset, images are
            /// removed only under disk pressure, for a pull, and on request.
            #[flag(check(image_gc_config))]
            image_gc_config: Option<serde_json::Value>,
        }

        "Docker containerizer" {
            /// Path to the Unix socket of the Docker engine.
            docker_socket: PathBuf = PathBuf::from("/var/run/docker.sock"),

            /// Timeout for requests to the Docker engine.
            #[flag(check(at_least(Duration::from_millis(100))))]
            docker_timeout: Duration = Duration::from_secs(60),

            /// Time after which a pull of the Docker engine that makes no progress is aborted.
            docker_pull_timeout: Duration = Duration::from_secs(30 * 60),

            /// Time to wait for a Docker container to stop when it is destroyed, before killing it.
            docker_stop_timeout: Duration = Duration::ZERO,

            /// Time to keep a Docker container after it exits, before removing it.
            docker_remove_delay: Duration = Duration::from_secs(6 * 60 * 60),

            /// Kill orphaned Docker containers: those that a previous agent with the same work directory
            /// started and that are not recovered.
            docker_kill_orphans: bool = true,
        }

        "Containers" {
            /// Comma-separated list of containerizers to use: mesos, docker, or both. The docker
            /// containerizer runs containers of type DOCKER.
            #[flag(check(one_of(&["mesos", "docker", "docker,mesos", "mesos,docker"])))]
            containerizers: String = String::from("mesos"),

            /// Comma-separated list of isolators, which limit, measure and isolate the resources of
            /// containers. The Isolation page of the documentation lists the built-in isolators; modules can
            /// provide others. On Linux, the name default stands for the default isolators.
            #[flag(default_is("limits, private mounts and processes, and images, where the host supports them"))]
            isolation: String,

            /// Launcher used to track and kill the processes of a container: linux, which uses cgroups, or
            /// posix, which uses the process tree. Windows has only windows, which uses job objects.
            #[flag(default_is("linux if running as root with cgroups mounted, otherwise posix"))]
            launcher: Option<String>,

            /// Logger for container output: org_apache_mesos_LogrotateContainerLogger, which makes log
            /// rotation configurable, or the name of a module, which receives a copy of the output. By
            /// default, output goes to the size-limited `stdout` and `stderr` files in the sandbox.
            container_logger: Option<String>,

            /// Time after which a download that makes no progress is aborted.
            fetcher_stall_timeout: Duration = Duration::from_secs(60),

            /// Maximum size of the fetcher cache, which holds the files of URIs that set `cache`.
            fetcher_cache_size: Bytes = Bytes(2 << 30),

            /// Directory of the fetcher cache. Defaults to `fetch` in the work directory. The cache is
            /// cleared when the agent starts.
            fetcher_cache_dir: Option<PathBuf>,

            /// Path to a PEM file with CA certificates to trust for https URIs, in addition to the system's.
            /// The file must be readable by the users that tasks run as.
            fetcher_ca_file: Option<PathBuf>,

            /// Verify the server's TLS certificate when fetching https URIs.
            fetcher_verify_tls: bool = true,

            /// Hadoop installation directory. Its `bin/hadoop` fetches hdfs and other Hadoop URIs. If unset,
            /// the fetcher uses HADOOP_HOME, and then searches PATH.
            hadoop_home: String,

            /// Time after which the Hadoop client fails if its output has not grown.
            fetcher_hadoop_timeout: Duration = Duration::from_mins(30),
        }

        "Isolation" {
            /// Directory under which to mount cgroup hierarchies that are not already mounted.
            cgroups_hierarchy: PathBuf = PathBuf::from("/sys/fs/cgroup"),

            /// Name of the parent cgroup of all containers in each hierarchy. Agents on the same host can
            /// share it.
            #[flag(check(below_hierarchy), default_is("mesos, or with the package on cgroups v2, a cgroup of its unit"))]
            cgroups_root: String,

            /// Enforce a hard CPU limit, so that a container cannot use more CPU time than its cpus resource
            /// even when the host is idle.
            cgroups_enable_cfs: bool,

            /// Count swap usage toward a container's memory limit.
            #[flag(default_is("true, if the kernel accounts for swap"))]
            cgroups_limit_swap: Option<bool>,

            /// Report the number of processes and threads in each container. Requires the cgroups/cpu
            /// isolator.
            cgroups_cpu_enable_pids_and_tids_count: bool,

            /// Maximum number of processes and threads per container. Requires the cgroups/pids isolator.
            cgroups_pids_max: u64 = 8192,

            /// Soft limit on the open files of each process in a container that requests none. The hard limit
            /// is the agent's.
            #[flag(check(at_least(Some(64))), default_is("the agent's soft limit at its start, up to 65536"))]
            default_container_open_files: Option<u64>,

            /// Primary handle (the upper 16 bits) of the network class ID assigned to containers, for example
            /// 0x0012. Requires the cgroups/net_cls isolator.
            cgroups_net_cls_primary_handle: Option<String>,

            /// Range from which secondary handles (the lower 16 bits of the network class ID) are allocated,
            /// as first,last. For example: 0x0001,0xffff.
            cgroups_net_cls_secondary_handles: Option<String>,

            /// Run containers with revocable CPUs at a lower scheduling priority.
            revocable_cpu_low_priority: bool = true,

            /// Devices that containers may access in addition to the default ones, as JSON. Requires the
            /// cgroups/devices isolator. For example: {"allowed_devices": [{"device": {"path": "/dev/fuse"},
            /// "access": {"read": true}}]}
            allowed_devices: Option<serde_json::Value>,

            /// Linux capabilities granted to containers that do not specify their own, as JSON. Requires the
            /// linux/capabilities isolator. For example: {"capabilities": ["NET_RAW"]}
            #[flag(deprecated("allowed_capabilities"))]
            effective_capabilities: Option<serde_json::Value>,

            /// Maximum set of Linux capabilities that a container can have, as JSON. Requires the
            /// linux/capabilities isolator.
            bounding_capabilities: Option<serde_json::Value>,

            /// Prevent containers from sharing the agent's PID namespace, which would let them see host
            /// processes. Requires the namespaces/pid isolator.
            disallow_sharing_agent_pid_namespace: bool,

            /// Size of /dev/shm for containers that do not set `shm_size`. Requires the namespaces/ipc
            /// isolator.
            default_container_shm_size: Option<stout::Bytes>,

            /// Prevent containers from sharing the agent's IPC namespace and /dev/shm. Requires the
            /// namespaces/ipc isolator.
            disallow_sharing_agent_ipc_namespace: bool,

            /// Ignore an image's entrypoint, command, environment and working directory in Mesos containers.
            docker_ignore_runtime: bool,

            /// Assign the top directory of a docker/volume volume to the container's user.
            docker_volume_chown: bool,

            /// Group IDs, such as `[10000-20000]`, that give non-root users access to shared persistent
            /// volumes and to volumes in a parent container's sandbox.
            volume_gid_range: Option<String>,

            /// Kill a container that exceeds its XFS quota. Requires --enforce_container_disk_quota.
            xfs_kill_containers: bool,

            /// Colon-separated directories in which missing host path volumes are created.
            host_path_volume_force_creation: Option<String>,

            /// Directory that contains the profiles for the linux/seccomp isolator.
            seccomp_config_dir: Option<PathBuf>,

            /// Name of the seccomp profile in --seccomp_config_dir that lists the system calls containers may
            /// make. The profile uses Docker's format. The name builtin selects the built-in profile.
            seccomp_profile_name: Option<String>,

            /// Allow a container to disable its seccomp profile.
            allow_unconfined_seccomp: bool = true,

            /// Colon-separated directories that Mesos containers may mount, including their contents.
            allowed_host_paths: String = String::from("/"),

            /// Keep each sandbox and volume from the host's other accounts. With the filesystem/linux isolator,
            /// also hide it from other containers of the same user.
            private_sandboxes: bool = true,

            /// Run a command that names no user as its image's USER, unless that is root. Requires the
            /// docker/runtime isolator.
            use_image_user: bool,

            /// Shortest interval at which a container's disk usage is measured. It is longer for many files.
            #[flag(check(at_least(Duration::from_millis(1))))]
            container_disk_watch_interval: Duration = Duration::from_secs(15),

            /// Stop a task that exceeds the disk size that it or its volume declares. If it is set together with
            /// the disk/du isolator, all disk resources of all containers count; with disk/xfs, writes fail.
            #[flag(default_is("true, except for tasks and volumes of earlier releases"))]
            enforce_container_disk_quota: Option<bool>,

            /// Range of XFS project IDs that the disk/xfs isolator assigns to sandboxes and persistent
            /// volumes.
            xfs_project_range: String = String::from("[5000-10000]"),

            /// Comma-separated list of perf events to sample for each container, named as in `perf list`.
            /// Requires the cgroups/perf_event isolator.
            perf_events: Option<String>,

            /// Interval between perf samples.
            perf_interval: Duration = Duration::from_secs(60),

            /// Duration of each perf sample.
            perf_duration: Duration = Duration::from_secs(10),

            /// Comma-separated GPUs that can be allocated to containers, each as its index in nvidia-smi or its
            /// name in a CDI file. Defaults to all GPUs on the host. Requires the gpu/nvidia isolator.
            nvidia_gpu_devices: Option<String>,

            /// Comma-separated directories of the Container Device Interface files that describe GPUs. A later
            /// directory overrides an earlier one.
            cdi_spec_dirs: String = String::from("/etc/cdi,/var/run/cdi"),

            /// Directory with the configuration files of the CNI networks that containers can join. Requires
            /// the network/cni isolator.
            network_cni_config_dir: Option<PathBuf>,

            /// Colon-separated list of directories to search for CNI plugins.
            network_cni_plugins_dir: Option<String>,

            /// Subnet of a bridge on which containers get a private network, such as 172.30.0.0/20. All agents can
            /// have the same one. The agent then also serves the DNS names of jobs to its tasks. This needs root,
            /// iptables and the standard CNI plugins, and adds the filesystem/linux isolator.
            bridge_network: Option<mesos_containerizer_api::Bridge>,

            /// Address at which the agent serves the DNS names of jobs to other clients, such as 10.0.0.5:8600.
            #[flag(check(|value| dns::address(value).map(drop)))]
            dns_address: Option<String>,

            /// Colon-separated list of directories in which the docker/volume isolator looks for plugin
            /// sockets and .spec files.
            docker_volume_plugins_dir: String = os::default_volume_plugins_dir(),

            /// Interval at which the network/ports isolator checks which ports containers listen on.
            #[flag(check(at_least(Duration::from_millis(1))))]
            container_ports_watch_interval: Duration = Duration::from_secs(30),

            /// Restrict the network/ports isolator to the agent's ports resource, so that containers may
            /// listen on any port outside that range.
            check_agent_port_range_only: bool,

            /// Restrict the network/ports isolator to these ports, such as [31000-32000]. Cannot be combined with
            /// --check_agent_port_range_only.
            container_ports_isolated_range: Option<String>,
        }
    }
}

fn default_launcher_dir() -> PathBuf {
    let program = std::env::current_exe().ok();
    program.as_deref().and_then(|program| program.parent()).map(PathBuf::from).unwrap_or_default()
}

fn below_hierarchy(path: &String) -> Result<(), String> {
    let is_name = |part| matches!(part, std::path::Component::Normal(_));
    match !path.is_empty() && std::path::Path::new(path).components().all(is_name) {
        true => Ok(()),
        false => Err("expected a relative path".to_owned()),
    }
}

fn image_providers(names: &Option<String>) -> Result<(), String> {
    let names = names.iter().filter(|names| !names.trim().is_empty()).flat_map(|names| names.split(','));
    let mut names = names.map(|name| name.trim().to_lowercase());
    names.try_for_each(|name| one_of(&["docker", "appc"])(&name))
}

fn registries(value: &Option<serde_json::Value>) -> Result<(), String> {
    value.iter().try_for_each(|value| Registries::from_json(value).map(drop))
}

/// Validates the format only. Image names are validated again once the default registry is known.
fn image_gc_config(value: &Option<serde_json::Value>) -> Result<(), String> {
    value.iter().try_for_each(|value| GcConfig::from_json(value, &Source::default()).map(drop))
}

fn object_of_strings(value: &Option<serde_json::Value>) -> Result<(), String> {
    let Some(value) = value else { return Ok(()) };
    match value.as_object() {
        Some(object) if object.values().all(serde_json::Value::is_string) => Ok(()),
        _ => Err("expected a JSON object with string values".to_owned()),
    }
}

impl AgentFlags {
    /// Checks that exactly one of `--master` and `--standalone` is set.
    ///
    /// # Errors
    ///
    /// Fails if neither or both are set.
    pub fn check_master(&self) -> Result<(), String> {
        match (self.master == MasterAddress::default(), self.standalone) {
            (true, false) => Err("--master is required; use --standalone to run without a master".to_owned()),
            (false, true) => Err("--master and --standalone are mutually exclusive".to_owned()),
            _ => Ok(()),
        }
    }

    /// Checks constraints that involve more than one flag.
    ///
    /// # Errors
    ///
    /// Returns a message that names the conflicting flags.
    pub fn check(&self) -> Result<(), String> {
        if let Some(interval) = self.executor_reregistration_retry_interval
            && let Some(timeout) = self.executor_reregistration_timeout
            && interval >= timeout
        {
            return Err(format!(
                "--executor_reregistration_retry_interval ({}) must be less than --executor_reregistration_timeout ({})",
                stout::duration::format(interval),
                stout::duration::format(timeout)
            ));
        }
        Ok(())
    }
}

/// Parses the JSON value of a flag as a protobuf message.
pub(crate) fn message<M: mesos_api::Message>(value: &serde_json::Value) -> Result<M, String> {
    mesos_api::json::from_slice(value.to_string().as_bytes()).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use stout::flags::{Parsed, Parser};

    use super::*;

    fn parse(arguments: &[&str]) -> Result<AgentFlags, String> {
        let parser = Parser::new("agent", "test").environment_from("MESOS_", Vec::<(String, String)>::new());
        let all = ["--master=127.0.0.1:5050", "--work_dir=/w"].iter().chain(arguments);
        match parser.parse::<AgentFlags>(all.copied()).map_err(|error| error.to_string())? {
            Parsed::Flags { flags, .. } => flags.check().map(|()| flags),
            _ => Err("help".to_owned()),
        }
    }

    #[test]
    fn defaults_match_mesos() {
        let flags = parse(&[]).unwrap();
        let values: std::collections::BTreeMap<_, _> =
            stout::flags::Flags::values(&flags).into_iter().collect();
        for (name, value) in [
            ("port", "5051"),
            ("executor_registration_timeout", "1mins"),
            ("executor_shutdown_grace_period", "5secs"),
            ("recover", "reconnect"),
            ("gc_delay", "1weeks"),
            ("gc_disk_headroom", "0.1"),
            ("disk_watch_interval", "1mins"),
            ("max_completed_executors_per_framework", "150"),
        ] {
            assert_eq!(values.get(name).map(String::as_str), Some(value), "{name}");
        }
    }

    #[test]
    fn defaults_keep_tasks_across_a_restart() {
        let flags = parse(&[]).unwrap();
        assert_eq!(flags.executor_reregistration_timeout, None);
        assert_eq!(stout::duration::format(flags.recovery_timeout), "520weeks");
        assert_eq!(flags.reconfiguration_policy, "auto");
    }

    #[test]
    fn exactly_one_of_master_and_standalone_is_required() {
        let check = |arguments: &[&str]| parse(arguments).unwrap().check_master();
        assert_eq!(check(&[]), Ok(()));
        assert!(check(&["--standalone"]).unwrap_err().contains("mutually exclusive"));
        let nowhere = AgentFlags { standalone: true, ..AgentFlags::default() };
        assert_eq!(nowhere.check_master(), Ok(()));
        assert!(AgentFlags::default().check_master().unwrap_err().contains("--master is required"));
    }

    #[test]
    fn invalid_flag_values_are_rejected() {
        for arguments in [
            &["--executor_reregistration_timeout=20secs"][..],
            &["--reconfiguration_policy=foo"],
            &["--recover=nothing"],
            &["--default_container_open_files=0"],
            &["--gc_disk_headroom=1.5"],
            &["--containerizers=rkt"],
            &["--cgroups_root=/mesos"],
            &["--executor_reregistration_retry_interval=2secs", "--executor_reregistration_timeout=2secs"],
            &["--executor_environment_variables={\"A\":1}"],
            &["--image_providers=docker,rkt"],
            #[cfg(unix)]
            &["--image_provisioner_backend=zfs"],
            &["--docker_registry=hdfs://h/images"],
            &["--docker_registries={\"r\":{\"mirror\":[]}}"],
            &["--docker_config={\"auths\":1}"],
            &["--image_gc_config={\"image_disk_headroom\":0.1}"],
        ] {
            assert!(parse(arguments).is_err(), "{arguments:?}");
        }
        assert!(parse(&["--executor_environment_variables={\"A\":\"1\"}"]).is_ok());
    }
}
