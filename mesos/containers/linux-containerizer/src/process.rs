//! The containerizer actor, which tracks all containers.

mod destroy;
mod disk;
mod freeze;
mod inspect;
mod lists;
mod recover;
mod remove;
mod signal;
mod update;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Future, Process, Promise, Time};
use mesos_api::oci::ProcessOptions;
use mesos_api::v1;
use mesos_containerizer_api::{ContainerSummary, Download, Id, Metrics, Timeline};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::proc;
use tokio::sync::watch::{Receiver, Sender, channel};
use tracing::{info, warn};
use update::Update;

use crate::ancestry::Scanner;
use crate::helper::Spec;
use crate::images::{self, Images};
use crate::isolator::{LimitWatch, Subject};
use crate::launcher::{self, Plan, Spawned, Zygotes};
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::switchboard::Socket;
use crate::volumes::VolumeChange;
use crate::watch::{self, Identity};
use crate::{
    Attachment, ContainerClass, ContainerConfig, ContainerError, ContainerState, Launched, Options,
    Termination,
};

/// How often the progress of a fetch is read.
const DOWNLOAD_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Launches, monitors and destroys containers.
pub(crate) struct ContainerizerProcess {
    options: Arc<Options>,
    runtime: RuntimeDir,
    zygotes: Arc<Zygotes>,
    scanner: Arc<Scanner>,
    /// All containers that are live or being destroyed.
    containers: BTreeMap<Id, Container>,
    /// Terminated containers that can still be waited for.
    terminated: BTreeMap<Id, Terminated>,
    /// The standalone containers among them, in order of termination.
    standalone_terminated: VecDeque<Id>,
    /// The latest containers that exceeded a limit. An executor's last update can be handled after its container
    /// has been removed.
    limited: VecDeque<(Id, Termination)>,
    /// Containers whose files are being removed, with the operations waiting for the removal.
    removing: BTreeMap<Id, Vec<remove::Deferred>>,
    inspections: inspect::Inspections,
    metrics: Option<Metrics>,
}

struct Container {
    record: Record,
    log_directory: PathBuf,
    helper: HelperState,
    state: State,
    update: Update,
    waiters: Vec<Promise<Option<Termination>>>,
    /// The reason for an externally triggered destroy.
    cause: Option<Termination>,
    /// Whether a caller is expected to wait for the container, possibly after it has terminated.
    awaited: bool,
    /// Whether there are URIs to fetch before the command runs.
    fetches: bool,
    /// The latest progress of fetching them.
    download: Option<Download>,
    timeline: Timeline,
    disk: disk::Measurements,
    /// Dropped to interrupt the isolators that are preparing the container.
    alive: Option<Sender<()>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HelperState {
    Starting,
    Alive(Identity),
    Gone,
}

enum State {
    /// The command has not started yet.
    Launching(Promise<Launched>),
    Running,
    Destroying {
        stage: Stage,
        /// The pending launch and the error to fail it with once the container is destroyed.
        launch: Option<(Promise<Launched>, ContainerError)>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// Waiting for nested containers to terminate or for the helper to start.
    Waiting,
    /// The container's processes are being killed.
    Killing,
    /// The container's files are being read and removed.
    Finishing,
}

struct Terminated {
    termination: Termination,
    /// The parent's sandbox, which contains this container's.
    parent: Option<PathBuf>,
    /// The sandbox of a standalone container.
    standalone: Option<PathBuf>,
    /// Whether the termination is dropped after the first wait.
    once: bool,
}

impl Container {
    fn is_destroying(&self) -> bool {
        matches!(self.state, State::Destroying { .. })
    }

    fn process(&self) -> Option<Identity> {
        match self.helper {
            HelperState::Alive(process) => Some(process),
            HelperState::Starting | HelperState::Gone => None,
        }
    }
}

impl Process for ContainerizerProcess {
    const ID_PREFIX: &'static str = "containerizer";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.metrics = Metrics::register(cx.node().metrics(), self.options.fetcher_cache.clone());
        if self.options.isolation.launcher().is_none() {
            self.serve_process_lists(cx);
        }
    }
}

impl ContainerizerProcess {
    pub(crate) fn new(options: Options) -> Self {
        Self {
            runtime: RuntimeDir::new(&options.runtime_dir),
            options: Arc::new(options),
            zygotes: Arc::default(),
            scanner: Arc::default(),
            containers: BTreeMap::new(),
            terminated: BTreeMap::new(),
            standalone_terminated: VecDeque::new(),
            limited: VecDeque::new(),
            removing: BTreeMap::new(),
            inspections: inspect::Inspections::default(),
            metrics: None,
        }
    }

    pub(crate) fn launch(
        &mut self,
        cx: &mut Context<Self>,
        id: v1::ContainerId,
        config: ContainerConfig,
    ) -> Future<Launched> {
        if let Some(waiting) = Id::new(&id).ok().and_then(|id| self.removing.get_mut(&id)) {
            // Defer the launch, or the removal would delete the new container's files too.
            let (promise, launched) = Promise::pair();
            waiting.push(Box::new(move |p, cx| promise.associate(p.launch(cx, id, config))));
            return launched;
        }
        let (sender, receiver) = channel(());
        match self.plan(&id, config, receiver) {
            Ok(Some(plan)) => self.begin_launch(cx, plan, sender),
            Ok(None) => Future::ready(Launched::Already),
            Err(error) => Future::failed(error),
        }
    }

    /// Plans a launch. Returns `None` if the container already exists.
    fn plan(
        &self,
        id: &v1::ContainerId,
        mut config: ContainerConfig,
        alive: Receiver<()>,
    ) -> Result<Option<Plan>, ContainerError> {
        let id = Id::new(id)?;
        if self.containers.contains_key(&id) {
            return Ok(None);
        }
        if self
            .terminated
            .get(&id)
            .is_some_and(|terminated| !terminated.once && terminated.standalone.is_none())
        {
            let what = "a container with this ID has terminated and has not been removed".to_owned();
            return Err(ContainerError::Unsupported { id: id.to_string(), what });
        }
        launcher::check(&id, &config, &self.options)?;
        let parent = match id.parent() {
            None => None,
            Some(parent) => match self.containers.get(&parent) {
                None => return Err(ContainerError::UnknownParent { id: id.to_string() }),
                Some(parent) if parent.is_destroying() => {
                    return Err(ContainerError::ParentDestroying { id: id.to_string() });
                }
                Some(parent) if parent.record.stand_in => {
                    let what = "Docker containers do not support nested containers".to_owned();
                    return Err(ContainerError::Unsupported { id: id.to_string(), what });
                }
                Some(parent) => Some(parent),
            },
        };
        let name = id.names().last().map(String::as_str).unwrap_or_default();
        let (sandbox, log_directory) = match parent {
            None => {
                let path =
                    std::path::absolute(&config.directory).unwrap_or_else(|_| config.directory.clone());
                (path.clone(), path)
            }
            Some(parent) => {
                config.user = config.user.or_else(|| parent.record.user.clone());
                let own = parent.log_directory.join("containers").join(name);
                let debug = config.class == ContainerClass::Debug;
                (if debug { parent.record.directory.clone() } else { own.clone() }, own)
            }
        };
        let is_debug = config.class == ContainerClass::Debug;
        let process = ProcessOptions::of(&config.command).filter(|_| !is_debug && config.stand_in.is_none());
        let has_image =
            !images::wanted(&config).is_empty() || is_debug && parent.is_some_and(|it| it.record.has_image);
        let record = Record {
            has_image,
            has_enforced_size: true,
            placement: match parent {
                Some(parent) => parent.record.placement.clone(),
                None => self.options.isolation.placement(has_image || process.is_some()),
            },
            keeps_volume_owners: process.as_ref().is_some_and(|process| process.prepares_volumes),
            directory: sandbox.clone(),
            user: config.user.clone(),
            debug: is_debug,
            standalone: config.standalone,
            attachable: launcher::switchboard(&config).is_some(),
            resources: config.resources.clone().into(),
            limits: config.limits,
            volumes: config.volumes.clone(),
            rootfs: config.rootfs.clone(),
            bounded_apart: parent
                .is_some_and(|parent| parent.record.bounded_apart || !config.resources.is_empty()),
            stand_in: config.stand_in.is_some(),
        };
        let volumes = VolumeChange::new(
            &BTreeSet::new(),
            &config.volumes,
            &self.volumes_with_fixed_owners(&id, &record),
        );
        let subject = Subject::new(&self.runtime, &id, record);
        let within = id.parent().zip(parent);
        let within = within.map(|(id, parent)| Subject::new(&self.runtime, &id, parent.record.clone()));
        let parent = parent.map(|parent| parent.log_directory.clone());
        Ok(Some(Plan {
            id,
            config,
            process,
            volumes,
            sandbox,
            parent,
            log_directory,
            subject,
            within,
            alive,
        }))
    }

    /// Destroys a container when it exceeds one of its limits.
    fn watch_limits(&self, cx: &mut Context<Self>, id: &Id, limit_watches: Vec<LimitWatch>) {
        for limit_watch in limit_watches {
            let id = id.clone();
            cx.spawn(limit_watch, move |p, cx, limited| {
                if let Some(cause) = limited {
                    p.destroy_limited(cx, &id, cause);
                }
            });
        }
    }

    fn begin_launch(&mut self, cx: &mut Context<Self>, plan: Plan, alive: Sender<()>) -> Future<Launched> {
        let (promise, launched) = Promise::pair();
        let container = Container {
            record: plan.subject.record.clone(),
            log_directory: plan.log_directory.clone(),
            helper: HelperState::Starting,
            state: State::Launching(promise),
            update: Update::done(&plan.subject.record),
            waiters: Vec::new(),
            cause: None,
            // The caller will wait for the container, which may have terminated by then.
            awaited: plan.id.is_root() && !plan.config.standalone,
            fetches: !plan.config.command.uris.is_empty(),
            download: None,
            timeline: Timeline::default(),
            disk: disk::Measurements::default(),
            alive: Some(alive),
        };
        info!(container = %plan.id, sandbox = %plan.sandbox.display(), "launching container");
        let id = plan.id.clone();
        self.terminated.remove(&id);
        self.containers.insert(id.clone(), container);
        let wanted = images::wanted(&plan.config);
        match self.options.provisioner.clone() {
            Some(provisioner) if !wanted.is_empty() => {
                self.enter(cx, &id, ContainerState::Provisioning);
                let images = images::provision(provisioner, id.to_wire(), wanted, plan.process.is_some());
                cx.run(images, move |p, cx, images| p.provisioned(cx, plan, images));
            }
            _ => self.spawn(cx, plan),
        }
        launched
    }

    /// Continues a launch after image provisioning has succeeded or failed.
    fn provisioned(
        &mut self,
        cx: &mut Context<Self>,
        mut plan: Plan,
        images: Result<Images, ContainerError>,
    ) {
        let images = match images {
            Ok(images) => images,
            Err(error) => return self.spawned(cx, plan.id, Err(error)),
        };
        let Some(container) = self.containers.get_mut(&plan.id) else { return };
        if container.is_destroying() {
            let error = ContainerError::Destroyed { id: plan.id.to_string() };
            return self.spawned(cx, plan.id, Err(error));
        }
        plan.config.rootfs = images.rootfs;
        plan.config.image = images.runtime;
        plan.config.image_volumes = images.volumes;
        if !plan.config.image_is_for_task {
            plan.subject.record.rootfs.clone_from(&plan.config.rootfs);
            container.record.rootfs.clone_from(&plan.config.rootfs);
        }
        self.spawn(cx, plan);
    }

    fn enter(&mut self, cx: &Context<Self>, id: &Id, state: ContainerState) {
        if let Some(container) = self.containers.get_mut(id) {
            container.timeline.enter(state, cx.now());
        }
    }

    fn spawn(&mut self, cx: &mut Context<Self>, plan: Plan) {
        self.enter(cx, &plan.id, ContainerState::Preparing);
        let (id, options, zygotes) = (plan.id.clone(), Arc::clone(&self.options), Arc::clone(&self.zygotes));
        cx.run_blocking(
            move || launcher::spawn(&plan, &options, &zygotes),
            move |p, cx, result| p.spawned(cx, id, result),
        );
    }

    fn spawned(&mut self, cx: &mut Context<Self>, id: Id, result: Result<Spawned, ContainerError>) {
        let Some(container) = self.containers.get_mut(&id) else { return };
        match result {
            Ok(Spawned { process, handshake, limit_watches }) => {
                container.helper = HelperState::Alive(process);
                if container.fetches && !container.is_destroying() {
                    container.timeline.enter(ContainerState::Fetching, cx.now());
                    Self::poll_download(cx, id.clone(), process);
                }
                let exited = id.clone();
                // The command's exit status is in a file, and the helper's own is irrelevant.
                cx.spawn(watch::exited(process), move |p, cx, ()| p.exited(cx, &exited));
                if container.is_destroying() {
                    // Closing the pipe without sending the byte makes the helper abort.
                    drop(handshake);
                    self.advance(cx, &id);
                } else {
                    let launched = id.clone();
                    cx.run(handshake.go(), move |p, cx, response| {
                        p.launch_responded(cx, &launched, response)
                    });
                }
                self.watch_limits(cx, &id, limit_watches);
                self.advance_update(cx, &id);
            }
            Err(error) => {
                container.helper = HelperState::Gone;
                self.fail_launch(cx, &id, error);
            }
        }
    }

    /// Follows the progress that the helper's fetch stage writes, until the launch ends.
    fn poll_download(cx: &mut Context<Self>, id: Id, helper: Identity) {
        cx.delay(DOWNLOAD_POLL_INTERVAL, move |p, cx| {
            let directory = p.runtime.container(&id);
            let read = move || directory.read_json::<Download>(ContainerDir::DOWNLOAD);
            cx.run_blocking(read, move |p, cx, read| {
                let Some(container) = p.containers.get_mut(&id) else { return };
                if !matches!(container.state, State::Launching(_)) || container.process() != Some(helper) {
                    return;
                }
                // The file is overwritten in place, so a read can be incomplete.
                if let Ok(download) = read {
                    container.download = download;
                }
                Self::poll_download(cx, id, helper);
            });
        });
    }

    fn launch_responded(&mut self, cx: &mut Context<Self>, id: &Id, response: Result<(), String>) {
        let Some(container) = self.containers.get_mut(id) else { return };
        if let (true, Some(metrics)) = (container.fetches, &self.metrics) {
            metrics.fetched(response.is_ok());
        }
        match (response, &container.state) {
            (Ok(()), State::Launching(_)) => {
                container.timeline.enter(ContainerState::Running, cx.now());
                if let State::Launching(promise) = std::mem::replace(&mut container.state, State::Running) {
                    promise.set(Launched::New);
                }
                if container.helper == HelperState::Gone {
                    self.begin_destroy(cx, id);
                }
                self.advance_update(cx, id);
            }
            (Err(problem), State::Launching(_)) => {
                self.fail_launch(cx, id, ContainerError::Launch { id: id.to_string(), problem });
            }
            (_, State::Running | State::Destroying { .. }) => {}
        }
    }

    fn fail_launch(&mut self, cx: &mut Context<Self>, id: &Id, error: ContainerError) {
        warn!(container = %id, %error, "failed to launch container");
        let Some(container) = self.containers.get_mut(id) else { return };
        container.timeline.enter(ContainerState::Destroying, cx.now());
        let destroying = State::Destroying { stage: Stage::Waiting, launch: None };
        match std::mem::replace(&mut container.state, destroying) {
            State::Launching(promise) => {
                container.state = State::Destroying { stage: Stage::Waiting, launch: Some((promise, error)) };
            }
            // A destroy is already in progress, and the launch fails with that error instead.
            state => container.state = state,
        }
        self.advance(cx, id);
    }

    pub(crate) fn wait(&mut self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let Ok(id) = Id::new(id) else { return Future::ready(None) };
        if let Some(container) = self.containers.get_mut(&id) {
            let (promise, future) = Promise::pair();
            container.waiters.push(promise);
            container.awaited = false;
            return future;
        }
        match self.terminated.get(&id) {
            Some(terminated) if terminated.once => {
                Future::ready(self.terminated.remove(&id).map(|terminated| terminated.termination))
            }
            Some(terminated) => Future::ready(Some(terminated.termination.clone())),
            None => Future::ready(None),
        }
    }

    pub(crate) fn kill(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
        signal: Signal,
    ) -> Future<bool> {
        let found = Id::new(id).ok().and_then(|id| Some((self.containers.get(&id)?, id)));
        let Some((container, id)) = found else { return Future::ready(false) };
        if matches!(container.state, State::Launching(_)) {
            // There is no command to signal yet, and a pull or fetch may take hours.
            self.begin_destroy(cx, &id);
            return Future::ready(true);
        }
        let Some(helper) = container.process() else { return Future::ready(false) };
        let directory = self.runtime.container(&id);
        let scanner = Arc::clone(&self.scanner);
        let (promise, signaled) = Promise::pair();
        cx.run(
            signal::urgently(move || kill_command(&directory, helper, signal, &scanner)),
            move |p, cx, sent| {
                let sent = sent.unwrap_or(false);
                // Processes frozen by the cgroups v1 freezer die only after they are thawed.
                let is_there = p.containers.get(&id).and_then(Container::process) == Some(helper);
                if sent && signal == Signal::SIGKILL && is_there {
                    p.begin_destroy(cx, &id);
                }
                promise.set(sent);
            },
        );
        signaled
    }

    pub(crate) fn limitation(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
    ) -> Future<Option<Termination>> {
        let Ok(id) = Id::new(id) else { return Future::ready(None) };
        let Some(container) = self.containers.get(&id) else {
            let removed = self.limited.iter().rfind(|(other, _)| *other == id);
            let root_cause = || self.containers.get(&id.root())?.cause.clone();
            return Future::ready(removed.map(|(_, termination)| termination.clone()).or_else(root_cause));
        };
        // A container also ends because of a limit of its root.
        let root_cause = self.containers.get(&id.root()).and_then(|root| root.cause.as_ref());
        if let Some(cause) = container.cause.as_ref().or(root_cause) {
            return Future::ready(Some(cause.clone()));
        }
        let subject = Subject::new(&self.runtime, &id, container.record.clone());
        let isolation = self.options.isolation.clone();
        cx.node().run_blocking(move || isolation.limitation(&subject))
    }

    pub(crate) fn attach(&mut self, id: &v1::ContainerId) -> Future<Attachment> {
        let found = Id::new(id).ok().and_then(|id| Some((self.containers.get(&id)?, id)));
        match found {
            None => Future::failed(ContainerError::Unknown { id: id.to_string() }),
            Some((container, id)) if !container.record.attachable => {
                Future::failed(ContainerError::NotAttachable { id: id.to_string() })
            }
            Some((_, id)) => Future::ready(Attachment::new(Arc::new(Socket(
                self.runtime.container(&id).path().to_owned(),
            )))),
        }
    }

    pub(crate) fn containers(&self, now: Time) -> Vec<ContainerSummary> {
        self.containers.iter().map(|(id, container)| summary(id, container, now)).collect()
    }

    pub(crate) fn container(&self, id: &v1::ContainerId, now: Time) -> Option<ContainerSummary> {
        let (id, container) = self.containers.get_key_value(&Id::new(id).ok()?)?;
        Some(summary(id, container, now))
    }
}

fn summary(id: &Id, container: &Container, now: Time) -> ContainerSummary {
    ContainerSummary {
        container_id: id.to_wire(),
        directory: container.record.directory.clone(),
        user: container.record.user.clone(),
        class: container.record.class(),
        standalone: container.record.standalone,
        stand_in: container.record.stand_in,
        log_directory: container.log_directory.clone(),
        states: container.timeline.spent(now),
        download: container.download.clone().filter(|_| matches!(container.state, State::Launching(_))),
    }
}

/// Sends a signal to a helper's command, or else to the orphans that the helper waits for. Returns `false` if
/// neither is running.
fn kill_command(directory: &ContainerDir, helper: Identity, signal: Signal, scanner: &Scanner) -> bool {
    let Ok(Some(command)) = directory.read_number::<u32>(ContainerDir::COMMAND_PID) else { return false };
    let spec =
        (signal == Signal::SIGTERM).then(|| directory.read_json::<Spec>(ContainerDir::LAUNCH_INFO).ok()?);
    let signal = spec.flatten().map_or(signal, |spec| spec.isolation.first_process_stop_signal());
    // The pid may have been reused, so check that the process is the helper's child.
    match proc::stat(command) {
        Ok(Some(stat)) if stat.ppid == helper.pid && !stat.has_exited() => {
            kill(Pid::from_raw(command as i32), signal).is_ok()
        }
        _ if Identity::of(helper.pid) == Some(helper) => {
            scanner.signal_descendants(helper.pid, signal).is_ok_and(|recipients| !recipients.sent.is_empty())
        }
        Ok(_) | Err(_) => false,
    }
}
