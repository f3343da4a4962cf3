//! Per-container configuration and agent-wide containerizer options.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1;
use mesos_fetcher::{Cache, FetchOptions};
use mesos_modules::{ContainerLogger, Extension};
use mesos_provisioner::{Provisioner, RuntimeConfig};

use crate::{Isolation, Logs, Volume};

/// The purpose of a container.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ContainerClass {
    /// Runs an executor, a task of a task group, or a standalone command.
    #[default]
    Default,
    /// Inspects its parent: shares the parent's sandbox and environment, and is destroyed when the agent
    /// restarts.
    Debug,
}

/// The command, sandbox, user and other settings of a container.
///
/// ```
/// use mesos_api::v1;
/// use mesos_containerizer::ContainerConfig;
///
/// let command = v1::CommandInfo { value: Some("echo hello".into()), ..Default::default() };
/// let config = ContainerConfig::new(command, "/var/lib/mesos/sandbox");
/// assert!(config.user.is_none());
/// ```
#[derive(Debug, Clone, PartialEq, Default)]
pub struct ContainerConfig {
    /// The command (shell text or argv), its environment, and the URIs to fetch before it starts.
    pub command: v1::CommandInfo,
    /// The sandbox, which is created if missing and is the command's working directory.
    ///
    /// Ignored for a nested container, whose sandbox is `<parent sandbox>/containers/<id>`. A
    /// [`ContainerClass::Debug`] container uses its parent's sandbox.
    pub directory: PathBuf,
    /// The user that runs the command and owns the sandbox. Defaults to the agent's user.
    ///
    /// The caller has already resolved this using `--switch_user`, so `command.user` is ignored. A nested
    /// container without a user inherits its parent's.
    pub user: Option<String>,
    /// The allocated resources. They are reported as limits in the statistics and enforced by isolators that
    /// support it.
    ///
    /// A nested container shares the resources of its root container. A direct child of the root may have its
    /// own `cpus` and `mem`, which count toward the root's.
    pub resources: Vec<v1::Resource>,
    /// The base environment. `MESOS_SANDBOX` and the command's own variables override it, and `PATH` gets a
    /// default if unset.
    pub environment: BTreeMap<String, String>,
    /// The purpose of the container.
    pub class: ContainerClass,
    /// An additional file that receives the container's pid before the command starts (`forked.pid`).
    pub pid_checkpoint: Option<PathBuf>,
    /// The task's container settings for the isolators: volumes, limits and privileges. Settings that no
    /// isolator supports are rejected.
    pub container: Option<v1::ContainerInfo>,
    /// Directories that outlive the container, such as persistent volumes.
    pub volumes: BTreeSet<Volume>,
    /// Directories that appear at their host paths in the container, with mounts below them propagating to
    /// the host. They are created if missing. Only agent plugins use this; frameworks cannot request it.
    pub shared_directories: Vec<PathBuf>,
    /// The container's root filesystem, such as an unpacked image. Defaults to the host's. Requires the
    /// `filesystem/linux` isolator.
    pub rootfs: Option<PathBuf>,
    /// The image's runtime configuration. The containerizer sets this and `rootfs` if `container` has an
    /// image.
    pub image: Option<RuntimeConfig>,
    /// The root filesystems of image volumes, keyed by their index in the volumes of `container`.
    pub image_volumes: BTreeMap<usize, PathBuf>,
    /// Whether the image applies to the task instead of the command. In that case the command is an executor
    /// that runs from the host filesystem and starts the task.
    pub image_is_for_task: bool,
    /// Whether the container has no executor. It survives an agent restart even though no executor claims it.
    pub standalone: bool,
    /// Whether the container holds its output until a client attaches, and has a writable standard input.
    /// Otherwise only a container with a terminal can be [attached](crate::Containerizer::attach) to.
    pub session: bool,
    /// Makes the command a proxy process for a container in an external runtime. The value holds its
    /// instructions, which it reads through [`ProxyProcess`](crate::ProxyProcess). The proxy keeps the agent's
    /// privileges and no isolator applies to it: `user` only owns the sandbox and volumes and fetches URIs,
    /// and the variables of `command` are only used for the logger. It cannot have nested containers.
    pub stand_in: Option<String>,
}

impl ContainerConfig {
    /// Creates a configuration that runs `command` in `directory` as the agent's user.
    pub fn new(command: v1::CommandInfo, directory: impl Into<PathBuf>) -> Self {
        Self { command, directory: directory.into(), ..Self::default() }
    }
}

/// The program that becomes the parent of each container.
///
/// It must call [`launch_main`](crate::launch_main), as the Mesos binary does when invoked with
/// `containerizer-launch`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Helper {
    /// The executable. Defaults to the running one, which works even if its file has been replaced.
    pub program: PathBuf,
    /// Arguments that precede those passed to [`launch_main`](crate::launch_main).
    pub arguments: Vec<String>,
}

impl Default for Helper {
    fn default() -> Self {
        Self { program: PathBuf::from("/proc/self/exe"), arguments: vec!["containerizer-launch".to_owned()] }
    }
}

/// The location and retention period of standalone container sandboxes.
#[derive(Clone)]
pub struct StandaloneSandboxes {
    /// Contains one sandbox per container ID and nothing else.
    pub directory: PathBuf,
    /// Returns the current delay between a container's termination and its removal. May block.
    pub age_max: Arc<dyn Fn() -> Duration + Send + Sync>,
}

impl fmt::Debug for StandaloneSandboxes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StandaloneSandboxes({})", self.directory.display())
    }
}

/// Options that apply to all containers of an agent.
#[derive(Debug, Clone)]
pub struct Options {
    /// `--runtime_dir`: holds state that survives an agent restart but not a reboot.
    pub runtime_dir: PathBuf,
    /// Options for fetching URIs.
    pub fetcher: FetchOptions,
    /// The fetcher cache. If unset, URIs that request caching are downloaded every time.
    pub fetcher_cache: Option<Cache>,
    /// Size limits and rotation of a sandbox's `stdout` and `stderr`.
    pub logs: Logs,
    /// A module that receives a copy of container output.
    pub logger: Option<Extension<dyn ContainerLogger>>,
    /// The program that becomes the parent of each container.
    pub helper: Helper,
    /// How long to wait for a destroyed container to exit before also killing its helper.
    pub destroy_timeout: Duration,
    /// The launcher and isolators.
    pub isolation: Isolation,
    /// Provisions container images. If unset, images are rejected.
    pub provisioner: Option<Provisioner>,
    /// If unset, a standalone container's sandbox is kept until the container is explicitly removed.
    pub standalone_sandboxes: Option<StandaloneSandboxes>,
    /// The interval between scans for expired sandboxes and between retries of failed container cleanups.
    pub cleanup_interval: Duration,
}

impl Options {
    /// Creates the default options, with no isolation. `runtime_dir` holds the state that must survive an
    /// agent restart.
    pub fn new(runtime_dir: impl Into<PathBuf>) -> Self {
        Self {
            runtime_dir: runtime_dir.into(),
            fetcher: FetchOptions::default(),
            fetcher_cache: None,
            logs: Logs::default(),
            logger: None,
            helper: Helper::default(),
            destroy_timeout: Duration::from_secs(60),
            isolation: Isolation::posix(),
            provisioner: None,
            standalone_sandboxes: None,
            cleanup_interval: Duration::from_secs(60),
        }
    }
}
