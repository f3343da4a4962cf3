//! What holds for all images of an agent.

use std::path::PathBuf;
use std::time::Duration;

use mesos_images::gc::GcConfig;
use mesos_images::{Credentials, Registries, Source};

use crate::Backend;

/// The program that pulls images, and must end up in [`pull_main`](crate::pull_main).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Puller {
    /// The program; the running one by default, even if its file was replaced meanwhile.
    pub program: PathBuf,
    /// What stands before the arguments of [`pull_main`](crate::pull_main).
    pub arguments: Vec<String>,
}

impl Default for Puller {
    fn default() -> Self {
        Self { program: PathBuf::from("/proc/self/exe"), arguments: vec!["image-pull".to_owned()] }
    }
}

/// How much one image may cost.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Limits {
    /// Files, directories and links of all layers together.
    pub entries_max: u64,
    /// Bytes of all files together, and of each download.
    pub bytes_max: u64,
    /// Bytes of memory that a pull may use.
    pub memory_max: u64,
    /// Downloads of one image at the same time.
    pub downloads_max: usize,
}

impl Default for Limits {
    /// Ten million files, 256 GB, 1 GB of memory, 3 downloads.
    fn default() -> Self {
        Self { entries_max: 10_000_000, bytes_max: 256 << 30, memory_max: 1 << 30, downloads_max: 3 }
    }
}

/// What holds for all images of an agent.
#[derive(Debug, Clone, PartialEq)]
pub struct Options {
    /// `--docker_store_dir`: where images and layers are kept.
    pub store_dir: PathBuf,
    /// Where root file systems of containers are: `provisioner` in the agent's work directory.
    pub provisioner_dir: PathBuf,
    /// `--docker_registry`: where images come from whose names do not say it.
    pub source: Source,
    /// `--docker_registries`: mirrors, certificates and plain HTTP.
    pub registries: Registries,
    /// `--docker_config`: who the agent is to registries.
    pub credentials: Credentials,
    /// `--image_provisioner_backend`; the best that works if unset.
    pub backend: Option<Backend>,
    /// `--image_gc_config`; nothing is removed without being asked for if unset.
    pub gc: Option<GcConfig>,
    /// `--fetcher_stall_timeout`: how long a registry may be silent.
    pub stall_timeout: Duration,
    /// How much one image may cost.
    pub limits: Limits,
    /// The program that pulls images.
    pub puller: Puller,
}

impl Options {
    /// The defaults, with the two directories.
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
        }
    }
}
