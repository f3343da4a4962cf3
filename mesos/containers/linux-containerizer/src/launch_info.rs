//! The isolation settings that isolators produce and a container's first process applies to itself.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use mesos_api::v1::CommandInfo;
use mesos_linux::KernelError;
use mesos_linux::capabilities::Capabilities;
use mesos_linux::cgroups::{Cgroup, DeviceRule, Version};
use mesos_linux::namespaces::{Children, Namespace};
use mesos_linux::process::Identity;
use mesos_linux::seccomp::Filters;
use mesos_provisioner::{NoCommand, RuntimeConfig};
use nix::sys::signal::Signal;
use serde::{Deserialize, Serialize};

use crate::cgroup_view::CgroupView;
use crate::gpus::Hook;
use crate::oci_process::OciProcess;

/// The child cgroup that holds a container's processes in cgroups v2, where a cgroup that limits its children
/// cannot contain processes.
pub(crate) const LEAF: &str = "leaf";

/// The isolation settings of a container's first process, in the order in which they are applied.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub(crate) struct LaunchInfo {
    /// The PID namespace in which the supervisor forks the process.
    pub(crate) children: Children,
    /// The cgroup that the launcher uses to track all of the container's processes.
    pub(crate) launcher: Option<Cgroup>,
    /// The directories of the cgroups to join.
    pub(crate) cgroups: Vec<PathBuf>,
    /// Existing namespaces to enter.
    pub(crate) enter: Vec<(Namespace, PathBuf)>,
    /// New namespaces to create.
    pub(crate) create: Vec<Namespace>,
    /// The hostname to set in a new UTS namespace.
    pub(crate) hostname: Option<String>,
    /// The mounts to create. Requires a new mount namespace.
    pub(crate) mounts: Vec<Mount>,
    /// What a container with an image finds in `/sys/fs/cgroup`. Earlier releases could not read a new kind of mount.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) cgroup_view: Option<CgroupView>,
    /// The mount namespace whose `/dev/shm` the container shares.
    #[serde(default)]
    pub(crate) shared_memory_of: Option<PathBuf>,
    /// Directories below which mounts still propagate to the host.
    #[serde(default)]
    pub(crate) shared: Vec<PathBuf>,
    /// The programs that prepare the root filesystem for devices.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) hooks: Option<Hooks>,
    /// The root filesystem.
    pub(crate) rootfs: Option<PathBuf>,
    /// The sandbox path inside the container, if it differs from the host path.
    pub(crate) sandbox: Option<PathBuf>,
    /// The umask, unless the container has an image.
    #[serde(default)]
    pub(crate) umask: Option<u32>,
    /// Environment variables, which the command's own override.
    pub(crate) environment: BTreeMap<String, String>,
    /// Resource limits as name, soft limit and hard limit.
    pub(crate) rlimits: Vec<(String, Option<u64>, Option<u64>)>,
    /// The capability bounding set, which also applies to all descendants.
    pub(crate) bounding_capabilities: Option<Capabilities>,
    /// The system call filters that leave setuid programs working.
    #[serde(default, skip_serializing_if = "Filters::is_empty")]
    pub(crate) image_seccomp: Filters,
    /// The user and group IDs of the image's `USER`, if the command runs with them.
    #[serde(default)]
    pub(crate) image_user: Option<(u32, u32)>,
    /// Supplementary groups in addition to the user's own.
    #[serde(default)]
    pub(crate) groups: Vec<u32>,
    /// The command's effective capabilities.
    pub(crate) effective_capabilities: Option<Capabilities>,
    /// Whether to set `no_new_privs`, so that executing a program cannot grant privileges.
    pub(crate) no_new_privileges: bool,
    /// The system call filters.
    pub(crate) seccomp: Filters,
    /// The image's runtime configuration.
    pub(crate) image: Option<RuntimeConfig>,
    /// The resolved settings of a process with `ProcessOptions`, which take precedence over the others.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) process: Option<OciProcess>,
    /// The indexes of the container's volumes that an isolator has handled.
    #[serde(skip)]
    pub(crate) volumes: BTreeSet<usize>,
}

impl LaunchInfo {
    /// Returns whether the container gets its own mount namespace.
    pub(crate) fn has_mounts(&self) -> bool {
        self.create.contains(&Namespace::Mount)
    }

    /// Returns whether the root filesystem may differ from the host's: it is the container's own or that of
    /// the container being debugged.
    pub(crate) fn leaves_host_root(&self) -> bool {
        self.rootfs.is_some() || self.enter.iter().any(|(kind, _)| *kind == Namespace::Mount)
    }

    /// Adds a cgroup to join. A process is in only one cgroup per hierarchy, so the deepest one wins.
    pub(crate) fn join(&mut self, cgroup: &Cgroup) -> Result<(), KernelError> {
        if self.cgroups.iter().any(|joined| joined.starts_with(cgroup.path())) {
            return Ok(());
        }
        let joined = match cgroup.version() {
            Version::V1 => cgroup.clone(),
            Version::V2 => {
                let leaf = cgroup.child(LEAF);
                leaf.create()?;
                leaf
            }
        };
        self.cgroups.push(joined.path().to_owned());
        Ok(())
    }

    /// Splits off and returns the image-related settings, for the task that the container's first process
    /// starts.
    pub(crate) fn split(&mut self) -> Self {
        let inner = std::mem::take(self);
        *self = Self {
            children: inner.children.clone(),
            launcher: inner.launcher.clone(),
            cgroups: inner.cgroups.clone(),
            enter: inner.enter.clone(),
            create: inner.create.clone(),
            hostname: inner.hostname.clone(),
            rlimits: inner.rlimits.clone(),
            volumes: inner.volumes.clone(),
            ..Self::default()
        };
        if self.children != Children::Here {
            let (kind, options) = ("proc".into(), String::new());
            self.mounts.push(Mount::Virtual { kind, to: RootedPath::new("/", "proc"), options });
        }
        Self {
            children: Children::Here,
            launcher: None,
            cgroups: Vec::new(),
            enter: Vec::new(),
            create: vec![Namespace::Mount],
            hostname: None,
            rlimits: Vec::new(),
            ..inner
        }
    }

    /// Returns the command's working directory, if the image specifies one.
    pub(crate) fn working_directory(&self) -> Option<PathBuf> {
        match &self.process {
            Some(process) => Some(process.directory.clone()),
            None => Some(Path::new("/").join(self.image.as_ref()?.working_dir.as_ref()?)),
        }
    }

    /// Returns the command to run, with the parts that it leaves to the image.
    pub(crate) fn complete(&self, command: &CommandInfo) -> Result<CommandInfo, NoCommand> {
        match (&self.image, &self.process) {
            (Some(image), Some(_)) => image.docker_command(command),
            (Some(image), None) => image.command(command),
            (None, _) => Ok(command.clone()),
        }
    }

    /// Returns the signal that the command gets in place of `SIGTERM`.
    pub(crate) fn stop_signal(&self) -> Signal {
        let signal = self.process.as_ref().and_then(|process| Signal::try_from(process.stop_signal).ok());
        signal.unwrap_or(Signal::SIGTERM)
    }

    /// Returns the signal that stops the container's first process. Process 1 translates `SIGTERM` itself.
    pub(crate) fn first_process_stop_signal(&self) -> Signal {
        if self.children == Children::New { Signal::SIGTERM } else { self.stop_signal() }
    }

    /// Returns the host path of the container's root filesystem.
    pub(crate) fn root(&self) -> &Path {
        self.rootfs.as_deref().unwrap_or(Path::new("/"))
    }

    /// Returns the identity of a process with `ProcessOptions`.
    pub(crate) fn process_identity(&self) -> Option<Identity> {
        Some(self.process.as_ref()?.ids.as_ref()?.identity().with_groups(&self.groups))
    }

    /// Returns the command's identity. An image's user writes to the sandbox through its owner's group.
    pub(crate) fn identity(&self, owner: Identity) -> Identity {
        if let Some(identity) = self.process_identity() {
            return identity;
        }
        let identity = match self.image_user {
            Some((user, group)) => {
                Identity { user: user.into(), group: group.into(), groups: vec![owner.group] }
            }
            None => owner,
        };
        identity.with_groups(&self.groups)
    }
}

/// A path resolved inside `root`, which symlinks cannot escape. An empty path refers to `root` itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RootedPath {
    pub(crate) root: PathBuf,
    pub(crate) path: PathBuf,
}

impl RootedPath {
    pub(crate) fn new(root: impl Into<PathBuf>, path: impl Into<PathBuf>) -> Self {
        let path = Some(path.into()).filter(|path| !path.is_empty());
        Self { root: root.into(), path: path.unwrap_or_else(|| ".".into()) }
    }

    /// Refers to the file or directory at a host path.
    pub(crate) fn at(path: impl Into<PathBuf>) -> Self {
        Self { root: path.into(), path: PathBuf::new() }
    }
}

/// A mount in the container's mount namespace.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Mount {
    /// A bind mount of a host file or directory.
    Bind {
        from: RootedPath,
        to: RootedPath,
        read_only: bool,
        /// Whether to create `to` if it is missing.
        make: bool,
    },
    /// A file that exists only in memory.
    Secret {
        data: Vec<u8>,
        to: RootedPath,
        make: bool,
        /// The user that may read the file, in addition to root.
        user: Option<String>,
        /// A directory to use as a temporary mount point.
        staging: PathBuf,
    },
    /// A filesystem without a backing device.
    Virtual {
        kind: String,
        to: RootedPath,
        options: String,
    },
    /// Hides the contents of a directory, except for a sandbox or volume below it.
    Mask {
        directory: PathBuf,
        except: PathBuf,
        /// More exceptions.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        others: Vec<PathBuf>,
    },
    /// A bind mount of an existing host path, with options of `mount(8)`.
    HostFile {
        from: PathBuf,
        to: RootedPath,
        options: Vec<String>,
    },
    Device(DeviceMount),
}

impl Mount {
    /// Returns the mount that hides the contents of `directory`, except for those of `visible` that are in it.
    pub(crate) fn hiding(directory: &Path, visible: &[&Path]) -> Self {
        let mut kept = visible.iter().filter(|path| path.starts_with(directory)).map(PathBuf::from);
        match kept.next() {
            Some(except) => Self::Mask { directory: directory.to_owned(), except, others: kept.collect() },
            None => Self::Virtual {
                kind: "tmpfs".into(),
                to: RootedPath::at(directory),
                options: "mode=0755".into(),
            },
        }
    }

    pub(crate) fn hides(&self, path: &Path) -> bool {
        match self {
            Self::Mask { directory, .. } | Self::Virtual { to: RootedPath { root: directory, .. }, .. } => {
                directory == path
            }
            _ => false,
        }
    }
}

/// A new device node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DeviceMount {
    pub(crate) to: RootedPath,
    pub(crate) device: DeviceRule,
    pub(crate) mode: u32,
    /// The owner, who defaults to the identity of a command of `user`.
    pub(crate) uid: Option<u32>,
    pub(crate) gid: Option<u32>,
    pub(crate) user: Option<String>,
    /// A directory to use as a temporary mount point.
    pub(crate) staging: PathBuf,
}

/// A container's hooks, and its state as the OCI runtime specification describes it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Hooks {
    pub(crate) id: String,
    /// The directory of the container's `config.json`.
    pub(crate) bundle: PathBuf,
    pub(crate) hooks: Vec<Hook>,
}

impl Hooks {
    pub(crate) const OCI_VERSION: &'static str = "1.0.2";
}
