//! What an agent asks of its containerizer, and the one that comes with it.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Future, Node, Pid};
use mesos_api::v1;
use nix::sys::signal::Signal;

use crate::process::ContainerizerProcess;
use crate::{
    Attachment, ContainerClass, ContainerConfig, ContainerState, Launched, Options, Recovered, Termination,
    Volume,
};

/// Launches containers, watches them, and ends them.
///
/// [`start`] gives the one that runs them on this machine; a simulation has a model of one. Futures fail with a
/// [`ContainerError`](crate::ContainerError).
pub trait Containerizer: Send + Sync + 'static {
    /// Finds what an earlier containerizer left running: `checkpointed` are the root containers
    /// that the agent wants back, and those that are gone end at once, as far as [`Containerizer::wait`]
    /// is concerned. Their nested containers and all standalone ones come back too; every other
    /// container, and each debug container, is destroyed in the background.
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()>;

    /// Starts a container: creates its sandbox, starts its parent process, checkpoints the pid,
    /// fetches, then lets the command run.
    ///
    /// Ready when the command was let go; that it could not be executed shows in the
    /// [`Termination`]. After a failure the container is gone, and [`Containerizer::wait`] answers
    /// as for one that never was.
    fn launch(&self, id: &v1::ContainerId, config: ContainerConfig) -> Future<Launched>;

    /// How the container ended, once it has; `None` if there is no such container.
    ///
    /// The end of a container that was launched or recovered is kept for the first who asks, so
    /// nobody has to be quicker than the container. A nested container answers after its end too,
    /// until it is [removed](Containerizer::remove) or its root ends; so does a standalone one, until it is
    /// removed, launched again, or one of the oldest among very many.
    fn wait(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Ends the container and all in it, children first; answers like [`Containerizer::wait`].
    fn destroy(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Changes what a root container may use: its sandbox shows these volumes from now on, and no
    /// others. Of several changes at the same time the last one counts.
    fn update(
        &self,
        id: &v1::ContainerId,
        resources: Vec<v1::Resource>,
        volumes: BTreeSet<Volume>,
    ) -> Future<()>;

    /// What is known about a container that lives, `executor_pid` above all: the process that was
    /// forked for it. As in Mesos 1.5 that is the parent of its command, which passes signals on and
    /// does not outlive it; it stays the same from the launch to the end.
    fn status(&self, id: &v1::ContainerId) -> Future<v1::ContainerStatus>;

    /// All containers that live, parents before their children.
    fn containers(&self) -> Future<Vec<ContainerSummary>>;

    /// What a container that lives has gone beyond up to now, such as its memory: the end that is in store for it. An
    /// executor may notice that its task was killed before the agent knows why.
    fn limitation(&self, id: &v1::ContainerId) -> Future<Option<Termination>>;

    /// Ends the container like [`Containerizer::destroy`] because of what `cause` says: its state,
    /// reason, message and resources become those of the termination.
    fn destroy_because(&self, id: &v1::ContainerId, cause: Termination) -> Future<Option<Termination>>;

    /// Sends a signal to the container's command; false if there is no such container, or it has
    /// ended. One that is still being launched is destroyed, whatever the signal.
    fn kill(&self, id: &v1::ContainerId, signal: Signal) -> Future<bool>;

    /// Forgets a nested or standalone container that has ended, with its sandbox. Ready for an unknown
    /// one too; fails while it runs.
    fn remove(&self, id: &v1::ContainerId) -> Future<()>;

    /// A way to the input and output of a container that has a terminal, or is a session.
    fn attach(&self, id: &v1::ContainerId) -> Future<Attachment>;

    /// What a container uses, all its processes together, and may use.
    fn usage(&self, id: &v1::ContainerId) -> Future<v1::ResourceStatistics>;
}

/// Starts a containerizer on `node`. Containers of an earlier one go on unwatched until
/// [`Containerizer::recover`] is called, which must happen before the first launch.
pub fn start(node: &Node, options: Options) -> Arc<dyn Containerizer> {
    Arc::new(OfThisMachine { pid: node.spawn(ContainerizerProcess::new(options)) })
}

/// Containers as processes of this machine.
struct OfThisMachine {
    pid: Pid<ContainerizerProcess>,
}

impl Containerizer for OfThisMachine {
    fn recover(&self, checkpointed: Vec<Recovered>) -> Future<()> {
        self.pid.ask(move |p, cx| p.recover(cx, checkpointed)).and_then(|done| done)
    }

    fn launch(&self, id: &v1::ContainerId, config: ContainerConfig) -> Future<Launched> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.launch(cx, id, config)).and_then(|launched| launched)
    }

    fn wait(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, _cx| p.wait(&id)).and_then(|termination| termination)
    }

    fn destroy(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.destroy(cx, &id, None)).and_then(|termination| termination)
    }

    fn update(
        &self,
        id: &v1::ContainerId,
        resources: Vec<v1::Resource>,
        volumes: BTreeSet<Volume>,
    ) -> Future<()> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.update(cx, &id, &resources, volumes)).and_then(|updated| updated)
    }

    fn status(&self, id: &v1::ContainerId) -> Future<v1::ContainerStatus> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.status(cx, &id)).and_then(|status| status)
    }

    fn containers(&self) -> Future<Vec<ContainerSummary>> {
        self.pid.ask(|p, cx| p.containers(cx.now()))
    }

    fn limitation(&self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.limitation(cx, &id)).and_then(|limitation| limitation)
    }

    fn destroy_because(&self, id: &v1::ContainerId, cause: Termination) -> Future<Option<Termination>> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.destroy(cx, &id, Some(cause))).and_then(|termination| termination)
    }

    fn kill(&self, id: &v1::ContainerId, signal: Signal) -> Future<bool> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.kill(cx, &id, signal)).and_then(|sent| sent)
    }

    fn remove(&self, id: &v1::ContainerId) -> Future<()> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.remove(cx, &id)).and_then(|removed| removed)
    }

    fn attach(&self, id: &v1::ContainerId) -> Future<Attachment> {
        let id = id.clone();
        self.pid.ask(move |p, _cx| p.attach(&id)).and_then(|attachment| attachment)
    }

    fn usage(&self, id: &v1::ContainerId) -> Future<v1::ResourceStatistics> {
        let id = id.clone();
        self.pid.ask(move |p, cx| p.usage(cx, &id)).and_then(|usage| usage)
    }
}

/// One container that lives, as [`Containerizer::containers`] lists it.
#[derive(Debug, Clone, PartialEq)]
pub struct ContainerSummary {
    /// Its id.
    pub container_id: v1::ContainerId,
    /// Its sandbox.
    pub directory: PathBuf,
    /// Who runs it, if not the agent's own user.
    pub user: Option<String>,
    /// What it is for.
    pub class: ContainerClass,
    /// Whether it belongs to no executor.
    pub standalone: bool,
    /// Whether its command [stands in](ContainerConfig::stand_in) for a container that somebody else runs.
    pub stand_in: bool,
    /// The directory of its `stdout` and `stderr`; its sandbox, but for a debug container.
    pub log_directory: PathBuf,
    /// How long it was in each state, the one of now last. Those of before a restart of the agent are not
    /// known.
    pub states: Vec<(ContainerState, Duration)>,
}
