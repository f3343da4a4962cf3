//! The actor that knows which containers there are.

mod destroy;
mod inspect;
mod metrics;
mod recover;
mod remove;
mod update;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::{Context, Future, Process, Promise, Time};
use mesos_api::v1;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use stout::proc;
use tracing::{info, warn};

use crate::containerizer::ContainerSummary;
use crate::id::Id;
use crate::images::{self, Images};
use crate::isolator::{Limited, Subject};
use crate::launcher::{self, Plan, Spawned, Zygotes};
use crate::runtime::{ContainerDir, Record, RuntimeDir};
use crate::timeline::Timeline;
use crate::volumes::VolumeChange;
use crate::watch::{self, Identity};
use crate::{
    Attachment, ContainerClass, ContainerConfig, ContainerError, ContainerState, Launched, Options,
    Termination,
};
use metrics::Metrics;
use update::Update;

/// Launches containers, follows them, and ends them.
pub(crate) struct ContainerizerProcess {
    options: Arc<Options>,
    runtime: RuntimeDir,
    zygotes: Arc<Zygotes>,
    /// Every container that lives or is coming to its end.
    containers: BTreeMap<Id, Container>,
    /// Containers that have ended and can still be asked about.
    ended: BTreeMap<Id, Ended>,
    /// The standalone ones among them, the first that ended first.
    standalone_ended: VecDeque<Id>,
    /// Containers whose files are being removed, with what waits for that.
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
    /// Why somebody else ended it.
    cause: Option<Termination>,
    /// Whether somebody will ask how it ended, be it after its end.
    awaited: bool,
    /// Whether there is something to fetch before its command runs.
    fetches: bool,
    timeline: Timeline,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum HelperState {
    Starting,
    Alive(Identity),
    Gone,
}

enum State {
    /// Its command does not run yet.
    Launching(Promise<Launched>),
    Running,
    Destroying {
        stage: Stage,
        /// Who waits for the launch, and what to tell them in the end.
        launch: Option<(Promise<Launched>, ContainerError)>,
    },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Stage {
    /// For nested containers to end, or for the helper to have started.
    Waiting,
    /// Its processes are being killed.
    Killing,
    /// Its files are being read and removed.
    Finishing,
}

struct Ended {
    termination: Termination,
    /// The sandbox of its parent, in which its own lies.
    parent: Option<PathBuf>,
    /// The sandbox of a standalone container.
    standalone: Option<PathBuf>,
    /// Told to the first who asks, then forgotten.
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
    }
}

impl ContainerizerProcess {
    pub(crate) fn new(options: Options) -> Self {
        Self {
            runtime: RuntimeDir::new(&options.runtime_dir),
            options: Arc::new(options),
            zygotes: Arc::default(),
            containers: BTreeMap::new(),
            ended: BTreeMap::new(),
            standalone_ended: VecDeque::new(),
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
            // It would lose its new files with the old ones.
            let (promise, launched) = Promise::pair();
            waiting.push(Box::new(move |p, cx| promise.associate(p.launch(cx, id, config))));
            return launched;
        }
        match self.plan(&id, config) {
            Ok(Some(plan)) => self.begin_launch(cx, plan),
            Ok(None) => Future::ready(Launched::Already),
            Err(error) => Future::failed(error),
        }
    }

    /// What to do for a launch; `None` if the container is there.
    fn plan(
        &self,
        id: &v1::ContainerId,
        mut config: ContainerConfig,
    ) -> Result<Option<Plan>, ContainerError> {
        let id = Id::new(id)?;
        if self.containers.contains_key(&id) {
            return Ok(None);
        }
        if self.ended.get(&id).is_some_and(|ended| !ended.once && ended.standalone.is_none()) {
            let what = "a container with this id has ended and was not removed".to_owned();
            return Err(ContainerError::Unsupported { id: id.to_string(), what });
        }
        launcher::check(&id, &config, self.options.provisioner.is_some())?;
        let parent = match id.parent() {
            None => None,
            Some(parent) => match self.containers.get(&parent) {
                None => return Err(ContainerError::UnknownParent { id: id.to_string() }),
                Some(parent) if parent.is_destroying() => {
                    return Err(ContainerError::ParentEnding { id: id.to_string() });
                }
                Some(parent) if parent.record.stand_in => {
                    let what = "nothing can be nested in a Docker container".to_owned();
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
        let record = Record {
            directory: sandbox.clone(),
            user: config.user.clone(),
            debug: config.class == ContainerClass::Debug,
            standalone: config.standalone,
            attachable: launcher::switchboard(&config).is_some(),
            resources: config.resources.clone().into(),
            volumes: config.volumes.clone(),
            rootfs: config.rootfs.clone(),
            bounded_apart: parent
                .is_some_and(|parent| parent.record.bounded_apart || !config.resources.is_empty()),
            stand_in: config.stand_in.is_some(),
        };
        let volumes = VolumeChange::new(&BTreeSet::new(), &config.volumes, &self.used_besides(&id));
        let subject = Subject::new(&self.runtime, &id, record);
        let within = id.parent().zip(parent);
        let within = within.map(|(id, parent)| Subject::new(&self.runtime, &id, parent.record.clone()));
        let parent = parent.map(|parent| parent.log_directory.clone());
        Ok(Some(Plan { id, config, volumes, sandbox, parent, log_directory, subject, within }))
    }

    /// Ends a container when it goes beyond one of its bounds.
    fn watch_bounds(&self, cx: &mut Context<Self>, id: &Id, bounds: Vec<Limited>) {
        for bound in bounds {
            let id = id.clone();
            cx.run(bound, move |p, cx, limited| {
                if let Some(cause) = limited {
                    p.destroy_limited(cx, &id, cause);
                }
            });
        }
    }

    fn begin_launch(&mut self, cx: &mut Context<Self>, plan: Plan) -> Future<Launched> {
        let promise = Promise::new();
        let launched = promise.future();
        let container = Container {
            record: plan.subject.record.clone(),
            log_directory: plan.log_directory.clone(),
            helper: HelperState::Starting,
            state: State::Launching(promise),
            update: Update::done(&plan.subject.record),
            waiters: Vec::new(),
            cause: None,
            // Who launches it waits for it, and may find it gone already.
            awaited: plan.id.is_root() && !plan.config.standalone,
            fetches: !plan.config.command.uris.is_empty(),
            timeline: Timeline::default(),
        };
        info!(container = %plan.id, sandbox = %plan.sandbox.display(), "launching");
        let id = plan.id.clone();
        self.ended.remove(&id);
        self.containers.insert(id.clone(), container);
        let wanted = images::wanted(&plan.config);
        match self.options.provisioner.clone() {
            Some(provisioner) if !wanted.is_empty() => {
                self.enter(cx, &id, ContainerState::Provisioning);
                let images = images::provision(provisioner, id.to_wire(), wanted);
                cx.run(images, move |p, cx, images| p.provisioned(cx, plan, images));
            }
            _ => self.spawn(cx, plan),
        }
        launched
    }

    /// The images of a container are there, or cannot be had.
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
            Ok(Spawned { process, dialogue, bounds }) => {
                container.helper = HelperState::Alive(process);
                if container.fetches && !container.is_destroying() {
                    container.timeline.enter(ContainerState::Fetching, cx.now());
                }
                let exited = id.clone();
                // How the command ended is in a file; how the helper did matters to no one.
                cx.run(watch::ended(process), move |p, cx, ()| p.exited(cx, &exited));
                if container.is_destroying() {
                    // Without its byte the helper gives up.
                    drop(dialogue);
                    self.advance(cx, &id);
                } else {
                    let answered = id.clone();
                    cx.run(dialogue.go(), move |p, cx, answer| p.answered(cx, &answered, answer));
                }
                self.watch_bounds(cx, &id, bounds);
                self.advance_update(cx, &id);
            }
            Err(error) => {
                container.helper = HelperState::Gone;
                self.fail_launch(cx, &id, error);
            }
        }
    }

    fn answered(&mut self, cx: &mut Context<Self>, id: &Id, answer: Result<(), String>) {
        let Some(container) = self.containers.get_mut(id) else { return };
        if let (true, Some(metrics)) = (container.fetches, &self.metrics) {
            metrics.fetched(answer.is_ok());
        }
        match (answer, &container.state) {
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
        warn!(container = %id, %error, "launch failed");
        let Some(container) = self.containers.get_mut(id) else { return };
        container.timeline.enter(ContainerState::Destroying, cx.now());
        let destroying = State::Destroying { stage: Stage::Waiting, launch: None };
        match std::mem::replace(&mut container.state, destroying) {
            State::Launching(promise) => {
                container.state = State::Destroying { stage: Stage::Waiting, launch: Some((promise, error)) };
            }
            // Somebody destroys it already, and who launched it is told that.
            state => container.state = state,
        }
        self.advance(cx, id);
    }

    pub(crate) fn wait(&mut self, id: &v1::ContainerId) -> Future<Option<Termination>> {
        let Ok(id) = Id::new(id) else { return Future::ready(None) };
        if let Some(container) = self.containers.get_mut(&id) {
            let promise = Promise::new();
            let future = promise.future();
            container.waiters.push(promise);
            container.awaited = false;
            return future;
        }
        match self.ended.get(&id) {
            Some(ended) if ended.once => Future::ready(self.ended.remove(&id).map(|ended| ended.termination)),
            Some(ended) => Future::ready(Some(ended.termination.clone())),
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
            // No command is there to take the signal, and a pull or a fetch may go on for hours.
            self.begin_destroy(cx, &id);
            return Future::ready(true);
        }
        let Some(helper) = container.process() else { return Future::ready(false) };
        let directory = self.runtime.container(&id);
        let (promise, told) = Promise::pair();
        cx.run_blocking(
            move || kill_command(&directory, helper, signal),
            move |p, cx, sent| {
                // Processes that the freezer of cgroups v1 holds die only when they are thawed.
                let is_there = p.containers.get(&id).and_then(Container::process) == Some(helper);
                if sent && signal == Signal::SIGKILL && is_there {
                    p.begin_destroy(cx, &id);
                }
                promise.set(sent);
            },
        );
        told
    }

    pub(crate) fn limitation(
        &mut self,
        cx: &mut Context<Self>,
        id: &v1::ContainerId,
    ) -> Future<Option<Termination>> {
        let found = Id::new(id).ok().and_then(|id| Some((self.containers.get(&id)?, id)));
        let Some((container, id)) = found else { return Future::ready(None) };
        if container.cause.is_some() {
            return Future::ready(container.cause.clone());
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
            Some((_, id)) => Future::ready(Attachment::new(self.runtime.container(&id).path().to_owned())),
        }
    }

    pub(crate) fn containers(&self, now: Time) -> Vec<ContainerSummary> {
        let summary = |(id, container): (&Id, &Container)| ContainerSummary {
            container_id: id.to_wire(),
            directory: container.record.directory.clone(),
            user: container.record.user.clone(),
            class: container.record.class(),
            standalone: container.record.standalone,
            stand_in: container.record.stand_in,
            log_directory: container.log_directory.clone(),
            states: container.timeline.spent(now),
        };
        self.containers.iter().map(summary).collect()
    }
}

/// Sends a signal to the command of a helper; false if there is none.
fn kill_command(directory: &ContainerDir, helper: Identity, signal: Signal) -> bool {
    let Ok(Some(command)) = directory.read_number::<u32>(ContainerDir::COMMAND_PID) else { return false };
    // Another process may have the pid by now; the helper's child cannot be another.
    match proc::stat(command) {
        Ok(Some(stat)) if stat.ppid == helper.pid && !stat.has_ended() => {
            kill(Pid::from_raw(command as i32), signal).is_ok()
        }
        Ok(_) | Err(_) => false,
    }
}
