//! The agent's interface to its containers.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::time::Duration;

use libprocess::Future;
use mesos_api::footprint::DiskUsage;
use mesos_api::v1;

use crate::Limits;
use crate::{
    Attachment, ContainerClass, ContainerConfig, ContainerState, Download, Launched, Recovered, Signal,
    Termination, Volume,
};

/// Launches, monitors and destroys containers.
///
/// There are implementations for Linux, Windows and Docker; simulations use a model. Futures
/// fail with a [`ContainerError`](crate::ContainerError).
pub trait Containerizer: Send + Sync + 'static {
    /// Recovers the containers that a previous containerizer left running. `checkpointed` lists the root
    /// containers that the agent expects; [`Containerizer::wait`] completes immediately for those that no
    /// longer exist. Their nested containers and all standalone containers are also recovered. All other
    /// containers, and all debug containers, are destroyed in the background.
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()>;

    /// Launches a container: creates its sandbox, starts its parent process, checkpoints the pid, fetches
    /// URIs, and runs the command.
    ///
    /// Completes once the command is allowed to run; a failure to execute it is reported in the
    /// [`Termination`]. If the launch fails, the container is removed and [`Containerizer::wait`] treats it
    /// as unknown.
    fn launch(&self, id: &v1::ContainerId, config: ContainerConfig) -> Future<Launched>;

    /// Waits for the container to terminate and returns its termination, or `None` if the container is
    /// unknown.
    ///
    /// The termination of a launched or recovered container is retained for the first caller, so callers do
    /// not race with the container's exit. A nested container's termination remains available until it is
    /// [removed](Containerizer::remove) or its root terminates. A standalone container's remains available
    /// until it is removed, relaunched, or evicted as one of the oldest.
    fn wait(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Destroys the container and its nested containers, children first. Returns the same as
    /// [`Containerizer::wait`].
    fn destroy(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Updates the resources of a root container and replaces the set of volumes in its sandbox. Among
    /// concurrent updates, the last one wins.
    fn update(
        &self,
        id: &v1::ContainerId,
        resources: Vec<v1::Resource>,
        limits: Limits,
        volumes: BTreeSet<Volume>,
    ) -> Future<()>;

    /// Returns the status of a live container, most notably `executor_pid`, the process forked for it. As in
    /// Mesos 1.5, this is the command's parent, which forwards signals and does not outlive it. The pid is
    /// stable for the container's lifetime.
    fn status(&self, id: &v1::ContainerId) -> Future<v1::ContainerStatus>;

    /// Returns all live containers, parents before their children.
    fn containers(&self) -> Future<Vec<ContainerSummary>>;

    /// Returns one of the [`containers`](Self::containers).
    fn container(&self, id: &v1::ContainerId) -> Future<Option<ContainerSummary>> {
        let id = id.clone();
        self.containers().then(move |all| all.into_iter().find(|container| container.container_id == id))
    }

    /// Returns the innermost container that a process of the host belongs to.
    fn container_of_process(&self, _pid: u32) -> Future<Option<v1::ContainerId>> {
        Future::ready(None)
    }

    /// Returns the pending termination of a live container that has exceeded a limit, such as its memory
    /// limit. An executor may notice that its task was killed before the agent knows why.
    fn limitation(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Destroys the container like [`Containerizer::destroy`], using the state, reason, message and resources
    /// of `cause` for the termination.
    fn destroy_because(&self, id: &v1::ContainerId, cause: Termination) -> Future<Option<Termination>>;

    /// Sends a signal to the container's command. Returns `false` if the container is unknown or has
    /// terminated. A container that is still launching is destroyed regardless of the signal.
    fn kill(&self, id: &v1::ContainerId, signal: Signal) -> Future<bool>;

    /// Removes a terminated nested or standalone container and its sandbox. Succeeds for an unknown container
    /// and fails for a running one.
    fn remove(&self, id: &v1::ContainerId) -> Future<()>;

    /// Attaches to the input and output of a container that has a terminal or is a session.
    fn attach(&self, id: &v1::ContainerId) -> Future<Attachment>;

    /// Returns the container's resource usage, summed over its processes, and its limits.
    fn usage(&self, id: &v1::ContainerId) -> Future<v1::ResourceStatistics>;

    /// Counts the files of a root container and its volumes. [`usage`](Self::usage) reports the latest count.
    /// Returns `None` if the container has not started or is gone, or this containerizer does not measure.
    fn measure_disk(&self, _id: &v1::ContainerId) -> Future<Option<DiskUsage>> {
        Future::ready(None)
    }

    /// Freezes the processes of a root container and its nested containers. They are thawed after `timeout` at the
    /// latest, and as soon as the agent exits. Returns `None` if the container is not running or cannot be frozen.
    fn freeze(&self, _id: &v1::ContainerId, _timeout: Duration) -> Future<Option<Box<dyn FrozenContainer>>> {
        Future::ready(None)
    }
}

/// A container whose processes are frozen. Dropping it thaws them.
pub trait FrozenContainer: Send + Sync {
    /// Thaws the processes. This call blocks.
    ///
    /// # Errors
    ///
    /// Fails if they were thawed earlier.
    fn thaw(self: Box<Self>) -> Result<(), libprocess::Failure>;
}

/// A live container, as listed by [`Containerizer::containers`].
#[derive(Debug, Clone, PartialEq)]
pub struct ContainerSummary {
    /// The container ID.
    pub container_id: v1::ContainerId,
    /// The sandbox directory.
    pub directory: PathBuf,
    /// The container's user, if it differs from the agent's.
    pub user: Option<String>,
    /// The purpose of the container.
    pub class: ContainerClass,
    /// Whether the container has no executor.
    pub standalone: bool,
    /// Whether the command is a [proxy process](ContainerConfig::stand_in) for a container in an external
    /// runtime.
    pub stand_in: bool,
    /// The directory of `stdout` and `stderr`. This is the sandbox, except for a debug container.
    pub log_directory: PathBuf,
    /// The time spent in each state, with the current state last. States before an agent restart are not
    /// included.
    pub states: Vec<(ContainerState, Duration)>,
    /// The URI that it is fetching, if that has taken some time.
    pub download: Option<Download>,
}

impl ContainerSummary {
    /// Returns the time since the container last pulled an image or fetched a URI, which is zero while it does.
    pub fn time_since_download(&self) -> Option<Duration> {
        let downloads = |state| matches!(state, ContainerState::Provisioning | ContainerState::Fetching);
        let last = self.states.iter().rposition(|(state, _)| downloads(*state))?;
        Some(self.states.iter().skip(last + 1).map(|(_, spent)| *spent).sum())
    }
}
