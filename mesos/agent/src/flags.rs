//! What an agent can be told.

use std::path::PathBuf;
use std::time::Duration;

use mesos_coordination::MasterAddress;
use mesos_daemon::flags::{AccessFlags, LoggingFlags, NetworkFlags};
use mesos_images::gc::GcConfig;
use mesos_images::{Credentials, Registries, Source};
use mesos_modules::ModuleFlags;
use mesos_provisioner::Backend;
use stout::Bytes;
use stout::flags::{at_least, one_of, within};

/// The longest time that executors may take to come back.
pub const REREGISTRATION_TIMEOUT_MAX: Duration = Duration::from_secs(15);

stout::flags! {
    /// The flags of an agent. Names and defaults are those of Mesos 1.5.
    pub struct AgentFlags {
        use logging: LoggingFlags;
        use network: NetworkFlags;
        use access: AccessFlags;
        use modules: ModuleFlags;

        "Network" {
            /// Port to listen on.
            port: u16 = 5051,
        }

        "Cluster" {
            /// Where the master is: `host:port`, or `zk://host:port,host:port/path` where masters settle in ZooKeeper
            /// which of them leads, with `user:password@` before the hosts if need be. Required without
            /// --standalone.
            master: MasterAddress,

            /// Look for no master: containers are launched over the operator API alone.
            standalone: bool,

            /// How long ZooKeeper may be silent before the agent takes it that no master leads.
            #[flag(check(at_least(Duration::from_secs(1))))]
            zk_session_timeout: Duration = Duration::from_secs(10),

            /// The longest wait before the first word to a new master; later ones double.
            registration_backoff_factor: Duration = Duration::from_secs(1),

            /// The fault domain of the agent, as JSON.
            domain: Option<serde_json::Value>,

            /// Attributes of the machine: name:value pairs separated by semicolons.
            #[flag(file)]
            attributes: Option<String>,
        }

        "Identity" {
            /// File with the name and the secret by which the agent shows its master who it is: JSON, or both on one line.
            credential: Option<PathBuf>,

            /// How it does: crammd5.
            #[flag(check(one_of(&["crammd5"])))]
            authenticatee: String = String::from("crammd5"),

            /// The longest wait before it tries that again; later ones double.
            authentication_backoff_factor: Duration = Duration::from_secs(1),

            /// How long the master may take for it at first. That doubles, too.
            #[flag(check(at_least(Duration::from_millis(1))))]
            authentication_timeout_min: Duration = Duration::from_secs(5),

            /// How long the master may take for it at most.
            authentication_timeout_max: Duration = Duration::from_secs(60),
        }

        "Clients" {
            /// File with names and secrets of all who can show over HTTP who they are: JSON, or a name and a secret on each
            /// line.
            http_credentials: Option<PathBuf>,

            /// Whether executors that speak HTTP must show who they are: the agent gives each a token for that.
            authenticate_http_executors: bool,

            /// File with the key that these tokens are signed with. Executors can also use them where operators must show
            /// who they are, for the containers in their own.
            #[flag(deprecated("executor_secret_key"))]
            jwt_secret_key: Option<PathBuf>,

            /// Who decides what may be done: local, by --acls, or a module.
            authorizer: String = String::from("local"),
        }

        "Resources" {
            /// Resources of the machine: name(role):value pairs separated by semicolons, or a JSON array.
            /// What is not named among cpus, mem, disk and ports is found out.
            #[flag(file)]
            resources: Option<String>,

            /// Role of resources that name none.
            default_role: String = String::from("*"),
        }

        "Resource providers" {
            /// Directory with a file for each resource provider that the agent runs, as JSON. It must be there; providers
            /// can be added, changed and removed by the operator API.
            resource_provider_config_dir: Option<PathBuf>,

            /// Where kinds of disks come from: org_apache_mesos_UriDiskProfileAdaptor, whose parameters are in --modules, or
            /// another module.
            disk_profile_adaptor: Option<String>,

            /// Capabilities of the agent, as JSON. MULTI_ROLE, HIERARCHICAL_ROLE and RESERVATION_REFINEMENT are always
            /// there; RESOURCE_PROVIDER, which resource providers need, only if it is named.
            agent_features: Option<serde_json::Value>,
        }

        "Directories" {
            /// Directory for sandboxes and what the agent remembers.
            #[flag(required)]
            work_dir: PathBuf,

            /// Directory for what containers must outlive: not kept over a reboot.
            #[flag(default_is("/var/run/mesos for root, a temporary directory for others"))]
            runtime_dir: PathBuf = default_runtime_dir(),

            /// Directory of helper programs.
            #[flag(default_is("the directory of the running program"))]
            launcher_dir: PathBuf = default_launcher_dir(),

            /// Where an image sees its sandbox.
            sandbox_directory: String = String::from("/mnt/mesos/sandbox"),

            /// Directory that relative URIs of tasks are looked up in.
            frameworks_home: String,
        }

        "Executors" {
            /// Run containers as the user of the task or framework.
            switch_user: bool = true,

            /// The whole environment of executors, as a JSON object of strings. Without it they get the
            /// agent's, but for its own flags.
            #[flag(check(object_of_strings))]
            executor_environment_variables: Option<serde_json::Value>,

            /// Container details of executors that bring none, as JSON.
            default_container_info: Option<serde_json::Value>,

            /// How long a new executor may take to call.
            executor_registration_timeout: Duration = Duration::from_secs(60),

            /// How long executors may take to come back after a restart of the agent: at most 15 seconds.
            #[flag(check(within(Duration::ZERO..=REREGISTRATION_TIMEOUT_MAX)))]
            executor_reregistration_timeout: Duration = Duration::from_secs(2),

            /// How often executors of the old protocol are asked to come back. Must be less than the
            /// time they have for it.
            executor_reregistration_retry_interval: Option<Duration>,

            /// How long an executor may take to end when it is told to.
            executor_shutdown_grace_period: Duration = Duration::from_secs(5),

            /// Run command tasks with an executor that speaks HTTP.
            http_command_executor: bool,

            /// How many executors that are over are remembered for each framework.
            max_completed_executors_per_framework: u64 = 150,

            /// How often the output stream of a container shows that it is alive.
            #[flag(check(at_least(Duration::from_millis(1))))]
            http_heartbeat_interval: Duration = Duration::from_secs(30),
        }

        "Recovery" {
            /// What to do about executors of before a restart: reconnect, or cleanup, which ends them and
            /// then the agent.
            #[flag(check(one_of(&["reconnect", "cleanup"])))]
            recover: String = String::from("reconnect"),

            /// How long executors wait for the agent to come back before they end.
            recovery_timeout: Duration = Duration::from_secs(15 * 60),

            /// Whether anything unreadable ends the start. Otherwise it is counted and left out.
            strict: bool = true,

            /// Which changes of the configuration the agent may keep its id and its tasks with: equal, which
            /// means none, additive, or any.
            #[flag(check(one_of(&["equal", "additive", "any"])))]
            reconfiguration_policy: String = String::from("equal"),
        }

        "Garbage collection" {
            /// How long sandboxes are kept, at most.
            gc_delay: Duration = Duration::from_secs(7 * 24 * 3600),

            /// How much of the disk shall stay free: sandboxes are kept for less long as it fills up.
            #[flag(check(within(0.0..=1.0)))]
            gc_disk_headroom: f64 = 0.1,

            /// How often the disk is looked at.
            #[flag(check(at_least(Duration::from_millis(1))))]
            disk_watch_interval: Duration = Duration::from_secs(60),
        }

        "Images" {
            /// Kinds of images that containers can be made of: docker, which is also for those of OCI. Without it, none.
            #[flag(check(one_of(&["docker"])))]
            image_providers: String,

            /// How a root file system is made of an image's layers: overlay, copy, or bind. The best that works
            /// here, unless it is said.
            image_provisioner_backend: Option<Backend>,

            /// Where images come from whose names tell no registry: the URL of a registry, or a directory with
            /// archives of images.
            docker_registry: Source,

            /// What is to be known of registries, as JSON: by host, its mirrors, plain_http, and ca_file.
            #[flag(check(registries))]
            docker_registries: Option<serde_json::Value>,

            /// Who the agent is to registries: what docker login writes to its config.json.
            docker_config: Credentials,

            /// Directory for images and their layers.
            #[flag(default_is("mesos/store/docker in the directory for temporary files"))]
            docker_store_dir: PathBuf = std::env::temp_dir().join("mesos/store/docker"),

            /// When unused images are removed, as JSON: image_disk_headroom, image_disk_watch_interval,
            /// excluded_images. Without it, when somebody asks for it.
            #[flag(check(image_gc_config))]
            image_gc_config: Option<serde_json::Value>,
        }

        "Docker containerizer" {
            /// Unix socket of the Docker engine.
            docker_socket: PathBuf = PathBuf::from("/var/run/docker.sock"),

            /// How long the Docker engine may take to answer.
            #[flag(check(at_least(Duration::from_millis(100))))]
            docker_timeout: Duration = Duration::from_secs(60),

            /// How long the Docker engine may take to pull an image.
            docker_pull_timeout: Duration = Duration::from_secs(30 * 60),

            /// How long a Docker container that is destroyed may take to end before it is killed.
            docker_stop_timeout: Duration = Duration::ZERO,

            /// How long a Docker container that has ended is kept before it is removed.
            docker_remove_delay: Duration = Duration::from_secs(6 * 60 * 60),

            /// End Docker containers of an earlier agent with this work directory that are not recovered.
            docker_kill_orphans: bool = true,
        }

        "Containers" {
            /// Containerizers to use, separated by commas: mesos, and docker for containers of that type.
            #[flag(check(one_of(&["mesos", "docker", "docker,mesos", "mesos,docker"])))]
            containerizers: String = String::from("mesos"),

            /// Isolators to use, separated by commas: what bounds, measures and hides what containers have. The page on
            /// isolation has them all; modules can be others.
            isolation: String = String::from("posix/cpu,posix/mem"),

            /// How the processes of containers are found and ended: linux, by their cgroup, or posix, by their
            /// ancestry.
            #[flag(default_is("linux for root where cgroups are mounted, posix elsewhere"))]
            launcher: Option<String>,

            /// What keeps the output of containers: the files `stdout` and `stderr` of the sandbox, which are
            /// bounded; or org_apache_mesos_LogrotateContainerLogger, which can be told how; or a module that gets a copy.
            container_logger: Option<String>,

            /// How long a download may stand still.
            fetcher_stall_timeout: Duration = Duration::from_secs(60),

            /// How much room the files may take that are kept for URIs with `cache`.
            fetcher_cache_size: Bytes = Bytes(2 << 30),

            /// Where those files are kept; `fetch` in the work directory if unset. They are removed when the agent starts.
            fetcher_cache_dir: Option<PathBuf>,

            /// Certificates, as PEM, that are trusted for https URIs beside those of the system. The users of tasks must
            /// be able to read the file.
            fetcher_ca_file: Option<PathBuf>,

            /// Whether the server of an https URI must show a certificate that is trusted.
            fetcher_verify_tls: bool = true,

            /// Directory with `bin/hadoop`, which fetches hdfs and other URIs; else HADOOP_HOME counts, and then PATH.
            hadoop_home: String,

            /// How long Hadoop's client may take for one URI.
            fetcher_hadoop_timeout: Duration = Duration::from_mins(30),
        }

        "Isolation" {
            /// Where hierarchies of cgroups are mounted that nobody has mounted yet.
            cgroups_hierarchy: PathBuf = PathBuf::from("/sys/fs/cgroup"),

            /// The cgroup in each hierarchy in which containers have theirs. Agents on one machine need one each.
            #[flag(check(below_hierarchy))]
            cgroups_root: String = String::from("mesos"),

            /// Let a container have no more processor time than its cpus, even if nobody else wants it.
            cgroups_enable_cfs: bool,

            /// Count swap as memory.
            cgroups_limit_swap: bool,

            /// Count processes and threads with cgroups/cpu.
            cgroups_cpu_enable_pids_and_tids_count: bool,

            /// How many processes and threads a container may have, with cgroups/pids.
            cgroups_pids_max: Option<u64>,

            /// The first half of the network class of containers, with cgroups/net_cls, such as 0x0012.
            cgroups_net_cls_primary_handle: Option<String>,

            /// The first and the last number that the second half is taken from, such as 0x0001,0xffff.
            cgroups_net_cls_secondary_handles: Option<String>,

            /// Let containers whose cpus can be taken back come last.
            revocable_cpu_low_priority: bool = true,

            /// Devices that containers may use beside the usual ones, with cgroups/devices, as JSON:
            /// {"allowed_devices": [{"device": {"path": "/dev/fuse"}, "access": {"read": true}}]}
            allowed_devices: Option<serde_json::Value>,

            /// Capabilities of containers that do not say theirs, with linux/capabilities, as JSON:
            /// {"capabilities": ["NET_RAW"]}
            #[flag(deprecated("allowed_capabilities"))]
            effective_capabilities: Option<serde_json::Value>,

            /// Capabilities that containers can have at most, with linux/capabilities, as JSON.
            bounding_capabilities: Option<serde_json::Value>,

            /// Let no container see the processes of the machine, with namespaces/pid.
            disallow_sharing_agent_pid_namespace: bool,

            /// Directory of profiles for linux/seccomp.
            seccomp_config_dir: Option<PathBuf>,

            /// File in that directory that says which system calls containers may make, as Docker writes it.
            seccomp_profile_name: Option<String>,

            /// How often is looked what the files of containers take, with disk/du.
            #[flag(check(at_least(Duration::from_millis(1))))]
            container_disk_watch_interval: Duration = Duration::from_secs(15),

            /// End containers whose files take more than their disk, with disk/du; let their writes fail, with disk/xfs.
            enforce_container_disk_quota: bool,

            /// The projects of XFS that sandboxes and persistent volumes may become, with disk/xfs.
            xfs_project_range: String = String::from("[5000-10000]"),

            /// What is counted of containers, with cgroups/perf_event, by the names of `perf list`, separated by commas.
            perf_events: Option<String>,

            /// How often it is counted.
            perf_interval: Duration = Duration::from_secs(60),

            /// For how long it is counted, each time.
            perf_duration: Duration = Duration::from_secs(10),

            /// Numbers of the graphics processors that containers may get, with gpu/nvidia, separated by commas. All
            /// that are there, unless given.
            nvidia_gpu_devices: Option<String>,

            /// Directory of descriptions of the networks that containers can join, with network/cni.
            network_cni_config_dir: Option<PathBuf>,

            /// Directories of plugins for these networks, separated by colons.
            network_cni_plugins_dir: Option<String>,

            /// Directories with the sockets or .spec files of plugins for docker/volume, separated by colons.
            docker_volume_plugins_dir: String = mesos_containerizer::IsolationOptions::default().docker_volume_plugins_dir,

            /// How often is looked on which ports containers listen, with network/ports.
            #[flag(check(at_least(Duration::from_millis(1))))]
            container_ports_watch_interval: Duration = Duration::from_secs(30),

            /// Let containers listen on ports that are not among the agent's resources.
            check_agent_port_range_only: bool,
        }
    }
}

/// Where containers are remembered: a root agent has a place of its own for it.
fn default_runtime_dir() -> PathBuf {
    if nix::unistd::geteuid().is_root() {
        PathBuf::from("/var/run/mesos")
    } else {
        std::env::temp_dir().join(format!("mesos-{}", nix::unistd::geteuid())).join("runtime")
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
        false => Err("it must be a relative path".to_owned()),
    }
}

fn registries(value: &Option<serde_json::Value>) -> Result<(), String> {
    value.iter().try_for_each(|value| Registries::from_json(value).map(drop))
}

/// Names of images are looked at again when their registry is known.
fn image_gc_config(value: &Option<serde_json::Value>) -> Result<(), String> {
    value.iter().try_for_each(|value| GcConfig::from_json(value, &Source::default()).map(drop))
}

fn object_of_strings(value: &Option<serde_json::Value>) -> Result<(), String> {
    let Some(value) = value else { return Ok(()) };
    match value.as_object() {
        Some(object) if object.values().all(serde_json::Value::is_string) => Ok(()),
        _ => Err("it must be a JSON object whose values are strings".to_owned()),
    }
}

impl AgentFlags {
    /// Checks that the agent knows whether it has a master.
    ///
    /// # Errors
    ///
    /// It does not, or was told both.
    pub fn check_master(&self) -> Result<(), String> {
        match (self.master == MasterAddress::default(), self.standalone) {
            (true, false) => Err("--master is missing; an agent that needs none is --standalone".to_owned()),
            (false, true) => Err("--master and --standalone exclude each other".to_owned()),
            _ => Ok(()),
        }
    }

    /// Checks what no single flag can be checked for.
    ///
    /// # Errors
    ///
    /// What does not fit together.
    pub fn check(&self) -> Result<(), String> {
        if let Some(interval) = self.executor_reregistration_retry_interval
            && interval >= self.executor_reregistration_timeout
        {
            return Err(format!(
                "--executor_reregistration_retry_interval ({}) must be less than --executor_reregistration_timeout ({})",
                stout::duration::format(interval),
                stout::duration::format(self.executor_reregistration_timeout)
            ));
        }
        Ok(())
    }
}

/// A message that a flag holds as JSON.
pub(crate) fn message<M: mesos_api::Message>(value: &serde_json::Value) -> Result<M, String> {
    mesos_api::json::from_slice(value.to_string().as_bytes()).map_err(|error| error.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;
    use stout::flags::{Parsed, Parser};

    fn parse(arguments: &[&str]) -> Result<AgentFlags, String> {
        let parser = Parser::new("agent", "test").environment_from("MESOS_", Vec::<(String, String)>::new());
        let all = ["--master=127.0.0.1:5050", "--work_dir=/w"].iter().chain(arguments);
        match parser.parse::<AgentFlags>(all.copied()).map_err(|error| error.to_string())? {
            Parsed::Flags { flags, .. } => flags.check().map(|()| flags),
            _ => Err("help".to_owned()),
        }
    }

    #[test]
    fn defaults_are_those_of_mesos() {
        let flags = parse(&[]).unwrap();
        let values: std::collections::BTreeMap<_, _> =
            stout::flags::Flags::values(&flags).into_iter().collect();
        for (name, value) in [
            ("port", "5051"),
            ("executor_registration_timeout", "1mins"),
            ("executor_reregistration_timeout", "2secs"),
            ("executor_shutdown_grace_period", "5secs"),
            ("recover", "reconnect"),
            ("recovery_timeout", "15mins"),
            ("strict", "true"),
            ("reconfiguration_policy", "equal"),
            ("gc_delay", "1weeks"),
            ("gc_disk_headroom", "0.1"),
            ("disk_watch_interval", "1mins"),
            ("max_completed_executors_per_framework", "150"),
        ] {
            assert_eq!(values.get(name).map(String::as_str), Some(value), "{name}");
        }
    }

    #[test]
    fn master_is_there_or_is_not_wanted() {
        let check = |arguments: &[&str]| parse(arguments).unwrap().check_master();
        assert_eq!(check(&[]), Ok(()));
        assert!(check(&["--standalone"]).unwrap_err().contains("exclude each other"));
        let nowhere = AgentFlags { standalone: true, ..AgentFlags::default() };
        assert_eq!(nowhere.check_master(), Ok(()));
        assert!(AgentFlags::default().check_master().unwrap_err().contains("--master is missing"));
    }

    #[test]
    fn what_makes_no_sense_is_refused_at_start() {
        for arguments in [
            &["--executor_reregistration_timeout=20secs"][..],
            &["--reconfiguration_policy=foo"],
            &["--recover=nothing"],
            &["--gc_disk_headroom=1.5"],
            &["--containerizers=rkt"],
            &["--cgroups_root=/mesos"],
            &["--executor_reregistration_retry_interval=2secs"],
            &["--executor_environment_variables={\"A\":1}"],
            &["--image_providers=appc"],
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
