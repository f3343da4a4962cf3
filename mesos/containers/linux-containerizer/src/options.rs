//! Agent-wide containerizer options.

use std::path::PathBuf;
use std::time::Duration;

use mesos_fetcher::{Cache, FetchOptions};
use mesos_modules::{ContainerLogger, Extension};
use mesos_provisioner::Provisioner;

use crate::{Helper, Isolation, Logs, StandaloneSandboxes};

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
