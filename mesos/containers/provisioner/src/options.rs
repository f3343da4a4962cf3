//! Configuration of the provisioner.

use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use mesos_images::gc::GcConfig;
use mesos_images::{Credentials, Registries, Source};
use mesos_linux::user_namespace::IdMapping;

use crate::{Backend, HelperRunner};

/// The program that pulls images. It must call [`pull_main`](crate::pull_main).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Puller {
    /// The program's path. Defaults to the running executable, even if its file has since been replaced.
    pub program: PathBuf,
    /// Arguments that precede those of [`pull_main`](crate::pull_main).
    pub arguments: Vec<String>,
}

impl Default for Puller {
    fn default() -> Self {
        Self { program: PathBuf::from("/proc/self/exe"), arguments: vec!["image-pull".to_owned()] }
    }
}

impl Puller {
    pub(crate) fn command(&self) -> Command {
        let mut command = Command::new(&self.program);
        if let Some(name) = std::env::args_os().next() {
            command.arg0(name);
        }
        command.args(&self.arguments);
        command
    }
}

/// Resource limits for pulling one image.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// Maximum number of files, directories and links across all layers.
    pub entries_max: u64,
    /// Maximum total size of all files, and of each download, in bytes.
    pub bytes_max: u64,
    /// Maximum memory of the puller process, in bytes.
    pub memory_max: u64,
    /// Maximum number of concurrent downloads per image.
    pub downloads_max: usize,
}

impl Default for Limits {
    /// Returns limits of ten million files, 256 GB of data, 1 GB of memory and 3 concurrent downloads.
    fn default() -> Self {
        Self { entries_max: 10_000_000, bytes_max: 256 << 30, memory_max: 1 << 30, downloads_max: 3 }
    }
}

/// Settings that apply to all images on an agent.
#[derive(Debug, Clone)]
pub struct Options {
    /// `--docker_store_dir`: the directory that stores images and layers.
    pub store_dir: PathBuf,
    /// The directory for containers' root file systems: `provisioner` in the agent's work directory.
    pub provisioner_dir: PathBuf,
    /// `--docker_registry`: the source of images whose names include no registry.
    pub source: Source,
    /// `--docker_registries`: mirrors, certificates and plain HTTP.
    pub registries: Registries,
    /// `--docker_config`: the agent's registry credentials.
    pub credentials: Credentials,
    /// `--image_provisioner_backend`. If unset, the best available backend is used.
    pub backend: Option<Backend>,
    /// `--image_gc_config`. If unset, the provisioner removes images only on request, or for a pull.
    pub gc: Option<GcConfig>,
    /// `--fetcher_stall_timeout`: timeout for an unresponsive registry.
    pub stall_timeout: Duration,
    /// Resource limits for pulling one image.
    pub limits: Limits,
    /// The program that pulls images.
    pub puller: Puller,
    /// The process that runs credential helpers. If unset, this one does.
    pub helper_runner: Option<HelperRunner>,
    /// The ID mapping of this process, if it is in a user namespace. It determines the owners of unpacked files,
    /// so an image that was stored under another mapping is pulled again.
    pub id_mapping: Option<String>,
}

impl Options {
    /// Returns the default options with these two directories.
    pub fn new(store_dir: impl Into<PathBuf>, provisioner_dir: impl Into<PathBuf>) -> Self {
        Self {
            store_dir: store_dir.into(),
            provisioner_dir: provisioner_dir.into(),
            source: Source::default(),
            registries: Registries::default(),
            credentials: Credentials::default(),
            backend: None,
            gc: None,
            stall_timeout: Duration::from_secs(60),
            limits: Limits::default(),
            puller: Puller::default(),
            helper_runner: None,
            id_mapping: IdMapping::current().map(|mapping| mapping.to_string()),
        }
    }
}
