//! The configuration of a container.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::Arc;

use mesos_api::v1;
use mesos_images::RuntimeConfig;
use serde::{Deserialize, Serialize};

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
/// use mesos_containerizer_api::ContainerConfig;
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
    /// The hard limits, where they differ from `resources`.
    pub limits: crate::Limits,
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
    /// instructions, which it reads through `ProxyProcess`. The proxy keeps the agent's
    /// privileges and no isolator applies to it: `user` only owns the sandbox and volumes and fetches URIs,
    /// and the variables of `command` are only used for the logger. It cannot have nested containers.
    pub stand_in: Option<String>,
    /// Whether the restrictions on capabilities, system calls, host paths and the image's user are lifted.
    pub privileged: bool,
    /// Whether no program can give its processes more privileges, whatever the isolators are.
    pub no_new_privileges: bool,
    /// The users that the image's `USER` may select. `None` allows all.
    pub image_users: Option<UserPolicy>,
    /// The user that was asked for, if the host lacks it. `user` then only owns the container, and a process with
    /// [`ProcessOptions`](mesos_api::oci::ProcessOptions) runs as this user of its image.
    pub user_without_account: Option<String>,
    /// The names of the variables that hooks have added. A process with those options gets them, and also those of its
    /// parent.
    pub hook_variables: BTreeSet<String>,
}

/// Decides whether a process may run as a user, given as a name of the host, as `UID` or as `UID:GID`.
#[derive(Clone)]
pub struct UserPolicy(pub Arc<dyn Fn(&str) -> bool + Send + Sync>);

impl fmt::Debug for UserPolicy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("UserPolicy").finish_non_exhaustive()
    }
}

impl PartialEq for UserPolicy {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl ContainerConfig {
    /// Creates a configuration that runs `command` in `directory` as the agent's user.
    pub fn new(command: v1::CommandInfo, directory: impl Into<PathBuf>) -> Self {
        Self { command, directory: directory.into(), ..Self::default() }
    }
}

/// The program that becomes the parent of each container on Linux, and sends it Ctrl-C on Windows.
///
/// It must call the containerizer's `launch_main`, as the Mesos binary does when invoked with
/// `containerizer-launch`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Helper {
    /// The executable. Defaults to the running one, which works even if its file has been replaced.
    pub program: PathBuf,
    /// Arguments that precede those passed to the containerizer's `launch_main`.
    pub arguments: Vec<String>,
}

impl Default for Helper {
    fn default() -> Self {
        Self { program: mesos_os::own_executable(), arguments: vec!["containerizer-launch".to_owned()] }
    }
}

/// A directory or device that outlives the container, such as a persistent volume or a `BLOCK` disk.
///
/// It appears in the sandbox as a symlink, or as a mount if the container has its own root filesystem. Unless
/// another container uses it, the directory (but not its contents) is assigned to the sandbox's owner. A
/// device belongs to the container's user only while the container has it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Volume {
    /// The target path, relative to the sandbox.
    pub path: PathBuf,
    /// The directory or device on the host, or a symlink to one.
    pub directory: PathBuf,
}
