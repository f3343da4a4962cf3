//! What a caller says about a container, and what an agent says about all of them.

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

/// What a container is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ContainerClass {
    /// Runs an executor, a task of a group, or something standalone.
    #[default]
    Default,
    /// Looks into its parent: shares the parent's sandbox and environment, and ends when the agent restarts.
    Debug,
}

/// What to run, where, and as whom.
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
    /// The command: shell text or argv, its environment, and the URIs that are fetched first.
    pub command: v1::CommandInfo,
    /// The sandbox: created if it is missing, and the working directory of the command.
    ///
    /// For a nested container it is ignored: its sandbox is `<parent's>/containers/<id>`, and that
    /// of a [`ContainerClass::Debug`] container is its parent's.
    pub directory: PathBuf,
    /// Who runs the command, and who owns the sandbox; the agent's own user if unset.
    ///
    /// Already decided by the caller, who knows `--switch_user`: `command.user` is not looked at.
    /// A nested container without a user runs as its parent's.
    pub user: Option<String>,
    /// What the container may use. Reported as limits in its statistics, and enforced by those isolators that do.
    ///
    /// A nested container shares those of its root. One right below that may have `cpus` and `mem`, which are a part of them.
    pub resources: Vec<v1::Resource>,
    /// What the environment starts from. `MESOS_SANDBOX` and the command's own variables are added
    /// to it and win; a missing `PATH` is filled in.
    pub environment: BTreeMap<String, String>,
    /// What the container is for.
    pub class: ContainerClass,
    /// Where the container's pid is also written, before its command starts (`forked.pid`).
    pub pid_checkpoint: Option<PathBuf>,
    /// Container details of the task, for the isolators: volumes, limits, rights. What none of them can do is refused.
    pub container: Option<v1::ContainerInfo>,
    /// Directories that outlive it, such as persistent volumes.
    pub volumes: BTreeSet<Volume>,
    /// Directories that it sees where the machine has them, and below which the machine sees what it mounts. They are made if
    /// they are missing. This is for plugins of the agent: no framework can ask for it.
    pub shared_directories: Vec<PathBuf>,
    /// The directory that becomes the root of the container, such as an image that was unpacked. The machine's own if
    /// unset. It takes the isolator `filesystem/linux`.
    pub rootfs: Option<PathBuf>,
    /// What an image says about commands in it. The containerizer sets this and the root, if `container` has an image.
    pub image: Option<RuntimeConfig>,
    /// The roots of images that are volumes, by their place among those of `container`.
    pub image_volumes: BTreeMap<usize, PathBuf>,
    /// The image is not for the command, but for what that starts: the command is an executor, and a program of the
    /// machine.
    pub image_is_for_task: bool,
    /// Belongs to no executor: kept over an agent's restart although no one claims it.
    pub standalone: bool,
    /// Waits for somebody to read its output, and has a standard input that can be written. Without
    /// this only a container with a terminal can be [attached](crate::Containerizer::attach) to.
    pub session: bool,
    /// Makes the command a stand-in for a container that somebody else runs; these are its instructions, which it gets
    /// from [`StandIn`](crate::StandIn). It keeps the agent's rights and no isolator applies to it: `user` only owns the
    /// sandbox and the volumes, and fetches, and the variables of `command` count only for the logger. Nothing can be
    /// nested in it.
    pub stand_in: Option<String>,
}

impl ContainerConfig {
    /// A container that runs `command` in `directory` as the agent's own user.
    pub fn new(command: v1::CommandInfo, directory: impl Into<PathBuf>) -> Self {
        Self { command, directory: directory.into(), ..Self::default() }
    }
}

/// The program that becomes the parent of each container.
///
/// It must end up in [`launch_main`](crate::launch_main): the one binary, called with
/// `containerizer-launch`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Helper {
    /// The program; the running one by default, even if its file was replaced meanwhile.
    pub program: PathBuf,
    /// What stands before the arguments of [`launch_main`](crate::launch_main).
    pub arguments: Vec<String>,
}

impl Default for Helper {
    fn default() -> Self {
        Self { program: PathBuf::from("/proc/self/exe"), arguments: vec!["containerizer-launch".to_owned()] }
    }
}

/// Where the sandboxes of standalone containers are, and how long they stay.
#[derive(Clone)]
pub struct StandaloneSandboxes {
    /// Holds each of them by the id of its container, and nothing else.
    pub directory: PathBuf,
    /// Tells how long after its end a container is removed, as things are now. It may block.
    pub age_max: Arc<dyn Fn() -> Duration + Send + Sync>,
}

impl fmt::Debug for StandaloneSandboxes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "StandaloneSandboxes({})", self.directory.display())
    }
}

/// What holds for all containers of an agent.
#[derive(Debug, Clone)]
pub struct Options {
    /// `--runtime_dir`: what survives an agent's restart, but not a reboot.
    pub runtime_dir: PathBuf,
    /// How URIs are fetched.
    pub fetcher: FetchOptions,
    /// Without this, URIs that ask for the cache are fetched anew each time.
    pub fetcher_cache: Option<Cache>,
    /// How large `stdout` and `stderr` of a sandbox grow, and what becomes of the older ones.
    pub logs: Logs,
    /// Gets a copy of what containers print.
    pub logger: Option<Extension<dyn ContainerLogger>>,
    /// The program that becomes the parent of each container.
    pub helper: Helper,
    /// How long a destroyed container may take to be gone before its helper is killed as well.
    pub destroy_timeout: Duration,
    /// How containers are kept apart.
    pub isolation: Isolation,
    /// Gives containers the files of images. Without it, images are refused.
    pub provisioner: Option<Provisioner>,
    /// Without this, the sandbox of a standalone container stays until somebody removes the container.
    pub standalone_sandboxes: Option<StandaloneSandboxes>,
    /// How often old sandboxes are looked for, and what could not be removed of a container is tried again.
    pub tidy_interval: Duration,
}

impl Options {
    /// The defaults, with `runtime_dir` for what must survive a restart of the agent. Nothing is kept apart.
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
            tidy_interval: Duration::from_secs(60),
        }
    }
}
