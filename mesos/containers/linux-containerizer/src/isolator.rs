//! The isolator trait and the table of built-in isolators, each of which isolates one aspect of a container.

mod cgroups;
mod container_map;
pub(crate) mod disk;
mod docker;
mod filesystem;
pub(crate) mod gpu;
mod linux;
pub(crate) mod module;
mod namespaces;
mod network;
pub(crate) mod open_files;
mod pending_cleanups;
mod posix;
pub(crate) mod private_sandboxes;
mod secrets;
mod table;
mod volumes;

use std::error::Error;
use std::path::PathBuf;
use std::pin::Pin;

pub(crate) use cgroups::built_in;
pub(crate) use cgroups::mem::can_limit_swap;
use mesos_api::oci::ProcessOptions;
use mesos_api::v1::{ContainerStatus, LinuxInfo, ResourceStatistics, Volume};
use mesos_containerizer_api::Id;
pub(crate) use table::{Creation, ISOLATORS};
use tokio::sync::watch;
pub(crate) use volumes::{groups as volume_groups, persistent as persistent_volume};

use crate::helper::Spec;
use crate::isolation::IsolationOptions;
use crate::launch_info::LaunchInfo;
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::usage::Processes;
use crate::{ContainerConfig, Termination};

/// An isolator error.
pub(crate) type BoxError = Box<dyn Error + Send + Sync>;

/// The flag, volume or file that another error concerns.
#[derive(Debug, thiserror::Error)]
enum InputError {
    #[error("{flag}")]
    Flag { flag: String, source: BoxError },
    #[error("volume '{container_path}'")]
    Volume { container_path: String, source: BoxError },
    #[error("{}", path.display())]
    File { path: PathBuf, source: BoxError },
}

impl InputError {
    fn flag(flag: impl Into<String>, source: impl Into<BoxError>) -> Self {
        Self::Flag { flag: flag.into(), source: source.into() }
    }

    fn volume(volume: &Volume, source: impl Into<BoxError>) -> Self {
        Self::Volume { container_path: volume.container_path.clone(), source: source.into() }
    }

    fn file(path: impl Into<PathBuf>, source: impl Into<BoxError>) -> Self {
        Self::File { path: path.into(), source: source.into() }
    }
}

/// A future that resolves when a container exceeds a limit, or to `None` when there is nothing left to watch.
pub(crate) type LimitWatch = Pin<Box<dyn Future<Output = Option<Termination>> + Send>>;

/// The view of a container that isolators receive.
#[derive(Debug, Clone)]
pub(crate) struct Subject {
    pub(crate) id: Id,
    /// The container's runtime directory.
    pub(crate) directory: ContainerDir,
    /// The runtime directory of its root container, which is its own if it is not nested.
    pub(crate) root: ContainerDir,
    pub(crate) record: Record,
}

impl Subject {
    pub(crate) fn new(runtime: &RuntimeDir, id: &Id, record: Record) -> Self {
        Self { id: id.clone(), directory: runtime.container(id), root: runtime.container(&id.root()), record }
    }
}

/// A container that is being launched.
pub(crate) struct Launch<'a> {
    pub(crate) subject: &'a Subject,
    pub(crate) config: &'a ContainerConfig,
    /// The options of its process, if it has an image.
    pub(crate) process: Option<&'a ProcessOptions>,
    /// The parent of a nested container.
    pub(crate) parent: Option<&'a Subject>,
    /// A channel that closes when the container is destroyed.
    pub(crate) alive: &'a watch::Receiver<()>,
}

impl Launch<'_> {
    /// Resolves when the container is destroyed or the containerizer stops. A destroy waits for
    /// [`Isolator::prepare`], which must therefore end any unbounded wait at that point.
    pub(crate) fn destroyed(&self) -> impl Future<Output = ()> + use<> {
        let mut alive = self.alive.clone();
        async move { _ = alive.changed().await }
    }

    /// Returns the launch description of the container being debugged, if this is a debug container.
    pub(crate) fn debug_target(&self) -> std::io::Result<Option<Spec>> {
        match self.parent.filter(|_| self.subject.record.debug) {
            Some(parent) => parent.directory.read_json(ContainerDir::LAUNCH_INFO),
            None => Ok(None),
        }
    }

    pub(crate) fn linux_info(&self) -> Option<&LinuxInfo> {
        self.config.container.as_ref()?.linux_info.as_ref()
    }
}

/// Isolates, limits or measures one aspect of a container.
///
/// The methods are named as in Mesos, but there is no `isolate`: a container's first process enters the
/// prepared isolation itself before the command can run, so nothing has to move it from outside.
///
/// All methods may block. Calls for one container are serialized, while calls for different containers run
/// concurrently. State that must outlive the agent is kept in the kernel or the container's runtime
/// directory.
pub(crate) trait Isolator: Send + Sync {
    /// Recovers containers after an agent restart. Parents come before their children.
    fn recover(&self, _subjects: &[Subject]) -> Result<(), BoxError> {
        Ok(())
    }

    /// Prepares the container's isolation and records in `info` the steps that its first process must take.
    ///
    /// By default, applies the container's initial resources with [`update`](Self::update).
    fn prepare(&self, launch: &Launch<'_>, _info: &mut LaunchInfo) -> Result<(), BoxError> {
        self.update(launch.subject)
    }

    /// Returns a future that resolves when the container exceeds a limit. Called once per launched or
    /// recovered container.
    fn watch(&self, _subject: &Subject) -> Option<LimitWatch> {
        None
    }

    /// Returns the limit that the container has exceeded so far, if any. Called on termination, which may
    /// precede the watch's result.
    fn limitation(&self, _subject: &Subject) -> Option<Termination> {
        None
    }

    /// Applies the resource limits in the container's record.
    fn update(&self, _subject: &Subject) -> Result<(), BoxError> {
        Ok(())
    }

    /// Adds this isolator's measurements to the statistics.
    fn usage(
        &self,
        _subject: &Subject,
        _processes: &Processes,
        _statistics: &mut ResourceStatistics,
    ) -> Result<(), BoxError> {
        Ok(())
    }

    /// Adds this isolator's information to the container status.
    fn status(&self, _subject: &Subject, _status: &mut ContainerStatus) -> Result<(), BoxError> {
        Ok(())
    }

    /// Releases the container's state after its processes have exited. Must succeed even if nothing was
    /// prepared.
    fn cleanup(&self, _subject: &Subject) -> Result<(), BoxError> {
        Ok(())
    }

    /// Retries failed cleanups. Called after recovery and then periodically, concurrently with all other
    /// methods.
    fn retry_cleanup(&self, _runtime: &RuntimeDir) -> Result<(), BoxError> {
        Ok(())
    }

    /// Restores what changes on the host have taken from running containers. Called after recovery and then every
    /// second, concurrently with all other methods.
    fn repair(&self, _runtime: &RuntimeDir) {}

    /// Registers this isolator's metrics, which it keeps until it is dropped.
    fn register_metrics(&self, _node: &libprocess::Node) {}
}

/// An isolator constructor. Its errors name the missing prerequisite and the fix.
pub(crate) type Create = fn(&IsolationOptions) -> Result<Box<dyn Isolator>, BoxError>;
