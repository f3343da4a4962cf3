//! What isolators want of a container's first process, which does it to itself.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use mesos_linux::KernelError;
use mesos_linux::capabilities::Capabilities;
use mesos_linux::cgroups::{Cgroup, Version};
use mesos_linux::namespaces::{Children, Namespace};
use mesos_linux::seccomp::Filters;
use mesos_provisioner::RuntimeConfig;
use serde::{Deserialize, Serialize};

/// In version 2 a cgroup that bounds others holds no processes: those of a container are in this one below its own.
const LEAF: &str = "leaf";

/// In the order in which it is done.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub(crate) struct LaunchInfo {
    /// Where the process is, as its parent arranges it.
    pub(crate) children: Children,
    /// The cgroup by which the launcher finds all processes of the container.
    pub(crate) launcher: Option<Cgroup>,
    /// Directories of the cgroups that it joins.
    pub(crate) cgroups: Vec<PathBuf>,
    /// Namespaces of others that it enters.
    pub(crate) enter: Vec<(Namespace, PathBuf)>,
    /// Namespaces that it gets anew.
    pub(crate) create: Vec<Namespace>,
    /// The name that it gives the machine, in a namespace of its own.
    pub(crate) hostname: Option<String>,
    /// What it mounts. Takes a mount namespace of its own.
    pub(crate) mounts: Vec<Mount>,
    /// Directories below which the machine sees what it mounts, all the same.
    #[serde(default)]
    pub(crate) shared: Vec<PathBuf>,
    /// The directory that becomes its root.
    pub(crate) rootfs: Option<PathBuf>,
    /// The sandbox as it sees it, if that is not where the machine has it.
    pub(crate) sandbox: Option<PathBuf>,
    /// Variables that the command's own win over.
    pub(crate) environment: BTreeMap<String, String>,
    /// Resource limits by name, soft and hard.
    pub(crate) rlimits: Vec<(String, Option<u64>, Option<u64>)>,
    /// What it and all that come after it can ever do.
    pub(crate) bounding_capabilities: Option<Capabilities>,
    /// What the command can do.
    pub(crate) effective_capabilities: Option<Capabilities>,
    /// Whether programs that it executes give it no more rights.
    pub(crate) no_new_privileges: bool,
    /// The system calls it may make.
    pub(crate) seccomp: Filters,
    /// What its image says about commands.
    pub(crate) image: Option<RuntimeConfig>,
    /// Which volumes of the container somebody has seen to, by their place among them.
    #[serde(skip)]
    pub(crate) volumes: BTreeSet<usize>,
}

impl LaunchInfo {
    /// Whether what it mounts is for the container alone.
    pub(crate) fn has_mounts(&self) -> bool {
        self.create.contains(&Namespace::Mount)
    }

    /// Whether its root may be another than the machine's: its own, or that of a container which it looks into.
    pub(crate) fn leaves_machine(&self) -> bool {
        self.rootfs.is_some() || self.enter.iter().any(|(kind, _)| *kind == Namespace::Mount)
    }

    /// Lets it join a cgroup. A process is in one cgroup of a hierarchy: of several, that is the lowest.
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

    /// Leaves the image to a process that the container's first one starts; returns what that one does to itself.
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
            self.mounts.push(Mount::Virtual { kind, to: Within::new("/", "proc"), options });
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

    /// Where the command starts, if the image says it.
    pub(crate) fn working_directory(&self) -> Option<PathBuf> {
        Some(Path::new("/").join(self.image.as_ref()?.working_dir.as_ref()?))
    }

    /// The container's root, as the machine has it.
    pub(crate) fn root(&self) -> &Path {
        self.rootfs.as_deref().unwrap_or(Path::new("/"))
    }
}

/// A path that is looked up within a directory: no link leads out of it. Without a path it is whatever is at `root`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Within {
    pub(crate) root: PathBuf,
    pub(crate) path: PathBuf,
}

impl Within {
    pub(crate) fn new(root: impl Into<PathBuf>, path: impl Into<PathBuf>) -> Self {
        let path = Some(path.into()).filter(|path| !path.as_os_str().is_empty());
        Self { root: root.into(), path: path.unwrap_or_else(|| ".".into()) }
    }

    /// Whatever is at a path of the machine, be it a file or a directory.
    pub(crate) fn at(path: impl Into<PathBuf>) -> Self {
        Self { root: path.into(), path: PathBuf::new() }
    }
}

/// Something that a container mounts for itself.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum Mount {
    /// A file or directory of the machine.
    Bind {
        from: Within,
        to: Within,
        read_only: bool,
        /// Whether `to` is made if it is missing.
        make: bool,
    },
    /// A file that is in memory only.
    Secret {
        data: Vec<u8>,
        to: Within,
        make: bool,
        /// Who may read it, if not root alone.
        user: Option<String>,
        /// A directory on which something can be mounted for a moment.
        staging: PathBuf,
    },
    /// A file system without a device.
    Virtual { kind: String, to: Within, options: String },
}
